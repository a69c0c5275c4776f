//! Finds the releases that a pattern for tags matches: `git:v*`, or `git:v1.4..v*` to start at `v1.4`.
//!
//! If a tag is checked, it is compared with earlier releases only. Later ones have a higher version, or contain its commit.

use std::collections::HashSet;
use std::rc::Rc;

use itertools::Itertools;

use super::ci::built_tag;
use super::release::Release;
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{InputError, Result};
use crate::wording;

/// The tag that is checked.
pub(super) struct CheckedTag<'r> {
    /// If `v1` is only another name for `v1.4.0`, this is the latter.
    pub(super) name: String,
    /// Where its files are. A clone in CI may lack the tag itself.
    revision: &'r str,
    /// Whether CI builds it. Otherwise, the user named it.
    is_built: bool,
}

impl<'r> CheckedTag<'r> {
    /// The checked revision if it is a tag, or else the tag that is being built.
    pub(super) fn find(repository: &Repository, revision: &'r str) -> Result<Option<Self>> {
        let command = ["tag", "--list", "--format=%(refname:strip=2)"];
        let list = |args: &[&str]| repository.output(&[&command, args].concat());
        let name = revision
            .trim_start_matches("refs/")
            .trim_start_matches("tags/");
        let is_tag = revision != "HEAD" && list(&["--", name])?.trim_end() == name;
        let (name, revision) = match built_tag(&repository.environment) {
            _ if is_tag => (name, revision),
            Some(built) if repository.commit(revision)? == repository.commit("HEAD")? => {
                (built, "HEAD")
            }
            _ => return Ok(None),
        };
        let longer = list(&[
            &format!("--points-at={revision}^{{commit}}"),
            "--",
            &format!("{name}.*"),
        ])?;
        let longest = longer
            .lines()
            .filter_map(Release::parse)
            .filter(|it| !it.is_prerelease())
            .max();
        Ok(Some(Self {
            name: longest.map_or(name, |it| it.tag).to_owned(),
            revision,
            is_built: !is_tag,
        }))
    }
}

/// A tag, and the id of its tree. A tag of a tag has none.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Tag<'t> {
    release: Option<Release<'t>>,
    name: &'t str,
    tree: &'t str,
}

impl Tag<'_> {
    fn is_prerelease(&self) -> bool {
        self.release.as_ref().is_some_and(Release::is_prerelease)
    }
}

/// The releases to compare `checked` with, in version order, starting at `first`. Fails if there is none, unless that is expected.
pub(super) fn releases(
    repository: &Rc<Repository>,
    first: Option<&str>,
    pattern: &str,
    checked: Option<&str>,
    notices: &mut Vec<String>,
) -> Result<Vec<Snapshot>> {
    let unnumbered = |tag| repository.no_revision(format!("`{tag}` has no version number"));
    let first = first
        .map(|tag| Release::parse(tag).ok_or_else(|| unnumbered(tag)))
        .transpose()?;
    let checked_tag =
        checked.map_or(Ok(None), |revision| CheckedTag::find(repository, revision))?;
    // With the trees, git does not have to run again for each tag.
    let mut args = vec![
        "tag",
        "--list",
        "--format=%(tree)%(*tree) %(refname:strip=2)",
    ];
    args.extend(
        checked_tag
            .iter()
            .flat_map(|tag| ["--no-contains", tag.revision]),
    );
    args.extend(["--", pattern]);
    let lines = repository.output(&args)?;
    let listed: Vec<_> = lines
        .lines()
        .filter_map(|line| line.split_once(' '))
        .collect();
    let search = Search {
        repository,
        pattern,
        first,
        has_proposed: checked.is_some(),
        checked_tag,
        listed,
    };
    let tags = search.select();
    if tags.is_empty() {
        let Some(why) = search.why_empty()? else {
            return Err(search.no_tag()?);
        };
        notices.push(format!("there is nothing to compare: {why}"));
    } else if let Some(first) = &search.first
        && repository.commit(first.tag)?.is_none()
    {
        let message = format!("unknown revision `{}`", first.tag);
        return Err(repository
            .no_revision(message)
            .help(repository.find_tags()?));
    } else if repository.is_shallow()? {
        notices.push(format!(
            "this shallow clone may lack tags: unless you did, {}",
            repository.find_tags()?
        ));
    }
    let snapshot = |Tag { name, tree, .. }| match tree {
        "" => repository.snapshot(name, &format!("refs/tags/{name}")),
        tree => Ok(Snapshot::of_tree(repository, name, tree)),
    };
    tags.into_iter().map(snapshot).collect()
}

/// A search for releases.
struct Search<'a> {
    repository: &'a Repository,
    pattern: &'a str,
    first: Option<Release<'a>>,
    /// An audit has no proposed schema.
    has_proposed: bool,
    checked_tag: Option<CheckedTag<'a>>,
    /// The tree and the name of each tag that matches, except those that contain the checked tag.
    listed: Vec<(&'a str, &'a str)>,
}

impl Search<'_> {
    /// Pre-releases count only if there is nothing else, or if they are named as the first.
    fn select(&self) -> Vec<Tag<'_>> {
        let current = self
            .checked_tag
            .as_ref()
            .and_then(|tag| Release::parse(&tag.name));
        let tag = |&(tree, name)| Tag {
            release: Release::parse(name),
            name,
            tree,
        };
        let mut tags = self.listed.iter().map(tag).sorted().collect_vec();
        // Some projects move `v1` to the latest of `v1.0`, `v1.1` and so on.
        let mut floating = HashSet::new();
        for Tag { name, tree, .. } in tags.iter().filter(|tag| !tag.is_prerelease()) {
            floating.extend(
                name.match_indices('.')
                    .map(|(dot, _)| (&name[..dot], *tree)),
            );
        }
        let is_from = |tag: &Tag<'_>, start: &Release<'_>| {
            tag.release.as_ref().is_some_and(|it| it.is_at_least(start))
        };
        tags.retain(|tag| tag.tree.is_empty() || !floating.contains(&(tag.name, tag.tree)));
        tags.retain(|tag| {
            current
                .as_ref()
                .is_none_or(|current| !is_from(tag, current))
        });
        tags.retain(|tag| self.first.as_ref().is_none_or(|first| is_from(tag, first)));
        if tags
            .iter()
            .any(|tag| tag.release.is_some() && !tag.is_prerelease())
        {
            tags.retain(|tag| !tag.is_prerelease() || tag.release == self.first);
        }
        tags
    }

    /// Why it is normal that no tag is left. `None` if it may be a mistake, or if tags may not have been fetched.
    fn why_empty(&self) -> Result<Option<String>> {
        let Self {
            repository,
            pattern,
            ..
        } = self;
        Ok(match (&self.first, &self.checked_tag) {
            (Some(first), Some(checked)) => {
                let tagged = repository.commit(&format!("refs/tags/{}", first.tag))?;
                let is_tagged =
                    tagged.is_some() && tagged == repository.commit(checked.revision)?;
                let is_named =
                    Release::parse(&checked.name).is_some_and(|it| it.numbers() == first.numbers());
                (is_tagged || is_named).then(|| format!("the history starts at `{}`", first.tag))
            }
            _ if !self.has_proposed || repository.is_shallow()? => None,
            (Some(first), None) => {
                let previous = first.previous(self.listed.iter().map(|(_, name)| *name));
                let is_next_major = previous
                    .is_some_and(|it| first.numbers() == [it.numbers()[0].saturating_add(1)]);
                is_next_major
                    .then(|| format!("the history starts at `{}`, which is no tag yet", first.tag))
            }
            (None, Some(checked))
                if !checked.is_built && wording::matches(pattern, &checked.name) =>
            {
                Some(format!("no matching tag comes before `{}`", checked.name))
            }
            (None, _) => None,
        })
    }

    fn no_tag(&self) -> Result<InputError> {
        let (pattern, mut help) = (wording::cut(self.pattern), self.repository.find_tags()?);
        let mut message = format!("no tag matches `{pattern}`");
        message.extend(
            self.first
                .as_ref()
                .map(|first| format!(" since `{}`", first.tag)),
        );
        if let Some(CheckedTag { name, .. }) = &self.checked_tag {
            message = format!("{message} before `{name}`");
            help = format!(
                "{help}; if this is the first release, start at it: `git:{name}..{pattern}`"
            );
        }
        Ok(self.repository.no_revision(message).help(help))
    }
}
