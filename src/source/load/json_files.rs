//! Reports changed JSON Schema files. Confluent's registry checks them, so its users may expect a verdict.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};

use crate::model::rules::file_skipped;
use crate::model::{FileViolation, OldNew, Result, SourceFile, with_lf, with_slashes};
use crate::source::context::LoadContext;
use crate::source::formats::is_json_schema;
use crate::source::plan::ChangeScope;
use crate::vfs::{TreeDiff, TreePath, is_file_of_type};

pub(super) fn skipped(
    context: &LoadContext<'_>,
    directories: &OldNew<TreePath>,
    changes: Option<&ChangeScope>,
) -> Result<Vec<FileViolation>> {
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

        // A file that moved without an edit has no change to report.
        if is_json_schema(text) && !moved.contains(&*scope.checked.join(&name)) {
            let TreePath { tree, path } = &files.new;
            let file = tree.editable(path.strip_prefix(".").unwrap_or(path));
            violations
                .push(file_skipped::is_json_schema(&file).affecting([SourceFile::new(name, "")]));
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
