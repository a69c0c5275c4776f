//! Many versions, messages and references.

use itertools::Itertools;
use serde_json::{Value, json};

use crate::support::scratch::Scratch;

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn an_audit_of_many_versions_does_not_compare_all_pairs() {
    let scratch = Scratch::new();
    let version = |at: u32| json!({ "version": at, "type": "PROTOBUF_NATIVE", "data": "{}" });
    let history = |count| Value::from((1..=count).map(version).collect::<Vec<_>>()).to_string();
    scratch.write("a.json", &history(10_001));
    // The broker cannot read the latest version, so new ones are blocked.
    scratch
        .run_safely(&["audit", "a.json", "--format=json"])
        .exits_with(3, &["too large"])
        .lacks("\"readable\"");
}

/// A source in which each message uses the next one, and the last one uses the first.
fn cycle(count: usize, name: &str, field: &str) -> String {
    let name = |index: usize| {
        if index.is_multiple_of(count) {
            "Root".to_owned()
        } else {
            format!("{name}{}", index % count)
        }
    };
    let message = |index: usize| {
        format!(
            "message {} {{ {} next = 1; {field} }}\n",
            name(index),
            name(index + 1)
        )
    };
    format!(
        "syntax = \"proto3\"; {}",
        (0..count).map(message).collect::<String>()
    )
}

#[test]
fn a_change_in_each_message_of_a_cycle() {
    let scratch = Scratch::new();
    scratch.write("1.proto", &cycle(3_000, "M", "int32 x = 2;"));
    scratch.write("2.proto", &cycle(3_000, "M", "string x = 2;"));
    let output = scratch.run_safely(&[
        "check",
        "2.proto",
        "--against",
        "1.proto",
        "--strategy",
        "BACKWARD",
    ]);
    output.exits_with(1, &["and 2998 other messages", "3000 breaking changes"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
#[cfg(target_os = "linux")] // macOS rejects `ulimit -v`.
fn too_many_pairs_of_messages() {
    let scratch = Scratch::new();
    scratch.write("1.proto", &cycle(10_007, "A", ""));
    scratch.write("2.proto", &cycle(10_009, "B", ""));
    let args = ["2.proto", "--against", "1.proto", "--strategy", "BACKWARD"];
    let limited = format!("ulimit -v {} && exec \"$0\" check \"$@\"", 1 << 20);
    let mut shell = scratch.command("sh", ".");
    let output = shell
        .args(["-c", &limited, env!("CARGO_BIN_EXE_protoward")])
        .args(args)
        .output();
    let output = output.expect("a shell");
    assert_eq!(output.status.code(), Some(3), "{output:?}");
    assert!(String::from_utf8_lossy(&output.stdout).contains("COMPARISON_LIMIT_EXCEEDED"));
}

/// A registry response for a subject that references `other`.
fn response(subject: &str, version: u32, other: &str) -> Value {
    let text = format!("syntax = \"proto3\"; import \"{other}.proto\"; message {subject} {{}}");
    let reference = json!({ "name": format!("{other}.proto"), "subject": other, "version": 1 });
    json!({ "subject": subject, "version": version, "schemaType": "PROTOBUF", "references": [reference], "schema": text })
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn subjects_that_refer_to_each_other() {
    let scratch = Scratch::new();
    let name = |at: usize| format!("s{}", at % 4_000);
    let mut all: Vec<Value> = (0..4_000)
        .map(|at| response(&name(at), 1, &name(at + 1)))
        .collect();
    scratch.write("cycle.json", &Value::from(all.clone()).to_string());
    scratch
        .run_safely(&["check", "cycle.json", "--against", "cycle.json"])
        .rejects("reference each other in a cycle");
    all.extend((1..=10).map(|version| response("own", version, "s0")));
    scratch.write("own.json", &Value::from(all).to_string());
    let args = [
        "check",
        "cycle.json",
        "--against",
        "own.json",
        "--strategy",
        "FULL_TRANSITIVE",
    ];
    scratch
        .run_safely(&args)
        .exits_with(2, &["reference each other in a cycle"]);
}

#[test]
fn references_count_for_each_version() {
    let scratch = Scratch::new();
    let mut shared = response("s0", 1, "s0");
    shared["references"] = json!([]);
    shared["schema"] = format!("syntax = \"proto3\"; // {}", "x".repeat(2_000)).into();
    let own = (1..=10).map(|version| response("own", version, "s0"));
    scratch.write(
        "own.json",
        &own.chain([shared]).collect::<Value>().to_string(),
    );
    let output = scratch.run_safely(&["audit", "own.json", "--max-input-size", "8K"]);
    output.rejects("limit of 8K");
    scratch
        .run_safely(&["audit", "own.json"])
        .exits_with(0, &["10 versions"]);
}

#[test]
fn inspecting_many_files() {
    let scratch = Scratch::new();
    for at in 0..500 {
        scratch.write(
            &format!("many/{at}.proto"),
            &format!("syntax = \"proto3\"; message Number{at} {{}}"),
        );
    }
    let output = scratch.inspect("many");
    output.exits_with(0, &["message Number0 ", "message Number499 "]);
    assert!(output.text.len() < 200_000, "{} bytes", output.text.len());
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn many_files_with_the_same_name() {
    let scratch = Scratch::with_repository();
    let user = "syntax = \"proto3\"; import \"common.proto\"; message User { common.Id id = 1; }";
    let common = "syntax = \"proto3\"; package common; message Id { int32 value = 1; }";
    // Directories with numbers in their names would be read as a history.
    let names = std::iter::repeat_n('a'..='z', 3).multi_cartesian_product();
    for name in names.map(String::from_iter).take(5_000) {
        scratch.write(&format!("repo/{name}/user.proto"), user);
        scratch.write(&format!("repo/{name}/x/common.proto"), common);
    }
    scratch.commit(&[]);

    scratch.write(
        "repo/dog/x/common.proto",
        &common.replace("int32", "string"),
    );
    scratch.run_safely(&["check", "repo"]).exits_with(
        1,
        &[
            "TYPE_CHANGED",
            "repo/dog/x/common.proto",
            "1 breaking change",
        ],
    );
}

#[test]
fn many_versions_with_a_missing_import_in_a_large_repository() {
    let scratch = Scratch::with_repository();
    let text = "syntax = \"proto3\"; import \"missing.proto\"; message M { int32 a = 1; }";
    for at in 1..=1_000 {
        scratch.write(&format!("repo/history/{at}.proto"), text);
    }
    for at in 0..5_000 {
        scratch.write(&format!("repo/other/{at}.proto"), "");
    }
    scratch.commit(&[]);
    let args = [
        "check",
        "repo/history/999.proto",
        "--against",
        "repo/history",
        "--strategy",
        "FULL_TRANSITIVE",
    ];
    scratch
        .run_safely(&args)
        .exits_with(0, &["no schema changes"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn many_renamed_aliases() {
    let scratch = Scratch::new();
    for name in ["a", "b"] {
        let values: Vec<String> = (0..100_000)
            .map(|at| format!("{name}{at} = 0;\n"))
            .collect();
        scratch.write(
            &format!("{name}.proto"),
            &format!(
                "enum E {{ option allow_alias = true; {} }}",
                values.concat()
            ),
        );
    }
    scratch
        .run_safely(&["check", "b.proto", "--against", "a.proto"])
        .exits_with(0, &["1 warning", "80000 more"]);
}

#[test]
fn chains_of_public_imports_are_limited() {
    let scratch = Scratch::new();
    for at in 0..3_200 {
        scratch.write(
            &format!("all/{at}.proto"),
            &format!("import public '{}.proto';", at + 1),
        );
    }
    scratch.write("old.proto", "");
    scratch
        .run_safely(&["check", "all", "--against", "old.proto"])
        .exits_with(2, &["`import public` chains are too long"]);
}

#[test]
fn a_change_among_many_moved_copies_is_a_conflict() {
    let scratch = Scratch::new();
    for at in 0..150 {
        let with = |last| {
            format!(
                "message X {{ optional {} a = 1; }}",
                if at <= last { "int32" } else { "string" }
            )
        };
        scratch.write(&format!("old/x/s{at:03}/api/a.proto"), &with(50));
        if at > 0 {
            scratch.write(&format!("new/y/s{at:03}/api/a.proto"), &with(51));
        }
    }
    scratch
        .run_safely(&["check", "new", "--against", "tree:old"])
        .exits_with(0, &["COPY_CONFLICT"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn too_many_differing_copies_are_undecided() {
    let scratch = Scratch::new();
    for at in 1..=1000 {
        for (directory, kind) in [("old/x", "int32"), ("new/y", "string")] {
            scratch.write(
                &format!("{directory}/s{at}/a.proto"),
                &format!("message X {{ optional {kind} a{at} = {at}; }}"),
            );
        }
    }
    scratch
        .run_safely(&["check", "new", "--against", "tree:old"])
        .exits_with(3, &["too many differing copies"]);
}

#[test]
fn too_many_similar_names_are_an_error() {
    let scratch = Scratch::new();
    for package in ["a", "b"] {
        let messages: Vec<String> = (0..1_500)
            .map(|at| format!("message M{at} {{ message X {{}} }}"))
            .collect();
        scratch.write(
            &format!("{package}.proto"),
            &format!("package {package}; {}", messages.concat()),
        );
    }
    scratch
        .run_safely(&["check", "b.proto", "--against", "a.proto"])
        .exits_with(2, &["some were not compared"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn many_versions_that_share_a_large_reference() {
    let scratch = Scratch::new();
    let values: Vec<String> = (0..20_000).map(|at| format!("V{at} = {at};")).collect();
    let shared = format!("enum E {{ {} }}", values.concat());
    let shared = serde_json::json!({"subject": "e", "version": 1, "schemaType": "PROTOBUF", "schema": shared});
    let version = |at: u32| {
        let references = serde_json::json!([{"name": "e.proto", "subject": "e", "version": 1}]);
        let schema = "import 'e.proto'; message M {}";
        serde_json::json!({"subject": "m", "version": at, "schemaType": "PROTOBUF", "schema": schema, "references": references})
    };
    let all: Vec<String> = (1..=400)
        .map(version)
        .chain([shared])
        .map(|it| it.to_string())
        .collect();
    scratch.write("history.json", &all.join("\n"));
    scratch.write("m.proto", "message M {}");
    scratch
        .run_safely(&["check", "m.proto", "--against", "history.json"])
        .exits_with(2, &["their references declare"]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn many_allowed_paths_with_many_findings() {
    let scratch = Scratch::new();
    for (directory, field_type) in [("old", "int32"), ("new", "string")] {
        let fields: Vec<_> = (1..=2_000)
            .map(|number| format!("{field_type} f{number} = {number};"))
            .collect();
        scratch.write(
            &format!("{directory}/d2000/a.proto"),
            &format!("syntax = 'proto3'; message M {{\n{}\n}}", fields.join("\n")),
        );
    }
    let entries: Vec<_> = (1..=2_000)
        .map(|number| {
            format!("[[allow]]\npath = '**/d{number}/*.proto'\nreason = 'entry {number}'\n")
        })
        .collect();
    scratch.write("protoward.toml", &entries.concat());

    scratch
        .run_safely(&["check", "new", "--against", "old"])
        .exits_with(0, &["entry 2000"]);
}

#[test]
fn a_file_that_many_json_schemas_share_is_read_once() {
    let scratch = Scratch::new();
    let property = |index| (format!("p{index}"), json!({ "maxLength": index }));
    let shared = json!({ "properties": Value::Object((0..30_000).map(property).collect()) });
    let schema =
        json!({ "$schema": "http://json-schema.org/draft-07/schema#", "$ref": "../shared.json" });
    for version in ["old", "new"] {
        scratch.write(&format!("{version}/shared.json"), &shared.to_string());
        for index in 0..300 {
            scratch.write(
                &format!("{version}/events/e{index}x.json"),
                &schema.to_string(),
            );
        }
    }
    scratch
        .run_safely(&["check", "new", "--against", "old"])
        .exits_with(0, &["no schema changes"]);
}
