//! Notes about changes of Avro schemas that the registry accepts although values are lost or changed.

use std::cell::LazyCell;

use foldhash::HashSet;

use super::{AVRO_VALUES_AFFECTED, Note, Readers};
use crate::avro::{SilentChange, SilentKind, silent_changes};
use crate::source::{StoredSchema, version_name};

/// Each older version may be compared with the latest one, which can be much larger.
const MAX_OLDER: usize = 100;

const KEEP_TYPE: &str = "keep the type unless you know that all values fit";

/// Compares the proposed schema with the latest version. Of the differences from older ones, only those count that the latest one
/// does not have, as when an alias is removed.
pub(super) fn notes(
    latest: &StoredSchema,
    older: &[StoredSchema],
    proposed: &StoredSchema,
    readers: Readers,
) -> Vec<Note> {
    let schema = latest.avro().ok();
    let fields = LazyCell::new(|| schema.iter().flat_map(|it| it.fields()).collect::<HashSet<_>>());
    // If the latest version has both names, they are two fields.
    let is_plausible = |change: &SilentChange| {
        let record = change.element.rsplit_once('.').map_or("", |(record, _)| record);
        change.kind != SilentKind::FieldRenamed
            || ![&*change.old, &change.new].iter().all(|name| fields.contains(&(record, *name)))
    };
    let mut out = between(latest, proposed, readers, &is_plausible);
    let mut seen: HashSet<_> = out.iter().map(|note| note.element.clone()).collect();
    for version in older.iter().rev().take(if readers.is_transitive { MAX_OLDER } else { 0 }) {
        let known = LazyCell::new(|| {
            between(version, latest, readers, &is_plausible)
                .into_iter()
                .map(|note| note.message)
                .collect::<HashSet<_>>()
        });
        for note in between(version, proposed, readers, &is_plausible) {
            if seen.insert(note.element.clone()) && !known.contains(&note.message) {
                let name = version_name(&version.label, version.version);
                out.push(Note { message: format!("compared with {name}, {}", note.message), ..note });
            }
        }
    }
    out
}

/// Compares two versions. A symbol matters only to readers that lack it.
fn between(
    existing: &StoredSchema,
    proposed: &StoredSchema,
    readers: Readers,
    is_plausible: &dyn Fn(&SilentChange) -> bool,
) -> Vec<Note> {
    let (Ok(old), Ok(new)) = (existing.avro(), proposed.avro()) else { return Vec::new() };
    // Readers of JSON look for names, and know nothing about aliases.
    let is_json = existing.schema_type().is_json();
    let [old, new] = [old, new].map(|schema| if is_json { schema.for_json().into() } else { schema });
    let note = |SilentChange { kind, element, old, new, places }: SilentChange| {
        let name = element.rsplit_once('.').map_or("", |(name, _)| name);
        let (message, help) = match kind {
            SilentKind::SymbolRemoved => (
                format!("symbol `{old}` was removed from enum `{name}`"),
                "keep it: readers fail on old data that contains it",
            ),
            SilentKind::SymbolReplaced => (
                format!("symbol `{old}` was removed from enum `{name}`, so it is read as `{new}`"),
                "keep it if readers have to tell the two apart",
            ),
            SilentKind::SymbolAdded => (
                format!("symbol `{new}` was added to enum `{name}`"),
                "upgrade all readers before a writer uses it: old readers fail on it",
            ),
            SilentKind::FieldRenamed if is_json => (
                format!(
                    "field `{name}.{old}` was replaced by `{new}`, and aliases do not apply to JSON data"
                ),
                "if it was renamed, keep the old name, which the data contains",
            ),
            SilentKind::FieldRenamed => (
                format!("field `{name}.{old}` was replaced by `{new}`, so its values are lost"),
                if readers.old {
                    "if it was renamed, keep the old name, or add it to `aliases` and upgrade readers first (BACKWARD)"
                } else {
                    "if it was renamed, add the old name to its `aliases`"
                },
            ),
            SilentKind::MemberConfused => (
                format!("`{old}` was removed from a union, so it is read as `{new}`"),
                "keep it as long as old data contains it",
            ),
            SilentKind::RecordRenamed => (
                format!("record `{old}` was renamed to `{new}`"),
                if readers.old {
                    "keep the old name, or add its full form to `aliases` and upgrade readers first (BACKWARD)"
                } else if !old.contains('.') && new.contains('.') {
                    "if it is the same record, add the old name to `aliases`, with a dot in front"
                } else {
                    "if it is the same record, add the old name with its namespace to `aliases`; otherwise, keep the old one"
                },
            ),
            SilentKind::Inexact => (
                format!("`{element}` changed from {old} to {new}, which cannot hold every old value exactly"),
                KEEP_TYPE,
            ),
            SilentKind::ScaleChanged => (
                format!("`{element}` changed from {old} to {new}"),
                "keep it: readers apply their own scale or unit, so old values change",
            ),
        };
        let location = proposed.avro_location(places[1]);
        Note { location, ..Note::new(AVRO_VALUES_AFFECTED, element, message, help.to_owned()) }
    };
    let matters = |change: &SilentChange| match change.kind {
        SilentKind::SymbolAdded => readers.old,
        SilentKind::RecordRenamed => !is_json,
        SilentKind::Inexact
        | SilentKind::SymbolRemoved
        | SilentKind::SymbolReplaced
        | SilentKind::MemberConfused => readers.new,
        _ => is_plausible(change),
    };
    let mut out: Vec<Note> = silent_changes(&old, &new).into_iter().filter(matters).map(note).collect();
    if readers.old {
        let known: HashSet<_> = out.iter().filter_map(|note| note.element.clone()).collect();
        let more = silent_changes(&new, &old)
            .into_iter()
            .filter(|it| is_plausible(it) && (!is_json || it.kind == SilentKind::Inexact))
            .filter_map(|it| for_old_readers(it, proposed));
        out.extend(more.filter(|note| !note.element.as_ref().is_some_and(|it| known.contains(it))));
    }
    out
}

/// A note about a change from the proposed schema back to the old one, if the other direction does not show it.
fn for_old_readers(change: SilentChange, proposed: &StoredSchema) -> Option<Note> {
    let SilentChange { kind, element, old: is, new: was, places } = change;
    let why = "old readers only know the old name";
    let help = match kind {
        SilentKind::Inexact => KEEP_TYPE,
        _ => "undo the change, or upgrade readers first and use BACKWARD",
    };
    let (message, element) = match kind {
        // Only the reader's aliases count.
        SilentKind::FieldRenamed => (
            format!("field `{element}` was replaced by `{is}`, but {why}"),
            format!("{}.{is}", element.rsplit_once('.')?.0),
        ),
        SilentKind::RecordRenamed => (format!("record `{was}` was renamed to `{is}`, but {why}"), is),
        SilentKind::MemberConfused => {
            (format!("`{is}` was added to a union, and old readers read it as `{was}`"), element)
        }
        SilentKind::Inexact => (
            format!(
                "`{element}` changed from {was} to {is}, and old readers cannot hold every new value exactly"
            ),
            element,
        ),
        _ => return None,
    };
    let note = Note::new(AVRO_VALUES_AFFECTED, element, message, help.to_owned());
    Some(Note { location: proposed.avro_location(places[0]), ..note })
}

/// A note if a version in Pulsar's registry has an invalid default.
pub fn blocked_registration(versions: &[StoredSchema]) -> Option<String> {
    let mut stored = versions.iter().filter(|it| it.schema_type().is_avro() && it.data().is_some());
    stored.find_map(|schema| {
        let why = schema.parse_avro(true).err().filter(|_| schema.avro().is_ok())?.why;
        let version = version_name(&schema.label, schema.version);
        Some(format!("because of {version}, the broker cannot register new schemas: {why}"))
    })
}
