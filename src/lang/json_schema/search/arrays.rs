//! Finds a short array.
//!
//! Some atoms constrain all items in a range of indices, and others *demand* one item in a range. The search tries each
//! index for each demand. All indices after the longest tuple are alike, so only one unused index has to be tried there.

use std::ops::{Range, RangeInclusive};
use std::rc::Rc;

use itertools::Itertools;

use super::branch::Branch;
use super::question::{Literal, Outcome, Parts, Question, Role};
use super::solver::{Limited, Solver};
use crate::lang::json_schema::model::{Interner, Obstacle, Outline, Reach, Test, Value};

const MAX_ITEMS: u64 = 200_000;

pub struct ArrayFacts {
    lengths: RangeInclusive<u64>,
    /// The index from which all items have the same constraints.
    tail: usize,
    rules: Vec<(Range<usize>, Literal)>,
    demands: Vec<(Range<usize>, Literal)>,
    /// What the array must do with `uniqueItems`.
    uniqueness: Option<Role>,
    unchosen: Rc<Outline>,
    reader: Rc<Outline>,
}

/// The index that each demand has got so far.
type Placed = Vec<(usize, Literal)>;

impl ArrayFacts {
    /// Whether every array of the branch has an item at `index`.
    pub fn has_item(&self, index: usize) -> bool {
        *self.lengths.start() > index as u64
            || self
                .demands
                .iter()
                .any(|(indices, _)| indices.start >= index)
    }

    /// Returns the indices that are worth trying for `count` more items.
    fn indices(&self, placed: &Placed, count: usize) -> Range<usize> {
        let end = length_of(placed).max(self.tail) + count;
        0..usize::try_from(*self.lengths.end()).map_or(end, |most| most.min(end))
    }
}

fn length_of(placed: &Placed) -> usize {
    placed.iter().map(|(index, _)| index + 1).max().unwrap_or(0)
}

impl Solver {
    pub(super) fn find_array(&mut self, branch: &Branch) -> Limited<Outcome> {
        let facts = self.array_facts(branch)?;
        if facts.lengths.is_empty() {
            return Ok(Outcome::Empty);
        }
        self.place_items(&facts, &mut Vec::new())
    }

    /// Whether no item with one of these `indices` can satisfy `literal`.
    pub(super) fn has_no_item(
        &mut self,
        facts: &ArrayFacts,
        indices: &Range<usize>,
        literal: Literal,
    ) -> Limited<bool> {
        let fixed = facts
            .demands
            .iter()
            .filter(|(indices, _)| indices.len() == 1);
        let placed = fixed
            .map(|(indices, literal)| (indices.start, *literal))
            .collect();
        let end = facts.indices(&placed, indices.start + 1).end;
        for index in indices.start..end.min(indices.end) {
            let item = self.item_question(facts, &placed, index)?;
            if self.find(item.and(literal))? != Outcome::Empty {
                return Ok(false);
            }
        }
        Ok(true)
    }

    pub(super) fn array_facts(&mut self, branch: &Branch) -> Limited<ArrayFacts> {
        self.budget.spend(2 * branch.atoms.len())?;
        let mut facts = ArrayFacts {
            lengths: branch.sizes(&self.graph),
            tail: 0,
            rules: Vec::new(),
            demands: Vec::new(),
            uniqueness: None,
            unchosen: self.unchosen(branch)?,
            reader: self.outline(branch.reader, Reach::Possible)?,
        };
        for &Literal { role, id } in &branch.atoms {
            let node = &self.graph[id];
            let (indices, is_rule) = match &node.test {
                Test::Items(indices) => (indices.clone(), role.is_positive()),
                Test::Contains => (0..usize::MAX, !role.is_positive()),
                Test::Unique => {
                    facts.uniqueness = Some(role);
                    continue;
                }
                _ => continue,
            };
            let list = if is_rule {
                &mut facts.rules
            } else {
                &mut facts.demands
            };
            list.push((indices, role.on(node.children[0])));
        }

        let listed = facts
            .unchosen
            .collections
            .iter()
            .chain(&facts.reader.collections);
        for id in branch
            .atoms
            .iter()
            .map(|atom| atom.id)
            .chain(listed.copied())
        {
            if let Test::Items(Range { start, end }) = self.graph[id].test {
                facts.tail = facts.tail.max(if end == usize::MAX { start } else { end });
            }
        }
        Ok(facts)
    }

    fn place_items(&mut self, facts: &ArrayFacts, placed: &mut Placed) -> Limited<Outcome> {
        let mut outcome = Outcome::Empty;
        let Some((indices, literal)) = facts.demands.get(placed.len()) else {
            if facts.uniqueness != Some(Role::Fails) {
                return self.fill_array(facts, placed, &[]);
            }
            for twins in facts.indices(placed, 2).combinations(2) {
                if outcome.or(self.fill_array(facts, placed, &twins)?) {
                    break;
                }
            }
            return Ok(outcome);
        };

        for index in facts
            .indices(placed, 1)
            .filter(|index| indices.contains(index))
        {
            placed.push((index, *literal));
            let item = self.item_question(facts, placed, index)?;
            if self.find(item)? != Outcome::Empty {
                outcome.or(self.nested(|solver| solver.place_items(facts, placed))?);
            }
            placed.pop();
            if outcome.is_found() {
                break;
            }
        }
        Ok(outcome)
    }

    /// Finds all items. Those at the indices in `twins` must be equal.
    fn fill_array(
        &mut self,
        facts: &ArrayFacts,
        placed: &Placed,
        twins: &[usize],
    ) -> Limited<Outcome> {
        let needed = length_of(placed).max(twins.last().map_or(0, |index| index + 1));
        let least = usize::try_from(MAX_ITEMS.min(*facts.lengths.start())).unwrap_or_default();
        let is_unique = facts.uniqueness.is_some_and(Role::is_positive);

        let mut items = Parts::default();
        for index in 0..needed.max(least) {
            let mut question = self.item_question(facts, placed, index)?;
            if twins.contains(&index) {
                question = self.twin_question(facts, placed, twins)?;
            }
            let mut item = self.find(question.clone())?;
            if is_unique && item.is_found() && !items.values.is_empty() {
                let earlier = self.intern(Test::values(items.values.clone()), Vec::new())?;
                item = self.find(question.and(Role::Fails.on(earlier)))?;
                // Other choices for the earlier items could leave a value for this one, unless all items are alike.
                if item == Outcome::Empty && (facts.tail > 0 || !placed.is_empty()) {
                    item = Outcome::Doubt(Obstacle::Keyword("uniqueItems".into()));
                }
            }
            if !items.push(item) {
                return Ok(Outcome::Empty);
            }
        }
        if *facts.lengths.start() > MAX_ITEMS {
            return Ok(Outcome::Doubt(Obstacle::Limit));
        }
        Ok(items.finish(|items| Value::Array(items.into())))
    }

    fn item_question(
        &mut self,
        facts: &ArrayFacts,
        placed: &Placed,
        index: usize,
    ) -> Limited<Question> {
        let listed = facts.unchosen.collections.len() + facts.reader.collections.len();
        self.budget
            .spend((facts.rules.len() + placed.len() + listed) / 4)?;
        let rules = facts
            .rules
            .iter()
            .filter(|(indices, _)| indices.contains(&index));
        let demands = placed.iter().filter(|(place, _)| *place == index);
        let literals = rules
            .map(|(_, literal)| *literal)
            .chain(demands.map(|(_, literal)| *literal));
        let unchosen = facts.unchosen.item(&self.graph, index).collect();
        let reader = facts.reader.item(&self.graph, index).collect();
        Ok(Question {
            literals: literals.collect(),
            unchosen: self.intern(Test::Any, unchosen)?,
            reader: self.intern(Test::Any, reader)?,
        })
    }

    fn twin_question(
        &mut self,
        facts: &ArrayFacts,
        placed: &Placed,
        twins: &[usize],
    ) -> Limited<Question> {
        let mut first = self.item_question(facts, placed, twins[0])?;
        let second = self.item_question(facts, placed, twins[1])?;
        first.literals.extend(second.literals);
        // What the reader lists for one item says nothing about the other.
        if (first.reader, first.unchosen) != (second.reader, second.unchosen) {
            first.reader = Interner::FALSE;
        }
        Ok(first)
    }
}
