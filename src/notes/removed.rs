//! Notes about removed messages, except those inside other removed messages.

use foldhash::{HashMap, HashSet};

use super::Note;
use crate::compare::Matches;
use crate::schema::{ElementId, FileId, Message, MessageId, Schema, simple_name};
use crate::source::{FileSet, Location};

const KEEP_NAME: &str =
    "keep the name if the message is the type of a topic, or is sent in a `google.protobuf.Any`";

/// A note if the root message of a topic has a new name.
pub(super) fn renamed_root(existing: &Schema, proposed: &Schema) -> Option<Note> {
    let [was, is] = [existing, proposed].map(Schema::root_name);
    let text = format!("message `{was}` was replaced by `{is}`");
    (was != is).then(|| Note::new("MESSAGE_REMOVED", was.to_owned(), text, KEEP_NAME.to_owned()))
}

pub(super) fn notes(existing: &FileSet, proposed: &FileSet, matches: &Matches) -> Vec<Note> {
    if matches.removed.is_empty() {
        return Vec::new();
    }
    let (old, new) = (&**existing.pool(), &**proposed.pool());
    let names: HashMap<&str, FileId> = new.messages.iter().map(|it| (&*it.name, it.file)).collect();
    let files: HashMap<&str, FileId> =
        new.files.iter().map(|file| &*file.name).zip((0..).map(FileId)).collect();
    let successors = Successors::new(existing, proposed, matches);
    let note = |message: &Message| {
        // Two single files may have different names.
        let file = if let ([_], [only]) = (existing.own(), proposed.own()) {
            Some(*only)
        } else {
            files.get(&*old[message.file].name).copied()
        };
        let copy = names.get(&*message.name).filter(|other| !new[**other].is_broken).map(|other| {
            format!(" from `{}`, but `{}` has a copy", old[message.file].name, new[*other].name)
        });
        let successor = successors.find(message, file).filter(|_| copy.is_none());
        let (rest, help) = match successor.map(|id| &new[id]) {
            Some(it) if shape(it) == shape(message) => {
                (format!(", but `{}` has the same fields", it.name), KEEP_NAME.to_owned())
            }
            Some(it) if matches.renamed.is_some_and(|start| Some(start.pair[1]) == successor) => {
                (format!(", or renamed to `{}`", it.name), KEEP_NAME.to_owned())
            }
            Some(it) => (
                format!(", and the new `{}` has different fields", it.name),
                format!(
                    "if it was renamed or moved, and no field or method uses it, compare the two with `--root {} --contract wire`",
                    it.name
                ),
            ),
            None => (
                copy.or_else(|| {
                    file.is_none().then(|| format!(" together with `{}`", old[message.file].name))
                })
                .unwrap_or_default(),
                "keep it as long as stored data or other programs use it".to_owned(),
            ),
        };
        // The first line of a file has nothing to do with the message, so it is not shown.
        let in_file = || Some(Location { text: None, ..proposed.locate(ElementId::File(file?))? });
        let text = format!("message `{}` was removed{rest}", message.name);
        Note {
            location: successor.map_or_else(in_file, |id| proposed.locate(ElementId::Message(id))),
            ..Note::new("MESSAGE_REMOVED", message.name.to_string(), text, help)
        }
    };
    let removed = matches.removed.iter().map(|id| &old[*id]);
    let mut notes: Vec<Note> = removed
        .filter(|it| it.parent.is_none_or(|parent| names.contains_key(&*old[parent].name)))
        .map(note)
        .collect();
    notes.sort_by(|one, other| one.element.cmp(&other.element));
    notes
}

/// The new messages, which may be removed ones under another name.
struct Successors<'p>(HashMap<Clue<'p>, MessageId>);

/// What a message and its successor may have in common.
#[derive(PartialEq, Eq, Hash)]
enum Clue<'p> {
    Fields(Option<FileId>, Shape<'p>),
    SimpleName(&'p str),
    FirstField(Option<FileId>, &'p str),
}

impl<'p> Successors<'p> {
    fn new(existing: &FileSet, proposed: &'p FileSet, matches: &Matches) -> Self {
        let pool = &**proposed.pool();
        let matched: HashSet<MessageId> =
            matches.starts.iter().filter(|it| it.replaced.is_none()).map(|it| it.pair[1]).collect();
        let is_new = |id: &MessageId| {
            let Message { file, map_entry, .. } = pool[*id];
            !matched.contains(id)
                && !map_entry
                && proposed.is_own(file)
                && !pool[file].is_broken
                && !existing.is_skipped(&pool[file].name)
        };
        let new = pool.message_ids().rev().filter(is_new);
        Self(new.flat_map(|id| clues(&pool[id], Some(pool[id].file)).map(move |clue| (clue, id))).collect())
    }

    fn find(&self, removed: &'p Message, file: Option<FileId>) -> Option<MessageId> {
        clues(removed, file).find_map(|clue| self.0.get(&clue).copied())
    }
}

/// The best clue comes first. Messages without fields have none.
fn clues(message: &Message, file: Option<FileId>) -> impl Iterator<Item = Clue<'_>> {
    message.fields.first().into_iter().flat_map(move |first| {
        [
            Clue::Fields(file, shape(message)),
            Clue::SimpleName(simple_name(&message.name)),
            Clue::FirstField(file, &first.name),
        ]
    })
}

/// The number, name and type of each field, and whether it is repeated.
type Shape<'p> = Vec<(i32, &'p str, &'p str, bool)>;

fn shape(message: &Message) -> Shape<'_> {
    message
        .fields
        .iter()
        .map(|field| (field.number, &*field.name, field.kind.name(), field.repeated))
        .collect()
}
