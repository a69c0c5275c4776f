//! Reports the changed JSON and YAML files that a check of a directory leaves out, although they may be meant to count.

use std::cell::LazyCell;
use std::path::PathBuf;

use crate::history::Notes;
use crate::lang::json_schema::{Recognition, is_json_or_yaml, recognize};
use crate::model::rules::file_skipped;
use crate::model::{OldNew, Profile, Result, SourceFile, with_lf, with_slashes};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::ChangeScope;
use crate::vfs::{TreeDiff, TreePath};

/// Warns of each changed JSON Schema that does not count, unless the settings say which do. Then it only logs the matching files
/// that are no schemas.
pub(super) fn report_skipped(
    context: &LoadContext<'_>,
    profile: Option<Profile>,
    directories: &OldNew<TreePath>,
    changes: Option<&ChangeScope>,
    notes: &mut Notes,
) -> Result<()> {
    let is_declared = context.inputs.json_schemas.is_some();
    let scope = match changes {
        Some(scope) => scope.clone(),
        None => ChangeScope {
            diff: TreeDiff::of_matching(directories.clone(), is_json_or_yaml)?,
            checked: PathBuf::new(),
        },
    };
    let ChangeScope { diff, checked } = &scope;
    let moved = LazyCell::new(|| diff.moved_files(is_json_or_yaml));
    let is_compared = LazyCell::new(|| {
        json_schemas::may_count_in(context, &directories.new)
            && json_schemas::may_count_in(context, &directories.old)
    });
    // Confluent's registry checks JSON Schemas, so its users expect a verdict even for one without a `$schema`.
    let least = if profile == Some(Profile::Confluent) {
        Recognition::Keywords
    } else {
        Recognition::Draft
    };

    for name in scope.files_in(checked) {
        let files = directories.as_ref().map(|directory| directory.join(&name));
        let path = checked.join(&name);
        if !json_schemas::may_count(context, &files.new)
            || context.exclusions().excludes_file(&path, checked)
        {
            continue;
        }
        let read = |file: &TreePath| file.read(context.inputs.max_size).ok().map(with_lf);
        let Some(text) = read(&files.new) else {
            continue;
        };
        let TreePath {
            tree,
            path: on_disk,
        } = &files.new;
        let origin = tree.editable(on_disk.strip_prefix(".").unwrap_or(on_disk));
        if is_declared {
            if !json_schemas::counts(context, &files.new) {
                notes.skipped(origin, "no JSON Schema");
            }
            continue;
        }

        let recognition = recognize(&origin, &text, least);
        if recognition >= least
            && !(recognition == Recognition::Draft && *is_compared)
            && read(&files.old) != Some(text)
            && !moved.contains(&*path)
        {
            let file = SourceFile::new(with_slashes(&name), "");
            notes
                .violations
                .push(file_skipped::is_json_schema(&origin).affecting([file]));
        }
    }
    Ok(())
}
