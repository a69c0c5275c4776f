//! Finds the root message of a topic in each version, even if it was renamed.

use foldhash::HashSet;

use crate::schema::{Message, Pool, Target, simple_name};
use crate::source::{Input, InputError, StoredSchema};

/// The versions of one topic.
#[derive(Debug)]
pub struct Topic {
    /// The proposed schema.
    pub proposed: Result<StoredSchema, InputError>,
    /// The existing versions that have the root message, in order.
    pub existing: Vec<StoredSchema>,
    /// Why other versions are missing.
    pub errors: Vec<InputError>,
}

impl Topic {
    /// Finds the message with the name `root` in each input that does not name its own root. Without a name, uses the one
    /// that the inputs imply.
    pub fn new(proposed: &Input, existing: &[&Input], root: Option<&str>) -> Self {
        let inputs: Vec<&Input> = existing.iter().copied().chain([proposed]).collect();
        let find = finder(&inputs, root);
        let (existing, errors): (Vec<_>, Vec<_>) =
            existing.iter().map(|it| find(it)).partition(Result::is_ok);
        Self {
            proposed: find(proposed),
            existing: existing.into_iter().flatten().collect(),
            errors: errors.into_iter().filter_map(Result::err).collect(),
        }
    }
}

/// The schemas of a topic in all versions of a history.
pub(super) fn versions(
    inputs: &[Result<Input, InputError>],
    root: Option<&str>,
) -> Vec<Result<StoredSchema, InputError>> {
    let read: Vec<&Input> = inputs.iter().flatten().collect();
    let find = finder(&read, root);
    inputs.iter().map(|input| input.as_ref().map_err(Clone::clone).and_then(&find)).collect()
}

/// Returns a function that finds the topic's schema in an input. The last of `inputs` is the proposed or the latest one.
fn finder(inputs: &[&Input], root: Option<&str>) -> impl Fn(&Input) -> Result<StoredSchema, InputError> {
    let wanted = root.map(str::to_owned).or_else(|| implied_root(inputs));
    // If no input has the message, `--root` is misspelled.
    let exists =
        root.is_none() || inputs.iter().any(|it| !it.names_its_root() && it.topic(wanted.as_deref()).is_ok());
    let is_implied = root.is_none();
    let latest = inputs.last().map(|input| (*input).clone());
    move |input| {
        input.topic(wanted.as_deref()).or_else(|error| {
            let Some(wanted) = wanted.as_ref().filter(|_| exists && error.kind == "unknown-root") else {
                return Err(error);
            };
            // The message may have been renamed or moved.
            let mut moved = input.roots().into_iter().filter(|it| simple_name(it) == simple_name(wanted));
            let moved = moved.next().filter(|_| moved.next().is_none());
            input
                .topic(old_name(wanted, input, latest.as_ref()).or(moved).as_deref())
                .map_err(|_| with_help(error, input, is_implied))
        })
    }
}

/// The root message if the user names none: the only one in the last input, or the one that the latest registry data names.
fn implied_root(inputs: &[&Input]) -> Option<String> {
    if inputs.iter().all(|input| input.names_its_root()) {
        return None;
    }
    let only = |input: &Input| <[String; 1]>::try_from(input.roots()).ok().map(|[root]| root);
    let (last, earlier) = inputs.split_last()?;
    let is_avro = |input: &Input| input.topic(None).is_ok_and(|schema| schema.schema_type().is_avro());
    let registered = || earlier.iter().rfind(|input| input.names_its_root()).filter(|input| !is_avro(input));
    if is_avro(last) {
        // Any message shows that the types differ.
        return earlier.iter().rfind(|input| !input.names_its_root())?.roots().into_iter().next();
    }
    only(last).or_else(|| only(registered()?))
}

/// Among the top-level messages that the latest version lacks, the only one with the same simple name, or else the only one.
/// If there are several, it is the one whose field numbers the wanted message still has, unless another message uses either of them.
fn old_name(wanted: &str, input: &Input, latest: Option<&Input>) -> Option<String> {
    let (old, new) = (input.files()?, latest?.files()?.pool());
    let kept: HashSet<&str> = new.messages.iter().map(|message| &*message.name).collect();
    let pool = old.pool();
    let own = pool.message_ids().filter(|id| pool[*id].parent.is_none() && old.is_own(pool[*id].file));
    let removed = own.filter(|id| !kept.contains(&*pool[*id].name));
    let (alike, mut others): (Vec<_>, Vec<_>) =
        removed.partition(|id| simple_name(&pool[*id].name) == simple_name(wanted));
    if alike.is_empty() && others.len() > 1 {
        let (was_used, is_used) = (used_messages(pool), used_messages(new));
        let root = new.messages.iter().find(|it| *it.name == *wanted && !is_used.contains(wanted))?;
        let keeps_numbers = |old: &Message| old.fields.iter().all(|field| root.field(field.number).is_some());
        others.retain(|id| !was_used.contains(&*pool[*id].name) && keeps_numbers(&pool[*id]));
    }
    match (&alike[..], &others[..]) {
        ([only], _) | ([], [only]) => Some(pool[*only].name.to_string()),
        _ => None,
    }
}

/// The names of the messages that another message uses.
fn used_messages(pool: &Pool) -> HashSet<&str> {
    let uses =
        pool.message_ids().flat_map(|user| pool[user].fields.iter().map(move |field| (user, field.target)));
    let used = uses.filter_map(|(user, target)| match target {
        Target::Message(id) if id != user => Some(&*pool[id].name),
        _ => None,
    });
    used.collect()
}

/// Says what to do if a version lacks the root message.
fn with_help(error: InputError, input: &Input, is_implied: bool) -> InputError {
    let help = if is_implied {
        "another version has this root message; if it was renamed, choose one with `--root`"
    } else if input.files().is_some_and(|files| files.own().len() > 1) {
        "if it was renamed, name both files: `NEW.proto --against git:REF:OLD.proto`"
    } else {
        return error;
    };
    error.help(help)
}
