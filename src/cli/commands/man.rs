//! `protoward man`: generates man pages from the help text.

use anyhow::bail;
use clap::{Command, CommandFactory};
use clap_mangen::Man;
use clap_mangen::roff::{Roff, roman};

use crate::cli::args::Cli;
use crate::cli::examples::{self, Epilogue};
use crate::wording;

/// Renders a command's man page as roff, or the main page if `name` is `None`.
pub fn page(name: Option<&str>) -> anyhow::Result<String> {
    let command = find_command(name)?;
    let is_main_page = command.has_subcommands();
    let epilogue = examples::epilogue(command.get_name());

    // Include the options that `-h` hides.
    let command = command.mut_args(|argument| argument.hide_short_help(false));
    let man = Man::new(command).source(format!("protoward {}", env!("CARGO_PKG_VERSION")));

    let mut page = Vec::new();
    man.render_title(&mut page)?;
    man.render_name_section(&mut page)?;
    man.render_synopsis_section(&mut page)?;
    man.render_description_section(&mut page)?;
    man.render_options_section(&mut page)?;
    if let Some(epilogue) = epilogue {
        epilogue_sections(&epilogue).to_writer(&mut page)?;
    }
    if is_main_page {
        man.render_subcommands_section(&mut page)?;
    } else {
        see_also_section().to_writer(&mut page)?;
    }

    // Each rendered section starts with the same roff preamble, which the page only needs once.
    let preamble = Roff::default().render();
    let sections = String::from_utf8(page)?.replace(&preamble, "");
    Ok(preamble + &sections)
}

/// Looks up a subcommand. Returns the top-level command if `name` is `None`.
fn find_command(name: Option<&str>) -> anyhow::Result<Command> {
    let mut program = Cli::command();
    program.build();

    let name = match name {
        None | Some("protoward") => return Ok(program),
        Some(name) => name,
    };
    if let Some(command) = program.find_subcommand(name) {
        return Ok(command.clone());
    }

    let name = wording::cut(name);
    let known = wording::list(program.get_subcommands().map(Command::get_name));
    bail!("unknown command `{name}`; the commands are {known}")
}

fn epilogue_sections(epilogue: &Epilogue) -> Roff {
    let mut roff = Roff::default();

    // Between `nf` and `fi`, lines are neither joined nor wrapped.
    roff.control("SH", ["EXAMPLES"]);
    roff.control("nf", []);
    for line in epilogue.examples.lines() {
        roff.text([roman(line)]);
    }
    roff.control("fi", []);

    roff.control("SH", ["EXIT STATUS"]);
    roff.text([roman(epilogue.exit_codes)]);
    roff
}

fn see_also_section() -> Roff {
    let mut roff = Roff::default();
    roff.control("SH", ["SEE ALSO"]);
    roff.text([roman("protoward(1)")]);
    roff
}
