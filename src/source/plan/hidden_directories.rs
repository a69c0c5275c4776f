//! Accounts for the hidden directories that a comparison of two directories outside git skips.
//!
//! Most belong to a tool, as `.venv` does, and exist on one side only. One that both sides have, with an edited
//! or deleted schema, may be part of the API.

use std::collections::BTreeSet;
use std::path::Path;

use crate::history::Notes;
use crate::lang::is_schema;
use crate::model::rules::not_compared;
use crate::model::{Cause, OldNew, Result, operand, with_slashes};
use crate::shell::CommandLine;
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, TreeDiff, TreePath};
use crate::wording;

pub(super) fn report(
    context: &LoadContext<'_>,
    directories: &OldNew<TreePath>,
    notes: &mut Notes,
) -> Result<()> {
    let mut skipped = BTreeSet::new();
    let mut changed = BTreeSet::new();
    for directory in [&directories.old, &directories.new] {
        for hidden in directory.skipped_directories(is_schema)? {
            let name = hidden
                .path
                .strip_prefix(&directory.path)
                .unwrap_or(&hidden.path);
            if has_change(context, directories, name)? {
                changed.insert(with_slashes(name));
            } else {
                skipped.insert(hidden.origin().to_string());
            }
        }
    }

    for name in changed {
        let OldNew { old, new } = directories
            .as_ref()
            .map(|top| top.join(&name).origin().operand());
        let message =
            format!("`{new}` has changed schemas, but hidden directories are not compared");
        let command = context.inputs.suggest(&["check", &new, "--against", &old]);
        let pattern = operand(&format!("{}/", globset::escape(&name)));
        let exclude = CommandLine::option("--exclude", pattern);
        let help = format!("check it with `{command}`, and leave it out here with `{exclude}`");
        let violation = not_compared::change(Cause::HiddenDirectory, name, message, help);
        notes.violations.push(violation);
    }
    if !skipped.is_empty() {
        let names = wording::list(&skipped);
        notes.diagnostics.note(format!(
            "skipped the schemas in hidden directories: {names}"
        ));
    }
    Ok(())
}

/// Whether both `directories` have the subdirectory `name`, and one of its old schemas differs.
fn has_change(
    context: &LoadContext<'_>,
    directories: &OldNew<TreePath>,
    name: &Path,
) -> Result<bool> {
    let roots = directories.as_ref().map(|top| top.join(name));
    let is_checked = |file: &Path| !context.is_exempt(&name.join(file), Path::new(""));
    if !roots.old.exists()? || !roots.new.exists()? {
        return Ok(false);
    }
    let diff = TreeDiff::of_matching(roots, is_schema)?;
    let mut files = diff.differing_below(Path::new(""));
    Ok(files.any(|(file, change)| change != FileChange::Added && is_checked(file)))
}
