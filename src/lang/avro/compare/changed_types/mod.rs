//! Pairs the types of two versions and selects the changed ones, before any is fully parsed.
//!
//! Files are only containers: they may be split, merged and moved. `types` lists the types, `pairs`
//! matches them, and `changes` compares their outlines.
//! `collections` and `protocol` handle the parts of IDL files and protocols that are not types.

mod types;
mod renames;
mod pairs;
mod found;
mod changes;
mod collections;
mod protocol;

use changes::AvroChanges;
pub use changes::RedirectedUse;
pub use collections::{CollectionPair, has_other_statements, pair_collections};
pub use found::AvroSuccessors;
use pairs::AvroPairing;
pub use pairs::VersionedTypePair;
pub use protocol::header_violations;
pub use renames::{exclusive_names, keeps_most_fields};
pub use types::{
    PairedFile, UnionFiles, VersionedType, changes_unshared_union, list_types, paired_files,
};

use crate::lang::copies::{Ambiguity, Definition};
use crate::lang::found::FollowedType;
use crate::model::{ErrorKind, InputError, OldNew, Origin, Result};

/// The checked types that differ between two versions.
#[derive(Default)]
pub struct TypeChanges<'a> {
    /// All pairs, including those that are the same.
    pub paired: Vec<VersionedTypePair<'a>>,
    pub changed: Vec<VersionedTypePair<'a>>,
    pub ambiguities: Vec<Ambiguity<&'a VersionedType<'a>>>,
    pub redirected: Vec<RedirectedUse<'a>>,
    pub added: Vec<&'a VersionedType<'a>>,
    pub removed: Vec<&'a VersionedType<'a>>,
}

impl<'a> TypeChanges<'a> {
    /// Fails if the dependency graph is too complex. The error is attributed to `origin`.
    pub fn new(types: &'a OldNew<Vec<VersionedType<'a>>>, origin: &'a Origin) -> Result<Self> {
        let AvroPairing {
            mut pairs,
            mut left,
            ambiguities,
            ..
        } = AvroPairing::new(types).ok_or_else(|| too_many_renames(origin))?;
        pairs.retain(|pair| pair.old.is_selected() || pair.new.is_selected());
        for unpaired in [&mut left.old, &mut left.new] {
            unpaired.retain(|avro_type| avro_type.is_selected() && !avro_type.is_nested());
        }
        left.new.retain(|added| !added.is_in_version);

        Ok(Self {
            ambiguities,
            added: left.new,
            removed: left.old,
            ..changed_pairs(pairs, origin)?
        })
    }

    /// Like [`Self::new`], but only pairs the `followed` types of a found version.
    pub fn of_found(
        types: &'a OldNew<Vec<VersionedType<'a>>>,
        followed: &[FollowedType],
        successors: &AvroSuccessors,
        origin: &'a Origin,
    ) -> Result<Self> {
        changed_pairs(successors.pairs(types, followed), origin)
    }
}

fn too_many_renames(origin: &Origin) -> InputError {
    InputError::new(
        ErrorKind::TooLarge,
        origin,
        "too many Avro records were added and removed to detect renames",
    )
    .help("split the change into smaller ones")
}

/// Selects the pairs whose outlines differ.
fn changed_pairs<'a>(
    mut pairs: Vec<VersionedTypePair<'a>>,
    origin: &'a Origin,
) -> Result<TypeChanges<'a>> {
    let is_nested = |pair: &VersionedTypePair<'_>| pair.old.is_nested() && pair.new.is_nested();

    // Types in test directories are not independent: the types that use them are also compared, to
    // reveal whether production schemas are affected.
    let independent = pairs
        .iter()
        .copied()
        .filter(|pair| !is_nested(pair) && !pair.new.to_source_file().is_test_or_third_party());
    let mut outlines = AvroChanges::new(origin, independent);

    // A nested type is compared as part of its parent, unless it has moved out.
    pairs.sort_by_key(|pair| (is_nested(pair), pair.new.id));
    let mut changed = Vec::new();
    for &pair in &pairs {
        if outlines.find_change(pair)? {
            changed.push(pair);
        }
    }
    Ok(TypeChanges {
        paired: pairs,
        changed,
        redirected: outlines.redirected,
        ..TypeChanges::default()
    })
}
