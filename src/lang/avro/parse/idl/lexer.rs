//! Splits IDL into tokens, and offers them to the parser one at a time.
//!
//! Keywords are no tokens of their own, because most of them can also be names.

use std::mem;

use super::{doc, literal};
use crate::lang::avro::error::ParseError;
use crate::lang::avro::json::{JsonNode, JsonValue};
use crate::lang::avro::parse::object::LocatedString;
use crate::wording;

/// Limits the memory for inputs such as `[0,0,0…`.
const MAX_TOKENS: usize = 4_000_000;

/// The limit for nested types and values. The parser recurses that deep.
const MAX_DEPTH: usize = 200;

/// The limit for the text that several fields share, as in `int a, b;`. Each gets its own copy.
const MAX_COPIED_BYTES: usize = 4_000_000;

/// Ends the text, as it did in DOS.
const END_OF_FILE: char = '\u{1a}';

/// What sort of token it is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IdlTokenKind {
    /// A keyword, or a name that may have dots, hyphens and backticks.
    Word,
    Number,
    String,
    /// Any other character.
    Symbol,
    End,
}

/// A piece of the text.
#[derive(Clone, Copy)]
pub(super) struct IdlToken<'a> {
    pub(super) kind: IdlTokenKind,
    /// As it is written, so that a word in backticks is never equal to a keyword.
    pub(super) text: &'a str,
    pub(super) offset: usize,
    /// The inside of the last doc comment between the previous token and this one.
    comment: Option<&'a str>,
}

impl IdlToken<'_> {
    /// Returns the `doc` of the declaration that starts with this token.
    pub(super) fn doc(&self) -> Option<JsonNode> {
        let text = doc::without_margin(self.comment?);
        Some(JsonNode::string(self.offset, text))
    }

    /// Returns the length of its doc comment in bytes.
    pub(super) fn doc_length(&self) -> usize {
        self.comment.map_or(0, str::len)
    }
}

/// The tokens of a text that the parser has not taken yet.
pub(super) struct IdlTokens<'a> {
    /// The token that comes next.
    pub(super) next: IdlToken<'a>,
    /// The text after it.
    rest: &'a str,
    /// The offset after the last byte of the text.
    end: usize,
    /// The offset after the last token that was taken.
    previous_end: usize,
    count: usize,
    depth: usize,
    copied_bytes: usize,
}

/// Whether a text starts as only IDL does, and neither JSON nor Protobuf.
pub fn starts_like_idl(bytes: &[u8]) -> bool {
    const FIRST_TOKENS: [&str; 5] = ["@", "protocol", "namespace", "schema", "record"];

    let Some(chunk) = bytes.utf8_chunks().next() else {
        return false;
    };
    IdlTokens::new(chunk.valid(), 0).is_ok_and(|tokens| FIRST_TOKENS.contains(&tokens.next.text))
}

/// What the parser asks for.
impl<'a> IdlTokens<'a> {
    /// Starts at the first token. All offsets count as if the text began at the offset `start`.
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

    /// Takes the next token, whatever it is.
    pub(super) fn take(&mut self) -> Result<IdlToken<'a>, ParseError> {
        self.count += 1;
        if self.count > MAX_TOKENS {
            return Err(self.error(format!("more than {MAX_TOKENS} words and symbols")));
        }
        self.previous_end = self.next.offset + self.next.text.len();
        let following = self.read_token()?;
        Ok(mem::replace(&mut self.next, following))
    }

    /// Takes a keyword or a symbol if it comes next. Returns whether it did.
    pub(super) fn accept(&mut self, text: &str) -> Result<bool, ParseError> {
        if self.next.text != text {
            return Ok(false);
        }
        self.take()?;
        Ok(true)
    }

    /// Takes a keyword or a symbol that has to come next.
    pub(super) fn expect(&mut self, text: &str) -> Result<(), ParseError> {
        if self.accept(text)? {
            return Ok(());
        }
        let mut error = self.unexpected(&format!("`{text}`"));
        // The next token is usually on a later line than the statement that lacks its end.
        if text == ";" {
            error.offset = self.previous_end;
        }
        Err(error)
    }

    /// Takes the name of an annotation, and removes its backticks.
    pub(super) fn take_word(&mut self) -> Result<LocatedString, ParseError> {
        if self.next.kind != IdlTokenKind::Word {
            return Err(self.unexpected("a name"));
        }
        let has_open_backtick = self.next.text.matches('`').count() % 2 == 1;
        if has_open_backtick {
            return Err(self.error("the backtick is not closed"));
        }
        let IdlToken { text, offset, .. } = self.take()?;
        let text = text.replace('`', "").into();
        Ok(LocatedString { text, offset })
    }

    /// Takes any other name, which cannot have hyphens.
    pub(super) fn take_name(&mut self) -> Result<LocatedString, ParseError> {
        let name = self.take_word()?;
        if name.text.contains('-') {
            let message = format!("`{}` is not a valid name", wording::cut(&name.text));
            return Err(ParseError::new(name.offset, message));
        }
        Ok(name)
    }

    /// Takes a string, and resolves its escapes.
    pub(super) fn take_string(&mut self) -> Result<LocatedString, ParseError> {
        if self.next.kind != IdlTokenKind::String {
            return Err(self.unexpected("a string"));
        }
        let IdlToken { text, offset, .. } = self.take()?;
        let Some(text) = literal::string(&text[1..text.len() - 1]) else {
            return Err(ParseError::new(offset, "the string has an invalid escape"));
        };
        let text = text.into();
        Ok(LocatedString { text, offset })
    }

    /// Takes a number.
    pub(super) fn take_number(&mut self) -> Result<JsonValue, ParseError> {
        let Some(number) = literal::number(self.next.text) else {
            return Err(self.unexpected("a valid number"));
        };
        self.take()?;
        Ok(number)
    }

    /// Parses items with commas between them, and then the `closing` symbol.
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

    /// Parses something that can contain more of its sort. Fails if that goes too deep.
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

    /// Counts text that is used once more. Fails if there has been too much.
    pub(super) fn count_copy(&mut self, length: usize) -> Result<(), ParseError> {
        self.copied_bytes += length;
        if self.copied_bytes > MAX_COPIED_BYTES {
            return Err(self.error("too many fields share their declaration"));
        }
        Ok(())
    }

    /// Creates the error for a next token that is not what was `expected`.
    pub(super) fn unexpected(&self, expected: &str) -> ParseError {
        if self.next.kind == IdlTokenKind::End {
            let message = format!("expected {expected}, but the file ends");
            return ParseError::new(self.previous_end, message);
        }
        let found = wording::cut(self.next.text);
        self.error(format!("expected {expected}, found `{found}`"))
    }

    fn error(&self, message: impl Into<String>) -> ParseError {
        ParseError::new(self.next.offset, message)
    }
}

/// Reading the text.
impl<'a> IdlTokens<'a> {
    /// Reads the token at the start of the remaining text, with the doc comment before it.
    fn read_token(&mut self) -> Result<IdlToken<'a>, ParseError> {
        let comment = self.skip_space()?;
        let offset = self.offset();

        let (kind, length) = match self.rest.chars().next() {
            None | Some(END_OF_FILE) => (IdlTokenKind::End, 0),
            Some('"') => match string_length(self.rest) {
                Some(length) => (IdlTokenKind::String, length),
                None => return Err(ParseError::new(offset, "the string is not closed")),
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

    /// Skips white space and comments, and returns the inside of the last doc comment among them.
    fn skip_space(&mut self) -> Result<Option<&'a str>, ParseError> {
        let mut doc_comment = None;
        loop {
            self.rest = self.rest.trim_ascii_start();

            if self.rest.starts_with("//") {
                self.rest = self.rest.trim_start_matches(|c| c != '\r' && c != '\n');
            } else if let Some(comment) = self.rest.strip_prefix("/*") {
                let Some((inside, rest)) = comment.split_once("*/") else {
                    return Err(ParseError::new(self.offset(), "the comment is not closed"));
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

/// Returns the length of the string at the start of a text, with its quotes. `None` if its line
/// ends first.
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
