//! Splits a source into tokens, and reads the values of numbers and strings.
//!
//! After an error, the lexer continues, so that all errors of a file can be reported together.

use std::borrow::Cow;

use memchr::{memchr, memchr3};

use super::{Diagnostic, Span};
use crate::schema::defaults::unescape;
use crate::schema::is_word;

/// What a token is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// The end of the source.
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
#[derive(Clone, Copy, Debug)]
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
#[derive(Debug)]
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
        let at = if text.starts_with(b"\xef\xbb\xbf") { 3 } else { 0 };
        let mut lexer = Self { text, at, errors: Vec::new(), is_closed: false };
        if u32::try_from(text.len()).is_err() {
            (lexer.text, lexer.at) = (&[], 0);
            lexer.error(0, 0, "the file is larger than 4 GiB");
        } else if text.starts_with(b"\xff\xfe") || text.starts_with(b"\xfe\xff") {
            lexer.close();
            lexer.error(0, 0, "the file is encoded in UTF-16");
            lexer.help("save it as UTF-8");
        } else if let Some(nul) = memchr(0, text) {
            // `protoc` rejects this byte even in strings and comments.
            lexer.close();
            lexer.error(nul, nul + 1, "not a Protobuf source: it contains binary data");
            lexer.help("if this is a text file, save it as UTF-8");
        }
        lexer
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
            match byte {
                b'0'..=b'9' => {
                    let kind = self.number(start, byte);
                    return self.token(kind, start);
                }
                _ if is_word(byte) => {
                    self.skip(is_word);
                    return self.token(TokenKind::Word, start);
                }
                b'"' | b'\'' => {
                    self.string(start, byte);
                    return self.token(TokenKind::Text, start);
                }
                b'/' if self.peek() == b'/' => self.line_comment(),
                b'/' if self.peek() == b'*' => self.block_comment(start),
                b'.' if self.peek().is_ascii_digit() => {
                    self.fraction(start);
                    return self.token(TokenKind::Float, start);
                }
                0..=8 | 0x0e..0x20 => {
                    self.skip(|byte| matches!(byte, 0..=8 | 0x0e..0x20));
                    self.error(start, self.at, "control characters are only allowed in strings and comments");
                    return self.token(TokenKind::Symbol(byte), start);
                }
                0x80.. => {
                    self.skip(|byte| byte >= 0x80);
                    let message = "non-ASCII characters are only allowed in strings and comments";
                    self.error(start, self.at, message);
                    return self.token(TokenKind::Symbol(byte), start);
                }
                _ => return self.token(TokenKind::Symbol(byte), start),
            }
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
        let token = Lexer { errors: Vec::new(), ..*self }.next();
        self.text.get(token.span.start as usize).copied().unwrap_or(0)
    }

    fn token(&self, kind: TokenKind, start: usize) -> Token {
        #[expect(clippy::cast_possible_truncation, reason = "`new` refuses larger sources")]
        Token { kind, span: Span { start: start as u32, end: self.at as u32 } }
    }

    fn peek(&self) -> u8 {
        self.text.get(self.at).copied().unwrap_or(0)
    }

    fn skip(&mut self, skips: impl Fn(u8) -> bool) {
        let rest = &self.text[self.at..];
        self.at += rest.iter().position(|&byte| !skips(byte)).unwrap_or(rest.len());
    }

    fn line_comment(&mut self) {
        let rest = &self.text[self.at..];
        self.at += memchr(b'\n', rest).unwrap_or(rest.len());
    }

    fn block_comment(&mut self, start: usize) {
        self.at += 1;
        loop {
            self.skip(|byte| !matches!(byte, b'*' | b'/'));
            let (byte, after) = (self.peek(), self.text.get(self.at + 1).copied().unwrap_or(0));
            match (byte, after) {
                (b'*', b'/') => {
                    self.at += 2;
                    return;
                }
                (b'/', b'*') => {
                    self.error(self.at, self.at + 2, "`/*` inside a block comment");
                    self.help("block comments do not nest: end the first one before it, or use `//`");
                    // What follows may not be meant as a comment.
                    return self.close();
                }
                (0, _) => {
                    self.error(start, start + 2, "the comment is not closed");
                    self.help("add `*/` at its end");
                    return self.close();
                }
                _ => self.at += 1,
            }
        }
    }

    fn number(&mut self, start: usize, first: u8) -> TokenKind {
        if first == b'0' && matches!(self.peek(), b'x' | b'X') {
            self.at += 1;
            if !self.peek().is_ascii_hexdigit() {
                self.error(start, self.at, "`0x` needs hexadecimal digits");
            }
            while self.peek().is_ascii_hexdigit() {
                self.at += 1;
            }
        } else if first == b'0' && self.peek().is_ascii_digit() {
            let digits = self.at;
            self.skip(|byte| byte.is_ascii_digit());
            if self.text[digits..self.at].iter().any(|&digit| digit > b'7') {
                self.error(start, self.at, "numbers with a leading zero are octal and have no 8 or 9");
                self.help("remove the leading zero");
            }
        } else {
            self.skip(|byte| byte.is_ascii_digit());
            if matches!(self.peek(), b'.' | b'e' | b'E') {
                self.fraction(start);
                return TokenKind::Float;
            }
        }
        self.end_of_number(start);
        TokenKind::Integer
    }

    /// Reads the rest of a float, starting with its point or exponent. The point may already have been read.
    fn fraction(&mut self, start: usize) {
        if self.at == start + 1 && self.text[start] == b'.' {
            if start > 0 && is_word(self.text[start - 1]) {
                self.error(start, start + 1, "expected a space before the number");
            }
        } else if self.peek() == b'.' {
            self.at += 1;
        }
        self.skip(|byte| byte.is_ascii_digit());
        if matches!(self.peek(), b'e' | b'E') {
            self.at += 1;
            if matches!(self.peek(), b'+' | b'-') {
                self.at += 1;
            }
            if !self.peek().is_ascii_digit() {
                self.error(self.at - 1, self.at, "the exponent has no digits");
            }
            self.skip(|byte| byte.is_ascii_digit());
        }
        self.end_of_number(start);
    }

    fn end_of_number(&mut self, start: usize) {
        match self.peek() {
            byte if is_word(byte) => {
                self.error(start, self.at + 1, "expected a space after the number");
                self.help("numbers have no suffix, and names do not start with a digit");
            }
            b'.' => self.error(start, self.at + 1, "unexpected `.` in a number"),
            _ => {}
        }
        self.skip(|byte| is_word(byte) || byte == b'.');
    }

    fn string(&mut self, start: usize, quote: u8) {
        let errors = self.errors.len();
        loop {
            let rest = &self.text[self.at..];
            self.at += memchr3(quote, b'\\', b'\n', rest).unwrap_or(rest.len());
            match self.peek() {
                b'\\' => {
                    self.at += 1;
                    self.escape();
                }
                b'\n' | 0 => {
                    self.errors.truncate(errors);
                    self.error(start, self.at, "the string has no closing quote");
                    self.help("strings end on the line they start on; adjacent strings are joined");
                    // The rest of the line may have closed a block.
                    return self.close();
                }
                _ => {
                    self.at += 1;
                    // A Windows path has many invalid escape sequences.
                    return self.errors.truncate(errors + 1);
                }
            }
        }
    }

    /// Reads an escape sequence after its backslash.
    fn escape(&mut self) {
        let start = self.at - 1;
        let byte = self.peek();
        match byte {
            b'a' | b'b' | b'f' | b'n' | b'r' | b't' | b'v' | b'\\' | b'?' | b'\'' | b'"' | b'0'..=b'7' => {
                self.at += 1;
            }
            b'x' | b'X' => {
                self.at += 1;
                if self.hex_digits(1) == 0 {
                    self.error(start, self.at, "`\\x` needs hexadecimal digits");
                }
            }
            b'u' => {
                self.at += 1;
                if self.hex_digits(4) < 4 {
                    self.error(start, self.at, "`\\u` needs four hexadecimal digits");
                }
            }
            b'U' => {
                self.at += 1;
                let from = self.at;
                if self.hex_digits(8) < 8 || !matches!(&self.text[from..from + 3], b"000" | b"001") {
                    self.error(start, self.at, "`\\U` needs eight hexadecimal digits, at most 0010ffff");
                }
            }
            _ => {
                self.error(start, self.at, "unknown escape sequence");
                self.help("write `\\\\` for a backslash");
            }
        }
    }

    /// Reads up to `most` digits and returns how many there were.
    fn hex_digits(&mut self, most: usize) -> usize {
        let from = self.at;
        while self.at - from < most && self.peek().is_ascii_hexdigit() {
            self.at += 1;
        }
        self.at - from
    }

    #[cold]
    fn error(&mut self, start: usize, end: usize, message: &'static str) {
        if self.errors.len() < MAX_ERRORS {
            #[expect(clippy::cast_possible_truncation, reason = "`new` refuses larger sources")]
            let span = Span { start: start as u32, end: end.min(self.text.len()) as u32 };
            self.errors.push(Diagnostic { span, message: message.into(), help: None });
        }
    }

    /// Adds a help text to the latest error.
    fn help(&mut self, help: impl Into<Cow<'static, str>>) {
        if let Some(error) = self.errors.last_mut() {
            error.help.get_or_insert(help.into());
        }
    }
}

/// The value of an integer, or `None` if it needs more than 64 bits.
pub(super) fn integer(text: &[u8]) -> Option<u64> {
    let (digits, radix) = match text {
        [b'0', b'x' | b'X', digits @ ..] => (digits, 16),
        [b'0', digits @ ..] => (digits, 8),
        digits => (digits, 10),
    };
    let mut value = 0u64;
    for &digit in digits {
        // The lexer has already reported digits that are not allowed.
        let digit = (digit as char).to_digit(radix).unwrap_or(0);
        value = value.checked_mul(u64::from(radix))?.checked_add(u64::from(digit))?;
    }
    Some(value)
}

/// The bytes of a string without its quotes and escape sequences.
pub(super) fn string(text: &[u8]) -> Cow<'_, [u8]> {
    let Some((quote, inner)) = text.split_first() else { return Cow::Borrowed(text) };
    let inner = inner.strip_suffix(&[*quote]).unwrap_or(inner);
    if !inner.contains(&b'\\') {
        return Cow::Borrowed(inner);
    }
    unescape(inner, true).map_or(Cow::Borrowed(inner), Cow::Owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers_of_every_base() {
        for (text, value) in
            [("0", Some(0)), ("017", Some(15)), ("0x1F", Some(31)), ("0X1f", Some(31)), ("42", Some(42))]
        {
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
