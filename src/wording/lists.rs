//! Lists names in a sentence. An input can have any number of them, so only the first few are shown.

use super::truncation::cut;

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

#[cfg(test)]
mod tests {
    use super::*;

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
