//! What other versions than the compared ones say about the numbers and names of new members.
//!
//! These are the versions before the old one, and those on other branches. Whoever finds them also
//! says which of their types are versions of the old ones, because that takes a
//! [`Matching`](crate::lang::protobuf::Matching) for each step in between.

use std::sync::Arc;

use foldhash::HashMap;

use super::addresses::TypeAddress;
use super::{Diff, Edit, TypeDiff};
use crate::lang::protobuf::matching::{Member, Members};
use crate::lang::protobuf::schema::{ElementId, Pool, Target};
use crate::model::Property;

/// A version that may have given numbers and names away before the new one did, or some of its
/// files.
#[derive(Clone, Debug)]
pub struct Earlier {
    /// Its declarations.
    pub pool: Arc<Pool>,
    /// Some types of the old version, each with its version in `pool`.
    pub types: Vec<(TypeAddress, Target)>,
    /// Where it is in the history.
    pub occasion: Occasion,
}

/// Where an [`Earlier`] version is in the history.
#[derive(Clone, Debug)]
pub enum Occasion {
    /// Before the old version. The text is for a sentence: `in v2.proto`, `until commit 71aa48a`.
    Past(Arc<str>),
    /// At the tip of the branch with this name, which does not have the new version yet.
    Branch(Arc<str>),
}

/// A field or enum value of an [`Earlier`] version.
#[derive(Clone, Debug)]
pub struct FormerMember {
    /// Its number.
    pub number: i32,
    /// Its simple name.
    pub name: String,
    /// See [`Member::simple_type`].
    pub simple_type: String,
}

/// What one version did with the number and the name of a new member.
#[derive(Debug)]
pub struct Precedent {
    /// The member that has the number there.
    pub with_number: Option<FormerMember>,
    /// The member that has the name there.
    pub with_name: Option<FormerMember>,
    /// Whether the number is reserved there.
    pub reserves_number: bool,
    /// Whether the name is reserved there.
    pub reserves_name: bool,
}

/// A member of a version before the old one.
#[derive(Debug)]
pub struct PastMember {
    /// The member.
    pub member: FormerMember,
    /// See [`Occasion::Past`].
    pub when: Arc<str>,
}

/// What another branch did with the number and the name of a new member.
#[derive(Debug)]
pub struct BranchPrecedent {
    /// The name of the branch.
    pub branch: Arc<str>,
    /// What its tip has.
    pub precedent: Precedent,
}

/// For each new member, the others that had or have its number and its name.
#[derive(Debug, Default)]
pub struct UsedMembers {
    by_number: HashMap<ElementId, PastMember>,
    by_name: HashMap<ElementId, PastMember>,
    on_branches: HashMap<ElementId, Vec<BranchPrecedent>>,
    /// For each old type, the highest number that another version of it uses or reserves.
    highest_numbers: HashMap<Target, i32>,
}

impl UsedMembers {
    /// Looks through the versions that `earlier` returns for the old types that have new members.
    /// It is only called if there are any, and must list the past of each type newest first.
    pub fn new(diff: &Diff<'_>, earlier: impl FnOnce(&[Target]) -> Vec<Earlier>) -> Self {
        let mut used_members = Self::default();
        let old_types = diff.old_types_with_added_members();
        if old_types.is_empty() {
            return used_members;
        }
        let versions = earlier(&old_types);
        if versions.is_empty() {
            return used_members;
        }

        // A type has several new versions if its file was moved and also copied.
        let mut edited: HashMap<TypeAddress, Vec<&TypeDiff<'_>>> = HashMap::default();
        for types in diff.types_with_added_members() {
            if let Some(address) = TypeAddress::of(diff.pools.old, types.ids.old) {
                edited.entry(address).or_default().push(types);
            }
        }

        for version in versions {
            for (address, former) in &version.types {
                for types in edited.get(address).into_iter().flatten() {
                    used_members.search_type(diff, types, *former, &version);
                }
            }
        }
        used_members
    }

    /// Remembers what an earlier `version` did with the numbers and names of the new members of
    /// `types`. `former_type` is the same message or enum in that version.
    fn search_type<'a>(
        &mut self,
        diff: &Diff<'a>,
        types: &TypeDiff<'a>,
        former_type: Target,
        version: &Earlier,
    ) {
        let Some(former) = Members::of(&version.pool, former_type) else {
            return;
        };
        if former.is_enum() != types.members.old.is_enum() {
            return;
        }

        if let Some(number) = former.highest_taken_number() {
            let highest = self.highest_numbers.entry(types.ids.old).or_default();
            *highest = number.max(*highest);
        }

        for (_, added_member) in diff.added_members(types) {
            let precedent = Precedent::find(added_member, &former, &version.pool);
            match &version.occasion {
                Occasion::Past(when) => self.add_past(added_member.id, precedent, when),
                Occasion::Branch(branch) => {
                    let branch = Arc::clone(branch);
                    let known = self.on_branches.entry(added_member.id).or_default();
                    known.push(BranchPrecedent { branch, precedent });
                }
            }
        }
    }

    /// Keeps the members of a past version, unless a later one is known to have had such members.
    fn add_past(&mut self, added_member: ElementId, precedent: Precedent, when: &Arc<str>) {
        if let Some(member) = precedent.with_number {
            let when = Arc::clone(when);
            let entry = self.by_number.entry(added_member);
            entry.or_insert(PastMember { member, when });
        }
        if let Some(member) = precedent.with_name {
            let when = Arc::clone(when);
            let entry = self.by_name.entry(added_member);
            entry.or_insert(PastMember { member, when });
        }
    }

    /// Returns the latest past member that had the number of a new one.
    pub fn of_number(&self, member: &Member<'_>) -> Option<&PastMember> {
        self.by_number.get(&member.id)
    }

    /// Returns the latest past member that had the name of a new one.
    pub fn of_name(&self, member: &Member<'_>) -> Option<&PastMember> {
        self.by_name.get(&member.id)
    }

    /// Returns what other branches did with the number and the name of a new member.
    pub fn on_branches(&self, member: &Member<'_>) -> &[BranchPrecedent] {
        self.on_branches.get(&member.id).map_or(&[], Vec::as_slice)
    }

    /// Returns the highest number that another version of a type uses or reserves, or else 0.
    pub fn highest_number(&self, types: &TypeDiff<'_>) -> i32 {
        let highest = self.highest_numbers.get(&types.ids.old);
        highest.copied().unwrap_or_default()
    }
}

impl Precedent {
    /// Looks for the number and the name of a new member in another version of its type.
    fn find(added_member: Member<'_>, former: &Members<'_>, pool: &Pool) -> Self {
        let remember = |member: Member<'_>| FormerMember {
            number: member.number,
            name: member.name.to_owned(),
            simple_type: member.simple_type(pool),
        };

        // With aliases, one number has several names. The one that is back counts.
        let named = former.named(added_member.name);
        let numbered = match named {
            Some(member) if member.number == added_member.number => named,
            _ => former.numbered(added_member.number),
        };
        Self {
            with_number: numbered.map(remember),
            with_name: named.map(remember),
            reserves_number: former.reserved.has_number(added_member.number),
            reserves_name: former.reserved.has_name(added_member.name),
        }
    }
}

impl<'a> Diff<'a> {
    /// Returns the old types whose other versions matter, because they got a member with a new
    /// number or name.
    pub fn old_types_with_added_members(&self) -> Vec<Target> {
        let types = self.types_with_added_members();
        types.map(|types| types.ids.old).collect()
    }

    /// Returns the old types in which a field has another type or label. A help suggests a new
    /// field for it, so their other versions matter, too.
    pub fn old_types_with_retyped_fields(&self) -> Vec<Target> {
        let is_retyped = |edit: &Edit| edit.has(&Property::Type) || edit.has(&Property::Label);
        self.types
            .iter()
            .filter(|types| types.edits.iter().any(is_retyped))
            .map(|types| types.ids.old)
            .collect()
    }

    fn types_with_added_members(&self) -> impl Iterator<Item = &TypeDiff<'a>> {
        self.types
            .iter()
            .filter(|types| self.added_members(types).next().is_some())
    }
}
