//! The one `git cat-file` process that serves all objects of a repository.
//!
//! A check can need tens of thousands of trees. Git finds one in about ten microseconds, which is less than it takes to
//! wake the other process for a question and its answer. So objects are requested in batches.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Arc;

use super::processes::spawn;

/// The usual size of a pipe, so that one system call can empty it.
const BUFFER_BYTES: usize = 64 << 10;

#[derive(Clone, Copy, Debug)]
enum Protocol {
    /// Git 2.36 and later can answer a batch with a few large writes.
    Commands,
    /// Earlier versions write three times for each object.
    Ids,
}

impl Protocol {
    /// The number of objects per request.
    fn batch_size(self) -> usize {
        match self {
            Self::Commands => 1_000,
            // Git answers while we still write, and both could wait for a full pipe. The smallest has 4 KiB.
            Self::Ids => 50,
        }
    }
}

#[derive(Debug)]
pub(super) struct ObjectReader {
    child: Child,
    output: BufReader<ChildStdout>,
    protocol: Protocol,
    /// The objects that were requested, but not read yet.
    unread: VecDeque<Arc<str>>,
}

impl ObjectReader {
    /// Starts the process. `git` builds a command from its arguments.
    pub(super) fn start(git: impl Fn(&[&str]) -> Command) -> io::Result<Self> {
        let command = git(&["cat-file", "--batch-command", "--buffer"]);
        let mut reader = Self::spawn(command, Protocol::Commands)?;
        // An earlier git exits instead of answering. Asking for the version would cost every git another process.
        if reader.send("info HEAD\nflush\n").is_ok() && reader.output.skip_until(b'\n')? > 0 {
            return Ok(reader);
        }
        Self::spawn(git(&["cat-file", "--batch"]), Protocol::Ids)
    }

    fn spawn(mut command: Command, protocol: Protocol) -> io::Result<Self> {
        let mut child = spawn(command.stdin(Stdio::piped()).stderr(Stdio::null()))?;
        let stdout = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
        Ok(Self {
            child,
            output: BufReader::with_capacity(BUFFER_BYTES, stdout),
            protocol,
            unread: VecDeque::new(),
        })
    }

    /// Reads the first of `ids`, which must not be empty. The others are those that the caller will read next. Returns
    /// `None` if the object exceeds `max_bytes`.
    pub(super) fn read_first(
        &mut self,
        ids: &[Arc<str>],
        max_bytes: u64,
    ) -> io::Result<Option<Vec<u8>>> {
        if self.unread.front() != ids.first() {
            self.skip_unread()?;
            self.request(&ids[..ids.len().min(self.protocol.batch_size())])?;
        }
        self.read_answer(max_bytes)
    }

    /// Skips the rest of a batch whose caller has stopped early.
    fn skip_unread(&mut self) -> io::Result<()> {
        while !self.unread.is_empty() {
            match self.read_answer(0) {
                Err(why) if why.kind() != io::ErrorKind::NotFound => return Err(why),
                _ => {}
            }
        }
        Ok(())
    }

    fn request(&mut self, ids: &[Arc<str>]) -> io::Result<()> {
        let (command, end) = match self.protocol {
            Protocol::Commands => ("contents ", "flush\n"),
            Protocol::Ids => ("", ""),
        };
        let lines = ids.iter().flat_map(|id| [command, id, "\n"]);
        self.unread.extend(ids.iter().cloned());
        self.send(&lines.chain([end]).collect::<String>())
    }

    fn send(&mut self, text: &str) -> io::Result<()> {
        let stdin = self.child.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?;
        stdin.write_all(text.as_bytes())
    }

    fn read_answer(&mut self, max_bytes: u64) -> io::Result<Option<Vec<u8>>> {
        self.unread.pop_front();

        // Git prints a header, the contents and a trailing newline.
        let size = self.read_size_from_header()?;
        if size > max_bytes {
            // Discard the contents to stay in sync for the next answer.
            let mut content_and_newline = (&mut self.output).take(size.saturating_add(1));
            io::copy(&mut content_and_newline, &mut io::sink())?;
            return Ok(None);
        }

        let mut content = vec![0; usize::try_from(size).map_err(io::Error::other)?];
        self.output.read_exact(&mut content)?;
        self.output.read_exact(&mut [0])?;
        Ok(Some(content))
    }

    /// Reads an object header and returns the object's size in bytes.
    fn read_size_from_header(&mut self) -> io::Result<u64> {
        // `8ab686e… blob 1234`, or `8ab686e… missing`
        let mut header = String::new();
        self.output.read_line(&mut header)?;

        if header.ends_with(" missing\n") {
            return Err(io::Error::new(
                io::ErrorKind::NotFound,
                "it is missing or corrupt",
            ));
        }
        let size = header.split_ascii_whitespace().nth(2);
        size.and_then(|size| size.parse().ok())
            .ok_or_else(|| io::Error::other("it is missing or corrupt, or git exited"))
    }
}

impl Drop for ObjectReader {
    fn drop(&mut self) {
        // Git exits at the end of its input, once it is rid of its answers.
        self.child.stdin = None;
        let _ = io::copy(&mut self.output, &mut io::sink());
        let _ = self.child.wait();
    }
}
