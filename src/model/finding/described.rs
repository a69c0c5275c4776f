//! Findings. Each finding describes one edit, its level and the versions it affects.

use std::fmt;
use std::sync::Arc;

use super::acceptance::{Acceptance, SuppressionKey};
use super::change::{Change, ChangeKind};
use super::fix::Fix;
use super::help::Help;
use super::impact::Impact;
use crate::model::{
    BrokerFacts, Cause, Component, Direction, Fingerprint, Level, Location, OldNew, Origin, Rule,
    Version,
};
use crate::wording;

/// A schema edit reported by a rule.
#[derive(Debug)]
#[non_exhaustive]
pub struct Finding {
    /// The rule that reported the finding.
    pub rule: &'static Rule,
    /// The severity. Never [`Level::Off`].
    pub level: Level,
    /// Whether the finding is open, undecided or accepted.
    pub status: Status,
    /// Why the element was not compared, if the rule is `NOT_COMPARED`.
    pub(crate) cause: Option<Cause>,
    /// Whether the registry rejects the edit in a deployment check. If so, the finding cannot be
    /// accepted.
    pub blocks_deployment: bool,
    /// The full name of the edited declaration, such as `shop.Order.note`, or the name of an input
    /// that is rejected as a whole.
    pub element: String,
    /// The file within which the element's name is unique, if the language has no full names.
    pub(crate) scope: Option<Box<str>>,
    /// The package or namespace, possibly empty. Only set when comparing whole files.
    pub package: Option<Arc<str>>,
    /// The kind and type of the element. Only set for a changelog.
    pub(crate) signature: Option<Box<Signature>>,
    /// For a removed method or service, the full names of the first few types it used.
    pub(crate) used_types: Vec<String>,
    /// Whether the finding affects the key or the value of a `KEY_VALUE` schema.
    pub(crate) component: Option<Component>,
    /// The human-readable message and help.
    pub description: Description,
    /// The changes since the newest affected version, most important first. Empty if the schema is
    /// rejected as a whole or could not be compared.
    pub changes: Vec<Change>,
    /// The reason codes, such as `MESSAGE_REMOVED`, if a Confluent-compatible registry rejects the
    /// edit.
    pub registry_reasons: Vec<String>,
    /// The key needed to accept exactly this finding. Empty for informational findings.
    pub(crate) suppression_key: SuppressionKey,
    /// A suggested edit to the proposed file. `None` in audits and for changes that are accepted as
    /// is.
    pub fix: Option<Box<Fix>>,
    /// The location in the proposed schema. `None` if the file was deleted or has no source
    /// positions.
    pub location: Option<Location>,
    /// The other files in which a copy of the declaration has the same error or warning.
    pub(crate) copies: Vec<Origin>,
    /// The messages that use the element, excluding its parent. Only set when comparing whole
    /// files.
    pub(crate) used_by: Option<UsedBy>,
    /// For an excluded element, the full name of a checked declaration that uses it.
    pub(crate) checked_user: Option<String>,
    /// The affected methods. Only set when comparing whole files.
    pub(crate) methods: Option<UsedBy>,
    /// The affected versions and directions, in comparison order. Never empty.
    pub occurrences: Vec<Occurrence>,
}

impl Finding {
    /// Whether this finding is an unaccepted error, and so fails the check.
    pub fn fails(&self) -> bool {
        self.level == Level::Error && self.accepted().is_none()
    }

    /// Returns the file that tells the element from others of that name, unless the element is that file.
    pub(crate) fn file_of_element(&self) -> Option<&str> {
        self.scope.as_deref().filter(|file| *file != self.element)
    }

    /// Returns the element after [its file](Self::file_of_element): `order.json $.note`.
    pub(crate) fn scoped_element(&self) -> String {
        match self.file_of_element() {
            Some(file) => format!("{file} {}", self.element),
            None => self.element.clone(),
        }
    }

    /// Classifies the finding by its most important change, regardless of rule and level.
    pub(crate) fn kind(&self) -> ChangeKind {
        ChangeKind::of(&self.changes)
    }

    /// Whether `accept` lets the finding through, and not the settings or a test directory, which *allow* it.
    pub(crate) fn is_in_accept_file(&self) -> bool {
        self.accepted()
            .is_some_and(|acceptance| acceptance.file.is_some())
    }

    /// Returns the acceptance, or `None` if the finding is neither accepted nor allowed.
    pub fn accepted(&self) -> Option<&Acceptance> {
        match &self.status {
            Status::Accepted(acceptance) => Some(acceptance),
            Status::Open | Status::Undecided => None,
        }
    }

    /// Returns the worst-case impact on values, or `None` if it is unknown or does not apply to the
    /// rule. Only [`Impact::None`] guarantees that values are safe.
    pub fn impact(&self) -> Option<Impact> {
        self.occurrences
            .iter()
            .filter_map(|occurrence| occurrence.impact)
            .max()
    }

    /// Whether every occurrence is known to leave values intact.
    pub fn affects_no_value(&self) -> bool {
        self.occurrences
            .iter()
            .all(|occurrence| occurrence.impact == Some(Impact::None))
    }

    /// Returns the first occurrence for the newest existing version. The description refers to this
    /// occurrence.
    pub fn newest(&self) -> &Occurrence {
        self.occurrences
            .iter()
            .min_by_key(|occurrence| occurrence.age)
            .unwrap_or(&self.occurrences[0])
    }
}

/// The kind and type of a declaration.
#[derive(Debug)]
pub struct Signature {
    /// The language's term for the declaration, such as `field` or `record`.
    pub noun: &'static str,
    /// The type of a field in the new version, such as `repeated string`.
    pub field_type: Option<String>,
    /// Whether the declaration was compared with one that has another name.
    pub had_other_name: bool,
    /// For a method or service, the full names of the requests and responses that are named as such.
    pub payloads: Vec<String>,
}

/// How a finding affects the verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Status {
    /// The finding applies at its level.
    Open,
    /// The finding is an error because a comparison could not be completed.
    Undecided,
    /// The finding was accepted and does not affect the verdict.
    Accepted(Acceptance),
}

/// The human-readable text of a finding. All strings are lowercase with no trailing period, and can
/// contain arbitrary characters from the input.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Description {
    /// A description of the change.
    pub message: String,
    /// Labels for the old and new source lines, such as `int32` and `string now`. Either can be
    /// empty.
    pub labels: OldNew<String>,
    /// If the element now uses a different type, the most severe difference between the two types.
    pub difference: Option<String>,
    /// The effect on values, if no example can demonstrate it.
    pub consequence: Option<String>,
    /// The suggested action and its alternatives.
    pub help: Help,
    /// What a changelog says after the element's name, if it cannot be derived from the changes. They do not
    /// tell whether two names are a rename or a guess.
    pub(crate) changelog_text: Option<String>,
    /// Full names in the message, other than the values of the first change. A changelog does not repeat them.
    pub(crate) mentioned: Vec<String>,
}

impl Description {
    /// Creates a description from a message and help text.
    pub(crate) fn new(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            help: Help::new(help),
            ..Self::default()
        }
    }

    /// Creates a generic description of a property change, including both values.
    pub(crate) fn of_change(element: &str, change: &Change, help: impl Into<String>) -> Self {
        if let Some(summary) = &change.union_summary {
            return Self::new(format!("the union `{element}` {summary}"), help);
        }
        let property = &change.property;
        let message = match change.values.as_ref().map(Option::as_deref) {
            OldNew {
                old: Some(old),
                new: Some(new),
            } => {
                let OldNew { old, new } = wording::cut_alike(old, new).into();
                format!("`{property}` of `{element}` changed from `{old}` to `{new}`")
            }
            OldNew { old: Some(old), .. } => {
                let old = wording::cut(old);
                format!("`{element}` no longer has `{property}` (previously `{old}`)")
            }
            OldNew { new, .. } => {
                let new = wording::cut(new.unwrap_or_default());
                format!("`{element}` now has `{property}` set to `{new}`")
            }
        };
        Self::new(message, help)
    }

    /// Adds an alternative action that resolves the finding.
    pub(crate) fn or(mut self, alternative: impl Into<String>) -> Self {
        self.help.extend([alternative.into()]);
        self
    }

    /// Marks the message as naming a successor, so that a changelog does not shorten it to "removed".
    pub(crate) fn naming_successor(mut self) -> Self {
        self.changelog_text = Some(self.message.clone());
        self
    }

    /// Sets the text for a changelog, such as "renamed from `total`".
    pub(crate) fn in_changelog(mut self, text: String) -> Self {
        self.changelog_text = Some(text);
        self
    }

    /// Records full names that occur in the message, so that a changelog does not repeat them.
    pub(crate) fn mentioning(mut self, names: Vec<String>) -> Self {
        self.mentioned = names;
        self
    }

    /// Replaces the help and its alternatives.
    pub(crate) fn with_only_help(mut self, help: impl Into<String>) -> Self {
        self.help = Help::new(help);
        self
    }

    /// Sets the labels for the old and new source lines.
    pub(crate) fn labels(mut self, old: impl Into<String>, new: impl Into<String>) -> Self {
        self.labels = OldNew {
            old: old.into(),
            new: new.into(),
        };
        self
    }

    /// Labels the old and new source lines with their values: `int32` and `string now`.
    pub(crate) fn label_values(self, values: OldNew<impl fmt::Display>) -> Self {
        let OldNew { old, new } = values;
        self.labels(old.to_string(), format!("{new} now"))
    }

    /// Describes the effect on values, for a change that no example can demonstrate.
    pub(crate) fn consequence(mut self, text: impl Into<String>) -> Self {
        self.consequence = Some(text.into());
        self
    }
}

/// Messages, records or methods that use an element, directly or indirectly.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UsedBy {
    /// The total number of declarations that use the element.
    pub count: usize,
    /// The full names of the first few declarations that use the element.
    pub first: Vec<String>,
    pub(crate) kind: UserKind,
}

impl UsedBy {
    pub(crate) fn none(kind: UserKind) -> Self {
        Self {
            count: 0,
            first: Vec::new(),
            kind,
        }
    }
}

/// The kind of declarations in a [`UsedBy`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserKind {
    Message,
    Method,
    Record,
}

impl UserKind {
    pub fn noun(self) -> &'static str {
        match self {
            Self::Message => "message",
            Self::Method => "method",
            Self::Record => "record",
        }
    }

    /// The maximum number of declarations of this kind listed in text output.
    pub fn max_shown(self) -> usize {
        match self {
            Self::Message => 2,
            Self::Method => 3,
            Self::Record => 5,
        }
    }
}

/// An existing version and a direction in which a rule applies.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Occurrence {
    /// The existing version. `None` if the proposed schema is rejected regardless of existing
    /// versions.
    pub existing: Option<Arc<Version>>,
    /// The number of versions between the existing and proposed versions.
    pub age: usize,
    /// In an audit, the later of the two versions.
    pub proposed: Option<Arc<Version>>,
    /// The direction of the comparison. `None` if the rule does not concern reading data.
    pub direction: Option<Direction>,
    /// The location in the existing schema, if known.
    pub location: Option<Location>,
    /// The changes relative to the existing version.
    pub changes: Vec<Change>,
    /// The worst-case impact on values, if known.
    pub impact: Option<Impact>,
    /// Whether the impact only applies to JSON.
    pub(crate) only_affects_json: bool,
    /// Whether the impact is on the data of a third version, and not on that of the existing one.
    pub(crate) harms_other_version: bool,
    /// The data that [`Self::example`] needs to demonstrate the impact.
    pub(crate) evidence: Option<Box<dyn Evidence>>,
    /// The fingerprint of the existing schema, if Pulsar stores it.
    pub(crate) fingerprint: Option<Fingerprint>,
    /// The values in the broker's log line. Empty unless the broker check runs and rejects the
    /// change.
    pub(crate) facts: BrokerFacts,
    /// The line that Pulsar's broker logs. `None` in other profiles, or if the broker accepts the
    /// change.
    pub broker_line: Option<String>,
}

impl Occurrence {
    /// Returns a small message that demonstrates the impact, if one can be found.
    ///
    /// Examples are expensive to generate, so this is done on demand.
    pub fn example(&self) -> Option<Example> {
        let evidence = self.evidence.as_ref()?;
        evidence.example(self.impact?)
    }

    /// Returns phrases that refer to the old and new versions in a message, such as `on main` and
    /// `here`.
    pub fn places(&self) -> OldNew<String> {
        Self::places_of(self.existing.as_deref(), self.proposed.as_deref())
    }

    /// Returns phrases that refer to `existing` and `proposed` in a message, such as `on main` and
    /// `here`.
    ///
    /// `proposed` is only set in an audit. In a check, the new version is always `here`.
    pub(crate) fn places_of(
        existing: Option<&Version>,
        proposed: Option<&Version>,
    ) -> OldNew<String> {
        let old = existing.and_then(Version::place);
        let new = match proposed {
            Some(version) => version.place(),
            None => Some("here".to_owned()),
        };

        OldNew {
            old: old.unwrap_or_else(|| "in the old version".to_owned()),
            new: new.unwrap_or_else(|| "in the new version".to_owned()),
        }
    }
}

/// Generates examples by writing a message with one schema and reading it with the other.
pub trait Evidence: fmt::Debug + Send + Sync {
    /// Tries a few simple messages, and returns the first one that shows the impact.
    fn example(&self, impact: Impact) -> Option<Example>;
}

/// An example message, as written and as read.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Example {
    /// The written message, as JSON.
    pub written: serde_json::Value,
    /// The message as the reader decodes it, or `None` if parsing fails.
    pub read: Option<serde_json::Value>,
    /// Text to display instead of the JSON when the JSON is too long or hard to read.
    pub(crate) text: Option<ExampleText>,
}

/// The human-readable form of an [`Example`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExampleText {
    pub written: String,
    pub read: Option<String>,
    /// Names the readers that fail to parse the message, if only some readers do.
    pub readers: Option<&'static str>,
}
