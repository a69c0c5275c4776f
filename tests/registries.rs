//! Responses of registries that are incomplete, and changes that a registry accepts although they affect values.

use serde_json::{Value, json};

use crate::support::scratch::Scratch;

fn record(name: &str, field: impl Into<Value>) -> String {
    json!({"type": "record", "name": name, "fields": [{"name": "a", "type": field.into()}]}).to_string()
}

#[test]
fn avro_references_are_resolved_in_the_response() {
    let s = Scratch::new();
    let references = json!([{"name": "Money", "subject": "money", "version": 3}]);
    let order = json!({"subject": "orders", "version": 1, "schema": record("Order", "Money"), "references": references});
    let money = json!({"subject": "money", "version": 3, "schema": record("Money", "int")});
    s.write("order.avsc", &record("Order", "Money"));
    s.write("money.avsc", &record("Money", "string"));
    let args = ["order.avsc", "--against", "old.json"];
    s.write("old.json", &order.to_string());
    s.check(".", &args).is(2, &["append the response for `money` (version 3)"]);
    s.write("old.json", &format!("{order}{money}"));
    s.check(".", &args).is(1, &["`Money.a` changed from int to string"]).lacks("append");
}

#[test]
fn a_file_is_no_substitute_for_a_reference() {
    let s = Scratch::new();
    let order = "import 'money.proto'; message Order { optional Money sum = 1; }";
    let references = json!([{"name": "money.proto", "subject": "money", "version": 3}]);
    s.write(
        "old.json",
        &json!({"schemaType": "PROTOBUF", "schema": order, "references": references}).to_string(),
    );
    s.write("order.proto", order);
    s.write("money.proto", "message Money {}");
    s.check(".", &["order.proto", "--against", "old.json"])
        .is(0, &["to find changes in `money.proto`, append"]);
}

#[test]
fn only_the_wire_contract_compares_legacy_protobuf() {
    let s = Scratch::new();
    s.write("old.json", &json!({"type": "PROTOBUF", "data": record("Order", "int")}).to_string());
    s.write("new.avsc", &record("Order", "string"));
    s.check(".", &["new.avsc", "--against", "old.json"])
        .is(0, &["fields were not compared", "compare the `.proto` files"]);
    s.check(".", &["new.avsc", "--against", "old.json", "--contract", "wire"]).is(1, &["from int to string"]);
}

#[test]
fn the_wire_contract_compares_symbols_and_scales() {
    let symbols = |symbols: &[&str]| json!({"type": "enum", "name": "E", "symbols": symbols});
    let decimal =
        |scale: u8| json!({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale});
    let event = |name: &str| json!({"type": "record", "name": name, "fields": []});
    let time = |unit: &str| json!({"type": "long", "logicalType": unit});
    for (old, new, exits, text) in [
        (symbols(&["A", "B"]), symbols(&["A"]), [1, 0], "symbol `E.B` was removed"),
        (symbols(&["A"]), symbols(&["A", "B"]), [0, 1], "symbol `E.B` was added"),
        (time("timestamp-millis"), time("timestamp-micros"), [1, 1], "= misread"),
        (json!([event("A")]), json!([event("A"), event("B")]), [0, 1], "old readers read it as `A`"),
        (json!([event("A"), event("B")]), json!([event("A")]), [1, 0], "`B` was removed from a union"),
        (decimal(2), decimal(4), [1, 1], "= misread"),
    ] {
        let s = Scratch::new();
        s.write("1.avsc", &record("Order", old));
        s.write("2.avsc", &record("Order", new));
        let check = |options: &[&str]| s.check(".", &[&["2.avsc", "--against", "1.avsc"], options].concat());
        check(&[]).is(0, &["note[AVRO_VALUES_AFFECTED]"]);
        check(&["--contract=wire"]).is(1, &[text, "1 breaking change"]);
        for (strategy, exit) in ["BACKWARD", "FORWARD"].into_iter().zip(exits) {
            check(&["--contract=wire", "--strategy", strategy]).is(exit, &[]).lacks("note[");
        }
    }
}

#[test]
fn versions_without_numbers_have_different_names() {
    let s = Scratch::new();
    let versions = ["int", "string"].map(|field| json!({"type": "AVRO", "schema": record("Order", field)}));
    s.write("all.json", &json!(versions).to_string());
    s.run(".", &["audit", "all.json"], &[]).is(1, &["all.json (item 2)", "breaks all.json (item 1)"]);
}

#[test]
fn a_registered_change_cannot_be_undone() {
    let s = Scratch::new();
    for (at, field) in ["int32 a = 1;", "", "string b = 1;"].iter().enumerate() {
        s.write(&format!("{at}.proto"), &format!("syntax = 'proto3'; message M {{ {field} }}"));
    }
    let args =
        ["2.proto", "--root=M", "--strategy=FULL_TRANSITIVE", "--against", "0.proto", "1.proto", "2.proto"];
    s.check(".", &args).is(1, &["the latest version has this field"]);
    s.check(".", &args[..6]).is(1, &["give `b` a new one"]);
}
