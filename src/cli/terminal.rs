//! Terminal detection and output to the standard streams.

use std::env;
use std::io::{self, ErrorKind, IsTerminal, Write};

use anyhow::Context;
use clap::ColorChoice;

use super::runner_commands::{Syntax, neutralize};
use crate::output::{Style, Verbosity, escape};

/// An output destination.
#[derive(Clone, Copy)]
pub enum Stream {
    Stdout,
    Stderr,
    File,
}

impl Stream {
    /// Returns the style for this stream. Only terminals get line wrapping and, by default, colors.
    pub fn style(self, choice: ColorChoice, verbosity: Verbosity) -> Style {
        let is_terminal = self.is_terminal();
        let shows_colors = is_terminal && enable_escape_codes();
        let color = match choice {
            ColorChoice::Always => true,
            ColorChoice::Never => false,
            ColorChoice::Auto => shows_colors && !environment_disables_colors(),
        };
        let width = if is_terminal { terminal_width() } else { None };

        Style {
            color,
            verbosity,
            width,
        }
    }

    pub fn is_terminal(self) -> bool {
        match self {
            Self::Stdout => io::stdout().is_terminal(),
            Self::Stderr => io::stderr().is_terminal(),
            Self::File => false,
        }
    }
}

/// Turns on escape codes in the classic Windows console, which otherwise prints them as text. Returns
/// whether they work. Git Bash is not such a console, but understands them, and sets `TERM`.
fn enable_escape_codes() -> bool {
    anstyle_query::windows::enable_ansi_colors().unwrap_or(true)
        || anstyle_query::term_supports_ansi_color()
}

fn environment_disables_colors() -> bool {
    let has_no_color = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    let is_dumb_terminal = env::var_os("TERM").is_some_and(|name| name == "dumb");
    has_no_color || is_dumb_terminal
}

/// Returns the width in columns. `COLUMNS` overrides the detected size.
fn terminal_width() -> Option<usize> {
    if let Ok(columns) = env::var("COLUMNS")
        && let Ok(columns) = columns.parse()
        && columns > 0
    {
        return Some(columns);
    }

    let (width, _height) = terminal_size::terminal_size()?;
    Some(width.0.into())
}

/// Writes to standard output, ignoring a broken pipe (as with `| head`).
pub fn print(text: &str, syntax: Syntax) -> anyhow::Result<()> {
    match write_and_flush(io::stdout().lock(), &neutralize(text, syntax)) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        result => result.context("cannot write to standard output"),
    }
}

fn write_and_flush(mut stream: impl Write, text: &str) -> io::Result<()> {
    stream.write_all(text.as_bytes())?;
    stream.flush()
}

/// Writes to standard error. Failures are ignored, since there is nowhere to report them.
pub fn print_details(text: &str) {
    let _ = io::stderr().write_all(neutralize(text, Syntax::Text).as_bytes());
}

/// Writes a note to standard error immediately, so that it appears even if a later step fails.
pub fn print_note(text: &str) {
    print_details(&format!("note: {}\n", escape(text)));
}
