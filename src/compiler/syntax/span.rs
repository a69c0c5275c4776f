//! Source spans and diagnostics.
//!
//! Descriptors do not store spans, because most are never needed. When a report needs a line
//! number, [`super::Outline`] reparses the file.

use std::ops::Range;

use foldhash::HashMap;

use crate::compiler::schema::hash_path;

/// A half-open byte range in a source file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    pub start: u32,
    pub end: u32,
}

impl Span {
    /// Returns the span from the start of `self` to the end of `last`, or an empty span if `last`
    /// ends before `self` starts.
    #[must_use]
    pub fn to(self, last: Span) -> Span {
        Span {
            start: self.start,
            end: last.end.max(self.start),
        }
    }

    pub fn range(self) -> Range<usize> {
        self.start as usize..self.end as usize
    }
}

/// Passed as `help` for errors with no suggestion.
pub(super) const NO_HELP: &str = "";

/// An error in a source file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    pub span: Span,
    pub message: String,
    pub help: Option<String>,
}

impl SyntaxError {
    /// Creates an error. `help` may be [`NO_HELP`].
    pub(super) fn new(span: Span, message: impl Into<String>, help: &str) -> Self {
        let help = match help {
            NO_HELP => None,
            _ => Some(help.to_owned()),
        };
        Self {
            span,
            message: message.into(),
            help,
        }
    }
}

/// A file's spans, keyed by `google.protobuf.SourceCodeInfo` path. For example, `[4, 0, 2, 1]` is
/// the second field of the first message, and `[4, 0, 2, 1, 3]` is its number.
///
/// Spans are recorded for these parts of each element:
///
/// | element | parts |
/// |---|---|
/// | file | `2` package, `3, N` imports, `15, N` option imports, `12` syntax, `14` edition |
/// | any | `1` name |
/// | field | `2` extendee, `3` number, `4` label, `5` scalar type, `6` other type, `7` default |
/// | enum value | `2` number |
/// | method | `2` request, `3` response |
///
/// A map entry message shares the span of its map field. Its key and value fields point at their
/// types.
#[derive(Clone, Debug, Default)]
pub struct Spans {
    /// The spans, keyed by the hash of their descriptor path.
    by_path: HashMap<u64, Span>,
}

impl Spans {
    /// Records the span for the concatenation of `element` and `part`.
    ///
    /// Overwrites any existing span, because an element that fails to parse shares its path with
    /// the next element.
    pub(super) fn insert(&mut self, element: &[i32], part: &[i32], span: Span) {
        let path = element.iter().chain(part).copied();
        self.by_path.insert(hash_path(path), span);
    }

    pub fn get(&self, path: &[i32]) -> Option<Span> {
        self.by_path.get(&hash_path(path.iter().copied())).copied()
    }

    /// Returns the span of `path`, falling back to its closest ancestor with a span.
    pub fn nearest(&self, path: &[i32]) -> Option<Span> {
        (1..=path.len())
            .rev()
            .find_map(|length| self.get(&path[..length]))
    }

    /// Returns all spans, in no particular order.
    #[cfg(any(test, fuzzing))]
    pub fn iter(&self) -> impl Iterator<Item = Span> {
        self.by_path.values().copied()
    }
}

/// An error whose span has not been resolved yet. Holds the paths of the two conflicting elements,
/// or the same path twice if only one element is involved.
pub(super) struct DeferredError {
    pub(super) path: Vec<i32>,
    pub(super) other_path: Vec<i32>,
    pub(super) diagnostic: SyntaxError,
}

impl DeferredError {
    /// Attaches the span of whichever element appears later in the source.
    pub(super) fn locate(self, spans: &Spans) -> SyntaxError {
        let span = spans.nearest(&self.path);
        let other_span = spans.nearest(&self.other_path);
        SyntaxError {
            span: span.max(other_span).unwrap_or_default(),
            ..self.diagnostic
        }
    }
}
