//! Finds the types in new versions of a history that must also be compared with git.
//!
//! A new version is normally compared only with its predecessors. If a branch moves `Money` from
//! `common.proto` into a new `h/v3.proto`, the comparison with git must see `Money` there too, or it would
//! report the type as removed. The same holds for a type that has a copy outside the history. Such types
//! are called *shared*, because both comparisons see them.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::DirectoryFiles;
use super::version_changes::HistoryVersion;
use crate::lang::{Language, SharedTypes, is_schema};
use crate::model::{OldNew, Result};
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::{TypeFlow, movable_names};
use crate::source::plan::inventory::layout::VersionEntry;
use crate::source::plan::job::ChangeScope;
use crate::vfs::TreePath;

/// Returns the shared types in the `added` versions, which must be ordered oldest first. Their files are
/// among the `omitted` ones.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    added: &[&HistoryVersion<'_>],
    omitted: &OldNew<BTreeSet<PathBuf>>,
) -> Result<SharedTypes> {
    let mut shared = SharedTypes::default();
    if added.is_empty() {
        return Ok(shared);
    }
    let checked = scope.diff.roots.new.join(&scope.checked);
    let is_omitted = |name: &Path| omitted.old.contains(name) || omitted.new.contains(name);
    let flow = TypeFlow::total(context, &scope.diff, |file| {
        is_schema(file) && !file.strip_prefix(&scope.checked).is_ok_and(is_omitted)
    })?;
    let mut gone = flow.gone();
    // If a type disappeared elsewhere, any type that is new to a history may be that type, renamed.
    let may_have_renames = !gone.is_empty();
    let outside = LazyCell::new(|| names_outside(context, &checked, added));

    for version in added {
        let earlier = version.history.before(version.index);
        for file in scope.files_in(&version.path).filter(|file| is_schema(file)) {
            let place = checked.join(&file);
            // A moved type belongs to the first version that has it.
            let mut names = Arc::unwrap_or_clone(movable_names(context, &place)?);
            names.retain(|name| gone.remove(name));

            // A copy elsewhere says nothing about a declared version.
            let is_guessed = version.history.pattern().is_none();
            for name in type_names(context, &place) {
                let has_name = |entry: &VersionEntry| entry.types.has_full_name(&name);
                if !earlier.iter().rev().any(has_name)
                    && (may_have_renames
                        || flow.lost.contains(&name)
                        || (is_guessed && outside.contains(&name)))
                {
                    names.insert(name);
                }
            }
            if !names.is_empty() {
                shared.0.insert(file, names);
            }
        }
    }
    Ok(shared)
}

/// Returns the names that the `checked` files declare outside the histories of the `added` versions.
fn names_outside(
    context: &LoadContext<'_>,
    checked: &TreePath,
    added: &[&HistoryVersion<'_>],
) -> HashSet<String> {
    let histories = added.iter().map(|version| version.history);
    let distinct = histories.dedup_by(|one, other| std::ptr::eq(*one, *other));
    // The checked path can be a single file.
    let files = DirectoryFiles::split(checked, distinct.flat_map(|history| &history.entries));
    let others = files.into_iter().flat_map(|files| files.others);
    others
        .flat_map(|file| type_names(context, &checked.join(file.name)))
        .collect()
}

/// Lists the top-level types of a source file. An unreadable file has none, and is reported when it is loaded.
fn type_names(context: &LoadContext<'_>, file: &TreePath) -> Vec<String> {
    if let Some(language) = Language::of(&file.path)
        && let Ok(text) = file.read(context.inputs.max_size)
    {
        return language.scan_type_names(&file.path, &text);
    }
    Vec::new()
}
