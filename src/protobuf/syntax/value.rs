//! The values of options, in text format. The parser of files only skips them, so they are read when they are needed.

use super::lexer::{self, TokenKind};
use super::parser::Parser;
use crate::protobuf::descriptor::options::OptionValue;

/// How deep values may nest.
const MAX_DEPTH: u32 = 100;

/// How long a name may be. Each item of a list has a copy.
const MAX_NAME: usize = 200;

/// How many values an option may contain.
const MAX_VALUES: usize = 100_000;

type Fields = Vec<(String, OptionValue)>;

/// Reads what follows the name of an option, such as `.get = "/v1/orders"`. `None` if it is malformed.
pub fn option_value(name: &str, text: &[u8]) -> Option<Fields> {
    let (mut parser, mut fields) = (Parser::new(text, None), Vec::new());
    parser.value(name, &mut fields)?;
    Some(fields)
}

impl Parser<'_> {
    /// Reads a name and its value.
    fn named_value(&mut self, fields: &mut Fields) -> Option<()> {
        let close = if self.take(b'(') {
            b')'
        } else if self.take(b'[') {
            b']'
        } else {
            let name = self.name("a name")?;
            return self.value(&name, fields);
        };
        let name = format!("({})", self.full_name("a name")?.0.trim_start_matches('.'));
        self.symbol(close, "the end of the name")?;
        self.value(&name, fields)
    }

    /// Reads a value or a list of values, or the rest of a name with dots.
    fn value(&mut self, name: &str, fields: &mut Fields) -> Option<()> {
        (self.depth, self.declared) = (self.depth + 1, self.declared + 1);
        if self.depth > MAX_DEPTH || self.declared > MAX_VALUES || name.len() > MAX_NAME {
            return None;
        }
        let mut inner = Vec::new();
        if self.take(b'.') {
            self.named_value(&mut inner)?;
            fields.push((name.to_owned(), OptionValue::Message(inner)));
        } else if self.take(b'=') || self.take(b':') {
            self.value(name, fields)?;
        } else if self.take(b'[') {
            while !self.take(b']') {
                self.value(name, fields)?;
                self.take(b',');
            }
        } else if self.take(b'{') || self.take(b'<') {
            while !self.take(b'}') && !self.take(b'>') {
                self.named_value(&mut inner)?;
                _ = self.take(b',') || self.take(b';');
            }
            fields.push((name.to_owned(), OptionValue::Message(inner)));
        } else {
            fields.push((name.to_owned(), self.scalar()?));
        }
        self.depth -= 1;
        Some(())
    }

    fn scalar(&mut self) -> Option<OptionValue> {
        let sign = if self.take(b'-') { "-" } else { "" };
        let word = match (self.token.kind, lexer::integer(self.bytes())) {
            (TokenKind::Text, _) => {
                return Some(OptionValue::Text(self.string("")?.0.into_owned()));
            }
            (TokenKind::Integer, Some(number)) => number.to_string(),
            (TokenKind::Symbol(_) | TokenKind::End, _) => return self.expected("a value"),
            _ => String::from_utf8_lossy(self.bytes()).into_owned(),
        };
        self.next();
        Some(OptionValue::Word(format!("{sign}{word}")))
    }
}
