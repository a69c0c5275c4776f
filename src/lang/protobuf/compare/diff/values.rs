//! Formats property values the way users write them.

use itertools::Itertools;

use crate::compiler::schema::{
    DefaultValue, ElementId, Enum, EnumValue, Field, Method, Pool, Reserved, Target,
};
use crate::model::OldNew;

/// The maximum number of enum values scanned to find the name of a default.
const MAX_SEARCHED_VALUES: usize = 1_000;

/// Formats the types of two fields as written. If the results are identical, they are disambiguated
/// by kind and full name: `enum shop.Status` and `message shop.Status`.
pub fn type_texts(
    pools: OldNew<&Pool>,
    ids: OldNew<ElementId>,
    fields: OldNew<&Field>,
) -> OldNew<String> {
    let sides = pools.zip(fields).zip(pools.file_ids(ids));
    let written = sides.map(|((pool, field), file)| {
        let name = pool.type_name(file, field);
        // A map is `repeated` too, so no change of the label would tell that the other field is a list.
        if field.is_repeated && !field.is_map && fields.old.is_map != fields.new.is_map {
            return format!("repeated {name}");
        }
        name
    });
    if written.old != written.new {
        return written;
    }

    pools.zip(fields).map(|(pool, field)| {
        let name = pool.target_name(pool.used_type(field)).unwrap_or_default();
        format!("{} {name}", field.kind.name().to_lowercase())
    })
}

pub(super) fn presence(field: &Field) -> &'static str {
    if field.has_presence {
        "explicit"
    } else {
        "implicit"
    }
}

pub(super) fn label(field: &Field) -> &'static str {
    match (field.is_repeated, field.is_required) {
        (false, false) => "optional",
        (false, true) => "required",
        (true, false) => "repeated",
        // Possible in a descriptor that sets `LEGACY_REQUIRED` for the whole file.
        (true, true) => "required repeated",
    }
}

/// Formats the defaults of two fields, quoting strings and naming enum values. Message and repeated
/// fields have no default.
pub fn default_texts(pools: OldNew<&Pool>, fields: OldNew<&Field>) -> OldNew<Option<String>> {
    let values = pools
        .zip(fields)
        .map(|(pool, field)| default_of_enum_field(pool, field));
    if let Some(values) = values.both() {
        return enum_value_texts(values).map(Some);
    }

    fields.zip(values).map(|(field, value)| {
        if let Some(value) = value {
            return Some(value.name.to_string());
        }
        if let Some(written) = field.unresolved_default() {
            return Some(written.to_owned());
        }
        Some(match field.default_value()? {
            DefaultValue::String(text) => format!("{text:?}"),
            DefaultValue::Bytes(bytes) => format!("\"{}\"", bytes.escape_ascii()),
            other => other.to_string(),
        })
    })
}

/// Formats the first value of each enum, which is its implicit default.
pub fn enum_default_texts(enums: OldNew<&Enum>) -> Option<OldNew<String>> {
    let first_values = enums.map(|enumeration| enumeration.values.first());
    first_values.both().map(enum_value_texts)
}

fn default_of_enum_field<'p>(pool: &'p Pool, field: &Field) -> Option<&'p EnumValue> {
    let (Target::Enum(id), DefaultValue::Enum(number)) = (field.target, field.default_value()?)
    else {
        return None;
    };
    let mut values = pool[id].values.iter().take(MAX_SEARCHED_VALUES);
    values.find(|value| value.number == *number)
}

/// Formats two enum values by name, adding their numbers if the names are equal.
fn enum_value_texts(values: OldNew<&EnumValue>) -> OldNew<String> {
    if values.old.name == values.new.name {
        values.map(|value| format!("{}={}", value.name, value.number))
    } else {
        values.map(|value| value.name.to_string())
    }
}

pub fn enum_type(enumeration: &Enum) -> &'static str {
    if enumeration.closed { "closed" } else { "open" }
}

/// Returns a method's streaming mode, such as `server streaming`.
pub(super) fn streaming(method: &Method) -> &'static str {
    match (method.client_streaming, method.server_streaming) {
        (false, false) => "unary",
        (true, false) => "client streaming",
        (false, true) => "server streaming",
        (true, true) => "bidirectional streaming",
    }
}

/// Formats the operands of a `reserved` or `extensions` statement, or returns `None` if there are
/// none.
pub(super) fn ranges_and_names(reserved: &Reserved) -> Option<String> {
    let ranges = reserved.numbers().iter().copied().map(Reserved::range_text);
    let names = reserved.names().iter().map(|name| format!("{name:?}"));
    list(ranges.chain(names))
}

/// Joins items with commas. Returns `None` if there are none.
pub(super) fn list(items: impl Iterator<Item = impl std::fmt::Display>) -> Option<String> {
    let mut items = items.peekable();
    items.peek()?;
    Some(items.join(", "))
}
