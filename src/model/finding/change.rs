//! Differences between two versions of a declaration.
//!
//! A diff lists every change, whether or not a rule handles it, so changes carry no level,
//! direction or description.

use std::fmt;

use itertools::Itertools;

use crate::model::{Direction, OldNew};
use crate::wording;

/// The placeholder for a missing value in tables.
const ABSENT: &str = "absent";

/// Whether a declaration was added, removed or edited.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ChangeKind {
    /// The declaration exists only in the new version.
    Addition,
    /// The declaration exists only in the old version.
    Removal,
    /// The declaration was edited, or the finding is not about a declaration.
    Other,
}

/// A change to one property of a declaration.
///
/// A change is a fact about the two versions. What it does to readers is in the finding's message.
///
/// Adding or removing a declaration is a change in which one value is absent. Its property is `number`
/// for Protobuf fields and enum values, and `name` for everything else. An Avro field can also have `type`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Change {
    /// The property that changed.
    pub property: Property,
    /// The values in source notation, such as `int32`. `None` where the property is absent.
    pub values: OldNew<Option<String>>,
    /// For a large Avro union, the members that differ, as in "lost `A` and gained `B`". The `values` cannot
    /// tell, because they may be truncated.
    pub(crate) union_summary: Option<String>,
    /// If a number passes from one member to another, their names. These are full names in a change of another declaration.
    pub(crate) handover: Option<Box<OldNew<String>>>,
}

impl Change {
    /// Creates a change in which both values are present.
    pub(crate) fn new(property: Property, values: OldNew<impl fmt::Display>) -> Self {
        Self::optional(property, values.map(Some))
    }

    /// Creates a change in which either value can be absent.
    pub(crate) fn optional(property: Property, values: OldNew<Option<impl fmt::Display>>) -> Self {
        Self {
            property,
            values: values.map(|value| value.map(|value| value.to_string())),
            union_summary: None,
            handover: None,
        }
    }

    /// Creates a change for a value that exists only in the new version.
    pub(crate) fn added(property: Property, value: impl fmt::Display) -> Self {
        Self::optional(property, OldNew::only_new(value))
    }

    /// Creates a change for a value that exists only in the old version.
    pub(crate) fn removed(property: Property, value: impl fmt::Display) -> Self {
        Self::optional(property, OldNew::only_old(value))
    }

    /// Creates a change for a value that exists only in the version that writes in `direction`.
    pub(crate) fn only_in_writer(property: Property, value: &str, direction: Direction) -> Self {
        match direction {
            Direction::Backward => Self::removed(property, value),
            Direction::Forward => Self::added(property, value),
        }
    }

    /// Creates the precondition that the field or enum value with the simple `name` has a reused `number`, on this branch or another.
    pub(crate) fn holder_of_number(name: String, number: i32) -> Self {
        Self::new(Property::Number, OldNew::from([number, number])).inside(name)
    }

    /// Records the `names` of the members between which this number passes, if it does.
    pub(crate) fn with_handover(self, names: Option<OldNew<String>>) -> Self {
        let handover = names.map(Box::new);
        Self { handover, ..self }
    }

    /// Qualifies this change's property with `element`, so that the change can be reported on a
    /// field or method whose type contains `element`.
    pub(crate) fn inside(&self, element: String) -> Self {
        let property = self.property.clone();
        Self {
            property: Property::Inside(Box::new(InnerProperty { element, property })),
            ..self.clone()
        }
    }

    /// Truncates a long list of changes and appends a summary entry. The summary includes a hash,
    /// so it differs whenever the omitted changes do.
    pub(crate) fn abridge(mut changes: Vec<Self>) -> Vec<Self> {
        const LISTED: usize = 10;

        if changes.len() > LISTED {
            let others = changes.split_off(LISTED);
            let hash = wording::short_hash(others.iter().join("\n"));
            let summary = format!("{} more changes ({hash})", others.len());
            changes.push(Self::added(Property::Content, summary));
        }
        changes
    }

    /// Whether this only pins an unchanged type, or property of another declaration, on which an accepted break depends.
    pub(crate) fn is_precondition(&self) -> bool {
        (self.property == Property::Type || self.property.element().is_some())
            && self.values.old == self.values.new
    }

    pub(crate) fn kind(&self) -> ChangeKind {
        match (&self.property, &self.values.old, &self.values.new) {
            (Property::Name | Property::Number | Property::Type, None, Some(_)) => {
                ChangeKind::Addition
            }
            (Property::Name | Property::Number | Property::Type, Some(_), None) => {
                ChangeKind::Removal
            }
            _ => ChangeKind::Other,
        }
    }

    /// Returns both values, substituting `absent` for a missing value.
    pub fn texts(&self) -> OldNew<&str> {
        self.values
            .as_ref()
            .map(|value| value.as_deref().unwrap_or(ABSENT))
    }
}

/// Formats the change on one line: `type: int32 to int64`.
impl fmt::Display for Change {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let OldNew { old, new } = self.texts();
        write!(formatter, "{}: {old} to {new}", self.property)
    }
}

/// A property of a declaration, displayed by its user-facing name, such as `json_name`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum Property {
    /// The name. For a type this is the full name, and for a file it is the path.
    Name,
    /// The number of a field or an enum value.
    Number,
    /// The name of a field in JSON.
    JsonName,
    /// The JSON representation of a value, such as `a number`.
    JsonForm,
    /// The declaring file.
    File,
    /// The message that encloses a nested type.
    Parent,
    /// The package of a type or a file. In Avro, the namespace.
    Package,
    /// The type of a field, or of a whole Avro schema.
    Type,
    /// The full names of the two types of a switch: one is used instead of the other, and is not known to be a
    /// rename. The finding's other changes then compare these two types.
    UsedType,
    /// The full name of a record that joined or left an Avro union.
    UnionMember,
    /// `optional`, `required` or `repeated`.
    Label,
    /// The value that readers use for a missing field. For a Protobuf enum, this is its first
    /// value.
    Default,
    /// The order of the fields common to both versions of an Avro record.
    FieldOrder,
    /// The members of a oneof, without added and removed fields.
    Oneof,
    /// Whether readers can distinguish an unset field from a zero value.
    Presence,
    /// Whether a repeated numeric field uses packed encoding.
    Packed,
    /// Whether readers reject a string that is not valid UTF-8.
    Utf8Validation,
    /// Whether an enum is open or closed.
    EnumType,
    /// The numbers and names that a message or an enum reserves.
    Reserved,
    /// The extension ranges of a message.
    Extensions,
    /// Whether other files can use a type.
    Visibility,
    /// Whether a declaration is deprecated.
    Deprecated,
    /// The request type of a method.
    Request,
    /// The response type of a method.
    Response,
    /// Whether a method streams requests, responses, both or neither.
    Streaming,
    /// The syntax or edition of a file.
    Syntax,
    /// The files that a file imports with `import public`.
    PublicImports,
    /// The opaque contents of a file or submodule.
    Content,
    /// A Protobuf option, such as `go_package` or `(acme.auth)`, or an Avro attribute, such as
    /// `doc` or `logicalType`.
    Option(Box<str>),
    /// A property of a member of the new type, when a field or method switches to a different type.
    Inside(Box<InnerProperty>),
}

impl Property {
    /// Returns the property for the option or attribute with this name.
    pub(crate) fn option(name: &str) -> Self {
        Self::Option(name.into())
    }

    /// Returns the full name of the other declaration, if this is a property of one.
    pub(crate) fn element(&self) -> Option<&str> {
        match self {
            Self::Inside(inner) => Some(&inner.element),
            _ => None,
        }
    }

    /// Whether this property identifies or locates a declaration.
    pub(crate) fn is_identity(&self) -> bool {
        matches!(
            self,
            Self::Name | Self::UsedType | Self::Number | Self::JsonName | Self::File | Self::Parent
        )
    }
}

impl fmt::Display for Property {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Option(name) => formatter.write_str(name),
            Self::Inside(inner) => write!(formatter, "{}.{}", inner.element, inner.property),
            _ => formatter.write_str(self.into()),
        }
    }
}

/// A property of a declaration other than the edited one, such as `shop.Payment.cents.type`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct InnerProperty {
    /// The full name of the declaration that has the property.
    pub element: String,
    /// The property that differs.
    pub property: Property,
}

impl ChangeKind {
    /// Returns what the `changes` of one finding do to its element.
    pub(crate) fn of(changes: &[Change]) -> Self {
        // A member that only one of two different types has was neither added nor removed.
        if changes
            .iter()
            .any(|change| change.property == Property::UsedType)
        {
            return Self::Other;
        }
        changes.first().map_or(Self::Other, Change::kind)
    }
}
