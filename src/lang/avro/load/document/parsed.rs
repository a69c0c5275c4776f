//! Lets documents with the same texts share one schema.
//!
//! Most files are the same in neighboring versions. Apart from the time and memory to parse them again, sharing gives
//! equal schemas one address, by which the engine recognizes a pair that it has already compared.

use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, OnceLock, Weak};

use itertools::Itertools;

use super::AvroDocument;
use crate::lang::avro::compiler::AvroSchema;
use crate::parallel::lock;
use crate::vfs::Cache;

/// The valid schemas that some document still uses, by a hash of all that the parser reads.
#[derive(Debug, Default)]
pub struct ParsedSchemas {
    /// Has a random key, so that no input can be made to collide.
    hasher: RandomState,
    schemas: Cache<u64, Weak<AvroSchema>>,
}

impl ParsedSchemas {
    /// Returns `document` with its schema parsed, or taken from an equal document.
    pub fn parse(&self, mut document: AvroDocument) -> AvroDocument {
        let texts = document.files.iter().map(|file| (file.form, &file.text));
        let key = self
            .hasher
            .hash_one((document.linking, texts.collect_vec()));

        let known = lock(&self.schemas).get(&key).and_then(Weak::upgrade);
        if let Some(schema) = known {
            document.schema = OnceLock::from(Ok(schema));
        } else if let Ok(schema) = document.schema() {
            lock(&self.schemas).insert(key, Arc::downgrade(schema));
        }
        document
    }
}
