//! Collects the data for `inspect`, shared by all formats.

use std::sync::Arc;

use itertools::Itertools;

use crate::compiler::schema::{ElementId, EnumId, File, FileId, MessageId, Pool, Target};
use crate::history::LoadedVersion;
use crate::lang::protobuf::FileSet;
use crate::model::{ErrorKind, Fingerprint, InputError, Location, Origin};
use crate::pip246::Scan;
use crate::registry::pulsar::{SchemaType, StoredSchema, Unreadable};

/// Passed in place of a name to select the input's only possible root message.
const ONLY_ROOT: Option<&str> = None;

/// The result of inspecting one input.
#[derive(Debug)]
pub struct Inspection {
    pub(super) input: Origin,
    /// The full names of possible root messages.
    pub(super) candidates: Vec<String>,
    /// One schema per root message or, without a root, per file that no other file imports.
    pub(super) schemas: Vec<InspectedSchema>,
    /// The reason each unsupported schema, such as an Avro schema, cannot be shown.
    pub(super) unsupported: Vec<String>,
    pub(super) errors: Vec<InputError>,
    /// Whether an error prevented reading the input.
    pub is_unreadable: bool,
    /// Whether a registry's data is not a schema.
    pub has_invalid_data: bool,
}

impl Inspection {
    /// Inspects the messages named in `roots`.
    ///
    /// If `roots` is empty, inspects the root message if it is unambiguous, and whole files
    /// otherwise. `roots` is ignored for registry data, which specifies its own root.
    pub fn new(input: &LoadedVersion, roots: &[String]) -> Self {
        let mut inspection = Self {
            input: input.version.origin.clone(),
            candidates: input.roots(),
            schemas: Vec::new(),
            unsupported: Vec::new(),
            errors: Vec::new(),
            is_unreadable: false,
            has_invalid_data: false,
        };

        let Some(files) = input.protobuf_files() else {
            inspection.add_root(input, ONLY_ROOT);
            return inspection;
        };

        if !roots.is_empty() {
            for root in roots {
                inspection.add_root(input, Some(root));
            }
        } else if inspection.candidates.len() == 1 {
            inspection.add_root(input, ONLY_ROOT);
        } else {
            inspection.add_whole_files(files);
        }
        inspection
    }

    /// Returns the deduplicated files of all schemas, imported files first.
    pub(super) fn files(&self) -> Vec<&File> {
        // Schemas from the same directory share a descriptor pool, so visit each pool only once.
        let pools = self
            .schemas
            .iter()
            .map(|schema| &schema.pool)
            .dedup_by(|one, other| Arc::ptr_eq(one, other));

        pools
            .flat_map(|pool| &pool.files)
            .unique_by(|file| &*file.name)
            .collect()
    }

    /// Adds each file that no other file imports, and the errors of all files.
    fn add_whole_files(&mut self, files: &FileSet) {
        self.add_errors(files.errors());
        for file in files.top_files() {
            self.schemas.push(InspectedSchema::from_file(files, file));
        }
    }

    /// Adds a root message as a registry would store it. `root` is its name, or [`ONLY_ROOT`].
    fn add_root(&mut self, input: &LoadedVersion, root: Option<&str>) {
        match input.to_stored_schema(root) {
            Ok(stored) => {
                // Show the key and the value of a `KEY_VALUE` schema separately.
                for part in stored.parts() {
                    self.add_stored_schema(part.schema);
                }
            }
            Err(errors) => self.add_errors(errors),
        }
    }

    /// Adds a stored schema, or records why it cannot be shown.
    fn add_stored_schema(&mut self, stored: &StoredSchema) {
        let schema_type = stored.schema_type();
        if *schema_type != SchemaType::PROTOBUF_NATIVE {
            let description = if schema_type.is_avro() {
                "an Avro schema"
            } else {
                &format!("a schema of type {schema_type}")
            };
            let reason = format!("this is {description}, and only Protobuf schemas can be shown");
            self.unsupported.push(reason);
            return;
        }

        match InspectedSchema::from_stored(stored) {
            Ok(schema) => self.schemas.push(schema),
            Err(unreadable) if unreadable.unsupported => self.unsupported.push(unreadable.why),
            Err(unreadable) => {
                let message = format!("not a valid schema: {}", unreadable.why);
                let error = InputError::new(ErrorKind::InvalidSchema, &self.input, message);
                self.errors.push(error);
                self.has_invalid_data = true;
            }
        }
    }

    /// Adds errors, marking the input as invalid if there are any.
    fn add_errors(&mut self, errors: impl IntoIterator<Item = InputError>) {
        for error in errors {
            self.errors.push(error);
            self.is_unreadable = true;
        }
    }
}

/// A root message or a whole file, with all types that it uses.
#[derive(Debug)]
pub(super) struct InspectedSchema {
    pub(super) pool: Arc<Pool>,
    /// The inspected file, or the file that declares the root message.
    pub(super) file: FileId,
    /// The root message, or `None` when inspecting a whole file.
    pub(super) root: Option<MessageId>,
    /// The fingerprint, if a registry stores the schema.
    pub(super) fingerprint: Option<Fingerprint>,
    /// The messages and the broker's cost of scanning them.
    pub(super) scan: Scan,
    /// The enums, in order of first reference.
    pub(super) enums: Vec<EnumId>,
    pub(super) incomparable: Vec<IncomparablePart>,
}

impl InspectedSchema {
    /// Inspects the root message of a stored schema. Fails if the broker could not build it.
    fn from_stored(stored: &StoredSchema) -> Result<Self, Unreadable> {
        let built = stored.reconstruct()?;
        let pool = built.pool();
        let root = built.root();
        let scan = Scan::of(pool, &[root]);

        Ok(Self {
            pool: Arc::clone(pool),
            file: pool[root].file,
            root: Some(root),
            fingerprint: stored.fingerprint(),
            enums: enums_of_fields(pool, &scan.messages).unique().collect(),
            incomparable: incomparable_parts(&scan, |element| stored.locate(element)),
            scan,
        })
    }

    /// Inspects all messages and enums of a file.
    fn from_file(files: &FileSet, file: FileId) -> Self {
        let pool = files.pool();
        let messages: Vec<_> = pool.messages_of(file).collect();
        let scan = Scan::of(pool, &messages);

        // The file's enums are shown even if no field uses them.
        let all_enums = (0..).map(EnumId).take(pool.enums.len());
        let declared_enums = all_enums.filter(|&id| pool[id].file == file);
        let used_enums = enums_of_fields(pool, &scan.messages);

        Self {
            pool: Arc::clone(pool),
            file,
            root: None,
            fingerprint: None,
            enums: used_enums.chain(declared_enums).unique().collect(),
            incomparable: incomparable_parts(&scan, |element| files.locate(element)),
            scan,
        }
    }
}

/// Returns the type of each enum field in `messages`, including duplicates.
fn enums_of_fields(pool: &Pool, messages: &[MessageId]) -> impl Iterator<Item = EnumId> {
    let fields = messages.iter().flat_map(|&id| &pool[id].fields);
    fields.filter_map(|field| match field.target {
        Target::Enum(id) => Some(id),
        Target::Scalar | Target::Message(_) => None,
    })
}

/// A construct that the broker cannot compare.
#[derive(Debug)]
pub(super) struct IncomparablePart {
    /// The path of field names from the root message, as the broker reports it.
    pub(super) path: String,
    /// The field number, if applicable.
    pub(super) field: Option<i32>,
    /// The unsupported construct.
    pub(super) detail: String,
    pub(super) location: Option<Location>,
}

/// Returns the unsupported constructs found by a scan. `locate` maps an element to its source
/// location.
fn incomparable_parts(
    scan: &Scan,
    locate: impl Fn(ElementId) -> Option<Location>,
) -> Vec<IncomparablePart> {
    let mut parts = Vec::new();
    for unsupported in &scan.unsupported {
        parts.push(IncomparablePart {
            path: unsupported.path.clone(),
            field: unsupported.field,
            detail: unsupported.construct.to_string(),
            location: locate(unsupported.declaration),
        });
    }
    parts
}
