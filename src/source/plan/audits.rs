//! Turns the arguments of an audit into one job per history.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::directories::entries::{
    covered_histories, note_on_other_files, notes_on_unnumbered, other_entries, plan_entry,
};
use super::directories::version_changes::{VersionChange, VersionChanges};
use super::existing::BaselinePlanner;
use super::git::commits::CommitPlanner;
use super::inventory::Inventory;
use super::inventory::layout::{
    DeclaredTypes, Intent, Series, VersionEntry, VersionName, entries_of, in_version_order,
    is_hidden_or_document, is_named_like_version,
};
use super::job::{Against, ChangeScope, Job, PlannedVersion, VersionSource};
use super::{named_versions, saved_copies};
use crate::history::{HistoryGap, HistoryKind};
use crate::lang::is_schema;
use crate::model::{Diagnostic, Diagnostics, ErrorKind, InputError, OldNew, Result};
use crate::shell::CommandLine;
use crate::source::arguments::{Extent, LoadOptions, Source};
use crate::source::baseline::NamedCommits;
use crate::source::context::LoadContext;
use crate::vfs::{TrackedPath, TreeDiff, TreePath};
use crate::wording;

/// Plans one job per history in a directory, one for the commits of a single file, or otherwise one in
/// which the arguments are the versions. In the last case, further jobs cover the versions that those
/// arguments add to history directories.
pub(super) fn audit_jobs(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    diagnostics: &mut Diagnostics,
) -> Result<Vec<Job>> {
    let sources = &context.inputs.against;

    let directory = match &sources[..] {
        [only] => context.locate_version_directory(only)?,
        _ => globbed_directory(context, sources)?,
    };
    let jobs = match (directory, &sources[..]) {
        (Some(directory), _) => of_directory(context, &directory, options.roots, diagnostics)?,
        (None, [only]) => Vec::from_iter(of_tracked_file(context, only)?),
        (None, _) => Vec::new(),
    };
    if !jobs.is_empty() || context.inputs.share.histories.is_some() {
        return Ok(jobs);
    }

    let series = in_version_order(sources);
    let versions = Against::Named(series.as_deref().unwrap_or(sources).into());
    let mut job = BaselinePlanner::new(context, options, None).plan(&versions)?;
    if options.extent == Extent::Files {
        saved_copies::set_aside_in_each_step(context, &mut job)?;
    }
    let added = of_added_versions(context, &job, options)?;
    Ok([job].into_iter().chain(added).collect())
}

/// Returns the directory `h` if `sources` look like the shell's expansion of `h/*`, and `h` contains a
/// document such as `README.md`, or several histories that are not [one sequence](is_one_sequence). The
/// arguments are then not the versions of one schema, so the directory is audited instead.
fn globbed_directory(context: &LoadContext<'_>, sources: &[Source]) -> Result<Option<TreePath>> {
    let mut parents = sources.iter().map(|source| source.path()?.parent());
    let Ok(Some(parent)) = parents.all_equal_value() else {
        return Ok(None);
    };
    let directory = context.workspace().disk().at(".").join(parent);
    let mut children = directory.tree.list(&directory.path).unwrap_or_default();
    children.retain(|child| !child.name.starts_with('.'));
    if children.len() != sources.len() {
        return Ok(None);
    }

    let series = Series::in_directory(context, &directory, Intent::Versions, |_| true)?;
    let is_mixed = children.iter().any(is_hidden_or_document)
        || (series.iter().filter(|series| series.is_history()).count() > 1
            && !is_one_sequence(&series));
    Ok(is_mixed.then_some(directory))
}

/// Plans the histories in a directory. Fails if it has none, unless it has just a first version.
fn of_directory(
    context: &LoadContext<'_>,
    directory: &TreePath,
    roots: &[String],
    diagnostics: &mut Diagnostics,
) -> Result<Vec<Job>> {
    // All subjects must find the same histories, whichever files of them each has.
    let unshared = Arc::new(context.exclusions().without_share());
    let within = &named_versions::context_within(&context.for_version(Some(&unshared)), directory);
    let share = context.inputs.share.histories.as_ref();
    let mut histories = match share {
        Some(share) if !share.reports_rest => {
            let series = series_around(within, directory, &share.versions)?;
            covered_histories(within, directory, series, roots)?
        }
        _ => all_histories(context, within, directory, roots, diagnostics)?,
    };
    let is_alone = histories.len() == 1 && share.is_none_or(|share| share.reports_rest);
    if let Some(share) = share {
        let is_own = |entry: &VersionEntry| share.versions.contains(&entry.place.location());
        histories.retain(|history| history.entries.iter().any(is_own));
    }

    let plan = |history: &Series| {
        let mut job = Job::of(history.entries.iter().map(plan_entry).collect());
        named_versions::include(context, &mut job.versions);
        job.ordered_by = Some(history.directory.origin());
        job.provenance.kind = HistoryKind::Explicit;
        if !is_alone || history.directory != *directory {
            job.provenance.title = Some(history.title());
        }
        job
    };
    Ok(histories.iter().map(plan).collect())
}

/// Finds the histories in a directory, and notes what is in none. `within` is the context for that search.
fn all_histories(
    context: &LoadContext<'_>,
    within: &LoadContext<'_>,
    directory: &TreePath,
    roots: &[String],
    diagnostics: &mut Diagnostics,
) -> Result<Vec<Series>> {
    // Without an argument, nobody has said that the entries at the top are versions.
    if context.inputs.invocation.covers_branch {
        let series = Series::below(context, directory, Intent::Discovered)?;
        let histories = covered_histories(context, directory, series, roots)?;
        if histories.is_empty() {
            let help = "declare them with `histories` in protoward.toml, or name the versions, as in `protoward audit 'git:v*'`";
            let error = InputError::new(
                ErrorKind::NothingToCompare,
                &directory.origin(),
                "contains no history",
            );
            return Err(error.help(help));
        }
        return Ok(histories);
    }

    let series = Series::below(within, directory, Intent::Versions)?;
    if !series.iter().any(Series::is_history) {
        ensure_first_version(context, directory, &series)?;
    }

    let split = notes_on_split(&series)?;
    let histories = covered_histories(within, directory, series, roots)?;
    if !histories.is_empty() {
        let mut notes = notes_on_unnumbered(context, directory, &histories, None)?;
        notes.extend(split.into_iter().map(Diagnostic::suggestion));
        notes.extend(note_on_other_files(directory, &histories)?);
        diagnostics.extend(notes);
    }
    Ok(histories)
}

/// Finds the series in `directory` that have one of the absolute `versions`.
fn series_around(
    context: &LoadContext<'_>,
    directory: &TreePath,
    versions: &BTreeSet<PathBuf>,
) -> Result<Vec<Series>> {
    let top = directory.location();
    let paths = versions.iter().flat_map(|path| path.strip_prefix(&top));
    let intent = |parent: &Path| match parent.file_name() {
        Some(_) => Some(Intent::Discovered),
        None => Some(Intent::Versions),
    };
    let found = Series::around(context, directory, paths, intent).into_iter();
    found.map_ok(|(_, series)| series).collect()
}

/// Whether the names of all entries form one sequence: they have the same prefix, and no version occurs
/// twice. `v1/` to `v4/` do, even if a change of package splits them into two series.
fn is_one_sequence(series: &[Series]) -> bool {
    let names = || entries_of(series).map(|entry| &entry.name);
    let orders: BTreeSet<_> = names().map(VersionName::order).collect();
    names().map(|name| &name.prefix).all_equal() && orders.len() == names().count()
}

fn are_named_alike(one: &Series, other: &Series) -> bool {
    one.directory == other.directory && one.latest().name.prefix == other.latest().name.prefix
}

/// Returns a note for each sequence of versions that was split into several histories.
fn notes_on_split(series: &[Series]) -> Result<Vec<String>> {
    let mut notes = Vec::new();
    for alike in series.chunk_by(are_named_alike) {
        if alike.len() > 1 && alike.iter().any(Series::is_history) && is_one_sequence(alike) {
            notes.push(format!(
                "{} have different packages, and were not compared with each other; to compare \
                 them, run `{}`",
                wording::list(alike.iter().map(Series::title)),
                audit_command(alike)?
            ));
        }
    }
    Ok(notes)
}

/// Suggests an audit of several `series` in one directory. Uses `DIR/*` if the directory is
/// on disk and contains nothing else.
fn audit_command(series: &[Series]) -> Result<String> {
    let directory = &series[0].directory;
    let children = directory.tree.list(&directory.path)?;
    let visible = children.iter().filter(|child| !child.name.starts_with('.'));
    if visible.count() == entries_of(series).count() && !directory.origin().is_in_git() {
        let command = CommandLine::protoward(["audit", &directory.origin().operand()]);
        return Ok(format!("{command}/*"));
    }
    Ok(audit_of_entries(series).to_string())
}

fn audit_of_entries(series: &[Series]) -> CommandLine {
    CommandLine::protoward(["audit"]).with(series.iter().flat_map(Series::operands))
}

/// For a directory without a history, explains why there is nothing to audit. Succeeds only if the
/// directory holds the first version of a new history.
fn ensure_first_version(
    context: &LoadContext<'_>,
    directory: &TreePath,
    series: &[Series],
) -> Result<()> {
    series.iter().try_for_each(Series::ensure_ordered)?;
    let origin = directory.origin();
    let error = |message| InputError::new(ErrorKind::NothingToCompare, &origin, message);
    for alike in series.chunk_by(are_named_alike) {
        if entries_of(alike).count() > 1 {
            let message =
                "contains no history: its numbered entries declare different types or packages";
            let help = format!("to compare them anyway, run `{}`", audit_of_entries(alike));
            return Err(error(message).help(help));
        }
    }
    if is_first_version(context, directory, series)? {
        return Ok(());
    }

    let message = "contains no history: no two entries are numbered versions of one schema";
    let help = format!(
        "list the files, oldest first, as in `protoward audit OLD NEW`, or name the releases, as in `{}`",
        CommandLine::protoward(["audit", &origin.at_releases()])
    );
    Err(error(message).help(help))
}

/// Whether a numbered version is the only schema in a directory, so that its history has just begun.
fn is_first_version(
    context: &LoadContext<'_>,
    directory: &TreePath,
    series: &[Series],
) -> Result<bool> {
    let [only] = series else {
        let files = directory.tree.files_below(&directory.path)?;
        return Ok(matches!(&files[..], [file] if is_named_like_version(file.name.as_ref())));
    };
    for other in other_entries(directory, only.latest().forms().map(|form| &form.place))? {
        if DeclaredTypes::scan(context, &directory.tree.at(other.path))?.is_schema() {
            return Ok(false);
        }
    }
    // The `v1/` of the package `shop.v1` is edited in place, so its history is in git.
    Ok(!only.latest().is_package_dir(context))
}

/// Plans the commits that changed a source file or descriptor set, followed by its uncommitted edits, if any.
fn of_tracked_file(context: &LoadContext<'_>, source: &Source) -> Result<Option<Job>> {
    let disk = context.workspace().disk();
    let is_set = || PlannedVersion::of_source(context, source).is_set(context);
    let Some(path) = source.path().filter(|path| is_schema(path) || is_set()) else {
        return Ok(None);
    };
    let Some(tracked) = disk.track(path)? else {
        return Ok(None);
    };
    let commits = NamedCommits::changing(&tracked.repository, &paths_that_change(&tracked)?)?;
    let Some(latest) = commits.snapshots.last() else {
        return Ok(None);
    };

    let mut job = Job::default();
    job.provenance.gap = commits
        .incomplete
        .as_ref()
        .and_then(HistoryGap::of_shallow_clone);
    job.notes.diagnostics.extend(commits.incomplete);
    let source = Source::of_commit("HEAD".to_owned());
    CommitPlanner {
        roots: &[],
        context,
        source: &source,
        tracked: &tracked,
        is_checked_path: true,
        job: &mut job,
    }
    .add(&commits.snapshots)?;
    if tracked.diff_since(latest)?.differs(&tracked.path) {
        let place = disk.at(path);
        job.versions
            .push(PlannedVersion::at(&place).or_json_schemas(context, &place));
    }
    named_versions::include(context, &mut job.versions);
    Ok(Some(job))
}

/// Returns the paths in git that determine the contents of `file`. That is `file` itself or, if it is
/// reached through symlinks, its target and the symlinks in its path.
fn paths_that_change(file: &TrackedPath) -> Result<Vec<PathBuf>> {
    let Some(target) = file.symlink_target()? else {
        return Ok(vec![file.path.clone()]);
    };
    let top = file.top();
    let mut paths = vec![target];
    for path in file.path.ancestors() {
        if top.tree.is_symlink(&top.path.join(path))? {
            paths.push(path.to_owned());
        }
    }
    Ok(paths)
}

/// Plans the versions that the `releases` add to history directories, each as it was first released.
///
/// If one release adds `h/v2.proto` and the next adds `h/v3.proto`, a single job compares `v1`, `v2` and
/// `v3`.
fn of_added_versions(
    context: &LoadContext<'_>,
    releases: &Job,
    options: LoadOptions<'_>,
) -> Result<Vec<Job>> {
    let sources = releases.versions.iter().map(|release| &release.source);
    let directories = sources.filter_map(VersionSource::directory).cloned();

    let mut jobs: Vec<Job> = Vec::new();
    // Maps the path of each job's latest version to the index of the job.
    let mut job_by_latest = BTreeMap::new();
    for (old, new) in directories.tuple_windows() {
        let top = new.location();
        let scope = ChangeScope::from(TreeDiff::of_names(OldNew { old, new })?);
        let inventory = Inventory::of_histories(context, scope, Intent::Discovered)?;
        for added in VersionChanges::new(context, &inventory).list()? {
            let earlier = added.history.before(added.index);
            let (Some(previous), VersionChange::Added) = (earlier.last(), &added.change) else {
                continue;
            };
            if !added.history.matches_roots(options.roots) {
                continue;
            }

            let location = previous.place.location();
            let path = location.strip_prefix(&top).ok();
            let known = path.and_then(|path| job_by_latest.remove(path));
            let index = known.unwrap_or_else(|| {
                let count = if options.is_transitive() {
                    earlier.len()
                } else {
                    1
                };
                let mut job = Job::of(earlier.iter().tail(count).map(plan_entry).collect());
                job.provenance.title = Some(added.history.title());
                jobs.push(job);
                jobs.len() - 1
            });
            jobs[index].versions.push(plan_entry(added.entry()));
            job_by_latest.insert(added.path, index);
        }
    }
    Ok(jobs)
}
