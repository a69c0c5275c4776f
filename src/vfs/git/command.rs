//! Sets up `git` so that it only reads, and tells what its error messages mean.
//!
//! A check never changes a repository: git takes no optional locks, and does not fetch the objects
//! that a partial clone lacks.

use std::path::Path;
use std::process::Command;

use crate::vfs::commands::Reply;

/// Environment variables that select a repository.
const REPOSITORY_VARIABLES: [&str; 5] = [
    "GIT_DIR",
    "GIT_WORK_TREE",
    "GIT_COMMON_DIR",
    "GIT_IMPLICIT_WORK_TREE",
    "GIT_PREFIX",
];

/// Environment variables that point a hook to the index and to new objects.
pub(super) const HOOK_VARIABLES: [&str; 3] = [
    "GIT_INDEX_FILE",
    "GIT_OBJECT_DIRECTORY",
    "GIT_ALTERNATE_OBJECT_DIRECTORIES",
];

/// Environment variables that conflict with `--literal-pathspecs`.
const PATHSPEC_VARIABLES: [&str; 3] = [
    "GIT_GLOB_PATHSPECS",
    "GIT_NOGLOB_PATHSPECS",
    "GIT_ICASE_PATHSPECS",
];

/// Settings that override the user's and the repository's configuration.
const CONFIG_OVERRIDES: [&str; 8] = [
    // This can name a program. Before git 2.36, even `false` does.
    "core.fsmonitor=",
    // Otherwise, `git diff` writes to the index.
    "diff.autoRefreshIndex=false",
    // These change the output that we parse.
    "color.ui=never",
    "color.diff=never",
    "column.ui=never",
    "column.tag=never",
    "i18n.logOutputEncoding=UTF-8",
    "log.diffMerges=separate",
];

/// Builds a `git` command that runs in `directory` and only reads.
///
/// If this program runs as a git hook, it inherits variables that point to the hook's repository.
/// The command does not get them, because `directory` may be in another repository.
pub(super) fn git_command(directory: &Path, args: &[&str]) -> Command {
    let mut command = Command::new("git");
    command
        .current_dir(directory)
        .arg("--no-pager")
        // A `*` or a leading `:` in a path is part of the file's name.
        .arg("--literal-pathspecs");
    for setting in CONFIG_OVERRIDES {
        command.args(["-c", setting]);
    }
    command.args(args);

    command
        .env("GIT_OPTIONAL_LOCKS", "0")
        .env("GIT_NO_LAZY_FETCH", "1")
        // Older versions ignore the variable above, but cannot fetch without a protocol.
        .env("GIT_ALLOW_PROTOCOL", ":")
        .env("GIT_TERMINAL_PROMPT", "0")
        // Git's messages are recognized by their English text.
        .env("LC_ALL", "C");

    for name in REPOSITORY_VARIABLES
        .iter()
        .chain(&HOOK_VARIABLES)
        .chain(&PATHSPEC_VARIABLES)
    {
        command.env_remove(name);
    }
    command
}

/// Returns git's first error message or, if it printed none, how the process ended.
pub(super) fn failure_reason(reply: &Reply) -> String {
    // fatal: not a git repository (or any of the parent directories): .git
    for line in reply.stderr.lines() {
        for prefix in ["fatal: ", "error: "] {
            if let Some(message) = line.strip_prefix(prefix) {
                return message.to_owned();
            }
        }
    }
    reply.status.to_string()
}

/// Finds a warning with which git succeeds although the list that it printed is incomplete.
pub(super) fn incomplete_list_warning(reply: &Reply) -> Option<&str> {
    reply
        .stderr
        .lines()
        .find(|line| reports_skipped_entry(line))
}

/// Whether a line on standard error says that git skipped a ref, a file or a directory.
fn reports_skipped_entry(line: &str) -> bool {
    // `refs/remotes/` does not count, because the default branch of a remote often dangles.
    let is_broken_ref = line.contains("broken ref refs/tags/")
        || line.contains("broken ref refs/heads/")
        || line.contains("not point to a valid object");

    // Git also warns about its own settings, which containers often cannot read.
    let is_unreadable_file =
        line.ends_with(": Permission denied") && !line.starts_with("warning: ");
    let is_unreadable_directory = line.contains("could not open directory");

    is_broken_ref || is_unreadable_file || is_unreadable_directory
}

/// Whether a command needed an object that a partial clone lacks.
pub(super) fn needed_unfetched_object(reply: &Reply) -> bool {
    reply.stderr.contains("lazy fetching disabled") || reply.stderr.contains("promisor remote")
}

/// Quotes an argument for a shell, unless it has no special characters.
pub fn shell_quote(argument: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_./:@%+=,-".contains(c);
    if argument.chars().all(is_plain) {
        return argument.to_owned();
    }
    format!("'{}'", argument.replace('\'', r"'\''"))
}
