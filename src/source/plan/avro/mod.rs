//! Decides which Avro types of several versions are compared, before any is fully parsed.
//!
//! This is one way for checks and audits, in git and on disk. Files are only containers: they may
//! be split, merged and moved. `units` lists the types, `pairing` finds the versions of each, with
//! the help of `folders`, and `changes` tells which of them changed. `collections` pairs IDL files
//! and protocols, for what they have besides types.

mod version_folder;
mod units;
mod folders;
mod pairing;
mod changes;
mod collections;

use foldhash::{HashMap, HashSet};

use changes::AvroChanges;
pub use collections::{CollectionPair, pairs as pair_collections};
use folders::{FolderLikeness, FolderVersions};
pub use pairing::AvroChain;
pub use units::{
    AvroContents, AvroDefinition, AvroScope, AvroUnit, PairedFile, list as list_units,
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
    pub added: Vec<&'a AvroUnit<'a>>,
    /// The last versions of the types that were removed.
    pub removed: Vec<&'a AvroUnit<'a>>,
}

/// Plans the comparison of the `units` of all versions up to the position `last`. `origin` is what
/// an error is about.
pub fn plan<'a>(
    units: &'a [AvroUnit<'a>],
    last: usize,
    interest: AvroInterest,
    origin: &'a Origin,
) -> Result<AvroPlan<'a>> {
    let mut chains = pairing::chains(units);
    chains.retain(is_checked);
    let removed = removed(units, &chains, last, interest);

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
        units,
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
        if planner.changes.has_changed(&chain)? {
            planner.plan.chains.push(chain);
        }
    }

    let mut plan = planner.plan;
    plan.chains
        .sort_by_key(|chain| chain.last().map(|unit| unit.id));
    Ok(plan)
}

/// Whether the user asks about any version of a type.
fn is_checked(chain: &AvroChain<'_>) -> bool {
    chain.iter().any(|unit| unit.is_checked)
}

/// Whether the version at this position has a type.
fn exists_in(chain: &AvroChain<'_>, version: usize) -> bool {
    chain.iter().any(|unit| unit.version == version)
}

/// Whether a type is defined inside of another one in each of its versions.
fn is_always_nested(chain: &AvroChain<'_>) -> bool {
    chain.iter().all(|unit| unit.is_nested)
}

/// Returns the last versions of the types that were removed. A check only asks about those of the
/// latest existing version.
fn removed<'a>(
    units: &[AvroUnit<'_>],
    chains: &[AvroChain<'a>],
    last: usize,
    interest: AvroInterest,
) -> Vec<&'a AvroUnit<'a>> {
    let nested = units.iter().filter(|unit| unit.is_nested);
    let nested_names: HashSet<_> = nested.map(|unit| (unit.version, unit.name)).collect();

    let mut removed = Vec::new();
    for &unit in chains.iter().filter_map(|chain| chain.last()) {
        let next = unit.version + 1;
        let is_asked = match interest {
            AvroInterest::Changes => next == last,
            AvroInterest::NamedFile => false,
            AvroInterest::History => next <= last,
        };
        if is_asked && !unit.is_nested && !nested_names.contains(&(next, unit.name)) {
            removed.push(unit);
        }
    }
    removed
}

/// Collects an [`AvroPlan`].
struct AvroPlanner<'a> {
    units: &'a [AvroUnit<'a>],
    last: usize,
    interest: AvroInterest,
    changes: AvroChanges<'a>,
    /// The version folders in each version, once they were needed.
    folders: HashMap<usize, FolderVersions<'a>>,
    plan: AvroPlan<'a>,
}

impl<'a> AvroPlanner<'a> {
    /// Adds a type that is at the top level of a file in some version.
    fn add_independent(&mut self, mut chain: AvroChain<'a>) -> Result<()> {
        let first = chain[0];
        let is_audit = self.interest == AvroInterest::History;
        let is_new = first.version > 0 && (is_audit || first.version == self.last);
        let is_only_proposed = first.version == self.last;
        let has_changed = self.changes.has_changed(&chain)?;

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
            AvroInterest::Changes => has_changed || is_only_proposed,
            AvroInterest::NamedFile => true,
            AvroInterest::History => chain.len() > 1 || is_only_proposed,
        };
        if is_needed {
            self.plan.chains.push(chain);
        }
        Ok(())
    }

    /// Returns the versions of a new type in the lower version folders next to it, oldest first.
    fn lower_versions(&mut self, unit: &'a AvroUnit<'a>) -> Result<AvroChain<'a>> {
        if unit.folder.numbers.is_empty() {
            return Ok(Vec::new());
        }
        let folders = self.folders.entry(unit.version).or_insert_with(|| {
            let beside = self
                .units
                .iter()
                .filter(|other| other.version == unit.version);
            FolderVersions::new(beside, FolderLikeness::AnyName)
        });

        let mut lower = Vec::new();
        let mut current = unit;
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
