//! Reports changed schemas in `.json` files. Directories are loaded by file extension, so these
//! schemas would otherwise pass unchecked.

use std::path::{Path, PathBuf};

use crate::lang::Schemas;
use crate::lang::avro::{AvroForm, AvroOutline, is_avro};
use crate::model::rules::file_skipped;
use crate::model::{FileViolation, OldNew, Origin, Profile, Result, SourceFile, with_slashes};
use crate::source::context::LoadContext;
use crate::source::history::{History, Input};
use crate::source::plan::FollowedPath;
use crate::source::read::is_json_schema;
use crate::vfs::{FileTree, has_suffix, walk_files};

/// Reports changed files that contain a named Avro schema, if the project has other Avro files. The
/// `confluent` profile also reports JSON Schemas.
pub(super) fn skipped(
    context: &LoadContext<'_>,
    profile: Option<Profile>,
    history: &History,
    followed: Option<&FollowedPath>,
) -> Result<Vec<FileViolation>> {
    let [.., old, new] = &history.versions[..] else {
        return Ok(Vec::new());
    };
    let Some(directories) = OldNew { old, new }
        .map(|input| input.schemas()?.directory.as_ref())
        .both()
    else {
        return Ok(Vec::new());
    };

    let has_avro = match followed {
        Some(followed) => followed.new.all_files()?.paths().any(is_avro),
        None => new.schemas().and_then(Schemas::avro).is_some(),
    };
    let expects_json_schema = profile == Some(Profile::Confluent);
    if !has_avro && !expects_json_schema {
        return Ok(Vec::new());
    }

    let trees = OldNew {
        old: directories.old.tree.open(&context.repositories)?,
        new: directories.new.tree.open(&context.repositories)?,
    };
    let mut violations = Vec::new();
    for name in candidates(context, &trees.new, &directories.new.path, followed)? {
        // Skip deleted and otherwise unreadable files.
        let paths = directories.map(|directory| directory.path.join(&name));
        let texts = read_both(context, &trees, &paths);
        let Some(text) = texts.new.as_ref().filter(|_| texts.old != texts.new) else {
            continue;
        };

        let file = trees
            .new
            .editable(paths.new.strip_prefix(".").unwrap_or(&paths.new));
        let outline = AvroOutline::new(AvroForm::Schema, text);
        let violation = if has_avro && !outline.names.defined.is_empty() {
            if is_loaded(context, new, &file)
                || context.exclusions().has_namespace(outline.namespace())
            {
                continue;
            }
            file_skipped::is_json(&file, "an Avro schema", "change its extension to `.avsc`")
        } else if expects_json_schema && is_json_schema(text) {
            file_skipped::is_json(
                &file,
                "a JSON Schema",
                "JSON Schema is not supported: review the change by hand",
            )
        } else {
            continue;
        };
        violations.push(violation.affecting([SourceFile::new(name, outline.namespace())]));
    }
    Ok(violations)
}

fn read_both(
    context: &LoadContext<'_>,
    trees: &OldNew<FileTree>,
    paths: &OldNew<PathBuf>,
) -> OldNew<Option<Vec<u8>>> {
    trees.as_ref().zip(paths.as_ref()).map(|(tree, path)| {
        tree.reject_symlinks_to_secrets(path).ok()?;
        tree.read(path, context.inputs.max_size).ok()
    })
}

/// Lists the `.json` files in a directory that may have changed and are not excluded.
fn candidates(
    context: &LoadContext<'_>,
    tree: &FileTree,
    directory: &Path,
    followed: Option<&FollowedPath>,
) -> Result<Vec<String>> {
    let is_json = |path: &Path| has_suffix(path, ".json");
    let Some(FollowedPath { new, snapshots }) = followed else {
        let mut names = walk_files(tree, directory, is_json)?;
        names.retain(|name| !context.exclusions().has_path(name));
        return Ok(names);
    };
    let Some(old) = snapshots.last() else {
        return Ok(Vec::new());
    };

    let is_wanted = |file: &Path| {
        is_json(file) && file.starts_with(&new.path) && !new.is_excluded(file, context.exclusions())
    };
    let files = new.differing_files(old, context.inputs.max_size, is_wanted)?;
    Ok(files
        .iter()
        .filter_map(|file| file.strip_prefix(&new.path).ok())
        .map(with_slashes)
        .collect())
}

/// Whether `file` is compared anyway, because it is imported or passed as an argument.
fn is_loaded(context: &LoadContext<'_>, version: &Input, file: &Origin) -> bool {
    let mut sets = version.schemas().into_iter().flat_map(Schemas::contents);
    sets.any(|set| set.file_origins().contains(&file))
        || context
            .inputs
            .proposed
            .iter()
            .any(|source| source.origin() == *file)
}
