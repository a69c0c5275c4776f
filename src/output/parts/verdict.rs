//! Sentences that state a verdict, such as the summary of a check or the conclusion of an audit.

use std::fmt;

use super::printer::{Color, Printer};
use crate::model::Verdict;

/// A sentence whose opening words are colored by verdict.
#[derive(Clone)]
pub struct VerdictSentence {
    pub verdict: Verdict,
    /// The opening words, which are colored by verdict.
    pub start: String,
    /// The uncolored remainder, including any leading space or comma.
    pub rest: String,
}

impl VerdictSentence {
    /// Creates a sentence from a colored first word and `rest`, separated by a space.
    pub fn with_first_word(verdict: Verdict, first_word: &str, rest: &str) -> Self {
        Self {
            verdict,
            start: first_word.to_owned(),
            rest: format!(" {rest}"),
        }
    }

    /// Creates a sentence about something that passes, but was only checked in part. It has no color or icon.
    pub fn neutral(text: String) -> Self {
        Self {
            verdict: Verdict::Compatible,
            start: String::new(),
            rest: text,
        }
    }

    pub fn is_neutral(&self) -> bool {
        self.start.is_empty()
    }

    /// Appends the sentence to the current line.
    pub fn paint<'a>(&self, out: &'a mut Printer) -> &'a mut Printer {
        if !self.is_neutral() {
            out.paint(verdict_color(self.verdict), &self.start);
        }
        out.put(&self.rest)
    }
}

impl fmt::Display for VerdictSentence {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}{}", self.start, self.rest)
    }
}

pub fn verdict_color(verdict: Verdict) -> Color {
    match verdict {
        Verdict::Compatible => Color::Green,
        Verdict::Undecided => Color::Magenta,
        Verdict::Invalid | Verdict::Incompatible => Color::Red,
    }
}
