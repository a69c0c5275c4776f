//! Notes: when they appear and what they say. They do not affect the verdict.

use std::collections::BTreeSet;

use protoward::compare::{Contract, Encoding};
use protoward::history::{Note, Strategy, Subject, files};
use protoward::notes::{Readers, of_topic};
use protoward::source::{Input, InputType, StoredSchema};

use crate::support;
use crate::support::scratch::Scratch;

/// A source as an input.
fn input(text: &str, label: &str, version: Option<u64>) -> Input {
    support::input(text.as_bytes(), InputType::Proto, label, version)
}

/// A proto3 source of package `shop`, unless it has a syntax or edition.
fn source(body: &str) -> String {
    match body.split_whitespace().next() {
        Some("syntax" | "edition") => body.to_owned(),
        _ => format!("syntax = \"proto3\"; package shop; {body}"),
    }
}

/// Compares a proposed source with a history, oldest version first.
pub(crate) fn check(history: &[&str], proposed: &str, strategy: Strategy) -> Subject {
    if proposed.starts_with('{') {
        let avro = |text: &&str| {
            let input = support::input(text.as_bytes(), InputType::Avro, "v.avsc", None);
            input.topic(None).expect("a schema")
        };
        let (history, proposed): (Vec<_>, _) = (history.iter().map(avro).collect(), avro(&proposed));
        let mut subject = support::schemas::ask_checker(strategy.name(), &history, &proposed);
        subject.notes.extend(of_topic(
            &proposed,
            &history,
            &BTreeSet::new(),
            Readers { old: strategy != Strategy::Backward, new: true, is_transitive: false },
        ));
        return subject;
    }
    let version = |(at, body): (u64, &&str)| input(&source(body), &format!("v{at}.proto"), Some(at));
    let history: Vec<Input> = (1..).zip(history).map(version).collect();
    let proposed = input(&source(proposed), "proposed.proto", None);
    files::check(&proposed, &history.iter().collect::<Vec<_>>(), strategy, Contract::Pulsar, Encoding::Binary)
}

fn notes(history: &[&str], proposed: &str) -> Vec<Note> {
    check(history, proposed, Strategy::Full).notes
}

/// Topic, message and help of each note.
fn texts(history: &[&str], proposed: &str) -> Vec<[String; 3]> {
    let text =
        |note: Note| [note.kind.unwrap_or_default().to_owned(), note.message, note.help.unwrap_or_default()];
    notes(history, proposed).into_iter().map(text).collect()
}

fn helps(history: &[&str], proposed: &str) -> Vec<String> {
    texts(history, proposed).into_iter().map(|[_, _, help]| help).collect()
}

const CARD: &str = "message Order { int64 id = 1; string card = 4; }";
const NO_CARD: &str = "message Order { reserved 4; reserved \"card\"; int64 id = 1; }";
const VOUCHER: &str = "message Order { reserved \"card\"; int64 id = 1; string voucher = 4; }";

#[test]
fn removed_fields_should_be_reserved() {
    assert_eq!(
        texts(&[CARD], "message Order { int64 id = 1; }"),
        [[
            "FIELD_NOT_RESERVED",
            "field `card` was removed from `shop.Order` but not reserved",
            r#"add `reserved 4; reserved "card";`"#
        ]]
    );
    let half = "message Order { reserved 3 to 5; int64 id = 1; }";
    assert_eq!(
        texts(&[CARD], half)[0][1],
        "field `card` was removed from `shop.Order` but reserved only by number"
    );
    assert_eq!(helps(&[CARD], half), [r#"add `reserved "card";`"#]);
    assert_eq!(helps(&[CARD], r#"message Order { reserved "card"; int64 id = 1; }"#), ["add `reserved 4;`"]);
    assert_eq!(helps(&[CARD], NO_CARD), [""; 0]);
}

#[test]
fn fields_of_one_message_are_one_note() {
    let order = "message Order { int64 id = 1; string a = 4; string b = 7; string c = 8; Line line = 10; }";
    let v1 = format!("{order} message Line {{ int32 sku = 1; int32 count = 2; }}");
    assert_eq!(
        texts(&[&v1], "message Order { int64 id = 1; Line line = 10; } message Line { int32 sku = 1; }"),
        [
            [
                "FIELD_NOT_RESERVED",
                "fields `a`, `b` and `c` were removed from `shop.Order` but not reserved",
                r#"add `reserved 4, 7, 8; reserved "a", "b", "c";`"#
            ],
            [
                "FIELD_NOT_RESERVED",
                "field `count` was removed from `shop.Line` but not reserved",
                r#"add `reserved 2; reserved "count";`"#
            ],
        ]
    );
}

#[test]
fn editions_reserve_identifiers() {
    let edition = |body: &str| format!("edition = \"2023\"; package shop; message Order {{ {body} }}");
    let [v1, proposed] = [edition("int64 id = 1; string card = 4;"), edition("int64 id = 1;")];
    assert_eq!(helps(&[&v1], &proposed), ["add `reserved 4; reserved card;`"]);
}

#[test]
fn reservations_should_stay() {
    assert_eq!(
        texts(&[NO_CARD], "message Order { reserved 4; int64 id = 1; }"),
        [[
            "FIELD_NOT_RESERVED",
            "`reserved \"card\";` was removed from `shop.Order`",
            "add `reserved \"card\";`"
        ]]
    );
    let ranges = "message Order { reserved 4, 10 to 20; int64 id = 1; }";
    assert_eq!(helps(&[ranges], "message Order { int64 id = 1; }"), ["add `reserved 4, 10 to 20;`"]);
    assert_eq!(helps(&[ranges], "message Order { reserved 2 to max; int64 id = 1; }"), [""; 0]);
}

#[test]
fn moved_fields_were_not_removed() {
    let line = "message Line { int32 sku = 1; }";
    let v1 =
        format!("message Order {{ int64 id = 1; string card = 4; map<string, Line> lines = 5; }} {line}");
    for order in [
        "message Order { int64 id = 1; oneof pay { string card = 4; } map<string, Line> lines = 5; }",
        "message Order { int64 id = 1; optional string card = 4; map<string, string> lines = 5; }",
    ] {
        assert_eq!(notes(&[&v1], &format!("{order} {line}")), [], "{order}");
    }
    let proto2 = |fields: &str| format!("syntax = \"proto2\"; package shop; message Order {{ {fields} }}");
    let v1 = proto2("optional int64 id = 1; optional int32 card = 4;");
    let extensible = proto2("optional int64 id = 1; extensions 4 to 9;");
    assert_eq!(notes(&[&v1], &extensible), [], "the number of an extension cannot be reserved");
}

#[test]
fn findings_are_not_repeated() {
    let subject = check(&[CARD], "message Order { int64 id = 1; string card = 7; }", Strategy::Full);
    assert_eq!(
        (subject.findings.len(), subject.notes),
        (1, Vec::new()),
        "the field should get its number back"
    );
    let closed = |values: &str| {
        format!(
            "syntax = \"proto2\"; message Order {{ optional Status status = 1; }} enum Status {{ {values} }}"
        )
    };
    let subject = check(&[&closed("OPEN = 1; PAID = 2; LOST = 3;")], &closed("OPEN = 1;"), Strategy::Full);
    assert_eq!((subject.findings.len(), subject.notes), (2, Vec::new()), "both values should come back");
    let number = "message Order { reserved 4; int64 id = 1; string card = 7; }";
    let count = |strategy| {
        let subject = check(&[CARD, NO_CARD], number, strategy);
        (subject.findings.len(), subject.notes.len())
    };
    assert_eq!((count(Strategy::Full), count(Strategy::FullTransitive)), ((0, 1), (1, 0)));
}

#[test]
fn removed_enum_values_should_be_reserved() {
    let status = |values: &str| format!("enum Status {{ {values} }}");
    let v1 = status("NONE = 0; OPEN = 1; PAID = 2; LOST = -1;");
    assert_eq!(
        texts(&[&v1], &status("NONE = 0; OPEN = 1;")),
        [[
            "ENUM_VALUE_NOT_RESERVED",
            "values `PAID` and `LOST` were removed from `shop.Status` but not reserved",
            r#"add `reserved -1, 2; reserved "PAID", "LOST";`"#
        ]]
    );
    let reserved = status("reserved -1, 2 to max; reserved \"LOST\", \"PAID\"; NONE = 0; OPEN = 1;");
    assert_eq!(notes(&[&v1], &reserved), []);
    assert_eq!(
        helps(&[&v1], &status("NONE = 0; OPEN = 1; DONE = 2; LOST = -1;")),
        ["if the meaning changed, too, use a new number: readers cannot tell the two apart"]
    );
    let alias = status("option allow_alias = true; NONE = 0; OPEN = 1; PAID = 2; DONE = 2; LOST = -1;");
    assert_eq!(notes(&[&alias], &v1), [], "the number is still used");
    let removed = status("NONE = 0; OPEN = 1; LOST = -1;");
    assert_eq!(helps(&[&alias], &removed), [r#"add `reserved 2; reserved "PAID", "DONE";`"#]);
}

#[test]
fn numbers_should_not_be_reused() {
    assert_eq!(
        texts(&[CARD, NO_CARD], VOUCHER),
        [[
            "FIELD_NUMBER_REUSED",
            "`shop.Order.voucher` uses number 4, which was `card` in v1.proto",
            "use a new number, for example 5, and add `reserved 4;`"
        ]]
    );
    assert_eq!(notes(&[CARD, NO_CARD], CARD), [], "the removed field is back");
    assert_eq!(notes(&[NO_CARD], CARD).len(), 1, "nothing shows that the reserved field had this type");
    assert_eq!(notes(&[CARD, NO_CARD, VOUCHER], VOUCHER), [], "the latest version already reused it");
    let pin = "message Order { int64 id = 1; string pin = 4; }";
    assert!(texts(&[CARD, pin, NO_CARD], VOUCHER)[0][1].ends_with("which was `pin` in v2.proto"));
    let number_only = "message Order { int64 id = 1; reserved 4; }";
    assert!(texts(&[number_only], VOUCHER)[0][1].ends_with("uses number 4, which was reserved"));
}

#[test]
fn a_suggested_number_is_valid_and_new() {
    let help = |latest: &str| helps(&[CARD, latest], VOUCHER).pop().expect("a note");
    let high = "message Order { int64 id = 1; reserved \"card\"; reserved 4, 18000 to 18998; }";
    assert!(help(high).starts_with("use a new number, for example 18999,"), "{}", help(high));
    let set_aside = "message Order { int64 id = 1; reserved \"card\"; reserved 4, 18000 to 18999; }";
    assert!(help(set_aside).starts_with("use a new number, for example 20000,"), "{}", help(set_aside));
    let max = "message Order { int64 id = 1; reserved \"card\"; reserved 4, 1000 to max; }";
    assert!(help(max).starts_with("use a new number, and"), "{}", help(max));
}

#[test]
fn names_should_not_be_reused() {
    assert_eq!(
        texts(&[CARD, NO_CARD], "message Order { int64 id = 1; reserved 4; string card = 7; }"),
        [[
            "FIELD_NAME_REUSED",
            "`shop.Order.card` has number 7, but its name had number 4 in v1.proto",
            "use a new name, and add `reserved \"card\";`"
        ]]
    );
}

#[test]
fn enum_numbers_and_names_should_not_be_reused() {
    let status = |values: &str| format!("enum Status {{ {values} }}");
    let [v1, v2] = [status("NONE = 0; OPEN = 1; PAID = 2;"), status("NONE = 0; OPEN = 1; reserved 2;")];
    assert_eq!(
        texts(&[&v1, &v2], &status("NONE = 0; OPEN = 1; LOST = 2; PAID = 3;")),
        [
            [
                "ENUM_VALUE_NUMBER_REUSED",
                "`shop.Status.LOST` uses number 2, which was `PAID` in v1.proto",
                "use a new number, for example 4, and add `reserved 2;`"
            ],
            [
                "ENUM_VALUE_NAME_REUSED",
                "`shop.Status.PAID` has number 3, but its name had number 2 in v1.proto",
                "use a new name, and add `reserved \"PAID\";`"
            ],
        ]
    );
}

#[test]
fn notes_consider_all_versions_whatever_the_strategy() {
    let history = [
        CARD,
        NO_CARD,
        NO_CARD,
        "message Order { reserved 4; reserved \"card\"; int64 id = 1; string note = 2; }",
    ];
    for strategy in Strategy::ALL {
        let expected = if strategy.directions().is_empty() { 0 } else { 2 };
        assert_eq!(check(&history, VOUCHER, strategy).notes.len(), expected, "{strategy:?}");
    }
    assert_eq!(notes(&[], CARD), []);
}

#[test]
fn messages_are_matched_after_a_rename_of_the_package() {
    let package = |version: u32, fields: &str| {
        format!("syntax = \"proto3\"; package shop.v{version}; message Order {{ {fields} }}")
    };
    let [v1, proposed] = [package(1, "int64 id = 1; string card = 4;"), package(2, "int64 id = 1;")];
    assert_eq!(notes(&[&v1], &proposed)[1].element.as_deref(), Some("shop.v2.Order"));
    let moved = "syntax = \"proto3\"; package shop.v1; message Cart { message Order { int64 id = 1; } }";
    assert_eq!(notes(&[&v1], moved), [], "this may be another message");
}

#[test]
fn notes_have_the_position_of_the_proposed_declaration() {
    let proposed = "message Order { reserved \"card\"; int64 id = 1;\n string voucher = 4; }";
    let note = notes(&[CARD, NO_CARD], proposed).remove(0);
    assert_eq!(note.element.as_deref(), Some("shop.Order.voucher"));
    let location = note.location.expect("a location");
    assert_eq!((location.line, location.column), (2, 19));
}

#[test]
fn a_topic_has_notes_on_all_types_that_its_root_uses() {
    let topic =
        |body: &str| input(&source(body), "order.proto", None).topic(Some("shop.Order")).expect("a topic");
    let rest = "message Free { int32 x = 1; } enum Other { NONE = 0; A = 1; }";
    let was =
        "message Order { Line line = 1; Status status = 2; } message Line { int32 sku = 1; int32 count = 2; }
               enum Status { NO = 0; OPEN = 1; }";
    let is = "message Order { Line line = 1; Status status = 2; } message Line { int32 sku = 1; }
              enum Status { NO = 0; } message Free { } enum Other { NONE = 0; }";
    let notes =
        of_topic(&topic(is), &[topic(&format!("{was} {rest}"))], &BTreeSet::new(), Strategy::Full.readers());
    let elements: Vec<&str> = notes.iter().filter_map(|note| note.element.as_deref()).collect();
    assert_eq!(elements, ["shop.Line", "shop.Status"]);
}

#[test]
fn key_value_schemas_have_notes() {
    let part = |body: &str| input(&source(body), "part", None).topic(None).expect("one message");
    let pair = |version, key, value| StoredSchema::key_value("pair", Some(version), part(key), part(value));
    let [id, lean] = ["message Id { int64 id = 1; int32 shard = 2; }", "message Id { int64 id = 1; }"];
    let notes = of_topic(
        &pair(3, lean, VOUCHER),
        &[pair(1, id, CARD), pair(2, id, NO_CARD)],
        &BTreeSet::new(),
        Strategy::Full.readers(),
    );
    let elements: Vec<&str> = notes.iter().filter_map(|note| note.element.as_deref()).collect();
    assert_eq!(elements, ["shop.Id", "shop.Order.voucher"]);
}

#[test]
fn text_output_groups_many_notes() {
    let scratch = Scratch::new();
    let fields = |count: usize, field: &str| {
        (0..count).map(|at| format!("message M{at} {{ {field} }} ")).collect::<Vec<_>>().concat()
    };
    let check = |count, args: &[&str]| {
        scratch.write("v1.proto", &source(&fields(count, "int32 a = 1;")));
        scratch.write("new.proto", &source(&fields(count, "")));
        scratch.check(".", &[&["new.proto", "--against", "v1.proto"], args].concat())
    };
    check(5, &[]).is(0, &["`a` was removed from `shop.M4`"]);
    check(6, &[]).is(0, &["note[FIELD_NOT_RESERVED]: 6 notes, on `shop.M0`, `shop.M1`"]).lacks("was removed");
    check(6, &["--deny", "notes"]).is(1, &["`a` was removed from `shop.M5`", "6 denied notes"]);
}

#[test]
fn only_denied_notes_fail_a_check() {
    let scratch = Scratch::new();
    scratch.write(
        "v1.proto",
        &source("message Order { Line line = 1; string card = 4; } message Line { int32 a = 1; }"),
    );
    scratch.write("new.proto", &source("message Order { Line line = 1; } message Line { }"));
    let check = |args: &[&str]| scratch.check(".", &[&["new.proto", "--against", "v1.proto"], args].concat());
    check(&[]).is(0, &["note[FIELD_NOT_RESERVED]", "compatible"]);
    check(&["--deny", "notes"]).is(1, &["error[FIELD_NOT_RESERVED]", "2 denied notes"]);
    check(&["--root", "shop.Order", "--as", "register"]).is(0, &["`a` was removed from `shop.Line`"]);
    check(&["--root", "shop.Order", "--as", "consume"]).is(0, &[]).lacks("NOT_RESERVED");
    check(&["--root", "shop.Order", "--checker", "root-name"]).is(0, &[]).lacks("NOT_RESERVED");
    let both = check(&["--root", "shop.Order", "--root", "shop.Line"]);
    assert_eq!(both.text.matches("`a` was removed").count(), 1, "{}", both.text);
    scratch.write("same.proto", "syntax = \"proto3\"; message A { }");
    scratch.write("none/README.md", "");
    scratch
        .check(".", &["same.proto", "--against", "none", "--as", "register", "--deny", "notes"])
        .is(0, &["contains no version yet"]);
}

#[test]
fn new_numbers_in_an_unused_enum() {
    let with = |number: u8, field| format!("enum E {{ A = 0; B = {number}; }} message M {{ {field} }}");
    assert_eq!(
        texts(&[&with(1, "")], &with(2, ""))[0][1],
        "`shop.E.B` has number 2, but its name had number 1"
    );
    assert_eq!(notes(&[&with(1, "E e = 1;")], &with(2, "E e = 1;")), []);
}

#[test]
fn renamed_avro_fields_need_an_alias() {
    let with = |name| {
        format!(
            r#"{{"type": "record", "name": "R", "fields": [{{"type": "int", "default": 0, "name": {name}}}]}}"#
        )
    };
    let old = with(r#""a""#);
    assert_eq!(
        helps(&[&old], &with(r#""b""#)),
        ["if it was renamed, keep the old name, or add it to `aliases` and upgrade readers first (BACKWARD)"]
    );
    let new = with(r#""b", "aliases": ["a"]"#);
    assert_eq!(helps(&[&old], &new), ["undo the change, or upgrade readers first and use BACKWARD"]);
    assert_eq!(check(&[&old], &new, Strategy::Backward).notes, []);
}

#[test]
fn a_timestamp_is_not_a_duration() {
    let with = |name: &str| {
        format!(
            "import 'google/protobuf/{}.proto'; message M {{ google.protobuf.{name} a = 1; }}",
            name.to_lowercase()
        )
    };
    assert_eq!(texts(&[&with("Timestamp")], &with("Duration"))[0][0], "TYPE_REPLACED");
}
