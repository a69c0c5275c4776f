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
    pub places: OldNew<Option<usize>>,
    /// Which version reads.
    pub direction: Direction,
}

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
    /// The reader sees the default of an enum instead of a symbol.
    ReplacedSymbol,
    /// A field has the place of another one and a similar type, but no alias for it.
    RenamedField,
    /// A record has another name, but the same fields.
    RenamedRecord,
    /// The reader's type cannot hold all values of the writer's exactly.
    Inexact,
}

impl Kind {
    /// Whether it only looks like an edit. Across several versions, both fields may have existed side by side.
    pub fn is_guess(self) -> bool {
        self == Self::RenamedField
    }

    /// Whether Avro's own check finds it.
    pub fn is_rejected(self) -> bool {
        use Kind::{InvalidDefault, MissingDefault, Root, Type, UnionMember, Unresolvable};
        matches!(self, Type | Root | UnionMember | Unresolvable(_) | MissingDefault | InvalidDefault)
    }
}
