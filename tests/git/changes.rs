//! How changes in a repository are described.

use super::{Scratch, rec, releases};

#[test]
fn a_renamed_message_is_recognized_by_its_fields() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.write("repo/rec.proto", &rec("int32").replace("Rec", "Record"));
    s.check("repo", &[])
        .is(0, &["`ci.Rec` was removed, but `ci.Record` has the same fields", "rec.proto:3:"]);
}

#[test]
fn a_type_that_was_missing_before_is_no_error() {
    let s = Scratch::with_repository();
    let user = "import 'elsewhere.proto'; message User { optional ci.Rec rec = 1; }";
    s.commit(&[("rec.proto", &rec("int32")), ("user.proto", user)]);
    s.check("repo", &[]).is(0, &["nothing has changed"]);
    s.write("repo/new.proto", &user.replace("User", "New"));
    s.check("repo", &[]).is(2, &["cannot find `ci.Rec`", "new.proto:1:"]);
}

const USER: &str = "import 'lib/rec.proto'; message User { optional ci.Rec rec = 1; } service S { rpc Get(User) returns (ci.Rec); }";

#[test]
fn a_file_that_left_the_repository_is_compared_with_its_old_version() {
    let s = Scratch::with_repository();
    s.commit(&[("lib/rec.proto", &rec("int32")), ("user.proto", USER), (".gitignore", "deps")]);
    s.git("repo", &["rm", "-qr", "lib"]);
    s.check("repo", &[]).is(2, &["cannot find `ci.Rec`"]).lacks("PACKAGE_RENAMED");
    for directory in ["../other", "deps"] {
        s.write(&format!("repo/{directory}/lib/rec.proto"), &rec("string"));
        s.check("repo", &["-I", directory]).is(1, &["from int32 to string"]);
        s.check("repo", &["-I", directory, "--staged"]).is(1, &["from int32 to string"]);
    }
}

#[test]
fn templates_and_directories_can_be_excluded() {
    let s = Scratch::with_repository();
    s.commit(&[("drafts/rec.proto", &rec("int32")), ("user.proto", "message User {}")]);
    s.write("repo/new.proto", "message {{name}} {}");
    s.check("repo", &[]).is(2, &["`--exclude ./PATH`"]);
    s.write("repo/drafts/rec.proto", &rec("string"));
    s.check("repo", &["--exclude", "./new.proto"]).is(1, &[]).lacks("template");
    s.check("repo", &["--exclude", "./new.proto", "--exclude", "drafts/"]).is(0, &["1 excluded file"]);
    s.write("repo/drafts/more.proto", "message More {}");
    s.check("repo/drafts", &[".", "--exclude", "drafts/rec.proto"]).is(0, &["1 excluded file"]);
}

#[test]
fn a_renamed_root_is_compared_with_the_only_message_that_is_gone() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &(rec("int32") + "message Z {}"))]);
    s.write("repo/rec.proto", &(rec("string").replace("Rec", "Record") + "message Z {}"));
    s.check("repo", &["--root", "ci.Record", "--contract", "wire"]).is(1, &["from int32 to string"]);
}

#[test]
fn json_identifies_fields_by_name() {
    let s = Scratch::with_repository();
    let check = |body: &str| {
        s.write("repo/rec.proto", &rec("int32").replace("int32 a = 1;", body));
        s.check("repo", &["--encoding=json", "--contract=wire", "--strategy=BACKWARD"])
    };
    s.commit(&[("rec.proto", &rec("int32"))]);
    check("bool b = 2 [json_name = 'a'];")
        .is(1, &["`ci.Rec.b` has the JSON name of `a`, but contains a boolean instead of a number"]);
    check("int32 b = 2 [json_name = 'a'];").is(0, &[]);
    check("enum E { Z = 0; } E a = 1;").is(0, &[]);
}

#[test]
fn a_replaced_enum_and_a_renamed_message_with_other_fields_are_mentioned() {
    let s = Scratch::with_repository();
    let text = |field| rec(field) + "enum Zone { UP = 0; } enum Disk { CREATING = 0; }";
    s.commit(&[("rec.proto", &text("Zone"))]);
    s.write("repo/rec.proto", &text("Disk"));
    s.check("repo", &[]).is(0, &["from `ci.Zone` to `ci.Disk`, which lacks `UP`"]);
    s.write("repo/rec.proto", &text("string").replace("Rec", "Record"));
    s.check("repo", &[])
        .is(0, &["the new `ci.Record` has different fields", "`--root ci.Record --contract wire`"]);
}

#[test]
fn a_package_that_was_only_imported_can_be_excluded() {
    let s = Scratch::with_repository();
    s.commit(&[("lib/rec.proto", &rec("int32")), ("user.proto", USER)]);
    s.git("repo", &["rm", "-qr", "lib"]);
    s.check("repo", &["user.proto"]).is(2, &["it was in `lib/rec.proto`"]);
    s.check("repo", &["user.proto", "--exclude", "ci"]).is(0, &["only its name"]);
}

#[test]
fn a_clone_of_one_branch_can_find_the_default_branch() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.git("repo", &["branch", "feature"]);
    s.git(".", &["clone", "-q", "--single-branch", "-b", "feature", "repo", "clone"]);
    let help = s.check("clone", &[]).text;
    let command = help.split('`').nth(1).expect("a command");
    assert!(s.command("sh", "clone").args(["-c", command]).output().expect("a shell").status.success());
    s.check("clone", &[]).is(0, &[]);
}

#[test]
fn a_root_may_move_out_of_an_imported_file() {
    let s = Scratch::with_repository();
    s.commit(&[("lib/rec.proto", &rec("int32")), ("user.proto", "import 'lib/rec.proto'; message User {}")]);
    s.write("repo/lib/rec.proto", &rec("string").replace("ci", "shop"));
    s.check("repo", &["--root=shop.Rec", "--contract=wire"])
        .is(1, &["from int32 to string", "`ci.Rec` was replaced by `shop.Rec`"]);
    s.write("repo/lib/rec.proto", "package shop; message Rec {}");
    s.check("repo", &["--root=shop.Rec", "--contract=wire"]).is(0, &["FIELD_NOT_RESERVED"]);
}

#[test]
fn a_sparse_checkout_neither_removes_files_nor_hides_edits() {
    let s = Scratch::with_repository();
    s.commit(&[
        ("in/rec.proto", &rec("int32")),
        ("out/s.proto", "message M {} service S { rpc Get(M) returns (M); }"),
    ]);
    s.git("repo", &["sparse-checkout", "set", "in"]);
    s.check("repo", &["--against", "git:HEAD"]).is(0, &["2 files"]);
    s.write("repo/in/rec.proto", &rec("string"));
    s.check("repo", &["out"]).is(0, &["1 service"]);
    s.check("", &["repo", "--against", "git:HEAD"]).is(1, &["1 breaking change"]);
    s.check("repo", &[]).is(1, &["1 breaking change"]);
}

#[test]
fn missing_options_do_not_excuse_a_missing_type() {
    let s = Scratch::with_repository();
    let file = |fields| format!("import 'google/api/resource.proto'; message M {{ {fields} }}");
    s.commit(&[("m.proto", &file(""))]);
    s.write("repo/m.proto", &file("optional google.protobuf.FieldMask mask = 1;"));
    s.check("repo", &[]).is(2, &["google/protobuf/field_mask.proto"]);
    s.write("repo/m.proto", &file("optional google.api.ResourceDescriptor resource = 1;"));
    s.check("repo", &[]).is(0, &["only its name"]);
}

#[test]
fn a_removed_message_is_not_shown_in_an_unrelated_file() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32")), ("other.proto", "message Other {}")]);
    s.git("repo", &["rm", "rec.proto"]);
    s.check("repo", &[]).is(0, &["MESSAGE_REMOVED"]).lacks("other.proto");
}

#[test]
fn a_suggested_number_is_unused_in_all_versions() {
    let s = Scratch::with_repository();
    for more in ["optional bool removed = 7;", ""] {
        s.commit(&[("m.proto", &format!("message M {{ optional int32 id = 1; {more} }}"))]);
    }
    s.write("repo/m.proto", "message M { optional string id = 1; }");
    for scope in ["m.proto", "--root=M"] {
        s.check("repo", &[scope, "--against", "git:HEAD~", "git:HEAD"]).is(1, &["id_text = 8;"]);
    }
    s.write("repo/protoward.toml", "subject = [{ name = 'one' }, { name = 'two', against = 'git:HEAD~' }]");
    s.check("repo", &[]).is(1, &["id_text = 8;"]).lacks("id_text = 2;");
}

#[test]
fn a_break_in_two_subjects_is_printed_once() {
    let s = Scratch::with_repository();
    let settings = "subject = [{ name = 'one' }, { name = 'two', against = 'git:HEAD' }]";
    s.commit(&[("rec.proto", &rec("int32")), ("protoward.toml", settings)]);
    s.write("repo/rec.proto", &rec("string"));
    for format in ["--format=text", "--format=short"] {
        let output = s.check("repo", &[format, "-v"]);
        for part in ["error[TYPE_CHANGED]", "[[allow]]"] {
            assert_eq!(output.text.matches(part).count(), 1, "{}", output.text);
        }
    }
}

#[test]
fn habits_from_other_tools_get_advice() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32")), ("a.avdl", "protocol P {}")]);
    for (against, advice) in
        [(".git#branch=main", "`git:main`"), ("http://registry/a", "curl"), ("a.avdl", "`.avsc`")]
    {
        s.check("repo", &["rec.proto", "--against", against]).is(2, &[advice]);
    }
}

#[test]
fn a_removed_copy_names_the_other_one() {
    let s = Scratch::with_repository();
    let text = "message M {} service S { rpc Get(M) returns (M); }";
    s.commit(&[("proto/a.proto", text), ("web/a.proto", text)]);
    s.git("repo", &["rm", "web/a.proto"]);
    s.check("repo", &[]).is(1, &["`proto/a.proto` has a copy", "`--exclude ./web/a.proto`"]);
    s.check("repo", &["--exclude", "./web/a.proto"]).is(0, &[]);
}

#[test]
fn a_new_directory_does_not_lead_back_to_an_input() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.check("repo", &["--output", "new/../rec.proto"]).is(2, &[]);
    s.check("repo", &[]).is(0, &["nothing has changed"]);
}

#[test]
fn imported_types_get_notes_if_they_are_used() {
    let s = Scratch::with_repository();
    let lib = |field| format!("message Used {{ {field} }} message Unused {{ {field} }}");
    let user = "import 'lib.proto'; message User { optional Used used = 1; }";
    s.commit(&[("lib.proto", &lib("optional bool a = 1;")), ("api/user.proto", user)]);
    s.write("repo/lib.proto", &lib(""));
    s.check("repo", &["api", "--deny=notes"]).is(1, &["removed from `Used`", "1 denied note"]);
    s.check("repo", &["--exclude=./lib.proto", "--deny=notes"]).is(1, &["1 denied note"]);
    s.git("repo", &["rm", "-f", "lib.proto"]);
    s.check("repo", &[]).is(2, &["MESSAGE_REMOVED"]).lacks("has a copy");
}

#[test]
fn an_import_that_was_always_missing_is_no_change() {
    let s = Scratch::with_repository();
    let settings = "subject = [{ name = 'a', proposed = 'a.proto' }]";
    s.commit(&[
        ("a.proto", "import 'x.proto'; message A { optional X x = 1; }"),
        ("protoward.toml", settings),
    ]);
    s.check("repo", &["--affected"]).is(0, &["nothing to check"]);
}

#[test]
fn servers_come_first_only_for_new_methods() {
    let s = Scratch::with_repository();
    s.commit(&[("s.proto", "message M {} service S {}")]);
    s.write("repo/s.proto", "message M { optional bool a = 1; } service S {}");
    s.check("repo", &[]).is(0, &["any order"]).lacks("servers first");
    s.write("repo/s.proto", "message M {} service S { rpc Get(M) returns (M); }");
    s.check("repo", &[]).is(0, &["servers first"]);
}

#[test]
fn the_only_message_of_a_file_can_be_renamed() {
    let s = Scratch::with_repository();
    let check = |text| {
        s.write("repo/old.proto", "message Order { optional bool id = 1; optional bool paid = 2; }");
        s.write("repo/new.proto", text);
        s.check("repo", &["new.proto", "--against", "old.proto"])
    };
    check("message Sale { optional bool id = 1; optional bool paid = 2; }").is(0, &["MESSAGE_REMOVED"]);
    check("message Sale { optional bool id = 1; optional bytes paid = 2; }").is(1, &["`Sale.paid` changed"]);
    check("message User { optional bool id = 1; optional bool admin = 2; }").is(2, &["nothing was compared"]);
}

#[test]
fn a_missing_type_is_not_mentioned_for_unrelated_changes() {
    let s = Scratch::with_repository();
    s.commit(&[
        ("a.proto", "import 'x.proto'; message A { optional X x = 1; }"),
        ("rec.proto", &rec("int32")),
    ]);
    s.write("repo/rec.proto", &rec("string"));
    s.check("repo", &[]).is(1, &[]).lacks("cannot find");
}

#[test]
fn a_removed_field_cannot_be_kept() {
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", "message M { optional bool a = 1; optional bool b = 2; }")]);
    s.commit(&[("m.proto", "message M {}")]);
    s.write("repo/m.proto", "message M { optional bytes c = 1; optional bool b = 3; }");
    s.check("repo", &["--strategy=FULL_TRANSITIVE", "--against", "git:HEAD~1.."]).is(
        1,
        &[
            "the removed `a`",
            "use a new name and an unused number, and reserve the number and name of the old `b`",
        ],
    );
}

#[test]
fn a_matrix_prefers_reasons_that_affect_values() {
    let s = releases(&[("v1", "string"), ("v2", "bytes"), ("v3", "string")]);
    s.run("repo", &["matrix", "git:v*"], &[]).is(0, &["cannot read"]).lacks("no value is affected");
}

#[test]
fn a_renumbered_field_needs_its_old_number() {
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", "message M { optional bytes a = 1; optional bool b = 2; }")]);
    s.write("repo/m.proto", "message M { optional bool b = 1; }");
    s.check("repo", &[]).is(1, &["TYPE_CHANGED", "back to its old number"]).lacks("a new number");
}

#[test]
fn renaming_a_type_does_not_hide_a_reused_number() {
    let s = Scratch::with_repository();
    let old = "syntax = 'proto3'; message M { E e = 1; A a = 2; } enum E { U = 0; reserved 5; } message A { reserved 1; }";
    let new = "syntax = 'proto3'; message M { F e = 1; B a = 2; } enum F { U = 0; X = 5; } message B { bool x = 1; }";
    s.commit(&[("m.proto", old)]);
    s.write("repo/m.proto", new);
    s.check("repo", &[]).is(0, &["`F.X` uses number 5", "`B.x` uses number 1"]);
}

#[test]
fn another_finding_does_not_hide_a_replaced_type() {
    let s = Scratch::with_repository();
    let text =
        |rpc| format!("message A {{ optional bool a = 1; }} message B {{}} service S {{ rpc Get{rpc}; }}");
    s.commit(&[("s.proto", &text("(A) returns (B)"))]);
    s.write("repo/s.proto", &text("(B) returns (stream B)"));
    s.check("repo", &[]).is(1, &["METHOD_STREAMING_CHANGED", "TYPE_REPLACED"]);
    s.write(
        "repo/protoward.toml",
        "allow = [{ rule = 'TYPE_REPLACED', element = 'S.Get', reason = 'unused' }]",
    );
    s.check("repo", &["--deny=notes", "--format=short"]).is(1, &["(accepted: unused)"]);
    s.check("repo", &["--root=S"]).is(2, &["it is a service"]);
    s.write(
        "repo/protoward.toml",
        "allow = [{ rule = 'TYPE_REPLACED', element = 'S.Get', to = 'C', reason = 'x' }]",
    );
    s.check("repo", &[]).is(2, &["do not apply to TYPE_REPLACED"]);
}

#[test]
fn an_outdated_import_names_the_new_file() {
    let s = Scratch::with_repository();
    s.commit(&[
        ("a.proto", "import 'b.proto'; message A { optional B b = 1; }"),
        ("b.proto", "message B {}"),
    ]);
    s.git("repo", &["mv", "b.proto", "c.proto"]);
    s.check("repo", &[]).is(2, &["declares it, `c.proto`"]);
    s.git("repo", &["rm", "--cached", "c.proto"]);
    s.write("repo/b.proto", "message B {}");
    s.check("repo", &["--staged"]).is(2, &["git add b.proto"]);
}

#[test]
fn a_branch_that_is_ahead_is_mentioned() {
    let s = releases(&[("v1", "int32"), ("v2", "string")]);
    s.check("repo", &["--against", "git:main"]).is(0, &[]).lacks("newer commits");
    s.git("repo", &["checkout", "-qb", "behind", "v1"]);
    s.check("repo", &["--against", "git:main"]).is(1, &["`git:main...` leaves them out"]);
    s.check("repo", &["--against", "git:main..."]).is(0, &[]).lacks("newer commits");
}

#[test]
fn shared_settings_apply_to_the_current_repository() {
    let s = releases(&[("v1", "int32")]);
    s.write("policy/protoward.toml", "contract = 'wire'");
    s.git("policy", &["init", "-q"]);
    s.write("repo/rec.proto", &rec("string"));
    s.check("repo", &["--config", "../policy/protoward.toml"]).is(1, &["TYPE_CHANGED"]);
}

#[test]
fn a_map_with_a_new_key_and_value_shows_both() {
    let s = releases(&[("v1", "map<string, string>")]);
    s.write("repo/rec.proto", &rec("map<int32, double>"));
    s.check("repo", &["-v"])
        .is(1, &["from map<string, string> to map<int32, double>", "to = \"map<int32, double>\""]);
    s.write(
        "repo/protoward.toml",
        "allow = [{ rule = 'TYPE_CHANGED', element = 'ci.Rec.a', to = 'int32', reason = 'x' }]",
    );
    s.check("repo", &[]).is(1, &["the change is from `map<string, string>` to `map<int32, double>`"]);
}

#[test]
fn the_summary_says_that_a_corrected_file_was_not_compared() {
    let s = Scratch::with_repository();
    s.commit(&[("a.proto", "message A {}"), ("rec.proto", "junk")]);
    s.write("repo/rec.proto", &rec("int32"));
    s.check("repo", &[]).is(0, &["some files were not compared"]).lacks("any order");
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.run("repo", &["audit", "git:HEAD~1.."], &[]).is(2, &["cannot be compared with"]);
    s.run("repo", &["matrix", "git:HEAD~1.."], &[]).is(3, &["undecided"]).lacks("satisfies FULL");
}

#[test]
fn a_renamed_service_is_recognized_by_its_methods() {
    let with = |name: &str| format!("message M {{}} service {name} {{ rpc Get(M) returns (M); }}");
    let s = Scratch::with_repository();
    s.commit(&[("s.proto", &with("Users"))]);
    s.write("repo/s.proto", &with("UserService"));
    s.check("repo", &[]).is(1, &["service `Users` was renamed to `UserService`", "1 breaking change"]);
}

#[test]
fn a_removed_method_does_not_make_up_for_a_new_one() {
    let s = Scratch::with_repository();
    let service = "message M {} service S { rpc Get(M) returns (M); }";
    s.commit(&[("s.proto", "message N {} service T {}"), ("tests/s.proto", service)]);
    s.git("repo", &["rm", "-q", "tests/s.proto"]);
    s.write("repo/s.proto", "message N {} service T { rpc New(N) returns (N); }");
    s.check("repo", &[]).is(0, &["servers first"]);
}

#[test]
fn a_changed_option_is_not_called_no_change() {
    let with = |path: &str| format!("message M {{ option (route) = '{path}'; }}");
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", &with("/v1"))]);
    s.check("repo", &[]).is(0, &["nothing has changed"]);
    s.write("repo/m.proto", &with("/v2"));
    s.check("repo", &[]).is(0, &["options and comments are not compared"]).lacks("nothing has changed");
}

#[test]
fn a_renamed_root_is_the_message_that_no_other_one_uses() {
    let s = Scratch::with_repository();
    s.commit(&[(
        "m.proto",
        "message Item {} message Order { optional Item item = 1; optional int32 a = 2; }",
    )]);
    s.write(
        "repo/m.proto",
        "message Line {} message Purchase { optional Line line = 1; optional string a = 2; }",
    );
    s.check("repo", &["m.proto", "--root", "Purchase", "--contract", "wire"])
        .is(1, &["`Purchase.a` changed"]);
    s.check("repo", &["m.proto", "--root", "Line", "--contract", "wire"]).is(2, &[]);
    s.write("repo/m.proto", "message Part { optional int32 b = 7; }");
    s.check("repo", &["m.proto", "--root", "Part", "--contract", "wire"]).is(2, &[]);
}

#[test]
fn a_path_selects_its_subject_with_another_history() {
    let s = releases(&[("v1", "int32")]);
    s.write("repo/rec.proto", &rec("int64"));
    s.write(
        "repo/protoward.toml",
        "subject = [{ name = 'rec', proposed = 'rec.proto', contract = 'wire', strategy = 'BACKWARD' }]",
    );
    s.check("repo", &["rec.proto", "--against", "git:v1"]).is(0, &["rec: compatible"]);
    s.write("repo/protoward.toml", "subject = [{ name = 'all' }]");
    s.write("old/rec.proto", &rec("string"));
    s.check("repo", &[".", "--against", "tree:../old"]).is(1, &["TYPE_CHANGED"]);
}

#[test]
fn a_break_in_two_subjects_is_annotated_once() {
    let s = releases(&[("v1", "int32")]);
    s.write("repo/rec.proto", &rec("string"));
    s.write(
        "repo/protoward.toml",
        "subject = [{ name = 'branch' }, { name = 'releases', against = 'git:v*' }]",
    );
    assert_eq!(s.check("repo", &["--format", "github"]).is(1, &[]).text.matches("::error ").count(), 1);
}

#[test]
fn shared_subjects_do_not_look_at_the_repository_of_the_settings() {
    let s = releases(&[("v1", "int32")]);
    s.write("policy/protoward.toml", "subject = [{ name = 'all' }]");
    s.write("policy/x.proto", "message X {}");
    s.git("policy", &["init", "-q"]);
    s.check("repo", &["--config", "../policy/protoward.toml"]).is(0, &[]).lacks("no subject covers");
}

#[test]
fn a_service_that_is_removed_from_an_imported_file_is_not_covered() {
    let s = Scratch::with_repository();
    s.commit(&[
        ("common/c.proto", "message C {} service S { rpc Get(C) returns (C); }"),
        ("orders/o.proto", "import 'common/c.proto'; message O { optional C c = 1; }"),
        ("protoward.toml", "subject = [{ name = 'orders', proposed = 'orders' }]"),
    ]);
    s.write("repo/common/c.proto", "message C {}");
    s.check("repo", &[]).is(0, &["no subject covers `common/c.proto`"]);
}

#[test]
fn an_enum_may_be_renamed_together_with_its_values() {
    let with = |name: &str| format!("enum {name} {{ {name}_A = 0; }} message M {{ optional {name} a = 1; }}");
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", &with("Old"))]);
    s.write("repo/m.proto", &with("New"));
    s.check("repo", &["--deny", "TYPE_REPLACED"]).is(0, &[]);
    s.write("repo/m.proto", &with("New").replace("New_A", "New_B"));
    s.check("repo", &["--deny", "TYPE_REPLACED"]).is(1, &["lacks `Old_A`"]);
}

#[test]
fn in_ci_all_subjects_are_affected() {
    let s = releases(&[("v1", "int32")]);
    let settings = "subject = [{ name = 'rec', proposed = 'rec.proto', against = 'git:v1' }]";
    s.commit(&[("rec.proto", &rec("string")), ("protoward.toml", settings)]);
    s.check("repo", &["--affected"]).is(0, &["nothing to check"]);
    s.check_with("repo", &["--affected"], &[("CI", "true")]).is(1, &["TYPE_CHANGED"]);
}

#[test]
fn a_field_with_a_new_number_and_type_needs_a_new_name() {
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", "message M { optional string note = 5; }")]);
    s.write("repo/m.proto", "message M { optional int64 note = 10; }");
    s.check("repo", &[]).is(1, &["use a new name"]).lacks("back to number");
}
