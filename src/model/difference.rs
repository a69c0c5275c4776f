//! What a comparison of two versions finds.
//!
//! Differences have no level and no prose. `check` judges them, merges those that describe the same
//! edit, and only then puts them into words as findings.

use serde::Serialize;
use strum::{Display, IntoStaticStr};

use super::broker::BrokerFacts;
use super::old_new::OldNew;
use super::rule::{Levels, Rule};
use super::strategy::Direction;

/// A place where a rule applies.
#[derive(Clone, Debug)]
pub struct Difference {
    /// The rule that applies.
    pub rule: &'static Rule,
    /// Usually the levels of the rule. They are raised for a rule about JSON if a method with an
    /// HTTP route uses the element.
    pub levels: Levels,
    /// The full name of the edited declaration, as in the proposed schema if it is still there.
    pub element: String,
    /// What was done to the element.
    pub edit: Edit,
    /// Whether the difference is that something could not be compared.
    pub is_undecided: bool,
    /// Which readers it affects. `None` if the rule is not about reading.
    pub direction: Option<Direction>,
    /// Whether it was found in the response of a method. Responses go the opposite way, so it
    /// counts in any direction.
    pub is_in_response: bool,
    /// What happens to a value in the worst case, if that is known.
    pub impact: Option<Impact>,
    /// The old and the new value, such as `int32` and `string`. `from` and `to` in `protoward.toml`
    /// refer to them.
    pub values: Option<OldNew<String>>,
    /// What the values do not say, such as a difference inside a replaced type:
    /// `shop.Payment.cents: int32 to int64`.
    pub details: Box<[String]>,
    /// The values in the line that the broker would log.
    pub facts: BrokerFacts,
}

impl Difference {
    /// Makes a difference without any details, which is not merged with those of other rules.
    pub fn new(rule: &'static Rule, element: String) -> Self {
        Self {
            rule,
            levels: rule.levels,
            element,
            edit: Edit::Other(rule.id),
            is_undecided: rule.levels == Levels::Undecided,
            direction: None,
            is_in_response: false,
            impact: None,
            values: None,
            details: Box::default(),
            facts: BrokerFacts::default(),
        }
    }

    /// Whether the difference counts for a strategy that asks about this direction.
    pub fn counts_for(&self, direction: Direction) -> bool {
        let counts_in_any_direction = self.is_in_response || self.direction.is_none();
        counts_in_any_direction || self.direction == Some(direction)
    }
}

/// What was done to an element. If several rules describe the same edit, there is only one finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Edit {
    /// It was added, removed, renamed or renumbered.
    Identity,
    /// It has another type.
    Type,
    /// The root message was replaced. All such differences are one edit, even if their elements
    /// differ.
    Root,
    /// Something that only the rule with this id describes.
    Other(&'static str),
}

/// What happens to a value, from harmless to worst.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, IntoStaticStr, Display, Serialize,
)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Impact {
    /// The reader gets the value that was written.
    None,
    /// The reader does not see the value.
    Lost,
    /// The reader sees another value.
    Misread,
    /// The reader fails to parse the message, or the call fails.
    Refused,
}
