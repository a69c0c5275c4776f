//! A schema that was read, with all that it refers to.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::file::SchemaFile;
use crate::lang::json_schema::model::{Graph, Id, Name, Obstacle, Test, Value};
use crate::model::{InputError, Location};

/// The constraints of one file, and of the parts of other files that it refers to.
#[derive(Debug)]
pub struct Document {
    pub graph: Graph,
    /// Where each node of the graph is written.
    pub(super) sites: Vec<Site>,
    pub top: Id,
    /// The schemas in the file's `$defs` and `definitions`, and in theirs.
    pub definitions: Vec<Definition>,
    /// The file itself, followed by the others.
    pub files: Vec<Arc<SchemaFile>>,
    /// The other files that the file itself refers to, by the addresses that it has for them.
    pub imports: BTreeMap<String, Arc<SchemaFile>>,
}

#[derive(Debug)]
pub struct Definition {
    /// The keys that lead to it, such as `/$defs/shop/$defs/Order`.
    pub pointer: String,
    /// The same without the keywords, which depend on the draft: `shop/Order`.
    pub name: String,
    pub schema: Id,
}

/// The keyword that a constraint comes from. For a schema, this is the keyword that has it.
#[derive(Clone, Debug)]
pub struct Site {
    pub file: Arc<SchemaFile>,
    /// The offset of the keyword, or of the name if the keyword has a schema for each name.
    pub offset: usize,
    pub keyword: Name,
    /// What follows the key at `offset`.
    pub value: Value,
}

impl Site {
    pub fn locate(&self) -> Location {
        self.file.locate(self.offset)
    }

    pub(super) fn error(&self, message: impl Into<String>) -> InputError {
        self.file.error(self.offset, message)
    }
}

impl Document {
    pub fn site(&self, id: Id) -> &Site {
        &self.sites[id.0]
    }

    pub fn file(&self) -> &Arc<SchemaFile> {
        &self.files[0]
    }

    /// Returns the addresses of the references that were not found.
    pub fn missing_references(&self) -> impl Iterator<Item = &str> {
        self.graph.nodes.iter().filter_map(|node| match &node.test {
            Test::Opaque(Obstacle::Reference(address), _) => Some(&**address),
            _ => None,
        })
    }

    /// Whether the two differ at most in their formatting.
    pub fn is_same(&self, other: &Self) -> bool {
        let mut files = self.files.iter().zip(&other.files);
        self.files.len() == other.files.len()
            && files.all(|(one, other)| one.top == other.top)
            && self.graph.nodes == other.graph.nodes
    }
}
