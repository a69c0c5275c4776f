//! Options, in `option name = value;` and in `[name = value]`.
//!
//! The parser reads `deprecated` and the options that affect how values are read, most of which are
//! features. It keeps the text of those that other rules look at, and skips the rest, even if they
//! do not exist.

use std::borrow::Cow;

use super::lexer::TokenKind;
use super::parser::{CONFLICT_START, Parser};
use super::tag;
use crate::protobuf::descriptor::EncodedFeatures;
use crate::protobuf::descriptor::options::{
    Behaviors, KEPT, KeptOptions, OptionTarget, WrittenOption,
};

/// The options of one element, while it is parsed.
///
/// The default is for elements that have no flag and whose options are not kept, such as services.
#[derive(Default)]
pub(super) struct ElementOptions {
    /// What kind of element this is, or `None` if no option of such an element is kept.
    target: Option<OptionTarget>,
    /// The name of the element's *flag*: the only boolean option besides `deprecated` that matters
    /// for it, such as `packed` for a field.
    flag_name: Option<&'static [u8]>,

    /// The value of the flag, if it is set.
    pub(super) flag: Option<bool>,
    pub(super) is_deprecated: bool,
    pub(super) features: EncodedFeatures,
    /// The values of `(google.api.field_behavior)`.
    pub(super) behaviors: Behaviors,
    /// The text of the options that rules look at.
    pub(super) kept: KeptOptions,
}

impl ElementOptions {
    pub(super) fn for_file() -> Self {
        Self {
            target: Some(OptionTarget::File),
            flag_name: Some(b"java_string_check_utf8"),
            ..Self::default()
        }
    }

    pub(super) fn for_message() -> Self {
        Self {
            target: Some(OptionTarget::Message),
            flag_name: Some(b"message_set_wire_format"),
            ..Self::default()
        }
    }

    pub(super) fn for_field() -> Self {
        Self {
            target: Some(OptionTarget::Field),
            flag_name: Some(b"packed"),
            ..Self::default()
        }
    }

    pub(super) fn for_oneof() -> Self {
        Self {
            target: Some(OptionTarget::Oneof),
            ..Self::default()
        }
    }

    pub(super) fn for_enum() -> Self {
        Self {
            flag_name: Some(b"allow_alias"),
            ..Self::default()
        }
    }

    pub(super) fn for_method() -> Self {
        Self {
            target: Some(OptionTarget::Method),
            ..Self::default()
        }
    }
}

impl<'a> Parser<'a> {
    /// Parses `option name = value;` into `options`.
    pub(super) fn parse_option_statement(&mut self, options: &mut ElementOptions) -> Option<()> {
        self.advance();
        self.parse_option(options)?;
        self.expect_semicolon()
    }

    /// Parses the `[name = value, …]` of an enum value or extension range, if it has one.
    pub(super) fn parse_option_list(&mut self) -> Option<ElementOptions> {
        let mut options = ElementOptions::default();
        if self.eat(b'[') {
            self.parse_list(|parser| parser.parse_option(&mut options))?;
            self.expect(b']', "`,` or `]`")?;
        }
        Some(options)
    }

    /// Parses `name = value` into `options`.
    pub(super) fn parse_option(&mut self, options: &mut ElementOptions) -> Option<()> {
        let name = self.peek_word();
        if name == b"deprecated" {
            options.is_deprecated = self.parse_boolean_option()?;
            return Some(());
        }
        if options.flag_name == Some(name) {
            options.flag = Some(self.parse_boolean_option()?);
            return Some(());
        }

        if let Some(message) = misplaced_option_error(name) {
            self.report(self.token.span, message, "remove it");
        }
        self.parse_other_option(options)
    }

    /// Parses `name = true` or `name = false`, and returns the value.
    pub(super) fn parse_boolean_option(&mut self) -> Option<bool> {
        self.skip_name_and_equals_sign()?;
        self.parse_boolean()
    }

    /// Skips `name =`, where the name is one word that the caller has already seen.
    pub(super) fn skip_name_and_equals_sign(&mut self) -> Option<()> {
        self.advance();
        self.expect(b'=', "`=`")
    }

    /// Parses an option that is neither `deprecated` nor the element's flag.
    ///
    /// Features, field behaviors and the text of options that a rule needs are added to `options`.
    /// All other options are only skipped.
    ///
    /// ```proto
    /// features.field_presence = IMPLICIT
    /// (google.api.field_behavior) = REQUIRED
    /// (google.api.http).get = "/v1/orders"
    /// ```
    fn parse_other_option(&mut self, options: &mut ElementOptions) -> Option<()> {
        let start = self.token.span;
        let name = self.parse_option_name()?;
        let name_end = self.previous_span.end as usize;
        self.skip_rest_of_option()?;

        let span = self.span_from(start);
        let text_after_name = &self.lexer.text[name_end..self.previous_span.end as usize];

        // Features are encoded, and their text may be kept as well.
        if name.refers_to("features", &self.package) {
            self.encode_features_option(span, text_after_name, &mut options.features);
        }

        if name.refers_to(Behaviors::OPTION_NAME, &self.package) {
            // Only the behaviors that matter have a name that can be parsed.
            if let Ok(behavior) = self.text(self.previous_span).parse() {
                options.behaviors.add(behavior);
            }
            return Some(());
        }

        for (index, known) in (0..).zip(&KEPT) {
            if options.target == Some(known.target) && name.refers_to(known.name, &self.package) {
                let written = WrittenOption::Text(text_after_name);
                options.kept.add(index, written);
                if known.target == OptionTarget::File {
                    self.record_span(&[tag::file::OPTIONS, known.number.cast_signed()], span);
                }
                break;
            }
        }
        Some(())
    }

    /// Parses one part of the name of an option: `go_package` or `(google.api.http)`.
    fn parse_option_name(&mut self) -> Option<OptionName<'a>> {
        if !self.eat(b'(') {
            let name = self.parse_name("the name of an option")?;
            return Some(OptionName::BuiltIn(name));
        }

        let name = self.parse_full_name("the name of an option")?;
        self.expect(b')', "`)`")?;
        Some(OptionName::Custom(name))
    }

    /// Skips what follows the first part of an option's name.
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

    /// Skips a message in text format, such as `{ get: "/v1/orders" body: "*" }`.
    ///
    /// Only braces have to match, because other brackets may be in comments that start with `#`.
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

    /// Whether git's marker for the start of a merge conflict begins at the current token.
    fn is_at_merge_conflict(&self) -> bool {
        self.lexer.text[self.token.span.start as usize..].starts_with(CONFLICT_START)
    }
}

/// One part of the name of an option, as it is written.
enum OptionName<'a> {
    /// An option of `descriptor.proto`, such as `go_package`.
    BuiltIn(Cow<'a, str>),
    /// An extension such as `(google.api.http)`, without its parentheses.
    Custom(Cow<'a, str>),
}

impl OptionName<'_> {
    /// Whether this name means the option `known` in a file of this package. `known` is a built-in
    /// option such as `go_package`, or a full name in parentheses such as `(google.api.http)`.
    fn refers_to(&self, known: &str, package: &str) -> bool {
        match self {
            Self::BuiltIn(name) => name == known,
            Self::Custom(name) => known
                .strip_prefix('(')
                .and_then(|rest| rest.strip_suffix(')'))
                .is_some_and(|full_name| resolves_to(name, full_name, package)),
        }
    }
}

/// Whether `name`, written in a file of this package, can mean `full_name`.
///
/// A name may leave out what it has in common with the package. In the package `google.cloud`, all
/// of `api.http`, `google.api.http` and `.google.api.http` mean `google.api.http`.
fn resolves_to(name: &str, full_name: &str, package: &str) -> bool {
    match full_name.strip_suffix(name) {
        Some("") => true,
        Some(left_out) => left_out.ends_with('.') && format!("{package}.").starts_with(left_out),
        None => name.strip_prefix('.') == Some(full_name),
    }
}

/// Returns the error for an option that affects how values are read, and is set on an element that
/// does not have it. `None` for all other options.
fn misplaced_option_error(name: &[u8]) -> Option<&'static str> {
    match name {
        b"allow_alias" => Some("`allow_alias` is an option of enums"),
        b"java_string_check_utf8" => Some("`java_string_check_utf8` is an option of files"),
        b"map_entry" => Some("`map_entry` cannot be set: declare a map field instead"),
        b"message_set_wire_format" => Some("`message_set_wire_format` is an option of messages"),
        b"packed" => Some("`packed` is an option of fields"),
        _ => None,
    }
}
