//! Gives equal constraints one identity, within a schema and across its versions.
//!
//! A search then sees at once that a value cannot both meet and fail what did not change. Schemas can be recursive, so
//! they cannot be hashed from the leaves up. Instead, all constraints with one test start as a class, and classes are
//! split by the classes of their children until nothing changes, as in the minimization of an automaton.

use std::ops::Deref;

use foldhash::HashMap;

use super::graph::{Graph, Id, Node, Test};
use crate::lang::text::{Budget, Undecidable};
use crate::model::OldNew;

/// A graph without duplicates or annotations.
pub struct Interner {
    graph: Graph,
    ids: HashMap<Node, Id>,
}

/// For each node of a schema's own graph, the equal one in an [`Interner`].
pub struct Identities(Vec<Id>);

impl Identities {
    pub fn of(&self, id: Id) -> Id {
        self.0[id.0]
    }
}

impl Interner {
    pub const TRUE: Id = Id(0);
    pub const FALSE: Id = Id(1);

    /// Merges the graphs of two versions, which must have no cycle that stays at one value.
    pub fn new(
        graphs: OldNew<&Graph>,
        budget: &mut Budget,
    ) -> Result<(Self, OldNew<Identities>), Undecidable> {
        let mut nodes = vec![(&Test::All, Vec::new()), (&Test::Any, Vec::new())];
        let positions = graphs.map(|graph| append(graph, &mut nodes));
        let classes = classify(&nodes, budget)?;

        let mut interner = Self {
            graph: Graph::default(),
            ids: HashMap::default(),
        };
        for ((test, children), class) in nodes.into_iter().zip(&classes) {
            // Classes are numbered by their first nodes.
            if class.0 == interner.graph.nodes.len() {
                let children = children.iter().map(|&child| classes[child]).collect();
                let node = Node::new(test.clone(), children);
                interner.ids.insert(node.clone(), *class);
                interner.graph.push(node);
            }
        }
        let identities = positions
            .map(|positions| Identities(positions.iter().map(|&index| classes[index]).collect()));
        Ok((interner, identities))
    }

    pub fn intern(&mut self, test: Test, children: Vec<Id>) -> Id {
        let node = Node::new(test, children);
        if let (Test::All | Test::Any, [only]) = (&node.test, &node.children[..]) {
            return *only;
        }
        let graph = &mut self.graph;
        *self
            .ids
            .entry(node)
            .or_insert_with_key(|node| graph.push(node.clone()))
    }
}

impl Deref for Interner {
    type Target = Graph;

    fn deref(&self) -> &Graph {
        &self.graph
    }
}

/// A test, and the positions of its children in the same list.
type ListedNode<'g> = (&'g Test, Vec<usize>);

/// Appends the constraints of `graph`, and returns the position of each. A schema with a single constraint, such as a
/// `$ref`, has the position of that constraint.
fn append<'g>(graph: &'g Graph, nodes: &mut Vec<ListedNode<'g>>) -> Vec<usize> {
    let constraints = |node: &'g Node| {
        let children = node.children.iter().copied();
        children.filter(|&child| graph[child].test != Test::Annotation)
    };
    let only_constraint = |node: &'g Node| {
        let mut children = constraints(node);
        let only = children.next()?;
        (node.test == Test::All && children.next().is_none()).then_some(only)
    };

    let mut kept = Vec::new();
    let mut positions = vec![None; graph.nodes.len()];
    for (node, position) in graph.nodes.iter().zip(&mut positions) {
        if node.test == Test::Annotation {
            *position = Some(Interner::TRUE.0);
        } else if only_constraint(node).is_none() {
            *position = Some(nodes.len() + kept.len());
            kept.push(node);
        }
    }
    for start in 0..positions.len() {
        let mut chain = Vec::new();
        let mut id = Id(start);
        while positions[id.0].is_none()
            && let Some(next) = only_constraint(&graph[id])
        {
            chain.push(id);
            id = next;
        }
        for link in chain {
            positions[link.0] = positions[id.0];
        }
    }

    let positions: Vec<usize> = positions.into_iter().flatten().collect();
    for node in kept {
        let children = constraints(node).map(|child| positions[child.0]);
        nodes.push((&node.test, children.collect()));
    }
    positions
}

/// Returns the class of each node.
fn classify(nodes: &[ListedNode<'_>], budget: &mut Budget) -> Result<Vec<Id>, Undecidable> {
    let mut by_test = HashMap::default();
    let mut classes = Vec::new();
    for (test, _) in nodes {
        let next = Id(by_test.len());
        classes.push(*by_test.entry(*test).or_insert(next));
    }

    let mut count = by_test.len();
    loop {
        let mut by_children = HashMap::default();
        by_children.reserve(count);
        let mut split = Vec::with_capacity(nodes.len());
        for ((test, children), class) in nodes.iter().zip(&classes) {
            budget.spend(1 + children.len())?;
            let mut children = children.iter().map(|&child| classes[child]).collect();
            Node::normalize(test, &mut children);
            let next = Id(by_children.len());
            split.push(*by_children.entry((*class, children)).or_insert(next));
        }
        if by_children.len() == count {
            return Ok(split);
        }
        count = by_children.len();
        classes = split;
    }
}
