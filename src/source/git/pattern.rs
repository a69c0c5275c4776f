//! Finds the releases that a pattern for tags matches: `git:v*`, or `git:v1.4..v*` to start at `v1.4`.

use std::collections::HashSet;
use std::rc::Rc;

use super::super::InputError;
use super::super::argument::GitArg;
use super::repository::Repository;
use super::revision::{commit, fetch_tags, main_remote, or_head, snapshot};
use super::snapshot::Snapshot;
use super::sources::{is_avro, is_source};
use super::tags::{CheckedTag, Release};
use crate::wording;

/// A tag, and the id of its tree. A tag of a tag has none.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Tag<'t> {
    release: Option<Release<'t>>,
    name: &'t str,
    tree: &'t str,
}

impl Tag<'_> {
    fn is_date(&self) -> bool {
        self.release.as_ref().is_some_and(Release::is_date)
    }

    fn is_prerelease(&self) -> bool {
        self.release.as_ref().is_some_and(Release::is_prerelease)
    }
}

/// The matching tags in version order.
///
/// If a tag is checked, this leaves out tags at its commit, which would be compared with itself, and later ones. Those have a
/// higher version, or contain the commit.
pub(super) fn find(
    repository: &Rc<Repository>,
    arg: &GitArg<'_>,
    checked: Option<&str>,
    notes: &mut Vec<String>,
) -> Result<Vec<Snapshot>, InputError> {
    let (first, pattern) = arg.revision.split_once("..").unwrap_or(("", arg.revision));
    let first = (!first.is_empty()).then(|| first_release(arg, first)).transpose()?;
    let own = checked.and_then(|revision| CheckedTag::find(repository, revision));
    let current = own.as_ref().and_then(|own| Release::parse(&own.name));
    // Prints the tree of each tag, so that git does not have to run again for each of them.
    let mut args = vec!["tag", "--list", "--format=%(tree)%(*tree) %(refname:strip=2)"];
    args.extend(own.iter().flat_map(|own| ["--no-contains", own.revision]));
    args.extend(["--", pattern]);
    let listed = repository.output(&args)?;
    let tags = releases(&listed, first.as_ref(), current.as_ref(), notes);
    if tags.is_empty()
        && checked.is_some()
        && let Some(why) = why_empty(repository, pattern, &listed, first.as_ref(), own.as_ref())?
    {
        notes.push(format!("there is nothing to compare: {why}"));
        return Ok(Vec::new());
    }
    if let Some(first) = first.as_ref().filter(|_| own.is_none() || !tags.is_empty()) {
        commit(repository, arg, first.tag)?;
    }
    let Some(latest) = tags.last() else { return Err(no_tag(repository, arg, own.as_ref())?) };
    if let Some(revision) = checked.filter(|_| own.is_none()) {
        notes.extend(distance_note(repository, &tags, latest.name, or_head(revision))?);
    }
    if latest.is_date() && !tags.iter().all(Tag::is_date) {
        notes.push(format!(
            "`{}` looks like a date, but counts as the highest version; `git:{pattern}.*` leaves it out",
            latest.name
        ));
    }
    if repository.is_shallow()? {
        let command = fetch_tags(repository, main_remote(repository)?.as_deref().unwrap_or("origin"))?;
        notes.push(format!(
            "tags may be missing, because this clone is shallow: unless you already did, fetch them with `{command}`"
        ));
    }
    let snapshots = tags.into_iter().map(|Tag { name: tag, tree, .. }| {
        let name = format!("git:{tag}");
        match tree {
            "" => snapshot(repository, arg, name, &format!("refs/tags/{tag}")),
            tree => Ok(Snapshot::of_tree(repository, name, tree)),
        }
    });
    snapshots.collect()
}

fn first_release<'t>(arg: &GitArg<'_>, tag: &'t str) -> Result<Release<'t>, InputError> {
    Release::parse(tag).ok_or_else(|| {
        InputError::new("missing-ref", arg.text, format!("`{tag}` has no version number"))
            .help("start with the tag of a release: `git:v1.4..v*`")
    })
}

/// Why it is normal that no tag is left. `None` if it may be a mistake, or if tags may not have been fetched.
fn why_empty(
    repository: &Repository,
    pattern: &str,
    listed: &str,
    first: Option<&Release<'_>>,
    own: Option<&CheckedTag<'_>>,
) -> Result<Option<String>, InputError> {
    Ok(match (first, own) {
        (Some(first), Some(own)) => {
            let is_start = Release::parse(&own.name).is_some_and(|own| own.numbers() == first.numbers())
                || is_listed(repository, first.tag, "--points-at", own.revision)?;
            is_start.then(|| format!("the history starts at `{}`", first.tag))
        }
        _ if repository.is_shallow()? => None,
        (Some(first), None) => {
            let previous = first.previous(listed.lines().filter_map(|line| Some(line.split_once(' ')?.1)));
            let is_next_major =
                previous.is_some_and(|it| first.numbers() == [it.numbers()[0].saturating_add(1)]);
            is_next_major
                .then(|| format!("the history starts at `{}`, and this clone has no such tag yet", first.tag))
        }
        (None, Some(own)) if !own.is_built && wording::matches(pattern, &own.name) => {
            Some(format!("no matching tag comes before `{}`", own.name))
        }
        (None, _) => None,
    })
}

/// Whether `git tag` lists a tag with a filter such as `--points-at`.
fn is_listed(repository: &Repository, tag: &str, filter: &str, revision: &str) -> Result<bool, InputError> {
    Ok(!repository
        .output(&["tag", "--list", &format!("{filter}={revision}^{{commit}}"), "--", tag])?
        .is_empty())
}

/// A note if the checked revision is not ahead of all releases. `tag` is the latest one.
fn distance_note(
    repository: &Repository,
    tags: &[Tag<'_>],
    tag: &str,
    revision: &str,
) -> Result<Option<String>, InputError> {
    let is_edited = || {
        repository
            .output(&["diff", "--name-only", "HEAD", "--"])
            .is_ok_and(|files| files.lines().any(|file| is_source(file) || is_avro(file)))
    };
    Ok(if is_listed(repository, tag, "--points-at", revision)? && !is_edited() {
        Some(format!(
            "this commit is `{tag}`, which counts as the latest release; to compare it with earlier releases only, run `protoward check git:{tag}`"
        ))
    } else if repository.is_shallow()? {
        None
    } else {
        let lacking = repository.output(&["tag", "--list", &format!("--no-merged={revision}^{{commit}}")])?;
        let lacking: HashSet<&str> = lacking.lines().collect();
        tags.iter().rfind(|it| lacking.contains(it.name)).map(|Tag { name, .. }| {
            format!(
                "this branch does not contain `{name}`: if that release added something, merge or port it, or it counts as removed here"
            )
        })
    })
}

/// Chooses the tags to compare with from lines of `TREE NAME`. Pre-releases count only if there is nothing else, or if they are named
/// as the first.
fn releases<'t>(
    listed: &'t str,
    first: Option<&Release<'_>>,
    current: Option<&Release<'_>>,
    notes: &mut Vec<String>,
) -> Vec<Tag<'t>> {
    let tags = listed.lines().filter_map(|line| line.split_once(' '));
    let mut tags: Vec<_> =
        tags.map(|(tree, name)| Tag { release: Release::parse(name), name, tree }).collect();
    tags.sort();
    // Some projects move `v1` to the latest of `v1.0`, `v1.1` and so on.
    let floating: HashSet<(&str, &str)> = tags
        .iter()
        .filter(|tag| !tag.is_prerelease())
        .flat_map(|&Tag { name, tree, .. }| name.match_indices('.').map(move |(dot, _)| (&name[..dot], tree)))
        .collect();
    tags.retain(|tag| tag.tree.is_empty() || !floating.contains(&(tag.name, tag.tree)));
    tags.retain(|tag| {
        !tag.release.as_ref().zip(current).is_some_and(|(it, current)| it.is_at_least(current))
    });
    tags.retain(|tag| first.is_none_or(|first| tag.release.as_ref().is_some_and(|it| it.is_at_least(first))));
    if tags.iter().any(|tag| tag.release.is_some() && !tag.is_prerelease()) {
        if let Some(Tag { name, .. }) = tags.last().filter(|tag| current.is_none() && tag.is_prerelease()) {
            notes.push(format!(
                "patterns skip pre-releases, so `{name}` counts only if you also name `git:{name}`"
            ));
        }
        tags.retain(|tag| !tag.is_prerelease() || tag.release.as_ref() == first);
    }
    tags
}

/// The error for a pattern that matches no tag.
fn no_tag(
    repository: &Repository,
    arg: &GitArg<'_>,
    checked: Option<&CheckedTag<'_>>,
) -> Result<InputError, InputError> {
    let is_tag_checked = checked.is_some();
    let earlier = if is_tag_checked { "earlier " } else { "" };
    let error = InputError::new(
        "missing-ref",
        arg.text,
        format!("no {earlier}tag matches `{}`", wording::cut(arg.revision)),
    );
    if is_tag_checked && arg.revision.contains("..") {
        return Ok(error
            .help("for a release in an older series, start at an earlier tag; otherwise, fetch all tags"));
    }
    let prefixed = repository.output(&["tag", "--list", "--", &format!("*/{}", arg.revision)])?;
    if let Some((prefix, _)) =
        prefixed.lines().find_map(|tag| tag.rsplit_once('/')).filter(|_| !is_tag_checked)
    {
        return Ok(error.help(format!("did you mean `git:{prefix}/{}`?", arg.revision)));
    }
    let fetch = match main_remote(repository)? {
        Some(remote) => format!("fetch the tags of `{remote}` with `{}`", fetch_tags(repository, &remote)?),
        None => "list the tags with `git tag`".to_owned(),
    };
    let otherwise = match checked {
        Some(CheckedTag { name, .. }) => format!(
            "or widen the pattern; if this is the first release, or one that may break anything, start at it: `git:{name}..{}`",
            arg.revision
        ),
        None => {
            "until there is a release, leave out `--against` or `against` to compare with the default branch"
                .to_owned()
        }
    };
    Ok(error.help(format!("{fetch}; {otherwise}")))
}
