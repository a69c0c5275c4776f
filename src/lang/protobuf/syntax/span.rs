//! Positions in a source.
//!
//! Descriptors do not contain them, because most are never needed. To report a line,
//! [`super::Outline`] parses the source again.

use std::ops::Range;

use foldhash::HashMap;

use crate::lang::protobuf::schema::hash_path;

/// A range of bytes of a source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// The first byte.
    pub start: u32,
    /// The byte after the last.
    pub end: u32,
}

impl Span {
    /// Returns the span from the start of this one to the end of `last`. It is empty if `last` ends
    /// before this one starts.
    #[must_use]
    pub fn to(self, last: Span) -> Span {
        Span {
            start: self.start,
            end: last.end.max(self.start),
        }
    }

    /// Returns the span as a range, for slicing.
    pub fn range(self) -> Range<usize> {
        self.start as usize..self.end as usize
    }
}

/// The help text of an error for which there is no advice.
pub(super) const NO_HELP: &str = "";

/// An error in a source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Where the error is.
    pub span: Span,
    /// What is wrong.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
}

impl Diagnostic {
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

/// The spans of a source by the paths of `google.protobuf.SourceCodeInfo`: `[4, 0, 2, 1]` is the
/// second field of the first message, and `[4, 0, 2, 1, 3]` its number.
///
/// These parts of an element have a span:
///
/// | element | parts |
/// |---|---|
/// | file | `2` package, `3, N` imports, `15, N` option imports, `12` syntax, `14` edition |
/// | any | `1` name |
/// | field | `2` extendee, `3` number, `4` label, `5` scalar type, `6` other type, `7` default |
/// | enum value | `2` number |
/// | method | `2` request, `3` response |
///
/// The message of a map field has the span of the field, and its key and value have the spans of
/// their types.
#[derive(Clone, Debug, Default)]
pub struct Spans {
    /// The spans by the hashes of their paths.
    by_path: HashMap<u64, Span>,
}

impl Spans {
    /// Adds the span of the path that consists of `element` and then `part`.
    ///
    /// This replaces an earlier span, because an element that could not be read has the same path
    /// as the next one.
    pub(super) fn insert(&mut self, element: &[i32], part: &[i32], span: Span) {
        let path = element.iter().chain(part).copied();
        self.by_path.insert(hash_path(path), span);
    }

    /// Returns the span of an element, or of a part of it.
    pub fn get(&self, path: &[i32]) -> Option<Span> {
        self.by_path.get(&hash_path(path.iter().copied())).copied()
    }

    /// Returns the span of a path, or of the innermost element around it that has one.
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

/// An error that knows the paths of the two elements that cause it, but not yet its span. If one
/// element causes it, the paths are the same.
pub(super) struct DeferredError {
    pub(super) path: Vec<i32>,
    pub(super) other_path: Vec<i32>,
    pub(super) diagnostic: Diagnostic,
}

impl DeferredError {
    /// Returns the error with the span of the element that comes later in the source.
    pub(super) fn locate(self, spans: &Spans) -> Diagnostic {
        let span = spans.nearest(&self.path);
        let other_span = spans.nearest(&self.other_path);
        Diagnostic {
            span: span.max(other_span).unwrap_or_default(),
            ..self.diagnostic
        }
    }
}
