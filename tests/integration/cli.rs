//! The command line. Most cases are data in `tests/data/cmd/` and `tests/data/scenarios/`.

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use crate::support;

fn crate_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn protoward() -> Command {
    let mut command = support::protoward();
    command
        .current_dir(crate_root().join("tests/data/cmd/check.in"))
        .env("COLUMNS", "80");
    command
}

fn output(args: &[&str]) -> Output {
    protoward().args(args).output().expect("the program starts")
}

const BREAKING: [&str; 4] = [
    "check",
    "orders/id-as-text.proto",
    "--against",
    "orders/history",
];
const SAFE: [&str; 4] = [
    "check",
    "orders/with-note.proto",
    "--against",
    "orders/history",
];

#[test]
fn command_lines() {
    // trycmd passes if its pattern matches nothing.
    assert!(crate_root().join("tests/data/cmd/check.md").is_file());
    let cases = trycmd::TestCases::new();
    cases
        .env("COLUMNS", "80")
        .env("NO_COLOR", "1")
        .case("tests/data/cmd/*.md");
}

#[test]
fn short_help_fits_on_a_screen() {
    let commands = [
        "check",
        "diff",
        "audit",
        "inspect",
        "init",
        "explain",
        "man",
        "completions",
    ]
    .map(|command| vec![command, "-h"]);
    for args in commands.iter().chain([&vec!["-h"]]) {
        let help = String::from_utf8(output(args).stdout).expect("text");
        assert!(help.contains("Usage:"), "{args:?} prints no help");
        assert!(
            help.lines().count() <= 24,
            "{args:?} takes {} lines",
            help.lines().count()
        );
        assert!(
            help.lines().all(|line| line.chars().count() <= 80),
            "{args:?} is wider than 80"
        );
    }
}

#[test]
fn committed_completions_are_up_to_date() {
    let files = [
        ("bash", "protoward.bash"),
        ("zsh", "_protoward"),
        ("fish", "protoward.fish"),
        ("powershell", "_protoward.ps1"),
        ("elvish", "protoward.elv"),
    ];
    for (shell, file) in files {
        let printed = output(&["completions", shell]).stdout;
        let path = crate_root().join("completions").join(file);
        if std::env::var_os("UPDATE").is_some() {
            fs::write(&path, &printed).expect("completions are written");
        }
        let committed = fs::read(&path).unwrap_or_default();
        assert!(
            printed == committed,
            "completions/{file} is out of date: run `UPDATE=1 cargo test`"
        );
    }
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_code() {
    for (args, code) in [(BREAKING, 1), (SAFE, 0)] {
        for format in crate::report::FORMATS {
            let (reader, writer) = std::io::pipe().expect("a pipe");
            drop(reader);
            let mut command = protoward();
            let child = command
                .args(args)
                .args(["--format", format, "--profile", "pulsar", "--root", "Order"])
                .stdout(writer)
                .stderr(Stdio::piped())
                .spawn();
            drop(command);
            let ended = child
                .expect("the program starts")
                .wait_with_output()
                .expect("the program ends");
            assert_eq!(ended.status.code(), Some(code), "{format}");
            let stderr = String::from_utf8_lossy(&ended.stderr);
            assert!(
                stderr.lines().all(|line| line.starts_with("note: ")),
                "{stderr}"
            );
        }
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_full_disk_is_an_error() {
    let full = fs::File::options()
        .write(true)
        .open("/dev/full")
        .expect("a full disk");
    let ended = protoward()
        .args(SAFE)
        .stdout(full)
        .output()
        .expect("the program ends");
    assert_eq!(ended.status.code(), Some(2));
    assert!(
        String::from_utf8_lossy(&ended.stderr)
            .starts_with("error: cannot write to standard output: ")
    );
}
