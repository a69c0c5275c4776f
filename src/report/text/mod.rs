//! Text for people: each finding with the lines of both versions and what to do, and a summary of each subject.

mod diagnostic;

use std::collections::{BTreeMap, HashMap};
use std::io;

use super::entries::{self, Entry, What};
use super::{BOLD, CYAN, RED, Style, YELLOW, color_of, words};
use crate::compare::Contract;
use crate::history::{Finding, Operation, Report, Subject, Verdict};
use crate::notes::AVRO_VALUES_AFFECTED;
use crate::rules::root_message_changed;
use crate::wording;
use diagnostic::write_entry;
pub use diagnostic::write_error;

/// How many findings of a subject are written in full. The others take one line each, so that a large change stays readable.
const MAX_FINDINGS: usize = 50;
/// More notes of one kind take one line together, unless they fail the run.
const MAX_NOTES: usize = 5;

/// Writes accepted findings, breaking changes, undecided findings, notes, and a summary of each subject.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    write_findings(report, style, out)?;
    write_notes(report, style, out)?;
    if style.quiet {
        return Ok(());
    }
    for hint in [wire_contract(report), default_checker(report), accepting(report)].into_iter().flatten() {
        writeln!(out, "{}: {hint}\n", style.paint("help", CYAN))?;
    }
    write_summary(report, style, out)
}

/// Writes the result of each subject, and the total.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_summary(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    report.subjects.iter().try_for_each(|subject| write_verdict(subject, style, out))?;
    write_total(report, style, out)
}

/// Writes the findings of all subjects. Accepted and unsupported ones take one line each.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_findings(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    for entries in entries::without_repeats(report) {
        let findings = entries.into_iter().filter(|entry| matches!(entry.what, What::Finding(_)));
        let (accepted, mut open): (Vec<_>, Vec<_>) =
            findings.partition(|it| it.level == entries::Level::Notice);
        open.sort_by_key(|entry| entry.level);
        if !style.quiet {
            write_entries(&accepted, 0, style, out)?;
        }
        let (unsupported, open): (Vec<_>, Vec<_>) =
            open.into_iter().partition(|it| matches!(it.what, What::Finding(it) if is_unsupported(it)));
        write_entries(&open, MAX_FINDINGS, style, out)?;
        write_entries(&unsupported, 0, style, out)?;
    }
    Ok(())
}

/// Whether a finding is about a construct that only the stricter contract does not cover.
fn is_unsupported(finding: &Finding) -> bool {
    finding.verdict == Verdict::Undecided && finding.occurrences.iter().all(|it| it.direction.is_some())
}

/// How to accept a change, unless a broker would still reject it.
fn accepting(report: &Report) -> Option<String> {
    let is_break = |it: &Finding| it.verdict == Verdict::Incompatible && it.accepting_entry().is_some();
    let can_accept = |it: &Subject| {
        it.denied_notes().next().is_some() || (!it.asks_broker() && it.open_findings().any(is_break))
    };
    let failed = report.subjects.iter().find(|it| can_accept(it))?;
    // A branch that undoes a break is incompatible with its base, but not with the releases.
    let passes = |it: &&Subject| {
        it.proposed == failed.proposed
            && it.compared_with.is_none()
            && it.is_compared()
            && it.findings.is_empty()
            && it.errors.is_empty()
            && !it.notes.iter().any(|note| note.is_denied || note.is_accepted)
    };
    let other = report.subjects.iter().filter(|_| failed.compared_with.is_some()).find(passes);
    let condition = match other.and_then(|it| it.name.as_deref()).map(words::escape_control) {
        Some(name) => {
            format!("`{name}` is compatible, so this may only affect unreleased versions; if so,")
        }
        None => "if a change is intended,".to_owned(),
    };
    Some(format!("{condition} accept it in protoward.toml: `-v` prints the entry"))
}

/// Says so if only brokers with the advanced checker reject a producer or consumer.
fn default_checker(report: &Report) -> Option<String> {
    let is_about_fields = |it: &Finding| {
        let first = &it.occurrences[0];
        first.direction.is_some() && !first.is_whole_line && it.rule != Some(&root_message_changed::RULE)
    };
    let is_stricter =
        |it: &Subject| it.operation != Operation::Test && it.open_findings().any(is_about_fields);
    let hint = "by default, brokers compare only the name of the root message; to do the same, add `--checker root-name`";
    report.subjects.iter().any(is_stricter).then(|| hint.to_owned())
}

/// What the other contract would change. Users who ask for the result of a broker need that of Pulsar's contract.
fn wire_contract(report: &Report) -> Option<String> {
    let subjects = report.subjects.iter().filter(|it| it.contract == Contract::Pulsar && !it.asks_broker());
    let findings: Vec<&Finding> = subjects.clone().flat_map(Subject::open_findings).collect();
    let policy = findings.iter().filter(|it| it.is_policy()).count();
    let unsupported = findings.iter().filter(|it| is_unsupported(it)).count();
    let verb = if policy == 1 { "affects" } else { "affect" };
    let accepts = format!("accepts {} that {verb} no value", words::count(policy, "change"));
    let compares = format!("can decide {}", words::count(unsupported, "undecided finding"));
    let affects_avro = |it: &Subject| it.notes.iter().any(|note| note.kind == Some(AVRO_VALUES_AFFECTED));
    let effect = match (policy, unsupported) {
        (0, 0) if subjects.clone().any(affects_avro) => {
            "also checks Avro's enum symbols, union members, scales and time units".to_owned()
        }
        (0, 0) => return None,
        (_, 0) => accepts,
        (0, _) => compares,
        _ => format!("{compares}, and {accepts}"),
    };
    Some(format!("if you do not use Apache Pulsar, add `--contract wire`, which {effect}"))
}

/// Writes the notes of all subjects.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_notes(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    for entries in entries::without_repeats(report) {
        let mut kinds: BTreeMap<Option<&str>, Vec<Entry<'_>>> = BTreeMap::new();
        let is_shown = |it: &Entry<'_>| {
            matches!(it.what, What::Note(_)) && (!style.quiet || it.level == entries::Level::Error)
        };
        for entry in entries.into_iter().filter(is_shown) {
            kinds.entry(entry.rule()).or_default().push(entry);
        }
        for (kind, notes) in kinds {
            match kind {
                Some(kind) if notes.len() > MAX_NOTES && notes[0].level == entries::Level::Notice => {
                    let elements = words::escape_control(&wording::list(notes.iter().map(Entry::element)));
                    let note = style.paint(&format!("note[{kind}]"), CYAN);
                    writeln!(out, "{note}: {} notes, on {elements} (details: --format json)\n", notes.len())?;
                }
                _ => write_entries(&notes, usize::MAX, style, out)?,
            }
        }
    }
    Ok(())
}

/// Writes the first entries in full, and one line for each of the others.
fn write_entries(
    entries: &[Entry<'_>],
    in_full: usize,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let (first, others) = entries.split_at(in_full.min(entries.len()));
    first.iter().try_for_each(|entry| write_entry(entry, style, out))?;
    others.iter().try_for_each(|entry| writeln!(out, "{}", line(entry, style)))?;
    if others.is_empty() { Ok(()) } else { writeln!(out) }
}

/// An entry in one line, `money.proto:9:3: error[TYPE_CHANGED]: …`.
pub(super) fn line(entry: &Entry<'_>, style: Style) -> String {
    let finding = if let What::Finding(finding) = entry.what { Some(finding) } else { None };
    let component = finding.and_then(|it| it.component).map_or(String::new(), |it| format!(" (in the {it})"));
    let location = entry.location().or_else(|| finding?.deleted());
    let position = match location {
        Some(location) => words::position(location) + ": ",
        None if entry.is_about_run() => String::new(),
        None => words::input(entry.input()) + ": ",
    };
    let rule = entry.rule().map_or(String::new(), |rule| format!("[{rule}]"));
    let reason = entry.accepted().map_or(String::new(), |reason| format!(" ({reason})"));
    let color = match entry.level {
        entries::Level::Error => RED,
        entries::Level::Warning => YELLOW,
        entries::Level::Notice => CYAN,
    };
    let word = style.paint(&format!("{}{rule}", entry.word()), color);
    let difference = finding.and_then(|it| it.change.difference.as_deref());
    let difference = difference.map_or(String::new(), |text| format!(": {}", words::escape_control(text)));
    // One file may be checked against several topics.
    let Subject { name, proposed, .. } = entry.subject;
    let topic = name.as_ref().filter(|name| {
        entry.subject.asks_broker() && *name != proposed && reason.is_empty() && finding.is_some()
    });
    let topic = topic.map_or(String::new(), |name| format!(" (subject `{}`)", words::escape_control(name)));
    format!("{position}{word}: {}{difference}{component}{topic}{reason}", entry.title())
}

fn write_verdict(subject: &Subject, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let text = words::verdict(subject);
    let (head, rest) = text.split_at(text.find(" (").unwrap_or(text.len()));
    let rules = subject.open_findings().filter_map(|finding| finding.rule);
    let rule = rules.map(|rule| (rule.verdict != Verdict::Incompatible, rule.id)).min().map(|(_, id)| id);
    let more = rule.map_or(String::new(), |rule| format!(". Details: protoward explain {rule}"));
    writeln!(out, "{}{rest}{more}", style.paint(head, color_of(subject.verdict())))
}

/// How many subjects have which result, if there are several.
fn write_total(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    if report.subjects.len() < 2 {
        return Ok(());
    }
    let result = |subject: &Subject| match subject.verdict() {
        Verdict::Incompatible => "incompatible",
        _ if subject.denied_notes().next().is_some() => "with denied notes",
        Verdict::Undecided if subject.open_findings().next().is_none() => "with errors",
        verdict => verdict.name(),
    };
    let results = ["incompatible", "with denied notes", "with errors", "undecided", "compatible"].into_iter();
    let counted = results.filter_map(|wanted| {
        let count = report.subjects.iter().filter(|subject| result(subject) == wanted).count();
        (count > 0).then(|| format!("{count} {wanted}"))
    });
    let counted = counted.collect::<Vec<_>>().join(", ");
    writeln!(out, "{}: {counted}", style.paint(&words::count(report.subjects.len(), "subject"), BOLD))
}

/// Writes the inputs that could not be read, each once.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_errors(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    report.errors().into_iter().try_for_each(|error| write_error(error, style, out))
}

/// Writes what was read, and the result and work of each comparison.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_details(report: &Report, out: &mut dyn io::Write) -> io::Result<()> {
    write_log(&report.log, out)?;
    for subject in &report.subjects {
        for comparison in &subject.comparisons {
            let existing = words::version(&comparison.existing);
            let component = comparison.component.map_or(String::new(), |name| format!(" ({name})"));
            let result = match comparison.work {
                _ if comparison.identical => "identical, nothing to compare".to_owned(),
                Some(work) => {
                    format!("{}, work {} of {}", comparison.verdict.name(), work.total, work.limit)
                }
                None => comparison.verdict.name().to_owned(),
            };
            writeln!(out, "compared with {existing}{component}, {}: {result}", comparison.direction.name())?;
        }
    }
    Ok(())
}

/// Writes the entries for `protoward.toml` that accept the findings and denied notes.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_accepting_entries(report: &Report, out: &mut dyn io::Write) -> io::Result<()> {
    let mut entries: Vec<(&String, String)> = Vec::new();
    let mut subjects: HashMap<String, Vec<&Subject>> = HashMap::new();
    for subject in &report.subjects {
        let findings = subject.open_findings().filter_map(|it| Some((&it.element, it.accepting_entry()?)));
        let notes = subject.denied_notes().filter_map(|it| it.element.as_ref().zip(it.accepting_entry()));
        for (element, entry) in findings.chain(notes) {
            let known = subjects.entry(entry.clone()).or_default();
            entries.extend(known.is_empty().then_some((element, entry)));
            known.push(subject);
        }
    }
    for (element, entry) in entries {
        let element = words::escape_control(element);
        write!(out, "\nto accept the change to `{element}`, add this to protoward.toml:\n\n{entry}")?;
        if let ([Subject { name: Some(name), proposed, .. }], [_, _, ..]) =
            (&subjects[&entry][..], &report.subjects[..])
            && name != proposed
        {
            let name = words::escape_control(name);
            writeln!(out, "# Or only for `{name}`: as [[subject.allow]], below that subject.")?;
        }
    }
    Ok(())
}

/// Writes what was read, one line each.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_log(log: &[String], out: &mut dyn io::Write) -> io::Result<()> {
    log.iter().try_for_each(|line| writeln!(out, "{}", words::escape_control(line)))
}
