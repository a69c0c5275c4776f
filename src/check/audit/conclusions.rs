//! Derives the advice at the end of an audit: a command to accept a break, and the clients that the
//! broker rejects.

use crate::check::context::CheckContext;
use crate::model::rules::number_reused;
use crate::model::{Finding, Matrix, Origin, RejectedClients, operand};

/// Returns the `protoward accept` command for the latest break. `None` if there is no break, or if its
/// two versions are not separate paths on disk.
pub fn accept_command(context: &CheckContext<'_>, findings: &[Finding]) -> Option<String> {
    let latest = findings.iter().rfind(|finding| finding.fails())?;
    let closest = latest
        .occurrences
        .iter()
        .min_by_key(|occurrence| occurrence.age)?;

    let origins = [&closest.proposed, &closest.existing].map(|version| {
        let version = version.as_ref()?;
        Some(&version.origin)
    });
    let [Some(Origin::Path(new)), Some(Origin::Path(old))] = origins else {
        return None;
    };

    // The versions of a saved response share its path.
    if new == old {
        return None;
    }

    // Also pass the version just before `new`. If `v2` removes a field of `v1` and `v3` reuses its
    // number, a comparison of `v3` with `v1` alone would take the reuse for a rename.
    let mut baselines = vec![operand(old)];
    if *latest.rule == number_reused::RULE {
        let origins = context
            .options
            .versions
            .iter()
            .map(|version| &version.origin);
        let previous = origins.take_while(|origin| origin.path() != new).last()?;
        if previous.path() != old {
            baselines.push(operand(previous.path()));
        }
    }

    let proposed = operand(new);
    let mut arguments = vec!["accept", &proposed, "--against"];
    arguments.extend(baselines.iter().map(String::as_str));
    arguments.extend(["--reason", "TEXT"]);
    Some(context.subject.inputs.suggest(&arguments).to_string())
}

/// Returns the clients that the broker rejects, when auditing a topic.
pub fn rejected_clients(
    context: &CheckContext<'_>,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<RejectedClients> {
    // A topic without a schema accepts all clients. A missing topic has a violation instead.
    let history = context.history;
    if context.registry.is_broker()
        && history.has_no_schema()
        && history.notes.violations.is_empty()
    {
        return Some(RejectedClients::default());
    }
    context
        .registry
        .rejected_clients(context.versions(), matrix, findings)
}
