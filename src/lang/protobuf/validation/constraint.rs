//! One validation rule, whichever way it is written, and whether it accepts a value.

use super::answer::Answer;
use super::budget::Budget;
use super::family::Family;
use super::mask::MaskCheck;
use super::number::{Number, NumberCheck};
use super::text::TextCheck;

/// A rule for a field, or for its items, keys or values.
#[derive(Clone, Debug)]
pub struct Constraint {
    /// What it demands.
    pub check: Check,
    /// The values that it does not look at.
    pub exemption: Exemption,
    /// How it is written. `None` if it follows from something other than the options of the field.
    pub written: Option<WrittenRule>,
}

/// A rule as users know it.
#[derive(Clone, Debug)]
pub struct WrittenRule {
    /// The library that it belongs to.
    pub family: Family,
    /// Its name and value: `items.max_len = 10`.
    pub text: String,
}

/// The values that a rule does not look at.
#[derive(Clone, Copy, Debug, Default)]
pub struct Exemption {
    /// A field that is not set. Otherwise, it is validated as if it were zero.
    pub unset: bool,
    /// Zero, or an empty value.
    pub zero: bool,
}

/// What a rule demands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Check {
    /// That a field with presence is set.
    IsSet,
    /// That a field without presence is not zero or empty.
    IsNotZero,
    Number(NumberCheck),
    Text(TextCheck),
    Mask(MaskCheck),
    /// A limit for the size of a string, list or map.
    Size(Measure, SizeLimit),
    /// That the items of a list differ.
    Unique,
    /// A CEL expression or a predefined rule, with its text. It is only known to equal itself.
    Opaque(String),
    /// Something that cannot be read, with its text. It may even demand that the field is set.
    Malformed(String),
    /// Whatever an expression of the message demands of the field.
    OfMessage,
}

/// What a size counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    Characters,
    Bytes,
    /// The items of a list, or the pairs of a map.
    Items,
}

/// One end of the allowed sizes.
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

    /// The limit that allows exactly the other sizes. `None` if there are none.
    pub fn opposite(self) -> Option<Self> {
        match self {
            Self::AtLeast(least) => least.checked_sub(1).map(Self::AtMost),
            Self::AtMost(most) => most.checked_add(1).map(Self::AtLeast),
        }
    }
}

/// A value to try rules with. Strings are not among them, because those are searched for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sample {
    /// The field is not set.
    Unset,
    /// Zero, false or empty, whatever the type is.
    Zero,
    /// Any other number.
    Number(Number),
    /// Any other field mask, with its paths.
    Mask(Vec<String>),
    /// A list or map with so many items or keys, which all differ.
    DistinctItems(u64),
    /// A list that has one item so many times, at least twice.
    EqualItems(u64),
    /// Some message, of which nothing else is known.
    Message,
}

impl Sample {
    /// The position of the number, if it is an ordinary one.
    pub fn position(&self) -> Option<i128> {
        match self {
            Self::Number(Number::At(position)) => Some(*position),
            _ => None,
        }
    }
}

impl Constraint {
    /// Makes a rule that no option of the field states.
    pub fn implicit(check: Check, exemption: Exemption) -> Self {
        Self {
            check,
            exemption,
            written: None,
        }
    }

    /// Whether it looks at a value at all.
    pub fn applies_to(&self, sample: &Sample) -> bool {
        match sample {
            Sample::Unset => !self.exemption.unset,
            Sample::Zero => !self.exemption.zero,
            _ => true,
        }
    }

    /// Whether a value passes. That is unknown if the check is not understood, or is for values of
    /// another type.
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
    /// Whether it is plain to see that each value that passes also passes another check.
    ///
    /// This spares most rules a search, and it is all that is known about opaque ones.
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Number(narrow), Self::Number(wide)) => narrow.implies(wide),
            (Self::Text(narrow), Self::Text(wide)) => narrow.implies(wide),
            _ => self == other,
        }
    }
}
