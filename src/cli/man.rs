//! `protoward man`: prints the man page of a command, which is generated from its help.

use anyhow::Context;
use clap::{Command, CommandFactory};
use clap_mangen::Man;
use clap_mangen::roff::{Roff, roman};

use super::args::Cli;
use super::examples;
use crate::wording;

/// The page of a command, or the main page.
pub fn page(name: Option<&str>) -> anyhow::Result<String> {
    let mut cli = Cli::command();
    cli.build();
    let known = wording::list(cli.get_subcommands().map(Command::get_name));
    let unknown = |name| {
        format!(
            "unknown command `{}`; the commands are {known}",
            wording::cut(name)
        )
    };
    let command = match name {
        None | Some("protoward") => cli.clone(),
        Some(name) => cli
            .find_subcommand(name)
            .with_context(|| unknown(name))?
            .clone(),
    };
    let (is_main, examples) = (command.has_subcommands(), examples::of(command.get_name()));
    let source = format!("protoward {}", env!("CARGO_PKG_VERSION"));
    // The page also has the options that the short help leaves out.
    let man = Man::new(command.mut_args(|arg| arg.hide_short_help(false))).source(source);
    let (mut page, mut rest) = (Vec::new(), Roff::default());
    man.render_title(&mut page)?;
    man.render_name_section(&mut page)?;
    man.render_synopsis_section(&mut page)?;
    man.render_description_section(&mut page)?;
    man.render_options_section(&mut page)?;
    if let Some((examples, exit_codes)) = examples {
        rest.control("SH", ["EXAMPLES"]).control("nf", []);
        examples
            .lines()
            .for_each(|line| _ = rest.text([roman(line)]));
        rest.control("fi", [])
            .control("SH", ["EXIT STATUS"])
            .text([roman(exit_codes)]);
    }
    if is_main {
        man.render_subcommands_section(&mut page)?;
    } else {
        rest.control("SH", ["SEE ALSO"])
            .text([roman("protoward(1)")]);
    }
    // Each section starts with the same preamble, which is only needed once.
    let preamble = Roff::default().render();
    Ok(format!(
        "{preamble}{}",
        (String::from_utf8(page)? + &rest.render()).replace(&preamble, "")
    ))
}
