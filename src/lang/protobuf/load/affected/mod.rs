//! Selects the `.proto` files that a change can affect, before parsing any of them.
//!
//! The same algorithm handles every change and input size, in git or on disk. A randomized test
//! verifies that it produces the same findings as reading every file.
//!
//! `import_graph` builds the dependency graph, and `reach` traverses it from the changed files.

mod import_graph;
mod reach;

use std::path::PathBuf;

use import_graph::{Age, ImportGraph};

use super::resolver::NamedFile;
use crate::lang::loader::{Loader, VersionRoot};
use crate::lang::protobuf::FileSelection;
use crate::lang::resolution::Resolution;
use crate::model::{Exclusions, Incomplete, OldNew, Result};
use crate::vfs::{DirectoryFile, TreeDiff, TreePath};

/// The files that must be parsed to compare two directories.
pub struct AffectedFiles {
    pub chosen: OldNew<ChosenFiles>,
    /// Set if files could not be scanned because they are missing from a partial clone.
    pub incomplete: Option<Incomplete>,
}

/// The `.proto` files of a directory that a change can affect.
#[derive(Clone)]
pub struct ChosenFiles {
    pub directory: PathBuf,
    pub files: Vec<NamedFile>,
    /// The approximate total size of `files`, in bytes.
    pub size: u64,
    pub selection: FileSelection,
    /// The imports of all files, chosen or not.
    pub resolutions: Vec<Resolution>,
}

/// Selects the files to parse in two directories. Returns `None` if all must be parsed.
pub fn affected_files(
    loader: &Loader,
    directories: OldNew<TreePath>,
    roots: OldNew<Option<&VersionRoot>>,
    sources: OldNew<Vec<DirectoryFile>>,
    diff: Option<&TreeDiff>,
) -> Result<Option<AffectedFiles>> {
    let Some(import_graph) = ImportGraph::new(loader, &directories, roots, sources, diff)? else {
        return Ok(None);
    };
    let files = &import_graph.files;

    let mut is_chosen = reach::files_to_parse(files);
    let mut incomplete = None;

    // An unscanned file might depend on a changed file, so select it and let the loader report the
    // read error. In a partial clone, missing files are expected and only mark the result as
    // incomplete.
    let unscanned_count = files.iter().filter(|file| file.is_unscanned).count();
    if unscanned_count > 0 && files.iter().any(|file| file.is_changed) {
        incomplete = directories
            .old
            .tree
            .explain_unfetched(&directories.old.path, unscanned_count)?;
        if incomplete.is_none() {
            for (file, is_chosen) in files.iter().zip(&mut is_chosen) {
                *is_chosen |= file.is_unscanned;
            }
        }
    }

    let exclusions = &loader.options.exclusions;
    let OldNew { old, new } = directories.map(|directory| directory.path);
    let chosen = OldNew {
        old: chosen_files(Age::Old, old, &import_graph, &is_chosen, exclusions),
        new: chosen_files(Age::New, new, &import_graph, &is_chosen, exclusions),
    };
    Ok(Some(AffectedFiles { chosen, incomplete }))
}

/// Collects the selected files for one version and counts the skipped files.
fn chosen_files(
    age: Age,
    directory: PathBuf,
    import_graph: &ImportGraph,
    is_chosen: &[bool],
    exclusions: &Exclusions,
) -> ChosenFiles {
    let mut chosen = ChosenFiles {
        directory,
        files: Vec::new(),
        size: 0,
        selection: FileSelection::default(),
        resolutions: age.of(&import_graph.resolutions).clone(),
    };

    for (file, &is_chosen) in import_graph.files.iter().zip(is_chosen) {
        let Some(name) = &file.name else {
            continue;
        };
        let is_excluded = import_graph.is_excluded(file, exclusions);
        if file.is_changed && !is_excluded {
            chosen.selection.changed += 1;
        }

        let Some(place) = age.of(&file.places) else {
            continue;
        };
        if is_chosen {
            chosen.size += file.size;
            chosen.files.push(NamedFile {
                name: name.clone(),
                place: place.clone(),
            });
        } else if is_excluded && !exclusions.is_foreign(name, || (*place.path).into()) {
            chosen.selection.unread_excluded += 1;
        } else {
            chosen.selection.unread += 1;
        }
    }
    chosen
}
