//! Hostile repositories: unusual refs and file names, escaping or cyclic symlinks, large objects.
#![cfg(target_os = "linux")]

use std::io::Write;
use std::os::unix::fs::symlink;
use std::process::Stdio;

use super::SMALL;
use crate::support::scratch::Scratch;

/// Stores an object and returns its id.
fn object(scratch: &Scratch, bytes: &[u8]) -> String {
    store(scratch, &["hash-object", "-w", "--stdin"], bytes)
}

fn store(scratch: &Scratch, args: &[&str], bytes: &[u8]) -> String {
    let mut command = scratch.command("git", "repo");
    command
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped());
    let mut child = command.spawn().expect("git");
    child
        .stdin
        .take()
        .expect("a pipe")
        .write_all(bytes)
        .expect("git listens");
    String::from_utf8(child.wait_with_output().expect("git ends").stdout)
        .expect("an id")
        .trim()
        .to_owned()
}

#[test]
fn refs_that_look_like_options() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("o.proto", SMALL)]);
    for name in [
        "heads/-b",
        "heads/--upload-pack=x",
        "tags/-t",
        "tags/v1",
        "heads/a'b`c$d",
    ] {
        scratch.git("repo", &["update-ref", &format!("refs/{name}"), "HEAD"]);
    }
    scratch.git("repo", &["tag", "-a", "-m", "of a tag", "v2", "v1"]);
    scratch.git("repo", &["tag", "text", &object(&scratch, b"no commit")]);
    let check = |arg: &str| scratch.check("repo", &["o.proto", "--against", arg]);
    for arg in [
        "git:refs/heads/-b",
        "git:refs/heads/--upload-pack=x",
        "git:a'b`c$d",
        "git:v*",
        "git:[-v]*",
        "git:-b",
        "git:--upload-pack=x",
    ] {
        check(arg).exits_with(0, &["no schema changes"]);
    }
    for arg in ["git:--all", "git:-"] {
        check(arg).exits_with(2, &["unknown revision"]);
    }
    for arg in [
        "git:text",
        "git:main\nv1",
        "git:main:",
        "git:main:/x",
        "git:main:../../x",
        "git:..",
        "git:main~9999",
        "git:main^{tree}:",
        "git:@{-9}",
        &format!("git:{}", "a".repeat(50_000)),
        &format!("git:{}", "[a".repeat(1_000)),
        &format!("git:main:{}x", "a/".repeat(3_000)),
    ] {
        let output = check(arg);
        assert!(
            output.exit.is_some_and(|exit| exit < 4) && output.text.len() < 60_000,
            "{arg:?}: {}",
            output.text
        );
    }
}

#[test]
fn links_cannot_leave_the_repository() {
    let scratch = Scratch::with_repository();
    scratch.write("secret/o.proto", SMALL);
    scratch.commit(&[("o.proto", SMALL), ("d/1.proto", SMALL)]);
    for (target, name) in [
        ("two", "one"),
        ("one", "two"),
        (".", "d/self"),
        ("..", "d/up"),
        ("../secret", "out"),
        ("/etc", "etc"),
    ] {
        symlink(target, scratch.path.join("repo").join(name)).expect("a link");
    }
    scratch.commit(&[]);
    let check = |arg: &str| scratch.check("repo", &["o.proto", "--against", arg]);
    check("git:main:d/self/self/self/1.proto").exits_with(0, &[]);
    check("git:main:d/up/d/up/o.proto").exits_with(0, &[]);
    check("tree:git:main:d").exits_with(0, &[]);
    for arg in [
        "git:main:one",
        "git:main:out/o.proto",
        "git:main:etc/passwd",
        "git:main:one/two",
    ] {
        check(arg).exits_with(2, &["does not exist in main"]);
    }
}

#[test]
fn imports_cannot_follow_links_out_of_the_repository() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("o.proto", SMALL), ("in/a.proto", SMALL)]);
    scratch.write("secret.txt", "password");
    scratch.write(
        "vendor/real.proto",
        &SMALL.replace("package a", "package v"),
    );
    for (target, name) in [
        ("../secret.txt", "repo/x.proto"),
        ("..", "repo/up"),
        ("real.proto", "vendor/v.proto"),
        ("../repo/in/a.proto", "vendor/back.proto"),
        ("../secret.txt", "vendor/x.proto"),
        ("../vendor", "repo/vendor"),
    ] {
        symlink(target, scratch.path.join(name)).expect("a link");
    }
    for import in ["x.proto", "up/secret.txt"] {
        scratch.write(
            "repo/o.proto",
            &SMALL.replace("package", &format!("import '{import}'; package")),
        );
        for args in [
            &[][..],
            &["o.proto"],
            &["o.proto", "-I", "."],
            &["o.proto", "-I", "../vendor"],
        ] {
            scratch
                .check("repo", args)
                .exits_with(0, &["no schema changes"])
                .lacks("password");
        }
    }
    // The symlink is not treated as a source even if there are no others.
    std::fs::create_dir(scratch.path.join("repo/only")).expect("a directory");
    symlink("../../secret.txt", scratch.path.join("repo/only/x.proto")).expect("a link");
    scratch
        .run_safely(&["inspect", "repo/only"])
        .rejects("repo/only")
        .lacks("password");
    // Symlinks within the `-I` directories and the repository are followed, even if the directory
    // itself is a symlink.
    let user = |import: &str, name: &str| {
        format!("syntax = 'proto3'; import '{import}'; message User {{ {name} m = 1; }}")
    };
    for (import, name) in [("v.proto", "v.M"), ("back.proto", "a.M")] {
        scratch.write("repo/user.proto", &user(import, name));
        for directory in ["vendor", "repo/vendor"] {
            let output = scratch.run_safely(&["inspect", "repo/user.proto", "-I", directory]);
            output.exits_with(0, &[&format!("message {name}")]);
        }
    }
}

#[test]
fn the_settings_of_git_are_not_read() {
    let scratch = Scratch::with_repository();
    scratch.git("repo", &["config", "http.extraHeader", "password"]);
    scratch.commit(&[("o.proto", SMALL)]);
    symlink(".git/config", scratch.path.join("repo/link.proto")).expect("a link");
    for import in [".git/config", "link.proto"] {
        scratch.write(
            "repo/o.proto",
            &SMALL.replace("package", &format!("import '{import}'; package")),
        );
        for args in [&["o.proto"][..], &["."], &["o.proto", "-I", "."]] {
            scratch
                .check("repo", args)
                .exits_with(0, &["no schema changes"])
                .lacks("[core]")
                .lacks("password");
        }
    }
}

#[test]
fn file_names_that_are_not_utf8() {
    use std::os::unix::ffi::OsStrExt;
    let scratch = Scratch::with_repository();
    scratch.commit(&[("o.proto", SMALL)]);
    let odd = scratch
        .path
        .join("repo")
        .join(std::ffi::OsStr::from_bytes(b"1\xff.proto"));
    std::fs::write(&odd, SMALL.replace("package a", "package b")).expect("a file");
    let error = "not UTF-8";
    scratch
        .check("repo", &["."])
        .exits_with(2, &[error, "rename it"]);
    // An unreadable file could import any changed file.
    scratch.commit(&[]);
    scratch.write("repo/o.proto", &format!("{SMALL} message Other {{}}"));
    scratch.check("repo", &["."]).exits_with(2, &[error]);
    std::fs::remove_file(odd).expect("a file");
    scratch.check("repo", &["."]).lacks(error);
}

#[test]
fn large_objects() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("o.proto", SMALL)]);
    for (mode, name, bytes) in [
        ("100644", "large.proto", " ".repeat(3_000)),
        ("120000", "link.proto", "./".repeat(2_000_000) + "o.proto"),
    ] {
        let id = object(&scratch, bytes.as_bytes());
        scratch.git(
            "repo",
            &[
                "update-index",
                "--add",
                "--cacheinfo",
                &format!("{mode},{id},{name}"),
            ],
        );
    }
    scratch.git("repo", &["commit", "-q", "-m", "more"]);
    let check = |arg: &str| {
        scratch.check(
            "repo",
            &["o.proto", "--max-input-size", "1K", "--against", arg],
        )
    };
    check("git:main:large.proto").exits_with(2, &["limit of 1K"]);
    check("git:main:link.proto").exits_with(2, &["`link.proto` does not exist in main"]);
    check("git:main:o.proto").exits_with(0, &[]);
}

#[test]
fn unusual_file_names() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[
        ("new\nline.proto", SMALL),
        ("-x.proto", SMALL),
        ("o.proto", SMALL),
        (":(top)y.proto", SMALL),
    ]);
    for name in ["new\nline.proto", "-x.proto", ":(top)y.proto"] {
        scratch
            .check("repo", &["--against", "git:main", "--", name])
            .exits_with(0, &["no schema changes"]);
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn trees_that_contain_each_other_billions_of_times() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("o.proto", SMALL)]);
    let leaf = format!(
        "100644 blob {}\t{}.txt\n",
        object(&scratch, b""),
        "a".repeat(200)
    );
    let mut tree = store(&scratch, &["mktree"], leaf.as_bytes());
    for _ in 0..8 {
        let entries: Vec<String> = (0..20)
            .map(|at| format!("040000 tree {tree}\t{at}\n"))
            .collect();
        tree = store(&scratch, &["mktree"], entries.concat().as_bytes());
    }
    let commit = scratch.git("repo", &["commit-tree", "-m", "large", &tree]);
    scratch
        .run_safely(&["check", "repo", "--against", &format!("git:{commit}")])
        .exits_with(2, &["more than"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn a_large_tree_that_an_old_commit_changes_on_a_million_paths() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("o.proto", SMALL)]);
    let empty = object(&scratch, b"");
    let commit = |schema: &str, last: &[u8], parents: &[&str]| {
        let mut entries: Vec<_> = (0..100_000)
            .map(|index| format!("100644 blob {empty}\tf{index}\n"))
            .collect();
        entries.push(format!("100644 blob {}\tz\n", object(&scratch, last)));
        let mut tree = store(&scratch, &["mktree"], entries.concat().as_bytes());
        for _ in 0..20 {
            let entries = format!("040000 tree {tree}\ta\n040000 tree {tree}\tb\n");
            tree = store(&scratch, &["mktree"], entries.as_bytes());
        }
        let schema = object(&scratch, schema.as_bytes());
        let entries = format!("100644 blob {schema}\to.proto\n040000 tree {tree}\tz\n");
        let root = store(&scratch, &["mktree"], entries.as_bytes());
        scratch.git(
            "repo",
            &[&["commit-tree", "-m", "large", &root], parents].concat(),
        )
    };

    // The second commit adds the message, so the search looks for a move in it.
    let order = |fields: &str| format!("syntax = 'proto3'; message Order {{ {fields} }}");
    let first = commit("syntax = 'proto3';", b"1", &[]);
    let second = commit(&order(""), b"2", &["-p", &first]);
    scratch.commit(&[("o.proto", &order(""))]);
    let last = scratch.git(
        "repo",
        &["commit-tree", "-m", "small", "-p", &second, "HEAD:"],
    );
    scratch.git("repo", &["reset", "-q", &last]);
    scratch.write("repo/o.proto", &order("int32 id = 1;"));
    scratch
        .run_safely(&["check", "repo", "--against", "git:HEAD"])
        .exits_with(3, &["limit"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn the_scanner_keeps_no_empty_statements() {
    let scratch = Scratch::with_repository();
    let semicolons = ";".repeat(20_000_000);
    scratch.commit(&[("api/o.proto", SMALL), ("vendor/big.proto", &semicolons)]);
    scratch.write(
        "repo/api/o.proto",
        &SMALL.replace("1; ", "1; int32 b = 2; "),
    );

    let script = "ulimit -d 1000000 && exec \"$0\" check api --strategy FULL_TRANSITIVE";
    let mut command = scratch.command("sh", "repo");
    command.args(["-c", script, env!("CARGO_BIN_EXE_protoward")]);
    let output = command.output().expect("it runs");
    assert!(output.status.success(), "{output:?}");
}
