//! Answers that may be "unknown".
//!
//! Some rules cannot be evaluated, and a guess about them must never look like knowledge.

/// Whether something is the case. The order is that of certainty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    No,
    Unknown,
    Yes,
}

impl Answer {
    /// Whether both are the case.
    pub fn and(self, other: Self) -> Self {
        self.min(other)
    }
}

impl From<bool> for Answer {
    fn from(is_yes: bool) -> Self {
        if is_yes { Self::Yes } else { Self::No }
    }
}

/// Whether a new rule accepts all that the old rules accept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inclusion {
    /// It certainly does.
    Holds,
    /// It rejects this example, which is given in words.
    Fails(String),
    /// Neither is certain.
    Unknown,
}

impl Inclusion {
    /// Combines the results for two sets of values. The first example stays.
    pub fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Fails(example), _) | (_, Self::Fails(example)) => Self::Fails(example),
            (Self::Holds, Self::Holds) => Self::Holds,
            _ => Self::Unknown,
        }
    }
}
