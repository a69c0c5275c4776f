//! Starts processes in a reproducible environment.

use std::process::Command;

/// The path of the binary under test.
pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_protoward");

/// Variables passed to child processes. Others could affect results: CI systems and git hooks set
/// variables that select the baseline.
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

/// Creates a command with a minimal environment.
pub(crate) fn command(program: &str) -> Command {
    let mut command = Command::new(program);
    command.env_clear();
    for (name, value) in std::env::vars_os() {
        // Variable names are case-insensitive on Windows.
        if KEPT_VARIABLES
            .iter()
            .any(|kept| name.eq_ignore_ascii_case(kept))
        {
            command.env(name, value);
        }
    }
    command
}
