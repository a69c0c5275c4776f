//! Fields: labels, types, maps, groups, numbers and default values.
//!
//! Maps and groups are syntactic sugar for a field plus a message. Like `protoc`, the parser adds
//! both to the descriptor.

use std::borrow::Cow;

use super::options::ElementOptions;
use crate::compiler::descriptor::features::{EDITION_2023, PROTO2, PROTO3};
use crate::compiler::descriptor::options::OptionTarget;
use crate::compiler::descriptor::{
    EncodedFeatures, FieldDescriptor, Kind, Label, MessageDescriptor, default_json_name,
};
use crate::compiler::schema::{
    DefaultValue, IMPLEMENTATION_NUMBERS, MAX_FIELD_NUMBER, MIN_FIELD_NUMBER,
};
use crate::compiler::syntax::lexer::{self, TokenKind};
use crate::compiler::syntax::parser::{DescriptorList, Parser};
use crate::compiler::syntax::span::Span;
use crate::compiler::syntax::tag;

/// The kind of block that contains a field.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FieldParent {
    Message,
    /// A oneof, identified by its index in the message.
    Oneof {
        index: i32,
    },
    Extend,
}

impl FieldParent {
    fn is_oneof(self) -> bool {
        matches!(self, Self::Oneof { .. })
    }
}

/// The type of a field, map key or map value, as written. Exactly one of `kind` and `name` is set.
struct WrittenType<'a> {
    /// A scalar type or [`Kind::Group`].
    kind: Option<Kind>,
    /// The name of a message or enum.
    name: Option<Cow<'a, str>>,
    span: Span,
}

impl WrittenType<'_> {
    fn is_group(&self) -> bool {
        self.kind == Some(Kind::Group)
    }

    /// Returns the field descriptor tag under which to record the type's span.
    fn tag(&self) -> i32 {
        if self.name.is_some() || self.is_group() {
            tag::field::TYPE_NAME
        } else {
            tag::field::TYPE
        }
    }
}

/// The types in `map<Key, Value>`.
struct WrittenMapType<'a> {
    key: WrittenType<'a>,
    value: WrittenType<'a>,
}

/// Labels, types and numbers.
impl<'a> Parser<'a> {
    /// Parses a field in one of these forms. A map or group also adds its message to `messages`.
    ///
    /// ```proto
    /// repeated int32 sizes = 1 [packed = true];
    /// map<string, Price> prices = 2;
    /// optional group Address = 3 { … }
    /// ```
    pub(super) fn parse_field(
        &mut self,
        parent: FieldParent,
        messages: &mut DescriptorList<'_, MessageDescriptor<'a>>,
    ) -> Option<FieldDescriptor<'a>> {
        let start = self.token.span;
        let label = self.parse_label(parent);

        // Without `<`, `map` is an ordinary type name.
        if self.peek_word() == b"map" && self.lexer.peek_token().is(b'<') {
            return self.parse_map_field(parent, start, messages);
        }

        let needs_label = self.edition == PROTO2 && !parent.is_oneof();
        if needs_label && label.is_none() {
            self.report_missing_label(start)?;
        }

        let field_type = self.parse_type()?;
        self.record_span(&[field_type.tag()], field_type.span);
        let is_group = field_type.is_group();

        let mut field = FieldDescriptor {
            label: Some(label.unwrap_or(Label::Optional)),
            kind: field_type.kind,
            type_name: field_type.name,
            proto3_optional: self.edition == PROTO3 && label == Some(Label::Optional),
            ..FieldDescriptor::default()
        };
        self.parse_name_and_number(&mut field, parent)?;
        self.parse_field_options(&mut field)?;
        if is_group {
            self.parse_group_body(&mut field, start, messages)?;
        } else {
            self.expect_semicolon()?;
        }

        self.record_element_span(self.span_from(start));
        Some(field)
    }

    /// Parses `optional`, `required` or `repeated`, and reports labels that are invalid in this
    /// context.
    ///
    /// Unlike elsewhere in the parser, `None` is not an error. It means the field has no label.
    fn parse_label(&mut self, parent: FieldParent) -> Option<Label> {
        let label = match self.peek_word() {
            b"optional" => Label::Optional,
            b"required" => Label::Required,
            b"repeated" => Label::Repeated,
            _ => return None,
        };
        let span = self.token.span;
        self.advance();
        self.record_span(&[tag::field::LABEL], span);

        if parent.is_oneof() {
            self.report_and_continue(span, "oneof fields cannot have a label", "remove the label");
        } else if label == Label::Optional && self.edition >= EDITION_2023 {
            let help =
                "remove it: fields have presence unless `features.field_presence` is `IMPLICIT`";
            self.report_and_continue(span, "`optional` is not allowed in editions", help);
        } else if label == Label::Required && self.edition >= EDITION_2023 {
            let help = "write `[features.field_presence = LEGACY_REQUIRED]` after the number";
            self.report_and_continue(span, "`required` is not allowed in editions", help);
        } else if label == Label::Required && self.edition == PROTO3 {
            self.report_and_continue(span, "`required` is not allowed in proto3", "remove it");
        }
        Some(label)
    }

    /// Reports a proto2 field without a label.
    ///
    /// The error is fatal if there is no `syntax` statement. The author may have intended proto3,
    /// in which case every other field would produce the same error.
    fn report_missing_label(&mut self, span: Span) -> Option<()> {
        let message = "proto2 fields need a label";
        if !self.has_syntax {
            let help = "for proto3, start the file with `syntax = \"proto3\";`";
            return self.fail(span, message, help);
        }

        let help = "write `optional`, `required` or `repeated` before the type";
        self.report_and_continue(span, message, help);
        Some(())
    }

    /// Parses a type such as `int32`, `group` or `.shop.Order`.
    fn parse_type(&mut self) -> Option<WrittenType<'a>> {
        let start = self.token.span;
        let Some(kind) = kind_of_keyword(self.peek_word()) else {
            let name = self.parse_full_name("a type")?;
            return Some(WrittenType {
                kind: None,
                name: Some(name),
                span: self.span_from(start),
            });
        };
        self.advance();

        if kind == Kind::Group && self.edition == PROTO3 {
            let help = "declare a message and a field of that type";
            self.report_and_continue(start, "groups are not allowed in proto3", help);
        } else if kind == Kind::Group && self.edition != PROTO2 {
            let help = "declare a message, and write `[features.message_encoding = DELIMITED]` \
                        after the field's number";
            self.report_and_continue(start, "groups are not allowed in editions", help);
        }

        Some(WrittenType {
            kind: Some(kind),
            name: None,
            span: start,
        })
    }

    /// Parses a message type such as `shop.Order`, rejecting scalars such as `string`.
    pub(super) fn parse_message_type(&mut self) -> Option<Cow<'a, str>> {
        if kind_of_keyword(self.peek_word()).is_some() {
            return self.fail_expected("a message");
        }
        self.parse_full_name("a message")
    }

    /// Parses `price = 1` into `field` and validates the number.
    fn parse_name_and_number(
        &mut self,
        field: &mut FieldDescriptor<'a>,
        parent: FieldParent,
    ) -> Option<()> {
        field.name = self.parse_name("a field name")?;
        self.record_span(&[tag::NAME], self.previous_span);
        self.expect(b'=', "`=` and the field number")?;

        let number_start = self.token.span;
        field.number = self.parse_integer("the field number")?;
        let span = self.span_from(number_start);
        self.record_span(&[tag::field::NUMBER], span);

        // MessageSet extensions can exceed the usual maximum.
        let is_too_large = field.number > MAX_FIELD_NUMBER && parent != FieldParent::Extend;
        if field.number < MIN_FIELD_NUMBER {
            self.report_and_continue(span, "field numbers start at 1", "choose a larger number");
        } else if IMPLEMENTATION_NUMBERS.contains(&field.number) {
            let message = "field numbers 19000 to 19999 are reserved for Protobuf";
            self.report_and_continue(span, message, "choose a different number");
        } else if is_too_large {
            let message = "field numbers cannot exceed 536870911";
            self.report_and_continue(span, message, "choose a smaller number");
        }
        Some(())
    }
}

/// Groups and maps.
impl<'a> Parser<'a> {
    /// Parses the `{ … }` of the group that begins at `start`.
    ///
    /// `group Address = 3 { … }` declares the message `Address`, which is added to `messages`, and
    /// a field `address` of that type.
    fn parse_group_body(
        &mut self,
        field: &mut FieldDescriptor<'a>,
        start: Span,
        messages: &mut DescriptorList<'_, MessageDescriptor<'a>>,
    ) -> Option<()> {
        let mut message = MessageDescriptor {
            name: field.name.clone(),
            ..MessageDescriptor::default()
        };
        field.name = Cow::Owned(message.name.to_ascii_lowercase());
        field.type_name = Some(message.name.clone());

        self.declare_message_beside_field(start, messages, |parser| {
            parser.parse_message_body(&mut message)?;
            Some(message)
        })
    }

    /// Parses `map<string, Price> prices = 2;`. `start` is the field's first token: its label if
    /// present, otherwise `map`.
    ///
    /// Adds the implicit `PricesEntry` message to `messages` and returns a repeated field of that
    /// type.
    fn parse_map_field(
        &mut self,
        parent: FieldParent,
        start: Span,
        messages: &mut DescriptorList<'_, MessageDescriptor<'a>>,
    ) -> Option<FieldDescriptor<'a>> {
        self.check_map_is_allowed(parent, start);
        let map_type = self.parse_map_type()?;

        let mut field = FieldDescriptor {
            label: Some(Label::Repeated),
            kind: Some(Kind::Message),
            ..FieldDescriptor::default()
        };
        self.parse_name_and_number(&mut field, parent)?;
        self.parse_field_options(&mut field)?;
        self.expect_semicolon()?;
        self.record_element_span(self.span_from(start));

        let entry_name = map_entry_name(&field.name);
        field.type_name = Some(Cow::Owned(entry_name.clone()));
        self.declare_message_beside_field(start, messages, |parser| {
            parser.declare_key_and_value(&map_type);
            Some(map_entry(entry_name, map_type, &field.features))
        })?;
        Some(field)
    }

    /// Rejects a map that has a label or appears in a `oneof` or `extend` block. The current token
    /// must be `map`, and `start` is the field's first token.
    fn check_map_is_allowed(&mut self, parent: FieldParent, start: Span) {
        let keyword = self.token.span;
        let has_label = keyword != start;
        let help = "wrap the map in a message";

        match parent {
            FieldParent::Oneof { .. } => {
                self.report_and_continue(keyword, "a map cannot be in a oneof", help);
            }
            FieldParent::Extend => {
                self.report_and_continue(keyword, "a map cannot be an extension", help);
            }
            FieldParent::Message if has_label => {
                self.report_and_continue(keyword, "maps cannot have a label", "remove the label");
            }
            FieldParent::Message => {}
        }
    }

    /// Parses `map<Key, Value>` and validates both types.
    fn parse_map_type(&mut self) -> Option<WrittenMapType<'a>> {
        let start = self.token.span;
        self.skip_keyword(b"map");
        self.expect(b'<', "`<`")?;

        let key = self.parse_type()?;
        self.expect(b',', "`,` and the value type")?;
        let value = self.parse_type()?;
        self.expect(b'>', "`>`")?;
        let span = self.span_from(start);
        self.record_span(&[tag::field::TYPE_NAME], span);

        // A key without a kind is the name of a message or enum.
        let is_invalid_key = matches!(
            key.kind,
            None | Some(Kind::Float | Kind::Double | Kind::Bytes | Kind::Group)
        );
        if is_invalid_key {
            let help = "use an integer type, `bool` or `string`";
            self.report_and_continue(span, "invalid map key type", help);
        } else if value.is_group() {
            let help = "declare a message and use its name";
            self.report_and_continue(span, "map values cannot be groups", help);
        }
        Some(WrittenMapType { key, value })
    }

    /// Declares the two implicit fields of the current map entry, using the spans of their types in
    /// `map<Key, Value>`.
    fn declare_key_and_value(&mut self, map_type: &WrittenMapType<'_>) {
        for (index, field_type) in (0..).zip([&map_type.key, &map_type.value]) {
            let span = field_type.span;
            self.record_span(&[tag::message::FIELDS, index], span);
            self.record_span(&[tag::message::FIELDS, index, field_type.tag()], span);
            self.count_declarations(1);
        }
    }

    /// Adds the implicit message for the group or map at `start` to `messages`.
    ///
    /// In the descriptor, the message is a sibling of its field, so it replaces the field as the
    /// current element while `build_message` runs.
    fn declare_message_beside_field(
        &mut self,
        start: Span,
        messages: &mut DescriptorList<'_, MessageDescriptor<'a>>,
        build_message: impl FnOnce(&mut Self) -> Option<MessageDescriptor<'a>>,
    ) -> Option<()> {
        let steps_to_field = self.path.split_off(self.parent_path_length());

        self.enter_element(messages.tag, messages.items.len());
        messages.items.push(build_message(self)?);
        self.end_declaration(start);

        self.path.extend(steps_to_field);
        Some(())
    }
}

/// Options and default values.
impl<'a> Parser<'a> {
    /// Parses an optional list such as `[packed = true, json_name = "id"]` into `field`.
    fn parse_field_options(&mut self, field: &mut FieldDescriptor<'a>) -> Option<()> {
        if !self.eat(b'[') {
            return Some(());
        }

        let mut options = ElementOptions::new(OptionTarget::Field);
        self.parse_list(|parser| match parser.peek_word() {
            // `default` and `json_name` look like options, but are stored directly in the field
            // descriptor.
            b"default" => parser.parse_default_option(field),
            b"json_name" => parser.parse_json_name_option(field),
            _ => parser.parse_option(&mut options),
        })?;

        field.packed = options.packed;
        field.options = options.written;
        field.behaviors = options.behaviors;
        field.features = options.features;
        field.is_deprecated = options.is_deprecated;
        self.expect(b']', "`,` or `]`")
    }

    /// Parses `json_name = "orderId"` into `field`.
    fn parse_json_name_option(&mut self, field: &mut FieldDescriptor<'a>) -> Option<()> {
        self.skip_name_and_equals_sign()?;
        let name = self.parse_string("a string")?;
        field.set_json_name(Some(name));
        Some(())
    }

    /// Parses `default = 7` into `field`, or reports that the field cannot have a default value.
    fn parse_default_option(&mut self, field: &mut FieldDescriptor<'a>) -> Option<()> {
        self.skip_name_and_equals_sign()?;
        let value_start = self.token.span;
        let value = self.parse_default_value(field.kind)?;
        let span = self.span_from(value_start);
        self.record_span(&[tag::field::DEFAULT], span);

        let help = "remove `default`";
        if self.edition == PROTO3 {
            self.report_and_continue(span, "default values are not allowed in proto3", help);
        } else if field.label == Some(Label::Repeated) {
            self.report_and_continue(span, "repeated fields cannot have a default value", help);
        } else if field.kind == Some(Kind::Group) {
            self.report_and_continue(span, "groups cannot have a default value", help);
        } else {
            field.default = Some(Box::new(value));
        }
        Some(())
    }

    /// Parses a default value such as `ACTIVE`, `true`, `"none"` or `-1.5`, and returns it in the
    /// format expected by [`DefaultValue::parse`].
    ///
    /// `kind` is `None` for a named type, which could resolve to either a message or an enum.
    fn parse_default_value(&mut self, kind: Option<Kind>) -> Option<Cow<'a, str>> {
        match kind {
            // Enum value names cannot be validated until the type is resolved.
            None | Some(Kind::Group | Kind::Message | Kind::Enum) => {
                let value = String::from_utf8_lossy(self.token_bytes());
                self.advance();
                Some(value)
            }
            Some(Kind::Bool) => {
                self.parse_boolean()?;
                Some(self.text(self.previous_span))
            }
            Some(Kind::String) => self.parse_string("a string"),
            Some(Kind::Bytes) => {
                let bytes = self.parse_bytes("a string")?;
                Some(Cow::Owned(bytes.escape_ascii().to_string()))
            }
            Some(kind) => self.parse_default_number(kind).map(Cow::Owned),
        }
    }

    /// Parses a numeric default such as `-7`, `1.5e3` or `inf`, and returns it as text. Reports
    /// values that are out of range for `kind`.
    fn parse_default_number(&mut self, kind: Kind) -> Option<String> {
        let start = self.token.span;
        let has_minus = self.eat(b'-');
        let is_negative = has_minus && self.peek_word() != b"nan";
        let sign = if is_negative { "-" } else { "" };

        let magnitude = match kind {
            Kind::Float => round_to_float(self.parse_unsigned_float()?),
            Kind::Double => self.parse_unsigned_float()?,
            _ if self.token.kind == TokenKind::Integer => self.take_token_in_lowercase(),
            _ => return self.fail_expected("an integer"),
        };
        let value = format!("{sign}{magnitude}");

        if DefaultValue::parse(kind, &value).is_none() {
            let type_name = kind.name().to_ascii_lowercase();
            let message = format!("`{value}` is not a valid {type_name}");
            let help = "choose a value that fits the type";
            self.report_and_continue(self.span_from(start), message, help);
        }
        Some(value)
    }

    /// Parses `1.5e3`, `7`, `inf` or `nan`, and returns it as text.
    fn parse_unsigned_float(&mut self) -> Option<String> {
        // Floats may be written as octal or hexadecimal integers.
        if self.token.kind == TokenKind::Integer
            && let Some(integer) = lexer::integer_value(self.token_bytes())
        {
            self.advance();
            return Some(integer.to_string());
        }

        let is_number = matches!(self.token.kind, TokenKind::Integer | TokenKind::Float);
        if !is_number && !matches!(self.peek_word(), b"inf" | b"nan") {
            return self.fail_expected("a number, `inf` or `nan`");
        }
        Some(self.take_token_in_lowercase())
    }

    fn take_token_in_lowercase(&mut self) -> String {
        let text = String::from_utf8_lossy(self.token_bytes()).to_ascii_lowercase();
        self.advance();
        text
    }
}

/// Maps a type keyword such as `int32` or `group` to its `Kind`.
pub fn kind_of_keyword(word: &[u8]) -> Option<Kind> {
    // `Kind` parses case-insensitively, but `String` would be a message or enum name.
    if word.iter().any(u8::is_ascii_uppercase) {
        return None;
    }
    let word = str::from_utf8(word).ok()?;
    match word.parse().ok()? {
        // Message and enum types are referenced by name, not by keyword.
        Kind::Message | Kind::Enum => None,
        kind => Some(kind),
    }
}

/// Rounds `number` to `float` precision and formats it in scientific notation. Non-numeric input is
/// returned unchanged.
fn round_to_float(number: String) -> String {
    /// The number halfway between the largest `float` and infinity. `protoc` rounds it down.
    const HALFWAY_TO_INFINITY: f64 = 3.402_823_567_797_336_6e38;

    let Ok(value) = number.parse::<f64>() else {
        return number;
    };
    #[expect(clippy::cast_possible_truncation, reason = "the field is a `float`")]
    let rounded = if value.to_bits() == HALFWAY_TO_INFINITY.to_bits() {
        f32::MAX
    } else {
        value as f32
    };
    format!("{rounded:e}")
}

/// Returns the name of a map field's entry message: `FooBarEntry` for `foo_bar`.
fn map_entry_name(field_name: &str) -> String {
    // JSON name conversion capitalizes the letter after each underscore, so a leading underscore
    // yields PascalCase.
    default_json_name(&format!("_{field_name}"))
        .chain("Entry".chars())
        .collect()
}

/// Creates a map entry message. Its fields inherit the map field's `features`.
fn map_entry<'a>(
    name: String,
    map_type: WrittenMapType<'a>,
    features: &EncodedFeatures,
) -> MessageDescriptor<'a> {
    MessageDescriptor {
        name: Cow::Owned(name),
        fields: vec![
            map_entry_field("key", 1, map_type.key, features),
            map_entry_field("value", 2, map_type.value, features),
        ],
        map_entry: true,
        ..MessageDescriptor::default()
    }
}

fn map_entry_field<'a>(
    name: &'static str,
    number: i32,
    field_type: WrittenType<'a>,
    features: &EncodedFeatures,
) -> FieldDescriptor<'a> {
    FieldDescriptor {
        name: Cow::Borrowed(name),
        number,
        label: Some(Label::Optional),
        kind: field_type.kind,
        type_name: field_type.name,
        features: features.clone(),
        ..FieldDescriptor::default()
    }
}
