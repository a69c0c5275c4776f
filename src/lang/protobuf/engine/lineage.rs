//! Traces messages and enums back through a history.
//!
//! Each version is matched against its predecessor, so types are tracked across moves and renames.
//! Matches are cached because an audit visits the same versions many times.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::ProtobufEngine;
use crate::compiler::schema::{Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::diff::{Diff, SwitchDiff};
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::lang::protobuf::load::files::RenamedPackages;
use crate::lang::protobuf::{Earlier, Matching, Occasion};
use crate::model::OldNew;
use crate::vfs::{Cache, memoized};

/// Maps each type to its counterpart in the previous version.
type Predecessors = HashMap<Target, Target>;

/// Maps each type to the types of the previous version from which a field or a method switched to it.
type FormerTypes = HashMap<Target, Vec<Target>>;

/// Maps each earlier version that has a type to its counterpart there.
type Counterparts = HashMap<usize, Target>;

type DeletedTypes = HashMap<Arc<str>, Target>;

/// The types of a version, sorted by name. An audit has hundreds of these, and a hash table takes ten times the memory.
type TypeIndex = Vec<Target>;

/// The indices of two versions that are consecutive among those that loaded, or of a found version and
/// the proposed one.
type Step = OldNew<usize>;

/// Caches the results of matching each [`Step`]. Otherwise, tracing a single type would take as long as
/// comparing all versions.
#[derive(Default)]
pub(super) struct Lineage {
    predecessors: Cache<Step, Arc<Predecessors>>,
    former_types: Cache<Step, Arc<FormerTypes>>,
    renamed_packages: Cache<Step, Arc<RenamedPackages>>,
    deleted_types: Cache<Step, Arc<DeletedTypes>>,
    types: Cache<usize, Arc<TypeIndex>>,
    counterparts: Cache<(usize, Target), Arc<Counterparts>>,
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

    pub(super) fn numbered(&self, number: i32) -> Option<Member<'_>> {
        self.members()?.numbered(number)
    }
}

impl ProtobufEngine {
    /// Returns the counterparts of `types` in the versions before `index`, newest first. Skips found
    /// versions, and versions that failed to load.
    pub fn earlier_versions_of(&self, types: &[Target], index: usize) -> Vec<Earlier> {
        let Some(start) = self.pool(index) else {
            return Vec::new();
        };
        let mut earlier = Vec::new();
        for (version, pool) in self.pools_before(index) {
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

    /// Follows a type of version `index` through the versions before it, newest first. Skips found
    /// versions and those that failed to load. Stops where the name belonged to an unrelated type.
    pub(super) fn ancestors(&self, index: usize, target: Target) -> impl Iterator<Item = Ancestor> {
        let start = self.pool(index).unwrap_or_default();
        let mut last_seen = TypeAddress::of(&start, target);
        let (mut new, mut current) = (index, Some(target));

        self.pools_before(index).map_while(move |(old, pool)| {
            let step = OldNew { old, new };
            current = current.and_then(|later| self.predecessors(step).get(&later).copied());
            if current.is_none() {
                // A type that was removed and later restored can only be found by name.
                let address = last_seen.as_mut()?;
                current = self.find_type(old, address).or_else(|| {
                    address.name = self.renamed_packages(step).former_name(&address.name);
                    self.deleted_types(step).get(&address.name).copied()
                });
                if current
                    .is_some_and(|namesake| self.only_shares_name(step, namesake, (&start, target)))
                {
                    return None;
                }
            }
            if let Some(target) = current {
                last_seen = TypeAddress::of(&pool, target);
            }
            new = old;
            Some(Ancestor {
                version: old,
                pool,
                target: current,
            })
        })
    }

    /// Whether the old one of two `types` is among the [ancestors](Self::ancestors) of the new one.
    pub(super) fn is_ancestor(&self, indices: OldNew<usize>, types: OldNew<Target>) -> bool {
        let key = (indices.new, types.new);
        let counterparts = memoized(&self.lineage.counterparts, key, || {
            let ancestors = self.ancestors(indices.new, types.new);
            Arc::new(
                ancestors
                    .filter_map(|ancestor| Some((ancestor.version, ancestor.target?)))
                    .collect(),
            )
        });
        counterparts.get(&indices.old) == Some(&types.old)
    }

    fn renamed_packages(&self, step: Step) -> Arc<RenamedPackages> {
        memoized(&self.lineage.renamed_packages, step, || {
            let pools = self.pools(step).unwrap_or_default();
            Arc::new(RenamedPackages::between(pools.as_ref().map(Arc::as_ref)))
        })
    }

    /// Returns the types that only the old version of `step` has, by their full names. One of them can come back in
    /// any file, whereas a type that lives on would only have gained a copy.
    fn deleted_types(&self, step: Step) -> Arc<DeletedTypes> {
        memoized(&self.lineage.deleted_types, step, || {
            let pool = self.pool(step.old).unwrap_or_default();
            let kept: HashSet<Target> = self.predecessors(step).values().copied().collect();
            let deleted = pool.types().filter(|target| !kept.contains(target));
            let entry = |target| Some((TypeAddress::of(&pool, target)?.name, target));
            Arc::new(deleted.filter_map(entry).collect())
        })
    }

    /// Whether `namesake`, a type in the old version of `step`, is unrelated to the `later` type of
    /// that name.
    ///
    /// Suppose that v2 renames `Address` to `PostalAddress` in all fields that use it, and v3 adds a
    /// new `Address`. The new type never reads the data of the old one, so its numbers must not count
    /// as reused. The types are still related if one of those fields uses the new `Address`.
    fn only_shares_name(
        &self,
        step: Step,
        namesake: Target,
        (later_pool, later): (&Pool, Target),
    ) -> bool {
        let predecessors = self.predecessors(step);
        let successor = predecessors.iter().find(|(_, former)| **former == namesake);
        let (Some((&successor, _)), Some(pools)) = (successor, self.pools(step)) else {
            return false;
        };
        let users = |pool: &Pool, target| -> HashSet<_> {
            let fields = pool.fields_using(target);
            fields
                .map(|(message, field)| (Arc::clone(&message.name), field.number))
                .collect()
        };

        let former_users = users(&pools.old, namesake);
        pools.old.target_name(namesake) != pools.new.target_name(successor)
            && !former_users.is_empty()
            && former_users.is_subset(&users(&pools.new, successor))
            && former_users.is_disjoint(&users(later_pool, later))
    }

    /// Returns the old types from which a field or a method switched to `new`. They are too
    /// different from `new` to be matched with it, but one of them may still be the same type under
    /// another name.
    pub(super) fn types_before_switch(&self, step: Step, new: Target) -> Vec<Target> {
        let former_types = memoized(&self.lineage.former_types, step, || {
            let mut by_new: HashMap<_, Vec<_>> = HashMap::default();
            self.with_matching(step, |matching| {
                for SwitchDiff { diff, .. } in Diff::new(matching).switch_diffs {
                    by_new.entry(diff.ids.new).or_default().push(diff.ids.old);
                }
            });
            Arc::new(by_new)
        });
        former_types.get(&new).cloned().unwrap_or_default()
    }

    fn pools_before(&self, index: usize) -> impl Iterator<Item = (usize, Arc<Pool>)> {
        let versions = self.options.full_versions_before(index).rev();
        versions.filter_map(|version| Some((version, self.pool(version)?)))
    }

    /// Returns the types of a version that have this full name.
    pub(super) fn types_named(&self, version: usize, name: &str) -> Vec<Target> {
        let Some(pool) = self.pool(version) else {
            return Vec::new();
        };
        let name_of = |target: &Target| pool.target_name(*target).unwrap_or_default();
        let types = memoized(&self.lineage.types, version, || {
            Arc::new(pool.types().sorted_by_key(name_of).collect())
        });
        let first = types.partition_point(|target| name_of(target) < name);
        let later = types[first..].iter().copied();
        later.take_while(|target| name_of(target) == name).collect()
    }

    pub(super) fn find_type(&self, version: usize, address: &TypeAddress) -> Option<Target> {
        let pool = self.pool(version)?;
        // A directory or a descriptor set needs the file to tell copies of a type apart, whereas a single file can
        // have another name in each version.
        let is_tree = self.files(version).is_some_and(|files| files.is_tree);
        let is_in_file =
            |target: &Target| TypeAddress::of(&pool, *target).as_ref() == Some(address);
        let namesakes = self.types_named(version, &address.name);
        namesakes
            .into_iter()
            .rfind(|target| !is_tree || is_in_file(target))
    }

    pub(super) fn predecessors(&self, step: Step) -> Arc<Predecessors> {
        memoized(&self.lineage.predecessors, step, || {
            Arc::new(
                self.with_matching(step, predecessors_in)
                    .unwrap_or_default(),
            )
        })
    }

    /// Matches two versions the same way a comparison does. Returns `None` if either failed to load or
    /// has no valid root message.
    fn with_matching<T>(&self, step: Step, query: impl FnOnce(&Matching<'_>) -> T) -> Option<T> {
        if let Some(files) = self.files_of_both(step) {
            return Some(query(&self.match_files(step, files)));
        }

        let roots = self.root_messages(step)?;
        Some(query(&Matching::of_roots(roots.as_ref())))
    }
}

fn predecessors_in(matching: &Matching<'_>) -> Predecessors {
    let pairs = matching.compared_types();
    pairs.map(|types| (types.new, types.old)).collect()
}
