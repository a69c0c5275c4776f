//! Where a reader does not get what was written. [`crate::lang::avro::rules`] makes a violation of
//! each such place, and has the words for it.

use super::trigger::Trigger;
use crate::lang::avro::schema::{AvroDeclaration, TypeId};
use crate::model::{Change, Direction, OldNew, Property, WriterReader};

/// A declaration that a reader cannot read as it was written.
#[derive(Clone, Debug)]
pub(in crate::lang::avro) struct Problem {
    /// What is wrong.
    pub kind: ProblemKind,
    /// The full name of the declaration, such as `shop.Order.amount`. If the proposed schema has
    /// the declaration, this is its name there.
    pub element: String,
    /// What each version has, such as `int`, `null | string` or a name.
    pub change: Change,
    /// The byte offset of the declaration in the text of each version.
    pub offsets: OldNew<Option<usize>>,
    /// Which version reads.
    pub direction: Direction,
    /// The changes that the problem accounts for, as far as the diff has them.
    pub causes: Vec<ChangeKey>,
    /// The affected values, if a writer can produce any.
    pub trigger: Option<Trigger>,
}

impl Problem {
    /// Creates a problem without causes, at a place that both the writer and the reader have.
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
            offsets: offsets.map(Some).versions(direction),
            direction,
            causes: Vec::new(),
            trigger: None,
        }
    }

    pub(super) fn triggered_by(self, trigger: Trigger) -> Self {
        Self {
            trigger: Some(trigger),
            ..self
        }
    }
}

/// Finds a change in the diff: a declaration of the new version, and one of its properties.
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

    /// Returns the keys for the name and the namespace of a type.
    pub(super) fn names_of(id: TypeId) -> [Self; 2] {
        [Property::Name, Property::Package]
            .map(|property| Self::new(AvroDeclaration::Type(id), property))
    }
}

/// The kinds of [`Problem`]. Avro's own check, which registries use, finds only the first six.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::lang::avro) enum ProblemKind {
    /// The reader cannot read the type of a field.
    Type,
    /// The reader cannot read the type of the whole schema.
    Root,
    /// The reader cannot read a member of the writer's union.
    UnionMember,
    /// Avro cannot resolve the type at all, for this reason.
    Unresolvable(&'static str),
    /// The writer lacks the field, and the reader has no default for it.
    MissingDefault,
    /// The writer lacks the field, and the reader's default does not fit its type.
    InvalidDefault,
    /// The reader fails on a symbol of an enum.
    UnknownSymbol,
    /// The scale of a decimal or the unit of a time differs.
    Scale,
    /// A member of a union is read as another one, whose fields it has.
    ConfusedMember,
    /// A record has another short name.
    RenamedRecord,
    /// The writer lacks the field, and common libraries cannot use the reader's default.
    UnusableDefault,
    /// A type has another namespace.
    RenamedNamespace,
    /// The reader sees the default of an enum instead of a symbol.
    ReplacedSymbol,
    /// A field seems to be renamed, and has no alias.
    RenamedField,
    /// An alias proves that a field was renamed, but the reader does not apply it.
    AliasedField,
    /// The reader's type cannot hold all values of the writer's exactly.
    Inexact,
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
