//! Traces messages and enums back through a history.
//!
//! Each version is matched against its predecessor, so types are tracked across moves and renames.
//! Matches are cached because an audit visits the same versions many times.

use std::cell::LazyCell;
use std::sync::{Arc, Mutex};

use foldhash::HashMap;

use super::ProtobufEngine;
use crate::compiler::schema::{Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::{Earlier, FileSet, Matching, Occasion};
use crate::model::OldNew;
use crate::parallel::lock;

/// Maps each type to its counterpart in the previous version.
type Predecessors = HashMap<Target, Target>;

/// The indices of two consecutive readable versions, or of a found version and the proposed one.
type Step = OldNew<usize>;

/// Caches the mapping from types to their predecessors for each pair of consecutive versions.
#[derive(Default)]
pub(super) struct Lineage(Mutex<HashMap<Step, Arc<Predecessors>>>);

/// A type being traced back through the history.
struct Ancestor {
    /// The type's address in the starting version.
    start: TypeAddress,
    /// The type's address in the oldest version it has been found in so far.
    last_seen: TypeAddress,
    /// The type in the version currently being searched, if present.
    current: Option<Target>,
}

impl ProtobufEngine {
    /// Returns the counterparts of `types` in every version before `index`, newest first.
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
        for old in self.options.full_versions_before(index).rev() {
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

    /// Advances all ancestors to `step.old`, whose declarations are in `pool`. Returns the types
    /// found there, each with its starting address.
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
                // A type that was removed and later restored can only be found by name.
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

    pub(super) fn predecessors(&self, step: OldNew<usize>) -> Arc<Predecessors> {
        if let Some(known) = lock(&self.lineage.0).get(&step) {
            return Arc::clone(known);
        }

        // Match the two versions without holding the cache lock, so that other threads can work on
        // other versions.
        let matched = Arc::new(self.match_types(step).unwrap_or_default());
        lock(&self.lineage.0).insert(step, Arc::clone(&matched));
        matched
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

/// An index of the types in one version.
enum TypeIndex<'a> {
    /// In a directory, a type is identified by its file and full name.
    ByAddress(HashMap<TypeAddress, Target>),
    /// In a single-file input, the file name is irrelevant.
    ByName(HashMap<&'a str, Target>),
}

impl<'a> TypeIndex<'a> {
    /// Indexes `pool`. `files` is set when whole files are compared.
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
