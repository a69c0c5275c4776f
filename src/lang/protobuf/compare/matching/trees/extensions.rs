//! Extensions that several files declare.
//!
//! An extension is normally compared as a member of the message that it extends. That message can
//! hold only one copy, so copies are paired like top-level declarations instead.

use std::collections::BTreeMap;
use std::mem;

use foldhash::HashSet;
use itertools::Itertools;

use super::candidate::Candidate;
use crate::compiler::schema::{Aspect, ElementId, Pool};
use crate::lang::copies::Pairing;
use crate::lang::protobuf::FileSet;
use crate::model::OldNew;

/// The extensions that both versions declare, at least one of them more than once.
#[derive(Debug, Default)]
pub(in crate::lang::protobuf::compare::matching) struct CopiedExtensions<'p>(
    BTreeMap<ExtensionName<'p>, OldNew<Vec<Candidate<'p>>>>,
);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct ExtensionName<'p> {
    extendee: &'p str,
    field: &'p str,
}

impl<'p> CopiedExtensions<'p> {
    pub(super) fn new(files: OldNew<&'p FileSet>) -> Self {
        let mut declared = files.map(|files| declarations(files).into_group_map());
        let mut copied = BTreeMap::new();
        for (name, mut old) in declared.old {
            let Some(mut new) = declared.new.remove(&name) else {
                continue;
            };
            if old.len() + new.len() > 2 {
                // Any of them can end up in the checked message.
                for copy in old.iter_mut().chain(&mut new) {
                    copy.is_own = true;
                }
                copied.insert(name, OldNew { old, new });
            }
        }
        Self(copied)
    }

    /// Pairs the copies of each extension. Only removed copies are left unpaired: another copy of an
    /// existing extension adds nothing.
    pub(super) fn pairing(&self, new: &Pool) -> Pairing<Candidate<'p>> {
        let new_paths: HashSet<&str> = new.files.iter().map(|file| &*file.name).collect();
        let mut pairing = Pairing::default();
        let mut removed = Vec::new();
        for copies in self.0.values() {
            pairing.add_name(copies);
            let left = mem::take(&mut pairing.unpaired);
            pairing.add_leftovers(left, copies, |old| !new_paths.contains(old.path()));
            removed.extend(mem::take(&mut pairing.unpaired).old);
        }
        pairing.unpaired.old = removed;
        pairing
    }

    /// Whether `id` is a member of an extended message that merely represents the copies.
    pub fn is_representative(&self, pool: &'p Pool, id: ElementId) -> bool {
        let ElementId::Field(message, index, _) = id else {
            return false;
        };
        let name = ExtensionName {
            extendee: &pool[message].name,
            field: &pool[message].fields[index as usize].name,
        };
        !pool.is_isolated(message) && self.0.contains_key(&name)
    }
}

fn declarations(files: &FileSet) -> impl Iterator<Item = (ExtensionName<'_>, Candidate<'_>)> {
    let pool = files.pool();
    pool.isolated_extensions().filter_map(move |message| {
        let id = ElementId::Field(message, 0, Aspect::Whole);
        let name = ExtensionName {
            extendee: &pool[message].name,
            field: &pool.field(id)?.name,
        };
        Some((name, Candidate::new(files, id, name.field, pool.file(id))?))
    })
}
