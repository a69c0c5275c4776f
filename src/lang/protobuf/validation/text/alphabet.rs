//! Chooses the few characters that a search has to try.
//!
//! Characters that no rule tells apart form a group, and the most readable one stands for all.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use itertools::Itertools;
use regex_syntax::hir::{Class, Hir, HirKind};

use super::Encoding;
use crate::lang::protobuf::validation::budget::{Budget, Undecidable};

/// The characters that examples prefer, best first.
const PREFERRED: &str = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ\
                         -_.!#$%&*+,/:;<=>?@^|~()[]{}'`\"\\ é€😀\n\t";

/// The characters that `\b` counts as part of a word.
const WORD: [(char, char); 4] = [('0', '9'), ('A', 'Z'), ('_', '_'), ('a', 'z')];

/// The code points at which the length in UTF-8 changes, and the ends of the surrogates.
const UTF8_BOUNDARIES: [u32; 7] = [0, 0x80, 0x800, 0xD800, 0xE000, 0x1_0000, 0x11_0000];

/// Looking a character up in so many sets is one step of work.
const SETS_PER_STEP: usize = 4;

/// Ranges of characters in ascending order, each with its first and last one.
type CharacterSet = Vec<(char, char)>;

/// A character that stands for all those that the rules treat alike.
#[derive(Clone, Copy, Debug)]
pub struct Letter {
    /// The most readable one of them.
    pub character: char,
    /// How many bytes each of them has.
    pub width: u64,
    /// How many there are.
    pub group_size: u64,
}

/// Returns the letters for a search with these patterns, the most readable ones first.
///
/// There is one for each group of characters that have the same number of bytes, and that are in
/// the same classes of the patterns.
pub fn letters<'h>(
    patterns: impl Iterator<Item = &'h Hir>,
    encoding: Encoding,
    budget: &mut Budget,
) -> Result<Vec<Letter>, Undecidable> {
    let mut sets = BTreeSet::new();
    for pattern in patterns {
        collect_sets(pattern, &mut sets);
    }
    let boundaries = boundaries(&sets, encoding);
    budget.spend(boundaries.len() * (sets.len() / SETS_PER_STEP + 1))?;

    let mut groups = BTreeMap::new();
    for (&start, &next) in boundaries.iter().tuple_windows() {
        // Surrogates are no characters.
        let (Some(first), Some(last)) = (char::from_u32(start), char::from_u32(next - 1)) else {
            continue;
        };
        let character = most_readable(&(first..=last));
        let width = encoding.width(character);
        let membership: Vec<bool> = sets.iter().map(|set| contains(set, character)).collect();

        let letter = groups.entry((width, membership)).or_insert(Letter {
            character,
            width,
            group_size: 0,
        });
        letter.group_size += u64::from(next - start);
        if rank(character) < rank(letter.character) {
            letter.character = character;
        }
    }

    let mut letters: Vec<Letter> = groups.into_values().collect();
    letters.sort_by_key(|letter| rank(letter.character));
    Ok(letters)
}

/// Cuts all characters of an encoding into ranges in which neither the width changes, nor the
/// membership in any set. Returns the code point at which each range starts, and the one after the
/// last range.
fn boundaries(sets: &BTreeSet<CharacterSet>, encoding: Encoding) -> BTreeSet<u32> {
    let mut boundaries = match encoding {
        Encoding::Utf8 => BTreeSet::from(UTF8_BOUNDARIES),
        Encoding::Latin1 => BTreeSet::from([0, 0x100]),
    };
    let end_of_encoding = boundaries.last().copied().unwrap_or_default();

    for &(first, last) in sets.iter().flatten() {
        boundaries.extend([u32::from(first), u32::from(last) + 1]);
    }
    boundaries.retain(|boundary| *boundary <= end_of_encoding);
    boundaries
}

/// Adds the sets of characters that a pattern tells from others. The parser limits its depth.
fn collect_sets(pattern: &Hir, sets: &mut BTreeSet<CharacterSet>) {
    match pattern.kind() {
        HirKind::Literal(literal) => {
            let text = String::from_utf8_lossy(&literal.0);
            sets.extend(text.chars().map(|c| vec![(c, c)]));
        }
        HirKind::Class(Class::Unicode(class)) => {
            let ranges = class.iter().map(|range| (range.start(), range.end()));
            sets.insert(ranges.collect());
        }
        HirKind::Look(_) => {
            let looks = pattern.properties().look_set();
            if looks.contains_word() {
                sets.insert(WORD.to_vec());
            }
            if looks.contains_anchor_line() {
                sets.insert(vec![('\n', '\n')]);
            }
        }
        // A class of bytes adds nothing: all patterns are about characters, so it is the empty one.
        other => {
            for inner in other.subs() {
                collect_sets(inner, sets);
            }
        }
    }
}

fn contains(set: &CharacterSet, character: char) -> bool {
    let index = set.partition_point(|&(_, last)| last < character);
    set.get(index).is_some_and(|&(first, _)| first <= character)
}

fn most_readable(range: &RangeInclusive<char>) -> char {
    let preferred = PREFERRED.chars().find(|c| range.contains(c));
    preferred.unwrap_or(*range.start())
}

/// Orders characters from the most readable to the least.
fn rank(character: char) -> usize {
    let unlisted = PREFERRED.len() + character as usize;
    PREFERRED.find(character).unwrap_or(unlisted)
}
