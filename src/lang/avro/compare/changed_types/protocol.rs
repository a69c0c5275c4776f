//! Reports changes to the parts of a collection that are not types.
//!
//! Protocol messages are remote procedures, which no rule analyzes. Changes to them must not go
//! unnoticed, so they are reported as undecided until accepted.

use std::collections::BTreeSet;

use super::collections::CollectionPair;
use super::types::PairedFile;
use crate::lang::avro::{AvroFile, AvroHeader, AvroMessage, AvroProtocol};
use crate::model::rules::{added, edited, generated_code_changed, not_compared};
use crate::model::{
    Cause, Change, Description, FileViolation, LevelPolicy, OldNew, Property, Result, with_slashes,
};

/// A violation, plus the byte offset of its element in each version that contains it.
struct HeaderViolation {
    violation: FileViolation,
    offsets: OldNew<Option<usize>>,
}

/// Returns violations for changes to a protocol's name and messages, or to the `schema` statement.
///
/// Returns nothing if either version has errors, since the errors are reported instead.
pub fn header_violations(
    pair: &CollectionPair<'_>,
    levels: &LevelPolicy,
) -> Result<Vec<FileViolation>> {
    let files = pair.as_ref().map(Option::as_ref);
    let has_errors = |file: &PairedFile<'_>| file.outline().header.is_none();
    let Some(latest) = files.new.or(files.old) else {
        return Ok(Vec::new());
    };
    if files.old.is_some_and(has_errors) || files.new.is_some_and(has_errors) {
        return Ok(Vec::new());
    }

    let headers = files.map(|file| file?.outline().header.as_deref());
    let mut found = message_violations(headers.map(|header| header?.protocol()));
    if let Some(headers) = headers.both() {
        found.extend(header_violation(
            headers,
            &with_slashes(latest.file),
            levels,
        ));
    }
    if found.is_empty() {
        return Ok(Vec::new());
    }
    locate(found, files)
}

/// Reopens `files` to locate each violation in the latest version that contains its element.
fn locate(
    found: Vec<HeaderViolation>,
    files: OldNew<Option<&PairedFile<'_>>>,
) -> Result<Vec<FileViolation>> {
    let texts = OldNew {
        old: files.old.map(open).transpose()?,
        new: files.new.map(open).transpose()?,
    };
    let mut violations = Vec::new();
    for HeaderViolation { violation, offsets } in found {
        let positions = texts.as_ref().zip(offsets);
        let locations = positions.map(|(text, offset)| Some(text.as_ref()?.locate_token(offset?)));
        violations.push(violation.located(locations.new.or(locations.old)));
    }
    Ok(violations)
}

fn open(file: &PairedFile<'_>) -> Result<AvroFile> {
    file.index.open(file.file)
}

/// Reports a change to a protocol's name or annotations, or to the `schema` statement in `file`.
fn header_violation(
    headers: OldNew<&AvroHeader>,
    file: &str,
    levels: &LevelPolicy,
) -> Option<HeaderViolation> {
    let violation = match (headers.old, headers.new) {
        (AvroHeader::Empty, AvroHeader::Empty) => return None,
        (AvroHeader::Schema { json: old, .. }, AvroHeader::Schema { json: new, .. })
            if old == new =>
        {
            return None;
        }
        (AvroHeader::Protocol(old), AvroHeader::Protocol(new)) => {
            protocol_violation(OldNew { old, new }, levels)?
        }
        _ => edit_violation(
            file,
            format!("the `schema` or `protocol` of `{file}` changed"),
        ),
    };
    let offsets = headers.map(|header| Some(header.offset()));
    Some(HeaderViolation { violation, offsets })
}

fn protocol_violation(
    protocols: OldNew<&AvroProtocol>,
    levels: &LevelPolicy,
) -> Option<FileViolation> {
    let names = protocols.map(|protocol| &protocol.name);
    let OldNew { old, new } = names;

    // A protocol without messages only groups types, so nobody calls its generated interface.
    let rule = &generated_code_changed::RULE;
    if old != new && !protocols.old.messages.is_empty() && levels.enforces(rule) {
        let description = generated_code_changed::description(format!(
            "protocol `{old}` was renamed to `{new}`, which renames its generated interface"
        ));
        let mut violation = FileViolation::file_level(rule, new, description);
        violation.changes.push(Change::new(Property::Name, names));
        return Some(violation);
    }

    let message = if old != new {
        format!("protocol `{old}` was renamed to `{new}`")
    } else if protocols.old.attributes != protocols.new.attributes {
        format!("the documentation or annotations of protocol `{new}` changed")
    } else {
        return None;
    };
    Some(edit_violation(new, message))
}

fn edit_violation(element: &str, message: String) -> FileViolation {
    FileViolation::file_level(&edited::RULE, element, Description::new(message, ""))
}

fn message_violations(protocols: OldNew<Option<&AvroProtocol>>) -> Vec<HeaderViolation> {
    let Some(latest) = protocols.new.or(protocols.old) else {
        return Vec::new();
    };
    let mut names = BTreeSet::new();
    for protocol in protocols.old.into_iter().chain(protocols.new) {
        names.extend(protocol.messages.keys());
    }

    let mut violations = Vec::new();
    for name in names {
        let messages = protocols.map(|protocol| protocol?.messages.get(name));
        if let Some(violation) = message_violation(&format!("{}.{name}", latest.name), messages) {
            let offsets = messages.map(|message| Some(message?.offset));
            violations.push(HeaderViolation { violation, offsets });
        }
    }
    violations
}

/// Reports a change to the message with the given full name, or returns `None` if it is unchanged.
fn message_violation(name: &str, messages: OldNew<Option<&AvroMessage>>) -> Option<FileViolation> {
    let what_happened = match (messages.old, messages.new) {
        (None, _) => {
            let description = added::describe("message", name);
            let mut violation = FileViolation::file_level(&added::RULE, name, description);
            violation.changes.push(Change::added(Property::Name, name));
            return Some(violation);
        }
        (Some(_), None) => "was removed",
        (Some(old), Some(new)) if old.signature != new.signature => "changed",
        (Some(old), Some(new)) if old.docs != new.docs => {
            let message = format!("the documentation of message `{name}` changed");
            return Some(edit_violation(name, message));
        }
        (Some(_), Some(_)) => return None,
    };

    let message =
        format!("message `{name}` {what_happened}, but protocol messages are not compared");
    let help = "check that its clients and servers are still compatible, then accept the change";
    let signatures = messages.map(|message| message.map_or("", |message| &message.signature));
    Some(
        not_compared::change(Cause::NoRule, name, message, help)
            .with_content(signatures.map(str::to_owned)),
    )
}
