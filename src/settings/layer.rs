//! The keys of `protoward.toml`, and the values that they take.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::ValueEnum;
use serde::{Deserialize, Deserializer, de};
use toml::Spanned;

use crate::check::AcceptedBreak;
use crate::model::{Checker, Level, Levels, Operation, Profile, Rule, Strategy};
use crate::source::Source;
use crate::source::rules::settings_changed;
use crate::wording;

/// One layer of settings. What it does not set is left to the next one.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case", expecting = "a table")]
pub struct Settings {
    /// What counts as a break.
    #[serde(deserialize_with = "named")]
    pub profile: Option<Profile>,
    /// Who must read whom.
    #[serde(deserialize_with = "named")]
    pub strategy: Option<Strategy>,
    /// The levels of single rules.
    #[serde(deserialize_with = "levels")]
    pub rules: Vec<(&'static Rule, Level)>,
    /// Patterns for packages and paths to leave out.
    pub exclude: Option<Vec<String>>,
    /// Where imports are looked for first.
    pub proto_path: Option<Vec<PathBuf>>,
    /// What the broker is asked to do.
    #[serde(rename = "as", deserialize_with = "named")]
    pub operation: Option<Operation>,
    /// The broker's checker.
    #[serde(deserialize_with = "named")]
    pub checker: Option<Checker>,
    /// Whether the broker registers new schemas.
    pub auto_update: Option<bool>,
    /// The entries of `[[allow]]`, as they are written.
    pub allow: Vec<Spanned<Allow>>,
    /// The same, with their lines.
    #[serde(skip)]
    pub accepted: Vec<AcceptedBreak>,

    /// Only at the top of the file.
    pub subject: Vec<Spanned<Settings>>,

    /// The name of a subject.
    pub name: Option<Text>,
    /// What a subject checks. By default, all schemas in the repository.
    #[serde(deserialize_with = "sources")]
    pub proposed: Vec<Source>,
    /// Its earlier versions, oldest first. By default, the commit where the branch left the default branch.
    #[serde(deserialize_with = "sources")]
    pub against: Vec<Source>,
    /// Its root messages.
    #[serde(deserialize_with = "texts")]
    pub root: Vec<String>,
}

/// An entry of `[[allow]]`. See [`AcceptedBreak`].
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Allow {
    pub rule: Option<RuleName>,
    pub element: Text,
    pub from: Option<String>,
    pub to: Option<String>,
    pub reason: Text,
}

/// A string that is not blank.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct Text(pub String);

impl TryFrom<String> for Text {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        if text.trim().is_empty() { Err("this value cannot be empty") } else { Ok(Self(text)) }
    }
}

/// A rule, by its id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RuleName(pub &'static Rule);

impl<'de> Deserialize<'de> for RuleName {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        Rule::named(&String::deserialize(input)?).map(Self).map_err(de::Error::custom)
    }
}

/// The value of an enum with this name. Case does not matter, and `-` is the same as `_`.
///
/// # Errors
///
/// If there is none. The message lists the names.
pub fn by_name<T: ValueEnum>(name: &str) -> Result<T, String> {
    let values = || T::value_variants().iter().filter_map(|value| Some((value, value.to_possible_value()?)));
    let found = values().find(|(_, known)| wording::is_same_name(known.get_name(), name));
    found.map(|(value, _)| value.clone()).ok_or_else(|| {
        let names: Vec<_> =
            values().filter(|(_, it)| !it.is_hide_set()).map(|(_, it)| it.get_name().to_owned()).collect();
        format!("expected one of {}", names.join(", "))
    })
}

/// A value of an enum, by its name.
struct Named<T>(T);

impl<'de, T: ValueEnum> Deserialize<'de> for Named<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        by_name(&String::deserialize(input)?).map(Self).map_err(de::Error::custom)
    }
}

fn named<'de, D: Deserializer<'de>, T: ValueEnum>(input: D) -> Result<Option<T>, D::Error> {
    Ok(Some(Named::deserialize(input)?.0))
}

fn levels<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<(&'static Rule, Level)>, D::Error> {
    let levels = BTreeMap::<RuleName, Named<Level>>::deserialize(input)?.into_iter();
    // Settings cannot hide their own edit.
    let levels = levels.filter(|(RuleName(rule), _)| **rule != settings_changed::RULE);
    let checked = levels.map(|(RuleName(rule), Named(level))| match rule.levels {
        Levels::Undecided if level != Level::Error => Err(de::Error::custom(format!(
            "{} cannot be lowered, because it means that something was not compared; accept its findings with `[[allow]]`",
            rule.id
        ))),
        _ => Ok((rule, level)),
    });
    checked.collect()
}

fn texts<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged, expecting = "expected a string or an array of strings, none of them empty")]
    enum OneOrMany {
        One(Text),
        Many(Vec<Text>),
    }
    match OneOrMany::deserialize(input)? {
        OneOrMany::One(Text(text)) => Ok(vec![text]),
        OneOrMany::Many(texts) if texts.is_empty() => Err(de::Error::custom("this array cannot be empty")),
        OneOrMany::Many(texts) => Ok(texts.into_iter().map(|Text(text)| text).collect()),
    }
}

fn sources<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<Source>, D::Error> {
    texts(input)?.iter().map(|text| text.parse().map_err(de::Error::custom)).collect()
}
