//! Reports the doubt about a topic whose root message no registered version names.

use super::context::CheckContext;
use crate::history::guessed_root;
use crate::model::rules::not_compared;
use crate::model::{Cause, Diagnostic, FileViolation, OldNew};
use crate::registry::CheckRequest;

/// Says which root was guessed, unless a finding does.
pub fn note(context: &CheckContext<'_>, request: &CheckRequest) -> Option<Diagnostic> {
    let (root, remedy) = root_and_remedy(context)?;
    let mut compared = request.compared();
    if compared.any(|index| beyond(context, index, request.proposed).is_some()) {
        return None;
    }
    Some(Diagnostic::note(format!(
        "the topic's message was guessed to be `{root}`; to confirm or correct that, {remedy}"
    )))
}

/// Returns a topic's root if it was only guessed, and the way to name the real one.
fn root_and_remedy(context: &CheckContext<'_>) -> Option<(String, String)> {
    let is_topic = context.versions().topic().is_some();
    if !is_topic || context.root.is_some() || context.subject.is_changelog {
        return None;
    }
    let remedy = match &context.subject.name {
        // The option replaces the root of every subject, which would hide the breaks of the other topics.
        Some(name) => format!("set `root` in the subject `{name}`"),
        None => "add `--root MESSAGE`".to_owned(),
    };
    Some((guessed_root(context.history)?, remedy))
}

/// Reports a changed type that a guessed root does not reach, because the topic's real root may.
pub fn beyond(
    context: &CheckContext<'_>,
    existing: usize,
    proposed: usize,
) -> Option<FileViolation> {
    let (root, remedy) = root_and_remedy(context)?;
    let indices = OldNew::from([existing, proposed]);
    let changed = context
        .resolved
        .changed_beyond_root(context.history, indices)?;
    let message = format!(
        "`{changed}` changed, but was not compared: the topic's message was guessed to be `{root}`, \
         which does not use it"
    );
    let help =
        format!("{remedy}, with the message that the topic holds, such as `{changed}` or `{root}`");
    Some(not_compared::change(
        Cause::GuessedRoot,
        root,
        message,
        help,
    ))
}
