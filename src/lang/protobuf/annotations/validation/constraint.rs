//! A normalized representation of validation rules, and their evaluation.

use super::answer::Answer;
use super::family::Family;
use super::mask::MaskCheck;
use super::number::{Number, NumberCheck};
use super::text::TextCheck;
use crate::lang::text::Budget;

/// A rule for a field, or for its items, keys or values.
#[derive(Clone, Debug)]
pub struct Constraint {
    pub check: Check,
    pub exemption: Exemption,
    /// The rule as written, or `None` if it is implied rather than set in the field's options.
    pub written: Option<WrittenRule>,
}

/// A rule as the user wrote it.
#[derive(Clone, Debug)]
pub struct WrittenRule {
    pub family: Family,
    /// The name and value: `items.max_len = 10`.
    pub text: String,
}

/// The values that a rule skips.
#[derive(Clone, Copy, Debug, Default)]
pub struct Exemption {
    /// Whether an unset field is skipped. If not, it is validated as zero.
    pub unset: bool,
    /// Whether zero and empty values are skipped.
    pub zero: bool,
}

/// The condition that a rule enforces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Check {
    /// A field with presence must be set.
    IsSet,
    /// A field without presence must not be zero or empty.
    IsNotZero,
    Number(NumberCheck),
    Text(TextCheck),
    Mask(MaskCheck),
    /// A limit on the size of a string, list or map.
    Size(Measure, SizeLimit),
    /// List items must be distinct.
    Unique,
    /// The text of a CEL expression or predefined rule. It can only be compared for equality.
    Opaque(String),
    /// The text of an unparsable rule. It could require anything, including that the field is set.
    Malformed(String),
    /// An unknown constraint imposed by a message-level expression.
    OfMessage,
}

/// The unit of a size limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    Characters,
    Bytes,
    /// The items of a list, or the pairs of a map.
    Items,
}

/// An inclusive lower or upper bound on a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizeLimit {
    AtLeast(u64),
    AtMost(u64),
}

impl SizeLimit {
    fn allows(self, size: u64) -> bool {
        match self {
            Self::AtLeast(least) => size >= least,
            Self::AtMost(most) => size <= most,
        }
    }

    /// Returns the complement of this limit, or `None` if it allows every size.
    pub fn opposite(self) -> Option<Self> {
        match self {
            Self::AtLeast(least) => least.checked_sub(1).map(Self::AtMost),
            Self::AtMost(most) => most.checked_add(1).map(Self::AtLeast),
        }
    }
}

/// A value to test rules against. Strings are found by search instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sample {
    /// The field is not set.
    Unset,
    /// The zero value of the type: zero, false or empty.
    Zero,
    /// A non-zero number.
    Number(Number),
    /// The paths of a non-empty field mask.
    Mask(Vec<String>),
    /// A list or map with this many distinct items or keys.
    DistinctItems(u64),
    /// A list with this many copies of one item (at least two).
    EqualItems(u64),
    /// An arbitrary message.
    Message,
}

impl Sample {
    /// Returns the position of a numeric sample, unless it is NaN or a relative time.
    pub fn position(&self) -> Option<i128> {
        match self {
            Self::Number(Number::At(position)) => Some(*position),
            _ => None,
        }
    }
}

impl Constraint {
    /// Creates a rule that is implied rather than set in the field's options.
    pub fn implicit(check: Check, exemption: Exemption) -> Self {
        Self {
            check,
            exemption,
            written: None,
        }
    }

    pub fn applies_to(&self, sample: &Sample) -> bool {
        match sample {
            Sample::Unset => !self.exemption.unset,
            Sample::Zero => !self.exemption.zero,
            _ => true,
        }
    }

    /// Whether `sample` passes. The answer is unknown if the check is opaque or applies to a
    /// different type.
    pub fn allows(&self, sample: &Sample, budget: &mut Budget) -> Answer {
        if !self.applies_to(sample) {
            return Answer::Yes;
        }

        let is_zero = matches!(sample, Sample::Unset | Sample::Zero);
        match (&self.check, sample) {
            (Check::IsSet, _) => (*sample != Sample::Unset).into(),
            (Check::IsNotZero, _) => (!is_zero).into(),
            (Check::Unique, _) => (!matches!(sample, Sample::EqualItems(_))).into(),

            (Check::Number(check), _) if is_zero => check.allows(Number::At(0)),
            (Check::Mask(check), _) if is_zero => check.allows(&[]).into(),
            (Check::Size(_, limit), _) if is_zero => limit.allows(0).into(),
            (Check::Text(check), _) if is_zero => check.allows_empty(budget),

            (Check::Number(check), Sample::Number(number)) => check.allows(*number),
            (Check::Mask(check), Sample::Mask(paths)) => check.allows(paths).into(),
            (Check::Size(_, limit), Sample::DistinctItems(size) | Sample::EqualItems(size)) => {
                limit.allows(*size).into()
            }
            _ => Answer::Unknown,
        }
    }
}

impl Check {
    /// Whether this check trivially implies `other`.
    ///
    /// This avoids a search for most rules, and is the only way to compare opaque rules.
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Number(narrow), Self::Number(wide)) => narrow.implies(wide),
            (Self::Text(narrow), Self::Text(wide)) => narrow.implies(wide),
            _ => self == other,
        }
    }
}
