//! Finds the same type in a lower version folder: `v7/order.avsc` for `v8/order.avsc`, or
//! `7/0/order.avsc` for `7/1/order.avsc`.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use foldhash::HashMap;

use super::types::VersionedType;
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

/// Some types, sorted into their version folders.
pub struct FolderVersions<'a> {
    likeness: FolderLikeness,
    by_key: HashMap<FolderKey<'a>, TypesByVersion<'a>>,
}

/// The versions of one type, by the numbers of their folders.
type TypesByVersion<'a> = BTreeMap<&'a [u64], &'a VersionedType<'a>>;

impl<'a> FolderVersions<'a> {
    /// Sorts those of the types that are not nested.
    pub fn new(
        types: impl IntoIterator<Item = &'a VersionedType<'a>>,
        likeness: FolderLikeness,
    ) -> Self {
        let mut by_key: HashMap<_, BTreeMap<_, _>> = HashMap::default();
        for avro_type in types {
            for key in keys(avro_type, likeness) {
                let versions = by_key.entry(key).or_default();
                versions
                    .entry(&avro_type.folder.numbers[..])
                    .or_insert(avro_type);
            }
        }
        Self { likeness, by_key }
    }

    /// Returns the most similar type in the highest version folder below that of `avro_type`.
    pub fn next_lower(&self, avro_type: &'a VersionedType<'a>) -> Option<&'a VersionedType<'a>> {
        let numbers = &avro_type.folder.numbers[..];

        let mut best: Option<&VersionedType<'_>> = None;
        for key in keys(avro_type, self.likeness) {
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

/// Returns the keys of a type, starting with the one that says the most.
fn keys<'a>(avro_type: &'a VersionedType<'a>, likeness: FolderLikeness) -> Vec<FolderKey<'a>> {
    let VersionFolder { layout, numbers } = &*avro_type.folder;
    let mut keys = Vec::new();
    if avro_type.is_nested {
        return keys;
    }

    if let Some(name) = avro_type.name {
        keys.push(FolderKey::NameBeside(layout, name));
        if !numbers.is_empty() {
            keys.push(FolderKey::NameAnywhere(name));
        }
    }
    if likeness == FolderLikeness::FullName {
        return keys;
    }

    if let Some(name) = avro_type.simple_name() {
        keys.push(FolderKey::SimpleName(layout, name));
    }
    if avro_type.fills_file()
        && let Some(name) = avro_type.path.file_name()
    {
        keys.push(FolderKey::FileName(layout, name));
    }
    keys
}
