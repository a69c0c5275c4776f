//! Finds the versions that the `histories` setting declares.
//!
//! Nothing is guessed about these: their order comes from the pattern, and they are versions of each other whatever
//! types they declare.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::entry::{VersionEntry, is_hidden_or_document};
use super::version_name::VersionName;
use crate::model::{Diagnostics, ErrorKind, InputError, Result, with_slashes};
use crate::source::arguments::{HistoryPattern, PatternMatch};
use crate::source::context::LoadContext;
use crate::vfs::{Child, TreePath};

/// Returns the first pattern that declares `place` or a directory around it as a version. The paths of the match are
/// relative to the settings.
pub fn declaration_of<'c>(
    context: &LoadContext<'c>,
    place: &TreePath,
) -> Option<(&'c HistoryPattern, PatternMatch)> {
    let patterns = &context.inputs.histories;
    let path = from_settings(context, place).filter(|_| !patterns.is_empty())?;
    patterns.iter().find_map(|pattern| {
        let found = pattern.matches(&path)?;
        let is_whole = path == found.directory.join(&found.entry);
        let has_wrong_kind = is_whole
            && place.exists().is_ok_and(|exists| exists)
            && place
                .is_dir()
                .is_ok_and(|is_dir| is_dir != pattern.is_for_directories());
        (!has_wrong_kind).then_some((pattern, found))
    })
}

/// Returns the directory with the history of a declared `file`. Both are relative to `root`.
pub(super) fn history_directory<'f>(
    context: &LoadContext<'_>,
    root: &TreePath,
    file: &'f Path,
) -> Option<&'f Path> {
    if context.inputs.histories.is_empty() {
        return None;
    }
    let place = root.join(file);
    let (_, found) = declaration_of(context, &place)?;
    let depth = from_settings(context, &place)?.iter().count() - found.directory.iter().count();
    file.ancestors().nth(depth)
}

/// Lists the declared histories whose versions have their number directly in `directory`, each oldest first.
pub(super) fn histories_in(
    context: &LoadContext<'_>,
    directory: &TreePath,
) -> Result<Vec<Vec<VersionEntry>>> {
    let mut histories: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (index, pattern) in context.inputs.histories.iter().enumerate() {
        let Some(path) = from_settings(context, directory) else {
            break;
        };
        if !pattern.has_versions_in(&path) {
            continue;
        }
        let mut matches = Vec::new();
        walk(pattern, directory, &path, &mut |child, found| {
            matches.push((child, found));
            false
        })?;
        for (child, found) in matches {
            let first = declaration_of(context, &directory.tree.at(&child.path));
            if first.is_some_and(|(first, _)| std::ptr::eq(first, pattern)) {
                let history = histories.entry((found.history.clone(), index)).or_default();
                history.push(entry(directory, child, pattern, found));
            }
        }
    }

    let mut histories: Vec<_> = histories.into_values().collect();
    for entries in &mut histories {
        entries.sort_by_cached_key(|entry| entry.name.order());
    }
    Ok(histories)
}

/// Fails for a pattern that matches nothing in any of the `projects`, which are the states of the directory with the
/// settings. Such a pattern is a typo, which would leave the versions to the guesses. The working tree comes first. A
/// pattern that only matches in git gets a note, because it fails once the deletion is merged.
pub fn ensure_patterns_match(
    context: &LoadContext<'_>,
    projects: &[TreePath],
    diagnostics: &mut Diagnostics,
) -> Result<()> {
    'patterns: for pattern in &context.inputs.histories {
        for (index, project) in projects.iter().enumerate() {
            if project.is_dir()? && walk(pattern, project, Path::new(""), &mut |_, _| true)? {
                if index > 0 && project.tree.snapshot().is_some() {
                    diagnostics.note(format!("the pattern `{pattern}` in `histories` matches nothing in the working tree: if its history is gone, delete it"));
                }
                continue 'patterns;
            }
        }
        let kind = if pattern.is_for_directories() {
            "directory"
        } else {
            "file"
        };
        let message = format!("the pattern `{pattern}` in `histories` matches no {kind}");
        let origin = match &pattern.location {
            Some(location) => location.file.clone(),
            None => Path::new(".").into(),
        };
        let help = "correct or delete it; it is relative to the settings, and ends with `/` if each version is a directory";
        return Err(InputError {
            location: pattern.location.clone(),
            ..InputError::new(ErrorKind::Config, &origin, message).help(help)
        });
    }
    Ok(())
}

/// Visits the versions below `directory`, which is at `path` relative to the settings, until `is_done` returns `true`.
/// Returns whether it did.
fn walk(
    pattern: &HistoryPattern,
    directory: &TreePath,
    path: &Path,
    is_done: &mut impl FnMut(Child, PatternMatch) -> bool,
) -> Result<bool> {
    for child in directory.tree.list(&directory.path)? {
        let path = path.join(&child.name);
        if !pattern.may_lead_to_version(&path) {
            continue;
        }
        let has_ended = match pattern.matches(&path) {
            Some(found) => {
                child.is_dir == pattern.is_for_directories()
                    && !is_hidden_or_document(&child)
                    && is_done(child, found)
            }
            None => child.is_dir && walk(pattern, &directory.tree.at(child.path), &path, is_done)?,
        };
        if has_ended {
            return Ok(true);
        }
    }
    Ok(false)
}

fn entry(
    directory: &TreePath,
    child: Child,
    pattern: &HistoryPattern,
    found: PatternMatch,
) -> VersionEntry {
    let name = VersionName {
        prefix: found.history,
        version: found.numbers,
        suffix: found.prerelease,
        is_ordinal: false,
        is_guessed: false,
    };
    VersionEntry {
        label: with_slashes(&found.entry),
        pattern: Some(pattern.clone()),
        ..VersionEntry::new(directory, child, name)
    }
}

/// Returns the path of `place` relative to the settings, if it is below them.
fn from_settings(context: &LoadContext<'_>, place: &TreePath) -> Option<PathBuf> {
    let location = place.location();
    // Files in memory have no place on disk, so their paths start at the settings.
    if location.is_relative() {
        return Some(location);
    }
    let project = context.project().location();
    location.strip_prefix(project).ok().map(Path::to_owned)
}
