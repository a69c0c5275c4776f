//! Turns registry responses into a history.
//!
//! Not every response is a version of the schema. Some were deleted, and others are only there
//! because a version references them. A reference is a registry's way to import a file.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Display;
use std::sync::Arc;

use itertools::Itertools;
use serde_json::value::RawValue;

use super::response::{Reference, Response, ResponseSchema, parse_list, parse_versions};
use crate::lang::avro::{AvroDocument, AvroFile};
use crate::lang::protobuf::descriptor::decode::{MAX_DECLARED, TOO_MANY};
use crate::lang::protobuf::{
    ImportResolver, InputSources, SourceText, is_import_path, load_text, syntax,
};
use crate::model::rules::not_compared;
use crate::model::{ErrorKind, FileViolation, InputError, Origin, Result, Version};
use crate::registry::pulsar::envelope;
use crate::source::history::{Content, History, Input, NewSchema};
use crate::wording;

/// A copy of a file that a registry has built in, and so does not list as a reference.
pub(super) struct BuiltInFile {
    /// The path with which it is imported.
    pub(super) import: String,
    pub(super) text: Vec<u8>,
}

/// Reads the versions in a file with saved responses, oldest first.
///
/// Imports that the responses do not contain are looked up with a resolver. `new_resolver` creates
/// it, and is only called if the schemas can have imports.
pub fn read<'r>(
    json: &[u8],
    file: &Version,
    new_resolver: impl Fn() -> Result<ImportResolver<'r>>,
) -> Result<History> {
    let origin = &file.origin;
    let text = envelope::to_utf8(json);
    let mut responses = parse_versions(&text, file)
        .map_err(|why| invalid(origin, format!("cannot read this registry response: {why}")))?;
    // Responses without a number come last, in their order in the file.
    responses.sort_by_key(|response| response.version.unwrap_or(u64::MAX));

    // Protobuf sources and schemas with references must be read together with their imports.
    let has_sources = are_protobuf_sources(&responses, origin)?;
    let has_references = responses
        .iter()
        .any(|response| !response.references.is_empty());
    if has_sources || has_references {
        let mut history = History::default();
        let versions = select_versions(&responses, origin, &mut history)?;
        let resolver = new_resolver()?;
        let built_in = [];
        let subject = of_subject(&versions, &responses, &built_in, origin, &resolver)?;
        history.append(subject);
        return Ok(history);
    }

    ensure_one_history(&responses.iter().collect_vec(), origin)?;
    let is_empty = responses.is_empty();
    let mut history = of_stored_schemas(responses, origin);
    if is_empty {
        let note = format!("`{origin}` contains no versions; check the name of the topic");
        history.diagnostics.note(note);
    }
    Ok(history)
}

/// Reads the versions that a running broker lists for a topic. Fails with a message if the list is
/// malformed.
pub(super) fn of_topic(versions: &[Box<RawValue>], topic: &Version) -> Result<History, String> {
    let items: Vec<&RawValue> = versions.iter().map(|json| &**json).collect();
    let mut responses = parse_list(&items, topic)?;

    for response in &responses {
        // A response without a `type` is parsed in Confluent's format, and only that sets `text`.
        let lacks_type = !response.text.is_empty();
        if lacks_type || response.version.is_none() {
            return Err("a schema lacks its type or version".to_owned());
        }
    }

    responses.sort_by_key(|response| response.version);
    Ok(of_stored_schemas(responses, &topic.origin))
}

/// Reads the `versions` of a subject, each with all that it references.
///
/// An import is looked for among all `responses` first, then among the `built_in` files, and last
/// with the `resolver`. A reference that no response contains becomes a finding.
///
/// This only fails if the versions are too large together. A file that several versions reference
/// counts once for each of them.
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
        let files = index.files_of(response);
        total_size += files.size();
        resolver.loader.options.max_size.check(total_size, origin)?;

        let version = Arc::new(Version::new(origin.clone(), response.version));
        let missing = index.missing_references(&files);
        let content = files.read(built_in, &version, resolver);

        // A Protobuf source can be read without some of its references, but an Avro schema cannot.
        // Such a version is left out of the history, which may then be empty.
        if content.is_err() && !missing.is_empty() {
            for reference in missing {
                history.violations.push(report_missing(reference, &version));
            }
            history.evidence_of_new = Some(NewSchema::Skipped);
            continue;
        }

        // This version stays in the history, so the findings are tied to it.
        for reference in missing {
            let violation = report_missing(reference, &version).against(Some(Arc::clone(&version)));
            history.violations.push(violation);
        }

        let input = Input::new(version, content);
        if let Some(files) = input.files() {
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

/// Returns the history of a name that a live registry does not know. It has no versions, but a
/// finding, so that a misspelled name never passes.
///
/// `noun` is "topic" or "subject", and `similar` is a name that the user may have meant.
pub(super) fn of_unknown_name(origin: &Origin, noun: &str, similar: Option<&str>) -> History {
    let message = format!("the {noun} `{origin}` does not exist");
    let help = match similar {
        Some(similar) => format!(
            "did you mean `{}`? Or if it is yet to be created, accept this",
            wording::cut(similar)
        ),
        None => "check the name; or if it is yet to be created, accept this".to_owned(),
    };
    History {
        violations: vec![not_compared::change(origin.to_string(), message, help)],
        evidence_of_new: Some(NewSchema::NotRegistered),
        ..History::default()
    }
}

/// Returns the history of sorted responses whose schemas are complete without any other file.
fn of_stored_schemas(responses: Vec<Response>, origin: &Origin) -> History {
    let mut history = History::default();
    for response in responses {
        if response.is_deleted {
            // In Pulsar, which has no subjects, a deleted version deletes all versions before it.
            if response.subject.is_none() {
                history.restart();
            }
            history.skip(with_version(origin, response.version), "deleted");
            continue;
        }

        let input = match response.schema {
            ResponseSchema::Stored(schema) => {
                Input::new(Arc::clone(&schema.version), Ok(Content::Stored(schema)))
            }
            ResponseSchema::Avro { version, document } => {
                Input::new(version, Ok(Content::from(document)))
            }
            ResponseSchema::ProtobufSource => continue,
        };
        history.versions.push(input);
    }
    history
}

/// Whether the responses are Protobuf sources. Fails if only some of them are. Deleted versions do
/// not count, because they may lack their type.
fn are_protobuf_sources(responses: &[Response], origin: &Origin) -> Result<bool> {
    let mut has_sources = false;
    let mut has_other_types = false;
    for response in responses.iter().filter(|response| !response.is_deleted) {
        match response.schema {
            ResponseSchema::ProtobufSource => has_sources = true,
            ResponseSchema::Avro { .. } | ResponseSchema::Stored(_) => has_other_types = true,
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
/// A saved file may also contain deleted versions, and subjects that are only there because another
/// subject references them. Both are left out, and logged in `history` as skipped. Fails unless
/// exactly one subject remains.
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
        history.skip(name, "only a reference");
    }
    for response in versions.extract_if(.., |response| response.is_deleted) {
        history.skip(with_version(origin, response.version), "deleted");
    }
    Ok(versions)
}

/// Fails unless the responses are different versions of one subject.
fn ensure_one_history(responses: &[&Response], origin: &Origin) -> Result<()> {
    let subjects: BTreeSet<&str> = responses
        .iter()
        .filter_map(|response| response.subject.as_deref())
        .collect();
    if subjects.len() > 1 {
        let message = format!("contains several subjects: {}", wording::list(subjects));
        let help = "pass one subject, and the subjects that it references";
        return Err(invalid(origin, message).help(help));
    }

    let numbers = responses.iter().filter_map(|response| response.version);
    if let Some(number) = numbers.duplicates().next() {
        let message = format!("contains version {number} more than once");
        return Err(invalid(origin, message));
    }
    Ok(())
}

/// Finds the response that a reference means.
struct ResponseIndex<'r> {
    responses: HashMap<ResponseKey<'r>, &'r Response>,
}

/// What a reference says about the response that it means.
#[derive(PartialEq, Eq, Hash)]
struct ResponseKey<'r> {
    subject: Option<&'r str>,
    /// `None` means the latest version.
    version: Option<u64>,
}

impl<'r> ResponseIndex<'r> {
    /// Indexes each response under its version number, and as the latest version of its subject.
    /// Later responses replace earlier ones with the same key.
    fn new(all: &'r [Response]) -> Self {
        let mut responses = HashMap::new();
        for response in all {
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

    /// Collects a version and all responses that it references, directly or indirectly. If several
    /// responses are imported with the same path, the one that is reached first counts.
    fn files_of(&self, version: &'r Response) -> VersionFiles<'r> {
        let main_name = file_name_of(version);

        let mut by_name = BTreeMap::new();
        let mut pending = vec![(main_name.as_str(), version)];
        while let Some((name, response)) = pending.pop() {
            if by_name.contains_key(name) {
                continue;
            }
            by_name.insert(name.to_owned(), response);
            for reference in &response.references {
                if let Some(referenced) = self.get(reference) {
                    pending.push((&reference.name, referenced));
                }
            }
        }

        VersionFiles {
            main_name,
            main: version,
            by_name,
        }
    }

    /// Returns the references in `files` that cannot be followed: there is no response for them,
    /// and they do not name a file that is bundled with this program.
    fn missing_references(&self, files: &VersionFiles<'r>) -> Vec<&'r Reference> {
        files
            .by_name
            .values()
            .flat_map(|response| &response.references)
            .filter(|reference| self.get(reference).is_none())
            .filter(|reference| syntax::bundled(&reference.name).is_none())
            .collect()
    }
}

/// One version of a subject and all that it references, as if they were files.
struct VersionFiles<'r> {
    /// The file name that stands for the version itself.
    main_name: String,
    main: &'r Response,
    /// All files, including the main one. A reference is named by its import path.
    by_name: BTreeMap<String, &'r Response>,
}

impl VersionFiles<'_> {
    /// Returns the size of all texts in bytes.
    fn size(&self) -> u64 {
        let files = self.by_name.values();
        files.map(|file| file.text.len() as u64).sum()
    }

    /// Parses the files as one Protobuf or Avro schema.
    fn read(
        self,
        built_in: &[BuiltInFile],
        version: &Arc<Version>,
        resolver: &ImportResolver<'_>,
    ) -> Result<Content, Vec<InputError>> {
        match self.main.schema {
            ResponseSchema::ProtobufSource => self.read_protobuf(built_in, version, resolver),
            ResponseSchema::Avro { .. } | ResponseSchema::Stored(_) => self.read_avro(version),
        }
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
            let text = SourceText::embedded(origin, file.text.clone());
            texts.insert(file.import.clone(), text);
        }
        // A reference replaces a built-in file with the same name.
        for (name, response) in self.by_name {
            let origin = origin_of_file(&name, version);
            texts.insert(name, SourceText::embedded(origin, response.text.clone()));
        }

        let sources = InputSources::Text {
            name: self.main_name,
            place: None,
            texts,
        };
        let files = load_text(sources, resolver, &version.origin)?;
        Ok(Content::from(files))
    }

    /// Parses the files as Avro schemas, of which the main one comes first.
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

/// Makes up a file name for a version from its subject, such as `orders-value.proto`. If there is
/// no subject, or it is not a valid import path, the name is `schema.proto` or `schema.avsc`.
fn file_name_of(response: &Response) -> String {
    let stem = match response.subject.as_deref() {
        Some(subject) if is_import_path(subject) => subject,
        _ => "schema",
    };
    match response.schema {
        ResponseSchema::ProtobufSource => format!("{stem}.proto"),
        ResponseSchema::Avro { .. } | ResponseSchema::Stored(_) => format!("{stem}.avsc"),
    }
}

/// Returns how reports name a file inside a version: `responses.json#money.proto`.
fn origin_of_file(name: &str, version: &Version) -> Origin {
    version.origin.with_suffix(&format!("#{name}"))
}

/// Reports that a version references a schema for which there is no response. A file on disk with
/// the same name is no substitute, because it may have changed since the version was registered.
fn report_missing(reference: &Reference, version: &Version) -> FileViolation {
    let name = wording::cut(&reference.name);
    let message = format!(
        "{} references `{name}`, which it does not contain",
        version.name()
    );

    let subject = wording::cut(reference.subject.as_deref().unwrap_or(&reference.name));
    let wanted = with_version(format!("`{subject}`"), reference.version);
    let help = match version.origin {
        Origin::Registry(_) => format!("restore {wanted} in the registry, or accept this"),
        _ => format!("append the response for {wanted} to those that reference it"),
    };
    not_compared::change(name, message, help)
}

/// Adds a version number to a name, if there is one: `orders (v3)`.
fn with_version(name: impl Display, number: Option<u64>) -> String {
    match number {
        Some(number) => format!("{name} (v{number})"),
        None => name.to_string(),
    }
}

fn invalid(origin: &Origin, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::InvalidInput, origin, message)
}
