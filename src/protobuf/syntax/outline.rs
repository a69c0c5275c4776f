//! Finds positions in large sources. Parsing only the messages that are asked for is much faster than parsing all of them.

use std::sync::OnceLock;

use super::parser::Parser;
use super::span::{Span, Spans};
use crate::protobuf::descriptor::features::{PROTO2, PROTO3};

/// The spans of a source without errors.
#[derive(Debug)]
pub struct Outline {
    /// The spans of everything but the contents of top-level messages.
    outside: Spans,
    /// The spans in each top-level message, as if the file had no other.
    messages: Vec<OnceLock<Spans>>,
    edition: i32,
}

impl Outline {
    /// Finds the top-level messages in a source.
    pub fn new(text: &[u8]) -> Self {
        let parser = Parser {
            skips_messages: true,
            ..Parser::new(text, Some(Spans::default()))
        };
        let (parsed, spans) = parser.file("");
        let is_proto3 = parsed.file.syntax == "proto3";
        Self {
            outside: spans.unwrap_or_default(),
            messages: parsed
                .file
                .messages
                .iter()
                .map(|_| OnceLock::new())
                .collect(),
            edition: parsed
                .file
                .edition
                .unwrap_or(if is_proto3 { PROTO3 } else { PROTO2 }),
        }
    }

    /// The span of a path, or of the innermost element around it that has one. The text must be the one that was passed to
    /// [`Self::new`].
    pub fn nearest(&self, text: &[u8], path: &[i32]) -> Option<Span> {
        self.inside_message(text, path)
            .or_else(|| self.outside.nearest(path))
    }

    fn inside_message(&self, text: &[u8], path: &[i32]) -> Option<Span> {
        let [4, message, inside @ ..] = path else {
            return None;
        };
        let whole = self.outside.get(&path[..2])?;
        let text = &text[whole.range()];
        // The other top-level messages are those of groups.
        if !text.starts_with(b"message") {
            return None;
        }
        let spans = self.messages.get(usize::try_from(*message).ok()?)?;
        let spans = spans.get_or_init(|| {
            let mut parser = Parser::new(text, Some(Spans::default()));
            (parser.edition, parser.has_syntax) = (self.edition, true);
            parser.message(&mut Vec::new(), 4);
            parser.spans.unwrap_or_default()
        });
        let Span { start, end } = spans.nearest(&[&[4, 0], inside].concat())?;
        Some(Span {
            start: whole.start + start,
            end: whole.start + end,
        })
    }
}
