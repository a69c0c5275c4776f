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
//! | `sets` | does that for a descriptor set |
//! | `tips` | finds types on the branches that the change will be merged with |
//! | `fork` | distinguishes the branch's removals from another branch's additions |

mod texts;
mod moves;
mod past;
mod sets;
mod tips;
mod fork;

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
pub use fork::{ForkPoints, VersionedDeclaration};
use itertools::Itertools;
use texts::TrackedType;

use crate::compiler::schema::{ElementId, Target};
use crate::lang::engine::EngineOptions;
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::matching::Members;
use crate::lang::protobuf::{Diff, Earlier, FileSet, Occasion};
use crate::model::{Incomplete, OldNew, Result};
use crate::vfs::{Archive, BranchTip};

/// The result of searching git history for other versions of the changed types.
#[derive(Default)]
pub struct SearchResult {
    /// The versions found in other commits.
    pub earlier: Vec<Earlier>,
    /// Set if the clone lacks a branch that the change will be merged with.
    pub missing_branch: Option<Incomplete>,
    /// Set if the clone lacks some of the types' past, or a limit was reached.
    pub missing_past: Option<Incomplete>,
}

/// Searches other commits for two kinds of types: types with added members, whose numbers may have
/// been used before, and types with a retyped field, where the help text suggests an unused number.
///
/// Finds nothing unless the latest existing version is a commit, or is saved in git.
pub fn search_history(
    options: &EngineOptions,
    indices: OldNew<usize>,
    old: &FileSet,
    diff: &Diff<'_>,
) -> Result<SearchResult> {
    let with_added_members = diff.old_types_with_added_members();
    let retyped = diff.old_types_with_retyped_fields();
    let types = with_added_members
        .iter()
        .chain(&retyped)
        .copied()
        .unique()
        .collect_vec();
    if types.is_empty() {
        return Ok(SearchResult::default());
    }
    let Some(mut archive) = options.archive(indices)? else {
        return Ok(SearchResult::default());
    };

    let mut result = SearchResult::default();
    let tracked_types = tracked_types_in_git(&archive, old, &types);
    if !tracked_types.is_empty() {
        // Search the branch tips first, because a long history can exhaust the search limits.
        let branches = archive.other_branches()?;
        for tip in &branches.tips {
            result
                .earlier
                .extend(search_branch(&mut archive, tip, &tracked_types, diff)?);
        }
        let base = Arc::clone(&archive.base);
        result
            .earlier
            .extend(past::search(&mut archive, &base, &tracked_types)?);
        result.missing_branch = branches.incomplete;
    } else if !old.has_sources()
        && let Some(path) = archive.path_of(&options.versions[indices.old].origin)
    {
        result.earlier = sets::search(&mut archive, &path, old, &types)?;
    }
    result.missing_past = archive.into_incomplete();

    // Missing history can only affect findings if members were added.
    if with_added_members.is_empty() {
        result.missing_branch = None;
        result.missing_past = None;
    }
    Ok(result)
}

/// Returns the types at `tip`. If that has taken a new member's number, also returns them as they were on both
/// branches since the baseline, which shows whether the two members were once the same.
fn search_branch(
    archive: &mut Archive,
    tip: &BranchTip,
    tracked_types: &[TrackedType],
    diff: &Diff<'_>,
) -> Result<Vec<Earlier>> {
    let mut earlier = tips::search(
        archive,
        &tip.id,
        &Occasion::Branch(tip.name.as_str().into()),
        tracked_types,
    )?;
    let added = diff
        .types
        .iter()
        .flat_map(|types| diff.added_members(types));
    let numbers: HashSet<i32> = added.map(|(_, member)| member.number).collect();
    let has_taken_number = |version: &Earlier| {
        let mut types = version
            .types
            .iter()
            .filter_map(|(_, target)| Members::of(&version.pool, *target));
        types.any(|members| {
            numbers.iter().any(|&number| {
                members.numbered(number).is_some() || members.reserved.has_number(number)
            })
        })
    };
    if !earlier.iter().any(has_taken_number) {
        return Ok(earlier);
    }

    let checked = archive.checked_commit().to_owned();
    let on_this_branch = tips::search(archive, &checked, &Occasion::BeforeNew, tracked_types)?;
    let ends = [
        (
            &*tip.id,
            Occasion::BeforeTip,
            as_found_in(&earlier, tracked_types),
        ),
        (
            &*checked,
            Occasion::BeforeNew,
            as_found_in(&on_this_branch, tracked_types),
        ),
    ];
    earlier.extend(on_this_branch);
    for (end, occasion, types) in ends {
        let range = format!("{}..{end}", archive.base);
        for version in past::search(archive, &range, &types)? {
            let occasion = occasion.clone();
            earlier.push(Earlier {
                occasion,
                ..version
            });
        }
    }
    Ok(earlier)
}

/// Gives each of the `types` the place that it has in the `found` files of another commit, if it is among them.
fn as_found_in(found: &[Earlier], types: &[TrackedType]) -> Vec<TrackedType> {
    let mut places = HashMap::default();
    for version in found {
        for (start, target) in &version.types {
            places.extend(TypeAddress::of(&version.pool, *target).map(|place| (start, place)));
        }
    }
    let moved = |tracked: &TrackedType| TrackedType {
        start: tracked.start.clone(),
        place: places.get(&tracked.start).unwrap_or(&tracked.place).clone(),
    };
    types.iter().map(moved).collect()
}

/// Returns a starting point for each of `types` whose source file is in git.
fn tracked_types_in_git(archive: &Archive, files: &FileSet, types: &[Target]) -> Vec<TrackedType> {
    let pool = files.pool();

    let mut tracked_types = Vec::new();
    for &target in types {
        if let Some(declaration) = ElementId::from_target(target)
            && let Some(origin) = files.origin(pool.file(declaration))
            && let Some(path) = archive.path_of(origin)
            && let Some(address) = TypeAddress::of(pool, target)
        {
            tracked_types.push(TrackedType::new(address, &path));
        }
    }
    tracked_types
}
