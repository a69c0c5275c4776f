//! Lazy span lookup for large files.
//!
//! A report needs only a few spans, so it is much faster to parse just the messages that contain
//! them.

use std::sync::OnceLock;

use super::parser::{DescriptorList, ParseMode, Parser};
use super::span::{Span, Spans};
use super::tag;

/// The spans of a valid file. Spans inside each top-level message are computed on first use.
#[derive(Debug)]
pub struct Outline {
    /// The spans of everything but the contents of top-level messages.
    outside_messages: Spans,
    /// The spans in each top-level message, as if the file consisted of only that message.
    inside_messages: Vec<OnceLock<Spans>>,
    /// The file's `google.protobuf.Edition` value.
    edition: i32,
}

impl Outline {
    /// Parses `text`, skipping the bodies of top-level messages.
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

    /// Returns the span of `path`, falling back to its closest ancestor with a span. `text` must be
    /// the same text that was passed to [`Self::new`].
    pub fn nearest(&self, text: &[u8], path: &[i32]) -> Option<Span> {
        self.nearest_inside_message(text, path)
            .or_else(|| self.outside_messages.nearest(path))
    }

    /// Like [`Self::nearest`], but returns `None` unless `path` points into a skipped message body.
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

        // The message was parsed in isolation, so it has index 0 in `spans` and offsets are
        // relative to its start.
        let relative_path = [&[tag::file::MESSAGES, 0], inner_path].concat();
        let relative_span = spans.nearest(&relative_path)?;
        Some(Span {
            start: message_span.start + relative_span.start,
            end: message_span.start + relative_span.end,
        })
    }

    fn spans_of_message(&self, message_text: &[u8]) -> Spans {
        let mut parser = Parser::recording_spans(message_text);
        parser.edition = self.edition;
        parser.has_syntax = true;

        let mut messages = Vec::new();
        parser.parse_message(&mut DescriptorList::new(&mut messages, tag::file::MESSAGES));
        parser.into_spans()
    }
}
