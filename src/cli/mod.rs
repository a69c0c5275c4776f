//! The command-line interface. Only this module reads the environment, writes files and chooses the
//! exit code.
//!
//! Start with `commands`. `args` defines the options, and `run` checks or audits the selected
//! subjects. `edit` applies fixes, `files` writes files safely, `terminal` writes to the
//! standard streams, and `progress` shows that a slow run is working.

mod examples;
mod runner_commands;
mod terminal;
mod progress;
mod args;
mod suggestions;
mod files;
mod run;
pub mod edit;
mod commands;

use std::process::ExitCode;

use args::{Cli, Command};
use clap::error::ContextKind;
use clap::{ColorChoice, Parser};
use commands::{accept, audit, check, completions, diff, explain, init, inspect, man};
use runner_commands::Syntax;
use terminal::{Stream, print, print_details};

use crate::model::Verdict;
use crate::output::{self, Verbosity};

/// Runs `protoward` with the process's arguments, environment and standard streams.
pub fn main() -> ExitCode {
    let cli = match Cli::try_parse() {
        Ok(cli) => cli,
        Err(error) => return usage_error(error),
    };
    let verdict = match run_command(cli.command) {
        Ok(verdict) => verdict,
        Err(error) => {
            // The `:#` format includes the error's chain of causes.
            let message = format!("{error:#}");
            print_details(&format!("error: {}\n", output::escape(&message)));
            Verdict::Invalid
        }
    };
    ExitCode::from(verdict.exit_code())
}

/// Prints the help, a corrected command line or clap's error.
fn usage_error(mut error: clap::Error) -> ExitCode {
    if !error.use_stderr() {
        error.exit()
    }

    // clap would advise passing an unknown option as a file name, after `--`.
    error.remove(ContextKind::Suggested);

    // The error quotes arguments, which can be file names from the checkout.
    let style = Stream::Stderr.style(ColorChoice::Auto, Verbosity::Normal);
    let message = match suggestions::for_error(&error) {
        Some(message) => message,
        None if style.color => error.render().ansi().to_string(),
        None => error.render().to_string(),
    };
    print_details(&message);
    ExitCode::from(Verdict::Invalid.exit_code())
}

fn run_command(mut command: Command) -> anyhow::Result<Verdict> {
    run::resolve_revisions(&mut command)?;
    match command {
        Command::Check(args) => check::run(args),
        Command::Accept(args) => accept::run(args),
        Command::Diff(args) => diff::run(&args),
        Command::Audit(args) => audit::run(&args),
        Command::Inspect(args) => inspect::run(&args),
        Command::Init {
            print: only_prints,
            standalone,
        } => {
            let form = if standalone {
                init::Form::Standalone
            } else {
                init::Form::Extending
            };
            if !only_prints {
                return succeed_with(&init::run(form)?);
            }
            print(&init::preview(form)?, Syntax::Toml)?;
            Ok(Verdict::Compatible)
        }
        Command::Explain { rule, color } => {
            let style = Stream::Stdout.style(color, Verbosity::Normal);
            succeed_with(&explain::run(&rule.join(" "), style)?)
        }
        Command::Man { page } => succeed_with(&man::page(page.as_deref())?),
        Command::Completions { shell } => succeed_with(&completions::script(shell)?),
    }
}

/// Prints the output of an informational command, which always exits with 0.
fn succeed_with(text: &str) -> anyhow::Result<Verdict> {
    print(text, Syntax::Text)?;
    Ok(Verdict::Compatible)
}
