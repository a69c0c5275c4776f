//! Describes a finding's impact on values, with an example where possible.

use std::cmp::Reverse;

use serde_json::Value;

use crate::model::{
    Direction, ExampleText, Finding, Impact, Occurrence, Profile, RuleClass, Status, WriterReader,
};
use crate::output::parts::words::{self, Detail};

/// Returns whether a finding fails only because its rule is conservative. The `wire` profile would
/// pass it.
pub fn is_policy(finding: &Finding) -> bool {
    let is_error = finding.fails() && finding.status == Status::Open;
    is_error && finding.rule.class == RuleClass::Break && finding.affects_no_value()
}

/// Describes a finding's impact on values, usually with one line per affected direction.
///
/// ```text
/// lost (BACKWARD): {"id": "abc"} written on main reads as {} here
/// lost (FORWARD): {"id": 500} written here reads as {} on main
/// ```
pub fn describe(finding: &Finding, profile: Profile) -> Vec<Detail> {
    let mut directions = Direction::BOTH.to_vec();
    directions.retain(|direction| {
        finding
            .occurrences
            .iter()
            .any(|occurrence| occurrence.direction == Some(*direction))
    });

    if is_policy(finding) {
        let objector = match profile {
            Profile::Pulsar => "Pulsar's contract".to_owned(),
            _ => format!("the rule {}", finding.rule.id),
        };
        let text = format!("no value is affected, but {objector} rejects the change");
        return vec![Detail::new(&with_directions("policy", &directions), text)];
    }

    // A rule describes the consequence itself if no example can show it.
    if let Some(consequence) = &finding.description.consequence
        && !finding.affects_no_value()
    {
        let keyword = match finding.impact() {
            None | Some(Impact::None) => "impact",
            Some(impact) => impact.into(),
        };
        return vec![Detail::new(
            &with_directions(keyword, &directions),
            consequence,
        )];
    }

    Direction::BOTH
        .into_iter()
        .filter_map(|direction| describe_direction(finding, direction))
        .collect()
}

fn with_directions(keyword: &str, directions: &[Direction]) -> String {
    if directions.is_empty() {
        return keyword.to_owned();
    }
    format!("{keyword} ({})", words::commas(directions))
}

/// Describes the worst impact in one direction, preferring the newest version on a tie.
///
/// Returns `None` if no value is known to be affected in that direction.
fn describe_direction(finding: &Finding, direction: Direction) -> Option<Detail> {
    let worst = finding
        .occurrences
        .iter()
        .filter(|occurrence| occurrence.direction == Some(direction))
        .min_by_key(|occurrence| (Reverse(occurrence.impact), occurrence.age))?;

    let impact = worst.impact?;
    if impact == Impact::None {
        return None;
    }
    let text = describe_reading(worst, direction, impact);
    Some(Detail::new(
        &with_directions(impact.into(), &[direction]),
        text,
    ))
}

/// Describes how the reader decodes the writer's data, with an example if one can be generated.
fn describe_reading(occurrence: &Occurrence, direction: Direction, impact: Impact) -> String {
    // `writer` and `reader` are phrases that name a version, such as `on main` and `here`.
    let WriterReader { writer, reader } =
        WriterReader::from_versions(occurrence.places(), direction);

    let Some(example) = occurrence.example() else {
        return match impact {
            Impact::Refused if occurrence.only_affects_json => {
                format!("JSON written {writer} cannot be parsed {reader}")
            }
            Impact::Refused => format!("some messages written {writer} cannot be parsed {reader}"),
            Impact::Misread => format!("some values written {writer} mean something else {reader}"),
            _ => format!("some values written {writer} are missing {reader}"),
        };
    };

    let text = example.text.unwrap_or_else(|| ExampleText {
        written: inline_json(&example.written),
        read: example.read.as_ref().map(inline_json),
        readers: None,
    });
    let value = text.written;
    match (text.read, text.readers) {
        (Some(result), _) => format!("{value} written {writer} reads as {result} {reader}"),
        (None, Some(readers)) => {
            format!("{value} written {writer} cannot be parsed {reader} by {readers}")
        }
        (None, None) => format!("{value} written {writer} cannot be parsed {reader}"),
    }
}

/// Returns JSON on one line, with a space after colons and commas: `{"ids": [1, 2]}`.
fn inline_json(value: &Value) -> String {
    match value {
        Value::Array(items) => format!("[{}]", words::commas(items.iter().map(inline_json))),
        Value::Object(members) => {
            let members = members.iter().map(|(key, value)| {
                let quoted_key = Value::from(key.as_str());
                format!("{quoted_key}: {}", inline_json(value))
            });
            format!("{{{}}}", words::commas(members))
        }
        scalar => scalar.to_string(),
    }
}
