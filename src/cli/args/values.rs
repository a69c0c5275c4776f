//! The values that options take, and how they are parsed.

use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use strum::EnumMessage;

use crate::model::{Choice, Rule, UnknownName};
use crate::settings::NonBlank;

pub(super) fn parse_reason(text: &str) -> Result<NonBlank, String> {
    NonBlank::try_from(text.to_owned()).map_err(String::from)
}

/// Parses the name of a choice. Shell completions offer the names with their documentation.
pub(super) fn one_of<T: Choice + EnumMessage + Send + Sync>() -> impl TypedValueParser<Value = T> {
    let values = T::listed().map(|value| {
        let help = value
            .get_documentation()
            .map(|text| text.trim().trim_end_matches('.'));
        PossibleValue::new(value.to_string()).help(help)
    });
    PossibleValuesParser::new(values).try_map(|name| T::named(&name))
}

/// The formats of `inspect`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
pub enum InspectFormat {
    Text,
    Json,
}

impl Choice for InspectFormat {}

/// What `--deny` turns into errors.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Denial {
    Warnings,
    /// The breaks that the branch itself accepts.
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

/// A report that `--report` asks for, in a format of `check` or of `audit`.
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
            _ => Err("write FORMAT=FILE, for example json=protoward.json".to_owned()),
        }
    }
}
