//! Plans the history directory entries to check against their predecessors: the latest versions in
//! a directory given as an argument, and any versions added by the branch.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::added_versions::{VersionChanges, version_of};
use super::job::{ChangeScope, Job, PlannedVersion, SkipReason, VersionRole};
use crate::lang::is_schema;
use crate::model::{Result, Strategy, with_slashes};
use crate::source::arguments::{Extent, LoadOptions};
use crate::source::context::LoadContext;
use crate::source::layout::{DeclaredTypes, HistoryDirectory, HistoryEntry};
use crate::vfs::{FileChange, TreePath, absolute_path, shell_quote};
use crate::wording;

/// How many predecessors a non-transitive check searches for previously used numbers and names.
const MAX_SEARCHED_VERSIONS: usize = 100;

/// The history directories at or below one proposed source.
pub(super) struct HistoryPlanner<'a> {
    pub(super) context: &'a LoadContext<'a>,
    pub(super) options: LoadOptions<'a>,
    /// The source itself, if the user specified a history directory without a baseline.
    pub(super) named: Option<HistoryDirectory>,
    /// The files changed since the baseline, or `None` if the baseline's files cannot be listed.
    pub(super) changes: Option<VersionChanges>,
}

/// The comparisons within history directories.
pub(super) struct HistoryJobs {
    pub(super) jobs: Vec<Job>,
    /// The added files that these jobs check, relative to the source.
    pub(super) added: BTreeSet<PathBuf>,
}

/// The changed parts of a history directory that cannot be loaded as one schema.
#[derive(Default)]
pub(super) struct SeparateSchemas {
    /// The paths to compare with the baseline.
    pub(super) compared: Vec<PathBuf>,
    /// The locations of the other changed files.
    pub(super) skipped: Vec<(PathBuf, SkipReason)>,
}

impl HistoryPlanner<'_> {
    /// Returns a job for each version to check.
    pub(super) fn plan(&self) -> Result<HistoryJobs> {
        let extended = match &self.changes {
            Some(changes) => changes.extended_histories(self.context)?,
            None => Vec::new(),
        };
        let versions = self.select(&extended)?;
        let mut jobs: Vec<_> = versions
            .iter()
            .map(|(directory, entry)| self.job(directory, entry))
            .collect();

        let mut added = BTreeSet::new();
        if let Some(changes) = self.changes_to_existing_path()? {
            for (directory, entry) in &versions {
                added.extend(changes.files_to_omit(directory, entry)?);
            }
        }

        if let Some(named) = &self.named
            && let Some(last) = jobs.last_mut()
        {
            for note in self.notes(named, &versions)? {
                last.diagnostics.note(note);
            }
        }
        Ok(HistoryJobs { jobs, added })
    }

    fn select<'h>(
        &'h self,
        extended: &'h [HistoryDirectory],
    ) -> Result<Vec<(&'h HistoryDirectory, &'h HistoryEntry)>> {
        let mut versions = Vec::new();
        // Check an entirely new history directory as if it were outside git.
        if let Some(changes) = self.changes_to_existing_path()? {
            for directory in extended {
                versions.extend(
                    self.added_versions(changes, directory)?
                        .into_iter()
                        .map(|entry| (directory, entry)),
                );
            }
        }
        if let Some(named) = &self.named
            && self.checks_latest(named)?
        {
            named.ensure_clear_order()?;
            versions.extend(named.latest_versions().map(|entry| (named, entry)));
        }
        Ok(versions
            .into_iter()
            .unique_by(|(_, entry)| absolute_path(entry.path()))
            .collect())
    }

    fn added_versions<'h>(
        &self,
        changes: &VersionChanges,
        directory: &'h HistoryDirectory,
    ) -> Result<Vec<&'h HistoryEntry>> {
        let mut added = Vec::new();
        for entry in &directory.entries {
            if self.has_root(entry) && changes.adds_version(self.context, directory, entry)? {
                added.push(entry);
            }
        }
        if !added.is_empty() {
            directory.ensure_clear_order()?;
        }
        added.retain(|entry| directory.predecessors(entry).next().is_some());
        Ok(added)
    }

    /// Whether to check the latest versions in `named` even if the branch did not add them. A
    /// branch-wide check avoids this where possible, so that an old break does not fail again.
    fn checks_latest(&self, named: &HistoryDirectory) -> Result<bool> {
        Ok(!self.context.inputs.covers_branch
            || self.changes_to_existing_path()?.is_none()
            || !self.loads_as_one_schema(named)?)
    }

    pub(super) fn changes_to_existing_path(&self) -> Result<Option<&VersionChanges>> {
        match &self.changes {
            Some(changes) if self.named.is_some() && changes.is_checked_path_new()? => Ok(None),
            changes => Ok(changes.as_ref()),
        }
    }

    fn has_root(&self, entry: &HistoryEntry) -> bool {
        self.options
            .roots
            .iter()
            .all(|root| entry.types.contains(root))
    }

    /// Plans `entry`, preceded by the earlier versions that the check may need.
    fn job(&self, directory: &HistoryDirectory, entry: &HistoryEntry) -> Job {
        // When comparing roots, load every earlier version, since a registry can reuse any of them
        // regardless of the strategy.
        let needs_all = self.options.extent == Extent::Roots || self.is_transitive();
        let earlier = directory
            .predecessors(entry)
            .take(if needs_all {
                usize::MAX
            } else {
                MAX_SEARCHED_VERSIONS
            })
            .collect_vec();

        let mut job = Job::default();
        for (age, version) in earlier.into_iter().enumerate().rev() {
            let role = if needs_all || age == 0 {
                VersionRole::Required
            } else {
                VersionRole::Searched
            };
            job.versions.push(PlannedVersion {
                role,
                ..plan_entry(directory, version)
            });
        }
        job.versions.push(plan_entry(directory, entry));
        job
    }

    fn is_transitive(&self) -> bool {
        self.options.strategy.is_some_and(Strategy::is_transitive)
    }

    /// Splits the named history directory into its entries, unless it can be loaded as one schema.
    pub(super) fn separate_schemas(
        &self,
        ChangeScope { diff, checked }: &ChangeScope,
    ) -> Result<Option<SeparateSchemas>> {
        let named = match &self.named {
            Some(named) if !self.loads_as_one_schema(named)? => named,
            _ => return Ok(None),
        };
        let mut entries = named
            .entries
            .iter()
            .map(|entry| entry.path().clone())
            .collect_vec();
        for child in named.tree.list(&named.path)? {
            if (child.is_dir || is_schema(&child.path))
                && !entries.iter().any(|entry| entry.starts_with(&child.path))
            {
                entries.push(child.path);
            }
        }
        let in_diff = |entry: &Path| checked.join(entry.strip_prefix(&named.path).unwrap_or(entry));

        let mut separate = SeparateSchemas::default();
        let mut has_changed_import = false;
        for (file, change) in diff
            .files
            .below(checked)
            .filter(|(file, _)| is_schema(file))
        {
            let reason = match change {
                FileChange::Added => SkipReason::NoEarlierVersion,
                _ if !self.declares_root(&diff.roots.old.join(file))? => SkipReason::OnlyImported,
                FileChange::Deleted
                    if file.strip_prefix(checked).is_ok_and(|inside| {
                        inside.ancestors().any(|path| version_of(path).is_some())
                    }) =>
                {
                    SkipReason::DeletedVersion
                }
                FileChange::Deleted | FileChange::Edited => continue,
            };
            has_changed_import |= reason == SkipReason::OnlyImported;
            separate
                .skipped
                .push((diff.roots.new.join(file).location(), reason));
        }

        for entry in entries {
            let path = in_diff(&entry);
            let old = diff.roots.old.join(&path);
            let is_affected = has_changed_import || diff.files.below(&path).next().is_some();
            if is_affected && old.exists()? && self.declares_root(&old)? {
                separate.compared.push(entry);
            }
        }
        Ok(Some(separate))
    }

    fn declares_root(&self, place: &TreePath) -> Result<bool> {
        let roots = self.options.roots;
        let types = DeclaredTypes::scan(self.context, &place.tree, &place.path)?;
        Ok(roots.is_empty() || roots.iter().any(|root| types.contains(root)))
    }

    /// Whether a history directory can be loaded as a single schema. False for descriptor sets, and
    /// when comparing roots, since each version would redeclare the root.
    fn loads_as_one_schema(&self, directory: &HistoryDirectory) -> Result<bool> {
        let files = directory.tree.files_below(&directory.path)?;
        Ok(self.options.extent == Extent::Files
            && files.iter().any(|file| is_schema(file.name.as_ref())))
    }

    /// Returns notes about the entries of the history directory `named` that were not checked.
    fn notes(
        &self,
        named: &HistoryDirectory,
        checked: &[(&HistoryDirectory, &HistoryEntry)],
    ) -> Result<Vec<String>> {
        let mut notes = Vec::new();
        let latest = named.latest_versions().collect_vec();
        let earlier = latest
            .iter()
            .flat_map(|entry| named.predecessors(entry))
            .collect_vec();
        if earlier.len() > checked.len() && !self.is_transitive() {
            let argument = shell_quote(&named.origin().argument());
            notes.push(format!(
                "older versions were not checked: run `protoward audit {argument}`"
            ));
        }

        if self.changes_to_existing_path()?.is_none() {
            let versions: HashSet<_> = latest
                .iter()
                .chain(&earlier)
                .map(|entry| entry.path().as_path())
                .collect();
            let mut others = named.tree.files_below(&named.path)?;
            others.retain(|file| is_schema(file.name.as_ref()));
            others.retain(|file| {
                !named
                    .path
                    .join(&file.name)
                    .ancestors()
                    .any(|path| versions.contains(path))
            });
            if !others.is_empty() {
                let list = wording::list(others.iter().map(|file| &file.name));
                notes.push(format!("not part of a history, and not checked: {list}"));
            }
        }
        Ok(notes)
    }
}

fn plan_entry(directory: &HistoryDirectory, entry: &HistoryEntry) -> PlannedVersion {
    let mut planned = PlannedVersion::at(&directory.tree.at(entry.path()), entry.numbered.number());
    if planned.version.number.is_none() {
        Arc::make_mut(&mut planned.version).entry = entry
            .path()
            .strip_prefix(&directory.path)
            .ok()
            .map(with_slashes);
    }
    planned
}
