//! Java's hexadecimal floating-point literals, which both languages allow in defaults.

/// Parses a hexadecimal float after the `0x` prefix: `1.8p1` is 1.5 × 2¹.
///
/// A mantissa wider than 53 bits may be rounded twice.
pub fn parse(text: &str) -> Option<f64> {
    const MAX_EXPONENT: i32 = 9_999;
    const BITS_PER_DIGIT: i32 = 4;

    let (mantissa, exponent) = text.split_once(['p', 'P'])?;
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    if whole.is_empty() && fraction.is_empty() {
        return None;
    }

    // Parse the mantissa as an integer and adjust the exponent to compensate.
    let mut value = 0.0;
    for digit in whole.chars().chain(fraction.chars()) {
        value = value * 16.0 + f64::from(digit.to_digit(16)?);
    }
    let exponent: i32 = exponent.parse().ok()?;
    let fraction_bits = BITS_PER_DIGIT * i32::try_from(fraction.len()).ok()?;
    let exponent = exponent.clamp(-MAX_EXPONENT, MAX_EXPONENT) - fraction_bits;

    Some(times_power_of_two(value, exponent))
}

/// Returns `value` × 2^`exponent`. Multiplies in steps, because the power alone can be out of range
/// for `f64` even if the result is not.
fn times_power_of_two(mut value: f64, mut exponent: i32) -> f64 {
    const MAX_STEP: i32 = 1_000;

    while exponent != 0 && value != 0.0 && value.is_finite() {
        let step = exponent.clamp(-MAX_STEP, MAX_STEP);
        value *= 2f64.powi(step);
        exponent -= step;
    }
    value
}
