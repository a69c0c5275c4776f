//! `protoward completions`: generates the completion script for a shell.

use std::fmt::Write as _;

use clap::{Command, CommandFactory};
use clap_complete::Shell;

use crate::cli::args::Cli;

pub fn script(shell: Shell) -> anyhow::Result<String> {
    let mut program = Cli::command();
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program, "protoward", &mut script);

    let mut script = String::from_utf8(script)?;
    if shell == Shell::Fish {
        script += &positional_values_for_fish(&program);
    }
    Ok(script)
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
