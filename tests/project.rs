//! Checks with `protoward.toml`: subjects, accepted breaks, and options that override settings.

use crate::support::scratch::{Output, Scratch};

const ORDER: &str = r#"syntax = "proto3";
package shop;
import "shop/line.proto";
message Order { string id = 1; Line line = 2; optional string note = 3; }
"#;
const LINE: &str = "syntax = \"proto3\";\npackage shop;\nmessage Line { int32 n = 1; }\n";
const OLD: &str = r#"syntax = "proto3";
package shop;
message Order { int64 id = 1; Line line = 2; optional string note = 3; }
message Line { int32 n = 1; }
"#;
const SETTINGS: &str = r#"strategy = "BACKWARD"
proto-path = ["proto"]

[[subject]]
name = "orders"
proposed = "proto/shop/order.proto"
against = ["history/orders"]
root = "shop.Order"

[[subject]]
name = "lines"
proposed = "proto/shop/line.proto"
against = "history/lines"
"#;
const ALLOW: &str = r#"
[[subject.allow]]
rule = "TYPE_CHANGED"
element = "shop.Order.id"
reason = "nobody stored an id yet"
"#;

/// A project with two subjects. The first one has a breaking change.
fn project(settings: &str) -> Scratch {
    let scratch = Scratch::with_repository();
    scratch.commit(&[
        ("proto/shop/order.proto", ORDER),
        ("proto/shop/line.proto", LINE),
        ("history/orders/v1.proto", OLD),
        ("history/lines/v1.proto", LINE),
        ("protoward.toml", settings),
    ]);
    scratch
}

fn allowing(more: &str) -> String {
    SETTINGS.replacen("root = \"shop.Order\"\n", &format!("root = \"shop.Order\"\n{more}"), 1)
}

#[test]
fn subjects_are_found_from_subdirectories() {
    let scratch = project(SETTINGS);
    scratch
        .check("repo", &[])
        .is(1, &["orders: 1 breaking change", "lines: compatible", "history/orders/v1.proto"]);
    let deep = scratch.check("repo/proto/shop", &[]);
    deep.is(1, &["orders: 1 breaking change", "lines: compatible", "../../history/orders/v1.proto"]);
    scratch.check("repo", &["lines"]).is(0, &["lines: compatible"]).lacks("orders");
    scratch.check("repo/proto", &["shop/line.proto"]).is(0, &["lines: compatible"]).lacks("orders");
    scratch.check("repo", &["./proto/shop/order.proto"]).is(1, &["orders"]).lacks("lines:");
    scratch
        .check("repo", &["ordes"])
        .is(2, &["`ordes` is neither a subject nor a file: did you mean `orders`?"]);
}

#[test]
fn options_override_settings() {
    let scratch = project(SETTINGS);
    scratch.check("repo", &["orders"]).is(1, &[", BACKWARD)"]).lacks("FORWARD");
    scratch.check("repo", &["orders", "--strategy", "always-compatible"]).is(0, &[]);
    scratch.check("repo", &["orders", "--against", "proto/shop/order.proto"]).is(0, &["orders: compatible"]);
    scratch.check("repo", &["orders", "--root", "shop.Lime"]).is(2, &["shop.Lime"]);
    // Schemas that are not subjects use the general settings.
    let alone = ["proto/shop/order.proto", "--against", "history/orders/v1.proto", "--root", "shop.Order"];
    scratch.check("repo", &alone).is(1, &[", BACKWARD)"]);
    scratch.check("repo", &[&alone[..], &["--no-config"]].concat()).is(1, &[", FULL)"]);
    scratch.write("repo/other.toml", &allowing(ALLOW));
    scratch.check("repo", &["orders", "--config", "other.toml"]).is(0, &["nobody stored an id yet"]);
}

#[test]
fn an_accepted_break_is_reported_but_does_not_fail() {
    let scratch = project(&allowing(ALLOW));
    scratch.check("repo", &["orders"]).is(0, &["accepted[TYPE_CHANGED]", "nobody stored an id yet"]);
    let json = scratch.check("repo", &["orders", "--format", "json"]);
    json.is(0, &["\"allowed\": \"nobody stored an id yet\"", "\"verdict\": \"compatible\""]);
    json.lacks("\"verdict\": \"incompatible\"");
    // The entry also covers the other direction.
    scratch.check("repo", &["orders", "--strategy", "FULL"]).is(0, &[]);
}

#[test]
fn other_breaks_still_fail() {
    let scratch = project(&allowing(ALLOW));
    scratch.write("repo/proto/shop/order.proto", &ORDER.replace("string note", "bytes note"));
    scratch.check("repo", &["orders"]).is(1, &["error[TYPE_CHANGED]", "shop.Order.note"]);
}

#[test]
fn an_entry_can_name_the_old_and_the_new_value() {
    let unused = ALLOW.replace("Order.id", "Order.note");
    let scratch = project(&allowing(&format!("{ALLOW}{unused}")));
    scratch.check("repo", &["orders"]).is(
        0,
        &[
            "note: this accepted break does not occur: TYPE_CHANGED at `shop.Order.note`",
            "protoward.toml:16:8",
        ],
    );
    let scratch = project(&allowing(&ALLOW.replace("reason", "to = \"bytes\"\nreason")));
    scratch
        .check("repo", &["orders"])
        .is(1, &["error[TYPE_CHANGED]", "the change is from `int64` to `string`"]);
    let scratch = project(&allowing(&ALLOW.replace("reason", "from = \"int64\"\nreason")));
    scratch.check("repo", &["orders"]).is(0, &[]).lacks("unused");
}

#[test]
fn verbose_output_contains_the_entry_that_accepts_a_break() {
    let scratch = project(SETTINGS);
    let output = scratch.check("repo", &["orders", "-v"]);
    let entry =
        output.text.split_once("[[allow]]").expect("an entry").1.replace("reason = \"\"", "reason = \"x\"");
    let entry = entry.split("\n\n").next().expect("its lines");
    let scratch = project(&format!("{SETTINGS}\n[[allow]]{entry}\n"));
    scratch.check("repo", &["orders"]).is(0, &["accepted"]);
}

#[test]
fn affected_checks_only_changed_subjects() {
    let scratch = project(SETTINGS);
    let affected = |more: &[&str]| scratch.check("repo/proto", &[&["--affected"], more].concat());
    affected(&[]).is(0, &["nothing to check: no subject has uncommitted changes"]).lacks("compatible:");
    // An import of the first subject, and the second one itself.
    scratch.write("repo/proto/shop/line.proto", &format!("{LINE}// more\n"));
    affected(&[]).is(1, &["orders: 1 breaking change", "lines: compatible"]);
    affected(&["--staged"]).is(0, &[]).lacks("compatible:");
    scratch.git("repo", &["add", "."]);
    affected(&["--staged"]).is(1, &["orders: 1 breaking change", "lines: compatible"]);
    scratch.git("repo", &["commit", "-q", "-m", "more"]);
    // A new file in its history.
    scratch.write("repo/history/lines/v2.proto", LINE);
    affected(&[]).is(0, &["lines: compatible"]).lacks("orders");
    // The change may be the reason why a file cannot be read.
    scratch.git("repo", &["rm", "-q", "proto/shop/line.proto"]);
    affected(&[]).is(1, &["cannot find `Line`", "orders: 1 breaking change", "lines: 1 error"]);
    scratch.git("repo", &["reset", "-q", "--hard"]);
    scratch.write("repo/protoward.toml", &format!("# everything\n{SETTINGS}"));
    affected(&[]).is(1, &["orders: 1 breaking change", "lines: compatible"]);
    scratch.check(".", &["--affected"]).is(2, &[]);
}

#[test]
fn staged_reads_the_index_and_not_the_working_tree() {
    let scratch = project(SETTINGS);
    scratch.write("repo/proto/shop/order.proto", &ORDER.replace("string id", "int64 id"));
    scratch.check("repo", &["orders"]).is(0, &[]);
    scratch.check("repo", &["orders", "--staged"]).is(1, &["shop.Order.id"]);
    scratch.git("repo", &["add", "."]);
    scratch.check("repo/proto", &["orders", "--staged"]).is(0, &[]);
}

#[test]
fn one_run_can_write_several_reports() {
    let scratch = project(SETTINGS);
    let reports = ["--report", "json=a.json", "--report", "broker=b.txt"];
    scratch.check("repo", &reports).is(1, &["orders: 1 breaking change"]);
    let read = |name: &str| std::fs::read_to_string(scratch.0.join("repo").join(name)).expect("a report");
    assert!(read("a.json").contains("\"verdict\": \"incompatible\""));
    assert!(read("b.txt").starts_with("TYPE_CHANGED: existingSchemaVersion=1"));
    scratch.check("repo", &["--report", "xml=a"]).is(2, &["xml"]);
    scratch.check("repo", &["--report", "json"]).is(2, &["FORMAT=FILE"]);
    scratch.check("repo", &["--report", "json=protoward.toml"]).is(2, &["would overwrite"]);
    scratch.check("repo", &["--report", "json=new/a.json"]).lacks("cannot write");
    scratch.check("repo", &["--report", "json=new/a.json/b"]).is(2, &["cannot write"]);
}

#[test]
fn inputs_are_not_overwritten() {
    let scratch = project(SETTINGS);
    for file in
        ["history/orders/v1.proto", "proto/shop/line.proto", "proto/shop/order.proto", "protoward.toml"]
    {
        let before = std::fs::read_to_string(scratch.0.join("repo").join(file)).expect("a file");
        for flags in [&["--output", file][..], &["--report", &format!("sarif={file}")]] {
            scratch.check("repo", &[&["orders"], flags].concat()).is(2, &["would overwrite", file]);
        }
        assert_eq!(std::fs::read_to_string(scratch.0.join("repo").join(file)).expect("a file"), before);
    }
    // The same is true for other commands and for unreadable inputs.
    scratch.write("repo/history/lines/v2.proto", "syntax = ");
    let import = ["inspect", "proto/shop/order.proto", "-I", "proto", "--output", "proto/shop/line.proto"];
    scratch.run("repo", &import, &[]).is(2, &["would overwrite the input `proto/shop/line.proto`"]);
    for command in ["audit", "matrix"] {
        for file in ["history/lines/v1.proto", "history/lines/v2.proto"] {
            let args = [command, "history/lines", "--output", file];
            scratch.run("repo", &args, &[]).is(2, &["would overwrite the input", file]);
        }
    }
    scratch.check("repo", &["lines", "--output", "history/lines/v2.proto"]).is(2, &["would overwrite"]);
    scratch.git("repo", &["clean", "-q", "-f", "history"]);
    // An old report may be overwritten.
    for _ in 0..2 {
        scratch.check("repo", &["lines", "--output", "report.txt"]).is(0, &[]);
    }
    scratch.check("repo", &["--report", "json=x", "--report", "sarif=./x"]).is(2, &["two reports", "`./x`"]);
    scratch.check("repo", &["--report", "json=x", "--output", "x"]).is(2, &["two reports"]);
}

#[test]
fn conflicting_settings_name_the_subject() {
    for (general, own, message) in [
        (
            "contract = \"wire\"",
            "as = \"register\"",
            "`as` in protoward.toml requires `contract = \"pulsar\"`",
        ),
        ("contract = \"wire\"", "checker = \"root-name\"", "`checker` in protoward.toml requires"),
        ("encoding = \"json\"", "root = \"shop.Line\"", "topics contain binary data, not JSON"),
    ] {
        let subject = "[[subject]]\nname = \"lines\"\nproposed = \"proto/shop/line.proto\"\nagainst = \"history/lines\"";
        let scratch = project(&format!("{general}\n{subject}\n{own}\n"));
        scratch.check("repo", &[]).is(2, &[message, "for subject `lines`"]);
    }
}

#[test]
fn duplicate_subjects_are_checked_once() {
    let scratch = project(SETTINGS);
    let once = |args: &[&str]| {
        let output = scratch.check("repo", args);
        assert_eq!(output.text.matches("compatible: ").count(), 1, "{}", output.text);
    };
    once(&["lines", "lines"]);
    once(&["lines", "proto/shop/line.proto"]);
    let alone = ["proto/shop/line.proto", "--against", "history/lines"];
    once(&[&["proto/shop/line.proto"], &alone[..]].concat());
    once(&[&alone[..], &["--root", "shop.Line", "--root", "shop.Line"]].concat());
}

#[test]
fn staged_also_reads_settings_and_history_from_the_index() {
    let scratch = project(SETTINGS);
    // An accepted break counts only if the entry is staged, too.
    scratch.write("repo/protoward.toml", &allowing(ALLOW));
    scratch.check("repo", &["orders"]).is(0, &[]);
    scratch.check("repo", &["orders", "--staged"]).is(1, &["shop.Order.id"]);
    scratch.git("repo", &["add", "."]);
    scratch.check("repo", &["orders", "--staged"]).is(0, &[]);
    // Old versions are read from the index.
    scratch.git("repo", &["reset", "-q", "--hard"]);
    scratch.write("repo/history/orders/v1.proto", &OLD.replace("int64 id", "string id"));
    scratch.check("repo", &["orders"]).is(0, &[]);
    scratch.check("repo", &["orders", "--staged"]).is(1, &["shop.Order.id"]);
    // Untracked files are read from disk.
    scratch.write("repo/elsewhere/v1.proto", OLD);
    scratch.check("repo", &["orders", "--staged", "--against", "elsewhere"]).is(1, &["shop.Order.id"]);
}

#[test]
fn unused_entries_have_suggestions() {
    for (from, to, suggestion) in [
        ("shop.Order.id", "shop.Order.idd", "did you mean `shop.Order.id`?"),
        ("TYPE_CHANGED", "DEFAULT_CHANGED", "the rule for this element is TYPE_CHANGED"),
    ] {
        let scratch = project(&allowing(&ALLOW.replace(from, to)));
        scratch.check("repo", &["orders"]).is(1, &["this accepted break does not occur", suggestion]);
    }
    let scratch = project(&allowing(ALLOW));
    scratch.check("repo", &["orders", "--strategy", "ALWAYS_COMPATIBLE"]).is(0, &[]).lacks("unused");
    let scratch = project(&allowing(&ALLOW.replace("TYPE_CHANGED", "FIELD_NOT_RESERVED")));
    scratch.check("repo", &[]).is(1, &["this accepted break does not occur"]);
}

#[test]
fn a_subject_without_files() {
    let settings = "[[subject]]\nname = \"shop\"\nproposed = \"proto/shop\"\n";
    let service = "syntax = \"proto3\"; package shop; message Get {} service Shop { rpc Get(shop.Get) returns (shop.Get); }";
    let s = project(settings);
    s.commit(&[("proto/shop/service.proto", service)]);
    let against = ["--against", "git:HEAD"];
    s.git("repo", &["mv", "proto/shop", "proto/store"]);
    s.check("repo", &against).is(2, &["use the new path", "was moved to `proto/store/"]);
    s.git("repo", &["rm", "-q", "-r", "-f", "proto/store"]);
    s.check("repo", &against)
        .is(1, &["service `shop.Shop` was removed", "also remove this subject from protoward.toml"]);
    s.commit(&[]);
    s.check("repo", &against)
        .is(2, &["no such file", "correct the path in protoward.toml, or remove the subject"]);
}

#[test]
fn the_note_about_other_files_lacks_excluded_packages() {
    let s = project(&format!("exclude = [\"draft\"]\n{SETTINGS}"));
    s.commit(&[
        ("draft.proto", "syntax = \"proto3\"; package draft.v1;"),
        ("other.proto", "syntax = \"proto3\";"),
    ]);
    for directory in ["repo", "repo/proto"] {
        s.check(directory, &[]).is(1, &["no subject covers `other.proto`\n"]);
    }
}

#[test]
fn topics_have_no_json_encoding() {
    let scratch = project(&format!("encoding = \"json\"\n{SETTINGS}"));
    scratch.check("repo", &["orders"]).is(2, &["topics contain binary data", "`encoding = \"binary\"`"]);
    scratch.check("repo", &["lines"]).is(0, &[]);
    scratch.write(
        "repo/protoward.toml",
        &format!("encoding = \"json\"\n{}", allowing("encoding = \"binary\"\n")),
    );
    scratch.check("repo", &[]).is(1, &["orders: 1 breaking change"]);
}

#[test]
fn schemas_in_a_nested_repository() {
    let s = project(SETTINGS);
    s.git("repo", &["init", "-q", "-b", "main", "nested"]);
    s.write("repo/nested/line.proto", LINE);
    s.git("repo/nested", &["add", "."]);
    s.git("repo/nested", &["commit", "-q", "-m", "one"]);
    s.write("repo/nested/line.proto", &LINE.replace("int32", "string"));
    for path in ["line.proto", "./line.proto"] {
        s.check("repo/nested", &[path]).is(1, &["`shop.Line.n` changed"]);
    }
}

#[test]
fn denied_notes_fail() {
    let scratch = project(SETTINGS);
    scratch.write("repo/history/lines/v1.proto", &LINE.replace("n = 1;", "n = 1; int32 gone = 2;"));
    scratch.check("repo", &["lines"]).is(0, &["note[FIELD_NOT_RESERVED]"]);
    scratch.check("repo", &["lines", "--deny", "notes"]).is(1, &["error[FIELD_NOT_RESERVED]"]);
    scratch.write("repo/protoward.toml", &format!("deny = [\"notes\"]\n{SETTINGS}"));
    scratch.check("repo", &["lines"]).is(1, &["error[FIELD_NOT_RESERVED]"]);
}

#[test]
fn subjects_keep_their_order() {
    let subject = |at: usize| {
        format!(
            "[[subject]]\nname = \"s{at}\"\nproposed = \"proto/shop/line.proto\"\nagainst = \"history/lines\"\n"
        )
    };
    let scratch = project(&(0..200).map(subject).collect::<String>());
    let output = scratch.check("repo", &[]);
    let names: Vec<&str> = output
        .text
        .lines()
        .filter_map(|line| line.split_once(": compatible").map(|(name, _)| name))
        .collect();
    assert_eq!(names, (0..200).map(|at| format!("s{at}")).collect::<Vec<_>>());
}

#[test]
fn errors_in_the_settings_prevent_the_check() {
    let scratch = project(&SETTINGS.replace("root =", "rot ="));
    scratch.check("repo", &[]).is(2, &["protoward.toml:8:1", "`rot`", "`root`"]);
    scratch.check("repo", &["--format", "json"]).is(2, &["\"kind\": \"config\""]);
    scratch.check("repo", &["--config", "nope.toml"]).is(2, &["nope.toml", "no such file"]);
}

#[test]
fn a_missing_import_directory_is_reported_once() {
    let scratch = project(&SETTINGS.replace("[\"proto\"]", "[\"proto\", \"prto\"]"));
    let once = |output: &Output, place: &str| {
        output.is(2, &[place]);
        let count = output.text.matches("the import directory `prto` does not exist").count();
        assert_eq!(count, 1, "{}", output.text);
    };
    once(&scratch.check("repo", &[]), "protoward.toml:2:24");
    let args = ["proto/shop/line.proto", "proto/shop/order.proto", "--against", "git:HEAD", "-I", "prto"];
    once(&scratch.check("repo", &[&args[..], &["--no-config"]].concat()), "fix the `-I` option");
}
