//! Checks against saved responses from registries.

use serde_json::{Value, json};

use crate::support::scratch::{Output, Scratch};

fn check(name: &str, proposed: &str, history: &Value, options: &[&str]) -> Output {
    let s = Scratch::new();
    s.write(name, proposed);
    s.write("history.json", &history.to_string());
    s.check(".", &[&[name, "--against", "history.json"], options].concat())
}

fn record(field: &Value) -> String {
    json!({"type": "record", "name": "R", "fields": [{"name": "a", "type": field}]}).to_string()
}

fn proto(body: &str) -> String {
    format!("syntax = 'proto3'; message M {{ {body} }}")
}

fn confluent(body: &str) -> Value {
    json!({"schemaType": "PROTOBUF", "schema": proto(body)})
}

#[test]
fn a_response_may_spell_out_the_entry_of_a_map() {
    let history = confluent(
        "repeated AEntry a = 1; message AEntry { option map_entry = true; string key = 1; int32 value = 2; }",
    );
    check("m.proto", &proto("map<string, int32> a = 1;"), &history, &[]).is(0, &[]).lacks("note");
    check("m.proto", &proto("map<string, bytes> a = 1;"), &history, &[]).is(1, &["from int32 to bytes"]);
}

#[test]
fn an_entry_may_contain_itself() {
    let endless = confluent(
        "repeated E a = 1; message E { option map_entry = true; string key = 1; repeated E value = 2; }",
    );
    check("m.json", &endless.to_string(), &confluent("int32 a = 1;"), &[]).is(1, &["`M.a`"]);
    let endless = confluent("repeated E a = 1; message E { option map_entry = true; E value = 2; }");
    check("m.json", &endless.to_string(), &confluent("map<string, int32> a = 1;"), &[]).is(1, &[]);
}

#[test]
fn a_transitive_strategy_needs_more_than_the_latest_version() {
    let schema = record(&json!("int"));
    let history = |version| json!({"version": version, "type": "AVRO", "data": schema});
    check("r.avsc", &schema, &history(1), &["--strategy=FULL_TRANSITIVE"]).is(0, &["only version 1"]);
    check("r.avsc", &schema, &history(0), &["--strategy=FULL_TRANSITIVE"]).is(0, &[]).lacks("only version");
    check("r.avsc", &schema, &history(1), &[]).is(0, &[]).lacks("only version");
}

#[test]
fn logical_types_must_keep_their_meaning() {
    let logical = |name, logical| json!({"type": name, "logicalType": logical, "precision": 9});
    for (old, new, exit) in [
        (logical("int", "date"), logical("long", "timestamp-millis"), 1),
        (logical("long", "time-micros"), logical("long", "timestamp-micros"), 1),
        (json!("string"), logical("bytes", "decimal"), 1),
        (logical("bytes", "decimal"), json!("string"), 1),
        (json!("string"), logical("string", "uuid"), 0),
        (json!("long"), logical("long", "timestamp-millis"), 0),
    ] {
        check(
            "r.avsc",
            &record(&new),
            &json!({"schema": record(&old)}),
            &["--contract=wire", "--strategy=BACKWARD"],
        )
        .is(exit, &[]);
    }
}

#[test]
fn the_broker_has_its_own_words_for_invalid_avro_schemas() {
    let upload = json!({"type": "JSON", "schema": record(&json!("nothing"))}).to_string();
    let output = check("r.json", &upload, &json!([]), &["--as=register", "--format=broker"]);
    assert!(output.text.starts_with("Invalid schema definition data for JSON schema\n"), "{output:?}");
}

#[test]
fn a_new_key_type_is_mentioned_although_the_broker_accepts_it() {
    let pair = |key| json!({"type": "KEY_VALUE", "data": {"key": "", "value": ""}, "properties": {"key.schema.type": key}});
    check("r.json", &pair("INT64").to_string(), &pair("STRING"), &["--as=test"])
        .is(0, &["from STRING / BYTES to INT64 / BYTES"])
        .lacks("nothing has changed");
}

#[test]
fn a_file_has_the_type_of_the_latest_version() {
    let schema = record(&json!("int"));
    let history = json!([{"type": "JSON", "data": schema}, {"type": "AVRO", "data": record(&json!("long"))}]);
    check("r.avsc", &schema, &history, &["--as=register"]).is(1, &[]).lacks("already registered");
    check("r.avsc", &schema, &history, &["--strategy=FORWARD_TRANSITIVE"])
        .is(1, &["JSON", "only older versions"]);
}

#[test]
fn aliases_do_not_help_readers_of_json() {
    let schema = record(&json!("int"));
    let renamed = schema.replace(r#""a""#, r#""b", "aliases": ["a"]"#);
    check("r.avsc", &renamed, &json!({"type": "JSON", "data": schema}), &["--strategy=BACKWARD"])
        .is(0, &["aliases do not apply to JSON data"]);
}

#[test]
fn an_unsupported_version_in_the_registry_is_named_as_the_cause() {
    let history = json!({"schemaType": "PROTOBUF", "schema": "message M { extensions 5; }"});
    check("m.proto", "message M {}", &history, &["--as=register"])
        .is(3, &["a registered version has this construct"]);
}

#[test]
fn an_invalid_default_in_the_first_version_gets_a_note() {
    let schema = record(&json!("int")).replace(r#""a""#, r#""a", "default": null"#);
    check("r.avsc", &schema, &json!([]), &["--as=register"]).is(0, &["then rejects every registration"]);
}

#[test]
fn promotions_that_round_get_a_note() {
    let promote = |old: &str| {
        check(
            "r.avsc",
            &record(&json!("double")),
            &json!({"schema": record(&json!(old))}),
            &["--strategy=BACKWARD"],
        )
    };
    promote("long").is(0, &["from long to double, which cannot hold every old value"]);
    promote("int").is(0, &[]).lacks("note");
}
