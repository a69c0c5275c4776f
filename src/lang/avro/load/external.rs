//! Distinguishes external types and imports from typos and deleted files.
//!
//! A type may come from a library or a registry reference. If it was also unresolved in the
//! previous version, it is compared by name. Any other unresolved name is an error.

use std::path::Path;
use std::sync::Arc;

use foldhash::HashSet;

use super::document::AvroDocument;
use super::index::{AvroIndex, ImportTarget};
use super::set::{AvroFiles, AvroSet};
use crate::model::{Result, Version};

/// The types and imports that a version uses but does not contain.
#[derive(Default)]
pub struct Externals<'a> {
    types: HashSet<&'a str>,
    imports: HashSet<&'a str>,
    directory: Option<&'a AvroFiles>,
}

impl<'a> Externals<'a> {
    pub fn new(set: &'a AvroSet) -> Self {
        match set {
            AvroSet::Directory(files) => Self {
                directory: Some(files),
                ..Self::of_index(files.index())
            },
            AvroSet::Schema(document) | AvroSet::Collection(document, _) => Self {
                directory: None,
                types: document.unresolved_names().collect(),
                imports: document
                    .missing_imports()
                    .iter()
                    .map(|import| &*import.path)
                    .collect(),
            },
        }
    }

    fn of_index(index: &'a AvroIndex) -> Self {
        let mut externals = Self::default();
        for file in index.files.keys() {
            externals
                .types
                .extend(index.outline(file).names.missing.iter().map(String::as_str));
            for (import, target) in index.imports_of(file) {
                if matches!(target, ImportTarget::Missing(_)) {
                    externals.imports.insert(&import.path);
                }
            }
        }
        for entry in index.files.values() {
            for name in entry.text.outline().types.keys() {
                externals.types.remove(name.as_str());
            }
        }
        externals
    }

    /// Returns `None` if this version has no valid file at that path.
    fn document_at(&self, file: &Path) -> Option<Arc<AvroDocument>> {
        let files = self
            .directory
            .filter(|files| files.index().files.contains_key(file))?;
        files.parse(file, None).ok()
    }

    /// Fails if `document`, which belongs to the next version `set`, has an unresolved type or
    /// import that is not external.
    pub fn check(
        &self,
        document: &AvroDocument,
        file: Option<&Path>,
        set: &AvroSet,
        version: &Version,
    ) -> Result<()> {
        for import in document.missing_imports() {
            if !self.imports.contains(&*import.path) {
                return Err(import.error.clone());
            }
        }

        // A missing import may provide a type that is also defined in an unrelated file.
        let earlier = file.and_then(|file| self.document_at(file));
        let already_unresolved: HashSet<_> = earlier
            .iter()
            .flat_map(|earlier| earlier.unresolved_names())
            .collect();

        // An ambiguous import may provide any type in the repository.
        let is_ambiguous = document.has_ambiguous_import();
        let files = if is_ambiguous { set.files() } else { None };
        document.reject_unresolved(version, |name| {
            self.types.contains(name)
                || already_unresolved.contains(name)
                || files.is_some_and(|files| !files.index().defining(name).is_empty())
        })
    }
}
