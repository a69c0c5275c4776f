//! Reads a file of any draft, and all that it refers to, into a [`Document`].
//!
//! The specification is <https://json-schema.org/specification>.

mod syntax;
mod address;
mod file;
mod document;
mod builder;
mod pattern;
mod keywords;
mod references;
mod unevaluated;

use std::sync::Arc;

pub use builder::Files;
use builder::{Builder, Scope};
pub use document::{Definition, Document, Site};
use file::Draft;
pub use file::{SPECIFICATION, SchemaFile};
use keywords::{Deferred, KeywordReader, entries};
pub use references::references_in;
use references::{References, top_site};
use unevaluated::Unevaluated;

use super::model::Id;
use crate::model::Result;

/// Reads `file`, and looks for the files that it refers to in `files`.
pub fn read(file: &Arc<SchemaFile>, files: &mut dyn Files) -> Result<Document> {
    let scope = Scope::of_file(file, "");
    let mut builder = Builder::default();
    let top = builder.schema(&top_site(&scope), &scope)?;

    let mut references = References::new(files, scope.clone());
    let mut placeholders = Vec::new();
    while !builder.unread.is_empty() {
        while let Some((id, scope)) = builder.unread.pop() {
            for deferred in read_keywords(&mut builder, id, &scope)? {
                match deferred {
                    Deferred::Reference(id) => references.resolve(&mut builder, id, &scope)?,
                    Deferred::Unevaluated(keyword) => {
                        placeholders.push(Unevaluated { keyword, owner: id });
                    }
                }
            }
        }
        references.link_dynamic(&mut builder)?;
    }
    unevaluated::resolve(&mut builder, &placeholders)?;
    reject_cycles(&builder)?;

    let definitions = definitions(&mut builder, &scope)?;
    Ok(Document {
        graph: builder.graph,
        sites: builder.sites,
        top,
        definitions,
        imports: references.imports,
        files: references.tops.into_iter().map(|top| top.file).collect(),
    })
}

/// Lists the definitions of a file that has been read.
fn definitions(builder: &mut Builder, scope: &Scope) -> Result<Vec<Definition>> {
    let mut definitions = Vec::new();
    let mut pending = vec![(scope.file.top.clone(), String::new(), String::new())];
    while let Some((owner, pointer, prefix)) = pending.pop() {
        for keyword in ["definitions", "$defs"]
            .iter()
            .filter_map(|key| owner.member(key))
        {
            let members = keyword.value.members().iter();
            for (member, site) in members.zip(entries(&scope.site(keyword))?) {
                let pointer = format!("{pointer}/{}/{}", keyword.key, member.key);
                let name = format!("{prefix}{}", member.key);
                pending.push((member.value.clone(), pointer.clone(), format!("{name}/")));
                definitions.push(Definition {
                    pointer,
                    name,
                    schema: builder.schema(&site, scope)?,
                });
            }
        }
    }
    Ok(definitions)
}

fn read_keywords(builder: &mut Builder, id: Id, scope: &Scope) -> Result<Vec<Deferred>> {
    if scope.file.draft == Some(Draft::Three) {
        let offset = scope
            .file
            .top
            .member("$schema")
            .map_or(0, |member| member.offset);
        let error = scope
            .file
            .error(offset, "draft 3 of JSON Schema is not supported");
        return Err(error.help("convert the schema to draft 4 or later"));
    }
    let schema = builder.sites[id.0].value.clone();
    let mut reader = KeywordReader {
        builder,
        scope,
        schema: &schema,
        deferred: Vec::new(),
    };
    let parts = reader.read()?;
    let deferred = reader.deferred;
    builder.graph[id].children = parts;
    Ok(deferred)
}

/// Fails if a schema applies itself to the same value, on which a validator would never finish.
fn reject_cycles(builder: &Builder) -> Result<()> {
    #[derive(Clone, Copy, PartialEq)]
    enum State {
        New,
        Open,
        Done,
    }

    let mut states = vec![State::New; builder.graph.nodes.len()];
    for start in 0..states.len() {
        let mut path = vec![(Id(start), 0)];
        while let Some((id, next)) = path.pop() {
            let node = &builder.graph[id];
            let is_unfinished = states[id.0] != State::Done && node.test.is_in_place();
            let (true, Some(&child)) = (is_unfinished, node.children.get(next)) else {
                states[id.0] = State::Done;
                continue;
            };
            states[id.0] = State::Open;
            path.push((id, next + 1));
            if states[child.0] == State::Open {
                let mut sites = path.iter().rev().map(|(id, _)| &builder.sites[id.0]);
                let reference = sites.find(|site| &*site.keyword == "$ref");
                let site = reference.unwrap_or(&builder.sites[id.0]);
                let error = site
                    .error("this reference leads back to itself, so validation would never end");
                return Err(error.help("only refer back from inside `properties` or `items`"));
            }
            path.push((child, 0));
        }
    }
    Ok(())
}
