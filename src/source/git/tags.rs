//! Recognizes CI and the tag that is checked, and orders tags by version.

use std::env;

use super::repository::Repository;

/// How CI systems name the tag that they build: a variable, and what its value has before the name.
const TAG_BUILDS: [(&str, &str); 6] = [
    ("GITHUB_REF", "refs/tags/"),
    ("CI_COMMIT_TAG", ""),
    ("BUILD_SOURCEBRANCH", "refs/tags/"),
    ("BITBUCKET_TAG", ""),
    ("BUILDKITE_TAG", ""),
    ("CIRCLE_TAG", ""),
];

/// Variables that only CI systems set. Not all of them set `CI`, and some builds turn it off.
const CI: [&str; 10] = [
    "CI",
    "GITHUB_ACTIONS",
    "GITLAB_CI",
    "JENKINS_URL",
    "TF_BUILD",
    "BITBUCKET_BUILD_NUMBER",
    "BUILDKITE",
    "CIRCLECI",
    "TEAMCITY_VERSION",
    "CODEBUILD_BUILD_ID",
];

/// Whether a CI system runs the program.
pub fn is_ci() -> bool {
    CI.into_iter().filter_map(variable).any(|value| value != "false" && value != "0")
}

/// A variable that is not empty.
pub(super) fn variable(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

/// The tag that is checked.
pub(super) struct CheckedTag<'r> {
    /// If `v1` is only another name for `v1.4.0`, this is the latter.
    pub(super) name: String,
    /// Where its files are. A clone in CI may lack the tag itself.
    pub(super) revision: &'r str,
    /// Whether CI builds it. Otherwise, the user named it.
    pub(super) is_built: bool,
}

impl<'r> CheckedTag<'r> {
    /// The proposed revision if it is a tag, or else the tag that is being built. The revision is empty for the working tree.
    pub(super) fn find(repository: &Repository, revision: &'r str) -> Option<Self> {
        let list = |args: &[&str]| {
            repository
                .output(&[&["tag", "--list", "--format=%(refname:strip=2)"], args].concat())
                .unwrap_or_default()
        };
        let name = revision.trim_start_matches("refs/").trim_start_matches("tags/");
        let is_tag = !name.is_empty() && list(&["--", name]).trim_end() == name;
        let commit = |revision: &str| repository.object_id(&format!("{revision}^{{commit}}")).ok();
        let built = || built_tag().filter(|_| revision.is_empty() || commit(revision) == commit("HEAD"));
        let (name, revision) = if is_tag { (name.to_owned(), revision) } else { (built()?, "HEAD") };
        let longer = list(&[&format!("--points-at={revision}^{{commit}}"), "--", &format!("{name}.*")]);
        let longest = longer.lines().filter_map(Release::parse).filter(|it| !it.is_prerelease()).max();
        Some(Self { name: longest.map_or(name, |it| it.tag.to_owned()), revision, is_built: !is_tag })
    }
}

fn built_tag() -> Option<String> {
    // Other scripts use `TAG_NAME`, too.
    let in_jenkins = || variable("TAG_NAME").filter(|tag| Some(tag) == variable("BRANCH_NAME").as_ref());
    TAG_BUILDS
        .iter()
        .find_map(|(name, start)| Some(variable(name)?.strip_prefix(start)?.to_owned()))
        .or_else(in_jenkins)
}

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
        let digits = || tag.match_indices(|c: char| c.is_ascii_digit()).map(|(at, _)| at);
        // The number in `k8s-v1` is 1, not 8.
        let is_start = |at: &usize| !tag[..*at].trim_end_matches('v').ends_with(char::is_alphanumeric);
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
        self.parts
            .iter()
            .take_while(|(.., text)| !text.starts_with('+'))
            .any(|(_, is_release, _)| !is_release)
    }

    /// Whether the version is a date, such as `v20250211`.
    pub(super) fn is_date(&self) -> bool {
        self.parts.first().is_some_and(|(number, ..)| *number >= 10_000_000)
    }

    /// The numbers of the final release, without zeros at the end: `[2]` for `v2.0.0-rc1`.
    pub(super) fn numbers(&self) -> Vec<u64> {
        let dots = self.parts.iter().take_while(|(.., text)| *text == ".").count();
        let mut numbers: Vec<u64> = self.parts.iter().take(dots + 1).map(|(number, ..)| *number).collect();
        numbers.truncate(numbers.iter().rposition(|number| *number != 0).unwrap_or(0) + 1);
        numbers
    }

    /// Whether this is the same release or a later one of the same product.
    pub(super) fn is_at_least(&self, other: &Self) -> bool {
        self.prefix == other.prefix && self.parts >= other.parts
    }

    /// The release before this one. Pre-releases count only for another pre-release.
    pub(super) fn previous(&self, tags: impl Iterator<Item = &'t str>) -> Option<Self> {
        let earlier = tags.filter_map(Self::parse).filter(|it| {
            it.prefix == self.prefix
                && it.is_date() == self.is_date()
                && it.parts < self.parts
                && (self.is_prerelease() || !it.is_prerelease())
        });
        earlier.max()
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
            let previous = Release::parse(tag).and_then(|current| Some(current.previous(tags.lines())?.tag));
            assert_eq!(previous, expected, "{tag}");
        }
    }
}
