//! What happens to values, in words and with an example.

use std::cmp::Reverse;

use serde_json::Value;

use super::words;
use crate::model::{Direction, Example, Finding, Impact, Levels, Occurrence, Profile, Status};

/// Whether a finding fails only because its rule is conservative. The `wire` profile would pass it.
pub(super) fn is_policy(finding: &Finding) -> bool {
    let is_error = finding.fails() && finding.status == Status::Open;
    is_error && finding.rule.levels == Levels::Break && finding.is_harmless()
}

/// A keyword and a sentence for each direction in which values are affected.
pub(super) fn lines(finding: &Finding, profile: Profile) -> Vec<(&'static str, String)> {
    if is_policy(finding) {
        let who = if profile == Profile::Pulsar {
            "Pulsar's contract"
        } else {
            "a conservative rule"
        };
        return vec![(
            "policy",
            format!("no value is affected, but {who} rejects the change"),
        )];
    }
    if let Some(text) = finding
        .description
        .consequence
        .as_ref()
        .filter(|_| !finding.is_harmless())
    {
        let impacts = finding.occurrences.iter().filter_map(|it| it.impact);
        let worst = impacts.filter(|impact| *impact != Impact::None).max();
        return vec![(worst.map_or("impact", Impact::into), text.clone())];
    }
    let line = |direction| {
        let occurrences = finding
            .occurrences
            .iter()
            .filter(|it| it.direction == Some(direction));
        let worst = occurrences.min_by_key(|it| (Reverse(it.impact), it.age))?;
        Some((worst.impact?.into(), sentence(worst, direction)?))
    };
    Direction::BOTH.into_iter().filter_map(line).collect()
}

/// What a reader gets from a writer, unless it is what was written.
fn sentence(occurrence: &Occurrence, direction: Direction) -> Option<String> {
    let impact = occurrence.impact.filter(|impact| *impact != Impact::None)?;
    let [writer, reader] = direction.writer_reader(occurrence.places());
    Some(match (occurrence.example(), impact) {
        (
            Some(Example {
                written,
                read: Some(read),
            }),
            _,
        ) => {
            format!(
                "{} written {writer} reads as {} {reader}",
                inline(&written),
                inline(&read)
            )
        }
        (
            Some(Example {
                written,
                read: None,
            }),
            _,
        ) => {
            format!(
                "{} written {writer} cannot be parsed {reader}",
                inline(&written)
            )
        }
        (None, Impact::Refused) => {
            format!("some messages written {writer} cannot be parsed {reader}")
        }
        (None, Impact::Misread) => {
            format!("some values written {writer} mean something else {reader}")
        }
        (None, _) => format!("some values written {writer} are missing {reader}"),
    })
}

/// JSON on one line, with a space after colons and commas.
fn inline(value: &Value) -> String {
    let member =
        |(key, value): (&String, _)| format!("{}: {}", Value::from(key.as_str()), inline(value));
    match value {
        Value::Array(items) => format!("[{}]", words::commas(items.iter().map(inline))),
        Value::Object(members) => format!("{{{}}}", words::commas(members.iter().map(member))),
        scalar => scalar.to_string(),
    }
}
