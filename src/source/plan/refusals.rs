//! Refuses checks that look right, but would pass every pull request.
//!
//! Such a check compares a schema with itself or with nothing, and nobody reads the log of a green job. Each
//! error suggests a baseline that works, but none is chosen for the user. `--against HEAD` and
//! `check X --against X` say what they do, so they are valid. Changelogs and audits are never refused.

use std::path::Path;
use std::sync::Arc;

use itertools::{Itertools, chain};

use crate::model::{ErrorKind, InputError, Result};
use crate::source::arguments::{Inputs, LoadOptions, NameResolver, Source};
use crate::vfs::{Repository, Revision, TrackedPath, absolute_path, is_commit_id, shell_quote};

/// Judges the sources as the user wrote them, before `--staged` replaces paths with the index. `series` has
/// the baselines in version order, if they are a numbered glob.
pub(super) fn ensure_can_fail(
    inputs: &Inputs,
    options: LoadOptions<'_>,
    series: Option<&[Source]>,
) -> Result<()> {
    let Some((latest, earlier)) = series.unwrap_or(&inputs.against).split_last() else {
        return inputs.proposed.iter().try_for_each(reject_merge_base);
    };
    if inputs.environment.is_ci() {
        for baseline in &inputs.against {
            reject_empty_revision(inputs, baseline)?;
        }
    }

    // A transitive strategy also compares the earlier versions, and a registry can already have the
    // proposed one.
    if options.is_transitive() || inputs.is_deployment {
        return Ok(());
    }
    let is_dropped_from_series = series.is_some() && inputs.proposed.contains(latest);
    if !earlier.is_empty() && !is_dropped_from_series {
        reject_checked_path(inputs, earlier, latest)?;
    }
    reject_range_to_head(inputs, latest)
}

/// Fails for `check git:main...HEAD`, whose default baseline is that same merge base.
fn reject_merge_base(proposed: &Source) -> Result<()> {
    let Some(revision @ Revision::MergeBase(_, end)) = proposed.revision() else {
        return Ok(());
    };
    let message = format!("`{revision}` is a merge base, so it would be compared with itself");
    let baseline = shell_quote(&format!("git:{revision}"));
    let help = if is_head(end) {
        format!("make it the baseline instead: `--against {baseline}`")
    } else {
        format!("check `git:{end}` instead, with `--against {baseline}`")
    };
    Err(refusal(proposed, message).help(help))
}

/// Fails for `git:$BASE` or `$BASE...HEAD` with an empty variable. `...main` is a real baseline.
fn reject_empty_revision(inputs: &Inputs, baseline: &Source) -> Result<()> {
    let is_empty = match baseline.revision() {
        Some(Revision::Index) => true,
        Some(Revision::MergeBase(start, end) | Revision::Range(start, end)) => {
            (start.is_empty() && may_be_head(inputs, end)?) || (is_head(start) && end.is_empty())
        }
        _ => false,
    };
    if !is_empty {
        return Ok(());
    }
    let message = format!(
        "`{baseline}` lacks a revision (is a variable empty?), so the checkout would be compared with itself"
    );
    let argument = argument_at_merge_base(inputs, baseline, "HEAD")?;
    let help = format!("for a pull request, use `--against {argument}`");
    Err(refusal(baseline, message).help(help))
}

/// Fails for `--against main..HEAD`. A range such as `v1.0..main` ends at a real baseline.
fn reject_range_to_head(inputs: &Inputs, latest: &Source) -> Result<()> {
    if let Some(range @ Revision::Range(start, end)) = latest.revision()
        && may_be_head(inputs, end)?
    {
        let message = format!(
            "only the last commit of `{range}` would be the baseline, so a break within that range would pass"
        );
        let argument = argument_at_merge_base(inputs, latest, start)?;
        let help = format!(
            "use `--against {argument}`, or a transitive strategy such as `--strategy FULL_TRANSITIVE`"
        );
        return Err(refusal(latest, message).help(help));
    }
    Ok(())
}

/// Fails for `check a.avsc --against *.avsc`, and for `check --against git:main proto` if a subject checks
/// `proto`.
fn reject_checked_path(inputs: &Inputs, earlier: &[Source], latest: &Source) -> Result<()> {
    let location = |source: &Source| absolute_path(source.path()?);
    let mut checked = inputs.proposed.iter().filter_map(location);
    if !checked.any(|path| Some(path) == location(latest)) {
        return Ok(());
    }

    // In `--against git:main api events`, both paths were meant to be checked.
    let revision = earlier.iter().rposition(|source| source.path().is_none());
    let (baselines, paths) = earlier.split_at(revision.map_or(earlier.len(), |index| index + 1));
    let words = chain!(
        ["check".to_owned()],
        chain!(paths, [latest]).map(Source::to_string),
        ["--against".to_owned()],
        baselines.iter().map(Source::to_string)
    );
    let command = inputs.suggest(&words.collect_vec());
    let help = format!("remove it from the baselines, as in `{command}`");
    let message = format!("`{latest}` is the last baseline, so it would be compared with itself");
    Err(refusal(latest, message).help(help))
}

/// Returns the error for schemas that a CI job builds or copies, and then compares with their path in git.
pub(super) fn untracked_error(inputs: &Inputs, checked: &TrackedPath) -> Result<InputError> {
    let revision = match inputs.against.last().and_then(Source::revision) {
        Some(named) if !is_head(&named.to_string()) => named.clone(),
        _ => checked.repository.merge_base_with_target()?,
    };
    let origin = checked.repository.origin_on_disk(&checked.path);
    let message = format!(
        "git does not track the schemas in `{origin}`, so they would be new in every build"
    );
    let help = format!(
        "compare them with their sources (`--against {}`) or a saved version (`--against OLD`), or \
         `git add` and commit them",
        shell_quote(&format!("git:{revision}:SOURCES"))
    );
    Ok(InputError::new(ErrorKind::NothingToCompare, &origin, message).help(help))
}

fn is_head(name: &str) -> bool {
    matches!(name, "" | "HEAD" | "@")
}

/// Whether `name` is `HEAD` or a commit ID. IDs are not compared, because GitHub checks out a merge commit
/// instead of the pull request's `$HEAD_SHA`. A tag such as `20240301` only looks like an ID.
fn may_be_head(inputs: &Inputs, name: &str) -> Result<bool> {
    if is_commit_id(name) {
        let repository = repository(inputs)?;
        return Ok(!repository.is_tag(name)? && !repository.is_branch(name)?);
    }
    Ok(is_head(name))
}

/// Spells `baseline` with the revision `START...`. If `start` is `HEAD`, the target branch takes its place.
fn argument_at_merge_base(inputs: &Inputs, baseline: &Source, start: &str) -> Result<String> {
    let merge_base = if is_head(start) {
        repository(inputs)?.merge_base_with_target()?
    } else {
        Revision::MergeBase(start.to_owned(), String::new())
    };
    let mut source = baseline.clone();
    if let Source::Git { revision, .. } = &mut source {
        *revision = merge_base;
    }
    Ok(shell_quote(&source.to_string()))
}

/// Returns the repository of the checked paths, or else that of the working directory.
fn repository(inputs: &Inputs) -> Result<Arc<Repository>> {
    match NameResolver::new(inputs, &inputs.proposed).repository()? {
        Some(repository) => Ok(repository),
        None => inputs.workspace().repositories().open(Path::new(".")),
    }
}

fn refusal(source: &Source, message: String) -> InputError {
    InputError::new(ErrorKind::Usage, &source.origin(), message)
}
