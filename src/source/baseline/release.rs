//! Finds the version in a tag. Few projects follow semver exactly, so any tag containing a number is
//! accepted.

use std::str::Lines;

use crate::vfs::{Revision, VersionOrder};

/// Major versions this large are treated as dates, as in `v20250211`.
const SMALLEST_DATE: u64 = 10_000_000;

const SMALLEST_YEAR: u64 = 1990;

const MAX_REVISION: u64 = 20;

/// A tag that contains a version number.
///
/// Field order matters for the derived ordering: `v1.9`, `v1.10-rc1`, `v1.10`, `v1.10.1`.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Release<'t> {
    /// The text before the version, such as `go/v` in `go/v1.2`. Identifies the product.
    pub(super) prefix: &'t str,
    pub(super) version: VersionOrder,
    pub(super) tag: &'t str,
}

impl<'t> Release<'t> {
    /// Finds the version in a tag. Returns `None` if the tag contains no number.
    pub(super) fn parse(tag: &'t str) -> Option<Self> {
        let (prefix, rest) = tag.split_at(version_start(tag)?);
        let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.');
        let (dotted, suffix) = rest.split_at(end.unwrap_or(rest.len()));

        // Parsing only fails if a number is too large.
        let numbers: Vec<u64> = dotted
            .split_terminator('.')
            .map(|digits| digits.parse().unwrap_or(u64::MAX))
            .collect();
        Some(Self {
            prefix,
            version: VersionOrder::of_tag(&numbers, suffix),
            tag,
        })
    }

    /// Finds the release of the same product that comes before this one among `tags`. Pre-releases are
    /// skipped, unless this release is a pre-release itself.
    pub(super) fn previous(&self, tags: impl Iterator<Item = &'t str>) -> Option<Self> {
        self.earlier(tags)
            .filter(|other| other.prefix == self.prefix)
            .max()
    }

    /// Returns the tag of the latest release between `previous` and this one whose prefix only differs in
    /// a `v`, such as `0.2.0` between `v0.1.0` and `v0.3.0`.
    pub(super) fn skipped_since(&self, previous: &str, tags: Lines<'t>) -> Option<&'t str> {
        let product = self.prefix.trim_end_matches('v');
        let of_product = self
            .earlier(tags)
            .filter(|other| other.prefix.trim_end_matches('v') == product);
        let latest = of_product.max_by(|one, other| one.version.cmp(&other.version))?;
        (latest.version > Release::parse(previous)?.version).then_some(latest.tag)
    }

    /// Returns the lower versions of the same kind (date or number), whatever their prefix.
    fn earlier(&self, tags: impl Iterator<Item = &'t str>) -> impl Iterator<Item = Self> {
        tags.filter_map(Self::parse)
            .filter(|other| other.is_date() == self.is_date() && other.version < self.version)
            .filter(|other| self.is_prerelease() || !other.is_prerelease())
    }

    /// Whether this is named like the final release `other`, with a suffix that need not mean a pre-release.
    pub(super) fn may_patch(&self, other: &Release<'_>) -> bool {
        self.prefix == other.prefix
            && self.version.numbers() == other.version.numbers()
            && self.version.has_unknown_stage()
            && !other.is_prerelease()
    }

    pub(super) fn is_prerelease(&self) -> bool {
        self.version.is_prerelease()
    }

    /// Whether the tag clearly names a version, as `v1` and `1.2` do, unlike `backup-1` and `20260211`.
    pub(super) fn is_conventional(&self) -> bool {
        self.prefix.ends_with('v') || self.version.has_several_numbers()
    }

    /// Whether this is `other` or a later release of the same product.
    pub(super) fn is_at_least(&self, other: &Self) -> bool {
        self.prefix == other.prefix && self.version >= other.version
    }

    /// Whether this starts the next major version after `other`, such as `v2.0` after `v1.9`.
    pub(super) fn is_next_major_after(&self, other: &Self) -> bool {
        self.version.numbers() == [other.major().saturating_add(1)]
    }

    /// Whether the version has several numbers, unlike `dev123`. A year only counts after a bare `v`, so `v2026.1.1` does,
    /// and `nightly-2026.01.05` does not.
    pub(super) fn is_numbered(&self) -> bool {
        self.version.has_several_numbers() && (self.major() < SMALLEST_YEAR || self.prefix == "v")
    }

    /// Whether the suffix says that this follows the release with its numbers, as in `v1.4.0-hotfix1`.
    pub(super) fn is_named_like_hotfix(&self) -> bool {
        let name = self.tag[self.prefix.len()..].to_ascii_lowercase();
        let mut words = name.split(|c: char| !c.is_ascii_alphabetic());
        let first = words.find(|word| !word.is_empty());
        matches!(first, Some("hotfix" | "hf" | "patch"))
    }

    /// Whether the tag ends like `v1.4.0-2`. A larger number is that of a build.
    pub(super) fn has_revision(&self) -> bool {
        let suffix = self.tag[self.prefix.len()..].split_once('-');
        suffix.is_some_and(|(_, suffix)| {
            suffix
                .parse()
                .is_ok_and(|number: u64| number <= MAX_REVISION)
        })
    }

    /// Whether this is named like a build of some branch since `other`: `v1.4.0+pr.12`, but not `v1.4.0+security.1`.
    pub(super) fn is_build_of(&self, other: &Release<'_>) -> bool {
        self.tag.split_once('+').is_some_and(|(release, label)| {
            let word = label.split(|c: char| !c.is_ascii_alphabetic()).next();
            release == other.tag && matches!(word, Some("pr" | "mr" | "ci" | "dev" | "build"))
        })
    }

    /// Returns what the releases of one line share: the product, and the major and minor version.
    pub(super) fn line(&self) -> (&'t str, u64, u64) {
        let minor = self.version.numbers().get(1).copied();
        (self.prefix, self.major(), minor.unwrap_or(0))
    }

    fn is_date(&self) -> bool {
        self.major() >= SMALLEST_DATE
    }

    fn major(&self) -> u64 {
        self.version.numbers().first().copied().unwrap_or(0)
    }
}

impl Revision {
    /// If this is named like a release, returns it and the later ones of its product: `v1.4..v*` for `v1.4`.
    pub(crate) fn with_later_releases(&self) -> Option<Self> {
        let Self::Commit(name) = self else {
            return None;
        };
        let release = Release::parse(name).filter(Release::is_conventional)?;
        Some(Self::Tags {
            first: Some(name.clone()),
            pattern: format!("{}*", release.prefix),
        })
    }
}

/// Returns the byte offset of the version number in `tag`.
///
/// Skips digits inside words, except after a `v` prefix, so the version in `k8s-v1` is 1, not 8.
/// Falls back to the first digit.
fn version_start(tag: &str) -> Option<usize> {
    let is_digit = |c: char| c.is_ascii_digit();
    for (offset, _) in tag.match_indices(is_digit) {
        let before = tag[..offset].trim_end_matches(['v', 'V']);
        if !before.ends_with(char::is_alphanumeric) {
            return Some(offset);
        }
    }
    tag.find(is_digit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn previous_releases() {
        let tags = "go/v0.3.0 k8s-v1.0 latest nightly-2026 v1 v1.10.0 v1.10.0-rc1 v1.10.0-rc2 \
                    v1.10.0-rc10 v1.4.9 v1.5.0 v1.5.0+2 v1.9.0 v1.9.0.1 v2.0.0-rc1 \
                    v99999999999999999999999 1.0 rel-1_2 rel-1_10 V1.9 V2.0-RC1";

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
            ("V2.0", Some("V1.9")),
            ("latest", None),
            ("v20250211", None),
        ] {
            let previous =
                Release::parse(tag).and_then(|release| release.previous(tags.split(' ')));
            assert_eq!(previous.map(|release| release.tag), expected, "{tag}");
        }
    }
}
