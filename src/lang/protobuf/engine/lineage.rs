//! Traces messages and enums back through a history.
//!
//! Each version is matched against its predecessor, so types are tracked across moves and renames.
//! Matches are cached because an audit visits the same versions many times.

use std::sync::Arc;

use foldhash::HashMap;

use super::ProtobufEngine;
use crate::compiler::schema::{Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::matching::Members;
use crate::lang::protobuf::{Earlier, Matching, Occasion};
use crate::model::OldNew;
use crate::vfs::{Cache, memoized};

/// Maps each type to its counterpart in the previous version.
type Predecessors = HashMap<Target, Target>;

/// The indices of two consecutive readable versions, or of a found version and the proposed one.
type Step = OldNew<usize>;

/// What is known about the steps of a history. Without it, tracing a type would take as long as
/// comparing all versions.
#[derive(Default)]
pub(super) struct Lineage {
    predecessors: Cache<Step, Arc<Predecessors>>,
    /// The types of each version, by [`ProtobufEngine::lookup_key`].
    types: Cache<usize, Arc<HashMap<TypeAddress, Target>>>,
}

/// A message or enum in an earlier version.
pub(super) struct Ancestor {
    pub(super) version: usize,
    pub(super) pool: Arc<Pool>,
    /// `None` if that version lacks the type.
    pub(super) target: Option<Target>,
}

impl Ancestor {
    pub(super) fn members(&self) -> Option<Members<'_>> {
        Members::of(&self.pool, self.target?)
    }
}

impl ProtobufEngine {
    /// Returns the counterparts of `types` in every version before `index`, newest first.
    pub fn earlier_versions_of(&self, types: &[Target], index: usize) -> Vec<Earlier> {
        let Some(start) = self.pool(index) else {
            return Vec::new();
        };
        let mut earlier = Vec::new();
        for (version, pool) in self.readable_before(index) {
            let when = format!("in {}", self.options.versions[version].name());
            earlier.push(Earlier {
                pool,
                types: Vec::new(),
                occasion: Occasion::Past(when.into()),
            });
        }

        for &target in types {
            let address = TypeAddress::of(&start, target);
            for (version, ancestor) in earlier.iter_mut().zip(self.ancestors(index, target)) {
                version.types.extend(address.clone().zip(ancestor.target));
            }
        }
        earlier
    }

    /// Follows a type of version `index` through the readable versions before it, newest first. Leaves
    /// out the found versions.
    pub(super) fn ancestors(&self, index: usize, target: Target) -> impl Iterator<Item = Ancestor> {
        let mut last_seen = self
            .pool(index)
            .and_then(|pool| TypeAddress::of(&pool, target));
        let (mut new, mut current) = (index, Some(target));

        self.readable_before(index).map(move |(old, pool)| {
            let predecessors = |later| self.predecessors(OldNew { old, new }).get(&later).copied();
            // A type that was removed and later restored can only be found by name.
            current = current
                .and_then(predecessors)
                .or_else(|| self.find_type(old, last_seen.clone()?));
            if let Some(target) = current {
                last_seen = TypeAddress::of(&pool, target);
            }
            new = old;
            Ancestor {
                version: old,
                pool,
                target: current,
            }
        })
    }

    fn readable_before(&self, index: usize) -> impl Iterator<Item = (usize, Arc<Pool>)> {
        let versions = self.options.full_versions_before(index).rev();
        versions.filter_map(|version| Some((version, self.pool(version)?)))
    }

    fn find_type(&self, version: usize, address: TypeAddress) -> Option<Target> {
        let pool = self.pool(version)?;
        let types = memoized(&self.lineage.types, version, || {
            let entry = |target| {
                let address = TypeAddress::of(&pool, target)?;
                Some((self.lookup_key(version, address), target))
            };
            Arc::new(pool.types().filter_map(entry).collect())
        });
        types.get(&self.lookup_key(version, address)).copied()
    }

    /// In a directory, the file tells copies of a type apart. A single file can have any name.
    fn lookup_key(&self, version: usize, mut address: TypeAddress) -> TypeAddress {
        if !self.files(version).is_some_and(|files| files.is_tree) {
            address.file = Arc::default();
        }
        address
    }

    pub(super) fn predecessors(&self, step: Step) -> Arc<Predecessors> {
        memoized(&self.lineage.predecessors, step, || {
            Arc::new(self.match_types(step).unwrap_or_default())
        })
    }

    /// Matches two versions the same way a comparison does. Returns `None` if either is not
    /// Protobuf.
    fn match_types(&self, step: OldNew<usize>) -> Option<Predecessors> {
        if let Some(files) = self.files_of_both(step) {
            return Some(predecessors_in(&self.match_files(step, files)));
        }

        let roots = self.root_messages(step)?;
        Some(predecessors_in(&Matching::of_roots(roots.as_ref())))
    }
}

fn predecessors_in(matching: &Matching<'_>) -> Predecessors {
    let pairs = matching.compared_types();
    pairs.map(|types| (types.new, types.old)).collect()
}
