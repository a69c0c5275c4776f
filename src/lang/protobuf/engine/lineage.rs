//! Follows messages and enums back through the versions of a history.
//!
//! Each version is matched with the one before it, so a type keeps its past if it is moved or
//! renamed. An audit asks about the same versions many times, so these matches are kept.

use std::cell::LazyCell;
use std::sync::{Arc, Mutex};

use foldhash::HashMap;

use super::ProtobufEngine;
use crate::lang::protobuf::schema::{Pool, Target};
use crate::lang::protobuf::{Earlier, FileSet, Matching, Occasion, TypeAddress};
use crate::model::OldNew;
use crate::parallel::lock;

/// For the types of a version, their versions in the one before.
type Predecessors = HashMap<Target, Target>;

/// The indices of two consecutive readable versions.
type Step = OldNew<usize>;

/// The predecessors that were needed so far.
#[derive(Default)]
pub(super) struct Lineage(Mutex<HashMap<Step, Arc<Predecessors>>>);

/// A type on its way back through the versions.
struct Ancestor {
    /// Where it is in the version that the search has started from.
    start: TypeAddress,
    /// Where it is in the oldest version so far that has it.
    last_seen: TypeAddress,
    /// What it is in the version that the search has reached, if that has it.
    current: Option<Target>,
}

impl ProtobufEngine {
    /// Returns what some types of the version `index` were in those before it, newest first.
    pub fn earlier_versions_of(&self, types: &[Target], index: usize) -> Vec<Earlier> {
        let Some(start) = self.pool(index) else {
            return Vec::new();
        };
        let mut ancestors: Vec<Ancestor> = types
            .iter()
            .filter_map(|target| Ancestor::new(&start, *target))
            .collect();

        let mut earlier = Vec::new();
        let mut new = index;
        for old in (0..index).rev() {
            let Some(pool) = self.pool(old) else {
                continue;
            };
            let indices = OldNew { old, new };
            let types = self.step_back(&mut ancestors, indices, &pool);
            let when = format!("in {}", self.options.versions[old].name());
            earlier.push(Earlier {
                pool,
                types,
                occasion: Occasion::Past(when.into()),
            });
            new = old;
        }
        earlier
    }

    /// Moves all ancestors to the older version of a step, whose declarations are `pool`. Returns
    /// those that this version has, each with the address at which its search has started.
    fn step_back(
        &self,
        ancestors: &mut [Ancestor],
        step: OldNew<usize>,
        pool: &Pool,
    ) -> Vec<(TypeAddress, Target)> {
        let predecessors = self.predecessors(step);
        let types = LazyCell::new(|| TypeIndex::new(pool, self.files(step.old)));

        let mut found = Vec::new();
        for ancestor in ancestors {
            let matched = ancestor.current.and_then(|later| predecessors.get(&later));
            ancestor.current = match matched {
                Some(target) => Some(*target),
                // A type may have been removed, and restored later. Then only its name tells.
                None => types.find(&ancestor.last_seen),
            };

            if let Some(target) = ancestor.current
                && let Some(address) = TypeAddress::of(pool, target)
            {
                ancestor.last_seen = address;
                found.push((ancestor.start.clone(), target));
            }
        }
        found
    }

    fn predecessors(&self, step: OldNew<usize>) -> Arc<Predecessors> {
        if let Some(known) = lock(&self.lineage.0).get(&step) {
            return Arc::clone(known);
        }

        // The lock is not held meanwhile, so that other threads can match other versions.
        let matched = Arc::new(self.match_types(step).unwrap_or_default());
        lock(&self.lineage.0).insert(step, Arc::clone(&matched));
        matched
    }

    /// Matches two versions as a comparison does. Returns `None` if one is not Protobuf.
    fn match_types(&self, step: OldNew<usize>) -> Option<Predecessors> {
        if let Some(files) = self.files_of_both(step) {
            return Some(predecessors_in(&Matching::of_files(files, &self.packages)));
        }

        let roots = self.root_messages(step)?;
        Some(predecessors_in(&Matching::of_roots(roots.as_ref())))
    }
}

impl Ancestor {
    fn new(pool: &Pool, target: Target) -> Option<Self> {
        let start = TypeAddress::of(pool, target)?;
        Some(Self {
            last_seen: start.clone(),
            start,
            current: Some(target),
        })
    }
}

fn predecessors_in(matching: &Matching<'_>) -> Predecessors {
    let pairs = matching.compared_types();
    pairs.map(|types| (types.new, types.old)).collect()
}

/// Finds the types of one version by what they are called.
enum TypeIndex<'a> {
    /// In a directory, the place of the file is part of what a type is called.
    ByAddress(HashMap<TypeAddress, Target>),
    /// A single file may have any name, so only the full name of the type counts.
    ByName(HashMap<&'a str, Target>),
}

impl<'a> TypeIndex<'a> {
    /// Indexes a pool. `files` are those of its version, if whole files are compared.
    fn new(pool: &'a Pool, files: Option<&FileSet>) -> Self {
        if files.is_some_and(|files| files.is_tree) {
            return Self::ByAddress(pool.types_by_address());
        }
        let named = pool
            .types()
            .filter_map(|target| Some((pool.target_name(target)?, target)));
        Self::ByName(named.collect())
    }

    fn find(&self, address: &TypeAddress) -> Option<Target> {
        match self {
            Self::ByAddress(types) => types.get(address).copied(),
            Self::ByName(types) => types.get(&*address.name).copied(),
        }
    }
}
