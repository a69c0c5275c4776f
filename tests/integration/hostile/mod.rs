//! Hostile inputs. Each must produce a correct result or one clear error, in bounded time and
//! memory.

mod avro_idl;
mod git;
mod many;
mod nesting;
mod sizes;
mod filesystem;
#[cfg(unix)]
mod runner_commands;
#[cfg(unix)]
mod suggestions;

use std::fs;
use std::process::{Command, Stdio};

use crate::support::scratch::{Output, Scratch};

/// CPU time limit per run, in seconds. Unlike a deadline, it does not depend on the machine's load.
const CPU_LIMIT: u32 = 60;

/// The highest valid exit code (undecided).
const MAX_EXIT_CODE: i32 = 3;

/// Size limit for error output, in bytes.
const ERROR_SIZE_LIMIT: usize = 20_000;

/// A small, valid source with the message `a.M`.
const SMALL: &str = "syntax = \"proto3\";\npackage a;\nmessage M { int32 a = 1; }\n";

impl Scratch {
    /// Writes a binary file, creating parent directories.
    fn write_bytes(&self, file: &str, bytes: impl AsRef<[u8]>) {
        let path = self.path.join(file);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
        fs::write(path, bytes).expect("a file");
    }

    /// Prepares a run that Unix ends at the [`CPU_LIMIT`].
    fn limited_command(&self) -> Command {
        let program = env!("CARGO_BIN_EXE_protoward");
        if cfg!(windows) {
            return self.command(program, ".");
        }
        let script = format!("ulimit -t {CPU_LIMIT} && exec \"$0\" \"$@\"");
        let mut command = self.command("sh", ".");
        command.args(["-c", &script, program]);
        command
    }

    /// Runs the program and asserts that it finishes in time, exits normally and prints UTF-8.
    #[track_caller]
    fn run_safely(&self, args: &[&str]) -> Output {
        let mut command = self.limited_command();
        command.args(args).stdin(Stdio::null());
        let output = command.output().expect("it runs");

        let stdout = String::from_utf8(output.stdout).expect("text");
        let stderr = String::from_utf8(output.stderr).expect("text");
        let text = stdout + &stderr;
        let exit = output.status.code();

        assert!(
            exit.is_some_and(|code| code <= MAX_EXIT_CODE),
            "{args:?} crashed or ran out of CPU time: {} {text}",
            output.status
        );
        assert!(!text.contains("panicked"), "{text}");
        Output { exit, text }
    }

    #[track_caller]
    fn inspect(&self, input: &str) -> Output {
        self.run_safely(&["inspect", input])
    }
}

impl Output {
    /// Asserts that the input was rejected with a short error containing `part`.
    #[track_caller]
    fn rejects(&self, part: &str) -> &Self {
        let size = self.text.len();
        assert!(
            size < ERROR_SIZE_LIMIT,
            "{size} bytes: {}…",
            &self.text[..500]
        );
        self.exits_with(2, &["error: ", part])
    }
}

/// Encodes a length-delimited field. `number` must be below 16.
fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
    const LENGTH_DELIMITED: u8 = 2;
    let mut encoded = vec![number << 3 | LENGTH_DELIMITED];

    // Encode the length as a varint.
    let mut length = bytes.len();
    while length >= 0x80 {
        encoded.push(u8::try_from(length & 0x7f).expect("seven bits") | 0x80);
        length >>= 7;
    }
    encoded.push(u8::try_from(length).expect("seven bits"));

    encoded.extend(bytes);
    encoded
}

/// A descriptor set with one file, which declares the message `a.M` and ends with `more_fields`.
fn descriptor_set(more_fields: &[u8]) -> Vec<u8> {
    let name = field(1, b"a.proto");
    let package = field(2, b"a");
    let message = field(4, &field(1, b"M"));

    let file = [&name, &package, &message, more_fields].concat();
    field(1, &file)
}
