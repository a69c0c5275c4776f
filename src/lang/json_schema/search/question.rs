//! What a search asks, and what it can find.

use crate::lang::json_schema::model::{Id, Interner, Obstacle, Value};

/// What a value must do with a constraint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Meet it, as a schema that the writer follows. The writer then lists its properties.
    Writes,
    Meets,
    Fails,
}

/// A constraint or its negation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Literal {
    pub role: Role,
    pub id: Id,
}

impl Role {
    pub fn on(self, id: Id) -> Literal {
        Literal { role: self, id }
    }

    pub fn is_positive(self) -> bool {
        self != Self::Fails
    }

    pub fn opposite(self) -> Self {
        if self.is_positive() {
            Self::Fails
        } else {
            Self::Meets
        }
    }
}

impl Literal {
    pub fn opposite(self) -> Self {
        self.role.opposite().on(self.id)
    }
}

/// Asks for a value that satisfies all `literals`, and that the writer may write.
///
/// A writer that lists the properties of an object does not use a name that only the reader lists. The other two fields
/// are only there to tell who lists what.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Question {
    pub literals: Vec<Literal>,
    /// The union of other schemas that the writer may follow here, depending on choices that are still open.
    pub unchosen: Id,
    /// The union of the reader's schemas for this value.
    pub reader: Id,
}

impl Question {
    /// Asks for any valid value, whoever writes it.
    pub fn strict(literals: Vec<Literal>) -> Self {
        Self {
            literals,
            unchosen: Interner::FALSE,
            reader: Interner::FALSE,
        }
    }

    #[must_use]
    pub fn and(mut self, literal: Literal) -> Self {
        self.literals.push(literal);
        self
    }

    /// Makes equal questions look the same.
    pub(super) fn normalized(mut self) -> Self {
        self.literals
            .retain(|literal| literal.id != Interner::TRUE || literal.role == Role::Fails);
        self.literals.sort_unstable();
        self.literals.dedup();
        if self
            .literals
            .iter()
            .any(|literal| literal.role == Role::Writes)
        {
            self
        } else {
            Self::strict(self.literals)
        }
    }
}

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Found(Value),
    /// It is proved that there is no such value.
    Empty,
    Doubt(Obstacle),
}

impl Outcome {
    pub fn is_found(&self) -> bool {
        matches!(self, Self::Found(_))
    }

    /// Takes in the outcome of another alternative, and returns whether there is now a value.
    pub(super) fn or(&mut self, other: Self) -> bool {
        if other.is_found() || *self == Self::Empty {
            *self = other;
        }
        self.is_found()
    }
}

/// Collects the parts of an array or an object, all of which must exist.
#[derive(Default)]
pub(super) struct Parts {
    pub values: Vec<Value>,
    doubt: Option<Obstacle>,
}

impl Parts {
    /// Adds a part, and returns whether it may exist.
    pub fn push(&mut self, part: Outcome) -> bool {
        match part {
            Outcome::Found(value) => self.values.push(value),
            Outcome::Empty => return false,
            Outcome::Doubt(obstacle) => drop(self.doubt.get_or_insert(obstacle)),
        }
        true
    }

    pub fn finish(self, assemble: impl FnOnce(Vec<Value>) -> Value) -> Outcome {
        match self.doubt {
            Some(obstacle) => Outcome::Doubt(obstacle),
            None => Outcome::Found(assemble(self.values)),
        }
    }
}
