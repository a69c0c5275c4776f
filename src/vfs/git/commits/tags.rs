//! Finds the releases that a pattern for tags matches: `git:v*`, or `git:v1.4..v*` to start at
//! `v1.4`.
//!
//! If the checked commit is a release itself, it is only compared with earlier releases. A release
//! counts as later if it has a higher version, or if it contains the checked commit.

use std::collections::HashSet;
use std::rc::Rc;
use std::sync::Arc;

use super::ci::built_tag;
use super::release::Release;
use crate::model::{InputError, Result};
use crate::vfs::git::repository::Repository;
use crate::vfs::git::snapshot::Snapshot;
use crate::wording;

/// Makes git print the bare name of each tag: `v1.4` for `refs/tags/v1.4`.
pub(super) const NAME_FORMAT: &str = "--format=%(refname:strip=2)";

/// The releases that a pattern matches.
pub(super) enum Releases {
    /// At least one, in version order.
    Found(Vec<Snapshot>),
    /// None, which is expected for this reason.
    NoneYet(String),
}

/// Returns the releases that match `pattern`, in version order, starting at the tag `first`.
///
/// `checked_commit` is the commit that the releases will be compared with. If it is a release
/// itself, only earlier ones are returned. It is `None` in an audit, which checks no proposal.
///
/// Fails if no release is found, unless that is expected, as for the first release of a project.
pub(super) fn releases(
    repository: &Rc<Repository>,
    first: Option<&str>,
    pattern: &str,
    checked_commit: Option<&str>,
) -> Result<Releases> {
    let search = ReleaseSearch::run(repository, first, pattern, checked_commit)?;
    let tags = search.selected_tags();

    if tags.is_empty() {
        let Some(reason) = search.reason_to_expect_no_tag()? else {
            let error = search.no_tag_error()?;
            return Err(error);
        };
        return Ok(Releases::NoneYet(reason));
    }

    if let Some(first) = first
        && repository.commit_id(first)?.is_none()
    {
        let error = repository.revision_error(format!("unknown revision `{first}`"));
        return Err(error.help(repository.missing_tag_help()?));
    }

    let snapshots = tags.iter().map(|tag| tag.snapshot(repository));
    Ok(Releases::Found(snapshots.collect::<Result<_>>()?))
}

/// The tag that is checked.
pub(super) struct CheckedTag<'r> {
    /// The most precise name of the release. If `v1` is only another name for `v1.4.0`, this is the
    /// latter.
    pub(super) name: String,
    /// The revision that has its files. A clone in CI may lack the tag itself.
    revision: &'r str,
    /// Whether CI builds it. Otherwise, the user named it.
    is_built_by_ci: bool,
}

impl<'r> CheckedTag<'r> {
    /// Finds out whether checking `revision` means checking a tag. It does if `revision` is the
    /// name of a tag, or if CI builds a tag and `revision` is the commit that CI has checked out.
    pub(super) fn find(repository: &Repository, revision: &'r str) -> Result<Option<Self>> {
        // Git knows the tag `v1` as `tags/v1` and `refs/tags/v1`, too.
        let name = revision
            .trim_start_matches("refs/")
            .trim_start_matches("tags/");
        let is_tag = revision != "HEAD" && list_tags(repository, &["--", name])?.trim_end() == name;
        if is_tag {
            return Ok(Some(Self {
                name: most_precise_name(repository, name, revision)?,
                revision,
                is_built_by_ci: false,
            }));
        }

        if let Some(name) = built_tag(&repository.environment)
            && repository.commit_id(revision)? == repository.commit_id("HEAD")?
        {
            return Ok(Some(Self {
                name: most_precise_name(repository, name, "HEAD")?,
                revision: "HEAD",
                is_built_by_ci: true,
            }));
        }
        Ok(None)
    }
}

/// Expands a short tag such as `v1` to the release that it stands for, such as `v1.4.0`.
///
/// That is the highest final release at `revision` whose name starts with `tag` and a dot. If there
/// is none, returns `tag` itself.
fn most_precise_name(repository: &Repository, tag: &str, revision: &str) -> Result<String> {
    let points_at = format!("--points-at={revision}^{{commit}}");
    let longer_names = list_tags(repository, &[&points_at, "--", &format!("{tag}.*")])?;

    let highest = longer_names
        .lines()
        .filter_map(Release::parse)
        .filter(|release| !release.is_prerelease())
        .max();
    Ok(highest.map_or(tag, |release| release.tag).to_owned())
}

/// Lists the names of the tags that `filters` select, one on each line.
fn list_tags(repository: &Repository, filters: &[&str]) -> Result<Arc<str>> {
    let mut args = vec!["tag", "--list", NAME_FORMAT];
    args.extend(filters);
    repository.output(&args)
}

/// A search for releases, and the tags that git has listed for it.
struct ReleaseSearch<'a> {
    repository: &'a Repository,
    pattern: &'a str,
    /// The release at which the history starts, if the user named one.
    first: Option<Release<'a>>,
    /// Whether there is a proposed schema. An audit has none.
    has_proposed: bool,
    checked_tag: Option<CheckedTag<'a>>,
    /// A line such as `4b825dc… v1.4.0` for each tag that matches, with the id of its tree. Tags
    /// that contain the commit of the checked tag are left out.
    listing: Arc<str>,
}

impl<'a> ReleaseSearch<'a> {
    /// Asks git for the tags that match `pattern`. If `checked_commit` is a tag, the tags that
    /// contain it are left out. Fails if `first`, the tag to start at, has no version number.
    fn run(
        repository: &'a Repository,
        first: Option<&'a str>,
        pattern: &'a str,
        checked_commit: Option<&'a str>,
    ) -> Result<Self> {
        let first_release = first.and_then(Release::parse);
        if let Some(tag) = first
            && first_release.is_none()
        {
            return Err(repository.revision_error(format!("`{tag}` has no version number")));
        }

        let checked_tag = match checked_commit {
            Some(revision) => CheckedTag::find(repository, revision)?,
            None => None,
        };

        // Print the id of each tag's tree, so that git does not have to run again for it. Git fills
        // in `%(tree)` for a lightweight tag, and `%(*tree)` for an annotated one.
        let format = "--format=%(tree)%(*tree) %(refname:strip=2)";
        let mut args = vec!["tag", "--list", format];
        if let Some(tag) = &checked_tag {
            // A tag that contains the checked commit is not an earlier release.
            args.extend(["--no-contains", tag.revision]);
        }
        args.extend(["--", pattern]);
        let listing = repository.output(&args)?;

        Ok(Self {
            repository,
            pattern,
            first: first_release,
            has_proposed: checked_commit.is_some(),
            checked_tag,
            listing,
        })
    }

    fn listed_tags(&self) -> impl Iterator<Item = ListedTag<'_>> {
        self.listing.lines().filter_map(ListedTag::parse)
    }

    /// Returns the listed tags that make up the history, in version order.
    fn selected_tags(&self) -> Vec<ListedTag<'_>> {
        let mut tags: Vec<ListedTag<'_>> = self.listed_tags().collect();
        tags.sort();
        remove_floating_tags(&mut tags);

        // The history runs from the first release to the one before the checked release.
        if let Some(checked_tag) = &self.checked_tag
            && let Some(checked_release) = Release::parse(&checked_tag.name)
        {
            tags.retain(|tag| !tag.is_at_least(&checked_release));
        }
        if let Some(first) = &self.first {
            tags.retain(|tag| tag.is_at_least(first));
        }

        // If there is a final release, skip the pre-releases, except one that the history starts
        // at.
        if tags.iter().any(ListedTag::is_final_release) {
            tags.retain(|tag| !tag.is_prerelease() || tag.release == self.first);
        }
        tags
    }

    /// Says why it is normal that no tag was selected. Returns `None` if that may be an error, or
    /// if the tags may not have been fetched.
    fn reason_to_expect_no_tag(&self) -> Result<Option<String>> {
        // Nothing comes before the release at which the user has told the history to start.
        if let Some(first) = &self.first
            && let Some(checked_tag) = &self.checked_tag
        {
            if self.is_same_release(first, checked_tag)? {
                return Ok(Some(format!("the history starts at `{}`", first.tag)));
            }
            return Ok(None);
        }

        // An audit of nothing is an error, and a shallow clone may simply lack the tags.
        if !self.has_proposed || self.repository.is_shallow()? {
            return Ok(None);
        }

        // While v2 is being developed, the history may start at `v2.0`, although the last tag is
        // still `v1.9`.
        if let Some(first) = &self.first
            && self.is_next_major_version(first)
        {
            let reason = format!("the history starts at `{}`, which is no tag yet", first.tag);
            return Ok(Some(reason));
        }

        // The user has named the oldest tag that matches the pattern.
        if let Some(checked_tag) = &self.checked_tag
            && !checked_tag.is_built_by_ci
            && wording::matches(self.pattern, &checked_tag.name)
        {
            let reason = format!("no matching tag comes before `{}`", checked_tag.name);
            return Ok(Some(reason));
        }
        Ok(None)
    }

    /// Whether the checked tag has the commit of `release`, or the same version number.
    fn is_same_release(&self, release: &Release<'_>, checked_tag: &CheckedTag<'_>) -> Result<bool> {
        let repository = self.repository;
        let commit = repository.commit_id(&format!("refs/tags/{}", release.tag))?;
        if commit.is_some() && commit == repository.commit_id(checked_tag.revision)? {
            return Ok(true);
        }

        let checked_release = Release::parse(&checked_tag.name);
        Ok(checked_release
            .is_some_and(|checked| checked.final_numbers() == release.final_numbers()))
    }

    /// Whether `release` starts a new major version right after the listed tags, as `v2.0` does if
    /// the tag before it is `v1.9`.
    fn is_next_major_version(&self, release: &Release<'_>) -> bool {
        let names = self.listed_tags().map(|tag| tag.name);
        release
            .previous(names)
            .is_some_and(|previous| release.is_next_major_after(&previous))
    }

    /// Builds the error for a search that has selected no tag.
    fn no_tag_error(&self) -> Result<InputError> {
        let pattern = wording::cut(self.pattern);
        let mut message = format!("no tag matches `{pattern}`");
        let mut help = self.repository.missing_tag_help()?;

        if let Some(first) = &self.first {
            message = format!("{message} since `{}`", first.tag);
        }
        if let Some(CheckedTag { name, .. }) = &self.checked_tag {
            message = format!("{message} before `{name}`");
            help = format!(
                "{help}; if this is the first release, start at it: `git:{name}..{pattern}`"
            );
        }
        Ok(self.repository.revision_error(message).help(help))
    }
}

/// A tag that git has listed. The order of the fields sorts tags by version.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ListedTag<'t> {
    /// `None` if the name contains no number.
    release: Option<Release<'t>>,
    name: &'t str,
    /// The id of its tree. For a tag of a tag, git prints none, and this is empty.
    tree: &'t str,
}

impl<'t> ListedTag<'t> {
    /// Decodes a line such as `4b825dc… v1.4.0`.
    fn parse(line: &'t str) -> Option<Self> {
        let (tree, name) = line.split_once(' ')?;
        Some(Self {
            release: Release::parse(name),
            name,
            tree,
        })
    }

    fn is_prerelease(&self) -> bool {
        self.release.as_ref().is_some_and(Release::is_prerelease)
    }

    fn is_final_release(&self) -> bool {
        self.release.is_some() && !self.is_prerelease()
    }

    /// Whether this is `other` or a later release of the same product.
    fn is_at_least(&self, other: &Release<'_>) -> bool {
        self.release
            .as_ref()
            .is_some_and(|release| release.is_at_least(other))
    }

    /// Returns the files of this tag. Git only runs if it has not listed the tree.
    fn snapshot(&self, repository: &Rc<Repository>) -> Result<Snapshot> {
        if self.tree.is_empty() {
            return repository.snapshot_named(self.name, &format!("refs/tags/{}", self.name));
        }
        Ok(Snapshot::of_tree(repository, self.name, self.tree))
    }
}

/// Removes the tags that are only a shorter name for another release with the same files. Some
/// projects move `v1` to the latest of `v1.0`, `v1.1` and so on.
fn remove_floating_tags(tags: &mut Vec<ListedTag<'_>>) {
    // Collect the names that could stand for each release, together with the tree of that release.
    // For `v1.4.0`, the names are `v1` and `v1.4`.
    let mut shorter_names = HashSet::new();
    for tag in tags.iter().filter(|tag| !tag.is_prerelease()) {
        for (dot, _) in tag.name.match_indices('.') {
            shorter_names.insert((&tag.name[..dot], tag.tree));
        }
    }

    // A tag whose tree is unknown may have other files, so it stays.
    tags.retain(|tag| tag.tree.is_empty() || !shorter_names.contains(&(tag.name, tag.tree)));
}

impl Repository {
    /// Returns the tag of the highest final release in the most recently tagged series, unless that
    /// release already contains `commit`.
    pub fn latest_release_without(&self, commit: &str) -> Result<Option<String>> {
        let tags = self.output(&[
            "for-each-ref",
            "--sort=-creatordate",
            NAME_FORMAT,
            "refs/tags",
        ])?;
        let releases = tags
            .lines()
            .filter_map(Release::parse)
            .filter(|release| !release.is_prerelease());
        let Some(latest) = releases.reduce(|best, other| {
            if other.is_at_least(&best) {
                other
            } else {
                best
            }
        }) else {
            return Ok(None);
        };

        let unreleased = self.output(&[
            "rev-list",
            "-1",
            "--end-of-options",
            commit,
            &format!("^refs/tags/{}", latest.tag),
            "--",
        ])?;
        Ok((!unreleased.is_empty()).then(|| latest.tag.to_owned()))
    }
}
