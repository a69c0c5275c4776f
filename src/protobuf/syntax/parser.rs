//! The parser's state, and the parts that all statements share: names, numbers, strings and blocks.
//!
//! Functions return `None` after a syntax error, which ends the file: what follows it could only be guessed. Other mistakes, such
//! as a wrong label, are reported together.

use std::borrow::Cow;

use super::lexer::{self, Lexer, MAX_ERRORS, Token, TokenKind};
use super::span::{Diagnostic, Span, Spans};
use crate::model::position;
use crate::protobuf::descriptor::decode::MAX_DECLARED;
use crate::protobuf::descriptor::features::PROTO2;
use crate::wording;

/// How the lines start that git writes around a merge conflict.
const MARKERS: [&[u8]; 3] = [b"<<<<<<<", b"=======", b">>>>>>>"];

/// Reads one source.
#[derive(Default)]
pub(super) struct Parser<'a> {
    pub(super) lexer: Lexer<'a>,
    /// The source, if it is valid UTF-8. Checking that once is faster than checking each name.
    pub(super) utf8: Option<&'a str>,
    /// The next token.
    pub(super) token: Token,
    /// The span of the previous token.
    pub(super) last: Span,
    /// The number of the `google.protobuf.Edition`.
    pub(super) edition: i32,
    /// Whether the file says which syntax or edition it has.
    pub(super) has_syntax: bool,
    /// The package, once it has been read.
    pub(super) package: Cow<'a, str>,
    /// The current element, as `google.protobuf.SourceCodeInfo` identifies it.
    pub(super) path: Vec<i32>,
    /// Only recorded for positions.
    pub(super) spans: Option<Spans>,
    /// Whether the contents of messages are skipped, for [`super::Outline`].
    pub(super) skips_messages: bool,
    /// Whether entries of maps may be declared like other messages.
    pub(super) allows_entries: bool,
    /// How many messages contain the current element.
    pub(super) depth: u32,
    /// Whether the next message or enum is `local`.
    pub(super) is_local: bool,
    /// How many elements were declared.
    pub(super) declared: usize,
    /// Errors whose spans are looked up at the end, with the paths of the two elements that cause them.
    pub(super) errors_by_path: Vec<([Vec<i32>; 2], Diagnostic)>,
    /// The positions of ordinary imports, and of those with `import option`.
    pub(super) imports: [Vec<Span>; 2],
}

impl<'a> Parser<'a> {
    pub(super) fn new(text: &'a [u8], spans: Option<Spans>) -> Self {
        let mut lexer = Lexer::new(text);
        let (token, utf8) = (lexer.next(), str::from_utf8(lexer.text).ok());
        Self {
            lexer,
            utf8,
            token,
            edition: PROTO2,
            spans,
            ..Self::default()
        }
    }

    /// Advances to the next token.
    pub(super) fn next(&mut self) {
        self.last = self.token.span;
        self.token = self.lexer.next();
    }

    /// The text of the current token.
    pub(super) fn bytes(&self) -> &'a [u8] {
        &self.lexer.text[self.token.span.range()]
    }

    pub(super) fn text(&self, span: Span) -> Cow<'a, str> {
        let text = self.utf8.and_then(|text| text.get(span.range()));
        text.map_or_else(
            || String::from_utf8_lossy(&self.lexer.text[span.range()]),
            Cow::Borrowed,
        )
    }

    /// The text of the current token if it is a word, or else an empty text.
    pub(super) fn word(&self) -> &'a [u8] {
        if self.token.kind == TokenKind::Word {
            self.bytes()
        } else {
            b""
        }
    }

    /// Reads a symbol if it comes next, and says whether it did.
    pub(super) fn take(&mut self, symbol: u8) -> bool {
        self.token.is(symbol).then(|| self.next()).is_some()
    }

    /// Reads a symbol. `expected` describes what may come next.
    pub(super) fn symbol(&mut self, symbol: u8, expected: &str) -> Option<()> {
        if self.take(symbol) {
            Some(())
        } else {
            self.expected(expected)
        }
    }

    /// Reads the semicolon that ends a statement.
    pub(super) fn semicolon(&mut self) -> Option<()> {
        if self.take(b';') {
            return Some(());
        }
        let help = format!("add `;` after `{}`", wording::cut(&self.text(self.last)));
        let help = if self.starts_line() { &help } else { "" };
        self.error(
            self.token.span,
            format!("expected `;`, found {}", self.found()),
            help,
        )
    }

    /// Whether the current token is on another line than the previous one.
    pub(super) fn starts_line(&self) -> bool {
        self.lexer.text[self.last.end as usize..self.token.span.start as usize].contains(&b'\n')
    }

    /// Reads a word if it comes next, and says whether it did.
    pub(super) fn take_word(&mut self, word: &[u8]) -> bool {
        (self.word() == word).then(|| self.next()).is_some()
    }

    /// Reads a word.
    pub(super) fn name(&mut self, expected: &str) -> Option<Cow<'a, str>> {
        if self.token.kind != TokenKind::Word {
            return self.expected(expected);
        }
        let name = self.text(self.token.span);
        self.next();
        Some(name)
    }

    /// Reads a name such as `Order` or `.shop.Order`.
    pub(super) fn full_name(&mut self, mut expected: &str) -> Option<(Cow<'a, str>, Span)> {
        let (start, mut copy) = (self.token.span, String::new());
        if self.token.is(b'.') {
            self.add_to_name(start, &mut copy);
        }
        loop {
            if self.token.kind != TokenKind::Word {
                return self.expected(expected);
            }
            self.add_to_name(start, &mut copy);
            if !self.token.is(b'.') {
                let span = start.to(self.last);
                return Some((
                    if copy.is_empty() {
                        self.text(span)
                    } else {
                        Cow::Owned(copy)
                    },
                    span,
                ));
            }
            self.add_to_name(start, &mut copy);
            expected = "a name after the dot";
        }
    }

    /// Reads a part of a name. Only a name with spaces or comments between its parts has to be copied.
    fn add_to_name(&mut self, start: Span, copy: &mut String) {
        let is_adjacent = self.token.span == start || self.token.span.start == self.last.end;
        if copy.is_empty() && !is_adjacent {
            copy.push_str(&self.text(start.to(self.last)));
        }
        if !copy.is_empty() {
            copy.push_str(&String::from_utf8_lossy(self.bytes()));
        }
        self.next();
    }

    /// Reads adjacent strings as one.
    pub(super) fn string(&mut self, expected: &str) -> Option<(Cow<'a, [u8]>, Span)> {
        if self.token.kind != TokenKind::Text {
            return self.expected(expected);
        }
        let start = self.token.span;
        let mut value = lexer::string(self.bytes());
        self.next();
        while self.token.kind == TokenKind::Text {
            value
                .to_mut()
                .extend_from_slice(&lexer::string(self.bytes()));
            self.next();
        }
        Some((value, start.to(self.last)))
    }

    /// Reads an integer that may be negative.
    pub(super) fn integer(&mut self, expected: &str) -> Option<i32> {
        let is_negative = self.take(b'-');
        if self.token.kind != TokenKind::Integer {
            return self.expected(expected);
        }
        let value = lexer::integer(self.bytes()).and_then(|value| i64::try_from(value).ok());
        let value =
            value.and_then(|value| i32::try_from(if is_negative { -value } else { value }).ok());
        self.next();
        let message = "the number does not fit into 32 bits";
        value.or_else(|| self.error(self.last, message, "choose a smaller number"))
    }

    /// Reads one or more items with commas between them.
    pub(super) fn list(&mut self, mut item: impl FnMut(&mut Self) -> Option<()>) -> Option<()> {
        item(self)?;
        while self.take(b',') {
            item(self)?;
        }
        Some(())
    }

    /// Reads `{ … }`.
    pub(super) fn block(
        &mut self,
        mut statement: impl FnMut(&mut Self) -> Option<()>,
    ) -> Option<()> {
        let open = self.token.span;
        self.symbol(b'{', "`{`")?;
        while !self.take(b'}') {
            if self.token.kind == TokenKind::End {
                self.unclosed(open)
            } else {
                statement(self)
            }?;
        }
        Some(())
    }

    /// Reports that a block is open at the end of the file.
    pub(super) fn unclosed<T>(&mut self, open: Span) -> Option<T> {
        let help = format!(
            "close the `{{` on line {}",
            position(self.lexer.text, open.start).line
        );
        self.error(
            self.token.span,
            "expected `}`, found the end of the file",
            &help,
        )
    }

    /// Skips `{ … }` without splitting it into tokens.
    pub(super) fn skip_block(&mut self) {
        let mut depth = 1usize;
        while depth > 0 && self.token.kind != TokenKind::End {
            self.token = self.lexer.next_brace();
            depth = if self.token.is(b'{') {
                depth + 1
            } else {
                depth - 1
            };
        }
        self.next();
    }

    /// Reports that the current token is not what should come here.
    #[cold]
    pub(super) fn expected<T>(&mut self, what: &str) -> Option<T> {
        self.error(
            self.token.span,
            format!("expected {what}, found {}", self.found()),
            "",
        )
    }

    /// The current token, as error messages describe it.
    fn found(&self) -> String {
        match self.token.kind {
            TokenKind::End => "the end of the file".to_owned(),
            TokenKind::Text => "a string".to_owned(),
            _ => format!("`{}`", wording::cut(&String::from_utf8_lossy(self.bytes()))),
        }
    }

    /// Reports an error after which the rest of the file cannot be read.
    pub(super) fn error<T>(
        &mut self,
        span: Span,
        message: impl Into<String>,
        help: &str,
    ) -> Option<T> {
        self.report(span, message, help);
        None
    }

    /// Reports an error. The help text may be empty.
    #[cold]
    pub(super) fn report(&mut self, span: Span, message: impl Into<String>, help: &str) {
        let errors = &self.lexer.errors;
        // The lexer may have reported the token.
        let is_known = self.lexer.is_closed || errors.last().is_some_and(|last| last.span == span);
        if is_known || errors.len() >= MAX_ERRORS {
            return;
        }
        let text = &self.lexer.text[span.start as usize..];
        let (message, help) = if MARKERS.iter().any(|marker| text.starts_with(marker)) {
            (
                "unresolved merge conflict".into(),
                "keep one of the two sides and delete the marker lines",
            )
        } else if text.starts_with(b"{{") {
            let help = "check what the template generates, or leave it out: `--exclude ./PATH`";
            ("unexpected `{{`".into(), help)
        } else {
            (message.into(), help)
        };
        self.lexer.errors.push(Diagnostic::new(span, message, help));
    }

    /// Records the span of a part of the current element.
    pub(super) fn mark(&mut self, part: &[i32], span: Span) {
        if let Some(spans) = &mut self.spans {
            spans.insert(&self.path, part, span);
        }
    }

    /// Starts the element at index `at` of a list. `list` is the number of that list in the parent's descriptor.
    pub(super) fn enter(&mut self, list: i32, at: usize) {
        self.path.extend([list, index(at)]);
    }

    /// Reads a keyword and a name, and starts the element that they declare. Returns the name and the span of the keyword.
    pub(super) fn begin(
        &mut self,
        expected: &str,
        list: i32,
        at: usize,
    ) -> Option<(Cow<'a, str>, Span)> {
        let start = self.token.span;
        self.next();
        let name = self.name(expected)?;
        self.enter(list, at);
        self.mark(&[1], self.last);
        Some((name, start))
    }

    /// Records the span of the current element, and ends it.
    pub(super) fn end(&mut self, start: Span) {
        self.mark(&[], start.to(self.last));
        self.leave();
    }

    /// Ends the current element.
    pub(super) fn leave(&mut self) {
        self.path.truncate(self.path.len().saturating_sub(2));
        self.declare(1);
    }

    /// Counts declarations. If there are too many, the source ends here.
    pub(super) fn declare(&mut self, count: usize) {
        self.declared = self.declared.saturating_add(count);
        if self.declared > MAX_DECLARED {
            self.lexer.close();
        }
    }
}

/// Converts an index to the type that descriptors use.
pub(super) fn index(at: usize) -> i32 {
    i32::try_from(at).unwrap_or(i32::MAX)
}

/// Converts bytes to text. Invalid UTF-8 becomes U+FFFD, as in descriptors.
pub(super) fn lossy(bytes: Cow<'_, [u8]>) -> Cow<'_, str> {
    match bytes {
        Cow::Borrowed(bytes) => String::from_utf8_lossy(bytes),
        Cow::Owned(bytes) => String::from_utf8_lossy(&bytes).into_owned().into(),
    }
}
