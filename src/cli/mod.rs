//! The command line. Only this module reads the environment, writes files and chooses the exit code.

mod examples;
mod terminal;
mod explain;
mod args;
mod files;
mod run;
pub mod edit;
mod check;
mod accept;
mod inspect;
mod init;
mod man;

use std::process::ExitCode;

use args::{Cli, Command};
use clap::{CommandFactory, Parser};
use terminal::{Stream, print};

use crate::model::Verdict;
use crate::output::{self, Verbosity};

/// Runs the `protoward` command with the arguments, the environment and the streams of the process.
pub fn main() -> ExitCode {
    let verdict = run(Cli::parse().command).unwrap_or_else(|error| {
        terminal::print_details(&format!(
            "error: {}\n",
            output::escape(&format!("{error:#}"))
        ));
        Verdict::Invalid
    });
    ExitCode::from(verdict.exit_code())
}

fn run(command: Command) -> anyhow::Result<Verdict> {
    let text = match command {
        Command::Check(args) => return check::check(&args),
        Command::Accept(args) => return accept::run(args),
        Command::Audit(args) => return check::audit(&args),
        Command::Inspect(args) => return inspect::run(&args),
        Command::Init { print } => init::run(print)?,
        Command::Explain { rule, color } => {
            explain::run(rule, Stream::Stdout.style(color, Verbosity::Normal))
        }
        Command::Man { page } => man::page(page.as_deref())?,
        Command::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Cli::command(), "protoward", &mut script);
            String::from_utf8(script)?
        }
    };
    print(&text)?;
    Ok(Verdict::Compatible)
}
