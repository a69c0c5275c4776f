//! Options, written as `option name = value;` or `[name = value]`.
//!
//! The parser interprets `deprecated` and the options that affect decoding, most of which are
//! features. All other options, including undefined ones, are stored as raw text.

use std::borrow::Cow;

use crate::compiler::descriptor::EncodedFeatures;
use crate::compiler::descriptor::options::{
    Behaviors, KNOWN_OPTIONS, OptionTarget, WrittenOption, WrittenOptions, file_option_tag,
    without_parentheses,
};
use crate::compiler::syntax::lexer::TokenKind;
use crate::compiler::syntax::parser::{CONFLICT_START, Parser};
use crate::compiler::syntax::span::Span;
use crate::compiler::syntax::tag;

/// Accumulates an element's options during parsing.
pub(super) struct ElementOptions {
    target: OptionTarget,
    pub(super) is_deprecated: bool,
    pub(super) features: EncodedFeatures,
    /// The values of `(google.api.field_behavior)`.
    pub(super) behaviors: Behaviors,
    /// The raw text of options that have no dedicated descriptor field.
    pub(super) written: WrittenOptions,

    pub(super) java_string_check_utf8: Option<bool>,
    pub(super) message_set_wire_format: bool,
    pub(super) packed: Option<bool>,
    pub(super) allow_alias: bool,
}

impl ElementOptions {
    pub(super) fn new(target: OptionTarget) -> Self {
        Self {
            target,
            is_deprecated: false,
            features: EncodedFeatures::default(),
            behaviors: Behaviors::default(),
            written: WrittenOptions::NONE,
            java_string_check_utf8: None,
            message_set_wire_format: false,
            packed: None,
            allow_alias: false,
        }
    }

    /// Stores an option as raw text. `rest` is everything after its name.
    fn keep(&mut self, name: &str, rest: &[u8]) {
        self.written
            .add(self.target, WrittenOption::Text { name, rest });
    }
}

impl<'a> Parser<'a> {
    /// Parses `option name = value;` into `options`.
    pub(super) fn parse_option_statement(&mut self, options: &mut ElementOptions) -> Option<()> {
        self.skip_keyword(b"option");
        self.parse_option(options)?;
        self.expect_semicolon()
    }

    /// Parses the optional `[name = value, …]` after an enum value or extension range.
    pub(super) fn parse_option_list(&mut self, target: OptionTarget) -> Option<ElementOptions> {
        let mut options = ElementOptions::new(target);
        if self.eat(b'[') {
            self.parse_list(|parser| parser.parse_option(&mut options))?;
            self.expect(b']', "`,` or `]`")?;
        }
        Some(options)
    }

    /// Parses `name = value` into `options`.
    pub(super) fn parse_option(&mut self, options: &mut ElementOptions) -> Option<()> {
        match (self.peek_word(), options.target) {
            // Oneofs and extension ranges have no `is_deprecated` field.
            (b"deprecated", OptionTarget::Oneof | OptionTarget::ExtensionRange) => {
                self.parse_and_keep_boolean_option(options)?;
            }
            (b"deprecated", _) => {
                let start = self.token.span;
                options.is_deprecated = self.parse_boolean_option()?;
                self.record_option_span(options.target, "deprecated", start);
            }
            (b"java_string_check_utf8", OptionTarget::File) => {
                options.java_string_check_utf8 = Some(self.parse_and_keep_boolean_option(options)?);
            }
            (b"message_set_wire_format", OptionTarget::Message) => {
                options.message_set_wire_format = self.parse_boolean_option()?;
            }
            (b"packed", OptionTarget::Field) => options.packed = Some(self.parse_boolean_option()?),
            (b"allow_alias", OptionTarget::Enum) => {
                options.allow_alias = self.parse_and_keep_boolean_option(options)?;
            }
            (name, _) => {
                if let Some(message) = misplaced_option_error(name) {
                    self.report_and_continue(self.token.span, message, "remove it");
                }
                self.parse_other_option(options)?;
            }
        }
        Some(())
    }

    /// Like [`Self::parse_boolean_option`], but also adds the text of the option to `options`.
    fn parse_and_keep_boolean_option(&mut self, options: &mut ElementOptions) -> Option<bool> {
        let name_span = self.token.span;
        let value = self.parse_boolean_option()?;

        let name = self.text(name_span);
        options.keep(&name, self.text_after(name_span));
        self.record_option_span(options.target, &name, name_span);
        Some(value)
    }

    /// Parses `name = true` or `name = false`, and returns the value.
    pub(super) fn parse_boolean_option(&mut self) -> Option<bool> {
        self.skip_name_and_equals_sign()?;
        self.parse_boolean()
    }

    /// Skips `name =`, where `name` is a single word that the caller has already matched.
    pub(super) fn skip_name_and_equals_sign(&mut self) -> Option<()> {
        self.advance();
        self.expect(b'=', "`=`")
    }

    /// Parses an option that is not one of the booleans in [`ElementOptions`], and adds it to
    /// `options`.
    ///
    /// ```proto
    /// features.field_presence = IMPLICIT
    /// (google.api.field_behavior) = REQUIRED
    /// (google.api.http).get = "/v1/orders"
    /// ```
    fn parse_other_option(&mut self, options: &mut ElementOptions) -> Option<()> {
        let start = self.token.span;
        let name = self.parse_option_name()?;
        let end_of_name = self.previous_span;
        let is_whole_value = self.token.is(b'=');
        self.skip_rest_of_option()?;
        let rest = self.text_after(end_of_name);

        if name.refers_to("features", &self.package) {
            self.encode_features_option(self.span_from(start), rest, &mut options.features);
        }

        // Known `(google.api.field_behavior)` values are stored as flags rather than text.
        let is_behavior = options.target == OptionTarget::Field
            && name.refers_to(Behaviors::OPTION_NAME, &self.package);
        if is_behavior && is_whole_value {
            // The behavior's name is the last token consumed.
            let value = self.text(self.previous_span);
            let is_known = options.behaviors.add_by_name(&value);
            if is_known {
                return Some(());
            }
        }

        let name = if is_behavior {
            Behaviors::OPTION_NAME.into()
        } else {
            name.into_stored(options.target, &self.package)
        };
        options.keep(&name, rest);
        self.record_option_span(options.target, &name, start);
        Some(())
    }

    /// Returns the source after `span`, through the last consumed token.
    fn text_after(&self, span: Span) -> &'a [u8] {
        &self.lexer.text[span.end as usize..self.previous_span.end as usize]
    }

    /// Records the span of a file option beginning at `start`. Findings for other options point at
    /// the enclosing declaration instead.
    fn record_option_span(&mut self, target: OptionTarget, name: &str, start: Span) {
        if target == OptionTarget::File && self.spans.is_some() {
            let path = [tag::file::OPTIONS, file_option_tag(name)];
            self.record_span(&path, self.span_from(start));
        }
    }

    /// Parses one component of an option name: `go_package` or `(google.api.http)`.
    fn parse_option_name(&mut self) -> Option<OptionName<'a>> {
        if !self.eat(b'(') {
            let name = self.parse_name("an option name")?;
            return Some(OptionName::BuiltIn(name));
        }

        let name = self.parse_full_name("an option name")?;
        self.expect(b')', "`)`")?;
        Some(OptionName::Custom(name))
    }

    /// Skips everything after the first component of an option name.
    ///
    /// ```text
    /// rest  = { "." option_name } "=" value
    /// value = [ "-" ] ( number | "inf" | "nan" ) | word | string | aggregate
    /// ```
    fn skip_rest_of_option(&mut self) -> Option<()> {
        while self.eat(b'.') {
            self.parse_option_name()?;
        }
        self.expect(b'=', "`=`")?;

        let has_minus = self.eat(b'-');
        match self.token.kind {
            TokenKind::Integer | TokenKind::Float => self.advance(),
            TokenKind::Word if !has_minus => self.advance(),
            TokenKind::Word if matches!(self.peek_word(), b"inf" | b"nan") => self.advance(),
            TokenKind::String if !has_minus => {
                self.parse_bytes("a value")?;
            }
            TokenKind::Symbol(b'{') if !has_minus => self.skip_aggregate()?,
            _ => return self.fail_expected("a value"),
        }
        Some(())
    }

    /// Skips a text format message, such as `{ get: "/v1/orders" body: "*" }`.
    ///
    /// Only braces must be balanced, because other brackets can appear in `#` comments.
    fn skip_aggregate(&mut self) -> Option<()> {
        let opening_brace = self.token.span;
        let mut depth = 0u32;

        loop {
            match self.token.kind {
                TokenKind::Symbol(b'{') => depth += 1,
                TokenKind::Symbol(b'}') => depth -= 1,
                TokenKind::Symbol(b'<') if self.is_at_merge_conflict() => {
                    return self.fail_expected("a value");
                }
                TokenKind::End => return self.fail_unclosed(opening_brace),
                _ => {}
            }
            self.advance();

            if depth == 0 {
                return Some(());
            }
        }
    }

    fn is_at_merge_conflict(&self) -> bool {
        self.lexer.text[self.token.span.start as usize..].starts_with(CONFLICT_START)
    }
}

/// One component of an option name, as written.
enum OptionName<'a> {
    /// An option defined in `descriptor.proto`, such as `go_package`.
    BuiltIn(Cow<'a, str>),
    /// An extension such as `(google.api.http)`, without its parentheses.
    Custom(Cow<'a, str>),
}

impl<'a> OptionName<'a> {
    /// Returns the name to store the option under: fully qualified for [`KNOWN_OPTIONS`], otherwise
    /// as written. Custom options are parenthesized.
    fn into_stored(self, target: OptionTarget, package: &str) -> Cow<'a, str> {
        for known in &KNOWN_OPTIONS {
            if known.target == target && self.refers_to(known.name, package) {
                return known.name.into();
            }
        }
        match self {
            Self::BuiltIn(name) => name,
            Self::Custom(name) => ["(", &name, ")"].concat().into(),
        }
    }

    /// Whether this name resolves to `known` from within `package`. `known` is either a built-in
    /// option such as `go_package` or a parenthesized full name such as `(google.api.http)`.
    fn refers_to(&self, known: &str, package: &str) -> bool {
        match self {
            Self::BuiltIn(name) => name == known,
            Self::Custom(name) => without_parentheses(known)
                .is_some_and(|full_name| resolves_to(name, full_name, package)),
        }
    }
}

/// Whether `name` can resolve to `full_name` from within `package`.
///
/// A name can omit any prefix it shares with the package. In `google.cloud`, the names `api.http`,
/// `google.api.http` and `.google.api.http` are equivalent.
fn resolves_to(name: &str, full_name: &str, package: &str) -> bool {
    match full_name.strip_suffix(name) {
        Some("") => true,
        Some(left_out) => left_out.ends_with('.') && format!("{package}.").starts_with(left_out),
        // A leading dot marks a fully qualified name.
        None => name.strip_prefix('.') == Some(full_name),
    }
}

/// Returns the error message for an option set on the wrong kind of element, or `None` if the
/// option does not affect decoding.
fn misplaced_option_error(name: &[u8]) -> Option<&'static str> {
    match name {
        b"allow_alias" => Some("`allow_alias` only applies to enums"),
        b"java_string_check_utf8" => Some("`java_string_check_utf8` only applies to files"),
        b"map_entry" => Some("`map_entry` cannot be set: declare a map field instead"),
        b"message_set_wire_format" => Some("`message_set_wire_format` only applies to messages"),
        b"packed" => Some("`packed` only applies to fields"),
        _ => None,
    }
}
