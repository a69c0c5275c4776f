//! Follows a root message back to a version in which it had another name.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use foldhash::HashSet;
use itertools::Itertools;

use super::file_set::FileSet;
use super::schema::{Message, MessageId, Pool};
use crate::model::OldNew;
use crate::wording::simple_name;

/// Returns the full name that the `root` message of the new files had in the old ones, which have
/// no message of that name. `None` if there is not exactly one message that it could have been.
///
/// The new files are empty if their version has no Protobuf declarations that can be read.
pub fn former_root(files: OldNew<&FileSet>, root: &str) -> Option<String> {
    old_name(root, files).or_else(|| same_simple_name(root, files.old))
}

/// The only possible root message with the same simple name.
fn same_simple_name(wanted: &str, old: &FileSet) -> Option<String> {
    let names = old.roots().into_iter().map(|id| &*old.pool()[id].name);
    let alike = names.filter(|name| simple_name(name) == simple_name(wanted));
    alike.exactly_one().ok().map(str::to_owned)
}

/// Among the top-level messages that the proposed version lacks, the only one with the same simple name, or else the only one.
/// If there are several, it is the one whose field numbers the wanted message still has, unless another message uses either of them.
fn old_name(wanted: &str, files: OldNew<&FileSet>) -> Option<String> {
    let (old, new) = (files.old, files.new.pool());
    let kept: HashSet<&str> = new.messages.iter().map(|message| &*message.name).collect();
    let pool = old.pool();
    let own = pool
        .message_ids()
        .filter(|id| pool[*id].parent.is_none() && old.is_own(pool[*id].file));
    let removed = own.filter(|id| !kept.contains(&*pool[*id].name));
    let (alike, mut others): (Vec<_>, Vec<_>) =
        removed.partition(|id| simple_name(&pool[*id].name) == simple_name(wanted));
    if alike.is_empty() && others.len() > 1 {
        let (was_used, is_used) = (used_messages(pool), used_messages(new));
        let root = new
            .messages
            .iter()
            .find(|it| *it.name == *wanted && !is_used.contains(wanted))?;
        let keeps_numbers = |old: &Message| {
            old.fields
                .iter()
                .all(|field| root.field(field.number).is_some())
        };
        others.retain(|id| !was_used.contains(&*pool[*id].name) && keeps_numbers(&pool[*id]));
    }
    match (&alike[..], &others[..]) {
        ([only], _) | ([], [only]) => Some(pool[*only].name.to_string()),
        _ => None,
    }
}

/// The names of the messages that another message uses.
fn used_messages(pool: &Pool) -> HashSet<&str> {
    let uses = |user: MessageId| {
        pool[user]
            .fields
            .iter()
            .filter_map(move |it| it.target.message().filter(|it| *it != user))
    };
    pool.message_ids()
        .flat_map(uses)
        .map(|id| &*pool[id].name)
        .collect()
}
