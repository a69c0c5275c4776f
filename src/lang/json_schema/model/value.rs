//! JSON values: the text of a schema, the members of an `enum`, and witnesses.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{BitAnd, BitOr};
use std::sync::Arc;

use itertools::Itertools;
use strum::VariantArray;

use super::decimal::Decimal;

/// The name of a property or a keyword.
pub type Name = Arc<str>;

/// A JSON value, with the equality of JSON Schema: `1.0` equals `1`. Cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    Null,
    Boolean(bool),
    Number(Decimal),
    String(Arc<str>),
    Array(Arc<[Value]>),
    /// The members are sorted by key.
    Object(Arc<[Member]>),
}

/// A member of an object. Comparisons ignore its offset.
#[derive(Clone, Debug)]
pub struct Member {
    pub key: Name,
    /// The byte offset of the key in its file, or zero in a witness.
    pub offset: usize,
    pub value: Value,
}

impl Value {
    /// Creates an object. Of two members with one key, the last wins.
    pub fn object(mut members: Vec<Member>) -> Self {
        members.reverse();
        members.sort_by(|left, right| left.key.cmp(&right.key));
        members.dedup_by(|left, right| left.key == right.key);
        Self::Object(members.into())
    }

    pub fn kind(&self) -> Kind {
        match self {
            Self::Null => Kind::Null,
            Self::Boolean(_) => Kind::Boolean,
            Self::Number(number) if number.is_integer() => Kind::Integer,
            Self::Number(_) => Kind::Fraction,
            Self::String(_) => Kind::String,
            Self::Array(_) => Kind::Array,
            Self::Object(_) => Kind::Object,
        }
    }

    pub fn as_str(&self) -> Option<&Arc<str>> {
        match self {
            Self::String(text) => Some(text),
            _ => None,
        }
    }

    /// Returns no members unless this is an object.
    pub fn members(&self) -> &[Member] {
        match self {
            Self::Object(members) => members,
            _ => &[],
        }
    }

    /// Returns no items unless this is an array.
    pub fn items(&self) -> &[Self] {
        match self {
            Self::Array(items) => items,
            _ => &[],
        }
    }

    pub fn member(&self, key: &str) -> Option<&Member> {
        let members = self.members();
        let index = members.binary_search_by(|member| (*member.key).cmp(key));
        Some(&members[index.ok()?])
    }

    pub fn get(&self, key: &str) -> Option<&Self> {
        Some(&self.member(key)?.value)
    }
}

/// Formats the value as JSON on one line.
impl fmt::Display for Value {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => formatter.write_str("null"),
            Self::Boolean(value) => write!(formatter, "{value}"),
            Self::Number(number) => write!(formatter, "{number}"),
            Self::String(text) => write!(formatter, "{}", serde_json::Value::from(&**text)),
            Self::Array(items) => write!(formatter, "[{}]", items.iter().format(", ")),
            Self::Object(members) => write!(formatter, "{{{}}}", members.iter().format(", ")),
        }
    }
}

impl fmt::Display for Member {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = serde_json::Value::from(&*self.key);
        write!(formatter, "{key}: {}", self.value)
    }
}

impl Ord for Member {
    fn cmp(&self, other: &Self) -> Ordering {
        (&self.key, &self.value).cmp(&(&other.key, &other.value))
    }
}

impl PartialOrd for Member {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Member {
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key && self.value == other.value
    }
}

impl Eq for Member {}

impl Hash for Member {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.key, &self.value).hash(state);
    }
}

/// The types of JSON Schema, with `number` split so that no two overlap. A search tries them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub enum Kind {
    Integer,
    String,
    Boolean,
    Null,
    Fraction,
    Array,
    Object,
}

/// A set of [`Kind`]s.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Kinds(u8);

impl Kinds {
    pub const NONE: Self = Self(0);
    pub const ALL: Self = Self((1 << Kind::VARIANTS.len()) - 1);
    pub const NUMBERS: Self = Self(Self::only(Kind::Integer).0 | Self::only(Kind::Fraction).0);

    pub const fn only(kind: Kind) -> Self {
        Self(1 << kind as u8)
    }

    /// Returns the kinds for a value of the keyword `type`.
    pub fn named(name: &str) -> Option<Self> {
        Some(Self::only(match name {
            "number" => return Some(Self::NUMBERS),
            "integer" => Kind::Integer,
            "string" => Kind::String,
            "boolean" => Kind::Boolean,
            "null" => Kind::Null,
            "array" => Kind::Array,
            "object" => Kind::Object,
            _ => return None,
        }))
    }

    pub fn of_values(values: &[Value]) -> Self {
        let kinds = values.iter().map(|value| Self::only(value.kind()));
        kinds.fold(Self::NONE, BitOr::bitor)
    }

    pub fn contains(self, kind: Kind) -> bool {
        self & Self::only(kind) != Self::NONE
    }
}

impl BitOr for Kinds {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitAnd for Kinds {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}
