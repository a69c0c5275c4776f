//! Pairs *collections*, which are IDL and protocol files, across versions.
//!
//! Types are paired individually, wherever they are defined. This module covers the rest: protocol
//! messages, and statements that can invalidate a file without changing any type.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use itertools::Itertools;

use super::types::PairedFile;
use crate::lang::copies::{AmbiguityKind, Definition, FileRole, Pairing};
use crate::model::{Exclusions, OldNew};

/// The old and new versions of a collection. Either can be missing.
pub type CollectionPair<'a> = OldNew<Option<PairedFile<'a>>>;

/// The checked collections of two versions.
#[derive(Default)]
pub struct CollectionPairs<'a> {
    pub pairs: Vec<CollectionPair<'a>>,
    /// Deleted protocols that had messages, each paired with a remaining protocol of the same name.
    pub deleted_copies: Vec<OldNew<PairedFile<'a>>>,
}

/// Pairs collections by path, and then protocols by name.
pub fn pair_collections<'a>(
    files: &OldNew<Vec<PairedFile<'a>>>,
    exclusions: &Exclusions,
) -> CollectionPairs<'a> {
    let collections = files
        .as_ref()
        .map(|files| Collection::among(files, exclusions));

    let mut found = CollectionPairs::default();
    for copies in group_by_name(collections).values() {
        let mut pairing = Pairing::default();
        pairing.add_name(copies);
        let left = std::mem::take(&mut pairing.unpaired);
        pairing.add_leftovers(left, copies, |_| true);
        found.add(pairing);
    }

    let is_checked =
        |file: Option<PairedFile<'_>>| file.is_some_and(|file| file.is_checked(exclusions));
    found
        .pairs
        .retain(|pair| is_checked(pair.old) || is_checked(pair.new));
    found
}

/// Groups collections by name. An old file takes the name of the new file at the same path, so that a
/// protocol that is renamed within its file is still paired.
fn group_by_name(
    collections: OldNew<Vec<Collection<'_>>>,
) -> BTreeMap<&Path, OldNew<Vec<Collection<'_>>>> {
    let mut by_name: BTreeMap<_, OldNew<Vec<_>>> = BTreeMap::new();
    let mut new_names = BTreeMap::new();
    for new in collections.new {
        new_names.insert(new.path(), new.name());
        by_name.entry(new.name()).or_default().new.push(new);
    }
    for old in collections.old {
        let name = new_names.get(old.path()).copied().unwrap_or(old.name());
        by_name.entry(name).or_default().old.push(old);
    }
    by_name
}

impl<'a> CollectionPairs<'a> {
    fn add(&mut self, pairing: Pairing<Collection<'a>>) {
        for pair in pairing.pairs {
            self.pairs.push(pair.map(|side| Some(side.file)));
        }
        for old in pairing.unpaired.old {
            self.pairs.push(OldNew::only_old(old.file));
        }
        for new in pairing.unpaired.new {
            self.pairs.push(OldNew::only_new(new.file));
        }

        // With several differing copies, we cannot tell which replaced which. There is no need to try every
        // combination: any change to a message is undecided, so one pair for each variant reveals it.
        for ambiguity in pairing.ambiguities {
            let OldNew { old, new } = &ambiguity.variants;
            for pair in old.iter().zip_longest(new) {
                let (old, new) = pair.or(&old[0], &new[0]);
                let files = OldNew { old, new }.map(|variant| variant.definition.file);
                match ambiguity.kind {
                    AmbiguityKind::Replaced => self.pairs.push(files.map(Some)),
                    AmbiguityKind::Deleted if old.definition.is_service() => {
                        self.deleted_copies.push(files);
                    }
                    AmbiguityKind::Deleted | AmbiguityKind::Added | AmbiguityKind::Renamed => {}
                }
            }
        }
    }
}

/// An IDL file or protocol.
#[derive(Clone, Copy)]
struct Collection<'a> {
    file: PairedFile<'a>,
    is_checked: bool,
}

impl<'a> Collection<'a> {
    fn among(files: &[PairedFile<'a>], exclusions: &Exclusions) -> Vec<Self> {
        let collections = files.iter().filter(|file| file.text.form.is_collection());
        collections
            .map(|&file| Self {
                file,
                is_checked: file.is_checked(exclusions),
            })
            .collect()
    }

    /// Returns the name of the protocol, or else the path.
    fn name(self) -> &'a Path {
        self.file
            .outline()
            .protocol()
            .map_or(self.file.path, |protocol| protocol.name.as_ref())
    }
}

impl<'a> Definition for Collection<'a> {
    type Path = &'a Path;

    fn path(self) -> &'a Path {
        self.file.path
    }

    fn role(self) -> FileRole {
        if self.is_checked
            && !self.is_retired()
            && !self.file.to_source_file().is_test_or_third_party()
        {
            FileRole::Production
        } else {
            FileRole::Auxiliary
        }
    }

    fn is_retired(self) -> bool {
        self.file.is_retired()
    }

    fn is_selected(self) -> bool {
        self.is_checked
    }

    fn is_service(self) -> bool {
        self.file
            .outline()
            .protocol()
            .is_some_and(|protocol| !protocol.messages.is_empty())
    }

    fn digest(self) -> u64 {
        let mut hasher = DefaultHasher::new();
        for (name, message) in self
            .file
            .outline()
            .protocol()
            .into_iter()
            .flat_map(|protocol| &protocol.messages)
        {
            (name, &message.signature).hash(&mut hasher);
        }
        hasher.finish()
    }

    fn file_digest(self) -> u64 {
        self.file.outline().whole.digest
    }
}

/// Whether a collection is new, changed its imports or list of types, or lost an imported file. Any of these
/// can make the file invalid without changing a type.
pub fn statements_changed(pair: &CollectionPair<'_>) -> bool {
    let statements = pair.as_ref().map(|file| {
        let file = file.as_ref()?;
        let is_complete = file.index.missing_import(file.file).is_none();
        Some((file.outline().whole.digest, is_complete))
    });
    statements.old != statements.new
}
