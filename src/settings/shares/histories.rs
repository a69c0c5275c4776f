//! Gives each history in an audited directory the settings of its own subjects.
//!
//! Many histories have a `v1.proto` or a `service.proto`, so each is divided by itself. A history without sources, such as one
//! of saved responses, belongs to the subject that it lies in.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::{Divider, Owner};
use crate::check::Subject;
use crate::lang::{Mode, is_schema};
use crate::model::{OwnHistories, Result, Share};
use crate::source::{Contents, place_of};
use crate::vfs::{absolute_path, path_below};

/// One history of the audited directory.
pub(super) struct AuditedHistory<'a> {
    /// The absolute paths of all versions.
    pub(super) entries: BTreeSet<PathBuf>,
    /// Newest first.
    pub(super) contents: &'a [Contents],
}

impl AuditedHistory<'_> {
    fn lies_in(&self, path: &Path) -> bool {
        let mut entries = self.entries.iter();
        entries.any(|entry| path_below(path, entry).is_some())
    }

    fn contains(&self, file: &Path) -> bool {
        file.ancestors().any(|outer| self.entries.contains(outer))
    }

    fn is_baseline_of(&self, owner: &Owner<'_>) -> bool {
        let baselines = owner.settings.against.iter().filter_map(place_of);
        baselines
            .filter_map(|path| absolute_path(&path))
            .any(|path| self.lies_in(&path))
    }
}

impl Divider<'_> {
    /// Returns the subjects that audit the `histories` of `whole`.
    pub(super) fn divide_histories<'h>(
        &self,
        whole: &Subject,
        histories: impl Iterator<Item = AuditedHistory<'h>>,
        orphans: &mut BTreeSet<PathBuf>,
    ) -> Result<Vec<Subject>> {
        // The entries that each owner audits in full. Those without an owner get the top-level settings.
        let mut undivided: BTreeMap<Option<usize>, BTreeSet<PathBuf>> = BTreeMap::new();
        let mut divided = Vec::new();
        for history in histories {
            let sources = self.sources_of(&history)?;
            let owners = if sources.iter().all(|source| history.contains(source)) {
                self.owners_of_original(&history, &sources)
            } else {
                for subject in
                    self.divide_versions(whole, history.contents, Mode::Audit, orphans)?
                {
                    divided.push((subject, history.entries.clone()));
                }
                self.owners_without_copies(&history, &sources)
            };
            for owner in owners {
                let entries = undivided.entry(owner).or_default();
                entries.extend(history.entries.iter().cloned());
            }
        }

        let mut parts = Vec::new();
        for (owner, entries) in undivided {
            let subject = match owner {
                Some(owner) => self.subject_for(&self.owners[owner], whole, Share::default())?,
                None => whole.clone(),
            };
            parts.push((subject, entries));
        }

        let mut subjects = Vec::new();
        for (mut subject, versions) in parts.into_iter().chain(divided) {
            Arc::make_mut(&mut subject.inputs.share).histories = Some(OwnHistories {
                versions,
                reports_rest: subjects.is_empty(),
            });
            subjects.push(subject);
        }
        Ok(subjects)
    }

    /// A file such as `v1.proto` is its own source. A directory or a set can hold copies of any others.
    fn sources_of(&self, history: &AuditedHistory<'_>) -> Result<Vec<PathBuf>> {
        if history.entries.iter().all(|entry| is_schema(entry)) {
            return Ok(history.entries.iter().cloned().collect());
        }
        let sources = self.finder.find(history.contents)?;
        Ok(sources.into_values().flatten().collect())
    }

    /// Returns who audits a `history` that is no copy of other files: the owners of its place, or else nobody in particular.
    fn owners_of_original(
        &self,
        history: &AuditedHistory<'_>,
        sources: &[PathBuf],
    ) -> Vec<Option<usize>> {
        let is_owner = |owner: &Owner<'_>| {
            sources.iter().any(|source| owner.owns(source))
                || owner.paths.iter().any(|path| history.lies_in(path))
                || history.is_baseline_of(owner)
        };
        let owners = self
            .owners
            .iter()
            .positions(is_owner)
            .map(Some)
            .collect_vec();
        if owners.is_empty() {
            vec![None]
        } else {
            owners
        }
    }

    /// Returns the owners that name a `history` of copies as their baseline, but get no share of it by their `sources`.
    fn owners_without_copies(
        &self,
        history: &AuditedHistory<'_>,
        sources: &[PathBuf],
    ) -> Vec<Option<usize>> {
        let is_left_out = |owner: &Owner<'_>| {
            history.is_baseline_of(owner)
                && self.has_own_baseline(owner)
                && !sources.iter().any(|source| owner.owns(source))
        };
        self.owners
            .iter()
            .positions(is_left_out)
            .map(Some)
            .collect()
    }

    /// A baseline that several subjects have can lack the files of a new one.
    fn has_own_baseline(&self, owner: &Owner<'_>) -> bool {
        let against = &owner.settings.against;
        let users = self.owners.iter().map(|other| &other.settings.against);
        *against != self.selection.top_level.against
            && users.filter(|other| *other == against).count() == 1
    }
}
