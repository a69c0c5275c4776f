//! SARIF 2.1.0, for code scanning. Findings and notes are results of a rule or a kind of note, and accepted findings are suppressed.
//! Everything else, such as input that could not be read, is a notification.

use std::collections::HashMap;
use std::io;

use serde_json::{Value, json};

use super::entries::{self, Entry, Level, What};
use super::explain::{Page, REFUSED, pages};
use super::{words, write_document};
use crate::history::Report;
use crate::rules::{RULES, Verdict};
use crate::source::Location;

const SCHEMA: &str =
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

/// Writes one log with one run.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, out: &mut dyn io::Write) -> io::Result<()> {
    let entries = entries::all(report);
    // All rules are listed, whether they were found or not.
    let mut rules: Vec<Page> = pages().collect();
    rules.insert(RULES.len(), REFUSED);
    let index: HashMap<&str, usize> = rules.iter().map(|rule| rule.id).zip(0..).collect();
    let (mut results, mut notifications) = (Vec::new(), Vec::new());
    for (entry, fingerprint) in entries.iter().zip(entries::fingerprints(&entries)) {
        match index.get(entry.id()) {
            Some(rule) => results.push(result(entry, *rule, &fingerprint)),
            None => notifications.push(notification(entry)),
        }
    }
    let version = env!("CARGO_PKG_VERSION");
    let verdicts = report.subjects.iter().map(words::verdict);
    let log = json!({
        "$schema": SCHEMA,
        "version": "2.1.0",
        "runs": [{
            "tool": {"driver": {
                "name": "protoward",
                "version": version,
                "semanticVersion": version,
                "rules": rules.iter().map(rule).collect::<Vec<_>>(),
            }},
            "columnKind": "unicodeCodePoints",
            "invocations": [{
                "executionSuccessful": report.errors().is_empty(),
                "toolExecutionNotifications": notifications,
            }],
            "results": results,
            "properties": {"verdict": report.verdict().name(), "verdicts": verdicts.collect::<Vec<_>>()},
        }],
    });
    write_document(&log, out)
}

/// A rule or a kind of note.
fn rule(page: &Page) -> Value {
    // The first paragraph below the title.
    let lines =
        page.text.lines().skip(1).skip_while(|line| line.is_empty()).take_while(|line| !line.is_empty());
    let level = match page.verdict {
        Verdict::Incompatible => "error",
        Verdict::Undecided => "warning",
        Verdict::Compatible => "note",
    };
    json!({
        "id": page.id,
        "shortDescription": {"text": page.summary},
        "fullDescription": {"text": lines.collect::<Vec<_>>().join(" ")},
        "help": {"text": page.text, "markdown": page.text},
        "defaultConfiguration": {"level": level},
    })
}

fn result(entry: &Entry<'_>, rule: usize, fingerprint: &str) -> Value {
    let mut lines = entry.lines();
    // GitHub shows the first sentence if there is little space.
    lines[0].push('.');
    let mut result = json!({
        "ruleId": entry.id(),
        "ruleIndex": rule,
        "level": level(entry),
        "message": {"text": lines.join("\n")},
        "partialFingerprints": {"protoward/v1": fingerprint},
        "relatedLocations": existing(entry).into_iter().collect::<Vec<_>>(),
    });
    let mut location =
        json!({"logicalLocations": [{"fullyQualifiedName": words::escape_control(entry.element())}]});
    if let Some(path) = entry.path() {
        location["physicalLocation"] = physical(&path, entry.file_location());
    }
    result["locations"] = json!([location]);
    if let Some(reason) = entry.accepted() {
        result["suppressions"] = json!([{"kind": "external", "status": "accepted", "justification": reason}]);
    }
    result
}

fn notification(entry: &Entry<'_>) -> Value {
    let locations =
        entry.path().map(|path| json!({"physicalLocation": physical(&path, entry.file_location())}));
    json!({
        "descriptor": {"id": entry.id()},
        "level": level(entry),
        "message": {"text": entry.lines().join("\n")},
        "locations": locations.into_iter().collect::<Vec<_>>(),
    })
}

fn level(entry: &Entry<'_>) -> &'static str {
    match entry.level {
        Level::Error => "error",
        Level::Warning => "warning",
        Level::Notice => "note",
    }
}

/// The line of the newest existing version, if it is in a file.
fn existing(entry: &Entry<'_>) -> Option<Value> {
    let What::Finding(finding) = entry.what else { return None };
    let occurrence = finding.newest();
    let location = occurrence.location.as_ref()?;
    let path = entries::repository_path(&location.file, entry.subject)?;
    let text = format!("existing schema: {}", words::version(occurrence.existing.as_ref()?));
    Some(json!({"id": 1, "message": {"text": text}, "physicalLocation": physical(&path, Some(location))}))
}

fn physical(path: &str, location: Option<&Location>) -> Value {
    let region = match location {
        Some(Location { line, column, end_line, end_column, .. }) => {
            json!({"startLine": line, "startColumn": column, "endLine": end_line, "endColumn": end_column})
        }
        // Code scanning needs a line.
        None => json!({"startLine": 1}),
    };
    json!({"artifactLocation": {"uri": uri(path)}, "region": region})
}

/// A path as a URI, relative if the path is relative.
fn uri(path: &str) -> String {
    use std::fmt::Write as _;
    let mut out = String::with_capacity(path.len());
    match path.as_bytes() {
        [b'/', ..] => out += "file://",
        [drive, b':', b'/', ..] if drive.is_ascii_alphabetic() => out += "file:///",
        _ => {}
    }
    for byte in path.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' | b'/' => {
                out.push(byte.into());
            }
            // Writing to a string cannot fail.
            _ => drop(write!(out, "%{byte:02X}")),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::uri;

    #[test]
    fn a_path_is_a_uri() {
        assert_eq!(uri("proto/a b:ü%.proto"), "proto/a%20b%3A%C3%BC%25.proto");
        assert_eq!(uri("/srv/a.proto"), "file:///srv/a.proto");
        assert_eq!(uri("C:/a.proto"), "file:///C%3A/a.proto");
    }
}
