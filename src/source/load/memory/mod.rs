//! Git is the memory of numbers and names: other commits show whether those of a new member are
//! really free.
//!
//! Only the types that have new members are looked for, and mostly in their own files alone.
//!
//! | file | job |
//! |---|---|
//! | `archive` | reads and parses the files of other commits, as far as the clone has them |
//! | `moves` | finds a type that another commit has in another file, or under another name |
//! | `past` | follows the types back from the compared commit |
//! | `tips` | finds them on the branches that the change is going to meet |

mod archive;
mod moves;
mod past;
mod tips;

use itertools::Itertools;

use crate::model::{OldNew, Origin, Result, Unseen};
use crate::protobuf::schema::ElementId;
use crate::protobuf::{Diff, Earlier, FileSet, Matching, PackageHistory, TypeAddress};
use crate::source::history::{History, Input};
use crate::source::imports::LoadContext;
use crate::source::tree::{CheckedRevision, OtherBranches};
use archive::{Archive, Trail};

/// What git knows about the types that have new members.
#[derive(Default)]
pub struct Recalled {
    /// Their other versions.
    pub earlier: Vec<Earlier>,
    /// Why there may be more, if the clone lacks something.
    pub unseen: Option<Unseen>,
}

/// Finds the other versions of the types that have new members, if the latest existing version is
/// a commit.
pub fn recall(context: &LoadContext<'_>, existing: &History, proposed: &Input) -> Result<Recalled> {
    let (Some(directory), Some(latest)) = (&existing.repository, existing.versions.last()) else {
        return Ok(Recalled::default());
    };
    let (Origin::Commit { revision: base, .. }, Some(old), Some(new)) =
        (&latest.version.origin, latest.files(), proposed.files())
    else {
        return Ok(Recalled::default());
    };
    let trails = types_with_newcomers(OldNew { old, new });
    if trails.is_empty() {
        return Ok(Recalled::default());
    }

    let repository = context.repositories.open(directory)?;
    let checked = match &proposed.version.origin {
        Origin::Commit { revision, .. } => CheckedRevision::Named(revision),
        _ => CheckedRevision::WorkTree,
    };
    let branches = OtherBranches::find(&repository, checked, base)?;

    // The tips come first, because a long past may use up the limits.
    let mut archive = Archive::new(repository);
    let mut earlier = Vec::new();
    for tip in &branches.tips {
        earlier.extend(tips::recall(&mut archive, &branches.base, tip, &trails)?);
    }
    earlier.extend(past::recall(&mut archive, &branches.base, trails)?);

    // The command that fetches a missing branch also gets the rest of the history.
    let unseen = branches.unseen.or(archive.unseen);
    Ok(Recalled { earlier, unseen })
}

/// Returns the types that have new members, if their old files are from git.
fn types_with_newcomers(files: OldNew<&FileSet>) -> Vec<Trail> {
    let matching = Matching::of_files(files, &PackageHistory::default());
    let types = Diff::new(&matching).old_types_with_newcomers();
    let pool = files.old.pool();

    let mut trails = Vec::new();
    for target in types.into_iter().unique() {
        if let Some(declaration) = ElementId::from_target(target)
            && let Some(origin) = files.old.origin(pool.file(declaration))
            && origin.is_in_git()
            && let Some(address) = TypeAddress::of(pool, target)
        {
            trails.push(Trail::new(address, origin.path()));
        }
    }
    trails
}
