//! The keys of `protoward.toml`, and the values that they take.
//!
//! The published JSON schema is generated from these types, and editors show the doc comments of
//! the keys. Each of these comments stays on one line, because editors would show line breaks, too.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::{Deserialize, Deserializer, de};
use toml::Spanned;

use crate::model::rules::settings_changed;
use crate::model::{
    AllowEntry, ChangeClass, Checker, Choice, ElementKind, Level, Levels, Operation, Profile, Rule,
    Strategy,
};
use crate::source::Source;

/// One layer of settings: the options, a `[[subject]]`, or the top of the file. What it does not
/// set is left to the next one.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(
    default,
    deny_unknown_fields,
    rename_all = "kebab-case",
    expecting = "a table"
)]
pub struct Settings {
    /// What fails the check. By default `standard`, `pulsar` for topics, and `confluent` for a
    /// registry's subjects.
    #[serde(deserialize_with = "enum_value")]
    pub profile: Option<Profile>,
    /// Which readers must understand which writers. By default the strategy of a live registry,
    /// `BACKWARD` in the profile `confluent`, and otherwise `FULL`.
    #[serde(deserialize_with = "enum_value")]
    pub strategy: Option<Strategy>,
    /// The levels of single rules.
    #[serde(deserialize_with = "rule_levels")]
    #[cfg_attr(test, schemars(with = "schema::Levels"))]
    pub rules: Vec<(&'static Rule, Level)>,
    /// Packages and paths to leave out. A pattern with a `/` is a path, with globs as in .gitignore.
    /// `@unstable` is alpha and beta versions.
    pub exclude: Option<Vec<String>>,
    /// Where imports are looked for first.
    pub proto_path: Option<Vec<PathBuf>>,
    /// What Pulsar's broker is asked to do.
    #[serde(rename = "as", deserialize_with = "enum_value")]
    pub operation: Option<Operation>,
    /// The checker of Pulsar's broker.
    #[serde(deserialize_with = "enum_value")]
    pub checker: Option<Checker>,
    /// Whether Pulsar's broker registers new schemas.
    pub auto_update: Option<bool>,
    /// Standing exceptions. Reports still show their findings, but these do not fail the check.
    #[cfg_attr(test, schemars(with = "Vec<Allow>"))]
    pub allow: Vec<Spanned<Allow>>,

    /// Schemas with a history and settings of their own. If there are any, only they are checked.
    #[cfg_attr(test, schemars(with = "Vec<Settings>"))]
    pub subject: Vec<Spanned<Settings>>,

    /// The name of the subject, as in `protoward check NAME`.
    pub name: Option<NonBlank>,
    /// What the subject checks. By default, all schemas in the repository.
    #[serde(deserialize_with = "sources")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub proposed: Vec<Source>,
    /// Its earlier versions, oldest first. By default, the commit where the branch left the default
    /// branch.
    #[serde(deserialize_with = "sources")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub against: Vec<Source>,
    /// Only these messages are checked, with the types that they use.
    #[serde(deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub root: Vec<String>,
}

impl Settings {
    /// Returns the `[[subject]]` tables in the top level of a file.
    pub fn subjects(&self) -> impl Iterator<Item = &Self> {
        self.subject.iter().map(Spanned::get_ref)
    }

    /// Returns the name if this layer is a `[[subject]]` table.
    pub fn subject_name(&self) -> Option<&str> {
        self.name.as_ref().map(|NonBlank(name)| name.as_str())
    }
}

/// The keys that only a `[[subject]]` can have, and not the top of the file.
pub const SUBJECT_KEYS: [&str; 4] = ["name", "proposed", "against", "root"];

/// A standing exception. It needs at least one of `change`, `element`, `kind`, `path` and
/// `property`, and all that it has must match.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Allow {
    /// The rule. Without it, all rules are accepted.
    pub rule: Option<RuleName>,
    /// The full name of what changed. `*` matches any text.
    #[serde(default, deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub element: Vec<String>,
    /// What it is in Protobuf: `file`, `message`, `field`, `extension`, `oneof`, `enum`, `value`,
    /// `service` or `method`.
    #[serde(default, deserialize_with = "enum_values")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub kind: Vec<ElementKind>,
    /// Its file, or a directory above that, with globs as in .gitignore.
    #[serde(default, deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub path: Vec<String>,
    /// The property of all its changes, such as `go_package` or `(acme.label)`. `*` matches any
    /// text.
    #[serde(default, deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub property: Vec<String>,

    /// A class of Protobuf changes: `enum-value-added` or `file-deleted`.
    #[serde(default, deserialize_with = "enum_values")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub change: Vec<ChangeClass>,
    /// Why such breaks are fine.
    pub reason: NonBlank,
}

impl Allow {
    /// Returns what a check needs of it.
    pub fn to_allow_entry(&self) -> AllowEntry {
        AllowEntry {
            rule: self.rule.map(|RuleName(rule)| rule),
            elements: self.element.clone(),
            kinds: self.kind.clone(),
            paths: self.path.clone(),
            properties: self.property.clone(),
            changes: self.change.clone(),
            reason: self.reason.0.clone(),
        }
    }
}

/// A string with more than white space in it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct NonBlank(pub String);

impl TryFrom<String> for NonBlank {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        if text.trim().is_empty() {
            return Err("this value cannot be empty");
        }
        Ok(Self(text))
    }
}

/// A rule that is written as its id, such as `TYPE_CHANGED`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RuleName(pub &'static Rule);

impl<'de> Deserialize<'de> for RuleName {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let id = String::deserialize(input)?;
        let rule = Rule::named(&id).map_err(de::Error::custom)?;
        Ok(Self(rule))
    }
}

/// A value of an enum that is written as on the command line. See [`Choice::named`].
struct EnumName<T>(T);

impl<'de, T: Choice> Deserialize<'de> for EnumName<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let name = String::deserialize(input)?;
        let value = T::named(&name).map_err(de::Error::custom)?;
        Ok(Self(value))
    }
}

/// Deserializes a key that names a value of an enum. If the key is absent, this is not called.
fn enum_value<'de, D: Deserializer<'de>, T: Choice>(input: D) -> Result<Option<T>, D::Error> {
    let EnumName(value) = EnumName::deserialize(input)?;
    Ok(Some(value))
}

/// Deserializes a key that names one or more values of an enum.
fn enum_values<'de, D: Deserializer<'de>, T: Choice>(input: D) -> Result<Vec<T>, D::Error> {
    one_or_many(input)?
        .iter()
        .map(|name| T::named(name).map_err(de::Error::custom))
        .collect()
}

/// Deserializes the table `[rules]`. Fails if it lowers a rule whose findings mean that something
/// was not compared.
#[expect(
    clippy::type_complexity,
    reason = "the levels have the type of the public `Subject::levels`"
)]
fn rule_levels<'de, D: Deserializer<'de>>(
    input: D,
) -> Result<Vec<(&'static Rule, Level)>, D::Error> {
    let table = BTreeMap::<RuleName, EnumName<Level>>::deserialize(input)?;

    let mut levels = Vec::new();
    for (RuleName(rule), EnumName(level)) in table {
        // This rule reports edits of the settings, so the settings must not be able to turn it off.
        if *rule == settings_changed::RULE {
            continue;
        }
        if rule.levels == Levels::Undecided && level != Level::Error {
            return Err(de::Error::custom(format!(
                "{} cannot be lowered, because it means that something was not compared; \
                 accept its findings with `protoward accept`, or with `[[allow]]`",
                rule.id
            )));
        }
        levels.push((rule, level));
    }
    Ok(levels)
}

// Either `"a"` or `["a", "b"]`. A doc comment would become part of the published schema.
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

/// Deserializes one string, or an array with at least one.
fn one_or_many<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<String>, D::Error> {
    match OneOrMany::deserialize(input)? {
        OneOrMany::One(NonBlank(text)) => Ok(vec![text]),
        OneOrMany::Many(texts) if texts.is_empty() => {
            Err(de::Error::custom("this array cannot be empty"))
        }
        OneOrMany::Many(texts) => Ok(texts.into_iter().map(|NonBlank(text)| text).collect()),
    }
}

/// Deserializes one or more sources, which are written as on the command line: `git:main`.
fn sources<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<Source>, D::Error> {
    one_or_many(input)?
        .iter()
        .map(|text| text.parse().map_err(de::Error::custom))
        .collect()
}

/// Generates `docs/protoward.schema.json`.
#[cfg(test)]
#[path = "../../tests/unit/settings_schema.rs"]
mod schema;
