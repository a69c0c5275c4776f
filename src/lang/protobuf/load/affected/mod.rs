//! Chooses the `.proto` files that a change can affect, before any file is parsed.
//!
//! This is one way for all changes and all sizes, in git and on disk. The findings are the same as
//! if every file were read, which a random test checks.
//!
//! `import_graph` scans how the files depend on each other, and
//! `reach` follows that from the changed files.

mod changes;
mod import_graph;
mod reach;

use std::path::PathBuf;

use import_graph::{Age, ImportGraph};

use super::resolver::NamedFile;
use crate::lang::loader::{DirectoryFile, Loader};
use crate::lang::protobuf::FileSelection;
use crate::model::{Exclusions, Incomplete, MissingData, OldNew, Result};
use crate::vfs::TreePath;

/// What has to be parsed of two directories.
pub struct AffectedFiles {
    /// The files of each version.
    pub chosen: OldNew<ChosenFiles>,
    /// The files that could not be scanned, because a partial clone lacks them.
    pub incomplete: Option<Incomplete>,
}

/// The `.proto` files of a directory that a change can affect.
pub struct ChosenFiles {
    pub directory: PathBuf,
    pub files: Vec<NamedFile>,
    /// The total size of the `.proto` files in bytes, roughly.
    pub size: u64,
    pub selection: FileSelection,
}

/// Selects the files to parse in two directories. Returns `None` if all must be parsed.
pub fn affected_files(
    loader: &Loader,
    directories: OldNew<TreePath>,
    sources: OldNew<Vec<DirectoryFile>>,
) -> Result<Option<AffectedFiles>> {
    let Some(import_graph) = ImportGraph::new(loader, &directories, sources)? else {
        return Ok(None);
    };
    let files = &import_graph.files;

    let mut is_chosen = reach::files_to_parse(files);
    let mut incomplete = None;

    // A file that cannot be scanned may use a changed one. So it is chosen, and reading it reports
    // the error. But a partial clone is expected to lack files, which then only count as unseen.
    let unscanned_count = files.iter().filter(|file| file.is_unscanned).count();
    if unscanned_count > 0 && files.iter().any(|file| file.is_changed) {
        incomplete = incomplete_in_partial_clone(&directories.old, unscanned_count)?;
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

/// Says that some files were not seen, if their `directory` is in a commit of a partial clone.
fn incomplete_in_partial_clone(
    directory: &TreePath,
    file_count: usize,
) -> Result<Option<Incomplete>> {
    let Some(snapshot) = directory.tree.snapshot() else {
        return Ok(None);
    };
    snapshot
        .repository
        .incomplete_if_partial(MissingData::Files(file_count))
}

/// Lists the chosen files of the version in a `directory`, and counts the others.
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
    };

    for (file, &is_chosen) in import_graph.files.iter().zip(is_chosen) {
        let Some(name) = &file.name else {
            continue;
        };
        let is_excluded = file.is_excluded(exclusions);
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
        } else if is_excluded {
            chosen.selection.unread_excluded += 1;
        } else {
            chosen.selection.unread += 1;
        }
    }
    chosen
}
