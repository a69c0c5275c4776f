//! Detects renamed records by their fields.
//!
//! A rename fails the check while a removal does not, so weak evidence is ignored. Less is needed if the record's
//! file was deleted and the other's is new, because that is evidence too.

use std::cmp::Reverse;

use foldhash::{HashMap, HashSet};

use super::topics::Paths;
use super::types::VersionedType;
use crate::lang::avro::compiler::FieldKey;
use crate::lang::copies::{
    Definition, FileRole, Likeness, RenameEvidence, gains_version, stands_out,
};
use crate::model::{OldNew, is_archived};

/// The maximum number of field comparisons.
const MAX_STEPS: usize = 20_000_000;

/// The maximum number of rename candidates to keep per record.
const MAX_CANDIDATES: usize = 16;

/// Field names that unrelated records often share, which makes them weak evidence of a rename.
const GENERIC_FIELDS: [&str; 10] = [
    "id",
    "name",
    "key",
    "value",
    "type",
    "timestamp",
    "createdAt",
    "created_at",
    "updatedAt",
    "updated_at",
];

type TypeRef<'a> = &'a VersionedType<'a>;

/// Returns the full names that only one version defines.
///
/// A copy in a test, vendored, excluded or archived file does not keep the name of a production type alive.
/// Otherwise, a leftover `legacy/Order.avsc` would hide that the real `Order` was renamed.
pub fn exclusive_names<'a>(types: &'a OldNew<Vec<VersionedType<'a>>>) -> OldNew<HashSet<&'a str>> {
    let names: OldNew<HashSet<_>> = types.as_ref().map(|types| {
        types
            .iter()
            .filter_map(|avro_type| {
                let role = if is_archived(avro_type.path) {
                    FileRole::Auxiliary
                } else {
                    avro_type.role()
                };
                Some((avro_type.name?, role))
            })
            .collect()
    });
    names
        .as_ref()
        .zip(names.as_ref().swapped())
        .map(|(side, other)| {
            let lost = side.difference(other).map(|(name, _)| *name);
            lost.filter(|name| !other.contains(&(*name, FileRole::Production)))
                .collect()
        })
}

/// Whether two records share enough fields to be considered the same record. Both lists must be
/// sorted.
///
/// They must share at least two fields, which make up more than half of the old record and more than a third
/// of the new one. The bar is higher for exactly two fields and for generic names: `id, name` does not match
/// `id, name, price`, but `id, sku` matches `id, sku, price`.
pub fn keeps_most_fields(fields: OldNew<&[FieldKey]>) -> bool {
    let kept = shared_fields(fields).count();
    if kept < 2 || 2 * kept <= fields.old.len() || 3 * kept <= fields.new.len() {
        return false;
    }
    let generic = GENERIC_FIELDS.map(FieldKey::new);
    let is_distinctive = shared_fields(fields).any(|field| !generic.contains(&field));
    if kept == 2 {
        is_distinctive && fields.new.len() <= 3
    } else {
        is_distinctive || 2 * kept > fields.new.len()
    }
}

fn shared_fields(fields: OldNew<&[FieldKey]>) -> impl Iterator<Item = FieldKey> {
    fields
        .old
        .iter()
        .copied()
        .filter(move |field| fields.new.binary_search(field).is_ok())
}

/// Whether `pair` would give a record another simple name along with its file.
pub(super) fn is_with_file(pair: OldNew<TypeRef<'_>>, paths: &Paths<'_>) -> bool {
    !paths.new.contains(pair.old.path)
        && !paths.old.contains(pair.new.path)
        && pair.old.is_alone_in_file()
        && pair.new.is_alone_in_file()
        && pair.old.simple_name() != pair.new.simple_name()
}

/// Counts the fields that were renamed along with their record, as `memberId` is to `patronId` when
/// `MemberJoined` becomes `PatronJoined`. The rest of the record's name must stay: `Tide` with its `tideId` is
/// not the predecessor of `Vessel` with its `vesselId`.
fn renamed_along(pair: OldNew<TypeRef<'_>>) -> usize {
    let names = pair.map(|side| words(side.simple_name().unwrap_or_default()));
    if !names.old.iter().any(|word| names.new.contains(word)) {
        return 0;
    }

    let sides = pair.zip(names.as_ref()).zip(names.as_ref().swapped());
    let rests = sides.map(|((record, name), other)| {
        let mut rests = HashSet::default();
        for field in record.field_names() {
            let (changed, rest): (Vec<_>, Vec<_>) = words(field)
                .into_iter()
                .partition(|word| name.contains(word) && !other.contains(word));
            if !changed.is_empty() {
                rests.insert(rest);
            }
        }
        rests
    });
    rests.old.intersection(&rests.new).count()
}

/// Splits a name such as `memberId` or `member_id` into lowercase words.
fn words(name: &str) -> Vec<String> {
    let spaced = name.chars().flat_map(|letter| {
        let space = letter.is_uppercase().then_some('_');
        space.into_iter().chain(letter.to_lowercase())
    });
    let spaced: String = spaced.collect();
    spaced
        .split('_')
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

/// The possible renames.
#[derive(Default)]
pub(super) struct Renames<'a> {
    pub(super) likely: Vec<OldNew<TypeRef<'a>>>,
    /// The records that only keep their simple name, or would have been [renamed with their files](is_with_file) but only
    /// keep a header.
    pub(super) weak: Vec<OldNew<TypeRef<'a>>>,
}

/// Returns the possible renames among the `unpaired` types, or `None` if there are too many to compare.
pub(super) fn find<'a>(
    types: &'a OldNew<Vec<VersionedType<'a>>>,
    unpaired: &OldNew<Vec<TypeRef<'a>>>,
    paths: &Paths<'_>,
) -> Option<Renames<'a>> {
    if unpaired.old.is_empty() || unpaired.new.is_empty() {
        return Some(Renames::default());
    }

    let exclusive = exclusive_names(types);
    let candidates = unpaired
        .as_ref()
        .zip(exclusive.as_ref())
        .map(|(types, names)| {
            types.iter().copied().filter(move |avro_type| {
                avro_type.is_rename_candidate() && is_among(avro_type, names)
            })
        });
    let removed = unpaired.old.iter().filter_map(|old| old.name);
    let removed = removed
        .filter(|name| exclusive.old.contains(name))
        .collect();
    let mut search = RenameSearch {
        added: candidates.new.collect(),
        surviving: index_by_field(types.old.iter().filter(|old| !is_among(old, &removed))),
        paths,
        steps: 0,
    };

    let mut renames = Renames::default();
    for old in candidates.old {
        let successors = search.successors(old);
        renames.likely.extend(successors.likely);
        renames.weak.extend(successors.weak);
    }
    (search.steps <= MAX_STEPS).then_some(renames)
}

fn is_among(avro_type: &VersionedType<'_>, names: &HashSet<&str>) -> bool {
    avro_type.name.is_some_and(|name| names.contains(name))
}

fn index_by_field<'a>(
    types: impl Iterator<Item = TypeRef<'a>>,
) -> HashMap<FieldKey, Vec<TypeRef<'a>>> {
    let mut index: HashMap<_, Vec<_>> = HashMap::default();
    for record in types {
        for &field in record.fields() {
            index.entry(field).or_default().push(record);
        }
    }
    index
}

struct RenameSearch<'a, 'p> {
    added: Vec<TypeRef<'a>>,
    /// The old records that still exist, possibly under a new name, indexed by each of their fields.
    surviving: HashMap<FieldKey, Vec<TypeRef<'a>>>,
    paths: &'p Paths<'p>,
    steps: usize,
}

impl<'a> RenameSearch<'a, '_> {
    /// Returns the added records that `old` may have been renamed to, best first.
    fn successors(&mut self, old: TypeRef<'a>) -> Renames<'a> {
        let mut found = Renames::default();
        for index in 0..self.added.len() {
            self.steps += 1 + old.fields().len();
            if self.steps > MAX_STEPS {
                break;
            }
            let pair = OldNew {
                old,
                new: self.added[index],
            };
            match self.likeness(pair) {
                Some(Likeness::Weak) => found.weak.push(pair),
                Some(_) => found.likely.push(pair),
                None => {}
            }
        }
        for pairs in [&mut found.likely, &mut found.weak] {
            pairs.sort_by_cached_key(|pair| Reverse(evidence(*pair)));
            pairs.truncate(MAX_CANDIDATES);
        }
        found
    }

    /// Returns `None` if `pair` is no rename.
    fn likeness(&mut self, pair: OldNew<TypeRef<'a>>) -> Option<Likeness> {
        let fields = pair.map(VersionedType::fields);
        // A member that is replaced within its union is left to the comparison of that union.
        let is_within_union = pair.old.is_nested() && pair.old.path == pair.new.path;
        let shared: Vec<_> = shared_fields(fields).collect();
        if is_within_union || pair.old.role() != pair.new.role() {
            return None;
        }
        if keeps_most_fields(fields) && (shared == fields.old || !self.is_boilerplate(&shared)) {
            return Some(Likeness::Convincing);
        }
        if pair.old.simple_name() == pair.new.simple_name() && pair.old.name != pair.new.name {
            return Some(Likeness::Weak);
        }
        if shared.is_empty() || !is_with_file(pair, self.paths) {
            return None;
        }

        let is_most = |kept: usize| 2 * kept > fields.old.len();
        if !is_most(shared.len()) && !is_most(shared.len() + renamed_along(pair)) {
            None
        } else if self.is_boilerplate(&shared) {
            Some(Likeness::Weak)
        } else {
            Some(Likeness::Convincing)
        }
    }

    /// Whether a surviving record also has all of these fields.
    ///
    /// If every event starts with `event_id, source, sent_at`, sharing these fields does not make an added
    /// event the successor of a removed one.
    fn is_boilerplate(&mut self, fields: &[FieldKey]) -> bool {
        let Some(others) = fields.first().and_then(|field| self.surviving.get(field)) else {
            return false;
        };
        self.steps += others.len() * fields.len();
        others.iter().any(|other| has_all(other, fields))
    }
}

/// Whether `record` has all of the `fields`.
fn has_all(record: &VersionedType<'_>, fields: &[FieldKey]) -> bool {
    shared_fields([fields, record.fields()].into()).count() == fields.len()
}

/// Returns the evidence for a rename, ignoring other candidates.
fn evidence(pair: OldNew<TypeRef<'_>>) -> RenameEvidence {
    let members = pair.map(|side| Some(side.definition?.shape.members_digest));
    RenameEvidence {
        gains_no_version: !gains_version(pair.map(VersionedType::namespace)),
        is_identical: members.old == members.new,
        support: usize::from(pair.old.simple_name() == pair.new.simple_name()),
        likeness: Likeness::Convincing,
    }
}

/// The competing candidates for renames: the possible successors of each old type, and the possible
/// predecessors of each new type. Both are keyed by [`VersionedType::id`].
#[derive(Default)]
pub(super) struct RenameCandidates<'a> {
    successors: HashMap<usize, Vec<TypeRef<'a>>>,
    predecessors: HashMap<usize, Vec<TypeRef<'a>>>,
}

impl<'a> RenameCandidates<'a> {
    pub(super) fn new(possible: &[OldNew<TypeRef<'a>>]) -> Self {
        let mut rivals = Self::default();
        for &OldNew { old, new } in possible {
            rivals.successors.entry(old.id).or_default().push(new);
            rivals.predecessors.entry(new.id).or_default().push(old);
        }
        rivals
    }

    /// Returns the evidence for one of the possible renames.
    pub(super) fn evidence(&self, pair: OldNew<TypeRef<'a>>) -> RenameEvidence {
        let mut others = self.successors[&pair.old.id].clone();
        others.retain(|other| other.name != pair.new.name);
        let has_field =
            |record: &TypeRef<'_>, field: &FieldKey| record.fields().binary_search(field).is_ok();

        let likeness = if stands_out(pair.old.fields(), &pair.new, &others, has_field) {
            Likeness::StandsOut
        } else if self.only_shares_header(pair) {
            Likeness::Weak
        } else {
            Likeness::Convincing
        };
        RenameEvidence {
            likeness,
            ..evidence(pair)
        }
    }

    /// Whether the fields that `pair` shares are just a header, which another possible predecessor has too.
    ///
    /// Suppose that `OrderPlaced` and `OrderPaid` are removed, and both share only `event_id, source, sent_at`
    /// with the added `UserCreated`. Even if `OrderPaid` is paired with another record, that does not make
    /// `OrderPlaced` the predecessor of `UserCreated`.
    fn only_shares_header(&self, pair: OldNew<TypeRef<'a>>) -> bool {
        let fields = pair.map(VersionedType::fields);
        let shared: Vec<_> = shared_fields(fields).collect();
        let is_sibling = |other: &TypeRef<'_>| {
            other.simple_name() != pair.old.simple_name() && has_all(other, &shared)
        };
        shared != fields.old
            && pair.old.simple_name() != pair.new.simple_name()
            && self.predecessors[&pair.new.id].iter().any(is_sibling)
    }
}
