//! Finds the commits that a revision names. If one is missing, suggests the `git fetch` command that gets it.

use std::iter;
use std::path::Path;
use std::rc::Rc;

use super::super::InputError;
use super::super::argument::GitArg;
use super::pattern;
use super::repository::{Repository, missing_object};
use super::snapshot::Snapshot;
use super::tags::is_ci;
use crate::wording;

/// The maximum number of versions that an argument can match.
const MAX_VERSIONS: usize = 10_000;

/// Finds the versions that an argument matches, oldest first. There is none if the repository has no commit yet.
///
/// If they are the history of a proposed schema, `checked` is its revision, which is empty for the working tree.
///
/// # Errors
///
/// If a revision does not exist, or there are too many.
pub(in super::super) fn find(
    repository: &Rc<Repository>,
    arg: &GitArg<'_>,
    path: &Path,
    checked: Option<&str>,
    notes: &mut Vec<String>,
) -> Result<Vec<Snapshot>, InputError> {
    let revision = arg.revision;
    let found = if revision.is_empty() {
        vec![Snapshot::of_index(repository)?]
    } else if arg.is_pattern() {
        pattern::find(repository, arg, checked, notes)?
    } else if let Some((one, other)) = revision.split_once("...") {
        let base = merge_base(repository, arg, or_head(one), or_head(other))?;
        vec![snapshot(repository, arg, format!("git:{}", repository.short(&base)?), &base)?]
    } else if let Some((from, to)) = revision.split_once("..") {
        range(repository, arg, [or_head(from), or_head(to)], path, notes)?
    } else if revision == "HEAD" && repository.object_id("HEAD")?.is_none() {
        notes.push("the repository has no commit yet".to_owned());
        Vec::new()
    } else {
        vec![snapshot(repository, arg, arg.name(), revision)?]
    };
    if checked == Some("") && arg.path.is_none() && !arg.is_list() {
        notes.extend(position_note(repository, revision)?);
    }
    if found.len() > MAX_VERSIONS {
        let message = format!("matches more than {MAX_VERSIONS} versions");
        return Err(
            InputError::new("too-many-versions", arg.text, message).help("use a narrower pattern or range")
        );
    }
    Ok(found)
}

/// A note if the working tree is compared with a revision that is not before it.
fn position_note(repository: &Repository, revision: &str) -> Result<Option<String>, InputError> {
    let name = revision.trim_end_matches("...");
    if name == "HEAD" || name.is_empty() || is_id(name) {
        return Ok(None);
    }
    if is_ci() && repository.object_id(&format!("{name}^{{commit}}"))? == repository.object_id("HEAD")? {
        let help = match repository.object_id(&format!("refs/tags/{name}"))? {
            Some(_) => "to find breaks, name an earlier release with `--against`",
            None => "without `--against`, `protoward check` finds the previous one",
        };
        return Ok(Some(format!(
            "`{name}` is the commit being built, so it is compared with itself; {help}"
        )));
    }
    let is_ahead =
        !repository.output(&["branch", "--all", "--list", "--no-merged=HEAD", "--", revision])?.is_empty();
    Ok((is_ahead && !repository.is_shallow()?).then(|| {
        format!("`{name}` has newer commits, and whatever they added counts as removed; `git:{name}...` leaves them out")
    }))
}

/// Whether a revision is the id of a commit, or its abbreviation.
fn is_id(name: &str) -> bool {
    name.len() >= 7 && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}

pub(super) fn or_head(revision: &str) -> &str {
    if revision.is_empty() { "HEAD" } else { revision }
}

pub(super) fn snapshot(
    repository: &Rc<Repository>,
    arg: &GitArg<'_>,
    name: String,
    revision: &str,
) -> Result<Snapshot, InputError> {
    if let Some(tree) = repository.object_id(&format!("{revision}^{{tree}}"))? {
        return Ok(Snapshot::of_tree(repository, name, &tree));
    }
    commit(repository, arg, revision)?;
    Err(missing_object(arg.text))
}

pub(super) fn commit(
    repository: &Repository,
    arg: &GitArg<'_>,
    revision: &str,
) -> Result<String, InputError> {
    match repository.object_id(&format!("{revision}^{{commit}}"))? {
        Some(id) => Ok(id),
        None => Err(missing_revision(repository, arg, revision)?),
    }
}

/// The commit where two branches separated.
fn merge_base(
    repository: &Rc<Repository>,
    arg: &GitArg<'_>,
    one: &str,
    other: &str,
) -> Result<String, InputError> {
    let base = repository.output(&["merge-base", "--end-of-options", one, other])?;
    if let Some(base) = base.lines().next() {
        return Ok(base.to_owned());
    }
    commit(repository, arg, one)?;
    commit(repository, arg, other)?;
    let message = format!("`{one}` and `{other}` have no common ancestor");
    let error = InputError::new("no-merge-base", arg.text, message);
    Err(if repository.is_shallow()? { error.help(fetch_history(repository)?) } else { error })
}

/// The commit where a range starts, and those in it that changed a path, on any branch. Merges that chose between such changes
/// count, too. Therefore the last version always has the final state.
fn range(
    repository: &Rc<Repository>,
    arg: &GitArg<'_>,
    [from, to]: [&str; 2],
    path: &Path,
    notes: &mut Vec<String>,
) -> Result<Vec<Snapshot>, InputError> {
    let start = merge_base(repository, arg, from, to)?;
    let start = snapshot(repository, arg, format!("git:{start:.12}"), &start)?;
    let range = format!("{}..{}", commit(repository, arg, from)?, commit(repository, arg, to)?);
    let limit = format!("--max-count={}", MAX_VERSIONS + 1);
    let pathspec = if path.as_os_str().is_empty() { ".".into() } else { path.to_string_lossy() };
    let commits = repository.try_output(&[
        "rev-list",
        "--full-history",
        "--topo-order",
        "--reverse",
        "--format=%T",
        &limit,
        "--end-of-options",
        &range,
        "--",
        &pathspec,
    ])?;
    // If trees are missing, git cannot find the commits that changed the path.
    let commits = commits.ok_or_else(|| missing_object(arg.text))?;
    if repository.is_shallow()? {
        notes.push(format!("this is a shallow clone, so `{}` may lack commits", arg.name()));
    }
    // Git prints two lines for each commit: `commit ID`, and the id of its tree.
    let lines: Vec<&str> = commits.lines().collect();
    let snapshots = lines.chunks_exact(2).map(|commit| {
        let id = commit[0].trim_start_matches("commit ");
        Snapshot::of_tree(repository, format!("git:{id:.12}"), commit[1])
    });
    Ok(iter::once(start).chain(snapshots).collect())
}

/// The error for a revision that does not exist. Clones in CI often have a single branch, no tags and little history.
fn missing_revision(
    repository: &Repository,
    arg: &GitArg<'_>,
    revision: &str,
) -> Result<InputError, InputError> {
    let message = format!("unknown revision `{}`", wording::cut(revision));
    let error = InputError::new("missing-ref", arg.text, message);
    let other = revision.strip_prefix('v').map_or_else(|| format!("v{revision}"), str::to_owned);
    for other in [other, format!("{revision}.0")] {
        if repository.object_id(&format!("refs/tags/{other}"))?.is_some() {
            return Ok(error.help(format!("did you mean `{other}`?")));
        }
    }
    // Names with different numbers are not typos.
    let branches = repository.output(&["for-each-ref", "--format=%(refname:short)", "refs/heads"])?;
    if revision.chars().all(char::is_alphabetic)
        && let Some(branch) =
            wording::nearest(if revision == "master" { "main" } else { revision }, branches.lines())
    {
        return Ok(error.help(format!("did you mean `{branch}`?")));
    }
    let Some(remote) = main_remote(repository)?.filter(|_| !revision.starts_with('-')) else {
        return Ok(error);
    };
    if arg.is_pattern() {
        return Ok(error.help(format!("fetch all tags with `{}`", fetch_tags(repository, &remote)?)));
    }
    // `main` in `main~2`
    let name = revision.split(['~', '^']).next().unwrap_or_default();
    let name = name.strip_prefix("refs/remotes/").unwrap_or(name);
    let is_id = is_id(name);
    // `HEAD` in `HEAD~99` exists, and so may the commit of an abbreviated id, which cannot be fetched.
    let lacks_history = if is_id { name.len() < 40 } else { repository.object_id(name)?.is_some() };
    if lacks_history {
        return Ok(if repository.is_shallow()? { error.help(fetch_history(repository)?) } else { error });
    }
    let tracked = format!("{remote}/{name}");
    if repository.object_id(&tracked)?.is_some() {
        return Ok(error.help(format!("did you mean `{tracked}`?")));
    }
    let needs_history = revision.contains(['~', '^']) || arg.revision.contains("..");
    let fetch = |args: &[&str]| fetch(repository, &remote, args, needs_history);
    Ok(error.help(if is_id {
        format!("fetch it with `{}`", fetch(&[name])?)
    } else if let Some(branch) = name.strip_prefix(&format!("{remote}/")) {
        format!("fetch it with `{}`", fetch(&[&format!("{branch}:refs/remotes/{name}")])?)
    } else {
        let branch = fetch(&[&format!("{name}:{name}")])?;
        format!("fetch the branch with `{branch}`, or the tag with `{}`", fetch(&["tag", name])?)
    }))
}

/// The command that fetches a ref. In a shallow clone it fetches one commit, unless earlier ones are needed too.
fn fetch(
    repository: &Repository,
    remote: &str,
    args: &[&str],
    needs_history: bool,
) -> Result<String, InputError> {
    let depth = match (repository.is_shallow()?, needs_history) {
        (false, _) => "",
        (true, false) => "--depth=1 ",
        (true, true) => "--unshallow ",
    };
    let args: Vec<String> = args.iter().map(|arg| quote(arg)).collect();
    Ok(format!("git fetch {depth}{} {}", quote(remote), args.join(" ")))
}

pub(super) fn fetch_tags(repository: &Repository, remote: &str) -> Result<String, InputError> {
    fetch(repository, remote, &["refs/tags/*:refs/tags/*"], false)
}

pub(super) fn fetch_history(repository: &Repository) -> Result<String, InputError> {
    let remote = main_remote(repository)?.unwrap_or_else(|| "origin".to_owned());
    Ok(format!(
        "this clone is shallow: fetch the history with `git fetch --unshallow --tags {}`",
        quote(&remote)
    ))
}

/// `origin`, or else the first remote.
pub(super) fn main_remote(repository: &Repository) -> Result<Option<String>, InputError> {
    let remotes = repository.output(&["remote"])?;
    let origin = remotes.lines().find(|remote| *remote == "origin");
    Ok(origin.or_else(|| remotes.lines().next()).map(str::to_owned))
}

/// Quotes an argument for a shell.
pub(super) fn quote(argument: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_./:@%+=,-".contains(c);
    if argument.chars().all(is_plain) {
        return argument.to_owned();
    }
    format!("'{}'", argument.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shell_arguments() {
        for (argument, expected) in [
            ("main:refs/remotes/origin/main", "main:refs/remotes/origin/main"),
            ("refs/tags/*", "'refs/tags/*'"),
            ("a'b;c", r"'a'\''b;c'"),
        ] {
            assert_eq!(quote(argument), expected);
        }
    }
}
