//! Decides which Avro types of several versions are compared, before any is fully parsed.
//!
//! This is one way for checks and audits, in git and on disk. Files are only containers: they may
//! be split, merged and moved. `types` lists the types, `pairing` finds the versions of each, with
//! the help of `folders`, and `changes` tells which of them changed. `collections` pairs IDL files
//! and protocols, for what they have besides types.

mod version_folder;
mod types;
mod folders;
mod pairing;
mod changes;
mod collections;

use changes::AvroChanges;
pub use collections::{CollectionPair, pairs as pair_collections};
use folders::{FolderLikeness, FolderVersions};
use foldhash::{HashMap, HashSet};
pub use pairing::AvroChain;
pub use types::{
    AvroContents, AvroDefinition, AvroScope, PairedFile, VersionedType, list as list_types,
};

use crate::model::{Origin, Result};

/// How many steps it counts to compare a type with one in a lower version folder.
const STEPS_PER_LOWER_VERSION: usize = 50;

/// Which types a command asks about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum AvroInterest {
    /// Those of the last version that are new or changed.
    Changes,
    /// Those of the file that the user named, even if they are unchanged.
    NamedFile,
    /// All that have several versions, as in an audit.
    History,
}

/// What is to be reported about the Avro types.
#[derive(Default)]
pub struct AvroPlan<'a> {
    /// The versions of each type that is read, oldest first. A new type may have only one.
    pub chains: Vec<AvroChain<'a>>,
    /// The first versions of the types that were added, unless they continue a version folder.
    pub added: Vec<&'a VersionedType<'a>>,
    /// The last versions of the types that were removed.
    pub removed: Vec<&'a VersionedType<'a>>,
}

/// Plans the comparison of the `types` of all versions up to the position `last`. `origin` is what
/// an error is about.
pub fn plan<'a>(
    types: &'a [VersionedType<'a>],
    last: usize,
    interest: AvroInterest,
    origin: &'a Origin,
) -> Result<AvroPlan<'a>> {
    let mut chains = pairing::chains(types);
    chains.retain(is_checked);
    let removed = removed(types, &chains, last, interest);

    let mut independent = Vec::new();
    let mut nested = Vec::new();
    for chain in chains {
        // Only an audit compares the versions of a type that is gone.
        if interest != AvroInterest::History && !exists_in(&chain, last) {
            continue;
        }
        if is_always_nested(&chain) {
            nested.push(chain);
        } else {
            independent.push(chain);
        }
    }

    let mut planner = AvroPlanner {
        types,
        last,
        interest,
        changes: AvroChanges::new(origin, &independent),
        folders: HashMap::default(),
        plan: AvroPlan {
            removed,
            ..AvroPlan::default()
        },
    };
    for chain in independent {
        planner.add_independent(chain)?;
    }
    // A nested type is compared with the types around it, unless it has moved away from them.
    for chain in nested {
        if planner.changes.find_change(&chain)? {
            planner.plan.chains.push(chain);
        }
    }

    let mut plan = planner.plan;
    plan.chains
        .sort_by_key(|chain| chain.last().map(|avro_type| avro_type.id));
    Ok(plan)
}

/// Whether the user asks about any version of a type.
fn is_checked(chain: &AvroChain<'_>) -> bool {
    chain.iter().any(|avro_type| avro_type.is_checked)
}

/// Whether the version at this position has a type.
fn exists_in(chain: &AvroChain<'_>, version: usize) -> bool {
    chain.iter().any(|avro_type| avro_type.version == version)
}

/// Whether a type is defined inside of another one in each of its versions.
fn is_always_nested(chain: &AvroChain<'_>) -> bool {
    chain.iter().all(|avro_type| avro_type.is_nested)
}

/// Returns the last versions of the types that were removed. A check only asks about those of the
/// latest existing version.
fn removed<'a>(
    types: &[VersionedType<'_>],
    chains: &[AvroChain<'a>],
    last: usize,
    interest: AvroInterest,
) -> Vec<&'a VersionedType<'a>> {
    let nested = types.iter().filter(|avro_type| avro_type.is_nested);
    let nested_names: HashSet<_> = nested
        .map(|avro_type| (avro_type.version, avro_type.name))
        .collect();

    let mut removed = Vec::new();
    for &avro_type in chains.iter().filter_map(|chain| chain.last()) {
        let next = avro_type.version + 1;
        let is_reported = match interest {
            AvroInterest::Changes => next == last,
            AvroInterest::NamedFile => false,
            AvroInterest::History => next <= last,
        };
        // A nested type goes with the one around it, and a type that became nested is still there.
        if is_reported && !avro_type.is_nested && !nested_names.contains(&(next, avro_type.name)) {
            removed.push(avro_type);
        }
    }
    removed
}

/// Collects an [`AvroPlan`].
struct AvroPlanner<'a> {
    types: &'a [VersionedType<'a>],
    last: usize,
    interest: AvroInterest,
    changes: AvroChanges<'a>,
    /// The version folders in each version, once they were needed.
    folders: HashMap<usize, FolderVersions<'a>>,
    plan: AvroPlan<'a>,
}

impl<'a> AvroPlanner<'a> {
    /// Plans the comparison of a type that is at the top level of a file in some version. A new
    /// type is compared with those in lower version folders, or else reported as added.
    fn add_independent(&mut self, mut chain: AvroChain<'a>) -> Result<()> {
        let first = chain[0];
        let is_audit = self.interest == AvroInterest::History;
        let is_new = first.version > 0 && (is_audit || first.version == self.last);
        let is_only_in_last = first.version == self.last;
        let has_changed = self.changes.find_change(&chain)?;

        if is_new {
            let lower = self.lower_versions(first)?;
            // A schema that is a whole version was named by the user, who expects a comparison.
            if lower.is_empty() && !first.is_nested && first.definition.is_some() {
                self.plan.added.push(first);
            }
            chain.splice(..0, lower);
        }

        // A type without earlier versions is read to find its errors.
        let is_needed = match self.interest {
            AvroInterest::Changes => has_changed || is_only_in_last,
            AvroInterest::NamedFile => true,
            AvroInterest::History => chain.len() > 1 || is_only_in_last,
        };
        if is_needed {
            self.plan.chains.push(chain);
        }
        Ok(())
    }

    /// Returns the versions of a new type in the lower version folders next to it, oldest first.
    fn lower_versions(&mut self, avro_type: &'a VersionedType<'a>) -> Result<AvroChain<'a>> {
        if avro_type.folder.numbers.is_empty() {
            return Ok(Vec::new());
        }
        let folders = self.folders.entry(avro_type.version).or_insert_with(|| {
            let beside = self
                .types
                .iter()
                .filter(|other| other.version == avro_type.version);
            FolderVersions::new(beside, FolderLikeness::AnyName)
        });

        let mut lower = Vec::new();
        let mut current = avro_type;
        while let Some(next) = folders.next_lower(current) {
            self.changes.spend(STEPS_PER_LOWER_VERSION)?;
            lower.push(next);
            current = next;

            // An audit would report the changes between the lower folders again.
            if self.interest == AvroInterest::History {
                break;
            }
        }
        lower.reverse();
        Ok(lower)
    }
}
