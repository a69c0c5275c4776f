//! Positions in files.

use std::ops::Range;

use memchr::{memchr_iter, memrchr};

use super::origin::Origin;

/// A range in a file. Lines and columns start at 1; columns count characters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Location {
    /// The file.
    pub file: Origin,
    /// The first line.
    pub line: u32,
    /// The first column.
    pub column: u32,
    /// The last line.
    pub end_line: u32,
    /// The column after the range.
    pub end_column: u32,
    /// The text of the first line, if it is known.
    pub text: Option<Box<str>>,
}

impl Location {
    /// The position of a range of bytes. This reads the whole text; use [`Lines`] for many positions.
    pub fn in_text(file: &Origin, text: &[u8], range: Range<usize>) -> Self {
        Lines::new(text).locate(file, text, range)
    }
}

/// The line that contains a byte. `None` if it is very long, because each error in it would copy it.
fn line_at(text: &[u8], at: usize) -> Option<Box<str>> {
    const LONGEST: usize = 4096;
    let (before, after) = text.split_at(text.len().min(at));
    let (before, after) = (
        &before[before.len().saturating_sub(LONGEST + 1)..],
        &after[..after.len().min(LONGEST + 1)],
    );
    let before = before
        .rsplit(|byte| *byte == b'\n')
        .next()
        .unwrap_or_default();
    let after = after
        .split(|byte| *byte == b'\n' || *byte == b'\r')
        .next()
        .unwrap_or_default();
    let is_short = before.len() + after.len() <= LONGEST;
    is_short.then(|| String::from_utf8_lossy(&[before, after].concat()).into())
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
    let bytes = bytes
        .strip_prefix(b"\xef\xbb\xbf".as_slice())
        .unwrap_or(bytes);
    String::from_utf8_lossy(bytes).chars().count()
}

/// Finds many positions in one text.
#[derive(Clone, Debug)]
pub struct Lines {
    /// Positions to count from.
    known: Vec<(usize, Position)>,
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
            known.push((last, position));
        }
        Self { known }
    }

    fn position(&self, text: &[u8], at: usize) -> Position {
        let (start, position) =
            self.known[self.known.partition_point(|(start, _)| *start <= at) - 1];
        position.after(&text[start..at.min(text.len())])
    }

    /// Does the same as [`Location::in_text`]. The text must be the one that was passed to [`Lines::new`].
    pub fn locate(&self, file: &Origin, text: &[u8], range: Range<usize>) -> Location {
        let [start, end] = [range.start, range.end].map(|at| self.position(text, at));
        let [line, column, end_line, end_column] = [start.line, start.column, end.line, end.column]
            .map(|it| u32::try_from(it).unwrap_or(u32::MAX));
        Location {
            file: file.clone(),
            line,
            column,
            end_line,
            end_column,
            text: line_at(text, range.start),
        }
    }
}

impl Position {
    /// The position after a text that starts here.
    fn after(self, text: &[u8]) -> Self {
        let Some(last) = memrchr(b'\n', text) else {
            return Self {
                column: self.column + characters(text),
                ..self
            };
        };
        Self {
            line: self.line + memchr_iter(b'\n', text).count(),
            column: 1 + characters(&text[last + 1..]),
        }
    }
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
        assert!((0..=40).all(|at| lines.position(text, at as usize) == position(text, at)));
    }

    #[test]
    fn long_lines_have_the_same_columns() {
        let piece = [
            b"\xef\xbb\xbfa",
            "é😀".as_bytes(),
            b"\xff\xc3(\xe2\x82 ",
            b"xyz",
        ]
        .concat();
        let two_lines = [&b"\n"[..], &piece.repeat(700), b"\n", &piece.repeat(900)].concat();
        for text in [piece.repeat(1_500), two_lines] {
            let lines = Lines::new(&text);
            assert!(lines.known.len() >= 4, "{}", lines.known.len());
            for at in (0..text.len() + 9)
                .step_by(97)
                .filter_map(|at| u32::try_from(at).ok())
            {
                assert_eq!(
                    lines.position(&text, at as usize),
                    position(&text, at),
                    "{at}"
                );
            }
        }
    }
}
