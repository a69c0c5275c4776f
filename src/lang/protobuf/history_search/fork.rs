//! Distinguishes members removed on this branch from members added on another.
//!
//! When comparing against `git:main`, the two look the same: `main` has a field and the branch does
//! not. If the branch reserves a field that `main` added, though, the merge will not compile. The
//! *fork point*, where the branches diverged, resolves the ambiguity.

use std::collections::hash_map::Entry;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashMap;

use crate::lang::engine::EngineOptions;
use crate::lang::protobuf::TakenMembers;
use crate::lang::protobuf::files::FileSet;
use crate::lang::protobuf::schema::{ElementId, Pool, Reserved};
use crate::model::{OldNew, Origin, Result};
use crate::vfs::{CheckedRevision, MaxSize, Repositories, Repository, Snapshot};

/// The fork points of the proposed version, computed lazily to avoid running git.
pub struct ForkPoints<'a> {
    options: &'a EngineOptions,
    repositories: Repositories,
    /// The cached fork point for each baseline revision, or `None` if the branch already contains
    /// that revision.
    by_commit: HashMap<&'a str, Option<ForkPoint>>,
}

/// A message or enum, or one of its members, in a version of a history.
#[derive(Clone, Copy)]
pub struct VersionedDeclaration<'a> {
    /// The source files of the version, if it has any.
    pub files: Option<&'a FileSet>,
    /// The version's declarations, as compared.
    pub pool: &'a Pool,
    /// The declaration in `pool`.
    pub id: ElementId,
}

/// The commit where two branches diverged.
struct ForkPoint {
    snapshot: Snapshot,
    /// A cache of parsed files.
    files: HashMap<PathBuf, TakenMembers>,
}

impl<'a> ForkPoints<'a> {
    pub fn new(options: &'a EngineOptions) -> Self {
        Self {
            options,
            repositories: Repositories::new(&options.environment),
            by_commit: HashMap::default(),
        }
    }

    /// Filters `missing`, the numbers and names present only in the old type, down to the ones
    /// removed by this branch.
    pub fn removed_by_branch(
        &mut self,
        indices: OldNew<usize>,
        declarations: OldNew<VersionedDeclaration<'_>>,
        missing: &Reserved,
    ) -> Result<Reserved> {
        let max_size = self.options.max_size;
        let Some(fork) = self.fork_point(indices)? else {
            return Ok(missing.clone());
        };

        // Either branch may have moved or renamed the type since the fork point, so try both
        // versions of its declaration.
        let sides = [declarations.new, declarations.old];
        let repository = Rc::clone(&fork.snapshot.repository);
        for path in sides.iter().filter_map(|side| side.path_in(&repository)) {
            let file = fork.file(path, max_size)?;
            for declaration in sides {
                if let Some(taken) = file.of_type(declaration.pool, declaration.id) {
                    return Ok(missing.shared_with(taken));
                }
            }
        }
        Ok(Reserved::default())
    }

    /// Returns the commit where the proposed version diverged from the existing one, or `None`
    /// unless the existing version is a commit on another branch.
    fn fork_point(&mut self, indices: OldNew<usize>) -> Result<Option<&mut ForkPoint>> {
        let options = self.options;
        let origins = indices.map(|index| &options.versions[index].origin);
        let (Origin::Commit { revision, .. }, Some(directory)) = (origins.old, &options.repository)
        else {
            return Ok(None);
        };

        let fork = match self.by_commit.entry(revision) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(slot) => {
                let checked = match origins.new {
                    Origin::Commit { revision, .. } => CheckedRevision::Named(revision),
                    _ => CheckedRevision::WorkTree,
                };
                let repository = self.repositories.open(directory)?;
                let snapshot = repository.fork_from(revision, checked)?;
                slot.insert(snapshot.map(ForkPoint::new))
            }
        };
        Ok(fork.as_mut())
    }
}

impl VersionedDeclaration<'_> {
    /// Returns the path of the source file relative to the repository root, if any.
    fn path_in(&self, repository: &Repository) -> Option<PathBuf> {
        let file = &self.pool[self.pool.file(self.id)];
        let origin = &self.files?.texts.get(&file.name)?.origin;
        if origin.is_in_git() {
            return Some(origin.path().into());
        }
        repository.path_from_top(Path::new(origin.path()))
    }
}

impl ForkPoint {
    fn new(snapshot: Snapshot) -> Self {
        Self {
            snapshot,
            files: HashMap::default(),
        }
    }

    /// Returns the numbers and names taken in a file at the fork point. A missing file is treated
    /// as empty.
    fn file(&mut self, path: PathBuf, max_size: MaxSize) -> Result<&TakenMembers> {
        let slot = match self.files.entry(path) {
            Entry::Occupied(known) => return Ok(known.into_mut()),
            Entry::Vacant(slot) => slot,
        };
        if self.snapshot.real_file(slot.key())?.is_none() {
            return Ok(slot.insert(TakenMembers::default()));
        }
        let text = self.snapshot.read(slot.key(), max_size)?;
        Ok(slot.insert(TakenMembers::parse(&text)))
    }
}
