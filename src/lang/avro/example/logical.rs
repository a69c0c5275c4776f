//! Picks and displays values of logical types. If a unit changes, the raw value stays the same, so
//! only its interpretation shows the problem.

use serde_json::Value;

use crate::lang::avro::schema::{AvroKind, AvroType, Primitive};

const SECONDS_PER_DAY: i64 = 86_400;

/// 2024-01-01, in days since 1970.
const SAMPLE_DAY: i64 = 19_723;

/// The last byte of every sample decimal. A single digit fits any precision.
const SAMPLE_DIGIT: char = '\u{5}';

/// Returns a sample value for a logical type, or `None` if the type needs no special value.
pub(super) fn sample(avro_type: &AvroType) -> Option<Value> {
    Some(match (avro_type.logical_type()?, &avro_type.kind) {
        ("date", AvroKind::Primitive(Primitive::Int)) => SAMPLE_DAY.into(),
        ("uuid", AvroKind::Primitive(Primitive::String)) => {
            "123e4567-e89b-12d3-a456-426614174000".into()
        }
        ("decimal", AvroKind::Primitive(Primitive::Bytes)) => SAMPLE_DIGIT.to_string().into(),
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
        "date" => Some(date(i32::try_from(value.as_i64()?).ok()?.into())),
        "time-millis" | "time-micros" => Some(format!("{value} ({name})")),
        _ => Some(timestamp(
            value.as_i64()?.div_euclid(ticks_per_second(name)?),
        )),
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

fn timestamp(seconds: i64) -> String {
    let day = date(seconds.div_euclid(SECONDS_PER_DAY));
    let time = seconds.rem_euclid(SECONDS_PER_DAY);
    format!(
        "{day}T{:02}:{:02}:{:02}",
        time / 3600,
        time / 60 % 60,
        time % 60
    )
}

/// Formats a number of days since 1970 as a date, using
/// <https://howardhinnant.github.io/date_algorithms.html#civil_from_days>.
fn date(days: i64) -> String {
    let era = (days + 719_468).div_euclid(146_097);
    let day_of_era = (days + 719_468).rem_euclid(146_097);
    let year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let months_since_march = (5 * day_of_year + 2) / 153;

    let day = day_of_year - (153 * months_since_march + 2) / 5 + 1;
    let month = (months_since_march + 2) % 12 + 1;
    let year = era * 400 + year_of_era + i64::from(month <= 2);
    format!("{year:04}-{month:02}-{day:02}")
}
