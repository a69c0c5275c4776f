//! Distinguishes members removed on this branch from members added on another.
//!
//! When comparing against `git:main`, the two look the same: `main` has a field and the branch does
//! not. If the branch reserves a field that `main` added, though, the merge will not compile. The
//! *fork point*, where the branches diverged, resolves the ambiguity.

use std::collections::hash_map::Entry;
use std::path::PathBuf;

use foldhash::HashMap;

use crate::compiler::schema::{ElementId, Pool, Reserved};
use crate::lang::engine::EngineOptions;
use crate::lang::protobuf::TakenMembers;
use crate::lang::protobuf::load::files::FileSet;
use crate::model::{OldNew, Result};
use crate::vfs::{FileTree, MaxSize};

/// The fork points of the proposed version. Finding one runs git, so it is only done on demand.
pub struct ForkPoints<'a> {
    options: &'a EngineOptions,

    /// The cached fork point for each existing version, or `None` if the branch already contains
    /// that version.
    by_version: HashMap<usize, Option<ForkPoint>>,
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
    tree: FileTree,
    /// A cache of parsed files.
    files: HashMap<PathBuf, TakenMembers>,
}

impl<'a> ForkPoints<'a> {
    pub fn new(options: &'a EngineOptions) -> Self {
        Self {
            options,
            by_version: HashMap::default(),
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
        let tree = fork.tree.clone();
        for path in sides.iter().filter_map(|side| side.path_in(&tree)) {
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
        let fork = match self.by_version.entry(indices.old) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(slot) => {
                let tree = FileTree::fork_point(self.options.trees_of(indices))?;
                slot.insert(tree.map(ForkPoint::new))
            }
        };
        Ok(fork.as_mut())
    }
}

impl VersionedDeclaration<'_> {
    /// Returns the path of the source file relative to the repository root, if any.
    fn path_in(&self, tree: &FileTree) -> Option<PathBuf> {
        let file = &self.pool[self.pool.file(self.id)];
        let origin = &self.files?.texts.get(&file.name)?.origin;
        tree.path_of(origin)
    }
}

impl ForkPoint {
    fn new(tree: FileTree) -> Self {
        Self {
            tree,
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
        if self.tree.real_file(slot.key())?.is_none() {
            return Ok(slot.insert(TakenMembers::default()));
        }
        let text = self.tree.read(slot.key(), max_size)?;
        Ok(slot.insert(TakenMembers::parse(&text)))
    }
}
