//! The JSON Schemas of one version.

use std::sync::Arc;

use super::directory::SchemaFiles;
use super::parts::Part;
use crate::lang::json_schema::read::{Document, SchemaFile};
use crate::lang::resolution::Resolution;
use crate::lang::schemas::{Dependency, SetContents};
use crate::model::Origin;

/// The memory that a byte of a schema needs once it is read, roughly.
const BYTES_PER_BYTE: u64 = 8;

#[derive(Debug)]
pub enum JsonSchemaSet {
    Single(Arc<Document>),
    Directory(Box<SchemaFiles>),
}

impl JsonSchemaSet {
    pub fn document(&self) -> Option<&Arc<Document>> {
        match self {
            Self::Single(document) => Some(document),
            Self::Directory(_) => None,
        }
    }

    pub fn directory(&self) -> Option<&SchemaFiles> {
        match self {
            Self::Single(_) => None,
            Self::Directory(files) => Some(files),
        }
    }

    /// Returns a single schema with the files that it refers to, or the schemas of a directory.
    pub fn files(&self) -> Vec<&Arc<SchemaFile>> {
        match self {
            Self::Single(document) => document.files.iter().collect(),
            Self::Directory(files) => files.counted.values().flatten().collect(),
        }
    }

    /// Whether one set can stand in for the other, because only their locations differ.
    pub fn is_same(&self, other: &Self) -> bool {
        matches!((self, other), (Self::Single(one), Self::Single(other)) if one.is_same(other))
    }
}

impl SetContents for JsonSchemaSet {
    fn file_origins(&self) -> Vec<&Origin> {
        let mut origins: Vec<_> = self.files().into_iter().map(|file| &file.origin).collect();
        origins.extend(
            self.directory()
                .into_iter()
                .flat_map(SchemaFiles::referenced_files),
        );
        origins
    }

    fn declared_names(&self) -> Vec<&str> {
        Vec::new()
    }

    fn namespaces(&self) -> Vec<&str> {
        Vec::new()
    }

    fn dependencies(&self) -> Vec<Dependency<'_>> {
        let has_missing = match self {
            Self::Single(document) => document.missing_references().next().is_some(),
            Self::Directory(files) => files
                .referenced_parts()
                .any(|part| matches!(part, Part::Missing)),
        };
        Vec::from_iter(has_missing.then_some(Dependency {
            path: None,
            is_missing: true,
            is_common_library: false,
            is_from_tests: false,
        }))
    }

    fn resolutions(&self) -> Vec<Resolution> {
        Vec::new()
    }

    fn estimated_bytes(&self) -> u64 {
        let files = self.files().into_iter();
        files
            .map(|file| file.text().len() as u64 * BYTES_PER_BYTE)
            .sum()
    }

    fn has_file(&self, file: &str) -> bool {
        self.directory()
            .is_some_and(|files| files.counted.contains_key(file))
    }

    fn has_errors_in(&self, file: &str) -> bool {
        self.has_file(file)
            && self
                .directory()
                .is_some_and(|files| files.document(file).is_err())
    }
}
