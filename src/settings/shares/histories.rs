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
use crate::vfs::{TreePath, absolute_path, path_below};

/// Who audits one history.
struct Claims {
    /// The indices of the owners that audit all of it.
    whole: Vec<usize>,
    /// Whether the owners of its sources each audit their share.
    is_divided: bool,
}

impl Divider<'_> {
    /// Returns the subjects that audit the histories of `whole`, whose `versions` all have a [`Contents::entry`].
    pub(super) fn divide_histories(
        &self,
        whole: &Subject,
        versions: &[Contents],
        orphans: &mut BTreeSet<PathBuf>,
    ) -> Result<Vec<Subject>> {
        let mut undivided: BTreeMap<Option<usize>, BTreeSet<PathBuf>> = BTreeMap::new();
        let mut divided = Vec::new();
        for history in versions.chunk_by(|_, next| !next.is_last) {
            let entries = history.iter().flat_map(|version| &version.entry);
            let locations = entries.map(TreePath::location).collect_vec();
            let Claims {
                whole: owners,
                is_divided,
            } = self.claims(history, &locations)?;
            for &owner in &owners {
                undivided
                    .entry(Some(owner))
                    .or_default()
                    .extend(locations.iter().cloned());
            }
            if is_divided {
                let subjects = self.divide_versions(whole, history, Mode::Audit, orphans)?;
                let versions = BTreeSet::from_iter(locations);
                divided.extend(
                    subjects
                        .into_iter()
                        .map(|subject| (subject, versions.clone())),
                );
            } else if owners.is_empty() {
                undivided
                    .entry(None)
                    .or_default()
                    .extend(locations.iter().cloned());
            }
        }

        let mut subjects = Vec::new();
        for (owner, versions) in undivided {
            let subject = match owner {
                Some(owner) => self.subject_for(&self.owners[owner], whole, Share::default())?,
                None => whole.clone(),
            };
            subjects.push((subject, versions));
        }
        subjects.extend(divided);

        let restrict = |(index, (mut subject, versions)): (usize, (Subject, _))| {
            Arc::make_mut(&mut subject.inputs.share).histories = Some(OwnHistories {
                versions,
                reports_rest: index == 0,
            });
            subject
        };
        Ok(subjects.into_iter().enumerate().map(restrict).collect())
    }

    /// `locations` are those of the versions in `history`.
    fn claims(&self, history: &[Contents], locations: &[PathBuf]) -> Result<Claims> {
        let contains_history = |path: &Path| {
            let mut locations = locations.iter();
            locations.any(|location| path_below(path, location).is_some())
        };
        let is_in_history = |path: &PathBuf| locations.iter().any(|entry| path.starts_with(entry));

        // A file such as `v1.proto` is its own source. A directory can hold copies of any others.
        let mut sources = locations.to_vec();
        if !locations.iter().all(|location| is_schema(location)) {
            sources = self.finder.find(history)?.into_values().flatten().collect();
        }
        let of_sources = self.owners_of(&sources);
        let is_divided = !sources.iter().all(is_in_history);

        let has_all = |(index, owner): &(usize, &Owner<'_>)| {
            let has_source = of_sources.contains(index);
            let baselines = owner.settings.against.iter().filter_map(place_of);
            let mut baselines = baselines.filter_map(|path| absolute_path(&path));
            let is_named = baselines.any(|path| contains_history(&path));
            if is_divided {
                return is_named && !has_source && self.has_own_baseline(owner);
            }
            is_named || has_source || owner.paths.iter().any(|path| contains_history(path))
        };
        let owners = self.owners.iter().enumerate().filter(has_all);
        Ok(Claims {
            whole: owners.map(|(index, _)| index).collect(),
            is_divided,
        })
    }

    /// A baseline that several subjects have can lack the files of a new one.
    fn has_own_baseline(&self, owner: &Owner<'_>) -> bool {
        let against = &owner.settings.against;
        let users = self.owners.iter().map(|other| &other.settings.against);
        *against != self.selection.top_level.against
            && users.filter(|other| *other == against).count() == 1
    }
}
