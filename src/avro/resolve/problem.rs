//! What a reader does not get from a writer.

use crate::model::{Direction, OldNew};

/// A declaration that a reader cannot read as it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// What is wrong.
    pub kind: Kind,
    /// The full name of the declaration, such as `shop.Order.amount`, as in the proposed schema if it is there.
    pub element: String,
    /// What both versions have, such as `int`, `null | string`, a name, or `absent`.
    pub values: OldNew<String>,
    /// The byte offsets of the declaration in both texts.
    pub offsets: OldNew<Option<usize>>,
    /// Which version reads.
    pub direction: Direction,
}

/// How many problems of one kind are reported. This limits the memory for a large enum that many small ones replace.
pub(super) const MAX_PROBLEMS: usize = 10_000;

/// The kinds of [`Problem`]. Avro's own check, which registries use, finds only the first six.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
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
    /// A record has another simple name.
    RenamedRecord,
    /// The writer lacks the field, and common libraries cannot use the reader's default.
    UnusableDefault,
    /// The new version has such a default, which a reader may need later.
    UnneededDefault,
    /// A type has another namespace.
    RenamedNamespace,
    /// A field or symbol is new.
    Added(Member),
    /// A field or symbol is gone.
    Removed(Member),
    /// The reader sees the default of an enum instead of a symbol.
    ReplacedSymbol,
    /// A field has the place of another one and a similar type, but no alias for it.
    RenamedField,
    /// The reader's type cannot hold all values of the writer's exactly.
    Inexact,
}

/// A part of a record or an enum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Member {
    /// Of a record.
    Field,
    /// Of an enum.
    Symbol,
}

impl Kind {
    /// A problem with the writer's and the reader's value and place.
    pub(super) fn at(
        self,
        element: String,
        values: [&str; 2],
        at: [usize; 2],
        reads: Direction,
    ) -> Problem {
        let (values, places) = (
            reads.old_new(values).map(str::to_owned),
            reads.old_new(at).map(Some),
        );
        Problem {
            kind: self,
            element,
            values,
            offsets: places,
            direction: reads,
        }
    }
    /// Whether it is the same whichever version reads.
    pub fn is_edit(self) -> bool {
        matches!(
            self,
            Self::UnneededDefault | Self::Added(_) | Self::Removed(_)
        )
    }

    /// Whether it only looks like an edit. Across several versions, both fields may have existed side by side.
    pub fn is_guess(self) -> bool {
        self == Self::RenamedField
    }

    /// Whether Avro's own check finds it.
    pub fn is_rejected(self) -> bool {
        use Kind::{InvalidDefault, MissingDefault, Root, Type, UnionMember, Unresolvable};
        matches!(
            self,
            Type | Root | UnionMember | Unresolvable(_) | MissingDefault | InvalidDefault
        )
    }
}
