//! `protoward accept`: checks, adds entries to the settings, and checks again.

use std::collections::BTreeMap;
use std::mem;

use anyhow::bail;
use itertools::Itertools;

use super::args::{AcceptArgs, CheckArgs};
use super::run::{self, Purpose, Run};
use super::{check, edit};
use crate::check::AcceptedBreak;
use crate::model::{Finding, Level, Report, Status, Verdict};
use crate::source::{Source, is_schema};
use crate::wording;

/// Runs `protoward accept`.
pub fn run(args: AcceptArgs) -> anyhow::Result<Verdict> {
    let AcceptArgs {
        reason,
        check: mut args,
    } = args;
    if args.comparison.no_config {
        bail!("`accept` writes to the settings, so it cannot ignore them");
    }

    // Some elements look like paths or topics. Only a check without arguments can tell them apart.
    let arguments = mem::take(&mut args.proposed);
    let mut run = run::check(&args, Purpose::Edit)?;
    let mut elements = Vec::new();
    for argument in arguments {
        if is_element(&argument, &args, &run.report) {
            elements.push(argument.to_string());
        } else {
            args.proposed.push(argument);
        }
    }
    if !args.proposed.is_empty() {
        run = run::check(&args, Purpose::Edit)?;
    }

    // The errors say why there are no findings.
    if run.report.verdict() == Verdict::Invalid && run.report.findings().next().is_none() {
        return check::finish(&args, run);
    }
    if run.settings.len() > 1 {
        let files = wording::list(run.settings.iter().map(|path| path.to_string_lossy()));
        bail!("these paths have different settings, {files}: accept their breaks one at a time");
    }
    ensure_known(&elements, &run.report)?;

    let run = check::fix(&args, run)?;
    if !add_entries(&args, &run, &elements, &reason.0)? {
        edit::note(
            "there is nothing new to accept; warnings and undecided findings count only if named",
        );
        return check::finish(&args, run);
    }
    check::finish(&args, run::check(&args, Purpose::Edit)?)
}

/// Whether an argument names what to accept, and not what to check. `report` is that of a check
/// without arguments.
fn is_element(argument: &Source, args: &CheckArgs, report: &Report) -> bool {
    let name = argument.to_string();
    if report
        .outcomes
        .iter()
        .any(|outcome| outcome.name.as_ref() == Some(&name))
    {
        return false;
    }
    if args.against.contains(argument) || report.findings().any(|finding| finding.element == name) {
        return true;
    }
    argument
        .path()
        .is_some_and(|path| !path.exists() && !is_schema(path))
}

/// Fails unless each element matches an error or a warning.
fn ensure_known(elements: &[String], report: &Report) -> anyhow::Result<()> {
    let acceptable = report
        .findings()
        .filter(|finding| finding.level >= Level::Warning);
    let known: Vec<&String> = acceptable
        .map(|finding| &finding.element)
        .unique()
        .collect();

    for element in elements {
        if known.iter().any(|name| wording::matches(element, name)) {
            continue;
        }
        let problem = format!("`{element}` is no file or subject, and has no error or warning");
        if known.is_empty() {
            bail!("{problem}");
        }
        bail!("{problem}; there are some at {}", wording::list(known));
    }
    Ok(())
}

/// Adds an entry for each chosen finding to the settings. Returns whether any was new.
fn add_entries(
    args: &CheckArgs,
    run: &Run,
    elements: &[String],
    reason: &str,
) -> anyhow::Result<bool> {
    let Some(path) = run.settings.first() else {
        return Ok(false);
    };

    let mut by_subject: BTreeMap<_, Vec<AcceptedBreak>> = BTreeMap::new();
    for outcome in &run.report.outcomes {
        // Entries at the top would also apply to the subjects that were not checked.
        let subject = if args.proposed.is_empty() {
            None
        } else {
            outcome.name.as_deref()
        };

        let entries = by_subject.entry(subject).or_default();
        for finding in &outcome.findings {
            if is_chosen(finding, elements) {
                entries.extend(AcceptedBreak::of(finding, reason));
            }
        }
    }

    let mut has_edited = false;
    for (subject, entries) in by_subject {
        has_edited |= edit::add_entries(path, subject, entries)?;
    }
    Ok(has_edited)
}

/// Whether the user wants to accept a finding. Without elements, that is each open error.
fn is_chosen(finding: &Finding, elements: &[String]) -> bool {
    if elements.is_empty() {
        return finding.level == Level::Error && finding.status == Status::Open;
    }
    let is_named = elements
        .iter()
        .any(|element| wording::matches(element, &finding.element));
    is_named && finding.level >= Level::Warning && finding.accepted().is_none()
}
