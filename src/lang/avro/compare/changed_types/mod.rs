//! Pairs the types of two versions and selects the changed ones, before any is fully parsed.
//!
//! Files may be split, merged and moved, so types are paired rather than files. All steps work on
//! *outlines*, which summarize the types that a file defines and uses.
//!
//! - `types` lists the types of each version.
//! - `pairs` matches them, and asks `renames` about records that may have been renamed.
//! - `topics` adds the pairs of files whose top-level type was replaced.
//! - `found` replaces `pairs` for a version that was found in git, whose types have already been followed
//!   from commit to commit.
//! - `changes` selects the pairs whose outlines differ.
//! - `collections` pairs IDL files and protocols, and `protocol` compares their parts that are not types.

mod types;
mod topics;
mod renames;
mod pairs;
mod found;
mod changes;
mod collections;
mod protocol;

use changes::AvroChanges;
pub use changes::RedirectedUse;
pub use collections::{CollectionPair, pair_collections, statements_changed};
pub use found::AvroSuccessors;
use pairs::AvroPairing;
pub use pairs::VersionedTypePair;
pub use protocol::header_violations;
pub use renames::{exclusive_names, keeps_most_fields};
pub use types::{
    AvroDefinition, PairedFile, UnionFiles, VersionedType, changes_unshared_union, list_types,
    paired_files,
};

use crate::lang::copies::{Ambiguity, Definition};
use crate::lang::found::FollowedType;
use crate::model::{ErrorKind, InputError, OldNew, Origin, Result};

/// The checked types that differ between two versions.
#[derive(Default)]
pub struct TypeChanges<'a> {
    /// All pairs, including unchanged ones.
    pub paired: Vec<VersionedTypePair<'a>>,
    /// The pairs to parse and compare. A changed type is left out if the comparison of another includes it.
    pub changed: Vec<VersionedTypePair<'a>>,
    /// The unchanged pairs with a default that depends on a changed type.
    pub with_affected_defaults: Vec<VersionedTypePair<'a>>,
    /// The copies and renames that can be paired in more than one way.
    pub ambiguities: Vec<Ambiguity<&'a VersionedType<'a>>>,
    /// The removed records that may have been renamed with their files, each with a possible successor. Grouped by
    /// the old record.
    pub possible_renames: Vec<VersionedTypePair<'a>>,
    pub redirected: Vec<RedirectedUse<'a>>,
    pub added: Vec<&'a VersionedType<'a>>,
    pub removed: Vec<&'a VersionedType<'a>>,
}

impl<'a> TypeChanges<'a> {
    /// Pairs `types` and selects the changed pairs.
    ///
    /// Fails if there are too many possible renames, or if the dependency graph is too complex. The error is
    /// attributed to `origin`.
    pub fn new(types: &'a OldNew<Vec<VersionedType<'a>>>, origin: &'a Origin) -> Result<Self> {
        let AvroPairing {
            mut pairs,
            mut left,
            ambiguities,
            possible_renames,
            ..
        } = AvroPairing::new(types).ok_or_else(|| too_many_renames(origin))?;
        pairs.retain(|pair| pair.old.is_selected() || pair.new.is_selected());
        for unpaired in [&mut left.old, &mut left.new] {
            unpaired.retain(|avro_type| avro_type.is_selected() && !avro_type.is_nested());
        }
        left.new.retain(|added| !added.is_in_history);

        Ok(Self {
            ambiguities,
            possible_renames,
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

/// Whether a change to a type is reported once, and not again for each type that uses it. Types in test and vendor
/// directories are not independent: their users are compared too, to reveal whether production schemas are affected.
pub fn is_independent(pair: &VersionedTypePair<'_>) -> bool {
    !is_nested(pair) && !pair.new.to_source_file().is_test_or_third_party()
}

fn is_nested(pair: &VersionedTypePair<'_>) -> bool {
    pair.old.is_nested() && pair.new.is_nested()
}

/// Selects the pairs whose outlines differ.
fn changed_pairs<'a>(
    mut pairs: Vec<VersionedTypePair<'a>>,
    origin: &'a Origin,
) -> Result<TypeChanges<'a>> {
    let independent = pairs.iter().copied().filter(is_independent);
    let mut outlines = AvroChanges::new(origin, independent);

    // A nested type is compared as part of its parent, unless it has moved out.
    pairs.sort_by_key(|pair| (is_nested(pair), pair.new.id));
    let mut changed = Vec::new();
    for &pair in &pairs {
        if outlines.needs_comparison(pair)? {
            changed.push(pair);
        }
    }
    Ok(TypeChanges {
        paired: pairs,
        changed,
        with_affected_defaults: outlines.with_affected_defaults,
        redirected: outlines.redirected,
        ..TypeChanges::default()
    })
}
