//! Phrases that several formats use.

use std::collections::HashSet;

use super::{broker, impact};
use crate::compare::Encoding;
use crate::history::{Finding, Operation, Strategy, Subject, UsedBy, Verdict, Version};
use crate::notes::{AVRO_VALUES_AFFECTED, Note, TYPE_REPLACED};
use crate::source::{Location, version_name};

/// `1 version`, `2 versions`.
pub(super) fn count(number: usize, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}

/// The name of an input in messages.
pub(super) fn input(label: &str) -> String {
    match label {
        "-" => "standard input".to_owned(),
        "" => "an unnamed input".to_owned(),
        _ => match label.strip_prefix("git::") {
            Some("") => "staged files".to_owned(),
            Some(path) => format!("staged {}", escape_control(path)),
            None => escape_control(label.strip_suffix(':').unwrap_or(label)),
        },
    }
}

/// A text on one line, without characters that control a terminal or the direction of text.
pub(super) fn escape_control(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if is_control(c) {
            out.extend(c.escape_default());
        } else {
            out.push(c);
        }
    }
    out
}

/// Whether a character controls a terminal or the direction of text, or ends a line.
pub(super) fn is_control(c: char) -> bool {
    c.is_control()
        || matches!(
            c,
            '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}'
        )
}

/// `a, b and 5 others`.
pub(super) fn first_of(names: &[String], count: usize, others: &str) -> String {
    let shown = names.iter().map(|name| escape_control(name)).collect::<Vec<_>>();
    match (count.saturating_sub(names.len()), &shown[..]) {
        (0, [all @ .., last]) if !all.is_empty() => format!("{} and {last}", all.join(", ")),
        (0, _) => shown.join(", "),
        (1, _) => format!("{} and 1 other {others}", shown.join(", ")),
        (more, _) => format!("{} and {more} other {others}s", shown.join(", ")),
    }
}

/// A short name for a version: `main`, `v3.proto`, `schemas.json (version 3)`.
pub(super) fn version(version: &Version) -> String {
    escape_control(&version_name(&version.label, version.number))
}

/// Short names for the versions of a history. A directory that contains all of them is left out.
pub(super) fn versions<'a>(versions: impl Iterator<Item = &'a Version> + Clone) -> Vec<String> {
    let directory = |version: &'a Version| version.label.rsplit_once('/').map(|(directory, _)| directory);
    let first = versions.clone().next().and_then(directory);
    let is_shared = first.is_some() && versions.clone().all(|version| directory(version) == first);
    let short = |name: String| name.rsplit('/').next().unwrap_or_default().to_owned();
    versions.map(version).map(|name| if is_shared { short(name) } else { name }).collect()
}

/// A position in a file, `money.proto:9:3`.
pub(super) fn position(at: &Location) -> String {
    format!("{}:{}:{}", file(at), at.line, at.column)
}

/// The file of a position. In a commit, it is written as in git: `main:proto/money.proto`.
pub(super) fn file(at: &Location) -> String {
    let in_commit = at.file.strip_prefix("git:").filter(|rest| !rest.starts_with(':'));
    input(in_commit.unwrap_or(&at.file))
}

/// Details of a finding besides its message and its help, each with a keyword.
pub(super) fn details(subject: &Subject, finding: &Finding) -> Vec<(&'static str, String)> {
    let mut out = Vec::new();
    out.extend(finding.change.difference.as_deref().map(|text| ("difference", escape_control(text))));
    out.extend(finding.allowed.as_deref().map(|text| ("accepted", escape_control(text))));
    let impacts = impact::lines(finding);
    // Examples look like JSON.
    let has_example = impacts.iter().any(|(_, text)| text.contains('{'));
    let others = if impacts.iter().all(|(_, text)| text.contains('{')) {
        ""
    } else {
        "; the other direction may fail only in JSON"
    };
    out.extend(impacts);
    if has_example && subject.encoding == Encoding::Json {
        out.push(("note", format!("the examples show what happens to binary data{others}")));
    }
    out.extend(other_versions(finding).map(|text| ("also affects", text)));
    out.extend(finding.used_by.as_ref().and_then(users).map(|text| ("used by", text)));
    out.extend(subject.root.as_ref().and_then(|_| path(finding)).map(|text| ("path", text)));
    out
}

/// The messages that use an element: up to two names, or one name and the number of others.
fn users(used_by: &UsedBy) -> Option<String> {
    let UsedBy { count, first } = used_by;
    let shown = if *count > 2 { &first[..first.len().min(1)] } else { first };
    (*count > 0).then(|| first_of(shown, *count, "message"))
}

/// The broker's path, which operators search logs for.
fn path(finding: &Finding) -> Option<String> {
    let first = &finding.occurrences[0];
    let path = escape_control(&broker::path(first.path.as_ref()?));
    let field = first.field.map_or(String::new(), |field| format!(", field {field}"));
    let component = finding.component.map_or(String::new(), |name| format!(" ({name})"));
    Some(format!("{path}{field}{component}"))
}

/// The existing versions of a finding except the newest, `v1.proto, v2.proto and 7 other versions`.
fn other_versions(finding: &Finding) -> Option<String> {
    let newest = finding.newest().existing.as_ref();
    let mut seen: HashSet<&Version> = newest.into_iter().collect();
    let others = finding.occurrences.iter().rev().filter_map(|it| it.existing.as_ref());
    let others: Vec<&Version> = others.filter(|found| seen.insert(found)).collect();
    let names: Vec<String> = others.iter().take(3).map(|it| version(it)).collect();
    (!others.is_empty()).then(|| first_of(&names, others.len(), "version"))
}

/// Where something was in a version: `on main`, `in v3.proto`. `None` if the version is a path with directories, which is too
/// long for a sentence.
pub(super) fn in_version(wanted: &Version) -> Option<String> {
    let name = version(wanted);
    let label = wanted.label.strip_prefix("tree:").unwrap_or(&wanted.label);
    let is_commit = label.starts_with("git:") && !label.starts_with("git::");
    if is_commit {
        return Some(format!("on {name}"));
    }
    (!name.contains('/')).then(|| format!("in {name}"))
}

/// The existing versions that a subject was compared with.
fn compared_with(subject: &Subject) -> Option<String> {
    let mut versions: Vec<&Version> = subject.comparisons.iter().map(|it| &it.existing).collect();
    versions.sort_by(|one, other| (one.number, &one.label).cmp(&(other.number, &other.label)));
    versions.dedup();
    match versions[..] {
        [] => None,
        [only] => Some(version(only)),
        _ => Some(count(versions.len(), "version")),
    }
}

/// What was compared with what: ` (proto compared with main, FULL)`. Empty if nothing was, because of an error about the repository.
fn scope(subject: &Subject) -> String {
    if subject.proposed == "." && subject.comparisons.is_empty() && !subject.errors.is_empty() {
        return String::new();
    }
    let mut out = match &subject.compared_with {
        Some(commit) => format!("compared with {}", escape_control(commit)),
        None if subject.proposed == "." => "all .proto files".to_owned(),
        None => input(subject.proposed.strip_prefix("tree:").unwrap_or(&subject.proposed)),
    };
    if let Some(versions) = compared_with(subject).filter(|_| subject.compared_with.is_none()) {
        out.extend([" compared with ", &versions]);
    }
    // The settings have no strategy if they cannot be read.
    if !subject.strategy.is_empty() {
        out.extend([", ", &escape_control(&subject.strategy)]);
    }
    format!(" ({out})")
}

/// The result of a subject in one sentence.
pub(super) fn verdict(subject: &Subject) -> String {
    let name = subject.name.as_ref().filter(|name| **name != subject.proposed);
    let name = name.map_or(String::new(), |name| format!("{}: ", escape_control(name)));
    let root = subject.root.as_deref().map(escape_control);
    let scope = scope(subject);
    let problems = problems(subject);
    if !problems.is_empty() {
        let root = root.map_or(String::new(), |root| format!(" in {root}"));
        let consumers = consumer_strategy(subject).map_or(String::new(), |text| format!("; {text}"));
        return format!("{name}{problems}{root}{scope}{consumers}");
    }
    // Avro schemas have summaries of their own.
    let file = if subject.name.as_deref() == Some(".") { ".proto file" } else { "file" };
    let counts = [(subject.files, file), (subject.messages, "message"), (subject.services, "service")];
    let counts =
        counts.into_iter().filter(|(number, _)| *number > 0).map(|(number, what)| count(number, what));
    let what = root.unwrap_or_else(|| counts.collect::<Vec<_>>().join(", "));
    let what = if what.is_empty() { what } else { format!(": {what}") };
    let notes = subject.notes.iter().filter(|note| note.is_accepted).count();
    let others = [
        (subject.excluded, "excluded file"),
        (subject.findings.len(), "accepted break"),
        (notes, "accepted note"),
    ];
    let others = others.into_iter().filter(|(number, _)| *number > 0);
    let others = others.fold(String::new(), |text, (number, what)| text + ", " + &count(number, what));
    let upgrade_advice = upgrade_advice(subject).map_or(String::new(), |text| format!("; {text}"));
    format!("{name}compatible{what}{scope}{others}{upgrade_advice}")
}

/// What a compatible result means for the upgrade.
fn upgrade_advice(subject: &Subject) -> Option<&'static str> {
    let has_note = |kind| subject.notes.iter().any(|note| note.kind == Some(kind));
    let is_compared = !subject.comparisons.is_empty();
    Some(match subject.strategy.parse::<Strategy>().ok()? {
        _ if !subject.findings.is_empty() => {
            return (subject.operation != Operation::Test).then_some("the broker still rejects it");
        }
        _ if subject.skips_files => "some files were not compared",
        _ if is_compared && subject.comparisons.iter().all(|it| it.identical) => {
            if subject.has_other_text {
                "same declarations, but options and comments are not compared"
            } else {
                "nothing has changed"
            }
        }
        _ if has_note(AVRO_VALUES_AFFECTED) => "some values are affected",
        _ if has_note(TYPE_REPLACED) || subject.notes.iter().any(Note::reuses_number) => {
            "some values may be affected"
        }
        strategy
            if !is_compared && subject.operation == Operation::Test && !strategy.directions().is_empty() =>
        {
            "there was nothing to compare"
        }
        _ if subject.ignores_fields => "fields were not compared",
        _ if subject.operation == Operation::Consume => return consumer_strategy(subject),
        _ if !is_compared || subject.reused_version.is_some() => return None,
        strategy if subject.services > 0 && strategy.directions().len() == 1 => {
            "clients and servers both read, so services need FULL"
        }
        _ if subject.adds_methods => "upgrade in any order, but servers first for new methods",
        strategy => strategy.upgrade_order(),
    })
}

/// Says so if a consumer is not checked in the directions of the strategy.
fn consumer_strategy(subject: &Subject) -> Option<&'static str> {
    let is_other = matches!(
        subject.strategy.parse(),
        Ok(Strategy::Forward | Strategy::ForwardTransitive | Strategy::Full)
    );
    (is_other && subject.operation == Operation::Consume && !subject.comparisons.is_empty())
        .then_some("consumers are checked as BACKWARD")
}

/// How many problems of each kind there are: `3 breaking changes, 1 error`. Empty if there are none.
pub(super) fn problems(subject: &Subject) -> String {
    let open = |is_it: fn(&Finding) -> bool| subject.open_findings().filter(|finding| is_it(finding)).count();
    let parts = [
        (open(|it| it.rule.is_some() && it.verdict == Verdict::Incompatible), "breaking change"),
        (open(|it| it.rule.is_none() && it.verdict == Verdict::Incompatible), "refusal"),
        (open(|it| it.verdict == Verdict::Undecided), "undecided finding"),
        (subject.errors.len(), "error"),
        (subject.denied_notes().count(), "denied note"),
    ];
    let accepted = (subject.findings.len() - subject.open_findings().count(), "accepted break");
    let has_problems = parts.iter().any(|(number, _)| *number > 0);
    let shown = parts.into_iter().chain([accepted]).filter(|(number, _)| has_problems && *number > 0);
    shown.map(|(number, what)| count(number, what)).collect::<Vec<_>>().join(", ")
}
