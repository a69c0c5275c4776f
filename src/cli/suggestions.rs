//! Suggests a corrected command line for commands and options that users know from other tools.
//!
//! Typos are left to clap.

use std::env;
use std::path::Path;

use clap::error::{ContextKind, ErrorKind};
use clap::{Parser, Subcommand};

use super::args::{Cli, Command};
use crate::output;

/// Returns a message with the corrected command line, or `None` if there is no good guess.
pub fn for_error(error: &clap::Error) -> Option<String> {
    let (noun, context) = match error.kind() {
        ErrorKind::InvalidSubcommand => ("command", ContextKind::InvalidSubcommand),
        ErrorKind::UnknownArgument => ("option", ContextKind::InvalidArg),
        _ => return None,
    };
    let name = error.get(context)?.to_string();
    let command = corrected_command_line()?;
    Some(format!(
        "error: unknown {noun} `{}`\nhelp: try `{}`\n",
        output::escape(&name),
        output::escape(&command)
    ))
}

/// Returns the command line that the user probably meant, quoted for a shell.
fn corrected_command_line() -> Option<String> {
    let mut typed = Vec::new();
    for argument in env::args_os().skip(1) {
        typed.push(argument.into_string().ok()?);
    }

    let words = correct_options(&typed);
    let (command, arguments) = correct_command(&words)?;
    let corrected = [&["protoward", command], arguments].concat();
    match Cli::try_parse_from(&corrected) {
        Err(error) if error.kind() == ErrorKind::UnknownArgument => {
            let is_other_command = words.first() != Some(&command);
            is_other_command.then(|| format!("protoward {command} --help"))
        }
        _ => shlex::try_join(corrected).ok(),
    }
}

fn correct_options(typed: &[String]) -> Vec<&str> {
    let mut words = Vec::new();
    let mut baselines = Vec::new();
    let mut typed = typed.iter().map(String::as_str);
    while let Some(word) = typed.next() {
        let (name, value) = word.split_once('=').unzip();
        match name.unwrap_or(word) {
            "--base" | "--baseline" | "--from" | "--since" => {
                baselines.push("--against");
                baselines.extend(value.or_else(|| typed.next()));
            }
            "--json" => words.extend(["--format", "json"]),
            "--markdown" => words.extend(["--format", "markdown"]),
            "--cached" => words.push("--staged"),
            "--strict" => words.extend(["--deny", "warnings"]),
            _ => words.push(word),
        }
    }

    // `--against` goes last, because it consumes all paths that follow it.
    words.extend(baselines);
    words
}

/// Returns the intended command and its arguments.
fn correct_command<'a>(words: &'a [&'a str]) -> Option<(&'a str, &'a [&'a str])> {
    let (&first, rest) = words.split_first()?;
    let has_baseline = words.iter().any(|word| word.starts_with("--against"));
    let operands = words
        .iter()
        .take_while(|word| !word.starts_with('-'))
        .count();

    match first {
        _ if Command::has_subcommand(first) => Some((first, rest)),
        "breaking" | "lint" | "validate" | "verify" => Some(("check", rest)),
        "compare" if has_baseline => Some(("check", rest)),
        "compare" | "changelog" | "changes" => Some(("diff", rest)),
        "history" | "log" => Some(("audit", rest)),
        "hook" | "install-hook" | "pre-commit" => Some(("check", &["--staged"])),
        "rules" => Some(("explain", rest)),
        _ if is_path(first) && operands == 2 && !has_baseline => Some(("diff", words)),
        _ if is_path(first) || first.starts_with("--against") => Some(("check", words)),
        _ => None,
    }
}

fn is_path(word: &str) -> bool {
    !word.starts_with('-') && (word.contains(['.', '/']) || Path::new(word).exists())
}
