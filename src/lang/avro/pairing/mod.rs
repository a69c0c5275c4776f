//! Pairs the types of two versions and selects the changed ones, before any is fully parsed.
//!
//! Files are only containers: they may be split, merged and moved. `types` lists the types, `pairs`
//! matches them with the help of `directories`, and `changes` compares their outlines.
//! `collections` and `protocol` handle the parts of IDL files and protocols that are not types.

mod version_directory;
mod types;
mod directories;
mod pairs;
mod changes;
mod collections;
mod protocol;

use std::cell::LazyCell;

use changes::AvroChanges;
pub use collections::{CollectionPair, has_other_statements, pair_collections};
use directories::{DirectoryLikeness, DirectoryVersions};
use foldhash::HashSet;
use pairs::AvroPairing;
pub use pairs::VersionedTypePair;
pub use protocol::header_violations;
pub use types::{
    PairedFile, UnionFiles, VersionedType, list_types, moved_to_excluded_paths, paired_files,
};

use crate::model::{Exclusions, OldNew, Origin, Result};

/// The cost of comparing a type with one in a lower version directory, in steps.
const STEPS_PER_LOWER_VERSION: usize = 50;

/// The checked types that differ between two versions.
#[derive(Default)]
pub struct TypeChanges<'a> {
    pub changed: Vec<VersionedTypePair<'a>>,
    pub added: Vec<AddedType<'a>>,
    pub removed: Vec<&'a VersionedType<'a>>,
}

/// A top-level type that the old version lacks.
pub struct AddedType<'a> {
    pub new: &'a VersionedType<'a>,
    /// The same type in lower version directories of the new version, nearest first.
    pub predecessors: Vec<&'a VersionedType<'a>>,
}

impl<'a> TypeChanges<'a> {
    /// Fails with an error about `origin` if the types depend on each other in too many ways.
    pub fn new(
        types: &'a OldNew<Vec<VersionedType<'a>>>,
        exclusions: &Exclusions,
        max_predecessors: usize,
        origin: &Origin,
    ) -> Result<Self> {
        let is_checked = |avro_type: &VersionedType<'_>| {
            avro_type.checked_path.is_some() && !exclusions.has_namespace(avro_type.namespace())
        };
        let is_nested = |pair: &VersionedTypePair<'_>| pair.old.is_nested && pair.new.is_nested;

        let AvroPairing {
            mut pairs,
            mut left,
            ..
        } = AvroPairing::new(&Vec::from_iter(&types.old), Vec::from_iter(&types.new));
        pairs.retain(|pair| is_checked(pair.old) || is_checked(pair.new));
        for unpaired in [&mut left.old, &mut left.new] {
            unpaired.retain(|avro_type| is_checked(avro_type) && !avro_type.is_nested);
        }

        // The users of a test type are compared too, which shows whether production depends on it.
        let independent = pairs
            .iter()
            .copied()
            .filter(|pair| !is_nested(pair) && !pair.new.to_source_file().is_test_or_third_party());
        let mut outlines = AvroChanges::new(origin, independent);

        // A nested type is compared as a part of its parent, unless it has moved away from it.
        let mut changes = Self::default();
        pairs.sort_by_key(|pair| (is_nested(pair), pair.new.id));
        for pair in pairs {
            if outlines.find_change(pair)? {
                changes.changed.push(pair);
            }
        }

        let directories =
            LazyCell::new(|| DirectoryVersions::new(&types.new, DirectoryLikeness::AnyName));
        for new in left.new {
            let mut predecessors = Vec::new();
            if !new.directory.numbers.is_empty() && max_predecessors > 0 {
                let lower = std::iter::successors(directories.next_lower(new), |higher| {
                    directories.next_lower(higher)
                });
                predecessors.extend(lower.take(max_predecessors));
            }
            outlines.spend(predecessors.len() * STEPS_PER_LOWER_VERSION)?;
            changes.added.push(AddedType { new, predecessors });
        }

        // A type that became nested is still there.
        let nested = types.new.iter().filter(|new| new.is_nested);
        let nested_names: HashSet<_> = nested.map(|new| new.name).collect();
        changes.removed = left.old;
        changes
            .removed
            .retain(|old| !nested_names.contains(&old.name));
        Ok(changes)
    }
}
