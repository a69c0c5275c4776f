//! What happens to values, in words and with an example.

use std::io;

use serde::Serialize;
use serde_json::ser::Formatter;

use super::words;
use crate::history::{Direction, Finding, Occurrence};
use crate::rules::{Impact, root_message_changed};

/// A line for each impact, with its keyword. Of several versions, the newest of those with the worst impact is shown.
pub(super) fn lines(finding: &Finding) -> Vec<(&'static str, String)> {
    if finding.is_policy() {
        let text = if finding.rule == Some(&root_message_changed::RULE) {
            "the fields that both messages share are compatible, but Pulsar's contract rejects the change"
        } else {
            "no value is affected, but Pulsar's contract rejects the change"
        };
        return vec![("policy", text.to_owned())];
    }
    let worst = |direction| {
        let all = finding.occurrences.iter().filter(|it| it.direction == Some(direction));
        all.max_by_key(|it| (it.impact, it.existing.as_ref().map(|version| version.number)))
    };
    let mut shown: Vec<(&str, String)> = [Direction::Backward, Direction::Forward]
        .into_iter()
        .filter_map(worst)
        .filter(|it| it.impact != Some(Impact::None))
        .filter_map(|it| Some((it.impact?.name(), sentence(finding, it)?)))
        .collect();
    shown.dedup();
    shown
}

/// What a reader gets from a writer.
fn sentence(finding: &Finding, occurrence: &Occurrence) -> Option<String> {
    let existing =
        words::in_version(occurrence.existing.as_ref()?).unwrap_or("in the old version".to_owned());
    let proposed = match &occurrence.proposed {
        Some(version) => words::in_version(version).unwrap_or("in the new version".to_owned()),
        None => "here".to_owned(),
    };
    let is_backward = occurrence.direction? == Direction::Backward;
    let [written, read] = if is_backward { [&existing, &proposed] } else { [&proposed, &existing] };
    let impact = occurrence.impact?;
    if let Some(text) = finding.consequence([&existing, &proposed]) {
        return Some(text);
    }
    let Some(example) = finding.example(occurrence) else {
        return Some(match impact {
            Impact::Refused => format!("some messages written {written} cannot be parsed {read}"),
            Impact::Misread => format!("some values written {written} mean something else {read}"),
            Impact::Lost | Impact::None => format!("some values written {written} are missing {read}"),
        });
    };
    let message = json(&example.written);
    if let Some(seen) = &example.read {
        return Some(format!("{message} written {written} reads as {} {read}", json(seen)));
    }
    // Base64 hides why: the sample byte 0xff is not valid UTF-8.
    let is_text = [&finding.change.existing, &finding.change.proposed].into_iter().any(|it| it == "STRING");
    let why = if is_text && message.contains("\"/w==\"") { ": not valid UTF-8" } else { "" };
    Some(format!("{message} written {written} cannot be parsed {read}{why}"))
}

/// JSON on one line, with a space after colons and commas.
fn json(value: &serde_json::Value) -> String {
    let mut out = Vec::new();
    // Writing to memory cannot fail.
    let _ = value.serialize(&mut serde_json::Serializer::with_formatter(&mut out, Spaced));
    words::escape_control(&String::from_utf8_lossy(&out))
}

struct Spaced;

impl Formatter for Spaced {
    fn begin_array_value<W: io::Write + ?Sized>(&mut self, out: &mut W, first: bool) -> io::Result<()> {
        if first { Ok(()) } else { out.write_all(b", ") }
    }

    fn begin_object_key<W: io::Write + ?Sized>(&mut self, out: &mut W, first: bool) -> io::Result<()> {
        if first { Ok(()) } else { out.write_all(b", ") }
    }

    fn begin_object_value<W: io::Write + ?Sized>(&mut self, out: &mut W) -> io::Result<()> {
        out.write_all(b": ")
    }
}
