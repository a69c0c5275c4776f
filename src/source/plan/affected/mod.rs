//! Chooses the `.proto` files that a change can affect, before any file is parsed.
//!
//! This is one way for all changes and all sizes, in git and on disk. The findings are the same as
//! if every file were read, which a random test checks.
//!
//! `trees` finds the two directories, `survey` scans how their files depend on each other, and
//! `reach` follows that from the changed files.

mod trees;
mod survey;
mod reach;

use std::path::PathBuf;

use survey::{Age, Survey};

use crate::model::{OldNew, Result, Unseen, UnseenPart};
use crate::protobuf::{Exclusions, FileSelection};
use crate::source::imports::{LoadContext, NamedFile};
use crate::source::read::ChosenFiles;
use crate::source::request::Source;
use crate::source::tree::TreePath;

/// What has to be parsed of two directories.
pub struct AffectedFiles {
    /// The files of each version.
    pub chosen: OldNew<ChosenFiles>,
    /// The files that could not be scanned, because a partial clone lacks them.
    pub unseen: Option<Unseen>,
}

/// Chooses the files to parse of a proposed schema and its existing version.
///
/// Returns `None` if all have to be read, because the two are not both directories of sources. It
/// does so, too, if something fails: reading the version then reports that in its place.
pub fn choose(
    context: &LoadContext<'_>,
    proposed: &Source,
    against: &[Source],
) -> Option<AffectedFiles> {
    let [existing] = against else {
        return None;
    };
    try_to_choose(context, proposed, existing).ok()?
}

/// Does the work of [`choose`] for the only `existing` source.
fn try_to_choose(
    context: &LoadContext<'_>,
    proposed: &Source,
    existing: &Source,
) -> Result<Option<AffectedFiles>> {
    let Some(directories) = trees::find(context, proposed, existing)? else {
        return Ok(None);
    };
    let Some(survey) = Survey::new(context, &directories)? else {
        return Ok(None);
    };
    let files = &survey.files;

    let mut is_chosen = reach::files_to_parse(files);
    let mut unseen = None;

    // A file that cannot be scanned may use a changed one. So it is chosen, and reading it reports
    // the error. But a partial clone is expected to lack files, which then only count as unseen.
    let unscanned_count = files.iter().filter(|file| file.is_unscanned).count();
    if unscanned_count > 0 && files.iter().any(|file| file.is_changed) {
        unseen = unseen_in_partial_clone(&directories.old, unscanned_count)?;
        if unseen.is_none() {
            for (file, is_chosen) in files.iter().zip(&mut is_chosen) {
                *is_chosen |= file.is_unscanned;
            }
        }
    }

    let exclusions = Exclusions(&context.inputs.exclude);
    let OldNew { old, new } = directories.map(|directory| directory.path);
    let chosen = OldNew {
        old: chosen_files(Age::Old, old, &survey, &is_chosen, exclusions),
        new: chosen_files(Age::New, new, &survey, &is_chosen, exclusions),
    };
    Ok(Some(AffectedFiles { chosen, unseen }))
}

/// Says that some files were not seen, if their `directory` is in a commit of a partial clone.
fn unseen_in_partial_clone(directory: &TreePath, file_count: usize) -> Result<Option<Unseen>> {
    let Some(snapshot) = directory.tree.snapshot() else {
        return Ok(None);
    };
    snapshot
        .repository
        .unseen_if_partial(UnseenPart::Files(file_count))
}

/// Lists the chosen files of the version in a `directory`, and counts the others.
fn chosen_files(
    age: Age,
    directory: PathBuf,
    survey: &Survey,
    is_chosen: &[bool],
    exclusions: Exclusions<'_>,
) -> ChosenFiles {
    let mut chosen = ChosenFiles {
        directory,
        files: age.of(&survey.other_files).clone(),
        size: 0,
        selection: FileSelection::default(),
    };

    for (file, &is_chosen) in survey.files.iter().zip(is_chosen) {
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
