//! Runs the commands on each documentation page, in order, in a fresh clone containing `examples/`.
//!
//! In a `console` block, lines starting with `$ ` are commands, followed by their expected output.
//! A block tagged `file=NAME` is written to that file, or applied to it if it is a `diff`.
//! In a guide, `sh` blocks run too, but the page does not show their output.

use std::path::{Path, PathBuf};
use std::{env, fs};

use pulldown_cmark::Event;

use super::{Block, Page, files, pages, root};
use crate::support::scratch::Scratch;
use crate::support::snapshot::snapshot;

/// Precedes each `sh` block. A check may find a break, but any other failure ends the block. The
/// other functions stand in for tools that `cargo test` lacks, and write the files that those would.
const PRELUDE: &str = r#"set -e
protoward() { command protoward "$@" || [ $? = 1 ]; }
buf() {
  case $1 in
    build) protoc -I proto --include_imports -o "$3" proto/*.proto ;;
    export) mkdir -p "$4" ;;
    *) false ;;
  esac
}
mvn() { mkdir -p target && cp -R released "${4#-DoutputDirectory=}"; }
"#;

/// A simulated shell session.
struct Shell {
    scratch: Scratch,
    directory: PathBuf,
    /// The abbreviated ID of the clone's `HEAD`, which changes with every edit of an example.
    commit: String,
    /// The exit code of the last command, for `echo $?`.
    exit: i32,
}

impl Shell {
    fn new() -> Self {
        let scratch = Scratch::with_repository();
        let directory = scratch.path.join("repo");
        for file in files(&root().join("examples")) {
            let copy = directory.join(file.strip_prefix(root()).expect("a file of ours"));
            fs::create_dir_all(copy.parent().expect("a parent")).expect("a directory");
            fs::copy(file, copy).expect("a copy");
        }
        scratch.commit(&[(".gitignore", "/target\n")]);
        // A page can then tag `HEAD~1` as a release.
        scratch.commit(&[]);
        Self {
            commit: scratch.git("repo", &["rev-parse", "--short=7", "HEAD"]),
            scratch,
            directory,
            exit: 0,
        }
    }

    /// Runs a command and returns its interleaved stdout and stderr.
    fn run(&mut self, line: &str) -> String {
        if let Some(directory) = line.strip_prefix("cd ") {
            self.directory.push(directory);
            assert!(self.directory.is_dir(), "{line}");
            return String::new();
        }
        let programs = Path::new(env!("CARGO_BIN_EXE_protoward"))
            .parent()
            .expect("its directory");
        let protoc = protoc_bin_vendored::protoc_bin_path().expect("protoc");
        let path = env::var_os("PATH").unwrap_or_default();
        let path = env::join_paths(
            [programs.to_owned(), protoc.with_file_name("")]
                .into_iter()
                .chain(env::split_paths(&path)),
        );
        let mut shell = self.scratch.command("sh", ".");
        shell
            .current_dir(&self.directory)
            .env("PATH", path.expect("a path"));
        // Pin the dates to get stable commit IDs.
        for who in ["AUTHOR", "COMMITTER"] {
            shell.env(format!("GIT_{who}_DATE"), "2026-01-01T00:00:00Z");
        }
        let script = format!("exec 2>&1; (exit {}); {line}", self.exit);
        let output = shell.args(["-c", &script]).output().expect("a shell");
        let text = String::from_utf8(output.stdout).expect("text");
        self.exit = output.status.code().expect("an exit code");
        // A check can exit with 1. Any other failure is a bug, and must not be written into the
        // page by `UPDATE=1`.
        assert!(
            self.exit == 0 || (self.exit == 1 && line.starts_with("protoward ")),
            "{line}\n{text}"
        );
        text.replace(&self.commit, "4f2a91c")
    }

    fn write(&self, name: &str, block: &Block) {
        let file = self.directory.join(name);
        let text = if block.language == "diff" {
            patched(
                &fs::read_to_string(&file).expect("a file to edit"),
                &block.text,
            )
        } else {
            block.text.clone()
        };
        fs::write(file, text).expect("a file");
    }
}

/// Applies one hunk that has no header.
fn patched(text: &str, diff: &str) -> String {
    let without = |sign: char| -> String {
        let lines = diff
            .split_inclusive('\n')
            .filter(|line| !line.starts_with(sign));
        lines.map(|line| &line[1..]).collect()
    };
    let (old, new) = (without('+'), without('-'));
    assert_eq!(
        text.matches(&old).count(),
        1,
        "this diff:\n{diff}does not apply to:\n{text}"
    );
    text.replace(&old, &new)
}

/// Returns the page with up-to-date command output.
fn followed(page: &Page) -> String {
    let mut shell = Shell::new();
    let (mut out, mut copied) = (String::new(), 0);
    for block in page.blocks() {
        if let Some(name) = &block.file {
            shell.write(name, &block);
        } else if block.language == "sh" && page.is_guide() && !block.is_e2e {
            shell.run(&format!("{PRELUDE}{}", block.text));
        } else if block.language == "console" {
            assert!(
                block.text.starts_with("$ "),
                "{}: no command in {}",
                page.path.display(),
                block.text
            );
            out.extend([&page.text[copied..block.range.start], "```console\n"]);
            for command in block
                .text
                .lines()
                .filter_map(|line| line.strip_prefix("$ "))
            {
                out.extend(["$ ", command, "\n", &shell.run(command)]);
            }
            out.push_str("```");
            copied = block.range.end;
        }
    }
    out + &page.text[copied..]
}

#[test]
fn commands_have_the_documented_output() {
    for page in pages() {
        if page
            .blocks()
            .iter()
            .any(|block| block.language == "console")
        {
            snapshot(&page.path.to_string_lossy(), &followed(&page));
        } else {
            let is_guide = page.is_guide() || page.path.ends_with("tutorial.md");
            assert!(!is_guide, "{}: no command", page.path.display());
        }
    }
}

/// Covers the examples that show no output, and so are not in `console` blocks.
#[test]
fn readme_commands_without_output_do_what_the_text_says() {
    let readme = Page::read("README.md").text;
    let between = |start, end| {
        let (_, rest) = readme.split_once(start).expect(start);
        rest.split(end).next().expect(end)
    };
    let mut shell = Shell::new();

    let report = shell.run(&format!("protoward {}", between("cargo run -- ", "\n")));
    assert!(
        shell.exit == 1 && report.contains("2 breaking changes"),
        "{report}"
    );

    let completions = format!(
        "protoward completions {}",
        between("`protoward completions ", "`")
    );
    assert_eq!(
        shell.run(&completions),
        Page::read("completions/protoward.bash").text
    );

    shell.run("cp examples/grpc/new/orders.proto examples/grpc/old && git add .");
    let report = shell.run(between("#!/bin/sh\nexec ", "\n"));
    assert!(
        shell.exit == 1 && report.contains("2 breaking changes"),
        "{report}"
    );

    let mut run_inline = |command| {
        assert!(readme.contains(&format!("`{command}`")), "{command}");
        shell.run(command)
    };
    assert!(run_inline("protoward diff").starts_with("Breaking"));
    assert!(run_inline("protoward accept --reason TEXT").contains("2 accepted breaks"));
    assert!(run_inline("protoward init").contains("protoward.toml"));
}

#[test]
fn each_guide_uses_its_example() {
    for page in pages().iter().filter(|page| page.is_guide()) {
        let example = format!(
            "examples/{}",
            page.path.file_stem().expect("a name").display()
        );
        let uses_it = |block: &Block| block.language == "console" && block.text.contains(&example);
        assert!(
            page.blocks().iter().any(uses_it),
            "no command uses {example}"
        );
    }
}

/// Only blocks are run, so a command in the text must be the start of one in a block.
#[test]
fn guides_have_no_command_that_is_not_run() {
    for page in pages().iter().filter(|page| page.is_guide()) {
        let mut blocks = page.blocks();
        blocks.retain(|block| ["sh", "console"].contains(&block.language.as_str()));
        for event in page.events() {
            let Event::Code(code) = event else { continue };
            let is_run = blocks.iter().any(|block| block.text.contains(&*code));
            assert!(
                is_run || !code.starts_with("protoward "),
                "{}: put `{code}` in a block",
                page.path.display()
            );
        }
    }
}
