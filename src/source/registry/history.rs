//! Turns registry responses into a history: leaves out deleted versions, and follows references to other subjects.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use itertools::Itertools;
use serde_json::value::RawValue;

use super::response::{Reference, Response, parse_list, parse_versions};
use crate::model::{ErrorKind, FileChange, InputError, Origin, Result, Version};
use crate::protobuf::descriptor::decode::{MAX_DECLARED, TOO_MANY};
use crate::protobuf::rules::not_compared;
use crate::protobuf::{SourceText, syntax};
use crate::pulsar::{AvroFile, StoredSchema, envelope};
use crate::source::imports::{self, ImportResolver, InputSources, is_import_path};
use crate::source::input::{Content, History, Input};
use crate::wording;

/// Responses by their subject and version. Without a version, it is the latest one.
type ByVersion<'r> = HashMap<(Option<&'r str>, Option<u64>), &'r Response>;

/// Responses by import path.
type Files<'r> = BTreeMap<String, &'r Response>;

/// Reads the versions in a response, oldest first. `resolver` finds the imports that the response does not contain.
pub fn read<'r>(
    json: &[u8],
    file: &Version,
    resolver: impl Fn() -> Result<ImportResolver<'r>>,
) -> Result<History> {
    let (text, origin) = (envelope::to_utf8(json), &file.origin);
    let mut responses = parse_versions(&text, file)
        .map_err(|why| invalid(origin, format!("cannot read this registry response: {why}")))?;
    responses.sort_by_key(|response| response.version.unwrap_or(u64::MAX));
    // Deleted versions may lack their type.
    let has = |is_source: bool| {
        responses
            .iter()
            .any(|it| it.stored.is_none() == is_source && !it.deleted)
    };
    if has(true) && has(false) {
        return Err(invalid(
            origin,
            "contains both Protobuf sources and schemas of other types",
        ));
    }
    if has(true)
        || responses
            .iter()
            .any(|response| !response.references.is_empty())
    {
        let mut out = History::default();
        let own = own(&responses, origin, &mut out)?;
        out.append(of_subject(&own, &responses, &[], origin, &resolver()?)?);
        return Ok(out);
    }
    refuse_mixed(&responses.iter().collect::<Vec<_>>(), origin)?;
    let notice = responses
        .is_empty()
        .then(|| format!("`{origin}` contains no versions; check the name of the topic"));
    Ok(History {
        notices: notice.into_iter().collect(),
        ..without_references(responses, origin)
    })
}

/// Reads the versions that a running broker lists for a topic.
pub(super) fn of_topic(versions: &[Box<RawValue>], topic: &Version) -> Result<History, String> {
    let mut responses = parse_list(versions.iter().map(|it| &**it).collect(), topic)?;
    if responses
        .iter()
        .any(|it| it.version.is_none() || !it.text.is_empty())
    {
        return Err("a schema lacks its type or version".to_owned());
    }
    responses.sort_by_key(|response| response.version);
    Ok(without_references(responses, &topic.origin))
}

/// The history of a name that a live registry does not know. `what` says whether it is a topic or a subject.
pub(super) fn unknown(origin: &Origin, what: &str, similar: Option<String>) -> History {
    let correct = similar.map_or("check the name; or if".into(), |it| {
        format!("did you mean `{}`? Or if", wording::cut(&it))
    });
    let help = format!("{correct} it is yet to be created, accept this");
    let message = format!("the {what} `{origin}` does not exist");
    let change = not_compared::change(origin.to_string(), message, help);
    History {
        changes: vec![change],
        may_be_first: true,
        ..History::default()
    }
}

fn without_references(responses: Vec<Response>, origin: &Origin) -> History {
    let mut out = History::default();
    for Response {
        version,
        deleted,
        subject,
        stored,
        ..
    } in responses
    {
        if deleted {
            // In Pulsar, which has no subjects, a deleted version deletes all versions before it.
            out.append(History {
                restarts: subject.is_none(),
                ..History::default()
            });
            out.skip(with_version(origin, version), "deleted");
        } else if let Some(schema) = stored {
            out.versions.push(Input::new(
                Arc::clone(&schema.version),
                Ok(Content::Stored(schema)),
            ));
        }
    }
    out
}

/// Reads the `own` versions of a subject. Imports are found in all `responses` first, and then among the `built_in` texts.
pub(super) fn of_subject(
    own: &[&Response],
    responses: &[Response],
    built_in: &[(String, Vec<u8>)],
    origin: &Origin,
    resolver: &ImportResolver<'_>,
) -> Result<History> {
    let mut out = History::default();
    // Of several with the same key, the last one stays.
    let versions = responses
        .iter()
        .flat_map(|it| [(None, it), (it.version, it)]);
    let by_version: ByVersion<'_> = versions
        .map(|(number, it)| ((it.subject.as_deref(), number), it))
        .collect();

    let (mut size, mut declared) = (0, 0);
    for response in own {
        let subject = response
            .subject
            .as_deref()
            .filter(|subject| is_import_path(subject));
        let extension = if response.stored.is_none() {
            "proto"
        } else {
            "avsc"
        };
        let name = format!("{}.{extension}", subject.unwrap_or("schema"));
        let files = with_references(&name, response, &by_version);
        // The limits count a shared reference once for each version.
        size += files
            .values()
            .map(|file| file.text.len() as u64)
            .sum::<u64>();
        resolver.context.inputs.max_size.check(size, origin)?;
        let version = Arc::new(Version {
            origin: origin.clone(),
            number: response.version,
        });
        let references = files.values().flat_map(|file| &file.references);
        let missing =
            references.filter(|it| !by_version.contains_key(&(it.subject.as_deref(), it.version)));
        let missing: Vec<_> = missing
            .filter(|it| syntax::bundled(&it.name).is_none())
            .collect();
        let content = read_version(name, files, built_in, &version, resolver);
        // An Avro schema cannot even be read without its references, so it has no place in the history.
        let is_left_out = content.is_err() && !missing.is_empty();
        let existing = (!is_left_out).then(|| Arc::clone(&version));
        let change = |it| FileChange {
            existing: existing.clone(),
            ..missing_reference(it, &version)
        };
        out.changes.extend(missing.into_iter().map(change));
        if is_left_out {
            out.may_be_first = true;
            continue;
        }
        let input = Input::new(version, content);
        declared += input
            .files()
            .map_or(0, |files| files.pool().declaration_count());
        if declared > MAX_DECLARED {
            let message = format!("its versions and their references declare {TOO_MANY}");
            return Err(InputError::new(ErrorKind::TooLarge, origin, message));
        }
        out.versions.push(input);
    }
    Ok(out)
}

/// The responses that are neither deleted nor referenced by another subject.
fn own<'r>(
    responses: &'r [Response],
    origin: &Origin,
    out: &mut History,
) -> Result<Vec<&'r Response>> {
    let mut referenced = HashSet::new();
    for response in responses {
        let subjects = response
            .references
            .iter()
            .map(|reference| &reference.subject);
        referenced
            .extend(subjects.filter(|subject| subject.is_some() && **subject != response.subject));
    }
    let (others, mut own): (Vec<_>, Vec<_>) = responses
        .iter()
        .partition(|it| referenced.contains(&it.subject));
    if own.is_empty() {
        return Err(invalid(
            origin,
            "its subjects reference each other in a cycle",
        ));
    }
    refuse_mixed(&own, origin)?;
    for response in others {
        let subject = wording::cut(response.subject.as_deref().unwrap_or_default());
        out.skip(
            with_version(format!("{origin}#{subject}"), response.version),
            "only a reference",
        );
    }
    for response in own.extract_if(.., |response| response.deleted) {
        out.skip(with_version(origin, response.version), "deleted");
    }
    Ok(own)
}

/// Reads the schema with a name. `files` contains it and everything that it references.
fn read_version(
    name: String,
    files: Files<'_>,
    built_in: &[(String, Vec<u8>)],
    version: &Arc<Version>,
    resolver: &ImportResolver<'_>,
) -> Result<Content, Vec<InputError>> {
    let origin = |name: &str| version.origin.with_suffix(&format!("#{name}"));
    let own = files[&name];
    if own.stored.is_some() {
        let all = [(&name, &own)]
            .into_iter()
            .chain(files.iter().filter(|(other, _)| **other != name));
        let all = all
            .map(|(name, file)| AvroFile::new(origin(name), file.text.clone()))
            .collect();
        return Ok(Content::Stored(StoredSchema::from_avro_files(
            Arc::clone(version),
            all,
        )?));
    }
    let texts = built_in.iter().cloned().chain(
        files
            .into_iter()
            .map(|(name, file)| (name, file.text.clone())),
    );
    let texts = texts.map(|(name, text)| (name.clone(), SourceText::embedded(origin(&name), text)));
    imports::load(
        InputSources::Text {
            name,
            place: None,
            texts: texts.collect(),
        },
        resolver,
        &version.origin,
    )
    .map(Content::Files)
}

/// A source, and all sources that it references, directly or indirectly, by import path.
fn with_references<'r>(
    name: &str,
    response: &'r Response,
    by_version: &ByVersion<'r>,
) -> Files<'r> {
    let (mut files, mut open) = (Files::new(), vec![(name, response)]);
    let found = |it: &'r Reference| {
        Some((
            &*it.name,
            *by_version.get(&(it.subject.as_deref(), it.version))?,
        ))
    };
    while let Some((name, response)) = open.pop() {
        if !files.contains_key(name) {
            files.insert(name.to_owned(), response);
            open.extend(response.references.iter().filter_map(found));
        }
    }
    files
}

/// Fails unless the sorted responses are different versions of one subject.
fn refuse_mixed(responses: &[&Response], origin: &Origin) -> Result<()> {
    let subjects: BTreeSet<&str> = responses
        .iter()
        .filter_map(|response| response.subject.as_deref())
        .collect();
    if subjects.len() > 1 {
        let message = format!(
            "contains several subjects: {}",
            wording::list(subjects.into_iter())
        );
        return Err(
            invalid(origin, message).help("pass one subject, and the subjects that it references")
        );
    }
    let repeated = responses
        .iter()
        .filter_map(|response| response.version)
        .duplicates()
        .next();
    repeated.map_or(Ok(()), |it| {
        Err(invalid(
            origin,
            format!("contains version {it} more than once"),
        ))
    })
}

/// No response contains a reference. A file with the same name is no substitute, because it may have changed since.
fn missing_reference(reference: &Reference, version: &Version) -> FileChange {
    let subject = format!(
        "`{}`",
        wording::cut(reference.subject.as_deref().unwrap_or(&reference.name))
    );
    let (name, subject) = (
        wording::cut(&reference.name),
        with_version(subject, reference.version),
    );
    let message = format!(
        "{} references `{name}`, which it does not contain",
        version.name()
    );
    let help = match version.origin {
        Origin::Registry(_) => format!("restore {subject} in the registry, or accept this"),
        _ => format!("append the response for {subject} to those that reference it"),
    };
    not_compared::change(name, message, help)
}

fn with_version(name: impl std::fmt::Display, number: Option<u64>) -> String {
    number.map_or_else(
        || name.to_string(),
        |number| format!("{name} (version {number})"),
    )
}

fn invalid(origin: &Origin, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::InvalidInput, origin, message)
}
