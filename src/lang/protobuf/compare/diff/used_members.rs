//! Finds previous uses of the numbers and names of added members.
//!
//! This looks beyond the two compared versions, at older versions and other branches. The caller
//! provides these versions and maps their types to the old version, since that requires a
//! [`Matching`](crate::lang::protobuf::Matching) for each step in between.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use indexmap::IndexSet;

use super::{Diff, Edit, TypeDiff};
use crate::compiler::schema::{ElementId, Kind, Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::model::{OldNew, Property};
use crate::wording::{differs_by_affix, simple_name};

/// A version, possibly partial, that may have used a number or name before the new version did.
#[derive(Clone, Debug)]
pub struct Earlier {
    pub pool: Arc<Pool>,
    /// Types of the old version, or ones that the new version adds, each with its counterpart in `pool`. That is
    /// [`Target::Scalar`] for a type that this version is known to lack.
    pub types: Vec<(TypeAddress, Target)>,
    pub occasion: Occasion,
}

/// The position of an [`Earlier`] version in the history.
#[derive(Clone, Debug)]
pub enum Occasion {
    /// Before the old version. Holds a phrase for messages, such as `in v2.proto` or `until commit
    /// 71aa48a (March 2024)`.
    Past(Arc<str>),
    /// In the sources, up to the commit that saved the old version as a copy of them.
    BeforeSave,
    /// In the named release, which is outside the first-parent history of both versions.
    Release(Arc<str>),
    /// At the tip of the named branch, which does not contain the new version yet.
    Branch(Arc<str>),
    /// After the old version, on the way to the tip of the named branch.
    BeforeTip(Arc<str>),
    /// After the old version, on the way to the new one.
    BeforeNew,
    /// After the old version, on one of the branches that share commits with the new one, which the number tells apart.
    Related(usize),
    /// Like [`Self::BeforeNew`], but before the start of the branch.
    Landed,
    /// On the first-parent line of the branch, back to where it forked, which is before the old version if it has merged that.
    Own,
}

/// A field or enum value of an [`Earlier`] version.
#[derive(Clone, Debug)]
pub struct FormerMember {
    pub number: i32,
    /// The simple name.
    pub name: String,
    /// See [`Member::simple_type`].
    pub simple_type: String,
    named_type: Option<NamedType>,
    /// Whether the added member has a type of the same name, which was deleted and now has other members at its numbers.
    pub has_recreated_type: bool,
}

/// How a field holds a message or an enum.
#[derive(Clone, Copy, Debug, PartialEq)]
struct NamedType {
    kind: Kind,
    is_repeated: bool,
    is_map: bool,
}

impl NamedType {
    fn of(member: Member<'_>) -> Option<Self> {
        let field = member.field?;
        let is_named = field.kind.is_message() || field.kind == Kind::Enum;
        is_named.then_some(Self {
            kind: field.kind,
            is_repeated: field.is_repeated,
            is_map: field.is_map,
        })
    }
}

impl FormerMember {
    /// Whether `member` has the same name, and a type that can be the same. A message that is gone from `pool` may have
    /// been renamed while no field used it.
    fn may_be(&self, member: Member<'_>, pool: &Pool) -> bool {
        let may_be_renamed = || {
            let former = self.simple_type.rsplit(' ').next().unwrap_or_default();
            self.named_type.is_some()
                && self.named_type == NamedType::of(member)
                && pool.type_names().all(|name| simple_name(name) != former)
        };
        self.name == member.name
            && !self.has_recreated_type
            && (self.simple_type == member.simple_type(pool) || may_be_renamed())
    }
}

/// Returns the type and the name of a member, as in `string note`.
fn declaration(simple_type: &str, name: &str) -> String {
    format!("{simple_type} {name}")
}

/// How another version uses the number and name of an added member.
#[derive(Debug)]
pub struct Precedent {
    /// The member with the same number.
    pub with_number: Option<FormerMember>,
    /// The member with the same name.
    pub with_name: Option<FormerMember>,
    /// The field with the same JSON key.
    with_key: Option<FormerMember>,
    pub reserves_number: bool,
    /// Whether the next lower or higher number is reserved.
    reserves_neighbor: bool,
    pub reserves_name: bool,
}

/// A member from a version that is past.
#[derive(Debug)]
pub struct PastMember {
    pub member: FormerMember,
    /// See [`Occasion::Past`].
    pub when: Arc<str>,
    /// Whether the added member is this one: it had the same name at some point since it took the number.
    pub is_restored: bool,
    /// Whether the search has gone back to a version in which the number was still free.
    has_reached_start: bool,
}

/// How another branch uses the number and name of an added member.
#[derive(Debug)]
pub struct BranchPrecedent {
    pub branch: Arc<str>,
    pub precedent: Precedent,
}

/// The latest uses of an added member's number and name in one stretch of history.
#[derive(Debug, Default)]
pub struct PastUses {
    pub of_number: Option<PastMember>,
    pub of_name: Option<PastMember>,
    /// The field with the same JSON key.
    pub of_key: Option<PastMember>,
    /// When the number was last reserved for what may be another member. See [`Occasion::Past`].
    pub reservation: Option<Arc<str>>,
}

/// Previous and concurrent uses of one added member's number and name.
#[derive(Debug, Default)]
pub struct MemberHistory {
    before_baseline: PastUses,
    /// The uses on the way from the baseline to the tips of other branches.
    pub before_tips: PastUses,
    pub at_tips: Vec<BranchPrecedent>,
    /// The uses in the sources before they first reserved the number, which a saved baseline does not show.
    before_reservation: Option<PastUses>,
    /// Whether the search of the sources has gone back to a version that lacks the member, as the saved baseline does.
    has_reached_save: bool,
    names: NamesOfNumber,
    /// The names of the other members that have taken the number on another branch.
    pub rivals: BTreeSet<String>,
}

/// The names and types that a number has had on each branch since the old version, and before it.
#[derive(Debug, Default)]
struct NamesOfNumber {
    other_branches: HashSet<String>,
    this_branch: HashSet<String>,
    before_baseline: HashSet<String>,
    related_branches: HashMap<usize, HashSet<String>>,
}

/// Previous and concurrent uses of each added member's number and name.
#[derive(Debug, Default)]
pub struct UsedMembers {
    histories: HashMap<ElementId, MemberHistory>,
    no_history: MemberHistory,
    /// The added types that an earlier version had, and that may have been stored by themselves.
    pub recreated: IndexSet<Target>,
    /// For each new type, the highest number used or reserved in any other version.
    highest_numbers: HashMap<ElementId, i32>,
}

impl UsedMembers {
    /// Looks up the added members of `diff` in other versions, and the members of its added types.
    ///
    /// `earlier` receives the old types that gained members and the new types that were added, and must return each
    /// type's versions newest first. It is not called if there are none.
    pub fn new(diff: &Diff<'_>, earlier: impl FnOnce(OldNew<&[Target]>) -> Vec<Earlier>) -> Self {
        let mut used_members = Self::default();
        let (old_types, added_types) = (
            diff.old_types_with_added_members(),
            diff.added_stored_types(),
        );
        if old_types.is_empty() && added_types.is_empty() {
            return used_members;
        }
        let versions = earlier([&*old_types, &*added_types].into());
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
        let added: HashMap<TypeAddress, Target> = added_types
            .into_iter()
            .filter_map(|target| Some((TypeAddress::of(diff.pools.new, target)?, target)))
            .collect();

        let mut once_used = HashSet::default();
        for version in &versions {
            let used = LazyCell::new(|| diff.types_used_in_earlier(&version.pool));
            for (address, former_type) in &version.types {
                let Some(former) = Members::of(&version.pool, *former_type) else {
                    continue;
                };
                for types in edited.get(address).into_iter().flatten() {
                    let members = diff.added_members(types).map(|(_, member)| member);
                    used_members.search_type(diff, &types.members.new, members, &former, version);
                }
                if let Some(&target) = added.get(address)
                    && let Some(new) = Members::of(diff.pools.new, target)
                {
                    used_members.recreated.insert(target);
                    if used.contains(former_type) {
                        once_used.insert(target);
                    }
                    used_members.search_type(diff, &new, new.iter(), &former, version);
                }
            }
        }
        used_members
            .recreated
            .retain(|target| !once_used.contains(target));
        used_members
    }

    /// Records how `version` uses the numbers and names of the `added` members of the `new` type. `former` is that
    /// type's counterpart in `version`.
    fn search_type<'a>(
        &mut self,
        diff: &Diff<'a>,
        new: &Members<'a>,
        added: impl Iterator<Item = Member<'a>>,
        former: &Members<'_>,
        version: &Earlier,
    ) {
        if former.is_enum() != new.is_enum() {
            return;
        }
        if let Some(number) = former.highest_taken_number() {
            let highest = self.highest_numbers.entry(new.owner).or_default();
            *highest = number.max(*highest);
        }

        for added_member in added {
            let precedent = Precedent::find(diff, added_member, former, &version.pool);
            let history = self.histories.entry(added_member.id).or_default();
            history.add(added_member, diff.pools.new, precedent, &version.occasion);
        }
    }

    pub fn of(&self, member: &Member<'_>) -> &MemberHistory {
        self.histories.get(&member.id).unwrap_or(&self.no_history)
    }

    /// Returns the highest number used or reserved in any other version of a `new` type, or 0.
    pub fn highest_number(&self, new: &Members<'_>) -> i32 {
        let highest = self.highest_numbers.get(&new.owner);
        highest.copied().unwrap_or_default()
    }
}

impl MemberHistory {
    /// Records the next older version of an `occasion`.
    fn add(
        &mut self,
        added: Member<'_>,
        new_pool: &Pool,
        precedent: Precedent,
        occasion: &Occasion,
    ) {
        let held_by = precedent.with_number.as_ref();
        let rival = held_by.filter(|former| !former.may_be(added, new_pool));
        let rival = rival.map(|former| former.name.clone());
        let held_by = held_by.map(|former| declaration(&former.simple_type, &former.name));
        let names = &mut self.names;
        let own_name = declaration(&added.simple_type(new_pool), added.name);
        names.this_branch.insert(own_name);

        match occasion {
            Occasion::Past(when) => {
                names.before_baseline.extend(held_by);
                self.before_baseline.add(added, new_pool, precedent, when);
            }
            // The sources can be ahead of the copy that is committed with them. If they already had `card = 2`, which is
            // `voucher = 2` now, that is a rename after the baseline.
            Occasion::BeforeSave => {
                self.has_reached_save |= held_by.is_none() && precedent.with_name.is_none();
                if self.has_reached_save {
                    let when = "before the baseline was saved".into();
                    self.before_baseline.add(added, new_pool, precedent, &when);
                }
            }
            Occasion::Release(tag) => self.add_release(added, new_pool, precedent, tag),
            Occasion::Branch(branch) => {
                self.rivals.extend(rival);
                names.other_branches.extend(held_by);
                let branch = Arc::clone(branch);
                self.at_tips.push(BranchPrecedent { branch, precedent });
            }
            Occasion::BeforeTip(branch) => {
                self.rivals.extend(rival);
                names.other_branches.extend(held_by);
                let when = format!("on {branch}").into();
                self.before_tips.add(added, new_pool, precedent, &when);
            }
            Occasion::BeforeNew => names.this_branch.extend(held_by),
            Occasion::Own => {}
            // If the member has another number there, it gave way to the one at this number, and was not renamed.
            Occasion::Related(index) => {
                if precedent
                    .with_name
                    .is_none_or(|namesake| namesake.number == added.number)
                {
                    let related = names.related_branches.entry(*index).or_default();
                    related.extend(held_by);
                }
            }
            Occasion::Landed if precedent.reserves_number => {
                self.before_reservation = Some(PastUses::default());
            }
            Occasion::Landed => {
                if let Some(uses) = &mut self.before_reservation {
                    uses.add(added, new_pool, precedent, &"before it was reserved".into());
                }
            }
        }
    }

    /// Records a release of another branch. A member that was ported from or to it is no rival, even if it was renamed or
    /// renumbered on the way, and neither is a number that the release keeps free.
    fn add_release(&mut self, added: Member<'_>, new_pool: &Pool, precedent: Precedent, tag: &str) {
        let (names, uses) = (&self.names, &mut self.before_baseline);
        let past = |member: FormerMember| PastMember {
            // A squashed commit hides that `card` became `card_id` on its way from the hotfix.
            is_restored: member.simple_type == added.simple_type(new_pool)
                && differs_by_affix(&member.name, added.name),
            member,
            when: format!("in {tag}").into(),
            has_reached_start: true,
        };
        let is_other = |member: &FormerMember| !member.may_be(added, new_pool);

        if let Some(member) = precedent.with_number.filter(is_other) {
            let name = declaration(&member.simple_type, &member.name);
            let is_ported =
                names.this_branch.contains(&name) || names.before_baseline.contains(&name);
            let has_rival = uses
                .of_number
                .as_ref()
                .is_some_and(|past| !past.is_restored);
            if !is_ported && !has_rival && names.other_branches.is_empty() {
                uses.of_number = Some(past(member));
            }
        }
        if let Some(member) = precedent.with_name.filter(is_other) {
            uses.of_name.get_or_insert_with(|| past(member));
        }
    }

    /// Returns the uses before the baseline. The sources stand in for a baseline whose own past lacks the number.
    pub fn past(&self) -> &PastUses {
        match &self.before_reservation {
            Some(uses) if uses.of_number.is_some() && self.before_baseline.of_number.is_none() => {
                uses
            }
            _ => &self.before_baseline,
        }
    }

    /// Whether another branch has given the number to a member that never was this one.
    pub fn is_taken_on_other_branch(&self) -> bool {
        !self.names.other_branches.is_empty() && !self.was_on_both_branches()
    }

    /// Whether another branch has, or had, the member at its number, under any name that this branch or a related one has
    /// given it. It was then cherry-picked or squashed into that branch, and one side has renamed or removed it since.
    pub fn was_on_both_branches(&self) -> bool {
        let NamesOfNumber {
            other_branches,
            this_branch,
            related_branches,
            ..
        } = &self.names;
        let related = related_branches
            .values()
            .filter(|names| !names.is_disjoint(this_branch));
        related
            .chain([this_branch])
            .any(|names| !names.is_disjoint(other_branches))
    }
}

impl PastUses {
    /// Records members from a past version, unless a more recent use is already known.
    fn add(&mut self, added: Member<'_>, new_pool: &Pool, precedent: Precedent, when: &Arc<str>) {
        let past = |member| PastMember {
            member,
            when: Arc::clone(when),
            is_restored: false,
            has_reached_start: false,
        };
        if let Some(member) = precedent.with_number {
            let is_same = member.may_be(added, new_pool);
            let latest = self.of_number.get_or_insert_with(|| past(member));
            latest.is_restored |= is_same && !latest.has_reached_start;
        } else if let Some(latest) = &mut self.of_number {
            latest.has_reached_start = true;
        }
        if let Some(member) = precedent.with_name {
            self.of_name.get_or_insert_with(|| past(member));
        }
        if let Some(member) = precedent.with_key {
            self.of_key.get_or_insert_with(|| past(member));
        }
        // A reservation with the member's name was for this member. And teams reserve ranges for future use, and drop
        // them all at once.
        if precedent.reserves_number && !precedent.reserves_name && !precedent.reserves_neighbor {
            self.reservation.get_or_insert_with(|| Arc::clone(when));
        }
    }
}

impl Precedent {
    /// Looks up an added member's number and name in another version of its type.
    fn find(diff: &Diff<'_>, added_member: Member<'_>, former: &Members<'_>, pool: &Pool) -> Self {
        let remember = |member: Member<'_>| FormerMember {
            number: member.number,
            name: member.name.to_owned(),
            simple_type: member.simple_type(pool),
            named_type: NamedType::of(member),
            has_recreated_type: is_recreated(
                diff,
                OldNew {
                    old: (pool, member),
                    new: (diff.pools.new, added_member),
                },
            ),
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
            with_key: former.with_key_of(added_member).map(remember),
            reserves_number: former.reserved.has_number(added_member.number),
            reserves_neighbor: [-1, 1].into_iter().any(|step| {
                former
                    .reserved
                    .has_number(added_member.number.saturating_add(step))
            }),
            reserves_name: former.reserved.has_name(added_member.name),
        }
    }
}

/// Whether a past and an added field have a type of the same name that `diff` adds, and that gives one of its former
/// numbers to a member of another name. The field then seems restored, but misreads the values inside it.
fn is_recreated(diff: &Diff<'_>, fields: OldNew<(&Pool, Member<'_>)>) -> bool {
    let types = fields.map(|(pool, member)| Some((pool, pool.used_type(member.field?))));
    let Some(OldNew { old, new }) = types.both() else {
        return false;
    };
    let name = new.0.target_name(new.1);
    if name.is_none()
        || old.0.target_name(old.1) != name
        || diff.pools.old.type_names().any(|known| Some(known) == name)
    {
        return false;
    }
    Members::of(old.0, old.1)
        .zip(Members::of(new.0, new.1))
        .is_some_and(|(old, new)| {
            old.iter().any(|former| {
                let successor = new.numbered(former.number);
                successor.is_some_and(|successor| !successor.is_unset_like(former.name))
                    && new.named(former.name).is_none()
            })
        })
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

    pub fn types_with_added_members(&self) -> impl Iterator<Item = &TypeDiff<'a>> {
        self.types
            .iter()
            .filter(|types| self.added_members(types).next().is_some())
    }
}
