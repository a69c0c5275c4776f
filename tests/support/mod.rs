//! Shared test utilities.

pub(crate) mod json_schema;
pub(crate) mod page;
mod process;
#[path = "../../src/tests/random/numbers.rs"]
pub(crate) mod random;
pub(crate) mod scratch;
pub(crate) mod server;
#[path = "../../src/tests/snapshot.rs"]
pub(crate) mod snapshot;

#[cfg(unix)]
use std::io::Write as _;
use std::process::Command;

pub(crate) use process::command;

/// A command that runs the program.
pub(crate) fn protoward() -> Command {
    command(process::PROGRAM)
}

/// Reports that part of a test cannot run on this machine. Bypasses output capture, so that the
/// message is always visible.
#[cfg(unix)]
pub(crate) fn skipped(what: &str) {
    let _ = writeln!(std::io::stderr(), "SKIPPED: {what}");
}

/// Returns the only subject of a JSON report, with the findings under `findings`.
pub(crate) fn only_subject(report: &serde_json::Value) -> serde_json::Value {
    let mut subject = report["subjects"][0].clone();
    subject["findings"] = report["findings"].clone();
    subject
}
