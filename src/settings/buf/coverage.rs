//! Makes a check cover the same files as buf does.
//!
//! By itself, it would also look at schemas outside of all modules, and forgive the breaks in a
//! module's directories for tests or third-party code. Both depend on the files that exist now.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::workspace::BufModule;
use crate::lang::protobuf::syntax::FileHeader;
use crate::model::{is_test_or_third_party, with_slashes};
use crate::source::{Inputs, SettingsFile};

/// Returns the directories that the subject of a module names: its own, and those in it that would
/// otherwise be taken for tests or third-party code. `excluded` are the paths that buf skips.
pub fn checked_directories(
    module: &BufModule,
    excluded: &BTreeSet<PathBuf>,
    files: &[PathBuf],
) -> BTreeSet<PathBuf> {
    let mut directories = BTreeSet::new();
    for directory in module.directories() {
        directories.insert(directory.clone());

        for file in files.iter().filter(|file| file.starts_with(directory)) {
            if !file.ancestors().any(|outer| excluded.contains(outer)) {
                directories.extend(directory_to_name(file, directory));
            }
        }
    }
    directories
}

/// Returns the directory that a subject must name so that the breaks in a file count.
///
/// Whether a file is taken for a test or third-party code depends on its path from the checked
/// directory. So this is the outermost directory from which that path looks ordinary. Returns
/// `None` if the path from the `checked` directory already does.
fn directory_to_name(file: &Path, checked: &Path) -> Option<PathBuf> {
    let is_forgiven = |directory: &Path, package: &str| {
        let name = file.strip_prefix(directory).unwrap_or(file);
        is_test_or_third_party(&with_slashes(name), package)
    };
    if !is_forgiven(checked, "") {
        return None;
    }

    // A file that cannot be read is left to the check, which says why.
    let text = SettingsFile::read(file, &Inputs::default()).ok()?.bytes;
    let package = FileHeader::scan(&text).package;

    let inside = file
        .ancestors()
        .take_while(|outer| outer.starts_with(checked));
    let outermost = inside
        .filter(|outer| !is_forgiven(outer, &package))
        .last()?;
    Some(outermost.to_owned())
}

/// Returns the outermost paths that have some of these files, but no module.
pub fn paths_outside(modules: &[BufModule], files: &[PathBuf]) -> BTreeSet<PathBuf> {
    let directories = modules.iter().flat_map(BufModule::directories);
    let checked: HashSet<&Path> = directories.map(PathBuf::as_path).collect();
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
