//! Decides whether a directory in `--against` is one version, or holds the history of the proposed schema.

use std::cell::LazyCell;
use std::path::Path;
use std::slice;

use foldhash::HashSet;
use itertools::{Itertools, iproduct};

use super::entries::{
    DirectoryFiles, note_on_other_files, notes_on_unnumbered, other_entries, plan_entry,
    unread_versions,
};
use crate::compiler::schema::FileId;
use crate::history::Evidence;
use crate::lang::protobuf::FileSet;
use crate::lang::{SetContents, is_schema};
use crate::model::{InputError, Origin, Result, is_test_or_third_party};
use crate::shell::CommandLine;
use crate::source::arguments::Source;
use crate::source::context::LoadContext;
use crate::source::plan::inventory::layout::{
    DeclaredTypes, Intent, NAMING_HELP, Series, VersionEntry, declare_same_name, entries_of,
    forms_of, is_hidden_or_document, naming_error,
};
use crate::source::plan::job::{Job, PlannedVersion, Rival, invalid};
use crate::vfs::{Child, DirectoryFile, TreePath, trailing_paths};
use crate::wording;

/// How many trailing components of a name in a descriptor set are matched with files. Without a limit, a long
/// name would take quadratic time.
const MAX_PATH_COMPONENTS: usize = 32;

type ReadSet<'a> = dyn Fn() -> Option<FileSet> + 'a;

pub struct BaselineDirectory<'a> {
    pub context: &'a LoadContext<'a>,
    /// The argument that names the `directory`.
    pub source: &'a Source,
    pub directory: &'a TreePath,
    /// `None` for standard input, and in an audit.
    pub proposed: Option<TreePath>,
    /// The proposed schema, if that is a descriptor set. It is only decoded if the directory has numbered entries.
    pub proposed_set: LazyCell<Option<FileSet>, &'a ReadSet<'a>>,
}

impl BaselineDirectory<'_> {
    /// Adds the versions that precede the proposed schema. Returns `false` if the directory is one version.
    pub fn add_versions(&self, job: &mut Job) -> Result<bool> {
        let (context, directory) = (self.context, self.directory);
        let children = directory.tree.list(&directory.path)?;
        if children.iter().all(is_hidden_or_document) {
            let note = format!("`{}` contains no versions yet", directory.origin());
            job.notes.diagnostics.note(note);
            return Ok(true);
        }
        if self.is_old_side_of_proposed(&children)? {
            return Ok(false);
        }

        let proposes_source_file = matches!(&self.proposed, Some(file) if is_schema(&file.path));
        let series = if proposes_source_file {
            Series::below(context, directory, Intent::Versions)?
        } else {
            Series::in_directory(context, directory, Intent::Versions, |_| true)?
        };
        if !series.is_empty()
            && let Some(set) = &*self.proposed_set
            && self.add_as_sources_of(set, &series, job)?
        {
            return Ok(false);
        }
        let Some(history) = self.select(&series, &children)? else {
            if proposes_source_file
                && series.is_empty()
                && DeclaredTypes::scan(context, directory)?.has_copies
            {
                let message = "contains copies of a schema without version numbers";
                return Err(self.with_usable_help(naming_error(directory, message)));
            }
            return Ok(false);
        };
        history
            .ensure_ordered()
            .map_err(|error| self.with_usable_help(error))?;

        job.ordered_by = Some(directory.origin());
        // A deployment keeps all versions, because a registry can already have the proposed and later ones.
        let end = match self.position_in(history) {
            Some(index) if !context.inputs.is_deployment => index,
            _ => history.entries.len(),
        };
        self.ensure_no_sources_beside(&series, history, &history.entries[end.saturating_sub(1)])?;
        job.versions
            .extend(history.entries[..end].iter().map(plan_entry));
        job.notes
            .violations
            .extend(unread_versions(context, history, end));
        job.rivals
            .extend(self.unnumbered_sources(&series, history)?);

        let mut notes = notes_on_unnumbered(context, directory, &series, self.proposed.as_ref())?;
        if !proposes_source_file && !self.contains_proposed() {
            notes.extend(note_on_other_files(directory, slice::from_ref(history))?);
        }
        job.notes.diagnostics.extend(notes);
        Ok(true)
    }

    /// Finds sources of the proposed schema outside the `series`. This directory may then be an older checkout, whose
    /// releases are even older than its sources.
    ///
    /// A piped source has no name and cannot be scanned, so the types of its `history` stand for it.
    fn unnumbered_sources(&self, series: &[Series], history: &Series) -> Result<Option<Rival>> {
        let is_piped = self.context.inputs.proposed.contains(&Source::Stdin);
        if (self.proposed.is_none() && !is_piped) || self.contains_proposed() {
            return Ok(None);
        }

        let path = self.proposed.as_ref().map(|proposed| &proposed.path);
        let is_file = path.map_or_else(|| self.proposed_set.is_none(), |path| is_schema(path));
        let name = path.and_then(|path| path.file_name());
        let files = DirectoryFiles::split(self.directory, forms_of(series))?;
        let types = LazyCell::new(|| self.proposed_types());
        for file in &files.others {
            let place = self.directory.join(&file.name);
            let is_other_file = is_file && name.is_some_and(|name| !place.path.ends_with(name));
            if !is_schema(&place.path) || is_other_file || is_test_or_third_party(&file.name, "") {
                continue;
            }
            let declared = DeclaredTypes::scan(self.context, &place)?;
            if declared.overlaps(types.as_ref().map_err(Clone::clone)?)
                || (is_file && self.proposed.is_none() && history.overlaps(&declared))
            {
                let sources = if is_file { &place } else { self.directory };
                let mut rival = Rival::of_layout(Evidence::Weak, vec![PlannedVersion::at(sources)]);
                if !is_file {
                    let versions = files.in_versions.iter().map(|file| (&file.name).into());
                    rival.job.omitted.old = versions.collect();
                }
                return Ok(Some(rival));
            }
        }
        Ok(None)
    }

    fn proposed_types(&self) -> Result<DeclaredTypes> {
        match (&*self.proposed_set, &self.proposed) {
            (Some(set), _) => Ok(DeclaredTypes::of_protobuf(set.identifying_names())),
            (None, Some(proposed)) => DeclaredTypes::scan(self.context, proposed),
            (None, None) => Ok(DeclaredTypes::default()),
        }
    }

    /// Drops the hint to use `tree:DIR` from a [`naming_error`] if one version would then contain the other.
    fn with_usable_help(&self, error: InputError) -> InputError {
        let is_around = |outer: &TreePath| self.directory.location().starts_with(outer.location());
        if self.contains_proposed() || self.proposed.as_ref().is_some_and(is_around) {
            return error.help(NAMING_HELP);
        }
        error
    }

    /// Whether this directory is an older copy of the proposed directory, as in `check new --against old`.
    ///
    /// A name that occurs in both directories suggests so. The exception is a directory that has a history
    /// which the proposed one lacks: `v1.proto` and `v2.proto` are still the versions of a proposed
    /// `order.proto` if both directories also have a `common.proto`.
    fn is_old_side_of_proposed(&self, children: &[Child]) -> Result<bool> {
        let Some(proposed) = &self.proposed else {
            return Ok(false);
        };
        // Errors in the proposed source are reported when it is planned.
        let own_children = proposed.tree.list(&proposed.path).unwrap_or_default();
        let names: HashSet<_> = own_children.iter().map(|child| &child.name).collect();
        let (shared, others): (Vec<_>, Vec<_>) = children
            .iter()
            .filter(|child| !is_hidden_or_document(child))
            .partition(|child| names.contains(&child.name));
        if shared.is_empty() {
            return Ok(false);
        }

        // If the sources have the packages `v1/` and `v2/`, the release `v1` has them one level deeper.
        let is_release = |child: &&Child| {
            // A path that cannot be looked up is no evidence, and loading either directory reports it.
            let has_only_here = |name: &&String| {
                let inner = Path::new(&child.name).join(name);
                self.directory.join(&inner).is_dir() == Ok(true)
                    && proposed.join(&inner).exists() == Ok(false)
            };
            child.is_dir && names.iter().any(has_only_here)
        };
        let ignored = if shared.iter().any(is_release) {
            HashSet::default()
        } else if others.is_empty() {
            return Ok(true);
        } else {
            names.clone()
        };
        Ok(!self.has_history(self.directory, &ignored)?
            || self.has_history(proposed, &HashSet::default())?)
    }

    /// Whether `directory` has a history with an entry other than the `ignored` ones.
    fn has_history(&self, directory: &TreePath, ignored: &HashSet<&String>) -> Result<bool> {
        let series = Series::in_directory(self.context, directory, Intent::Discovered, |entry| {
            !ignored.contains(&entry.label)
        })?;
        Ok(series.iter().any(Series::is_related))
    }

    /// Returns whether this directory has earlier sources of the proposed `set`, although some entries are
    /// numbered. If so, adds the reading in which they are releases to `job`.
    ///
    /// With `v1/oven.proto` beside `probe/ping.proto`, taking `v1/` for a release would leave `probe/`
    /// unchecked. But a first release beside its imports looks the same, so only the set can tell them apart.
    fn add_as_sources_of(&self, set: &FileSet, series: &[Series], job: &mut Job) -> Result<bool> {
        let files = DirectoryFiles::split(self.directory, entries_of(series))?;
        let numbered = files_among(set, &files.in_versions);
        // A new `v3/oven.proto` continues `v2/oven.proto`, even if it imports `v1/common.proto`.
        let continued_by = |declarations: Vec<(FileId, &str)>| {
            let others = declarations
                .into_iter()
                .filter(|(file, _)| !numbered.contains(file));
            let types = DeclaredTypes::of_protobuf(others.map(|(_, name)| name).collect());
            series.iter().find(|series| series.overlaps(&types))
        };
        let pool = set.pool();
        let messages = pool.messages.iter().map(|each| (each.file, &*each.name));
        let services = pool.services.iter().map(|each| (each.file, &*each.name));

        // `v1/money.proto` and `v2/money.proto` look like releases, but can be two versions of a library. It
        // takes both signs to show that: the set imports one of them, and its own `shop/` is beside them.
        let is_source_tree = if has_releases_of(set, series) {
            !numbered.is_empty()
                && continued_by(messages.collect()).is_none()
                && self.has_unnumbered_source_of(set, series)?
        } else {
            !numbered.is_empty() || self.has_unnumbered_source_of(set, series)?
        };
        if !is_source_tree {
            return Ok(false);
        }
        self.ensure_no_version_of(set, series)?;

        // A new version can have only a service, and keep its messages in `v1/`.
        if let Some(history) = continued_by(services.collect()).filter(|series| series.is_history())
        {
            let latest = plan_entry(history.latest());
            job.rivals
                .push(Rival::of_layout(Evidence::Strong, vec![latest]));
        }
        Ok(true)
    }

    /// Whether a source outside the `series` identifies the `set`. If a change deletes or renames `v1/`,
    /// `probe/` still does, but an import does not.
    fn has_unnumbered_source_of(&self, set: &FileSet, series: &[Series]) -> Result<bool> {
        let types = DeclaredTypes::of_protobuf(set.identifying_names());
        for child in other_entries(self.directory, entries_of(series).map(|entry| &entry.place))? {
            let other = DeclaredTypes::scan(self.context, &self.directory.tree.at(child.path))?;
            let is_copy = series.iter().any(|series| series.overlaps(&other));
            if other.has_sources && other.overlaps(&types) && !is_copy {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Fails if one of the `series` has a saved set with a message that the proposed `set` has, and this
    /// directory's sources lack.
    ///
    /// A saved set is only known by its top files, so renaming a service can hide that it is an earlier
    /// version. But it could also be another API with the same library, so neither reading is safe.
    fn ensure_no_version_of(&self, set: &FileSet, series: &[Series]) -> Result<()> {
        // A set beside its sources, such as `v1/descriptor.pb` for a proxy, is no saved version.
        let entries = entries_of(series).filter(|entry| !entry.types.has_sources);
        let files = DirectoryFiles::split(self.directory, entries)?.in_versions;
        if files.is_empty() {
            return Ok(());
        }

        // A scan only finds top-level types.
        let sources = DeclaredTypes::scan(self.context, self.directory)?;
        let messages = set.pool().messages.iter();
        let top_level = messages.filter(|message| message.parent.is_none());
        let mut lacking: HashSet<_> = top_level.map(|message| &*message.name).collect();
        lacking.retain(|name| !sources.has_full_name(name));

        for place in files.iter().map(|file| self.directory.join(&file.name)) {
            if let Some(saved) = PlannedVersion::at(&place).read_set(self.context)
                && !lacking.is_disjoint(&HashSet::from_iter(saved.declared_names()))
            {
                let origin = self.directory.origin();
                let message = "contains both sources and saved sets of the proposed schema";
                let help = format!(
                    "name a saved set, such as `{}`, or the sources: `{}`",
                    CommandLine::argument(place.origin().operand()),
                    CommandLine::argument(format!("tree:{}", origin.argument()))
                );
                return Err(invalid(self.directory, message).help(help));
            }
        }
        Ok(())
    }

    /// Fails if a commit has sources of the proposed set beside its `history`. `baseline` is the entry
    /// that the check would compare with.
    ///
    /// `proto/shop_v1.pb` beside `proto/shop/` can be the release to compare with, or a stale copy for a proxy,
    /// which would hide a break in the sources. A directory on disk or in the index is left alone, because it
    /// can hold the sources that the set was built from.
    fn ensure_no_sources_beside(
        &self,
        series: &[Series],
        history: &Series,
        baseline: &VersionEntry,
    ) -> Result<()> {
        let origin = self.directory.origin();
        let (Origin::Commit { .. }, Some(set)) = (&origin, &*self.proposed_set) else {
            return Ok(());
        };

        // Releases of sources can have their imports beside them, so only an unnumbered top file counts. A saved
        // set needs no imports, so any file counts, even in a `v1/` that is not part of its history.
        let (versions, decisive_files) = if baseline.types.has_sources {
            (series, set.top_files())
        } else {
            (slice::from_ref(history), set.pool().file_ids().collect())
        };

        // A `v2.proto` is numbered, even if `v2.binpb` stands for that version.
        let files = DirectoryFiles::split(self.directory, forms_of(versions))?;
        let sources = files_among(set, &files.others);
        if !decisive_files.iter().any(|file| sources.contains(file)) {
            return Ok(());
        }

        let message = "contains both sources and numbered versions of the proposed schema";
        let version = self.source.with_path(baseline.place.path.clone());
        let help = format!(
            "to compare with the sources, put `tree:` before the baseline: `{}`; or name a version, such as `{}`",
            CommandLine::argument(format!("tree:{}", self.source)),
            CommandLine::argument(&version)
        );
        Err(invalid(self.directory, message).help(help))
    }

    /// Finds the series that the proposed schema belongs to or continues. Fails if there are several.
    fn select<'s>(&self, series: &'s [Series], children: &[Child]) -> Result<Option<&'s Series>> {
        let has_history = series.iter().any(Series::is_related);
        let (containing, others): (Vec<_>, Vec<_>) = series
            .iter()
            .partition(|series| self.position_in(series).is_some());

        if let Some(series) = containing.iter().find(|series| series.entries.len() > 1) {
            return Ok(Some(series));
        }
        if has_history {
            return self.select_by_types(others);
        }
        Ok(match (&containing[..], series) {
            // The proposed schema is the only entry of its series, so it is new. It must not be compared
            // with the directory that contains it.
            ([series, ..], _) => Some(series),
            ([], [only]) if is_first_version(only, children) => Some(only),
            _ => None,
        })
    }

    /// Finds the series that shares the most types with the proposed schema. Among equals, prefers one with
    /// several entries, and then one directly in this directory. Fails if that leaves a tie.
    fn select_by_types<'s>(&self, series: Vec<&'s Series>) -> Result<Option<&'s Series>> {
        let types = self.proposed_types()?;
        // If no series has the proposed types but an unnumbered file does, the directory is a single
        // version. If no file has them, all types were renamed, and a series is still chosen. For a
        // descriptor set, `add_as_sources_of` has already decided that. A proposed schema inside the directory
        // would match itself.
        if self.proposed_set.is_none()
            && !series.iter().any(|series| series.overlaps(&types))
            && !self.contains_proposed()
            && !types.names.is_empty()
            && DeclaredTypes::scan(self.context, self.directory)?.overlaps(&types)
        {
            return Ok(None);
        }

        let best = series.into_iter().max_set_by_key(|series| {
            let entries = series.entries.iter();
            let shared_types = entries.map(|entry| entry.types.count_shared(&types));
            let is_direct = series.directory == *self.directory;
            (shared_types.max(), series.entries.len() > 1, is_direct)
        });
        let [first, _, ..] = best[..] else {
            return Ok(best.first().copied());
        };

        let titles = wording::list(best.iter().map(|series| series.title()));
        let message = format!("contains several histories: {titles}");
        let versions = CommandLine::arguments(first.operands());
        let help = format!("list the versions of one: `{versions}`");
        Err(invalid(self.directory, message).help(help))
    }

    fn contains_proposed(&self) -> bool {
        self.proposed.as_ref().is_some_and(|proposed| {
            proposed.tree == self.directory.tree
                && proposed.location().starts_with(self.directory.location())
        })
    }

    /// Returns the index of the entry that is or contains the proposed schema.
    fn position_in(&self, series: &Series) -> Option<usize> {
        let is_in_tree = |proposed: &&TreePath| proposed.tree == self.directory.tree;
        let proposed = self.proposed.as_ref().filter(is_in_tree)?.locations();
        let directories = series.directory.locations();
        series.entries.iter().position(|entry| {
            iproduct!(entry.forms(), &proposed, &directories).any(|(form, proposed, directory)| {
                proposed.starts_with(directory.join(&form.label))
            })
        })
    }
}

/// Whether one of the `series` holds earlier versions of `set`.
fn has_releases_of(set: &FileSet, series: &[Series]) -> bool {
    // A release can predate the set's top files, so all of the set's messages count.
    let mut names = set.identifying_names();
    names.extend(set.declared_names());
    let types = DeclaredTypes::of_protobuf(names);

    // One tree of sources declares each name once, and contains no saved set.
    series.iter().any(|series| {
        let are_releases = declare_same_name(&series.entries) || !series.latest().types.has_sources;
        are_releases && series.overlaps(&types)
    })
}

/// Returns the files of `set` whose name is or ends with the path of one of the `files`. Import paths do not name
/// a release, so `v1/oven.proto` in the set suggests that `v1/` is none.
fn files_among(set: &FileSet, files: &[DirectoryFile]) -> HashSet<FileId> {
    let paths: HashSet<_> = files.iter().map(|file| &*file.name).collect();
    let is_among = |&id: &FileId| {
        let mut endings = trailing_paths(&set.pool()[id].name).take(MAX_PATH_COMPONENTS);
        endings.any(|ending| paths.contains(ending))
    };
    set.pool().file_ids().filter(is_among).collect()
}

/// Whether `series` is a history that has only its first version so far.
///
/// A file with a bare name, such as `v1.proto`, always is. `order-v1.proto` next to `user.proto` is not:
/// the two files are more likely parts of one schema. Neither is a name like `ch07` next to a directory.
fn is_first_version(series: &Series, children: &[Child]) -> bool {
    let [only] = &series.entries[..] else {
        return false;
    };
    let mut others = children
        .iter()
        .filter(|child| !only.place.path.starts_with(&child.path) && !is_hidden_or_document(child));
    (only.name.is_bare() && !only.is_dir)
        || !others.any(|child| is_schema(&child.path) || (child.is_dir && only.name.is_ordinal))
}
