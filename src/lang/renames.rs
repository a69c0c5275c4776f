//! Guesses which removed field was renamed to which added one, in the languages that identify a field by its name.
//!
//! A reader sees a rename as one removed field and one added field, so the values are lost. The
//! usual evidence is a similar field in the same position: if `id, amount: int` becomes `id, total:
//! long`, then `amount` is paired with `total`. A field that also moved needs a similar name, the
//! same `doc` or the same named type.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use foldhash::HashMap;
use itertools::Itertools;

use crate::model::OldNew;

/// What can stand between the words of a name.
const SEPARATORS: [char; 2] = ['_', '-'];

/// The maximum number of added fields to try per removed field and kind of evidence.
const MAX_CANDIDATES: usize = 32;

/// The minimum length of a field name that is matched against part of a word. Shorter names, such as `age`, occur in too
/// many unrelated words.
const MIN_CONTAINED_NAME: usize = 4;

/// The minimum length of a word in which a doubled letter or two swapped ones count as a typo.
const MIN_MISSPELLED_WORD: usize = 5;

/// The minimum length of a word in which any one wrong letter counts as a typo.
const MIN_LONG_WORD: usize = 8;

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
    /// See [`resemble`].
    Resemblance,
}

/// A removed field and an added one that seem to be the same.
pub struct RenameGuess {
    /// Indices into the lists of candidates.
    pub positions: OldNew<usize>,
    /// Whether it rests on nothing but a position, a stock `doc`, or letters such as those of `count` in `discount`.
    pub is_weak: bool,
}

/// What only a language can tell about its candidates, which are given by their positions.
pub trait FieldFacts {
    /// Whether two fields in the same type family could refer to versions of the same named types.
    fn have_related_types(&mut self, positions: OldNew<usize>) -> bool;

    /// Whether both fields are documented, with the same words.
    fn have_same_doc(&self, positions: OldNew<usize>) -> bool;

    /// Whether the documentation of a removed field says something that that of no other field does.
    fn has_own_doc(&self, removed: usize) -> bool;

    fn has_named_type(&self, removed: usize) -> bool;
}

/// A field that only one version has.
pub struct RenameCandidate {
    /// Identifies the nearest preceding field that both versions have.
    previous_pair: Option<usize>,
    /// The name in lower case, without separators.
    name: String,
    /// See [`words`].
    words: Vec<String>,
    /// A key for the type that stays the same if the field is widened or made optional.
    type_family: String,
}

impl RenameCandidate {
    pub fn new(name: &str, type_family: String, previous_pair: Option<usize>) -> Self {
        Self {
            previous_pair,
            name: name.replace(SEPARATORS, "").to_lowercase(),
            words: words(name),
            type_family,
        }
    }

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

/// Pairs removed fields with added fields, trying the strongest evidence first. Ties are broken
/// by declaration order.
pub fn guess(
    candidates: OldNew<Vec<RenameCandidate>>,
    facts: &mut impl FieldFacts,
) -> Vec<RenameGuess> {
    let mut left = candidates.map(|fields| fields.into_iter().enumerate().collect());
    let mut guesses = Vec::new();
    for evidence in [
        FieldRenameEvidence::Spelling,
        FieldRenameEvidence::Typo,
        FieldRenameEvidence::ExtendedName,
        FieldRenameEvidence::Position,
        FieldRenameEvidence::Resemblance,
    ] {
        for positions in pair_by(evidence, &left, facts) {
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
                    || facts.has_named_type(positions.old)
                    || (facts.have_same_doc(positions) && facts.has_own_doc(positions.old))
            });
            guesses.push(RenameGuess {
                positions,
                is_weak: !is_supported,
            });
        }
    }
    guesses
}

/// Pairs each removed field with the first free added field for which `evidence` holds.
fn pair_by(
    evidence: FieldRenameEvidence,
    candidates: &OldNew<BTreeMap<usize, RenameCandidate>>,
    facts: &mut impl FieldFacts,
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
        let found = tried.position(|&(new, added)| {
            let positions = OldNew { old, new };
            let is_similar = match evidence {
                FieldRenameEvidence::Spelling => return true,
                FieldRenameEvidence::Typo => removed.is_respelled_as(added),
                FieldRenameEvidence::ExtendedName => {
                    removed.is_named_after(added) || added.is_named_after(removed)
                }
                FieldRenameEvidence::Position => true,
                FieldRenameEvidence::Resemblance => resemble(positions, facts),
            };
            is_similar && facts.have_related_types(positions)
        });
        if let Some((new, _)) = found.and_then(|position| queue.remove(position)) {
            pairs.push(OldNew { old, new });
        }
    }
    pairs
}

/// Whether two fields of the same type family have the same `doc`, or use named types. The caller checks
/// that those types are related. A primitive type is no evidence, or any two `string` fields would match.
fn resemble(positions: OldNew<usize>, facts: &impl FieldFacts) -> bool {
    facts.have_same_doc(positions) || facts.has_named_type(positions.old)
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

/// Splits a name at separators, capitals and digits.
fn words(name: &str) -> Vec<String> {
    let is_same_word = |&left: &u8, &right: &u8| {
        let starts_word = right.is_ascii_uppercase() && !left.is_ascii_uppercase();
        !starts_word && left.is_ascii_digit() == right.is_ascii_digit()
    };
    let words = name
        .split(SEPARATORS)
        .flat_map(|part| part.as_bytes().chunk_by(is_same_word));
    words
        .map(|word| String::from_utf8_lossy(word).to_lowercase())
        .collect()
}
