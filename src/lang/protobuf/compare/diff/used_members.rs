//! Finds previous uses of the numbers and names of added members.
//!
//! This looks beyond the two compared versions, at older versions and other branches. The caller
//! provides these versions and maps their types to the old version, since that requires a
//! [`Matching`](crate::lang::protobuf::Matching) for each step in between.

use std::sync::Arc;

use foldhash::HashMap;

use super::{Diff, Edit, TypeDiff};
use crate::compiler::schema::{ElementId, Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::model::Property;

/// A version, possibly partial, that may have used a number or name before the new version did.
#[derive(Clone, Debug)]
pub struct Earlier {
    pub pool: Arc<Pool>,
    /// Types of the old version, each with its counterpart in `pool`.
    pub types: Vec<(TypeAddress, Target)>,
    pub occasion: Occasion,
}

/// The position of an [`Earlier`] version in the history.
#[derive(Clone, Debug)]
pub enum Occasion {
    /// Before the old version. Holds a phrase for messages, such as `in v2.proto` or `until commit
    /// 71aa48a`.
    Past(Arc<str>),
    /// At the tip of the named branch, which does not contain the new version yet.
    Branch(Arc<str>),
}

/// A field or enum value of an [`Earlier`] version.
#[derive(Clone, Debug)]
pub struct FormerMember {
    pub number: i32,
    /// The simple name.
    pub name: String,
    /// See [`Member::simple_type`].
    pub simple_type: String,
}

/// How another version uses the number and name of an added member.
#[derive(Debug)]
pub struct Precedent {
    /// The member with the same number.
    pub with_number: Option<FormerMember>,
    /// The member with the same name.
    pub with_name: Option<FormerMember>,
    pub reserves_number: bool,
    pub reserves_name: bool,
}

/// A member from a version older than the baseline.
#[derive(Debug)]
pub struct PastMember {
    pub member: FormerMember,
    /// See [`Occasion::Past`].
    pub when: Arc<str>,
}

/// How another branch uses the number and name of an added member.
#[derive(Debug)]
pub struct BranchPrecedent {
    pub branch: Arc<str>,
    pub precedent: Precedent,
}

/// Previous and concurrent uses of each added member's number and name.
#[derive(Debug, Default)]
pub struct UsedMembers {
    by_number: HashMap<ElementId, PastMember>,
    by_name: HashMap<ElementId, PastMember>,
    on_branches: HashMap<ElementId, Vec<BranchPrecedent>>,
    /// For each old type, the highest number used or reserved in any other version.
    highest_numbers: HashMap<Target, i32>,
}

impl UsedMembers {
    /// Looks up the added members of `diff` in other versions.
    ///
    /// `earlier` receives the old types that gained members, and must return each type's versions
    /// newest first. It is not called if no type gained a member.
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

        // A type has several new versions if its file was both moved and copied.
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

    /// Records how `version` uses the numbers and names of the members added to `types`.
    /// `former_type` is the type's counterpart in `version`.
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

    /// Records members from a past version, unless a more recent use is already known.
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

    /// Returns the most recent past member with the same number as `member`.
    pub fn of_number(&self, member: &Member<'_>) -> Option<&PastMember> {
        self.by_number.get(&member.id)
    }

    /// Returns the most recent past member with the same name as `member`.
    pub fn of_name(&self, member: &Member<'_>) -> Option<&PastMember> {
        self.by_name.get(&member.id)
    }

    /// Returns how other branches use the number and name of `member`.
    pub fn on_branches(&self, member: &Member<'_>) -> &[BranchPrecedent] {
        self.on_branches.get(&member.id).map_or(&[], Vec::as_slice)
    }

    /// Returns the highest number used or reserved in any other version of a type, or 0.
    pub fn highest_number(&self, types: &TypeDiff<'_>) -> i32 {
        let highest = self.highest_numbers.get(&types.ids.old);
        highest.copied().unwrap_or_default()
    }
}

impl Precedent {
    /// Looks up an added member's number and name in another version of its type.
    fn find(added_member: Member<'_>, former: &Members<'_>, pool: &Pool) -> Self {
        let remember = |member: Member<'_>| FormerMember {
            number: member.number,
            name: member.name.to_owned(),
            simple_type: member.simple_type(pool),
        };

        // With aliases, a number has several names. Prefer the name being restored.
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
    /// Returns the old types that gained a member number or name, and so need a history search.
    pub fn old_types_with_added_members(&self) -> Vec<Target> {
        let types = self.types_with_added_members();
        types.map(|types| types.ids.old).collect()
    }

    /// Returns the old types in which a field's type or label changed. These also need a history
    /// search, because the help text suggests an unused field number.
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
