//! What a validation rule accepts, whichever way it is written.
//!
//! Rules are compared by trying values: the limits that they name, and one value in each gap between those.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use itertools::Itertools;
use memchr::memmem;
use regex_lite::Regex;

use super::OptionValue;

/// Numbers count billionths, which is exact for integers and durations.
pub const ONE: i128 = 1_000_000_000;

/// A number above all that can be read. Only infinity is larger.
pub const HUGE: i128 = ONE.pow(4);

/// A value that a field may have.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sample {
    /// The field is not set.
    Unset,
    /// Zero, false or empty, whatever the type is.
    Zero,
    /// Any other number, or some string, list or map with this size.
    Of(Measure, i128),
    /// Any other string or bytes.
    Text(Vec<u8>),
}

/// What a number in a rule limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Measure {
    /// The value itself, in billionths.
    Number,
    /// The characters of a string, or the items of a list or map.
    Length,
    /// The bytes of a string.
    Bytes,
}

impl Sample {
    /// The value that a rule names. `None` for a number that is not a multiple of a billionth, or is too large.
    pub fn read(value: &OptionValue) -> Option<Self> {
        Some(match value {
            OptionValue::Text(text) if !text.is_empty() => Self::Text(text.clone()),
            OptionValue::Text(_) => Self::Zero,
            _ => Self::of(Measure::Number, number(value)?),
        })
    }

    /// A number or a size.
    pub fn of(measure: Measure, number: i128) -> Self {
        if number == 0 {
            Self::Zero
        } else {
            Self::Of(measure, number)
        }
    }

    /// The string or bytes, if they are known.
    fn text(&self) -> Option<&[u8]> {
        if let Self::Text(text) = self {
            Some(text)
        } else {
            (*self == Self::Zero).then_some(&[])
        }
    }

    /// The least and the greatest measure that it may have. A character has one to four bytes.
    fn measure(&self, wanted: Measure) -> Option<[i128; 2]> {
        match (self, wanted) {
            (Self::Zero, _) => Some([0; 2]),
            (Self::Of(own, it), _) if *own == wanted => Some([*it; 2]),
            (Self::Of(Measure::Length, it), Measure::Bytes) => Some([*it, it * 4]),
            (Self::Of(Measure::Bytes, it), Measure::Length) => Some([(it + 3) / 4, *it]),
            (Self::Text(text), Measure::Bytes) => Some([text.len() as i128; 2]),
            (Self::Text(it), Measure::Length) => {
                Some([str::from_utf8(it).ok()?.chars().count() as i128; 2])
            }
            _ => None,
        }
    }
}

/// A number, boolean or duration in billionths.
pub fn number(value: &OptionValue) -> Option<i128> {
    let part = |name| value.all(name).map(number).sum::<Option<i128>>();
    let OptionValue::Word(word) = value else {
        return (value.text().is_none()).then_some(part("seconds")? + part("nanos")? / ONE);
    };
    let word = word
        .parse::<bool>()
        .map_or(&**word, |it| if it { "1" } else { "0" });
    let (whole, fraction) = word.split_once('.').unwrap_or((word, ""));
    let number = format!("{whole}{fraction:0<9}").parse().ok()?;
    (fraction.len() <= 9 && (-HUGE / 1000..HUGE / 1000).contains(&number)).then_some(number)
}

/// The numbers of the type with this name in rules, and the distance between them. `None` if it has no numbers.
pub fn numbers(kind: &str) -> Option<(RangeInclusive<i128>, i128)> {
    let [least, end]: [i128; 2] = match kind {
        "float" | "double" | "duration" | "timestamp" => return Some((i128::MIN..=i128::MAX, 1)),
        "bool" => [0, 2],
        "int32" | "sint32" | "sfixed32" | "enum" => [-1 << 31, 1 << 31],
        "int64" | "sint64" | "sfixed64" => [-1 << 63, 1 << 63],
        "uint32" | "fixed32" => [0, 1 << 32],
        "uint64" | "fixed64" => [0, 1 << 64],
        _ => return None,
    };
    Some((least * ONE..=(end - 1) * ONE, ONE))
}

/// What a rule demands of a value that is set.
#[derive(Debug)]
pub enum Check {
    /// Only that it is set.
    Set,
    /// The limits are inclusive. If the first is above the second, one of them is enough.
    Between(Measure, i128, i128),
    In(BTreeSet<Sample>),
    NotIn(BTreeSet<Sample>),
    Prefix(Vec<u8>),
    Suffix(Vec<u8>),
    Contains(Vec<u8>),
    NotContains(Vec<u8>),
    /// A format such as `email`, or another property that is turned on.
    Flag(String),
    Pattern(Regex),
    /// An expression, or a rule that is not understood.
    Opaque,
}

/// The flags that an empty value passes.
const ALLOW_EMPTY: [&str; 6] = [
    "unique",
    "no_sparse",
    "uri_ref",
    "lt_now",
    "header",
    "header value",
];
/// Formats, each with one that includes it.
const WIDER: [[&str; 2]; 5] = [
    ["ip", "address"],
    ["hostname", "address"],
    ["uri", "uri_ref"],
    ["header name", "header"],
    ["header value", "header"],
];
/// A string that has none of the formats.
const INVALID: &[u8] = b"%";

impl Check {
    /// Whether a value passes. `None` if that is not known.
    pub fn allows(&self, sample: &Sample) -> Option<bool> {
        let text = sample.text();
        match self {
            Self::Set => Some(true),
            Self::Between(measure, low, high) => {
                let [least, most] = sample.measure(*measure)?;
                let passes = |it| {
                    if low > high {
                        it >= *low || it <= *high
                    } else {
                        (*low..=*high).contains(&it)
                    }
                };
                let answers = [least, most, (*low).clamp(least, most)].map(passes);
                (answers == [answers[0]; 3]).then_some(answers[0])
            }
            Self::In(values) => Some(values.contains(sample)),
            Self::NotIn(values) => Some(!values.contains(sample)),
            Self::Prefix(part) | Self::Suffix(part) | Self::Contains(part) if text.is_none() => {
                let Sample::Of(measure, size) = sample else {
                    return None;
                };
                (*size < Sample::Text(part.clone()).measure(*measure)?[0]).then_some(false)
            }
            Self::Prefix(start) => Some(text?.starts_with(start)),
            Self::Suffix(end) => Some(text?.ends_with(end)),
            Self::Contains(part) => Some(contains(text?, part)),
            Self::NotContains(part) => Some(!contains(text?, part)),
            Self::Flag(name) => match (&**name, sample) {
                (name, Sample::Zero) if ALLOW_EMPTY.contains(&name) => Some(true),
                ("uuid", Sample::Of(_, size)) if ![16, 36].contains(size) => Some(false),
                _ => (text?.is_empty() || text? == INVALID && !name.starts_with("header"))
                    .then_some(false),
            },
            Self::Pattern(pattern) => Some(pattern.is_match(str::from_utf8(text?).ok()?)),
            Self::Opaque => None,
        }
    }

    /// Whether each string that passes also passes another check, where samples cannot show that.
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Prefix(own), Self::Prefix(other)) => own.starts_with(other),
            (Self::Suffix(own), Self::Suffix(other)) => own.ends_with(other),
            (
                Self::Prefix(long) | Self::Suffix(long) | Self::Contains(long),
                Self::Contains(short),
            )
            | (Self::NotContains(short), Self::NotContains(long)) => contains(long, short),
            (Self::Flag(own), Self::Flag(other)) => {
                // The formats for both versions of IP have names without the version.
                let wider = own.replace("v4", "").replace("v6", "");
                own == other || wider == *other || WIDER.contains(&[&wider, other])
            }
            _ => false,
        }
    }
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    part.len() <= text.len() && memmem::find(text, part).is_some()
}

/// The values that are worth trying with some old checks and a new one, for the type with this name. Simple ones come first.
pub fn samples<'c>(
    old: impl Iterator<Item = &'c Check>,
    new: &'c Check,
    kind: &str,
) -> Vec<Sample> {
    let (mut named, mut limits) = (Vec::new(), BTreeSet::from([0]));
    for check in old.chain([new]) {
        match check {
            Check::In(values) | Check::NotIn(values) => named.extend(values.iter().cloned()),
            Check::Between(_, low, high) => {
                limits.extend([low, high].into_iter().filter(|it| it.abs() <= HUGE));
            }
            Check::Prefix(it)
            | Check::Suffix(it)
            | Check::Contains(it)
            | Check::NotContains(it) => {
                named.extend((!it.is_empty()).then(|| Sample::Text(it.clone())));
                limits.insert(it.len() as i128);
            }
            _ => {}
        }
    }
    let mut all = vec![Sample::Unset, Sample::Zero];
    if let Some((range, step)) = numbers(kind) {
        limits.extend(
            named
                .iter()
                .filter_map(|it| Some(it.measure(Measure::Number)?[0])),
        );
        let whole = limits
            .iter()
            .flat_map(|it| [0, -1, 1].map(|by| (it.div_euclid(ONE) + by) * ONE));
        let between = limits
            .iter()
            .tuple_windows()
            .map(|(low, high)| low.midpoint(*high));
        let numbers = whole.chain(between).chain(limits.iter().copied());
        // A `float` cannot tell a limit from the number next to it.
        let numbers = numbers
            .filter(|it| range.contains(it) && it % step == 0)
            .sorted_by_key(|it| it % 1000 != 0);
        all.extend(numbers.map(|it| Sample::of(Measure::Number, it)));
        return all;
    }
    let sizes: BTreeSet<i128> = limits
        .iter()
        .flat_map(|it| [it - 1, *it, it + 1])
        .filter(|it| *it > 0)
        .collect();
    if kind == "string" || kind == "bytes" {
        let short = sizes
            .range(..=24)
            .filter_map(|it| usize::try_from(*it).ok());
        named.extend([b"abc".to_vec(), INVALID.to_vec()].map(Sample::Text));
        named.extend(
            short.flat_map(|it| ["a", "€"].map(|letter| Sample::Text(letter.repeat(it).into()))),
        );
    }
    let measure = match new {
        Check::Between(measure, ..) => *measure,
        _ if kind == "bytes" => Measure::Bytes,
        _ => Measure::Length,
    };
    all.extend(
        named
            .into_iter()
            .chain(sizes.into_iter().map(|it| Sample::Of(measure, it))),
    );
    all
}
