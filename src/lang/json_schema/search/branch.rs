//! One line of a search: the literals that are assumed so far, for one kind of value.
//!
//! Assuming a literal takes its combinations apart, until only simple constraints and open choices remain.

use std::ops::RangeInclusive;
use std::rc::Rc;

use foldhash::fast::RandomState;
use indexmap::IndexSet;

use super::question::{Literal, Question, Role};
use super::solver::{Limited, Solver};
use super::validate::Validity;
use crate::lang::json_schema::model::{
    Graph, Id, Kind, Kinds, MAX_SIZE, Measure, Outline, Reach, Test, Value,
};

#[derive(Clone)]
pub struct Branch {
    pub kind: Kind,
    pub assumed: IndexSet<Literal, RandomState>,
    /// The schemas that the value meets. Their properties are only looked up when needed, and are not in `assumed`.
    pub schemas: Vec<(Role, Rc<Outline>)>,
    /// The literals that cannot be taken apart.
    pub atoms: Vec<Literal>,
    /// The literals with alternatives, of which none has been assumed.
    pub choices: Vec<Literal>,
    /// Schemas whose names the writer knows, although it need not follow them.
    pub mentioned: Vec<Id>,
    pub reader: Id,
}

/// One way to satisfy a choice.
#[derive(Clone, Copy)]
pub struct Alternative {
    pub first: Literal,
    pub second: Option<Literal>,
    /// For a `oneOf`, the index of the member in `first`. What follows for the others is only built if it is chosen.
    member: Option<usize>,
}

/// What a literal comes down to.
pub enum Expansion {
    /// Without literals, this always holds.
    All(Vec<Literal>),
    /// Without alternatives, this never holds.
    Any(Vec<Alternative>),
    Atom,
}

impl Expansion {
    fn constant(validity: &Validity) -> Self {
        if *validity == Validity::Valid {
            Self::All(Vec::new())
        } else {
            Self::Any(Vec::new())
        }
    }
}

impl From<Literal> for Alternative {
    fn from(first: Literal) -> Self {
        Self {
            first,
            second: None,
            member: None,
        }
    }
}

impl Branch {
    pub fn new(kind: Kind, question: &Question) -> Self {
        Self {
            kind,
            assumed: IndexSet::default(),
            schemas: Vec::new(),
            atoms: Vec::new(),
            choices: Vec::new(),
            mentioned: vec![question.unchosen],
            reader: question.reader,
        }
    }

    /// Whether the literal has been assumed, in any role that means the same for the value.
    pub fn has(&self, Literal { role, id }: Literal) -> bool {
        let is_assumed = |role: Role| self.assumed.contains(&role.on(id));
        if !role.is_positive() {
            return is_assumed(role);
        }
        is_assumed(Role::Writes)
            || is_assumed(Role::Meets)
            || self
                .schemas
                .iter()
                .any(|(_, schema)| schema.parts.contains(&id))
    }

    /// Returns the numbers of characters, items or properties that the atoms allow.
    pub fn sizes(&self, graph: &Graph) -> RangeInclusive<u64> {
        let (mut least, mut most) = (0, 2 * MAX_SIZE);
        for atom in &self.atoms {
            match (&graph[atom.id].test, atom.role.is_positive()) {
                (&Test::AtLeast(_, size), true) => least = least.max(size),
                (&Test::AtMost(_, size), true) => most = most.min(size),
                (&Test::AtMost(_, size), false) => least = least.max(size + 1),
                // `expand` has dealt with a size of zero.
                (&Test::AtLeast(_, size), false) => most = most.min(size.saturating_sub(1)),
                _ => {}
            }
        }
        least..=most
    }
}

impl Solver {
    /// Adds `literals` to the branch. Returns `false` if that is a plain contradiction.
    pub(super) fn assume(&mut self, branch: &mut Branch, literals: &[Literal]) -> Limited<bool> {
        let mut pending: Vec<_> = literals.iter().rev().copied().collect();
        while let Some(literal) = pending.pop() {
            self.budget.spend(2 + branch.schemas.len() / 4)?;
            if branch.has(literal.opposite()) {
                return Ok(false);
            }
            if !branch.assumed.insert(literal) {
                continue;
            }

            let Literal { role, id } = literal;
            match &self.graph[id].test {
                Test::All | Test::Property(_) | Test::NoProperties if role.is_positive() => {
                    let outline = self.outline(id, Reach::Certain)?;
                    if !outline.kinds.contains(branch.kind) {
                        return Ok(false);
                    }
                    pending.extend(outline.others.iter().rev().map(|&part| role.on(part)));
                    branch.schemas.push((role, outline));
                    continue;
                }
                Test::Condition if role == Role::Writes => {
                    branch.mentioned.push(self.graph[id].children[0]);
                }
                _ => {}
            }
            match self.expand(literal, branch.kind)? {
                Expansion::All(parts) => pending.extend(parts.into_iter().rev()),
                Expansion::Any(alternatives) if alternatives.is_empty() => return Ok(false),
                Expansion::Any(_) => branch.choices.push(literal),
                Expansion::Atom => branch.atoms.push(literal),
            }
        }
        Ok(true)
    }

    /// Like [`Self::assume`], for an alternative of `choice`.
    pub(super) fn choose(
        &mut self,
        branch: &mut Branch,
        choice: Literal,
        alternative: Alternative,
    ) -> Limited<bool> {
        let mut literals = vec![alternative.first];
        literals.extend(alternative.second);
        if let Some(index) = alternative.member {
            let mut others = self.graph[choice.id].children.clone();
            // A `oneOf` holds if no other member does. It fails if one more does, which can as well be a later one.
            others.drain(if choice.role.is_positive() { index } else { 0 }..=index);
            literals.push(choice.role.opposite().on(self.intern(Test::Any, others)?));
        }
        self.assume(branch, &literals)
    }

    /// Returns all that the writer may list for this value, besides what it certainly does.
    pub(super) fn unchosen(&mut self, branch: &Branch) -> Limited<Rc<Outline>> {
        let choices = branch
            .choices
            .iter()
            .filter(|choice| choice.role == Role::Writes);
        let schemas = choices
            .map(|choice| choice.id)
            .chain(branch.mentioned.iter().copied());
        let union = self.intern(Test::Any, schemas.collect())?;
        self.outline(union, Reach::Mentioned)
    }

    /// Takes a literal apart by one level.
    pub(super) fn expand(&mut self, literal: Literal, kind: Kind) -> Limited<Expansion> {
        let Literal { role, id } = literal;
        let is_positive = role.is_positive();
        let node = &self.graph[id];
        if !node.test.kinds().contains(kind) {
            return Ok(Expansion::constant(&is_positive.into()));
        }
        self.budget.spend(node.children.len())?;

        let children = node.children.iter().map(|&child| role.on(child));
        Ok(match (&node.test, is_positive) {
            (Test::All, true) | (Test::Any, false) => Expansion::All(children.collect()),
            (Test::All, false) | (Test::Any, true) => {
                Expansion::Any(children.map(Alternative::from).collect())
            }
            (Test::Not, _) => Expansion::All(children.map(Literal::opposite).collect()),
            (Test::One, _) => Expansion::Any(self.alternatives_of_one(literal)?),
            (Test::Condition, _) => {
                let case = |test: Role, branch: usize| Alternative {
                    second: Some(role.on(node.children[branch])),
                    ..test.on(node.children[0]).into()
                };
                Expansion::Any(vec![case(Role::Fails, 2), case(Role::Meets, 1)])
            }
            (Test::Type(kinds), _) => {
                Expansion::constant(&(kinds.contains(kind) == is_positive).into())
            }
            (Test::AtLeast(_, 0), _) => Expansion::constant(&is_positive.into()),
            (Test::Values(values), false) if matches!(kind, Kind::Array | Kind::Object) => {
                let values = values.clone();
                self.budget.spend(values.len())?;
                let mut parts = Vec::new();
                for value in values.iter().filter(|value| value.kind() == kind) {
                    parts.push(Role::Fails.on(self.structure_of(value)?));
                }
                Expansion::All(parts)
            }
            _ => Expansion::Atom,
        })
    }

    fn alternatives_of_one(&mut self, Literal { role, id }: Literal) -> Limited<Vec<Alternative>> {
        let members = self.graph[id].children.clone();
        let mut alternatives = Vec::new();
        let mut member_role = role;
        if !role.is_positive() {
            alternatives.push(role.on(self.intern(Test::Any, members.clone())?).into());
            member_role = Role::Meets;
        }
        alternatives.extend(
            members
                .iter()
                .enumerate()
                .map(|(index, &member)| Alternative {
                    member: Some(index),
                    ..member_role.on(member).into()
                }),
        );
        Ok(alternatives)
    }

    /// Returns a schema that only this array or object meets, in terms of its parts.
    fn structure_of(&mut self, value: &Value) -> Limited<Id> {
        let (measure, size) = match value {
            Value::Array(items) => (Measure::Items, items.len()),
            _ => (Measure::Properties, value.members().len()),
        };
        let mut tests = vec![
            Test::Type(Kinds::only(value.kind())),
            Test::AtLeast(measure, size as u64),
            Test::AtMost(measure, size as u64),
        ];
        tests.extend(
            value
                .members()
                .iter()
                .map(|member| Test::Required(member.key.clone())),
        );
        let mut parts = Vec::new();
        for test in tests {
            parts.push(self.intern(test, Vec::new())?);
        }

        let items = value.items().iter().enumerate();
        let items = items.map(|(index, item)| (Test::Items(index..index + 1), item));
        let members = value.members().iter();
        let members = members.map(|member| (Test::Property(member.key.clone()), &member.value));
        for (test, part) in items.chain(members) {
            let constant = self.intern(Test::values([part.clone()]), Vec::new())?;
            parts.push(self.intern(test, vec![constant])?);
        }
        self.intern(Test::All, parts)
    }
}
