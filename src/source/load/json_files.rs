//! Reports changed schemas in `.json` files. Directories are loaded by file extension, so these
//! schemas would otherwise pass unchecked.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};

use crate::history::LoadedVersion;
use crate::lang::Schemas;
use crate::lang::avro::{AvroForm, AvroOutline, is_avro};
use crate::model::rules::file_skipped;
use crate::model::{
    FileViolation, OldNew, Origin, Profile, Result, SourceFile, with_lf, with_slashes,
};
use crate::source::context::LoadContext;
use crate::source::formats::is_json_schema;
use crate::source::plan::ChangeScope;
use crate::vfs::{TreeDiff, TreePath, is_file_of_type};

/// Reports changed `.json` files that contain a named Avro schema, if the project has other Avro files. The
/// `confluent` profile also reports JSON Schemas.
pub(super) fn skipped(
    context: &LoadContext<'_>,
    profile: Option<Profile>,
    directories: &OldNew<TreePath>,
    changes: Option<&ChangeScope>,
    new: &LoadedVersion,
) -> Result<Vec<FileViolation>> {
    let has_avro = match changes.map(|changes| &changes.diff.roots.new) {
        Some(top) => top.tree.index(&top.path)?.files.files().iter().any(is_avro),
        None => new.schemas().and_then(Schemas::avro).is_some(),
    };
    let expects_json_schema = profile == Some(Profile::Confluent);
    if !has_avro && !expects_json_schema {
        return Ok(Vec::new());
    }

    let scope = match changes {
        Some(scope) => scope.clone(),
        None => ChangeScope {
            diff: TreeDiff::of_matching(directories.clone(), is_json)?,
            checked: PathBuf::new(),
        },
    };
    let moved = LazyCell::new(|| scope.diff.moved_files(is_json));

    let mut violations = Vec::new();
    for name in candidates(context, &scope) {
        // Skip the files that are deleted, unreadable, or unchanged apart from line endings.
        let files = directories.as_ref().map(|directory| directory.join(&name));
        let texts = files
            .as_ref()
            .map(|file| file.read(context.inputs.max_size).ok().map(with_lf));
        let text = match &texts.new {
            Some(text) if texts.old != texts.new => text,
            _ => continue,
        };

        let TreePath { tree, path } = &files.new;
        let file = tree.editable(path.strip_prefix(".").unwrap_or(path));
        let outline = AvroOutline::new(AvroForm::Schema, text);
        let violation = if has_avro && !outline.names.defined.is_empty() {
            if is_loaded(context, new, &file)
                || context.exclusions().excludes_namespace(outline.namespace())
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
        // A file that moved without an edit has no change to report.
        if !moved.contains(&*scope.checked.join(&name)) {
            violations.push(violation.affecting([SourceFile::new(name, outline.namespace())]));
        }
    }
    Ok(violations)
}

fn is_json(path: &Path) -> bool {
    is_file_of_type(path, ".json")
}

/// Lists the `.json` files in a directory that may have changed and are not excluded.
fn candidates(
    context: &LoadContext<'_>,
    ChangeScope { diff, checked }: &ChangeScope,
) -> Vec<String> {
    let files = diff.files.below(checked).map(|(file, _)| file);
    files
        .filter(|file| is_json(file) && !context.exclusions().excludes_file(file, checked))
        .filter_map(|file| file.strip_prefix(checked).ok())
        .map(with_slashes)
        .collect()
}

/// Whether `file` is compared anyway, because it is imported or passed as an argument.
fn is_loaded(context: &LoadContext<'_>, version: &LoadedVersion, file: &Origin) -> bool {
    let mut sets = version.schemas().into_iter().flat_map(Schemas::contents);
    sets.any(|set| set.file_origins().contains(&file))
        || context
            .inputs
            .proposed
            .iter()
            .any(|source| source.origin() == *file)
}
