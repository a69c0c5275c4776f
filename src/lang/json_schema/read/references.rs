//! Finds what a reference points at.
//!
//! The target of an anchor, or of an `$id` below the top level, depends on the validator's support for them, and that of
//! a dynamic reference even on the document. So these are opaque, but still change whenever a possible target does.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;
use percent_encoding::percent_decode_str;

use super::address::{as_path, join, split_fragment};
use super::builder::{Builder, Files, Scope};
use super::document::Site;
use super::file::SchemaFile;
use super::keywords::expected;
use crate::lang::json_schema::model::{Id, Kinds, Node, Obstacle, Test, Value};
use crate::model::{ErrorKind, Result};

/// The keywords whose values are data, so that an `$id` in them names nothing.
const DATA_KEYWORDS: [&str; 4] = ["const", "default", "enum", "examples"];

/// The keywords whose keys are names, and not keywords.
const MAP_KEYWORDS: [&str; 4] = ["$defs", "definitions", "patternProperties", "properties"];

/// The keywords that refer to another schema.
const REFERENCE_KEYWORDS: [&str; 3] = ["$ref", "$dynamicRef", "$recursiveRef"];

/// The two ways in which a reference can name another file. See [`Files::find`].
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct FileReference {
    pub path: Option<String>,
    pub address: String,
}

impl FileReference {
    /// Returns `None` if the `address` is that of the `scope` itself.
    fn new(scope: &Scope, address: &str) -> Option<Self> {
        if address.is_empty() {
            return None;
        }
        let path = as_path(address).map(|path| percent_decode_str(path).decode_utf8_lossy().into());
        let address = join(&scope.address, address);
        (path.is_some() || address != *scope.address).then_some(Self { path, address })
    }
}

/// Returns all that looks like a reference to another file, even in an example, because a pointer can lead anywhere.
pub fn references_in(file: &Arc<SchemaFile>, reached_by: &str) -> BTreeSet<FileReference> {
    let mut references = BTreeSet::new();
    let mut pending = vec![(&file.top, Scope::of_file(file, reached_by))];
    while let Some((value, scope)) = pending.pop() {
        for keyword in REFERENCE_KEYWORDS {
            if let Some(reference) = value.get(keyword).and_then(Value::as_str) {
                references.extend(FileReference::new(&scope, split_fragment(reference).0));
            }
        }
        let members = value.members().iter().map(|member| &member.value);
        for inner in members.chain(value.items()) {
            if matches!(inner, Value::Object(_) | Value::Array(_)) {
                pending.push((inner, scope.enter(inner)));
            }
        }
    }
    references
}

/// A schema, and the scope inside it.
#[derive(Clone)]
struct Target {
    site: Site,
    scope: Scope,
}

pub(super) struct References<'f> {
    files: &'f mut dyn Files,
    /// The top level of each file that was read.
    pub tops: Vec<Scope>,
    /// See [`Document::imports`](super::Document::imports).
    pub imports: BTreeMap<String, Arc<SchemaFile>>,
    /// The schemas with an `$id` or an anchor, by their addresses. Few references need this, so it is filled late.
    named: HashMap<String, Vec<Target>>,
    /// How many of the `tops` are in `named`.
    indexed: usize,
    /// The dynamic references, each with the key of its possible targets in `named`.
    dynamic: Vec<(Id, String)>,
}

impl<'f> References<'f> {
    pub fn new(files: &'f mut dyn Files, top: Scope) -> Self {
        Self {
            files,
            tops: vec![top],
            imports: BTreeMap::new(),
            named: HashMap::default(),
            indexed: 0,
            dynamic: Vec::new(),
        }
    }

    /// Replaces the placeholder `id` of a reference in `scope`.
    pub fn resolve(&mut self, builder: &mut Builder, id: Id, scope: &Scope) -> Result<()> {
        let site = builder.sites[id.0].clone();
        let reference = site
            .value
            .as_str()
            .ok_or_else(|| expected(&site, "a string"))?;
        let (address, fragment) = split_fragment(reference);
        let Some(resource) = self.resource(&site, scope, address)? else {
            let missing = match (join(&scope.address, address), fragment) {
                (address, "") => address,
                (address, _) => format!("{address}#{fragment}"),
            };
            builder.graph[id].test = Test::Opaque(Obstacle::Reference(missing.into()), Kinds::ALL);
            return Ok(());
        };

        let fragment = percent_decode_str(fragment).decode_utf8_lossy();
        let is_pointer = fragment.is_empty() || fragment.starts_with('/');
        let target = if is_pointer {
            follow_pointer(&resource, &fragment)
        } else {
            self.find_named(&format!("{}#{fragment}", resource.address), &resource.file)
        };
        let Some(target) = target else {
            let error = site.error(format!("`{reference}` points to nothing"));
            return Err(error.help("correct the reference, or add what it names"));
        };

        let opaque = |keyword: &str| Test::Opaque(Obstacle::Keyword(keyword.into()), Kinds::ALL);
        let test = if &*site.keyword != "$ref" {
            self.dynamic.push((id, dynamic_key(&fragment)));
            opaque(&site.keyword)
        } else if !is_pointer {
            opaque("$anchor")
        } else if scope.is_embedded || resource.is_embedded {
            opaque("$id")
        } else {
            Test::All
        };
        let children = vec![builder.schema(&target.site, &target.scope)?];
        builder.graph[id] = Node { test, children };
        Ok(())
    }

    /// Makes each dynamic reference depend on the dynamic anchors in all files so far. That can add unread schemas.
    pub fn link_dynamic(&mut self, builder: &mut Builder) -> Result<()> {
        if !self.dynamic.is_empty() {
            self.index();
        }
        for (id, key) in &self.dynamic {
            builder.graph[*id].children.truncate(1);
            for target in self.named.get(key).into_iter().flatten() {
                let child = builder.schema(&target.site, &target.scope)?;
                builder.graph[*id].children.push(child);
            }
        }
        Ok(())
    }

    /// Returns the file or the embedded schema that has an `address`, as it is written in `scope`.
    fn resource(&mut self, site: &Site, scope: &Scope, address: &str) -> Result<Option<Scope>> {
        let Some(FileReference {
            path,
            address: joined,
        }) = FileReference::new(scope, address)
        else {
            return Ok(Some(scope.clone()));
        };
        let named = self
            .find_named(&joined, &scope.file)
            .map(|target| target.scope);
        if named.as_ref().is_some_and(|named| named.is_embedded) {
            return Ok(named);
        }

        let found = self
            .files
            .find(&scope.file, path.as_deref(), &joined)
            .map_err(|mut error| {
                // Such an error has no position of its own, and would seem to be about this file.
                if error.kind == ErrorKind::TooLarge {
                    error.message = format!("`{}` {}", error.input, error.message);
                }
                error.location.get_or_insert_with(|| site.locate());
                error
            })?;
        let Some(file) = found else {
            return Ok(named);
        };
        let main = &self.tops[0].file;
        if Arc::ptr_eq(main, &scope.file) && !Arc::ptr_eq(main, &file) {
            self.imports.insert(address.to_owned(), Arc::clone(&file));
        }
        if let Some(known) = self.tops.iter().find(|top| Arc::ptr_eq(&top.file, &file)) {
            return Ok(Some(known.clone()));
        }
        self.tops.push(Scope::of_file(&file, &joined));
        Ok(self.tops.last().cloned())
    }

    /// Returns the schema in `file` that has an address, or an address with an anchor.
    fn find_named(&mut self, name: &str, file: &Arc<SchemaFile>) -> Option<Target> {
        self.index();
        let mut targets = self.named.get(name)?.iter();
        targets
            .find(|target| Arc::ptr_eq(&target.scope.file, file))
            .cloned()
    }

    fn index(&mut self) {
        let mut pending: Vec<_> = self.tops[self.indexed..]
            .iter()
            .map(Target::at_start)
            .collect();
        self.indexed = self.tops.len();
        while let Some(target) = pending.pop() {
            for name in target.names() {
                self.named.entry(name).or_default().push(target.clone());
            }
            let Site { keyword, value, .. } = &target.site;
            let has_keywords = !MAP_KEYWORDS.contains(&&**keyword);
            let members = value.members().iter();
            let keys = members
                .filter(|member| {
                    !member.value.members().is_empty() || !member.value.items().is_empty()
                })
                .filter(|member| !has_keywords || !DATA_KEYWORDS.contains(&&*member.key))
                .map(|member| member.key.to_string());
            let indices = (0..value.items().len()).map(|index| index.to_string());
            pending.extend(keys.chain(indices).filter_map(|key| target.child(&key)));
        }
    }
}

impl Target {
    fn at_start(scope: &Scope) -> Self {
        let site = Site {
            file: Arc::clone(&scope.file),
            offset: scope
                .resource
                .members()
                .iter()
                .map(|member| member.offset)
                .min()
                .unwrap_or(0),
            keyword: "".into(),
            value: scope.resource.clone(),
        };
        Self {
            site,
            scope: scope.clone(),
        }
    }

    /// Returns the member or the item with this `key`.
    fn child(&self, key: &str) -> Option<Self> {
        let site = match &self.site.value {
            Value::Array(items) => Site {
                value: items.get(key.parse::<usize>().ok()?)?.clone(),
                ..self.site.clone()
            },
            value => self.scope.site(value.member(key)?),
        };
        let scope = self.scope.enter(&site.value);
        Some(Self { site, scope })
    }

    /// Returns the keys under which references can look for this schema.
    fn names(&self) -> Vec<String> {
        let (schema, address) = (&self.site.value, &self.scope.address);
        let text = |keyword| Some(&**schema.get(keyword)?.as_str()?);
        let (own_address, old_anchor) =
            split_fragment(self.scope.file.id_of(schema).unwrap_or_default());

        let anchors = [text("$anchor"), text("$dynamicAnchor"), Some(old_anchor)];
        let anchors = anchors
            .into_iter()
            .flatten()
            .filter(|anchor| !anchor.is_empty());
        let mut names: Vec<_> = anchors
            .map(|anchor| format!("{address}#{anchor}"))
            .collect();
        if !own_address.is_empty() && *schema == self.scope.resource {
            names.push(address.to_string());
        }
        names.extend(text("$dynamicAnchor").map(dynamic_key));
        if schema.get("$recursiveAnchor") == Some(&Value::Boolean(true)) {
            names.push(dynamic_key(""));
        }
        names
    }
}

/// Returns the top level of a file.
pub(super) fn top_site(scope: &Scope) -> Site {
    Target::at_start(scope).site
}

/// No address has two `#`.
fn dynamic_key(anchor: &str) -> String {
    format!("##{anchor}")
}

/// Follows a JSON Pointer: <https://www.rfc-editor.org/rfc/rfc6901>.
fn follow_pointer(resource: &Scope, pointer: &str) -> Option<Target> {
    let mut target = Target::at_start(resource);
    for token in pointer.split('/').skip(1) {
        target = target.child(&token.replace("~1", "/").replace("~0", "~"))?;
    }
    Some(target)
}
