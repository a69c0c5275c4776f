//! Writes results to standard output or to a file. Nothing is written before the result is complete.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use super::args::OutputArgs;
use super::{Streams, Terminal};
use crate::exit::Exit;
use crate::report::Style;
use crate::source::{Input, InputError};

impl OutputArgs {
    /// The style of the result.
    pub(super) fn style(&self, terminal: Terminal) -> Style {
        terminal.style(self.color, terminal.stdout && self.file.is_none(), self.quiet)
    }

    /// The style of errors and details.
    pub(super) fn stderr_style(&self, terminal: Terminal) -> Style {
        terminal.style(self.color, terminal.stderr, self.quiet)
    }

    /// Writes errors and details to standard error, and then the result.
    pub(super) fn write(&self, details: &[u8], result: &[u8], exit: Exit, streams: &mut Streams<'_>) -> Exit {
        // If stderr is closed, nobody can see the message.
        let _ = streams.stderr.write_all(details);
        match &self.file {
            Some(path) => save(result, path, exit, streams),
            None => print(result, exit, streams),
        }
    }

    /// Returns an error if `--output` names one of the files that were read.
    pub(super) fn refuse_overwrite(&self, files: &[String]) -> Result<(), String> {
        refuse_overwrite(self.file.iter().map(|path| ("--output", path)), files)
    }
}

/// The files of an input, including imports, as messages show them.
pub(super) fn files_of(input: &Result<Input, InputError>) -> Vec<String> {
    let shown: Vec<&str> = match input {
        Ok(input) => input.paths().into_iter().chain([&*input.label]).collect(),
        Err(error) => {
            let errors = std::iter::once(error).chain(&error.more);
            errors.flat_map(|it| it.location.iter().map(|at| &*at.file).chain([&*it.input])).collect()
        }
    };
    shown.into_iter().map(str::to_owned).collect()
}

/// Returns an error if an output, given with its option, is one of the files that were read.
pub(super) fn refuse_overwrite<'a>(
    outputs: impl Iterator<Item = (&'static str, &'a PathBuf)>,
    files: &[String],
) -> Result<(), String> {
    for (option, path) in outputs {
        // Most outputs do not exist yet.
        let Ok(path) = path.canonicalize() else { continue };
        let is_same = |file: &&String| Path::new(file).canonicalize().is_ok_and(|it| it == path);
        if let Some(file) = files.iter().find(is_same) {
            return Err(format!("{option} would overwrite the input `{file}`"));
        }
    }
    Ok(())
}

/// Writes a result to standard output. A closed pipe does not change the exit code.
pub(super) fn print(result: &[u8], exit: Exit, streams: &mut Streams<'_>) -> Exit {
    match streams.stdout.write_all(result).and_then(|()| streams.stdout.flush()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => fail("standard output", &error, streams),
        _ => exit,
    }
}

/// Writes a result to a file, and creates its directory if necessary.
pub(super) fn save(result: &[u8], path: &Path, exit: Exit, streams: &mut Streams<'_>) -> Exit {
    // Through a new directory, `..` could lead to an input without being noticed.
    let is_plain =
        |directory: &&Path| !directory.iter().skip_while(|part| *part == "..").any(|part| part == "..");
    match path
        .parent()
        .filter(is_plain)
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(path, result))
    {
        Err(error) => fail(&path.display().to_string(), &error, streams),
        Ok(()) => exit,
    }
}

/// Writes a new file, and fails if it exists.
pub(super) fn create(text: &[u8], path: &Path) -> io::Result<()> {
    fs::File::create_new(path)?.write_all(text)
}

fn fail(place: &str, error: &io::Error, streams: &mut Streams<'_>) -> Exit {
    // If stderr is closed, nobody can see the message.
    let _ = writeln!(streams.stderr, "error: cannot write to {place}: {error}");
    Exit::Usage
}
