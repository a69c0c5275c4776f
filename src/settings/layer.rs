//! The keys of `protoward.toml`, and the values that they take.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::ValueEnum;
use itertools::Itertools;
use serde::{Deserialize, Deserializer, de};
use toml::Spanned;

use crate::check::AcceptedBreak;
use crate::model::{Checker, Level, Levels, Operation, Profile, Rule, Strategy};
use crate::source::Source;
use crate::source::rules::settings_changed;
use crate::wording;

/// One layer of settings. What it does not set is left to the next one. The comments on keys are shown in editors.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(
    default,
    deny_unknown_fields,
    rename_all = "kebab-case",
    expecting = "a table"
)]
pub struct Settings {
    /// What fails the check. By default `standard`, and `pulsar` for topics.
    #[serde(deserialize_with = "named")]
    pub profile: Option<Profile>,
    /// Which readers must understand which writers. By default `FULL`, or the strategy of a live registry.
    #[serde(deserialize_with = "named")]
    pub strategy: Option<Strategy>,
    /// The levels of single rules.
    #[serde(deserialize_with = "levels")]
    #[cfg_attr(test, schemars(with = "schema::Levels"))]
    pub rules: Vec<(&'static Rule, Level)>,
    /// Packages and paths to leave out. A pattern with a `/` is a path, and `*` matches any text. `@unstable` is alpha and beta versions.
    pub exclude: Option<Vec<String>>,
    /// Where imports are looked for first.
    pub proto_path: Option<Vec<PathBuf>>,
    /// What Pulsar's broker is asked to do.
    #[serde(rename = "as", deserialize_with = "named")]
    pub operation: Option<Operation>,
    /// The checker of Pulsar's broker.
    #[serde(deserialize_with = "named")]
    pub checker: Option<Checker>,
    /// Whether Pulsar's broker registers new schemas.
    pub auto_update: Option<bool>,
    /// Accepted breaks. Reports still show them, but they do not fail the check.
    #[cfg_attr(test, schemars(with = "Vec<Allow>"))]
    pub allow: Vec<Spanned<Allow>>,
    /// The same, with their lines.
    #[serde(skip)]
    pub accepted: Vec<AcceptedBreak>,

    /// Schemas with a history and settings of their own. If there are any, only they are checked.
    #[cfg_attr(test, schemars(with = "Vec<Settings>"))]
    pub subject: Vec<Spanned<Settings>>,

    /// The name of the subject, as in `protoward check NAME`.
    pub name: Option<NonBlank>,
    /// What the subject checks. By default, all schemas in the repository.
    #[serde(deserialize_with = "sources")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub proposed: Vec<Source>,
    /// Its earlier versions, oldest first. By default, the commit where the branch left the default branch.
    #[serde(deserialize_with = "sources")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub against: Vec<Source>,
    /// Only these messages are checked, with the types that they use.
    #[serde(deserialize_with = "texts")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub root: Vec<String>,
}

/// The keys that only a subject has.
pub const SUBJECT_KEYS: [&str; 4] = ["name", "proposed", "against", "root"];

/// An accepted break.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Allow {
    /// The rule. Without it, all rules are accepted.
    pub rule: Option<RuleName>,
    /// The full name of what changed. `*` matches any text.
    pub element: NonBlank,
    /// Accepts only a change from this value, such as `int32`.
    pub from: Option<String>,
    /// Accepts only a change to this value.
    pub to: Option<String>,
    /// Accepts only a change with these details, such as the differences inside a replaced type. `protoward accept` writes them.
    pub details: Option<Vec<String>>,
    /// Why the break is accepted.
    pub reason: NonBlank,
}

/// A string that is not blank.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct NonBlank(pub String);

impl TryFrom<String> for NonBlank {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        if text.trim().is_empty() {
            Err("this value cannot be empty")
        } else {
            Ok(Self(text))
        }
    }
}

/// A rule, by its id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RuleName(pub &'static Rule);

impl<'de> Deserialize<'de> for RuleName {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        Rule::named(&String::deserialize(input)?)
            .map(Self)
            .map_err(de::Error::custom)
    }
}

/// The value of an enum with this name. Case does not matter, and `-` is the same as `_`.
///
/// # Errors
///
/// If there is none. The message lists the names.
pub fn by_name<T: ValueEnum>(name: &str) -> Result<T, String> {
    let values = || {
        T::value_variants()
            .iter()
            .filter_map(|value| Some((value, value.to_possible_value()?)))
    };
    let found = values().find(|(_, known)| wording::is_same_name(known.get_name(), name));
    let names = || {
        values()
            .filter(|(_, it)| !it.is_hide_set())
            .map(|(_, it)| it.get_name().to_owned())
    };
    found
        .map(|(value, _)| value.clone())
        .ok_or_else(|| format!("expected one of {}", names().join(", ")))
}

/// A value of an enum, by its name.
struct Named<T>(T);

impl<'de, T: ValueEnum> Deserialize<'de> for Named<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        by_name(&String::deserialize(input)?)
            .map(Self)
            .map_err(de::Error::custom)
    }
}

fn named<'de, D: Deserializer<'de>, T: ValueEnum>(input: D) -> Result<Option<T>, D::Error> {
    Ok(Some(Named::deserialize(input)?.0))
}

fn levels<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<(&'static Rule, Level)>, D::Error> {
    let levels = BTreeMap::<RuleName, Named<Level>>::deserialize(input)?.into_iter();
    // Settings cannot hide their own edit.
    let levels = levels.filter(|(RuleName(rule), _)| **rule != settings_changed::RULE);
    let levels = levels
        .map(|(RuleName(rule), Named(level))| (rule, level))
        .collect_vec();
    let why =
        "because it means that something was not compared; accept its findings with `[[allow]]`";
    match levels
        .iter()
        .find(|(rule, level)| rule.levels == Levels::Undecided && *level != Level::Error)
    {
        Some((rule, _)) => Err(de::Error::custom(format!(
            "{} cannot be lowered, {why}",
            rule.id
        ))),
        None => Ok(levels),
    }
}

#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(
    untagged,
    expecting = "expected a string or an array of strings, none of them empty"
)]
enum OneOrMany {
    One(NonBlank),
    Many(Vec<NonBlank>),
}

fn texts<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<String>, D::Error> {
    match OneOrMany::deserialize(input)? {
        OneOrMany::One(NonBlank(text)) => Ok(vec![text]),
        OneOrMany::Many(texts) if texts.is_empty() => {
            Err(de::Error::custom("this array cannot be empty"))
        }
        OneOrMany::Many(texts) => Ok(texts.into_iter().map(|NonBlank(text)| text).collect()),
    }
}

fn sources<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<Source>, D::Error> {
    texts(input)?
        .iter()
        .map(|text| text.parse().map_err(de::Error::custom))
        .collect()
}

/// Generates `docs/protoward.schema.json`.
#[cfg(test)]
#[path = "../../tests/engine/settings_schema.rs"]
mod schema;
