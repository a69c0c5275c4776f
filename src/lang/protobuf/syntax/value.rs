//! The values of options, in Protobuf's text format.
//!
//! The parser of files only skips them and keeps their text. They are read here, when they are
//! needed.

use std::collections::VecDeque;

use super::lexer::{self, TokenKind};
use super::parser::Parser;
use crate::lang::protobuf::descriptor::options::OptionValue;

/// How deep the value of an option may nest.
pub const MAX_OPTION_DEPTH: usize = 100;

/// How long a name in an option may be, in bytes. Each item of a list has a copy.
pub const MAX_NAME_LENGTH: usize = 200;

/// How many values an option may contain.
pub const MAX_OPTION_VALUES: usize = 100_000;

/// What follows the name of an option in one statement, such as `.get = "/v1/orders"`.
pub struct OptionAssignment {
    /// The fields that lead from the option to the one that is set. Empty if it is set as a whole.
    pub path: VecDeque<String>,
    /// The value, or the items of a list.
    pub values: Vec<OptionValue>,
}

impl OptionAssignment {
    /// Makes an assignment that sets an option or field as a whole.
    pub fn whole(value: OptionValue) -> Self {
        Self {
            path: VecDeque::new(),
            values: vec![value],
        }
    }

    /// Parses an assignment, and takes the number of its values from `values_left`. Returns `None`
    /// if the text is malformed or exceeds a limit.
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

    /// Returns what is assigned to the option as a whole: `.get = "/"` is short for `= {get: "/"}`.
    pub fn into_values(self) -> Vec<OptionValue> {
        let mut values = self.values;
        for name in self.path.into_iter().rev() {
            let fields = values.into_iter().map(|value| (name.clone(), value));
            values = vec![OptionValue::Message(fields.collect())];
        }
        values
    }
}

/// Reads the value of one option.
struct OptionValueParser<'a> {
    /// Reads names, strings and symbols. Its error messages are never shown.
    tokens: Parser<'a>,
    /// How many values are around the current token.
    depth: usize,
    /// How many more values there may be.
    values_left: &'a mut usize,
}

impl OptionValueParser<'_> {
    /// Counts a value that starts here. Returns `None` if it exceeds a limit.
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
        // The content of a `google.protobuf.Any` is named by a URL.
        while self.tokens.eat(b'/') {
            name.push('/');
            name.push_str(&self.tokens.parse_full_name("a name")?);
        }
        self.tokens.expect(closing_bracket, "the end of the name")?;
        Some(format!("({})", name.trim_start_matches('.')))
    }

    /// Parses a string, number or word. Integers become decimal: `-0x10` is the word `-16`.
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

    /// Reads one of two symbols if it comes next, and returns whether it did.
    fn eat_either(&mut self, first: u8, second: u8) -> bool {
        self.tokens.eat(first) || self.tokens.eat(second)
    }
}
