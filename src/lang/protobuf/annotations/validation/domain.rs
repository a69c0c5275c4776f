//! The value domain of a field, which determines the rules that apply to it.

use super::number::Scale;
use crate::compiler::schema::{Field, Kind, Pool, Target};

/// The set of possible values for a field, list item, map key or map value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Domain {
    /// Numbers, booleans, enums, durations and timestamps.
    Number(Scale),
    String,
    Bytes,
    /// `google.protobuf.Any`. Its rules apply to the type URL, which is a string.
    Any,
    FieldMask,
    List,
    Map,
    /// Any other message.
    Message,
}

impl Domain {
    /// Whether this domain is validated as a string or bytes.
    pub fn is_text(self) -> bool {
        matches!(self, Self::String | Self::Bytes | Self::Any)
    }

    /// Whether rules for `other` can be evaluated on values from this domain.
    pub fn is_evaluated_by(self, other: Self) -> bool {
        match (self, other) {
            (Self::Number(one), Self::Number(other)) if one.is_integer() => other.is_integer(),
            (Self::String, Self::Bytes) => true,
            _ => self == other,
        }
    }
}

/// A type for the purposes of validation. Wrappers such as `Int32Value` are treated as the wrapped
/// type.
#[derive(Clone, Copy, Debug)]
pub struct ValidatedType {
    pub domain: Domain,
    /// The option field that holds the rules for this type, such as `sint32`.
    pub rules_name: &'static str,
    /// The referenced message or enum, if any.
    pub target: Target,
}

impl ValidatedType {
    /// The type of a whole field, which may be a list or a map.
    pub fn of_field(pool: &Pool, field: &Field) -> Self {
        let (domain, rules_name) = if field.is_map {
            (Domain::Map, "map")
        } else if field.is_repeated {
            (Domain::List, "repeated")
        } else {
            return Self::of_one_value(pool, field);
        };
        Self {
            domain,
            rules_name,
            target: Target::Scalar,
        }
    }

    /// The type of a field, or of its items if it is repeated.
    pub fn of_one_value(pool: &Pool, field: &Field) -> Self {
        let name = pool.target_name(field.target).unwrap_or_default();
        let (domain, rules_name) = match name.strip_prefix("google.protobuf.") {
            Some("Any") => (Domain::Any, "any"),
            Some("Duration") => (Domain::Number(Scale::Duration), "duration"),
            Some("Timestamp") => (Domain::Number(Scale::Timestamp), "timestamp"),
            Some("FieldMask") => (Domain::FieldMask, "field_mask"),
            Some(other) => domain_and_name(wrapped_kind(other).unwrap_or(field.kind)),
            None => domain_and_name(field.kind),
        };
        Self {
            domain,
            rules_name,
            target: field.target,
        }
    }

    /// An enum from a missing import, whose values are not known.
    pub fn unknown_enum() -> Self {
        let (domain, rules_name) = domain_and_name(Kind::Enum);
        Self {
            domain,
            rules_name,
            target: Target::Scalar,
        }
    }
}

/// Returns the type wrapped by a well-known wrapper, given the wrapper's simple name.
fn wrapped_kind(name: &str) -> Option<Kind> {
    let kind: Kind = name.strip_suffix("Value")?.parse().ok()?;
    // Despite its name, `EnumValue` is not a wrapper.
    if kind == Kind::Enum {
        return None;
    }
    Some(kind)
}

/// Returns the domain of `kind` and the name of the option field that holds its rules.
fn domain_and_name(kind: Kind) -> (Domain, &'static str) {
    match kind {
        Kind::Double => (Domain::Number(Scale::Double), "double"),
        Kind::Float => (Domain::Number(Scale::Float), "float"),
        Kind::Int32 => (Domain::Number(Scale::Int32), "int32"),
        Kind::Sint32 => (Domain::Number(Scale::Int32), "sint32"),
        Kind::Sfixed32 => (Domain::Number(Scale::Int32), "sfixed32"),
        Kind::Enum => (Domain::Number(Scale::Int32), "enum"),
        Kind::Int64 => (Domain::Number(Scale::Int64), "int64"),
        Kind::Sint64 => (Domain::Number(Scale::Int64), "sint64"),
        Kind::Sfixed64 => (Domain::Number(Scale::Int64), "sfixed64"),
        Kind::Uint32 => (Domain::Number(Scale::Uint32), "uint32"),
        Kind::Fixed32 => (Domain::Number(Scale::Uint32), "fixed32"),
        Kind::Uint64 => (Domain::Number(Scale::Uint64), "uint64"),
        Kind::Fixed64 => (Domain::Number(Scale::Uint64), "fixed64"),
        Kind::Bool => (Domain::Number(Scale::Bool), "bool"),
        Kind::String => (Domain::String, "string"),
        Kind::Bytes => (Domain::Bytes, "bytes"),
        Kind::Message | Kind::Group => (Domain::Message, "message"),
    }
}
