//! The exact work limit (contract, section 5, "Measured").

use serde::Deserialize;
use serde_json::Value;

use crate::support::scratch::Scratch;

#[derive(Debug, PartialEq, Deserialize)]
struct Work {
    graph: u64,
    total: u64,
    limit: u64,
}

/// Checks whether `reader` can read `writer`'s `Root` message, and returns the JSON subject.
fn compare(writer: &str, reader: &str) -> Value {
    let scratch = Scratch::new();
    scratch.write("old.proto", &format!("syntax = \"proto2\";\n{writer}"));
    scratch.write("new.proto", &format!("syntax = \"proto2\";\n{reader}"));
    let args = "check new.proto --against old.proto --profile pulsar --root Root --strategy BACKWARD --format json";
    let mut command = scratch.command(env!("CARGO_BIN_EXE_protoward"), ".");
    let output = command
        .args(args.split(' '))
        .output()
        .expect("the program runs");
    let report: Value = serde_json::from_slice(&output.stdout).expect("a report");
    crate::support::only_subject(&report)
}

/// A message with `count` fields, whose numbers are multiples of `apart`.
fn flat(count: usize, apart: usize) -> String {
    let field = |index: usize| format!("optional int32 f{index} = {};", index * apart);
    format!(
        "message Root {{ {} }}",
        (1..=count).map(field).collect::<String>()
    )
}

/// Returns the work for a comparison, or the path, work and limit if the limit is exceeded.
fn cost(writer: &str, reader: &str) -> Result<Work, (String, u64, u64)> {
    let subject = compare(writer, reader);
    let finding = &subject["findings"][0];
    if finding["rule"] != "COMPARISON_LIMIT_EXCEEDED" {
        return Ok(
            Work::deserialize(&subject["comparisons"][0]["work"]).expect("a comparison that ends")
        );
    }
    let occurrence = &finding["occurrences"][0];
    let number = |key: &str| occurrence[key].as_u64().expect("a number");
    Err((
        occurrence["path"].as_str().expect("a path").to_owned(),
        number("work"),
        number("limit"),
    ))
}

#[test]
fn a_new_field_in_a_flat_message_costs_seven_units_per_field() {
    let cost = |count| cost(&flat(count, 1), &flat(count + 1, 1)).map(|work| work.total);
    assert_eq!(cost(1), Ok(19));
    assert_eq!(cost(14_284), Ok(100_000));
    assert_eq!(cost(14_285), Err(("Root".to_owned(), 100_007, 100_000)));
}

#[test]
fn sparse_numbers_cost_nothing() {
    let cost = |apart| cost(&flat(500, apart), &flat(501, apart));
    assert_eq!(cost(1), cost(1_000_000));
}

#[test]
fn an_enum_costs_six_units_per_value() {
    let with = |count: usize, more: &str| {
        let values = (0..count)
            .map(|at| format!("V{at} = {at};"))
            .collect::<Vec<_>>()
            .concat();
        format!("message Root {{ optional E f1 = 1; {more} }} enum E {{ {values} }}")
    };
    let cost = |count| {
        cost(&with(count, ""), &with(count, "optional int32 f2 = 2;")).map(|work| work.total)
    };
    assert_eq!(cost(3), Ok(40));
    assert_eq!(cost(16_663), Ok(100_000));
    assert_eq!(cost(16_664), Err(("Root.f1".to_owned(), 100_006, 100_000)));
}

#[test]
fn cycles_cost_their_least_common_multiple() {
    let cycle = |length: usize| {
        let name = |at: usize| {
            if at.is_multiple_of(length) {
                "Root".to_owned()
            } else {
                format!("M{}", at % length)
            }
        };
        let message = |at| {
            format!(
                "message {} {{ optional {} f = 1; }}",
                name(at),
                name(at + 1)
            )
        };
        (0..length).map(message).collect::<String>()
    };
    let cost = |one, other| cost(&cycle(one), &cycle(other));
    assert_eq!(
        cost(3, 4),
        Ok(Work {
            graph: 30,
            total: 78,
            limit: 480
        })
    );
    let (path, work, limit) = cost(101, 103).expect_err("more than 16 times the support scans");
    assert_eq!((work, limit), (13_090, 13_088));
    assert!(path.starts_with("Root.f.f."));
}

#[test]
fn a_comparison_continues_after_the_limit() {
    let with =
        |last: &str| flat(14_999, 1).replace('}', &format!("optional {last} last = 16000; }}"));
    let subject = compare(&with("int32"), &with("string"));
    let findings = subject["findings"].as_array().expect("findings");
    let rules: Vec<&Value> = findings.iter().map(|finding| &finding["rule"]).collect();
    assert_eq!(rules, ["COMPARISON_LIMIT_EXCEEDED", "TYPE_CHANGED"]);
    assert_eq!(subject["comparisons"][0]["work"], Value::Null);
}
