//! Scratch directories, in which tests create repositories and run the program.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// A directory that is deleted at the end of a test.
pub(crate) struct Scratch {
    pub(crate) path: PathBuf,
}

impl Scratch {
    pub(crate) fn new() -> Self {
        // This must not be in `target/`, where the program would find this repository.
        let directory = tempfile::TempDir::with_prefix("protoward-test-").expect("a directory");

        // On macOS, the temporary directory is behind a symlink, which git resolves.
        let path = dunce::canonicalize(directory.keep()).expect("a path");
        Self { path }
    }

    /// Creates an empty repository in `repo`.
    pub(crate) fn with_repository() -> Self {
        let scratch = Self::new();
        scratch.git(".", &["init", "-q", "-b", "main", "repo"]);
        scratch
    }

    /// Creates a command in a subdirectory, isolated from the user's git configuration.
    pub(crate) fn command(&self, program: &str, directory: &str) -> Command {
        let mut command = super::command(program);
        command.current_dir(self.path.join(directory));

        for role in ["GIT_AUTHOR", "GIT_COMMITTER"] {
            command
                .env(format!("{role}_NAME"), "a")
                .env(format!("{role}_EMAIL"), "a@example.invalid");
        }
        command
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env("GIT_CONFIG_NOSYSTEM", "1")
            .env("NO_COLOR", "1");
        command
    }

    /// Runs a git command that must succeed, and returns its trimmed output.
    #[track_caller]
    pub(crate) fn git(&self, directory: &str, args: &[&str]) -> String {
        let output = self
            .command("git", directory)
            .args(args)
            .output()
            .expect("these tests need `git`");

        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "git {args:?}: {errors}");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }

    /// Writes a file, creating parent directories.
    pub(crate) fn write(&self, file: &str, text: &str) {
        let path = self.path.join(file);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
        fs::write(path, text).expect("a file");
    }

    /// Writes `files` into `repo` and commits them.
    #[track_caller]
    pub(crate) fn commit(&self, files: &[(&str, &str)]) {
        for (name, text) in files {
            self.write(&format!("repo/{name}"), text);
        }
        self.git("repo", &["add", "."]);
        self.git("repo", &["commit", "-q", "--allow-empty", "-m", "more"]);
    }

    /// Adds commits to `repo` in the format of `git fast-import`, which needs only one process for all.
    #[track_caller]
    pub(crate) fn import(&self, commits: &str) {
        self.write("commits", commits);
        let stream = fs::File::open(self.path.join("commits")).expect("a file");
        let mut git = self.command("git", "repo");
        let status = git.args(["fast-import", "--quiet"]).stdin(stream).status();
        assert!(status.expect("these tests need `git`").success());
    }

    /// Runs `protoward check` in a subdirectory.
    pub(crate) fn check(&self, directory: &str, args: &[&str]) -> Output {
        self.check_with(directory, args, &[])
    }

    /// Runs `protoward check` in a subdirectory, with additional environment variables.
    #[track_caller]
    pub(crate) fn check_with(
        &self,
        directory: &str,
        args: &[&str],
        env: &[(&str, &str)],
    ) -> Output {
        self.run(directory, &[&["check"], args].concat(), env)
    }

    /// Runs `check` and returns its stderr, stdout and any nonzero exit code.
    pub(crate) fn transcript(&self, args: &str) -> String {
        let mut command = self.command(env!("CARGO_BIN_EXE_protoward"), ".");
        let output = command
            .arg("check")
            .args(args.split_whitespace())
            .output()
            .expect("it runs");

        let exit = output.status.code().expect("an exit code");
        let text = String::from_utf8([output.stderr, output.stdout].concat()).expect("UTF-8");
        if exit == 0 {
            text
        } else {
            format!("{text}exit {exit}\n")
        }
    }

    /// Runs the program in a subdirectory, with additional environment variables.
    pub(crate) fn run(&self, directory: &str, args: &[&str], env: &[(&str, &str)]) -> Output {
        let mut command = self.command(env!("CARGO_BIN_EXE_protoward"), directory);
        let output = command
            .args(args)
            .envs(env.iter().copied())
            .output()
            .expect("it runs");

        let stdout = String::from_utf8_lossy(&output.stdout);
        let stderr = String::from_utf8_lossy(&output.stderr);
        Output {
            exit: output.status.code(),
            text: format!("{stdout}{stderr}"),
        }
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // The files of a failed test help to debug it.
        if !std::thread::panicking() {
            let _ = fs::remove_dir_all(&self.path);
        }
    }
}

/// The result of a run.
#[derive(Debug)]
pub(crate) struct Output {
    /// The exit code, or `None` if killed by a signal.
    pub(crate) exit: Option<i32>,
    /// Standard output and then standard error.
    pub(crate) text: String,
}

impl Output {
    /// Parses the report of `--format json`. Standard error may follow it.
    #[track_caller]
    pub(crate) fn json(&self) -> serde_json::Value {
        let mut values = serde_json::Deserializer::from_str(&self.text).into_iter();
        values.next().expect(&self.text).expect(&self.text)
    }

    /// Asserts the exit code, and that the output contains all of `parts`.
    #[track_caller]
    pub(crate) fn exits_with(&self, exit: i32, parts: &[&str]) -> &Self {
        assert!(
            exit != 2 || parts.iter().any(|part| !"error: ".contains(part)),
            "all errors have the exit code 2, so name a part of the right one"
        );

        let excerpt = self.excerpt();
        assert_eq!(self.exit, Some(exit), "{excerpt}");
        for part in parts {
            assert!(self.text.contains(part), "no {part:?} in:\n{excerpt}");
        }
        self
    }

    /// Asserts that the program did not print this text.
    #[track_caller]
    pub(crate) fn lacks(&self, part: &str) -> &Self {
        let excerpt = self.excerpt();
        assert!(!self.text.contains(part), "{part:?} in:\n{excerpt}");
        self
    }

    /// The start of the text, for failure messages.
    fn excerpt(&self) -> String {
        self.text.chars().take(3_000).collect()
    }
}
