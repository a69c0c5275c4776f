//! Gives each history in an audited directory the settings of its own subjects.
//!
//! Many histories have a `v1.proto`, so the names of their files do not tell whose they are. Their places do. Only a
//! history that lies in no subject, such as `releases/v1/` and `releases/v2/`, can consist of copies of several.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::{Divider, Owner};
use crate::check::Subject;
use crate::lang::{Mode, is_schema};
use crate::model::{Origin, Result, Share};
use crate::source::{Contents, HistoryEntry, place_of};
use crate::vfs::{absolute_path, path_below};

impl Divider<'_> {
    /// Returns the subjects that audit the histories of `whole`, whose `versions` all have a [`Contents::entry`].
    pub(super) fn divide_histories(
        &self,
        whole: &Subject,
        versions: &[Contents],
        orphans: &mut BTreeSet<PathBuf>,
    ) -> Result<Vec<Subject>> {
        let mut by_owner: BTreeMap<usize, BTreeSet<Origin>> = BTreeMap::new();
        let mut unowned = BTreeSet::new();
        let mut shared = Vec::new();
        for history in versions.chunk_by(|_, next| !next.is_last) {
            let entries = history.iter().flat_map(|version| &version.entry);
            let entries = entries.collect_vec();
            let latest = &entries[0].latest;

            let is_owner = |owner: &Owner<'_>| entries.iter().any(|entry| self.has(owner, entry));
            let owners = self.owners.iter().positions(is_owner).collect_vec();
            for &owner in &owners {
                by_owner.entry(owner).or_default().insert(latest.clone());
            }
            if !owners.is_empty() {
                continue;
            }
            if entries.iter().all(|entry| is_schema(&entry.place.path)) {
                unowned.insert(latest.clone());
                continue;
            }
            for mut subject in self.divide_versions(whole, history, Mode::Audit, orphans)? {
                let share = Arc::make_mut(&mut subject.inputs.share);
                share.histories = Some([latest.clone()].into());
                shared.push(subject);
            }
        }

        let share_of = |histories| Share {
            histories: Some(histories),
            ..Share::default()
        };
        let mut subjects = Vec::new();
        for (owner, histories) in by_owner {
            subjects.push(self.subject_for(&self.owners[owner], whole, share_of(histories))?);
        }
        if !unowned.is_empty() {
            subjects.push(
                match self.owners.iter().find(|owner| owner.paths == [self.top]) {
                    Some(owner) => self.subject_for(owner, whole, share_of(unowned))?,
                    None => super::with_share(whole, share_of(unowned)),
                },
            );
        }
        subjects.extend(shared);
        Ok(subjects)
    }

    /// Whether `entry` is among the sources of `owner`, or in a baseline that only `owner` has. A subject for the whole
    /// repository also contains the releases of all others.
    fn has(&self, owner: &Owner<'_>, entry: &HistoryEntry) -> bool {
        let against = &owner.settings.against;
        let users = self.owners.iter().map(|other| &other.settings.against);
        let is_shared = *against == self.selection.top_level.against
            || users.filter(|other| *other == against).count() > 1;
        let baselines = against.iter().filter(|_| !is_shared).filter_map(place_of);
        let baselines = baselines.filter_map(|path| absolute_path(&path));

        let location = entry.place.location();
        let contains = |path: &Path| path != self.top && path_below(path, &location).is_some();
        owner
            .paths
            .iter()
            .cloned()
            .chain(baselines)
            .any(|path| contains(&path))
    }
}
