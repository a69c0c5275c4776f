//! Positions in files.
//!
//! Parsers record only byte offsets. This module converts the few offsets that end up in a finding
//! or error to lines and columns.

use std::borrow::Cow;
use std::ops::Range;

use memchr::{memchr_iter, memchr2, memrchr};

use super::origin::Origin;

/// The minimum distance between two [`Lines`] checkpoints, in bytes.
const CHECKPOINT_DISTANCE: usize = 4096;

/// The maximum length in bytes of the line stored in a [`Location`], since every error on a line
/// copies it.
const MAX_QUOTED_LINE: usize = 4096;

/// The byte order mark, in UTF-8.
pub const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Replaces each CRLF with LF, to compare texts.
///
/// With `core.autocrlf`, the default on Windows, every file on disk differs from its blob in git.
pub fn with_lf<'t>(text: impl Into<Cow<'t, [u8]>>) -> Cow<'t, [u8]> {
    let text = text.into();
    if !text.contains(&b'\r') {
        return text;
    }

    let mut converted = Vec::with_capacity(text.len());
    for &byte in text.iter() {
        if byte == b'\n' {
            converted.pop_if(|previous| *previous == b'\r');
        }
        converted.push(byte);
    }
    Cow::Owned(converted)
}

/// A range in a file. Lines and columns start at 1; columns count characters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[non_exhaustive]
pub struct Location {
    /// The file.
    pub file: Origin,
    /// The first line.
    pub line: u32,
    /// The first column.
    pub column: u32,
    /// The last line.
    pub end_line: u32,
    /// The end column, exclusive.
    pub end_column: u32,
    /// The text of the first line, if known.
    pub text: Option<Box<str>>,
}

impl Location {
    /// Converts a byte range in `text` to lines and columns.
    ///
    /// This scans the whole text, so avoid calling it repeatedly for the same file.
    pub(crate) fn in_text(file: &Origin, text: &[u8], range: Range<usize>) -> Self {
        Lines::new(text).locate(file, text, range)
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

/// Returns the position of a byte offset, clamped to the end of the text.
///
/// This scans from the start of the text. Use [`Lines`] for repeated lookups.
pub fn position(text: &[u8], offset: u32) -> Position {
    let end = text.len().min(offset as usize);
    Position::START.after(&text[..end])
}

impl Position {
    const START: Self = Self { line: 1, column: 1 };

    /// Advances this position past `text`.
    fn after(self, text: &[u8]) -> Self {
        match memrchr(b'\n', text) {
            Some(last_line_feed) => Self {
                line: self.line + memchr_iter(b'\n', text).count(),
                column: 1 + count_characters(&text[last_line_feed + 1..]),
            },
            None => Self {
                line: self.line,
                column: self.column + count_characters(text),
            },
        }
    }
}

/// An index for looking up positions without rescanning the text from the start.
#[derive(Clone, Debug)]
pub struct Lines {
    /// Checkpoints in ascending order. The first is always the start of the text.
    checkpoints: Vec<KnownPosition>,
}

/// A byte offset with its precomputed position.
#[derive(Clone, Copy, Debug)]
struct KnownPosition {
    offset: usize,
    position: Position,
}

impl Lines {
    /// Scans `text` once, recording a checkpoint every few thousand bytes.
    pub fn new(text: &[u8]) -> Self {
        let mut last = KnownPosition {
            offset: 0,
            position: Position::START,
        };
        let mut checkpoints = vec![last];

        while let Some(offset) = next_checkpoint_offset(text, last.offset) {
            let position = last.position.after(&text[last.offset..offset]);
            last = KnownPosition { offset, position };
            checkpoints.push(last);
        }
        Self { checkpoints }
    }

    /// Like [`Location::in_text`], but uses the index. `text` must be the text passed to
    /// [`Lines::new`].
    pub fn locate(&self, file: &Origin, text: &[u8], range: Range<usize>) -> Location {
        let start = self.position(text, range.start);
        let end = self.position(text, range.end);
        Location {
            file: file.clone(),
            line: to_u32(start.line),
            column: to_u32(start.column),
            end_line: to_u32(end.line),
            end_column: to_u32(end.column),
            text: line_around(text, range.start),
        }
    }

    /// Returns the position of `offset`, scanning from the nearest preceding checkpoint.
    fn position(&self, text: &[u8], offset: usize) -> Position {
        // The count is never zero, because the first checkpoint is at offset 0.
        let checkpoints_up_to_offset = self
            .checkpoints
            .partition_point(|checkpoint| checkpoint.offset <= offset);
        let checkpoint = self.checkpoints[checkpoints_up_to_offset - 1];

        let end = text.len().min(offset);
        checkpoint.position.after(&text[checkpoint.offset..end])
    }
}

/// Returns the offset of the checkpoint after `previous`, or `None` if the text ends first.
fn next_checkpoint_offset(text: &[u8], previous: usize) -> Option<usize> {
    // Checkpoints must be on character boundaries, and ASCII bytes always are.
    let mut candidates = previous + CHECKPOINT_DISTANCE..text.len();
    candidates.find(|offset| text[*offset].is_ascii())
}

/// Returns the line that contains the byte at an offset, without its line break.
///
/// `None` if the line is longer than [`MAX_QUOTED_LINE`].
fn line_around(text: &[u8], offset: usize) -> Option<Box<str>> {
    // One byte more than the limit is enough to tell that a line is too long.
    const WINDOW: usize = MAX_QUOTED_LINE + 1;

    let (before, after) = text.split_at(text.len().min(offset));
    let before = &before[before.len().saturating_sub(WINDOW)..];
    let after = &after[..after.len().min(WINDOW)];

    let head = match memrchr(b'\n', before) {
        Some(line_feed) => &before[line_feed + 1..],
        None => before,
    };
    let tail = match memchr2(b'\n', b'\r', after) {
        Some(line_break) => &after[..line_break],
        None => after,
    };
    if head.len() + tail.len() > MAX_QUOTED_LINE {
        return None;
    }

    let line = [head, tail].concat();
    Some(String::from_utf8_lossy(&line).into())
}

/// Counts UTF-8 characters, ignoring a leading byte order mark.
fn count_characters(bytes: &[u8]) -> usize {
    let bytes = bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(bytes);
    String::from_utf8_lossy(bytes).chars().count()
}

/// Converts an offset, length or index to `u32`, saturating on overflow. Input limits keep real
/// values far below the maximum.
pub fn to_u32(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asserts that an indexed lookup agrees with a scan from the start.
    #[track_caller]
    fn assert_same_position(lines: &Lines, text: &[u8], offset: usize) {
        let expected = position(text, to_u32(offset));
        assert_eq!(lines.position(text, offset), expected, "{offset}");
    }

    #[test]
    fn columns_count_characters_and_lines_count_line_feeds() {
        let text = "\u{feff}ab\r\n\té😀x\rz";
        for (needle, line, column) in [
            ('a', 1, 1),
            ('b', 1, 2),
            ('é', 2, 2),
            ('x', 2, 4),
            ('z', 2, 6),
        ] {
            let offset = text.find(needle).expect("a character of the text");
            let found = position(text.as_bytes(), to_u32(offset));
            assert_eq!(found, Position { line, column }, "{needle}");
        }

        let lines = Lines::new(text.as_bytes());
        for offset in 0..=40 {
            assert_same_position(&lines, text.as_bytes(), offset);
        }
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
        let one_line = piece.repeat(1_500);
        let two_lines = [&b"\n"[..], &piece.repeat(700), b"\n", &piece.repeat(900)].concat();

        for text in [one_line, two_lines] {
            let lines = Lines::new(&text);
            let checkpoints = lines.checkpoints.len();
            assert!(checkpoints >= 4, "{checkpoints}");

            for offset in (0..text.len() + 9).step_by(97) {
                assert_same_position(&lines, &text, offset);
            }
        }
    }
}
