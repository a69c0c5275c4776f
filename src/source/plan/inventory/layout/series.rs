//! Groups the entries of a directory into series, and decides which of them are histories.
//!
//! Entries with the same text before the version, such as `order-v1.proto` and `order-v2.proto`, form a
//! series. A series is a history if two of its entries declare the same full name, although less evidence
//! is enough if the user named the directory (see [`Intent`]).
//!
//! Packages that contain the version split a series. `shop.v1` in `v1/` and `shop.v2` in `v2/` are
//! separate APIs, and comparing them would report every type as removed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::declared;
use super::declared_types::DeclaredTypes;
use super::entry::{MANY_ENTRIES, VersionEntry, are_ordered};
use super::searches::{FruitlessSearches, Intent, SeriesSearch};
use super::version_name::VersionName;
use crate::lang::is_schema;
use crate::model::{InputError, Result, with_slashes};
use crate::shell::CommandLine;
use crate::source::arguments::{HistoryPattern, Inputs, Source, is_input_name};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::job::invalid;
use crate::source::plan::named_versions::exclusions_within;
use crate::vfs::{TreePath, is_file_of_type, walk_files};
use crate::{parallel, wording};

/// The help for a directory whose entries are not named like versions.
pub const NAMING_HELP: &str = "name versions like `1.proto`, `order-2024-03-01.proto` or `v4/`";

/// Entries of one directory that are named like versions of the same thing.
#[derive(Debug)]
pub struct Series {
    pub directory: TreePath,
    /// Oldest first, and never empty.
    pub entries: Vec<VersionEntry>,
    kind: SeriesKind,
}

#[derive(Debug, PartialEq, Eq)]
enum SeriesKind {
    History,
    /// A history whose names do not determine its order.
    Unordered(InputError),
    /// A single entry, or entries that have no type in common.
    Unrelated,
}

impl Series {
    /// Lists the series directly in a directory. Skips one if none of its entries `is_wanted`, and
    /// one that cannot be a history under `intent` (see [`is_worth_scanning`]).
    pub fn in_directory(
        context: &LoadContext<'_>,
        directory: &TreePath,
        intent: Intent,
        is_wanted: impl Fn(&VersionEntry) -> bool,
    ) -> Result<Vec<Self>> {
        let mut declared = declared::histories_in(context, directory)?;
        // With `{version}/*.avsc`, each file has its own history, but `--against DIR` still means whole versions.
        let is_whole = |entry: &VersionEntry| {
            entry
                .pattern
                .as_ref()
                .is_some_and(HistoryPattern::ends_with_version)
        };
        declared.retain(|entries| intent != Intent::Versions || entries.iter().all(is_whole));
        let versions = declared.iter().flatten();
        let taken: HashSet<_> = versions
            .filter_map(|entry| entry.label.split('/').next())
            .collect();

        let mut found = Vec::new();
        if intent != Intent::Discovered || !context.inputs.only_declared_histories {
            let mut entries = VersionEntry::list(context, directory)?;
            entries.retain(|entry| !taken.contains(&*entry.label));
            found = Self::guess(context, directory, entries, intent, &is_wanted)?;
        }
        for entries in declared {
            if entries.iter().any(&is_wanted) {
                found.extend(Self::declared(context, directory, entries, intent)?);
            }
        }
        Ok(found)
    }

    /// Returns the history of `entries` that one pattern declares, unless none of them has a schema.
    fn declared(
        context: &LoadContext<'_>,
        directory: &TreePath,
        entries: Vec<VersionEntry>,
        intent: Intent,
    ) -> Result<Option<Self>> {
        let included = without_excluded(context, entries, intent);
        let mut entries = merge_forms(VersionEntry::scan_all(context, included)?);
        // A file that cannot be read stays, so that loading reports it. Deleting a version can leave its directory.
        entries.retain(|entry| !entry.is_dir || entry.types.is_schema());
        Ok((!entries.is_empty()).then(|| Self {
            kind: order_of(&entries, directory),
            directory: directory.clone(),
            entries,
        }))
    }

    /// Groups the undeclared `entries` of a directory by their names and types.
    fn guess(
        context: &LoadContext<'_>,
        directory: &TreePath,
        entries: Vec<VersionEntry>,
        intent: Intent,
        is_wanted: impl Fn(&VersionEntry) -> bool,
    ) -> Result<Vec<Self>> {
        let mut by_prefix: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for entry in entries {
            let prefix = entry.name.prefix.clone();
            by_prefix.entry(prefix).or_default().push(entry);
        }

        let mut found = Vec::new();
        for (prefix, mut entries) in by_prefix {
            entries.retain(|entry| intent == Intent::Versions || !entry.is_chapter());
            if !entries.is_empty() && !entries.iter().any(&is_wanted) {
                continue;
            }
            let first = found.len();
            let by_package = split_by_package(merge_forms(scan(context, entries, intent)?));
            for entries in by_package.into_iter().flat_map(split_by_suffix) {
                found.push(Self {
                    kind: classify(&entries, directory, intent),
                    directory: directory.clone(),
                    entries,
                });
            }
            if !found[first..].iter().any(Self::is_related) {
                let fruitless = directory.fact(FruitlessSearches::default);
                fruitless.insert(prefix, SeriesSearch::new(context, intent));
            }
        }
        Ok(found)
    }

    /// Lists the series in a directory, and the histories in its subdirectories.
    pub fn below(
        context: &LoadContext<'_>,
        directory: &TreePath,
        intent: Intent,
    ) -> Result<Vec<Self>> {
        let mut found = Self::in_directory(context, directory, intent, |_| true)?;
        let histories = found.iter().filter(|series| series.is_history());
        let mut versions: HashSet<_> = histories
            .flat_map(|series| series.paths_from(Path::new("")))
            .collect();

        // Whatever is inside a version belongs to it.
        let TreePath { tree, path } = directory;
        let mut files =
            if context.inputs.input_type.is_some() || !context.inputs.histories.is_empty() {
                walk_files(tree, path, |_| true)?
            } else if intent == Intent::Versions || context.inputs.invocation.covers_branch {
                possible_versions(directory)?
            } else {
                let inputs = tree.files_below(path)?.into_iter();
                inputs.map(|file| file.name).collect()
            };
        files.extend(json_schemas::below(context, directory)?);
        let others = files
            .iter()
            .map(Path::new)
            .filter(|file| !is_within(file, &versions));
        let in_subdirectories = |parent: &Path| parent.file_name().map(|_| Intent::Discovered);
        for history in Self::around(context, directory, others, in_subdirectories) {
            let (parent, series) = history?;
            if !is_within(&parent, &versions) || series.pattern().is_some() {
                versions.extend(series.paths_from(&parent));
                found.push(series);
            }
        }
        Ok(found)
    }

    /// Lists the histories that may contain one of `files`, each with the path of its directory. Includes
    /// those without a clear order.
    ///
    /// Paths are relative to `root`. Directories without an `intent` are not searched, and each one that
    /// cannot be searched yields an error.
    pub fn around<'f>(
        context: &LoadContext<'_>,
        root: &TreePath,
        files: impl Iterator<Item = &'f Path>,
        intent: impl Fn(&Path) -> Option<Intent> + Sync,
    ) -> Vec<Result<(PathBuf, Self)>> {
        let mut parents: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let (mut declared, mut others) = (HashSet::default(), Vec::new());
        for file in files {
            match declared::history_directory(context, root, file) {
                Some(directory) => {
                    declared.extend(file.ancestors());
                    parents.entry(directory).or_default();
                }
                None => others.push(file),
            }
        }
        let numbered = numbered_ancestors(others.into_iter());
        for (path, name) in &numbered {
            if let Some(parent) = path.parent() {
                parents.entry(parent).or_default().push(&*name.prefix);
            }
        }
        let search = |(parent, prefixes): (&&Path, &Vec<&str>)| {
            let directory = root.join(parent);
            let fruitless = directory.fact(FruitlessSearches::default);
            let is_open = |intent| {
                declared.contains(parent)
                    || !fruitless.covers(prefixes, &SeriesSearch::new(context, intent))
            };
            let is_wanted = |entry: &VersionEntry| {
                let path = parent.join(&entry.label);
                match entry.pattern {
                    Some(_) => declared.contains(&*path),
                    None => numbered.contains_key(&*path),
                }
            };
            match intent(parent) {
                Some(intent) if is_open(intent) && directory.is_dir()? => {
                    Self::in_directory(context, &directory, intent, is_wanted)
                }
                _ => Ok(Vec::new()),
            }
        };
        let results = parallel::map(Vec::from_iter(&parents), MANY_ENTRIES, search);

        // If `7/0` and `7/1` are versions of an outer history, `7` holds none of its own.
        let mut claimed = HashSet::default();
        let mut histories = Vec::new();
        for (parent, found) in parents.into_keys().zip(results) {
            if claimed.contains(parent) && !declared.contains(parent) {
                continue;
            }
            histories.extend(found.as_ref().err().cloned().map(Err));
            for series in found.into_iter().flatten().filter(Self::is_related) {
                let versions = series.paths_from(parent);
                claimed.extend(versions.map(|path| path.with_file_name("")));
                histories.push(Ok((parent.to_owned(), series)));
            }
        }
        histories
    }

    /// Returns the paths of the entries, given the path of their directory.
    pub fn paths_from(&self, directory: &Path) -> impl Iterator<Item = PathBuf> {
        self.entries
            .iter()
            .map(|entry| directory.join(&entry.label))
    }

    /// Whether the entries are versions of one schema, and their order is clear.
    pub fn is_history(&self) -> bool {
        self.kind == SeriesKind::History
    }

    /// Whether the entries are versions of one schema, even if their order is unclear.
    pub fn is_related(&self) -> bool {
        self.kind != SeriesKind::Unrelated
    }

    /// Returns the pattern in `histories` that declares the entries, if one does.
    pub fn pattern(&self) -> Option<&HistoryPattern> {
        self.latest().pattern.as_ref()
    }

    /// Like [`Self::is_history`], but several entries can share a version, as when two branches each added a `002`.
    pub fn is_sequence(&self) -> bool {
        self.is_related() && are_ordered(self.entries.iter())
    }

    /// Returns the entries with a lower version than the one at `index`.
    pub fn before(&self, index: usize) -> &[VersionEntry] {
        let order = self.entries[index].name.order();
        &self.entries[..self
            .entries
            .partition_point(|entry| entry.name.order() < order)]
    }

    /// Returns the entries with a higher version than the one at `index`.
    pub fn after(&self, index: usize) -> &[VersionEntry] {
        let order = self.entries[index].name.order();
        &self.entries[self
            .entries
            .partition_point(|entry| entry.name.order() <= order)..]
    }

    pub fn latest(&self) -> &VersionEntry {
        &self.entries[self.entries.len() - 1]
    }

    /// Fails if this is a history without a clear order.
    pub fn ensure_ordered(&self) -> Result<()> {
        match &self.kind {
            SeriesKind::Unordered(error) => Err(error.clone()),
            SeriesKind::History | SeriesKind::Unrelated => Ok(()),
        }
    }

    /// Whether any entry declares one of `types`.
    pub fn overlaps(&self, types: &DeclaredTypes) -> bool {
        self.entries.iter().any(|entry| entry.types.overlaps(types))
    }

    /// Whether `roots` is empty, or some entry declares one of them.
    pub fn matches_roots(&self, roots: &[String]) -> bool {
        let mut entries = self.entries.iter();
        entries.any(|entry| entry.types.matches_roots(roots))
    }

    /// Returns a name for reports: `schemas/order-v*`.
    pub fn title(&self) -> String {
        let mut common = self.latest().label.clone();
        for entry in &self.entries {
            while !entry.label.starts_with(&common) {
                common.pop();
            }
        }
        // The histories of `{version}/*.avsc` only differ after the version.
        let inner = self
            .latest()
            .label
            .split_once('/')
            .filter(|_| self.pattern().is_some());
        let title = match inner {
            Some((_, inner)) => {
                format!("{}*/{inner}", common.split('/').next().unwrap_or_default())
            }
            None => common + "*",
        };
        self.directory.join(title).origin().path().to_owned()
    }

    /// Lists the entries for a suggested command.
    pub fn operands(&self) -> impl Iterator<Item = String> {
        self.entries
            .iter()
            .map(|entry| entry.place.origin().operand())
    }
}

/// Lists the files below a `directory` that can be versions. Its index has no YAML images, and in git only sources.
pub fn possible_versions(TreePath { tree, path }: &TreePath) -> Result<Vec<String>> {
    let may_be_version = |file: &Path| is_input_name(file) || is_file_of_type(file, ".yaml");
    let (Some(tracked), Some(_)) = (tree.track(path)?, tree.index(path)?.path_in_git) else {
        return walk_files(tree, path, may_be_version);
    };
    let listing = tracked.all_files()?;
    let others = listing.below(&tracked.path).map(Path::new);
    let others = others
        .filter(|file| may_be_version(file) && !is_schema(file))
        .filter_map(|file| Some(with_slashes(file.strip_prefix(&tracked.path).ok()?)));
    let sources = tree.files_below(path)?.into_iter().map(|file| file.name);
    Ok(sources.chain(others).collect())
}

/// Whether `source` is a directory that directly contains a history.
pub fn holds_histories(inputs: &Inputs, source: &Source) -> Result<bool> {
    let context = LoadContext::new(inputs)?;
    let Some(directory) = context.locate_version_directory(source)? else {
        return Ok(false);
    };
    let series = Series::in_directory(&context, &directory, Intent::Named, |_| true)?;
    Ok(series.iter().any(Series::is_history))
}

pub fn entries_of(series: &[Series]) -> impl Iterator<Item = &VersionEntry> {
    series.iter().flat_map(|series| &series.entries)
}

/// Like [`entries_of`], but includes the other forms of each version.
pub fn forms_of(series: &[Series]) -> impl Iterator<Item = &VersionEntry> {
    entries_of(series).flat_map(VersionEntry::forms)
}

/// Whether `path` is at or below one of the `directories`.
pub fn is_within(path: &Path, directories: &HashSet<PathBuf>) -> bool {
    path.ancestors().any(|outer| directories.contains(outer))
}

/// Returns those of `files` and their directories that have a version in their name.
fn numbered_ancestors<'f>(files: impl Iterator<Item = &'f Path>) -> HashMap<&'f Path, VersionName> {
    // This rules out most names without parsing them.
    let has_digit = |path: &&Path| {
        let name = path.file_name().unwrap_or_default();
        name.as_encoded_bytes().iter().any(u8::is_ascii_digit)
    };
    files
        .flat_map(Path::ancestors)
        .filter(has_digit)
        .dedup()
        .filter_map(|path| Some((path, VersionName::of_path(path)?)))
        .collect()
}

/// Expands minor versions such as `7/1`, and reads the types of each entry. Drops the entries that are
/// excluded or are no schemas.
fn scan(
    context: &LoadContext<'_>,
    listed: Vec<VersionEntry>,
    intent: Intent,
) -> Result<Vec<VersionEntry>> {
    let entries = without_excluded(context, VersionEntry::expand(listed)?, intent);
    if !is_worth_scanning(context, &entries, intent) {
        return Ok(Vec::new());
    }

    let scanned = VersionEntry::scan_all(context, entries)?;
    Ok(only_schemas(scanned, intent))
}

fn without_excluded(
    context: &LoadContext<'_>,
    mut entries: Vec<VersionEntry>,
    intent: Intent,
) -> Vec<VersionEntry> {
    let is_included = |entry: &VersionEntry| {
        // `history/v2/**` does not match the entry itself, but leaves no version to compare with.
        let is_emptied =
            intent == Intent::Versions && exclusions_within(context, &entry.place).is_some();
        !is_emptied && !entry.is_excluded(context.exclusions())
    };
    // A history that is excluded as a whole can still be a baseline.
    if entries.iter().any(is_included) {
        entries.retain(is_included);
    }
    entries
}

fn is_worth_scanning(context: &LoadContext<'_>, entries: &[VersionEntry], intent: Intent) -> bool {
    match intent {
        Intent::Versions => true,
        Intent::Named => entries.len() > 1,
        // Large repositories have hundreds of package directories such as `shop/v1/` and `shop/v2/`.
        // Their `package` statements rule them out, which is much cheaper than scanning their types.
        Intent::Discovered => {
            entries.len() > 1 && !entries.iter().all(|entry| entry.is_package_dir(context))
        }
    }
}

/// Drops the entries that are not schemas, such as sample data in `1.json`.
///
/// An unreadable `v3.desc` is kept if `v2.desc` is a schema. Otherwise, `v2.desc` would be mistaken for
/// the latest version. If the user asked for versions, so is any file with a bare name, and every entry if
/// none has types, so that loading reports what is wrong with them.
fn only_schemas(mut entries: Vec<VersionEntry>, intent: Intent) -> Vec<VersionEntry> {
    let expects_versions = intent == Intent::Versions;
    if expects_versions && entries.iter().all(|entry| entry.types.names.is_empty()) {
        return entries;
    }

    let compiled_formats: HashSet<_> = entries
        .iter()
        .filter(|entry| !entry.types.has_sources && !entry.types.names.is_empty())
        .map(|entry| entry.extension().to_owned())
        .collect();
    entries.retain(|entry| {
        entry.types.has_sources
            || compiled_formats.contains(entry.extension())
            || (expects_versions && !entry.is_dir && entry.name.is_bare())
    });
    entries
}

/// Merges the forms of one version, such as `v2.proto` and `v2.desc`, into one entry.
///
/// The form that represents the version is a source file if possible, then the one with the most types,
/// and then the one with the same extension as the preceding entry.
fn merge_forms(entries: Vec<VersionEntry>) -> Vec<VersionEntry> {
    let mut merged: Vec<VersionEntry> = Vec::new();
    let mut by_name: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for mut entry in entries {
        let same_name = by_name
            .entry((entry.name.order(), entry.name.suffix.clone()))
            .or_default();
        let is_form = |other: &VersionEntry| {
            // A damaged `v2.binpb.gz` beside `v2.proto` must not start a second series, which would end the history.
            let is_damaged = |form: &VersionEntry| !form.is_dir && !form.types.is_schema();
            other.extension() != entry.extension()
                && (other.types.overlaps(&entry.types) || is_damaged(other) || is_damaged(&entry))
        };
        let Some(&index) = same_name.iter().find(|&&index| is_form(&merged[index])) else {
            same_name.push(merged.len());
            merged.push(entry);
            continue;
        };

        let (earlier, rest) = merged.split_at_mut(index);
        let usual_extension = earlier.last().map(VersionEntry::extension);
        let rank = |form: &VersionEntry| {
            let is_usual = usual_extension == Some(form.extension());
            (form.types.has_sources, form.types.names.len(), is_usual)
        };
        let kept = &mut rest[0];
        if rank(&entry) > rank(kept) {
            std::mem::swap(kept, &mut entry);
        }
        kept.other_forms.append(&mut entry.other_forms);
        kept.other_forms.push(entry);
    }
    merged
}

/// Splits entries whose packages contain their version into separate series.
///
/// If `v1/` declares `shop.v1` and `v2/` replaces it with `shop.v2`, then `v2/` starts a new series. An
/// entry that still declares an earlier versioned package continues the series of that package instead, as
/// when `v2/` has both `shop.v1` and `shop.v2`.
fn split_by_package(entries: Vec<VersionEntry>) -> Vec<Vec<VersionEntry>> {
    let mut groups: Vec<Vec<VersionEntry>> = Vec::new();
    let mut seen_versioned_packages = HashSet::default();
    let mut group_by_package = HashMap::default();
    for entry in entries {
        let packages = entry
            .types
            .namespaces()
            .dedup()
            .map(str::to_owned)
            .collect_vec();
        let mut own_versioned_packages = packages.clone();
        own_versioned_packages.retain(|package| entry.shares_version_with(package));
        let previous = groups.last().and_then(|group| group.last());
        let fallback = match previous {
            Some(previous) if !entry.replaces_package_of(previous, &own_versioned_packages) => {
                groups.len() - 1
            }
            _ => groups.len(),
        };
        seen_versioned_packages.extend(own_versioned_packages);

        let continued = packages
            .iter()
            .filter(|package| seen_versioned_packages.contains(*package))
            .filter_map(|package| group_by_package.get(package))
            .max();
        let index = continued.copied().unwrap_or(fallback);
        group_by_package.extend(packages.into_iter().map(|package| (package, index)));
        add_to_group(&mut groups, index, entry);
    }
    groups
}

/// Separates `v1-order` from `v1-user`, and `v1.proto` from `v1.avsc`.
///
/// This only applies if two entries have the same version, and either different extensions or no type in
/// common, if one is named like `order-1.4_replayed`, or if `003_user` declares `User`, and its predecessor does not. Otherwise, the suffixes are taken for descriptions, as in
/// `1-initial` and `2-add-note`.
fn split_by_suffix(mut entries: Vec<VersionEntry>) -> Vec<Vec<VersionEntry>> {
    let differ = |(one, other): (&VersionEntry, &VersionEntry)| {
        one.extension() != other.extension()
            || !one.types.overlaps(&other.types)
            || one.name.is_guessed
            || other.name.is_guessed
    };
    let is_other_schema = |(old, new): (&VersionEntry, &VersionEntry)| {
        new.is_named_after_type() && !old.types.shares_simple_name(&new.types)
    };
    if !with_same_version(&entries).any(differ)
        && !entries.iter().tuple_windows().any(is_other_schema)
    {
        return vec![entries];
    }

    // `order-1.1` continues the history, and `order-1.1-hotfix` starts its own.
    entries.sort_by_cached_key(|entry| (entry.name.order(), entry.name.is_guessed));
    let mut groups: Vec<Vec<VersionEntry>> = Vec::new();
    let mut group_by_suffix = HashMap::default();
    let mut group_by_type = HashMap::default();
    for entry in entries {
        // Without a group for its suffix, an entry joins one that shares a type and lacks its version.
        let suffix = (entry.extension().to_owned(), entry.name.suffix.clone());
        let names = &*entry.types.names;
        let is_older = |last: &VersionEntry| last.name.order() < entry.name.order();
        let mut related = names.iter().filter_map(|name| group_by_type.get(name));
        let continued = group_by_suffix.get(&suffix).or_else(|| {
            related.find(|&&index: &&usize| groups[index].last().is_some_and(is_older))
        });
        let index = continued.copied().unwrap_or(groups.len());

        group_by_suffix.insert(suffix, index);
        group_by_type.extend(names.iter().map(|name| (name.clone(), index)));
        add_to_group(&mut groups, index, entry);
    }
    groups
}

/// Starts a new group if there is none at `index`.
fn add_to_group(groups: &mut Vec<Vec<VersionEntry>>, index: usize, entry: VersionEntry) {
    match groups.get_mut(index) {
        Some(group) => group.push(entry),
        None => groups.push(vec![entry]),
    }
}

/// Returns the pairs of neighboring entries that have the same version.
fn with_same_version(
    entries: &[VersionEntry],
) -> impl Iterator<Item = (&VersionEntry, &VersionEntry)> {
    entries
        .iter()
        .tuple_windows()
        .filter(|(one, other)| one.name.order() == other.name.order())
}

/// Whether two of the entries declare the same full name.
pub fn declare_same_name(entries: &[VersionEntry]) -> bool {
    let mut names = entries.iter().flat_map(|entry| &*entry.types.names);
    !names.all_unique()
}

/// Whether the entries are versions of one schema.
fn are_related(entries: &[VersionEntry], intent: Intent) -> bool {
    let is_evident = |entry: &VersionEntry| match intent {
        Intent::Discovered => false,
        Intent::Named => entry.name.is_bare() && !entry.has_version_in_type(),
        // Source files and directories could together make up one version, but each descriptor set or
        // registry response is complete in itself.
        Intent::Versions => entry.name.is_bare() || !(entry.is_dir || entry.types.has_sources),
    };
    // An invalid or anonymous schema has no names to share, so it gets the benefit of the doubt, unless
    // two other entries have names and share none. A discovered directory also needs bare names: an
    // invalid `part2.proto` is no evidence that `part1.proto` is its earlier version.
    let with_types = entries.iter().filter(|entry| !entry.types.names.is_empty());
    let are_bare = entries.iter().all(|entry| entry.name.is_bare());
    let may_share_name = (intent != Intent::Discovered || are_bare)
        && with_types.count() < 2
        && entries.iter().any(|entry| entry.types.is_unnamed);

    entries.len() > 1
        && (declare_same_name(entries) || may_share_name || entries.iter().all(is_evident))
}

fn classify(entries: &[VersionEntry], directory: &TreePath, intent: Intent) -> SeriesKind {
    if !are_related(entries, intent) {
        return SeriesKind::Unrelated;
    }
    order_of(entries, directory)
}

/// Classifies `entries` that are versions of one schema.
fn order_of(entries: &[VersionEntry], directory: &TreePath) -> SeriesKind {
    let message = match with_same_version(entries).next() {
        Some((one, other)) => format!(
            "several files for the same version: `{}` and `{}`",
            one.label, other.label
        ),
        None if are_ordered(entries.iter()) => return SeriesKind::History,
        None => format!(
            "the order of {} is ambiguous",
            wording::list(entries.iter().map(|entry| &entry.label))
        ),
    };
    SeriesKind::Unordered(naming_error(directory, message))
}

/// Returns an error about a directory whose entries are not named like versions.
pub fn naming_error(directory: &TreePath, message: impl Into<String>) -> InputError {
    let help = format!(
        "{NAMING_HELP}, or declare them with `histories`; if the directory is a single version, use `{}`",
        CommandLine::argument(format!("tree:{}", directory.origin().argument()))
    );
    invalid(directory, message).help(help)
}
