//! Gathers the constraints that apply to one value, through references and combinations.
//!
//! Properties are indexed by name, so that a question about one of them does not cost as much as the whole object.

use foldhash::fast::RandomState;
use indexmap::{IndexMap, IndexSet};

use super::graph::{Graph, Id, Test};
use super::value::{Kinds, Name};

/// Which constraints an [`Outline`] includes.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Reach {
    /// Those that every valid value meets.
    Certain,
    /// Also the members of unions, and the branches of conditions.
    Possible,
    /// Also the conditions themselves.
    Mentioned,
}

/// The constraints on one value, in the order of their graph.
pub struct Outline {
    pub parts: IndexSet<Id, RandomState>,
    /// The [`Test::Property`] nodes for each name in `properties`. A name that is only in `required` has none.
    pub names: IndexMap<Name, Vec<Id>, RandomState>,
    /// Whether any schema has the keyword `properties`.
    pub has_properties: bool,
    /// The parts that apply a schema to items, or to properties that they do not name.
    pub collections: Vec<Id>,
    /// The parts that constrain the value, except [`Test::All`] and [`Test::Property`].
    pub others: Vec<Id>,
    /// The kinds that all of `type`, `enum` and `const` allow.
    pub kinds: Kinds,
}

impl Outline {
    pub fn new(graph: &Graph, schemas: &[Id], reach: Reach) -> Self {
        let mut outline = Self {
            parts: IndexSet::default(),
            names: IndexMap::default(),
            has_properties: false,
            collections: Vec::new(),
            others: Vec::new(),
            kinds: Kinds::ALL,
        };
        let mut pending: Vec<Id> = schemas.iter().rev().copied().collect();
        while let Some(id) = pending.pop() {
            if !outline.parts.insert(id) {
                continue;
            }
            let node = &graph[id];
            outline.add(id, &node.test);

            let children = node.children.iter().rev();
            match (&node.test, reach) {
                (Test::All, _) | (Test::Condition, Reach::Mentioned) => pending.extend(children),
                (_, Reach::Certain) => {}
                (Test::Condition, _) => pending.extend(children.take(2)),
                (Test::Any | Test::One, _) => pending.extend(children),
                _ => {}
            }
        }
        outline
    }

    fn add(&mut self, id: Id, test: &Test) {
        match test {
            Test::All | Test::Annotation => return,
            Test::NoProperties => {
                self.has_properties = true;
                return;
            }
            Test::Property(name) => {
                self.has_properties = true;
                self.names.entry(name.clone()).or_default().push(id);
                return;
            }
            Test::Required(name) => {
                self.names.entry(name.clone()).or_default();
            }
            Test::Members | Test::Items(_) | Test::Contains => self.collections.push(id),
            Test::Type(kinds) => self.kinds = self.kinds & *kinds,
            Test::Values(values) => self.kinds = self.kinds & Kinds::of_values(values),
            _ => {}
        }
        self.others.push(id);
    }

    /// Returns the schemas that `properties` has for `name`.
    pub fn property(&self, graph: &Graph, name: &str) -> impl Iterator<Item = Id> {
        let nodes = self.names.get(name).into_iter().flatten();
        nodes.map(|&id| graph[id].children[0])
    }

    /// Returns the schemas that can apply to the item at `index`.
    pub fn item(&self, graph: &Graph, index: usize) -> impl Iterator<Item = Id> {
        let nodes = self.collections.iter().map(|&id| &graph[id]);
        nodes.filter_map(move |node| match &node.test {
            Test::Items(indices) if indices.contains(&index) => Some(node.children[0]),
            Test::Contains => Some(node.children[0]),
            _ => None,
        })
    }

    /// Returns the schema for names and the one for values of each [`Test::Members`].
    pub fn maps(&self, graph: &Graph) -> Vec<[Id; 2]> {
        let nodes = self.collections.iter().map(|&id| &graph[id]);
        nodes
            .filter(|node| node.test == Test::Members)
            .map(|node| [node.children[0], node.children[1]])
            .collect()
    }
}
