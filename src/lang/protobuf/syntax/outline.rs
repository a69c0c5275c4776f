//! Finds positions in large sources.
//!
//! A report needs only a few positions. Parsing only the messages that contain them is much faster
//! than parsing all messages.

use std::sync::OnceLock;

use super::parser::{DescriptorList, ParseMode, Parser};
use super::span::{Span, Spans};
use super::tag;

/// The spans of a source without errors. Those inside a top-level message are found when the first
/// of them is asked for.
#[derive(Debug)]
pub struct Outline {
    /// The spans of everything but the contents of top-level messages.
    outside_messages: Spans,
    /// The spans in each top-level message, as if the file consisted of only that message.
    inside_messages: Vec<OnceLock<Spans>>,
    /// The number of the file's `google.protobuf.Edition`.
    edition: i32,
}

impl Outline {
    /// Finds the top-level messages in a source.
    pub fn new(text: &[u8]) -> Self {
        let mut parser = Parser::recording_spans(text);
        parser.mode = ParseMode::Outline;
        let message_count = parser.parse_file("").file.messages.len();

        Self {
            edition: parser.edition,
            outside_messages: parser.into_spans(),
            inside_messages: vec![OnceLock::new(); message_count],
        }
    }

    /// Returns the span of a path, or of the innermost element around it that has one. The text
    /// must be the one that was passed to [`Self::new`].
    pub fn nearest(&self, text: &[u8], path: &[i32]) -> Option<Span> {
        self.nearest_inside_message(text, path)
            .or_else(|| self.outside_messages.nearest(path))
    }

    /// Like [`Self::nearest`], for a path into a message whose contents were skipped. `None` for
    /// all other paths.
    fn nearest_inside_message(&self, text: &[u8], path: &[i32]) -> Option<Span> {
        let &[tag::file::MESSAGES, index, ref inner_path @ ..] = path else {
            return None;
        };
        let message_span = self.outside_messages.get(&[tag::file::MESSAGES, index])?;
        let message_text = &text[message_span.range()];
        // A group in a top-level `extend` also declares a top-level message, but its contents were
        // not skipped.
        if !message_text.starts_with(b"message") {
            return None;
        }

        let index = usize::try_from(index).ok()?;
        let cache = self.inside_messages.get(index)?;
        let spans = cache.get_or_init(|| self.spans_of_message(message_text));

        // The message was parsed on its own. So in `spans`, it has the index 0, and offsets count
        // from its start.
        let relative_path = [&[tag::file::MESSAGES, 0], inner_path].concat();
        let relative_span = spans.nearest(&relative_path)?;
        Some(Span {
            start: message_span.start + relative_span.start,
            end: message_span.start + relative_span.end,
        })
    }

    /// Parses the text of one top-level message, and returns its spans.
    fn spans_of_message(&self, message_text: &[u8]) -> Spans {
        let mut parser = Parser::recording_spans(message_text);
        parser.edition = self.edition;
        parser.has_syntax = true;

        let mut messages = Vec::new();
        parser.parse_message(&mut DescriptorList::new(&mut messages, tag::file::MESSAGES));
        parser.into_spans()
    }
}
