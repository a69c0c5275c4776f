//! Comparisons of files have one finding for each changed declaration, however many fields use it.

use protoward::compare::{Contract, Encoding};
use protoward::history::{Finding, Strategy, files};
use protoward::rules::Impact;
use protoward::source::{Input, InputType};

use crate::support::input;

fn source(text: &str) -> Input {
    let syntax = if text.starts_with("syntax") { "" } else { "syntax = \"proto3\";" };
    input(format!("{syntax}{text}").as_bytes(), InputType::Proto, "a.proto", None)
}

/// Compares the rules and elements of all findings under strategy FULL.
#[track_caller]
fn check(old: &str, new: &str, expected: &[&str]) {
    check_with(Contract::Pulsar, old, new, expected);
}

#[track_caller]
fn check_with(contract: Contract, old: &str, new: &str, expected: &[&str]) {
    let subject = files::check(&source(new), &[&source(old)], Strategy::Full, contract, Encoding::Binary);
    let mut found: Vec<String> = subject
        .findings
        .iter()
        .map(|finding| format!("{} {}", finding.rule.map_or("", |rule| rule.id), finding.element))
        .collect();
    found.sort();
    assert_eq!(found, expected);
}

#[test]
fn a_shared_declaration_is_reported_once() {
    let with = |kind: &str| {
        format!(
            "package p; message Money {{ {kind} nanos = 1; }}
             message A {{ Money one = 1; repeated Money other = 2; }} message B {{ A a = 1; map<string, Money> m = 2; }}"
        )
    };
    check(&with("int32"), &with("string"), &["TYPE_CHANGED p.Money.nanos"]);
}

#[test]
fn messages_are_matched_after_a_rename_of_the_package() {
    let old = "package old; message Order { int32 id = 1; } message Item { int32 id = 1; }";
    let new = "package new; message Order { string id = 1; message Item { string id = 1; } }";
    check(old, new, &["TYPE_CHANGED new.Order.Item.id", "TYPE_CHANGED new.Order.id"]);
}

#[test]
fn a_replaced_type_is_reported_at_each_field_and_method_that_uses_it() {
    let with = |name: &str| {
        format!(
            "message Old {{ int32 a = 1; int32 b = 2; }} message New {{ string a = 1; string b = 2; }}
             message M {{ {name} x = 1; repeated {name} y = 2; }} service S {{ rpc Call({name}) returns (M); }}"
        )
    };
    check(&with("Old"), &with("New"), &["TYPE_CHANGED M.x", "TYPE_CHANGED M.y", "TYPE_CHANGED S.Call"]);
}

#[test]
fn a_replaced_type_with_the_same_fields_is_compatible() {
    let with = |name: &str| {
        format!("message Old {{ int32 a = 1; }} message New {{ int32 b = 1; }} message M {{ {name} x = 1; }}")
    };
    check(&with("Old"), &with("New"), &[]);
}

#[test]
fn the_worst_difference_between_two_types_is_shown() {
    let with = |name: &str| {
        format!(
            "message Old {{ int32 a = 1; string b = 2; }} message New {{ int64 a = 1; int32 b = 2; }}
             message M {{ {name} x = 1; }}"
        )
    };
    let subject = files::check(
        &source(&with("New")),
        &[&source(&with("Old"))],
        Strategy::Full,
        Contract::Pulsar,
        Encoding::Binary,
    );
    let difference = subject.findings[0].change.difference.as_deref();
    assert_eq!(difference, Some("`b` changed from string to int32"));
}

#[test]
fn a_replaced_type_is_compatible_on_the_wire_if_it_loses_nothing() {
    let types = "message Old { int32 a = 1; Item item = 2; }
                 message New { int32 a = 1; Item item = 2; optional int32 c = 3; }
                 message Moved { int32 b = 1; int32 a = 3; }";
    let with =
        |name: &str, item: &str| format!("{types} message Item {{ {item} }} message M {{ {name} x = 1; }}");
    let old = with("Old", "int32 id = 1;");
    // A change to another message is another finding.
    let item = ["TYPE_CHANGED Item.id"];
    check_with(Contract::Wire, &old, &with("New", "string id = 1;"), &item);
    check_with(Contract::Wire, &old, &with("Moved", "int32 id = 1;"), &["FIELD_NUMBER_CHANGED M.x"]);
}

#[test]
fn changed_keys_and_values_are_reported_at_the_map() {
    let old = "message M { map<string, int32> counts = 1; }";
    check(old, &old.replace("int32", "string"), &["TYPE_CHANGED M.counts"]);
    check(old, &old.replace("string", "int32"), &["TYPE_CHANGED M.counts"]);
}

#[test]
fn changed_enum_values_are_reported_at_the_value() {
    let old = "syntax = \"proto2\"; enum E { A = 0; B = 1; C = 2; D = 3; } message M { optional E e = 1; optional E f = 2; }";
    let new = old.replace("B = 1;", "B = 5;").replace("C = 2; ", "");
    let found = ["ENUM_VALUE_NOT_READABLE E.B", "ENUM_VALUE_NOT_READABLE E.C"];
    check(old, &new, &found);
    let open = old.replace("proto2", "proto3").replace("optional ", "");
    check(old, &open, &["ENUM_VALUE_NOT_READABLE E"]);
}

#[test]
fn an_enum_is_reported_once_even_if_a_replaced_message_uses_it() {
    let with = |name: &str, value: &str| {
        format!(
            "syntax = \"proto2\"; enum E {{ A = 0; {value} }} message Old {{ optional E e = 1; }}
             message New {{ optional E e = 1; }} message M {{ optional {name} x = 1; optional E e = 2; }}"
        )
    };
    check(&with("Old", "B = 1;"), &with("New", ""), &["ENUM_VALUE_NOT_READABLE E.B"]);
}

#[test]
fn a_changed_first_value_is_reported_at_the_enum() {
    let old =
        "syntax = \"proto2\"; enum E { A = 0; B = 1; } message M { optional E e = 1; optional E f = 2; }";
    check(old, &old.replace("A = 0; B = 1;", "B = 1; A = 0;"), &["DEFAULT_CHANGED E"]);
}

#[test]
fn a_changed_syntax_is_reported_at_the_file() {
    let old = "syntax = \"proto2\"; message M { optional string a = 1; optional string b = 2; }";
    check(old, &old.replace("proto2", "proto3"), &["UTF8_VALIDATION_ADDED stdin.proto"]);
}

#[test]
fn unsupported_constructs_are_reported_only_in_changed_messages() {
    let old = "syntax = \"proto2\"; message A { extensions 10 to 20; optional int32 a = 1; } message B { optional int32 b = 1; }";
    check(old, &old.replace("int32 b", "string b"), &["TYPE_CHANGED B.b"]);
    check(old, &old.replace("int32 a", "string a"), &["TYPE_CHANGED A.a", "UNSUPPORTED_FEATURE A"]);
}

#[test]
fn the_wire_contract_accepts_changes_that_affect_no_value() {
    let old = "message M { repeated int32 a = 1; string b = 2; A c = 3; } enum A { A0 = 0; }";
    let new = "message M { repeated A a = 1; bytes b = 2; int32 c = 3; } enum A { A0 = 0; }";
    check(old, new, &["TYPE_CHANGED M.a", "TYPE_CHANGED M.b", "TYPE_CHANGED M.c"]);
    // Old readers cannot parse bytes that are not valid UTF-8.
    check_with(Contract::Wire, old, new, &["TYPE_CHANGED M.b"]);
}

#[test]
fn the_wire_contract_compares_messages_with_extension_ranges() {
    let with = |kind: &str, fields: &str| {
        format!(
            "syntax = \"proto2\"; package p; message M {{ extensions 100 to 199; {fields} }}
             extend M {{ optional {kind} a = 100; }} message N {{ extend M {{ repeated {kind} b = 101; }} }}"
        )
    };
    let (old, new) = (with("int32", ""), with("string", "optional int32 c = 1;"));
    check(&old, &new, &["UNSUPPORTED_FEATURE p.M"]);
    check_with(Contract::Wire, &old, &new, &["TYPE_CHANGED p.M.[p.N.b]", "TYPE_CHANGED p.M.[p.a]"]);
    check_with(Contract::Wire, &old, &with("int32", "optional int32 c = 1;"), &[]);
    // An extension field became an ordinary field.
    let field = "syntax = \"proto2\"; package p; message M { optional string a = 100; }";
    check_with(Contract::Wire, &old, field, &["TYPE_CHANGED p.M.a"]);
}

#[test]
fn the_wire_contract_knows_message_sets() {
    let with = |option: &str| {
        format!(
            "syntax = \"proto2\"; package p; message M {{ {option} extensions 4 to max; }} message A {{}}
             extend M {{ optional A a = 100; }}"
        )
    };
    let (set, other) = (with("option message_set_wire_format = true;"), with(""));
    check_with(Contract::Wire, &set, &other, &["TYPE_CHANGED p.M.[p.a]"]);
    check_with(Contract::Wire, &set, &set, &[]);
}

#[test]
fn types_inside_a_replaced_list_are_compared() {
    let with = |label: &str, name: &str, values: &str| {
        format!(
            "syntax = \"proto2\"; enum E {{ {values} }} message {name} {{ optional E e = 1; }}
             message M {{ {label} {name} x = 1; }}"
        )
    };
    let found = |values: &str| {
        let (old, new) = (with("optional", "A", "X = 0; Y = 1;"), with("repeated", "B", values));
        let subject = files::check(
            &source(&new),
            &[&source(&old)],
            Strategy::Backward,
            Contract::Wire,
            Encoding::Binary,
        );
        subject.findings.iter().map(|it| it.element.clone()).collect::<Vec<_>>()
    };
    assert_eq!(found("X = 0; Y = 1;"), [""; 0]);
    assert_eq!(found("X = 0;"), ["M.x"]);
}

#[test]
fn the_message_that_breaks_a_method_is_named() {
    let with = |request: &str, response: &str, kind: &str| {
        format!(
            "service S {{ rpc Get({request}) returns ({response}); }}
             message {request} {{ string id = 1; }} message {response} {{ {response}Home home = 1; }}
             message {response}Home {{ {kind} zip = 1; }}"
        )
    };
    let (old, new) = (with("Request", "User", "int32"), with("Query", "Person", "string"));
    let subject =
        files::check(&source(&new), &[&source(&old)], Strategy::Full, Contract::Pulsar, Encoding::Binary);
    assert_eq!(
        subject.findings[0].message(),
        "`S.Get` changed from `(Request) returns (User)` to `(Query) returns (Person)`"
    );
    assert_eq!(subject.findings[0].consequence(["", ""]), None);
}

#[test]
fn values_of_a_map_that_became_a_list_are_compared() {
    let enumeration = "syntax = \"proto2\"; enum E { A = 0; B = 1; }";
    let map = format!("{enumeration} message M {{ map<int32, E> items = 1; }}");
    let entry = "message ItemsEntry { optional int32 key = 1; optional E value = 2; }";
    let list = format!("{enumeration} message M {{ repeated ItemsEntry items = 1; {entry} }}");
    let impacts = |list: &str| {
        let subject = files::check(
            &source(list),
            &[&source(&map)],
            Strategy::Backward,
            Contract::Wire,
            Encoding::Binary,
        );
        subject.findings.iter().map(|it| it.occurrences[0].impact).collect::<Vec<_>>()
    };
    assert_eq!(impacts(&list), []);
    assert_eq!(impacts(&list.replace(" B = 1;", "")), [Some(Impact::Lost)]);
}

#[test]
fn changed_extension_fields_are_not_ignored() {
    let with = |kind: &str| {
        format!(
            "syntax = \"proto2\"; message M {{ extensions 10 to 20; }} extend M {{ optional {kind} x = 10; }}"
        )
    };
    let unsupported = ["UNSUPPORTED_FEATURE M"];
    check(&with("int32"), &with("string"), &unsupported);
    check(&with("int32"), &with("int32"), &[]);
    check_with(Contract::Wire, &with("int32"), &with("string"), &["TYPE_CHANGED M.[x]"]);
}

#[test]
fn a_message_uses_a_type_once() {
    let old =
        "syntax = \"proto2\"; enum E { A = 0; B = 1; } message M { optional E e = 1; optional E f = 2; }";
    let new = old.replace("B = 1;", "");
    let subject =
        files::check(&source(&new), &[&source(old)], Strategy::Full, Contract::Pulsar, Encoding::Binary);
    let users = subject.findings[0].used_by.as_ref().map(|it| it.count);
    assert_eq!(users, Some(1));
}

#[test]
fn the_newest_version_describes_a_change() {
    let versions = [("v1", "int32"), ("v2", "string"), ("v3", "double")].map(|(name, kind)| {
        let text = format!("syntax = \"proto3\"; message M {{ {kind} a = 1; }}");
        input(text.as_bytes(), InputType::Proto, name, None)
    });
    let [first, second, proposed] = &versions;
    let strategy = Strategy::FullTransitive;
    let subject = files::check(proposed, &[first, second], strategy, Contract::Pulsar, Encoding::Binary);
    assert_eq!(subject.findings[0].message(), "`M.a` changed from string to double");
}

#[test]
fn a_change_that_was_released_should_not_be_undone() {
    let versions = [
        ("v1", "int32 a = 1; int32 b = 2;"),
        ("v2", "string a = 1; int32 b = 2;"),
        ("v3", "string a = 1; string b = 2;"),
    ]
    .map(|(name, fields)| {
        let text = format!("syntax = \"proto3\"; message M {{ {fields} }}");
        input(text.as_bytes(), InputType::Proto, name, None)
    });
    let [first, second, proposed] = &versions;
    let strategy = Strategy::FullTransitive;
    let subject = files::check(proposed, &[first, second], strategy, Contract::Pulsar, Encoding::Binary);
    let help: Vec<String> = subject.findings.iter().filter_map(Finding::help).collect();
    assert_eq!(
        help[0],
        "v2 already contains this change, so undoing it would break v2: accept it (`-v` shows how)"
    );
    assert!(help[1].starts_with("keep `b`") && help[1].ends_with("`string b_text = 4;`"), "{help:?}");
}

#[test]
fn many_messages_with_one_simple_name_are_matched_after_a_rename_of_the_package() {
    let with = |package: &str, kind: &str| {
        let message = |at| {
            let kind = if at == 77 { kind } else { "int32" };
            format!("message Op{at} {{ message Request {{ {kind} id = 1; }} }}")
        };
        format!("package {package}; {}", (0..150).map(message).collect::<String>())
    };
    check(&with("a", "int32"), &with("b", "string"), &["TYPE_CHANGED b.Op77.Request.id"]);
}

#[test]
fn json_names_count_in_a_file_with_only_enums() {
    let [old, new] = ["B", "C"].map(|name| source(&format!("enum E {{ A = 0; {name} = 1; }}")));
    let subject = files::check(&new, &[&old], Strategy::Full, Contract::Wire, Encoding::Json);
    let found: Vec<_> = subject.findings.iter().map(Finding::message).collect();
    assert_eq!(found, ["value `B` was renamed to `E.C`"]);
}

#[test]
fn a_renumbered_field_with_a_new_type_is_another_break_in_json() {
    let [old, new] = ["int32 a = 1", "bool a = 2"].map(|field| source(&format!("message M {{ {field}; }}")));
    let subject = files::check(&new, &[&old], Strategy::Full, Contract::Wire, Encoding::Json);
    let mut found: Vec<_> = subject.findings.iter().filter_map(|it| Some(it.rule?.id)).collect();
    found.sort_unstable();
    assert_eq!(found, ["FIELD_NUMBER_CHANGED", "JSON_FORM_CHANGED"]);
}
