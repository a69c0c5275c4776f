//! Messages about the run itself, as opposed to findings, which are about schema changes.

use itertools::Itertools;

use crate::model::InputError;
use crate::model::incomplete::Incomplete;

/// An error or a note about a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Diagnostic {
    /// An input could not be checked. This fails the run.
    Error(InputError),
    /// Some data was unavailable. The run can still pass, but reports no upgrade order.
    Incomplete(Incomplete),
    /// An informational message. Does not affect the verdict.
    Note(Note),
}

/// An informational message about a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Note {
    /// The message, in lowercase and without a trailing period.
    pub text: String,
    /// Whether the message gives a command that compares what this run left out.
    pub(crate) has_command: bool,
}

impl Diagnostic {
    pub(crate) fn note(text: String) -> Self {
        let has_command = false;
        Self::Note(Note { text, has_command })
    }

    /// Creates a note whose `text` gives a command that compares what this run left out.
    pub(crate) fn suggestion(text: String) -> Self {
        let has_command = true;
        Self::Note(Note { text, has_command })
    }
}

impl From<InputError> for Diagnostic {
    fn from(error: InputError) -> Self {
        Self::Error(error)
    }
}

impl From<Incomplete> for Diagnostic {
    fn from(incomplete: Incomplete) -> Self {
        Self::Incomplete(incomplete)
    }
}

/// Diagnostics in insertion order.
#[derive(Clone, Debug, Default)]
pub struct Diagnostics(Vec<Diagnostic>);

impl Diagnostics {
    /// Appends a diagnostic, even if it is a duplicate.
    pub fn push(&mut self, diagnostic: impl Into<Diagnostic>) {
        self.0.push(diagnostic.into());
    }

    /// Appends a [`Diagnostic::Note`].
    pub fn note(&mut self, text: impl Into<String>) {
        self.push(Diagnostic::note(text.into()));
    }

    /// Iterates over all diagnostics.
    pub fn iter(&self) -> std::slice::Iter<'_, Diagnostic> {
        self.0.iter()
    }

    /// Returns the error of each [`Diagnostic::Error`].
    pub fn errors(&self) -> impl Iterator<Item = &InputError> {
        self.iter().filter_map(|diagnostic| match diagnostic {
            Diagnostic::Error(error) => Some(error),
            Diagnostic::Incomplete(_) | Diagnostic::Note(_) => None,
        })
    }

    /// Returns the text of each [`Diagnostic::Note`] and [`Diagnostic::Incomplete`].
    pub fn notes(&self) -> impl Iterator<Item = String> {
        self.iter().filter_map(|diagnostic| match diagnostic {
            Diagnostic::Error(_) => None,
            Diagnostic::Incomplete(incomplete) => Some(incomplete.to_string()),
            Diagnostic::Note(note) => Some(note.text.clone()),
        })
    }

    /// Whether there is a [`Diagnostic::Error`].
    pub fn has_errors(&self) -> bool {
        self.errors().next().is_some()
    }

    /// Whether there is a [`Diagnostic::Incomplete`].
    pub fn is_incomplete(&self) -> bool {
        self.iter()
            .any(|diagnostic| matches!(diagnostic, Diagnostic::Incomplete(_)))
    }

    /// Whether there are no diagnostics.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes duplicates, keeping the first occurrence.
    #[must_use]
    pub fn deduplicated(self) -> Self {
        self.into_iter().unique().collect()
    }
}

impl<T: Into<Diagnostic>> FromIterator<T> for Diagnostics {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self(items.into_iter().map(Into::into).collect())
    }
}

impl<T: Into<Diagnostic>> Extend<T> for Diagnostics {
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        self.0.extend(items.into_iter().map(Into::into));
    }
}

impl IntoIterator for Diagnostics {
    type Item = Diagnostic;
    type IntoIter = std::vec::IntoIter<Diagnostic>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a> IntoIterator for &'a Diagnostics {
    type Item = &'a Diagnostic;
    type IntoIter = std::slice::Iter<'a, Diagnostic>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
