//! In-memory schemas passed through the public API.

use protoward::{CheckReport, Source, Subject, Verdict, check};

fn shop(name: &str, amount_type: &str) -> Source {
    let money =
        format!("syntax = 'proto3'; package base; message Money {{ {amount_type} n = 1; }}");
    let order = "syntax = 'proto3'; package shop; import 'base/money.proto';
                 message Order { base.Money total = 1; }";
    let unrelated = "syntax = 'proto3'; package other; message Note {}";
    let item = r#"{"type": "record", "name": "Item", "fields": [{"name": "id", "type": "Id"}]}"#;
    let size = amount_type.len();
    let id = format!(r#"{{"type": "fixed", "name": "Id", "size": {size}}}"#);

    Source::directory(
        name,
        [
            ("base/money.proto", &*money),
            ("shop/order.proto", order),
            ("other/note.proto", unrelated),
            ("avro/item.avsc", item),
            ("avro/common/id.avsc", &id),
        ],
    )
}

fn files_with_findings(report: &CheckReport) -> Vec<String> {
    let locations = report.findings().flat_map(|finding| &finding.location);
    locations.map(|place| place.file.to_string()).collect()
}

#[test]
fn directories_in_memory_are_compared() {
    let report = check(&Subject::new(shop("new", "string"), [shop("old", "int32")]));

    assert_eq!(report.verdict(), Verdict::Incompatible);
    assert_eq!(
        files_with_findings(&report),
        ["new/avro/common/id.avsc", "new/base/money.proto"]
    );
}

#[test]
fn a_first_version_is_not_compared_with_git() {
    let report = check(&Subject::new(shop("new", "string"), []));

    assert_eq!(report.verdict(), Verdict::Compatible);
    assert!(!report.subjects.is_empty());
    assert!(report.subjects.iter().all(|result| result.is_new));
}

#[test]
fn a_first_version_is_checked_for_errors() {
    for (name, text) in [("note.proto", "message {"), ("note.avsc", r#"{"type": 1}"#)] {
        let sources = [
            Source::text(name, text),
            Source::directory("new", [(name, text)]),
        ];
        for source in sources {
            let report = check(&Subject::new(source, []));

            assert_eq!(report.verdict(), Verdict::Invalid, "{name}");
            let error = report.all_errors().next().expect("an error");
            let location = error.location.as_ref().expect("a position");
            assert!(location.file.to_string().ends_with(name));
        }
    }
}

#[test]
fn a_text_imports_nothing_from_disk() {
    // Tests run in the package root, where this file exists.
    let import = "tests/data/monorepo/history/users/1.proto";
    assert!(std::path::Path::new(import).is_file());
    let text = format!("syntax = 'proto3'; import '{import}'; message Note {{}}");

    let source = Source::text("note.proto", text);
    let report = check(&Subject::new(source.clone(), [source]));

    assert_eq!(report.verdict(), Verdict::Compatible);
    assert!(
        !report
            .inputs
            .files
            .iter()
            .any(|file| file.ends_with(import))
    );
}

/// Returns a JSON Schema whose only property has these `keywords`.
fn parcel(name: &str, keywords: &str) -> Source {
    let text = format!(r#"{{"type": "object", "properties": {{"note": {{{keywords}}}}}}}"#);
    Source::text(name, text)
}

#[test]
fn a_json_schema_gets_a_verdict() {
    let old = parcel("old.json", r#""maxLength": 20"#);
    let report = check(&Subject::new(
        parcel("new.json", r#""maxLength": 10"#),
        [old],
    ));

    assert_eq!(report.verdict(), Verdict::Incompatible);
    let findings = report
        .findings()
        .map(|finding| (finding.rule.id, &*finding.element));
    assert_eq!(
        findings.collect::<Vec<_>>(),
        [("JSON_SCHEMA_VALUE_REJECTED", "$.note")]
    );
    assert_eq!(files_with_findings(&report), ["new.json"]);
}

#[test]
fn each_strategy_applies_to_json_schemas() {
    // The greatest length in each of three versions, and the strategies that they meet.
    let cases = [
        (
            [2, 2, 2],
            "BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE",
        ),
        ([2, 2, 3], "BACKWARD BACKWARD_TRANSITIVE"),
        ([2, 2, 1], "FORWARD FORWARD_TRANSITIVE"),
        ([1, 2, 2], "BACKWARD BACKWARD_TRANSITIVE FORWARD FULL"),
        ([3, 2, 2], "BACKWARD FORWARD FORWARD_TRANSITIVE FULL"),
    ];
    let strategies = format!("{} ALWAYS_COMPATIBLE ALWAYS_INCOMPATIBLE", cases[0].1);
    for (lengths, met) in cases {
        let [first, second, third] = [0, 1, 2].map(|index| {
            let keywords = format!(r#""title": "{index}", "maxLength": {}"#, lengths[index]);
            parcel(&format!("{index}.json"), &keywords)
        });
        let mut subject = Subject::new(third, [first, second]);
        for name in strategies.split(' ') {
            subject.strategy = Some(name.parse().expect("a strategy"));
            let expected = if name == "ALWAYS_COMPATIBLE" || met.split(' ').any(|met| met == name) {
                Verdict::Compatible
            } else {
                Verdict::Incompatible
            };
            assert_eq!(check(&subject).verdict(), expected, "{name} {lengths:?}");
        }
    }
}
