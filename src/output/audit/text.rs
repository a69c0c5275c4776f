//! Text for `audit`: what each version changed, the latest errors in full, who can read whom, and
//! the answer.
//!
//! The answer is at the end, because that is what a terminal shows first. Without `--verbose`, all
//! that precedes it has a limit, however long the history is.

use std::cmp::Reverse;

use super::answer::{self, AuditAnswer, VersionPositions};
use super::excerpt::{self, AuditExcerpt, AuditRoom, TimelineRow};
use super::history::AuditedHistory;
use super::table::TableLayout;
use super::{grid, rejected_clients};
use crate::model::{AuditReport, AuditResult, Level, Verdict};
use crate::output::parts::entry::{self, Entry};
use crate::output::parts::listing::SEE_VERBOSE;
use crate::output::parts::printer::{Color, HANGING_INDENT, Printer};
use crate::output::parts::verdict::{VerdictSentence, verdict_color};
use crate::output::parts::view::{AuditLayout, ReportView};
use crate::output::parts::{diagnostic, summary, words};
use crate::output::{short, text};

/// What is printed without `--verbose`.
const ROOM: AuditRoom = AuditRoom {
    results: 5,
    versions: 25,
    changes: 40,
    grid_versions: 40,
    packages: 10,
    package_versions: 6,
};
/// How many errors of the timelines are repeated in full without `--verbose`.
const MAX_IN_FULL: usize = 3;
/// How many warnings about schemas without breaks are listed.
const MAX_OTHER_WARNINGS: usize = 5;

/// Prints the result of an audit. With `--quiet`, that is only what fails it.
pub fn print(out: &mut Printer, report: &AuditReport) {
    let view = ReportView::Audit(report, AuditLayout::Detailed);
    let findings = entry::distinct_findings(view);
    if out.style.is_quiet() {
        text::print_findings(out, &findings);
        print_rejections(out, report);
        return;
    }

    let excerpt = AuditExcerpt::in_style(report, ROOM.results, out.style);
    let room = ROOM
        .unless_verbose(out.style)
        .shared_by(excerpt.shown.len());

    // A result that is shown may have no history, for example if no version could be read.
    let histories: Vec<Option<AuditedHistory<'_>>> = excerpt
        .shown
        .iter()
        .copied()
        .map(AuditedHistory::new)
        .collect();
    for history in histories.iter().flatten() {
        print_timeline(out, history, room);
    }

    print_findings_in_full(out, report, &findings);

    for (result, history) in excerpt.shown.iter().zip(&histories) {
        if let Some(history) = history
            && history.needs_grid()
        {
            grid::print(out, history, room);
        }
        print_conclusions(out, result, history.as_ref());
    }
    print_other_results(out, &excerpt);

    if let Some(answer) = AuditAnswer::new(report) {
        print_answer(out, &answer, room);
    }
    text::print_notes(out, view);
    text::print_help(out, view, Vec::new());
    print_summary(out, report);
}

/// Counts the results that are not shown, and lists their first warnings.
fn print_other_results(out: &mut Printer, excerpt: &AuditExcerpt<'_>) {
    let sentences = excerpt.describe_others();
    if sentences.is_empty() {
        return;
    }

    for sentence in sentences {
        out.put(format!("{sentence} {SEE_VERBOSE}"))
            .wrap(HANGING_INDENT);
    }
    for warning in excerpt.other_warnings().take(MAX_OTHER_WARNINGS) {
        out.put("  ");
        short::print_line(out, &warning);
    }
    out.end_line();
}

/// Prints which packages have the breaks, and since which version everything is compatible.
///
/// ```text
/// package    breaks  in versions
/// shop.beta  3       v7, v5
/// shop       1       v2
///
/// compatible since v7: the last 3 of 9 versions
/// after v2, all breaks are in 1 package: `shop.beta`
/// ```
fn print_answer(out: &mut Printer, answer: &AuditAnswer<'_>, room: AuditRoom) {
    if !answer.parts.is_empty() {
        let head = answer.head();
        let rows = answer.rows(room.packages, room.package_versions);
        let layout = TableLayout::new(&head, &rows);

        layout.print_head(out);
        for row in &rows {
            layout.print_row(out, row, Color::Plain);
        }
        if let Some(others) = answer.describe_omitted(room.packages) {
            out.paint(Color::Dim, format!("{others} {SEE_VERBOSE}"))
                .end_line();
        }
        out.end_line();
    }

    for sentence in answer.sentences() {
        print_sentence(out, &sentence);
    }
    out.end_line();
}

/// Prints the totals. Several roots share one line, because the answer names those with breaks.
fn print_summary(out: &mut Printer, report: &AuditReport) {
    let view = ReportView::Audit(report, AuditLayout::Detailed);
    if report.histories.len() <= 1 || out.style.is_verbose() {
        summary::print(out, view);
        return;
    }
    let headline = summary::headline(view);
    let scope = answer::describe_scope(report);
    out.paint(verdict_color(report.verdict()), headline)
        .line(format!(" in {scope}"));
}

/// Prints the consumers and new versions that Pulsar's broker rejects. Prints nothing for a topic
/// of which it accepts everything.
fn print_rejections(out: &mut Printer, report: &AuditReport) {
    for sentence in report.histories.iter().flat_map(rejected_clients::describe) {
        if sentence.verdict != Verdict::Compatible {
            print_sentence(out, &sentence);
        }
    }
}

/// Prints a line for each version, and below it a line for each of its changes, as far as there is
/// room.
///
/// ```text
/// v1.proto  first version
/// v2.proto  no new breaks, 1 addition
///   info[ADDED]: field `shop.Parcel.grams` was added
/// ```
fn print_timeline(out: &mut Printer, history: &AuditedHistory<'_>, room: AuditRoom) {
    if let Some(root) = &history.result.subject.root {
        out.paint(Color::Bold, root).end_line();
    }

    let rows = excerpt::timeline(history, room);
    let name_widths = rows.iter().map(|row| row.name.chars().count());
    let name_width = name_widths.max().unwrap_or(0);

    for row in &rows {
        print_timeline_row(out, row, name_width);
    }

    let listed: usize = rows.iter().map(|row| row.entries.len()).sum();
    let total = history.result.subject.findings.len();
    if listed < total && !out.style.is_verbose() {
        let note = format!("{listed} of {total} changes are listed; `-v` shows all");
        text::print_aside(out, "note", &note);
    }
    out.end_line();
}

/// Prints the name of a row, padded to `name_width`, and its result. Its changes follow below.
fn print_timeline_row(out: &mut Printer, row: &TimelineRow<'_>, name_width: usize) {
    let name = words::pad(&row.name, name_width);
    out.paint(Color::Bold, format!("{name}  "));
    print_sentence(out, &row.result);

    for entry in &row.entries {
        out.put("  ");
        short::print_without_position(out, entry);
    }
    if row.omitted > 0 {
        out.paint(Color::Dim, format!("  and {} more", row.omitted))
            .end_line();
    }
}

/// Prints the findings that follow the timelines.
///
/// A timeline gives a finding one line, so only the latest errors are repeated in full, and with
/// `--verbose` all errors and warnings. Findings that are in no timeline are printed as in a check.
fn print_findings_in_full(out: &mut Printer, report: &AuditReport, findings: &[Entry<'_>]) {
    let (mut in_timeline, outside_timeline): (Vec<Entry<'_>>, Vec<Entry<'_>>) =
        findings.iter().partition(|entry| entry.is_in_timeline());

    if out.style.is_verbose() {
        in_timeline.retain(|entry| entry.severity.level() >= Level::Warning);
    } else {
        in_timeline.retain(|entry| entry.severity.level() == Level::Error);
        let positions = VersionPositions::new(report.shared_versions().unwrap_or_default());
        in_timeline.sort_by_cached_key(|entry| {
            let introduced = entry
                .finding()
                .map(|finding| positions.introducing(finding));
            (entry.severity, Reverse(introduced))
        });
        in_timeline.truncate(MAX_IN_FULL);
    }
    for entry in &in_timeline {
        diagnostic::print(out, entry);
    }

    text::print_findings(out, &outside_timeline);
}

/// Prints which strategies a history satisfies and whom the broker rejects, followed by an empty
/// line. Prints nothing if neither is known.
fn print_conclusions(
    out: &mut Printer,
    result: &AuditResult,
    history: Option<&AuditedHistory<'_>>,
) {
    let mut sentences = Vec::new();
    sentences.extend(history.and_then(AuditedHistory::describe_strategies));
    sentences.extend(rejected_clients::describe(result));
    if sentences.is_empty() {
        return;
    }

    for sentence in &sentences {
        print_sentence(out, sentence);
    }
    out.end_line();
}

/// Prints a sentence whose start has the color of its verdict, and ends the line.
fn print_sentence(out: &mut Printer, sentence: &VerdictSentence) {
    sentence.paint(out).wrap(HANGING_INDENT);
}
