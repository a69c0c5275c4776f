//! Refs: branches, merge bases, tags and ranges.

use std::fs;

use super::{Scratch, rec};

#[test]
fn branches_tags_and_commit_ids() {
    let s = Scratch::with_repository();
    s.commit(&[("proto/rec.proto", &rec("int32"))]);
    s.git("repo", &["tag", "-a", "-m", "one", "one"]);
    let id = s.git("repo", &["rev-parse", "HEAD"]);
    s.git("repo", &["checkout", "-q", "-b", "topic"]);
    s.commit(&[("proto/rec.proto", &rec("string"))]);
    for name in ["main", "HEAD~1", "one", &id, &id[..8], "refs/heads/main", "topic^"] {
        let output = s.check("repo", &["proto/rec.proto", "--against", &format!("git:{name}")]);
        let place = format!("{name}:proto/rec.proto:4:3");
        output.is(1, &["TYPE_CHANGED", "ci.Rec.a", &place]);
    }
    s.check("repo", &["proto/rec.proto", "--against", "git:topic"]).is(0, &[]);
    // The proposed schema can be in git, too.
    s.check("repo", &["git:topic:proto/rec.proto", "--against", "git:main"])
        .is(1, &["topic:proto/rec.proto:4:3"]);
    s.check("repo", &["git:main:proto/rec.proto", "--against", "git:main"]).is(0, &[]);
    let json = s.check("repo", &["proto/rec.proto", "--against", "git:main", "--format", "json"]);
    json.is(1, &["\"existing\": \"git:main:proto/rec.proto\"", "\"version\": null"]);
}

#[test]
fn merge_bases() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    let base = s.git("repo", &["rev-parse", "--short", "HEAD"]);
    s.git("repo", &["checkout", "-q", "-b", "topic"]);
    s.commit(&[("other.txt", "")]);
    s.git("repo", &["checkout", "-q", "main"]);
    s.commit(&[("rec.proto", &rec("string"))]);
    s.git("repo", &["checkout", "-q", "topic"]);
    s.check("repo", &["rec.proto", "--against", "git:main"]).is(1, &[]);
    s.check("repo", &["rec.proto", "--against", "git:main..."])
        .is(0, &[&format!("compared with {base}, where this branch left main")]);
    s.check("repo", &["rec.proto", "--against", "git:...main"]).is(0, &[]);
    s.write("repo/rec.proto", &rec("string"));
    s.check("repo", &["rec.proto", "--against", "git:main..."])
        .is(1, &[&format!("int32 on {base}"), &format!("{base}:rec.proto:4:3")]);
    s.git("repo", &["checkout", "-q", "rec.proto"]);
    s.git("repo", &["checkout", "-q", "--orphan", "alone"]);
    s.commit(&[]);
    s.check("repo", &["rec.proto", "--against", "git:main..."])
        .is(2, &["no common ancestor"])
        .lacks("shallow");
}

#[test]
fn tags_in_version_order() {
    let s = Scratch::with_repository();
    // Neither in alphabetical nor in version order.
    for (tag, field) in [
        ("v1.10.0", "int32"),
        ("v1.2.0", "string"),
        ("v1.10.0-rc1", "bytes"),
        ("w9", "bool"),
        ("v1.9.0", "bool"),
    ] {
        s.commit(&[("rec.proto", &rec(field))]);
        s.git("repo", &["tag", tag]);
    }
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.check("repo", &["rec.proto", "--against", "git:v*"]).is(0, &["compared with v1.10.0"]);
    let all =
        s.check("repo", &["rec.proto", "--against", "git:v*", "--strategy", "BACKWARD_TRANSITIVE", "-v"]);
    let read: Vec<&str> = all.text.lines().filter_map(|line| line.strip_prefix("existing: ")).collect();
    let expected = ["git:v1.2.0", "git:v1.9.0", "git:v1.10.0"];
    assert_eq!(read, expected.map(|tag| format!("{tag}:rec.proto")), "{}", all.text);
    all.is(1, &["compared with 3 versions"]);
    s.check("repo", &["rec.proto", "--against", "git:x*"]).is(2, &["no tag matches `x*`"]);
    // A version before the file was there is skipped.
    s.commit(&[("late.proto", &rec("int32"))]);
    s.git("repo", &["tag", "v2"]);
    s.check("repo", &["late.proto", "--against", "git:v*", "-v"])
        .is(0, &["git:v2:late.proto", "skipped: git:v1.9.0:late.proto"]);
    s.check("repo", &["git:v*:rec.proto", "--against", "git:v2"])
        .is(2, &["4 versions", "only one can be checked"]);
}

#[test]
fn all_releases_of_a_repository() {
    let s = Scratch::with_repository();
    for (tag, files) in
        [("v1", &[][..]), ("v2", &[("rec.proto", "int32")]), ("v3", &[("rec.proto", "string")])]
    {
        s.commit(
            &files.iter().map(|(file, field)| (*file, &*rec(field).leak())).collect::<Vec<(&str, &str)>>(),
        );
        s.git("repo", &["tag", tag]);
    }
    s.write("repo/sub/new.txt", "");
    for directory in ["repo", "repo/sub"] {
        s.run(directory, &["audit", "git:v*"], &[]).is(1, &["v2", "v3", "`ci.Rec.a` changed"]);
        s.run(directory, &["matrix", "git:v*"], &[]).is(0, &["satisfies no strategy"]);
    }
    for (tag, note) in [
        ("v4", "v4 does not contain `rec.proto`"),
        ("v5", "v4 and 1 newer tag do not contain `rec.proto`"),
        ("v6", "v4 and 2 newer tags do not contain `rec.proto`"),
    ] {
        let _ = fs::remove_file(s.0.join("repo/rec.proto"));
        s.commit(&[]);
        s.git("repo", &["tag", tag]);
        s.run("repo", &["audit", "git:v*:rec.proto"], &[]).is(1, &[note]);
    }
    s.run("repo", &["audit", "git:v*", "--exclude", "ci"], &[]).is(0, &[]);
    s.commit(&[("rec.proto", &rec("string").replace(" a ", " b "))]);
    s.run("repo", &["audit", "git:v3", "git:HEAD"], &[]).is(0, &[]);
    s.run("repo", &["audit", "git:v3", "git:HEAD", "--encoding", "json"], &[]).is(1, &["`ci.Rec.b`"]);
}

#[test]
fn tags_of_every_kind() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("string"))]);
    s.git("repo", &["tag", "v1"]);
    s.commit(&[("rec.proto", &rec("int64"))]);
    s.git("repo", &["tag", "-a", "-m", "two", "v2"]);
    s.commit(&[("rec.proto", &rec("bytes"))]);
    s.git("repo", &["tag", "-a", "-m", "inner", "inner"]);
    s.git("repo", &["tag", "-a", "-m", "a tag of a tag", "v3", "inner"]);
    s.write("repo/rec.proto", &rec("bool"));
    let all = s.check("repo", &["rec.proto", "--against", "git:v*", "--strategy", "BACKWARD_TRANSITIVE"]);
    all.is(1, &["v3:rec.proto:4:3", "also affects: v2 and v1"]);
    s.git("repo", &["tag", "v4", "HEAD:rec.proto"]);
    s.check("repo", &["rec.proto", "--against", "git:v*"]).is(2, &["unknown revision `refs/tags/v4`"]);
}

#[test]
fn a_range_contains_the_commits_that_changed_the_path() {
    let s = Scratch::with_repository();
    for field in ["int32", "string", "int64", "int32"] {
        s.commit(&[("rec.proto", &rec(field))]);
        s.commit(&[("other.txt", field)]);
        s.git("repo", &["tag", &format!("after-{field}"), "-f"]);
    }
    let commits = s.git("repo", &["rev-list", "--reverse", "HEAD", "--", "rec.proto"]);
    let commits: Vec<&str> = commits.lines().collect();
    let all =
        s.check("repo", &["rec.proto", "--against", "git:HEAD~7..", "--strategy", "FULL_TRANSITIVE", "-v"]);
    let read: Vec<&str> = all.text.lines().filter_map(|line| line.strip_prefix("existing: ")).collect();
    let expected: Vec<String> = commits.iter().map(|id| format!("git:{}:rec.proto", &id[..12])).collect();
    assert_eq!(read, expected, "{}", all.text);
    // If nothing changed, there is still the version at the start.
    s.check("repo", &["rec.proto", "--against", "git:HEAD~1..HEAD"]).is(0, &["nothing has changed"]);
    s.check("repo", &["rec.proto", "--against", "git:nope..HEAD"]).is(2, &["unknown revision `nope`"]);
}

#[test]
fn a_range_contains_the_commits_of_merged_branches() {
    let s = Scratch::with_repository();
    let change = |field: &str| {
        s.commit(&[("rec.proto", &rec(field))]);
        s.git("repo", &["rev-parse", "--short=12", "HEAD"])
    };
    let base = change("int32");
    s.git("repo", &["tag", "base"]);
    s.git("repo", &["checkout", "-q", "-b", "side"]);
    let there = change("string");
    let back = change("int32");
    s.git("repo", &["checkout", "-q", "main"]);
    s.commit(&[("other.txt", "")]);
    s.git("repo", &["merge", "-q", "--no-ff", "-m", "both", "side"]);
    let read = |range: &str| -> Vec<String> {
        let args = ["rec.proto", "--against", range, "--strategy", "FULL_TRANSITIVE", "-v"];
        let all = s.check("repo", &args);
        let read = all.text.lines().filter_map(|line| line.strip_prefix("existing: git:"));
        read.map(|line| line.trim_end_matches(":rec.proto").to_owned()).collect()
    };
    assert_eq!(
        read("git:base..main"),
        [base.clone(), there.clone(), back.clone()],
        "the merge changed nothing"
    );
    s.check("repo", &["rec.proto", "--against", "git:base..main", "--strategy", "FULL_TRANSITIVE"])
        .is(1, &["TYPE_CHANGED", &format!("{there}:rec.proto:4:3")]);

    // A merge that discards the changes of a branch counts as a change.
    s.git("repo", &["checkout", "-q", "-b", "dropped"]);
    let dropped = change("bool");
    s.git("repo", &["checkout", "-q", "main"]);
    s.git("repo", &["merge", "-q", "-s", "ours", "--no-ff", "-m", "not that", "dropped"]);
    let merge = s.git("repo", &["rev-parse", "--short=12", "HEAD"]);
    assert_eq!(read("git:base..main"), [base, there, back, dropped, merge.clone()]);
    s.check("repo", &["rec.proto", "--against", "git:base..main"]).is(0, &[&merge]);
}

#[test]
fn git_inputs_need_a_repository_and_a_path() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    let outside = std::env::temp_dir().join(format!("protoward-outside-{}.proto", std::process::id()));
    fs::write(&outside, rec("int32")).expect("a file");
    let path = outside.display().to_string();
    s.check("repo", &[&path, "--against", "git:HEAD"])
        .is(2, &["is not in a git repository", "--against OLD.proto"]);
    s.check("repo", &["-", "--against", "git:HEAD"]).is(2, &["names no file or directory", "git:HEAD:PATH"]);
    s.check("repo", &["git:HEAD", "--against", "git:HEAD:."]).is(2, &["git:HEAD:PATH"]);
    for arg in ["-", "git:HEAD:rec.proto"] {
        s.check("repo", &[arg, "--staged", "--against", "git:HEAD"]).is(2, &["--staged", arg]);
    }
    let alone = [("PATH", "/nowhere")];
    s.check_with("repo", &["rec.proto", "--against", "git:HEAD"], &alone)
        .is(2, &["cannot find the `git` command"]);
    fs::remove_file(outside).expect("removed");
}

/// In large repositories, the files that did not change are read from disk.
#[test]
fn large_repositories() {
    let s = Scratch::with_repository();
    let files: Vec<String> = (0..250).map(|at| format!("p{at}.proto")).collect();
    for (at, file) in files.iter().enumerate() {
        s.write(&format!("repo/{file}"), &rec("int32").replace("ci;", &format!("p{at};")));
    }
    s.write("repo/latin.proto", "message caf\u{e9} {}");
    s.commit(&[]);
    s.write("repo/p7.proto", &rec("string").replace("ci;", "p7;"));
    fs::remove_file(s.0.join("repo/p8.proto")).expect("a file");
    s.write("repo/new.proto", &rec("string").replace("Rec", "New"));
    let output = s.check("repo", &[]);
    output.is(1, &["p7.proto:4:3\n", "::: ", "message `p8.Rec` was removed", "1 breaking change ("]);
    output.is(1, &["not compared, because of errors in both versions: `latin.proto`"]);
    s.git("repo", &["update-index", "--skip-worktree", "p9.proto"]);
    fs::remove_file(s.0.join("repo/p9.proto")).expect("a file");
    s.check("repo", &[]).is(1, &["message `p9.Rec` was removed"]);
    // `git diff` hides changes to files with these flags.
    for (flag, package) in [("--skip-worktree", "p10"), ("--assume-unchanged", "p11")] {
        s.git("repo", &["update-index", flag, &format!("{package}.proto")]);
        s.write(&format!("repo/{package}.proto"), &rec("string").replace("ci;", &format!("{package};")));
        s.check("repo", &[]).is(1, &[&format!("{package}.proto:4:3")]);
    }
}

#[test]
fn a_release_is_not_compared_with_its_own_shorter_tag() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git("repo", &["tag", "v1.0.0"]);
    s.commit(&[("rec.proto", &rec("string"))]);
    s.git("repo", &["tag", "v2"]);
    s.check_with("repo", &[], &[("CI_COMMIT_TAG", "v2.0.0")]).is(1, &["v1.0.0, the previous release"]);
    s.git("repo", &["checkout", "-q", "v1.0.0"]);
    s.check("repo", &["--against", "git:v*"]).is(1, &["does not contain `v2`"]);
}

#[test]
fn a_remote_does_not_count_before_the_first_push() {
    let s = Scratch::with_repository();
    s.git("repo", &["remote", "add", "origin", "../elsewhere"]);
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.write("repo/rec.proto", &rec("string"));
    s.check("repo", &[]).is(1, &["the last commit"]);
    s.check_with("repo", &[], &[("CI", "true")]).is(2, &["cannot find the default branch"]);
}

#[test]
fn a_push_is_not_silently_compared_with_itself() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.commit(&[("rec.proto", &rec("string"))]);
    let before = s.git("repo", &["rev-parse", "HEAD~1"]);
    let env = [("CI", "false"), ("GITLAB_CI", "true"), ("CI_COMMIT_BEFORE_SHA", &before)];
    s.check_with("repo", &[], &env).is(1, &["before this push"]);
    s.check_with("repo", &["--against", "git:main"], &env).is(0, &["compared with itself"]);
}

#[test]
fn a_merge_queue_names_its_target() {
    let s = Scratch::with_repository();
    s.commit(&[]);
    for (branch, field) in [("release", "int32"), ("queue", "string")] {
        s.git("repo", &["switch", "-qc", branch]);
        s.commit(&[("rec.proto", &rec(field))]);
    }
    s.write("event.json", r#"{"merge_group": {"base_ref": "refs/heads/release"}}"#);
    s.check_with("repo", &[], &[("GITHUB_EVENT_PATH", "../event.json")]).is(1, &["left release"]);
}

#[test]
fn a_squashed_history_is_compared_with_the_commit_before_the_push() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    let before = s.git("repo", &["rev-parse", "HEAD"]);
    s.write("repo/rec.proto", &rec("string"));
    s.git("repo", &["commit", "-qam", "all", "--amend"]);
    s.check_with("repo", &[], &[("CI", "true"), ("CI_COMMIT_BEFORE_SHA", &before)])
        .is(1, &["before this push"]);
}
