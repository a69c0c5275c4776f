//! Orders tags by version. Few projects follow semver exactly, so any tag with a number counts.

/// A tag that contains a version number. Tags are sorted like this: `v1.9`, `v1.10-rc1`, `v1.10`, `v1.10.1`.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Release<'t> {
    /// The text before the version number: `go/v` in `go/v1.2`.
    prefix: &'t str,
    /// Each number, whether a release can continue like this, and the text up to the next number.
    parts: Vec<(u64, bool, &'t str)>,
    pub(super) tag: &'t str,
}

impl<'t> Release<'t> {
    /// `None` if the tag contains no number.
    pub(super) fn parse(tag: &'t str) -> Option<Self> {
        let digits = || {
            tag.match_indices(|c: char| c.is_ascii_digit())
                .map(|(at, _)| at)
        };
        // The number in `k8s-v1` is 1, not 8.
        let is_start = |at: &usize| {
            !tag[..*at]
                .trim_end_matches('v')
                .ends_with(char::is_alphanumeric)
        };
        let (prefix, mut rest) = tag.split_at(digits().find(is_start).or_else(|| digits().next())?);
        let mut parts = Vec::new();
        while !rest.is_empty() {
            let end = |text: &str, is_digit| text.find(|c: char| c.is_ascii_digit() != is_digit);
            let (number, after) = rest.split_at(end(rest, true).unwrap_or(rest.len()));
            let (text, next) = after.split_at(end(after, false).unwrap_or(after.len()));
            let is_release = text.is_empty() || text == "." || text.starts_with('+');
            parts.push((number.parse().unwrap_or(u64::MAX), is_release, text));
            rest = next;
        }
        Some(Self { prefix, parts, tag })
    }

    pub(super) fn is_prerelease(&self) -> bool {
        let mut before_build = self
            .parts
            .iter()
            .take_while(|(.., text)| !text.starts_with('+'));
        before_build.any(|(_, is_release, _)| !is_release)
    }

    /// Whether the version is a date, such as `v20250211`.
    fn is_date(&self) -> bool {
        self.parts
            .first()
            .is_some_and(|(number, ..)| *number >= 10_000_000)
    }

    /// The numbers of the final release, without zeros at the end: `[2]` for `v2.0.0-rc1`.
    pub(super) fn numbers(&self) -> Vec<u64> {
        let dots = self
            .parts
            .iter()
            .take_while(|(.., text)| *text == ".")
            .count();
        let mut numbers: Vec<u64> = self
            .parts
            .iter()
            .take(dots + 1)
            .map(|(number, ..)| *number)
            .collect();
        numbers.truncate(numbers.iter().rposition(|number| *number != 0).unwrap_or(0) + 1);
        numbers
    }

    /// Whether this is the same release or a later one of the same product.
    pub(super) fn is_at_least(&self, other: &Self) -> bool {
        self.prefix == other.prefix && self.parts >= other.parts
    }

    /// The release before this one. Pre-releases count only for another pre-release.
    pub(super) fn previous(&self, tags: impl Iterator<Item = &'t str>) -> Option<Self> {
        let is_alike = |it: &Self| (it.prefix, it.is_date()) == (self.prefix, self.is_date());
        let alike = tags.filter_map(Self::parse).filter(is_alike);
        alike
            .filter(|it| it.parts < self.parts && (self.is_prerelease() || !it.is_prerelease()))
            .max()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn previous_releases() {
        let tags = "go/v0.3.0 k8s-v1.0 latest nightly-2026 v1 v1.10.0 v1.10.0-rc1 v1.10.0-rc2 v1.10.0-rc10 v1.4.9 v1.5.0 \
                    v1.5.0+2 v1.9.0 v1.9.0.1 v2.0.0-rc1 v99999999999999999999999 1.0 rel-1_2 rel-1_10"
            .replace(' ', "\n");
        for (tag, expected) in [
            ("v1.10.0", Some("v1.9.0.1")),
            ("v1.9.0", Some("v1.5.0+2")),
            ("v1.5.1", Some("v1.5.0+2")),
            ("v1.4.10", Some("v1.4.9")),
            ("v1.10.0-rc10", Some("v1.10.0-rc2")),
            ("v1.10.0-rc1", Some("v1.9.0.1")),
            ("v2.0.0", Some("v1.10.0")),
            ("v0.9", None),
            ("go/v0.4.0", Some("go/v0.3.0")),
            ("go/v0.3.0", None),
            ("k8s-v1.1", Some("k8s-v1.0")),
            ("k9s-v1.1", None),
            ("nightly-2027", Some("nightly-2026")),
            ("rel-1_11", Some("rel-1_10")),
            ("2.0", Some("1.0")),
            ("latest", None),
            ("v20250211", None),
        ] {
            let previous =
                Release::parse(tag).and_then(|current| Some(current.previous(tags.lines())?.tag));
            assert_eq!(previous, expected, "{tag}");
        }
    }
}
