//! Plans the JSON Schemas that the job for a whole directory cannot handle by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::job::{ChangeScope, Job, Parts, VersionSource};
use crate::lang::json_schema::SchemaFiles;
use crate::model::{Result, with_slashes};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::vfs::{FileChange, FileTree, TreePath};

/// Whether the `whole` job has a JSON Schema to compare that the `parts` leave. Any changed file can be one that a schema
/// refers to.
pub(super) fn need_whole(context: &LoadContext<'_>, whole: &Job, parts: &Parts) -> bool {
    let Some(ChangeScope { diff, checked }) = whole.changes() else {
        return false;
    };
    let is_left = |file: &Path| {
        let is_omitted =
            |name| parts.omitted.new.contains(name) || parts.omitted.old.contains(name);
        !file.strip_prefix(&checked).is_ok_and(is_omitted)
    };
    let mut files = diff.files.all().map(|(file, _)| file);
    let directory = diff.roots.new.join(&checked);
    files.any(is_left)
        && whole.directories().is_some()
        && json_schemas::is_directory_with_any(context, &directory)
}

/// Gives each schema that the branch affects a job of its own, which can then follow that file through the earlier commits.
pub(super) fn follow_separately(
    context: &LoadContext<'_>,
    whole: &Job,
    parts: &mut Parts,
) -> Result<()> {
    let (Some(proposed), Some(scope)) = (whole.proposed(), whole.changes()) else {
        return Ok(());
    };
    let VersionSource::Directory(directory) = &proposed.source else {
        return Ok(());
    };
    if !json_schemas::may_count_in(context, directory) {
        return Ok(());
    }
    let ChangeScope { diff, checked } = &scope;
    let files = json_schemas::load(context, directory)?;
    let mut affected = affected(&files, &scope);
    // A version of a history has its past beside it, and a fixture must stay exempt.
    affected.retain(|name| {
        !parts.omitted.new.contains(name)
            && (files.are_declared || !context.is_exempt(&checked.join(name), checked))
    });

    // Git misses some moves, such as from JSON to YAML, which the job for the directory finds by the contents.
    let former_names = former_names(&scope, &affected)?;
    let moved: BTreeSet<_> = former_names
        .values()
        .map(|name| checked.join(name))
        .collect();
    let has_lost_schema = diff.files.below(checked).any(|(file, change)| {
        change == FileChange::Deleted
            && !moved.contains(file)
            && json_schemas::counts(context, &diff.roots.old.join(file))
    });
    if has_lost_schema {
        affected.retain(|name| {
            former_names.contains_key(name) || !diff.files.is_added(&checked.join(name))
        });
    }

    parts.omitted.old.extend(former_names.into_values());
    for name in affected {
        parts.paths.push(directory.join(&name).path);
        parts.omitted.old.insert(name.clone());
        parts.omitted.new.insert(name);
    }
    Ok(())
}

/// Returns the schemas that changed, or that refer to a file that did.
fn affected(files: &SchemaFiles, ChangeScope { diff, checked }: &ChangeScope) -> BTreeSet<PathBuf> {
    let top = diff.roots.new.location();
    let is_changed = |place: &TreePath| {
        place
            .location()
            .strip_prefix(&top)
            .is_ok_and(|file| diff.differs(file))
    };

    let mut affected = BTreeSet::new();
    for (file, _) in diff.files.below(checked) {
        let name = file.strip_prefix(checked).unwrap_or(file);
        if files.counted.contains_key(&with_slashes(name)) && diff.differs(file) {
            affected.insert(name.to_owned());
        }
    }
    for name in files.counted.keys() {
        if files.places_of_parts(name).iter().any(is_changed) {
            affected.insert(name.into());
        }
    }
    affected
}

/// Returns the old name of each of the `schemas` that git saw move. Their own jobs follow them there.
fn former_names(
    ChangeScope { diff, checked }: &ChangeScope,
    schemas: &BTreeSet<PathBuf>,
) -> Result<BTreeMap<PathBuf, PathBuf>> {
    if schemas.is_empty()
        || !diff
            .files
            .below(checked)
            .any(|(_, change)| change == FileChange::Deleted)
    {
        return Ok(BTreeMap::new());
    }
    let suffixes = schemas.iter().map(|name| {
        name.extension()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned()
    });
    let renames = FileTree::renames(
        diff.roots.as_ref().map(|root| &root.tree),
        &suffixes.collect(),
    )?;
    let mut former_names = BTreeMap::new();
    for file in &renames {
        if let (Ok(old), Ok(new)) = (
            file.from.strip_prefix(checked),
            file.to.strip_prefix(checked),
        ) && schemas.contains(new)
        {
            former_names.insert(new.to_owned(), old.to_owned());
        }
    }
    Ok(former_names)
}
