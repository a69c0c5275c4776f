//! Numeric values and their validation rules.
//!
//! Every number is mapped to an integer *position* such that order is preserved and adjacent values
//! differ by one. This makes `gt: x` equivalent to `gte: x + 1` for every type, with no rounding.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use itertools::Itertools;

use super::answer::Answer;
use crate::lang::protobuf::annotations::options::OptionValue;

/// A second in nanoseconds.
const SECOND: i128 = 1_000_000_000;

/// The longest valid duration: 10,000 years.
const MAX_DURATION: i128 = 315_576_000_000 * SECOND;

/// The valid timestamps: the years 1 to 9999.
const TIMESTAMPS: Positions = -62_135_596_800 * SECOND..=253_402_300_800 * SECOND - 1;

/// The assumed range for the time of validation: the years 2020 to 2200.
const NOW: Positions = 1_577_836_800 * SECOND..=7_258_118_400 * SECOND;

/// A sentinel for a missing bound. Larger than any position, but far from overflowing.
pub const UNLIMITED: i128 = 1 << 100;

pub type Positions = RangeInclusive<i128>;

/// A numeric type, which determines how values map to positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scale {
    Bool,
    Int32,
    Int64,
    Uint32,
    Uint64,
    /// A `float`. Its position is the bit pattern of its magnitude, negated for negative numbers.
    Float,
    /// A `double`, mapped to a position in the same way as [`Self::Float`].
    Double,
    /// A duration. Its position is its length in nanoseconds.
    Duration,
    /// A timestamp. Its position is the number of nanoseconds since the Unix epoch.
    Timestamp,
}

impl Scale {
    /// Returns the full range of positions, including the infinities.
    pub fn positions(self) -> Positions {
        match self {
            Self::Bool => 0..=1,
            Self::Int32 => i32::MIN.into()..=i32::MAX.into(),
            Self::Int64 => i64::MIN.into()..=i64::MAX.into(),
            Self::Uint32 => 0..=u32::MAX.into(),
            Self::Uint64 => 0..=u64::MAX.into(),
            Self::Float | Self::Double => {
                self.float_position(f64::NEG_INFINITY)..=self.float_position(f64::INFINITY)
            }
            Self::Duration => -MAX_DURATION..=MAX_DURATION,
            Self::Timestamp => TIMESTAMPS,
        }
    }

    pub fn is_floating(self) -> bool {
        matches!(self, Self::Float | Self::Double)
    }

    /// Whether this is an integer type, for which a number's position is the number itself.
    pub fn is_integer(self) -> bool {
        !self.is_floating() && !matches!(self, Self::Duration | Self::Timestamp)
    }

    /// Parses a number in a rule into its position. Returns `None` if it is invalid for this type.
    pub fn read(self, value: &OptionValue) -> Option<i128> {
        let position = match self {
            Self::Bool => value.word().parse::<bool>().ok()?.into(),
            Self::Int32 | Self::Int64 | Self::Uint32 | Self::Uint64 => value.word().parse().ok()?,
            Self::Float => self.float_position(value.word().parse::<f32>().ok()?.into()),
            Self::Double => self.float_position(value.word().parse().ok()?),
            Self::Duration | Self::Timestamp => read_nanoseconds(value)?,
        };
        // The range check also rejects NaN, whose bit pattern is greater than infinity's.
        if !self.positions().contains(&position) {
            return None;
        }
        Some(position)
    }

    /// Formats the number at `position` for an example.
    pub fn show(self, position: i128) -> String {
        match self {
            Self::Bool => (position != 0).to_string(),
            Self::Int32 | Self::Int64 | Self::Uint32 | Self::Uint64 => position.to_string(),
            Self::Float | Self::Double => self.show_float(self.float_at(position)),
            Self::Duration | Self::Timestamp => show_seconds(position),
        }
    }

    /// Returns the positions worth testing against the given `limits`, simplest first.
    ///
    /// Rules treat all numbers between two adjacent limits the same, so these positions represent
    /// every number.
    pub fn around(self, limits: &BTreeSet<i128>) -> Vec<i128> {
        let mut positions = BTreeSet::new();
        for &limit in limits {
            positions.extend([limit - 1, limit, limit + 1]);
            positions.extend(self.whole_numbers_near(limit));
        }
        for (&low, &high) in limits.iter().tuple_windows() {
            positions.insert(self.middle(low, high));
        }

        let mut positions = Vec::from_iter(positions);
        positions
            .sort_by_cached_key(|&position| (self.show(position).len(), position.unsigned_abs()));
        positions
    }

    /// Returns the whole numbers or seconds on both sides of a position.
    fn whole_numbers_near(self, position: i128) -> [i128; 3] {
        if self.is_floating() {
            let whole = self.float_at(position).floor();
            return [whole - 1.0, whole, whole + 1.0].map(|number| self.float_position(number));
        }
        let unit = if self.is_integer() { 1 } else { SECOND };
        let whole = position - position.rem_euclid(unit);
        [whole - unit, whole, whole + unit]
    }

    /// Returns a number between `low` and `high` for use in an example. For integers, this is
    /// `low`, because a number next to a bound makes a better example.
    fn middle(self, low: i128, high: i128) -> i128 {
        if self.is_floating() {
            // Round the midpoint to two significant digits for readability. The result may fall
            // outside a narrow range, which is harmless.
            let exact = self.float_at(low).midpoint(self.float_at(high));
            self.float_position(format!("{exact:.1e}").parse().unwrap_or(exact))
        } else if self.is_integer() || high - low > SECOND {
            low
        } else {
            low.midpoint(high)
        }
    }

    #[expect(clippy::cast_possible_truncation, reason = "it is meant to round")]
    fn float_position(self, number: f64) -> i128 {
        let magnitude = match self {
            Self::Float => i128::from((number.abs() as f32).to_bits()),
            _ => i128::from(number.abs().to_bits()),
        };
        if number < 0.0 { -magnitude } else { magnitude }
    }

    fn float_at(self, position: i128) -> f64 {
        let bits = position.unsigned_abs();
        let magnitude = match self {
            Self::Float => u32::try_from(bits).map_or(f64::NAN, |bits| f32::from_bits(bits).into()),
            _ => u64::try_from(bits).map_or(f64::NAN, f64::from_bits),
        };
        if position < 0 { -magnitude } else { magnitude }
    }

    #[expect(clippy::cast_possible_truncation, reason = "it came from a `float`")]
    fn show_float(self, number: f64) -> String {
        if number.is_infinite() {
            let sign = if number < 0.0 { "-" } else { "" };
            return format!("{sign}infinity");
        }
        // `Debug` uses an exponent where `Display` would write hundreds of zeros.
        let text = match self {
            Self::Float => format!("{:?}", number as f32),
            _ => format!("{number:?}"),
        };
        text.trim_end_matches(".0").to_owned()
    }
}

/// Reads a `Duration` or a `Timestamp`.
fn read_nanoseconds(value: &OptionValue) -> Option<i128> {
    if !matches!(value, OptionValue::Message(_)) {
        return None;
    }

    let mut seconds = 0;
    let mut nanos = 0;
    for (name, part) in value.fields() {
        let number = i128::from(part.word().parse::<i64>().ok()?);
        match name {
            "seconds" => seconds = number,
            "nanos" => nanos = number,
            _ => return None,
        }
    }
    Some(seconds * SECOND + nanos)
}

/// Formats nanoseconds as a JSON duration: `1.5s`.
fn show_seconds(nanoseconds: i128) -> String {
    let sign = if nanoseconds < 0 { "-" } else { "" };
    let magnitude = nanoseconds.abs();
    let decimal = format!("{}.{:09}", magnitude / SECOND, magnitude % SECOND);
    let shortest = decimal.trim_end_matches('0').trim_end_matches('.');
    format!("{sign}{shortest}s")
}

/// A numeric field value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Number {
    /// The number at this position.
    At(i128),
    /// A timestamp, in nanoseconds relative to the time of validation.
    FromNow(i128),
    Nan,
}

/// A constraint on a number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NumberCheck {
    /// The number must be within a range. Used for `gt`, `gte`, `lt`, `lte` and `finite`.
    Inside(Positions),
    /// The number must be outside a range. Used when a rule's lower bound is greater than its upper
    /// bound.
    Outside(Positions),
    /// The number must be in a set. Used for `const`, `in` and `defined_only`.
    In(BTreeSet<i128>),
    /// The number must not be in a set. Used for `not_in`.
    NotIn(BTreeSet<i128>),
    /// The timestamp must be within a range of nanoseconds relative to the time of validation. Used
    /// for `within`, `lt_now` and `gt_now`.
    FromNow(Positions),
}

impl NumberCheck {
    /// Whether `number` passes. For a timestamp, the answer is unknown if it depends on the time of
    /// validation.
    pub fn allows(&self, number: Number) -> Answer {
        // The time of validation is only known approximately, so an absolute time maps to a range
        // of offsets, and an offset to a range of positions.
        let positions;
        let from_now;
        match number {
            Number::At(position) => {
                positions = position..=position;
                from_now = position - NOW.end()..=position - NOW.start();
            }
            Number::FromNow(offset) => {
                positions = NOW.start() + offset..=NOW.end() + offset;
                from_now = offset..=offset;
            }
            Number::Nan => return matches!(self, Self::NotIn(_)).into(),
        }

        match (self, number) {
            (Self::Inside(allowed), _) => is_inside(&positions, allowed),
            (Self::FromNow(allowed), _) => is_inside(&from_now, allowed),
            (Self::Outside(rejected), _) => match is_inside(&positions, rejected) {
                Answer::Yes => Answer::No,
                Answer::Unknown => Answer::Unknown,
                Answer::No => Answer::Yes,
            },
            (Self::In(listed), Number::At(position)) => listed.contains(&position).into(),
            (Self::NotIn(listed), Number::At(position)) => (!listed.contains(&position)).into(),
            (Self::In(_) | Self::NotIn(_), _) => Answer::Unknown,
        }
    }

    /// Whether this check trivially implies `other`.
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Inside(narrow), Self::Inside(wide))
            | (Self::FromNow(narrow), Self::FromNow(wide)) => {
                is_inside(narrow, wide) == Answer::Yes
            }
            _ => self == other,
        }
    }

    /// Returns the positions at which this check can switch between passing and failing. For
    /// [`Self::FromNow`], they are relative to the time of validation.
    pub fn limits(&self) -> Vec<i128> {
        match self {
            Self::Inside(range) | Self::Outside(range) | Self::FromNow(range) => {
                // For `gt` and `lt`, the bound as written lies just outside the range.
                let first = *range.start();
                let last = *range.end();
                vec![first - 1, first, last, last + 1]
            }
            Self::In(listed) | Self::NotIn(listed) => listed.iter().copied().collect(),
        }
    }
}

/// Whether a number known only to be within `possible` lies in `range`.
fn is_inside(possible: &Positions, range: &Positions) -> Answer {
    if range.contains(possible.start()) && range.contains(possible.end()) {
        Answer::Yes
    } else if range.is_empty() || possible.end() < range.start() || possible.start() > range.end() {
        Answer::No
    } else {
        Answer::Unknown
    }
}
