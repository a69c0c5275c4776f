//! The values of options, in Protobuf's text format.
//!
//! The parser of files only skips them and keeps their text. They are read here, when they are
//! needed.

use super::lexer::{self, TokenKind};
use super::parser::Parser;
use crate::protobuf::descriptor::options::OptionValue;

/// How deep values may nest.
const MAX_DEPTH: u32 = 100;

/// How long a name may be, in bytes. Each item of a list has a copy.
const MAX_NAME_LENGTH: usize = 200;

/// How many values an option may contain.
const MAX_VALUES: usize = 100_000;

/// Parses the `text` that follows the name of an option, such as `.get = "/v1/orders"`.
///
/// Returns `name` with the value, or with each item if the value is a list. Returns `None` if the
/// text is malformed or exceeds a limit.
pub fn option_value(name: &str, text: &[u8]) -> Option<Vec<(String, OptionValue)>> {
    let mut parser = OptionValueParser {
        tokens: Parser::new(text),
        depth: 0,
        value_count: 0,
    };
    let mut fields = Vec::new();
    parser.parse_value(name, &mut fields)?;
    Some(fields)
}

/// Reads the value of one option.
struct OptionValueParser<'a> {
    /// Reads names, strings and symbols. Its error messages are never shown.
    tokens: Parser<'a>,
    /// How many calls of [`Self::parse_value`] are in progress.
    depth: u32,
    /// How many calls of [`Self::parse_value`] there were.
    value_count: usize,
}

impl OptionValueParser<'_> {
    /// Parses what follows a name, and adds it to `fields` under that name. A list adds one field
    /// for each item.
    ///
    /// ```text
    /// value = "." field
    ///       | ( "=" | ":" ) value
    ///       | "[" { value [ "," ] } "]"
    ///       | ( "{" | "<" ) { field [ "," | ";" ] } ( "}" | ">" )
    ///       | scalar
    /// ```
    fn parse_value(&mut self, name: &str, fields: &mut Vec<(String, OptionValue)>) -> Option<()> {
        self.depth += 1;
        self.value_count += 1;
        if self.depth > MAX_DEPTH || self.value_count > MAX_VALUES || name.len() > MAX_NAME_LENGTH {
            return None;
        }

        if self.tokens.eat(b'.') {
            // `http.get = "/"` is short for `http = { get: "/" }`.
            let mut inner_fields = Vec::new();
            self.parse_field(&mut inner_fields)?;
            fields.push((name.to_owned(), OptionValue::Message(inner_fields)));
        } else if self.eat_either(b'=', b':') {
            self.parse_value(name, fields)?;
        } else if self.tokens.eat(b'[') {
            while !self.tokens.eat(b']') {
                self.parse_value(name, fields)?;
                self.tokens.eat(b',');
            }
        } else if self.eat_either(b'{', b'<') {
            let mut inner_fields = Vec::new();
            while !self.eat_either(b'}', b'>') {
                self.parse_field(&mut inner_fields)?;
                self.eat_either(b',', b';');
            }
            fields.push((name.to_owned(), OptionValue::Message(inner_fields)));
        } else {
            fields.push((name.to_owned(), self.parse_scalar()?));
        }

        self.depth -= 1;
        Some(())
    }

    /// Parses a name and its value, and adds them to `fields`.
    ///
    /// ```text
    /// field = ( name | "(" full_name ")" | "[" full_name "]" ) value
    /// ```
    fn parse_field(&mut self, fields: &mut Vec<(String, OptionValue)>) -> Option<()> {
        let name = if self.tokens.eat(b'(') {
            self.parse_extension_name(b')')?.into()
        } else if self.tokens.eat(b'[') {
            self.parse_extension_name(b']')?.into()
        } else {
            self.tokens.parse_name("a name")?
        };
        self.parse_value(&name, fields)
    }

    /// Parses the rest of `(.pb.java)` or `[pb.java]`, after the opening bracket. Both become
    /// `(pb.java)`.
    fn parse_extension_name(&mut self, closing_bracket: u8) -> Option<String> {
        let name = self.tokens.parse_full_name("a name")?;
        self.tokens.expect(closing_bracket, "the end of the name")?;
        Some(format!("({})", name.trim_start_matches('.')))
    }

    /// Parses a string, number or word. Integers become decimal: `-0x10` is the word `-16`.
    fn parse_scalar(&mut self) -> Option<OptionValue> {
        let sign = if self.tokens.eat(b'-') { "-" } else { "" };

        let token = self.tokens.token_bytes();
        let word = match self.tokens.token.kind {
            TokenKind::String => {
                let bytes = self.tokens.parse_bytes("a string")?;
                return Some(OptionValue::Text(bytes.into_owned()));
            }
            TokenKind::Integer => match lexer::integer_value(token) {
                Some(number) => number.to_string().into(),
                None => String::from_utf8_lossy(token),
            },
            TokenKind::Float | TokenKind::Word => String::from_utf8_lossy(token),
            TokenKind::Symbol(_) | TokenKind::End => return None,
        };
        self.tokens.advance();

        Some(OptionValue::Word(format!("{sign}{word}")))
    }

    /// Reads one of two symbols if it comes next, and returns whether it did.
    fn eat_either(&mut self, first: u8, second: u8) -> bool {
        self.tokens.eat(first) || self.tokens.eat(second)
    }
}
