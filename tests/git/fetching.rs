//! Clones without a needed ref or commit: the error contains the command that fetches it.

use super::{Scratch, rec};

#[test]
fn shallow_clones() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    let id = s.git("repo", &["rev-parse", "HEAD"]);
    s.commit(&[("rec.proto", &rec("int64"))]);
    s.git("repo", &["checkout", "-q", "-b", "topic", "HEAD~1"]);
    s.commit(&[("other.txt", "")]);
    let url = format!("file://{}", s.0.join("repo").display());
    s.git(".", &["clone", "-q", "--depth", "1", "--no-single-branch", &url, "shallow"]);
    let against = |arg: &str| s.check("shallow", &["rec.proto", "--against", arg]);
    against("git:origin/main").is(1, &[]);
    against("git:origin/main...").is(2, &["no common ancestor", "`git fetch --unshallow --tags origin`"]);
    against("git:HEAD~1").is(2, &["unknown revision `HEAD~1`", "git fetch --unshallow"]);
    against(&format!("git:{}", &id[..9])).is(2, &["git fetch --unshallow"]);
    against("git:origin/main..HEAD").is(2, &["no common ancestor", "`git fetch --unshallow --tags origin`"]);
    s.git("shallow", &["fetch", "-q", "--unshallow"]);
    against("git:origin/main...").is(0, &[]);
}

#[test]
fn what_a_partial_clone_lacks_is_not_mistaken_for_new() {
    let s = Scratch::with_repository();
    s.commit(&[("sub/rec.proto", &rec("int32"))]);
    s.commit(&[("sub/rec.proto", &rec("string"))]);
    s.git("repo", &["mv", "sub/rec.proto", "sub/moved.proto"]);
    s.commit(&[("sub/moved.proto", &rec("int32"))]);
    s.git("repo", &["config", "uploadpack.allowFilter", "true"]);
    let url = format!("file://{}", s.0.join("repo").display());
    for filter in ["blob:none", "tree:0"] {
        s.git(".", &["clone", "-q", "--filter", filter, &url, filter]);
        let check = |arg: &str| s.check(filter, &["sub/moved.proto", "--against", arg]);
        check("git:HEAD").is(0, &["compatible"]);
        for arg in ["git:HEAD~1", "git:HEAD~1:sub/rec.proto"] {
            check(arg).is(2, &["git:HEAD~1", "partial clone", "git fetch"]).lacks("is new");
        }
    }
    // Without trees, git cannot tell which commits changed a path.
    s.check("tree:0", &["sub/moved.proto", "--against", "git:HEAD~2..HEAD"]).is(2, &["partial clone"]);
    s.check_after_fetch("tree:0", "sub/moved.proto", "git:HEAD~1:sub/rec.proto")
        .is(1, &["HEAD~1:sub/rec.proto:4:3"]);
}

#[test]
fn the_help_for_a_missing_revision() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git(".", &["clone", "-q", "repo", "down"]);
    s.git("down", &["checkout", "-q", "-b", "topic"]);
    s.git("down", &["branch", "-q", "-D", "main"]);
    let against = |arg: &str| s.check("down", &["rec.proto", "--against", arg]);
    against("git:origin/main").is(0, &[]);
    for arg in ["git:main", "git:main...", "git:main~1", "git:topic..main:rec.proto"] {
        against(arg).is(2, &["unknown revision `main", "did you mean `origin/main`?"]);
    }
    against("git:v1").is(2, &["`git fetch origin v1:v1`", "`git fetch origin tag v1`"]);
    for arg in ["git:origin/release", "git:refs/remotes/origin/release"] {
        against(arg).is(2, &["`git fetch origin release:refs/remotes/origin/release`"]);
    }
    for revision in ["HEAD~7", "HEAD^2", "main^{blob}", "--all", "-h"] {
        against(&format!("git:{revision}")).is(2, &["unknown revision"]);
    }
    for arg in ["git:-h", "git:--output=x", "git:-*", "git:--all..HEAD", "git:--help...", "git:HEAD..--all"] {
        against(arg).is(2, &[]).lacks("git fetch origin --");
        assert!(!s.0.join("down/x").exists());
    }
}

#[test]
fn the_suggested_command_fetches_the_revision() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git("repo", &["tag", "v1.0"]);
    let base = s.git("repo", &["rev-parse", "--short", "HEAD"]);
    s.git("repo", &["checkout", "-q", "-b", "topic"]);
    s.commit(&[("other.txt", "")]);
    s.git("repo", &["checkout", "-q", "-b", "it", "main"]);
    s.commit(&[("rec.proto", &rec("string"))]);
    let id = s.git("repo", &["rev-parse", "it"]);
    let url = format!("file://{}", s.0.join("repo").display());
    let mut count = 0;
    for depth in [None, Some("--depth=1")] {
        for (arg, exit, label) in [
            ("git:origin/main", 0, "git:origin/main:rec.proto"),
            ("git:origin/main...", 0, &format!("git:{base}:rec.proto")),
            ("git:it", 1, "git:it:rec.proto"),
            ("git:HEAD..it", 1, "1 commit"),
            ("git:v*", 0, "git:v1.0:rec.proto"),
            (&format!("git:{id}"), 1, &format!("git:{id}:rec.proto")),
        ] {
            count += 1;
            let clone = format!("clone{count}");
            let args = ["clone", "-q", "--single-branch", "--no-tags", "-b", "topic", &url, &clone];
            s.git(".", &[&args[..], depth.as_slice()].concat());
            let label = if label == "1 commit" { format!("git:{}", &id[..12]) } else { label.to_owned() };
            s.check_after_fetch(&clone, "rec.proto", arg).is(exit, &[&label]).lacks("is new");
        }
    }
}

#[test]
fn a_shallow_clone_can_lack_the_merge_base() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    let base = s.git("repo", &["rev-parse", "--short", "HEAD"]);
    s.git("repo", &["checkout", "-q", "-b", "topic"]);
    s.commit(&[("other.txt", "")]);
    s.git("repo", &["checkout", "-q", "main"]);
    s.commit(&[("rec.proto", &rec("string"))]);
    let url = format!("file://{}", s.0.join("repo").display());
    s.git(".", &["clone", "-q", "--depth=1", "-b", "topic", "-o", "up", &url, "down"]);
    s.check_after_fetch("down", "rec.proto", "git:up/main").is(1, &["TYPE_CHANGED"]);
    s.check_after_fetch("down", "rec.proto", "git:up/main...").is(0, &[&format!("git:{base}:rec.proto")]);
}

#[test]
fn without_a_remote_there_is_nothing_to_fetch() {
    let s = Scratch::with_repository();
    s.write("repo/rec.proto", &rec("int32"));
    let against = |arg: &str| s.check("repo", &["rec.proto", "--against", arg]);
    against("git:main").is(2, &["unknown revision `main`"]);
    s.commit(&[("rec.proto", &rec("int32"))]);
    against("git:nope").is(2, &["unknown revision `nope`"]).lacks("fetch");
    against("git:x*").is(2, &["no tag matches `x*`"]).lacks("fetch");
    s.git("repo", &["tag", "of-blob", "HEAD:rec.proto"]);
    against("git:of-blob..").is(2, &["unknown revision `of-blob`"]);
    against("git:w*..main").is(2, &["`w*` has no version number"]);
}

#[test]
fn fetching_the_default_branch_also_fetches_releases_on_other_branches() {
    let s = Scratch::with_repository();
    let settings = "subject = [{ name = 'branch' }, { name = 'releases', against = 'git:v*' }]";
    s.commit(&[("rec.proto", &rec("int32")), ("protoward.toml", settings)]);
    s.git("repo", &["tag", "v1.0"]);
    s.git("repo", &["checkout", "-qb", "release"]);
    s.commit(&[("rec.proto", &rec("string"))]);
    s.git("repo", &["tag", "v1.1"]);
    s.git("repo", &["checkout", "-qb", "topic", "main"]);
    s.commit(&[]);
    let url = format!("file://{}", s.0.join("repo").display());
    s.git(".", &["clone", "-q", "--depth", "1", "-b", "topic", &url, "shallow"]);
    let check = || s.check_with("shallow", &[], &[("CI", "true"), ("GITHUB_BASE_REF", "main")]);
    let failed = check();
    let command = failed.text.split('`').find_map(|part| part.strip_prefix("git fetch")).expect("a command");
    s.git("shallow", &["fetch"].into_iter().chain(command.split_whitespace()).collect::<Vec<_>>());
    check().is(1, &["TYPE_CHANGED", "does not contain `v1.1`"]);
}
