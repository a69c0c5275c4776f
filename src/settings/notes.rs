//! Says when the `[[subject]]` tables do not apply as the user would expect.
//!
//! Nothing ties two descriptor sets to a subject, or a subject to its part of a shared baseline. A guess could
//! pass a break, so these runs keep their verdict, and get a note.

use std::path::PathBuf;

use foldhash::HashMap;
use itertools::Itertools;

use super::file::FILE_NAME;
use super::layer::Settings;
use super::selection::{Selection, are_same_sources};
use crate::check::Subject;
use crate::lang::protobuf::rules::{enum_removed, service_removed};
use crate::model::rules::message_removed;
use crate::model::{CheckReport, Diagnostic, Finding};
use crate::source::{Inputs, Source, has_only_sets, place_of};
use crate::wording;

impl Selection {
    /// Names the `[[subject]]` tables whose settings may have been meant for an input that selected none.
    /// `checked` has all subjects of the check or audit.
    pub fn note_on_unused_settings(&self, checked: &[Subject]) -> Option<Diagnostic> {
        let unnamed = checked.iter().find(|subject| subject.name.is_none())?;
        let is_checked = |name| checked.iter().any(|other| other.name.as_deref() == name);

        let mut unused = self.top_level.subjects().collect_vec();
        unused.retain(|table| !is_checked(table.subject_name()));
        unused.retain(|table| table.has_settings_beyond(&self.command_line));
        // Finding the paths can run git, which most runs can do without.
        if !unused.is_empty()
            && let Some(paths) = paths_of_sources(&unnamed.inputs)
        {
            unused.retain(|table| paths.iter().any(|path| self.overlaps(table, path)));
        }
        if unused.is_empty() {
            return None;
        }

        // A file with only the subject's settings would lack the top-level `profile`, which is where `init` puts it.
        let names = wording::list(unused.into_iter().filter_map(Settings::subject_name));
        Some(Diagnostic::note(format!(
            "only the top-level settings apply, not those of {names}: to use a subject's settings, copy \
             `{FILE_NAME}`, move those settings to the top level of the copy, delete its subjects, and pass it with \
             `--config` and only that subject's schemas; for sets, make the copy's paths relative to the \
             import root, as in `./drafts`"
        )))
    }
}

/// Returns where the sources of a check or audit are, or `None` if they can be anywhere.
///
/// A bare revision covers the whole repository, and a registry no part of it. Only a baseline of sources in git
/// tells where a set was built from. If there are several, the latest has the current path.
fn paths_of_sources(inputs: &Inputs) -> Option<Vec<PathBuf>> {
    // An audit proposes nothing.
    let arguments = if inputs.proposed.is_empty() {
        &inputs.against
    } else {
        &inputs.proposed
    };
    let is_in_git = |source: &&Source| source.revision().is_some();

    let mut paths = Vec::new();
    for argument in arguments.iter().filter(|source| source.locator().is_none()) {
        let sources = if has_only_sets(inputs, argument) {
            let mut baselines = inputs.against.iter().filter(is_in_git);
            baselines.rfind(|baseline| !has_only_sets(inputs, baseline))?
        } else {
            argument
        };
        paths.push(place_of(sources)?);
    }
    Some(paths)
}

/// Explains the removals in `check --against release.binpb`, where that image has the schemas of several `subjects`.
pub fn note_on_shared_baseline(subjects: &[Subject], report: &CheckReport) -> Option<Diagnostic> {
    let baseline = shared_baseline(subjects)?;
    let mut findings = report.findings();
    if !findings.any(|finding| may_be_of_other_subject(finding, report)) {
        return None;
    }
    Some(Diagnostic::note(format!(
        "each subject is compared with all of `{baseline}`, so the schemas of another can count as \
         removed: check each subject against its own baseline"
    )))
}

/// Finds a baseline of subjects with different paths. A root or a bare revision selects a subject's own part of it.
fn shared_baseline(subjects: &[Subject]) -> Option<&Source> {
    let mut first_paths = HashMap::default();
    for Subject { inputs, .. } in subjects.iter().filter(|subject| subject.roots.is_empty()) {
        // Unless the strategy is transitive, only the latest baseline is compared.
        for baseline in inputs.against.iter().rev() {
            let first = first_paths.entry(baseline).or_insert(&inputs.proposed);
            if baseline.bare_revision().is_none() && !are_same_sources(first, &inputs.proposed) {
                return Some(baseline);
            }
        }
    }
    None
}

/// Whether `finding` reports the removal of a whole type or service from a version that another subject was
/// compared with too. In a shared `history/`, each subject can have its own versions, and then its removals are real.
fn may_be_of_other_subject(finding: &Finding, report: &CheckReport) -> bool {
    let is_removal = *finding.rule == message_removed::RULE
        || *finding.rule == enum_removed::RULE
        || *finding.rule == service_removed::RULE;
    let existing = finding.newest().existing.as_ref();
    let sharing = report.subjects.iter().filter(|result| {
        let mut comparisons = result.subject.comparisons.iter();
        comparisons.any(|comparison| Some(&comparison.existing) == existing)
    });
    is_removal && sharing.count() > 1
}
