//! Finds the types in new versions of a history that must also be compared with git.
//!
//! A new version is normally compared only with its predecessors. If a branch moves `Money` from
//! `common.proto` into a new `h/v3.proto`, the comparison with git must see `Money` there too, or it would
//! report the type as removed. The same holds for a type that has a copy outside the history. Such types
//! are called *shared*, because both comparisons see them.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;

use super::version_changes::HistoryVersion;
use crate::lang::{Language, SharedTypes, is_schema};
use crate::model::{OldNew, Result};
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::TypeFlow;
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
        let earlier = &version.history.entries[..version.index];
        for file in scope.files_in(&version.path) {
            let place = checked.join(&file);
            // A moved type belongs to the first version that has it.
            let mut names = scan(context, &place, Language::scan_movable_names);
            names.retain(|name| gone.remove(name));

            for name in scan(context, &place, Language::scan_type_names) {
                let is_in_earlier_version = earlier
                    .iter()
                    .rev()
                    .any(|entry| entry.types.has_full_name(&name));
                if !is_in_earlier_version
                    && (may_have_renames || flow.lost.contains(&name) || outside.contains(&name))
                {
                    names.push(name);
                }
            }
            if !names.is_empty() {
                shared.0.insert(file, BTreeSet::from_iter(names));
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
    let histories = added
        .iter()
        .map(|version| version.history)
        .dedup_by(|one, other| std::ptr::eq(*one, *other));
    let entries = histories.flat_map(|history| &history.entries);
    let versions: HashSet<_> = entries.map(|entry| entry.place.location()).collect();

    // The checked path can be a single file.
    let files = checked.tree.files_below(&checked.path).unwrap_or_default();
    files
        .iter()
        .map(|file| checked.join(&file.name))
        .filter(|file| {
            !file
                .location()
                .ancestors()
                .any(|path| versions.contains(path))
        })
        .flat_map(|file| scan(context, &file, Language::scan_type_names))
        .collect()
}

/// Lists the names in a source file. An unreadable file has none, and is reported when it is loaded.
fn scan(
    context: &LoadContext<'_>,
    file: &TreePath,
    list: impl Fn(Language, &Path, &[u8]) -> Vec<String> + Sync,
) -> Vec<String> {
    if let Some(language) = Language::of(&file.path)
        && let Ok(text) = file.read(context.inputs.max_size)
    {
        return list(language, &file.path, &text);
    }
    Vec::new()
}
