//! Shared test utilities.

pub(crate) mod json_schema;
pub(crate) mod page;
mod process;
pub(crate) mod random;
pub(crate) mod scratch;
pub(crate) mod server;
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
