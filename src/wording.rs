//! Text helpers: spelling suggestions, lists, wildcard patterns and truncation.
//!
//! Inputs can contain arbitrarily many names of any length. Messages that quote them use these
//! functions to stay short.

use std::collections::BTreeSet;
use std::fmt::Display;

use sha2::{Digest as _, Sha256};

use crate::shell::without_partial_command;

/// Returns the name closest to `wanted`, if it is similar enough to suggest. The first name wins
/// ties.
pub fn nearest<'a>(wanted: &str, names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    const MAX_NAMES: usize = 10_000;
    /// A name must be closer than this to be suggested.
    const TOO_DISTANT: f64 = 0.4;

    let mut nearest = None;
    let mut smallest_distance = TOO_DISTANT;
    for name in names.take(MAX_NAMES) {
        let distance = name_distance(wanted, name);
        if distance < smallest_distance {
            nearest = Some(name);
            smallest_distance = distance;
        }
    }
    nearest
}

/// Returns the case-insensitive distance between two names, from 0 to 1.
fn name_distance(wanted: &str, name: &str) -> f64 {
    /// Small, because a wrong or missing package is more likely than a typo.
    const DISTANCE_OF_OTHER_PACKAGE: f64 = 0.05;

    let has_package = name.contains('.');
    if has_package && name != wanted && simple_name(name) == simple_name(wanted) {
        return DISTANCE_OF_OTHER_PACKAGE;
    }

    let similarity =
        strsim::normalized_damerau_levenshtein(&lowercase_start(wanted), &lowercase_start(name));
    1.0 - similarity
}

/// Returns the last part of a full name: `Order` for `shop.Order`.
pub fn simple_name(full_name: &str) -> &str {
    match full_name.bytes().rposition(|byte| byte == b'.') {
        Some(dot) => &full_name[dot + 1..],
        None => full_name,
    }
}

fn lowercase_start(name: &str) -> String {
    /// Edit distance takes quadratic time.
    const MAX_CHARS: usize = 200;

    let start = name.chars().take(MAX_CHARS);
    start.flat_map(char::to_lowercase).collect()
}

/// Compares two names, ignoring case and treating `-` as `_`.
pub fn is_same_name(one: &str, other: &str) -> bool {
    let one = one.replace('-', "_");
    let other = other.replace('-', "_");
    one.eq_ignore_ascii_case(&other)
}

/// Whether one name starts or ends with all of the other, like `latitude` and `lat`. True for equal names.
pub fn differs_by_affix(one: &str, other: &str) -> bool {
    let extends = |long: &str, short: &str| long.starts_with(short) || long.ends_with(short);
    extends(one, other) || extends(other, one)
}

/// The help for [`wrong_case`]. Where file names ignore case, git does not notice a plain rename.
pub const FIX_THE_CASE: &str = "fix the import, or rename the file with `git mv`";

/// The help for a descriptor set that lacks an import.
pub const INCLUDE_IMPORTS: &str = "rebuild the descriptor set with `protoc --include_imports`";

/// The help for an input that git ignores, or that is outside the repository.
pub const NAME_A_BASELINE: &str = "pass a saved version (`--against OLD`), or for built files, add the directory \
    of their sources to the revision, as in `--against git:origin/main...:SOURCES` for a pull request, \
    or `--against 'git:v*:SOURCES'` for a release";

/// The note for a changed Avro schema in the `json` profile.
pub const NO_JSON_RULES_FOR_AVRO: &str = "the JSON rules only exist for Protobuf, so the `json` profile fails the same Avro changes as `standard`";

/// Says that an import misses `file` only because of its case.
pub fn wrong_case(import: &str, file: &str) -> String {
    format!("the import `{import}` differs only in case from `{file}`")
}

/// Says that `imports` were not found, with the remedy, because `--format short` prints no help.
pub fn ask_for_imports(imports: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let names = list(imports);
    format!("an import is missing: pass the import root of {names} with `-I DIR`")
}

/// The help for missing `imports`. It shows their paths, because users tend to pass a file's own directory.
///
/// It names them all, because nothing tells which of them declares a missing type.
pub fn add_import_roots(imports: &BTreeSet<impl Display>) -> String {
    let paths = list(imports.iter().map(|import| format!("DIR/{import}")));
    match imports.len() {
        1 => format!("add `-I DIR`, where {paths} is the imported file"),
        _ => format!("add `-I DIR` for each import root, where {paths} are the imported files"),
    }
}

/// The number of names that [`list`] shows.
pub const MAX_LISTED: usize = 8;

/// Quotes the first few names, and counts the rest: "`a`, `b` and 7 more".
pub fn list(names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let mut names = names.into_iter().fuse();
    let mut items = Vec::new();
    for name in names.by_ref().take(MAX_LISTED) {
        items.push(format!("`{}`", cut(name.as_ref())));
    }

    let hidden = names.count();
    if hidden > 0 {
        items.push(format!("{hidden} more"));
    }
    join_with_and(&items)
}

/// Joins items as in a sentence: `a`, `a and b`, `a, b and c`.
pub fn join_with_and(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [others @ .., last] => format!("{} and {last}", others.join(", ")),
    }
}

/// Joins items with `separator`, or returns `none` if there are no items.
pub fn join_or_none(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    if items.is_empty() {
        "none".to_owned()
    } else {
        items.join(separator)
    }
}

/// Whether all of `text` matches `pattern`, where `*` matches any substring.
pub fn matches(pattern: &str, text: &str) -> bool {
    // The pattern `a*b*c*d` has the prefix `a`, the middle `b*c` and the suffix `d`.
    let Some((prefix, after_first_star)) = pattern.split_once('*') else {
        return pattern == text;
    };
    let (middle, suffix) = after_first_star
        .rsplit_once('*')
        .unwrap_or(("", after_first_star));

    let Some(rest) = text.strip_prefix(prefix) else {
        return false;
    };
    let Some(mut rest) = rest.strip_suffix(suffix) else {
        return false;
    };

    // Matching each part as early as possible leaves the most text for the rest, so no backtracking
    // is needed.
    for part in middle.split('*') {
        let Some((_, after_part)) = rest.split_once(part) else {
            return false;
        };
        rest = after_part;
    }
    true
}

/// Truncates a name or value for quoting in a message.
pub fn cut(text: &str) -> String {
    const MAX_CHARS: usize = 120;

    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// Truncates two values like [`cut`], but keeps their first difference visible.
pub fn cut_alike(one: &str, other: &str) -> [String; 2] {
    /// How much of the common prefix to show.
    const CONTEXT_CHARS: usize = 40;

    let pairs = one.chars().zip(other.chars());
    let shared_chars = pairs.take_while(|(one, other)| one == other).count();
    let both_fit = cut(one) == one && cut(other) == other;
    if both_fit || shared_chars <= CONTEXT_CHARS {
        return [cut(one), cut(other)];
    }

    [one, other].map(|value| {
        let rest: String = value.chars().skip(shared_chars - CONTEXT_CHARS).collect();
        format!("…{}", cut(&rest))
    })
}

/// Truncates `text` to `max_units` UTF-16 code units, like the broker (contract, section 3).
///
/// Truncated text ends in `...`, which counts towards the limit. A split surrogate pair becomes
/// `?`.
pub fn cut_utf16(text: &str, max_units: usize) -> String {
    const ELLIPSIS: &str = "...";
    const MAX_BYTES_PER_UNIT: usize = 3;

    // The byte length is an upper bound, which usually avoids counting code units.
    if text.len() <= max_units || text.encode_utf16().count() <= max_units {
        return text.to_owned();
    }

    let mut kept = String::with_capacity(max_units * MAX_BYTES_PER_UNIT);
    let mut units_left = max_units - ELLIPSIS.len();
    for c in text.chars() {
        if c.len_utf16() > units_left {
            let fits_halfway = units_left > 0;
            if fits_halfway {
                kept.push('?');
            }
            break;
        }
        kept.push(c);
        units_left -= c.len_utf16();
    }
    kept + ELLIPSIS
}

/// Elides the middle of a long message, such as one that quotes a large input.
///
/// A suggested command is kept or dropped as a whole. If the gap has a quote or a backtick, the end is dropped
/// too, because it can start inside a command.
pub fn shorten(text: String) -> String {
    const HEAD_CHARS: usize = 600;
    const TAIL_CHARS: usize = 300;
    /// A shorter gap is not worth it.
    const MIN_GAP_BYTES: usize = 16;

    // The byte length is an upper bound, which usually avoids counting characters.
    if text.len() <= HEAD_CHARS + TAIL_CHARS {
        return text;
    }

    let first_after_head = text.char_indices().nth(HEAD_CHARS);
    let first_of_tail = text.char_indices().nth_back(TAIL_CHARS - 1);
    match (first_after_head, first_of_tail) {
        (Some((head_end, _)), Some((tail_start, _))) if head_end + MIN_GAP_BYTES <= tail_start => {
            let head = without_partial_command(&text[..head_end]);
            let keeps_tail = !text[head.len()..tail_start].contains(['\'', '`']);
            let tail = if keeps_tail { &text[tail_start..] } else { "" };
            format!("{head}…{tail}")
        }
        _ => text,
    }
}

/// Truncates a long property value and appends a hash of the full value, so that accepting one
/// value does not accept others with the same prefix.
pub fn shorten_value(value: String) -> String {
    const SHOWN_CHARS: usize = 1_000;

    match value.char_indices().nth(SHOWN_CHARS) {
        Some((end, _)) => format!("{}… (sha256 {})", &value[..end], short_hash(&value)),
        None => value,
    }
}

/// Returns the first 16 hex digits of the SHA-256 hash of `text`.
pub fn short_hash(text: impl AsRef<[u8]>) -> String {
    let digest = Sha256::digest(text);
    let mut start = [0; 8];
    start.copy_from_slice(&digest[..8]);
    format!("{:016x}", u64::from_be_bytes(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_name() {
        let names = ["shop.Order", "shop.Item", "shop.Customer"];
        assert_eq!(nearest("shop.Ordr", names.into_iter()), Some("shop.Order"));
        assert_eq!(nearest("Item", names.into_iter()), Some("shop.Item"));
        assert_eq!(
            nearest("store.Customer", names.into_iter()),
            Some("shop.Customer")
        );
        assert_eq!(nearest("something.else.Entirely", names.into_iter()), None);
    }

    #[test]
    fn long_messages_keep_their_ends() {
        for text in ["a".repeat(900), "é".repeat(900)] {
            assert_eq!(shorten(text.clone()), text);
        }
        let long = shorten(format!("`{}é` is not declared", "é".repeat(100_000)));
        assert!(
            long.starts_with("`é") && long.ends_with("é` is not declared"),
            "{long}"
        );
        assert_eq!(long.chars().count(), 901);
    }

    #[test]
    fn nothing_follows_a_gap_in_a_delimiter() {
        for delimiter in ["`", "'", r"'\''", r#"'"$(printf '\140')"'"#] {
            for (before, after) in itertools::iproduct!(575..625, 275..325) {
                let text = "a".repeat(before) + delimiter + &"b".repeat(after);
                let short = shorten(text);
                assert!(short.contains(delimiter) || short.ends_with('…'), "{short}");
            }
        }
    }

    #[test]
    fn lists_are_short() {
        assert_eq!(list(["a"].into_iter()), "`a`");
        assert_eq!(list(["a", "b", "c"].into_iter()), "`a`, `b` and `c`");
        assert_eq!(
            list(('a'..='j').map(String::from)),
            "`a`, `b`, `c`, `d`, `e`, `f`, `g`, `h` and 2 more"
        );
    }
}
