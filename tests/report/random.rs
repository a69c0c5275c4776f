//! All formats agree with the exit code, for random schemas and settings.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use serde_json::Value;

use super::{Reports, list};
use crate::support::random::{Random, repeat};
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
fn write_case(folder: &Scratch, random: &mut Random) -> String {
    let (parts, end) = if random.below(5) == 0 {
        (&AVRO[..], "avsc")
    } else {
        (&PROTO[..], "proto")
    };
    let mut chosen: Vec<&str> = parts.iter().map(|part| part[0]).collect();
    for version in 1..=3 {
        for _ in 0..random.below(4) {
            let at = random.below(parts.len());
            chosen[at] = *random.pick(parts[at]);
        }
        folder.write(&format!("v{version}.{end}"), &chosen.join("\n"));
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
    folder.write("protoward.toml", &settings);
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
    let folder = Scratch::new();
    let (mut exits, mut accepted) = (BTreeSet::new(), 0);
    repeat(400, |random| {
        let args = write_case(&folder, random);
        let reports = Reports::of(&folder, &args);
        let (exit, findings) = (reports.exit, reports.all("findings"));
        let about = format!("{args}: exit {exit}\n{}", reports.text("text"));

        let fails = |it: &&Value| it["level"] == "error" && it["allowed"].is_null();
        let has = |is_undecided: bool| {
            findings
                .iter()
                .filter(fails)
                .any(|it| it["undecided"] == is_undecided)
        };
        let reasons = [
            (has(false), 1),
            (!reports.all("errors").is_empty(), 2),
            (has(true), 3),
        ];
        assert_eq!(
            reasons.iter().find(|it| it.0).map_or(0, |it| it.1),
            exit,
            "{about}"
        );

        let verdict = match exit {
            0 => "compatible",
            1 => "incompatible",
            _ => "undecided",
        };
        let (sarif, gitlab) = (&reports.json("sarif")["runs"][0], reports.json("gitlab"));
        assert_eq!(
            [
                &reports.json("json")["verdict"],
                &sarif["properties"]["verdict"]
            ],
            [verdict; 2],
            "{about}"
        );
        let junit = roxmltree::Document::parse(reports.text("junit")).expect("XML");
        let has_any = |name| junit.root_element().attribute(name) != Some("0");
        assert_eq!(has_any("failures"), exit == 1, "{about}");

        let has_line =
            |format, is_error: fn(&str) -> bool| reports.text(format).lines().any(is_error);
        let is_open = |it: &Value| it["level"] == "error" && it["suppressions"].is_null();
        for (format, shows_failure) in [
            (
                "text",
                !has_line("text", |line| line.starts_with("compatible")),
            ),
            (
                "short",
                has_line("short", |line| {
                    line.contains(": error") || line.contains(": undecided[")
                }),
            ),
            (
                "github",
                has_line("github", |line| line.starts_with("::error ")),
            ),
            (
                "gitlab",
                list(&gitlab)
                    .iter()
                    .any(|it| it["severity"] == "critical" || it["severity"] == "blocker"),
            ),
            (
                "sarif",
                list(&sarif["results"]).iter().any(is_open)
                    || sarif["invocations"][0]["executionSuccessful"] == false,
            ),
            ("junit", has_any("failures") || has_any("errors")),
        ] {
            assert_eq!(
                shows_failure,
                exit != 0,
                "{format} for {about}\n{}",
                reports.text(format)
            );
        }
        // `broker` says what the broker does, which the settings do not change. They still decide the exit code.
        if args.contains("--root") && exit != 2 {
            let text = folder.transcript(&format!("{args} --format broker"));
            assert!(
                exit == 0 || text.ends_with(&format!("exit {exit}\n")),
                "broker for {about}\n{text}"
            );
            assert_eq!(
                text.contains("exit "),
                exit != 0,
                "broker for {about}\n{text}"
            );
        }
        exits.insert(exit);
        accepted += usize::from(exit == 0 && findings.iter().any(|it| it["level"] == "error"));
    });
    assert!(
        exits.len() == 4 && accepted > 10,
        "{exits:?}, {accepted} with accepted breaks"
    );
}
