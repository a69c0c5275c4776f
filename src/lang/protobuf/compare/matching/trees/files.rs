//! Matches files by name and by shared declarations.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::compiler::schema::{ElementId, FileId, Pool};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::compare::matching::places::Places;
use crate::model::{OldNew, file_name};

/// The maximum number of files with the same base name to try when matching a file with no
/// declarations.
const MAX_WITH_SAME_NAME: usize = 100;

/// The matched and unmatched files of two versions.
pub(super) struct FileMatches {
    pub(super) pairs: Vec<OldNew<FileId>>,
    /// Input files with no counterpart.
    pub(super) unmatched: OldNew<Vec<FileId>>,
}

/// Matches files, skipping pairs where both sides are only imported. `declarations` are the matched
/// types and services.
pub(super) fn match_files(
    files: OldNew<&FileSet>,
    places: &Places<'_>,
    declarations: impl Iterator<Item = OldNew<ElementId>>,
) -> FileMatches {
    let mut pairing = FilePairing {
        files,
        pools: files.map(|files| &**files.pool()),
        pairs: Vec::new(),
        paired: OldNew::default(),
    };

    pairing.pair_by_name();
    if pairing.unpaired().old.is_empty() && pairing.unpaired().new.is_empty() {
        return pairing.finish();
    }

    let moves = declarations.map(|pair| pairing.pools.file_ids(pair));
    let moves: Vec<OldNew<FileId>> = moves.dedup().unique().collect();
    pairing.pair_in_same_place(&moves, places);
    pairing.pair_renamed(&moves);
    pairing.pair_by_same_name(places);
    pairing.pair_in_other_modules();
    pairing.finish()
}

struct FilePairing<'p> {
    files: OldNew<&'p FileSet>,
    pools: OldNew<&'p Pool>,
    pairs: Vec<OldNew<FileId>>,
    paired: OldNew<HashSet<FileId>>,
}

impl FilePairing<'_> {
    fn pair_by_name(&mut self) {
        // The name of a single-file input is irrelevant.
        let are_trees = self.files.old.is_tree && self.files.new.is_tree;
        if let ([old], [new]) = (self.files.old.own_files(), self.files.new.own_files())
            && !are_trees
        {
            self.add(OldNew {
                old: *old,
                new: *new,
            });
            return;
        }

        let pools = self.pools;
        let old_by_name: HashMap<&str, FileId> = pools
            .old
            .file_ids()
            .map(|id| (&*pools.old[id].name, id))
            .collect();
        for new in pools.new.file_ids() {
            if let Some(&old) = old_by_name.get(&*pools.new[new].name) {
                self.add(OldNew { old, new });
            }
        }
    }

    /// Pairs files that share a declaration and whose names differ only in irrelevant directories.
    fn pair_in_same_place(&mut self, moves: &[OldNew<FileId>], places: &Places<'_>) {
        for &ids in moves {
            if !self.paired.new.contains(&ids.new) && places.is_same(ids) {
                self.add(ids);
            }
        }
    }

    /// Pairs a deleted file with an added file that contains all its surviving declarations.
    fn pair_renamed(&mut self, moves: &[OldNew<FileId>]) {
        let destination_counts = moves.iter().counts_by(|ids| ids.old);
        for &ids in moves {
            let are_own = self.files.old.is_own(ids.old) && self.files.new.is_own(ids.new);
            if are_own && self.are_unpaired(ids) && destination_counts[&ids.old] == 1 {
                self.add(ids);
            }
        }
    }

    /// Pairs the remaining files by location. They share no declarations, but can still have
    /// options and public imports.
    fn pair_by_same_name(&mut self, places: &Places<'_>) {
        let pools = self.pools;
        let unpaired = self.unpaired();
        let new_by_name = unpaired
            .new
            .into_iter()
            .into_group_map_by(|id| file_name(&pools.new[*id].name));

        for old in unpaired.old {
            let Some(same_named) = new_by_name.get(file_name(&pools.old[old].name)) else {
                continue;
            };
            for &new in same_named.iter().take(MAX_WITH_SAME_NAME) {
                let ids = OldNew { old, new };
                if self.are_unpaired(ids) && places.is_same(ids) {
                    self.add(ids);
                }
            }
        }
    }

    /// Pairs the files that left the input for another buf module, but are still imported by the same path.
    fn pair_in_other_modules(&mut self) {
        let OldNew { old, new } = self.files;
        let beside = new.pool().file_ids().filter(|&id| new.is_beside_input(id));
        let by_import: HashMap<_, _> = beside
            .filter_map(|id| Some((new.exact_import_path(id)?, id)))
            .collect();
        for id in self.unpaired().old {
            if let Some(&new) = old
                .exact_import_path(id)
                .and_then(|path| by_import.get(path))
            {
                self.add(OldNew { old: id, new });
            }
        }
    }

    fn are_unpaired(&self, ids: OldNew<FileId>) -> bool {
        !self.paired.old.contains(&ids.old) && !self.paired.new.contains(&ids.new)
    }

    fn add(&mut self, ids: OldNew<FileId>) {
        if self.files.old.is_own(ids.old) || self.files.new.is_own(ids.new) {
            self.paired.old.insert(ids.old);
            self.paired.new.insert(ids.new);
            self.pairs.push(ids);
        }
    }

    fn unpaired(&self) -> OldNew<Vec<FileId>> {
        let sides = self.files.zip(self.paired.as_ref());
        sides.map(|(files, paired)| {
            let own_files = files.own_files().iter().copied();
            own_files.filter(|id| !paired.contains(id)).collect()
        })
    }

    fn finish(self) -> FileMatches {
        FileMatches {
            unmatched: self.unpaired(),
            pairs: self.pairs,
        }
    }
}
