//! The keys and value types of `protoward.toml`.
//!
//! The published JSON schema is generated from these types, and editors display the doc comments.
//! Keep each key's comment on one line, because editors preserve line breaks.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::{Deserialize, Deserializer, de};
use toml::Spanned;

use crate::model::rules::settings_changed;
use crate::model::{
    AllowEntry, ChangeClass, Checker, Choice, ElementKind, Level, Operation, Profile, Rule,
    RuleClass, Strategy,
};
use crate::source::{HistoryPattern, JsonSchemaPattern, Source};

/// One layer of settings: the command line, a `[[subject]]`, or the top level of the file. Unset
/// keys fall through to the next layer.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(
    default,
    deny_unknown_fields,
    rename_all = "kebab-case",
    expecting = "a table"
)]
pub struct Settings {
    /// The `buf.yaml` or `buf.work.yaml` to read in each run. Each module becomes a subject with its breaking rules. Other keys add to those, or override them.
    #[serde(deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub extends: Vec<String>,
    /// The paths with schemas that no module of `extends` builds, relative to the working directory.
    #[serde(skip)]
    pub outside_modules: Vec<PathBuf>,
    /// The patterns in `exclude` that come from a module of `extends`, and not from the user.
    #[serde(skip)]
    pub ignored_by_buf: Vec<String>,
    /// The rule set that determines which changes fail the check. Defaults to `confluent` for registry subjects, `pulsar` with `as` or `checker`, and `standard` otherwise.
    #[serde(deserialize_with = "enum_value")]
    pub profile: Option<Profile>,
    /// The required compatibility direction. Defaults to a live registry's own strategy, `BACKWARD` for the `confluent` profile, and `FULL` otherwise.
    #[serde(deserialize_with = "enum_value")]
    pub strategy: Option<Strategy>,
    /// Level overrides for individual rules.
    #[serde(deserialize_with = "rule_levels")]
    #[cfg_attr(test, schemars(with = "schema::RulesTable"))]
    pub rules: Vec<(&'static Rule, Level)>,
    /// Packages and paths to exclude. A pattern containing `/` is a path, with .gitignore-style globs. `@unstable` matches alpha and beta versions.
    pub exclude: Option<Vec<String>>,
    /// The paths that are versions of each other, such as `topics/*/{version}.avsc`. With a `/` at the end, each version is a directory.
    #[cfg_attr(test, schemars(with = "Vec<String>"))]
    pub histories: Vec<Spanned<String>>,
    /// The `histories`, parsed after the file so that an error can point at one of them.
    #[serde(skip)]
    pub history_patterns: Vec<HistoryPattern>,
    /// Whether numbered files, and a new file that declares a type a second time, are taken for versions without a pattern in `histories`. Defaults to `true`.
    pub guess_histories: Option<bool>,
    /// Globs for the JSON Schemas to check, such as `events/**`. By default, all are checked if there is no Protobuf or Avro schema, and otherwise none.
    #[cfg_attr(test, schemars(with = "Option<Vec<String>>"))]
    pub json_schemas: Option<Vec<Spanned<String>>>,
    /// The `json-schemas`, parsed like the `histories`.
    #[serde(skip)]
    pub json_schema_patterns: Option<Vec<JsonSchemaPattern>>,
    /// Directories to search first for imports.
    pub proto_path: Option<Vec<PathBuf>>,
    /// The Pulsar broker operation to emulate.
    #[serde(rename = "as", deserialize_with = "enum_value")]
    pub operation: Option<Operation>,
    /// The Pulsar broker's compatibility checker.
    #[serde(deserialize_with = "enum_value")]
    pub checker: Option<Checker>,
    /// Whether the Pulsar broker registers new schemas.
    pub auto_update: Option<bool>,
    /// Permanent exemptions. Matching findings are still reported, but do not fail the check.
    #[cfg_attr(test, schemars(with = "Vec<Allow>"))]
    pub allow: Vec<Spanned<Allow>>,

    /// Schemas with their own history and settings. If any subjects are defined, nothing else is checked.
    #[cfg_attr(test, schemars(with = "Vec<Settings>"))]
    pub subject: Vec<Spanned<Settings>>,

    /// The name of the subject, as in `protoward check NAME`.
    pub name: Option<NonBlank>,
    /// The schemas to check. Defaults to all schemas in the repository.
    #[serde(deserialize_with = "sources")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub proposed: Vec<Source>,
    /// Earlier versions, oldest first. Defaults to the merge base with the default branch.
    #[serde(deserialize_with = "sources")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub against: Vec<Source>,
    /// Check only these messages and the types they use.
    #[serde(deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub root: Vec<String>,
}

impl Settings {
    /// Returns the `[[subject]]` tables.
    pub fn subjects(&self) -> impl Iterator<Item = &Self> {
        self.subject.iter().map(Spanned::get_ref)
    }

    /// Whether this layer is a command line with `--deny SETTINGS_CHANGED`.
    pub fn denies_changed_settings(&self) -> bool {
        self.rules
            .contains(&(&settings_changed::RULE, Level::Error))
    }

    /// Returns the name if this layer is a `[[subject]]` table.
    pub fn subject_name(&self) -> Option<&str> {
        self.name.as_ref().map(|NonBlank(name)| name.as_str())
    }
}

/// Keys that are only valid in a `[[subject]]`.
pub const SUBJECT_KEYS: [&str; 3] = ["name", "proposed", "root"];

/// A permanent exemption. Requires at least one of `change`, `element`, `kind`, `path` and `property`. All given conditions must match.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Allow {
    /// The rule to allow. Defaults to all rules.
    pub rule: Option<RuleName>,
    /// The full name of the changed element. `*` matches any text.
    #[serde(default, deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub element: Vec<String>,
    /// The kind of Protobuf element: `file`, `message`, `field`, `extension`, `oneof`, `enum`, `value`, `service` or `method`.
    #[serde(default, deserialize_with = "enum_values")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub kind: Vec<ElementKind>,
    /// The element's file or a parent directory, with .gitignore-style globs.
    #[serde(default, deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub path: Vec<String>,
    /// The changed property, such as `go_package` or `(acme.label)`. All changes in a finding must match. `*` matches any text.
    #[serde(default, deserialize_with = "one_or_many")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub property: Vec<String>,

    /// A class of Protobuf changes: `enum-value-added`, `file-deleted`, `package-renamed`, `request-replaced`, `response-replaced`, `request-streaming-changed` or `response-streaming-changed`.
    #[serde(default, deserialize_with = "enum_values")]
    #[cfg_attr(test, schemars(with = "OneOrMany"))]
    pub change: Vec<ChangeClass>,
    /// Why these breaks are allowed.
    pub reason: NonBlank,
}

impl Allow {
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

/// A string that is not empty or all whitespace.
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

/// A rule, deserialized from an ID such as `TYPE_CHANGED`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RuleName(pub &'static Rule);

impl<'de> Deserialize<'de> for RuleName {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let id = String::deserialize(input)?;
        let rule = Rule::named(&id).map_err(de::Error::custom)?;
        Ok(Self(rule))
    }
}

/// An enum variant, spelled as on the command line. See [`Choice::named`].
struct EnumName<T>(T);

impl<'de, T: Choice> Deserialize<'de> for EnumName<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let name = String::deserialize(input)?;
        let value = T::named(&name).map_err(de::Error::custom)?;
        Ok(Self(value))
    }
}

/// Deserializes an enum variant by name. Only called if the key is present.
fn enum_value<'de, D: Deserializer<'de>, T: Choice>(input: D) -> Result<Option<T>, D::Error> {
    let EnumName(value) = EnumName::deserialize(input)?;
    Ok(Some(value))
}

/// Deserializes one or more enum variants by name.
fn enum_values<'de, D: Deserializer<'de>, T: Choice>(input: D) -> Result<Vec<T>, D::Error> {
    one_or_many(input)?
        .iter()
        .map(|name| T::named(name).map_err(de::Error::custom))
        .collect()
}

/// Deserializes the `[rules]` table. Rules that report an incomplete comparison cannot be lowered.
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
        // This rule reports changes to the settings, so the settings must not be able to disable
        // it.
        if *rule == settings_changed::RULE {
            continue;
        }
        if rule.class == RuleClass::Undecided && level != Level::Error {
            return Err(de::Error::custom(format!(
                "{} cannot be lowered, because it reports an incomplete comparison; \
                 accept its findings with `protoward accept --reason TEXT`, or with `[[allow]]`",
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
    expecting = "expected a non-empty string or an array of non-empty strings"
)]
enum OneOrMany {
    One(NonBlank),
    Many(Vec<NonBlank>),
}

/// Deserializes a string or a non-empty array of strings.
fn one_or_many<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<String>, D::Error> {
    match OneOrMany::deserialize(input)? {
        OneOrMany::One(NonBlank(text)) => Ok(vec![text]),
        OneOrMany::Many(texts) if texts.is_empty() => {
            Err(de::Error::custom("this array cannot be empty"))
        }
        OneOrMany::Many(texts) => Ok(texts.into_iter().map(|NonBlank(text)| text).collect()),
    }
}

/// Deserializes one or more sources in command-line syntax, such as `git:main`.
fn sources<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<Source>, D::Error> {
    one_or_many(input)?
        .iter()
        .map(|text| text.parse().map_err(de::Error::custom))
        .collect()
}

/// Generates `docs/protoward.schema.json`.
#[cfg(test)]
mod schema;
