//! Splits a source into tokens, and reads the values of numbers and strings.
//!
//! A token is only a kind and a position, so nothing is copied. After most errors, the lexer
//! continues. If it cannot know what the rest of the source means, as after a string without an
//! end, it *closes*: it skips the rest.

use std::borrow::Cow;

use memchr::{memchr, memchr2_iter, memchr3};

use super::span::{Diagnostic, NO_HELP, Span};
use crate::lang::protobuf::descriptor::defaults::{EscapeSyntax, simple_escape, unescape};
use crate::lang::protobuf::schema::is_word;
use crate::model::BYTE_ORDER_MARK;

/// How many errors of one file are reported. A hostile file could have millions.
pub(super) const MAX_ERRORS: usize = 100;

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
    String,
    /// Any other character. Characters that are not allowed have been reported.
    Symbol(u8),
}

/// Reads the tokens of one source.
#[derive(Debug, Default)]
pub(super) struct Lexer<'a> {
    /// The whole source.
    pub(super) text: &'a [u8],
    /// The first byte that has not been read.
    offset: usize,
    /// The errors so far. The parser adds its errors here, too.
    pub(super) errors: Vec<Diagnostic>,
    /// Whether the rest of the source is skipped. If so, the parser reports no more errors: it
    /// would only complain that the file ends too early.
    pub(super) is_closed: bool,
}

impl<'a> Lexer<'a> {
    /// Starts at the beginning of a source, after the byte order mark if there is one.
    ///
    /// A source that is binary or too large for a [`Span`] gets an error, and has no tokens.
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

        // `protoc` rejects this byte even in strings and comments.
        if let Some(nul) = memchr(0, text) {
            let message = "not a Protobuf source: it contains binary data";
            let help = "if this is text in UTF-16, save it as UTF-8";
            lexer.report_and_close(nul, nul + 1, message, help);
        }
        lexer
    }

    /// Starts at `offset`, without the checks of [`Self::new`]. The source must have passed them.
    pub(super) fn starting_at(text: &'a [u8], offset: usize) -> Self {
        Self {
            text,
            offset,
            ..Self::default()
        }
    }

    /// Reads the next token, after any white space and comments. At the end of the source, this is
    /// always [`TokenKind::End`].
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

    /// Skips to the next `{` or `}` outside of strings and comments, and reads it. If there is
    /// none, this returns the end of the source.
    pub(super) fn next_brace(&mut self) -> Token {
        loop {
            // Strings and comments have to be read properly, because they may contain braces.
            self.skip_while(|byte| !matches!(byte, b'{' | b'}' | b'"' | b'\'' | b'/'));
            let token = self.next_token();
            if matches!(token.kind, TokenKind::Symbol(b'{' | b'}') | TokenKind::End) {
                return token;
            }
        }
    }

    /// Returns the next token without reading it or reporting its errors.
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
                let help = "block comments do not nest: end the first one before it, or use `//`";
                // What follows may not be meant as a comment.
                self.report_and_close(nested, nested + 2, "`/*` inside a block comment", help);
            }
            None => {
                let help = "add `*/` at its end";
                self.report_and_close(start, content_start, "the comment is not closed", help);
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
                self.report(start, "`0x` needs hexadecimal digits", NO_HELP);
            }
            self.skip_while(|byte| byte.is_ascii_hexdigit());
        } else if is_octal {
            self.skip_digits();
            let digits = &self.text[start..self.offset];
            if digits.iter().any(|&digit| digit > b'7') {
                let message = "numbers with a leading zero are octal and have no 8 or 9";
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

    /// Reads the rest of a float such as `.5`, after its point.
    fn read_float_with_leading_point(&mut self, start: usize) -> TokenKind {
        let touches_word = start > 0 && is_word(self.text[start - 1]);
        if touches_word {
            self.report(start, "expected a space before the number", NO_HELP);
        }
        self.read_fraction_and_exponent(start)
    }

    /// Reads the end of a float: the `25e-3` of `1.25e-3`. Both of these parts are optional.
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

    /// Reports letters and points that touch the end of a number, as in `10f` or `1.2.3`. They
    /// become part of its token.
    fn reject_number_suffix(&mut self, start: usize) {
        let following = self.peek();
        self.skip_while(|byte| is_word(byte) || byte == b'.');

        if is_word(following) {
            let help = "numbers have no suffix, and names do not start with a digit";
            self.report(start, "expected a space after the number", help);
        } else if following == b'.' {
            self.report(start, "unexpected `.` in a number", NO_HELP);
        }
    }

    /// Reads the rest of `"…"` or `'…'`, after the opening quote. A string gets at most one error.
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
            // A Windows path has many invalid escape sequences, and the first one says enough.
            self.errors.truncate(earlier_errors + 1);
        } else {
            self.errors.truncate(earlier_errors);
            let help = "strings end on the line they start on; adjacent strings are joined";
            // We cannot go on, because the rest of the line may have closed a block.
            self.report_and_close(start, self.offset, "the string has no closing quote", help);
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

        // Only the first three digits of `\U` are checked against its maximum.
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

    /// Reads and reports a run of characters that may only be in strings and comments.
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

    /// Returns the text that has not been read.
    fn rest(&self) -> &'a [u8] {
        &self.text[self.offset..]
    }

    /// Returns the next byte without reading it, or 0 at the end of the source.
    fn peek(&self) -> u8 {
        self.text.get(self.offset).copied().unwrap_or(0)
    }

    /// Reads `byte` if it comes next, and returns whether it did.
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

    /// Makes a token of everything that was read since `start`.
    fn token_from(&self, start: usize, kind: TokenKind) -> Token {
        let span = self.span_from(start);
        Token { kind, span }
    }

    /// Returns the span of everything that was read since `start`.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "`new` refuses larger sources"
    )]
    fn span_from(&self, start: usize) -> Span {
        Span {
            start: start as u32,
            end: self.offset as u32,
        }
    }

    /// Reports an error in what was read since `start`.
    #[cold]
    fn report(&mut self, start: usize, message: &str, help: &str) {
        if self.errors.len() < MAX_ERRORS {
            let span = self.span_from(start);
            self.errors.push(Diagnostic::new(span, message, help));
        }
    }

    /// Reports an error in the text from `start` to `end`, and skips the rest of the source.
    fn report_and_close(&mut self, start: usize, end: usize, message: &str, help: &str) {
        self.offset = end;
        self.report(start, message, help);
        self.close();
    }
}

/// Whether a byte is white space. This includes the vertical tab and the form feed.
fn is_white_space(byte: u8) -> bool {
    matches!(byte, b' ' | b'\n' | b'\t' | b'\r' | 0x0b | 0x0c)
}

/// Whether a byte may only be in strings and comments: it is a control character other than white
/// space, or it is not ASCII.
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
        // The lexer has already reported digits that are not allowed.
        let digit = char::from(digit).to_digit(radix).unwrap_or(0);
        value = value.checked_mul(radix.into())?.checked_add(digit.into())?;
    }
    Some(value)
}

/// Returns the value of a [`TokenKind::String`]: its bytes without the quotes, and with escape
/// sequences replaced. If one of them is invalid, all stay as they are written.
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
