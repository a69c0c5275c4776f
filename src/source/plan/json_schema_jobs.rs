//! Plans the JSON Schemas that the job for a whole directory cannot handle by itself.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::job::{ChangeScope, Job, Parts, VersionSource};
use crate::lang::json_schema::{SchemaFiles, is_json_or_yaml};
use crate::lang::{DirectoryInput, SearchScope};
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
    let candidates = json_schemas::candidates(context, directory)?;
    if candidates.is_empty() {
        return Ok(());
    }
    let input = DirectoryInput {
        version: &proposed.version,
        tree: &directory.tree,
        path: &directory.path,
        root: None,
        files: candidates.iter().collect(),
        scope: SearchScope::Directory,
        selection: None,
    };
    let mut affected = affected(&SchemaFiles::load(&context.loader, &input)?, &scope);
    // A version of a history has its past beside it, and a fixture must stay exempt.
    affected.retain(|name| {
        !parts.omitted.new.contains(name)
            && !context.is_exempt(&scope.checked.join(name), &scope.checked)
    });

    // Git does not see that a YAML file replaces the JSON file of the same name, but the job for the directory does.
    let deleted = scope
        .diff
        .files
        .below(&scope.checked)
        .filter(|(_, change)| *change == FileChange::Deleted);
    let deleted: BTreeSet<_> = deleted.map(|(file, _)| file.with_extension("")).collect();
    affected.retain(|name| {
        !is_json_or_yaml(name) || !deleted.contains(&scope.checked.join(name).with_extension(""))
    });

    parts.omitted.old.extend(former_names(&scope, &affected)?);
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
    for (name, document) in files.documents_with_references() {
        if document.is_ok_and(|document| files.places_of(&document).iter().any(is_changed)) {
            affected.insert(name.into());
        }
    }
    affected
}

/// Returns the names from which the branch has moved the `schemas`. Their own jobs follow them there.
fn former_names(
    ChangeScope { diff, checked }: &ChangeScope,
    schemas: &BTreeSet<PathBuf>,
) -> Result<Vec<PathBuf>> {
    if !diff
        .files
        .below(checked)
        .any(|(_, change)| change == FileChange::Deleted)
    {
        return Ok(Vec::new());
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
    let moved = renames.iter().filter(|file| {
        file.to
            .strip_prefix(checked)
            .is_ok_and(|name| schemas.contains(name))
    });
    Ok(moved
        .flat_map(|file| file.from.strip_prefix(checked))
        .map(Path::to_owned)
        .collect())
}
