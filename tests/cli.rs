//! The command line. Most cases are data in `cmd/`.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use protoward::report::Format;

use crate::support;

fn crate_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn protoward() -> Command {
    let mut command = support::protoward();
    command.current_dir(crate_root().join("tests/cmd/check.in")).env("COLUMNS", "80");
    command
}

fn output(args: &[&str]) -> Output {
    protoward().args(args).output().expect("the program starts")
}

/// An empty directory for a test.
fn scratch(name: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&path);
    fs::create_dir_all(&path).expect("a directory");
    path
}

const BREAKING: [&str; 4] = ["check", "orders/id-as-text.proto", "--against", "orders/history"];
const SAFE: [&str; 4] = ["check", "orders/with-note.proto", "--against", "orders/history"];

#[test]
fn command_lines() {
    let cases = trycmd::TestCases::new();
    cases.env("COLUMNS", "80").env("NO_COLOR", "1").case("tests/cmd/*.md");
}

#[test]
fn short_help_fits_on_a_screen() {
    let commands = ["check", "audit", "matrix", "inspect", "init", "explain", "man", "completions"]
        .map(|command| vec![command, "-h"]);
    for args in commands.iter().chain([&vec!["-h"]]) {
        let help = String::from_utf8(output(args).stdout).expect("text");
        assert!(help.lines().count() <= 24, "{args:?} takes {} lines", help.lines().count());
        assert!(help.lines().all(|line| line.chars().count() <= 80), "{args:?} is wider than 80");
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
        assert!(printed == committed, "completions/{file} is out of date: run `UPDATE=1 cargo test`");
    }
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_code() {
    for (args, code) in [(BREAKING, 1), (SAFE, 0)] {
        for format in Format::ALL.map(Format::name) {
            let (reader, writer) = std::io::pipe().expect("a pipe");
            drop(reader);
            let mut command = protoward();
            let child =
                command.args(args).args(["--format", format]).stdout(writer).stderr(Stdio::piped()).spawn();
            drop(command);
            let ended = child.expect("the program starts").wait_with_output().expect("the program ends");
            assert_eq!(ended.status.code(), Some(code), "{format}");
            assert!(ended.stderr.is_empty(), "{}", String::from_utf8_lossy(&ended.stderr));
        }
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_full_disk_is_an_error() {
    let full = File::options().write(true).open("/dev/full").expect("a full disk");
    let ended = protoward().args(SAFE).stdout(full).output().expect("the program ends");
    assert_eq!(ended.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&ended.stderr).starts_with("error: cannot write to standard output: "));
}

#[test]
fn output_replaces_an_old_file() {
    let path = scratch("output").join("report.txt");
    fs::write(&path, "an old report that is longer than the new one\n".repeat(100)).expect("an old file");
    let file = path.to_str().expect("a plain path");
    let ended = protoward().args(BREAKING).args(["--output", file]).output().expect("the program ends");
    assert_eq!((ended.status.code(), ended.stdout.len()), (Some(1), 0));
    let saved = fs::read(&path).expect("a report");
    assert_eq!(saved, output(&BREAKING).stdout);
}

#[test]
fn an_unwritable_output_file_is_an_error() {
    let file = scratch("unwritable");
    let ended = protoward().args(SAFE).arg("--output").arg(file).output().expect("the program ends");
    assert_eq!(ended.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&ended.stderr).contains("cannot write to"));
}

#[test]
fn a_usage_error_does_not_touch_the_output_file() {
    let kept = scratch("usage").join("kept.txt");
    fs::write(&kept, "kept").expect("an old file");
    let ended = protoward()
        .args(["check", "--against", ".", "--output"])
        .arg(&kept)
        .output()
        .expect("the program ends");
    assert_eq!(ended.status.code(), Some(2));
    assert_eq!(fs::read(&kept).expect("the old file"), b"kept");
}

#[test]
fn colors_follow_the_terminal_and_the_options() {
    let colored = |args: &[&str], no_color: bool| {
        let mut command = protoward();
        command.args(BREAKING).args(args);
        if no_color {
            command.env("NO_COLOR", "1");
        }
        command.output().expect("the program ends").stdout.contains(&0x1b)
    };
    assert!(!colored(&[], false), "a pipe is not a terminal");
    assert!(colored(&["--color", "always"], false));
    assert!(colored(&["--color", "always"], true), "the option takes precedence");
    assert!(!colored(&["--color", "never"], false));
    for format in Format::ALL.into_iter().filter(|format| !matches!(format, Format::Text | Format::Short)) {
        assert!(!colored(&["--color", "always", "--format", format.name()], false));
    }
}

#[test]
fn a_schema_can_come_from_standard_input() {
    let text = fs::read(crate_root().join("tests/cmd/check.in/orders/id-as-text.proto")).expect("a case");
    let mut command = protoward();
    command.args(["check", "-", "--against", "orders/history", "--input-type", "proto"]);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the program starts");
    child.stdin.take().expect("a pipe").write_all(&text).expect("an open pipe");
    let ended = child.wait_with_output().expect("the program ends");
    assert_eq!(ended.status.code(), Some(1), "{}", String::from_utf8_lossy(&ended.stdout));
}

#[test]
fn matrix_has_colors_on_request() {
    let grid = |color| {
        let args = ["matrix", "orders/history/v1.proto", "orders/id-as-text.proto", "--color", color];
        String::from_utf8(output(&args).stdout).expect("text")
    };
    assert!(grid("always").contains("\u{1b}["));
    assert!(!grid("never").contains('\u{1b}'));
}
