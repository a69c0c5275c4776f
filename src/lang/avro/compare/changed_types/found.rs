//! Pairs the types of a [found version](crate::lang::FoundTypes) with those of the branch.

use std::path::PathBuf;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::pairs::VersionedTypePair;
use super::types::VersionedType;
use crate::lang::copies::Definition;
use crate::lang::found::{FollowedType, TypeAddress};
use crate::model::OldNew;

/// Maps the types of the baseline to the proposed types that continue them.
///
/// The search through git follows a type from the baseline back to a found version. This adds the remaining
/// step, from the baseline to the branch, on which the type may have been moved or renamed.
pub struct AvroSuccessors {
    /// The successors of each type, keyed by its address in the baseline.
    kept: HashMap<TypeAddress, Vec<Successor>>,
    /// The full names in the baseline.
    old_names: HashSet<String>,
    /// The full names of the types that the branch does not change.
    unchanged: HashSet<String>,
}

/// A proposed type that continues a type of the baseline.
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
    /// The unchanged types are needed to recognize old breaks. Comparing `Order` also compares the `Money`
    /// that it uses, which may have broken long ago. That only counts as an old break if the baseline's `Money`
    /// is compared with the found version too, even if the baseline has no `Order`.
    pub(super) fn pairs<'a>(
        &self,
        types: &'a OldNew<Vec<VersionedType<'a>>>,
        followed: &[FollowedType],
    ) -> Vec<VersionedTypePair<'a>> {
        let followed = followed
            .iter()
            .into_group_map_by(|followed| &followed.in_found);
        let proposed = SelectedTypes::new(&types.new);

        let mut pairs = Vec::new();
        for old in &types.old {
            let mut successors = Vec::new();
            if let Some(followed) = followed.get(&address_of(old)) {
                for followed in followed {
                    successors.extend(self.successors_of(followed, &proposed));
                }
            } else if self.unchanged.contains(name_of(old))
                && let [only] = proposed.named(name_of(old))
            {
                successors.push(*only);
            }
            let successors = successors.into_iter().unique_by(|new| new.id);
            pairs.extend(successors.map(|new| OldNew { old, new }));
        }
        pairs
    }

    /// Returns the `proposed` types that continue a followed type.
    fn successors_of<'a>(
        &self,
        followed: &FollowedType,
        proposed: &SelectedTypes<'a>,
    ) -> Vec<&'a VersionedType<'a>> {
        let mut successors = Vec::new();
        if let Some(old) = &followed.in_baseline
            && let Some(kept) = self.kept.get(old)
        {
            for Successor { path, name } in kept {
                successors.extend(proposed.named(name).iter().filter(|new| new.path == path));
            }
        }

        // The baseline lacks the name, so the branch may have restored a type that was deleted earlier.
        let is_added = !followed.name.is_empty() && !self.old_names.contains(&*followed.name);
        if is_added {
            successors.extend(proposed.named(&followed.name));
        }
        successors
    }
}

/// The selected types of a version, by full name. Copies share a name.
struct SelectedTypes<'a>(HashMap<&'a str, Vec<&'a VersionedType<'a>>>);

impl<'a> SelectedTypes<'a> {
    fn new(types: &'a [VersionedType<'a>]) -> Self {
        let mut by_name: HashMap<_, Vec<_>> = HashMap::default();
        for avro_type in types.iter().filter(|avro_type| avro_type.is_selected()) {
            by_name
                .entry(name_of(avro_type))
                .or_default()
                .push(avro_type);
        }
        Self(by_name)
    }

    fn named(&self, name: &str) -> &[&'a VersionedType<'a>] {
        self.0.get(name).map_or(&[], Vec::as_slice)
    }
}

fn name_of<'a>(avro_type: &VersionedType<'a>) -> &'a str {
    avro_type.name.unwrap_or_default()
}

/// The type must come from a commit, so that the path of its origin is relative to the repository.
fn address_of(avro_type: &VersionedType<'_>) -> TypeAddress {
    TypeAddress {
        file: avro_type.origin.path().into(),
        name: name_of(avro_type).into(),
    }
}
