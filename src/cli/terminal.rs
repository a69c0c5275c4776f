//! The standard streams: what they can show, and how to write to them.

use std::env;
use std::io::{self, ErrorKind, IsTerminal, Write};

use anyhow::Context;
use clap::ColorChoice;

use crate::output::{Style, Verbosity};

/// Where a text goes.
#[derive(Clone, Copy)]
pub enum Stream {
    Stdout,
    Stderr,
    File,
}

impl Stream {
    /// Colors and wrapped lines are for terminals. `NO_COLOR` and `COLUMNS` take precedence over what they support.
    pub fn style(self, color: ColorChoice, verbosity: Verbosity) -> Style {
        let is_terminal = match self {
            Self::Stdout => io::stdout().is_terminal(),
            Self::Stderr => io::stderr().is_terminal(),
            Self::File => false,
        };
        let is_plain = env::var_os("NO_COLOR").is_some_and(|it| !it.is_empty())
            || env::var_os("TERM").is_some_and(|it| it == "dumb");
        let color = color == ColorChoice::Always
            || (color == ColorChoice::Auto && is_terminal && !is_plain);
        Style {
            color,
            verbosity,
            width: is_terminal.then(width).flatten(),
        }
    }
}

fn width() -> Option<usize> {
    let columns = env::var("COLUMNS")
        .ok()
        .and_then(|columns| columns.parse().ok())
        .filter(|columns| *columns > 0);
    columns.or_else(|| terminal_size::terminal_size().map(|(width, _)| width.0.into()))
}

/// Writes a result to standard output. A closed pipe is no error.
pub fn print(text: &str) -> anyhow::Result<()> {
    let mut stdout = io::stdout().lock();
    match stdout
        .write_all(text.as_bytes())
        .and_then(|()| stdout.flush())
    {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        result => result.context("cannot write to standard output"),
    }
}

/// Writes to standard error. If that is closed, nobody can be told.
pub fn print_details(text: &str) {
    let _ = io::stderr().write_all(text.as_bytes());
}
