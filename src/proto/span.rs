//! Positions in a source.
//!
//! Descriptors do not contain them, because most are never needed. To report a line, [`super::spans`] parses the source
//! again.

use std::hash::{BuildHasher as _, Hasher as _};

use foldhash::HashMap;
use foldhash::fast::FixedState;

use memchr::{memchr_iter, memrchr};

/// A range of bytes of a source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// The first byte.
    pub start: u32,
    /// The byte after the last.
    pub end: u32,
}

impl Span {
    /// From the start of this span to the end of another.
    #[must_use]
    pub fn to(self, end: Span) -> Span {
        Span { start: self.start, end: end.end.max(self.start) }
    }

    /// The span as a range, for slicing.
    pub fn range(self) -> std::ops::Range<usize> {
        self.start as usize..self.end as usize
    }
}

/// A line and a column, both starting at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The line. Only line feeds end a line.
    pub line: usize,
    /// The column in characters. A tab counts as one, and so does an invalid byte.
    pub column: usize,
}

/// The position of a byte. This reads the text from its start; use [`Lines`] for many positions.
pub fn position(text: &[u8], at: u32) -> Position {
    Position { line: 1, column: 1 }.after(&text[..(at as usize).min(text.len())])
}

/// Counts the characters, except for a byte order mark at the start.
fn characters(bytes: &[u8]) -> usize {
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf".as_slice()).unwrap_or(bytes);
    String::from_utf8_lossy(bytes).chars().count()
}

/// Finds many positions in one text.
#[derive(Clone, Debug)]
pub struct Lines {
    /// Positions to count from.
    known: Vec<(u32, Position)>,
}

/// The distance between known positions, in bytes.
const STRIDE: usize = 4096;

impl Lines {
    /// Finds the lines of a text.
    pub fn new(text: &[u8]) -> Self {
        let (mut last, mut position) = (0, Position { line: 1, column: 1 });
        let mut known = vec![(0, position)];
        // An ASCII byte never continues a character.
        while let Some(at) = (last + STRIDE..text.len()).find(|at| text[*at].is_ascii()) {
            (last, position) = (at, position.after(&text[last..at]));
            // The lexer rejects texts of 4 GiB or more.
            known.push((u32::try_from(last).unwrap_or(u32::MAX), position));
        }
        Self { known }
    }

    /// Does the same as [`position`]. The text must be the one that was passed to [`Lines::new`].
    pub fn position(&self, text: &[u8], at: u32) -> Position {
        let at = at.min(u32::try_from(text.len()).unwrap_or(u32::MAX));
        let after = self.known.partition_point(|(start, _)| *start <= at);
        let (start, position) = self.known[after - 1];
        position.after(&text[start as usize..at as usize])
    }
}

impl Position {
    /// The position after a text that starts here.
    fn after(self, text: &[u8]) -> Self {
        match memrchr(b'\n', text) {
            Some(last) => Self {
                line: self.line + memchr_iter(b'\n', text).count(),
                column: 1 + characters(&text[last + 1..]),
            },
            None => Self { column: self.column + characters(text), ..self },
        }
    }
}

/// The spans of a source by the paths of `google.protobuf.SourceCodeInfo`: `[4, 0, 2, 1]` is the second field of the
/// first message, and `[4, 0, 2, 1, 3]` its number.
///
/// These parts of an element have a span:
///
/// | element | parts |
/// |---|---|
/// | file | `2` package, `3, N` imports, `15, N` option imports, `12` syntax, `14` edition |
/// | any | `1` name |
/// | field | `2` extended message, `3` number, `4` label, `5` scalar type, `6` other type, `7` default |
/// | enum value | `2` number |
/// | method | `2` request, `3` response |
///
/// The message of a map field has the span of the field, and its key and value have the spans of their types.
#[derive(Clone, Debug, Default)]
pub struct Spans {
    /// The spans by the hashes of their paths. A collision would only make an error point at the wrong line.
    by_path: HashMap<u64, Span>,
}

impl Spans {
    /// Adds the span of a path that is given in two parts. It replaces an earlier span: an element that could not be read
    /// has the same path as the next one.
    pub(super) fn insert(&mut self, element: &[i32], part: &[i32], span: Span) {
        self.by_path.insert(hash(element.iter().chain(part)), span);
    }

    /// The span of an element or a part of it.
    pub fn get(&self, path: &[i32]) -> Option<Span> {
        self.by_path.get(&hash(path)).copied()
    }

    /// The span of a path, or of the innermost element around it that has one.
    pub fn nearest(&self, path: &[i32]) -> Option<Span> {
        (1..=path.len()).rev().find_map(|length| self.get(&path[..length]))
    }

    /// All spans, in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = Span> {
        self.by_path.values().copied()
    }
}

fn hash<'p>(path: impl IntoIterator<Item = &'p i32>) -> u64 {
    let mut hasher = FixedState::default().build_hasher();
    path.into_iter().for_each(|step| hasher.write_i32(*step));
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_count_characters_and_lines_count_line_feeds() {
        let text = "\u{feff}ab\r\n\té😀x\rz".as_bytes();
        let at = |needle: &str| {
            let offset = String::from_utf8_lossy(text).find(needle).unwrap_or(0);
            let place = position(text, u32::try_from(offset).unwrap_or(0));
            (place.line, place.column)
        };
        assert_eq!(at("a"), (1, 1));
        assert_eq!(at("b"), (1, 2));
        assert_eq!(at("é"), (2, 2));
        assert_eq!(at("x"), (2, 4));
        assert_eq!(at("z"), (2, 6));
        let lines = Lines::new(text);
        assert!((0..=40).all(|at| lines.position(text, at) == position(text, at)));
    }

    #[test]
    fn long_lines_have_the_same_columns() {
        let piece = [b"\xef\xbb\xbfa", "é😀".as_bytes(), b"\xff\xc3(\xe2\x82 ", b"xyz"].concat();
        let two_lines = [&b"\n"[..], &piece.repeat(700), b"\n", &piece.repeat(900)].concat();
        for text in [piece.repeat(1_500), two_lines] {
            let lines = Lines::new(&text);
            assert!(lines.known.len() >= 4, "{}", lines.known.len());
            for at in (0..text.len() + 9).step_by(97).filter_map(|at| u32::try_from(at).ok()) {
                assert_eq!(lines.position(&text, at), position(&text, at), "{at}");
            }
        }
    }
}
