//! Lists everything that differs between two versions of a schema.
//!
//! The diff is total: no rule decides what is in it, and it knows no levels and no directions. Each
//! kind of declaration is taken apart without `..`, so a new attribute does not compile until it is
//! compared, or until a comment says why it need not be.
//!
//! These are no changes: comments, layout, the order of declarations, plain imports, and a value
//! that only spells out what was implied.
//!
//! Start at [`Diff::new`] in `build`. It applies `fields`, `types` and `files`, which compare
//! declarations, to a [`Matching`]. `used_members` adds what other versions say about new members.

mod edit;
mod changes;
mod values;
mod fields;
mod types;
mod files;
mod build;
mod addresses;
mod used_members;

pub use addresses::TypeAddress;
pub use build::changed_types;
pub use edit::{Edit, LocatedChange, NodePair};
pub use fields::field_changes;
pub use types::oneof_membership;
pub use used_members::{BranchPrecedent, Earlier, FormerMember, Occasion, UsedMembers};
pub use values::{default_texts, enum_default_texts, enum_type, type_texts};

use super::matching::{Matching, Member, Members};
use super::schema::{ElementId, MessageId, Pool, Target};
use crate::model::{Change, OldNew, Property};

/// All differences between two versions.
#[derive(Debug)]
pub struct Diff<'a> {
    /// Which declarations belong together.
    pub matching: &'a Matching<'a>,
    /// Both schemas.
    pub pools: OldNew<&'a Pool>,
    /// The messages and enums that differ.
    pub types: Vec<TypeDiff<'a>>,
    /// The edits of files, services and methods, and the types that only one version has.
    pub other_edits: Vec<Edit>,
    /// The messages that use an enum that differs, whether they differ themselves or not.
    pub enum_users: Vec<OldNew<MessageId>>,
    /// The fields and methods whose type is not a version of their old one.
    pub replacements: Vec<Replacement>,
    /// How the types in [`Self::replacements`] differ from those that they replace.
    pub substitutes: Vec<Substitute<'a>>,
    /// How the files that declarations moved to differ from those that they left. The options of a
    /// file often apply to all that it declares.
    pub file_substitutes: Vec<Edit>,
}

/// A type that takes the place of another one, without being a version of it.
#[derive(Debug)]
pub struct Substitute<'a> {
    /// The types of the first [`Replacement`] that leads to these two, directly or through fields.
    pub outermost: OldNew<Target>,
    /// How the two differ.
    pub diff: TypeDiff<'a>,
}

/// The differences between two messages or enums.
#[derive(Debug)]
pub struct TypeDiff<'a> {
    /// Both types.
    pub ids: OldNew<Target>,
    /// Their members.
    pub members: OldNew<Members<'a>>,
    /// The edits of the type itself, of its members and of its oneofs. Those in imported files of
    /// third parties are left out, so there may be none.
    pub edits: Vec<Edit>,
}

/// A field or method that uses another message or enum than before.
#[derive(Debug)]
pub struct Replacement {
    /// The field or method.
    pub node: NodePair,
    /// Its change of `type`, `request` or `response`.
    pub change: Change,
    /// The old and the new type.
    pub types: OldNew<Target>,
}

impl TypeDiff<'_> {
    /// Returns the change of what the type reserves, with the node of the type.
    pub fn reserved_change(&self) -> Option<LocatedChange<'_>> {
        // If the type has an edit of its own, that is the first one.
        let edit = self.edits.first()?;
        Some((edit.node, edit.change(&Property::Reserved)?))
    }
}

impl<'a> Diff<'a> {
    /// Returns all edits.
    pub fn edits(&self) -> impl Iterator<Item = &Edit> {
        let in_types = self.types.iter().flat_map(|types| &types.edits);
        self.other_edits.iter().chain(in_types)
    }

    /// Returns each change of a property, with its edit.
    pub fn changes_of(&self, property: Property) -> impl Iterator<Item = (&Edit, &Change)> {
        self.edits()
            .filter_map(move |edit| Some((edit, edit.change(&property)?)))
    }

    /// Returns the differences of all messages and enums that are compared with each other, whether
    /// one is a version of the other or only replaces it.
    pub fn types_and_substitutes(&self) -> impl Iterator<Item = &TypeDiff<'a>> {
        let substitutes = self.substitutes.iter().map(|substitute| &substitute.diff);
        self.types.iter().chain(substitutes)
    }

    /// Returns the field or enum value that an edit is about, in each version that has it.
    pub fn members_of(&self, edit: &Edit) -> OldNew<Option<Member<'a>>> {
        let sides = self.pools.zip(edit.node.declarations);
        sides.map(|(pool, declaration)| Member::of(pool, declaration?))
    }

    /// Returns the members of a type that are new, or have a new name or number, with their edits.
    pub fn added_members<'d>(
        &'d self,
        types: &'d TypeDiff<'a>,
    ) -> impl Iterator<Item = (&'d Edit, Member<'a>)> {
        types.edits.iter().filter_map(|edit| {
            if !edit.has(&Property::Number) && !edit.has(&Property::Name) {
                return None;
            }
            let member = self.members_of(edit).new?;
            Some((edit, member))
        })
    }

    /// Returns the methods that are new, also those of new services.
    pub fn added_methods(&self) -> Vec<ElementId> {
        let mut methods = Vec::new();
        for &added in &self.matching.added {
            match added {
                ElementId::Method(..) => methods.push(added),
                ElementId::Service(id) => {
                    let indices = (0..).take(self.pools.new[id].methods.len());
                    methods.extend(indices.map(|index| ElementId::Method(id, index)));
                }
                _ => {}
            }
        }
        methods
    }
}
