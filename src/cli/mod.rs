//! The command line: parses arguments, calls the other modules, and writes their results. Only this module uses clap.

mod args;
mod audit;
mod check;
mod completions;
mod examples;
mod explain;
mod history;
mod init;
mod inspect;
mod man;
mod matrix;
mod output;

use std::ffi::OsString;
use std::io::{Read, Write};

use clap::Parser;

use crate::exit::Exit;
use crate::history::Strategy;
use crate::report::Style;
use crate::source::{Options, Stdin};
use args::{Cli, Color, Command, Inputs};

/// The standard streams.
#[expect(missing_debug_implementations, reason = "streams have no use for it")]
pub struct Streams<'a> {
    /// Read only if an input is `-`.
    pub stdin: &'a mut dyn Read,
    /// For results.
    pub stdout: &'a mut dyn Write,
    /// For errors and details.
    pub stderr: &'a mut dyn Write,
}

/// Which streams are terminals, and what the terminal supports.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Terminal {
    /// Standard output is a terminal.
    pub stdout: bool,
    /// Standard error is a terminal.
    pub stderr: bool,
    /// No colors, because of `NO_COLOR` or a terminal without them.
    pub plain: bool,
    /// The number of columns. `None` if lines can have any length.
    pub width: Option<usize>,
}

/// Runs a command line. The first argument is the name of the program.
pub fn run(args: impl IntoIterator<Item = OsString>, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let command = match Cli::try_parse_from(args) {
        Ok(Cli { command }) => command,
        Err(error) => return print_help_or_error(&error, streams, terminal),
    };
    match command {
        Command::Check(args) => check::run(&args, streams, terminal),
        Command::Audit(args) => audit::run(&args, streams, terminal),
        Command::Matrix(args) => matrix::run(&args, streams, terminal),
        Command::Inspect(args) => inspect::run(&args, streams, terminal),
        Command::Init(args) => init::run(&args, streams),
        Command::Explain(args) => explain::run(&args, streams, terminal),
        Command::Man { page } => man::run(page.as_deref(), streams),
        Command::Completions { shell } => completions::run(shell, streams),
    }
}

/// `--help` and `--version` are errors for clap, but print to standard output and succeed.
fn print_help_or_error(error: &clap::Error, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let text = error.render();
    let render = |is_terminal| {
        if Color::Auto.is_on(is_terminal, terminal) { text.ansi().to_string() } else { text.to_string() }
    };
    if error.use_stderr() {
        // If stderr is closed, nobody can see the message.
        let _ = streams.stderr.write_all(render(terminal.stderr).as_bytes());
        return Exit::Usage;
    }
    output::print(render(terminal.stdout).as_bytes(), Exit::Compatible, streams)
}

/// Reports wrong usage that clap cannot detect.
fn usage_error(message: &str, streams: &mut Streams<'_>) -> Exit {
    // If stderr is closed, nobody can see the message.
    let _ = writeln!(streams.stderr, "error: {message}\n\nFor more information, try '--help'.");
    Exit::Usage
}

fn unknown_strategy(name: &str) -> String {
    let help = match Strategy::nearest(name) {
        Some(nearest) => format!("did you mean {}?", nearest.name()),
        None if name.eq_ignore_ascii_case("none") => "Confluent's NONE is ALWAYS_COMPATIBLE here".to_owned(),
        None => format!("the strategies are {}", Strategy::ALL.map(Strategy::name).join(", ")),
    };
    format!("unknown strategy `{}`; {help}", name.escape_debug())
}

impl Inputs {
    fn options<'a>(&self, stdin: &'a mut dyn Read) -> Options<'a> {
        Options {
            proto_paths: self.proto_path.clone(),
            input_type: self.input_type,
            max_size: self.max_input_size,
            stdin: Stdin::new(stdin),
            ..Options::default()
        }
    }
}

impl Terminal {
    fn style(self, color: Color, is_terminal: bool, quiet: bool) -> Style {
        let width = if is_terminal { self.width } else { None };
        Style { color: color.is_on(is_terminal, self), quiet, width }
    }
}

impl Color {
    fn is_on(self, is_terminal: bool, terminal: Terminal) -> bool {
        match self {
            Self::Always => true,
            Self::Never => false,
            Self::Auto => is_terminal && !terminal.plain,
        }
    }
}
