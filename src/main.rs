//! The `protoward` command.

use std::process::ExitCode;
use std::{panic, thread};

/// The stack size that the nesting limits assume. It is the default on Linux and macOS.
const STACK_BYTES: usize = 8 << 20;

fn main() -> ExitCode {
    // The main thread on Windows has only 1 MiB.
    if cfg!(windows)
        && let Ok(thread) = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn(protoward::main)
    {
        return thread
            .join()
            .unwrap_or_else(|payload| panic::resume_unwind(payload));
    }
    protoward::main()
}
