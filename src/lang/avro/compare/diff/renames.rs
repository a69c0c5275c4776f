//! Detects likely field renames when there is no alias.
//!
//! A reader sees a rename as one removed field and one added field, so the values are lost. The
//! usual evidence is a similar field in the same position: if `id, amount: int` becomes `id, total:
//! long`, then `amount` is paired with `total`. A field that also moved needs a similar name, the
//! same `doc` or the same named type.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compare::matching::{AvroMatching, AvroTypePair};
use crate::lang::avro::compiler::json::{JsonMember, JsonValue};
use crate::lang::avro::compiler::{AvroField, AvroKind, AvroSchema, AvroType, Primitive, TypeId};
use crate::model::OldNew;

/// The maximum number of added fields to try per removed field and kind of evidence.
const MAX_CANDIDATES: usize = 32;

/// The minimum length of a field name that is matched against part of a word. Shorter names, such as `age`, occur in too
/// many unrelated words.
const MIN_CONTAINED_NAME: usize = 4;

/// The minimum length of a word in which a doubled letter or two swapped ones count as a typo.
const MIN_MISSPELLED_WORD: usize = 5;

/// The minimum length of a word in which any one wrong letter counts as a typo.
const MIN_LONG_WORD: usize = 8;

/// A field that exists in only one version of a record.
pub(super) struct UnpairedField {
    /// The field's index in its record.
    pub(super) index: usize,
    /// The nearest preceding field common to both versions, as an index into the field pairs.
    previous_pair: Option<usize>,
}

/// Returns the fields that exist in only one version. `counts` is the total number of fields in
/// each version.
pub(super) fn unpaired_fields(
    pair: &AvroTypePair,
    counts: OldNew<usize>,
) -> OldNew<Vec<UnpairedField>> {
    let mut pair_of_field = counts.map(|count| vec![None; count]);
    for (position, field) in pair.fields.iter().enumerate() {
        pair_of_field.old[field.indices.old] = Some(position);
        pair_of_field.new[field.indices.new] = Some(position);
    }

    pair_of_field.map(|pairs| {
        let mut unpaired = Vec::new();
        let mut previous_pair = None;
        for (index, pair) in pairs.into_iter().enumerate() {
            match pair {
                Some(_) => previous_pair = pair,
                None => unpaired.push(UnpairedField {
                    index,
                    previous_pair,
                }),
            }
        }
        unpaired
    })
}

/// Evidence that a removed field was renamed to an added field. All variants except `Spelling` also
/// require the fields to have similar types.
#[derive(Clone, Copy)]
enum FieldRenameEvidence {
    /// The names differ only in case and underscores, like `user_id` and `userId`.
    Spelling,
    /// One name corrects the other, like `address` and `adress`.
    Typo,
    /// One name starts or ends with the other, like `amount` and `amount_cents`.
    ExtendedName,
    /// Both fields come after the same unchanged field, or before all unchanged fields.
    Position,
    /// See [`RenameCandidate::resembles`].
    Resemblance,
}

/// A removed field and an added one that seem to be the same.
pub(super) struct RenameGuess {
    /// Indices into the lists of [`unpaired_fields`].
    pub(super) positions: OldNew<usize>,
    /// Whether it rests on nothing but a position, a stock `doc`, or letters such as those of `count` in `discount`.
    pub(super) is_weak: bool,
}

/// An unpaired field, prepared for comparison.
struct RenameCandidate<'a> {
    field: &'a AvroField,
    /// See [`UnpairedField::previous_pair`].
    previous_pair: Option<usize>,
    /// The name in lower case, without underscores.
    name: String,
    /// See [`words`].
    words: Vec<String>,
    /// See [`AvroRenameGuesser::type_family`].
    type_family: String,
    named_types: Vec<&'a AvroType>,
}

impl RenameCandidate<'_> {
    /// Returns this field's lookup key for `evidence`. Only fields with the same key can be paired.
    fn key(&self, evidence: FieldRenameEvidence) -> (&str, Option<usize>) {
        match evidence {
            FieldRenameEvidence::Spelling => (&self.name, None),
            FieldRenameEvidence::Position => (&self.type_family, self.previous_pair),
            FieldRenameEvidence::Typo
            | FieldRenameEvidence::ExtendedName
            | FieldRenameEvidence::Resemblance => (&self.type_family, None),
        }
    }

    /// Whether two fields of the same type family have the same `doc`, or use named types. The caller checks
    /// that those types are related. A primitive type is no evidence, or any two `string` fields would match.
    fn resembles(&self, other: &Self) -> bool {
        let has_same_doc =
            !self.field.annotations.is_empty() && self.field.annotations == other.field.annotations;
        has_same_doc || !self.named_types.is_empty()
    }

    /// Whether one name starts or ends with all words of the other, like `amountCents` and `amount`, or only adds
    /// a letter, like `email` and `mail`.
    fn shares_words_with(&self, other: &Self) -> bool {
        self.adds_words_to(other)
            || other.adds_words_to(self)
            || ((self.is_named_after(other) || other.is_named_after(self))
                && self.name.len().abs_diff(other.name.len()) == 1)
    }

    /// A single letter or `id` is part of too many unrelated names.
    fn adds_words_to(&self, other: &Self) -> bool {
        (self.words.starts_with(&other.words) || self.words.ends_with(&other.words))
            && other.name.len() > 1
            && other.name != "id"
    }

    /// Whether the names only differ by a typo in one word.
    fn is_respelled_as(&self, other: &Self) -> bool {
        let pairs = self.words.iter().zip(&other.words);
        let different = pairs.filter(|(ours, theirs)| ours != theirs).exactly_one();
        self.words.len() == other.words.len()
            && different.is_ok_and(|(ours, theirs)| is_typo(ours, theirs))
    }

    /// Whether the field is in the place of `other`, and spells out one of its words, as `maxQuantity` does for `maxQty`.
    fn spells_out(&self, other: &Self) -> bool {
        let pairs = self.words.iter().zip(&other.words);
        let different = pairs.filter(|(ours, theirs)| ours != theirs).exactly_one();
        self.previous_pair == other.previous_pair
            && self.words.len() == other.words.len()
            && different.is_ok_and(|(ours, theirs)| is_abbreviation(theirs, ours))
    }

    /// Whether this field's name starts or ends with the name of `other`.
    fn is_named_after(&self, other: &Self) -> bool {
        self.adds_words_to(other)
            || (other.name.len() >= MIN_CONTAINED_NAME
                && (self.name.starts_with(&other.name) || self.name.ends_with(&other.name)))
    }
}

/// Guesses field renames. Takes type renames into account, since a field and its type can be
/// renamed together.
pub(super) struct AvroRenameGuesser<'a> {
    matching: &'a AvroMatching<'a>,
    /// Maps the old and new full names of each renamed type to its old ID. Each name occurs in only
    /// one version.
    renamed: HashMap<&'a str, TypeId>,
}

impl<'a> AvroRenameGuesser<'a> {
    pub(super) fn new(matching: &'a AvroMatching<'a>) -> Self {
        let mut renamed = HashMap::default();
        for pair in &matching.types {
            if matching.is_rename(pair.ids) {
                let types = matching.schemas.types(pair.ids);
                renamed.insert(types.old.label(), pair.ids.old);
                renamed.insert(types.new.label(), pair.ids.old);
            }
        }
        Self { matching, renamed }
    }

    /// Pairs removed fields with added fields, trying the strongest evidence first. Ties are broken
    /// by declaration order.
    pub(super) fn guess(
        &self,
        fields: OldNew<&[AvroField]>,
        unpaired: &OldNew<Vec<UnpairedField>>,
        budget: &mut AvroBudget,
    ) -> Vec<RenameGuess> {
        if unpaired.old.is_empty() || unpaired.new.is_empty() {
            return Vec::new();
        }

        let schemas = self.matching.schemas;
        let removed = self.candidates(schemas.old, fields.old, &unpaired.old, budget);
        let added = self.candidates(schemas.new, fields.new, &unpaired.new, budget);
        let mut left = OldNew {
            old: removed,
            new: added,
        };

        let mut guesses = Vec::new();
        for evidence in [
            FieldRenameEvidence::Spelling,
            FieldRenameEvidence::Typo,
            FieldRenameEvidence::ExtendedName,
            FieldRenameEvidence::Position,
            FieldRenameEvidence::Resemblance,
        ] {
            for positions in self.pair_by(evidence, &left, budget) {
                let pair = left
                    .old
                    .remove(&positions.old)
                    .zip(left.new.remove(&positions.new));
                let is_supported = pair.is_some_and(|(removed, added)| {
                    matches!(
                        evidence,
                        FieldRenameEvidence::Spelling | FieldRenameEvidence::Typo
                    ) || removed.shares_words_with(&added)
                        || removed.spells_out(&added)
                        || added.spells_out(&removed)
                        || !removed.named_types.is_empty()
                        || (removed.resembles(&added) && has_own_doc(removed.field, fields.old))
                });
                guesses.push(RenameGuess {
                    positions,
                    is_weak: !is_supported,
                });
            }
        }
        guesses
    }

    /// Builds a rename candidate for each unpaired field, keyed by its position in `unpaired`.
    fn candidates<'f>(
        &self,
        schema: &'f AvroSchema,
        fields: &'f [AvroField],
        unpaired: &[UnpairedField],
        budget: &mut AvroBudget,
    ) -> BTreeMap<usize, RenameCandidate<'f>> {
        let mut candidates = BTreeMap::new();
        for (position, unpaired) in unpaired.iter().enumerate() {
            let field = &fields[unpaired.index];
            let named_ids = schema.named_types_in(field.type_id);
            let candidate = RenameCandidate {
                field,
                previous_pair: unpaired.previous_pair,
                name: field.name.replace('_', "").to_lowercase(),
                words: words(&field.name),
                type_family: self.type_family(schema, field.type_id),
                named_types: named_ids.iter().map(|&id| &schema.types[id]).collect(),
            };
            budget.spend_bytes(candidate.type_family.len());
            candidates.insert(position, candidate);
        }
        candidates
    }

    /// Pairs each removed field with the first free added field for which `evidence` holds.
    fn pair_by(
        &self,
        evidence: FieldRenameEvidence,
        candidates: &OldNew<BTreeMap<usize, RenameCandidate<'_>>>,
        budget: &mut AvroBudget,
    ) -> Vec<OldNew<usize>> {
        let mut added_by_key: HashMap<_, VecDeque<_>> = HashMap::default();
        for (&new, added) in &candidates.new {
            added_by_key
                .entry(added.key(evidence))
                .or_default()
                .push_back((new, added));
        }

        let mut pairs = Vec::new();
        for (&old, removed) in &candidates.old {
            let Some(queue) = added_by_key.get_mut(&removed.key(evidence)) else {
                continue;
            };
            let mut tried = queue.iter().take(MAX_CANDIDATES);
            let found = tried.position(|(_, added)| match evidence {
                FieldRenameEvidence::Spelling => true,
                FieldRenameEvidence::Typo => {
                    removed.is_respelled_as(added)
                        && self.have_related_types(removed, added, budget)
                }
                FieldRenameEvidence::ExtendedName => {
                    (removed.is_named_after(added) || added.is_named_after(removed))
                        && self.have_related_types(removed, added, budget)
                }
                FieldRenameEvidence::Position => self.have_related_types(removed, added, budget),
                FieldRenameEvidence::Resemblance => {
                    removed.resembles(added) && self.have_related_types(removed, added, budget)
                }
            });
            if let Some((new, _)) = found.and_then(|position| queue.remove(position)) {
                pairs.push(OldNew { old, new });
            }
        }
        pairs
    }

    /// Whether two fields in the same type family could refer to versions of the same named types.
    ///
    /// The family of an added or removed record is just `record`. Without this check, a removed field of type
    /// `Address` would be paired with an added field of the unrelated type `Payment`.
    fn have_related_types(
        &self,
        removed: &RenameCandidate<'_>,
        added: &RenameCandidate<'_>,
        budget: &mut AvroBudget,
    ) -> bool {
        let mut types = removed.named_types.iter().zip(&added.named_types);
        types.all(|(old, new)| {
            old.short_name() == new.short_name()
                || self.renamed.contains_key(old.label())
                || keeps_most_members(&old.kind, &new.kind, budget)
        })
    }

    fn is_in_both_versions(&self, name: &str) -> bool {
        let used = &self.matching.used;
        used.old.find(name).is_some() && used.new.find(name).is_some()
    }

    /// Returns a key for a type that is stable when a field is widened (`int` to `long`) or made
    /// optional.
    fn type_family(&self, schema: &AvroSchema, id: TypeId) -> String {
        use Primitive::{Double, Float, Int, Long, Null};

        let is_null = |id: TypeId| matches!(schema.types[id].kind, AvroKind::Primitive(Null));
        match &schema.types[id].kind {
            AvroKind::Primitive(Int | Long | Float | Double) => "a number".to_owned(),
            // An optional type is a union of `null` and one other type, in either order.
            kind => match *kind.members() {
                [first, second] if is_null(first) => self.type_family(schema, second),
                [first, second] if is_null(second) => self.type_family(schema, first),
                _ => self.describe(schema, id),
            },
        }
    }

    /// Spells out a type, as in `array<shop.Item>`, so that its two versions get the same text.
    ///
    /// A renamed type therefore appears as its old ID. A type that only one version has appears as its
    /// keyword, as in `array<record>`.
    fn describe(&self, schema: &AvroSchema, id: TypeId) -> String {
        let avro_type = &schema.types[id];
        if let Some(name) = avro_type.full_name() {
            return match self.renamed.get(name) {
                Some(old_id) => old_id.to_string(),
                None if self.is_in_both_versions(name) => name.to_owned(),
                None => avro_type.kind.keyword().to_owned(),
            };
        }
        let mut parts = avro_type
            .kind
            .parts()
            .map(|part| self.describe(schema, part));
        format!("{}<{}>", avro_type.label(), parts.join(","))
    }
}

/// Whether the new type keeps most of the old type's fields or symbols. A fixed type must keep its
/// size.
fn keeps_most_members(old: &AvroKind, new: &AvroKind, budget: &mut AvroBudget) -> bool {
    if budget.is_exhausted() {
        return false;
    }
    if let Some(size) = old.fixed_size() {
        return new.fixed_size() == Some(size);
    }

    let members: HashSet<_> = old.member_names().collect();
    budget.spend_steps(members.len() + new.member_names().count());
    let kept = new.member_names().filter(|name| members.contains(name));
    2 * kept.count() > members.len()
}

/// Whether two words are one slip of the keyboard apart.
///
/// One edit often gives another word: `county` and `country`, `employer` and `employee`. So the edit must keep the same
/// letters, as in `adress` and `lenght`, or be inside a long word, as in `seperator`.
fn is_typo(one: &str, other: &str) -> bool {
    // The distance takes quadratic time, and no real word is longer.
    const MAX_WORD: usize = 32;

    let length = one.len().min(other.len());
    let is_word = |word: &str| word.len() <= MAX_WORD && word.chars().all(char::is_alphabetic);
    if length < MIN_MISSPELLED_WORD || !is_word(one) || !is_word(other) {
        return false;
    }
    let letters = |word: &str| word.chars().collect::<BTreeSet<_>>();
    let ends = |word: &str| (word.chars().next(), word.chars().next_back());
    strsim::osa_distance(one, other) == 1
        && (letters(one) == letters(other) || (length >= MIN_LONG_WORD && ends(one) == ends(other)))
}

/// Whether `short` is the start of `word`, like `desc`, or some of its consonants, like `qty`.
///
/// Anything else is more likely a word of its own: `count` beside `country`, or `cost` beside `consent`.
fn is_abbreviation(short: &str, word: &str) -> bool {
    if !(3..=4).contains(&short.len()) || word.len() < short.len() + 3 {
        return false;
    }
    let mut letters = word.chars().skip(1);
    let is_later_consonant =
        |letter| !"aeiou".contains(letter) && letters.any(|other| other == letter);
    word.starts_with(char::is_alphabetic)
        && word.chars().next() == short.chars().next()
        && (word.starts_with(short) || short.chars().skip(1).all(is_later_consonant))
}

/// Splits a name at underscores, capitals and digits.
fn words(name: &str) -> Vec<String> {
    let is_same_word = |&left: &u8, &right: &u8| {
        let starts_word = right.is_ascii_uppercase() && !left.is_ascii_uppercase();
        !starts_word && left.is_ascii_digit() == right.is_ascii_digit()
    };
    let words = name
        .split('_')
        .flat_map(|part| part.as_bytes().chunk_by(is_same_word));
    words
        .map(|word| String::from_utf8_lossy(word).to_lowercase())
        .collect()
}

/// Whether the `doc` of `field` says something that no other one of the record's `fields` does.
fn has_own_doc(field: &AvroField, fields: &[AvroField]) -> bool {
    let is_blank = |doc: &JsonMember| matches!(&doc.node.value, JsonValue::String(text) if text.trim().is_empty());
    let mut namesakes = fields
        .iter()
        .filter(|other| other.annotations == field.annotations);
    !field.annotations.iter().all(is_blank) && namesakes.nth(1).is_none()
}
