//! Splits a source into tokens, and reads the values of numbers and strings.
//!
//! After most errors, the lexer continues.

use std::borrow::Cow;

use memchr::{memchr, memchr2_iter, memchr3};

use super::span::{Diagnostic, Span};
use crate::protobuf::descriptor::defaults::{EscapeSyntax, simple_escape, unescape};
use crate::protobuf::schema::is_word;

/// What a token is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// The end of the source.
    #[default]
    End,
    /// An identifier or keyword.
    Word,
    /// A decimal, octal or hexadecimal number without a sign.
    Integer,
    /// A number with a point or an exponent, without a sign.
    Float,
    /// A string with its quotes.
    Text,
    /// Any other character. Characters that are not allowed have been reported.
    Symbol(u8),
}

/// One token.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Token {
    pub(super) kind: TokenKind,
    pub(super) span: Span,
}

impl Token {
    /// Whether the token is this symbol.
    pub(super) fn is(self, symbol: u8) -> bool {
        self.kind == TokenKind::Symbol(symbol)
    }
}

/// How many errors of one file are reported. A hostile file could have millions.
pub(super) const MAX_ERRORS: usize = 100;

/// Reads the tokens of one source.
#[derive(Debug, Default)]
pub(super) struct Lexer<'a> {
    pub(super) text: &'a [u8],
    at: usize,
    pub(super) errors: Vec<Diagnostic>,
    /// Whether the rest of the source is skipped. Errors at its end are only consequences.
    pub(super) is_closed: bool,
}

impl<'a> Lexer<'a> {
    /// Starts after the byte order mark, if there is one.
    pub(super) fn new(text: &'a [u8]) -> Self {
        let at = if text.starts_with(b"\xef\xbb\xbf") {
            3
        } else {
            0
        };
        let mut lexer = Self {
            text,
            at,
            errors: Vec::new(),
            is_closed: false,
        };
        if u32::try_from(text.len()).is_err() {
            (lexer.text, lexer.at) = (&[], 0);
            lexer.error(0, "the file is larger than 4 GiB", "");
        } else if let Some(nul) = memchr(0, text) {
            // `protoc` rejects this byte even in strings and comments.
            let help = "if this is text in UTF-16, save it as UTF-8";
            lexer.last_error(
                nul,
                nul + 1,
                "not a Protobuf source: it contains binary data",
                help,
            );
        }
        lexer
    }

    /// Starts in the middle of a source without errors.
    pub(super) fn at(text: &'a [u8], at: usize) -> Self {
        Self {
            text,
            at,
            ..Self::default()
        }
    }

    /// Skips the rest of the source.
    pub(super) fn close(&mut self) {
        self.at = self.text.len();
        self.is_closed = true;
    }

    /// The next token. At the end of the source, this is always [`TokenKind::End`].
    pub(super) fn next(&mut self) -> Token {
        loop {
            self.skip(|byte| matches!(byte, b' ' | b'\n' | b'\t' | b'\r' | 0x0b | 0x0c));
            let start = self.at;
            let Some(&byte) = self.text.get(start) else {
                return self.token(TokenKind::End, start);
            };
            self.at += 1;
            let kind = match byte {
                b'0'..=b'9' => self.number(start, byte),
                _ if is_word(byte) => {
                    self.skip(is_word);
                    TokenKind::Word
                }
                b'"' | b'\'' => self.string(start, byte),
                b'/' if matches!(self.peek(), b'/' | b'*') => {
                    self.comment(start);
                    continue;
                }
                b'.' if self.peek().is_ascii_digit() => self.fraction(start),
                _ if is_foreign(byte) => {
                    self.skip(is_foreign);
                    let kind = if byte.is_ascii() {
                        "control"
                    } else {
                        "non-ASCII"
                    };
                    let message =
                        format!("{kind} characters are only allowed in strings and comments");
                    self.error(start, &message, "");
                    TokenKind::Symbol(byte)
                }
                _ => TokenKind::Symbol(byte),
            };
            return self.token(kind, start);
        }
    }

    /// The next `{` or `}` outside of strings and comments, or the end of the source.
    pub(super) fn next_brace(&mut self) -> Token {
        loop {
            self.skip(|byte| !matches!(byte, b'{' | b'}' | b'"' | b'\'' | b'/'));
            let token = self.next();
            if matches!(token.kind, TokenKind::Symbol(b'{' | b'}') | TokenKind::End) {
                return token;
            }
        }
    }

    /// Returns the first byte of the next token without reading it, or 0 at the end.
    pub(super) fn peek_token(&self) -> u8 {
        let token = Lexer {
            errors: Vec::new(),
            ..*self
        }
        .next();
        self.text
            .get(token.span.start as usize)
            .copied()
            .unwrap_or(0)
    }

    fn token(&self, kind: TokenKind, start: usize) -> Token {
        #[expect(
            clippy::cast_possible_truncation,
            reason = "`new` refuses larger sources"
        )]
        Token {
            kind,
            span: Span {
                start: start as u32,
                end: self.at as u32,
            },
        }
    }

    fn peek(&self) -> u8 {
        self.text.get(self.at).copied().unwrap_or(0)
    }

    fn skip(&mut self, skips: impl Fn(u8) -> bool) {
        let rest = &self.text[self.at..];
        self.at += rest
            .iter()
            .position(|&byte| !skips(byte))
            .unwrap_or(rest.len());
    }

    /// Skips a comment after its first slash.
    fn comment(&mut self, start: usize) {
        let rest = &self.text[self.at..];
        if self.peek() == b'/' {
            self.at += memchr(b'\n', rest).unwrap_or(rest.len());
            return;
        }
        let is_mark = |at: &usize| matches!(self.text[*at..], [b'*', b'/', ..] | [b'/', b'*', ..]);
        match memchr2_iter(b'*', b'/', &rest[1..])
            .map(|at| start + 2 + at)
            .find(is_mark)
        {
            Some(end) if self.text[end] == b'*' => self.at = end + 2,
            Some(inner) => {
                let help = "block comments do not nest: end the first one before it, or use `//`";
                // What follows may not be meant as a comment.
                self.last_error(inner, inner + 2, "`/*` inside a block comment", help);
            }
            None => self.last_error(
                start,
                start + 2,
                "the comment is not closed",
                "add `*/` at its end",
            ),
        }
    }

    fn number(&mut self, start: usize, first: u8) -> TokenKind {
        if first == b'0' && matches!(self.peek(), b'x' | b'X') {
            self.at += 1;
            if !self.peek().is_ascii_hexdigit() {
                self.error(start, "`0x` needs hexadecimal digits", "");
            }
            self.skip(|byte| byte.is_ascii_hexdigit());
        } else if first == b'0' && self.peek().is_ascii_digit() {
            self.skip(|byte| byte.is_ascii_digit());
            if self.text[start..self.at].iter().any(|&digit| digit > b'7') {
                let message = "numbers with a leading zero are octal and have no 8 or 9";
                self.error(start, message, "remove the leading zero");
            }
        } else {
            self.skip(|byte| byte.is_ascii_digit());
            if matches!(self.peek(), b'.' | b'e' | b'E') {
                return self.fraction(start);
            }
        }
        self.end_of_number(start);
        TokenKind::Integer
    }

    /// Reads the rest of a float, starting with its point or exponent. The point may already have been read.
    fn fraction(&mut self, start: usize) -> TokenKind {
        if self.text[start] != b'.' {
            self.at += usize::from(self.peek() == b'.');
        } else if start > 0 && is_word(self.text[start - 1]) {
            self.error(start, "expected a space before the number", "");
        }
        self.skip(|byte| byte.is_ascii_digit());
        if matches!(self.peek(), b'e' | b'E') {
            self.at += 1;
            self.at += usize::from(matches!(self.peek(), b'+' | b'-'));
            if !self.peek().is_ascii_digit() {
                self.error(self.at - 1, "the exponent has no digits", "");
            }
            self.skip(|byte| byte.is_ascii_digit());
        }
        self.end_of_number(start);
        TokenKind::Float
    }

    fn end_of_number(&mut self, start: usize) {
        let next = self.peek();
        self.skip(|byte| is_word(byte) || byte == b'.');
        if is_word(next) {
            let help = "numbers have no suffix, and names do not start with a digit";
            self.error(start, "expected a space after the number", help);
        } else if next == b'.' {
            self.error(start, "unexpected `.` in a number", "");
        }
    }

    fn string(&mut self, start: usize, quote: u8) -> TokenKind {
        let errors = self.errors.len();
        loop {
            let rest = &self.text[self.at..];
            self.at += memchr3(quote, b'\\', b'\n', rest).unwrap_or(rest.len());
            if self.peek() != b'\\' {
                break;
            }
            self.escape();
        }
        if self.peek() == quote {
            self.at += 1;
            // A Windows path has many invalid escape sequences.
            self.errors.truncate(errors + 1);
        } else {
            self.errors.truncate(errors);
            let help = "strings end on the line they start on; adjacent strings are joined";
            // The rest of the line may have closed a block.
            self.last_error(start, self.at, "the string has no closing quote", help);
        }
        TokenKind::Text
    }

    /// Checks an escape sequence, and reads its backslash and letter.
    fn escape(&mut self) {
        let start = self.at;
        self.at += 1;
        let letter = self.peek();
        if simple_escape(letter).is_none() && !b"01234567xXuU".contains(&letter) {
            return self.error(
                start,
                "unknown escape sequence",
                "write `\\\\` for a backslash",
            );
        }
        self.at += 1;
        let rest = &self.text[self.at..];
        let digits = rest
            .iter()
            .take(8)
            .take_while(|byte| byte.is_ascii_hexdigit())
            .count();
        match letter {
            b'x' | b'X' if digits == 0 => self.error(start, "`\\x` needs hexadecimal digits", ""),
            b'u' if digits < 4 => self.error(start, "`\\u` needs four hexadecimal digits", ""),
            b'U' if digits < 8 || !matches!(&rest[..3], b"000" | b"001") => {
                self.error(
                    start,
                    "`\\U` needs eight hexadecimal digits, at most 0010ffff",
                    "",
                );
            }
            _ => {}
        }
    }

    /// Reports an error in the text from `start` to the current position. The help text may be empty.
    #[cold]
    fn error(&mut self, start: usize, message: &str, help: &str) {
        if self.errors.len() < MAX_ERRORS {
            self.errors.push(Diagnostic::new(
                self.token(TokenKind::End, start).span,
                message,
                help,
            ));
        }
    }

    /// Reports an error, and skips the rest of the source.
    fn last_error(&mut self, start: usize, end: usize, message: &str, help: &str) {
        self.at = end;
        self.error(start, message, help);
        self.close();
    }
}

/// Whether a byte may only be in strings and comments.
fn is_foreign(byte: u8) -> bool {
    matches!(byte, 0..=8 | 0x0e..0x20 | 0x80..)
}

/// The value of an integer, or `None` if it needs more than 64 bits.
pub(super) fn integer(text: &[u8]) -> Option<u64> {
    let (digits, radix) = match text {
        [b'0', b'x' | b'X', digits @ ..] => (digits, 16),
        [b'0', digits @ ..] => (digits, 8),
        digits => (digits, 10),
    };
    // The lexer has already reported digits that are not allowed.
    let mut digits = digits
        .iter()
        .map(|digit| char::from(*digit).to_digit(radix).unwrap_or(0));
    digits.try_fold(0u64, |value, digit| {
        value.checked_mul(radix.into())?.checked_add(digit.into())
    })
}

/// The bytes of a string without its quotes and escape sequences.
pub(super) fn string(text: &[u8]) -> Cow<'_, [u8]> {
    let Some((quote, inner)) = text.split_first() else {
        return Cow::Borrowed(text);
    };
    let inner = inner.strip_suffix(&[*quote]).unwrap_or(inner);
    if !inner.contains(&b'\\') {
        return Cow::Borrowed(inner);
    }
    unescape(inner, EscapeSyntax::Source).map_or(Cow::Borrowed(inner), Cow::Owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers_of_every_base() {
        for (text, value) in [
            ("0", Some(0)),
            ("017", Some(15)),
            ("0x1F", Some(31)),
            ("0X1f", Some(31)),
            ("42", Some(42)),
        ] {
            assert_eq!(integer(text.as_bytes()), value, "{text}");
        }
        assert_eq!(integer(b"18446744073709551615"), Some(u64::MAX));
        assert_eq!(integer(b"18446744073709551616"), None);
        assert_eq!(integer(b"0x10000000000000000"), None);
    }

    #[test]
    fn strings_and_their_escapes() {
        let cases: [(&[u8], &[u8]); 7] = [
            (br#""plain""#, b"plain"),
            (br#"'a"b\''"#, b"a\"b'"),
            (br#""\a\b\f\n\r\t\v\\\?""#, b"\x07\x08\x0c\n\r\t\x0b\\?"),
            (br#""\1012\0\777""#, b"A2\0\xff"),
            (br#""\x414\X1""#, b"A4\x01"),
            (br#""\u00e9\U0001F600""#, "é😀".as_bytes()),
            (br#""ends in a backslash\\""#, b"ends in a backslash\\"),
        ];
        for (text, value) in cases {
            assert_eq!(&*string(text), value, "{}", String::from_utf8_lossy(text));
        }
    }
}
