//! Makes the translated settings cover the same files as buf.
//!
//! By default, we would also check schemas outside all modules, and tolerate breaks in a module's
//! test and third-party directories. Both adjustments depend on the files currently on disk.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use crate::compiler::FileHeader;
use crate::model::{is_test_or_third_party, with_slashes};
use crate::source::{Inputs, SettingsFile};
use crate::vfs::buf::BufModule;

/// Returns the directories to list for a module's subject: the module's own, plus subdirectories
/// that would otherwise be treated as test or third-party code. `excluded` holds the paths that buf
/// skips.
pub fn checked_directories(
    module: &BufModule,
    excluded: &BTreeSet<PathBuf>,
    files: &[PathBuf],
    inputs: &Inputs,
) -> BTreeSet<PathBuf> {
    let mut directories = BTreeSet::new();
    for directory in module.directories() {
        directories.insert(directory.clone());

        for file in files.iter().filter(|file| file.starts_with(directory)) {
            if !file.ancestors().any(|outer| excluded.contains(outer)) {
                directories.extend(directory_to_name(file, directory, inputs));
            }
        }
    }
    directories
}

/// Returns the directory that a subject must list for breaks in `file` to fail the check.
///
/// Test and third-party files are recognized by their path relative to the checked directory, so
/// this picks the outermost directory from which the path looks ordinary. Returns `None` if
/// `checked` already qualifies.
fn directory_to_name(file: &Path, checked: &Path, inputs: &Inputs) -> Option<PathBuf> {
    let is_forgiven = |directory: &Path, package: &str| {
        let name = file.strip_prefix(directory).unwrap_or(file);
        is_test_or_third_party(&with_slashes(name), package)
    };
    if !is_forgiven(checked, "") {
        return None;
    }

    // The branch may have deleted the file. The check reports one that is unreadable.
    let text = SettingsFile::read(file, inputs).map(|file| file.bytes);
    let package = FileHeader::scan(&text.unwrap_or_default()).package;

    let inside = file
        .ancestors()
        .take_while(|outer| outer.starts_with(checked));
    let outermost = inside
        .filter(|outer| !is_forgiven(outer, &package))
        .last()?;
    Some(outermost.to_owned())
}

/// Returns the outermost paths that contain any of `files`, but none of the `module_directories`.
pub fn paths_outside<'a>(
    module_directories: impl Iterator<Item = &'a PathBuf>,
    files: &[PathBuf],
) -> BTreeSet<PathBuf> {
    let checked: HashSet<&Path> = module_directories.map(PathBuf::as_path).collect();
    let above: HashSet<&Path> = checked.iter().flat_map(|path| path.ancestors()).collect();

    let mut outside = BTreeSet::new();
    for file in files {
        if file.ancestors().any(|outer| checked.contains(outer)) {
            continue;
        }
        let without_modules = file.ancestors().take_while(|outer| !above.contains(outer));
        outside.extend(without_modules.last().map(Path::to_owned));
    }
    outside
}
