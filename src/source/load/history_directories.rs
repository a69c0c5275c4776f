//! Loads the history directory entries to check against their predecessors: the latest versions in
//! a directory given as an argument, and any versions added by the branch.

use std::collections::BTreeSet;
use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use crate::lang::is_schema;
use crate::model::{Result, Strategy};
use crate::source::context::LoadContext;
use crate::source::history::History;
use crate::source::plan::ChangedFiles;
use crate::source::read::{HistoryDirectory, HistoryEntry};
use crate::source::request::{Extent, LoadOptions, is_input_name};
use crate::vfs::{absolute_path, shell_quote};
use crate::wording;

/// How many predecessors a non-transitive check searches for previously used numbers and names.
const MAX_SEARCHED_VERSIONS: usize = 100;

/// The history directories at or below one proposed source.
pub(super) struct HistoryLoader<'a> {
    pub(super) context: &'a LoadContext<'a>,
    pub(super) options: LoadOptions<'a>,
    /// The source itself, if the user specified a history directory without a baseline.
    pub(super) named: Option<HistoryDirectory>,
    /// The files changed since the baseline, or `None` if the baseline's files cannot be listed.
    pub(super) changes: Option<ChangedFiles>,
}

/// The files of a source that must still be compared with the baseline after its history entries
/// are checked.
pub(super) enum Remainder {
    /// Everything but these added files, whose paths are relative to the source.
    AllExcept(BTreeSet<PathBuf>),
    /// The edited entries of a history that cannot be loaded as one schema, such as descriptor
    /// sets.
    Entries(Vec<PathBuf>),
    Nothing,
}

impl HistoryLoader<'_> {
    /// Returns a history for each version to check.
    pub(super) fn load(&self) -> Result<(Vec<History>, Remainder)> {
        let extended = match &self.changes {
            Some(changes) => changes.extended_histories(self.context)?,
            None => Vec::new(),
        };
        let versions = self.select(&extended)?;
        let mut histories: Vec<_> = versions
            .iter()
            .map(|(directory, entry)| self.history(directory, entry))
            .collect();

        let remainder = self.remainder(&versions)?;
        if let Some(named) = &self.named
            && let Some(last) = histories.last_mut()
        {
            for note in self.notes(named, &versions)? {
                last.diagnostics.note(note);
            }
        }
        Ok((histories, remainder))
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
        changes: &ChangedFiles,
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

    fn changes_to_existing_path(&self) -> Result<Option<&ChangedFiles>> {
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

    /// Loads `entry`, preceded by the earlier versions that the check may need.
    fn history(&self, directory: &HistoryDirectory, entry: &HistoryEntry) -> History {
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

        let mut history = History::default();
        for (age, version) in earlier.into_iter().enumerate().rev() {
            let loaded = directory.load(self.context, version);
            let is_compared = needs_all || age == 0;
            if is_compared || loaded.versions.iter().all(|input| input.content.is_ok()) {
                history.append(loaded);
            }
        }
        history.append(directory.load(self.context, entry));
        history
    }

    fn is_transitive(&self) -> bool {
        self.options.strategy.is_some_and(Strategy::is_transitive)
    }

    fn remainder(&self, versions: &[(&HistoryDirectory, &HistoryEntry)]) -> Result<Remainder> {
        if versions.is_empty() {
            return Ok(Remainder::AllExcept(BTreeSet::new()));
        }
        let Some(changes) = self.changes_to_existing_path()? else {
            return Ok(Remainder::Nothing);
        };
        let mut omitted = BTreeSet::new();
        for (directory, entry) in versions {
            omitted.extend(changes.files_to_omit(directory, entry)?);
        }
        if !changes.has_changes_besides(&omitted) {
            return Ok(Remainder::Nothing);
        }

        if let Some(named) = &self.named
            && !self.loads_as_one_schema(named)?
        {
            let edited = named.entries.iter().filter(|entry| changes.edits(entry));
            return Ok(Remainder::Entries(
                edited.map(|entry| entry.path().clone()).collect(),
            ));
        }
        Ok(Remainder::AllExcept(omitted))
    }

    /// Whether a history directory can be loaded as a single schema. False for descriptor sets, and
    /// when comparing roots, since each version would redeclare the root.
    fn loads_as_one_schema(&self, directory: &HistoryDirectory) -> Result<bool> {
        let listing = self
            .context
            .loader
            .list(&directory.tree, &directory.path, is_input_name)?;
        Ok(self.options.extent == Extent::Files
            && listing
                .files
                .iter()
                .any(|file| is_schema(file.name.as_ref())))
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
            let mut others = self
                .context
                .loader
                .list(&named.tree, &named.path, is_schema)?
                .files;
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
