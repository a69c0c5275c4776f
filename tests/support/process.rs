//! Starts processes in a reproducible environment.

use std::process::Command;

/// The path of the binary under test.
pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_protoward");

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
