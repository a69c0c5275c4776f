//! Findings: one for each edit, with its level, its description, and the versions that it affects.

use std::fmt;
use std::sync::Arc;

use itertools::Itertools;

use super::acceptance::{Acceptance, SuppressionKey};
use super::change::{Change, ChangeKind};
use super::fix::Fix;
use super::impact::Impact;
use crate::model::{
    BrokerFacts, Component, Direction, Fingerprint, Level, Location, OldNew, Rule, Version,
};
use crate::wording;

/// An edit that a rule reports.
#[derive(Debug)]
#[non_exhaustive]
pub struct Finding {
    /// The rule that reports it.
    pub rule: &'static Rule,
    /// How much it matters. Never [`Level::Off`].
    pub level: Level,
    /// Whether it counts, or is accepted.
    pub status: Status,
    /// Whether the registry rejects it in a check of a deployment, so that it cannot be accepted.
    pub blocks_deployment: bool,
    /// The full name of the edited declaration, such as `shop.Order.note`, or the input if it is
    /// rejected as a whole.
    pub element: String,
    /// The package or namespace, which may be empty. Only known if whole files are
    /// compared.
    pub package: Option<Arc<str>>,
    /// The kind and type of the element. Only set for a changelog.
    pub(crate) signature: Option<Box<Signature>>,
    /// For a removed method or service, the full names of the first types that it used.
    pub(crate) used_types: Vec<String>,
    /// The part of a `KEY_VALUE` schema that it is in.
    pub component: Option<Component>,
    /// What happened and what to do, for people.
    pub description: Description,
    /// What differs from the newest existing version that it affects, with the most important
    /// change first. There are none if a schema is rejected as a whole, or could not be compared.
    pub changes: Vec<Change>,
    /// If a registry with Confluent's interface rejects the edit, its names for the reasons, such
    /// as `MESSAGE_REMOVED`.
    pub registry_reasons: Vec<String>,
    /// What it takes to accept exactly this finding. Empty if it is only information.
    pub(crate) suppression_key: SuppressionKey,
    /// An edit of the proposed file that helps. There is none in an audit, or for something that is
    /// accepted as it is.
    pub fix: Option<Box<Fix>>,
    /// The position in the proposed schema. `None` if its file was deleted, or has no positions.
    pub location: Option<Location>,
    /// The messages that use the element, except the one that declares it. Only known if whole
    /// files are compared.
    pub used_by: Option<UsedBy>,
    /// The methods that it affects. Only known if whole files are compared.
    pub methods: Option<UsedBy>,
    /// The versions and directions in which it was found, in the order of the comparisons. There is
    /// at least one.
    pub occurrences: Vec<Occurrence>,
}

impl Finding {
    /// Whether it fails the check: it is an error, and not accepted.
    pub fn fails(&self) -> bool {
        self.level == Level::Error && self.accepted().is_none()
    }

    /// Classifies it by its most important change, regardless of its rule and level.
    pub fn kind(&self) -> ChangeKind {
        self.changes.first().map_or(ChangeKind::Other, Change::kind)
    }

    /// Returns why it is accepted, or `None` if it is not.
    pub fn accepted(&self) -> Option<&Acceptance> {
        match &self.status {
            Status::Accepted(acceptance) => Some(acceptance),
            Status::Open | Status::Undecided => None,
        }
    }

    /// Returns what happens to a value in the worst case. `None` if that is not known, or if the
    /// rule is not about values. Only [`Impact::None`] says that values are known to be safe.
    pub fn impact(&self) -> Option<Impact> {
        self.occurrences
            .iter()
            .filter_map(|occurrence| occurrence.impact)
            .max()
    }

    /// Whether the rule is about values, and it is known that none is affected.
    pub fn affects_no_value(&self) -> bool {
        self.occurrences
            .iter()
            .all(|occurrence| occurrence.impact == Some(Impact::None))
    }

    /// Returns the occurrence that the description is about: the first one with the newest existing
    /// version.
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
    /// The language's term for it, such as `field` or `record`.
    pub noun: &'static str,
    /// The type of a field in the new version, such as `repeated string`.
    pub field_type: Option<String>,
}

/// Whether a finding counts.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Status {
    /// It counts, at its level.
    Open,
    /// It is an error because something could not be compared.
    Undecided,
    /// It does not count, for this reason.
    Accepted(Acceptance),
}

/// A finding in words. All texts are lowercase, without a period, and may contain any character of
/// the input.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Description {
    /// What changed.
    pub message: String,
    /// Short texts beside the old and the new line, such as `int32` and `string now`. They may be
    /// empty.
    pub labels: OldNew<String>,
    /// If the element now uses another type, the worst difference between the two.
    pub difference: Option<String>,
    /// What happens to values, if no example can show it.
    pub consequence: Option<String>,
    /// What to do about it.
    pub help: String,
    /// Other actions that resolve it. Each is printed on its own line, after `or`.
    pub alternatives: Vec<String>,
}

impl Description {
    /// Says what changed and what to do about it.
    pub(crate) fn new(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            help: help.into(),
            ..Self::default()
        }
    }

    /// Says in plain words that a property of an element changed, and shows both values.
    pub(crate) fn of_change(element: &str, change: &Change, help: impl Into<String>) -> Self {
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
                format!("`{element}` no longer has `{property}`, which was `{old}`")
            }
            OldNew { new, .. } => {
                let new = wording::cut(new.unwrap_or_default());
                format!("`{element}` now has `{property}`, which is `{new}`")
            }
        };
        Self::new(message, help)
    }

    /// Adds another action that resolves the finding.
    pub(crate) fn or(mut self, alternative: impl Into<String>) -> Self {
        self.alternatives.push(alternative.into());
        self
    }

    /// Returns the help and its alternatives as one sentence.
    pub fn full_help(&self) -> String {
        std::iter::once(&self.help)
            .chain(&self.alternatives)
            .join("; or ")
    }

    /// Sets the texts beside the old and the new line.
    pub(crate) fn labels(mut self, old: impl Into<String>, new: impl Into<String>) -> Self {
        self.labels = OldNew {
            old: old.into(),
            new: new.into(),
        };
        self
    }

    /// Labels the old and the new line with the value that each has: `int32` and `string now`.
    pub(crate) fn label_values(self, values: OldNew<impl fmt::Display>) -> Self {
        let OldNew { old, new } = values;
        self.labels(old.to_string(), format!("{new} now"))
    }

    /// Says what happens to values, for a change that no example can show.
    pub(crate) fn consequence(mut self, text: impl Into<String>) -> Self {
        self.consequence = Some(text.into());
        self
    }
}

/// Messages, records or methods that use an element, directly or indirectly.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UsedBy {
    /// How many there are.
    pub count: usize,
    /// The full names of the first ones.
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

    /// How many users a finding lists in text.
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
    /// The existing version. `None` if the proposed schema is rejected whatever exists.
    pub existing: Option<Arc<Version>>,
    /// How many versions there are between it and the proposed one.
    pub age: usize,
    /// In an audit, the later of the two versions.
    pub proposed: Option<Arc<Version>>,
    /// Which version reads the other. `None` if the rule is not about reading.
    pub direction: Option<Direction>,
    /// The position in the existing schema, if it is known.
    pub location: Option<Location>,
    /// What differs from the existing version.
    pub changes: Vec<Change>,
    /// What happens to a value in the worst case, if that is known.
    pub impact: Option<Impact>,
    /// What [`Self::example`] needs to show the impact.
    pub(crate) evidence: Option<Box<dyn Evidence>>,
    /// The fingerprint of the existing schema, if Pulsar stores it.
    pub fingerprint: Option<Fingerprint>,
    /// The values in the broker's line. There are none unless the broker is asked, and rejects it.
    pub facts: BrokerFacts,
    /// The line that Pulsar's broker logs for it. `None` in other profiles, or if the broker
    /// accepts it.
    pub broker_line: Option<String>,
}

impl Occurrence {
    /// Returns a small message that shows the impact, if one is found.
    ///
    /// It is only made on request, because that takes a while.
    pub fn example(&self) -> Option<Example> {
        let evidence = self.evidence.as_ref()?;
        evidence.example(self.impact?)
    }

    /// Says where both versions are, in words that fit into a sentence: `on main` and `here`.
    pub fn places(&self) -> OldNew<String> {
        Self::places_of(self.existing.as_deref(), self.proposed.as_deref())
    }

    /// Says where two versions are, in words that fit into a sentence: `on main` and `here`.
    ///
    /// `proposed` is only given in an audit. In a check, the new version is simply `here`.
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

/// Can write a message with one schema, and read it with the other.
pub trait Evidence: fmt::Debug + Send + Sync {
    /// Tries a few simple messages, and returns the first one that shows the impact.
    fn example(&self, impact: Impact) -> Option<Example>;
}

/// A message as it is written and as it is read.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Example {
    /// The message in JSON.
    pub written: serde_json::Value,
    /// What the reader gets, or `None` if it cannot parse the message.
    pub read: Option<serde_json::Value>,
    /// Replaces the JSON in messages, if that would be too long or too raw.
    pub(crate) text: Option<ExampleText>,
}

/// An [`Example`] as it is shown to people.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExampleText {
    pub written: String,
    pub read: Option<String>,
    /// The readers that cannot parse the message, if others can.
    pub readers: Option<&'static str>,
}
