//! What the validator and the search share: the constraints, the work limit, and all that is known so far.

use std::rc::Rc;

use foldhash::HashMap;
use foldhash::fast::RandomState;
use indexmap::IndexMap;

use super::question::{Outcome, Question};
use crate::lang::json_schema::model::{Id, Interner, Outline, Reach, Test};
use crate::lang::text::{Automaton, Budget, Certainty, Undecidable};

/// How many calls of the search and the validator can be open. [`STACK_BYTES`] has room for them.
const MAX_DEPTH: usize = 4_000;

/// The stack that a search needs. Only the part actually used takes up memory.
pub const STACK_BYTES: usize = 128 << 20;

/// The result of work that stops at the limit.
pub type Limited<T> = Result<T, Undecidable>;

/// Answers questions about the constraints of two versions.
pub struct Solver {
    pub graph: Interner,
    pub budget: Budget,
    pub(super) answers: IndexMap<Question, Answer, RandomState>,
    /// `None` for a pattern that is not supported.
    pub(super) automata: HashMap<(Id, Certainty), Option<Automaton>>,
    /// How many more branches of the current question may end in doubt.
    pub(super) doubts_left: usize,
    outlines: HashMap<(Id, Reach), Rc<Outline>>,
    depth: usize,
}

pub(super) enum Answer {
    /// The search for this question has not ended.
    Open {
        is_assumed_empty: bool,
    },
    Known(Outcome),
}

impl Solver {
    pub fn new(graph: Interner) -> Self {
        Self {
            graph,
            budget: Budget::of(0),
            answers: IndexMap::default(),
            automata: HashMap::default(),
            doubts_left: 0,
            outlines: HashMap::default(),
            depth: 0,
        }
    }

    /// Must be called after a search has hit a limit, because it leaves its assumptions behind.
    pub fn forget_answers(&mut self) {
        self.answers.clear();
    }

    pub fn outline(&mut self, id: Id, reach: Reach) -> Limited<Rc<Outline>> {
        if let Some(known) = self.outlines.get(&(id, reach)) {
            return Ok(Rc::clone(known));
        }
        let outline = Rc::new(Outline::new(&self.graph, &[id], reach));
        self.budget.spend(8 + 2 * outline.parts.len())?;
        self.outlines.insert((id, reach), Rc::clone(&outline));
        Ok(outline)
    }

    pub fn intern(&mut self, test: Test, children: Vec<Id>) -> Limited<Id> {
        let values = match &test {
            Test::Values(values) => values.len(),
            _ => 0,
        };
        self.budget.spend(2 + children.len() + 2 * values)?;
        Ok(self.graph.intern(test, children))
    }

    /// Runs a step that can recurse.
    pub(super) fn nested<T>(&mut self, step: impl FnOnce(&mut Self) -> Limited<T>) -> Limited<T> {
        self.budget.spend(1)?;
        if self.depth == MAX_DEPTH {
            return Err(Undecidable);
        }
        self.depth += 1;
        let result = step(self);
        self.depth -= 1;
        result
    }
}
