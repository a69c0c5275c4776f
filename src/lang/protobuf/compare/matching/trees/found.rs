//! Pairs the types of a [found version](crate::lang::FoundTypes) with those of the branch.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::candidate::Candidate;
use crate::compiler::schema::ElementId;
use crate::lang::found::{FollowedType, TypeAddress};
use crate::lang::protobuf::FileSet;
use crate::model::OldNew;

/// Finds the proposed types and services by what the history before the branch knows about them.
pub struct Successors {
    /// By address in the baseline.
    kept: HashMap<TypeAddress, Vec<ElementId>>,
    /// By full name, if the baseline lacks that.
    named: HashMap<String, Vec<ElementId>>,
}

impl Successors {
    /// `pairs` are the matched declarations of the baseline and the proposed version.
    pub(super) fn new(
        files: OldNew<&FileSet>,
        pairs: impl Iterator<Item = OldNew<ElementId>>,
    ) -> Self {
        let mut kept: HashMap<_, Vec<_>> = HashMap::default();
        let pool = files.old.pool();
        for OldNew { old, new } in pairs {
            if let Some(file) = files.old.path(pool.file(old)) {
                let address = TypeAddress {
                    file: file.into(),
                    name: pool.full_name(old).into(),
                };
                kept.entry(address).or_default().push(new);
            }
        }

        let old_names: HashSet<&str> = Candidate::all(files.old).map(|old| old.name).collect();
        let mut named: HashMap<_, Vec<_>> = HashMap::default();
        for new in Candidate::all(files.new) {
            // A file that had errors may also have had the type.
            if !old_names.contains(new.name) && !files.old.is_broken(new.path()) {
                named.entry(new.name.to_owned()).or_default().push(new.id);
            }
        }
        Self { kept, named }
    }

    /// Pairs the `followed` types in `found`, and those nested in them, with their successors.
    pub(super) fn pairs(
        &self,
        found: &FileSet,
        followed: &[FollowedType],
    ) -> Vec<OldNew<ElementId>> {
        let by_address = followed
            .iter()
            .into_group_map_by(|followed| (&*followed.in_found.file, &*followed.in_found.name));

        let mut pairs = Vec::new();
        for old in Candidate::all(found) {
            let name = old.name_in_package();
            let nested = name.find('.').map_or("", |dot| &name[dot..]);
            let outermost = &old.name[..old.name.len() - nested.len()];
            let address = (found.path(old.file_id).unwrap_or_default(), outermost);

            let followed = by_address.get(&address).into_iter().flatten();
            let successors = followed.flat_map(|followed| self.of(followed, nested));
            for new in successors.unique() {
                if new.noun() == old.id.noun() {
                    pairs.push(OldNew { old: old.id, new });
                }
            }
        }
        pairs
    }

    /// Returns the successors of a type or, given a suffix such as `.Item`, of a `nested` one.
    fn of(
        &self,
        followed: &FollowedType,
        nested: &str,
    ) -> impl Iterator<Item = ElementId> + use<'_> {
        let kept = followed.in_baseline.as_ref().and_then(|address| {
            self.kept.get(&TypeAddress {
                file: Arc::clone(&address.file),
                name: format!("{}{nested}", address.name).into(),
            })
        });
        let named = self.named.get(&format!("{}{nested}", followed.name));
        kept.into_iter().chain(named).flatten().copied()
    }
}
