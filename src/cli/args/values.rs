//! Option value types and their parsers.

use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use strum::EnumMessage;

use crate::model::{Choice, Rule, UnknownName};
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
    let values = T::listed().map(|value| {
        let help = value
            .get_documentation()
            .map(|text| text.trim().trim_end_matches('.'));
        PossibleValue::new(value.to_string())
            .aliases(value.alias())
            .help(help)
    });
    PossibleValuesParser::new(values).try_map(|name| T::named(&name))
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
    pub(super) fn parse(name: &str) -> Result<Self, UnknownName> {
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
