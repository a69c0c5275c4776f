//! Descriptor set inputs that no compiler would write, and what reports say about sets.

use std::fs;

use base64::Engine as _;
use serde_json::{Value, json};

use crate::support::scratch::Scratch;

/// Encodes a length-delimited field with a one-byte tag.
fn field(tag: u8, bytes: &[u8]) -> Vec<u8> {
    let length = u8::try_from(bytes.len())
        .ok()
        .filter(|length| *length < 128)
        .expect("a length of one byte");
    [&[tag, length], bytes].concat()
}

/// A set with one file, which declares an empty message. Sets can be concatenated.
fn file(name: &str, imports: &[&str], message: &str, more: &[u8]) -> Vec<u8> {
    let mut out = field(0x0a, name.as_bytes());
    out.extend(field(0x12, b"shop"));
    out.extend(
        imports
            .iter()
            .flat_map(|import| field(0x1a, import.as_bytes())),
    );
    out.extend(field(0x22, &field(0x0a, message.as_bytes())));
    out.extend(field(0x62, b"proto3"));
    out.extend(more);
    field(0x0a, &out)
}

fn item(more: &[u8]) -> Vec<u8> {
    file("item.proto", &[], "Item", more)
}

fn order(more: &[u8]) -> Vec<u8> {
    file("order.proto", &["item.proto"], "Order", more)
}

/// Source info that places the first message on `line` (1-based).
fn on_line(line: u8) -> Vec<u8> {
    field(
        0x4a,
        &field(0x0a, &[0x0a, 2, 4, 0, 0x12, 3, line - 1, 0, 1]),
    )
}

fn write(scratch: &Scratch, name: &str, sets: &[Vec<u8>]) {
    fs::write(scratch.path.join(name), sets.concat()).expect("a file");
}

/// Runs a command, checks its exit code, and returns its JSON.
#[track_caller]
fn run(scratch: &Scratch, command: &str, exit: i32) -> Value {
    let args: Vec<&str> = command
        .split(' ')
        .chain(["--format=json", "--output=out"])
        .collect();
    scratch.run(".", &args, &[]).exits_with(exit, &[]);
    serde_json::from_slice(&fs::read(scratch.path.join("out")).expect("a report")).expect("JSON")
}

#[track_caller]
fn candidates(scratch: &Scratch, name: &str) -> Value {
    run(scratch, &format!("inspect {name}"), 0)["inputs"][0]["candidates"].take()
}

#[test]
fn the_root_is_in_the_file_that_no_other_one_imports() {
    let scratch = Scratch::new();
    write(&scratch, "set.binpb", &[item(b""), order(b"")]);
    assert_eq!(candidates(&scratch, "set.binpb"), json!(["shop.Order"]));
    run(&scratch, "inspect set.binpb --root shop.Item", 0);

    write(
        &scratch,
        "two.pb",
        &[item(b""), file("user.proto", &[], "User", b"")],
    );
    assert_eq!(
        candidates(&scratch, "two.pb"),
        json!(["shop.Item", "shop.User"])
    );
    scratch
        .check(".", &["two.pb", "--against=set.binpb", "--as=test"])
        .exits_with(2, &["--root"]);
}

#[test]
fn positions_and_the_extensions_of_buf_do_not_make_another_schema() {
    let scratch = Scratch::new();
    let is_import = |yes: bool| vec![0xd2, 0xf6, 0x03, 2, 8, u8::from(yes)];
    write(&scratch, "set.binpb", &[item(b""), order(b"")]);
    write(
        &scratch,
        "image",
        &[
            item(&is_import(true)),
            order(&[on_line(3), is_import(false)].concat()),
        ],
    );
    let report = run(&scratch, "check image --against set.binpb --as test", 0);
    assert_eq!(report["subjects"][0]["comparisons"][0]["identical"], true);
}

#[test]
fn a_topic_with_an_import_cycle_is_undecided() {
    let scratch = Scratch::new();
    write(&scratch, "set.binpb", &[item(b""), order(b"")]);
    write(
        &scratch,
        "cycle.pb",
        &[
            file("item.proto", &["order.proto"], "Item", b""),
            order(b""),
        ],
    );
    let report = run(&scratch, "check cycle.pb --against set.binpb --as test", 3);
    assert_eq!(
        report["findings"][0]["rule"],
        "SCHEMA_RECONSTRUCTION_FAILED"
    );
}

#[test]
fn the_last_file_with_a_name_counts() {
    let scratch = Scratch::new();
    write(
        &scratch,
        "twice.pb",
        &[file("item.proto", &[], "Old", b""), item(b"")],
    );
    assert_eq!(candidates(&scratch, "twice.pb"), json!(["shop.Item"]));
    scratch
        .run(".", &["inspect", "twice.pb", "--root=shop.Old"], &[])
        .exits_with(2, &["shop.Old"]);
}

#[test]
fn positions_come_from_the_last_file_with_a_name() {
    let scratch = Scratch::new();
    scratch.write("old.proto", "syntax = 'proto3'; message Old {}");
    for (infos, line) in [
        (vec![on_line(5), on_line(7)], Some(7)),
        (vec![on_line(5), vec![]], None),
        (vec![on_line(5), vec![0x4a, 0]], None),
        (vec![vec![], on_line(7)], Some(7)),
        // Source information can be split.
        (vec![[on_line(7), on_line(9)].concat()], Some(7)),
    ] {
        write(
            &scratch,
            "new.binpb",
            &infos.iter().map(|info| item(info)).collect::<Vec<_>>(),
        );
        let report = run(&scratch, "check new.binpb --against old.proto --as test", 1);
        assert_eq!(
            report["findings"][0]["location"]["line"].as_u64(),
            line,
            "{infos:?}"
        );
    }
}

#[test]
fn sources_and_descriptor_sets_have_the_same_positions() {
    const OLD: &str = "syntax = 'proto2';
message A {
  optional int32 type = 1;
  optional int32 number = 2;
  optional int32 label = 3;
  map<string, int32> map = 4;
  optional B b = 5;
  message B {
    optional E e = 1 [default = X];
  }
}
enum E {
  X = 0;
  Y = 1;
}";
    let edits = [
        ("int32 type", "string type"),
        ("number = 2", "number = 7"),
        ("optional int32 label", "repeated int32 label"),
        ("int32>", "string>"),
        ("default = X", "default = Y"),
        ("Y = 1;", "Y = 1;\n  Z = 2;"),
    ];
    let scratch = Scratch::new();
    scratch.write("old.proto", OLD);
    scratch.write(
        "new.proto",
        &edits
            .iter()
            .fold(OLD.to_owned(), |text, (old, new)| text.replace(old, new)),
    );
    let protoc = protoc_bin_vendored::protoc_bin_path().expect("protoc");
    let mut protoc = scratch.command(protoc.to_str().expect("UTF-8"), ".");
    protoc.args(["--include_source_info", "-o", "new.binpb", "new.proto"]);
    assert!(protoc.status().expect("protoc starts").success());

    let positions = |name: &str| {
        let report = run(&scratch, &format!("check {name} --against old.proto"), 1);
        let findings = report["findings"].as_array().expect("findings");
        let position =
            |finding: &Value| ["line", "column"].map(|key| finding["location"][key].as_u64());
        let mut all: Vec<_> = findings
            .iter()
            .map(|it| position(it).map(Option::unwrap_or_default))
            .collect();
        all.sort_unstable();
        all
    };
    assert_eq!(
        positions("new.proto"),
        [[3, 12], [4, 27], [5, 3], [6, 3], [9, 33], [15, 3]]
    );
    // For maps, protoc only records the span of the whole type.
    assert_eq!(
        positions("new.binpb"),
        [[3, 12], [4, 27], [5, 3], [6, 3], [9, 33], [15, 3]]
    );
}

#[test]
fn damaged_sets_are_input_errors() {
    let scratch = Scratch::new();
    let whole = item(b"");
    for (name, bytes) in [
        ("text.desc", b"some text".to_vec()),
        ("empty.desc", vec![]),
        ("no-files.desc", b"\x10\x01".to_vec()),
        ("garbage.desc", b"\xff\xfe\xfd".to_vec()),
        ("truncated.desc", whole[..whole.len() - 1].to_vec()),
        // The name's length prefix exceeds the enclosing message.
        (
            "message.desc",
            [whole.clone(), order(&field(0x22, &[0x0a, 99]))].concat(),
        ),
        // `features` contains an unterminated varint.
        ("features.desc", item(b"\x42\x05\x92\x03\x02\x08\xff")),
    ] {
        write(&scratch, name, &[bytes]);
        scratch
            .run(".", &["inspect", name], &[])
            .exits_with(2, &[name]);
    }
}

/// Otherwise, the check would pass without comparing anything.
#[test]
fn a_set_without_an_import_is_an_error() {
    let scratch = Scratch::new();
    write(&scratch, "lonely.desc", &[order(b"")]);
    scratch
        .check(".", &["lonely.desc", "--against=lonely.desc"])
        .exits_with(2, &["item.proto", "--include_imports"]);
}

#[test]
fn a_directory_can_contain_versions_in_all_formats() {
    let scratch = Scratch::new();
    let source = "syntax = 'proto3'; package shop; message Item {}";
    let native = json!({
        "fileDescriptorSet": base64::engine::general_purpose::STANDARD.encode(item(b"")),
        "rootMessageTypeName": "shop.Item",
        "rootFileDescriptorName": "item.proto",
    });
    let response =
        |version: u64| json!({"version": version, "type": "PROTOBUF_NATIVE", "data": native});
    scratch.write("h/1.proto", source);
    write(&scratch, "h/2.binpb", &[item(b"")]);
    scratch.write("h/3/shop/item.proto", source);
    scratch.write("h/4.json", &native.to_string());
    scratch.write("h/5.json", &response(5).to_string());
    scratch.write("h/6.json", &json!([response(7), response(6)]).to_string());
    scratch.write("h/v8/notes.txt", "");
    write(&scratch, "h/v8/item.pb", &[item(b"")]);
    scratch.write("new.proto", source);

    let report = run(
        &scratch,
        "check new.proto --against h --strategy BACKWARD_TRANSITIVE",
        0,
    );
    let comparisons = report["subjects"][0]["comparisons"]
        .as_array()
        .expect("comparisons");
    let versions: Vec<&Value> = comparisons
        .iter()
        .map(|comparison| &comparison["version"])
        .collect();
    assert_eq!(json!(versions), json!([1, 2, 3, 4, 5, 6, 7, 8]));
}
