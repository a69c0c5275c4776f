//! Collects what `inspect` shows about an input.

use std::sync::Arc;

use itertools::Itertools;

use crate::model::{ErrorKind, Fingerprint, InputError, Location, Origin, Verdict};
use crate::protobuf::FileSet;
use crate::protobuf::compare::{Scan, Violation};
use crate::protobuf::rules::Facts;
use crate::protobuf::schema::{ElementId, EnumId, File, FileId, MessageId, Pool, Target};
use crate::pulsar::{self, SchemaType, StoredSchema, Unreadable};
use crate::source::Input;

/// Everything to show about an input.
#[derive(Debug)]
pub struct Inspection {
    pub(super) input: Origin,
    /// The full names of possible root messages.
    pub(super) candidates: Vec<String>,
    /// One for each root message, or one for each file if there is none.
    pub(super) schemas: Vec<Schema>,
    /// Why schemas are left out: they use other languages.
    pub(super) unsupported: Vec<String>,
    pub(super) errors: Vec<InputError>,
    /// [`Verdict::Invalid`] if the input cannot be read, and [`Verdict::Undecided`] if a registry's data is not a schema.
    pub verdict: Verdict,
}

impl Inspection {
    /// Inspects the root messages of an input. Without `roots`, these are its only candidate or else its whole files.
    pub fn new(input: &Input, roots: &[String]) -> Self {
        let (origin, candidates, (schemas, unsupported, errors)) = (
            input.version.origin.clone(),
            input.roots(),
            Default::default(),
        );
        let mut inspection = Self {
            input: origin,
            candidates,
            schemas,
            unsupported,
            errors,
            verdict: Verdict::Compatible,
        };
        match input.files() {
            Some(_) if !roots.is_empty() => roots
                .iter()
                .for_each(|it| inspection.add_root(input, Some(it))),
            Some(files) if inspection.candidates.len() != 1 => {
                inspection.add_errors(files.errors());
                inspection.schemas.extend(
                    files
                        .top_files()
                        .into_iter()
                        .map(|file| Schema::of_file(files, file)),
                );
            }
            _ => inspection.add_root(input, None),
        }
        inspection
    }

    fn add_root(&mut self, input: &Input, root: Option<&str>) {
        match input.topic(root) {
            Ok(stored) => pulsar::parts(&stored)
                .into_iter()
                .for_each(|(_, part)| self.add_stored(part)),
            Err(errors) => self.add_errors(errors),
        }
    }

    fn add_stored(&mut self, stored: &StoredSchema) {
        let found = stored.schema_type();
        if *found != SchemaType::PROTOBUF_NATIVE {
            let what = if found.is_avro() {
                "an Avro schema"
            } else {
                &format!("a schema of type {found}")
            };
            return self.unsupported.push(format!(
                "this is {what}, and only Protobuf schemas can be shown"
            ));
        }
        match Schema::of_topic(stored) {
            Ok(schema) => self.schemas.push(schema),
            Err(Unreadable {
                unsupported: true,
                why,
            }) => self.unsupported.push(why),
            Err(Unreadable { why, .. }) => {
                let message = format!("not a valid schema: {why}");
                self.errors.push(InputError::new(
                    ErrorKind::InvalidSchema,
                    &self.input,
                    message,
                ));
                self.verdict = self.verdict.max(Verdict::Undecided);
            }
        }
    }

    fn add_errors(&mut self, errors: impl IntoIterator<Item = InputError>) {
        for error in errors {
            self.errors.push(error);
            self.verdict = Verdict::Invalid;
        }
    }

    /// The files of all schemas, each once. Imported files come first.
    pub(super) fn files(&self) -> Vec<&File> {
        // All files of a directory share a pool.
        let pools = self
            .schemas
            .iter()
            .map(|it| &it.pool)
            .dedup_by(|one, other| Arc::ptr_eq(one, other));
        pools
            .flat_map(|pool| &pool.files)
            .unique_by(|file| &*file.name)
            .collect()
    }
}

/// A root message or a whole file, with all types that it uses.
#[derive(Debug)]
pub(super) struct Schema {
    pub(super) pool: Arc<Pool>,
    pub(super) file: FileId,
    pub(super) root: Option<MessageId>,
    /// The fingerprint, if a registry stores the schema.
    pub(super) fingerprint: Option<Fingerprint>,
    pub(super) scan: Scan,
    /// In the order in which fields refer to them.
    pub(super) enums: Vec<EnumId>,
    pub(super) unsupported: Vec<Unsupported>,
}

/// Something that the broker cannot compare.
#[derive(Debug)]
pub(super) struct Unsupported {
    pub(super) path: String,
    pub(super) field: Option<i32>,
    pub(super) detail: String,
    pub(super) location: Option<Location>,
}

impl Schema {
    fn of_topic(stored: &StoredSchema) -> Result<Self, Unreadable> {
        let built = stored.reconstruct()?;
        let (pool, root) = (built.pool(), built.root());
        let schema = Self::new(pool, pool[root].file, &[root], &[], |id| stored.locate(id));
        Ok(Self {
            root: Some(root),
            fingerprint: stored.fingerprint(),
            ..schema
        })
    }

    fn of_file(files: &FileSet, file: FileId) -> Self {
        let pool = files.pool();
        let messages = pool.messages_of(file).collect_vec();
        let enums = (0..).map(EnumId).take(pool.enums.len());
        let enums: Vec<_> = enums.filter(|id| pool[*id].file == file).collect();
        Self::new(pool, file, &messages, &enums, |id| files.locate(id))
    }

    /// Some messages and enums, and all types that they use.
    fn new(
        pool: &Arc<Pool>,
        file: FileId,
        messages: &[MessageId],
        enums: &[EnumId],
        locate: impl Fn(ElementId) -> Option<Location>,
    ) -> Self {
        let scan = Scan::of(pool, messages);
        let fields = scan.messages.iter().flat_map(|id| &pool[*id].fields);
        let used = fields.filter_map(|it| {
            if let Target::Enum(id) = it.target {
                Some(id)
            } else {
                None
            }
        });
        let enums = used.chain(enums.iter().copied()).unique().collect();
        let unsupported = scan.violations.iter().filter_map(
            |Violation {
                 path,
                 field,
                 facts,
                 declarations,
                 ..
             }| {
                let Facts::Unsupported { detail, .. } = facts else {
                    return None;
                };
                let (path, location) = (path.clone(), declarations[0].and_then(&locate));
                Some(Unsupported {
                    path,
                    field: *field,
                    detail: detail.to_string(),
                    location,
                })
            },
        );
        let unsupported = unsupported.collect();
        Self {
            pool: Arc::clone(pool),
            file,
            root: None,
            fingerprint: None,
            scan,
            enums,
            unsupported,
        }
    }
}
