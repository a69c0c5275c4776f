//! `protoward audit`: audits a history and writes the reports.

use super::reports;
use crate::cli::args::AuditArgs;
use crate::cli::run;
use crate::model::Verdict;

pub fn run(args: &AuditArgs) -> anyhow::Result<Verdict> {
    let report = run::audit(args)?;
    reports::write_audit(report, run::audit_layout(args), args)
}
