//! Says when the `[[subject]]` tables do not apply as the user would expect.
//!
//! Nothing ties two descriptor sets to a subject, or a subject to its part of a shared baseline. A guess could
//! pass a break, so these runs keep their verdict, and get a note.

use std::path::PathBuf;

use foldhash::HashMap;
use itertools::Itertools;

use super::layer::Settings;
use super::selection::{Selection, are_same_sources};
use crate::check::Subject;
use crate::lang::protobuf::rules::{enum_removed, service_removed};
use crate::model::rules::message_removed;
use crate::model::{CheckReport, Diagnostic};
use crate::source::{Inputs, Source, has_only_sets, place_of};
use crate::wording;

impl Selection {
    /// Names the `[[subject]]` tables whose settings may have been meant for an input that selected none.
    /// `checked` has all subjects of the check or audit.
    pub fn note_on_unused_settings(&self, checked: &[Subject]) -> Option<Diagnostic> {
        let inputs = &checked
            .iter()
            .find(|subject| subject.name.is_none())?
            .inputs;
        let mut unused = self.top_level.subjects().collect_vec();
        unused.retain(|table| {
            table.adds_to(&self.command_line)
                && !checked
                    .iter()
                    .any(|subject| subject.name.as_deref() == table.subject_name())
        });
        if !unused.is_empty()
            && let Some(paths) = paths_of_sources(inputs)
        {
            unused.retain(|table| paths.iter().any(|path| self.overlaps(table, path)));
        }
        if unused.is_empty() {
            return None;
        }

        let names = wording::list(unused.into_iter().filter_map(Settings::subject_name));
        Some(Diagnostic::note(format!(
            "only the top-level settings apply, not those of {names}: to use a subject's settings, \
             copy the settings file, move them to its top level, and pass the copy to `--config`"
        )))
    }
}

/// Returns where the sources of a check or audit are, or `None` if they can be anywhere.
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
    // A removed field or method is the subject's own.
    let removals = [
        &message_removed::RULE,
        &enum_removed::RULE,
        &service_removed::RULE,
    ];
    let mut rules = report.findings().map(|finding| finding.rule);
    if !rules.any(|rule| removals.contains(&rule)) {
        return None;
    }

    // A root or a bare revision selects the subject's own part of the baseline.
    let mut first_users = HashMap::default();
    for Subject { inputs, .. } in subjects.iter().filter(|subject| subject.roots.is_empty()) {
        for baseline in &inputs.against {
            let first = first_users.entry(baseline).or_insert(&inputs.proposed);
            if baseline.bare_revision().is_none() && !are_same_sources(first, &inputs.proposed) {
                return Some(Diagnostic::note(format!(
                    "each subject is compared with all of `{baseline}`, so the schemas of another can count as \
                     removed: check their common directory, or each subject against its own baseline"
                )));
            }
        }
    }
    None
}
