//! Rules out the alternatives of a choice without trying them.
//!
//! This is what keeps a search from being exponential: a tag rules out all but one member of a union, and what did not
//! change is ruled out as the cause of a break.

use foldhash::HashMap;

use super::arrays::ArrayFacts;
use super::branch::{Alternative, Branch, Expansion};
use super::properties::ObjectFacts;
use super::question::{Literal, Outcome, Role};
use super::solver::{Limited, Solver};
use crate::lang::json_schema::model::{Id, Kind, Reach, Test};

pub struct Lookahead<'s> {
    solver: &'s mut Solver,
    branch: &'s Branch,
    facts: Facts,
    known: HashMap<Literal, bool>,
}

enum Facts {
    Array(ArrayFacts),
    Object(ObjectFacts),
    Scalar,
}

impl<'s> Lookahead<'s> {
    pub fn new(solver: &'s mut Solver, branch: &'s Branch) -> Limited<Self> {
        let facts = match branch.kind {
            Kind::Array => Facts::Array(solver.array_facts(branch)?),
            Kind::Object => Facts::Object(solver.object_facts(branch)?),
            _ => Facts::Scalar,
        };
        Ok(Self {
            solver,
            branch,
            facts,
            known: HashMap::default(),
        })
    }

    /// Returns the alternatives of `choice` that may be possible, or `None` if it holds anyway.
    pub fn alternatives(&mut self, choice: Literal) -> Limited<Option<Vec<Alternative>>> {
        // A writer must choose even then, because that decides which names it lists.
        if choice.role != Role::Writes && self.parts_are_impossible(choice.opposite(), 0)? {
            return Ok(None);
        }
        let Expansion::Any(alternatives) = self.solver.expand(choice, self.branch.kind)? else {
            return Ok(None);
        };
        let mut possible = Vec::new();
        for alternative in alternatives {
            if !self.rules_out(alternative, 0)? {
                possible.push(alternative);
            }
        }
        // Leaving a property out makes the smallest witness.
        let graph = &self.solver.graph;
        possible.sort_by_key(|Alternative { first, .. }| {
            first.role.is_positive() || !matches!(graph[first.id].test, Test::Required(_))
        });
        Ok(Some(possible))
    }

    fn rules_out(&mut self, alternative: Alternative, depth: usize) -> Limited<bool> {
        for literal in [alternative.first].into_iter().chain(alternative.second) {
            if self.is_impossible(literal, depth)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether it is easy to prove that no value of the branch satisfies `literal`.
    fn is_impossible(&mut self, literal: Literal, depth: usize) -> Limited<bool> {
        /// Giving up is always sound, and deeper combinations are taken apart when they are chosen.
        const MAX_DEPTH: usize = 12;

        self.solver
            .budget
            .spend(2 + self.branch.schemas.len() / 4)?;
        if self.branch.has(literal.opposite()) {
            return Ok(true);
        }
        if depth == MAX_DEPTH || self.branch.has(literal) {
            return Ok(false);
        }
        if let Some(&known) = self.known.get(&literal) {
            return Ok(known);
        }
        let is_impossible = self.parts_are_impossible(literal, depth + 1)?;
        self.known.insert(literal, is_impossible);
        Ok(is_impossible)
    }

    fn parts_are_impossible(&mut self, literal: Literal, depth: usize) -> Limited<bool> {
        match self.solver.expand(literal, self.branch.kind)? {
            Expansion::All(parts) => {
                for part in parts {
                    if self.is_impossible(part, depth)? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }
            Expansion::Any(alternatives) => {
                for alternative in alternatives {
                    if !self.rules_out(alternative, depth)? {
                        return Ok(false);
                    }
                }
                Ok(true)
            }
            Expansion::Atom => match &self.facts {
                Facts::Array(array) => self.solver.is_impossible_in_array(array, literal),
                Facts::Object(object) => self.solver.is_impossible_in_object(object, literal),
                Facts::Scalar => Ok(false),
            },
        }
    }
}

impl Solver {
    fn is_impossible_in_array(
        &mut self,
        array: &ArrayFacts,
        Literal { role, id }: Literal,
    ) -> Limited<bool> {
        let node = self.graph[id].clone();
        let (Test::Items(indices), &[schema]) = (&node.test, &node.children[..]) else {
            return Ok(false);
        };
        if !role.is_positive() {
            return self.has_no_item(array, indices, role.on(schema));
        }
        let first = indices.start..indices.start + 1;
        Ok(array.has_item(first.start)
            && self.is_tag(schema)?
            && self.has_no_item(array, &first, role.on(schema))?)
    }

    fn is_impossible_in_object(
        &mut self,
        object: &ObjectFacts,
        Literal { role, id }: Literal,
    ) -> Limited<bool> {
        let node = self.graph[id].clone();
        let (name, value) = match (&node.test, &node.children[..]) {
            (Test::Required(name), _) if role.is_positive() => (name, None),
            (Test::Required(name), _) => return Ok(object.present.contains_key(name)),
            (Test::Property(name), &[schema]) if role.is_positive() => {
                match object.present.get(name) {
                    Some(failed) if !failed.is_empty() || self.is_tag(schema)? => {
                        (name, Some(role.on(schema)))
                    }
                    _ => return Ok(false),
                }
            }
            (Test::Property(name), &[schema]) => (name, Some(role.on(schema))),
            _ => return Ok(false),
        };
        let mut question = self.property_question(object, name)?;
        question.literals.extend(value);
        Ok(self.find(question)? == Outcome::Empty)
    }

    /// Whether a schema lists its values. Whether two other schemas overlap can be a long search, and rarely matters.
    fn is_tag(&mut self, schema: Id) -> Limited<bool> {
        let outline = self.outline(schema, Reach::Certain)?;
        Ok(outline
            .others
            .iter()
            .any(|&part| matches!(self.graph[part].test, Test::Values(_))))
    }
}
