//! Gives each root of the command line to the subjects that declare it.
//!
//! `check --root shop.Orders` selects all modules of a workspace, but asks about one service. Each other module would
//! report that it lacks the root.

use itertools::Itertools;

use super::usage_error;
use crate::check::{self, Subject};
use crate::lang::Mode;
use crate::model::Result;
use crate::settings::layer::Settings;
use crate::settings::selection::Selection;
use crate::source::{BranchChanges, SubjectPlan};

impl Selection {
    /// Returns the `selected` subjects that have one of the roots, each with its own.
    ///
    /// A root that none has stays with all, which report that. A deployment keeps all roots, because its files may only
    /// import one, and the registry must be asked.
    pub(super) fn with_own_roots(&self, selected: &[Subject], mode: Mode) -> Result<Vec<Subject>> {
        let Settings {
            root: roots,
            proposed,
            against,
            ..
        } = &self.command_line;
        let mut subjects = selected.to_vec();
        if roots.is_empty() || mode == Mode::Audit {
            return Ok(subjects);
        }
        // buf's modules leave out the Avro files, so the whole repository is the last resort.
        if proposed.is_empty() && !self.top_level.extends.is_empty() {
            let whole = self.build_subject(&Settings::default(), None, against);
            subjects.push(whole.map_err(usage_error)?);
        }
        if subjects.len() < 2 {
            return Ok(subjects);
        }

        let plans = check::plan(&mut subjects.clone(), BranchChanges::default(), mode).subjects;
        for subject in &mut subjects {
            subject.roots.clear();
        }
        for root in roots {
            let mut owners = declaring(&plans[..selected.len()], root);
            if owners.is_empty() && !declaring(&plans[selected.len()..], root).is_empty() {
                owners.push(selected.len());
            }
            for (index, subject) in subjects.iter_mut().enumerate() {
                let is_unclaimed = owners.is_empty() && index < selected.len();
                if owners.contains(&index) || is_unclaimed || subject.is_deployment() {
                    subject.roots.push(root.clone());
                }
            }
        }
        subjects.retain(|subject| !subject.roots.is_empty());
        Ok(subjects)
    }
}

/// Returns the indices of the `plans` whose proposed schemas declare `root`. If it is gone, returns those that had it.
fn declaring(plans: &[SubjectPlan], root: &str) -> Vec<usize> {
    let in_latest = |count| {
        plans
            .iter()
            .positions(|plan| plan.declares(root, count))
            .collect_vec()
    };
    let current = in_latest(1);
    if current.is_empty() {
        in_latest(usize::MAX)
    } else {
        current
    }
}
