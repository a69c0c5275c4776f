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
    /// Those whose definitions the branch leaves as they are.
    unchanged: HashSet<String>,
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
        let mut unchanged = HashSet::default();
        for &OldNew { old, new } in pairs {
            if old.name.is_some() && old.name == new.name && old.digest() == new.digest() {
                unchanged.insert(name_of(old).to_owned());
            }
            let successor = Successor {
                path: new.path.to_owned(),
                name: name_of(new).to_owned(),
            };
            kept.entry(address_of(old)).or_default().push(successor);
        }
        let old_names = baseline.iter().map(|old| name_of(old).to_owned()).collect();
        Self {
            kept,
            old_names,
            unchanged,
        }
    }

    /// Pairs the `followed` types of the found version, and the unchanged types that they use, with their
    /// selected successors.
    ///
    /// A schema contains the types that it uses. Their old breaks are only recognized as such if the
    /// baseline is also compared for them, even where it lacks the user.
    pub(super) fn pairs<'a>(
        &self,
        types: &'a OldNew<Vec<VersionedType<'a>>>,
        followed: &[FollowedType],
    ) -> Vec<VersionedTypePair<'a>> {
        let followed = followed
            .iter()
            .into_group_map_by(|followed| &followed.in_found);
        let selected = types.new.iter().filter(|new| new.is_selected());
        let by_name = selected.into_group_map_by(|new| name_of(new));
        let named = |name: &str| by_name.get(name).map_or(&[][..], Vec::as_slice);

        let mut pairs = Vec::new();
        for old in &types.old {
            let mut successors = Vec::new();
            if let Some(followed) = followed.get(&address_of(old)) {
                for followed in followed {
                    successors.extend(self.of(followed, named));
                }
            } else if self.unchanged.contains(name_of(old))
                && let [only] = named(name_of(old))
            {
                successors.push(*only);
            }
            let successors = successors.into_iter().unique_by(|new| new.id);
            pairs.extend(successors.map(|new| OldNew { old, new }));
        }
        pairs
    }

    /// Returns the successors of a type, given the proposed types that are `named` in a certain way.
    fn of<'a, 'n>(
        &self,
        followed: &FollowedType,
        named: impl Fn(&str) -> &'n [&'a VersionedType<'a>],
    ) -> Vec<&'a VersionedType<'a>>
    where
        'a: 'n,
    {
        let mut successors = Vec::new();
        let kept = followed.in_baseline.as_ref();
        for Successor { path, name } in kept
            .and_then(|old| self.kept.get(old))
            .into_iter()
            .flatten()
        {
            successors.extend(named(name).iter().filter(|new| new.path == path));
        }

        let is_added = !followed.name.is_empty() && !self.old_names.contains(&*followed.name);
        if is_added {
            successors.extend(named(&followed.name));
        }
        successors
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
