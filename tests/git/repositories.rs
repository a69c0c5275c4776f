//! Bare repositories, worktrees and `GIT_DIR`. None of them is modified.

use std::fs;

use super::{Scratch, rec};

#[test]
fn git_dir_is_used_only_for_files_in_its_working_tree() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git(".", &["init", "-q", "-b", "main", "other"]);
    s.write("other/rec.proto", &rec("string"));
    let git_dir = s.0.join("other/.git").display().to_string();
    let index = s.0.join("other/.git/index").display().to_string();
    let env = [("GIT_DIR", git_dir.as_str()), ("GIT_INDEX_FILE", index.as_str())];
    s.check_with("other", &["../repo/rec.proto", "--against", "git:HEAD", "-v"], &env)
        .is(0, &["git:HEAD:rec.proto"]);
    s.check_with("other", &["../repo/rec.proto", "--against", "git:", "--staged", "-v"], &env)
        .is(0, &["git::rec.proto"]);
    // A repository whose working tree is in another directory.
    s.git("repo", &["clone", "-q", "--bare", ".", "../store"]);
    s.write("plain/rec.proto", &rec("string"));
    let (git_dir, tree) = (s.0.join("store").display().to_string(), s.0.join("plain").display().to_string());
    let env = [("GIT_DIR", git_dir.as_str()), ("GIT_WORK_TREE", tree.as_str())];
    s.check_with("plain", &["rec.proto", "--against", "git:main"], &env).is(1, &["main:rec.proto:4:3"]);
    s.check_with(".", &["plain/rec.proto", "--against", "git:main"], &env).is(1, &["main:rec.proto:4:3"]);
}

#[test]
fn bare_repositories() {
    let s = Scratch::with_repository();
    s.commit(&[("sub/rec.proto", &rec("int32"))]);
    s.commit(&[("sub/rec.proto", &rec("string"))]);
    s.git(".", &["clone", "-q", "--bare", "repo", "bare.git"]);
    s.check("bare.git", &["git:main:sub/rec.proto", "--against", "git:main~1"])
        .is(1, &["main~1:sub/rec.proto:4:3"]);
    s.check_with("bare.git", &["git:main:sub/rec.proto", "--against", "git:main~1"], &[("GIT_DIR", ".")])
        .is(1, &[]);
    s.check("bare.git", &["git:main:./rec.proto", "--against", "git:main"]).is(2, &["not in a working tree"]);
}

#[test]
fn worktrees() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git("repo", &["worktree", "add", "-q", "../tree", "-b", "topic"]);
    s.write("tree/rec.proto", &rec("string"));
    s.git("tree", &["add", "."]);
    s.check("tree", &["rec.proto", "--against", "git:main"]).is(1, &["main:rec.proto:4:3"]);
    s.check("tree", &["rec.proto", "--against", "git:", "-v"]).is(0, &["git::rec.proto"]);
    s.check("repo", &["rec.proto", "--against", "git:", "-v"]).is(0, &["git::rec.proto"]);
    s.check(".", &["tree/rec.proto", "--against", "git:topic"]).is(1, &[]);
}

#[test]
fn repositories_are_not_modified() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.write("repo/rec.proto", &rec("int32"));
    let listing = || {
        let mut out = Vec::new();
        let mut open = vec![s.0.join("repo")];
        while let Some(directory) = open.pop() {
            for entry in fs::read_dir(directory).expect("a directory") {
                let path = entry.expect("an entry").path();
                let metadata = path.metadata().expect("there");
                if metadata.is_dir() {
                    open.push(path);
                } else {
                    out.push((path, metadata.modified().expect("a time"), metadata.len()));
                }
            }
        }
        out.sort();
        out
    };
    let before = listing();
    for arg in ["git:", "git:HEAD", "git:HEAD...", "git:HEAD..HEAD"] {
        s.check("repo", &["rec.proto", "--against", arg, "--staged"]).is(0, &[]);
    }
    assert_eq!(before, listing());
}
