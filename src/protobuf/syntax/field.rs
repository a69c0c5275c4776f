//! Fields: labels, types, maps, groups, numbers and default values.

use std::borrow::Cow;

use super::lexer::{self, TokenKind};
use super::options::Options;
use super::parser::{Parser, lossy};
use super::span::Span;
use crate::protobuf::descriptor::features::{EDITION_2023, PROTO2, PROTO3};
use crate::protobuf::descriptor::options::OptionTarget;
use crate::protobuf::descriptor::{
    EncodedFeatures, FieldDescriptor, Kind, Label, MessageDescriptor, default_json_name,
};
use crate::protobuf::schema::DefaultValue;

/// The largest field number.
pub(super) const MAX_NUMBER: i32 = 536_870_911;

/// The messages of a file or message, and the number of this list in its descriptor.
pub(super) type Messages<'m, 'a> = (&'m mut Vec<MessageDescriptor<'a>>, i32);

/// What a field is declared in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Parent {
    Message,
    Oneof,
    Extend,
}

/// The type of a field, or of the key or value of a map.
struct Type<'a> {
    /// A scalar type or [`Kind::Group`].
    kind: Option<Kind>,
    /// The name of a message or enum as written.
    name: Option<Cow<'a, str>>,
    span: Span,
}

/// The scalar type with this keyword, or `group`.
fn keyword(word: &[u8]) -> Option<Kind> {
    if word.iter().any(u8::is_ascii_uppercase) {
        return None;
    }
    let kind = str::from_utf8(word).ok()?.parse().ok();
    kind.filter(|kind| !matches!(kind, Kind::Message | Kind::Enum))
}

impl<'a> Parser<'a> {
    /// Reads a field. Groups and maps add a message to `list`.
    pub(super) fn field(
        &mut self,
        parent: Parent,
        list: Messages<'_, 'a>,
    ) -> Option<FieldDescriptor<'a>> {
        let start = self.token.span;
        let label = self.label(parent);
        if self.word() == b"map" && self.lexer.peek_token() == b'<' {
            return self.map(parent, start, list);
        }
        if self.edition == PROTO2 && label.is_none() && parent != Parent::Oneof {
            let help = if self.has_syntax {
                "write `optional`, `required` or `repeated` before the type"
            } else {
                "for proto3, start the file with `syntax = \"proto3\";`"
            };
            self.report(start, "proto2 fields need a label", help);
            // Without `syntax`, all other fields have the same reason.
            self.has_syntax.then_some(())?;
        }
        let Type { kind, name, span } = self.field_type()?;
        let is_group = kind == Some(Kind::Group);
        self.mark(&[if name.is_some() || is_group { 6 } else { 5 }], span);
        let proto3_optional = self.edition == PROTO3 && label == Some(Label::Optional);
        let (label, type_name) = (label.or(Some(Label::Optional)), name);
        let mut field = FieldDescriptor {
            label,
            kind,
            type_name,
            proto3_optional,
            ..Default::default()
        };
        self.name_and_number(&mut field, parent)?;
        self.field_options(&mut field)?;
        if is_group {
            self.group(&mut field, start, list)?;
        } else {
            self.semicolon()?;
        }
        self.mark(&[], start.to(self.last));
        Some(field)
    }

    fn label(&mut self, parent: Parent) -> Option<Label> {
        let label = match self.word() {
            b"optional" => Label::Optional,
            b"required" => Label::Required,
            b"repeated" => Label::Repeated,
            _ => return None,
        };
        let span = self.token.span;
        self.next();
        self.mark(&[4], span);
        let (message, help) = match label {
            _ if parent == Parent::Oneof => ("fields in a oneof have no label", "remove the label"),
            Label::Optional if self.edition >= EDITION_2023 => (
                "editions have no `optional`",
                "remove it: fields have presence unless `features.field_presence` is `IMPLICIT`",
            ),
            Label::Required if self.edition >= EDITION_2023 => (
                "editions have no `required`",
                "write `[features.field_presence = LEGACY_REQUIRED]` after the number",
            ),
            Label::Required if self.edition == PROTO3 => ("proto3 has no `required`", "remove it"),
            _ => return Some(label),
        };
        self.report(span, message, help);
        Some(label)
    }

    fn field_type(&mut self) -> Option<Type<'a>> {
        let span = self.token.span;
        let Some(kind) = keyword(self.word()) else {
            let (name, span) = self.full_name("a type")?;
            return Some(Type {
                kind: None,
                name: Some(name),
                span,
            });
        };
        self.next();
        if kind == Kind::Group && self.edition == PROTO3 {
            self.report(
                span,
                "proto3 has no groups",
                "declare a message and a field of that type",
            );
        } else if kind == Kind::Group && self.edition != PROTO2 {
            let help = "declare a message, and write `[features.message_encoding = DELIMITED]` after the field's number";
            self.report(span, "editions have no groups", help);
        }
        Some(Type {
            kind: Some(kind),
            name: None,
            span,
        })
    }

    /// Reads the name of a message, which cannot be a scalar type.
    pub(super) fn message_name(&mut self) -> Option<(Cow<'a, str>, Span)> {
        if keyword(self.word()).is_some() {
            self.expected("a message")
        } else {
            self.full_name("a message")
        }
    }

    /// Reads `name = 1`.
    fn name_and_number(&mut self, field: &mut FieldDescriptor<'a>, parent: Parent) -> Option<()> {
        field.name = self.name("a field name")?;
        self.mark(&[1], self.last);
        self.symbol(b'=', "`=` and the field number")?;
        let start = self.token.span;
        field.number = self.integer("the field number")?;
        let span = start.to(self.last);
        self.mark(&[3], span);
        let (message, help) = match field.number {
            ..=0 => ("field numbers start at 1", "choose a larger number"),
            19_000..20_000 => (
                "field numbers 19000 to 19999 are reserved for Protobuf",
                "choose another one",
            ),
            // The extensions of a MessageSet may have larger numbers.
            MAX_NUMBER.. if field.number > MAX_NUMBER && parent != Parent::Extend => (
                "field numbers go up to 536870911",
                "choose a smaller number",
            ),
            _ => return Some(()),
        };
        self.report(span, message, help);
        Some(())
    }

    /// Reads the body of a group, which declares a message and a field with the same name in lower case.
    fn group(
        &mut self,
        field: &mut FieldDescriptor<'a>,
        start: Span,
        list: Messages<'_, 'a>,
    ) -> Option<()> {
        let name = field.name.clone();
        field.name = Cow::Owned(name.to_ascii_lowercase());
        field.type_name = Some(name.clone());
        let message = MessageDescriptor {
            name,
            ..MessageDescriptor::default()
        };
        self.beside_field(start, list, |parser| parser.body(message))
    }

    /// Adds the message of a group or map, which is not inside its field.
    fn beside_field(
        &mut self,
        start: Span,
        (messages, list): Messages<'_, 'a>,
        read: impl FnOnce(&mut Self) -> Option<MessageDescriptor<'a>>,
    ) -> Option<()> {
        let field_path = self.path.split_off(self.path.len().saturating_sub(2));
        self.enter(list, messages.len());
        messages.push(read(self)?);
        self.end(start);
        self.path.extend(field_path);
        Some(())
    }

    /// Reads `map<Key, Value> name = 1;`, which declares a repeated field and a message with a key and a value.
    fn map(
        &mut self,
        parent: Parent,
        start: Span,
        list: Messages<'_, 'a>,
    ) -> Option<FieldDescriptor<'a>> {
        let map = self.token.span;
        if parent != Parent::Message {
            let what = if parent == Parent::Oneof {
                "in a oneof"
            } else {
                "an extension"
            };
            self.report(
                map,
                format!("a map cannot be {what}"),
                "declare a message with the map in it",
            );
        } else if map != start {
            self.report(map, "map fields have no label", "remove the label");
        }
        let types = self.map_type()?;
        let (kind, label) = (Some(Kind::Message), Some(Label::Repeated));
        let mut field = FieldDescriptor {
            label,
            kind,
            ..FieldDescriptor::default()
        };
        self.name_and_number(&mut field, parent)?;
        self.field_options(&mut field)?;
        self.semicolon()?;
        self.mark(&[], start.to(self.last));
        let name: Cow<'a, str> = Cow::Owned(entry_name(&field.name));
        field.type_name = Some(name.clone());
        self.beside_field(start, list, |parser| {
            for (at, part) in (0..).zip(&types) {
                parser.mark(&[2, at], part.span);
                parser.mark(&[2, at, if part.name.is_some() { 6 } else { 5 }], part.span);
                parser.declare(1);
            }
            Some(map_entry(name, types, &field.features))
        })?;
        Some(field)
    }

    /// Reads `map<Key, Value>`.
    fn map_type(&mut self) -> Option<[Type<'a>; 2]> {
        let start = self.token.span;
        self.next();
        self.next();
        let key = self.field_type()?;
        self.symbol(b',', "`,` and the type of the values")?;
        let value = self.field_type()?;
        self.symbol(b'>', "`>`")?;
        let span = start.to(self.last);
        self.mark(&[6], span);
        if matches!(
            key.kind,
            None | Some(Kind::Float | Kind::Double | Kind::Bytes | Kind::Group)
        ) {
            self.report(
                span,
                "invalid type of map keys",
                "use an integer type, `bool` or `string`",
            );
        } else if value.kind == Some(Kind::Group) {
            self.report(
                span,
                "map values cannot be groups",
                "declare a message and use its name",
            );
        }
        Some([key, value])
    }

    /// Reads `[name = value, …]`, if there is one.
    fn field_options(&mut self, field: &mut FieldDescriptor<'a>) -> Option<()> {
        if !self.take(b'[') {
            return Some(());
        }
        let mut options = Options::of(OptionTarget::Field);
        self.list(|parser| match parser.word() {
            b"default" => parser.default_option(field),
            b"json_name" => {
                parser.assignment()?;
                parser
                    .string("a string")
                    .map(|(name, _)| field.set_json_name(Some(lossy(name))))
            }
            _ => parser.option(b"packed", &mut options),
        })?;
        (field.packed, field.options, field.behaviors) =
            (options.flag, options.kept, options.behaviors);
        (field.features, field.is_deprecated) = (options.features, options.is_deprecated);
        self.symbol(b']', "`,` or `]`")
    }

    fn default_option(&mut self, field: &mut FieldDescriptor<'a>) -> Option<()> {
        self.assignment()?;
        let start = self.token.span;
        let value = self.default_value(field.kind)?;
        let span = start.to(self.last);
        self.mark(&[7], span);
        let error = if self.edition == PROTO3 {
            "proto3 has no default values"
        } else if field.label == Some(Label::Repeated) {
            "repeated fields cannot have a default value"
        } else if field.kind == Some(Kind::Group) {
            "groups cannot have a default value"
        } else {
            field.default = Some(Box::new(value));
            return Some(());
        };
        self.report(span, error, "remove `default`");
        Some(())
    }

    /// Reads a default value. Returns a text that [`DefaultValue::parse`] reads as the same value.
    fn default_value(&mut self, kind: Option<Kind>) -> Option<Cow<'a, str>> {
        match kind {
            // The name of an enum value can only be checked once the enum is known.
            None | Some(Kind::Group | Kind::Message | Kind::Enum) => {
                let value = String::from_utf8_lossy(self.bytes());
                self.next();
                Some(value)
            }
            Some(Kind::Bool) => self.boolean(),
            Some(Kind::String) => Some(lossy(self.string("a string")?.0)),
            Some(Kind::Bytes) => Some(self.string("a string")?.0.escape_ascii().to_string().into()),
            Some(kind) => self.default_number(kind),
        }
    }

    fn default_number(&mut self, kind: Kind) -> Option<Cow<'a, str>> {
        let start = self.token.span;
        let sign = if self.take(b'-') && self.word() != b"nan" {
            "-"
        } else {
            ""
        };
        let is_float = matches!(kind, Kind::Float | Kind::Double);
        let text = String::from_utf8_lossy(self.bytes()).to_ascii_lowercase();
        let mut number = match self.token.kind {
            // Floats may be written as octal or hexadecimal integers.
            TokenKind::Integer if is_float => {
                lexer::integer(self.bytes()).map_or(text, |it| it.to_string())
            }
            TokenKind::Integer => text,
            TokenKind::Float if is_float => text,
            TokenKind::Word if is_float && matches!(self.word(), b"inf" | b"nan") => text,
            _ if is_float => return self.expected("a number, `inf` or `nan`"),
            _ => return self.expected("an integer"),
        };
        self.next();
        if kind == Kind::Float
            && let Ok(value) = number.parse()
        {
            number = format!("{:e}", to_float(value));
        }
        let value = format!("{sign}{number}");
        if DefaultValue::parse(kind, &value).is_none() {
            let message = format!(
                "`{value}` is not a valid {}",
                kind.name().to_ascii_lowercase()
            );
            self.report(
                start.to(self.last),
                message,
                "choose a value that fits the type",
            );
        }
        Some(value.into())
    }
}

/// Rounds to a `float`. The number halfway between the largest `float` and infinity is rounded down, as in `protoc`.
#[expect(clippy::cast_possible_truncation, reason = "the field is a `float`")]
fn to_float(value: f64) -> f32 {
    const MIDDLE: f64 = 3.402_823_567_797_336_6e38;
    if value.to_bits() == MIDDLE.to_bits() {
        f32::MAX
    } else {
        value as f32
    }
}

/// Creates the message for the entries of a map field. Its fields have the features of the map field.
fn map_entry<'a>(
    name: Cow<'a, str>,
    types: [Type<'a>; 2],
    features: &EncodedFeatures,
) -> MessageDescriptor<'a> {
    let fields = [("key", 1), ("value", 2)].into_iter().zip(types);
    let fields = fields.map(|((name, number), part)| FieldDescriptor {
        name: name.into(),
        number,
        label: Some(Label::Optional),
        kind: part.kind,
        type_name: part.name,
        features: features.clone(),
        ..FieldDescriptor::default()
    });
    MessageDescriptor {
        name,
        fields: fields.collect(),
        map_entry: true,
        ..MessageDescriptor::default()
    }
}

/// The name of the message for a map field's entries: `FooBarEntry` for `foo_bar`.
fn entry_name(field: &str) -> String {
    default_json_name(&format!("_{field}"))
        .chain("Entry".chars())
        .collect()
}
