//! The public API: `can_read` against the broker's measured answers, and HTML rendering.

use base64::prelude::{BASE64_STANDARD, Engine};
use protoward::pip246::{InvalidSchema, Readability, RootMessage, can_read};
use protoward::{Direction, Source, Strategy, Subject, Verdict, audit, check};
use serde_json::{Value, json};

#[test]
fn can_read_agrees_with_the_core_vectors() {
    let mut compared = 0;
    for line in include_str!("../data/conformance/pairs-core.jsonl").lines() {
        let vector: Value = serde_json::from_str(line).expect("JSON");
        let expected = &vector["expect"];

        let answer = match first_problem(&vector) {
            Ok(Readability::Readable) => json!({ "compatible": true }),
            Ok(Readability::Incompatible(problem)) => json!({
                "rule": problem.rule.id,
                "path": problem.path,
                "field": problem.field,
                "writer": problem.writer,
                "reader": problem.reader,
            }),
            Ok(Readability::Undecided(why)) => {
                json!({ "rule": why.rule.id, "path": why.path, "detail": why.feature })
            }
            // The broker logs no path if it cannot build a schema either.
            Err(_) => json!({ "compatible": false, "path": null }),
        };
        for (key, value) in answer.as_object().expect("an object") {
            assert_eq!(
                *value, expected[key],
                "{}: {answer} {expected}",
                vector["id"]
            );
        }
        compared += 1;
    }
    assert_eq!(compared, 838);
}

#[test]
fn a_message_descriptor_is_the_same_as_its_encoded_set() {
    let mut compiler = protox::Compiler::new(["examples/pulsar"]).expect("a compiler");
    let pool = compiler
        .open_file("order.proto")
        .expect("a file")
        .descriptor_pool();
    let descriptor = pool.get_message_by_name("shop.Order").expect("a message");

    let converted = RootMessage::try_from(&descriptor).expect("a schema");
    let decoded = RootMessage::decode(&pool.encode_to_vec(), "shop.Order").expect("a schema");
    assert_eq!(can_read(&converted, &decoded), Readability::Readable);
}

#[test]
fn invalid_input_is_an_error() {
    // The file `a` imports `b`, and declares the message `M`.
    let set = b"\x0a\x0b\x0a\x01a\x1a\x01b\x22\x03\x0a\x01M";
    for (bytes, name, expected) in [
        (&set[..5], "M", "not a valid descriptor set"),
        (&set[..], "N", "no message `N`"),
        (&set[..], "M", "`b`"),
    ] {
        let error = RootMessage::decode(bytes, name).expect_err("an error");
        assert!(error.to_string().contains(expected), "{error}");
    }
}

/// Applies a vector's strategy as the broker does (contract, section 1).
fn first_problem(vector: &Value) -> Result<Readability, InvalidSchema> {
    let name = vector["strategy"].as_str().expect("a name");
    let strategy: Strategy = name.parse().expect("a strategy");

    for existing in vector["existing"].as_array().expect("a list") {
        if *existing == vector["proposed"] {
            continue;
        }
        let (old, new) = (message(existing)?, message(&vector["proposed"])?);
        for direction in strategy.directions() {
            let answer = match direction {
                Direction::Backward => can_read(&old, &new),
                Direction::Forward => can_read(&new, &old),
            };
            if answer != Readability::Readable {
                return Ok(answer);
            }
        }
    }
    Ok(Readability::Readable)
}

/// Loads the root message of native schema data.
fn message(data: &Value) -> Result<RootMessage, InvalidSchema> {
    let data: Value = serde_json::from_str(data.as_str().expect("text")).expect("JSON");
    let text = |key: &str| data[key].as_str().expect("text");
    let set = BASE64_STANDARD
        .decode(text("fileDescriptorSet"))
        .expect("base64");
    RootMessage::decode(&set, text("rootMessageTypeName"))
}

#[test]
fn declared_histories_apply_to_files_in_memory() {
    let order = |id_type: &str| format!("syntax = 'proto3'; message Order {{ {id_type} id = 1; }}");
    let first = ("vendor/1.proto", order("int32"));
    let old = Source::directory("old", [first.clone()]);
    let new = Source::directory("new", [first, ("vendor/2.proto", order("string"))]);
    let mut subject = Subject::new(new, [old]);
    subject.inputs.histories = vec!["new/*/{version}.proto".parse().expect("a pattern")];
    assert_eq!(check(&subject).verdict(), Verdict::Incompatible);

    subject.inputs.histories = vec!["topics/{version}.proto".parse().expect("a pattern")];
    assert_eq!(check(&subject).verdict(), Verdict::Invalid);
}

#[test]
fn an_audit_renders_as_a_page() {
    let version = |name: &str, id_type: &str| {
        let text = format!("syntax = 'proto3'; message Order {{ {id_type} id = 1; }}");
        Source::directory(name, [("order.proto", text)])
    };
    let mut subject = Subject::default();
    subject.inputs.against = vec![version("v1", "int32"), version("v2", "string")];

    let page = audit(&subject).render_html();
    for text in ["<h1>", "1 breaking change", "Order.id"] {
        assert!(page.contains(text), "no `{text}` in {page}");
    }
}
