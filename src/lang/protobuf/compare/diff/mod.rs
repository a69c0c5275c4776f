//! Computes all differences between two versions of a schema.
//!
//! The diff is exhaustive, and independent of rules, levels and directions. Each kind of
//! declaration is destructured without `..`, so a new attribute fails to compile until it is either
//! compared or explicitly ignored with a comment.
//!
//! The diff ignores comments, formatting, declaration order, plain imports, and values that merely
//! spell out a default.
//!
//! The entry point is [`Diff::new`] in `build`, which runs the comparisons in `fields`, `types` and
//! `files` over a [`Matching`]. `used_members` looks up added members in other versions.

mod edit;
mod changes;
mod values;
mod fields;
mod types;
mod files;
mod build;
mod addresses;
mod stored_types;
mod used_members;

pub use build::changed_types;
pub use edit::{Edit, LocatedChange, NodePair};
pub use fields::attribute_changes;
pub use types::oneof_membership;
pub use used_members::{
    BranchPrecedent, Earlier, FormerMember, MemberHistory, Occasion, UsedMembers,
};
pub use values::{default_texts, enum_default_texts, enum_type, type_texts};

use super::matching::{Matching, Member, Members};
use crate::compiler::schema::{ElementId, MessageId, Pool, Target};
use crate::model::{Change, OldNew, Property};

/// All differences between two versions.
#[derive(Debug)]
pub struct Diff<'a> {
    pub matching: &'a Matching<'a>,
    pub pools: OldNew<&'a Pool>,
    /// The messages and enums that differ.
    pub types: Vec<TypeDiff<'a>>,
    /// Edits to files, services and methods, plus added and removed types.
    pub other_edits: Vec<Edit>,
    /// Messages that use a changed enum, whether or not they changed themselves.
    pub enum_users: Vec<OldNew<MessageId>>,
    /// Fields and methods that switched to an unrelated type.
    pub switches: Vec<Switch>,
    /// Diffs between the old and new types in [`Self::switches`].
    pub switch_diffs: Vec<SwitchDiff<'a>>,
    /// Diffs between the source and destination files of moved declarations. File options often
    /// apply to everything in the file.
    pub move_diffs: Vec<Edit>,
}

/// The differences between the two types of a [`Switch`].
#[derive(Debug)]
pub struct SwitchDiff<'a> {
    /// The old and new types of the first [`Switch`] from which these types are reachable,
    /// directly or through fields.
    pub outermost: OldNew<Target>,
    pub diff: TypeDiff<'a>,
}

/// The differences between two messages or enums.
#[derive(Debug)]
pub struct TypeDiff<'a> {
    pub ids: OldNew<Target>,
    pub members: OldNew<Members<'a>>,
    /// Edits to the type, its members and its oneofs. Can be empty, because edits in third-party
    /// imports are omitted.
    pub edits: Vec<Edit>,
}

/// A field or method that now uses a different message or enum.
#[derive(Debug)]
pub struct Switch {
    /// The field or method.
    pub node: NodePair,
    /// The change to `type`, `request` or `response`.
    pub change: Change,
    pub types: OldNew<Target>,
}

impl TypeDiff<'_> {
    /// Returns the change to the type's reservations, located at the type.
    pub fn reserved_change(&self) -> Option<LocatedChange<'_>> {
        // The type's own edit, if any, comes first.
        let edit = self.edits.first()?;
        Some((edit.node, edit.change(&Property::Reserved)?))
    }
}

impl<'a> Diff<'a> {
    pub fn edits(&self) -> impl Iterator<Item = &Edit> {
        let in_types = self.types.iter().flat_map(|types| &types.edits);
        self.other_edits.iter().chain(in_types)
    }

    /// Returns every change to `property`, along with its edit.
    pub fn changes_of(&self, property: Property) -> impl Iterator<Item = (&Edit, &Change)> {
        self.edits()
            .filter_map(move |edit| Some((edit, edit.change(&property)?)))
    }

    /// Returns the diffs of both matched and switched types.
    pub fn all_type_diffs(&self) -> impl Iterator<Item = &TypeDiff<'a>> {
        let switch_diffs = self.switch_diffs.iter().map(|switch| &switch.diff);
        self.types.iter().chain(switch_diffs)
    }

    /// Returns the edited field or enum value in each version where it exists.
    pub fn members_of(&self, edit: &Edit) -> OldNew<Option<Member<'a>>> {
        let sides = self.pools.zip(edit.node.declarations);
        sides.map(|(pool, declaration)| Member::of(pool, declaration?))
    }

    /// Returns a type's added, renamed and renumbered members, along with their edits.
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

    /// Returns all added methods, including the methods of added services.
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
