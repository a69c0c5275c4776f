//! Real changes to public schemas (`tests/data/histories/README.md`). Each must be reported exactly
//! once, with no other findings.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::support;

#[test]
fn every_real_change_is_reported_once() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/histories");
    let entries = fs::read_dir(directory)
        .expect("the cases")
        .map(|entry| entry.expect("a case").path());
    let mut cases: Vec<PathBuf> = entries
        .filter(|path| path.join("expect.json").is_file())
        .collect();
    cases.sort();
    assert_eq!(cases.len(), 13);
    let mut bad = Vec::new();
    for case in cases {
        let expect = fs::read_to_string(case.join("expect.json")).expect("expect.json");
        let expect: Value = serde_json::from_str(&expect).expect("JSON");
        let name = case
            .file_name()
            .and_then(|name| name.to_str())
            .expect("a name");
        for profile in ["pulsar", "standard"] {
            let differences = differences(&expect, &check(&case, &expect, profile));
            bad.extend(
                differences
                    .iter()
                    .map(|line| format!("{name}, {profile}: {line}")),
            );
        }
    }
    assert!(bad.is_empty(), "{}", bad.join("\n"));
}

/// Checks a case and returns the subject from the JSON report.
fn check(case: &Path, expect: &Value, profile: &str) -> Value {
    let mut command = support::protoward();
    command.args([
        "check",
        "new",
        "--against",
        "tree:old",
        "--format",
        "json",
        "--profile",
        profile,
        "--strategy",
    ]);
    command
        .args([text(&expect["strategy"])])
        .args(texts(&expect["options"]))
        .current_dir(case);
    let output = command.output().expect("the program starts");
    let json: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(
        json["summary"]["input_errors"],
        0,
        "{}: {}",
        case.display(),
        json["subjects"][0]["input_errors"]
    );
    crate::support::only_subject(&json)
}

/// A rule and an element.
type Change = (String, String);

fn differences(expect: &Value, subject: &Value) -> Vec<String> {
    let mut out = Vec::new();
    let (mut found, mut undecided) = (BTreeMap::new(), BTreeSet::new());
    for finding in list(&subject["findings"])
        .iter()
        .filter(|finding| is_break(finding))
    {
        let change = (text(&finding["rule"]), text(&finding["element"]));
        let directions = list(&finding["occurrences"])
            .iter()
            .map(|occurrence| text(&occurrence["direction"]));
        if change.0 == "UNSUPPORTED_FEATURE" {
            undecided.insert(change.1);
        } else if let Some(again) =
            found.insert(change.clone(), directions.collect::<BTreeSet<_>>())
        {
            out.push(format!("{change:?} is reported twice: {again:?}"));
        }
    }
    out.extend(compare_services(expect, &mut found));
    out.extend(compare_findings(list(&expect["findings"]), &mut found));
    // The broker does not detect these.
    if subject["profile"] != "pulsar" {
        for (key, rule) in [
            ("renumbered", "ENUM_VALUE_RENUMBERED"),
            ("without_field", "ENUM_VALUE_NOT_READABLE"),
            ("in_routes", "JSON_FORM_CHANGED"),
        ] {
            for name in texts(&expect[key]) {
                let change = (rule.to_owned(), name);
                if found.remove(&change).is_none() {
                    out.push(format!("missing {change:?}"));
                }
            }
        }
    }
    out.extend(found.keys().map(|change| format!("unexpected {change:?}")));

    // Only the `pulsar` profile has undecided findings.
    let open_in = |expect: &Value| {
        if subject["profile"] == "pulsar" {
            texts(&expect["open"])
        } else {
            Vec::new()
        }
    };
    let (open, perhaps) = (open_in(expect), open_in(&expect["perhaps"]));
    if !open.is_empty() && !open.iter().any(|element| undecided.contains(element)) {
        out.push(format!("missing UNSUPPORTED_FEATURE at one of {open:?}"));
    }
    undecided.retain(|element| !open.contains(element) && !perhaps.contains(element));
    out.extend(
        undecided
            .iter()
            .map(|element| format!("unexpected UNSUPPORTED_FEATURE at {element}")),
    );
    out.extend(compare_warnings(expect, subject));
    out
}

/// Removes the expected service and method findings from `found`.
fn compare_services(expect: &Value, found: &mut BTreeMap<Change, BTreeSet<String>>) -> Vec<String> {
    let removed = |rule: &str, key: &str| -> Vec<Change> {
        texts(&expect[key])
            .into_iter()
            .map(|name| (rule.to_owned(), name))
            .collect()
    };
    let changed = list(&expect["changed_methods"])
        .iter()
        .map(|change| (text(&change["what"]), text(&change["method"])));
    let (streaming, types): (Vec<Change>, Vec<Change>) =
        changed.partition(|(what, _)| what == "streaming");
    let streaming = streaming
        .into_iter()
        .map(|(_, name)| ("METHOD_STREAMING_CHANGED".to_owned(), name));
    let services = removed("SERVICE_REMOVED", "removed_services");
    let wanted = services
        .into_iter()
        .chain(removed("METHOD_REMOVED", "removed_methods"))
        .chain(streaming);
    let missing = wanted
        .filter(|change| found.remove(change).is_none())
        .map(|change| format!("missing {change:?}"));
    let missing = missing.collect();
    // If a method's type was replaced, differences between the types can be reported on the method.
    found.retain(|(_, element), _| !types.iter().any(|(_, method)| method == element));
    missing
}

/// Compares the warnings about removed messages and renamed fields.
fn compare_warnings(expect: &Value, subject: &Value) -> Vec<String> {
    let elements = |rule: &str| -> BTreeSet<String> {
        let findings = list(&subject["findings"])
            .iter()
            .filter(|finding| finding["rule"] == rule);
        findings.map(|finding| text(&finding["element"])).collect()
    };
    let names = |renamed: &Value| -> Vec<String> {
        renamed
            .as_object()
            .into_iter()
            .flatten()
            .map(|(new, _)| new.clone())
            .collect()
    };
    let perhaps = &expect["perhaps"];
    let mut out = Vec::new();
    for (rule, wanted, perhaps) in [
        (
            "MESSAGE_REMOVED",
            texts(&expect["removed_messages"]),
            texts(&perhaps["removed_messages"]),
        ),
        (
            "FIELD_RENAMED",
            names(&expect["renamed"]),
            names(&perhaps["renamed"]),
        ),
    ] {
        let found = elements(rule);
        let missing = wanted.iter().filter(|name| !found.contains(*name));
        out.extend(missing.map(|name| format!("missing {rule} {name}")));
        let unexpected = found
            .iter()
            .filter(|name| !wanted.contains(name) && !perhaps.contains(name));
        out.extend(unexpected.map(|name| format!("unexpected {rule} {name}")));
    }
    out
}

/// Removes the expected findings from `found`.
fn compare_findings(
    expected: &[Value],
    found: &mut BTreeMap<Change, BTreeSet<String>>,
) -> Vec<String> {
    let mut out = Vec::new();
    // If a field's message type was replaced, reporting any one difference is enough.
    let mut replaced: BTreeMap<Vec<String>, bool> = BTreeMap::new();
    let change = |wanted: &Value| (text(&wanted["rule"]), text(&wanted["element"]));
    let exact: BTreeSet<Change> = expected.iter().map(change).collect();
    for wanted in expected {
        let (rule, element) = change(wanted);
        // A field that takes another field's number is one finding, even if their types differ.
        if rule == "TYPE_CHANGED"
            && exact.contains(&("FIELD_NUMBER_CHANGED".to_owned(), element.clone()))
        {
            continue;
        }
        let old_names = texts(&wanted["was"])
            .into_iter()
            .map(|name| (rule.clone(), name));
        let mut names = old_names.filter(|name| !exact.contains(name));
        let key = Some((rule.clone(), element)).filter(|key| found.contains_key(key));
        let key = key.or_else(|| names.find(|key| found.contains_key(key)));
        let fields = texts(&wanted["under"]);
        if !fields.is_empty() {
            *replaced.entry(fields.clone()).or_default() |= key.is_some();
        }
        let directions = key.and_then(|key| found.remove(&key));
        let expected: BTreeSet<String> = texts(&wanted["directions"]).into_iter().collect();
        match directions {
            None if fields.is_empty() => out.push(format!("missing {rule} {}", wanted["element"])),
            Some(directions) if directions != expected => {
                out.push(format!(
                    "{rule} {}: {directions:?} instead of {expected:?}",
                    wanted["element"]
                ));
            }
            _ => {}
        }
    }
    for (fields, is_reported) in replaced {
        let count = found.len();
        found.retain(|(_, element), _| !fields.contains(element));
        let has_moved = exact.contains(&("FIELD_NUMBER_CHANGED".to_owned(), fields[0].clone()));
        if !is_reported && !has_moved && found.len() == count {
            out.push(format!(
                "missing: a difference between the types of {}",
                fields[0]
            ));
        }
    }
    out
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// A string or a list of strings.
fn texts(value: &Value) -> Vec<String> {
    match value {
        Value::String(text) => vec![text.clone()],
        value => list(value).iter().map(text).collect(),
    }
}

/// Removed and renamed messages count as warnings, even if `pulsar` takes them for roots.
fn is_break(finding: &Value) -> bool {
    finding["level"] == "error"
        && finding["rule"] != "MESSAGE_REMOVED"
        && finding["rule"] != "PACKAGE_RENAMED"
}
