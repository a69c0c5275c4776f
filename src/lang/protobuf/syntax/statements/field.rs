//! Fields: labels, types, maps, groups, numbers and default values.
//!
//! Maps and groups are short for a field and a message. As `protoc` does, the parser adds both to
//! the descriptor.

use std::borrow::Cow;

use super::options::ElementOptions;
use crate::lang::protobuf::descriptor::features::{EDITION_2023, PROTO2, PROTO3};
use crate::lang::protobuf::descriptor::options::OptionTarget;
use crate::lang::protobuf::descriptor::{
    EncodedFeatures, FieldDescriptor, Kind, Label, MessageDescriptor, default_json_name,
};
use crate::lang::protobuf::schema::{
    DefaultValue, IMPLEMENTATION_NUMBERS, MAX_FIELD_NUMBER, MIN_FIELD_NUMBER,
};
use crate::lang::protobuf::syntax::lexer::{self, TokenKind};
use crate::lang::protobuf::syntax::parser::{DescriptorList, Parser};
use crate::lang::protobuf::syntax::span::Span;
use crate::lang::protobuf::syntax::tag;

/// What a field is declared in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FieldParent {
    Message,
    /// The oneof with this index in its message.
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

/// The type of a field, or of the key or value of a map, as it is written. It has either a `kind`
/// or a `name`.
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

    /// Returns the part of a field's descriptor that the span of this type belongs to.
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

        // Without `<`, `map` is the name of a type like any other.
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

    /// Parses `optional`, `required` or `repeated`, and reports it if it is not allowed here.
    ///
    /// Unlike in other methods, `None` is no error: it means that the field has no label.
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
            self.report_and_continue(span, "fields in a oneof have no label", "remove the label");
        } else if label == Label::Optional && self.edition >= EDITION_2023 {
            let help =
                "remove it: fields have presence unless `features.field_presence` is `IMPLICIT`";
            self.report_and_continue(span, "editions have no `optional`", help);
        } else if label == Label::Required && self.edition >= EDITION_2023 {
            let help = "write `[features.field_presence = LEGACY_REQUIRED]` after the number";
            self.report_and_continue(span, "editions have no `required`", help);
        } else if label == Label::Required && self.edition == PROTO3 {
            self.report_and_continue(span, "proto3 has no `required`", "remove it");
        }
        Some(label)
    }

    /// Reports a proto2 field without a label.
    ///
    /// A file without a `syntax` statement is proto2, but may be meant as proto3. Then this fails,
    /// because all other fields would get the same error for the same reason.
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
            self.report_and_continue(start, "proto3 has no groups", help);
        } else if kind == Kind::Group && self.edition != PROTO2 {
            let help = "declare a message, and write `[features.message_encoding = DELIMITED]` \
                        after the field's number";
            self.report_and_continue(start, "editions have no groups", help);
        }

        Some(WrittenType {
            kind: Some(kind),
            name: None,
            span: start,
        })
    }

    /// Parses a type that has to be a message, such as `shop.Order` but not `string`.
    pub(super) fn parse_message_type(&mut self) -> Option<Cow<'a, str>> {
        if kind_of_keyword(self.peek_word()).is_some() {
            return self.fail_expected("a message");
        }
        self.parse_full_name("a message")
    }

    /// Parses `price = 1` into `field`, and reports a number that a field cannot have.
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

        // The extensions of a MessageSet may have larger numbers.
        let is_too_large = field.number > MAX_FIELD_NUMBER && parent != FieldParent::Extend;
        if field.number < MIN_FIELD_NUMBER {
            self.report_and_continue(span, "field numbers start at 1", "choose a larger number");
        } else if IMPLEMENTATION_NUMBERS.contains(&field.number) {
            let message = "field numbers 19000 to 19999 are reserved for Protobuf";
            self.report_and_continue(span, message, "choose another one");
        } else if is_too_large {
            let message = "field numbers go up to 536870911";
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

    /// Parses `map<string, Price> prices = 2;`. `start` is the first token of the field, which is
    /// not `map` if it has a label.
    ///
    /// This declares the message `PricesEntry` with a key and a value, which is added to
    /// `messages`, and a repeated field of that type, which is returned.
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

    /// Reports a map that is not directly in a message, or that has a label. The current token is
    /// `map`, and `start` is the first token of the field.
    fn check_map_is_allowed(&mut self, parent: FieldParent, start: Span) {
        let keyword = self.token.span;
        let has_label = keyword != start;
        let help = "declare a message with the map in it";

        match parent {
            FieldParent::Oneof { .. } => {
                self.report_and_continue(keyword, "a map cannot be in a oneof", help);
            }
            FieldParent::Extend => {
                self.report_and_continue(keyword, "a map cannot be an extension", help);
            }
            FieldParent::Message if has_label => {
                self.report_and_continue(keyword, "map fields have no label", "remove the label");
            }
            FieldParent::Message => {}
        }
    }

    /// Parses `map<Key, Value>`, and reports types that a map cannot have.
    fn parse_map_type(&mut self) -> Option<WrittenMapType<'a>> {
        let start = self.token.span;
        self.skip_keyword(b"map");
        self.expect(b'<', "`<`")?;

        let key = self.parse_type()?;
        self.expect(b',', "`,` and the type of the values")?;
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
            self.report_and_continue(span, "invalid type of map keys", help);
        } else if value.is_group() {
            let help = "declare a message and use its name";
            self.report_and_continue(span, "map values cannot be groups", help);
        }
        Some(WrittenMapType { key, value })
    }

    /// Counts the two fields of the map entry that is the current element. They are not written
    /// anywhere, so they get the spans of their types in `map<Key, Value>`.
    fn declare_key_and_value(&mut self, map_type: &WrittenMapType<'_>) {
        for (index, field_type) in (0..).zip([&map_type.key, &map_type.value]) {
            let span = field_type.span;
            self.record_span(&[tag::message::FIELDS, index], span);
            self.record_span(&[tag::message::FIELDS, index, field_type.tag()], span);
            self.count_declarations(1);
        }
    }

    /// Adds the message of the group or map that begins at `start` to `messages`.
    ///
    /// In a descriptor, that message is a sibling of its field. So while `build_message` runs, the
    /// message replaces the field as the current element.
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
    /// Parses `[packed = true, json_name = "id"]` into `field`, if such a list comes next.
    fn parse_field_options(&mut self, field: &mut FieldDescriptor<'a>) -> Option<()> {
        if !self.eat(b'[') {
            return Some(());
        }

        let mut options = ElementOptions::new(OptionTarget::Field);
        self.parse_list(|parser| match parser.peek_word() {
            // `default` and `json_name` look like options, but a descriptor has them in the field
            // itself.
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
            self.report_and_continue(span, "proto3 has no default values", help);
        } else if field.label == Some(Label::Repeated) {
            self.report_and_continue(span, "repeated fields cannot have a default value", help);
        } else if field.kind == Some(Kind::Group) {
            self.report_and_continue(span, "groups cannot have a default value", help);
        } else {
            field.default = Some(Box::new(value));
        }
        Some(())
    }

    /// Parses a default value such as `ACTIVE`, `true`, `"none"` or `-1.5`, for a field of this
    /// kind. Returns a text that [`DefaultValue::parse`] reads as the same value.
    ///
    /// `kind` is `None` if the field's type is a name, which may turn out to be a message or enum.
    fn parse_default_value(&mut self, kind: Option<Kind>) -> Option<Cow<'a, str>> {
        match kind {
            // The name of an enum value can only be checked once the enum is known.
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

    /// Parses the default value of a numeric field, such as `-7`, `1.5e3` or `inf`, and returns it
    /// as text. Reports a value that does not fit the type.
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

    /// Reads the current token, and returns its text in lower case.
    fn take_token_in_lowercase(&mut self) -> String {
        let text = String::from_utf8_lossy(self.token_bytes()).to_ascii_lowercase();
        self.advance();
        text
    }
}

/// Returns the type that a keyword such as `int32` or `group` stands for, or `None` for any other
/// word.
fn kind_of_keyword(word: &[u8]) -> Option<Kind> {
    // Parsing a `Kind` ignores the case, but `String` is the name of a message or enum.
    if word.iter().any(u8::is_ascii_uppercase) {
        return None;
    }
    let word = str::from_utf8(word).ok()?;
    match word.parse().ok()? {
        // These kinds have no keyword. A field writes the name of the message or enum instead.
        Kind::Message | Kind::Enum => None,
        kind => Some(kind),
    }
}

/// Rounds a number to a `float`, and writes it with an exponent. A text that is not a number is
/// returned as it is.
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

/// Returns the name of the message for a map field's entries: `FooBarEntry` for `foo_bar`.
fn map_entry_name(field_name: &str) -> String {
    // A JSON name replaces each underscore by capitalizing the next letter. So with an underscore
    // in front, the first letter is a capital, too.
    default_json_name(&format!("_{field_name}"))
        .chain("Entry".chars())
        .collect()
}

/// Creates the message for the entries of a map field. Its fields have the `features` of the map
/// field.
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

/// Creates the key or the value of a map entry.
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
