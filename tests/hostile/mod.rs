//! Hostile inputs: each has a correct result or one clear error, in a short time and with limited memory.

mod git;
mod many;
mod nesting;
mod sizes;
mod filesystem;

use std::fs;
use std::io::Read;
use std::process::Stdio;
use std::time::{Duration, Instant};

use crate::support::scratch::{Output, Scratch};

/// The longest time for one run, even on a busy machine.
const TIME_LIMIT: Duration = Duration::from_secs(60);

/// A small source.
const SMALL: &str = "syntax = \"proto3\";\npackage a;\nmessage M { int32 a = 1; }\n";

impl Scratch {
    fn bytes(&self, file: &str, bytes: impl AsRef<[u8]>) -> &Self {
        let path = self.path.join(file);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
        fs::write(path, bytes).expect("a file");
        self
    }

    /// Runs the program, which must exit normally and print UTF-8.
    #[track_caller]
    fn run_safely(&self, args: &[&str]) -> Output {
        let mut command = self.command(env!("CARGO_BIN_EXE_protoward"), ".");
        let mut child = command
            .args(args)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("it runs");
        let (mut out, mut err) = (
            child.stdout.take().expect("a pipe"),
            child.stderr.take().expect("a pipe"),
        );
        let read = |pipe: &mut dyn Read| {
            let mut bytes = Vec::new();
            pipe.read_to_end(&mut bytes).expect("its output");
            String::from_utf8(bytes).expect("text")
        };
        let start = Instant::now();
        let text = std::thread::scope(|scope| {
            let errors = scope.spawn(|| read(&mut err));
            let text = read(&mut out);
            text + &errors.join().expect("its output")
        });
        let exit = child.wait().expect("it ends").code();
        assert!(
            start.elapsed() < TIME_LIMIT,
            "{args:?} took {:?}",
            start.elapsed()
        );
        assert!(
            exit.is_some_and(|exit| exit < 4),
            "{args:?}: {exit:?} {text}"
        );
        assert!(!text.contains("panicked"), "{text}");
        Output { exit, text }
    }

    /// Inspects a schema.
    #[track_caller]
    fn inspect(&self, arg: &str) -> Output {
        self.run_safely(&["inspect", arg])
    }
}

impl Output {
    /// Checks that there is a short error.
    #[track_caller]
    fn refuses(&self, part: &str) -> &Self {
        assert!(
            self.text.len() < 20_000,
            "{} bytes: {}…",
            self.text.len(),
            &self.text[..500]
        );
        self.exits_with(2, &["error: ", part])
    }
}

/// An encoded field: its tag, the length, and the bytes.
fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
    let mut out = vec![number << 3 | 2];
    let mut length = bytes.len();
    while length >= 128 {
        out.push(u8::try_from(length % 128).expect("seven bits") | 128);
        length /= 128;
    }
    out.push(u8::try_from(length).expect("seven bits"));
    out.extend(bytes);
    out
}

/// A descriptor set with one file, which has message `M` and more bytes.
fn set(more: &[u8]) -> Vec<u8> {
    let head = [
        field(1, b"a.proto"),
        field(2, b"a"),
        field(4, &field(1, b"M")),
    ]
    .concat();
    field(1, &[&head, more].concat())
}
