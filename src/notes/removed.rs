//! Notes about removed messages, except those inside other removed messages.

use foldhash::{HashMap, HashSet};

use super::Note;
use crate::compare::Matches;
use crate::schema::{ElementId, FileId, Message, MessageId, simple_name};
use crate::source::FileSet;

pub(super) fn notes(existing: &FileSet, proposed: &FileSet, matches: &Matches) -> Vec<Note> {
    if matches.removed.is_empty() {
        return Vec::new();
    }
    let (old, new) = (&**existing.pool(), &**proposed.pool());
    let names: HashSet<&str> = new.messages.iter().map(|message| &*message.name).collect();
    let files: HashMap<&str, FileId> =
        new.files.iter().map(|file| &*file.name).zip((0..).map(FileId)).collect();
    let matched: HashSet<MessageId> =
        matches.starts.iter().filter(|it| it.replaced.is_none()).map(|it| it.pair[1]).collect();
    let wanted: HashSet<&str> = matches.removed.iter().map(|id| simple_name(&old[*id].name)).collect();
    // A successor has the same fields. It has the same simple name, or it is new in the same file.
    let (mut moved, mut renamed, mut added) = (HashMap::default(), HashMap::default(), HashMap::default());
    for id in new.message_ids().rev().filter(|id| !new[*id].fields.is_empty() && !new[*id].map_entry) {
        let (name, file) = (simple_name(&new[id].name), &*new[new[id].file].name);
        if wanted.contains(name) {
            moved.insert((name, shape(&new[id])), id);
        }
        if !matched.contains(&id) && !existing.is_skipped(file) {
            renamed.insert((file, shape(&new[id])), id);
            added.extend(proposed.is_own(new[id].file).then_some((name, &new[id].name)));
        }
    }
    let note = |message: &Message| {
        let (name, file) = (&message.name, &*old[message.file].name);
        // Two single files may have different names.
        let file = if let [only] = proposed.own() { &*new[*only].name } else { file };
        let successor =
            renamed.get(&(file, shape(message))).or_else(|| moved.get(&(simple_name(name), shape(message))));
        let but = match (successor, added.get(simple_name(name))) {
            (Some(id), _) => format!(", but `{}` has the same fields", new[*id].name),
            (None, Some(other)) => format!(", and the new `{other}` has different fields"),
            (None, None) => String::new(),
        };
        let place = successor
            .map(|id| ElementId::Message(*id))
            .or_else(|| files.get(file).map(|id| ElementId::File(*id)));

        let help = "keep it as long as stored data or other programs use it".to_owned();
        let note = Note::new(
            "MESSAGE_REMOVED",
            name.to_string(),
            format!("message `{name}` was removed{but}"),
            help,
        );
        Note { location: place.and_then(|place| proposed.locate(place)), ..note }
    };
    let removed = matches.removed.iter().map(|id| &old[*id]);
    let mut notes: Vec<Note> = removed
        .filter(|it| it.parent.is_none_or(|parent| names.contains(&*old[parent].name)))
        .map(note)
        .collect();
    notes.sort_by(|one, other| one.element.cmp(&other.element));
    notes
}

fn shape(message: &Message) -> Vec<(i32, &str, &str)> {
    message.fields.iter().map(|field| (field.number, &*field.name, field.kind.name())).collect()
}
