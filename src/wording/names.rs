//! Compares names: by spelling, by affix, and with wildcards.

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

    // The package would make `shop.Order` look too different from `Ordr`.
    if has_package && !wanted.contains('.') {
        let without_package = edit_distance(wanted, simple_name(name)) + DISTANCE_OF_OTHER_PACKAGE;
        return without_package.min(edit_distance(wanted, name));
    }
    edit_distance(wanted, name)
}

fn edit_distance(one: &str, other: &str) -> f64 {
    1.0 - strsim::normalized_damerau_levenshtein(&lowercase_start(one), &lowercase_start(other))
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
    let normal = |byte: u8| match byte {
        b'-' => b'_',
        _ => byte.to_ascii_lowercase(),
    };
    one.len() == other.len() && one.bytes().map(normal).eq(other.bytes().map(normal))
}

/// Whether one name starts or ends with all of the other, like `latitude` and `lat`. True for equal names.
pub fn differs_by_affix(one: &str, other: &str) -> bool {
    let extends = |long: &str, short: &str| long.starts_with(short) || long.ends_with(short);
    extends(one, other) || extends(other, one)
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
}
