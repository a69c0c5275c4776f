//! Parser state and shared primitives for names, numbers, strings and blocks.
//!
//! This is a recursive descent parser that builds descriptors directly, without a syntax tree. The
//! grammar itself lives in `statements`. Method names follow a convention:
//!
//! - `parse_…` parses a construct starting at the current token.
//! - `eat…` consumes a token if it matches, and `expect…` fails if it does not.
//! - `fail…` reports a syntax error and returns `None`, which aborts the parse. Recovering from a
//!   syntax error would be guesswork.
//! - `report_and_continue` reports a recoverable error, such as an invalid label, so that several
//!   can be shown at once.

use std::borrow::Cow;

use super::lexer::{self, Lexer, MAX_ERRORS, Token, TokenKind};
use super::span::{DeferredError, NO_HELP, Span, Spans, SyntaxError};
use super::tag;
use crate::compiler::descriptor::Visibility;
use crate::compiler::descriptor::decode::MAX_DECLARED;
use crate::compiler::descriptor::features::PROTO2;
use crate::model::position;
use crate::wording;

/// The marker that opens a git merge conflict.
pub(super) const CONFLICT_START: &[u8] = b"<<<<<<<";

const CONFLICT_MARKERS: [&[u8]; 3] = [CONFLICT_START, b"=======", b">>>>>>>"];

#[derive(Default)]
pub(super) struct Parser<'a> {
    pub(super) lexer: Lexer<'a>,
    /// The source, if it is valid UTF-8. Validating it once is faster than validating each name.
    utf8_text: Option<&'a str>,
    pub(super) mode: ParseMode,

    /// The current token, which has not been consumed yet.
    pub(super) token: Token,
    /// The span of the last consumed token.
    pub(super) previous_span: Span,

    /// The file's `google.protobuf.Edition` value.
    pub(super) edition: i32,
    /// Whether the file has a `syntax` or `edition` statement.
    pub(super) has_syntax: bool,
    /// Empty until the `package` statement is parsed.
    pub(super) package: Cow<'a, str>,
    /// The spans of all imports except `import option`.
    pub(super) import_spans: Vec<Span>,
    pub(super) option_import_spans: Vec<Span>,

    /// The descriptor path of the current element. See [`tag`] for the format.
    pub(super) path: Vec<i32>,
    /// The current message nesting depth.
    pub(super) depth: u32,
    /// The pending `export` or `local` modifier for the next message or enum.
    pub(super) next_visibility: Option<Visibility>,
    /// The number of declarations so far, limited by [`MAX_DECLARED`].
    pub(super) declared: usize,

    /// The spans recorded so far, or `None` if recording is disabled.
    pub(super) spans: Option<Spans>,
    /// Errors whose spans are resolved after parsing.
    pub(super) deferred_errors: Vec<DeferredError>,
}

/// Controls how messages are parsed.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum ParseMode {
    /// Parses messages the same way as `protoc`.
    #[default]
    Normal,
    /// Allows explicit map entry messages, for source generated from a descriptor.
    Generated,
    /// Skips message bodies, for [`super::Outline`].
    Outline,
}

/// A descriptor list that the parser appends to, such as a message's enums.
pub(super) struct DescriptorList<'list, T> {
    pub(super) items: &'list mut Vec<T>,
    /// The list's descriptor tag, used to build the path of each item.
    pub(super) tag: i32,
}

impl<'list, T> DescriptorList<'list, T> {
    pub(super) fn new(items: &'list mut Vec<T>, tag: i32) -> Self {
        Self { items, tag }
    }
}

/// Tokens.
impl<'a> Parser<'a> {
    pub(super) fn new(text: &'a [u8]) -> Self {
        let mut lexer = Lexer::new(text);
        Self {
            token: lexer.next_token(),
            utf8_text: str::from_utf8(lexer.text).ok(),
            lexer,
            edition: PROTO2,
            ..Self::default()
        }
    }

    /// Like [`Self::new`], but also records the span of each element.
    pub(super) fn recording_spans(text: &'a [u8]) -> Self {
        Self {
            spans: Some(Spans::default()),
            ..Self::new(text)
        }
    }

    pub(super) fn into_spans(self) -> Spans {
        self.spans.unwrap_or_default()
    }

    pub(super) fn advance(&mut self) {
        self.previous_span = self.token.span;
        self.token = self.lexer.next_token();
    }

    /// Consumes a keyword that the caller has already matched with [`Self::peek_word`].
    pub(super) fn skip_keyword(&mut self, keyword: &[u8]) {
        debug_assert_eq!(self.peek_word(), keyword);
        self.advance();
    }

    pub(super) fn token_bytes(&self) -> &'a [u8] {
        &self.lexer.text[self.token.span.range()]
    }

    /// Returns the current token if it is a word, or an empty slice otherwise.
    pub(super) fn peek_word(&self) -> &'a [u8] {
        if self.token.kind == TokenKind::Word {
            self.token_bytes()
        } else {
            b""
        }
    }

    /// Returns the text at `span`, replacing invalid UTF-8 with U+FFFD.
    pub(super) fn text(&self, span: Span) -> Cow<'a, str> {
        match self.utf8_text.and_then(|text| text.get(span.range())) {
            Some(text) => Cow::Borrowed(text),
            None => String::from_utf8_lossy(&self.lexer.text[span.range()]),
        }
    }

    /// Returns the span from `start` through the last consumed token.
    pub(super) fn span_from(&self, start: Span) -> Span {
        start.to(self.previous_span)
    }

    /// Consumes `symbol` if it is next. Returns `true` on a match.
    pub(super) fn eat(&mut self, symbol: u8) -> bool {
        let is_next = self.token.is(symbol);
        if is_next {
            self.advance();
        }
        is_next
    }

    /// Consumes `word` if it is next. Returns `true` on a match.
    pub(super) fn eat_word(&mut self, word: &[u8]) -> bool {
        let is_next = self.peek_word() == word;
        if is_next {
            self.advance();
        }
        is_next
    }

    /// Consumes `symbol` or fails.
    ///
    /// Throughout the parser, `expected` completes the error message "expected …, found …".
    pub(super) fn expect(&mut self, symbol: u8, expected: &str) -> Option<()> {
        if self.eat(symbol) {
            Some(())
        } else {
            self.fail_expected(expected)
        }
    }

    pub(super) fn expect_semicolon(&mut self) -> Option<()> {
        if self.eat(b';') {
            Some(())
        } else {
            self.fail_missing_semicolon()
        }
    }
}

/// Names, values, lists and blocks.
impl<'a> Parser<'a> {
    /// Parses an unqualified name, such as `Order`.
    pub(super) fn parse_name(&mut self, expected: &str) -> Option<Cow<'a, str>> {
        if self.token.kind != TokenKind::Word {
            return self.fail_expected(expected);
        }
        let name = self.text(self.token.span);
        self.advance();
        Some(name)
    }

    /// Parses a possibly qualified name, such as `Order` or `.shop.Order`.
    ///
    /// ```text
    /// full_name = [ "." ] name { "." name }
    /// ```
    pub(super) fn parse_full_name(&mut self, mut expected: &str) -> Option<Cow<'a, str>> {
        let start = self.token.span;
        // `joined` is only used if the name contains whitespace or comments, as in `shop . Order`.
        let mut joined = String::new();

        if self.token.is(b'.') {
            self.add_token_to_name(start, &mut joined);
        }
        loop {
            if self.token.kind != TokenKind::Word {
                return self.fail_expected(expected);
            }
            self.add_token_to_name(start, &mut joined);

            if !self.token.is(b'.') {
                break;
            }
            self.add_token_to_name(start, &mut joined);
            expected = "a name after the dot";
        }

        if joined.is_empty() {
            Some(self.text(self.span_from(start)))
        } else {
            Some(Cow::Owned(joined))
        }
    }

    /// Consumes the next word or dot of the name beginning at `start`.
    ///
    /// While the tokens are contiguous, the name can be borrowed from the source and `joined` stays
    /// empty. After the first gap, the name is accumulated in `joined`.
    fn add_token_to_name(&mut self, start: Span, joined: &mut String) {
        let is_first = self.token.span == start;
        let follows_gap = !is_first && self.token.span.start != self.previous_span.end;

        if joined.is_empty() && follows_gap {
            joined.push_str(&self.text(self.span_from(start)));
        }
        if !joined.is_empty() {
            joined.push_str(&String::from_utf8_lossy(self.token_bytes()));
        }
        self.advance();
    }

    /// Parses a string, concatenating adjacent literals such as `"shop/" "order.proto"`.
    pub(super) fn parse_bytes(&mut self, expected: &str) -> Option<Cow<'a, [u8]>> {
        if self.token.kind != TokenKind::String {
            return self.fail_expected(expected);
        }
        let mut value = lexer::string_value(self.token_bytes());
        self.advance();

        while self.token.kind == TokenKind::String {
            let continuation = lexer::string_value(self.token_bytes());
            value.to_mut().extend_from_slice(&continuation);
            self.advance();
        }
        Some(value)
    }

    /// Like [`Self::parse_bytes`], but returns text. Invalid UTF-8 becomes U+FFFD, as in
    /// descriptors.
    pub(super) fn parse_string(&mut self, expected: &str) -> Option<Cow<'a, str>> {
        let text = match self.parse_bytes(expected)? {
            Cow::Borrowed(bytes) => String::from_utf8_lossy(bytes),
            Cow::Owned(bytes) => Cow::Owned(String::from_utf8_lossy(&bytes).into_owned()),
        };
        Some(text)
    }

    /// Parses a 32-bit integer, such as `7`, `-1` or `0x1F`.
    pub(super) fn parse_integer(&mut self, expected: &str) -> Option<i32> {
        let sign = if self.eat(b'-') { -1 } else { 1 };
        if self.token.kind != TokenKind::Integer {
            return self.fail_expected(expected);
        }

        let value = lexer::integer_value(self.token_bytes())
            .and_then(|magnitude| i64::try_from(magnitude).ok())
            .and_then(|magnitude| i32::try_from(sign * magnitude).ok());
        self.advance();

        if value.is_none() {
            let message = "the number does not fit in 32 bits";
            return self.fail(self.previous_span, message, "choose a smaller number");
        }
        value
    }

    pub(super) fn parse_boolean(&mut self) -> Option<bool> {
        if self.eat_word(b"true") {
            Some(true)
        } else if self.eat_word(b"false") {
            Some(false)
        } else {
            self.fail_expected("`true` or `false`")
        }
    }

    /// Parses one or more comma-separated items.
    ///
    /// ```text
    /// list = item { "," item }
    /// ```
    pub(super) fn parse_list(
        &mut self,
        mut parse_item: impl FnMut(&mut Self) -> Option<()>,
    ) -> Option<()> {
        parse_item(self)?;
        while self.eat(b',') {
            parse_item(self)?;
        }
        Some(())
    }

    /// Parses any number of statements between braces.
    ///
    /// ```text
    /// block = "{" { statement } "}"
    /// ```
    pub(super) fn parse_block(
        &mut self,
        mut parse_statement: impl FnMut(&mut Self) -> Option<()>,
    ) -> Option<()> {
        let opening_brace = self.token.span;
        self.expect(b'{', "`{`")?;

        while !self.eat(b'}') {
            if self.token.kind == TokenKind::End {
                return self.fail_unclosed(opening_brace);
            }
            parse_statement(self)?;
        }
        Some(())
    }

    /// Skips `{ … }` without tokenizing it. The current token must be the opening brace.
    pub(super) fn skip_block(&mut self) {
        let mut depth = 1usize;
        while depth > 0 && self.token.kind != TokenKind::End {
            self.token = self.lexer.next_brace();
            if self.token.is(b'{') {
                depth += 1;
            } else {
                depth -= 1;
            }
        }
        self.advance();
    }
}

/// Path and span tracking.
impl<'a> Parser<'a> {
    /// Parses a keyword and name, such as `message Order`, enters the new element and returns its
    /// name.
    ///
    /// `list_tag` and `index` locate the element within its parent.
    pub(super) fn begin_declaration(
        &mut self,
        expected_name: &str,
        list_tag: i32,
        index: usize,
    ) -> Option<Cow<'a, str>> {
        // The caller has already seen the keyword.
        self.advance();
        let name = self.parse_name(expected_name)?;

        self.enter_element(list_tag, index);
        self.record_span(&[tag::NAME], self.previous_span);
        Some(name)
    }

    /// Ends the declaration that began at `start`: records its span, counts it, and returns to its
    /// parent.
    pub(super) fn end_declaration(&mut self, start: Span) {
        self.record_element_span(self.span_from(start));
        self.leave_element();
        self.count_declarations(1);
    }

    /// Descends into the child at `index` in the list `list_tag`.
    pub(super) fn enter_element(&mut self, list_tag: i32, index: usize) {
        self.path.extend([list_tag, descriptor_index(index)]);
    }

    /// Returns to the parent element.
    pub(super) fn leave_element(&mut self) {
        self.path.truncate(self.parent_path_length());
    }

    /// Returns the path length excluding the current element's tag and index.
    pub(super) fn parent_path_length(&self) -> usize {
        self.path.len().saturating_sub(2)
    }

    /// Records the span of the current element, if recording is enabled.
    pub(super) fn record_element_span(&mut self, span: Span) {
        self.record_span(&[], span);
    }

    /// Records the span of `part`, if recording is enabled. `part` is a path relative to the
    /// current element, such as `[tag::NAME]`.
    pub(super) fn record_span(&mut self, part: &[i32], span: Span) {
        if let Some(spans) = &mut self.spans {
            spans.insert(&self.path, part, span);
        }
    }

    /// Increases the declaration count, and skips the remaining input if it exceeds the limit.
    pub(super) fn count_declarations(&mut self, count: usize) {
        self.declared = self.declared.saturating_add(count);
        if self.declared > MAX_DECLARED {
            self.lexer.close();
        }
    }
}

/// Errors.
impl Parser<'_> {
    /// Reports a recoverable error.
    ///
    /// If `span` points at a merge conflict marker or a template's `{{`, reports that root cause
    /// instead.
    #[cold]
    pub(super) fn report_and_continue(
        &mut self,
        span: Span,
        message: impl Into<String>,
        help: &str,
    ) {
        let errors = &self.lexer.errors;
        // Report at most one error per token, including lexer errors.
        let is_duplicate = errors.last().is_some_and(|error| error.span == span);
        if is_duplicate || self.lexer.is_closed || errors.len() >= MAX_ERRORS {
            return;
        }

        let text = &self.lexer.text[span.start as usize..];
        let is_conflict = CONFLICT_MARKERS
            .iter()
            .any(|marker| text.starts_with(marker));
        let error = if is_conflict {
            let help = "keep one of the two sides and delete the marker lines";
            SyntaxError::new(span, "unresolved merge conflict", help)
        } else if text.starts_with(b"{{") {
            let help = "if this file is a template, skip it with `--exclude ./PATH`";
            SyntaxError::new(span, "unexpected `{{`", help)
        } else {
            SyntaxError::new(span, message, help)
        };
        self.lexer.errors.push(error);
    }

    /// Reports a fatal error and returns `None`.
    pub(super) fn fail<T>(
        &mut self,
        span: Span,
        message: impl Into<String>,
        help: &str,
    ) -> Option<T> {
        self.report_and_continue(span, message, help);
        None
    }

    /// Fails with "expected …, found …" at the current token.
    #[cold]
    pub(super) fn fail_expected<T>(&mut self, expected: &str) -> Option<T> {
        let message = format!("expected {expected}, found {}", self.describe_token());
        self.fail(self.token.span, message, NO_HELP)
    }

    /// Fails because the file ends inside a block.
    pub(super) fn fail_unclosed<T>(&mut self, opening_brace: Span) -> Option<T> {
        let line = position(self.lexer.text, opening_brace.start).line;
        let message = "expected `}`, found the end of the file";
        let help = format!("close the `{{` on line {line}");
        self.fail(self.token.span, message, &help)
    }

    /// Fails on a missing semicolon. Only suggests adding one at the end of a line.
    #[cold]
    fn fail_missing_semicolon(&mut self) -> Option<()> {
        let gap = self.previous_span.end as usize..self.token.span.start as usize;
        let is_end_of_line = self.lexer.text[gap].contains(&b'\n');
        if !is_end_of_line {
            return self.fail_expected("`;`");
        }

        let message = format!("expected `;`, found {}", self.describe_token());
        let previous_token = self.text(self.previous_span);
        let help = format!("add `;` after `{}`", wording::cut(&previous_token));
        self.fail(self.token.span, message, &help)
    }

    /// Describes the current token for an error message.
    fn describe_token(&self) -> String {
        match self.token.kind {
            TokenKind::End => "the end of the file".to_owned(),
            TokenKind::String => "a string".to_owned(),
            _ => {
                let text = String::from_utf8_lossy(self.token_bytes());
                format!("`{}`", wording::cut(&text))
            }
        }
    }
}

/// Converts an index to the `i32` used in descriptors and descriptor paths.
pub(super) fn descriptor_index(index: usize) -> i32 {
    i32::try_from(index).unwrap_or(i32::MAX)
}
