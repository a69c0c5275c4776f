//! The schemas of one version, in all languages.

use std::collections::BTreeSet;

use super::resolution::Resolution;
use super::{Language, SchemaSet};
use crate::model::{DeclaredNames, InputError, OldNew, Origin, Result};

/// Information about a [`SchemaSet`] that the pipeline needs before comparing it.
pub trait SetContents {
    /// Returns the origins of all files that were read, including imports.
    fn file_origins(&self) -> Vec<&Origin>;

    /// Returns the full names of all declared types, with duplicates.
    fn declared_names(&self) -> Vec<&str>;

    /// Returns the packages or namespaces of the files that were read, with duplicates.
    fn namespaces(&self) -> Vec<&str>;

    /// Returns the imported paths, used to detect dependencies on submodules.
    fn dependencies(&self) -> Vec<Dependency<'_>>;

    /// Returns how the imports of the files were resolved, even of those that a selection did not parse.
    fn resolutions(&self) -> Vec<Resolution>;

    /// Estimates the memory that the set needs.
    fn estimated_bytes(&self) -> u64;

    /// Whether the set has read a file, given its path in the loaded directory.
    fn has_file(&self, file: &str) -> bool;

    /// Whether one of the set's files has errors, given its path in the loaded directory.
    fn has_errors_in(&self, file: &str) -> bool;

    /// Returns the set's errors if it is known to contain no valid file.
    fn fatal_errors(&self) -> Option<Vec<InputError>> {
        None
    }
}

/// An import of one file by another.
pub struct Dependency<'a> {
    /// A suffix of the imported file's path. `None` for a missing type, which any file could
    /// define.
    pub path: Option<&'a str>,
    pub is_missing: bool,
    /// Whether the file is Google's or only defines options. A build usually downloads it.
    pub is_common_library: bool,
    /// Whether the importing file is in a test or vendor directory.
    pub is_from_tests: bool,
}

/// The schemas of one version. The default is empty, like a deleted directory. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Schemas {
    /// At most one set for each language.
    pub sets: Vec<SchemaSet>,
    /// The directory that was loaded. `None` for a single file.
    pub directory: Option<SchemaDirectory>,
}

/// A directory that was loaded as one version.
#[derive(Clone, Debug)]
pub struct SchemaDirectory {
    /// Whether the directory has schemas, but only in test or vendor directories. Derived from the
    /// listing, so it does not depend on which files were parsed.
    pub has_only_tests: bool,
}

impl Schemas {
    pub fn get(&self, language: Language) -> Option<&SchemaSet> {
        self.sets.iter().find(|set| set.language() == language)
    }

    pub fn languages(&self) -> impl Iterator<Item = Language> {
        self.sets.iter().map(SchemaSet::language)
    }

    pub fn contents(&self) -> impl Iterator<Item = &dyn SetContents> {
        self.sets.iter().map(SchemaSet::contents)
    }

    /// Whether one version can stand in for the other in a comparison. Only their locations differ.
    pub fn is_same(&self, other: &Self) -> bool {
        let mut sets = self.sets.iter().zip(&other.sets);
        self.directory.is_some() == other.directory.is_some()
            && self.sets.len() == other.sets.len()
            && sets.all(|(one, other)| one.is_same(other))
    }

    pub fn declared_names(&self) -> DeclaredNames {
        let packages = self.contents().flat_map(SetContents::namespaces);
        let types = self.contents().flat_map(SetContents::declared_names);
        DeclaredNames {
            packages: packages.map(str::to_owned).collect(),
            types: types.map(str::to_owned).collect(),
        }
    }

    /// Returns the languages in which to compare two versions: every language present for
    /// directories, or the file's language for a single file. Fails if both versions have schemas
    /// but share no language.
    pub(super) fn compared_languages(
        schemas: OldNew<&Self>,
    ) -> Result<Vec<Language>, OldNew<Language>> {
        let OldNew { old, new } =
            schemas.map(|schemas| schemas.languages().collect::<BTreeSet<_>>());
        let are_directories = schemas.old.directory.is_some() && schemas.new.directory.is_some();

        if let (Some(&from), Some(&to)) = (old.first(), new.first()) {
            // The JSON Schemas in a directory may only count while it has no other schemas.
            let gains_or_loses_others =
                are_directories && [from, to].contains(&Language::JsonSchema);
            if old.is_disjoint(&new) && !gains_or_loses_others {
                return Err(OldNew { old: from, new: to });
            }
            if !are_directories {
                return Ok(old.intersection(&new).copied().collect());
            }
        }
        Ok(old.union(&new).copied().collect())
    }
}

/// Wraps a set loaded from a single file.
impl From<SchemaSet> for Schemas {
    fn from(set: SchemaSet) -> Self {
        Self {
            sets: vec![set],
            directory: None,
        }
    }
}
