//! The input size limit, which stops malicious or accidental inputs from exhausting memory.

use std::fmt;
use std::str::FromStr;

use crate::model::{ErrorKind, InputError, InvalidValue, Origin};

/// The maximum size of an input and its imports. Defaults to 256 MiB, far larger than real schemas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MaxSize(u64);

/// Size suffixes, largest first.
const UNITS: [(char, u64); 3] = [('G', 1 << 30), ('M', 1 << 20), ('K', 1 << 10)];

impl MaxSize {
    /// The highest supported limit, since text offsets are 32-bit.
    const LARGEST: Self = Self(2 << 30);

    /// Returns the limit in bytes.
    pub fn bytes(self) -> u64 {
        self.0
    }

    /// Fails if `size` exceeds the limit.
    pub(crate) fn check(self, size: u64, input: &Origin) -> Result<(), InputError> {
        if size > self.0 {
            Err(self.exceeded(input))
        } else {
            Ok(())
        }
    }

    /// Returns the error for an input that exceeds the limit, alone or with its imports.
    pub(crate) fn exceeded(self, input: &Origin) -> InputError {
        let message = format!("is larger than the limit of {self}, which includes imports");
        InputError::new(ErrorKind::TooLarge, input, message).help(format!(
            "raise the limit with `--max-input-size SIZE`, up to {}",
            Self::LARGEST
        ))
    }
}

impl Default for MaxSize {
    fn default() -> Self {
        Self(256 << 20)
    }
}

impl fmt::Display for MaxSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match UNITS
            .iter()
            .find(|(_, unit)| self.0 >= *unit && self.0.is_multiple_of(*unit))
        {
            Some((suffix, unit)) => write!(f, "{}{suffix}", self.0 / unit),
            None => self.0.fmt(f),
        }
    }
}

impl FromStr for MaxSize {
    type Err = InvalidValue;

    /// Parses a byte count with an optional, case-insensitive `K`, `M` or `G` suffix.
    fn from_str(text: &str) -> Result<Self, InvalidValue> {
        let expected = || {
            let largest = Self::LARGEST;
            InvalidValue(format!(
                "expected a number of bytes from 1 to {largest}, such as 65536 or 64K"
            ))
        };

        let (digits, unit) = split_unit(text);
        // `parse` would accept a leading sign.
        if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return Err(expected());
        }
        let number: u64 = digits.parse().map_err(|_| expected())?;

        let size = Self(number.saturating_mul(unit));
        if size.0 == 0 || size > Self::LARGEST {
            return Err(expected());
        }
        Ok(size)
    }
}

/// Splits a size such as `64K` into its digits and multiplier.
fn split_unit(text: &str) -> (&str, u64) {
    for (suffix, unit) in UNITS {
        if let Some(digits) = text.strip_suffix([suffix, suffix.to_ascii_lowercase()]) {
            return (digits, unit);
        }
    }
    (text, 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_sizes() {
        for (text, bytes, shown) in [
            ("1", 1, "1"),
            ("1023", 1023, "1023"),
            ("1024", 1024, "1K"),
            ("64k", 65_536, "64K"),
            ("256M", 256 << 20, "256M"),
            ("1024M", 1 << 30, "1G"),
            ("2G", 2 << 30, "2G"),
        ] {
            let size: MaxSize = text.parse().expect(text);
            assert_eq!((size.bytes(), size.to_string().as_str()), (bytes, shown));
        }
        assert_eq!(MaxSize::default().to_string(), "256M");
    }

    #[test]
    fn invalid_sizes() {
        for text in [
            "",
            "K",
            "-1",
            "+1",
            "1.5M",
            "1MB",
            "M1",
            "1 M",
            "x",
            "é",
            "99999999999999999999",
        ] {
            assert!(
                text.parse::<MaxSize>()
                    .expect_err(text)
                    .to_string()
                    .contains("a number of bytes"),
                "{text}"
            );
        }
        for text in ["0", "0G", "3G", "2147483649", "9999999999999999999G"] {
            assert!(
                text.parse::<MaxSize>()
                    .expect_err(text)
                    .to_string()
                    .contains("from 1 to 2G"),
                "{text}"
            );
        }
    }
}
