//! Helpers for the entries of a history directory, shared by checks and audits.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use crate::lang::is_schema;
use crate::model::rules::not_compared;
use crate::model::{
    Cause, Diagnostic, FileViolation, Result, Version, is_test_or_third_party, with_slashes,
};
use crate::source::arguments::{Inputs, LoadOptions, Source, is_input_name};
use crate::source::context::LoadContext;
use crate::source::plan::inventory::layout::{
    DeclaredTypes, Intent, Series, VersionEntry, entries_of, forms_of, is_hidden_or_document,
    is_packed, is_within,
};
use crate::source::plan::job::PlannedVersion;
use crate::source::plan::named_versions::{context_within, is_wholly_excluded};
use crate::vfs::{Child, DirectoryFile, TreePath, walk_files};
use crate::wording;

/// Plans an entry as a version. If its version is not a single number, it is identified by its label, such
/// as `7/1`.
pub fn plan_entry(entry: &VersionEntry) -> PlannedVersion {
    let mut planned = PlannedVersion::at(&entry.place);
    if entry.is_dir && entry.types.has_json_schemas() {
        planned = PlannedVersion::directory(&entry.place);
    }
    planned.is_history_directory = entry.is_dir;
    let version = Arc::make_mut(&mut planned.version);
    version.number = entry.number();
    version.entry = version.number.is_none().then(|| entry.label.clone());
    planned
}

/// Groups the sorted `entries` that share a version.
pub fn by_version(entries: &[VersionEntry]) -> impl DoubleEndedIterator<Item = &[VersionEntry]> {
    entries.chunk_by(|one, other| one.name.order() == other.name.order())
}

/// Returns those of the `later` entries that the strategy compares a version with.
pub fn compared_later<'e>(
    options: LoadOptions<'_>,
    later: &'e [VersionEntry],
) -> &'e [VersionEntry] {
    if options.is_transitive() {
        later
    } else {
        by_version(later).next().unwrap_or_default()
    }
}

/// Reports the entries that are named like versions of `history`, but cannot be read, such as `v2.binpb.gz`. An
/// older version would be taken for the latest. `end` is the index of the proposed entry, or the number of entries.
pub fn unread_versions(
    context: &LoadContext<'_>,
    history: &Series,
    end: usize,
) -> Vec<FileViolation> {
    let TreePath { tree, path } = &history.directory;
    let orders = history.entries.iter().map(|entry| entry.name.order());
    let orders = orders.collect_vec();

    let mut violations = Vec::new();
    // The directory was listed before, to find `history`.
    for child in tree.list(path).unwrap_or_default() {
        let Some(entry) = VersionEntry::if_packed(&history.directory, child) else {
            continue;
        };
        let Err(index) = orders.binary_search(&entry.name.order()) else {
            continue;
        };
        // A readable entry belongs to another series.
        let has_types = |types: DeclaredTypes| !types.names.is_empty();
        if index > end
            || entry.name.prefix != history.latest().name.prefix
            || entry.is_excluded(context.exclusions())
            || (entry.is_dir && !may_be_failed_export(&entry.place))
            || DeclaredTypes::scan(context, &entry.place).is_ok_and(has_types)
        {
            continue;
        }

        let origin = entry.place.origin();
        let message = format!("`{origin}` is named like a saved version, but cannot be read");
        let help =
            "replace it with sources or a descriptor set, or `exclude` it if it is no version";
        let violation = not_compared::change(Cause::InvalidBaseline, origin.path(), message, help);
        // Only a transitive strategy needs a version before the latest.
        let older = (index < end).then(|| Arc::new(Version::new(origin.clone(), None)));
        violations.push(violation.in_file(&origin).against(older));
    }
    violations
}

/// Whether a `directory` without schemas is empty or has a packed file, unlike one with release notes.
fn may_be_failed_export(TreePath { tree, path }: &TreePath) -> bool {
    tree.list(path).is_ok_and(|children| children.is_empty())
        || walk_files(tree, path, is_packed).is_ok_and(|files| !files.is_empty())
}

/// Whether an entry is excluded, by its path or by all of its packages, or is in a test or vendor directory
/// below the `checked` path, and not declared.
pub fn is_exempt(context: &LoadContext<'_>, entry: &VersionEntry, checked: &TreePath) -> bool {
    let TreePath { tree, path } = &entry.place;
    let below = |top: &Path| tree.path_below(top, path).map(|path| with_slashes(&path));
    let inside = below(&tree.absolute(&checked.path)).unwrap_or_default();

    let exclusions = context.exclusions();
    let is_declared = entry.pattern.is_some()
        || (context.inputs.json_schemas.is_some() && entry.types.has_json_schemas());
    let is_exempt = |namespace| {
        exclusions.excludes_namespace(namespace)
            || (!is_declared && is_test_or_third_party(&inside, namespace))
    };
    let mut namespaces = entry.types.namespaces().pad_using(1, |_| "");
    entry.is_excluded(exclusions)
        || exclusions.excludes_relative_path(&inside)
        || namespaces.all(is_exempt)
}

/// Returns a note for each entry such as `latest.proto`, which declares the types of a history in
/// `directory` but is none of its versions. The `proposed` schema needs none.
pub fn notes_on_unnumbered(
    context: &LoadContext<'_>,
    directory: &TreePath,
    histories: &[Series],
    proposed: Option<&TreePath>,
) -> Result<Vec<Diagnostic>> {
    let mut direct = Vec::from_iter(histories);
    direct.retain(|history| history.directory == *directory);
    if direct.is_empty() {
        return Ok(Vec::new());
    }

    let known = forms_of(histories).map(|form| &form.place).chain(proposed);
    let mut notes = Vec::new();
    for child in other_entries(directory, known)? {
        let place = directory.tree.at(&child.path);
        let types = DeclaredTypes::scan(context, &place)?;
        // A subdirectory with copies of a type is not one version, so the suggested command would not fit.
        if !types.has_copies && direct.iter().any(|history| history.overlaps(&types)) {
            let [schema, history] = [&place, directory].map(|place| place.origin().operand());
            let command = context
                .inputs
                .suggest(&["check", &schema, "--against", &history]);
            notes.push(Diagnostic::suggestion(format!(
                "`{}` is not a version of the history beside it: run `{command}`",
                child.name
            )));
        }
    }
    Ok(notes)
}

/// Lists the entries of `directory` that may be schemas, except for test and vendor directories, and
/// entries that are, contain or link to a `known` path.
pub fn other_entries<'p>(
    directory: &TreePath,
    known: impl Iterator<Item = &'p TreePath>,
) -> Result<Vec<Child>> {
    let known = known.map(TreePath::location).collect_vec();
    let known: HashSet<&Path> = known.iter().flat_map(|path| path.ancestors()).collect();
    let is_known = |child: &Child| {
        let locations = directory.tree.at(&child.path).locations();
        locations.iter().any(|location| known.contains(&**location))
    };

    let mut children = directory.tree.list(&directory.path)?;
    children.retain(|child| {
        (child.is_dir || is_input_name(&child.path))
            && !is_hidden_or_document(child)
            && !is_test_or_third_party(&format!("{}/", child.name), "")
            && !is_known(child)
    });
    Ok(children)
}

/// Returns a note that lists the schemas in `directory` which belong to none of the `histories`.
pub fn note_on_other_files(
    directory: &TreePath,
    histories: &[Series],
) -> Result<Option<Diagnostic>> {
    let mut others = DirectoryFiles::split(directory, entries_of(histories))?.others;
    others.retain(|file| is_schema(file.name.as_ref()));

    let list = wording::list(others.iter().map(|file| &file.name));
    let note = format!("not part of a history, and not checked: {list}");
    Ok((!others.is_empty()).then(|| Diagnostic::note(note)))
}

/// The inputs below a directory that has versions.
pub struct DirectoryFiles {
    /// Includes the files that a symlink such as `latest` repeats.
    pub in_versions: Vec<DirectoryFile>,
    pub others: Vec<DirectoryFile>,
}

impl DirectoryFiles {
    pub fn split<'e>(
        directory: &TreePath,
        versions: impl Iterator<Item = &'e VersionEntry>,
    ) -> Result<Self> {
        let versions = versions.map(|entry| entry.place.location()).collect();
        let is_in_version = |path: &PathBuf| is_within(path, &versions);
        let files = directory.tree.files_below(&directory.path)?.into_iter();
        let (in_versions, others) = files.partition(|file| {
            let place = directory.join(&file.name);
            is_in_version(&place.location()) || place.locations().iter().any(is_in_version)
        });
        Ok(Self {
            in_versions,
            others,
        })
    }
}

/// Selects the histories that a check or an audit of `directory` covers: those that declare one of the
/// `roots`, except for [exempt](is_exempt) ones in subdirectories. Fails if a history directly in `directory`
/// has no clear order.
pub fn covered_histories(
    context: &LoadContext<'_>,
    directory: &TreePath,
    mut series: Vec<Series>,
    roots: &[String],
) -> Result<Vec<Series>> {
    let is_direct = |series: &Series| series.directory == *directory;
    let mut direct = series.iter().filter(|series| is_direct(series));
    direct.try_for_each(Series::ensure_ordered)?;
    series.retain(|series| {
        series.is_history()
            && (is_direct(series) || !is_exempt(context, series.latest(), directory))
    });

    // If no history declares a root, all are kept, so that loading reports the missing root.
    if series.iter().any(|series| series.matches_roots(roots)) {
        series.retain(|series| series.matches_roots(roots));
    }
    Ok(series)
}

/// Whether `source` is a directory with histories that is wholly excluded, or is itself the baseline.
///
/// Any other history may be among the sources. There, `against = "git:v*"` asks for the changes since a
/// release, and not for the breaks that the release already had. An excluded `third_party/` or `testdata/`
/// does not count either, because a script that checks each directory in turn names it too.
pub fn is_saved_history(inputs: &Inputs, source: &Source) -> Result<bool> {
    let context = LoadContext::new(inputs)?;
    let Some(directory) = context.locate_version_directory(source)? else {
        return Ok(false);
    };
    let mut baselines = inputs.against.iter().filter_map(Source::path);
    let is_baseline = baselines.any(|path| directory.tree.location(path) == directory.location());
    let is_foreign = is_test_or_third_party(&format!("{}/", Child::name_of(&directory.path)), "");
    if !is_baseline && (is_foreign || !is_wholly_excluded(&context, source)) {
        return Ok(false);
    }

    let within = context_within(&context, &directory);
    let series = Series::below(&within, &directory, Intent::Named)?;
    let histories = covered_histories(&within, &directory, series, &[]);
    // A history without a clear order counts, so that planning reports its error.
    Ok(histories.map_or(true, |histories| !histories.is_empty()))
}
