//! Pairs the types of two versions and selects the changed ones, before any is fully parsed.
//!
//! Files are only containers: they may be split, merged and moved. `types` lists the types, `pairs`
//! matches them, and `changes` compares their outlines.
//! `collections` and `protocol` handle the parts of IDL files and protocols that are not types.

mod types;
mod renames;

mod pairs;
mod changes;
mod collections;
mod protocol;

use changes::AvroChanges;
pub use collections::{CollectionPair, has_other_statements, pair_collections};
use foldhash::HashSet;
use pairs::AvroPairing;
pub use pairs::VersionedTypePair;
pub use protocol::header_violations;
pub use renames::{exclusive_names, keeps_most_fields};
pub use types::{
    PairedFile, UnionFiles, VersionedType, list_types, moved_to_excluded_paths, paired_files,
};

use crate::model::{ErrorKind, Exclusions, InputError, OldNew, Origin, Result};

/// The checked types that differ between two versions.
#[derive(Default)]
pub struct TypeChanges<'a> {
    pub changed: Vec<VersionedTypePair<'a>>,
    pub added: Vec<&'a VersionedType<'a>>,
    pub removed: Vec<&'a VersionedType<'a>>,
}

impl<'a> TypeChanges<'a> {
    /// Fails if the dependency graph is too complex. The error is attributed to `origin`.
    pub fn new(
        types: &'a OldNew<Vec<VersionedType<'a>>>,
        exclusions: &Exclusions,
        origin: &Origin,
    ) -> Result<Self> {
        let is_checked = |avro_type: &VersionedType<'_>| {
            avro_type.checked_path.is_some() && !exclusions.has_namespace(avro_type.namespace())
        };

        let AvroPairing {
            mut pairs,
            mut left,
            ..
        } = AvroPairing::new(types).ok_or_else(|| too_many_renames(origin))?;
        pairs.retain(|pair| is_checked(pair.old) || is_checked(pair.new));
        for unpaired in [&mut left.old, &mut left.new] {
            unpaired.retain(|avro_type| is_checked(avro_type) && !avro_type.is_nested);
        }

        drop_surviving(&mut left.old, &types.new);

        Ok(Self {
            changed: changed_pairs(pairs, origin)?,
            added: left.new,
            removed: left.old,
        })
    }
}

/// Drops the `removed` types that still exist: nested in another type or, if their file was
/// deleted, in another checked file. A test or third-party copy does not replace a production type.
fn drop_surviving(removed: &mut Vec<&VersionedType<'_>>, new_types: &[VersionedType<'_>]) {
    if removed.is_empty() {
        return;
    }

    let is_production =
        |avro_type: &VersionedType<'_>| !avro_type.to_source_file().is_test_or_third_party();
    let key = |new| (VersionedType::element(new), is_production(new));
    let paths: HashSet<_> = new_types.iter().map(|new| new.path).collect();
    let nested: HashSet<_> = new_types
        .iter()
        .filter(|new| new.is_nested)
        .map(key)
        .collect();
    let checked: HashSet<_> = new_types
        .iter()
        .filter(|new| new.checked_path.is_some())
        .map(key)
        .collect();

    removed.retain(|old| {
        let is_file_deleted = !paths.contains(old.path);
        let copies = [(old.element(), true), (old.element(), is_production(old))];
        !copies
            .iter()
            .any(|copy| nested.contains(copy) || (is_file_deleted && checked.contains(copy)))
    });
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
    origin: &Origin,
) -> Result<Vec<VersionedTypePair<'a>>> {
    let is_nested = |pair: &VersionedTypePair<'_>| pair.old.is_nested && pair.new.is_nested;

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
    for pair in pairs {
        if outlines.find_change(pair)? {
            changed.push(pair);
        }
    }
    Ok(changed)
}
