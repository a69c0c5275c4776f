//! Reads `unevaluatedProperties` and `unevaluatedItems`, which apply to what no other keyword has evaluated.
//!
//! Through `allOf` and `$ref`, the same names are evaluated in every object, so `unevaluatedProperties` is just
//! `additionalProperties` for all those schemas together. With a union or a condition, the names depend on the object.

use foldhash::HashSet;

use super::builder::Builder;
use super::document::Site;
use crate::lang::json_schema::model::{Id, Kind, Kinds, Node, Obstacle, Outline, Reach, Test};
use crate::lang::text::Budget;
use crate::model::Result;

/// Each keyword copies the names of all schemas that it sees, which is quadratic in a long chain of them.
const MAX_STEPS: usize = 2_000_000;

/// A keyword that is still a placeholder, whose only child is its schema.
pub(super) struct Unevaluated {
    pub keyword: Id,
    /// The schema that has the keyword.
    pub owner: Id,
}

/// Replaces the placeholders, once all references are resolved.
pub(super) fn resolve(builder: &mut Builder, placeholders: &[Unevaluated]) -> Result<()> {
    // An outline must not mistake the schema of a placeholder for a constraint on the value itself.
    let mut schemas = Vec::new();
    for placeholder in placeholders {
        schemas.extend(builder.graph[placeholder.keyword].children.pop());
    }

    let ids = placeholders
        .iter()
        .map(|placeholder| placeholder.keyword)
        .collect();
    let mut budget = Budget::of(MAX_STEPS);
    let mut replacements = Vec::new();
    for (placeholder, schema) in placeholders.iter().zip(schemas) {
        let site = builder.sites[placeholder.keyword.0].clone();
        let outline = |reach| Outline::new(&builder.graph, &[placeholder.owner], reach);
        let (certain, possible) = (outline(Reach::Certain), outline(Reach::Mentioned));
        if budget.spend(possible.parts.len()).is_err() {
            return Err(site.error(format!("too many schemas have `{}`", site.keyword)));
        }
        let mut reader = UnevaluatedReader {
            builder,
            placeholders: &ids,
            site,
            keyword: placeholder.keyword,
            schema,
        };
        replacements.push(match &*reader.site.keyword {
            "unevaluatedItems" => reader.items(&certain),
            _ => reader.properties(&certain, &possible),
        });
    }
    for (placeholder, node) in placeholders.iter().zip(replacements) {
        builder.graph[placeholder.keyword] = node;
    }
    Ok(())
}

struct UnevaluatedReader<'b> {
    builder: &'b mut Builder,
    placeholders: &'b HashSet<Id>,
    site: Site,
    keyword: Id,
    schema: Id,
}

impl UnevaluatedReader<'_> {
    fn items(&self, certain: &Outline) -> Node {
        let mut children = vec![self.schema];
        children.extend(certain.parts.iter().filter(|&&part| {
            let test = &self.builder.graph[part].test;
            matches!(test, Test::Items(_) | Test::Contains)
                || self.varies(part)
                || self.is_rival(part)
        }));
        self.opaque(Kind::Array, children)
    }

    fn properties(&mut self, certain: &Outline, possible: &Outline) -> Node {
        let unevaluated = self.other_names(certain, |_| false);
        let strict = Node::new(Test::Members, vec![unevaluated, self.schema]);
        let mut varying = certain
            .parts
            .iter()
            .filter(|&&part| self.varies(part))
            .peekable();
        if varying.peek().is_none() {
            return strict;
        }

        // The keyword holds if it does without the help of any union, and fails if it does with that of all.
        let children = [self.schema, unevaluated]
            .into_iter()
            .chain(varying.copied())
            .collect();
        let opaque = self.opaque(Kind::Object, children);
        let never_evaluated =
            self.other_names(possible, |test| matches!(test, Test::Opaque(_, Kinds::ALL)));
        let lenient = Node::new(Test::Members, vec![never_evaluated, self.schema]);
        let doubtful = Node::new(Test::All, vec![self.add(lenient), self.add(opaque)]);
        Node::new(Test::Any, vec![self.add(strict), self.add(doubtful)])
    }

    /// Returns a schema for the names that no part of `outline` evaluates.
    fn other_names(&mut self, outline: &Outline, evaluates_all: fn(&Test) -> bool) -> Id {
        let graph = &self.builder.graph;
        let mut parts = outline.parts.iter();
        if parts.any(|&part| self.is_rival(part) || evaluates_all(&graph[part].test)) {
            return self.add(Node::new(Test::Any, Vec::new()));
        }
        let mut evaluated: Vec<Id> = outline
            .maps(graph)
            .iter()
            .map(|[names, _]| *names)
            .collect();
        let listed = outline
            .names
            .iter()
            .filter(|(_, schemas)| !schemas.is_empty());
        evaluated.push(self.add(Node::new(
            Test::names(listed.map(|(name, _)| name)),
            Vec::new(),
        )));
        let evaluated = self.add(Node::new(Test::Any, evaluated));
        self.add(Node::new(Test::Not, vec![evaluated]))
    }

    /// Whether what a part evaluates depends on the value, or is unknown.
    fn varies(&self, part: Id) -> bool {
        match &self.builder.graph[part].test {
            Test::Any | Test::One | Test::Condition => true,
            Test::Opaque(_, kinds) if *self.site.keyword == *"unevaluatedItems" => {
                kinds.contains(Kind::Array)
            }
            Test::Opaque(_, kinds) => kinds.contains(Kind::Object),
            _ => false,
        }
    }

    /// Whether a part is the same keyword in an inner schema, which leaves nothing unevaluated.
    fn is_rival(&self, part: Id) -> bool {
        part != self.keyword
            && self.builder.sites[part.0].keyword == self.site.keyword
            && self.placeholders.contains(&part)
    }

    fn opaque(&self, kind: Kind, children: Vec<Id>) -> Node {
        let obstacle = Obstacle::Keyword(self.site.keyword.clone());
        Node::new(Test::Opaque(obstacle, Kinds::only(kind)), children)
    }

    fn add(&mut self, node: Node) -> Id {
        self.builder.add(&self.site, node.test, node.children)
    }
}
