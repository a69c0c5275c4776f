//! What a rule says about some changes.
//!
//! Claims have no level and no prose. `check` judges them, merges those about the same concern, and
//! only then puts them into words as findings.

use super::change::{Change, Property};
use super::impact::Impact;
use crate::model::{BrokerFacts, Direction, Levels, Rule};

/// Some changes of one declaration that a rule understands, and whom they affect.
///
/// `S` is the site of the claim: whatever its schema language needs to find the declaration in the
/// text, and to put the claim into words.
#[derive(Clone, Debug)]
pub struct Claim<S> {
    /// The rule that makes the claim.
    pub rule: &'static Rule,
    /// Usually the levels of the rule. They are raised for a rule about JSON if a method with an
    /// HTTP route uses the element.
    pub levels: Levels,
    /// The full name of the edited declaration, as in the proposed schema if it is still there.
    pub element: String,
    /// The changes, with the most important one first. There are none if a schema is refused as a
    /// whole, or could not be compared.
    pub changes: Vec<Change>,
    /// Claims about the same element with the same concern become one finding.
    pub concern: Concern,
    /// Whether the claim is that something could not be compared.
    pub is_undecided: bool,
    /// Whether the existing version is at fault, so that no edit of the proposed one can help: it
    /// is invalid, or has a construct that is not supported.
    pub blames_existing: bool,
    /// Which readers it affects. `None` if the rule is not about reading.
    pub direction: Option<Direction>,
    /// Whether the response of a method contains the element. Responses go the opposite way, so the
    /// claim counts in any direction.
    pub is_in_response: bool,
    /// What happens to a value in the worst case, if that is known.
    pub impact: Option<Impact>,
    /// What Pulsar's broker logs, if it is asked and rejects the change. Only `pulsar` sets this.
    pub broker_rejection: Option<Box<BrokerFacts>>,
    /// Set if the claim is that a registry with Confluent's interface refuses the change.
    pub registry_refusal: Option<Box<RegistryRefusal>>,
    /// Where the declaration is, and how to describe the claim.
    pub site: S,
}

impl<S> Claim<S> {
    /// Makes a claim that is not about reading. Its concern follows from the first change.
    pub fn new(rule: &'static Rule, element: String, changes: Vec<Change>, site: S) -> Self {
        let concern = match changes.first() {
            Some(change) => Concern::of(&change.property),
            None => Concern::Rule(rule.id),
        };
        Self {
            rule,
            levels: rule.levels,
            element,
            changes,
            concern,
            is_undecided: rule.levels == Levels::Undecided,
            blames_existing: false,
            direction: None,
            is_in_response: false,
            impact: None,
            broker_rejection: None,
            registry_refusal: None,
            site,
        }
    }

    /// Marks the claim as a refusal, for which the registry may have a name.
    #[must_use]
    pub fn refused_as(mut self, name: Option<&str>) -> Self {
        let name = name.map(str::to_owned);
        self.registry_refusal = Some(Box::new(RegistryRefusal { name }));
        self
    }

    /// Says that it only counts for a strategy with this direction.
    #[must_use]
    pub fn in_direction(mut self, direction: Direction) -> Self {
        self.direction = Some(direction);
        self
    }

    /// Converts the site, so that claims about different languages fit into one list.
    pub fn map_site<T>(self, convert: impl FnOnce(S) -> T) -> Claim<T> {
        Claim {
            rule: self.rule,
            levels: self.levels,
            element: self.element,
            changes: self.changes,
            concern: self.concern,
            is_undecided: self.is_undecided,
            blames_existing: self.blames_existing,
            direction: self.direction,
            is_in_response: self.is_in_response,
            impact: self.impact,
            broker_rejection: self.broker_rejection,
            registry_refusal: self.registry_refusal,
            site: convert(self.site),
        }
    }

    /// Whether the rules of Pulsar's broker or of Confluent's registry object to the change.
    pub fn is_refused_by_server(&self) -> bool {
        self.broker_rejection.is_some() || self.registry_refusal.is_some()
    }

    /// Whether the claim counts for a strategy that asks about this direction.
    pub fn counts_for(&self, direction: Direction) -> bool {
        let counts_in_any_direction = self.is_in_response || self.direction.is_none();
        counts_in_any_direction || self.direction == Some(direction)
    }

    /// Whether the claim counts for a strategy that asks about these directions.
    pub fn counts_for_any(&self, asked: &[Direction]) -> bool {
        asked.iter().any(|direction| self.counts_for(*direction))
    }

    /// Whether the claim would count for these directions even if it were in no response.
    pub fn is_asked_directly(&self, asked: &[Direction]) -> bool {
        self.direction
            .is_none_or(|direction| asked.contains(&direction))
    }
}

/// Why a registry with Confluent's interface refuses a change.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RegistryRefusal {
    /// The registry's name for it, such as `MESSAGE_REMOVED`. Some registries give none.
    pub name: Option<String>,
}

/// What a claim is about. Several rules may have something to say about it, but users get only one
/// finding: a removed field is not also reported as one that is not reserved.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Concern {
    /// The declaration was added, removed, moved, renamed or renumbered.
    Identity,
    /// Any other of its properties changed.
    Property(Property),
    /// The root message was replaced. All such claims belong together, even if their elements
    /// differ.
    Root,
    /// Something that only the rule with this id describes.
    Rule(&'static str),
}

impl Concern {
    /// Returns the concern of a claim about this property.
    pub fn of(property: &Property) -> Self {
        if property.is_identity() {
            Self::Identity
        } else {
            Self::Property(property.clone())
        }
    }
}
