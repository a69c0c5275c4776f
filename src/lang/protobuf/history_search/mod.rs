//! Searches git history for previously used field numbers and names.
//!
//! The search runs after the diff, and only for types that have new members or need a suggestion.
//!
//! | file | job |
//! |---|---|
//! | `texts` | parses the files that an [`Archive`] reads from other commits |
//! | `moves` | finds a type that another commit has in another file, or under another name |
//! | `past` | follows types back from the baseline |
//! | `tips` | finds them on the branches that the change will be merged with |
//! | `fork` | distinguishes the branch's removals from another branch's additions |

mod texts;
mod moves;
mod past;
mod tips;
mod fork;

pub use fork::{ForkPoints, VersionedDeclaration};
use itertools::Itertools;
use texts::TrackedType;

use crate::lang::engine::EngineOptions;
use crate::lang::protobuf::schema::{ElementId, Target};
use crate::lang::protobuf::{Diff, Earlier, FileSet, TypeAddress};
use crate::model::{Incomplete, OldNew, Origin, Result};
use crate::vfs::{Archive, CheckedRevision, OtherBranches, Repositories};

/// What git knows about the types that have or need new members.
#[derive(Default)]
pub struct SearchResult {
    /// Their other versions.
    pub earlier: Vec<Earlier>,
    /// Why there may be more, if the clone lacks something or a limit was reached.
    pub incomplete: Option<Incomplete>,
}

/// Finds the versions that other commits have of some Protobuf types: those with new members, whose
/// numbers may have been used before, and those with a field of another type, for which a help
/// suggests a free number.
///
/// Finds nothing unless the latest existing version is a commit.
pub fn search_history(
    options: &EngineOptions,
    indices: OldNew<usize>,
    old: &FileSet,
    diff: &Diff<'_>,
) -> Result<SearchResult> {
    let origins = indices.map(|index| &options.versions[index].origin);
    let (Some(directory), Origin::Commit { revision: base, .. }) =
        (&options.repository, origins.old)
    else {
        return Ok(SearchResult::default());
    };

    let with_added_members = diff.old_types_with_added_members();
    let retyped = diff.old_types_with_retyped_fields();
    let tracked_types =
        tracked_types_in_git(old, with_added_members.iter().chain(&retyped).copied());
    if tracked_types.is_empty() {
        return Ok(SearchResult::default());
    }

    let repository = Repositories::new(&options.environment).open(directory)?;
    let checked = match origins.new {
        Origin::Commit { revision, .. } => CheckedRevision::Named(revision),
        _ => CheckedRevision::WorkTree,
    };
    let branches = OtherBranches::find(&repository, checked, base)?;
    let mut archive = Archive::new(repository);
    let earlier = search_other_commits(&mut archive, &branches, tracked_types)?;

    // Without new members, no finding depends on what the clone hides. If it hides both a branch
    // and the past, the command that fetches the branch also gets the rest.
    let incomplete = if with_added_members.is_empty() {
        None
    } else {
        branches.incomplete.or(archive.into_incomplete())
    };
    Ok(SearchResult {
        earlier,
        incomplete,
    })
}

/// Looks for some types at the tips of other branches, and in the past of the compared commit.
fn search_other_commits(
    archive: &mut Archive,
    branches: &OtherBranches,
    tracked_types: Vec<TrackedType>,
) -> Result<Vec<Earlier>> {
    // The tips come first, because a long past may use up the limits.
    let mut earlier = Vec::new();
    for tip in &branches.tips {
        earlier.extend(tips::search(archive, &branches.base, tip, &tracked_types)?);
    }
    earlier.extend(past::search(archive, &branches.base, tracked_types)?);
    Ok(earlier)
}

/// Returns where to start looking for some types, as far as their files are from git.
fn tracked_types_in_git(files: &FileSet, types: impl Iterator<Item = Target>) -> Vec<TrackedType> {
    let pool = files.pool();

    let mut tracked_types = Vec::new();
    for target in types.unique() {
        if let Some(declaration) = ElementId::from_target(target)
            && let Some(origin) = files.origin(pool.file(declaration))
            && origin.is_in_git()
            && let Some(address) = TypeAddress::of(pool, target)
        {
            tracked_types.push(TrackedType::new(address, origin.path()));
        }
    }
    tracked_types
}
