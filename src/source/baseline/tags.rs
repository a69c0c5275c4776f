//! Resolves tag patterns to releases: `git:v*`, or `git:v1.4..v*` to start at `v1.4`.
//!
//! If the checked commit is itself a release, it is only compared with earlier releases. A release
//! is considered later if it has a higher version or contains the checked commit.

use std::collections::HashSet;
use std::sync::Arc;

use itertools::{Itertools, chain};

use super::ancestry::{self, DatedCommit};
use super::branches::Branches;
use super::ci::{CiBuild, built_tag};
use super::release::Release;
use super::reused_clone::may_be_left_over;
use crate::model::{InputError, Result};
use crate::shell::CommandLine;
use crate::vfs::{FetchDepth, Repository, Snapshot};
use crate::wording;

/// Makes git print the bare name of each tag: `v1.4` for `refs/tags/v1.4`.
pub(super) const NAME_FORMAT: &str = "--format=%(refname:strip=2)";

/// The releases matching a pattern.
pub(super) enum Releases {
    Found {
        /// At least one release, in version order.
        snapshots: Vec<Snapshot>,
        /// A note for the user that lists the releases skipped for being newer than the checked branch.
        note: Option<String>,
    },
    /// No releases are expected yet, for the given reason.
    NoneYet(String),
}

/// Returns the releases matching `pattern` in version order, starting at the tag `first`.
///
/// If `checked_commit` is itself a release, only earlier releases are returned. If it is another commit,
/// [`without_newer_releases`] applies. It is `None` if no commit limits the releases, as in an audit.
///
/// Fails if nothing matches, except when that is expected, as for a project's first release.
pub(super) fn releases(
    repository: &Arc<Repository>,
    first: Option<&str>,
    pattern: &str,
    checked_commit: Option<&str>,
) -> Result<Releases> {
    let search = ReleaseSearch::run(repository, first, pattern, checked_commit)?;
    let tags = search.selected_tags()?;

    if tags.is_empty() {
        return match search.reason_to_expect_no_tag()? {
            Some(reason) => Ok(Releases::NoneYet(reason)),
            None => Err(search.no_tag_error()?),
        };
    }
    if let Some(first) = first
        && repository.commit_id(first)?.is_none()
    {
        let error = repository.revision_error(format!("unknown revision `{first}`"));
        return Err(error.help(missing_tag_help(repository)?));
    }
    if let (Some(checked), Some(previous)) = (checked_commit, tags.last())
        && may_be_left_over(repository, previous.name, checked)?
    {
        let name = search.checked_tag.as_ref().map_or(checked, |tag| &tag.name);
        let message = format!(
            "cannot find the release before `{name}`: this clone is shallow, and `{}` may be left over from an earlier fetch",
            previous.name
        );
        let help = missing_tag_help(repository)?;
        return Err(repository.revision_error(message).help(help));
    }

    let snapshots = tags
        .iter()
        .map(|tag| tag.snapshot(repository))
        .try_collect()?;
    match checked_commit {
        Some(branch) if search.checked_tag.is_none() => {
            without_newer_releases(repository, snapshots, pattern, branch)
        }
        _ => Ok(Releases::Found {
            snapshots,
            note: None,
        }),
    }
}

/// Skips the releases that contain commits of the default branch which `branch` lacks. Fails if no
/// release remains.
///
/// For example, `main` adds a field and is released as `v1.5` after `branch` forked from it. Compared
/// with `v1.5`, the branch would seem to remove that field.
fn without_newer_releases(
    repository: &Repository,
    mut snapshots: Vec<Snapshot>,
    pattern: &str,
    branch: &str,
) -> Result<Releases> {
    let ahead = repository.commits_ahead_of(branch, pattern)?;
    let is_ahead = |release: &mut Snapshot| {
        let commit = release.commit.as_deref();
        commit.is_some_and(|id| ahead.contains(id))
    };
    let skipped = snapshots.extract_if(.., is_ahead).collect_vec();

    let names = wording::list(skipped.iter().map(|release| &release.name));
    if snapshots.is_empty() {
        let message =
            format!("every release that matches `{pattern}` is newer than this branch: {names}");
        return Err(repository
            .revision_error(message)
            .help("merge the default branch, or rebase onto it"));
    }
    let note = (!skipped.is_empty())
        .then(|| format!("skipped releases that are newer than this branch: {names}"));
    Ok(Releases::Found { snapshots, note })
}

/// Suggests fetching all tags with their whole history, because there is no way to tell whether a shallow
/// clone has all releases. [`without_newer_releases`] also needs the default branch.
fn missing_tag_help(repository: &Repository) -> Result<String> {
    let branch = Branches::known_default_name(repository)?;
    repository.missing_tag_help(FetchDepth::WholeHistory, branch.as_deref())
}

/// The tag being checked.
pub(super) struct CheckedTag<'r> {
    /// The most precise name of the release, such as `v1.4.0` rather than its alias `v1`.
    pub(super) name: String,
    /// The revision to read. A CI clone may not have the tag itself.
    revision: &'r str,
    /// Whether the tag came from CI rather than from the user.
    is_built_by_ci: bool,
}

impl<'r> CheckedTag<'r> {
    /// Returns the tag being checked if `revision` is a tag name, or resolves to `HEAD` in a CI tag
    /// build.
    pub(super) fn find(repository: &Repository, revision: &'r str) -> Result<Option<Self>> {
        // Git also accepts `tags/v1` and `refs/tags/v1` for the tag `v1`.
        let name = revision
            .trim_start_matches("refs/")
            .trim_start_matches("tags/");
        // `HEAD` always means the checkout, even if a tag has that name.
        let is_tag = revision != "HEAD" && repository.is_tag(name)?;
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

/// Expands an alias such as `v1` to a full release such as `v1.4.0`.
///
/// Picks the highest final release at `revision` that starts with `tag` and a dot, falling back to
/// `tag` itself.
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

/// Lists the tags matching `filters`, one per line.
fn list_tags(repository: &Repository, filters: &[&str]) -> Result<Arc<str>> {
    let mut args = vec!["tag", "--list", NAME_FORMAT];
    args.extend(filters);
    repository.output(&args)
}

/// A release search and its candidate tags.
struct ReleaseSearch<'a> {
    repository: &'a Repository,
    pattern: &'a str,
    /// The first release to include, if specified.
    first: Option<Release<'a>>,
    /// Whether the releases are compared with a checked commit. False in an audit, for example.
    has_checked_commit: bool,
    checked_tag: Option<CheckedTag<'a>>,
    /// One line per matching tag in the format of [`ListedTag::parse`]. Omits tags that
    /// contain the checked tag.
    listing: Arc<str>,
}

impl<'a> ReleaseSearch<'a> {
    /// Lists the tags matching `pattern`. If `checked_commit` is a tag, omits tags that contain it.
    /// Fails if `first` has no version number.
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

        // Print tree IDs to avoid a git invocation per tag. Git fills in `%(tree)` for lightweight
        // tags and `%(*tree)` for annotated tags.
        let format = "--format=%(tree)%(*tree) %(objectname) %(*objectname) \
                      %(committerdate:unix)%(*committerdate:unix) %(refname:strip=2)";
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
            has_checked_commit: checked_commit.is_some(),
            checked_tag,
            listing,
        })
    }

    fn listed_tags(&self) -> impl Iterator<Item = ListedTag<'_>> {
        self.listing.lines().filter_map(ListedTag::parse)
    }

    /// Returns the listed tags that make up the history, in version order.
    fn selected_tags(&self) -> Result<Vec<ListedTag<'_>>> {
        let mut tags: Vec<ListedTag<'_>> = self.listed_tags().collect();
        tags.sort();
        remove_floating_tags(&mut tags);
        // If there is a `first` release, the filter below keeps only its series.
        if self.first.is_none() {
            self.keep_one_series(&mut tags)?;
        }

        // Keep releases from `first` up to, but not including, the checked release.
        if let Some(checked_tag) = &self.checked_tag
            && let Some(checked_release) = Release::parse(&checked_tag.name)
        {
            let may_be_patched = |tag: &ListedTag<'_>| {
                tag.release
                    .as_ref()
                    .is_some_and(|release| checked_release.may_patch(release))
            };
            tags.retain(|tag| !tag.is_at_least(&checked_release) || may_be_patched(tag));
        }
        if let Some(first) = &self.first {
            tags.retain(|tag| tag.is_at_least(first));
        }

        // If there is a final release, skip all pre-releases except `first`.
        if tags.iter().any(ListedTag::is_final_release) {
            let patches = self.patches(&tags)?;
            tags.retain(|tag| {
                !tag.is_prerelease() || tag.release == self.first || patches.contains(tag.name)
            });
        }
        ancestry::sort(self.repository, tags, |tag| DatedCommit {
            id: tag.commit,
            time: tag.time,
        })
    }

    /// Returns the names of the tags like `v1.4-2` and `v1.4.post1` that contain the highest final release `v1.4`. They
    /// are named like its pre-releases, but came after it.
    fn patches(&self, tags: &[ListedTag<'_>]) -> Result<HashSet<String>> {
        let releases = || tags.iter().filter_map(|tag| tag.release.as_ref());
        let Some(latest) = releases().rfind(|release| !release.is_prerelease()) else {
            return Ok(HashSet::new());
        };
        let names = releases().filter(|release| release.may_patch(latest));
        let names = names.map(|release| release.tag).collect_vec();
        if names.is_empty() {
            return Ok(HashSet::new());
        }
        let contains = format!("--contains=refs/tags/{}", latest.tag);
        let listing = list_tags(self.repository, &[&[&contains, "--"], &names[..]].concat())?;
        Ok(listing.lines().map(str::to_owned).collect())
    }

    /// Narrows the sorted `tags` to one series, that is, to tags with the same text before the version.
    ///
    /// `shop-*` matches both `shop-1.2` and `shop-web-0.1`, which are releases of different products.
    /// This keeps the series whose version starts at the wildcard, here `shop-`, and fails if there is
    /// no such series.
    fn keep_one_series(&self, tags: &mut Vec<ListedTag<'_>>) -> Result<()> {
        let series = tags
            .iter()
            .filter_map(ListedTag::series)
            .dedup()
            .collect_vec();
        if series.len() < 2 {
            return Ok(());
        }

        let wanted = self
            .pattern
            .split(['*', '?', '['])
            .next()
            .unwrap_or_default();
        if series.contains(&wanted) {
            tags.retain(|tag| tag.series() == Some(wanted));
            return Ok(());
        }

        let patterns = series
            .iter()
            .map(|prefix| format!("{prefix}*"))
            .collect_vec();
        let message = format!(
            "`{}` matches several series of tags: {}",
            self.pattern,
            wording::list(&patterns)
        );
        let example = CommandLine::argument(format!("git:{}", patterns[0]));
        Err(self
            .repository
            .revision_error(message)
            .help(format!("choose one, as in `{example}`")))
    }

    /// Explains why it is normal that no tag was selected. Returns `None` if the cause could be a
    /// user error or unfetched tags.
    fn reason_to_expect_no_tag(&self) -> Result<Option<String>> {
        // The release that starts the history has no predecessors.
        if let Some(first) = &self.first
            && let Some(checked_tag) = &self.checked_tag
        {
            if self.is_same_release(first, checked_tag)? {
                return Ok(Some(format!("the history starts at `{}`", first.tag)));
            }
            return Ok(None);
        }

        // An audit needs at least one tag, and a shallow clone may simply not have fetched the
        // tags.
        if !self.has_checked_commit || self.repository.is_shallow()? {
            return Ok(None);
        }

        // While v2 is being developed, the history may start at `v2.0`, although the last tag is
        // still `v1.9`.
        if let Some(first) = &self.first
            && self.is_next_major_version(first)
        {
            let reason = format!(
                "the history starts at `{}`, which has not been tagged yet",
                first.tag
            );
            return Ok(Some(reason));
        }

        // The user is checking the oldest matching tag. This does not apply if CI named the tag, because
        // its clone may lack the earlier ones, or if the tag does not match, which suggests a wrong pattern.
        if let Some(checked_tag) = &self.checked_tag
            && !checked_tag.is_built_by_ci
            && wording::matches(self.pattern, &checked_tag.name)
        {
            let reason = format!("no matching tag comes before `{}`", checked_tag.name);
            return Ok(Some(reason));
        }
        Ok(None)
    }

    /// Whether `checked_tag` and `release` share a commit or version number.
    fn is_same_release(&self, release: &Release<'_>, checked_tag: &CheckedTag<'_>) -> Result<bool> {
        let repository = self.repository;
        let commit = repository.commit_id(&format!("refs/tags/{}", release.tag))?;
        if commit.is_some() && commit == repository.commit_id(checked_tag.revision)? {
            return Ok(true);
        }

        let checked_release = Release::parse(&checked_tag.name);
        Ok(checked_release
            .is_some_and(|checked| checked.version.numbers() == release.version.numbers()))
    }

    /// Whether `release` is the next major version after the listed tags, such as `v2.0` after
    /// `v1.9`.
    fn is_next_major_version(&self, release: &Release<'_>) -> bool {
        let names = self.listed_tags().map(|tag| tag.name);
        release
            .previous(names)
            .is_some_and(|previous| release.is_next_major_after(&previous))
    }

    fn no_tag_error(&self) -> Result<InputError> {
        let pattern = wording::cut(self.pattern);
        let mut message = format!("no tag matches `{pattern}`");
        let mut help = missing_tag_help(self.repository)?;

        if let Some(first) = &self.first {
            message = format!("{message} since `{}`", first.tag);
        }
        if let Some(CheckedTag { name, .. }) = &self.checked_tag {
            message = format!("{message} before `{name}`");
            let range = CommandLine::argument(format!("git:{name}..{}", self.pattern));
            help = format!("{help}; if this is the first release, start at it: `{range}`");
        } else if self.has_checked_commit && self.first.is_none() {
            let baseline = CommandLine::argument(baseline_without_tags(self.repository)?);
            help = format!("{help}; if there is no release yet, compare with `{baseline}`");
        }
        Ok(self.repository.revision_error(message).help(help))
    }
}

/// On another branch than the default one, `HEAD~1` would leave out all of its commits but the last.
fn baseline_without_tags(repository: &Repository) -> Result<String> {
    let build = CiBuild::new(&repository.environment);
    let head = repository.commit_id("HEAD")?;
    let tips = Branches::default_tips(repository, &build)?;
    if tips.iter().any(|tip| Some(&tip.id) == head.as_ref()) {
        return Ok("HEAD~1".to_owned());
    }
    Ok(format!("git:{}", repository.suggested_baseline()?))
}

/// A tag listed by git. Fields are ordered so that tags sort by version.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ListedTag<'t> {
    /// The parsed version, or `None` if the tag name contains no number.
    release: Option<Release<'t>>,
    name: &'t str,
    /// The tree ID. Empty for nested tags, where git doesn't print it.
    tree: &'t str,
    commit: &'t str,
    /// The commit date in seconds.
    time: Option<i64>,
}

impl<'t> ListedTag<'t> {
    /// Parses a line with the IDs of the tree, the tag and an annotated tag's target, the date and the name.
    fn parse(line: &'t str) -> Option<Self> {
        let [tree, object, target, time, name] = line.split(' ').collect_array()?;
        Some(Self {
            release: Release::parse(name),
            name,
            tree,
            commit: if target.is_empty() { object } else { target },
            time: time.parse().ok(),
        })
    }

    fn is_prerelease(&self) -> bool {
        self.release.as_ref().is_some_and(Release::is_prerelease)
    }

    fn series(&self) -> Option<&'t str> {
        Some(self.release.as_ref()?.prefix)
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

    /// Returns the tag's snapshot. Only runs git if the tag listing had no tree ID.
    fn snapshot(&self, repository: &Arc<Repository>) -> Result<Snapshot> {
        if self.tree.is_empty() {
            return repository.snapshot_named(self.name, &format!("refs/tags/{}", self.name));
        }
        Ok(Snapshot::of_commit(
            repository,
            self.name,
            self.commit,
            self.tree,
        ))
    }
}

/// Removes tags that are shorter aliases of a release with the same tree. Some projects keep `v1`
/// pointing at the latest `v1.x`.
fn remove_floating_tags(tags: &mut Vec<ListedTag<'_>>) {
    // Collect each release's possible aliases along with its tree: `v1` and `v1.4` for `v1.4.0`.
    let mut shorter_names = HashSet::new();
    for tag in tags.iter().filter(|tag| !tag.is_prerelease()) {
        for (dot, _) in tag.name.match_indices('.') {
            shorter_names.insert((&tag.name[..dot], tag.tree));
        }
    }

    // Keep tags with an unknown tree, since their contents may differ.
    tags.retain(|tag| tag.tree.is_empty() || !shorter_names.contains(&(tag.name, tag.tree)));
}

/// The tag of a release, and its commit.
pub(super) struct TaggedCommit {
    pub(super) tag: String,
    pub(super) id: String,
}

impl Repository {
    /// Returns the final releases that `head` contains and `start` does not, highest version first.
    ///
    /// Tags that do not clearly name a version, such as `backup-1`, are ignored. If the repository has
    /// several series of tags, such as `v1.2` and `sdk/v0.3`, only `v1.2` and bare versions like `1.2` count.
    pub(super) fn releases_between(&self, start: &str, head: &str) -> Result<Vec<TaggedCommit>> {
        let refs = self.refs()?;
        let mut releases = Vec::new();
        for tag in refs.below("refs/tags/") {
            if let Some(release) = Release::parse(tag.name)
                && release.is_conventional()
                && !release.is_prerelease()
            {
                releases.push((release, tag.id));
            }
        }
        if !releases
            .iter()
            .map(|(release, _)| release.prefix)
            .all_equal()
        {
            releases.retain(|(release, _)| matches!(release.prefix, "" | "v"));
        }
        if releases.is_empty() {
            return Ok(Vec::new());
        }

        let commits = self.commits_between(start, head)?;
        let commits: HashSet<&str> = commits.lines().collect();
        releases.retain(|(_, id)| commits.contains(id));
        releases.sort_by(|(one, _), (other, _)| other.version.cmp(&one.version));
        Ok(releases
            .into_iter()
            .map(|(release, id)| TaggedCommit {
                tag: release.tag.to_owned(),
                id: id.to_owned(),
            })
            .collect())
    }

    /// Returns the commits that are ahead of `checked`: the non-merge commits of the default branch
    /// that `checked` lacks, and their descendants up to the tags matching `pattern`.
    ///
    /// A merge alone does not put a tag ahead. In git-flow, each release is a merge of `develop` into
    /// `main` that `develop` never contains, so counting merges would skip every release.
    fn commits_ahead_of(&self, checked: &str, pattern: &str) -> Result<HashSet<String>> {
        let tips = Branches::default_tips(self, &CiBuild::new(&self.environment))?;
        let mut heads = Vec::from_iter(self.commit_id(checked)?);
        // Telling what `checked` lacks requires that commit, a default branch, and the full history.
        if heads.is_empty() || tips.is_empty() || self.is_shallow()? {
            return Ok(HashSet::new());
        }
        // During a merge, the working tree already contains the commits being merged.
        if checked == "HEAD" {
            heads.extend(self.commits_being_merged()?);
        }
        let not_checked = chain!(["--not"], heads.iter().map(String::as_str), ["--"]);

        let tips = tips.iter().map(|tip| tip.id.as_str());
        let lacking = self.output(
            &chain!(["rev-list", "--no-merges"], tips, not_checked.clone()).collect_vec(),
        )?;
        let mut ahead: HashSet<String> = lacking.lines().map(str::to_owned).collect();
        if ahead.is_empty() {
            return Ok(ahead);
        }

        // Add the descendants. Each line has a commit and its parents, and parents are listed before
        // their children, so one pass is enough.
        let tags = format!("--tags={pattern}");
        let args = ["rev-list", "--parents", "--topo-order", "--reverse", &tags];
        for line in self
            .output(&[&args[..], &not_checked.collect_vec()].concat())?
            .lines()
        {
            if let Some((commit, parents)) = line.split_once(' ')
                && parents.split(' ').any(|parent| ahead.contains(parent))
            {
                ahead.insert(commit.to_owned());
            }
        }
        Ok(ahead)
    }
}
