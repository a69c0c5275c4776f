//! Compares our results with Java Avro as used by Pulsar's registry
//! (`tests/data/conformance/avro-core.jsonl`).

use std::ops::Range;

use serde_json::Value;

use super::conformance::vectors;
use crate::lang::avro::{self, AvroEncoding, AvroNode, AvroOptions, AvroSchema, ParseError};
use crate::model::{Direction, OldNew, Violation};

fn try_parse(text: &str) -> Result<AvroSchema, ParseError> {
    AvroSchema::parse_all(&[text.as_bytes()])
}

/// Returns all violations, or `None` if the comparison is too complex.
fn compare(writer: &AvroSchema, reader: &AvroSchema) -> Option<Vec<Violation<AvroNode>>> {
    let schemas = OldNew {
        old: writer,
        new: reader,
    };
    let request = AvroOptions {
        directions: &[Direction::Backward],
        encoding: AvroEncoding::Binary,
        is_in_both_versions: &|_| false,
        is_enforced: &|_| false,
    };

    let mut violations = avro::compare(schemas, &request);
    violations.retain(|violation| violation.counts_for(Direction::Backward));
    if violations.iter().any(|violation| violation.is_undecided) {
        return None;
    }
    Some(violations)
}

/// Returns the violations that Avro's own check detects. Panics if the comparison is too complex.
#[track_caller]
fn can_read(writer: &AvroSchema, reader: &AvroSchema) -> Vec<Violation<AvroNode>> {
    compare(writer, reader)
        .expect("a comparison that ends")
        .into_iter()
        .filter(|violation| violation.node.is_rejected_by_avro())
        .collect()
}

#[test]
fn avro_agrees() {
    let vectors = vectors("avro-core.jsonl");
    assert_eq!(vectors.len(), 766);
    let differences: Vec<String> = vectors.iter().filter_map(difference).collect();
    assert!(
        differences.is_empty(),
        "{} differ:\n{}",
        differences.len(),
        differences.join("\n")
    );
}

fn difference(vector: &Value) -> Option<String> {
    let (verdict, failed) = test(vector);
    let expected = vector["verdict"].as_str().expect("a verdict");
    let is_same_failure = match &vector["entry"] {
        Value::Null => true,
        entry => failed.is_some_and(|failed| {
            *entry == failed.entry && vector["direction"] == failed.direction
        }),
    };
    let is_same = verdict == expected && is_same_failure;
    (!is_same).then(|| {
        format!(
            "{}: expected {expected}, got {verdict} {failed:?}",
            vector["id"]
        )
    })
}

/// The comparison that makes a schema incompatible.
#[derive(Clone, Copy, Debug)]
struct Failure {
    /// The index of the existing schema.
    entry: usize,
    direction: &'static str,
}

/// The registry's verdict for the operation `test`, and the first comparison that fails.
fn test(vector: &Value) -> (&'static str, Option<Failure>) {
    let text = |value: &Value| value.as_str().expect("text").to_owned();
    let (strategy, proposed) = (text(&vector["strategy"]), text(&vector["proposed"]));
    let existing: Vec<String> = vector["existing"]
        .as_array()
        .expect("a history")
        .iter()
        .map(text)
        .collect();
    let parse = |text: &str| {
        try_parse(text)
            .ok()
            .filter(|schema| schema.hyphen_error.is_none())
    };
    let Some(schema) = parse(&proposed) else {
        return ("unreadable", None);
    };
    let schema_type = vector["type"].as_str().unwrap_or("AVRO");
    if schema_type == "AVRO" && schema.is_union() {
        return ("unreadable", None);
    }
    let is_transitive = strategy.ends_with("_TRANSITIVE");
    if strategy == "ALWAYS_COMPATIBLE"
        || !is_transitive && existing.last().is_none_or(|latest| *latest == proposed)
    {
        return ("compatible", None);
    }
    if strategy == "ALWAYS_INCOMPATIBLE" {
        return ("incompatible", None);
    }
    // By default, the registry does not compare schemas of this type.
    let is_compared = schema_type != "PROTOBUF";
    let first = if is_transitive { 0 } else { existing.len() - 1 };
    let entries: Option<Vec<AvroSchema>> =
        existing[first..].iter().map(|entry| parse(entry)).collect();
    let Some(entries) = entries else {
        return ("unreadable", None);
    };
    for (offset, entry) in entries.iter().enumerate().rev() {
        for (direction, writer, reader) in
            [("FORWARD", &schema, entry), ("BACKWARD", entry, &schema)]
        {
            let is_checked =
                is_compared && (strategy.starts_with(direction) || strategy.starts_with("FULL"));
            if is_checked && !can_read(writer, reader).is_empty() {
                let entry = first + offset;
                return ("incompatible", Some(Failure { entry, direction }));
            }
        }
    }
    ("compatible", None)
}

#[test]
fn schemas_can_read_themselves() {
    for vector in vectors("avro-core.jsonl") {
        let Ok(schema) = try_parse(vector["proposed"].as_str().expect("text")) else {
            continue;
        };
        let mut violations = compare(&schema, &schema).expect("a comparison that ends");
        violations.retain(|violation| {
            let message = violation.node.describe(violation).message;
            !message.contains("a record always contains itself")
        });
        assert!(violations.is_empty(), "{}: {violations:?}", vector["id"]);
    }
}

fn parse(text: &str) -> AvroSchema {
    try_parse(text).unwrap_or_else(|error| panic!("{error:?}"))
}

/// A `shop.Order` record with `fields`.
fn order(fields: &str) -> AvroSchema {
    parse(&format!(
        r#"{{"type": "record", "name": "shop.Order", "fields": [{fields}]}}"#
    ))
}

/// All problems, one per line.
fn problems(writer: &str, reader: &str) -> String {
    let line = |violation: Violation<AvroNode>| {
        format!("{}\n", violation.node.describe(&violation).message)
    };
    can_read(&order(writer), &order(reader))
        .into_iter()
        .map(line)
        .collect()
}

/// Records `R0`, `R1` and so on, each with some fields.
fn records(range: Range<usize>, fields: impl Fn(usize) -> String) -> String {
    let record = |at| {
        format!(
            r#"{{"type": "record", "name": "R{at}", "fields": [{}]}}"#,
            fields(at)
        )
    };
    range.map(record).collect::<Vec<_>>().join(",")
}

#[test]
fn deep_nesting_is_an_error() {
    for start in [
        "[",
        r#"{"type":"array","items":"#,
        r#"{"type":"record","name":"R","fields":[{"name":"a","type":"#,
    ] {
        let error = try_parse(&start.repeat(100_000)).expect_err("too deep");
        assert_eq!(error.message, "more than 500 nested arrays and objects");
    }
}

/// A cycle of records with the same simple name. Tests compare two cycles of coprime lengths.
fn cycle(count: usize) -> AvroSchema {
    let define = |at| {
        let field = format!(
            r#"{{"name": "next", "type": ["null", "n{}.R"]}}"#,
            (at + 1) % count
        );
        let record = format!(r#"{{"type": "record", "name": "n{at}.R", "fields": [{field}]}}"#);
        format!(r#"{{"name": "f{at}", "type": {record}}}"#)
    };
    order(&(0..count).map(define).collect::<Vec<_>>().join(","))
}

#[test]
fn cycles_of_different_lengths() {
    assert_eq!(can_read(&cycle(30), &cycle(31)).len(), 1);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn long_cycles_of_different_lengths() {
    let compared = compare(&cycle(2_000), &cycle(2_001));
    assert!(
        compared.is_none_or(|problems| problems.iter().any(|it| it.node.is_rejected_by_avro()))
    );
}

#[test]
fn long_chains_of_records() {
    let chain = |count: usize, last: &str| {
        let next = |at| {
            if at + 1 < count {
                format!("R{}", at + 1)
            } else {
                last.to_owned()
            }
        };
        let define = |at| {
            let record = records(at..at + 1, |at| {
                format!(r#"{{"name": "a", "type": "{}"}}"#, next(at))
            });
            format!(r#"{{"name": "f{at}", "type": {record}}}"#)
        };
        order(&(0..count).map(define).collect::<Vec<_>>().join(","))
    };
    let found = can_read(&chain(3_000, "int"), &chain(3_000, "string"));
    assert_eq!(
        found.iter().map(|it| &*it.element).collect::<Vec<_>>(),
        ["shop.R2999.a"]
    );
    assert!(compare(&chain(5_000, "int"), &chain(5_000, "string")).is_none());
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn large_unions_of_renamed_records() {
    let union = |count, namespace: &str| {
        let records = records(0..count, |_| r#"{"name": "a", "type": "int"}"#.to_owned());
        parse(&format!(
            r#"{{"type": "array", "items": [{}]}}"#,
            records.replace("\"R", &format!("\"{namespace}R"))
        ))
    };
    assert!(can_read(&union(300, "a."), &union(301, "b.")).is_empty());
    assert!(compare(&union(3_000, "a."), &union(3_001, "b.")).is_none());
}

/// Each branch of the writer's union is looked up in the reader's union.
#[test]
#[ignore = "slow: run `.ci/run large`"]
fn large_unions_that_gain_a_member() {
    let union = |count: usize| {
        let members: Vec<String> = (0..count)
            .map(|index| format!(r#"{{"type": "fixed", "name": "F{index}", "size": 1}}"#))
            .collect();
        parse(&format!(
            r#"{{"type": "array", "items": [{}]}}"#,
            members.join(",")
        ))
    };
    assert!(can_read(&union(1_000), &union(1_001)).is_empty());
    assert!(compare(&union(40_000), &union(40_001)).is_none());
}

#[test]
fn default_values_that_grow_or_never_end() {
    let tree = |last: &str| {
        let field =
            |name: &str, at| format!(r#"{{"name": "{name}", "type": "R{at}", "default": {{}}}}"#);
        let fields = |at| {
            if at < 100 {
                field("a", at + 1) + "," + &field("b", at + 1)
            } else {
                last.to_owned()
            }
        };
        format!(
            r#"{{"name": "tree", "type": [{}], "default": {{}}}}"#,
            records(0..101, fields)
        )
    };
    assert_eq!(problems("", &tree("")), "");
    let endless = tree(r#"{"name": "a", "type": ["R0", "null"], "default": null}"#);
    assert!(problems("", &endless).starts_with("the default of the new field `shop.Order.tree`"));
    for text in [tree(""), endless] {
        let schema = format!(r#"{{"type": "record", "name": "R", "fields": [{text}]}}"#);
        assert!(AvroSchema::parse_all_strictly(&[schema.as_bytes()]).is_ok());
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn long_inherited_names_are_an_error() {
    let types = records(0..2_000, |_| String::new());
    let text = format!(
        r#"{{"type": "record", "name": "{}.R", "fields": [{{"name": "a", "type": [{types}]}}]}}"#,
        "n".repeat(100_000)
    );
    assert_eq!(
        try_parse(&text).expect_err("too long").message,
        "the combined names are too long"
    );
}

/// JSON readers ignore aliases, so only they have to try every pair of union branches.
#[test]
#[ignore = "slow: run `.ci/run large`"]
fn limit_that_only_readers_of_json_reach() {
    let members = records(0..1_000, |_| r#"{"name": "a", "type": "int"}"#.to_owned());
    let old = parse(&format!("[{members}]"));
    let renamed = (0..1_000).map(|number| {
        format!(
            r#"{{"type": "record", "name": "S{number}", "aliases": ["R{number}"],
                "fields": [{{"name": "a", "type": "int"}}]}}"#
        )
    });
    let new = parse(&format!("[{}]", renamed.collect::<Vec<_>>().join(",")));

    let reaches_limit = |encoding| {
        let schemas = OldNew {
            old: &old,
            new: &new,
        };
        let directions = &[Direction::Backward];
        let violations = avro::compare(
            schemas,
            &AvroOptions {
                directions,
                encoding,
                is_in_both_versions: &|_| false,
                is_enforced: &|_| false,
            },
        );
        violations.iter().any(|violation| violation.is_undecided)
    };
    assert!(!reaches_limit(AvroEncoding::Binary));
    assert!(reaches_limit(AvroEncoding::Json));
}
