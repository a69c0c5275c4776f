//! Checks of tags, and against them.

use super::{Scratch, rec, releases};

#[test]
fn a_release_is_not_compared_with_broken_tags_or_pre_releases() {
    let s = Scratch::with_repository();
    for (tag, field) in [("v1", "int32"), ("v2", "="), ("v3", "int32"), ("v4-rc1", "string"), ("v4", "int32")]
    {
        s.commit(&[("rec.proto", &rec(field))]);
        s.git("repo", &["tag", tag]);
    }
    let args = ["--against", "git:v*", "--strategy", "FULL_TRANSITIVE"];
    s.check_with("repo", &args, &[("CI_COMMIT_TAG", "v4")])
        .is(0, &["not compared with `git:v2:", "2 versions"]);
    s.check("repo", &["--against", "git:v2"]).is(2, &["compare with an earlier one"]);
}

#[test]
fn floating_tags_are_skipped_and_newer_releases_are_mentioned() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git("repo", &["tag", "v1.0"]);
    s.commit(&[("s.proto", "message M {} service S { rpc Get(M) returns (M); }")]);
    s.git("repo", &["tag", "v1.1"]);
    s.git("repo", &["tag", "v1"]);
    s.run("repo", &["audit", "git:v*"], &[]).is(0, &[]);
    s.git("repo", &["switch", "-qc", "feature", "v1.0"]);
    s.commit(&[]);
    s.check("repo", &["--against", "git:v*"]).is(1, &["this branch does not contain `v1.1`"]);
    s.run("repo", &["audit", "git:v*"], &[]).is(0, &[]).lacks("this branch");
}

#[test]
fn a_released_break_in_an_import_cannot_be_undone() {
    let s = Scratch::with_repository();
    let user = "import 'lib/rec.proto'; message User { optional ci.Rec rec = 1; }";
    for field in ["int32", "string"] {
        s.commit(&[("lib/rec.proto", &rec(field)), ("user.proto", user)]);
    }
    let args = ["user.proto", "--strategy=FULL_TRANSITIVE", "--against", "git:HEAD~", "git:HEAD"];
    s.check("repo", &args).is(1, &["HEAD already contains this change"]);
}

#[test]
fn tag_builds_see_through_floating_tags() {
    let s = Scratch::with_repository();
    for (field, tag) in [("int32", "v1.0.0"), ("string", "v1.1.0")] {
        s.commit(&[("rec.proto", &rec(field))]);
        s.git("repo", &["tag", tag]);
    }
    s.git("repo", &["tag", "v1"]);
    s.git("repo", &["tag", "v1.1"]);
    s.check_with("repo", &[], &[("CI_COMMIT_TAG", "v1")]).is(1, &["v1.0.0"]);
    s.check_with("repo", &["--against=git:v1.1.0..v*"], &[("CI_COMMIT_TAG", "v1.1.0")])
        .is(0, &["the history starts"]);
    s.check("repo", &["git:v1.0.0", "--against=git:v*"]).is(0, &["nothing to compare"]);
    s.check("repo", &["git:refs/tags/v1.1.0", "--against=git:v*"]).is(1, &["v1.0.0"]);
    s.commit(&[]);
    s.check_with("repo", &[], &[("TAG_NAME", "v1.1.0"), ("BRANCH_NAME", "v1.1.0")]).is(1, &["v1.0.0"]);
    s.check("repo", &["git:v1.1.0", "--against", "git:v1.0.0"]).is(1, &["TYPE_CHANGED"]);
    s.git("repo", &["switch", "-qc", "backport", "v1.0.0"]);
    s.commit(&[("README", "")]);
    let args = ["--against", "git:v*", "--strategy=FULL_TRANSITIVE"];
    s.check_with("repo", &args, &[("CI_COMMIT_TAG", "v1.0.1")]).is(0, &[]);
    s.git("repo", &["tag", "v1.0.1"]);
    s.check("repo", &["git:v1.0.1", "--against=git:v*"]).is(0, &["v1.0.0"]).lacks("does not contain");
    s.git("repo", &["checkout", "-q", "--orphan", "snapshot"]);
    s.commit(&[]);
    s.check_with("repo", &[], &[("CI_COMMIT_TAG", "v1.2.0")]).is(1, &["v1.1.0"]);
}

#[test]
fn patterns_skip_pre_releases_and_can_start_at_a_tag() {
    let s = Scratch::with_repository();
    for (field, tag) in [("bool", "v1.9"), ("int32", "v1.10"), ("string", "v1.11-rc1")] {
        s.commit(&[("rec.proto", &rec(field))]);
        s.git("repo", &["tag", tag]);
    }
    s.write("repo/rec.proto", &rec("int32"));
    let check = |against| s.check("repo", &["--strategy=FULL_TRANSITIVE", "--against", against]);
    check("git:v*").is(1, &["from bool", "name `git:v1.11-rc1`"]);
    check("git:v1.10..v*").is(0, &["compared with v1.10"]);
    check("git:v*-rc*").is(1, &["from string"]);
    check("git:v1.11-rc1..v*").is(1, &["from string"]);
    check("git:HEAD..v*").is(2, &["no version number"]);
    check("git:v1.8..v*").is(2, &["`v1.8`"]);
    check("git:1.10").is(2, &["did you mean `v1.10`?"]);
    s.commit(&[]);
    s.git("repo", &["tag", "v1.11+g1a"]);
    check("git:v1.10..v*").is(0, &["2 versions"]);
    s.commit(&[("README", "")]);
    let args = ["--strategy=FULL_TRANSITIVE", "--against", "git:v1.10..v*"];
    s.check_with("repo", &args, &[("CI_COMMIT_TAG", "v1.12-rc1")]).is(0, &["2 versions"]);
}

#[test]
fn an_audit_finds_the_release_that_removed_everything() {
    let s = Scratch::with_repository();
    s.commit(&[("README", ""), ("s.proto", "message M {} service S { rpc Get(M) returns (M); }")]);
    s.git("repo", &["tag", "v1"]);
    s.git("repo", &["rm", "s.proto"]);
    s.commit(&[]);
    s.git("repo", &["tag", "v2"]);
    s.run("repo", &["audit", "git:v*"], &[]).is(1, &["SERVICE_REMOVED"]);
}

#[test]
fn a_named_tag_is_checked_like_its_build() {
    let s = releases(&[("v1.0", "int32"), ("v1.1-rc1", "bytes"), ("v1.1", "string"), ("v1.2", "string")]);
    s.check("repo", &["git:v1.1"]).is(1, &["v1.0, the previous release"]);
    s.check("repo", &["git:v1.2"]).is(0, &["v1.1, the previous release"]);
    s.check("repo", &["git:v1.1-rc1", "--against", "git:v*"]).is(1, &["from int32 to bytes"]);
    s.check("repo", &["--against", "git:v*"]).is(0, &["`protoward check git:v1.2`"]);
    s.check("repo", &["git:HEAD~1"]).is(2, &["--against git:HEAD~1~1"]);
    s.run("repo", &["audit", "git:v*"], &[("CI_COMMIT_TAG", "v1.2")]).is(1, &["3 versions"]);
}

#[test]
fn a_history_can_start_at_the_next_major_version() {
    let s = releases(&[("v1.0", "int32"), ("v2.0-rc1", "string")]);
    let args = ["--against", "git:v2.0..v*"];
    s.check("repo", &args).is(0, &["the history starts at `v2.0`"]);
    s.check_with("repo", &args, &[("CI_COMMIT_TAG", "v2.0-rc1")]).is(0, &["the history starts at `v2.0`"]);
    s.check("repo", &["--against", "git:v20..v*"]).is(2, &["unknown revision"]);
    s.check_with("repo", &args, &[("CI_COMMIT_TAG", "v1.1")]).is(2, &["an older series"]);
}

#[test]
fn hints_for_patterns_and_names() {
    let s = releases(&[("api/v20250211", "int32"), ("api/v1.0", "int32")]);
    s.check("repo", &["--against", "git:v*"]).is(2, &["did you mean `git:api/v*`?"]);
    s.check("repo", &["--against", "api/v*"]).is(2, &["did you mean `git:api/v*`?"]);
    s.check("repo", &["--against", "git:api/v*"]).is(0, &["looks like a date"]);
    s.check("repo", &["--against", "git:mian", "--format=short"]).is(2, &["did you mean `main`?"]);
}

#[test]
fn subjects_apply_to_a_named_tag() {
    let s = releases(&[("v1.0", "int32"), ("v1.1", "string"), ("v1.2", "string")]);
    let all = "{ name = 'all', proposed = 'rec.proto', against = 'git:v*', strategy = 'FULL_TRANSITIVE' }";
    s.write("repo/protoward.toml", &format!("subject = [{{ name = 'last' }}, {all}]"));
    s.check("repo", &["git:v1.2"]).is(1, &["last: compatible", "all: 1 breaking change"]);
    s.check("repo", &["last", "git:v1.1"]).is(1, &["last: 1 breaking change"]).lacks("all:");
}

#[test]
fn named_revisions_are_never_compared_with_the_wrong_release() {
    let s = releases(&[("v1.0", "int32"), ("v1.1", "string"), ("v1.2", "string")]);
    s.check("repo", &["git:v1.2", "git:v1.1"]).is(2, &["different revisions"]);
    s.check_with("repo", &["git:HEAD~1"], &[("CI_COMMIT_TAG", "v1.2")]).is(2, &["already contains"]);
    s.check("repo", &["--against", "git:v2.1..v*"]).is(2, &["unknown revision"]);
    s.check("repo", &["--against", "git:v2..v*", "--format=short"]).is(0, &["nothing to compare"]);
    s.check("repo", &["git:v1.2", "--strategy=FULL_TRANSITIVE"]).is(0, &["`_TRANSITIVE` has no effect"]);
    s.check("repo", &["--against", "git:v1.0..HEAD"]).is(0, &["use `git:v1.0` for the first"]);
    s.write("repo/protoward.toml", "subject = [{ name = 'a', proposed = 'rec.proto' }]");
    s.write("repo/rec.proto", &rec("bool"));
    s.check("repo", &["rec.proto", "git:v1.2", "--against", "git:v1.1"]).is(1, &["to bool"]);
}

#[test]
fn a_range_of_releases_needs_all_tags() {
    let s = releases(&[("v1.0", "int32")]);
    s.git("repo", &["remote", "add", "origin", "../elsewhere"]);
    s.check("repo", &["--against", "git:v1.4..v*"]).is(2, &["refs/tags/*"]);
}

#[test]
fn a_transitive_strategy_finds_denied_notes_in_all_releases() {
    let with = |response: &str| {
        format!(
            "message A {{ optional int32 a = 1; }} message B {{}} service S {{ rpc Get(A) returns ({response}); }}"
        )
    };
    let s = Scratch::with_repository();
    for (tag, response) in [("v1", "A"), ("v2", "B")] {
        s.commit(&[("s.proto", &with(response))]);
        s.git("repo", &["tag", tag]);
    }
    let all = ["--against", "git:v*", "--strategy", "FULL_TRANSITIVE"];
    let denied = [&all[..], &["--deny", "TYPE_REPLACED"]].concat();
    s.check("repo", &all).is(0, &[]).lacks("TYPE_REPLACED");
    s.check("repo", &denied)
        .is(1, &["error[TYPE_REPLACED]: compared with v1, `S.Get` changed", "1 denied note"]);
    s.check("repo", &["--against", "git:v*", "--deny", "TYPE_REPLACED"]).is(0, &[]);
    s.write("repo/protoward.toml", "allow = [{ rule = 'TYPE_REPLACED', element = 'S.Get', reason = 'x' }]");
    s.check("repo", &denied).is(0, &["accepted: x"]);
}

#[test]
fn a_break_in_two_subjects_names_the_releases_that_it_affects() {
    let s = releases(&[("v1", "int32"), ("v2", "int32")]);
    let subjects =
        "subject = [{ name = 'branch' }, { name = 'all', against = 'git:v*', strategy = 'FULL_TRANSITIVE' }]";
    s.write("repo/protoward.toml", subjects);
    s.write("repo/rec.proto", &rec("string"));
    s.check("repo", &[]).is(1, &["also affects: v1", "add a new field", "`-v` prints the entry"]);
}

#[test]
fn a_declaration_that_returns_in_another_form_is_not_released_yet() {
    let with = |value: &str, method: &str| {
        format!("enum E {{ A = 0; {value} }} message M {{ optional E e = 1; }} service S {{ {method} }}")
    };
    let s = Scratch::with_repository();
    for (tag, text) in [("v1", with("B = 1;", "rpc Get(M) returns (stream M);")), ("v2", with("", ""))] {
        s.commit(&[("s.proto", &text)]);
        s.git("repo", &["tag", tag]);
    }
    s.write("repo/s.proto", &with("", "rpc Get(M) returns (M);"));
    let all = ["--against", "git:v*", "--strategy", "FULL_TRANSITIVE"];
    s.check("repo", &all).is(1, &["use a new name: `Get` belonged to a method"]);
    s.write("repo/s.proto", &with("B = 2;", ""));
    s.check("repo", &all).is(1, &["ENUM_VALUE_NOT_READABLE"]).lacks("already contains");
}

#[test]
fn a_subject_after_against_gets_advice() {
    let s = releases(&[("v1", "int32")]);
    s.write("repo/protoward.toml", "subject = [{ name = 'all' }]");
    s.check("repo", &["--against", "git:v1", "all"]).is(2, &["put it before `--against`"]);
}

#[test]
fn the_first_release_can_follow_its_advice() {
    let s = releases(&[("v1.0.0", "int32")]);
    let build = [("CI", "true"), ("GITLAB_CI", "true"), ("CI_COMMIT_TAG", "v1.0.0")];
    s.check_with("repo", &["--against", "git:v*"], &build).is(2, &["`git:v1.0.0..v*`"]);
    s.check_with("repo", &["--against", "git:v1.0.0..v*"], &build).is(0, &["there was nothing to compare"]);
}

#[test]
fn undoing_an_unreleased_break_can_be_accepted() {
    let s = releases(&[("v1", "int32")]);
    let subjects = "subject = [{ name = 'branch' }, { name = 'all', against = 'git:v*' }]";
    s.commit(&[("rec.proto", &rec("string")), ("protoward.toml", subjects)]);
    s.write("repo/rec.proto", &rec("int32"));
    s.check("repo", &[]).is(1, &["`all` is compatible, so this may only affect unreleased versions"]);
}

#[test]
fn a_suggested_number_was_not_used_before_the_message_was_renamed() {
    let s = Scratch::with_repository();
    for (tag, more) in [("v1", "optional bool b = 2;"), ("v2", "")] {
        s.commit(&[("m.proto", &format!("message Old {{ optional int32 a = 1; {more} }}"))]);
        s.git("repo", &["tag", tag]);
    }
    s.write("repo/m.proto", "message New { optional string a = 1; }");
    s.check("repo", &["m.proto", "--against", "git:v*", "--root", "New", "--contract", "wire"])
        .is(1, &["a_text = 3;"]);
}

#[test]
fn a_package_that_existed_beside_another_is_not_its_new_name() {
    let with =
        |version: &str, kind: &str| format!("package {version}; message B {{ optional {kind} a = 1; }}");
    let s = Scratch::with_repository();
    for (version, kind) in [("v1", "int32"), ("v2", "string")] {
        s.commit(&[(&format!("{version}.proto"), &with(version, kind))]);
        s.git("repo", &["tag", version]);
    }
    s.git("repo", &["rm", "-q", "v1.proto"]);
    s.check("repo", &["--against", "git:v*", "--strategy", "FULL_TRANSITIVE"]).is(0, &["`v1.B` was removed"]);
    s.commit(&[]);
    s.git("repo", &["tag", "v3"]);
    s.run("repo", &["audit", "git:v*", "--strategy", "FULL_TRANSITIVE"], &[]).is(0, &[]);
}

#[test]
fn a_number_that_a_release_reused_is_one_denied_note() {
    let s = Scratch::with_repository();
    for (tag, field) in [("v1", "optional bool y = 2;"), ("v2", ""), ("v3", "optional bool z = 2;")] {
        s.commit(&[("m.proto", &format!("message M {{ {field} }}"))]);
        s.git("repo", &["tag", tag]);
    }
    let all = ["--against", "git:v*", "--strategy", "FULL_TRANSITIVE", "--deny", "notes"];
    s.check("repo", &all).is(1, &["error[FIELD_NUMBER_REUSED]", "accept it instead", "1 denied note"]);
}

#[test]
fn a_reserved_field_can_return_only_if_a_release_shows_it() {
    let s = Scratch::with_repository();
    for (tag, field) in [("v1", "optional bool b = 2;"), ("v2", "reserved 2; reserved 'b';")] {
        s.commit(&[("m.proto", &format!("message M {{ {field} }}"))]);
        s.git("repo", &["tag", tag]);
    }
    s.write("repo/m.proto", "message M { optional bool b = 2; }");
    s.check("repo", &["--deny", "notes"]).is(1, &["which was reserved", "unless this restores"]);
    s.check("repo", &["--deny", "notes", "--against", "git:v*"]).is(0, &[]);
}

#[test]
fn an_audit_suggests_a_number_that_no_version_used() {
    let s = Scratch::with_repository();
    let versions = ["int32 a = 1; optional bool b = 2", "int32 a = 1", "string a = 1"];
    for (tag, fields) in ["v1", "v2", "v3"].into_iter().zip(versions) {
        s.commit(&[("m.proto", &format!("message M {{ optional {fields}; }}"))]);
        s.git("repo", &["tag", tag]);
    }
    s.run("repo", &["audit", "git:v*"], &[]).is(1, &["a_text = 3;"]);
}
