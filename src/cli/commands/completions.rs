//! `protoward completions`: generates the completion script for a shell.

use std::fmt::Write as _;

use anyhow::ensure;
use clap::{Command, CommandFactory};
use clap_complete::Shell;

use crate::cli::args::Cli;

/// Returns clap's script for `shell`, with our corrections. No test presses Tab in PowerShell or Elvish.
pub fn script(shell: Shell) -> anyhow::Result<String> {
    let mut program = Cli::command();
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program, "protoward", &mut script);

    let script = String::from_utf8(script)?;
    match shell {
        Shell::Fish => Ok(script + &positional_values_for_fish(&program)),
        // With two colons, zsh takes every word after the first path for another path, even `--aga`.
        Shell::Zsh => correct(&script, "\n'*::", "\n'*:"),
        // These two take every word before the first option for a nested subcommand, as in `check;order.proto`,
        // but only the first word selects ours. In PowerShell, the failed lookup is what completes file names, so
        // it stays unless an option is being typed.
        Shell::PowerShell => correct(
            &script,
            "$element.Value -eq $wordToComplete)",
            "$element.Value -eq $wordToComplete -or ($i -gt 1 -and $wordToComplete -like '-*'))",
        ),
        Shell::Elvish => correct(
            &script,
            "$command';'$word\n",
            "$command';'$word\n        break\n",
        ),
        _ => Ok(script),
    }
}

/// Replaces each `generated` text in `script`. Fails if there is none, so that an upgrade of clap cannot undo a
/// correction unnoticed.
fn correct(script: &str, generated: &str, corrected: &str) -> anyhow::Result<String> {
    ensure!(
        script.contains(generated),
        "this build's version of clap generates an unexpected script: use the one in the repository's \
         `completions` directory, or install with `--locked`"
    );
    Ok(script.replace(generated, corrected))
}

/// clap's script for fish only offers the values of options.
fn positional_values_for_fish(program: &Command) -> String {
    let mut lines = String::new();
    for command in program.get_subcommands() {
        let condition = format!("__fish_protoward_using_subcommand {}", command.get_name());
        for value in command
            .get_positionals()
            .flat_map(clap::Arg::get_possible_values)
        {
            let help = value
                .get_help()
                .map(ToString::to_string)
                .unwrap_or_default();
            let help = help.replace('\\', r"\\").replace('\'', r"\'");
            let name = value.get_name();
            _ = writeln!(
                lines,
                "complete -c protoward -n '{condition}' -f -a {name} -d '{help}'"
            );
        }
    }
    lines
}
