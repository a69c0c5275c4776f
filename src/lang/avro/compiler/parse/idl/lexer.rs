//! The IDL lexer, which produces tokens on demand.
//!
//! Keywords have no token kind of their own, because most are also valid names.

use std::mem;

use super::{doc, literal};
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::parse::object::LocatedString;
use crate::lang::json::{JsonNode, JsonValue};
use crate::wording;

/// Bounds memory use for inputs such as `[0,0,0…`.
const MAX_TOKENS: usize = 4_000_000;

/// The maximum nesting depth of types and values, which bounds the parser's recursion.
const MAX_DEPTH: usize = 200;

/// The maximum amount of text copied for fields that share a declaration, as in `int a, b;`.
const MAX_COPIED_BYTES: usize = 4_000_000;

/// The DOS end-of-file marker.
const END_OF_FILE: char = '\u{1a}';

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IdlTokenKind {
    /// A keyword or name. Names can contain dots, hyphens and backticks.
    Word,
    Number,
    String,
    /// Any other character.
    Symbol,
    End,
}

#[derive(Clone, Copy)]
pub(super) struct IdlToken<'a> {
    pub(super) kind: IdlTokenKind,
    /// The raw source text, so that a word in backticks never equals a keyword.
    pub(super) text: &'a str,
    pub(super) offset: usize,
    /// The body of the last doc comment since the previous token.
    comment: Option<&'a str>,
}

impl IdlToken<'_> {
    /// Returns the `doc` of the declaration that starts with this token.
    pub(super) fn doc(&self) -> Option<JsonNode> {
        let text = doc::without_margin(self.comment?);
        Some(JsonNode::string(self.offset, text))
    }

    /// Returns the length of the doc comment in bytes.
    pub(super) fn doc_length(&self) -> usize {
        self.comment.map_or(0, str::len)
    }
}

/// A token stream with one token of lookahead.
pub(super) struct IdlTokens<'a> {
    pub(super) next: IdlToken<'a>,
    /// The input after `next`.
    rest: &'a str,
    /// The offset after the last byte of the text.
    end: usize,
    /// The end offset of the last consumed token.
    previous_end: usize,
    count: usize,
    depth: usize,
    copied_bytes: usize,
}

/// Whether the first token identifies the input as IDL rather than JSON or Protobuf.
pub fn starts_like_idl(bytes: &[u8]) -> bool {
    const FIRST_TOKENS: [&str; 5] = ["@", "protocol", "namespace", "schema", "record"];

    let Some(chunk) = bytes.utf8_chunks().next() else {
        return false;
    };
    IdlTokens::new(chunk.valid(), 0).is_ok_and(|tokens| FIRST_TOKENS.contains(&tokens.next.text))
}

/// The interface used by the parser.
impl<'a> IdlTokens<'a> {
    /// Creates a stream positioned at the first token. All offsets are shifted by `start`.
    pub(super) fn new(text: &'a str, start: usize) -> Result<Self, ParseError> {
        let before_text = IdlToken {
            kind: IdlTokenKind::End,
            text: "",
            offset: start,
            comment: None,
        };
        let mut tokens = Self {
            next: before_text,
            rest: text.strip_prefix('\u{feff}').unwrap_or(text),
            end: start + text.len(),
            previous_end: start,
            count: 0,
            depth: 0,
            copied_bytes: 0,
        };
        tokens.take()?;
        Ok(tokens)
    }

    /// Consumes the next token.
    pub(super) fn take(&mut self) -> Result<IdlToken<'a>, ParseError> {
        self.count += 1;
        if self.count > MAX_TOKENS {
            return Err(self.error(format!("more than {MAX_TOKENS} tokens")));
        }
        self.previous_end = self.next.offset + self.next.text.len();
        let following = self.read_token()?;
        Ok(mem::replace(&mut self.next, following))
    }

    /// Consumes the given keyword or symbol if it is next. Returns whether it was consumed.
    pub(super) fn accept(&mut self, text: &str) -> Result<bool, ParseError> {
        if self.next.text != text {
            return Ok(false);
        }
        self.take()?;
        Ok(true)
    }

    /// Consumes the given keyword or symbol, or fails.
    pub(super) fn expect(&mut self, text: &str) -> Result<(), ParseError> {
        if self.accept(text)? {
            return Ok(());
        }
        let mut error = self.unexpected(&format!("`{text}`"));
        // Point at the unterminated statement, since the next token is usually on a later line.
        if text == ";" {
            error.offset = self.previous_end;
        }
        Err(error)
    }

    /// Consumes a word, such as an annotation name, and strips its backticks.
    pub(super) fn take_word(&mut self) -> Result<LocatedString, ParseError> {
        if self.next.kind != IdlTokenKind::Word {
            return Err(self.unexpected("a name"));
        }
        let has_open_backtick = self.next.text.matches('`').count() % 2 == 1;
        if has_open_backtick {
            return Err(self.error("unterminated backtick"));
        }
        let IdlToken { text, offset, .. } = self.take()?;
        let text = text.replace('`', "").into();
        Ok(LocatedString { text, offset })
    }

    /// Consumes a name. Unlike an annotation name, it cannot contain hyphens.
    pub(super) fn take_name(&mut self) -> Result<LocatedString, ParseError> {
        let name = self.take_word()?;
        if name.text.contains('-') {
            let message = format!("`{}` is not a valid name", wording::cut(&name.text));
            return Err(ParseError::new(name.offset, message));
        }
        Ok(name)
    }

    /// Consumes and unescapes a string.
    pub(super) fn take_string(&mut self) -> Result<LocatedString, ParseError> {
        if self.next.kind != IdlTokenKind::String {
            return Err(self.unexpected("a string"));
        }
        let IdlToken { text, offset, .. } = self.take()?;
        let Some(text) = literal::string(&text[1..text.len() - 1]) else {
            return Err(ParseError::new(offset, "invalid escape in string"));
        };
        let text = text.into();
        Ok(LocatedString { text, offset })
    }

    pub(super) fn take_number(&mut self) -> Result<JsonValue, ParseError> {
        let Some(number) = literal::number(self.next.text) else {
            return Err(self.unexpected("a valid number"));
        };
        self.take()?;
        Ok(number)
    }

    /// Parses a comma-separated list terminated by `closing`.
    pub(super) fn list<T>(
        &mut self,
        closing: &str,
        parse_item: impl Fn(&mut Self) -> Result<T, ParseError>,
    ) -> Result<Vec<T>, ParseError> {
        let mut items = Vec::new();
        while !self.accept(closing)? {
            if !items.is_empty() && !self.accept(",")? {
                return Err(self.unexpected(&format!("`,` or `{closing}`")));
            }
            items.push(self.nested(&parse_item)?);
        }
        Ok(items)
    }

    /// Runs `parse` one nesting level deeper. Fails at the depth limit.
    pub(super) fn nested<T>(
        &mut self,
        parse: impl FnOnce(&mut Self) -> Result<T, ParseError>,
    ) -> Result<T, ParseError> {
        if self.depth == MAX_DEPTH {
            return Err(self.error(format!("more than {MAX_DEPTH} nested types and values")));
        }
        self.depth += 1;
        let parsed = parse(self);
        self.depth -= 1;
        parsed
    }

    /// Charges for `length` bytes of copied text and fails if the limit is exceeded.
    pub(super) fn count_copy(&mut self, length: usize) -> Result<(), ParseError> {
        self.copied_bytes += length;
        if self.copied_bytes > MAX_COPIED_BYTES {
            return Err(self.error("too many fields share a declaration"));
        }
        Ok(())
    }

    /// Creates an "expected …, found …" error for the next token.
    pub(super) fn unexpected(&self, expected: &str) -> ParseError {
        if self.next.kind == IdlTokenKind::End {
            let message = format!("expected {expected}, found end of file");
            return ParseError::new(self.previous_end, message);
        }
        let found = wording::cut(self.next.text);
        self.error(format!("expected {expected}, found `{found}`"))
    }

    fn error(&self, message: impl Into<String>) -> ParseError {
        ParseError::new(self.next.offset, message)
    }
}

/// Scanning.
impl<'a> IdlTokens<'a> {
    /// Scans the next token and its preceding doc comment.
    fn read_token(&mut self) -> Result<IdlToken<'a>, ParseError> {
        let comment = self.skip_space()?;
        let offset = self.offset();

        let (kind, length) = match self.rest.chars().next() {
            None | Some(END_OF_FILE) => (IdlTokenKind::End, 0),
            Some('"') => match string_length(self.rest) {
                Some(length) => (IdlTokenKind::String, length),
                None => return Err(ParseError::new(offset, "unterminated string")),
            },
            Some('0'..='9' | '-' | '+' | '.') => (IdlTokenKind::Number, word_length(self.rest)),
            Some(first) if is_in_word(first) => (IdlTokenKind::Word, word_length(self.rest)),
            Some(symbol) => (IdlTokenKind::Symbol, symbol.len_utf8()),
        };

        let (text, rest) = self.rest.split_at(length);
        self.rest = rest;
        Ok(IdlToken {
            kind,
            text,
            offset,
            comment,
        })
    }

    /// Skips whitespace and comments. Returns the body of the last doc comment skipped.
    fn skip_space(&mut self) -> Result<Option<&'a str>, ParseError> {
        let mut doc_comment = None;
        loop {
            self.rest = self.rest.trim_ascii_start();

            if self.rest.starts_with("//") {
                self.rest = self.rest.trim_start_matches(|c| c != '\r' && c != '\n');
            } else if let Some(comment) = self.rest.strip_prefix("/*") {
                let Some((inside, rest)) = comment.split_once("*/") else {
                    return Err(ParseError::new(self.offset(), "unterminated comment"));
                };
                doc_comment = inside.strip_prefix('*').or(doc_comment);
                self.rest = rest;
            } else {
                return Ok(doc_comment);
            }
        }
    }

    fn offset(&self) -> usize {
        self.end - self.rest.len()
    }
}

/// Whether a character can be part of a name or a number.
fn is_in_word(character: char) -> bool {
    character.is_alphanumeric() || "_$`.-+".contains(character)
}

fn word_length(text: &str) -> usize {
    text.len() - text.trim_start_matches(is_in_word).len()
}

/// Returns the length of the string literal at the start of `text`, including quotes, or `None` if
/// it does not end on the same line.
fn string_length(text: &str) -> Option<usize> {
    let mut bytes = text.bytes().enumerate().skip(1);
    loop {
        match bytes.next()? {
            (index, b'"') => return Some(index + 1),
            (_, b'\r' | b'\n') => return None,
            (_, b'\\') => _ = bytes.next(),
            _ => {}
        }
    }
}
