//! Shared test utilities.

pub(crate) mod page;
mod process;
#[path = "../../src/tests/random/numbers.rs"]
pub(crate) mod random;
pub(crate) mod scratch;
pub(crate) mod server;
#[path = "../../src/tests/snapshot.rs"]
pub(crate) mod snapshot;

use std::process::Command;

pub(crate) use process::command;

/// A command that runs the program.
pub(crate) fn protoward() -> Command {
    command(process::PROGRAM)
}

/// Returns the only subject of a JSON report, with the findings under `findings`.
pub(crate) fn only_subject(report: &serde_json::Value) -> serde_json::Value {
    let mut subject = report["subjects"][0].clone();
    subject["findings"] = report["findings"].clone();
    subject
}
