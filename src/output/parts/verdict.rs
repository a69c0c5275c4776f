//! Sentences that state a verdict, such as the summary of a check or the answer of an audit.

use std::fmt;

use super::printer::{Color, Printer};
use crate::model::Verdict;

/// A sentence whose first words have the color of a verdict.
#[derive(Clone)]
pub struct VerdictSentence {
    pub verdict: Verdict,
    /// The colored words.
    pub start: String,
    /// What follows them, including the space or comma in between.
    pub rest: String,
}

impl VerdictSentence {
    /// Makes a sentence in which only the first word has a color. A space separates it from `rest`.
    pub fn with_first_word(verdict: Verdict, first_word: &str, rest: &str) -> Self {
        Self {
            verdict,
            start: first_word.to_owned(),
            rest: format!(" {rest}"),
        }
    }

    /// Adds the sentence to the current line, with its start in color.
    pub fn paint<'a>(&self, out: &'a mut Printer) -> &'a mut Printer {
        out.paint(verdict_color(self.verdict), &self.start)
            .put(&self.rest)
    }
}

impl fmt::Display for VerdictSentence {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}{}", self.start, self.rest)
    }
}

/// Returns the color of the words that state a verdict.
pub fn verdict_color(verdict: Verdict) -> Color {
    match verdict {
        Verdict::Compatible => Color::Green,
        Verdict::Undecided => Color::Magenta,
        Verdict::Invalid | Verdict::Incompatible => Color::Red,
    }
}
