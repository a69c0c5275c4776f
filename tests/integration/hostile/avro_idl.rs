//! Avro IDL that is deeply nested or expands during translation.

use std::fmt::Write as _;

use crate::support::scratch::Scratch;

const DEEP: usize = 100_000;

const CHECK: [&str; 4] = ["check", "a.avdl", "--against", "a.avdl"];

#[test]
fn nesting() {
    let scratch = Scratch::new();
    for start in [
        "array<".repeat(DEEP),
        "union {".repeat(DEEP),
        format!("int a = {}", "[".repeat(DEEP)),
        format!("@a({}", "{\"a\":".repeat(DEEP)),
    ] {
        scratch.write("a.avdl", &format!("record R {{ {start}"));
        scratch.run_safely(&CHECK).rejects("more than 200 nested");
    }
}

#[test]
fn many_fields_with_one_large_type() {
    let scratch = Scratch::new();
    let annotation = format!("@a(\"{}\")", "x".repeat(DEEP));
    let names = "a, ".repeat(DEEP);
    scratch.write(
        "a.avdl",
        &format!("record R {{ {annotation} int {names} b; }}"),
    );
    scratch.run_safely(&CHECK).rejects("too many fields");
}

#[test]
fn long_cycle_of_imports() {
    const FILES: usize = 500;

    let scratch = Scratch::new();
    for number in 0..FILES {
        let next = (number + 1) % FILES;
        let text = format!("import idl \"f{next}.avdl\"; record R{number} {{ R{next}? next; }}");
        scratch.write(&format!("f{number}.avdl"), &text);
    }
    scratch.write("a.avdl", "import idl \"./f0.avdl\";");
    scratch.run_safely(&CHECK).exits_with(0, &[]);
}

#[test]
fn long_chain_of_records() {
    const RECORDS: usize = 5_000;

    let mut text = String::new();
    for number in 0..RECORDS {
        _ = writeln!(text, "record R{number} {{ R{}? next; }}", number + 1);
    }
    let scratch = Scratch::new();
    scratch.write("a.avdl", &format!("{text} record R{RECORDS} {{}}"));
    scratch.write("b.avdl", &format!("{text} record R{RECORDS} {{ int a; }}"));
    scratch
        .run_safely(&["check", "b.avdl", "--against", "a.avdl"])
        .exits_with(1, &["R5000.a"]);
}
