//! `protoward accept`: checks, adds entries to the settings, and checks again.

#![expect(
    clippy::disallowed_names,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

use std::collections::BTreeMap;

use anyhow::{bail, ensure};
use itertools::Itertools;

use super::args::{AcceptArgs, CheckArgs, repository};
use super::run::{self, Purpose, Run};
use super::{check, edit};
use crate::check::AcceptedBreak;
use crate::model::{Finding, Level, Report, Status, Verdict};
use crate::settings::FILE_NAME;
use crate::source::{Source, is_schema, relative_to_here};
use crate::wording;

pub fn run(
    AcceptArgs {
        reason,
        check: args,
    }: AcceptArgs,
) -> anyhow::Result<Verdict> {
    ensure!(
        !args.comparison.no_config,
        "`accept` writes to the settings, so it cannot ignore them"
    );
    let (args, elements, run) = first_run(args)?;
    // The errors say why there are no findings.
    if run.report.verdict() == Verdict::Invalid && run.report.findings().next().is_none() {
        return check::finish(&args, run);
    }
    ensure_known(&elements, &run.report)?;
    let run = check::fix(&args, run)?;

    let is_named = |it: &Finding| {
        elements
            .iter()
            .any(|element| wording::matches(element, &it.element))
    };
    let is_chosen = |it: &&Finding| match elements[..] {
        [] => it.level == Level::Error && it.status == Status::Open,
        _ => it.level >= Level::Warning && it.accepted().is_none() && is_named(it),
    };
    let mut by_subject = BTreeMap::<_, Vec<_>>::new();
    for outcome in &run.report.outcomes {
        // Entries at the top would also apply to the subjects that were not checked.
        let subject = outcome
            .name
            .as_deref()
            .filter(|_| !args.proposed.is_empty());
        let entries = outcome
            .findings
            .iter()
            .filter(is_chosen)
            .flat_map(|it| AcceptedBreak::of(it, &reason.0));
        by_subject.entry(subject).or_default().extend(entries);
    }
    let top = repository().top.unwrap_or_default();
    let path = run
        .settings
        .clone()
        .unwrap_or_else(|| relative_to_here(&top.join(FILE_NAME)));
    let mut has_edited = false;
    for (subject, entries) in by_subject {
        has_edited |= edit::add_entries(&path, subject, entries)?;
    }
    if !has_edited {
        edit::note(
            "there is nothing new to accept; warnings and undecided findings count only if named",
        );
    }
    check::finish(
        &args,
        if has_edited {
            run::check(&args, Purpose::Edit)?
        } else {
            run
        },
    )
}

/// Separates the elements from what is to be checked, and checks that. Some elements are paths or
/// topics, so only the other arguments and the findings of a plain check can tell them apart.
fn first_run(mut args: CheckArgs) -> anyhow::Result<(CheckArgs, Vec<String>, Run)> {
    let arguments = std::mem::take(&mut args.proposed);
    let plain = run::check(&args, Purpose::Edit)?;
    let is_proposed = |argument: &Source| {
        let name = argument.to_string();
        let is_source = argument
            .path()
            .is_none_or(|path| path.exists() || is_schema(path))
            && !args.against.contains(argument);
        let is_subject = plain
            .report
            .outcomes
            .iter()
            .any(|it| it.name.as_ref() == Some(&name));
        is_subject || (is_source && !plain.report.findings().any(|it| it.element == name))
    };
    let (proposed, elements): (Vec<_>, Vec<_>) = arguments.into_iter().partition(is_proposed);
    let args = CheckArgs { proposed, ..args };
    let run = if args.proposed.is_empty() {
        plain
    } else {
        run::check(&args, Purpose::Edit)?
    };
    Ok((args, elements.iter().map(Source::to_string).collect(), run))
}

fn ensure_known(elements: &[String], report: &Report) -> anyhow::Result<()> {
    let acceptable = report.findings().filter(|it| it.level >= Level::Warning);
    let known = acceptable.map(|it| &it.element).unique().collect_vec();
    let is_unknown = |element: &&String| !known.iter().any(|it| wording::matches(element, it));
    let Some(unknown) = elements.iter().find(is_unknown) else {
        return Ok(());
    };
    let known = wording::list(known);
    let others = if known.is_empty() {
        known
    } else {
        format!("; there are some at {known}")
    };
    bail!("`{unknown}` is no file or subject, and has no error or warning{others}")
}
