//! Read problems found during resolution. Each becomes a violation, described by one of the
//! [`crate::lang::avro::rules`].

use super::trigger::{Trigger, TypeIds};
use crate::lang::avro::compiler::{AvroDeclaration, TypeId};
use crate::model::{Change, Direction, OldNew, Property, WriterReader};

/// A declaration whose values are not read back as written.
#[derive(Clone, Debug)]
pub(in crate::lang::avro) struct Problem {
    pub kind: ProblemKind,
    /// The full name of the declaration, such as `shop.Order.amount`, preferring its name in the
    /// proposed schema.
    pub element: String,
    /// The old and new values, such as `int`, `null | string` or a name.
    pub change: Change,
    /// The two named types that are or contain the element, if it is compared as part of them.
    pub owners: Option<TypeIds>,
    /// The symbol or record that the reader takes in place of one that it lacks.
    pub read_as: Option<String>,
    /// The byte offset of the declaration in the text of each version.
    pub offsets: OldNew<Option<usize>>,
    pub direction: Direction,
    /// The changes that this problem explains, if they appear in the diff.
    pub causes: Vec<ChangeKey>,
    /// The affected values, if a writer can produce any.
    pub trigger: Option<Trigger>,
}

impl Problem {
    /// Creates a problem with no causes, located in both the writer and the reader.
    pub(super) fn new(
        kind: ProblemKind,
        element: String,
        change: Change,
        offsets: WriterReader<usize>,
        direction: Direction,
    ) -> Self {
        Self {
            kind,
            element,
            change,
            owners: None,
            read_as: None,
            offsets: offsets.map(Some).versions(direction),
            direction,
            causes: Vec::new(),
            trigger: None,
        }
    }

    /// Whether the problem is outside any record, where no field can be added.
    pub fn is_top_level(&self) -> bool {
        self.trigger.is_some_and(|trigger| trigger.field.is_none())
    }

    /// Returns the records whose field holds the affected values.
    pub fn enclosing_records(&self) -> Option<OldNew<TypeId>> {
        Some(self.trigger?.field?.records.versions(self.direction))
    }

    pub(super) fn triggered_by(self, trigger: Trigger) -> Self {
        Self {
            trigger: Some(trigger),
            ..self
        }
    }
}

/// Identifies a change in the diff by its property and its declaration in the new version.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::lang::avro) struct ChangeKey {
    declaration: AvroDeclaration,
    property: Property,
}

impl ChangeKey {
    pub(in crate::lang::avro) fn new(declaration: AvroDeclaration, property: Property) -> Self {
        Self {
            declaration,
            property,
        }
    }

    /// Returns the keys for the changes to the full name of a type.
    pub(super) fn names_of(id: TypeId) -> [Self; 3] {
        [Property::Name, Property::Package, Property::UsedType]
            .map(|property| Self::new(AvroDeclaration::Type(id), property))
    }
}

/// The kinds of [`Problem`]. Avro's own check, which registries use, finds only the first six.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::lang::avro) enum ProblemKind {
    /// The reader cannot read a field's type.
    Type,
    /// The reader cannot read the root type.
    Root,
    /// The reader cannot read a member of the writer's union.
    UnionMember,
    /// Avro cannot resolve the type at all, for the given reason.
    Unresolvable(ResolutionFailure),
    /// The field is missing from the writer, and the reader has no default.
    MissingDefault,
    /// The field is missing from the writer, and the reader's default does not match its type.
    InvalidDefault,
    /// The reader fails on an unknown enum symbol.
    UnknownSymbol,
    /// A decimal's scale or encoding, or a time type's unit, differs.
    Scale,
    /// A union member is read as a different record with compatible fields.
    ConfusedMember,
    /// A record's short name changed.
    RenamedRecord,
    /// The field is missing from the writer, and common libraries cannot use the reader's default.
    UnusableDefault,
    /// A type's namespace changed.
    RenamedNamespace,
    /// The reader replaces a symbol with the enum's default.
    ReplacedSymbol,
    /// A field appears to have been renamed without an alias.
    RenamedField,
    /// An alias proves that a field was renamed, but the reader does not apply it.
    AliasedField,
    /// The reader's type cannot represent every written value exactly.
    Inexact,
    /// The reader expects a UUID, and the writer can write any string.
    NotUuid,
}

/// Why Avro cannot resolve a type. All but `Endless` arise while it applies aliases, and end the comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::Display)]
pub(in crate::lang::avro) enum ResolutionFailure {
    #[strum(to_string = "a record always contains itself")]
    Endless,
    #[strum(to_string = "aliases do not work with `$` in names")]
    DollarInName,
    #[strum(to_string = "aliases give two fields this name")]
    DuplicateField,
    #[strum(to_string = "aliases give two members of the union the same name")]
    DuplicateMember,
    #[strum(to_string = "aliases need a valid default value in the writer")]
    InvalidDefault,
}

impl ProblemKind {
    /// Returns whether Avro's own check finds the problem.
    pub(in crate::lang::avro) fn is_rejected(self) -> bool {
        matches!(
            self,
            Self::Type
                | Self::Root
                | Self::UnionMember
                | Self::Unresolvable(_)
                | Self::MissingDefault
                | Self::InvalidDefault
        )
    }
}
