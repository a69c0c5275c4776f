//! All formats agree with the exit code, for random schemas and settings.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use serde_json::Value;

use super::{Reports, list};
use crate::support::random::{Random, is_small_sample, repeat, sample};
use crate::support::scratch::Scratch;

/// The alternatives for each part of a schema.
const PROTO: [&[&str]; 7] = [
    &["syntax = 'proto2'; message M {"],
    &[
        "optional int32 a = 1;",
        "optional int64 a = 1;",
        "optional string a = 1;",
        "required int32 a = 1;",
        "",
    ],
    &[
        "optional E b = 2;",
        "optional E renamed = 2;",
        "optional E b = 3;",
        "repeated E b = 2;",
        "reserved 2;",
    ],
    &["", "extensions 100;", "optional int32 c = 4;"],
    &["} enum E { X = 0;"],
    &["Y = 1; }", "Z = 1; }", "}"],
    &[
        "message Other {}",
        "",
        "service S { rpc Get(M) returns (M); }",
        "mistake",
    ],
];
const AVRO: [&[&str]; 4] = [
    &[r#"{"type": "record", "name": "M", "fields": [{"name": "a", "type":"#],
    &[
        r#""int"}"#,
        r#""long"}"#,
        r#""float"}"#,
        r#"["null", "int"]}"#,
    ],
    &[
        "",
        r#", {"name": "b", "type": "int"}"#,
        r#", {"name": "c", "type": "int", "default": 0}"#,
    ],
    &["]}"],
];

const RULES: [&str; 7] = [
    "TYPE_CHANGED",
    "FIELD_NUMBER_CHANGED",
    "FIELD_RENAMED",
    "NOT_RESERVED",
    "JSON_NAME_CHANGED",
    "ENUM_VALUE_NOT_READABLE",
    "AVRO_TYPE_NOT_READABLE",
];

/// Writes three versions and settings. Returns the arguments that check the last version.
fn write_case(directory: &Scratch, random: &mut Random) -> String {
    let (parts, end) = if random.below(5) == 0 {
        (&AVRO[..], "avsc")
    } else {
        (&PROTO[..], "proto")
    };
    let mut chosen: Vec<&str> = parts.iter().map(|part| part[0]).collect();
    for version in 1..=3 {
        for _ in 0..random.below(4) {
            let part = random.below(parts.len());
            chosen[part] = *random.pick(parts[part]);
        }
        directory.write(&format!("v{version}.{end}"), &chosen.join("\n"));
    }
    let mut settings = "[rules]\n".to_owned();
    for rule in RULES {
        if let Some(level) = ["off", "info", "warning", "error"].get(random.below(10)) {
            writeln!(settings, "{rule} = '{level}'").expect("memory");
        }
    }
    if let Some(element) = ["*", "M.a", "M.*", "E*"].get(random.below(10)) {
        writeln!(
            settings,
            "[[allow]]\nelement = '{element}'\nreason = 'intended'"
        )
        .expect("memory");
    }
    directory.write("protoward.toml", &settings);
    let profile = random.pick(&[
        "wire",
        "standard",
        "json",
        "api",
        "pulsar",
        "pulsar --root M",
    ]);
    let strategy = random.pick(&["BACKWARD", "FORWARD", "FULL", "FULL_TRANSITIVE"]);
    let deny = random.pick(&[
        "",
        "",
        "--deny warnings",
        "--deny NOT_RESERVED",
        "--deny TYPE_CHANGED",
    ]);
    format!("v3.{end} --against v1.{end} v2.{end} --profile {profile} --strategy {strategy} {deny}")
}

#[test]
fn all_formats_agree_with_the_exit_code() {
    let directory = Scratch::new();
    let mut exits = BTreeSet::new();
    let mut accepted = 0;
    repeat(sample(400), |random| {
        let args = write_case(&directory, random);
        let reports = Reports::from_check(&directory, &args);
        let exit = reports.exit;
        let about = format!("{args}: exit {exit}\n{}", reports.text("text"));

        assert_eq!(exit_code_from_json(&reports), exit, "{about}");
        assert_verdicts_agree(&reports, &about);
        for (format, shows_failure) in failure_by_format(&reports) {
            assert_eq!(
                shows_failure,
                exit != 0,
                "{format} for {about}\n{}",
                reports.text(format)
            );
        }

        // The `broker` format needs a topic, and never changes the verdict.
        let text = directory.transcript(&format!("{args} --format broker"));
        let expected = if text.contains("requires a topic") {
            2
        } else {
            exit
        };
        assert!(
            if expected == 0 {
                !text.contains("exit ")
            } else {
                text.ends_with(&format!("exit {expected}\n"))
            },
            "broker for {about}\n{text}"
        );

        exits.insert(exit);
        let findings = reports.all("findings");
        if exit == 0 && findings.iter().any(|finding| finding["level"] == "error") {
            accepted += 1;
        }
    });
    assert!(
        is_small_sample() || (exits.len() == 4 && accepted > sample(10)),
        "{exits:?}, {accepted} with accepted breaks"
    );
}

/// Derives the expected exit code from the JSON report.
fn exit_code_from_json(reports: &Reports) -> i32 {
    let mut failing = reports.all("findings");
    failing.retain(|finding| finding["level"] == "error" && finding["accepted"].is_null());

    if failing.iter().any(|finding| finding["undecided"] == false) {
        1
    } else if !reports.all("input_errors").is_empty() {
        2
    } else if failing.iter().any(|finding| finding["undecided"] == true) {
        3
    } else {
        0
    }
}

/// Asserts that every reported verdict matches the exit code.
fn assert_verdicts_agree(reports: &Reports, about: &str) {
    let verdict = match reports.exit {
        0 => "compatible",
        1 => "incompatible",
        _ => "undecided",
    };
    let sarif = &reports.json("sarif")["runs"][0];

    assert_eq!(reports.json("json")["verdict"], verdict, "{about}");
    assert_eq!(sarif["properties"]["verdict"], verdict, "{about}");
    assert_eq!(
        junit_has_any(reports, "failures"),
        reports.exit == 1,
        "{about}"
    );
}

/// For each format, whether its report indicates failure.
fn failure_by_format(reports: &Reports) -> [(&'static str, bool); 6] {
    let lines = |format| reports.text(format).lines();
    let passes = [
        "compatible",
        "passes with exceptions",
        "no new breaks",
        "no schema changes",
        "nothing was compared",
        "already registered",
    ];
    let text = !lines("text").any(|line| {
        passes.iter().any(|start| line.starts_with(start)) || line.ends_with(" locally)")
    });
    let short =
        lines("short").any(|line| line.contains(": error") || line.contains(": undecided["));
    let github = lines("github").any(|line| line.starts_with("::error "));

    let is_severe =
        |issue: &Value| issue["severity"] == "critical" || issue["severity"] == "blocker";
    let gitlab = list(&reports.json("gitlab")).iter().any(is_severe);

    let run = &reports.json("sarif")["runs"][0];
    let is_open = |result: &Value| result["level"] == "error" && result["suppressions"].is_null();
    let sarif = list(&run["results"]).iter().any(is_open)
        || run["invocations"][0]["executionSuccessful"] == false;

    let junit = junit_has_any(reports, "failures") || junit_has_any(reports, "errors");

    [
        ("text", text),
        ("short", short),
        ("github", github),
        ("gitlab", gitlab),
        ("sarif", sarif),
        ("junit", junit),
    ]
}

/// Whether the `count` attribute of the JUnit root element is nonzero.
fn junit_has_any(reports: &Reports, count: &str) -> bool {
    let junit = roxmltree::Document::parse(reports.text("junit")).expect("XML");
    junit.root_element().attribute(count) != Some("0")
}
