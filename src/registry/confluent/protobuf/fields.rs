//! Fields with their types and labels, as the registry sees them.

use crate::lang::protobuf::descriptor::Kind;
use crate::lang::protobuf::descriptor::features::PROTO3;
use crate::lang::protobuf::schema::{Field, Message, MessageId, Pool, Target};
use crate::wording::simple_name;

/// The enums that the registry has built in. Our copy of a schema may lack the files that declare
/// them, and any other type from a missing import is taken for a message.
const BUILT_IN_ENUMS: [&str; 3] = [
    "google.type.CalendarPeriod",
    "google.type.DayOfWeek",
    "google.type.Month",
];

/// What the registry knows about the type of a field.
#[derive(Clone, Copy)]
pub(super) enum RegistryType {
    /// A scalar or an enum.
    Scalar(ScalarFamily),
    /// A message.
    Message(MessageId),
    /// A map, with the message for its entries.
    Map(MessageId),
}

/// The scalar types that may replace each other, even if that loses values.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ScalarFamily {
    /// `int32`, `int64`, `uint32`, `uint64`, `bool` and all enums.
    Varint,
    /// `sint32` and `sint64`.
    ZigZag,
    Fixed32,
    Fixed64,
    Float,
    Double,
    /// `string` and `bytes`.
    Bytes,
}

impl RegistryType {
    pub(super) fn of(pool: &Pool, field: &Field) -> Self {
        if let Target::Message(id) = field.target {
            if field.is_map {
                return Self::Map(id);
            }
            if !BUILT_IN_ENUMS.contains(&&*pool[id].name) {
                return Self::Message(id);
            }
        }

        Self::Scalar(match field.kind {
            Kind::Sint32 | Kind::Sint64 => ScalarFamily::ZigZag,
            Kind::Fixed32 | Kind::Sfixed32 => ScalarFamily::Fixed32,
            Kind::Fixed64 | Kind::Sfixed64 => ScalarFamily::Fixed64,
            Kind::Float => ScalarFamily::Float,
            Kind::Double => ScalarFamily::Double,
            Kind::String | Kind::Bytes => ScalarFamily::Bytes,
            _ => ScalarFamily::Varint,
        })
    }

    /// Whether it is a number, a bool or an enum.
    pub(super) fn is_numeric(self) -> bool {
        matches!(self, Self::Scalar(family) if family != ScalarFamily::Bytes)
    }
}

/// Returns the name of a message with those around it, but without its package.
pub(super) fn name_in_package(pool: &Pool, id: MessageId) -> &str {
    let message = &pool[id];
    // Nothing shows where the package of a type from a missing import ends.
    if pool.is_unknown(id) {
        return simple_name(&message.name);
    }

    let package = &*pool[message.file].package;
    let rest = message.name.strip_prefix(package).unwrap_or(&message.name);
    rest.trim_start_matches('.')
}

/// Returns the label that a field of this message has in the source, if it has one.
pub(super) fn written_label(pool: &Pool, message: &Message, field: &Field) -> Option<&'static str> {
    if field.is_map || message.map_entry {
        return None;
    }
    if field.is_repeated {
        return Some("repeated");
    }
    if field.is_required {
        return Some("required");
    }

    let is_optional = match field.oneof {
        Some(index) => message.oneofs[index as usize].synthetic,
        None => pool[message.file].edition < PROTO3,
    };
    if is_optional { Some("optional") } else { None }
}

/// Returns the field with a number, unless it is a group.
pub(super) fn visible_field(message: &Message, number: i32) -> Option<&Field> {
    let field = message.field(number);
    field.filter(|field| field.kind != Kind::Group)
}

/// Whether a field is neither a group nor in a oneof.
pub(super) fn is_plain(message: &Message, field: &Field) -> bool {
    field.kind != Kind::Group && message.declared_oneof_of(field).is_none()
}

pub(super) fn plain_fields(message: &Message) -> impl Iterator<Item = &Field> {
    let fields = message.fields.iter();
    fields.filter(|field| is_plain(message, field))
}
