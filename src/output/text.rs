//! Human-readable output for a check: findings, next steps and a summary.
//!
//! Input errors are printed separately, to standard error.

use itertools::{Itertools, chain};

use super::parts::entry::EditGroup;
use super::parts::words::Detail;
use crate::model::{
    Cause, CheckReport, Comparison, Finding, Origin, Profile, SubjectResult, operand,
};
use crate::output::parts::entry::{self, Entry, Severity};
use crate::output::parts::listing::{self, ReportSection, WarningForm};
use crate::output::parts::printer::{Color, HANGING_INDENT, Printer, Style};
use crate::output::parts::view::ReportView;
use crate::output::parts::{diagnostic, scope, summary};
use crate::shell::CommandLine;

/// Prints a check report. With `--quiet`, only failing findings are printed.
pub(super) fn print(out: &mut Printer, check: &CheckReport) {
    let report = ReportView::Check(check);
    print_findings(out, &entry::distinct_findings(report));
    if out.style.is_quiet() {
        return;
    }

    print_notes(out, report);
    print_help(out, report, hints(check));
    summary::print(out, report);
}

/// Prints the hints and the command that explains the worst failing finding, as one paragraph.
pub(super) fn print_help(out: &mut Printer, report: ReportView<'_>, mut hints: Vec<String>) {
    let worst = report
        .results()
        .flat_map(|result| &result.subject().findings)
        .chain(report.run_findings())
        .filter(|finding| finding.fails())
        .min_by_key(|finding| (Severity::from_finding(finding), finding.rule.id));
    if let Some(Finding { rule, .. }) = worst {
        hints.push(format!("for details, run `protoward explain {}`", rule.id));
    }

    for hint in &hints {
        print_aside(out, "help", hint);
    }
    if !hints.is_empty() {
        out.end_line();
    }
}

/// Prints accepted findings, failures, warnings and harmless changes, grouped by rule and subject
/// to the verbosity and line budget.
pub(super) fn print_findings(out: &mut Printer, findings: &[Entry<'_>]) {
    let (harmless, serious): (Vec<Entry<'_>>, Vec<Entry<'_>>) = findings
        .iter()
        .filter(|entry| entry.severity.is_shown(out.style.verbosity))
        .partition(|entry| entry.severity == Severity::Info);

    let groups = entry::group_by_edit(&serious);
    let (shown, form) = if out.style.is_verbose() {
        (serious, WarningForm::Full)
    } else {
        let edits = groups.iter().map(EditGroup::entry).collect();
        (edits, WarningForm::Brief)
    };
    let mut sections = listing::sections(shown, listing::ROOM_FOR_FINDINGS, form, out.style);
    // Suppressed findings need no action, so print them first and let them scroll out of view.
    sections.sort_by_key(|section| !section.first().severity.is_suppressed());
    let (warnings, others): (Vec<_>, Vec<_>) =
        sections.iter().partition(|section| section.is_brief());
    for section in &others {
        print_section(out, section);
    }

    // Brief warnings form one paragraph, whatever their rules. If they are all there is, the summary
    // continues it.
    for section in &warnings {
        print_warnings(out, section);
    }
    if !warnings.is_empty() && !others.is_empty() {
        out.end_line();
    }

    // Only `--verbose` shows harmless changes, so they need no limit.
    for entry in &harmless {
        diagnostic::put_line(out, entry).wrap(HANGING_INDENT);
    }
    if !harmless.is_empty() {
        out.end_line();
    }
}

/// Prints the entries for one rule, followed by a blank line.
pub(super) fn print_section(out: &mut Printer, section: &ReportSection<'_>) {
    for entry in section.in_full() {
        diagnostic::print(out, entry);
    }

    if section.in_full().len() == section.entry_count() {
        return;
    }
    for entry in section.in_short() {
        diagnostic::put_line(out, entry).wrap(2 * HANGING_INDENT);
        for Detail { keyword, text } in entry.related_details() {
            out.put(format!("  {keyword}: {text}"))
                .wrap(2 * HANGING_INDENT);
        }
    }
    print_rest(out, section);
    out.end_line();
}

/// Prints the warnings of one rule. Help that applies to several in a row is printed once.
fn print_warnings(out: &mut Printer, section: &ReportSection<'_>) {
    let mut previous_help = None;
    for &(mut entry) in section.in_full() {
        let help = entry
            .finding()
            .map(|finding| finding.description.help.to_string());
        if help == previous_help {
            entry.hides_help = true;
        }
        diagnostic::print_brief(out, &entry);
        previous_help = help;
    }
    print_rest(out, section);
}

/// Counts the entries of a section that are not shown, if any.
fn print_rest(out: &mut Printer, section: &ReportSection<'_>) {
    if let Some(rest) = section.describe_rest() {
        let first = section.first();
        out.paint(first.severity.color(), first.heading())
            .put(": ")
            .put(rest)
            .wrap(2 * HANGING_INDENT);
    }
}

pub(super) fn print_notes(out: &mut Printer, report: ReportView<'_>) {
    for note in notes(report, out.style) {
        print_aside(out, "note", &note);
    }
}

/// Returns the first few notes, followed by a count of any that were omitted.
pub(super) fn notes(report: ReportView<'_>, style: Style) -> Vec<String> {
    let mut notes = report.all_notes();
    let rest = listing::abridge(&mut notes, listing::MAX_NOTES, "note", style);
    notes.extend(rest);
    notes
}

/// Prints `keyword: text`, aligning continuation lines with the start of `text`.
pub(super) fn print_aside(out: &mut Printer, keyword: &str, text: &str) {
    let indent = keyword.len() + ": ".len();
    out.paint(Color::Cyan, keyword)
        .put(": ")
        .put(text)
        .wrap(indent);
}

/// Returns hints on making the check pass without changing the schema.
pub(super) fn hints(report: &CheckReport) -> Vec<String> {
    const REASON: [&str; 2] = ["--reason", "TEXT"];

    let subjects = || report.subjects.iter().map(|result| &result.subject);

    let mut hints = Vec::new();
    if subjects().any(has_error_that_wire_passes) {
        hints.push("`--profile wire` passes changes that affect no value".to_owned());
    }

    let Some(arguments) = &report.accept_arguments else {
        return hints;
    };
    let command = |start: &[&str]| CommandLine::protoward(start).with(arguments);

    let has_other_error = has_open_error(&report.findings);
    if !has_other_error && subjects().all(passes_after_fix) {
        if subjects().any(|subject| has_open_error(&subject.findings)) {
            hints.push(format!("run `{}`", command(&["check"]).with(["--fix"])));
        }
    } else if has_other_error || subjects().any(has_acceptable_error) {
        let fix = subjects().any(has_error_with_fix).then_some("--fix");
        let command = command(&["accept"]).with(fix).with(REASON);
        hints.push(format!(
            "if a change is intended, or repairs an earlier break, run `{command}`"
        ));
    }
    // `accept` only takes an undecided finding by its name.
    if let Some(first) = report.findings().find(|finding| needs_review(finding)) {
        // One review settles a copy, however many services or files it has.
        let is_alike = |finding: &&Finding| {
            first.cause == Some(Cause::AmbiguousLayout)
                && finding.cause == first.cause
                && needs_review(finding)
        };
        let elements = chain([first], report.findings().filter(is_alike))
            .map(|finding| operand(&finding.element));
        let command = CommandLine::protoward(["accept"])
            .with(elements.unique())
            .with(arguments)
            .with(REASON);
        hints.push(format!("once you have reviewed it, run `{command}`"));
    }
    hints
}

/// Whether `finding` is undecided, and only a person can settle it.
fn needs_review(finding: &Finding) -> bool {
    let by_hand = matches!(
        finding.cause,
        Some(
            Cause::AmbiguousLayout
                | Cause::InvalidBaseline
                | Cause::NoRule
                | Cause::PossibleRename
                | Cause::Submodule
                | Cause::Symlink
        )
    );
    by_hand && finding.fails() && !finding.blocks_deployment
}

/// Whether `--fix`, which only edits files on disk, leaves no error to accept.
fn passes_after_fix(subject: &SubjectResult) -> bool {
    let is_on_disk = matches!(subject.proposed.origin, Origin::Path(_));
    let mut errors = subject.findings.iter().filter(|finding| finding.fails());
    errors.all(|finding| is_on_disk && finding.fix.as_ref().is_some_and(|fix| fix.is_complete))
}

fn has_error_that_wire_passes(subject: &SubjectResult) -> bool {
    // Against an older version, a changed type can hide a reused number, which `--profile wire` would fail instead.
    let passes = |finding: &Finding| entry::is_policy(finding) && finding.newest().age == 0;
    subject.profile == Profile::Standard
        && !subject.blocks_deployment()
        && subject.findings.iter().any(passes)
}

/// Whether the subject has an error that `protoward accept` can resolve.
fn has_acceptable_error(subject: &SubjectResult) -> bool {
    !subject.blocks_deployment() && has_open_error(&subject.findings)
}

fn has_open_error(findings: &[Finding]) -> bool {
    let mut severities = findings.iter().map(Severity::from_finding);
    severities.any(|severity| severity == Severity::Error)
}

/// Whether an error has a fix but still needs accepting. `--fix` only edits files on disk.
fn has_error_with_fix(subject: &SubjectResult) -> bool {
    let is_on_disk = matches!(subject.proposed.origin, Origin::Path(_));
    let mut errors = subject.findings.iter().filter(|finding| finding.fails());
    is_on_disk && errors.any(|finding| finding.fix.as_ref().is_some_and(|fix| !fix.is_complete))
}

/// Prints the input log and the result of each comparison.
pub(super) fn print_log(out: &mut Printer, report: ReportView<'_>) {
    for line in &report.inputs().lines {
        out.put(line).wrap(HANGING_INDENT);
    }

    for result in report.results() {
        let subject = result.subject();
        let (schema, settings) = (scope::schema(subject), scope::settings(subject));
        out.put(format!("checked: {schema} ({settings})"))
            .wrap(HANGING_INDENT);
        if let Some(check) = result.as_check()
            && let Some(baseline) = &check.compared_with
        {
            out.put(format!("baseline: {baseline}"))
                .wrap(HANGING_INDENT);
        }

        // Audits show their comparisons in the grid instead.
        if result.matrix().is_some() {
            continue;
        }
        for comparison in &subject.comparisons {
            print_comparison(out, comparison);
        }
    }
}

/// Prints the result of one comparison.
///
/// ```text
/// compared with v1.proto, BACKWARD: compatible
/// compared with v3 (key), FORWARD: identical, nothing to compare
/// ```
fn print_comparison(out: &mut Printer, comparison: &Comparison) {
    out.put("compared with ").put(comparison.existing.name());
    if let Some(component) = comparison.component {
        out.put(format!(" ({component})"));
    }
    out.put(format!(", {}: ", comparison.direction));

    if comparison.identical {
        out.put("identical, nothing to compare")
            .wrap(HANGING_INDENT);
        return;
    }

    out.put(comparison.verdict.name());
    if let Some(work) = comparison.work {
        out.put(format!(", work {} of {}", work.total, work.limit));
    }
    out.wrap(HANGING_INDENT);
}
