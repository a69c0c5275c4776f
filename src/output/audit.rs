//! Text for `audit`: what each version changed, the errors in full, who can read whom, and the strategies that the history satisfies.

use super::entry::{self, Entry};
use super::history::{self, History, Sign, Statement};
use super::printer::{BOLD, Color, GREEN, MAGENTA, Printer, RED, YELLOW};
use super::{diagnostic, short, summary, text, words};
use crate::model::{Level, Report, Verdict};

pub(super) fn print(out: &mut Printer, report: &Report) {
    let findings = entry::distinct_findings(report);
    if out.style.is_quiet() {
        text::print_findings(out, &findings);
        let admission = report.outcomes.iter().flat_map(history::admission);
        let failing = admission.filter(|it| it.verdict != Verdict::Compatible);
        return failing.for_each(|it| print_statement(out, &it));
    }
    let histories: Vec<_> = report.outcomes.iter().map(History::of).collect();
    histories
        .iter()
        .flatten()
        .for_each(|history| print_timeline(out, history));
    let (listed, others): (Vec<Entry<'_>>, _) = findings.iter().partition(|it| it.is_in_timeline());
    let least = if out.style.is_verbose() {
        Level::Warning
    } else {
        Level::Error
    };
    let in_full = listed.iter().filter(|it| it.kind.level() >= least);
    in_full
        .take(text::MAX_IN_FULL)
        .for_each(|entry| diagnostic::print(out, entry));
    text::print_findings(out, &others);
    for (outcome, history) in report.outcomes.iter().zip(&histories) {
        if let Some(history) = history {
            print_grid(out, history);
        }
        let strategies = history.iter().flat_map(History::strategies);
        let statements: Vec<_> = strategies.chain(history::admission(outcome)).collect();
        for statement in &statements {
            print_statement(out, statement);
        }
        if !statements.is_empty() {
            out.end_line();
        }
    }
    text::print_notices(out, report);
    summary::print(out, report);
}

fn print_statement(
    out: &mut Printer,
    Statement {
        verdict,
        start,
        rest,
    }: &Statement,
) {
    out.paint(summary::color(*verdict), start).put(rest).wrap(2);
}

fn name_width(history: &History<'_>) -> usize {
    history
        .steps
        .iter()
        .map(|step| step.name.chars().count())
        .max()
        .unwrap_or(0)
}

fn print_timeline(out: &mut Printer, history: &History<'_>) {
    if let Some(root) = &history.outcome.root {
        out.paint(BOLD, root).end_line();
    }
    let width = name_width(history);
    for step in &history.steps {
        print_statement(
            out.paint(BOLD, format!("{:width$}  ", step.name)),
            &step.result,
        );
        step.entries
            .iter()
            .for_each(|entry| short::print_without_place(out.put("  "), entry));
    }
    out.end_line();
}

/// Prints a row for each writer and a column for each reader. The oldest versions are left out if they do not fit.
fn print_grid(out: &mut Printer, history: &History<'_>) {
    let History {
        outcome,
        matrix,
        steps,
    } = history;
    if let Some(root) = &outcome.root {
        out.paint(BOLD, root).put(": ");
    }
    out.put("rows are writers, columns are readers")
        .end_paragraph();

    let digits = steps
        .iter()
        .map(|step| step.number.to_string().len())
        .max()
        .unwrap_or(0);
    let numbers: Vec<String> = steps
        .iter()
        .map(|step| format!("{:digits$}", step.number))
        .collect();
    let name_width = name_width(history);
    let margin = digits + 1 + name_width + 1;
    let columns = out.style.width.map_or(usize::MAX, |width| {
        (width.saturating_sub(margin) / 2).max(1)
    });
    let first = numbers.len().saturating_sub(columns);
    // Numbers run from top to bottom, so that columns stay narrow.
    for digit in 0..digits {
        let head: String = numbers[first..]
            .iter()
            .flat_map(|it| [" ", &it[digit..=digit]])
            .collect();
        out.paint(BOLD, format!("{:margin$}{head}", "").trim_end())
            .end_line();
    }
    for (writer, row) in matrix.cells.iter().enumerate().skip(first) {
        out.paint(BOLD, &numbers[writer])
            .put(format!(" {:name_width$} ", steps[writer].name));
        for sign in row[first..].iter().map(Sign::of) {
            out.put(" ").paint(color(sign), sign.legend().0);
        }
        out.end_line();
    }
    out.end_line();

    for (at, sign) in history.legend(first).into_iter().enumerate() {
        let (symbol, meaning) = sign.legend();
        out.put(if at == 0 { "" } else { "   " })
            .paint(color(sign), symbol)
            .put(" ")
            .put(meaning);
    }
    out.end_line();
    if first > 0 {
        let older = words::count(first, "older version");
        text::print_aside(
            out,
            "note",
            &format!("{older} did not fit; `--format json` has all"),
        );
    }
    out.end_line();
}

fn color(sign: Sign) -> Color {
    match sign {
        Sign::Reads => GREEN,
        Sign::Policy => YELLOW,
        Sign::Breaks | Sign::Invalid => RED,
        Sign::Undecided => MAGENTA,
    }
}
