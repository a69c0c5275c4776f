//! Parses option values in the Protobuf text format.
//!
//! The file parser stores option values as raw text, and this module parses them on demand.

use std::collections::VecDeque;

use super::lexer::{self, TokenKind};
use super::parser::Parser;
use crate::compiler::descriptor::options::OptionValue;

/// The maximum nesting depth of an option value.
pub const MAX_OPTION_DEPTH: usize = 100;

/// The maximum length of a name within an option, in bytes. Names are copied for each list item.
pub const MAX_NAME_LENGTH: usize = 200;

/// The maximum number of values in an option.
pub const MAX_OPTION_VALUES: usize = 100_000;

/// The part of an option statement after the name, such as `.get = "/v1/orders"`.
pub struct OptionAssignment {
    /// The path to the assigned subfield. Empty if the whole option is assigned.
    pub path: VecDeque<String>,
    /// The value, or the items of a list.
    pub values: Vec<OptionValue>,
}

impl OptionAssignment {
    pub fn whole(value: OptionValue) -> Self {
        Self {
            path: VecDeque::new(),
            values: vec![value],
        }
    }

    /// Parses an assignment, deducting its values from the `values_left` budget. Returns `None` if
    /// the text is malformed or exceeds a limit.
    ///
    /// ```text
    /// assignment = { "." field_name } "=" value
    /// ```
    pub fn parse(text: &[u8], values_left: &mut usize) -> Option<Self> {
        let mut parser = OptionValueParser {
            tokens: Parser::new(text),
            depth: 0,
            values_left,
        };

        let mut path = VecDeque::new();
        while parser.tokens.eat(b'.') {
            parser.enter_value()?;
            path.push_back(parser.parse_field_name()?);
        }
        parser.tokens.expect(b'=', "`=`")?;

        let mut values = Vec::new();
        parser.parse_value(&mut values)?;
        Some(Self { path, values })
    }

    /// Expands the path into nested messages, so that `.get = "/"` becomes `= {get: "/"}`.
    pub fn into_values(self) -> Vec<OptionValue> {
        let mut values = self.values;
        for name in self.path.into_iter().rev() {
            let fields = values.into_iter().map(|value| (name.clone(), value));
            values = vec![OptionValue::Message(fields.collect())];
        }
        values
    }
}

struct OptionValueParser<'a> {
    /// The file parser, reused to read names, strings and symbols. Its errors are discarded.
    tokens: Parser<'a>,
    /// The current nesting depth.
    depth: usize,
    /// The number of values that can still be parsed before reaching the limit.
    values_left: &'a mut usize,
}

impl OptionValueParser<'_> {
    /// Updates the depth and budget for a new value. Returns `None` if either limit is exceeded.
    fn enter_value(&mut self) -> Option<()> {
        *self.values_left = self.values_left.checked_sub(1)?;
        self.depth += 1;
        if self.depth > MAX_OPTION_DEPTH {
            return None;
        }
        Some(())
    }

    /// Parses a value, and adds it to `values`. A list adds each of its items.
    ///
    /// ```text
    /// value = "[" { value [ "," ] } "]"
    ///       | ( "{" | "<" ) { field [ "," | ";" ] } ( "}" | ">" )
    ///       | scalar
    /// ```
    fn parse_value(&mut self, values: &mut Vec<OptionValue>) -> Option<()> {
        self.enter_value()?;

        if self.tokens.eat(b'[') {
            while !self.tokens.eat(b']') {
                self.parse_value(values)?;
                self.tokens.eat(b',');
            }
        } else if self.eat_either(b'{', b'<') {
            let mut fields = Vec::new();
            while !self.eat_either(b'}', b'>') {
                self.parse_field(&mut fields)?;
                self.eat_either(b',', b';');
            }
            values.push(OptionValue::Message(fields));
        } else {
            values.push(self.parse_scalar()?);
        }

        self.depth -= 1;
        Some(())
    }

    /// Parses a name and its value, and adds them to `fields`. A list adds a field for each item.
    ///
    /// ```text
    /// field = field_name [ ":" | "=" ] value
    /// ```
    fn parse_field(&mut self, fields: &mut Vec<(String, OptionValue)>) -> Option<()> {
        let name = self.parse_field_name()?;
        self.eat_either(b':', b'=');

        let mut values = Vec::new();
        self.parse_value(&mut values)?;
        fields.extend(values.into_iter().map(|value| (name.clone(), value)));
        Some(())
    }

    /// Parses the name of a field or an extension. Returns `None` if it is too long.
    ///
    /// ```text
    /// field_name = name | "(" full_name ")" | "[" full_name { "/" full_name } "]"
    /// ```
    fn parse_field_name(&mut self) -> Option<String> {
        let name = if self.tokens.eat(b'(') {
            self.parse_extension_name(b')')?
        } else if self.tokens.eat(b'[') {
            self.parse_extension_name(b']')?
        } else {
            self.tokens.parse_name("a name")?.into_owned()
        };
        if name.len() > MAX_NAME_LENGTH {
            return None;
        }
        Some(name)
    }

    /// Parses the rest of `(.pb.java)` or `[pb.java]`, after the opening bracket. Both become
    /// `(pb.java)`.
    fn parse_extension_name(&mut self, closing_bracket: u8) -> Option<String> {
        let mut name = self.tokens.parse_full_name("a name")?.into_owned();
        // A `google.protobuf.Any` payload is keyed by its type URL.
        while self.tokens.eat(b'/') {
            name.push('/');
            name.push_str(&self.tokens.parse_full_name("a name")?);
        }
        self.tokens.expect(closing_bracket, "the end of the name")?;
        Some(format!("({})", name.trim_start_matches('.')))
    }

    /// Parses a string, number or word. Integers are normalized to decimal, so `-0x10` becomes
    /// `-16`.
    fn parse_scalar(&mut self) -> Option<OptionValue> {
        let sign = if self.tokens.eat(b'-') { "-" } else { "" };

        let token = self.tokens.token_bytes();
        let word = match self.tokens.token.kind {
            TokenKind::String if !sign.is_empty() => return None,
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

    /// Consumes the next token if it is either symbol. Returns `true` on a match.
    fn eat_either(&mut self, first: u8, second: u8) -> bool {
        self.tokens.eat(first) || self.tokens.eat(second)
    }
}
