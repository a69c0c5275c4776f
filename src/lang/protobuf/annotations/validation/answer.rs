//! Three-valued logic.
//!
//! Some rules cannot be evaluated, and a guess must never be presented as a definite result.

/// A truth value that can be unknown, ordered from `No` to `Yes`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    No,
    Unknown,
    Yes,
}

impl Answer {
    pub fn and(self, other: Self) -> Self {
        self.min(other)
    }
}

impl From<bool> for Answer {
    fn from(is_yes: bool) -> Self {
        if is_yes { Self::Yes } else { Self::No }
    }
}

/// Whether a new rule accepts every value that the old rules accept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inclusion {
    Holds,
    /// The new rule rejects a value. Holds a description of the counterexample.
    Fails(String),
    Unknown,
}

impl Inclusion {
    /// Combines the results for two sets of values, keeping the first counterexample.
    pub fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Fails(example), _) | (_, Self::Fails(example)) => Self::Fails(example),
            (Self::Holds, Self::Holds) => Self::Holds,
            _ => Self::Unknown,
        }
    }
}
