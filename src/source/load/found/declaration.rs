//! A type in one file of a repository.

use std::sync::Arc;

use crate::lang::{Language, TypeAddress};
use crate::model::{FullName, ScannedFile, ScannedType};

/// The path of a file in the repository.
pub type RepoPath = Arc<str>;

/// Identifies a declaration by the address of its scan result. It stays the same for as long as the walk
/// does not replace the file, and is never dereferenced.
pub type DeclarationId = *const ScannedType;

#[derive(Clone)]
pub struct Declaration {
    pub file: RepoPath,
    pub scanned: Arc<ScannedType>,
}

impl Declaration {
    pub fn all_in(file: &RepoPath, scanned: &ScannedFile) -> impl Iterator<Item = Self> {
        scanned.types.iter().map(|scanned| Self {
            file: Arc::clone(file),
            scanned: Arc::clone(scanned),
        })
    }

    pub fn name(&self) -> &FullName {
        &self.scanned.name
    }

    /// Returns what identifies the declaration in every commit, unless it moves.
    pub fn key(&self) -> (&str, &FullName) {
        (&self.file, self.name())
    }

    pub fn address(&self) -> TypeAddress {
        TypeAddress {
            file: Arc::clone(&self.file),
            name: self.name().to_string().into(),
        }
    }

    pub fn language(&self) -> Language {
        Language::of_schema(&*self.file)
    }

    pub fn id(&self) -> DeclarationId {
        Arc::as_ptr(&self.scanned)
    }
}
