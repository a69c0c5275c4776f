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
    Behaviors, KEPT, KeptOptions, OptionDefinition, OptionTarget, WrittenOption,
};

/// The options of one element, while it is parsed.
#[derive(Default)]
pub(super) struct ElementOptions {
    owner: OptionOwner,
    pub(super) is_deprecated: bool,
    pub(super) features: EncodedFeatures,
    /// The values of `(google.api.field_behavior)`.
    pub(super) behaviors: Behaviors,
    /// The text of the options that rules look at, which [`KEPT`] lists.
    pub(super) kept: KeptOptions,

    /// An option of files. `None` if it is not set.
    pub(super) java_string_check_utf8: Option<bool>,
    /// An option of messages.
    pub(super) message_set_wire_format: bool,
    /// An option of fields. `None` if it is not set.
    pub(super) packed: Option<bool>,
    /// An option of enums.
    pub(super) allow_alias: bool,
}

impl ElementOptions {
    /// Starts without any options.
    pub(super) fn new(owner: OptionOwner) -> Self {
        Self {
            owner,
            ..Self::default()
        }
    }
}

/// The kind of element that options are written on.
#[derive(Clone, Copy, Default)]
pub(super) enum OptionOwner {
    File,
    Message,
    Field,
    Oneof,
    Enum,
    Service,
    Method,
    /// An enum value or an extension range.
    #[default]
    Other,
}

impl OptionOwner {
    /// Returns what [`KEPT`] calls such elements, or `None` if it lists no options for them.
    fn target(self) -> Option<OptionTarget> {
        match self {
            Self::File => Some(OptionTarget::File),
            Self::Message => Some(OptionTarget::Message),
            Self::Field => Some(OptionTarget::Field),
            Self::Oneof => Some(OptionTarget::Oneof),
            Self::Method => Some(OptionTarget::Method),
            Self::Enum | Self::Service | Self::Other => None,
        }
    }
}

impl<'a> Parser<'a> {
    /// Parses `option name = value;` into `options`.
    pub(super) fn parse_option_statement(&mut self, options: &mut ElementOptions) -> Option<()> {
        self.skip_keyword(b"option");
        self.parse_option(options)?;
        self.expect_semicolon()
    }

    /// Parses the `[name = value, …]` of an enum value or extension range, if it has one.
    pub(super) fn parse_option_list(&mut self) -> Option<ElementOptions> {
        let mut options = ElementOptions::new(OptionOwner::Other);
        if self.eat(b'[') {
            self.parse_list(|parser| parser.parse_option(&mut options))?;
            self.expect(b']', "`,` or `]`")?;
        }
        Some(options)
    }

    /// Parses `name = value` into `options`.
    pub(super) fn parse_option(&mut self, options: &mut ElementOptions) -> Option<()> {
        match (self.peek_word(), options.owner) {
            (b"deprecated", _) => options.is_deprecated = self.parse_boolean_option()?,
            (b"java_string_check_utf8", OptionOwner::File) => {
                options.java_string_check_utf8 = Some(self.parse_boolean_option()?);
            }
            (b"message_set_wire_format", OptionOwner::Message) => {
                options.message_set_wire_format = self.parse_boolean_option()?;
            }
            (b"packed", OptionOwner::Field) => options.packed = Some(self.parse_boolean_option()?),
            (b"allow_alias", OptionOwner::Enum) => {
                options.allow_alias = self.parse_boolean_option()?;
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

    /// Parses an option that is not one of the booleans in [`ElementOptions`].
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

        if name.refers_to("features", &self.package) {
            self.encode_features_option(span, text_after_name, &mut options.features);
        }

        if name.refers_to(Behaviors::OPTION_NAME, &self.package) {
            // The value is the last token. Behaviors that do not matter to us fail to parse.
            let value = self.text(self.previous_span);
            if let Ok(behavior) = value.parse() {
                options.behaviors.add(behavior);
            }
        } else if let Some((index, definition)) = self.find_kept_option(&name, options.owner) {
            options
                .kept
                .add(index, WrittenOption::Text(text_after_name));
            if definition.target == OptionTarget::File {
                let option_tag = definition.number.cast_signed();
                self.record_span(&[tag::file::OPTIONS, option_tag], span);
            }
        }
        Some(())
    }

    /// Looks up an option of such an element in [`KEPT`], and returns its index and its definition.
    /// `None` if no rule needs it.
    fn find_kept_option(
        &self,
        name: &OptionName<'_>,
        owner: OptionOwner,
    ) -> Option<(u8, &'static OptionDefinition)> {
        let target = owner.target()?;
        (0..).zip(&KEPT).find(|(_, definition)| {
            definition.target == target && name.refers_to(definition.name, &self.package)
        })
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
        // A leading dot means that nothing is left out.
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
