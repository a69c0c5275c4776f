//! Text output of `check` for multiple versions, unusual elements and many findings.
//! `rule_pages.rs` covers per-rule output.

use std::fmt::Write as _;

use crate::support::scratch::Scratch;
use crate::support::snapshot::snapshot;

fn order(fields: &str) -> String {
    format!("syntax = \"proto3\";\npackage shop;\nmessage Order {{\n{fields}\n}}\n")
}

/// A history of three versions, and a schema that changes three fields. One change breaks all versions, one only some of them,
/// and one is accepted.
fn shop(directory: &Scratch) {
    for (version, total) in [(1, "double"), (2, "double"), (3, "int32")] {
        directory.write(
            &format!("history/v{version}.proto"),
            &order(&format!(
                "  int64 id = 1;\n  {total} total = 2;\n  int32 count = 3;"
            )),
        );
    }
    directory.write(
        "order.proto",
        &order("  string id = 1;\n  double total = 2;\n  int64 count = 3;"),
    );
    let entry = |element: &str| {
        format!(
            "[[subject.allow]]\nrule = \"TYPE_CHANGED\"\nelement = \"{element}\"\nreason = \"small numbers only\"\n"
        )
    };
    let subject = "[[subject]]\nname = \"orders\"\nproposed = \"order.proto\"\nagainst = \"history\"\nstrategy = \"FULL_TRANSITIVE\"\n";
    directory.write(
        "protoward.toml",
        &[subject, &entry("shop.Order.count")].concat(),
    );
}

#[test]
fn versions_accepted_findings_and_notes() {
    let directory = Scratch::new();
    shop(&directory);
    let mut out = String::new();
    for args in [
        "--config protoward.toml",
        "--config protoward.toml --quiet",
        "--config protoward.toml --deny warnings",
        "--config protoward.toml --format short --color always",
        "order.proto --against history --no-config --color always",
    ] {
        writeln!(
            out,
            "$ protoward check {args}\n{}",
            directory.transcript(args)
        )
        .expect("memory");
    }
    snapshot("tests/snapshots/text/versions.txt", &out);
}

#[test]
fn the_worst_impact_of_all_versions_is_shown() {
    let directory = Scratch::new();
    for (version, kind) in [(1, "string"), (2, "int32")] {
        directory.write(
            &format!("history/v{version}.proto"),
            &order(&format!("{kind} id = 1;")),
        );
    }
    directory.write("order.proto", &order("int64 id = 1;"));
    let text = directory.transcript("order.proto --against history --strategy BACKWARD_TRANSITIVE");
    assert!(
        text.contains("lost (BACKWARD): {\"id\": \"abc\"} written in v1.proto reads as {} here"),
        "{text}"
    );
}

/// Changed map values and replaced types.
#[test]
fn maps_and_replaced_types() {
    let directory = Scratch::new();
    let file = |value: &str, item: &str, request: &str| {
        format!(
            "syntax = \"proto3\";\npackage shop;\nmessage Order {{\n  map<string, {value}> stock = 1;\n  {item} item = 2;\n  string last = 18999;\n}}\n\
             service Shop {{ rpc Buy({request}) returns (A); }}\n\
             message A {{ int32 x = 1; }}\nmessage B {{ string x = 1; }}\nmessage C {{ B b = 1; }}\nmessage D {{ bytes b = 1; }}\n"
        )
    };
    directory.write("old.proto", &file("int32", "A", "C"));
    directory.write("new.proto", &file("int64", "B", "D"));
    snapshot(
        "tests/snapshots/text/elements.txt",
        &directory.transcript("new.proto --against old.proto"),
    );
}

/// Long source lines must not make this slow.
#[test]
fn only_the_first_findings_are_shown_in_full() {
    let directory = Scratch::new();
    for end in ["\n", " "] {
        let fields = |kind: &str| {
            (1..=2_000)
                .map(|number| format!("{kind} f{number} = {number};{end}"))
                .collect::<Vec<_>>()
                .concat()
        };
        directory.write("old.proto", &order(&fields("int32")));
        directory.write("new.proto", &order(&fields("string")));
        let text = directory.transcript("new.proto --against old.proto");
        let count = |start: &str| text.lines().filter(|line| line.starts_with(start)).count();
        // The third `error[…]` line summarizes the remaining findings.
        assert_eq!((count("error[TYPE_CHANGED]"), count("new.proto:")), (3, 10));
        assert_eq!(
            count("2000 breaking changes"),
            1,
            "{}",
            text.lines().last().unwrap_or_default()
        );
    }
}
