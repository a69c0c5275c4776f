//! Storage for matched messages and enums.

use foldhash::HashSet;

use crate::compiler::schema::{Pool, Target};
use crate::model::OldNew;

/// A set of type pairs with fast membership tests.
#[derive(Debug)]
pub(super) struct TypePairs {
    /// See [`Matching::declared_types`](super::Matching::declared_types).
    pub(super) declared: Vec<OldNew<Target>>,
    /// See [`Matching::used_types`](super::Matching::used_types).
    pub(super) used: Vec<OldNew<Target>>,
    /// The first old type paired with each new type, indexed by messages and then enums. This is
    /// queried for every field, and a `Vec` is faster than a set.
    predecessors: Vec<Option<Target>>,
    new_message_count: usize,
    /// Additional pairs for new types that already have a predecessor, and all pairs of isolated
    /// extensions.
    further: HashSet<OldNew<Target>>,
    /// The pairs that were already known when they were declared.
    promoted: HashSet<OldNew<Target>>,
}

impl TypePairs {
    pub(super) fn new(new_pool: &Pool) -> Self {
        let new_message_count = new_pool.messages.len();
        Self {
            declared: Vec::new(),
            used: Vec::new(),
            predecessors: vec![None; new_message_count + new_pool.enums.len()],
            new_message_count,
            further: HashSet::default(),
            promoted: HashSet::default(),
        }
    }

    pub(super) fn contains(&self, types: OldNew<Target>) -> bool {
        let Some(index) = self.index_of(types.new) else {
            return self.further.contains(&types);
        };
        match self.predecessors.get(index) {
            Some(Some(old)) => *old == types.old || self.further.contains(&types),
            _ => false,
        }
    }

    pub(super) fn add_declared(&mut self, types: OldNew<Target>) {
        if self.insert(types) {
            self.declared.push(types);
        } else {
            self.promoted.insert(types);
        }
    }

    /// Turns used pairs into declared ones if they were also matched as such.
    pub(super) fn finish(mut self) -> Self {
        let promoted = self
            .used
            .extract_if(.., |types| self.promoted.contains(types));
        self.declared.extend(promoted);
        self
    }

    pub(super) fn add_used(&mut self, types: OldNew<Target>) {
        if self.insert(types) {
            self.used.push(types);
        }
    }

    /// Adds a pair of types. Returns `false` if the pair was already present.
    fn insert(&mut self, types: OldNew<Target>) -> bool {
        let Some(index) = self.index_of(types.new) else {
            return types.new != Target::Scalar && self.further.insert(types);
        };
        match self.predecessors[index] {
            Some(old) if old == types.old => false,
            Some(_) => self.further.insert(types),
            None => {
                self.predecessors[index] = Some(types.old);
                true
            }
        }
    }

    fn index_of(&self, new_type: Target) -> Option<usize> {
        match new_type {
            Target::Scalar => None,
            Target::Message(id) => Some(id.index()).filter(|index| *index < self.new_message_count),
            Target::Enum(id) => Some(self.new_message_count + id.0 as usize),
        }
    }
}
