//! Searches git history for previously used field numbers and names.
//!
//! If a field was deleted without being reserved, the baseline does not show that its number was ever
//! used. The search runs after the diff, and only for types that have new members, or for which the help
//! must suggest an unused number. A shallow clone or a search limit can leave the result incomplete.
//!
//! | module | purpose |
//! |---|---|
//! | `texts` | parses the files that an [`Archive`] reads from other commits |
//! | `moves` | finds types that were moved or renamed between commits |
//! | `past` | traces types back from the baseline |
//! | `tips` | finds types on the branches that the change will be merged with |
//! | `fork` | distinguishes the branch's removals from another branch's additions |

mod texts;
mod moves;
mod past;
mod tips;
mod fork;

pub use fork::{ForkPoints, VersionedDeclaration};
use itertools::Itertools;
use texts::TrackedType;

use crate::compiler::schema::{ElementId, Target};
use crate::lang::engine::EngineOptions;
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::{Diff, Earlier, FileSet};
use crate::model::{Incomplete, OldNew, Result};
use crate::vfs::{Archive, FileTree, OtherBranches};

/// The result of searching git history for other versions of the changed types.
#[derive(Default)]
pub struct SearchResult {
    /// The versions found in other commits.
    pub earlier: Vec<Earlier>,
    /// Set if the clone is missing data or a limit was reached.
    pub incomplete: Option<Incomplete>,
}

/// Searches other commits for two kinds of types: types with added members, whose numbers may have
/// been used before, and types with a retyped field, where the help text suggests an unused number.
///
/// Finds nothing unless the latest existing version is a commit.
pub fn search_history(
    options: &EngineOptions,
    indices: OldNew<usize>,
    old: &FileSet,
    diff: &Diff<'_>,
) -> Result<SearchResult> {
    let Some(mut archive) = FileTree::archive(options.trees_of(indices)) else {
        return Ok(SearchResult::default());
    };

    let with_added_members = diff.old_types_with_added_members();
    let retyped = diff.old_types_with_retyped_fields();
    let tracked_types =
        tracked_types_in_git(old, with_added_members.iter().chain(&retyped).copied());
    if tracked_types.is_empty() {
        return Ok(SearchResult::default());
    }

    let branches = archive.other_branches()?;
    let earlier = search_other_commits(&mut archive, &branches, &tracked_types)?;

    // Missing history can only affect findings if members were added. If both a branch and older
    // commits are missing, report the branch, since fetching it also fetches the older commits.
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

/// Searches the tips of other branches and the history of the baseline commit.
fn search_other_commits(
    archive: &mut Archive,
    branches: &OtherBranches,
    tracked_types: &[TrackedType],
) -> Result<Vec<Earlier>> {
    // Search the branch tips first, because a long history can exhaust the search limits.
    let mut earlier = Vec::new();
    for tip in &branches.tips {
        earlier.extend(tips::search(archive, tip, tracked_types)?);
    }
    earlier.extend(past::search(archive, tracked_types)?);
    Ok(earlier)
}

/// Returns a starting point for each of `types` whose file comes from git.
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
