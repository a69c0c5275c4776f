//! Helpers for error messages: suggestions, lists, and short forms of long names.

use std::sync::LazyLock;

use itertools::Itertools;
use regex_lite::Regex;

/// At most this many names are compared to find a suggestion.
const MAX_NAMES: usize = 10_000;

/// The name that is most similar to `wanted`, if one is similar enough to suggest it.
pub fn nearest<'a>(wanted: &str, names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let simple = wanted.rsplit('.').next().unwrap_or(wanted);
    let distance = |name: &str| {
        // The same message name in another package is more likely than a misspelling.
        if name != wanted && name.rsplit('.').next() == Some(simple) && name.contains('.') {
            return 0.05;
        }
        1.0 - strsim::normalized_damerau_levenshtein(&lower(wanted), &lower(name))
    };
    let candidates = names.take(MAX_NAMES).map(|name| (distance(name), name));
    candidates
        .filter(|(d, _)| *d < 0.4)
        .min_by(|a, b| a.0.total_cmp(&b.0))
        .map(|(_, name)| name)
}

/// Long names are cut, because the time to compare them grows with the square of their length.
fn lower(name: &str) -> String {
    name.chars()
        .take(200)
        .flat_map(char::to_lowercase)
        .collect()
}

/// Whether two names are the same, except for case, and for `-` instead of `_`.
pub fn is_same_name(one: &str, other: &str) -> bool {
    one.replace('-', "_")
        .eq_ignore_ascii_case(&other.replace('-', "_"))
}

/// Lists names like this: `a`, `b` and 7 more.
pub fn list(names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let mut names = names.into_iter().fuse();
    let mut shown = names
        .by_ref()
        .take(8)
        .map(|it| format!("`{}`", cut(it.as_ref())))
        .collect_vec();
    shown.extend(
        Some(names.count())
            .filter(|more| *more > 0)
            .map(|more| format!("{more} more")),
    );
    join_with_and(&shown)
}

/// `a`, `a and b`, `a, b and c`.
pub fn join_with_and(items: &[String]) -> String {
    match items.split_last() {
        Some((last, first @ [_, ..])) => format!("{} and {last}", first.join(", ")),
        _ => items.concat(),
    }
}

/// All items with a separator between them, or else `none`.
pub fn join_or_none(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    let all: Vec<String> = items.into_iter().map(|it| it.to_string()).collect();
    if all.is_empty() {
        "none".to_owned()
    } else {
        all.join(separator)
    }
}

/// Whether a text matches a pattern, in which `*` stands for any text.
pub fn matches(pattern: &str, text: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('*') else {
        return pattern == text;
    };
    let Some(text) = text.strip_prefix(start) else {
        return false;
    };
    let (middle, end) = rest.rsplit_once('*').unwrap_or(("", rest));
    let Some(text) = text.strip_suffix(end) else {
        return false;
    };
    // The first place of each part leaves the most text for the next ones.
    middle
        .split('*')
        .try_fold(text, |text, part| Some(text.split_once(part)?.1))
        .is_some()
}

/// The pattern for `--exclude` that matches the packages of alpha, beta and test versions.
pub const UNSTABLE: &str = "@unstable";

/// Whether a package ends in a version such as `v1alpha1`, `v2p1beta` or `v1test`.
fn is_unstable(package: &str) -> bool {
    static VERSION: LazyLock<Result<Regex, regex_lite::Error>> =
        LazyLock::new(|| Regex::new(r"(^|\.)v\d+((p\d+)?(alpha|beta)\d*|test\w*)$"));
    VERSION.as_ref().is_ok_and(|it| it.is_match(package))
}

/// Whether a pattern for `--exclude` matches a text or something above it: a directory if it has a `/`, and otherwise a package.
pub fn exclusion_matcher(pattern: &str) -> impl Fn(&str) -> bool {
    let separator = if pattern.contains('/') { '/' } else { '.' };
    let pattern = pattern.trim_start_matches("./").trim_end_matches('/');
    let below = format!("{pattern}{separator}*");
    move |text| {
        pattern == UNSTABLE && is_unstable(text) || matches(pattern, text) || matches(&below, text)
    }
}

/// Cuts a text that is too long for a message.
pub fn cut(text: &str) -> String {
    const LONG: usize = 120;
    text.char_indices()
        .nth(LONG)
        .map_or_else(|| text.to_owned(), |(at, _)| format!("{}…", &text[..at]))
}

/// Cuts a text to `max` UTF-16 units, as the broker does: the first `max - 3` and `...`. If the cut leaves half of a surrogate pair,
/// that half becomes `?`.
pub fn cut_utf16(text: &str, max: usize) -> String {
    if text.len() <= max || text.encode_utf16().count() <= max {
        return text.to_owned();
    }
    let mut left = max - 3;
    let mut out = String::with_capacity(max * 3);
    for c in text.chars() {
        let Some(rest) = left.checked_sub(c.len_utf16()) else {
            out.extend((left > 0).then_some('?'));
            break;
        };
        left = rest;
        out.push(c);
    }
    out + "..."
}

/// Cuts the middle out of a long message. A message can quote the input, which can be large.
pub fn shorten(text: String) -> String {
    const START: usize = 600;
    const END: usize = 300;
    if text.len() <= START + END {
        return text;
    }
    let start = text
        .char_indices()
        .nth(START)
        .map_or(text.len(), |(at, _)| at);
    let end = text
        .char_indices()
        .rev()
        .nth(END - 1)
        .map_or(0, |(at, _)| at);
    if start < end {
        format!("{}…{}", &text[..start], &text[end..])
    } else {
        text
    }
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
    fn lists_are_short() {
        assert_eq!(list(["a"].into_iter()), "`a`");
        assert_eq!(list(["a", "b", "c"].into_iter()), "`a`, `b` and `c`");
        assert_eq!(
            list("abcdefghij".split("").filter(|s| !s.is_empty())),
            "`a`, `b`, `c`, `d`, `e`, `f`, `g`, `h` and 2 more"
        );
    }
}
