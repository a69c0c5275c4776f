//! Finds out which of several subjects have a root.

use itertools::Itertools;

use super::pipeline::plan;
use super::subject::Subject;
use crate::history::LoadedVersion;
use crate::lang::Mode;
use crate::model::{ErrorKind, Origin};
use crate::source::{self, BranchChanges, Loaded};

/// The loaded histories of some subjects.
pub struct RootUsers(Vec<Loaded>);

/// The versions of one subject that declare or import a root.
#[derive(Default)]
struct RootUse<'a> {
    is_proposed: bool,
    /// Its own earlier states in git.
    commits: Vec<&'a Origin>,
    /// A saved baseline can have the files of all subjects, so it says little about this one.
    is_in_saved_baseline: bool,
}

impl RootUsers {
    pub fn load(subjects: &[Subject]) -> Self {
        let mut subjects = subjects.to_vec();
        let plan = plan(&mut subjects, BranchChanges::default(), Mode::Check);
        let loaded = subjects.iter().enumerate().map(|(index, subject)| {
            source::load(&plan, index, subject.load_options(), Mode::Check)
        });
        Self(loaded.collect())
    }

    /// Returns the indices of the subjects that have `root`, or have lost it.
    ///
    /// If it moved to another subject, that one is compared with its former place, and it is not lost.
    pub fn of(&self, root: &str) -> Vec<usize> {
        let uses = self
            .0
            .iter()
            .map(|loaded| RootUse::find(loaded, root))
            .collect_vec();
        let current = || uses.iter().filter(|found| found.is_proposed);
        let is_followed = |commit: &&Origin| current().any(|found| found.commits.contains(commit));
        let is_gone = current().next().is_none();
        uses.iter()
            .positions(|found| {
                found.is_proposed
                    || !found.commits.iter().all(is_followed)
                    || (is_gone && found.is_in_saved_baseline)
            })
            .collect()
    }
}

impl<'a> RootUse<'a> {
    fn find(loaded: &'a Loaded, root: &str) -> Self {
        // The check reports the errors of a subject that could not be planned.
        let mut found = Self {
            is_proposed: loaded.diagnostics.has_errors(),
            ..Self::default()
        };
        for history in &loaded.histories {
            let Some((proposed, existing)) = history.full_versions().split_last() else {
                continue;
            };
            found.is_proposed |= may_have(proposed, root);
            for old in existing.iter().filter(|old| may_have(old, root)) {
                match old.commit {
                    Some(_) => found.commits.push(&old.version.origin),
                    None => found.is_in_saved_baseline = true,
                }
            }
        }
        found
    }
}

/// Whether a version has `root`, or errors that could hide it.
fn may_have(version: &LoadedVersion, root: &str) -> bool {
    let Err(errors) = version.to_stored_schema(Some(root)) else {
        return true;
    };
    let is_absence = |kind| {
        matches!(
            kind,
            ErrorKind::UnknownRoot | ErrorKind::NotFound | ErrorKind::NoSchema
        )
    };
    version.has_service(root) || !errors.iter().all(|error| is_absence(error.kind))
}
