//! Compares what we compute from git's objects with what git itself prints, in random repositories.

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;

use itertools::Itertools;

use super::{Random, repeat, sample};
use crate::source::FILE_TYPES;
use crate::vfs::{CheckedRevision, CommitRange, Environment, LoggedCommit, Repository, Workspace};

/// More than a search reads one by one, so that both ways to list a range are used.
const COMMITS: usize = 300;

/// `a` is a file or a directory, and `a.proto` sorts between the two.
const PATHS: [&str; 10] = [
    "Shop.Proto/b.go",
    "a",
    "a.proto",
    "a/b.proto",
    "a/b.go",
    "a/c/b.proto",
    "a/c/d.avsc",
    "a/c-d.proto",
    "e f/b.proto",
    "e f/g/h/i.proto",
];

const MODES: [&str; 5] = ["100644", "100644", "100644", "100755", "120000"];

fn git(directory: &Path, args: &[&str], input: &str) -> String {
    let mut command = Command::new("git");
    for (name, _) in std::env::vars_os() {
        // In a hook, these lead to the repository of this project.
        if name.to_string_lossy().starts_with("GIT_") {
            command.env_remove(name);
        }
    }
    command.current_dir(directory).args(args);
    let piped = command.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = piped.spawn().expect("git");
    let mut stdin = child.stdin.take().expect("a pipe");
    stdin.write_all(input.as_bytes()).expect("a reader");
    drop(stdin);
    String::from_utf8(child.wait_with_output().expect("git").stdout).expect("UTF-8")
}

/// Returns the input of `git fast-import` for branches and merges, with some dates out of order.
fn history(random: &mut Random) -> String {
    let mut lines = Vec::new();
    for mark in 1..=COMMITS {
        let time = 1_500_000_000 + 10 * mark + random.below(12);
        lines.push(format!(
            "commit refs/heads/b{mark}\nmark :{mark}\ncommitter a <a@example.com> {time} +0000\ndata 0"
        ));
        if mark > 1 {
            let distance = *random.pick(&[1, 1, 1, 1, 2, 3]);
            lines.push(format!("from :{}", mark.saturating_sub(distance).max(1)));
        }
        if mark > 10 && random.below(6) == 0 {
            lines.push(format!("merge :{}", mark - 4 - random.below(6)));
        }
        for _ in 0..random.below(4) {
            let (path, mode, text) = (random.pick(&PATHS), random.pick(&MODES), random.below(4));
            lines.push(match random.below(4) {
                0 => format!("D {path}"),
                _ => format!("M {mode} inline {path}\ndata 1\n{text}"),
            });
        }
        lines.push(String::new());
    }
    lines.join("\n")
}

fn in_random_repositories(check: impl Fn(&mut Random, &Arc<Repository>, &[String])) {
    repeat(sample(50), |random| {
        let directory = tempfile::tempdir().expect("a directory");
        git(directory.path(), &["init", "-q"], "");
        git(
            directory.path(),
            &["fast-import", "--quiet"],
            &history(random),
        );
        let commits = git(directory.path(), &["rev-list", "--all"], "");
        let commits = commits.lines().map(str::to_owned).collect_vec();
        assert_eq!(commits.len(), COMMITS);

        let workspace = Workspace::new(&Environment::default(), FILE_TYPES);
        let repository = workspace.repositories().open(directory.path());
        let repository = repository.expect("a repository");
        for _ in 0..30 {
            check(random, &repository, &commits);
        }
    });
}

fn printed(log: &[LoggedCommit]) -> Vec<String> {
    log.iter().map(|commit| format!("{commit:?}")).collect()
}

#[test]
fn the_shared_history_has_the_logs_of_git() {
    in_random_repositories(|random, repository, commits| {
        // Ranges only share their commits if they exclude the same one.
        let excluded = *random.pick(&[None, Some(&*commits[20]), Some(&*commits[250])]);
        let last = random.pick(commits);
        let range = CommitRange { last, excluded };
        let argument = excluded.into_iter().chain([&**last]).join("..");
        // Given paths, git omits a merge whose first parent is excluded, even if it changes them.
        let by_git = |paths: &[&str]| {
            let log = repository.log(&["--first-parent"], &argument, &[]);
            let mut log = log.expect("a log");
            log.retain_mut(|commit| {
                commit.files.retain(|file| paths.contains(&&*file.path));
                !commit.files.is_empty()
            });
            log
        };

        let schemas = PATHS
            .iter()
            .filter(|path| FILE_TYPES.is_schema(path.as_ref()));
        let others = schemas.filter(|_| random.below(2) == 0).copied();
        let paths = others.chain(["a/b.proto"]).collect_vec();
        let ours = repository.log_in_range(range, &paths).expect("a log");
        assert_eq!(printed(&ours), printed(&by_git(&paths)), "{paths:?}");

        // That is no file, although it is named like one.
        let ours = repository.log_in_range(range, &["Shop.Proto"]);
        let expected = repository.log(&["--first-parent"], &argument, &["Shop.Proto"]);
        assert_eq!(
            printed(&ours.expect("a log")),
            printed(&expected.expect("a log"))
        );

        let directories = [String::new(), "a".to_owned()];
        let ours = repository.log_of_directories(range, &directories, ".proto");
        let expected = by_git(&["a.proto", "a/b.proto", "a/c-d.proto"]);
        assert_eq!(printed(&ours.expect("a log")), printed(&expected));
    });
}

#[test]
fn listings_and_merge_bases_are_those_of_git() {
    in_random_repositories(|random, repository, commits| {
        let run = |args: &[&str]| git(repository.directory(), args, "");
        let index = random.below(COMMITS - 10);
        let (head, other) = (&commits[index], &commits[index + random.below(10)]);

        let snapshot = repository.snapshot_of_id(head, head).expect("a commit");
        let listing = snapshot.all_files().expect("a listing");
        let expected = run(&["ls-tree", "-r", "--name-only", head]);
        assert_eq!(listing.paths().join("\n"), expected.trim_end());
        let expected = run(&["ls-tree", "-r", "--name-only", head, "--", "a"]);
        assert_eq!(listing.below("a".as_ref()).join("\n"), expected.trim_end());

        let base = repository.merge_base(other, head, CheckedRevision::Named(head));
        let expected = run(&["merge-base", other, head]);
        assert_eq!(base.expect("an answer").as_deref(), expected.lines().next());
    });
}
