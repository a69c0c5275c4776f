//! Finds the same type in a lower version folder: `v7/order.avsc` for `v8/order.avsc`, or
//! `7/0/order.avsc` for `7/1/order.avsc`.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use foldhash::HashMap;

use super::units::AvroUnit;
use super::version_folder::VersionFolder;

/// What the types in two version folders must have in common.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FolderLikeness {
    /// Their full name.
    FullName,
    /// Folders often have their version in the namespace, too. So in the same place, the simple
    /// name or the name of the file is enough.
    AnyName,
}

/// Something that the versions of a type share. The slices are layouts.
#[derive(PartialEq, Eq, Hash)]
enum FolderKey<'a> {
    NameBeside(&'a [&'a OsStr], &'a str),
    NameAnywhere(&'a str),
    SimpleName(&'a [&'a OsStr], &'a str),
    FileName(&'a [&'a OsStr], &'a OsStr),
}

/// Some units, sorted into their version folders.
pub struct FolderVersions<'a> {
    likeness: FolderLikeness,
    by_key: HashMap<FolderKey<'a>, UnitsByVersion<'a>>,
}

/// The versions of one type, by the numbers of their folders.
type UnitsByVersion<'a> = BTreeMap<&'a [u64], &'a AvroUnit<'a>>;

impl<'a> FolderVersions<'a> {
    /// Sorts those of the units that are not nested.
    pub fn new(
        units: impl IntoIterator<Item = &'a AvroUnit<'a>>,
        likeness: FolderLikeness,
    ) -> Self {
        let mut by_key: HashMap<_, BTreeMap<_, _>> = HashMap::default();
        for unit in units {
            for key in keys(unit, likeness) {
                let versions = by_key.entry(key).or_default();
                versions.entry(&unit.folder.numbers[..]).or_insert(unit);
            }
        }
        Self { likeness, by_key }
    }

    /// Returns the most similar unit in the highest version folder below that of `unit`.
    pub fn next_lower(&self, unit: &'a AvroUnit<'a>) -> Option<&'a AvroUnit<'a>> {
        let numbers = &unit.folder.numbers[..];

        let mut best: Option<&AvroUnit<'_>> = None;
        for key in keys(unit, self.likeness) {
            if let Some(versions) = self.by_key.get(&key)
                && let Some((_, &lower)) = versions.range::<&[u64], _>(..numbers).next_back()
                && best.is_none_or(|best| best.folder.numbers < lower.folder.numbers)
            {
                best = Some(lower);
            }
        }
        best
    }
}

/// Returns the keys of a unit, starting with the one that says the most.
fn keys<'a>(unit: &'a AvroUnit<'a>, likeness: FolderLikeness) -> Vec<FolderKey<'a>> {
    let VersionFolder { layout, numbers } = &*unit.folder;
    let mut keys = Vec::new();
    if unit.is_nested {
        return keys;
    }

    if let Some(name) = unit.name {
        keys.push(FolderKey::NameBeside(layout, name));
        if !numbers.is_empty() {
            keys.push(FolderKey::NameAnywhere(name));
        }
    }
    if likeness == FolderLikeness::FullName {
        return keys;
    }

    if let Some(name) = unit.simple_name() {
        keys.push(FolderKey::SimpleName(layout, name));
    }
    if unit.fills_file()
        && let Some(name) = unit.path.file_name()
    {
        keys.push(FolderKey::FileName(layout, name));
    }
    keys
}
