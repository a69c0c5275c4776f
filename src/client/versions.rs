//! Converts registry responses into a history.
//!
//! Not every response is a version of the schema: it may be deleted, or included only as a
//! reference (the registry's equivalent of an import).

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Display;
use std::sync::Arc;

use itertools::Itertools;
use serde_json::value::RawValue;

use super::response::{Reference, Response, ResponseSchema, parse_list, parse_versions};
use crate::compiler::descriptor::decode::{MAX_DECLARED, TOO_MANY};
use crate::history::{Content, History, LoadedVersion, NewSchema};
use crate::lang::avro::{AvroDocument, AvroFile};
use crate::lang::json_schema::{RegisteredText, load_registered};
use crate::lang::protobuf::{ImportResolver, InputSources, SourceText, is_import_path, load_text};
use crate::lang::{Language, SchemaSet};
use crate::model::rules::not_compared;
use crate::model::{Cause, ErrorKind, FileViolation, InputError, Origin, Result, Version};
use crate::registry::pulsar::envelope;
use crate::{compiler, wording};

/// A local copy of a file that is built into the registry and therefore not listed as a reference.
pub(super) struct BuiltInFile {
    /// The import path.
    pub(super) import: String,
    pub(super) text: Vec<u8>,
}

/// Reads the versions in a file of saved responses, oldest first.
///
/// Imports missing from the responses go through a resolver, which `new_resolver` creates only if
/// the schemas can have imports.
pub fn read<'r>(
    json: &[u8],
    file: &Version,
    new_resolver: impl Fn() -> Result<ImportResolver<'r>>,
) -> Result<History> {
    let origin = &file.origin;
    let text = envelope::to_utf8(json);
    let mut responses = parse_versions(&text, file)
        .map_err(|why| invalid(origin, format!("cannot read this registry response: {why}")))?;
    // Unnumbered responses come last, in file order.
    responses.sort_by_key(|response| response.version.unwrap_or(u64::MAX));

    // Protobuf sources, JSON Schemas and schemas with references must be read together with their imports.
    let has_sources = are_protobuf_sources(&responses, origin)?;
    let has_references = responses
        .iter()
        .any(|response| !response.references.is_empty());
    let is_from_confluent = responses.iter().any(|response| response.subject.is_some());
    let has_json_schemas = responses
        .iter()
        .any(|response| matches!(response.schema, ResponseSchema::JsonSchema));
    if has_sources || has_references || has_json_schemas {
        let mut history = History {
            is_from_confluent,
            ..History::default()
        };
        let versions = select_versions(&responses, origin, &mut history)?;
        let resolver = new_resolver()?;
        let built_in = [];
        let subject = of_subject(&versions, &responses, &built_in, origin, &resolver)?;
        history.append(subject);
        return Ok(history);
    }

    ensure_one_history(&responses.iter().collect_vec(), origin)?;
    let is_empty = responses.is_empty();
    let mut history = History {
        is_from_confluent,
        may_lack_null_defaults: responses.iter().any(|each| each.may_lack_null_defaults),
        ..of_stored_schemas(responses, origin)
    };
    if is_empty {
        let note = format!("`{origin}` contains no versions; check the topic name");
        history.notes.diagnostics.note(note);
    }
    Ok(history)
}

/// Returns the names that identify a file of saved responses whose references are missing: the types of its last schema or,
/// for a union of references, its subject.
pub fn names_without_references(json: &[u8], file: &Version) -> Option<(Language, Vec<String>)> {
    let mut responses = parse_versions(&envelope::to_utf8(json), file)
        .ok()?
        .into_iter();
    let last = responses.rfind(|response| !response.references.is_empty())?;
    let language = match last.schema {
        ResponseSchema::Avro { .. } => Language::Avro,
        ResponseSchema::ProtobufSource => Language::Protobuf,
        ResponseSchema::JsonSchema => Language::JsonSchema,
        ResponseSchema::Stored(_) => return None,
    };
    let mut names = language.scan_type_names(file.origin.path().as_ref(), &last.text);
    if names.is_empty() {
        names.extend(last.subject);
    }
    Some((language, names))
}

/// Reads a topic's versions as listed by a live broker. Fails if the list is malformed.
pub(super) fn of_topic(versions: &[Box<RawValue>], topic: &Version) -> Result<History, String> {
    let items: Vec<&RawValue> = versions.iter().map(|json| &**json).collect();
    let mut responses = parse_list(&items, topic)?;

    for response in &responses {
        // A response without `type` is parsed in Confluent's format, which is the only format that
        // sets `text`.
        let lacks_type = !response.text.is_empty();
        if lacks_type || response.version.is_none() {
            return Err("a schema is missing its type or version".to_owned());
        }
    }

    responses.sort_by_key(|response| response.version);
    Ok(of_stored_schemas(responses, &topic.origin))
}

/// Reads the `versions` of a subject along with their references.
///
/// Imports are looked up in `responses`, then `built_in`, then `resolver`. A reference missing from
/// `responses` is reported as a finding.
///
/// Fails only if the total size exceeds the limit. A shared file is counted once per version that
/// references it.
pub(super) fn of_subject(
    versions: &[&Response],
    responses: &[Response],
    built_in: &[BuiltInFile],
    origin: &Origin,
    resolver: &ImportResolver<'_>,
) -> Result<History> {
    let index = ResponseIndex::new(responses);
    let mut history = History::default();
    let mut total_size = 0;
    let mut total_declarations = 0;
    for response in versions {
        let mut files = index.files_of(response);
        total_size += files.size();
        resolver.loader.options.max_size.check(total_size, origin)?;

        let version = Arc::new(Version::new(origin.clone(), response.version));
        let missing = std::mem::take(&mut files.missing);
        let content = files.read(built_in, &version, resolver);

        // Unlike Protobuf, an Avro schema fails to load if a reference is missing. Skip that
        // version, even if this leaves the history empty.
        if content.is_err() && !missing.is_empty() {
            for reference in missing {
                history
                    .notes
                    .violations
                    .push(report_missing(reference, &version));
            }
            history.provenance.why_new = Some(NewSchema::Skipped);
            continue;
        }

        // The version loaded despite any missing references, so report them against it.
        for reference in missing {
            let violation = report_missing(reference, &version).against(Some(Arc::clone(&version)));
            history.notes.violations.push(violation);
        }

        let input = LoadedVersion::new(version, content);
        if let Some(files) = input.protobuf_files() {
            total_declarations += files.pool().declaration_count();
        }
        if total_declarations > MAX_DECLARED {
            let message = format!("its versions and their references declare {TOO_MANY}");
            return Err(InputError::new(ErrorKind::TooLarge, origin, message));
        }
        history.versions.push(input);
    }
    Ok(history)
}

/// Returns an empty history for a name unknown to the registry. It includes a finding so that a
/// typo never passes.
///
/// `noun` is "topic" or "subject", and `similar` is a suggested correction.
pub(super) fn of_unknown_name(origin: &Origin, noun: &str, similar: Option<&str>) -> History {
    let message = format!("the {noun} `{origin}` does not exist");
    let help = match similar {
        Some(similar) => format!(
            "did you mean `{}`? If it has not been created yet, accept this change",
            wording::cut(similar)
        ),
        None => "check the name, or accept this change if it has not been created yet".to_owned(),
    };
    let violation = not_compared::change(Cause::Registry, origin.to_string(), message, help);
    let mut history = History::default();
    history.notes.violations.push(violation);
    history.provenance.why_new = Some(NewSchema::NotRegistered);
    history
}

/// Builds a history from sorted responses with self-contained schemas.
fn of_stored_schemas(responses: Vec<Response>, origin: &Origin) -> History {
    let mut history = History::default();
    for response in responses {
        if response.is_deleted {
            // In Pulsar (no subject), deleting a version also deletes all earlier versions.
            if response.subject.is_none() {
                history.restart();
            }
            history
                .notes
                .skipped(with_version(origin, response.version), "deleted");
            continue;
        }

        let input = match response.schema {
            ResponseSchema::Stored(schema) => {
                LoadedVersion::new(Arc::clone(&schema.version), Ok(Content::Stored(schema)))
            }
            ResponseSchema::Avro { version, document } => {
                LoadedVersion::new(version, Ok(Content::from(document)))
            }
            ResponseSchema::ProtobufSource | ResponseSchema::JsonSchema => continue,
        };
        history.versions.push(input);
    }
    history
}

/// Whether the responses are Protobuf sources. Fails on a mix of sources and other types. Deleted
/// versions are ignored because their type may be missing.
fn are_protobuf_sources(responses: &[Response], origin: &Origin) -> Result<bool> {
    let mut has_sources = false;
    let mut has_other_types = false;
    for response in responses.iter().filter(|response| !response.is_deleted) {
        match response.schema {
            ResponseSchema::ProtobufSource => has_sources = true,
            ResponseSchema::Avro { .. }
            | ResponseSchema::Stored(_)
            | ResponseSchema::JsonSchema => has_other_types = true,
        }
    }

    if has_sources && has_other_types {
        let message = "contains both Protobuf sources and schemas of other types";
        return Err(invalid(origin, message));
    }
    Ok(has_sources)
}

/// Returns the responses that are versions of the schema to check.
///
/// Deleted versions and subjects included only as references are skipped and logged in `history`.
/// Fails unless exactly one subject remains.
fn select_versions<'r>(
    responses: &'r [Response],
    origin: &Origin,
    history: &mut History,
) -> Result<Vec<&'r Response>> {
    let mut referenced_subjects = HashSet::new();
    for response in responses {
        for reference in &response.references {
            if reference.subject.is_some() && reference.subject != response.subject {
                referenced_subjects.insert(&reference.subject);
            }
        }
    }

    let (only_referenced, mut versions): (Vec<_>, Vec<_>) = responses
        .iter()
        .partition(|response| referenced_subjects.contains(&response.subject));
    if versions.is_empty() {
        let message = "its subjects reference each other in a cycle";
        return Err(invalid(origin, message));
    }
    ensure_one_history(&versions, origin)?;

    for response in only_referenced {
        let subject = wording::cut(response.subject.as_deref().unwrap_or_default());
        let name = with_version(format!("{origin}#{subject}"), response.version);
        history.notes.skipped(name, "only a reference");
    }
    for response in versions.extract_if(.., |response| response.is_deleted) {
        history
            .notes
            .skipped(with_version(origin, response.version), "deleted");
    }
    Ok(versions)
}

/// Fails unless the responses are distinct versions of one subject.
fn ensure_one_history(responses: &[&Response], origin: &Origin) -> Result<()> {
    let subjects: BTreeSet<&str> = responses
        .iter()
        .filter_map(|response| response.subject.as_deref())
        .collect();
    if subjects.len() > 1 {
        let message = format!("contains several subjects: {}", wording::list(subjects));
        let help = "pass a single subject and its references";
        return Err(invalid(origin, message).help(help));
    }

    let numbers = responses.iter().filter_map(|response| response.version);
    if let Some(number) = numbers.duplicates().next() {
        let message = format!("contains version {number} more than once");
        return Err(invalid(origin, message));
    }
    Ok(())
}

/// Resolves references to responses.
struct ResponseIndex<'r> {
    responses: HashMap<ResponseKey<'r>, &'r Response>,
}

#[derive(PartialEq, Eq, Hash)]
struct ResponseKey<'r> {
    subject: Option<&'r str>,
    /// The version number, or `None` for the latest version.
    version: Option<u64>,
}

impl<'r> ResponseIndex<'r> {
    /// Indexes each response under its version number, and as the latest version of its subject.
    /// Higher versions replace lower ones, and an unnumbered response counts as the highest.
    fn new(all: &'r [Response]) -> Self {
        let mut responses = HashMap::new();
        for response in all
            .iter()
            .sorted_by_key(|response| response.version.unwrap_or(u64::MAX))
        {
            let subject = response.subject.as_deref();
            let latest = None;
            for version in [latest, response.version] {
                responses.insert(ResponseKey { subject, version }, response);
            }
        }
        Self { responses }
    }

    fn get(&self, reference: &'r Reference) -> Option<&'r Response> {
        let key = ResponseKey {
            subject: reference.subject.as_deref(),
            version: reference.version,
        };
        self.responses.get(&key).copied()
    }

    /// Collects a version and its transitive references.
    ///
    /// Several references can give one import path different versions. Like the registry, this follows them
    /// depth first, in the order of their lists, and the first one wins.
    fn files_of(&self, version: &'r Response) -> VersionFiles<'r> {
        let main_name = file_name_of(version);

        let mut by_name = BTreeMap::from([(main_name.clone(), version)]);
        let mut missing = Vec::new();
        let mut pending = version.references.iter().rev().collect_vec();
        while let Some(reference) = pending.pop() {
            if by_name.contains_key(&reference.name) {
                continue;
            }
            if let Some(response) = self.get(reference) {
                by_name.insert(reference.name.clone(), response);
                pending.extend(response.references.iter().rev());
            } else if compiler::bundled(&reference.name).is_none() {
                missing.push(reference);
            }
        }

        VersionFiles {
            main_name,
            main: version,
            by_name,
            missing,
        }
    }
}

/// A subject version and its references, viewed as files.
struct VersionFiles<'r> {
    /// The synthetic file name of the version itself.
    main_name: String,
    main: &'r Response,
    /// All files, including `main`. References are keyed by import path.
    by_name: BTreeMap<String, &'r Response>,
    /// The references that resolve to neither a response nor a bundled file.
    missing: Vec<&'r Reference>,
}

impl VersionFiles<'_> {
    /// Returns the total size in bytes.
    fn size(&self) -> u64 {
        let files = self.by_name.values();
        files.map(|file| file.text.len() as u64).sum()
    }

    /// Parses the files as one schema.
    fn read(
        self,
        built_in: &[BuiltInFile],
        version: &Arc<Version>,
        resolver: &ImportResolver<'_>,
    ) -> Result<Content, Vec<InputError>> {
        match self.main.schema {
            ResponseSchema::ProtobufSource => self.read_protobuf(built_in, version, resolver),
            ResponseSchema::Avro { .. } | ResponseSchema::Stored(_) => self.read_avro(version),
            ResponseSchema::JsonSchema => self.read_json_schema(version),
        }
    }

    fn read_json_schema(&self, version: &Version) -> Result<Content, Vec<InputError>> {
        let texts = self.by_name.iter().map(|(name, response)| RegisteredText {
            name,
            origin: origin_of_file(name, version),
            text: &response.text,
        });
        let (main, references): (Vec<_>, Vec<_>) =
            texts.partition(|text| text.name == self.main_name);
        let set = load_registered(&main[0], references.into_iter())?;
        Ok(Content::Schemas(
            SchemaSet::JsonSchema(Arc::new(set)).into(),
        ))
    }

    /// Parses and links the files as Protobuf sources.
    fn read_protobuf(
        self,
        built_in: &[BuiltInFile],
        version: &Version,
        resolver: &ImportResolver<'_>,
    ) -> Result<Content, Vec<InputError>> {
        let mut texts = foldhash::HashMap::default();
        for file in built_in {
            let origin = origin_of_file(&file.import, version);
            let text = SourceText::new(origin, file.text.clone());
            texts.insert(file.import.clone(), text);
        }
        // A reference replaces a built-in file with the same name.
        for (name, response) in self.by_name {
            let origin = origin_of_file(&name, version);
            texts.insert(name, SourceText::new(origin, response.text.clone()));
        }

        let sources = InputSources::Text {
            name: self.main_name,
            place: None,
            texts,
        };
        let files = load_text(sources, Vec::new(), resolver, &version.origin)?;
        Ok(Content::from(files))
    }

    /// Parses the files as Avro schemas, starting with the main file.
    fn read_avro(&self, version: &Arc<Version>) -> Result<Content, Vec<InputError>> {
        let main_origin = origin_of_file(&self.main_name, version);
        let main = AvroFile::new(main_origin, self.main.text.clone());
        let mut imports = Vec::new();
        for (name, response) in &self.by_name {
            if *name != self.main_name {
                let origin = origin_of_file(name, version);
                imports.push(AvroFile::new(origin, response.text.clone()));
            }
        }

        let document = AvroDocument::new(main, imports);
        document.validate(version)?;
        Ok(Content::from(Arc::new(document)))
    }
}

/// Derives a file name such as `orders-value.proto` from the subject. Falls back to `schema.proto`
/// or `schema.avsc` if the subject is missing or is not a valid import path.
fn file_name_of(response: &Response) -> String {
    let stem = match response.subject.as_deref() {
        Some(subject) if is_import_path(subject) => subject,
        _ => "schema",
    };
    match response.schema {
        ResponseSchema::ProtobufSource => format!("{stem}.proto"),
        ResponseSchema::Avro { .. } | ResponseSchema::Stored(_) => format!("{stem}.avsc"),
        ResponseSchema::JsonSchema => format!("{stem}.schema.json"),
    }
}

/// Returns the origin of a file within a version, such as `responses.json#money.proto`.
fn origin_of_file(name: &str, version: &Version) -> Origin {
    version.origin.embedded(format!("#{name}"))
}

/// Reports an unresolved reference. We can't substitute a file from disk, because it may have
/// changed since the version was registered.
fn report_missing(reference: &Reference, version: &Version) -> FileViolation {
    let name = wording::cut(&reference.name);
    let message = format!(
        "{} references `{name}`, which it does not contain",
        version.name()
    );

    let subject = wording::cut(reference.subject.as_deref().unwrap_or(&reference.name));
    let wanted = with_version(format!("`{subject}`"), reference.version);
    let help = match version.origin {
        Origin::Registry(_) => format!("restore {wanted} in the registry, or accept this change"),
        _ => format!("append the response for {wanted} to the file that references it"),
    };
    not_compared::change(Cause::Registry, name, message, help)
}

/// Appends the version number, if any: `orders (v3)`.
fn with_version(name: impl Display, number: Option<u64>) -> String {
    match number {
        Some(number) => format!("{name} (v{number})"),
        None => name.to_string(),
    }
}

fn invalid(origin: &Origin, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::InvalidInput, origin, message)
}
