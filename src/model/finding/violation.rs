//! What a rule says about some changes.
//!
//! Violations have no level and no prose. `check` judges them, merges those about the same
//! deduplication key, and only then puts them into words as findings.

use super::change::{Change, ChangeKind, Property};
use super::impact::Impact;
use crate::model::{BrokerFacts, Direction, Levels, Rule};

/// Some changes of one declaration that a rule understands, and whom they affect.
///
/// `S` is the node of the violation: whatever its schema language needs to find the declaration in
/// the text, and to put the violation into words.
#[derive(Clone, Debug)]
pub struct Violation<S> {
    /// The rule that makes the violation.
    pub rule: &'static Rule,
    /// Usually the levels of the rule. They are raised for a rule about JSON if a method with an
    /// HTTP route uses the element.
    pub levels: Levels,
    /// The full name of the edited declaration, as in the proposed schema if it is still there.
    pub element: String,
    /// The changes, with the most important one first. There are none if a schema is rejected as a
    /// whole, or could not be compared.
    pub changes: Vec<Change>,
    /// Reports about the same element with the same deduplication key become one finding.
    pub dedup_key: DedupKey,
    /// Whether the violation is that something could not be compared.
    pub is_undecided: bool,
    /// Whether the existing version is at fault, so that no edit of the proposed one can help: it
    /// is invalid, or has a construct that is not supported.
    pub blames_existing: bool,
    /// Which readers it affects. `None` if the rule is not about reading.
    pub direction: Option<Direction>,
    /// Whether the response of a method contains the element. Responses go the opposite way, so the
    /// violation counts in any direction.
    pub is_in_response: bool,
    /// What happens to a value in the worst case, if that is known.
    pub impact: Option<Impact>,
    /// What Pulsar's broker logs, if it is asked and rejects the change. Only `pulsar` sets this.
    pub broker_rejection: Option<Box<BrokerFacts>>,
    /// Set if the violation is that a registry with Confluent's interface rejects the change.
    pub registry_rejection: Option<Box<RegistryRejection>>,
    /// Where the declaration is, and how to describe the violation.
    pub node: S,
}

impl<S> Violation<S> {
    /// Makes a violation that is not about reading. Its deduplication key follows from the first
    /// change.
    pub fn new(rule: &'static Rule, element: String, changes: Vec<Change>, node: S) -> Self {
        let dedup_key = match changes.first() {
            Some(change) => DedupKey::of(&change.property),
            None => DedupKey::Rule(rule.id),
        };
        Self {
            rule,
            levels: rule.levels,
            element,
            changes,
            dedup_key,
            is_undecided: rule.levels == Levels::Undecided,
            blames_existing: false,
            direction: None,
            is_in_response: false,
            impact: None,
            broker_rejection: None,
            registry_rejection: None,
            node,
        }
    }

    /// Marks the violation as a rejection, for which the registry may have a name.
    #[must_use]
    pub fn rejected_as(mut self, name: Option<&str>) -> Self {
        let name = name.map(str::to_owned);
        self.registry_rejection = Some(Box::new(RegistryRejection { name }));
        self
    }

    /// Says that it only counts for a strategy with this direction.
    #[must_use]
    pub fn in_direction(mut self, direction: Direction) -> Self {
        self.direction = Some(direction);
        self
    }

    /// Converts the node, so that violations about different languages fit into one list.
    pub fn map_node<T>(self, convert: impl FnOnce(S) -> T) -> Violation<T> {
        Violation {
            rule: self.rule,
            levels: self.levels,
            element: self.element,
            changes: self.changes,
            dedup_key: self.dedup_key,
            is_undecided: self.is_undecided,
            blames_existing: self.blames_existing,
            direction: self.direction,
            is_in_response: self.is_in_response,
            impact: self.impact,
            broker_rejection: self.broker_rejection,
            registry_rejection: self.registry_rejection,
            node: convert(self.node),
        }
    }

    /// Whether the violation is about a removed declaration.
    pub fn is_removal(&self) -> bool {
        self.changes.first().map(Change::kind) == Some(ChangeKind::Removal)
    }

    /// Whether the rules of Pulsar's broker or of Confluent's registry object to the change.
    pub fn is_rejected_by_server(&self) -> bool {
        self.broker_rejection.is_some() || self.registry_rejection.is_some()
    }

    /// Whether the violation counts for a strategy that asks about this direction.
    pub fn counts_for(&self, direction: Direction) -> bool {
        let counts_in_any_direction = self.is_in_response || self.direction.is_none();
        counts_in_any_direction || self.direction == Some(direction)
    }

    /// Whether the violation counts for a strategy that asks about these directions.
    pub fn counts_for_any(&self, asked: &[Direction]) -> bool {
        asked.iter().any(|direction| self.counts_for(*direction))
    }

    /// Whether the violation would count for these directions even if it were in no response.
    pub fn is_asked_directly(&self, asked: &[Direction]) -> bool {
        self.direction
            .is_none_or(|direction| asked.contains(&direction))
    }
}

/// Why a registry with Confluent's interface rejects a change.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RegistryRejection {
    /// The registry's name for it, such as `MESSAGE_REMOVED`. Some registries give none.
    pub name: Option<String>,
}

/// What a violation is about. Several rules may have something to say about it, but users get only
/// one finding: a removed field is not also reported as one that is not reserved.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum DedupKey {
    /// The declaration was added, removed, moved, renamed or renumbered.
    Identity,
    /// Any other of its properties changed.
    Property(Property),
    /// The root message was replaced. All such violations belong together, even if their elements
    /// differ.
    Root,
    /// Something that only the rule with this id describes.
    Rule(&'static str),
}

impl DedupKey {
    /// Returns the deduplication key of a violation about this property.
    pub fn of(property: &Property) -> Self {
        if property.is_identity() {
            Self::Identity
        } else {
            Self::Property(property.clone())
        }
    }
}
