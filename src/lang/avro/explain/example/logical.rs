//! Picks and displays values of logical types. If a unit changes, the raw value stays the same, so
//! only its interpretation shows the problem.

use chrono::DateTime;
use serde_json::Value;

use crate::lang::avro::compiler::{AvroKind, AvroType, Primitive};

const SECONDS_PER_DAY: i64 = 86_400;

/// 2024-01-01, in days since 1970.
const SAMPLE_DAY: i64 = 19_723;

/// The last byte of every sample decimal. A single digit fits any precision.
const SAMPLE_DIGIT: char = '\u{5}';

/// 0.05 as a `big-decimal`: the length 1, the digit, and the scale 2. Length and scale are zigzag-encoded.
const SAMPLE_BIG_DECIMAL: &str = "\u{2}\u{5}\u{4}";

/// Returns a sample value for a logical type, or `None` if the type needs no special value.
pub(super) fn sample(avro_type: &AvroType) -> Option<Value> {
    Some(match (avro_type.logical_type()?, &avro_type.kind) {
        ("date", AvroKind::Primitive(Primitive::Int)) => SAMPLE_DAY.into(),
        ("uuid", AvroKind::Primitive(Primitive::String)) => {
            "123e4567-e89b-12d3-a456-426614174000".into()
        }
        ("decimal", AvroKind::Primitive(Primitive::Bytes)) => SAMPLE_DIGIT.to_string().into(),
        ("big-decimal", AvroKind::Primitive(Primitive::Bytes)) => SAMPLE_BIG_DECIMAL.into(),
        ("decimal", AvroKind::Fixed(size)) => {
            let padding = "\0".repeat(size.checked_sub(1)? as usize);
            format!("{padding}{SAMPLE_DIGIT}").into()
        }
        (name, AvroKind::Primitive(Primitive::Long)) => {
            (SAMPLE_DAY * SECONDS_PER_DAY * ticks_per_second(name)?).into()
        }
        _ => return None,
    })
}

/// Displays a raw value as its logical type: `0.05`, `2024-01-01` or `500 (time-millis)`.
pub(super) fn display(avro_type: &AvroType, value: &Value) -> Option<String> {
    let name = avro_type.logical_type()?;
    match name {
        "decimal" if !matches!(avro_type.kind, AvroKind::Primitive(Primitive::String)) => decimal(
            value.as_str()?,
            avro_type.integer_property("scale").parse().ok()?,
        ),
        "big-decimal" if value == SAMPLE_BIG_DECIMAL => Some("0.05".to_owned()),
        "date" => format_time(value.as_i64()?.checked_mul(SECONDS_PER_DAY)?, "%F"),
        "time-millis" | "time-micros" => Some(format!("{value} ({name})")),
        _ => format_time(value.as_i64()?.div_euclid(ticks_per_second(name)?), "%FT%T"),
    }
}

fn ticks_per_second(logical_type: &str) -> Option<i64> {
    match logical_type.trim_start_matches("local-") {
        "timestamp-millis" => Some(1_000),
        "timestamp-micros" => Some(1_000_000),
        "timestamp-nanos" => Some(1_000_000_000),
        _ => None,
    }
}

/// Displays big-endian bytes as a decimal. Returns `None` if it is negative or very large.
fn decimal(bytes: &str, scale: u8) -> Option<String> {
    if !bytes.chars().next()?.is_ascii() {
        return None;
    }
    let mut unscaled = 0_u128;
    for byte in bytes.chars() {
        unscaled = unscaled.checked_mul(256)?.checked_add(byte.into())?;
    }

    let scale = usize::from(scale);
    let mut digits = format!("{unscaled:0width$}", width = scale + 1);
    if scale > 0 {
        digits.insert(digits.len() - scale, '.');
    }
    Some(digits)
}

/// Formats seconds since 1970. Returns `None` for a year beyond ±262,000.
fn format_time(seconds: i64, format: &str) -> Option<String> {
    Some(
        DateTime::from_timestamp(seconds, 0)?
            .format(format)
            .to_string(),
    )
}
