//! JSON output conforms to its published schemas.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::cases;
use crate::support::json_schema::errors;
use crate::support::{self};

const CHECK: &str = include_str!("../../../src/output/json.schema.json");

/// The commands with JSON output, and their schemas.
const SCHEMAS: [(&str, &str); 3] = [
    ("check", CHECK),
    ("audit", CHECK),
    (
        "inspect",
        include_str!("../../../src/output/inspect/json.schema.json"),
    ),
];

/// Returns a command's output schema, embedding the `check` schema to resolve references to it.
fn schema(command: &str) -> Value {
    let (_, text) = SCHEMAS
        .iter()
        .find(|(name, _)| *name == command)
        .expect(command);
    let mut schema: Value =
        serde_json::from_str(&text.replace("urn:protoward:check:3#/", "#/$defs/check/"))
            .expect("JSON");
    schema["$defs"]["check"] =
        serde_json::from_str(&CHECK.replace("\"#/", "\"#/$defs/check/")).expect("JSON");
    schema
}

#[test]
fn the_example_fits_the_schema() {
    for reports in cases() {
        assert_eq!(errors(&reports.json("json"), &schema("check")), [""; 0]);
    }
}

#[test]
fn the_output_of_all_documented_commands_fits_the_schema() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let schemas = SCHEMAS.map(|(command, _)| schema(command));
    let mut seen = [0; SCHEMAS.len()];
    for (directory, words) in command_lines(root) {
        let Some(at) = SCHEMAS
            .iter()
            .position(|(command, _)| words.first().is_some_and(|word| word == command))
        else {
            continue;
        };
        let ended = support::protoward()
            .current_dir(&directory)
            .args(&words)
            .args(["--format", "json"])
            .output()
            .expect("the program starts");
        // Usage errors produce no JSON. The error must match the snapshot.
        if ended.stdout.is_empty() {
            assert_eq!(ended.status.code(), Some(2), "{words:?}");
            let mut documented = support::protoward();
            documented.current_dir(&directory).args(&words);
            let documented = documented.output().expect("the program starts");
            assert_eq!(error_line(&ended), error_line(&documented), "{words:?}");
            continue;
        }
        let Ok(json) = serde_json::from_slice(&ended.stdout) else {
            assert!(
                words
                    .iter()
                    .any(|word| word.ends_with("help") || word == "-h"),
                "{words:?}"
            );
            continue;
        };
        assert_eq!(errors(&json, &schemas[at]), [""; 0], "{words:?}");
        seen[at] += 1;
    }
    assert!(
        seen[0] > 30 && seen[1..].iter().all(|count| *count > 3),
        "{seen:?} command lines were seen"
    );
}

/// The first line of the first error that the program printed.
fn error_line(output: &std::process::Output) -> String {
    let errors = String::from_utf8_lossy(&output.stderr);
    let line = errors.lines().find(|line| line.starts_with("error: "));
    line.expect("an error").to_owned()
}

/// The command lines in `tests/data/cmd` and the README, without output options, and the directories to run them in.
fn command_lines(root: &Path) -> Vec<(PathBuf, Vec<String>)> {
    let cases = fs::read_dir(root.join("tests/data/cmd")).expect("the cases");
    let cases = cases
        .map(|case| case.expect("a case").path())
        .filter(|path| path.extension().is_some_and(|end| end == "md"));
    let mut out = Vec::new();
    for file in cases.chain([root.join("README.md")]) {
        let inputs = file.with_extension("in");
        let directory = if inputs.is_dir() {
            inputs
        } else {
            root.to_owned()
        };
        let text = fs::read_to_string(&file).expect("a case");
        for line in text
            .lines()
            .filter_map(|line| line.strip_prefix("$ protoward "))
        {
            out.push((directory.clone(), words(line)));
        }
    }
    out
}

fn words(line: &str) -> Vec<String> {
    let mut out = Vec::new();
    let mut words = line.split_whitespace();
    while let Some(word) = words.next() {
        match word {
            "--format" | "--output" => drop(words.next()),
            _ => out.push(word.trim_matches(['\'', '"']).to_owned()),
        }
    }
    out
}

#[test]
fn schemas_require_every_key() {
    for (command, _) in SCHEMAS {
        let schema = schema(command);
        let mut next = vec![(command.to_owned(), &schema)];
        while let Some((at, value)) = next.pop() {
            if let Value::Object(members) = value {
                next.extend(
                    members
                        .iter()
                        .map(|(name, member)| (format!("{at}/{name}"), member)),
                );
            }
            let Some(keys) = value["properties"]
                .as_object()
                .filter(|_| value["type"] == "object")
            else {
                continue;
            };
            let is_optional = |key: &Value| {
                key["description"]
                    .as_str()
                    .expect("a description")
                    .starts_with("In audits only")
            };
            let names = keys
                .iter()
                .filter(|(_, key)| !is_optional(key))
                .map(|(name, _)| &**name);
            let required = value["required"]
                .as_array()
                .expect(&at)
                .iter()
                .filter_map(Value::as_str);
            assert_eq!(required.collect::<BTreeSet<_>>(), names.collect(), "{at}");
            assert_eq!(value["additionalProperties"], false, "{at}");
        }
    }
}
