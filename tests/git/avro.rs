//! `.avsc` files in git.

use serde_json::json;

use super::{Scratch, rec};

/// A record with one field.
fn record(name: &str, field: &str) -> String {
    json!({"type": "record", "name": name, "namespace": "shop", "fields": [{"name": "a", "type": field}]})
        .to_string()
}

const BREAK: &str = "`shop.Order.a` changed from int to string";

#[test]
fn directories_include_their_changed_schemas() {
    let s = Scratch::with_repository();
    let (order, user) = (record("Order", "int"), record("User", "int"));
    s.commit(&[("avro/order.avsc", &order), ("avro/user.avsc", &user), ("proto/rec.proto", &rec("int32"))]);
    s.git("repo", &["tag", "v1"]);
    s.check("repo", &["avro"]).is(0, &["no Avro schema was edited"]);
    s.check("repo", &["avro", "--against", "git:v9"]).is(2, &["unknown revision"]);
    s.git("repo", &["switch", "-qc", "feature"]);
    s.commit(&[("avro/order.avsc", &record("Order", "string"))]);
    s.git("repo", &["tag", "v2"]);
    for args in [
        &[][..],
        &["avro"],
        &["--against", "git:main..."],
        &["git:v2:avro", "--against", "git:v1"],
        &["--against", "git:v*", "--strategy", "FULL_TRANSITIVE"],
    ] {
        s.check("repo", args).is(1, &[BREAK]);
    }
    s.check("repo/proto", &[]).is(1, &[BREAK]);
    s.check("repo", &["proto"]).is(0, &[]);
    s.run("repo", &["audit", "git:v*"], &[]).is(0, &["only `.proto` files are compared"]);
}

#[test]
fn a_staged_change_counts_even_if_it_was_undone_on_disk() {
    let s = Scratch::with_repository();
    s.commit(&[("order.avsc", &record("Order", "int"))]);
    s.write("repo/order.avsc", &record("Order", "string"));
    s.git("repo", &["add", "."]);
    s.write("repo/order.avsc", &record("Order", "int"));
    s.check("repo", &["--staged"]).is(1, &[BREAK]);
}

#[test]
fn a_moved_schema_is_recognized_by_its_type() {
    let s = Scratch::with_repository();
    s.commit(&[("a.avsc", &record("User", "string")), ("b.avsc", &record("Order", "int"))]);
    s.git("repo", &["rm", "-q", "a.avsc", "b.avsc"]);
    s.write("repo/new/c.avsc", &record("Order", "string"));
    s.check("repo", &[]).is(1, &[BREAK, "was moved", "`a.avsc` was deleted"]);
    s.git("repo", &["add", "."]);
    s.write("repo/new/c.avsc", "");
    s.check("repo", &["--staged"]).is(1, &[BREAK]);
}

#[test]
fn types_of_other_files_come_from_the_same_commit() {
    let s = Scratch::with_repository();
    s.commit(&[
        ("avro/events/paid.avsc", &record("Paid", "Invoice")),
        ("avro/events/invoice.avsc", &record("Invoice", "shop.Order")),
        ("avro/common/order.avsc", &record("Order", "int")),
        ("archive/order.avsc", &record("Order", "boolean")),
    ]);
    s.check("repo", &["avro/events/paid.avsc"]).is(0, &["compatible: shop.Paid"]);
    s.write("repo/avro/common/order.avsc", &record("Order", "string"));
    s.check("repo", &["avro/events/paid.avsc"]).is(1, &[BREAK, "--> avro/common/order.avsc:1:"]);
    s.check("repo", &["avro/events"]).is(1, &[BREAK]);
    // Writing the same text again is not a change.
    s.write("repo/avro/events/paid.avsc", &record("Paid", "Invoice"));
    s.check("repo", &[]).is(1, &[BREAK]).lacks("shop.Paid");
    s.write("repo/protoward.toml", "[[subject]]\nname = 'paid'\nproposed = 'avro/events/paid.avsc'");
    s.git("repo", &["add", "protoward.toml"]);
    s.git("repo", &["commit", "-qm", "settings"]);
    s.check("repo", &["--affected"]).is(1, &[BREAK]);
    s.check("repo", &[]).is(1, &["no subject covers `archive/order.avsc`\n"]);
    s.write("repo/avro/events/invoice.avsc", &record("Invoice", "Receipt"));
    s.check("repo", &["avro/events/paid.avsc"]).is(2, &["type `shop.Receipt` is not defined"]);
}

#[test]
fn a_type_that_is_still_used_cannot_be_deleted() {
    let s = Scratch::with_repository();
    s.commit(&[("paid.avsc", &record("Paid", "Order")), ("order.avsc", &record("Order", "int"))]);
    s.git("repo", &["rm", "-q", "order.avsc"]);
    s.check("repo", &[]).is(2, &["type `shop.Order` is not defined", "`order.avsc` was deleted"]);
}

#[test]
fn moved_versions_of_a_type_are_told_apart_by_their_paths() {
    let s = Scratch::with_repository();
    s.commit(&[
        ("old/v1/order.avsc", &record("Order", "int")),
        ("old/v2/order.avsc", &record("Order", "string")),
    ]);
    std::fs::rename(s.0.join("repo/old"), s.0.join("repo/new")).expect("a directory");
    s.check("repo", &[]).is(0, &[]);
    s.write("repo/new/v1/order.avsc", &record("Order", "string"));
    s.check("repo", &[]).is(1, &[BREAK]);
}

#[test]
fn a_new_file_may_take_the_place_of_a_used_type() {
    let s = Scratch::with_repository();
    s.commit(&[("app/paid.avsc", &record("Paid", "Order")), ("lib/order.avsc", &record("Order", "int"))]);
    s.commit(&[("app/order.avsc", &record("Order", "string"))]);
    s.check("repo", &["--against", "git:HEAD~1"]).is(1, &[BREAK]);
}

#[test]
fn a_shared_type_is_reported_once() {
    let s = Scratch::with_repository();
    s.commit(&[("paid.avsc", &record("Paid", "Order")), ("order.avsc", &record("Order", "int"))]);
    s.git("repo", &["tag", "v1"]);
    s.commit(&[("paid.avsc", &record("Paid", "shop.Order")), ("order.avsc", &record("Order", "string"))]);
    s.git("repo", &["tag", "v2"]);
    let found = s.check("repo", &["--against", "git:v*", "--strategy", "FULL_TRANSITIVE"]);
    assert_eq!(found.is(1, &["v2 already contains"]).text.matches(BREAK).count(), 1);
}

#[test]
fn an_invalid_schema_cannot_be_added_but_can_be_corrected() {
    let s = Scratch::with_repository();
    s.commit(&[]);
    s.commit(&[("order.avsc", &record("Order", "strng"))]);
    s.check("repo", &["--against", "git:HEAD~1"]).is(2, &["is not defined"]);
    s.write("repo/order.avsc", &record("Order", "string"));
    s.check("repo", &[]).is(0, &["which has errors"]);
}

#[test]
fn edits_count_even_if_git_ignores_them() {
    let s = Scratch::with_repository();
    s.commit(&[("ORDER.AVSC", &record("Order", "int"))]);
    s.git("repo", &["update-index", "--assume-unchanged", "ORDER.AVSC"]);
    s.write("repo/ORDER.AVSC", &record("Order", "string"));
    s.check("repo", &[]).is(1, &[BREAK]);
}

#[test]
fn a_nearer_copy_counts_even_if_it_is_untracked_and_the_original_was_edited() {
    let s = Scratch::with_repository();
    s.commit(&[("a/cart.avsc", &record("Cart", "Order")), ("lib/order.avsc", &record("Order", "int"))]);
    s.write("repo/a/order.avsc", &record("Order", "string"));
    s.check("repo", &[]).is(1, &[BREAK]);
    s.write("repo/lib/order.avsc", &(record("Order", "int") + "\n"));
    s.check("repo", &[]).is(1, &[BREAK]);
}

#[test]
#[cfg(unix)]
fn a_file_name_is_not_a_revision() {
    let s = Scratch::with_repository();
    s.commit(&[("git:HEAD:c.avsc", &record("Order", "int")), ("c.avsc", &record("User", "int"))]);
    s.check("repo", &["--strategy", "BOGUS"]).is(2, &["BOGUS"]);
    s.write("repo/git:HEAD:c.avsc", &record("Order", "string"));
    s.write(&format!("repo/{}", s.git("repo", &["rev-parse", "HEAD^{tree}"])), "");
    s.check("repo", &[]).is(1, &[BREAK]);
}

#[test]
fn merged_and_split_files_are_mentioned() {
    let s = Scratch::with_repository();
    let (order, user) = (record("Order", "int"), record("User", "string"));
    s.commit(&[("order.avsc", &order), ("user.avsc", &user)]);
    s.git("repo", &["rm", "-q", "order.avsc", "user.avsc"]);
    s.write("repo/all.avsc", &format!("[{order}, {user}]"));
    s.check("repo", &["--strategy", "BACKWARD"]).is(0, &["`user.avsc` was deleted"]);
    s.commit(&[]);
    s.git("repo", &["rm", "-q", "all.avsc"]);
    s.write("repo/order.avsc", &order);
    s.write("repo/user.avsc", &user);
    s.check("repo", &[]).is(0, &["`all.avsc` was deleted", "nothing to compare"]);
}

#[test]
fn members_of_a_union_may_replace_each_other_elsewhere() {
    let s = Scratch::with_repository();
    let union = format!("[{}, {}]", record("A", "int"), record("B", "int"));
    let schema = |name: &str| {
        let fields =
            format!(r#"{{"name": "u", "type": {union}}}, {{"name": "f", "type": ["null", "shop.{name}"]}}"#);
        format!(r#"{{"type": "record", "name": "R", "fields": [{fields}]}}"#)
    };
    s.commit(&[("r.avsc", &schema("A"))]);
    s.write("repo/r.avsc", &schema("B"));
    s.check("repo", &["--contract", "wire"]).is(0, &[]).lacks("union");
}

#[test]
fn types_may_come_from_an_import_directory() {
    let s = Scratch::with_repository();
    s.commit(&[("cart.avsc", &record("Cart", "int"))]);
    s.write("repo/cart.avsc", &record("Cart", "Order"));
    s.write("other/order.avsc", &record("Order", "int"));
    s.check("repo", &[]).is(2, &["`-I DIR`"]);
    s.check("repo", &["-I", "../other"]).is(1, &["from int to shop.Order"]);
}

#[test]
fn an_unrelated_member_of_a_union_is_no_rename() {
    let s = Scratch::with_repository();
    let union = |name, field| {
        format!(
            r#"["null", {{"type": "record", "name": "{name}", "fields": [{{"name": "{field}", "type": "int", "default": 0}}]}}]"#
        )
    };
    s.commit(&[("old.avsc", &union("Deleted", "why")), ("other.avsc", &union("Refunded", "sum"))]);
    s.commit(&[("renamed.avsc", &union("Removed", "why"))]);
    s.check("repo", &["other.avsc", "--against=old.avsc", "--contract=wire"]).is(1, &["union"]);
    s.check("repo", &["renamed.avsc", "--against=old.avsc", "--contract=wire"]).is(0, &["was renamed"]);
    for command in ["audit", "matrix"] {
        s.run("repo", &[command, "old.avsc", "other.avsc"], &[]).is(0, &["is read as `Refunded`"]);
    }
}

#[test]
fn an_alias_only_helps_readers_that_have_it() {
    let s = Scratch::with_repository();
    let record = |name, aliases| {
        format!(r#"{{"type": "record", "name": "{name}", "aliases": {aliases}, "fields": []}}"#)
    };
    s.commit(&[
        ("h/1.avsc", &record("C", "[]")),
        ("h/2.avsc", &record("D", r#"["C"]"#)),
        ("new.avsc", &record("D", "[]")),
    ]);
    let check = |new, old, strategy| {
        s.check("repo", &[new, "--against", old, "--deny=notes", "--strategy", strategy])
    };
    check("h/2.avsc", "h/1.avsc", "BACKWARD").is(0, &[]);
    check("h/2.avsc", "h/1.avsc", "FULL").is(1, &["old readers only know the old name"]);
    check("new.avsc", "h", "BACKWARD").is(0, &[]);
    check("new.avsc", "h", "BACKWARD_TRANSITIVE").is(1, &["`C` was renamed to `D`", "1.avsc"]);
}

#[test]
fn readers_of_json_ignore_the_default_of_an_enum() {
    let s = Scratch::with_repository();
    let schema =
        |symbols| format!(r#"{{"type": "enum", "name": "E", "symbols": {symbols}, "default": "A"}}"#);
    s.write("repo/new.avsc", &schema(r#"["A"]"#));
    for (kind, exit) in [("AVRO", 0), ("JSON", 1)] {
        let response = serde_json::json!({"version": 0, "type": kind, "data": schema(r#"["A", "B"]"#)});
        s.write("repo/old.json", &response.to_string());
        s.check("repo", &["new.avsc", "--against=old.json", "--contract=wire"]).is(exit, &[]);
    }
}

#[test]
fn readers_of_json_ignore_aliases_in_both_versions() {
    let s = Scratch::with_repository();
    let schema = |name, alias| {
        format!(
            r#"{{"type": "record", "name": "R", "fields": [{{"name": "{name}", "type": "int", "aliases": ["{alias}"]}}]}}"#
        )
    };
    s.write("repo/new.avsc", &schema("key", "id"));
    s.write(
        "repo/old.json",
        &serde_json::json!({"version": 0, "type": "JSON", "data": schema("id", "key")}).to_string(),
    );
    s.check("repo", &["new.avsc", "--against=old.json", "--deny=notes"]).is(1, &["aliases do not apply"]);
    s.write("repo/new.avsc", &schema("id", "key").replace(r#""int""#, r#""int", "default": null"#));
    s.check("repo", &["new.avsc", "--against=old.json", "--as=register", "--format=broker"])
        .is(3, &["for JSON schema"]);
}

#[test]
fn a_new_primitive_type_is_one_change() {
    let s = Scratch::with_repository();
    s.commit(&[("key.avsc", r#""string""#)]);
    s.write("repo/key.avsc", r#""long""#);
    s.check("repo", &[]).is(1, &["1 breaking change"]);
}

#[test]
fn a_renamed_field_may_also_be_widened() {
    let s = Scratch::with_repository();
    let record = |field| format!(r#"{{"type": "record", "name": "R", "fields": [{field}]}}"#);
    s.commit(&[("r.avsc", &record(r#"{"name": "qty", "type": "int", "default": 0}"#))]);
    s.write("repo/r.avsc", &record(r#"{"name": "quantity", "type": ["null", "long"], "default": null}"#));
    s.check("repo", &["--deny=notes"]).is(1, &["was replaced by `quantity`", "`-v`"]);
}

#[test]
fn a_number_in_the_name_of_a_topic_is_no_version() {
    let s = Scratch::with_repository();
    s.write("repo/orders-1.json", r#"{"version": 1, "type": "AVRO", "data": "\"int\""}"#);
    s.run("repo", &["audit", "orders-1.json"], &[]).is(0, &["contains only version 1"]);
}

#[test]
fn an_invalid_default_is_mentioned_before_registration() {
    let s = Scratch::with_repository();
    let schema = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"string","default":null}]}"#;
    s.write("repo/r.avsc", schema);
    s.write("repo/dump.json", &format!(r#"{{"version":0,"type":"AVRO","data":{schema}}}"#));
    s.check("repo", &["r.avsc", "--against", "dump.json"]).is(0, &["may refuse to register"]);
    s.run("repo", &["audit", "dump.json"], &[]).is(0, &["cannot register new schemas"]);
}

#[test]
fn advice_fits_a_transitive_strategy() {
    let s = Scratch::with_repository();
    s.commit(&[("r.avsc", r#"{"type":"record","name":"R","fields":[{"name":"a","type":"string"}]}"#)]);
    s.write("repo/r.avsc", r#"{"type":"record","name":"R","fields":[]}"#);
    s.check("repo", &["--strategy=FULL_TRANSITIVE"]).is(1, &["would not help older versions"]);
}

#[test]
fn white_space_in_a_key_value_schema_is_mentioned() {
    let s = Scratch::with_repository();
    let pair = |key| format!(r#"{{"type":"KEY_VALUE","data":{{"key":"{key}","value":""}}}}"#);
    s.write("repo/old.json", &pair("{} "));
    s.write("repo/new.json", &pair("{ }"));
    s.check("repo", &["new.json", "--as=register", "--no-auto-update", "--against", "old.json"])
        .is(1, &["only in white space"]);
}

#[test]
fn old_readers_may_not_hold_new_values() {
    let s = Scratch::with_repository();
    let record =
        |kind| format!(r#"{{"type":"record","name":"R","fields":[{{"name":"a","type":"{kind}"}}]}}"#);
    s.commit(&[("r.avsc", &record("string"))]);
    s.write("repo/r.avsc", &record("bytes"));
    s.check("repo", &["--deny=notes"]).is(1, &["from string to bytes, and old readers"]);
    s.check("repo", &["--deny=notes", "--strategy=BACKWARD"]).is(0, &[]);
    s.write("repo/dump.json", &format!(r#"{{"type":"JSON","data":{}}}"#, record("string")));
    s.check("repo", &["r.avsc", "--against", "dump.json"]).is(0, &["every old value"]);
    s.check("repo", &["r.avsc", "--strategy=FORWARD", "--against", "dump.json"]).is(0, &["and old readers"]);
}

#[test]
fn a_new_field_does_not_hide_a_rename() {
    let s = Scratch::with_repository();
    let record = |fields| format!(r#"{{"type":"record","name":"R","fields":[{fields}]}}"#);
    s.commit(&[("r.avsc", &record(r#"{"name":"mail","type":"string","default":""}"#))]);
    let fields = r#"{"name":"age","type":"int","default":0},{"name":"email","type":"string","default":""}"#;
    s.write("repo/r.avsc", &record(fields));
    s.check("repo", &[]).is(0, &["`R.mail` was replaced by `email`"]);
}

#[test]
fn a_union_that_becomes_another_type_is_one_finding() {
    let s = Scratch::with_repository();
    let record = |kind| format!(r#"{{"type":"record","name":"R","fields":[{{"name":"a","type":{kind}}}]}}"#);
    s.commit(&[("r.avsc", &record(r#"["null","string"]"#))]);
    s.write("repo/r.avsc", &record(r#""int""#));
    s.check("repo", &[]).is(1, &["1 breaking change"]);
}

#[test]
fn an_audit_takes_one_topic() {
    let s = Scratch::with_repository();
    for file in ["repo/a.json", "repo/b.json"] {
        s.write(file, r#"{"version":0,"type":"STRING","data":""}"#);
    }
    s.run("repo", &["audit", "a.json", "b.json"], &[]).is(2, &["one topic at a time"]);
}

#[test]
fn fields_that_existed_together_are_not_renamed() {
    let s = Scratch::with_repository();
    let record = |fields: &str| format!(r#"{{"type":"record","name":"R","fields":[{fields}]}}"#);
    let [a, b] = ["a", "b"].map(|name| format!(r#"{{"name":"{name}","type":"int","default":0}}"#));
    s.commit(&[("r.avsc", &record(&a))]);
    s.commit(&[("r.avsc", &record(&format!("{a},{b}")))]);
    s.write("repo/r.avsc", &record(&b));
    s.check("repo", &["--deny=notes", "--strategy=FULL_TRANSITIVE", "--against", "git:HEAD~1.."])
        .is(0, &["2 versions"]);
}
