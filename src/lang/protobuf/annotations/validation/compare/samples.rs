//! Selects and formats the sample values used to test rules.
//!
//! Rules treat all values between two adjacent bounds the same, so a few samples represent the
//! whole domain. If no sample shows a difference, there is none.

use std::collections::BTreeSet;

use itertools::Itertools;

use crate::compiler::schema::{Pool, Target};
use crate::lang::protobuf::annotations::validation::constraint::{Check, Sample, SizeLimit};
use crate::lang::protobuf::annotations::validation::domain::{Domain, ValidatedType};
use crate::lang::protobuf::annotations::validation::mask;
use crate::lang::protobuf::annotations::validation::number::{Number, NumberCheck, Scale};
use crate::lang::text::{Budget, Undecidable};

/// The maximum message size, which also bounds the length of a list.
const MAX_ITEMS: u64 = 1 << 31;

/// The cost of creating a sample.
const STEPS_PER_SAMPLE: usize = 8;

/// Returns a sample for each class of values that `checks` distinguish, simplest first.
///
/// Zero is excluded. The cost of testing every sample against every check is deducted from `budget`
/// in advance.
pub fn for_checks(
    domain: Domain,
    checks: &[&Check],
    budget: &mut Budget,
) -> Result<Vec<Sample>, Undecidable> {
    // The real cost depends on the number of samples. Spend one step first, to fail early if the
    // budget is already exhausted.
    budget.spend(1)?;
    let samples = match domain {
        Domain::Number(scale) => numbers(scale, checks),
        Domain::FieldMask => masks(checks),
        Domain::List | Domain::Map => collections(domain, checks),
        Domain::Message => vec![Sample::Message],
        Domain::String | Domain::Bytes | Domain::Any => return Err(Undecidable),
    };
    budget.spend(samples.len() * (STEPS_PER_SAMPLE + checks.len()))?;
    Ok(samples)
}

/// Returns the non-zero numbers around the bounds of the checks and the type. For rules such as
/// `lt_now`, these are offsets from the time of validation.
fn numbers(scale: Scale, checks: &[&Check]) -> Vec<Sample> {
    let range = scale.positions();
    let mut limits = BTreeSet::from([0, *range.start(), *range.end()]);
    let mut offsets = BTreeSet::new();
    for check in checks {
        match check {
            Check::Number(check @ NumberCheck::FromNow(_)) => offsets.extend(check.limits()),
            Check::Number(check) => limits.extend(check.limits()),
            _ => {}
        }
    }
    limits.retain(|limit| range.contains(limit));
    offsets.retain(|offset| Scale::Duration.positions().contains(offset));

    // A timestamp of exactly "now" is a poor example, because that instant has passed by the time
    // it is validated.
    let mut offsets = Scale::Duration.around(&offsets);
    offsets.sort_by_key(|offset| *offset == 0);
    let mut numbers: Vec<Number> = offsets.into_iter().map(Number::FromNow).collect();

    for position in scale.around(&limits) {
        if position != 0 && range.contains(&position) {
            numbers.push(Number::At(position));
        }
    }
    if scale.is_floating() {
        numbers.push(Number::Nan);
    }
    numbers.into_iter().map(Sample::Number).collect()
}

fn masks(checks: &[&Check]) -> Vec<Sample> {
    let mut of_masks = Vec::new();
    for check in checks {
        if let Check::Mask(check) = check {
            of_masks.push(check);
        }
    }
    let masks = mask::masks_to_try(&of_masks);
    masks.into_iter().map(Sample::Mask).collect()
}

fn collections(domain: Domain, checks: &[&Check]) -> Vec<Sample> {
    let mut sizes = BTreeSet::from([1, 2]);
    for check in checks {
        if let Check::Size(_, SizeLimit::AtLeast(size) | SizeLimit::AtMost(size)) = check {
            sizes.extend([size.saturating_sub(1), *size, size.saturating_add(1)]);
        }
    }

    let mut samples = Vec::new();
    for &size in sizes.range(1..=MAX_ITEMS) {
        if domain == Domain::List && size > 1 {
            samples.push(Sample::EqualItems(size));
        }
        samples.push(Sample::DistinctItems(size));
    }
    samples
}

/// Describes a value that `check` rejects.
pub fn show(pool: &Pool, value_type: ValidatedType, sample: &Sample, check: &Check) -> String {
    match (sample, value_type.domain) {
        (Sample::Zero, Domain::Number(scale)) => show_number(pool, value_type, scale, 0),
        (Sample::Zero, Domain::String | Domain::Bytes) => "\"\"".to_owned(),
        (Sample::Number(Number::At(position)), Domain::Number(scale)) => {
            show_number(pool, value_type, scale, *position)
        }
        (Sample::Number(Number::FromNow(offset)), _) => {
            let side = if *offset < 0 { "ago" } else { "from now" };
            format!("a time {} {side}", Scale::Duration.show(offset.abs()))
        }
        (Sample::Number(Number::Nan), _) => "NaN".to_owned(),
        (Sample::Mask(paths), _) => {
            let quoted = paths.iter().map(|path| format!("{path:?}")).join(", ");
            format!("the mask [{quoted}]")
        }
        (Sample::EqualItems(size), _) if *check == Check::Unique => {
            format!("a list of {size} equal items")
        }
        (Sample::EqualItems(size) | Sample::DistinctItems(size), _) => format!("a size of {size}"),
        _ => "an empty value".to_owned(),
    }
}

/// Formats a number, including its name if it is an enum value.
fn show_number(pool: &Pool, value_type: ValidatedType, scale: Scale, position: i128) -> String {
    let number = scale.show(position);
    if scale == Scale::Timestamp {
        return format!("the timestamp {number}");
    }
    let Target::Enum(id) = value_type.target else {
        return number;
    };
    let mut values = pool[id].values.iter();
    match values.find(|value| i128::from(value.number) == position) {
        Some(value) => format!("{number} (`{}`)", value.name),
        None => number,
    }
}
