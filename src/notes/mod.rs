//! Notes about changes that are safe now but may cause problems later. They fail the check only with `--deny`.
//!
//! A note is about something that the proposed schema removes or adds compared with the latest version. Whether a new field or
//! enum value reuses a number or a name depends on all versions of the history.

mod avro;
mod changes;
mod removed;
mod replaced;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;

use crate::compare::{Matches, Scan};
use crate::schema::{ElementId, EnumId, FileId, MessageId, Pool, Target};
use crate::source::{FileSet, Input, Location, StoredSchema, is_test_or_third_party, version_name};
use changes::Change;

pub use avro::blocked_registration;

/// What a note can be about.
#[derive(Debug)]
pub struct NoteKind {
    /// The id, such as `FIELD_NOT_RESERVED`.
    pub id: &'static str,
    /// What it reports, in one line.
    pub summary: &'static str,
    /// The documentation page, in Markdown.
    pub page: &'static str,
}

/// The note that is left out if the new type is a breaking change.
pub const TYPE_REPLACED: &str = "TYPE_REPLACED";

/// The kind of all notes about Avro schemas.
pub const AVRO_VALUES_AFFECTED: &str = "AVRO_VALUES_AFFECTED";

/// All kinds of notes.
pub static NOTE_KINDS: &[NoteKind] = &[
    NoteKind {
        id: "MESSAGE_REMOVED",
        summary: "a message was removed",
        page: include_str!("message_removed.md"),
    },
    NoteKind {
        id: "PACKAGE_RENAMED",
        summary: "messages are in a package with a different name",
        page: include_str!("package_renamed.md"),
    },
    NoteKind {
        id: TYPE_REPLACED,
        summary: "a field or method uses a different type, which lacks some fields or values",
        page: include_str!("type_replaced.md"),
    },
    NoteKind {
        id: "FIELD_RENAMED",
        summary: "a field has a new name, and perhaps a new meaning",
        page: include_str!("field_renamed.md"),
    },
    NoteKind {
        id: "ENUM_VALUE_RENAMED",
        summary: "an enum value has a new name, and perhaps a new meaning",
        page: include_str!("enum_value_renamed.md"),
    },
    NoteKind {
        id: AVRO_VALUES_AFFECTED,
        summary: "a change to an Avro schema breaks no rule, but affects values",
        page: include_str!("avro_values_affected.md"),
    },
    NoteKind {
        id: "FIELD_NOT_RESERVED",
        summary: "a field was removed, but its number or name is not reserved",
        page: include_str!("field_not_reserved.md"),
    },
    NoteKind {
        id: "ENUM_VALUE_NOT_RESERVED",
        summary: "an enum value was removed, but its number or name is not reserved",
        page: include_str!("enum_value_not_reserved.md"),
    },
    NoteKind {
        id: "FIELD_NUMBER_REUSED",
        summary: "a new field uses the number of a removed field",
        page: include_str!("field_number_reused.md"),
    },
    NoteKind {
        id: "ENUM_VALUE_NUMBER_REUSED",
        summary: "a new enum value uses the number of a removed value",
        page: include_str!("enum_value_number_reused.md"),
    },
    NoteKind {
        id: "FIELD_NAME_REUSED",
        summary: "a new field has the name of a removed field, but a different number",
        page: include_str!("field_name_reused.md"),
    },
    NoteKind {
        id: "ENUM_VALUE_NAME_REUSED",
        summary: "a new enum value has the name of a removed value, but a different number",
        page: include_str!("enum_value_name_reused.md"),
    },
];

/// What `--deny` accepts: all kinds, and `notes` for any of them.
pub fn deniable() -> impl Iterator<Item = &'static str> {
    std::iter::once("notes").chain(NOTE_KINDS.iter().map(|kind| kind.id))
}

/// A remark that fails the check only if it is denied.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// The id of its kind, or `None` for notes about the run itself.
    pub kind: Option<&'static str>,
    /// The full name of the declaration.
    pub element: Option<String>,
    /// One sentence without a period.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
    /// The position in the proposed schema, or in the settings.
    pub location: Option<Location>,
    /// Whether it fails the check.
    pub is_denied: bool,
    /// Whether an entry in `protoward.toml` accepts it.
    pub is_accepted: bool,
}

impl Note {
    /// A note about the run.
    pub fn about_run(message: impl Into<String>) -> Self {
        Self {
            kind: None,
            element: None,
            message: message.into(),
            help: None,
            location: None,
            is_denied: false,
            is_accepted: false,
        }
    }

    /// Whether a field or enum value has the number of a removed one.
    pub fn reuses_number(&self) -> bool {
        matches!(self.kind, Some("FIELD_NUMBER_REUSED" | "ENUM_VALUE_NUMBER_REUSED"))
    }

    /// Whether a field or enum value has a new name.
    pub fn is_rename(&self) -> bool {
        matches!(self.kind, Some("FIELD_RENAMED" | "ENUM_VALUE_RENAMED"))
    }

    /// Whether it is about all removed fields or values of a type.
    pub fn is_about_reserving(&self) -> bool {
        matches!(self.kind, Some("FIELD_NOT_RESERVED" | "ENUM_VALUE_NOT_RESERVED"))
    }

    fn new(kind: &'static str, element: String, message: String, help: String) -> Self {
        Self { kind: Some(kind), element: Some(element), help: Some(help), ..Self::about_run(message) }
    }
}

/// Notes about all messages and enums of the proposed files. `older` are the versions before the latest, oldest first, and
/// `reported` the elements that have a finding.
pub fn of_files(
    proposed: &FileSet,
    (latest, matches): (&FileSet, &Matches),
    older: &[&Input],
    reported: &BTreeSet<&str>,
) -> Vec<Note> {
    let new = &**proposed.pool();
    let messages = matches.starts.iter().filter(|start| start.replaced.is_none()).map(|start| start.pair);
    let messages = messages.filter(|pair| {
        !new.is_incomplete(pair[1])
            && (proposed.is_own(new[pair[1]].file) || latest.is_own(latest.pool()[pair[0]].file))
    });
    let (imported_messages, imported_enums) = imported_types(latest, proposed, matches);
    let enums = matches.enums.iter().copied().chain(imported_enums);
    let mut changes =
        changes::find(latest.pool(), new, messages.chain(imported_messages), enums, !older.is_empty());
    let pools = [&**latest.pool(), new];
    let unmatched = replaced::unmatched_types(pools, matches);
    let mut renamed = replaced::renamed(&unmatched, pools);
    renamed.extend(matches.renamed.map(|it| it.pair.map(Target::Message)));
    let matched = changes.len();
    changes.extend(renamed.iter().filter_map(|pair| changes::of_renamed(pools, *pair, !older.is_empty())));
    let pool = |it: &Input| Some((version_name(&it.label, it.version), Arc::clone(it.files()?.pool())));
    changes::search(&mut changes, older.iter().copied().rev().filter_map(pool));
    let mut out = removed::notes(latest, proposed, matches);
    out.extend(renamed_packages(latest.pool(), proposed, matches));
    out.extend(replaced::notes(latest.pool(), proposed, &unmatched));
    let [of_matched, of_renamed] = [&changes[..matched], &changes[matched..]]
        .map(|changes| notes(changes, reported, &|element| proposed.locate(element)));
    out.extend(of_matched);
    // `TYPE_REPLACED` already says what a renamed type lacks.
    out.extend(of_renamed.into_iter().filter(Note::reuses_number));
    out
}

/// Messages and enums, each in the old and the new version.
type Pairs = (Vec<[MessageId; 2]>, Vec<[EnumId; 2]>);

/// The types that the input uses from other files of the project.
fn imported_types(existing: &FileSet, proposed: &FileSet, matches: &Matches) -> Pairs {
    let (old, new) = (&**existing.pool(), &**proposed.pool());
    let is_imported = |files: &FileSet, id: FileId| {
        let file = &files.pool()[id];
        !files.is_own(id)
            && !file.is_broken
            && &*file.package != "google.protobuf"
            && files.path(id).is_some_and(|path| !is_test_or_third_party(path, &file.package))
    };
    if !(0..).map(FileId).take(old.files.len()).any(|id| is_imported(existing, id)) {
        return Pairs::default();
    }
    let starts = [0, 1].map(|side| matches.starts.iter().map(|start| start.pair[side]).collect::<Vec<_>>());
    let (mut messages, mut enums) = used_types([old, new], [&starts[0], &starts[1]]);
    // Other files may have unrelated copies.
    let is_wanted = |was: FileId, is: FileId| {
        old[was].name == new[is].name && is_imported(existing, was) && is_imported(proposed, is)
    };
    messages.retain(|&[was, is]| is_wanted(old[was].file, new[is].file));
    enums.retain(|&[was, is]| is_wanted(old[was].file, new[is].file));
    (messages, enums)
}

/// The types that some messages reach, paired by name.
fn used_types([old, new]: [&Pool; 2], starts: [&[MessageId]; 2]) -> Pairs {
    let existing = Scan::of(old, starts[0]).messages;
    let mut reached = Scan::of(new, starts[1]).messages;
    let by_name: HashMap<&str, MessageId> = existing.into_iter().map(|id| (&*old[id].name, id)).collect();

    let enums = reached.iter().flat_map(|id| &new[*id].fields).filter_map(|field| match field.target {
        Target::Enum(id) => Some(id),
        _ => None,
    });
    let enums: BTreeSet<EnumId> = enums.collect();
    reached.retain(|id| !new[*id].map_entry);
    let old_enums: HashMap<&str, EnumId> =
        old.enums.iter().map(|it| &*it.name).zip((0..).map(EnumId)).collect();
    let enums = enums.into_iter().filter_map(|id| Some([*old_enums.get(&*new[id].name)?, id]));
    let messages = reached.iter().filter_map(|id| Some([*by_name.get(&*new[*id].name)?, *id]));
    (messages.collect(), enums.collect())
}

/// A note for each package whose messages are in another package now.
fn renamed_packages(existing: &Pool, proposed: &FileSet, matches: &Matches) -> Vec<Note> {
    let new = &**proposed.pool();
    let mut renamed: BTreeMap<[&str; 2], MessageId> = BTreeMap::new();
    for start in matches.starts.iter().filter(|start| start.replaced.is_none()) {
        let [was, is] = [existing[start.pair[0]].file, new[start.pair[1]].file];
        let packages = [&*existing[was].package, &*new[is].package];
        if packages[0] != packages[1] && !existing[was].is_broken && !new[is].is_broken {
            renamed.entry(packages).or_insert(start.pair[1]);
        }
    }
    let note = |([was, is], first): ([&str; 2], MessageId)| {
        let [from, to] = [was, is].map(|name| match name {
            "" => "no package".to_owned(),
            _ => format!("package `{name}`"),
        });
        let message = format!("messages were moved from {from} to {to}");
        let help = "keep the package if these messages are in a schema registry, or are sent in a `google.protobuf.Any`";
        let note = Note::new("PACKAGE_RENAMED", is.to_owned(), message, help.to_owned());
        Note { location: proposed.locate(ElementId::Message(first)), ..note }
    };
    renamed.into_iter().map(note).collect()
}

/// Who reads data from other versions.
#[derive(Clone, Copy, Debug, Default)]
pub struct Readers {
    /// Whether old readers get new data.
    pub old: bool,
    /// Whether new readers get old data.
    pub new: bool,
    /// Whether this applies to all versions, and not only the latest.
    pub is_transitive: bool,
}

/// Notes about the messages and enums that the root message of a topic reaches. `history` contains all versions, oldest first.
pub fn of_topic(
    proposed: &StoredSchema,
    history: &[StoredSchema],
    reported: &BTreeSet<&str>,
    readers: Readers,
) -> Vec<Note> {
    if let Some(components) = proposed.components() {
        let notes = components.iter().enumerate().flat_map(|(at, proposed)| {
            let history = history.iter().filter_map(|it| Some(it.components()?[at].clone()));
            of_topic(proposed, &history.collect::<Vec<_>>(), reported, readers)
        });
        return notes.collect();
    }
    let Some((latest, older)) = history.split_last() else { return Vec::new() };
    if latest.is_identical(proposed) {
        return Vec::new();
    }
    // The data of these topics is Protobuf, so Avro's rules say nothing about its values.
    if latest.schema_type().is_legacy() {
        return Vec::new();
    }
    if proposed.schema_type().is_avro() {
        let mut notes = avro::notes(latest, older, proposed, readers);
        notes.retain(|note| note.element.as_deref().is_none_or(|element| !reported.contains(element)));
        return notes;
    }
    let (Ok(old), Ok(new)) = (latest.reconstruct(), proposed.reconstruct()) else { return Vec::new() };
    let renamed = removed::renamed_root(&old, &new).filter(|_| !reported.contains(new.root_name()));
    let renamed =
        renamed.map(|note| Note { location: proposed.locate(ElementId::Message(new.root())), ..note });
    let root = renamed.as_ref().and_then(|_| {
        changes::of_renamed(
            [old.pool(), new.pool()],
            [old.root(), new.root()].map(Target::Message),
            !older.is_empty(),
        )
    });
    let (messages, enums) = used_types([old.pool(), new.pool()], [&[old.root()], &[new.root()]]);
    let mut changes =
        changes::find(old.pool(), new.pool(), messages.into_iter(), enums.into_iter(), !older.is_empty());
    changes.extend(root);
    let pool = |it: &StoredSchema| {
        Some((version_name(&it.label, it.version), it.reconstruct().ok()?.pool().clone()))
    };
    changes::search(&mut changes, older.iter().rev().filter_map(pool));
    renamed.into_iter().chain(notes(&changes, reported, &|element| proposed.locate(element))).collect()
}

fn notes(
    changes: &[Change<'_>],
    reported: &BTreeSet<&str>,
    locate: &dyn Fn(ElementId) -> Option<Location>,
) -> Vec<Note> {
    let mut notes: Vec<Note> = changes.iter().flat_map(|it| it.notes(reported, locate)).collect();
    notes.sort_by_cached_key(|note| note.location.as_ref().map(|at| (at.file.clone(), at.line)));
    notes
}
