//! Reports the changed JSON and YAML files that a check of a directory leaves out, although they may be meant to count.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::PathBuf;

use crate::history::Notes;
use crate::lang::json_schema::{Recognition, is_json_or_yaml, may_be_part, recognize};
use crate::model::rules::file_skipped;
use crate::model::{
    ErrorKind, InputError, OldNew, Origin, Profile, Result, SourceFile, with_lf, with_slashes,
};
use crate::source::arguments::{Extent, LoadOptions};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::{ChangeScope, Job};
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
    let referenced = LazyCell::new(|| referenced_files(context, &directories.new));

    for name in scope.files_in(checked) {
        let files = directories.as_ref().map(|directory| directory.join(&name));
        let path = checked.join(&name);
        let may_count = json_schemas::may_count(context, &files.new);
        let needs_declaration = !is_declared && json_schemas::lacks_extension(&name);
        if !(may_count || needs_declaration) || context.exclusions().excludes_file(&path, checked) {
            continue;
        }
        let read = |file: &TreePath| file.read(context.inputs.max_size).map(with_lf);
        let text = match read(&files.new) {
            Ok(text) => text,
            Err(error) if may_count && may_hide_schema(context, &directories.new, &error) => {
                return Err(error);
            }
            Err(_) => continue,
        };
        let origin = editable(&files.new);
        if is_declared {
            if !json_schemas::counts(context, &files.new) {
                notes.skipped(origin, "no JSON Schema");
            }
            continue;
        }

        let is_skipped = match recognize(&origin, &text, least) {
            Recognition::Draft => !(may_count && *is_compared),
            recognition if recognition >= least => may_count,
            _ if may_count && may_be_part(&origin, &text) && !*is_compared => {
                let locations = referenced.as_ref().map_err(InputError::clone)?;
                locations.contains(&files.new.location())
            }
            _ => false,
        };
        if is_skipped && read(&files.old) != Ok(text) && !moved.contains(&*path) {
            let file = SourceFile::new(with_slashes(&name), "");
            let violation = file_skipped::is_json_schema(&origin).affecting([file]);
            notes.violations.push(violation);
        }
    }
    Ok(())
}

/// Like [`report_skipped`], for the commits of an audit. Only the first and the last are read, since there can be thousands.
pub(super) fn report_in_commits(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    job: &Job,
    notes: &mut Notes,
) -> Result<()> {
    let commits = job
        .versions
        .iter()
        .filter(|planned| planned.version.origin.is_in_git());
    let mut directories = commits.filter_map(|planned| planned.source.directory().cloned());
    match (directories.next(), directories.next_back()) {
        (Some(old), Some(new)) if options.extent == Extent::Files => {
            report_skipped(context, options.profile, &OldNew { old, new }, None, notes)
        }
        _ => Ok(()),
    }
}

/// Among JSON Schemas, a file that is too large to look into may well be one. Loading reports a declared one.
fn may_hide_schema(context: &LoadContext<'_>, directory: &TreePath, error: &InputError) -> bool {
    error.kind == ErrorKind::TooLarge
        && context.inputs.json_schemas.is_none()
        && json_schemas::is_directory_with_any(context, directory)
}

fn editable(TreePath { tree, path }: &TreePath) -> Origin {
    tree.editable(path.strip_prefix(".").unwrap_or(path))
}

/// Returns the locations of the files that are part of a schema in `directory`. They need no `$schema` of their own.
fn referenced_files(context: &LoadContext<'_>, directory: &TreePath) -> Result<BTreeSet<PathBuf>> {
    let files = json_schemas::load(context, directory)?;
    let places = files
        .counted
        .keys()
        .flat_map(|name| files.places_of_parts(name));
    Ok(places.map(|place| place.location()).collect())
}
