//! Option value types and their parsers.

use std::ffi::OsStr;
use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser, StringValueParser, TypedValueParser};
use clap::{Arg, Command, CommandFactory};
use itertools::{Itertools, chain};
use strum::EnumMessage;

use super::Cli;
use crate::model::{Choice, Rule, Strategy, UnknownName};
use crate::settings::NonBlank;

pub(super) fn parse_reason(text: &str) -> Result<NonBlank, String> {
    NonBlank::try_from(text.to_owned()).map_err(String::from)
}

/// Rejects buf's configuration as the value of `--config`.
pub(super) fn settings_path(path: PathBuf) -> Result<PathBuf, &'static str> {
    if path
        .extension()
        .is_some_and(|extension| extension == "yaml" || extension == "yml")
    {
        return Err(
            "settings are in TOML: run `protoward init` to translate buf.yaml, and omit `--config`",
        );
    }
    Ok(path)
}

/// Parses a `Choice` by name. Shell completions show each variant's doc comment.
pub(super) fn one_of<T: Choice + EnumMessage + Send + Sync>() -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(choices::<T>()).try_map(|name| T::named(&name))
}

fn choices<T: Choice + EnumMessage>() -> Vec<PossibleValue> {
    let describe = |value: T| {
        let help = value
            .get_documentation()
            .map(|text| text.trim().trim_end_matches('.'));
        PossibleValue::new(value.to_string())
            .aliases(value.alias())
            .help(help)
    };
    T::listed().map(describe).collect()
}

fn rule_names() -> impl Iterator<Item = PossibleValue> {
    Rule::all().map(|rule| PossibleValue::new(rule.id).help(rule.summary))
}

/// A parser that accepts more than the `values` that shells offer for it, such as other spellings.
#[derive(Clone)]
struct WithCompletions<P> {
    parser: P,
    values: fn() -> Vec<PossibleValue>,
}

impl<P: TypedValueParser> TypedValueParser for WithCompletions<P> {
    type Value = P::Value;

    fn parse_ref(
        &self,
        command: &Command,
        argument: Option<&Arg>,
        value: &OsStr,
    ) -> Result<P::Value, clap::Error> {
        self.parser.parse_ref(command, argument, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new((self.values)().into_iter()))
    }
}

pub(super) fn strategy() -> impl TypedValueParser<Value = Strategy> {
    WithCompletions {
        parser: Strategy::named,
        values: choices::<Strategy>,
    }
}

pub(super) fn denial() -> impl TypedValueParser<Value = Denial> {
    let values = || {
        let groups = [
            PossibleValue::new("warnings").help("all warnings"),
            PossibleValue::new("accepted").help("breaks that this branch accepts"),
        ];
        groups.into_iter().chain(rule_names()).collect()
    };
    WithCompletions {
        parser: Denial::parse,
        values,
    }
}

/// Parses a word of the argument of `explain`, which can be any text.
pub(super) fn explain_query() -> impl TypedValueParser<Value = String> {
    let values = || {
        let core = PossibleValue::new("PIP-246").help("the core rules");
        let values = chain!(rule_names(), choices::<Strategy>(), [core]);
        values
            .unique_by(|value| value.get_name().to_owned())
            .collect()
    };
    WithCompletions {
        parser: StringValueParser::new(),
        values,
    }
}

/// Parses the name of a command, which `man` looks up.
pub(super) fn command_name() -> impl TypedValueParser<Value = String> {
    let values = || {
        let program = Cli::command();
        let names = program.get_subcommands().map(Command::get_name);
        names
            .map(|name| PossibleValue::new(name.to_owned()))
            .collect()
    };
    WithCompletions {
        parser: StringValueParser::new(),
        values,
    }
}

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
pub enum InspectFormat {
    Text,
    Json,
}

impl Choice for InspectFormat {}

/// An argument of `--deny`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Denial {
    Warnings,
    /// Breaks accepted on the current branch.
    Accepted,
    Rule(&'static Rule),
}

impl Denial {
    fn parse(name: &str) -> Result<Self, UnknownName> {
        if name.eq_ignore_ascii_case("warnings") {
            return Ok(Self::Warnings);
        }
        if name.eq_ignore_ascii_case("accepted") {
            return Ok(Self::Accepted);
        }
        Rule::named(name).map(Self::Rule)
    }
}

/// An argument of `--report`. `F` is the format enum of `check` or `audit`.
#[derive(Clone, Debug)]
pub struct ReportFile<F> {
    pub format: F,
    pub path: PathBuf,
}

impl<F: Choice> ReportFile<F> {
    /// Parses `FORMAT=FILE`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        match text.split_once('=') {
            Some((format, path)) if !path.is_empty() => Ok(Self {
                format: F::named(format).map_err(|error| error.to_string())?,
                path: PathBuf::from(path),
            }),
            _ => Err("expected FORMAT=FILE, for example json=protoward.json".to_owned()),
        }
    }
}
