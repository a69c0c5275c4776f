//! The results of a comparison, as data. The words for them are in [`crate::avro::rules`].

use crate::model::{Direction, OldNew, WriterReader};

/// How many problems of one kind are reported. This limits the memory for a large enum that many
/// small ones replace.
pub(super) const MAX_PROBLEMS: usize = 10_000;

/// A declaration that a reader cannot read as it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// What is wrong.
    pub kind: ProblemKind,
    /// The full name of the declaration, such as `shop.Order.amount`. If the proposed schema has
    /// the declaration, this is its name there.
    pub element: String,
    /// What each version has, such as `int`, `null | string`, a name, or `absent`.
    pub values: OldNew<String>,
    /// The byte offset of the declaration in the text of each version.
    pub offsets: OldNew<Option<usize>>,
    /// Which version reads.
    pub direction: Direction,
}

impl Problem {
    /// Creates a problem from what the writer and the reader have, and where they have it.
    pub(super) fn new(
        kind: ProblemKind,
        element: String,
        values: WriterReader<&str>,
        offsets: WriterReader<usize>,
        direction: Direction,
    ) -> Self {
        Self {
            kind,
            element,
            values: values.map(str::to_owned).versions(direction),
            offsets: offsets.map(Some).versions(direction),
            direction,
        }
    }
}

/// The kinds of [`Problem`]. Avro's own check, which registries use, finds only the first six.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProblemKind {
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
    /// The new version has a default that common libraries cannot use. A reader may need it later.
    UnneededDefault,
    /// A type has another namespace.
    RenamedNamespace,
    /// A field or symbol is new.
    Added(AvroMember),
    /// A field or symbol is gone.
    Removed(AvroMember),
    /// The reader sees the default of an enum instead of a symbol.
    ReplacedSymbol,
    /// A field has the place of another one and a similar type, but no alias for it.
    RenamedField,
    /// The reader's type cannot hold all values of the writer's exactly.
    Inexact,
}

impl ProblemKind {
    /// Returns whether the problem only says what was edited, such as that a field was added. Such
    /// a problem is the same whichever version reads.
    pub fn is_edit(self) -> bool {
        matches!(
            self,
            Self::UnneededDefault | Self::Added(_) | Self::Removed(_)
        )
    }

    /// Returns whether the problem is a guess at what people did. A field may only seem to replace
    /// another: in a version between the two that are compared, both may have existed side by side.
    pub fn is_guess(self) -> bool {
        self == Self::RenamedField
    }

    /// Returns whether Avro's own check finds the problem.
    pub fn is_rejected(self) -> bool {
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

/// What records and enums consist of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum AvroMember {
    /// A field of a record.
    Field,
    /// A symbol of an enum.
    Symbol,
}
