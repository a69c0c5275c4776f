//! Caches git commands so that each runs only once across all schemas and threads.
//!
//! Entries are never invalidated, so a repeated command does not see later changes to the repository.
//! Output is decoded as UTF-8, and invalid bytes become U+FFFD.

use std::ffi::OsString;
use std::io::{self, Read};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;

use foldhash::HashMap;

use crate::model::{ErrorKind, InputError, Origin, Result};

/// The output limit in bytes. A few repeatedly nested trees can expand to billions of files.
pub(super) const MAX_OUTPUT: u64 = 256 << 20;

/// A command's exit status and output.
#[derive(Debug)]
pub struct Reply {
    pub status: ExitStatus,
    pub stdout: Arc<str>,
    pub stderr: String,
}

/// The cached result of a command. Empty while the command is running.
type Slot = Arc<OnceLock<Result<Arc<Reply>>>>;

/// A command's arguments, followed by its working directory. Its environment is not part of the key.
type CommandKey = Vec<OsString>;

/// A cache of running and finished commands.
#[derive(Debug, Default)]
pub struct CommandCache(Mutex<HashMap<CommandKey, Slot>>);

impl CommandCache {
    /// Runs a command, or waits for the result if another thread has already started it.
    pub fn run(&self, command: Command) -> Result<Arc<Reply>> {
        self.slot(&command).get_or_init(|| run(command)).clone()
    }

    /// Starts a command in the background to prefetch its output.
    pub fn start(&self, command: Command) {
        let slot = self.slot(&command);
        if slot.get().is_none() {
            // If the thread cannot be created, the command runs on demand instead.
            let _ = thread::Builder::new().spawn(move || _ = slot.get_or_init(|| run(command)));
        }
    }

    fn slot(&self, command: &Command) -> Slot {
        let mut key: CommandKey = command.get_args().map(OsString::from).collect();
        key.extend(command.get_current_dir().map(OsString::from));

        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(slots.entry(key).or_default())
    }
}

/// Waits for running commands and cancels pending ones so that none outlives the check.
impl Drop for CommandCache {
    fn drop(&mut self) {
        let slots = self.0.get_mut().unwrap_or_else(PoisonError::into_inner);
        for slot in slots.values() {
            slot.get_or_init(|| Err(error(ErrorKind::Git, "no longer needed")));
        }
    }
}

fn error(kind: ErrorKind, message: impl Into<String>) -> InputError {
    InputError::new(kind, &Origin::Path(".".to_owned()), message)
}

fn run(mut command: Command) -> Result<Arc<Reply>> {
    let output = capture(&mut command).map_err(|why| match why.kind() {
        io::ErrorKind::NotFound => error(ErrorKind::NoRepository, "git is not installed"),
        _ => error(ErrorKind::Git, format!("cannot run `git`: {why}")),
    })?;
    if output.stdout.len() as u64 == MAX_OUTPUT {
        let message = format!("git printed more than {} MiB", MAX_OUTPUT >> 20);
        return Err(error(ErrorKind::TooLarge, message));
    }

    Ok(Arc::new(Reply {
        status: output.status,
        stdout: String::from_utf8_lossy(&output.stdout).into(),
        stderr: String::from_utf8_lossy(&output.stderr).into(),
    }))
}

/// Starts a process whose standard output is a pipe.
///
/// A lock ensures that only one process starts at a time. macOS cannot create a pipe and mark it
/// close-on-exec in one step, so the long-running `git cat-file` could inherit the pipe of another
/// command. The reader of that pipe would then wait forever. See
/// <https://github.com/rust-lang/rust/issues/95584>.
pub(super) fn spawn(command: &mut Command) -> io::Result<Child> {
    static SPAWNING: Mutex<()> = Mutex::new(());
    let _guard = SPAWNING.lock().unwrap_or_else(PoisonError::into_inner);
    command.stdout(Stdio::piped()).spawn()
}

/// Like [`Command::output`], but stops at [`MAX_OUTPUT`]. Closing the pipe terminates the command.
fn capture(command: &mut Command) -> io::Result<Output> {
    command.stdin(Stdio::null()).stderr(Stdio::piped());
    let mut child = spawn(command)?;

    // Drain stderr concurrently so that git can't block on a full pipe.
    let stderr_pipe = child.stderr.take();
    let stderr_reader = thread::Builder::new()
        .stack_size(128 << 10)
        .spawn(|| read_pipe(stderr_pipe));
    let stdout = read_pipe(child.stdout.take());

    // Reap the child even if reading failed.
    let status = child.wait()?;
    let stderr = stderr_reader?.join().map_err(|_| io::ErrorKind::Other)?;
    Ok(Output {
        status,
        stdout: stdout?,
        stderr: stderr?,
    })
}

fn read_pipe(pipe: Option<impl Read>) -> io::Result<Vec<u8>> {
    let pipe = pipe.ok_or(io::ErrorKind::BrokenPipe)?;
    let mut bytes = Vec::new();
    pipe.take(MAX_OUTPUT).read_to_end(&mut bytes)?;
    Ok(bytes)
}
