//! What several tests share.

pub(crate) mod json_schema;
pub(crate) mod page;
pub(crate) mod random;
pub(crate) mod scratch;
pub(crate) mod server;
pub(crate) mod snapshot;

use std::io::Write as _;
use std::process::Command;

/// The variables that programs need. The others would change results: CI systems and git hooks set
/// some that choose what to compare with.
const KEPT_VARIABLES: [&str; 9] = [
    "PATH",
    "HOME",
    "TMPDIR",
    "TMP",
    "TEMP",
    "SystemRoot",
    "USERPROFILE",
    "PATHEXT",
    "LLVM_PROFILE_FILE",
];

/// A command with an environment that is the same everywhere.
pub(crate) fn command(program: &str) -> Command {
    let mut command = Command::new(program);
    command.env_clear();
    for (name, value) in std::env::vars_os() {
        // Windows ignores the case of these names.
        if KEPT_VARIABLES
            .iter()
            .any(|kept| name.eq_ignore_ascii_case(kept))
        {
            command.env(name, value);
        }
    }
    command
}

/// A command that runs the program.
pub(crate) fn protoward() -> Command {
    command(env!("CARGO_BIN_EXE_protoward"))
}

/// Reports a part of a test that cannot run on this machine. Bypasses the capture of test output,
/// so that it is always visible.
pub(crate) fn skipped(what: &str) {
    let _ = writeln!(std::io::stderr(), "SKIPPED: {what}");
}
