//! Gives each root of the command line to the subjects that have it.
//!
//! `check --root shop.Orders` selects all modules of a workspace, but asks about one service. Each other module would
//! report that it lacks the root.

use super::usage_error;
use crate::check::{RootUsers, Subject};
use crate::model::Result;
use crate::settings::layer::Settings;
use crate::settings::selection::Selection;
use crate::source::Source;

impl Selection {
    /// Returns the `selected` subjects that have one of the roots, each with its own.
    ///
    /// A root that none has is looked for outside buf's modules, or else stays with all, which report that. A check with a deployment is left as it is, because its
    /// registry must be asked, and only once.
    pub(super) fn with_own_roots(&self, selected: &[Subject]) -> Result<Vec<Subject>> {
        let Settings {
            root: roots,
            proposed,
            against,
            ..
        } = &self.command_line;
        // buf's modules leave out the Avro files.
        let has_other_files = proposed.is_empty() && !self.top_level.extends.is_empty();
        let has_choice = selected.len() > 1 || has_other_files;
        if roots.is_empty() || !has_choice || selected.iter().any(Subject::is_deployment) {
            return Ok(selected.to_vec());
        }

        let users = RootUsers::load(selected);
        let mut subjects = selected.to_vec();
        for subject in &mut subjects {
            subject.roots.clear();
        }
        let mut unclaimed = Vec::new();
        for root in roots {
            let indices = users.of(root);
            if indices.is_empty() {
                unclaimed.push(root.clone());
            }
            for index in indices {
                subjects[index].roots.push(root.clone());
            }
        }

        if has_other_files && Source::are_bare_revisions(against) {
            let mut repository = self
                .build_subject(&Settings::default(), None, against)
                .map_err(usage_error)?;
            repository.roots = unclaimed;
            subjects.push(repository);
        } else {
            for subject in &mut subjects {
                subject.roots.extend_from_slice(&unclaimed);
            }
        }
        subjects.retain(|subject| !subject.roots.is_empty());
        Ok(subjects)
    }
}
