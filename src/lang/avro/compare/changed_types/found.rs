//! Pairs the types of a [found version](crate::lang::FoundTypes) with those of the branch.

use std::path::PathBuf;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::pairs::VersionedTypePair;
use super::types::VersionedType;
use crate::lang::copies::Definition;
use crate::lang::found::{FollowedType, TypeAddress};
use crate::model::OldNew;

/// Finds the proposed types by what the history before the branch knows about them.
pub struct AvroSuccessors {
    /// By address in the baseline.
    kept: HashMap<TypeAddress, Vec<Successor>>,
    /// The full names in the baseline.
    old_names: HashSet<String>,
}

/// A proposed type that continues one of the baseline.
struct Successor {
    path: PathBuf,
    name: String,
}

impl AvroSuccessors {
    /// `pairs` relate the types of the `baseline` to the proposed ones.
    pub fn new(baseline: &[VersionedType<'_>], pairs: &[VersionedTypePair<'_>]) -> Self {
        let mut kept: HashMap<_, Vec<_>> = HashMap::default();
        for OldNew { old, new } in pairs {
            let successor = Successor {
                path: new.path.to_owned(),
                name: name_of(new).to_owned(),
            };
            kept.entry(address_of(old)).or_default().push(successor);
        }
        let old_names = baseline.iter().map(|old| name_of(old).to_owned()).collect();
        Self { kept, old_names }
    }

    /// Pairs the `followed` types of the found version with their selected successors.
    pub(super) fn pairs<'a>(
        &self,
        types: &'a OldNew<Vec<VersionedType<'a>>>,
        followed: &[FollowedType],
    ) -> Vec<VersionedTypePair<'a>> {
        let found: HashMap<_, _> = types.old.iter().map(|old| (address_of(old), old)).collect();
        let selected = types.new.iter().filter(|new| new.is_selected());
        let by_name = selected.into_group_map_by(|new| name_of(new));
        let named = |name: &str| by_name.get(name).into_iter().flatten().copied();

        let mut pairs = Vec::new();
        for followed in followed {
            let Some(&old) = found.get(&followed.in_found) else {
                continue;
            };
            let pair = |new| OldNew { old, new };
            let kept = followed.in_baseline.iter();
            for Successor { path, name } in
                kept.filter_map(|address| self.kept.get(address)).flatten()
            {
                pairs.extend(named(name).filter(|new| new.path == path).map(pair));
            }
            if !followed.name.is_empty() && !self.old_names.contains(&*followed.name) {
                pairs.extend(named(&followed.name).map(pair));
            }
        }
        let ids = |pair: &VersionedTypePair<'_>| pair.map(|side| side.id);
        pairs.into_iter().unique_by(ids).collect()
    }
}

fn name_of<'a>(avro_type: &VersionedType<'a>) -> &'a str {
    avro_type.name.unwrap_or_default()
}

/// The type must be in a commit, where an origin has the path in the repository.
fn address_of(avro_type: &VersionedType<'_>) -> TypeAddress {
    TypeAddress {
        file: avro_type.origin.path().into(),
        name: name_of(avro_type).into(),
    }
}
