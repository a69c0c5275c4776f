//! Builds read-only `git` commands and interprets their error messages.
//!
//! A check never modifies a repository: git takes no optional locks and does not fetch objects
//! missing from a partial clone.

use std::path::Path;
use std::process::Command;

use super::processes::Reply;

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
    // Disable `core.fsmonitor`, which can run a program. The value is empty because git before 2.36
    // treats even `false` as a program name.
    "core.fsmonitor=",
    // Stop `git diff` from writing to the index.
    "diff.autoRefreshIndex=false",
    // Override the display settings that would change the output we parse.
    "color.ui=never",
    "color.diff=never",
    "column.ui=never",
    "column.tag=never",
    "i18n.logOutputEncoding=UTF-8",
    "log.diffMerges=separate",
];

/// Builds a read-only `git` command that runs in `directory`.
///
/// Git hooks inherit variables that point to the hook's repository. We remove them because
/// `directory` may be in a different repository.
pub(super) fn git_command(directory: &Path, args: &[&str]) -> Command {
    let mut command = Command::new("git");
    command
        .current_dir(directory)
        .arg("--no-pager")
        // Treat `*` and a leading `:` as part of the file name.
        .arg("--literal-pathspecs");
    for setting in CONFIG_OVERRIDES {
        command.args(["-c", setting]);
    }
    command.args(args);

    command
        .env("GIT_OPTIONAL_LOCKS", "0")
        .env("GIT_NO_LAZY_FETCH", "1")
        // Older versions of git ignore `GIT_NO_LAZY_FETCH`, so also prevent fetching by disallowing
        // every protocol.
        .env("GIT_ALLOW_PROTOCOL", ":")
        .env("GIT_TERMINAL_PROMPT", "0")
        // Otherwise, a log makes a system call for each commit.
        .env("GIT_FLUSH", "0")
        // We match on git's English messages.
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

/// Returns git's first error message, falling back to the exit status.
pub(super) fn failure_reason(reply: &Reply) -> String {
    // Git's errors look like `fatal: not a git repository`.
    for line in reply.stderr.lines() {
        for prefix in ["fatal: ", "error: "] {
            if let Some(message) = line.strip_prefix(prefix) {
                return message.to_owned();
            }
        }
    }
    reply.status.to_string()
}

/// Finds a warning that git's output is incomplete despite a successful exit.
pub(super) fn incomplete_list_warning(reply: &Reply) -> Option<&str> {
    reply
        .stderr
        .lines()
        .find(|line| reports_skipped_entry(line))
}

/// Whether a line of stderr reports a skipped ref, file or directory.
fn reports_skipped_entry(line: &str) -> bool {
    // Ignore `refs/remotes/`, because a remote's `HEAD` often dangles.
    let is_broken_ref = line.contains("broken ref refs/tags/")
        || line.contains("broken ref refs/heads/")
        || line.contains("not point to a valid object");

    // Ignore warnings about git's config files, which are often unreadable in containers.
    let is_unreadable_file =
        line.ends_with(": Permission denied") && !line.starts_with("warning: ");
    let is_unreadable_directory = line.contains("could not open directory");

    is_broken_ref || is_unreadable_file || is_unreadable_directory
}

/// Whether a command needed an object missing from a partial clone.
pub(super) fn needed_unfetched_object(reply: &Reply) -> bool {
    reply.stderr.contains("lazy fetching disabled") || reply.stderr.contains("promisor remote")
}
