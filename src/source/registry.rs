//! Turns registry responses into a history: leaves out deleted versions, and follows references to other subjects.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use super::file_set::SourceText;
use super::import_resolver::{ImportResolver, is_import_path};
use super::response::{Reference, Response, bytes_of, parse_versions};
use super::sources::{self, Own};
use super::stored_schema::AvroFile;
use super::{Content, Input, InputError, Loaded, MaxSize, StoredSchema, native, readable};
use crate::schema::decode::{MAX_DECLARED, TOO_MANY};
use crate::{proto, wording};

impl Reference {
    /// A note that no response contains it. A file with the same name is no substitute, because it may have changed since.
    fn missing(&self) -> String {
        let subject = format!("`{}`", wording::cut(self.subject.as_deref().unwrap_or(&self.name)));
        let (name, subject) = (wording::cut(&self.name), with_version(&subject, self.version));
        format!(
            "to find changes in `{name}`, append the response for {subject} to each response that references it"
        )
    }
}

/// Reads the versions in a response, oldest first. `version` is the number of a response without one. `import_resolver` finds
/// the imports of sources that the response does not contain.
pub(super) fn read<'r>(
    bytes: &[u8],
    label: &str,
    version: Option<u64>,
    max_size: MaxSize,
    import_resolver: impl FnOnce() -> Result<ImportResolver<'r>, InputError>,
) -> Result<Loaded, InputError> {
    let text = native::to_utf8(bytes);
    let mut versions = parse_versions(&text, label, version).map_err(|why| {
        InputError::new("unreadable-response", label, format!("cannot read this registry response: {why}"))
    })?;
    versions.sort_by_key(|(response, _)| response.version.unwrap_or(u64::MAX));
    // Deleted versions may lack their type.
    let has =
        |is_source: bool| versions.iter().any(|(it, stored)| stored.is_none() == is_source && !it.deleted);
    if has(true) && has(false) {
        let message = "contains both Protobuf sources and schemas of other types";
        return Err(
            InputError::new("unreadable-response", label, message).help("put them into separate files")
        );
    }
    if has(true) || versions.iter().any(|(response, _)| !response.references.is_empty()) {
        let responses: Vec<Response<'_>> = versions.into_iter().map(|(response, _)| response).collect();
        return read_with_references(&responses, label, max_size, &import_resolver()?);
    }
    check_subjects(versions.iter().map(|(response, _)| response), label)?;
    // In Pulsar, which has no subjects, a deleted version deletes all versions before it.
    let is_restart = |(response, _): &(Response<'_>, _)| response.deleted && response.subject.is_none();
    let first = versions.iter().rposition(is_restart).map_or(0, |last| last + 1);
    let mut out = Loaded { restarts: first > 0, ..Loaded::default() };
    if versions.is_empty() {
        out.notes.push(format!(
            "`{}` contains no versions, so a new schema would be the first; check the name of the topic",
            readable(label)
        ));
    }
    for (at, (response, stored)) in versions.into_iter().enumerate() {
        if at < first || response.deleted {
            let why = if response.deleted { "deleted" } else { "before the last deleted version" };
            out.skipped.push((with_version(label, response.version), why.to_owned()));
        } else if let Some(schema) = stored {
            out.inputs.push(Ok(Input::new(&schema.label.clone(), response.version, Content::Stored(schema))));
        }
    }
    Ok(out)
}

/// Reads the versions of the subject that no other subject references. Imports are found in the other responses first.
fn read_with_references(
    responses: &[Response<'_>],
    label: &str,
    max_size: MaxSize,
    import_resolver: &ImportResolver<'_>,
) -> Result<Loaded, InputError> {
    let mut referenced = HashSet::new();
    let mut by_version = HashMap::new();
    for response in responses {
        let references = response.references.iter().map(|reference| reference.subject.as_deref());
        referenced
            .extend(references.flatten().filter(|subject| response.subject.as_deref() != Some(*subject)));
        // A reference without a version means the latest one, which is the last.
        for version in [response.version, None] {
            by_version.insert((response.subject.as_deref(), version), response);
        }
    }
    let is_referenced = |response: &&Response<'_>| {
        response.subject.as_deref().is_some_and(|subject| referenced.contains(subject))
    };
    let (others, own): (Vec<_>, Vec<_>) = responses.iter().partition(is_referenced);
    if own.is_empty() {
        let message = "its subjects reference each other in a cycle";
        return Err(InputError::new("several-subjects", label, message).help(ONE_SUBJECT));
    }
    check_subjects(own.iter().copied(), label)?;
    let mut out = Loaded::default();
    for response in others {
        let subject = wording::cut(response.subject.as_deref().unwrap_or_default());
        let name = with_version(&format!("{label}#{subject}"), response.version);
        out.skipped.push((name, "only a reference, not a version of the subject".to_owned()));
    }
    let mut sources = Vec::with_capacity(own.len());
    for response in own {
        if response.deleted {
            out.skipped.push((with_version(label, response.version), "deleted".to_owned()));
            continue;
        }
        let subject = response.subject.as_deref().filter(|subject| is_import_path(subject));
        let name = format!(
            "{}.{}",
            subject.unwrap_or("schema"),
            if response.is_protobuf() { "proto" } else { "avsc" }
        );
        sources.push((response.version, with_references(&name, response, &by_version), name));
    }
    let schemas = sources.iter().flat_map(|(_, files, _)| files.values()).filter_map(|file| file.schema);
    if schemas.map(|schema| schema.get().len() as u64).sum::<u64>() > max_size.bytes() {
        let message =
            format!("is larger than the limit of {max_size} if each version has its own references");
        return Err(InputError { message, ..max_size.exceeded(None, label) });
    }
    let references = responses.iter().filter(|it| !it.deleted).flat_map(|response| &response.references);
    let missing = references.filter(|it| !by_version.contains_key(&(it.subject.as_deref(), it.version)));
    out.notes.extend(missing.filter(|it| proto::bundled(&it.name).is_none()).map(Reference::missing));
    let mut declared = 0;
    for (version, files, name) in sources {
        let content = load(name, files, label, max_size, import_resolver);
        if let Ok(Content::Files(files)) = &content {
            declared += files.pool().declarations();
        }
        if declared > MAX_DECLARED {
            let message = format!("its versions and their references declare {TOO_MANY}");
            return Err(
                InputError::new("too-large", label, message).help("put each version into a file of its own")
            );
        }
        out.inputs.push(content.map(|content| Input::new(label, version, content)));
    }
    Ok(out)
}

/// Reads the schema with a name. `files` contains it and everything that it references.
fn load(
    name: String,
    files: BTreeMap<String, &Response<'_>>,
    label: &str,
    max_size: MaxSize,
    import_resolver: &ImportResolver<'_>,
) -> Result<Content, InputError> {
    let text = |file: &Response<'_>| file.schema.and_then(|text| bytes_of(text).ok()).unwrap_or_default();
    let path = |name: &str| format!("{}#{name}", readable(label));
    let own = files[&name];
    if !own.is_protobuf() {
        let imports = files.iter().filter(|(other, _)| **other != name);
        let all = [(&name, &own)]
            .into_iter()
            .chain(imports)
            .map(|(name, file)| AvroFile::new(path(name), text(file)));
        return StoredSchema::avro_file(label, own.version, all.collect()).map(Content::Stored);
    }
    let texts = files.into_iter().map(|(name, file)| {
        let text = SourceText::new(path(&name), Some(text(file)));
        (name, text)
    });
    let files = sources::load(Own::Texts(name, texts.collect()), import_resolver, max_size, label)?;
    Ok(Content::Files(Arc::new(files)))
}

const ONE_SUBJECT: &str = "pass one subject, and the subjects that it references";

/// Returns an error unless the responses are different versions of one subject.
fn check_subjects<'r>(
    own: impl Iterator<Item = &'r Response<'r>> + Clone,
    label: &str,
) -> Result<(), InputError> {
    let mut subjects: Vec<&str> = own.clone().filter_map(|response| response.subject.as_deref()).collect();
    subjects.sort_unstable();
    subjects.dedup();
    if subjects.len() > 1 {
        let message = format!("contains several subjects: {}", wording::list(subjects.into_iter()));
        return Err(InputError::new("several-subjects", label, message).help(ONE_SUBJECT));
    }
    refuse_duplicates(own.map(|response| response.version), label)
}

/// A source, and all sources that it references, directly or indirectly, by import path.
fn with_references<'r>(
    name: &str,
    response: &'r Response<'r>,
    by_version: &HashMap<(Option<&str>, Option<u64>), &'r Response<'r>>,
) -> BTreeMap<String, &'r Response<'r>> {
    let mut files = BTreeMap::new();
    let mut open = vec![(name, response)];
    while let Some((name, response)) = open.pop() {
        if files.contains_key(name) {
            continue;
        }
        files.insert(name.to_owned(), response);
        open.extend(response.references.iter().filter_map(|reference| {
            let found = by_version.get(&(reference.subject.as_deref(), reference.version))?;
            Some((reference.name.as_str(), *found))
        }));
    }
    files
}

/// Returns an error if two of the sorted versions have the same number.
fn refuse_duplicates(versions: impl Iterator<Item = Option<u64>>, label: &str) -> Result<(), InputError> {
    let mut last = None;
    for version in versions.flatten() {
        if last.replace(version) == Some(version) {
            let message = format!("contains version {version} more than once");
            return Err(InputError::new("duplicate-version", label, message).help("remove all but one"));
        }
    }
    Ok(())
}

fn with_version(label: &str, version: Option<u64>) -> String {
    version.map_or_else(|| label.to_owned(), |version| format!("{label} (version {version})"))
}
