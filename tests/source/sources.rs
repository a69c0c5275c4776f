//! `.proto` sources: imports, errors and positions.

#![expect(clippy::needless_raw_string_hashes, reason = "snapbox writes them")]

use protoward::schema::element::Aspect;
use protoward::schema::{ElementId, EnumId, MessageId};
use protoward::source::StoredSchema;
use snapbox::{assert_data_eq, str};

use super::{Dir, ORDER, root_of};

#[test]
fn a_source_and_its_imports() {
    let dir = Dir::new(&[
        (
            "proto/shop/order.proto",
            "syntax = \"proto3\"; package shop; import \"shop/item.proto\";\
            import \"google/protobuf/timestamp.proto\"; message Order { Item item = 1; google.protobuf.Timestamp at = 2; }",
        ),
        (
            "proto/shop/item.proto",
            "\u{feff}syntax = \"proto3\"; package shop; message Item {} message Unused {}",
        ),
    ]);
    let input = dir.with_paths("proto/shop/order.proto", &["elsewhere/..", "proto"]);
    assert_eq!(dir.error(input).0, "missing-proto-path");
    let input = dir.with_paths("proto/shop/order.proto", &["proto"]).expect("compiles");
    assert_eq!(input.roots(), ["shop.Order"]);
    assert!(!input.names_its_root());
    let entry = input.topic(None).expect("one message");
    assert_eq!(root_of(&entry), "shop.Order");
    let schema = entry.reconstruct().expect("a schema");
    let files: Vec<&str> = schema.pool().files.iter().map(|f| &*f.name).collect();
    assert_eq!(files.last(), Some(&"shop/order.proto"));
    assert_eq!(files.len(), 3);
    assert_eq!(root_of(&input.topic(Some("shop.Item")).expect("declared by an import")), "shop.Item");
    // Without `-I`, imports are searched for in the parent directories.
    let input = dir.load("proto/shop/order.proto").expect("compiles");
    assert_eq!(
        input.topic(None).expect("one").reconstruct().expect("a schema").pool().files[2].name,
        "order.proto".into()
    );
}

#[test]
fn comments_and_explicit_defaults_do_not_matter() {
    let dir = Dir::new(&[
        ("a/state.proto", "syntax = \"proto2\"; enum E { A = 0; } message M { optional E e = 1; }"),
        (
            "b/state.proto",
            "syntax = \"proto2\"; enum E { A = 0; } message M { optional E e = 1 [default = A]; }",
        ),
        ("a/order.proto", ORDER),
        ("b/order.proto", &format!("// why\n{}", ORDER.replace("int32", "/* how */ int32"))),
        ("c/order.proto", &ORDER.replace("int32", "int64")),
    ]);
    let entry = |name| dir.load(name).expect("compiles").topic(None).expect("one message");
    let (a, b, c) = (entry("a/order.proto"), entry("b/order.proto"), entry("c/order.proto"));
    assert!(a.is_identical(&b) && !a.is_identical(&c));
    assert!(entry("a/state.proto").is_identical(&entry("b/state.proto")));
    assert_eq!(a.fingerprint(), None, "the stored bytes are unknown");
}

#[test]
fn errors_in_sources() {
    let dir = Dir::new(&[
        ("syntax.proto", "syntax = \"proto3\";\nmessage Ä { int32 é = 1 }"),
        ("type.proto", "syntax = \"proto3\";\nmessage A {\n  Nope b = 1;\n}"),
        ("bad-import.proto", "syntax = \"proto3\"; import \"bad.proto\";"),
        ("bad.proto", "message {"),
        ("leave.proto", "import \"../x.proto\";"),
        ("elsewhere/x.proto", ORDER),
    ]);
    let names = ["syntax", "type", "bad-import", "leave"].map(|it| format!("{it}.proto"));
    assert_data_eq!(
        dir.errors(&names.each_ref().map(String::as_str)),
        str![[r#"
syntax: syntax.proto:2:9: non-ASCII characters are only allowed in strings and comments
link: type.proto:3:3: field `A.b` uses `Nope`, which is not declared here or in any imported file
syntax: bad.proto:1:9: expected a message name, found `{`
syntax: leave.proto:1:8: invalid import path "../x.proto" // write the path from an import directory, with single forward slashes

"#]]
    );
}

#[test]
fn bytes_that_are_not_utf8_may_be_in_comments() {
    let dir = Dir::new(&[]);
    dir.write("latin.proto", b"syntax = \"proto3\";\n// \xe9\n");
    dir.load("latin.proto").expect("a source");
}

#[test]
fn root_messages_of_a_source() {
    let dir = Dir::new(&[
        ("empty.proto", "syntax = \"proto3\";"),
        ("two.proto", "syntax = \"proto3\"; package p; message A { message C {} } message B {}"),
    ]);
    let [empty, two] = ["empty.proto", "two.proto"].map(|name| dir.load(name).expect("a source"));
    let errors = [empty.topic(None), two.topic(None), two.topic(Some("p.a")), two.topic(Some("C"))];
    assert_data_eq!(
        errors.map(|error| dir.line(error)).concat(),
        str![[r#"
no-root: empty.proto: `empty.proto` declares no message
no-root: two.proto: `two.proto` declares 2 messages: `p.A` and `p.B` // choose the root message of the topic: `--root p.A`
unknown-root: two.proto: no file declares a message `p.a` // did you mean `p.A`?
unknown-root: two.proto: no file declares a message `C` // did you mean `p.A.C`?

"#]]
    );
    for alias in ["p.A.C", "A.C", ".A.C"] {
        assert_eq!(root_of(&two.topic(Some(alias)).expect(alias)), "p.A.C");
    }
}

#[test]
fn nesting_and_import_chains_within_the_limits() {
    let nested = format!("syntax = \"proto3\"; {}{}", "message A {".repeat(31), "}".repeat(31));
    let dir = Dir::new(&[("nested.proto", &nested)]);
    dir.load("nested.proto").expect("not too deep");
    for n in 0..2000 {
        dir.write(
            &format!("c{n}.proto"),
            format!("import \"c{}.proto\"; message M{n} {{}}", n + 1).as_bytes(),
        );
    }
    dir.write("c2000.proto", b"message M {}");
    let entry = dir.load("c0.proto").expect("compiles").topic(None).expect("one message");
    assert_eq!(entry.reconstruct().expect("a schema").pool().files.len(), 2001);
}

#[test]
fn sources_and_descriptor_sets_have_the_same_positions() {
    let text = "syntax = \"proto2\";\npackage p;\nmessage A {\n  optional B b = 7;\n  repeated int32 c = 3 [packed = true];\n\
                \n  map<string, B> d = 4;\n  message B {\n    optional E e = 1 [default = Y];\n  }\n}\nenum E {\n  X = 0;\n  Y = 1;\n}\n";
    let dir = Dir::new(&[("places.proto", text)]);
    let made = std::process::Command::new(protoc_bin_vendored::protoc_bin_path().expect("protoc"))
        .args(["--include_source_info", "-I", &dir.path(""), "-o", &dir.path("places.binpb"), "places.proto"])
        .status();
    assert!(made.expect("protoc starts").success());
    let [source, set] =
        ["places.proto", "places.binpb"].map(|name| dir.load(name).expect(name).topic(None).expect("A"));
    let (a, entry, b, e) = (MessageId(0), MessageId(1), MessageId(2), EnumId(0));
    let value = ElementId::Field(entry, 1, Aspect::Type);
    for (part, line, column, end) in [
        (ElementId::Message(a), 3, 9, 10),
        (ElementId::Field(a, 0, Aspect::Label), 5, 3, 11),
        (ElementId::Field(a, 0, Aspect::Type), 5, 12, 17),
        (value, 7, 15, 16),
        (ElementId::Field(a, 2, Aspect::Type), 4, 12, 13),
        (ElementId::Field(a, 2, Aspect::Number), 4, 18, 19),
        (ElementId::Field(b, 0, Aspect::Default), 9, 33, 34),
        (ElementId::Enum(e), 12, 6, 7),
        (ElementId::EnumValue(e, 1), 14, 3, 9),
    ] {
        let place =
            |entry: &StoredSchema| entry.locate(part).map(|l| (l.line, l.column, l.end_line, l.end_column));
        assert_eq!(place(&source), Some((line, column, line, end)), "{part:?} of the source");
        assert_eq!(place(&set).map(|p| p.0), Some(line), "{part:?} of the set");
        // For maps, protoc has only the position of the whole type.
        let column = if part == value { 3 } else { column };
        assert_eq!(place(&set).map(|p| p.1), Some(column), "{part:?} of the set");
    }
}

#[test]
fn all_errors_in_a_directory_are_reported() {
    let source = |body: &str| format!("syntax = \"proto3\";\npackage tree;\n{body}\n");
    let errors = |one: &str, other: &str| -> Vec<(u32, u32)> {
        let dir = Dir::new(&[("tree/a.proto", &source(one)), ("tree/b.proto", &source(other))]);
        let error = dir.load("tree").expect_err("two mistakes");
        error.each().map(|error| error.location.map_or((0, 0), |at| (at.line, at.column))).collect()
    };
    assert_eq!(errors("message A { int32 = 7; }", "message B {"), [(3, 19), (4, 1)]);
    assert_eq!(
        errors("message A { Nope a = 1; }", "message B { int32 b = 1; Nope c = 2; }"),
        [(3, 13), (3, 26)]
    );
}

#[test]
fn unsupported_editions() {
    let dir = Dir::new(&[("a.proto", "edition = \"2026\"; message A { int32 a = 1; }")]);
    let entry = dir.load("a.proto").and_then(|input| input.topic(None)).expect("compiles");
    let schema = entry.reconstruct().expect("the reference runtime builds it");
    let file = &schema.pool()[schema.pool()[schema.root()].file];
    let language = file.language.as_ref().expect("the contract does not cover it");
    assert_eq!(language.to_string(), "syntax=editions, edition=EDITION_2026");
}

#[test]
fn local_types_cannot_be_used_in_other_files() {
    let dir = Dir::new(&[
        ("a.proto", "edition = \"2024\"; import \"b.proto\"; message A { B b = 1; C c = 2; }"),
        ("b.proto", "edition = \"2024\"; local message B {} message C { B b = 1; }"),
    ]);
    let error = dir.load("a.proto").expect_err("`B` cannot be used");
    assert_eq!(error.message, "field `A.b` uses `B`, which is `local` in b.proto");
}
