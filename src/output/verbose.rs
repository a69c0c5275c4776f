//! What `--verbose` prints to standard error.

use super::printer::Printer;
use crate::model::{Comparison, Report};

/// Prints what was read, and the result of each comparison. Those of an audit are in its grid instead.
pub(super) fn print_log(out: &mut Printer, report: &Report) {
    report.log.iter().for_each(|line| out.line(line));
    let checks = report.outcomes.iter().filter(|outcome| outcome.matrix.is_none());
    checks.flat_map(|outcome| &outcome.comparisons).for_each(|it| print_comparison(out, it));
}

fn print_comparison(out: &mut Printer, comparison: &Comparison) {
    let component = comparison.component.map(|it| format!(" ({it})")).unwrap_or_default();
    let (existing, direction) = (comparison.existing.name(), comparison.direction);
    out.put(format!("compared with {existing}{component}, {direction}: "));
    let verdict = comparison.verdict.name();
    match comparison.work {
        _ if comparison.identical => out.line("identical, nothing to compare"),
        Some(work) => out.line(format!("{verdict}, work {} of {}", work.total, work.limit)),
        None => out.line(verdict),
    }
}
