//! Every format has exactly one entry for each finding, note and unreadable input.

use std::collections::BTreeMap;

use protoward::history::{Report, Subject};
use protoward::report::Format;
use serde_json::Value;

use super::{deny_notes, example, refusals, written};

type Counts = BTreeMap<String, usize>;

fn count(ids: impl IntoIterator<Item = String>) -> Counts {
    let mut out = Counts::new();
    ids.into_iter().for_each(|id| *out.entry(id).or_default() += 1);
    out
}

/// The ids of all findings and notes of a subject.
fn ids(subject: &Subject) -> impl Iterator<Item = String> {
    let findings = subject.findings.iter().map(|it| it.rule.map_or("REFUSED", |rule| rule.id));
    let notes = subject.notes.iter().map(|note| note.kind.unwrap_or("note"));
    findings.chain(notes).map(str::to_owned)
}

fn errors(report: &Report) -> impl Iterator<Item = String> {
    report.errors().into_iter().map(|error| error.kind.to_owned())
}

fn texts(values: &Value, key: &str) -> Vec<String> {
    let text = |value: &Value| value.pointer(key).and_then(Value::as_str).expect(key).to_owned();
    values.as_array().expect("an array").iter().map(text).collect()
}

/// The ids in the output of a format.
fn written_ids(format: Format, report: &Report) -> Vec<String> {
    let text = written(format, report);
    let json = || serde_json::from_str::<Value>(&text).expect("JSON");
    let in_brackets = |line: &str| {
        let word = line.split(": ").nth(1)?;
        Some(word.split_once('[').map_or("", |(_, id)| id.trim_end_matches(']')).to_owned())
    };
    match format {
        Format::Short => text.lines().filter_map(in_brackets).collect(),
        Format::Github => {
            let commands = text.lines().filter_map(|line| line.split_once("title=protoward "));
            commands.filter_map(|(_, rest)| Some(rest.split_once("::")?.0.to_owned())).collect()
        }
        Format::Gitlab => texts(&json(), "/check_name"),
        Format::Sarif => {
            let run = &json()["runs"][0];
            let notifications = &run["invocations"][0]["toolExecutionNotifications"];
            [texts(&run["results"], "/ruleId"), texts(notifications, "/descriptor/id")].concat()
        }
        _ => panic!("{format:?} is checked elsewhere"),
    }
}

#[test]
fn there_is_one_entry_for_each_finding() {
    for report in [example(), refusals(), Report::default()] {
        let expected = count(report.subjects.iter().flat_map(ids).chain(errors(&report)));
        for format in [Format::Github, Format::Gitlab, Format::Sarif] {
            assert_eq!(count(written_ids(format, &report)), expected, "{format:?}");
        }
    }
}

#[test]
fn short_omits_notes_unless_they_are_denied() {
    let findings = |report: &Report| {
        let findings = report.subjects.iter().flat_map(|subject| &subject.findings);
        findings.map(|it| it.rule.map_or("", |rule| rule.id).to_owned()).collect::<Vec<_>>()
    };
    let mut report = example();
    let expected = findings(&report).into_iter().chain([String::new()]);
    assert_eq!(count(written_ids(Format::Short, &report)), count(expected.clone()));
    deny_notes(&mut report);
    let notes = ["FIELD_NOT_RESERVED".to_owned()];
    assert_eq!(count(written_ids(Format::Short, &report)), count(expected.chain(notes)));
}
