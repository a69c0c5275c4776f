//! What differs between two versions of a declaration.
//!
//! A diff lists all changes, whether a rule understands them or not. So a change has no level, no
//! direction and no prose.

use std::fmt;

use itertools::Itertools;

use crate::model::OldNew;
use crate::wording;

/// How a value that one version lacks is written in tables.
const ABSENT: &str = "absent";

/// Whether a finding is about an added, a removed or an edited declaration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ChangeKind {
    /// Only the new version has the declaration.
    Addition,
    /// Only the old version has the declaration.
    Removal,
    /// The declaration was edited, or the finding is not about a declaration.
    Other,
}

/// A property of a declaration that has another value now.
///
/// A declaration that is added or removed has one change. For a field or an enum value of
/// Protobuf, its `number` comes or goes. For anything else, its `name` does.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Change {
    /// What changed.
    pub property: Property,
    /// The values as users write them, such as `int32`. `None` if a version has no such value.
    pub values: OldNew<Option<String>>,
}

impl Change {
    /// Makes a change between two values that are both there.
    pub(crate) fn new(property: Property, values: OldNew<impl fmt::Display>) -> Self {
        Self::optional(property, values.map(Some))
    }

    /// Makes a change in which a version may lack the value.
    pub(crate) fn optional(property: Property, values: OldNew<Option<impl fmt::Display>>) -> Self {
        Self {
            property,
            values: values.map(|value| value.map(|value| value.to_string())),
        }
    }

    /// Makes a change for a value that only the new version has.
    pub(crate) fn added(property: Property, value: impl fmt::Display) -> Self {
        Self::optional(property, OldNew::only_new(value))
    }

    /// Makes a change for a value that only the old version has.
    pub(crate) fn removed(property: Property, value: impl fmt::Display) -> Self {
        Self::optional(property, OldNew::only_old(value))
    }

    /// Returns this change of an `element` as one of the field or method that uses its type.
    pub(crate) fn inside(&self, element: String) -> Self {
        let property = self.property.clone();
        Self {
            property: Property::Inside(Box::new(InnerProperty { element, property })),
            values: self.values.clone(),
        }
    }

    /// Returns the first changes of a long list, and one more that stands for the others. That one
    /// differs if any of them does.
    pub(crate) fn abridge(mut changes: Vec<Self>) -> Vec<Self> {
        const LISTED: usize = 10;

        if changes.len() > LISTED {
            let others = changes.split_off(LISTED);
            let hash = wording::short_hash(&others.iter().join("\n"));
            let summary = format!("{} more changes ({hash})", others.len());
            changes.push(Self::added(Property::Content, summary));
        }
        changes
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

    /// Returns both values, with the word `absent` for one that is not there.
    pub fn texts(&self) -> OldNew<&str> {
        self.values
            .as_ref()
            .map(|value| value.as_deref().unwrap_or(ABSENT))
    }
}

/// Shows a change on one line: `type: int32 to int64`.
impl fmt::Display for Change {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let OldNew { old, new } = self.texts();
        write!(formatter, "{}: {old} to {new}", self.property)
    }
}

/// Something that a declaration has. It is shown with the name that users know: `json_name`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum Property {
    /// The name. That of a type is its full name, and that of a file its path.
    Name,
    /// The number of a field or an enum value.
    Number,
    /// The name of a field in JSON.
    JsonName,
    /// How a value is written in JSON, such as `a number`.
    JsonForm,
    /// The file that declares something.
    File,
    /// The message around the declaration of a type.
    Parent,
    /// The package of a type or a file. In Avro, the namespace.
    Package,
    /// The type of a field. In Avro, also that of a whole schema.
    Type,
    /// `optional`, `required` or `repeated`.
    Label,
    /// What readers see if a field is missing. For an enum of Protobuf, that is its first value.
    Default,
    /// The order of the fields that both versions of an Avro record have.
    FieldOrder,
    /// The fields that are in a oneof.
    Oneof,
    /// Whether readers can tell a missing field from one that is zero.
    Presence,
    /// Whether a list of numbers is written as one block.
    Packed,
    /// Whether readers reject a string that is not valid UTF-8.
    Utf8Validation,
    /// Whether an enum is open or closed.
    EnumType,
    /// The numbers and names that a message or an enum reserves.
    Reserved,
    /// The numbers that a message leaves to extensions.
    Extensions,
    /// Whether other files can use a type.
    Visibility,
    /// Whether a declaration is deprecated.
    Deprecated,
    /// The type of the requests of a method.
    Request,
    /// The type of the responses of a method.
    Response,
    /// Whether a method streams its requests, its responses, both or none.
    Streaming,
    /// The syntax or edition of a file.
    Syntax,
    /// The files that a file imports with `import public`.
    PublicImports,
    /// What a file, a link or a submodule contains, where that cannot be taken apart.
    Content,
    /// An option of Protobuf, such as `go_package` or `(acme.auth)`, or an attribute of Avro, such
    /// as `doc` or `logicalType`.
    Option(Box<str>),
    /// A property of a member of the type that replaces the type of a field or method.
    Inside(Box<InnerProperty>),
}

impl Property {
    /// Returns the property for the option or attribute with this name.
    pub(crate) fn option(name: &str) -> Self {
        Self::Option(name.into())
    }

    /// Whether it says which declaration something is, and where to find it.
    pub(crate) fn is_identity(&self) -> bool {
        matches!(
            self,
            Self::Name | Self::Number | Self::JsonName | Self::File | Self::Parent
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

/// A property of another declaration than the edited one: `shop.Payment.cents.type`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct InnerProperty {
    /// The full name of that declaration.
    pub element: String,
    /// Its property.
    pub property: Property,
}
