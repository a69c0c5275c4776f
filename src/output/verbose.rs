//! What `--verbose` prints to standard error.

use foldhash::HashSet;

use super::document;
use super::printer::Printer;
use crate::model::{Comparison, Finding, OldNew, Report};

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

/// Prints the entries for `protoward.toml` that accept what fails the check.
pub(super) fn print_allow_entries(out: &mut Printer, report: &Report) {
    let mut seen = HashSet::default();
    for finding in report.findings().filter(|finding| finding.fails()) {
        let keys = allow_entry(finding);
        if !seen.insert(keys.clone()) {
            continue;
        }
        out.line(format!("to accept the change to `{}`, add this to protoward.toml:", finding.element));
        out.end();
        out.line("[[allow]]");
        for (key, value) in keys {
            // JSON strings are TOML strings.
            out.put(key).put(" = ").raw_line(&document::to_string(&value));
        }
        out.end();
    }
}

/// The keys and values of the narrowest entry that accepts all occurrences of a finding.
fn allow_entry(finding: &Finding) -> Vec<(&'static str, &str)> {
    let mut keys = vec![("rule", finding.rule.id), ("element", &finding.element)];
    let values = &finding.newest().values;
    if let Some(OldNew { old, new }) = values
        && finding.occurrences.iter().all(|it| it.values == *values)
    {
        keys.extend([("from", old.as_str()), ("to", new.as_str())]);
    }
    keys.push(("reason", ""));
    keys
}
