//! Exact decimal numbers. With floating point, 0.3 would be no multiple of 0.1, and 2^63 would equal the largest `long`.

use std::cmp::Ordering;
use std::fmt;

/// The number `digits` × 10^`exponent`. The digits have no trailing zero, so equal numbers have equal fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Decimal {
    digits: i128,
    exponent: i32,
}

impl Decimal {
    pub const ZERO: Self = Self::new(0, 0);
    pub const ONE: Self = Self::new(1, 0);

    pub const fn new(mut digits: i128, mut exponent: i32) -> Self {
        if digits == 0 {
            exponent = 0;
        }
        while digits != 0 && digits % 10 == 0 {
            digits /= 10;
            exponent += 1;
        }
        Self { digits, exponent }
    }

    /// Parses a number of JSON. One with more than 38 digits is rounded to a double, as in most validators. Returns `None`
    /// if it is too large for that.
    pub fn parse(text: &str) -> Option<Self> {
        let rounded: f64 = text.parse().ok()?;
        if rounded.is_normal() {
            Self::exact(text).or_else(|| Self::of_float(rounded))
        } else {
            Self::of_float(rounded)
        }
    }

    /// Returns the shortest decimal that rounds to `number`. `None` if it is not finite.
    pub fn of_float(number: f64) -> Option<Self> {
        Self::exact(&format!("{number:e}"))
    }

    fn exact(text: &str) -> Option<Self> {
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let fraction = fraction.trim_end_matches('0');
        let exponent = exponent.parse::<i32>().ok()? - i32::try_from(fraction.len()).ok()?;
        let digits: i128 = format!("{whole}{fraction}").parse().ok()?;
        (digits != i128::MIN).then(|| Self::new(digits, exponent))
    }

    pub fn is_integer(self) -> bool {
        self.exponent >= 0
    }

    /// Returns a whole number that is not negative, limited to `most`.
    pub fn to_count(self, most: u64) -> Option<u64> {
        if !self.is_integer() || self.digits < 0 {
            return None;
        }
        let count = self.scaled(0).and_then(|count| u64::try_from(count).ok());
        Some(count.map_or(most, |count| count.min(most)))
    }

    /// `step` must be positive.
    pub fn is_multiple_of(self, step: Self) -> bool {
        if self.digits == 0 {
            return true;
        }
        // What the digits do not supply of the step must come from the powers of ten.
        let mut rest = step.digits / gcd(self.digits, step.digits);
        let tens = self.exponent - step.exponent;
        for _ in 0..tens.min(128) {
            rest /= gcd(rest, 10);
        }
        tens >= 0 && rest == 1
    }

    /// Returns the least common multiple of two positive numbers, unless it has too many digits.
    pub fn common_multiple(self, other: Self) -> Option<Self> {
        let exponent = self.exponent.min(other.exponent);
        let (one, other) = (self.scaled(exponent)?, other.scaled(exponent)?);
        let digits = (one / gcd(one, other)).checked_mul(other)?;
        Some(Self::new(digits, exponent))
    }

    /// Divides by a positive `step`, and rounds toward zero. `None` if the result has too many digits.
    pub fn steps(self, step: Self) -> Option<i128> {
        let exponent = self.exponent.min(step.exponent);
        let dividend = self.scaled(exponent)?;
        Some(step.scaled(exponent).map_or(0, |step| dividend / step))
    }

    pub fn times(self, factor: i128) -> Option<Self> {
        Some(Self::new(self.digits.checked_mul(factor)?, self.exponent))
    }

    /// Returns the digits for an `exponent` that is not greater than this number's.
    fn scaled(self, exponent: i32) -> Option<i128> {
        if self.digits == 0 {
            return Some(0);
        }
        let power = u32::try_from(self.exponent - exponent).ok()?;
        self.digits.checked_mul(10_i128.checked_pow(power)?)
    }
}

fn gcd(mut one: i128, mut other: i128) -> i128 {
    while other != 0 {
        (one, other) = (other, one % other);
    }
    one.saturating_abs()
}

impl Ord for Decimal {
    fn cmp(&self, other: &Self) -> Ordering {
        let exponent = self.exponent.min(other.exponent);
        // A number that overflows is further from zero than the other, so its sign decides.
        match (self.scaled(exponent), other.scaled(exponent)) {
            (Some(one), Some(other)) => one.cmp(&other),
            (None, _) => self.digits.cmp(&0),
            (_, None) => 0.cmp(&other.digits),
        }
    }
}

impl PartialOrd for Decimal {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Formats the number as JSON.
impl fmt::Display for Decimal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { digits, exponent } = *self;
        let zeros = exponent.unsigned_abs() as usize;
        match exponent {
            0..=20 => write!(formatter, "{digits}{}", "0".repeat(zeros)),
            -20..0 => {
                let padded = format!("{:0>1$}", digits.unsigned_abs(), zeros + 1);
                let (whole, fraction) = padded.split_at(padded.len() - zeros);
                let sign = if digits < 0 { "-" } else { "" };
                write!(formatter, "{sign}{whole}.{fraction}")
            }
            _ => write!(formatter, "{digits}e{exponent}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn number(float: f64) -> Decimal {
        Decimal::of_float(float).expect("finite")
    }

    #[test]
    fn order_and_text() {
        let floats = [-1e308, -2.5, -1e-300, 0.0, 1e-300, 0.05, 1.0, 120.0, 1e308];
        for (index, &float) in floats.iter().enumerate() {
            assert_eq!(number(float).to_string().parse(), Ok(float));
            for &greater in &floats[index + 1..] {
                assert!(number(float) < number(greater), "{float} {greater}");
                assert!(number(greater) > number(float), "{float} {greater}");
            }
        }
    }

    #[test]
    fn multiples_are_exact() {
        assert!(number(0.3).is_multiple_of(number(0.1)));
        assert!(number(1e308).is_multiple_of(number(0.25)));
        assert!(!number(1e308).is_multiple_of(number(3.0)));
        assert!(!number(0.5).is_multiple_of(number(1.0)));
        assert_eq!(number(0.4).common_multiple(number(0.6)), Some(number(1.2)));
    }
}
