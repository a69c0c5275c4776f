//! The JSON Schemas of one version.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::lang::json_schema::read::Document;
use crate::lang::resolution::Resolution;
use crate::lang::schemas::{Dependency, SetContents};
use crate::model::{InputError, Origin};

/// The memory that a byte of a schema needs once it is read, roughly.
const BYTES_PER_BYTE: u64 = 8;

#[derive(Debug)]
pub enum JsonSchemaSet {
    Single(Arc<Document>),
    /// The schemas by their paths in the directory.
    Directory(BTreeMap<String, Result<Arc<Document>, InputError>>),
}

impl JsonSchemaSet {
    /// Returns the schema, unless this is a directory.
    pub fn document(&self) -> Option<&Document> {
        match self {
            Self::Single(document) => Some(document),
            Self::Directory(_) => None,
        }
    }

    fn documents(&self) -> Vec<&Document> {
        match self {
            Self::Single(document) => vec![document],
            Self::Directory(files) => files.values().flatten().map(AsRef::as_ref).collect(),
        }
    }

    /// Whether one set can stand in for the other, because only their locations differ.
    pub fn is_same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Single(one), Self::Single(other)) => one.is_same(other),
            _ => false,
        }
    }
}

impl SetContents for JsonSchemaSet {
    fn file_origins(&self) -> Vec<&Origin> {
        let files = self
            .documents()
            .into_iter()
            .flat_map(|document| &document.files);
        files.map(|file| &file.origin).collect()
    }

    fn declared_names(&self) -> Vec<&str> {
        Vec::new()
    }

    fn namespaces(&self) -> Vec<&str> {
        Vec::new()
    }

    fn dependencies(&self) -> Vec<Dependency<'_>> {
        let documents = self.documents().into_iter();
        let missing = documents.filter(|document| document.missing_references().next().is_some());
        let dependency = |_| Dependency {
            path: None,
            is_missing: true,
            is_common_library: false,
            is_from_tests: false,
        };
        missing.map(dependency).collect()
    }

    fn resolutions(&self) -> Vec<Resolution> {
        Vec::new()
    }

    fn estimated_bytes(&self) -> u64 {
        let files = self
            .documents()
            .into_iter()
            .flat_map(|document| &document.files);
        files
            .map(|file| file.text().len() as u64 * BYTES_PER_BYTE)
            .sum()
    }

    fn has_file(&self, file: &str) -> bool {
        matches!(self, Self::Directory(files) if files.contains_key(file))
    }

    fn has_errors_in(&self, file: &str) -> bool {
        matches!(self, Self::Directory(files) if files.get(file).is_some_and(Result::is_err))
    }
}
