//! The search for a string that matches some patterns and not others.
//!
//! Protobuf's validation rules and JSON Schema both turn their constraints on a string into a [`TextQuery`]. `search`
//! runs one `automaton` for each `pattern` over a reduced `alphabet`, until it finds a `witness` or the `budget` ends.

mod budget;
pub mod pattern;
mod alphabet;
mod automaton;
mod witness;
mod search;

use regex_syntax::hir::Hir;

pub use self::automaton::Automaton;
pub use self::budget::{Budget, Undecidable};
pub use self::search::{TextCondition, TextQuery};
pub use self::witness::{LetterRun, Witness};

/// How to approximate a rule that cannot be modeled exactly.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Certainty {
    /// Under-approximate: exclude doubtful strings.
    Certainly,
    /// Over-approximate: include doubtful strings.
    Possibly,
}

/// How the characters produced by a search are encoded as bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    Utf8,
    /// Each character is one byte. This covers all values of a `bytes` field.
    Latin1,
}

impl Encoding {
    fn width(self, character: char) -> u64 {
        match self {
            Self::Utf8 => character.len_utf8() as u64,
            Self::Latin1 => 1,
        }
    }

    pub fn encode(self, text: String) -> Vec<u8> {
        match self {
            Self::Utf8 => text.into_bytes(),
            Self::Latin1 => text.chars().flat_map(u8::try_from).collect(),
        }
    }

    /// Returns the pattern that matches exactly these bytes.
    pub fn literal(self, bytes: &[u8]) -> Result<Hir, Undecidable> {
        let text: String = match self {
            Self::Utf8 => str::from_utf8(bytes).map_err(|_| Undecidable)?.to_owned(),
            Self::Latin1 => bytes.iter().copied().map(char::from).collect(),
        };
        Ok(Hir::literal(text.into_bytes()))
    }
}
