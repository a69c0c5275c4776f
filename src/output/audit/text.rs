//! Text output for `audit`: the timeline, the latest errors in full, the compatibility grid and the
//! conclusion.
//!
//! The conclusion comes last so that it stays visible in a terminal. Without `--verbose`, the
//! output is bounded regardless of the length of the history.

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
use crate::output::text;

/// The output limits without `--verbose`.
const ROOM: AuditRoom = AuditRoom {
    results: 5,
    versions: 25,
    changes: 40,
    lists_allowed: false,
    grid_versions: excerpt::MAX_GRID_VERSIONS,
    packages: 10,
    package_versions: 6,
};
/// The maximum number of timeline errors repeated in full without `--verbose`.
const MAX_IN_FULL: usize = 3;
/// The maximum number of warnings listed for schemas without breaks.
const MAX_OTHER_WARNINGS: usize = 5;

/// Prints an audit report. With `--quiet`, only failures are printed.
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

    // A result can have no history, for example if no version could be read.
    let histories: Vec<Option<AuditedHistory<'_>>> = excerpt
        .shown
        .iter()
        .copied()
        .map(AuditedHistory::new)
        .collect();
    for history in histories.iter().flatten() {
        print_title(out, report, history.result);
        print_timeline(out, history, room);
    }

    print_findings_in_full(out, report, &findings);

    for (result, history) in excerpt.shown.iter().zip(&histories) {
        if history
            .as_ref()
            .is_some_and(|history| history.needs_grid() || history.describe_strategies().is_some())
        {
            print_title(out, report, result);
        }
        if let Some(history) = history
            && history.needs_grid()
        {
            grid::print(out, history, room);
        }
        print_conclusions(out, result, history.as_ref());
    }
    print_other_results(out, &excerpt);

    // Without a problem, the answer would only be a second verdict, next to the summary.
    if let Some(answer) = AuditAnswer::new(report).filter(AuditAnswer::has_problem) {
        print_answer(out, &answer, room);
    }
    text::print_notes(out, view);
    let accept = report
        .histories
        .iter()
        .find_map(|result| result.accept_command.as_ref());
    let hint = accept.map(|command| format!("if a change was intended, run `{command}`"));
    text::print_help(out, view, Vec::from_iter(hint));
    print_summary(out, report);
}

/// Names a history, if the report has others.
fn print_title(out: &mut Printer, report: &AuditReport, result: &AuditResult) {
    if let Some(name) = &result.subject.name
        && report.shared_versions().is_none()
    {
        out.paint(Color::Bold, name).end_line();
    }
}

/// Summarizes the omitted results and lists their first few warnings.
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
        diagnostic::put_line(out.put("  "), &warning).wrap(2 * HANGING_INDENT);
    }
    out.end_line();
}

/// Prints the packages with breaks, and how far back the history is compatible.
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
                .wrap(HANGING_INDENT);
        }
        out.end_line();
    }

    for sentence in answer.sentences() {
        print_sentence(out, &sentence);
    }
    out.end_line();
}

/// Prints the audit's totals. Multiple root messages share one line, since the conclusion already
/// names the roots with breaks.
fn print_summary(out: &mut Printer, report: &AuditReport) {
    let view = ReportView::Audit(report, AuditLayout::Detailed);
    if report.histories.len() <= 1 || report.shared_versions().is_none() || out.style.is_verbose() {
        summary::print(out, view);
        return;
    }
    let headline = summary::headline(view);
    let scope = answer::describe_scope(report);
    out.paint(verdict_color(report.verdict()), headline)
        .put(format!(" in {scope}"))
        .wrap(HANGING_INDENT);
}

/// Prints the consumers and new versions that Pulsar's broker rejects, if any.
fn print_rejections(out: &mut Printer, report: &AuditReport) {
    for sentence in report.histories.iter().flat_map(rejected_clients::describe) {
        if sentence.verdict != Verdict::Compatible {
            print_sentence(out, &sentence);
        }
    }
}

/// Prints each version followed by its changes, within the limits of `room`.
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

/// Prints a row's name and result, followed by its changes.
fn print_timeline_row(out: &mut Printer, row: &TimelineRow<'_>, name_width: usize) {
    let name = words::pad(&row.name, name_width);
    out.paint(Color::Bold, format!("{name}  "));
    print_sentence(out, &row.result);

    for entry in &row.entries {
        diagnostic::put_headline(out.put("  "), entry)
            .put(entry.file_remark())
            .wrap(2 * HANGING_INDENT);
    }
    if row.omitted > 0 {
        out.paint(Color::Dim, format!("  and {} more", row.omitted))
            .end_line();
    }
}

/// Prints the findings that follow the timelines.
///
/// Timeline findings already have a line each, so only the latest errors are repeated in full (all
/// errors and warnings with `--verbose`). Other findings are printed as in a check.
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

/// Prints the satisfied strategies and rejected clients, if any, followed by a blank line.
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

fn print_sentence(out: &mut Printer, sentence: &VerdictSentence) {
    sentence.paint(out).wrap(HANGING_INDENT);
}
