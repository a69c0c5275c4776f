//! Violations, the raw output of rules.
//!
//! A violation has no level or description. `check` resolves levels and merges violations with the
//! same deduplication key before describing them as findings.

use super::change::{Change, ChangeKind, Property};
use super::impact::Impact;
use crate::model::{BrokerFacts, Cause, Direction, Rule, RuleClass};

/// A rule's report on changes to one declaration, including the readers they affect.
///
/// `S` is the node type: the language-specific data needed to locate the declaration and describe
/// the violation.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Violation<S> {
    /// The rule that reported the violation.
    pub rule: &'static Rule,
    /// Determines the level in each profile. This is usually the rule's class. It is raised by
    /// [`Self::with_impact`], and for JSON rules if a method with an HTTP route uses the element.
    pub class: RuleClass,
    /// The full name of the edited declaration, taken from the proposed schema unless it was
    /// removed.
    pub element: String,
    /// The changes, most important first. Empty if the schema is rejected as a whole or could not
    /// be compared.
    pub changes: Vec<Change>,
    /// Violations with the same element and key are merged into one finding.
    pub dedup_key: DedupKey,
    /// Whether this violation reports an incomplete comparison.
    pub is_undecided: bool,
    /// Why the comparison is incomplete, if the rule is `NOT_COMPARED`.
    pub cause: Option<Cause>,
    /// Whether the existing version is invalid or uses an unsupported construct, in which case
    /// editing the proposed version cannot help.
    pub blames_existing: bool,
    /// The affected direction. `None` if the rule does not concern reading data.
    pub direction: Option<Direction>,
    /// Whether the element appears in a method's response. Responses travel in the opposite
    /// direction to requests, so the violation then applies in both directions.
    pub is_in_response: bool,
    /// Whether the harm is to the data of a third version, such as the one that last used a number. The two compared
    /// versions can still read each other.
    pub harms_other_version: bool,
    /// The worst-case impact on values, if known.
    pub impact: Option<Impact>,
    /// Whether the impact only applies to JSON, and the binary format is not affected.
    pub only_affects_json: bool,
    /// The values that Pulsar's broker logs when it rejects the change.
    pub pulsar_rejection: Option<Box<BrokerFacts>>,
    /// Set if a Confluent-compatible registry rejects the change.
    pub confluent_rejection: Option<Box<ConfluentRejection>>,
    /// The data needed to locate and describe the violation.
    pub node: S,
}

impl<S> Violation<S> {
    /// Creates a violation with no direction. The deduplication key is derived from the first
    /// change.
    pub fn new(rule: &'static Rule, element: String, changes: Vec<Change>, node: S) -> Self {
        let dedup_key = match changes.first() {
            Some(change) => DedupKey::of(&change.property),
            None => DedupKey::Rule(rule.id),
        };
        Self {
            rule,
            class: rule.class,
            element,
            changes,
            dedup_key,
            is_undecided: rule.class == RuleClass::Undecided,
            cause: None,
            blames_existing: false,
            direction: None,
            is_in_response: false,
            harms_other_version: false,
            impact: None,
            only_affects_json: rule.class == RuleClass::Json,
            pulsar_rejection: None,
            confluent_rejection: None,
            node,
        }
    }

    /// Marks the violation as a registry rejection, with an optional reason code.
    #[must_use]
    pub fn rejected_as(mut self, name: Option<&str>) -> Self {
        let name = name.map(str::to_owned);
        self.confluent_rejection = Some(Box::new(ConfluentRejection { name }));
        self
    }

    #[must_use]
    pub fn caused_by(mut self, cause: Cause) -> Self {
        self.cause = Some(cause);
        self
    }

    /// Records what happens to a value or a call. If it is harmed, the violation is no mere risk: whatever its
    /// rule, it fails in every profile but `pulsar`.
    #[must_use]
    pub fn with_impact(mut self, impact: Option<Impact>) -> Self {
        self.impact = impact;
        if impact > Some(Impact::None) && matches!(self.class, RuleClass::Risk | RuleClass::Warning)
        {
            self.class = RuleClass::Loss;
        }
        self
    }

    /// Restricts the violation to strategies that check `direction`.
    #[must_use]
    pub fn in_direction(mut self, direction: Direction) -> Self {
        self.direction = Some(direction);
        self
    }

    /// Converts the node, so that violations from different languages can share a list.
    pub fn map_node<T>(self, convert: impl FnOnce(S) -> T) -> Violation<T> {
        Violation {
            rule: self.rule,
            class: self.class,
            element: self.element,
            changes: self.changes,
            dedup_key: self.dedup_key,
            is_undecided: self.is_undecided,
            cause: self.cause,
            blames_existing: self.blames_existing,
            direction: self.direction,
            is_in_response: self.is_in_response,
            harms_other_version: self.harms_other_version,
            impact: self.impact,
            only_affects_json: self.only_affects_json,
            pulsar_rejection: self.pulsar_rejection,
            confluent_rejection: self.confluent_rejection,
            node: convert(self.node),
        }
    }

    /// Whether the violation reports a removed declaration.
    pub fn is_removal(&self) -> bool {
        self.changes.first().map(Change::kind) == Some(ChangeKind::Removal)
    }

    /// Whether Pulsar's broker or Confluent's registry would reject the change.
    pub fn is_rejected_by_server(&self) -> bool {
        self.pulsar_rejection.is_some() || self.confluent_rejection.is_some()
    }

    /// Whether the violation applies to a strategy that checks `direction`.
    pub fn counts_for(&self, direction: Direction) -> bool {
        let counts_in_any_direction = self.is_in_response || self.direction.is_none();
        counts_in_any_direction || self.direction == Some(direction)
    }

    /// Whether the violation applies to any of the given directions.
    pub fn counts_for_any(&self, asked: &[Direction]) -> bool {
        asked.iter().any(|direction| self.counts_for(*direction))
    }

    /// Whether the violation applies to the given directions when `is_in_response` is ignored.
    pub fn is_asked_directly(&self, asked: &[Direction]) -> bool {
        self.direction
            .is_none_or(|direction| asked.contains(&direction))
    }
}

/// The reason a Confluent-compatible registry rejects a change.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ConfluentRejection {
    /// The reason code, such as `MESSAGE_REMOVED`. Not all registries provide one.
    pub name: Option<String>,
}

/// Key for merging violations when several rules report the same edit. For example, a removed field
/// is not also reported as unreserved.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum DedupKey {
    /// The declaration was added, removed, moved, renamed or renumbered.
    Identity,
    /// Some other property of the declaration changed.
    Property(Property),
    /// The root message was replaced. These violations are merged even if their elements differ.
    Root,
    /// A violation specific to the rule with this id.
    Rule(&'static str),
}

impl DedupKey {
    /// Returns the deduplication key for a change to `property`.
    pub fn of(property: &Property) -> Self {
        if property.is_identity() {
            Self::Identity
        } else {
            Self::Property(property.clone())
        }
    }
}
