//! Finds the place for new `reserved` statements in a message or enum, and the white space that the file has there.

use super::lexer::{Lexer, TokenKind};
use super::span::Span;

/// Where statements go. Each one stands between `before` and `after`.
#[derive(Clone, Debug)]
pub struct Insertion {
    pub offset: u32,
    /// What separates the first statement from a brace that it would touch.
    pub gap: &'static str,
    pub before: String,
    pub after: &'static str,
}

impl Insertion {
    /// The place in a declaration, given its span or that of its name: below its last `reserved` statement, or else at its end. Neither separates a
    /// comment from its statement.
    pub fn new(text: &[u8], span: Span) -> Option<Self> {
        let Body {
            first,
            reserved,
            close,
        } = Body::after(text, span.start)?;
        let next_line = |end: u32| {
            let rest = &text[end as usize..];
            let length = rest
                .iter()
                .position(|it| !b" \t\r".contains(it))
                .filter(|at| rest[*at] == b'\n')?;
            u32::try_from(end as usize + length + 1).ok()
        };
        let last_line = || u32::try_from(close as usize - indentation(text, close)?.len()).ok();
        let Some(at) = reserved.and_then(next_line).or_else(last_line) else {
            let gap = if text[close as usize - 1].is_ascii_whitespace() {
                ""
            } else {
                " "
            };
            return Some(Self {
                offset: close,
                gap,
                before: String::new(),
                after: " ",
            });
        };
        let deeper = || {
            [
                indentation(text, close).unwrap_or_default(),
                one_level(text),
            ]
            .concat()
        };
        let before = first
            .and_then(|it| indentation(text, it))
            .map_or_else(deeper, <[u8]>::to_vec);
        let after = if text[..at as usize].ends_with(b"\r\n") {
            "\r\n"
        } else {
            "\n"
        };
        Some(Self {
            offset: at,
            gap: "",
            before: String::from_utf8(before).ok()?,
            after,
        })
    }
}

/// Positions between the braces of a declaration.
struct Body {
    /// The start of the first statement.
    first: Option<u32>,
    /// The end of the last `reserved` statement.
    reserved: Option<u32>,
    /// The closing brace.
    close: u32,
}

impl Body {
    fn after(text: &[u8], start: u32) -> Option<Self> {
        let mut lexer = Lexer::at(text, start as usize);
        let (mut first, mut reserved, mut depth) = (None, None, 0);
        let (mut in_options, mut is_open, mut is_reserved) = (false, false, false);
        loop {
            let token = lexer.next();
            match token.kind {
                TokenKind::End => return None,
                TokenKind::Symbol(b'}') if is_open && depth == 1 => {
                    return Some(Self {
                        first,
                        reserved,
                        close: token.span.start,
                    });
                }
                TokenKind::Symbol(b';') if std::mem::take(&mut is_reserved) => {
                    reserved = Some(token.span.end);
                }
                // A group can have options with braces before its body.
                TokenKind::Symbol(b'[' | b']') if depth == 0 => in_options = token.is(b'['),
                TokenKind::Symbol(b'{') => depth += 1,
                TokenKind::Symbol(b'}') => depth -= 1,
                _ => {
                    is_reserved |= is_open && depth == 1 && &text[token.span.range()] == b"reserved"
                }
            }
            first = first.or(is_open.then_some(token.span.start));
            is_open |= !in_options && token.is(b'{');
        }
    }
}

/// The white space before a position, if there is nothing else on its line.
fn indentation(text: &[u8], at: u32) -> Option<&[u8]> {
    let before = &text[..at as usize];
    let last = before.iter().rposition(|it| !b" \t".contains(it))?;
    (before[last] == b'\n').then(|| &before[last + 1..])
}

/// The indentation of the first statement near the start of a file that has one.
fn one_level(text: &[u8]) -> &[u8] {
    let lines = text[..text.len().min(1 << 14)].split_inclusive(|it| *it == b'\n');
    let mut parts = lines.map(|line| line.split_at(line.len() - line.trim_ascii_start().len()));
    let found =
        parts.find(|(space, rest)| !space.is_empty() && rest.trim_ascii_end().ends_with(b";"));
    found.map_or(b"  ", |(space, _)| space)
}
