//! Recognizes renamed messages by the names of their fields.
//!
//! An event is usually no field's type, so only its own fields reveal a rename. Fields that other messages
//! of the package also have, such as `event_id`, are no evidence.
//!
//! If fields use a message, they say which type follows it. A similar type at a new number is how one is
//! retired, and no reader sees the bytes of one as the other. A message that only gains its first user or
//! loses its last one is still recognized, but it must keep the name and the number of every field.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;
use strum::VariantArray;

use super::candidate::{Candidate, SearchBudget, have_same_members};
use crate::compiler::schema::{ElementId, Field, Pool, Target};
use crate::lang::copies::{
    Definition, Likeness, RenameChoice, RenameEvidence, stands_out, version_of,
};
use crate::lang::protobuf::FileSet;
use crate::model::{OldNew, file_name};
use crate::wording::differs_by_affix;

/// The number of field names that a renamed message must keep.
const MIN_SHARED_FIELDS: usize = 3;

/// The fewest names that a rival can share with a renamed message, which are more than half of its fields.
const MIN_RIVAL_FIELDS: usize = MIN_SHARED_FIELDS / 2 + 1;

/// A message whose name only one version has.
struct Unmatched<'p> {
    message: Candidate<'p>,
    fields: HashMap<&'p str, Rarity>,
    users: UsedIn,
}

/// Which other messages have a field of a message's type. The greatest value that applies counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum UsedIn {
    Nothing,
    Unmatched,
    Matched,
}

/// Which of two messages are the type of a field. Each case has its own search, in this order.
#[derive(Clone, Copy, PartialEq, Eq, VariantArray)]
pub(super) enum Used {
    Neither,
    /// Only in messages that are unmatched themselves, and so say nothing.
    Both,
    OnlyOne,
}

/// Which other messages of the package have a field with the same name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
enum Rarity {
    /// One that both versions have.
    Common,
    /// Only unmatched ones, which may be rivals for the same rename.
    AmongRivals,
    Unique,
}

/// The unmatched messages that have enough in common with one of the other version to be its rename, or a rival for it.
#[derive(Default)]
pub(super) struct RenameSearch<'p>(OldNew<Vec<Unmatched<'p>>>);

impl<'p> RenameSearch<'p> {
    pub(super) fn new(files: OldNew<&'p FileSet>, unmatched: &OldNew<Vec<Candidate<'p>>>) -> Self {
        // Describing a message takes a pass over its whole version, and most removals are no renames.
        let alike = with_shared_fields(unmatched);
        if alike.old.is_empty() {
            return Self::default();
        }
        Self(OldNew {
            old: describe(alike.old, &unmatched.old, files.old, files.new),
            new: describe(alike.new, &unmatched.new, files.new, files.old),
        })
    }

    /// Finds the renames in which the messages are `used` in that way.
    pub(super) fn find(
        &self,
        used: Used,
        budget: &mut SearchBudget,
    ) -> RenameChoice<OldNew<ElementId>> {
        let OldNew { old, new } = self.0.as_ref().map(|side| {
            let allowed = side.iter().filter(|message| used.allows(message.users));
            allowed.collect_vec()
        });

        let mut rated = Vec::new();
        for pair in possible_renames(&old, &new, budget) {
            if used != Used::OnlyOne || only_changes_use(pair) {
                rated.push(PossibleRename {
                    messages: pair.map(|side| side.message),
                    evidence: evidence(pair, used, &new, budget),
                });
            }
        }
        RenameChoice::among(rated, PossibleRename::names, |rename| rename.evidence)
            .flat_map(|rename| [rename.messages.map(|message| message.id)])
    }
}

/// Returns the old messages with enough fields whose names occur in the new ones, and the new messages that could be
/// [rivals](stands_out_among) for one of them.
///
/// All names of a version count together, because counting them for each pair would take quadratic time.
fn with_shared_fields<'p>(unmatched: &OldNew<Vec<Candidate<'p>>>) -> OldNew<Vec<Candidate<'p>>> {
    let sharing = |messages: &[Candidate<'p>], others: &[Candidate<'p>], count| {
        let names: HashSet<&str> = others.iter().flat_map(field_names).collect();
        let mut messages = messages.to_vec();
        messages.retain(|message| {
            fields_of(message).len() >= MIN_SHARED_FIELDS
                && field_names(message)
                    .filter(|name| names.contains(name))
                    .count()
                    >= count
        });
        messages
    };
    // The old side is usually the smaller one, so it narrows the new side first.
    let new = sharing(&unmatched.new, &unmatched.old, MIN_RIVAL_FIELDS);
    let old = sharing(&unmatched.old, &new, MIN_SHARED_FIELDS);
    OldNew { old, new }
}

struct PossibleRename<'p> {
    messages: OldNew<Candidate<'p>>,
    evidence: RenameEvidence,
}

impl<'p> PossibleRename<'p> {
    fn names(&self) -> OldNew<&'p str> {
        self.messages.map(|message| message.name)
    }
}

impl Used {
    fn allows(self, users: UsedIn) -> bool {
        match self {
            Self::Neither => users == UsedIn::Nothing,
            Self::Both => users == UsedIn::Unmatched,
            Self::OnlyOne => true,
        }
    }
}

/// Returns the evidence for a rename. `others` are all new messages that are being searched.
fn evidence<'p>(
    pair: OldNew<&Unmatched<'p>>,
    used: Used,
    others: &[&Unmatched<'p>],
    budget: &mut SearchBudget,
) -> RenameEvidence {
    let is_identical = have_same_members(pair.map(|side| &side.message));
    let likeness = if !is_related(pair) || (used == Used::OnlyOne && !is_identical) {
        Likeness::Weak
    } else if stands_out_among(pair, others, budget) {
        Likeness::StandsOut
    } else if share_most(pair, Rarity::Unique) {
        Likeness::Convincing
    } else {
        Likeness::Weak
    };
    RenameEvidence {
        gains_no_version: true,
        is_identical,
        support: 0,
        likeness,
    }
}

/// Pairs each `unmatched` type that nothing uses with the new types of its name in other packages.
///
/// A name such as `Created` is too common to prove a move, so these stay uncertain. Another version of the same package
/// is free to differ.
pub(super) fn namesakes<'p>(
    unmatched: &OldNew<Vec<Candidate<'p>>>,
    budget: &mut SearchBudget,
) -> Vec<OldNew<ElementId>> {
    let key = |side: &Candidate<'p>| (side.id.noun(), side.name_in_package(), side.role());
    let added = unmatched.new.iter().into_group_map_by(|new| key(new));
    let mut removed = unmatched.old.clone();
    removed.retain(|old| !old.is_service() && added.contains_key(&key(old)));
    let Some(pool) = removed.first().map(|old| old.files.pool()) else {
        return Vec::new();
    };
    let users = users_by_type(pool, &removed, &HashSet::default());
    removed.retain(|old| users[&pool.owner(old.id)] == UsedIn::Nothing);

    let mut pairs = Vec::new();
    for old in &removed {
        let successors = &added[&key(old)];
        if !budget.try_spend(1, successors.len()) {
            break;
        }
        for new in successors.iter().filter(|new| new.api() != old.api()) {
            pairs.push([old.id, new.id].into());
        }
    }
    pairs
}

/// Whether fields use only one of two messages, which have the same field names and numbers.
fn only_changes_use(pair: OldNew<&Unmatched<'_>>) -> bool {
    let is_used = pair.map(|side| side.users != UsedIn::Nothing);
    let layouts = pair.map(|side| {
        let fields = fields_of(&side.message).iter();
        fields
            .map(|field| (field.number, &*field.name))
            .collect::<BTreeSet<_>>()
    });
    is_used.old != is_used.new && layouts.old == layouts.new
}

/// Rates the fields of some `messages` among the `unmatched` ones of `files`. One with a copy in the `other` version does
/// not count as unmatched.
fn describe<'p>(
    mut messages: Vec<Candidate<'p>>,
    unmatched: &[Candidate<'p>],
    files: &'p FileSet,
    other: &FileSet,
) -> Vec<Unmatched<'p>> {
    let mut without_copy: HashSet<_> = unmatched
        .iter()
        .map(|open| (open.name, open.role()))
        .collect();
    for copy in Candidate::messages(other) {
        without_copy.remove(&(copy.name, copy.role()));
    }
    messages.retain(|message| without_copy.contains(&(message.name, message.role())));

    let names: HashSet<&str> = without_copy.iter().map(|&(name, _)| name).collect();
    let rarities = rate_fields(files, &messages, &names);
    let users = users_by_type(files.pool(), &messages, &names);

    let mut described = Vec::new();
    for message in messages {
        let rate = |field| Some((field, *rarities.get(&(message.package(), field))?));
        let users = users.get(&files.pool().owner(message.id));
        described.push(Unmatched {
            message,
            fields: field_names(&message).filter_map(rate).collect(),
            users: users.copied().unwrap_or(UsedIn::Nothing),
        });
    }
    described.retain(|unmatched| unmatched.fields.len() >= MIN_SHARED_FIELDS);
    described
}

/// Returns the rarity of the fields of some `unmatched` messages, given the `names` of all. The keys are a
/// package and a field name.
fn rate_fields<'p>(
    files: &'p FileSet,
    unmatched: &[Candidate<'p>],
    names: &HashSet<&str>,
) -> HashMap<(&'p str, &'p str), Rarity> {
    let packages: HashSet<&str> = unmatched.iter().map(Candidate::package).collect();
    let fields: HashSet<&str> = unmatched.iter().flat_map(field_names).collect();
    let mut messages = Candidate::messages(files);
    messages.retain(|message| packages.contains(message.package()));
    // A saved or excluded copy of the old message would make all of its fields look common.
    messages.retain(|message| !files.is_retired(message.file_id) || names.contains(message.name));

    let mut rarities = HashMap::default();
    let mut first_owners = HashMap::default();
    for message in &messages {
        for field in field_names(message).filter(|field| fields.contains(field)) {
            let key = (message.package(), field);
            let rarity = if !names.contains(message.name) {
                Rarity::Common
            } else if *first_owners.entry(key).or_insert(message.name) == message.name {
                Rarity::Unique
            } else {
                Rarity::AmongRivals
            };
            let lowest = rarities.entry(key).or_insert(rarity);
            *lowest = rarity.min(*lowest);
        }
    }
    rarities
}

/// Finds the users of each of the `messages`, given the names of all `unmatched` ones.
fn users_by_type(
    pool: &Pool,
    messages: &[Candidate<'_>],
    unmatched: &HashSet<&str>,
) -> HashMap<Target, UsedIn> {
    let types = messages.iter().map(|message| pool.owner(message.id));
    let mut by_type: HashMap<_, _> = types.map(|target| (target, UsedIn::Nothing)).collect();
    for id in pool.message_ids().filter(|&id| !pool[id].map_entry) {
        let fields = pool[pool.with_extensions(id)].fields.iter();
        for used in fields.map(|field| pool.used_type(field)) {
            if used != Target::Scalar
                && used != Target::Message(id)
                && let Some(known) = by_type.get_mut(&used)
            {
                let users = if unmatched.contains(&*pool[id].name) {
                    UsedIn::Unmatched
                } else {
                    UsedIn::Matched
                };
                *known = users.max(*known);
            }
        }
    }
    by_type
}

fn fields_of<'p>(candidate: &Candidate<'p>) -> &'p [Field] {
    match candidate.id {
        ElementId::Message(id) => &candidate.files.pool()[id].fields,
        _ => &[],
    }
}

fn field_names<'p>(candidate: &Candidate<'p>) -> impl Iterator<Item = &'p str> + use<'p> {
    fields_of(candidate).iter().map(|field| &*field.name)
}

/// Returns the pairs that share most of their fields.
fn possible_renames<'u, 'p>(
    old: &[&'u Unmatched<'p>],
    new: &[&'u Unmatched<'p>],
    budget: &mut SearchBudget,
) -> Vec<OldNew<&'u Unmatched<'p>>> {
    let mut new_by_field: HashMap<_, Vec<usize>> = HashMap::default();
    for (index, new) in new.iter().enumerate() {
        for field in new.telling_fields() {
            new_by_field
                .entry((new.message.role(), field))
                .or_default()
                .push(index);
        }
    }

    let mut possible = Vec::new();
    for &old in old {
        let similar = old
            .telling_fields()
            .filter_map(|field| new_by_field.get(&(old.message.role(), field)));
        let similar = similar.flatten().collect_vec();
        if !budget.try_spend(1, similar.len()) {
            return Vec::new();
        }
        for &index in similar.into_iter().sorted().dedup() {
            let pair = OldNew {
                old,
                new: new[index],
            };
            if is_same_version(pair)
                && Rarity::VARIANTS
                    .iter()
                    .any(|&rarity| share_most(pair, rarity))
            {
                possible.push(pair);
            }
        }
    }
    possible
}

impl<'p> Unmatched<'p> {
    /// Returns the fields that are not common. If all are, as in an event that mirrors an entity, one of
    /// them stands for the rest.
    fn telling_fields(&self) -> impl Iterator<Item = &'p str> {
        let uncommon = self
            .fields
            .iter()
            .filter(|(_, rarity)| **rarity > Rarity::Common);
        let mut names = uncommon.map(|(name, _)| *name).collect_vec();
        if names.is_empty() {
            names.extend(self.fields.keys().min());
        }
        names.into_iter()
    }
}

/// Another major version of a package is free to differ, unless it takes over the file.
fn is_same_version(pair: OldNew<&Unmatched<'_>>) -> bool {
    let OldNew { old, new } = pair.map(|side| side.message);
    version_of(old.package()) == version_of(new.package()) || old.path() == new.path()
}

/// Whether the new message of a pair [stands out](stands_out) among the `others` that are also similar.
fn stands_out_among<'p>(
    pair: OldNew<&Unmatched<'p>>,
    others: &[&Unmatched<'p>],
    budget: &mut SearchBudget,
) -> bool {
    let fields = pair.old.fields.keys().collect_vec();
    let has_field = |message: &&Unmatched<'p>, name: &&&str| message.fields.contains_key(**name);
    if !fields.iter().all(|name| has_field(&pair.new, name)) || !budget.try_spend(1, others.len()) {
        return false;
    }
    let is_rival = |other: &&Unmatched<'p>| {
        let shared = fields.iter().filter(|name| has_field(other, name)).count();
        let is_similar = shared >= MIN_SHARED_FIELDS || 2 * shared > fields.len();
        other.message.name != pair.new.message.name && is_similar
    };
    stands_out(
        &fields,
        &pair.new,
        &others.iter().copied().filter(is_rival).collect_vec(),
        has_field,
    )
}

/// Whether anything besides the fields is unchanged. Unrelated packages can share a header that is unique
/// within each. A name also counts if it only gains or loses an affix, as `RetryTaskFailure` does in `RetryTask`.
fn is_related(pair: OldNew<&Unmatched<'_>>) -> bool {
    let OldNew { old, new } = pair.map(|side| side.message);
    old.package() == new.package()
        || file_name(old.path()) == file_name(new.path())
        || differs_by_affix(old.name_in_package(), new.name_in_package())
}

/// Whether two messages share enough field names, and more than half of all. Only the fields that are at
/// least as rare as `rarity` count.
fn share_most(OldNew { old, new }: OldNew<&Unmatched<'_>>, rarity: Rarity) -> bool {
    let mut shared = 0;
    let mut unshared = 0;
    for (name, _) in old.fields.iter().filter(|(_, found)| **found >= rarity) {
        match new.fields.get(name) {
            Some(found) => shared += usize::from(*found >= rarity),
            None => unshared += 1,
        }
    }
    let added = new
        .fields
        .iter()
        .filter(|(name, found)| **found >= rarity && !old.fields.contains_key(*name));
    shared >= MIN_SHARED_FIELDS && shared > unshared + added.count()
}
