//! What several tests share.

pub(crate) mod json_schema;
pub(crate) mod page;
pub(crate) mod random;
pub(crate) mod scratch;
pub(crate) mod server;
pub(crate) mod snapshot;

use std::process::Command;

/// The variables that programs need. The others would change results: CI systems and git hooks set some that choose what to
/// compare with.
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
    let is_kept = |name: &str| {
        KEPT_VARIABLES
            .iter()
            .any(|kept| kept.eq_ignore_ascii_case(name))
    };
    let mut command = Command::new(program);
    command.env_clear();
    command.envs(std::env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_kept)));
    command
}

/// A command that runs the program.
pub(crate) fn protoward() -> Command {
    command(env!("CARGO_BIN_EXE_protoward"))
}

/// Reports a part of a test that cannot run on this machine. Bypasses the capture of test output, so that it is always visible.
pub(crate) fn skipped(what: &str) {
    use std::io::Write as _;
    let _ = writeln!(std::io::stderr(), "SKIPPED: {what}");
}
