//! The state of reading one `Document`.
//!
//! A subschema gets its node when it is first met, and its keywords are read later. So a recursive schema is read once,
//! and no depth of nesting can overflow the stack.

use std::sync::Arc;

use foldhash::HashMap;

use super::address::{join, split_fragment};
use super::document::Site;
use super::file::SchemaFile;
use crate::lang::json_schema::model::{Graph, Id, Member, Node, Test, Value};
use crate::model::Result;

/// Finds the files that references name, in the version that is being read.
pub trait Files {
    /// Returns the file at a `path` relative to `from`, or else the one that has the `address`.
    fn find(
        &mut self,
        from: &SchemaFile,
        path: Option<&str>,
        address: &str,
    ) -> Result<Option<Arc<SchemaFile>>>;
}

/// What the references in a schema are relative to.
#[derive(Clone)]
pub(super) struct Scope {
    pub file: Arc<SchemaFile>,
    /// The nearest schema with an `$id`, or the top level. Pointers start there.
    pub resource: Value,
    /// The resource's address. That of a file without an `$id` is the one by which it was reached.
    pub address: Arc<str>,
    /// Whether the resource is below the top level.
    pub is_embedded: bool,
}

impl Scope {
    pub fn of_file(file: &Arc<SchemaFile>, reached_by: &str) -> Self {
        Self {
            file: Arc::clone(file),
            resource: file.top.clone(),
            address: join(reached_by, file.address()).into(),
            is_embedded: false,
        }
    }

    /// Returns the scope inside `schema`.
    pub fn enter(&self, schema: &Value) -> Self {
        let (address, _) = split_fragment(self.file.id_of(schema).unwrap_or_default());
        let is_ignored = self.file.ignores_beside_references() && schema.get("$ref").is_some();
        if address.is_empty() || is_ignored || identity(schema) == identity(&self.resource) {
            return self.clone();
        }
        Self {
            file: Arc::clone(&self.file),
            resource: schema.clone(),
            address: join(&self.address, address).into(),
            is_embedded: true,
        }
    }

    pub fn site(&self, member: &Member) -> Site {
        Site {
            file: Arc::clone(&self.file),
            offset: member.offset,
            keyword: member.key.clone(),
            value: member.value.clone(),
        }
    }
}

/// Tells an object of a file from an equal one in another place.
fn identity(object: &Value) -> usize {
    object.members().as_ptr().addr()
}

#[derive(Default)]
pub(super) struct Builder {
    pub graph: Graph,
    pub sites: Vec<Site>,
    /// The schemas whose keywords have not been read.
    pub unread: Vec<(Id, Scope)>,
    by_identity: HashMap<usize, Id>,
}

impl Builder {
    pub fn add(&mut self, site: &Site, test: Test, children: Vec<Id>) -> Id {
        self.sites.push(site.clone());
        self.graph.push(Node { test, children })
    }

    /// Returns the node of the schema that is the value of `site`.
    pub fn schema(&mut self, site: &Site, scope: &Scope) -> Result<Id> {
        match &site.value {
            Value::Boolean(true) => return Ok(self.add(site, Test::All, Vec::new())),
            Value::Boolean(false) => return Ok(self.add(site, Test::Any, Vec::new())),
            Value::Object(_) => {}
            _ => {
                let message = match &*site.keyword {
                    "" => "a JSON Schema must be an object".to_owned(),
                    keyword => {
                        format!("a schema in `{keyword}` must be an object, `true` or `false`")
                    }
                };
                return Err(site.error(message));
            }
        }
        if let Some(&known) = self.by_identity.get(&identity(&site.value)) {
            return Ok(known);
        }
        let id = self.add(site, Test::All, Vec::new());
        self.by_identity.insert(identity(&site.value), id);
        self.unread.push((id, scope.enter(&site.value)));
        Ok(id)
    }
}
