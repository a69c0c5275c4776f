//! Finds the same type in a lower version directory: `v7/order.avsc` for `v8/order.avsc`, or
//! `7/0/order.avsc` for `7/1/order.avsc`.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use foldhash::HashMap;

use super::types::VersionedType;
use super::version_directory::VersionDirectory;

/// What the types in two version directories must have in common.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum DirectoryLikeness {
    /// Their full name.
    FullName,
    /// Directories often have their version in the namespace, too. So in the same place, the simple
    /// name or the name of the file is enough.
    AnyName,
}

/// Something that the versions of a type share. The slices are layouts.
#[derive(PartialEq, Eq, Hash)]
enum DirectoryKey<'a> {
    NameBeside(&'a [&'a OsStr], &'a str),
    NameAnywhere(&'a str),
    SimpleName(&'a [&'a OsStr], &'a str),
    FileName(&'a [&'a OsStr], &'a OsStr),
}

/// Some types, sorted into their version directories.
pub struct DirectoryVersions<'a> {
    likeness: DirectoryLikeness,
    by_key: HashMap<DirectoryKey<'a>, TypesByVersion<'a>>,
}

/// The versions of one type, by the numbers of their directories.
type TypesByVersion<'a> = BTreeMap<&'a [u64], &'a VersionedType<'a>>;

impl<'a> DirectoryVersions<'a> {
    /// Sorts those of the types that are not nested.
    pub fn new(
        types: impl IntoIterator<Item = &'a VersionedType<'a>>,
        likeness: DirectoryLikeness,
    ) -> Self {
        let mut by_key: HashMap<_, BTreeMap<_, _>> = HashMap::default();
        for avro_type in types {
            for key in keys(avro_type, likeness) {
                let versions = by_key.entry(key).or_default();
                versions
                    .entry(&avro_type.directory.numbers[..])
                    .or_insert(avro_type);
            }
        }
        Self { likeness, by_key }
    }

    /// Returns the most similar type in the highest version directory below that of `avro_type`.
    pub fn next_lower(&self, avro_type: &'a VersionedType<'a>) -> Option<&'a VersionedType<'a>> {
        let numbers = &avro_type.directory.numbers[..];

        let mut best: Option<&VersionedType<'_>> = None;
        for key in keys(avro_type, self.likeness) {
            if let Some(versions) = self.by_key.get(&key)
                && let Some((_, &lower)) = versions.range::<&[u64], _>(..numbers).next_back()
                && best.is_none_or(|best| best.directory.numbers < lower.directory.numbers)
            {
                best = Some(lower);
            }
        }
        best
    }
}

/// Returns the keys of a type, starting with the one that says the most.
fn keys<'a>(
    avro_type: &'a VersionedType<'a>,
    likeness: DirectoryLikeness,
) -> Vec<DirectoryKey<'a>> {
    let VersionDirectory { layout, numbers } = &*avro_type.directory;
    let mut keys = Vec::new();
    if avro_type.is_nested {
        return keys;
    }

    if let Some(name) = avro_type.name {
        keys.push(DirectoryKey::NameBeside(layout, name));
        if !numbers.is_empty() {
            keys.push(DirectoryKey::NameAnywhere(name));
        }
    }
    if likeness == DirectoryLikeness::FullName {
        return keys;
    }

    if let Some(name) = avro_type.simple_name() {
        keys.push(DirectoryKey::SimpleName(layout, name));
    }
    if avro_type.fills_file()
        && let Some(name) = avro_type.path.file_name()
    {
        keys.push(DirectoryKey::FileName(layout, name));
    }
    keys
}
