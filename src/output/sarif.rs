//! SARIF 2.1.0, for code scanning. Findings are results, and accepted ones are suppressed. Input errors and notices are
//! notifications.

use serde_json::{Value, json};

use super::entry::{self, Entry};
use super::printer::escape;
use super::summary::Summary;
use super::{document, words};
use crate::model::{Finding, Level, Location, Profile, Report, Rule};
use crate::rules;
use crate::source::RepoPaths;

const SCHEMA: &str =
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

pub(super) fn render(report: &Report, paths: &RepoPaths) -> String {
    let (mut results, mut notifications) = (Vec::new(), Vec::new());
    for (entry, fingerprint) in entry::with_fingerprints(report) {
        match entry.finding() {
            Some(finding) => results.push(result(&entry, finding, &fingerprint, paths)),
            None => notifications.push(notification(&entry, paths)),
        }
    }
    let version = env!("CARGO_PKG_VERSION");
    let summaries: Vec<_> = Summary::all(report)
        .map(|(_, summary)| summary.to_string())
        .collect();
    document::to_string(&json!({
        "$schema": SCHEMA,
        "version": "2.1.0",
        "runs": [{
            "tool": {"driver": {
                "name": "protoward",
                "version": version,
                "semanticVersion": version,
                "rules": rules::all().map(rule).collect::<Vec<_>>(),
            }},
            "columnKind": "unicodeCodePoints",
            "invocations": [{
                "executionSuccessful": entry::errors(report).next().is_none(),
                "toolExecutionNotifications": notifications,
            }],
            "results": results,
            "properties": {"verdict": report.verdict().name(), "verdicts": summaries},
        }],
    }))
}

fn rule(rule: &Rule) -> Value {
    let below_title = rule.page.lines().skip(1).skip_while(|line| line.is_empty());
    let first_paragraph: Vec<_> = below_title.take_while(|line| !line.is_empty()).collect();
    json!({
        "id": rule.id,
        "shortDescription": {"text": rule.summary},
        "fullDescription": {"text": first_paragraph.join(" ")},
        "help": {"text": rule.page, "markdown": rule.page},
        "defaultConfiguration": {"level": level(rule.levels.in_profile(Profile::default()))},
    })
}

fn result(entry: &Entry<'_>, finding: &Finding, fingerprint: &str, paths: &RepoPaths) -> Value {
    let mut lines = entry.lines();
    // GitHub shows the first sentence if there is little space.
    lines[0].push('.');
    let mut location =
        json!({"logicalLocations": [{"fullyQualifiedName": escape(&finding.element)}]});
    if let Some(path) = entry.path(paths) {
        location["physicalLocation"] = physical(&path, entry.range());
    }
    let mut result = json!({
        "ruleId": finding.rule.id,
        "ruleIndex": rules::all().position(|rule| rule == finding.rule),
        "level": level(entry.kind.level()),
        "message": {"text": lines.join("\n")},
        "partialFingerprints": {"protoward/v1": fingerprint},
        "locations": [location],
        "relatedLocations": existing(finding, paths).as_slice(),
    });
    if let Some(reason) = finding.accepted().map(escape) {
        result["suppressions"] =
            json!([{"kind": "external", "status": "accepted", "justification": reason}]);
    }
    if let Some(fix) = finding.fix.as_ref().filter(|_| entry.range().is_some()) {
        let place = physical(&entry.path(paths).unwrap_or_default(), Some(&fix.location));
        let replacement = json!({"deletedRegion": place["region"], "insertedContent": {"text": fix.parts.concat()}});
        let change =
            json!({"artifactLocation": place["artifactLocation"], "replacements": [replacement]});
        result["fixes"] =
            json!([{"description": {"text": fix.title}, "artifactChanges": [change]}]);
    }
    result
}

fn notification(entry: &Entry<'_>, paths: &RepoPaths) -> Value {
    let location = entry
        .path(paths)
        .map(|path| json!({"physicalLocation": physical(&path, entry.range())}));
    json!({
        "descriptor": {"id": entry.id()},
        "level": level(entry.kind.level()),
        "message": {"text": entry.lines().join("\n")},
        "locations": location.as_slice(),
    })
}

fn level(level: Level) -> &'static str {
    match level {
        Level::Error => "error",
        Level::Warning => "warning",
        Level::Info => "note",
        Level::Off => "none",
    }
}

/// The line of the newest existing version, if a tool can open it.
fn existing(finding: &Finding, paths: &RepoPaths) -> Option<Value> {
    let newest = finding.newest();
    let at = newest
        .location
        .as_ref()
        .filter(|at| entry::is_checked_out(&at.file))?;
    let text = format!(
        "existing schema: {}",
        escape(&newest.existing.as_ref()?.name())
    );
    let location = physical(&paths.path(&at.file)?, Some(at));
    Some(json!({"id": 1, "message": {"text": text}, "physicalLocation": location}))
}

fn physical(path: &str, range: Option<&Location>) -> Value {
    let region = match range {
        Some(Location {
            line,
            column,
            end_line,
            end_column,
            ..
        }) => {
            json!({"startLine": line, "startColumn": column, "endLine": end_line, "endColumn": end_column})
        }
        // Code scanning needs a line.
        None => json!({"startLine": 1}),
    };
    json!({"artifactLocation": {"uri": uri(path)}, "region": region})
}

/// A path as a URI, which is relative if the path is.
fn uri(path: &str) -> String {
    let scheme = match path.as_bytes() {
        [b'/', ..] => "file://",
        [drive, b':', b'/', ..] if drive.is_ascii_alphabetic() => "file:///",
        _ => "",
    };
    format!("{scheme}{}", words::encoded(path))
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
