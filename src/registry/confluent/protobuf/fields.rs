//! The registry's view of field types and labels.

use crate::compiler::descriptor::Kind;
use crate::compiler::descriptor::features::PROTO3;
use crate::compiler::schema::{Field, Message, MessageId, Pool, Target, is_short_for};
use crate::model::WriterReader;
use crate::wording::simple_name;

/// Enums built into the registry. Their files may be unavailable to us, and any other type from a
/// missing import is assumed to be a message.
const BUILT_IN_ENUMS: [&str; 3] = [
    "google.type.CalendarPeriod",
    "google.type.DayOfWeek",
    "google.type.Month",
];

/// A field type as the registry sees it.
#[derive(Clone, Copy)]
pub(super) enum RegistryType {
    /// A scalar or an enum.
    Scalar(ScalarFamily),
    Message(MessageId),
    /// A map, with its entry message.
    Map(MessageId),
}

/// A group of scalar types that the registry treats as interchangeable, even if values are lost.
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

    /// Whether this is a number, bool or enum.
    pub(super) fn is_numeric(self) -> bool {
        matches!(self, Self::Scalar(family) if family != ScalarFamily::Bytes)
    }
}

/// Whether two fields name the same type, which only one version resolves. In the other, a placeholder message represents
/// it, even if it is an enum.
pub(super) fn is_same_missing_type(
    pools: WriterReader<&Pool>,
    fields: WriterReader<&Field>,
) -> bool {
    let sides = pools.zip(fields);
    let names = sides.map(|(pool, field)| pool.target_name(field.target).unwrap_or_default());
    let is_missing = sides.map(|(pool, field)| pool.is_unknown_type(field.target));
    let (short, full) = match (is_missing.writer, is_missing.reader) {
        (true, false) => (names.writer, names.reader),
        (false, true) => (names.reader, names.writer),
        _ => return false,
    };
    is_short_for(short, full)
}

/// Returns a message's name relative to its package.
pub(super) fn name_in_package(pool: &Pool, id: MessageId) -> &str {
    let message = &pool[id];
    // For a type from a missing import, there is no way to tell where the package ends.
    if pool.is_unknown(id) {
        return simple_name(&message.name);
    }

    let package = &*pool[message.file].package;
    let rest = message.name.strip_prefix(package).unwrap_or(&message.name);
    rest.trim_start_matches('.')
}

/// Returns the field's label as written in the source, if any.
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

/// Looks up a field by number, ignoring groups.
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
