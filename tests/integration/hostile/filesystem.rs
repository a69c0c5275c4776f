//! Symlinks, pipes, devices, unusual names, large directories, and concurrently modified files.
#![cfg(target_os = "linux")]

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::symlink;
use std::process::{Command, Stdio};

use super::SMALL;
use crate::support::scratch::Scratch;

fn pipe(scratch: &Scratch, name: &str) {
    let path = scratch.path.join(name);
    fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
    assert!(
        Command::new("mkfifo")
            .arg(path)
            .status()
            .expect("mkfifo")
            .success()
    );
}

#[test]
fn symbolic_links() {
    let scratch = Scratch::new();
    scratch.write("a.proto", SMALL);
    for (target, name) in [
        ("two.proto", "one.proto"),
        ("one.proto", "two.proto"),
        ("nowhere", "away.proto"),
        ("/dev/zero", "zero.proto"),
    ] {
        symlink(target, scratch.path.join(name)).expect("a link");
    }
    scratch
        .inspect("one.proto")
        .rejects("Too many levels of symbolic links");
    scratch.inspect("away.proto").rejects("away.proto");
    scratch.inspect("zero.proto").rejects("not a regular file");

    scratch.write("tree/a.proto", SMALL);
    scratch.write("tree/sub/b.proto", &SMALL.replace('M', "N"));
    symlink("..", scratch.path.join("tree/sub/up")).expect("a link");
    scratch
        .inspect("tree:tree")
        .exits_with(0, &["message a.M", "message a.N"]);

    scratch.write("history/1.proto", SMALL);
    symlink(".", scratch.path.join("history/v2")).expect("a link");
    scratch
        .run_safely(&["check", "a.proto", "--against", "history"])
        .exits_with(0, &[]);
}

#[test]
fn pipes_and_devices_are_not_read() {
    let scratch = Scratch::new();
    scratch.write("a.proto", SMALL);
    scratch.write(
        "b.proto",
        &SMALL.replace("package", "import \"tree/p.proto\"; package"),
    );
    pipe(&scratch, "tree/p.proto");
    pipe(&scratch, "history/1.proto");
    let error = "not a regular file";
    for arg in [
        "tree/p.proto",
        "tree:tree",
        "b.proto",
        "/dev/zero",
        "/dev/tty",
    ] {
        scratch.inspect(arg).rejects(error);
    }
    scratch
        .inspect("b.proto")
        .rejects("cannot import `tree/p.proto`: is not a regular file");
    scratch.inspect("tree:tree").lacks("imports");
    scratch
        .run_safely(&["check", "a.proto", "--against", "history"])
        .exits_with(2, &[error]);
    scratch
        .run_safely(&["check", "--config", "tree/p.proto"])
        .exits_with(2, &[error]);
    pipe(&scratch, "protoward.toml");
    scratch
        .run_safely(&["check"])
        .exits_with(2, &[error, "--> protoward.toml"]);
}

#[test]
fn import_paths_cannot_leave_the_import_directory() {
    let scratch = Scratch::new();
    scratch.write("secret.proto", SMALL);
    for path in [
        "../secret.proto",
        "/etc/passwd",
        "./secret.proto",
        "x/../../secret.proto",
        "",
        ".",
        "..",
        "x//y",
        "x\\\\y",
    ] {
        scratch.write(
            "in/a.proto",
            &SMALL.replace("package", &format!("import \"{path}\"; package")),
        );
        scratch
            .run_safely(&["inspect", "in/a.proto", "-I", "in"])
            .rejects("import path");
    }
}

#[test]
fn invalid_utf8_and_unusual_names() {
    let scratch = Scratch::new();
    scratch.write("a.proto", SMALL);
    let odd = scratch.path.join(OsStr::from_bytes(b"odd"));
    fs::create_dir(&odd).expect("a directory");
    fs::write(odd.join(OsStr::from_bytes(b"1\xff.proto")), SMALL).expect("a file");
    fs::write(odd.join("2\n\x1b[31m.proto"), SMALL).expect("a file");
    let output = scratch.run_safely(&[
        "check",
        "a.proto",
        "--against",
        "odd",
        "--strategy",
        "full-transitive",
        "-v",
    ]);
    output
        .exits_with(2, &["cannot be imported, because its path is not UTF-8"])
        .lacks("\x1b[31m");
    let error = "not UTF-8";
    scratch
        .run_safely(&["inspect", "tree:odd"])
        .exits_with(2, &[error, "rename it"]);
    for (bytes, error) in [
        (
            &b"syntax = \"proto3\";\0\0message M {}"[..],
            "it contains binary data",
        ),
        (
            b"syntax = \"proto3\"; message M { int32 \xff\xfe = 1; }",
            "non-ASCII characters are only allowed in strings and comments",
        ),
        (b"\xff\xfem\0e\0s\0", "UTF-16"),
        (b"\0\0\0\0", "it contains binary data"),
    ] {
        scratch.write_bytes("b.proto", bytes);
        scratch.inspect("b.proto").rejects(error);
    }
    for (arg, error) in [
        ("a".repeat(5_000).as_str(), "too long"),
        (&"a/".repeat(3_000), "too long"),
        ("", "no such file"),
        ("tree:", "no such directory"),
        ("a.proto/b", "Not a directory"),
        ("a\nb", "no such file"),
        ("\x1b[2J", "no such file"),
    ] {
        scratch
            .inspect(arg)
            .exits_with(2, &[error])
            .lacks("\x1b[2J");
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn large_directories() {
    let scratch = Scratch::new();
    scratch.write("a.proto", SMALL);
    fs::create_dir(scratch.path.join("many")).expect("a directory");
    for at in 0..40_001 {
        fs::write(scratch.path.join(format!("many/x{at}.txt")), "").expect("a file");
    }
    scratch
        .run_safely(&["check", "a.proto", "--against", "many"])
        .rejects("there is no version");
    scratch.inspect("many/x0.proto").rejects("no such file");
    scratch
        .inspect("tree:many")
        .rejects("contains no schema files");
    for at in 0..40_001 {
        fs::rename(
            scratch.path.join(format!("many/x{at}.txt")),
            scratch.path.join(format!("many/x{at}.proto")),
        )
        .expect("a name");
    }
    scratch
        .inspect("tree:many")
        .rejects("has more than 40000 files, including imports");
}

/// Another thread writes, truncates and deletes a file while the program reads it.
#[test]
fn files_that_change_while_they_are_read() {
    let scratch = Scratch::new();
    scratch.write("a.proto", SMALL);
    let path = scratch.path.join("history/1.proto");
    scratch.write("history/1.proto", SMALL);
    let long = format!("{SMALL}{}", "// more\n".repeat(20_000));
    std::thread::scope(|scope| {
        // A failed assertion also finishes this thread, and the scope then fails the test.
        let checks = scope.spawn(|| {
            for _ in 0..40 {
                scratch.run_safely(&["check", "a.proto", "--against", "history/1.proto"]);
                scratch.run_safely(&["check", "a.proto", "--against", "history"]);
            }
        });
        while !checks.is_finished() {
            let _ = fs::write(&path, &long);
            let _ = File::options()
                .write(true)
                .open(&path)
                .and_then(|file| file.set_len(30));
            let _ = fs::remove_file(&path);
            let _ = fs::write(&path, SMALL);
        }
    });
}

#[test]
fn endless_input_and_interrupts() {
    let scratch = Scratch::new();
    let mut command = scratch.command(env!("CARGO_BIN_EXE_protoward"), ".");
    command
        .args(["inspect", "-", "--max-input-size", "1M"])
        .stdin(File::open("/dev/zero").expect("zeros"));
    let ended = command.output().expect("it ends");
    let text = String::from_utf8_lossy(&ended.stderr);
    assert!(text.contains("larger than the limit of 1M"), "{text}");

    let mut command = scratch.command(env!("CARGO_BIN_EXE_protoward"), ".");
    command
        .args(["inspect", "-", "--output", "report.txt"])
        .stdin(Stdio::piped());
    let mut child = command.spawn().expect("it runs");
    child
        .stdin
        .as_mut()
        .expect("a pipe")
        .write_all(b"syntax")
        .expect("it listens");
    let interrupt = Command::new("kill")
        .args(["-TERM", &child.id().to_string()])
        .status();
    assert!(interrupt.expect("kill").success());
    assert_eq!(
        child.wait().expect("it ends").code(),
        None,
        "the signal ends it"
    );
    assert!(
        !scratch.path.join("report.txt").exists(),
        "no incomplete output is left"
    );
}
