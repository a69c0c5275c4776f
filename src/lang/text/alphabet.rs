//! Reduces the alphabet to the few characters that a search needs to try.
//!
//! Characters that no rule distinguishes form an equivalence class, represented by its most
//! readable member.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use itertools::Itertools;
use regex_syntax::hir::{Class, Hir, HirKind};

use super::Encoding;
use super::budget::{Budget, Undecidable};

/// The preferred characters for examples, best first.
const PREFERRED: &str = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ\
                         -_.!#$%&*+,/:;<=>?@^|~()[]{}'`\"\\ é€😀\n\t";

/// The word characters, as defined by `\b`.
const WORD: [(char, char); 4] = [('0', '9'), ('A', 'Z'), ('_', '_'), ('a', 'z')];

/// The code points at which the UTF-8 length changes, plus the bounds of the surrogate range.
const UTF8_BOUNDARIES: [u32; 7] = [0, 0x80, 0x800, 0xD800, 0xE000, 0x1_0000, 0x11_0000];

/// The number of character set lookups that cost one step of the work budget.
const SETS_PER_STEP: usize = 4;

/// Inclusive character ranges, in ascending order.
type CharacterSet = Vec<(char, char)>;

/// An equivalence class of characters.
#[derive(Clone, Copy, Debug)]
pub struct Letter {
    /// The most readable character in the class.
    pub character: char,
    /// The encoded length of each character, in bytes.
    pub width: u64,
    /// The number of characters in the class.
    pub group_size: u64,
}

/// Returns the alphabet for searching `patterns`, most readable letter first.
///
/// Characters share a letter if they have the same encoded length and belong to the same character
/// classes.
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
        // Surrogates are not valid characters.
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

/// Partitions an encoding's characters into ranges with uniform width and set membership. Returns
/// the first code point of each range, followed by the exclusive end of the last range.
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

/// Collects the character sets that `pattern` distinguishes. The parser bounds the recursion depth.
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
        // Byte classes can be ignored. All patterns match characters, so the only byte class that
        // can occur is the empty one.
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
