//! Parses type-specific rules, such as `max_len` for strings and `gt` for numbers.

use std::collections::BTreeSet;

use crate::compiler::schema::{Pool, Target};
use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::validation::constraint::{Check, Measure, SizeLimit};
use crate::lang::protobuf::annotations::validation::domain::{Domain, ValidatedType};
use crate::lang::protobuf::annotations::validation::mask::MaskCheck;
use crate::lang::protobuf::annotations::validation::number::{NumberCheck, Scale, UNLIMITED};
use crate::lang::protobuf::annotations::validation::text::{TextCheck, TextFormat};

/// The maximum supported length of a field mask path.
const MAX_PATH_LENGTH: usize = 1_000;

/// Returns the checks for rule `name`, or `None` if it is unsupported. `typed` holds all rules for
/// the type, such as the contents of `string { … }`.
pub fn typed_checks(
    pool: &Pool,
    value_type: ValidatedType,
    typed: &OptionValue,
    name: &str,
) -> Option<Vec<Check>> {
    // `email = false` disables the rule, but `const = false` requires a bool to be false.
    let value = typed.get(name);
    if value.word() == "false" && name != "const" {
        return Some(Vec::new());
    }

    let domain = value_type.domain;
    if let Some(measure) = measure_of(domain, name) {
        return Some(size_checks(name, measure, value.word().parse().ok()?));
    }

    let check = match (domain, name) {
        (Domain::Number(_), "defined_only") if typed.is_on(name) => match value_type.target {
            Target::Enum(_) => defined_values(pool, value_type.target)?,
            _ => Check::Opaque(name.to_owned()),
        },
        (Domain::Number(scale), _) => Check::Number(number_check(scale, typed, name)?),
        (Domain::String | Domain::Bytes, _) | (Domain::Any, "in" | "not_in") => {
            Check::Text(text_check(domain, typed, name)?)
        }
        (Domain::FieldMask, _) => Check::Mask(mask_check(typed, name)?),
        (Domain::List, "unique") if typed.is_on(name) => Check::Unique,
        (Domain::Map, "no_sparse") if typed.is_on(name) => Check::Opaque(name.to_owned()),
        _ => return None,
    };
    Some(vec![check])
}

/// Returns the size checks for rule `name`. Exact rules such as `len` set both a lower and an upper
/// bound.
fn size_checks(name: &str, measure: Measure, size: u64) -> Vec<Check> {
    let at_least = Check::Size(measure, SizeLimit::AtLeast(size));
    let at_most = Check::Size(measure, SizeLimit::AtMost(size));
    if name.starts_with("min_") {
        vec![at_least]
    } else if name.starts_with("max_") {
        vec![at_most]
    } else {
        vec![at_least, at_most]
    }
}

/// Returns the unit of rule `name`, if it is a size limit.
fn measure_of(domain: Domain, name: &str) -> Option<Measure> {
    match (domain, name) {
        (Domain::String, "len" | "min_len" | "max_len") => Some(Measure::Characters),
        (Domain::String, "len_bytes" | "min_bytes" | "max_bytes")
        | (Domain::Bytes, "len" | "min_len" | "max_len") => Some(Measure::Bytes),
        (Domain::List, "min_items" | "max_items") | (Domain::Map, "min_pairs" | "max_pairs") => {
            Some(Measure::Items)
        }
        _ => None,
    }
}

/// Returns a check that allows only an enum's declared values, or `None` if `target` is not an
/// enum.
pub fn defined_values(pool: &Pool, target: Target) -> Option<Check> {
    let Target::Enum(id) = target else {
        return None;
    };
    let numbers = pool[id].values.iter().map(|value| value.number.into());
    Some(Check::Number(NumberCheck::In(numbers.collect())))
}

/// Parses the numeric rule `name`. Returns `None` if it is unsupported.
fn number_check(scale: Scale, typed: &OptionValue, name: &str) -> Option<NumberCheck> {
    let value = typed.get(name);
    let listed = || typed.all(name).map(|item| scale.read(item));
    let is_timestamp = scale == Scale::Timestamp;
    let check = match name {
        "const" => NumberCheck::In([scale.read(value)?].into()),
        "in" => NumberCheck::In(listed().collect::<Option<_>>()?),
        "not_in" => NumberCheck::NotIn(listed().collect::<Option<_>>()?),
        "gt" | "gte" | "lt" | "lte" => range_check(scale, typed, name)?,
        "finite" if scale.is_floating() && typed.is_on(name) => {
            // Exclude the first and last positions, which represent the two infinities.
            let all = scale.positions();
            NumberCheck::Inside(all.start() + 1..=all.end() - 1)
        }
        "lt_now" if is_timestamp && typed.is_on(name) => NumberCheck::FromNow(-UNLIMITED..=0),
        "gt_now" if is_timestamp && typed.is_on(name) => NumberCheck::FromNow(0..=UNLIMITED),
        "within" if is_timestamp => {
            let distance = Scale::Duration.read(value)?;
            NumberCheck::FromNow(-distance..=distance)
        }
        _ => return None,
    };
    Some(check)
}

/// One end of a range of numbers.
struct RangeEnd {
    /// The bound as written in the rule.
    named: i128,
    /// The equivalent inclusive bound.
    allowed: i128,
}

/// Parses a `gt`, `gte`, `lt` or `lte` rule. Returns `None` if a bound is invalid for the type, or
/// if there are two lower or two upper bounds.
///
/// If the lower bound exceeds the upper bound, values must lie outside the range, and both rules
/// produce the same combined check.
fn range_check(scale: Scale, typed: &OptionValue, name: &str) -> Option<NumberCheck> {
    let mut lower = None;
    let mut upper = None;
    for (limit, value) in typed.fields() {
        let (end, step) = match limit {
            "gt" => (&mut lower, 1),
            "gte" => (&mut lower, 0),
            "lt" => (&mut upper, -1),
            "lte" => (&mut upper, 0),
            _ => continue,
        };
        let named = scale.read(value)?;
        let allowed = named + step;
        if end.is_some() {
            return None;
        }
        *end = Some(RangeEnd { named, allowed });
    }

    let check = match (lower, upper) {
        (Some(lower), Some(upper)) if lower.named > upper.named => {
            NumberCheck::Outside(upper.allowed + 1..=lower.allowed - 1)
        }
        (lower, _) if name.starts_with("gt") => NumberCheck::Inside(lower?.allowed..=UNLIMITED),
        (_, upper) => NumberCheck::Inside(-UNLIMITED..=upper?.allowed),
    };
    Some(check)
}

/// Parses the string or bytes rule `name`. Returns `None` if it is unsupported.
fn text_check(domain: Domain, typed: &OptionValue, name: &str) -> Option<TextCheck> {
    let bytes_of = |value: &OptionValue| match value {
        OptionValue::Text(bytes) => Some(bytes.clone()),
        _ => None,
    };
    let value = typed.get(name);
    let listed = || typed.all(name).map(bytes_of).collect::<Option<_>>();
    let check = match name {
        "const" => TextCheck::In([bytes_of(value)?].into()),
        "in" => TextCheck::In(listed()?),
        "not_in" => TextCheck::NotIn(listed()?),
        "prefix" => TextCheck::Prefix(bytes_of(value)?),
        "suffix" => TextCheck::Suffix(bytes_of(value)?),
        "contains" => TextCheck::Contains(bytes_of(value)?),
        "not_contains" => TextCheck::NotContains(bytes_of(value)?),
        "pattern" => TextCheck::Pattern(value.text()?.to_owned()),
        "well_known_regex" => return header_check(typed),
        // Any other rule enables a format, such as `email = true`.
        _ if !typed.is_on(name) => return None,
        _ if domain == Domain::Bytes => TextCheck::Format(TextFormat::of_bytes(name)?),
        _ => TextCheck::Format(name.parse().ok()?),
    };
    Some(check)
}

/// Reads `well_known_regex`, which depends on `strict`.
fn header_check(typed: &OptionValue) -> Option<TextCheck> {
    let is_strict = typed.get("strict").word() != "false";
    let name = typed.get("well_known_regex").word();
    let format = match name.trim_start_matches("KNOWN_REGEX_") {
        "HTTP_HEADER_NAME" if is_strict => TextFormat::HeaderName,
        "HTTP_HEADER_NAME" => TextFormat::LooseHeaderName,
        "HTTP_HEADER_VALUE" if is_strict => TextFormat::HeaderValue,
        "HTTP_HEADER_VALUE" => TextFormat::LooseHeaderValue,
        "UNSPECIFIED" | "UNKNOWN" => return Some(TextCheck::NotIn(BTreeSet::new())),
        _ => return None,
    };
    Some(TextCheck::Format(format))
}

fn mask_check(typed: &OptionValue, name: &str) -> Option<MaskCheck> {
    let path = |value: &OptionValue| {
        let text = value.text()?;
        if text.len() > MAX_PATH_LENGTH {
            return None;
        }
        Some(text.to_owned())
    };
    let listed = || typed.all(name).map(path).collect::<Option<_>>();
    match name {
        "in" => listed().map(MaskCheck::In),
        "not_in" => listed().map(MaskCheck::NotIn),
        "const" => {
            let paths = typed.get(name).fields().map(|(_, value)| path(value));
            paths.collect::<Option<_>>().map(MaskCheck::Const)
        }
        _ => None,
    }
}
