//! Tokenizes source text and decodes number and string literals.
//!
//! A token is just a kind and a span, so nothing is copied. The lexer recovers from most errors.
//! When it cannot, for example after an unterminated string, it *closes*, skipping the remaining
//! input.

use std::borrow::Cow;

use memchr::{memchr, memchr2_iter, memchr3};

use super::span::{NO_HELP, Span, SyntaxError};
use crate::compiler::descriptor::defaults::{EscapeSyntax, simple_escape, unescape};
use crate::compiler::schema::is_word;
use crate::model::BYTE_ORDER_MARK;

/// The maximum number of errors reported per file. A malicious file could produce millions.
pub(super) const MAX_ERRORS: usize = 100;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Token {
    pub(super) kind: TokenKind,
    pub(super) span: Span,
}

impl Token {
    pub(super) fn is(self, symbol: u8) -> bool {
        self.kind == TokenKind::Symbol(symbol)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// The end of the source.
    #[default]
    End,
    /// An identifier or keyword.
    Word,
    /// An unsigned decimal, octal or hexadecimal integer.
    Integer,
    /// An unsigned number with a decimal point or an exponent.
    Float,
    /// A string literal, including its quotes.
    String,
    /// Any other character. If it is invalid, the lexer has already reported it.
    Symbol(u8),
}

#[derive(Debug, Default)]
pub(super) struct Lexer<'a> {
    pub(super) text: &'a [u8],
    /// The offset of the next unread byte.
    pub(super) offset: usize,
    /// Errors from both the lexer and the parser.
    pub(super) errors: Vec<SyntaxError>,
    /// Whether the remaining input was skipped. This suppresses further parser errors, which would
    /// only report an unexpected end of file.
    pub(super) is_closed: bool,
}

impl<'a> Lexer<'a> {
    /// Creates a lexer for `text`, skipping any byte order mark.
    ///
    /// Input that is binary or too large for a [`Span`] produces an error and no tokens.
    pub(super) fn new(text: &'a [u8]) -> Self {
        if u32::try_from(text.len()).is_err() {
            let mut lexer = Self::default();
            lexer.report(0, "the file is larger than 4 GiB", NO_HELP);
            return lexer;
        }

        let mut lexer = Self::starting_at(text, 0);
        if text.starts_with(BYTE_ORDER_MARK) {
            lexer.offset = BYTE_ORDER_MARK.len();
        }

        // `protoc` rejects NUL bytes even in strings and comments.
        if let Some(nul) = memchr(0, text) {
            let message = "not a Protobuf source: it contains binary data";
            let help = "if the file is UTF-16, save it as UTF-8";
            lexer.report_and_close(nul, nul + 1, message, help);
        }
        lexer
    }

    /// Creates a lexer at `offset`. `text` must already have passed the checks in [`Self::new`].
    pub(super) fn starting_at(text: &'a [u8], offset: usize) -> Self {
        Self {
            text,
            offset,
            ..Self::default()
        }
    }

    /// Returns the next token, skipping whitespace and comments. Keeps returning [`TokenKind::End`]
    /// once the input is exhausted.
    pub(super) fn next_token(&mut self) -> Token {
        loop {
            self.skip_while(is_white_space);

            let start = self.offset;
            let Some(&first) = self.text.get(start) else {
                return self.token_from(start, TokenKind::End);
            };
            self.offset += 1;

            let kind = match first {
                b'0'..=b'9' => self.read_number(start, first),
                _ if is_word(first) => {
                    self.skip_while(is_word);
                    TokenKind::Word
                }
                b'"' | b'\'' => self.read_string(start, first),
                b'/' if self.peek() == b'/' => {
                    self.skip_line_comment();
                    continue;
                }
                b'/' if self.peek() == b'*' => {
                    self.skip_block_comment(start);
                    continue;
                }
                b'.' if self.peek().is_ascii_digit() => self.read_float_with_leading_point(start),
                _ if is_forbidden(first) => self.read_forbidden_characters(start, first),
                _ => TokenKind::Symbol(first),
            };
            return self.token_from(start, kind);
        }
    }

    /// Skips ahead and returns the next `{` or `}` outside strings and comments, or the end token
    /// if there is none.
    pub(super) fn next_brace(&mut self) -> Token {
        loop {
            // Strings and comments must be fully lexed because they can contain braces.
            self.skip_while(|byte| !matches!(byte, b'{' | b'}' | b'"' | b'\'' | b'/'));
            let token = self.next_token();
            if matches!(token.kind, TokenKind::Symbol(b'{' | b'}') | TokenKind::End) {
                return token;
            }
        }
    }

    /// Returns the next token without consuming it or reporting errors.
    pub(super) fn peek_token(&self) -> Token {
        Self::starting_at(self.text, self.offset).next_token()
    }

    /// Skips the rest of the source.
    pub(super) fn close(&mut self) {
        self.offset = self.text.len();
        self.is_closed = true;
    }

    /// Skips the rest of `// …`, up to the line break.
    fn skip_line_comment(&mut self) {
        let rest = self.rest();
        self.offset += memchr(b'\n', rest).unwrap_or(rest.len());
    }

    /// Skips the rest of the `/* … */` that begins at `start`.
    fn skip_block_comment(&mut self, start: usize) {
        let content_start = start + b"/*".len();
        // The next `*/` or `/*`, whichever comes first.
        let next_delimiter = memchr2_iter(b'*', b'/', &self.text[content_start..])
            .map(|index| content_start + index)
            .find(|&offset| matches!(self.text[offset..], [b'*', b'/', ..] | [b'/', b'*', ..]));

        match next_delimiter {
            Some(end) if self.text[end] == b'*' => self.offset = end + 2,
            Some(nested) => {
                let help = "block comments cannot be nested; close the outer comment first";
                // Stop lexing after a nested `/*`, because the remaining text could be either
                // comment or code.
                self.report_and_close(nested, nested + 2, "`/*` inside a block comment", help);
            }
            None => {
                let help = "add `*/` to close the comment";
                self.report_and_close(start, content_start, "unterminated block comment", help);
            }
        }
    }

    /// Reads the rest of a number that starts with a digit: `0x1F`, `017`, `42`, `1.5` or `1e9`.
    fn read_number(&mut self, start: usize, first_digit: u8) -> TokenKind {
        let is_hexadecimal = first_digit == b'0' && matches!(self.peek(), b'x' | b'X');
        let is_octal = first_digit == b'0' && self.peek().is_ascii_digit();

        if is_hexadecimal {
            self.offset += 1;
            if !self.peek().is_ascii_hexdigit() {
                self.report(start, "expected hex digits after `0x`", NO_HELP);
            }
            self.skip_while(|byte| byte.is_ascii_hexdigit());
        } else if is_octal {
            self.skip_digits();
            let digits = &self.text[start..self.offset];
            if digits.iter().any(|&digit| digit > b'7') {
                let message = "invalid digit in octal number";
                self.report(start, message, "remove the leading zero");
            }
        } else {
            self.skip_digits();
            if self.eat(b'.') || matches!(self.peek(), b'e' | b'E') {
                return self.read_fraction_and_exponent(start);
            }
        }

        self.reject_number_suffix(start);
        TokenKind::Integer
    }

    /// Reads the rest of a float such as `.5`, after the decimal point.
    fn read_float_with_leading_point(&mut self, start: usize) -> TokenKind {
        let touches_word = start > 0 && is_word(self.text[start - 1]);
        if touches_word {
            self.report(start, "expected a space before the number", NO_HELP);
        }
        self.read_fraction_and_exponent(start)
    }

    /// Reads the optional fraction and exponent of a float: the `25e-3` in `1.25e-3`.
    fn read_fraction_and_exponent(&mut self, start: usize) -> TokenKind {
        self.skip_digits();

        if self.eat(b'e') || self.eat(b'E') {
            if matches!(self.peek(), b'+' | b'-') {
                self.offset += 1;
            }
            if !self.peek().is_ascii_digit() {
                self.report(self.offset - 1, "the exponent has no digits", NO_HELP);
            }
            self.skip_digits();
        }

        self.reject_number_suffix(start);
        TokenKind::Float
    }

    /// Reports letters or dots directly after a number, as in `10f` or `1.2.3`, and consumes them
    /// as part of the token.
    fn reject_number_suffix(&mut self, start: usize) {
        let following = self.peek();
        self.skip_while(|byte| is_word(byte) || byte == b'.');

        if is_word(following) {
            let help = "numbers cannot have a suffix, and names cannot start with a digit";
            self.report(start, "expected a space after the number", help);
        } else if following == b'.' {
            self.report(start, "unexpected `.` in a number", NO_HELP);
        }
    }

    /// Reads the rest of `"…"` or `'…'` after the opening quote. Reports at most one error per
    /// string.
    fn read_string(&mut self, start: usize, quote: u8) -> TokenKind {
        let earlier_errors = self.errors.len();

        loop {
            let rest = self.rest();
            self.offset += memchr3(quote, b'\\', b'\n', rest).unwrap_or(rest.len());
            if self.peek() != b'\\' {
                break;
            }
            self.read_escape();
        }

        if self.eat(quote) {
            // Report only the first invalid escape. A Windows path would produce many.
            self.errors.truncate(earlier_errors + 1);
        } else {
            self.errors.truncate(earlier_errors);
            let help = "close the string on this line; adjacent strings are concatenated";
            // Stop lexing after an unterminated string, because it might have swallowed a closing
            // brace.
            self.report_and_close(start, self.offset, "unterminated string", help);
        }
        TokenKind::String
    }

    /// Checks an escape sequence such as `\n`, `\101`, `\x41` or `\u00e9`. This reads only its
    /// backslash and the character after it: further digits cannot end the string.
    fn read_escape(&mut self) {
        let start = self.offset;
        self.offset += 1;

        let letter = self.peek();
        let is_numeric = matches!(letter, b'0'..=b'7' | b'x' | b'X' | b'u' | b'U');
        if !is_numeric && simple_escape(letter).is_none() {
            let help = "write `\\\\` for a backslash";
            self.report(start, "unknown escape sequence", help);
            return;
        }
        self.offset += 1;

        // The range check for a `\U` escape only looks at its first three digits.
        let rest = self.rest();
        let hex_digits = rest
            .iter()
            .take(8)
            .take_while(|byte| byte.is_ascii_hexdigit())
            .count();
        let message = match letter {
            b'x' | b'X' if hex_digits == 0 => "`\\x` needs hexadecimal digits",
            b'u' if hex_digits < 4 => "`\\u` needs four hexadecimal digits",
            b'U' if hex_digits < 8 || !matches!(&rest[..3], b"000" | b"001") => {
                "`\\U` needs eight hexadecimal digits, at most 0010ffff"
            }
            _ => return,
        };
        self.report(start, message, NO_HELP);
    }

    /// Consumes and reports a run of characters that are only valid in strings and comments.
    fn read_forbidden_characters(&mut self, start: usize, first: u8) -> TokenKind {
        self.skip_while(is_forbidden);

        let message = if first.is_ascii() {
            "control characters are only allowed in strings and comments"
        } else {
            "non-ASCII characters are only allowed in strings and comments"
        };
        self.report(start, message, NO_HELP);
        TokenKind::Symbol(first)
    }

    fn rest(&self) -> &'a [u8] {
        &self.text[self.offset..]
    }

    /// Returns the next byte without consuming it, or 0 at the end of input.
    fn peek(&self) -> u8 {
        self.text.get(self.offset).copied().unwrap_or(0)
    }

    /// Consumes `byte` if it is next. Returns `true` on a match.
    fn eat(&mut self, byte: u8) -> bool {
        let is_next = self.text.get(self.offset) == Some(&byte);
        if is_next {
            self.offset += 1;
        }
        is_next
    }

    fn skip_digits(&mut self) {
        self.skip_while(|byte| byte.is_ascii_digit());
    }

    fn skip_while(&mut self, predicate: impl Fn(u8) -> bool) {
        let rest = self.rest();
        let length = rest.iter().position(|&byte| !predicate(byte));
        self.offset += length.unwrap_or(rest.len());
    }

    fn token_from(&self, start: usize, kind: TokenKind) -> Token {
        let span = self.span_from(start);
        Token { kind, span }
    }

    /// Returns the span from `start` to the current offset.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "`new` rejects larger inputs"
    )]
    fn span_from(&self, start: usize) -> Span {
        Span {
            start: start as u32,
            end: self.offset as u32,
        }
    }

    /// Reports an error spanning from `start` to the current offset.
    #[cold]
    fn report(&mut self, start: usize, message: &str, help: &str) {
        if self.errors.len() < MAX_ERRORS {
            let span = self.span_from(start);
            self.errors.push(SyntaxError::new(span, message, help));
        }
    }

    /// Reports an error at `start..end` and skips the remaining input.
    fn report_and_close(&mut self, start: usize, end: usize, message: &str, help: &str) {
        self.offset = end;
        self.report(start, message, help);
        self.close();
    }
}

/// Whether `byte` is whitespace, including vertical tab and form feed.
fn is_white_space(byte: u8) -> bool {
    matches!(byte, b' ' | b'\n' | b'\t' | b'\r' | 0x0b | 0x0c)
}

/// Whether `byte` is non-ASCII or a non-whitespace control character. These are only valid in
/// strings and comments.
fn is_forbidden(byte: u8) -> bool {
    matches!(byte, 0..=8 | 0x0e..0x20 | 0x80..)
}

/// Returns the value of a [`TokenKind::Integer`], or `None` if it needs more than 64 bits.
pub(super) fn integer_value(token: &[u8]) -> Option<u64> {
    let (digits, radix) = match token {
        [b'0', b'x' | b'X', digits @ ..] => (digits, 16),
        [b'0', digits @ ..] => (digits, 8),
        digits => (digits, 10),
    };

    let mut value = 0u64;
    for &digit in digits {
        // The lexer has already reported invalid digits.
        let digit = char::from(digit).to_digit(radix).unwrap_or(0);
        value = value.checked_mul(radix.into())?.checked_add(digit.into())?;
    }
    Some(value)
}

/// Unquotes and unescapes a [`TokenKind::String`]. If any escape sequence is invalid, the contents
/// are returned verbatim.
pub(super) fn string_value(token: &[u8]) -> Cow<'_, [u8]> {
    let Some((&quote, rest)) = token.split_first() else {
        return Cow::Borrowed(token);
    };
    let content = rest.strip_suffix(&[quote]).unwrap_or(rest);

    if !content.contains(&b'\\') {
        return Cow::Borrowed(content);
    }
    match unescape(content, EscapeSyntax::Source) {
        Some(unescaped) => Cow::Owned(unescaped),
        None => Cow::Borrowed(content),
    }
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
            ("18446744073709551615", Some(u64::MAX)),
            ("18446744073709551616", None),
            ("0x10000000000000000", None),
        ] {
            assert_eq!(integer_value(text.as_bytes()), value, "{text}");
        }
    }

    #[test]
    fn strings_and_their_escapes() {
        assert_string_value(br#""plain""#, b"plain");
        assert_string_value(br#"'a"b\''"#, b"a\"b'");
        assert_string_value(br#""\a\b\f\n\r\t\v\\\?""#, b"\x07\x08\x0c\n\r\t\x0b\\?");
        assert_string_value(br#""\1012\0\777""#, b"A2\0\xff");
        assert_string_value(br#""\x414\X1""#, b"A4\x01");
        assert_string_value(br#""\u00e9\U0001F600""#, "é😀".as_bytes());
        assert_string_value(br#""ends in a backslash\\""#, b"ends in a backslash\\");
    }

    #[track_caller]
    fn assert_string_value(token: &[u8], expected: &[u8]) {
        let shown = String::from_utf8_lossy(token);
        assert_eq!(&*string_value(token), expected, "{shown}");
    }
}
