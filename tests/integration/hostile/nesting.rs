//! Deep nesting in all formats must not overflow the stack.

use super::{SMALL, descriptor_set, field};
use crate::support::scratch::Scratch;

const DEEP: usize = 100_000;

#[test]
fn sources() {
    let scratch = Scratch::new();
    for (text, error) in [
        ("message M{".repeat(DEEP), "nested more than 31 levels deep"),
        (
            "message M{optional group G=1{".repeat(DEEP),
            "nested more than 31 levels deep",
        ),
        (
            "message M{oneof o{".repeat(DEEP),
            "expected `=` and the field number",
        ),
        (
            format!("message M {{ option {}x = 1; }}", "(".repeat(DEEP)),
            "expected an option name",
        ),
        (
            format!("message M {{ option (x) = {}1; }}", "-".repeat(DEEP)),
            "expected a value",
        ),
        (
            format!("message M {{ int32 a = 1 {}; }}", "[".repeat(DEEP)),
            "expected an option name",
        ),
        (
            format!("package a{};", ".a".repeat(DEEP)),
            "package names cannot exceed",
        ),
        (
            format!(
                "message M {{ map<int32,{} x = 1; }}",
                "map<int32,".repeat(DEEP)
            ),
            "expected `>`, found `<`",
        ),
        ("/*".repeat(99), "inside a block comment"),
    ] {
        scratch.write("a.proto", &format!("syntax = \"proto2\";\n{text}"));
        scratch.inspect("a.proto").rejects(error);
    }
    // Custom options are skipped.
    for (open, close) in [("a{", "}"), ("a<", ">"), ("a:[", "]")] {
        let (open, close) = (open.repeat(DEEP), close.repeat(DEEP));
        scratch.write(
            "a.proto",
            &format!("syntax = \"proto2\";\nmessage M {{ option (x) = {{{open}{close}}}; }}"),
        );
        scratch.inspect("a.proto").exits_with(0, &[]);
    }
}

#[test]
fn descriptors() {
    let scratch = Scratch::new();
    let groups = [0x9b, 0x06].repeat(DEEP);
    let mut messages = field(1, b"N");
    for _ in 0..200 {
        messages = [field(1, b"N"), field(3, &messages)].concat();
    }
    for (bytes, error) in [
        (
            descriptor_set(&field(4, &messages)),
            "messages nested more than 100 deep",
        ),
        (descriptor_set(&groups), "groups nested more than 100 deep"),
        (
            [groups.clone(), descriptor_set(b"")].concat(),
            "groups nested more than 100 deep",
        ),
        (
            descriptor_set(&field(8, &groups)),
            "groups nested more than 100 deep",
        ),
    ] {
        scratch.write_bytes("a.binpb", &bytes);
        scratch.inspect("a.binpb").rejects(error);
    }
}

#[test]
fn json_and_settings() {
    let scratch = Scratch::new();
    let [open, close] = ["[", "]"].map(|brace| brace.repeat(DEEP));
    scratch.write(
        "a.json",
        &format!("{{\"x\":{open}{close},\"fileDescriptorSet\":\"\"}}"),
    );
    scratch
        .inspect("a.json")
        .exits_with(3, &["more than 1000 nested arrays and objects"]);
    for (text, error) in [
        (open.clone(), "EOF while parsing a list"),
        (format!("{open}{close}"), "item 1: expected an object"),
        (
            format!("{{\"type\":\"KEY_VALUE\",\"data\":{open}{close}}}"),
            "`data` of a KEY_VALUE schema: expected an object",
        ),
    ] {
        scratch.write("a.json", &text);
        scratch.inspect("a.json").rejects(error);
    }
    let object = format!("{}1{}", "{\"a\":".repeat(DEEP), "}".repeat(DEEP));
    scratch.write(
        "a.json",
        &format!("{{\"type\":\"PROTOBUF_NATIVE\",\"data\":{object}}}"),
    );
    scratch
        .inspect("a.json")
        .exits_with(3, &["not a valid schema"]);
    for (text, error) in [
        (format!("x = {open}{close}"), "recursion"),
        (
            format!("x = {}1{}", "{a=".repeat(DEEP), "}".repeat(DEEP)),
            "recursion",
        ),
        (format!("{}a = 1", "a.".repeat(DEEP)), "recursion"),
        (format!("[{}a]", "a.".repeat(DEEP)), "recursion"),
        (
            format!("proto-path = [{}", "\"x\",".repeat(DEEP)),
            "unclosed array",
        ),
    ] {
        scratch.write("protoward.toml", &text);
        let output = scratch.run_safely(&["check"]);
        assert!(output.text.len() < 50_000, "{} bytes", output.text.len());
        output.exits_with(2, &[error, "protoward.toml"]);
    }
}

#[test]
fn imports() {
    const LONG: usize = 1_000;
    for kind in ["", "public "] {
        let scratch = Scratch::new();
        for at in 0..LONG {
            let import = if at + 1 < LONG {
                format!("import {kind}\"f{}.proto\";", at + 1)
            } else {
                String::new()
            };
            let text = format!(
                "syntax = \"proto3\"; package a; {import}\nmessage M{at} {{ int32 a = 1; }}\n"
            );
            scratch.write(&format!("f{at}.proto"), &text);
        }
        scratch.inspect("f0.proto").exits_with(0, &["message a.M0"]);
    }
    let scratch = Scratch::new();
    scratch.write(
        "a.proto",
        &SMALL.replace("package", "import \"b.proto\"; package"),
    );
    scratch.write(
        "b.proto",
        "syntax = \"proto3\"; import \"a.proto\"; import \"b.proto\";\n",
    );
    scratch
        .inspect("a.proto")
        .rejects("imports `a.proto`, which imports it in turn");
}
