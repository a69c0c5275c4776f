//! Suggests a corrected command line for commands and options that users know from other tools.
//!
//! Typos are left to clap.

use std::env;
use std::error::Error;
use std::ffi::OsString;
use std::path::Path;

use clap::error::{ContextKind, ErrorKind};
use clap::{Parser, Subcommand};
use itertools::Itertools;

use self::Equivalent::{Advice, Arguments};
use super::args::{Cli, Command};
use crate::model::Rule;
use crate::output;
use crate::vfs::shell_quote;

/// What takes the place of a foreign option.
enum Equivalent {
    /// These arguments, in which `{}` stands for the option's value.
    Arguments(&'static [&'static str]),
    /// Advice, because no option does the same.
    Advice(&'static str),
}

const EQUIVALENTS: &[(&[&str], Equivalent)] = &[
    (
        &["--base", "--baseline", "--from", "--since"],
        Arguments(&["--against", "{}"]),
    ),
    (&["--subject"], Arguments(&["--against", "confluent:{}"])),
    (&["--topic"], Arguments(&["--against", "pulsar:{}"])),
    (
        &["--schema-registry-url", "--url"],
        Arguments(&["--registry", "{}"]),
    ),
    (&["--path", "--schema"], Arguments(&["{}"])),
    (&["--exclude-path"], Arguments(&["--exclude", "./{}"])),
    (&["--message"], Arguments(&["--root", "{}"])),
    (&["--compatibility"], Arguments(&["--strategy", "{}"])),
    (&["--error-format"], Arguments(&["--format", "{}"])),
    (&["--json"], Arguments(&["--format", "json"])),
    (&["--markdown"], Arguments(&["--format", "markdown"])),
    (&["--cached"], Arguments(&["--staged"])),
    (&["--strict"], Arguments(&["--deny", "warnings"])),
    (
        &["--ignore", "--except"],
        Advice(
            "to ignore a rule, set `RULE = \"off\"` under `[rules]` in protoward.toml\nhelp: to ignore files, pass `--exclude PATTERN`",
        ),
    ),
];

/// The formats that have another name in buf.
const FORMATS: [(&str, &str); 3] = [
    ("github-actions", "github"),
    ("gitlab-code-quality", "gitlab"),
    ("msvs", "short"),
];

fn equivalent(option: &str) -> Option<&'static Equivalent> {
    let (_, equivalent) = EQUIVALENTS
        .iter()
        .find(|(names, _)| names.contains(&option))?;
    Some(equivalent)
}

/// Returns a message with the corrected command line, or `None` if there is no good guess.
pub fn for_error(error: &clap::Error) -> Option<String> {
    let (noun, context) = match error.kind() {
        ErrorKind::InvalidSubcommand => ("command", ContextKind::InvalidSubcommand),
        ErrorKind::UnknownArgument => ("option", ContextKind::InvalidArg),
        _ => return None,
    };
    let name = error.get(context)?.to_string();
    let typed: Vec<_> = env::args_os()
        .skip(1)
        .map(OsString::into_string)
        .try_collect()
        .ok()?;
    let help = match equivalent(&name) {
        Some(Advice(advice)) => {
            let rule = typed
                .iter()
                .find_map(|word| Rule::named(word.rsplit('=').next()?).ok());
            advice.replace("RULE", rule.map_or("RULE", |rule| rule.id))
        }
        _ => output::escape(&correction(&typed)?).to_string(),
    };
    Some(format!(
        "error: unknown {noun} `{}`\nhelp: {help}\n",
        output::escape(&name)
    ))
}

/// Returns help with the command line that the user probably meant.
fn correction(typed: &[String]) -> Option<String> {
    let words = correct_options(typed);
    let words = words.iter().map(String::as_str).collect_vec();
    let (command, arguments) = correct_command(&words)?;
    let corrected = [&["protoward", command], arguments].concat();
    match Cli::try_parse_from(&corrected) {
        Err(error) if error.kind() == ErrorKind::ValueValidation => {
            Some(format!("use `{command}`; {}", error.source()?))
        }
        Err(error) if error.use_stderr() => (words.first() != Some(&command) || words != typed)
            .then(|| format!("try `protoward {command} --help`")),
        _ => Some(format!(
            "try `{}`",
            corrected.into_iter().map(shell_quote).join(" ")
        )),
    }
}

fn correct_options(typed: &[String]) -> Vec<String> {
    let mut words = Vec::new();
    let mut baselines = Vec::new();
    let takes_operands = typed
        .first()
        .is_some_and(|command| ["audit", "diff", "inspect"].contains(&&**command));
    let mut typed = typed.iter().map(String::as_str);
    while let Some(word) = typed.next() {
        let (name, value) = word.split_once('=').unzip();
        let Some(Arguments(arguments)) = equivalent(name.unwrap_or(word)) else {
            words.push(word.to_owned());
            continue;
        };

        let takes_value = arguments.iter().any(|argument| argument.contains("{}"));
        let value = takes_value
            .then(|| value.or_else(|| typed.next()))
            .flatten()
            .unwrap_or("VALUE");
        let format = FORMATS
            .iter()
            .find(|(foreign, _)| arguments[0] == "--format" && *foreign == value);
        let filled = arguments
            .iter()
            .map(|argument| argument.replace("{}", format.map_or(value, |(_, ours)| ours)));
        // `--against` consumes all paths that follow it.
        match arguments[0] {
            "--against" if takes_operands => words.insert(1, filled.skip(1).collect()),
            "--against" => baselines.extend(filled),
            "{}" => words.insert(words.len().min(1), value.to_owned()),
            _ => words.extend(filled),
        }
    }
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
