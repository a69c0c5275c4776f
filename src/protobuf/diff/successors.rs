//! Finds what took the place of removed messages.

use foldhash::{HashMap, HashSet};

use crate::model::OldNew;
use crate::protobuf::FileSet;
use crate::protobuf::matching::Matches;
use crate::protobuf::schema::{ElementId, FileId, Kind, Message, MessageId};

/// The removed messages, except those inside other removed ones. Each comes with a new message in its file that has the same
/// fields, or else with the file, if that still exists.
pub(super) fn removed_messages(
    files: OldNew<&FileSet>,
    matches: &Matches,
) -> Vec<(MessageId, Option<ElementId>)> {
    if matches.removed.is_empty() {
        return Vec::new();
    }
    let OldNew { old, new } = files.map(|files| &**files.pool());
    let names: HashSet<&str> = new.messages.iter().map(|it| &*it.name).collect();
    let file_ids: HashMap<&str, FileId> =
        new.files.iter().map(|file| &*file.name).zip((0..).map(FileId)).collect();
    let successors = added_messages(files, matches);
    let with_successor = |id: MessageId| {
        let file = match (files.old.own(), files.new.own()) {
            // Two single files may have different names.
            ([_], [only]) => Some(*only),
            _ => file_ids.get(&*old[old[id].file].name).copied(),
        };
        let renamed = matches.renamed.map(|it| it.pair[1]);
        let successor = renamed.or_else(|| successors.get(&(file?, shape(&old[id]))).copied());
        (id, successor.map(ElementId::Message).or(file.map(ElementId::File)))
    };
    let is_outermost =
        |id: &MessageId| old[*id].parent.is_none_or(|parent| names.contains(&*old[parent].name));
    matches.removed.iter().copied().filter(is_outermost).map(with_successor).collect()
}

/// The new messages that have fields, by their file and shape.
fn added_messages<'p>(
    files: OldNew<&'p FileSet>,
    matches: &Matches,
) -> HashMap<(FileId, Shape<'p>), MessageId> {
    let pool = &**files.new.pool();
    let matched: HashSet<MessageId> = matches.versions().map(|pair| pair.new).collect();
    let is_added = |id: &MessageId| {
        let Message { file, map_entry, fields, .. } = &pool[*id];
        let is_compared = files.new.is_own(*file) && !files.old.is_skipped(&pool[*file].name);
        is_compared && !map_entry && !fields.is_empty() && !matched.contains(id)
    };
    pool.message_ids().rev().filter(is_added).map(|id| ((pool[id].file, shape(&pool[id])), id)).collect()
}

/// The number, name and type of each field, and whether it is repeated.
type Shape<'p> = Vec<(i32, &'p str, Kind, bool)>;

fn shape(message: &Message) -> Shape<'_> {
    message.fields.iter().map(|field| (field.number, &*field.name, field.kind, field.repeated)).collect()
}
