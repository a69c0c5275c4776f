//! `protoward audit`: audits a history, and writes the reports.

use super::reports;
use crate::cli::args::AuditArgs;
use crate::cli::run;
use crate::model::Verdict;

/// Runs `protoward audit`.
pub fn run(args: &AuditArgs) -> anyhow::Result<Verdict> {
    let report = run::audit(args)?.report;
    reports::write(report, args.format, &args.output, &args.report)
}
