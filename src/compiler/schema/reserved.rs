//! Reserved numbers and names, sorted for binary search.
//!
//! Ranges are inclusive `(first, last)` pairs.

use std::borrow::Cow;

/// The numbers and names that a message or enum reserves.
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct Reserved(Option<Box<Reservations>>);

/// The contents of [`Reserved`], boxed because most types reserve nothing.
#[derive(Clone, Debug, PartialEq, Hash)]
struct Reservations {
    numbers: Box<[(i32, i32)]>,
    names: Box<[Box<str>]>,
}

impl Reserved {
    /// Creates a set of reservations. Ranges can overlap and be in any order. Inverted ranges are
    /// ignored.
    pub fn new(ranges: impl Iterator<Item = (i32, i32)>, names: &[Cow<'_, str>]) -> Self {
        let numbers = sort_and_merge(ranges);
        if numbers.is_empty() && names.is_empty() {
            return Self(None);
        }

        let mut names: Box<[Box<str>]> = names.iter().map(|name| name.as_ref().into()).collect();
        names.sort_unstable();
        Self(Some(Box::new(Reservations {
            numbers: numbers.into(),
            names,
        })))
    }

    /// Like [`Self::new`], but reserves no names.
    pub fn from_ranges(ranges: impl Iterator<Item = (i32, i32)>) -> Self {
        Self::new(ranges, &[])
    }

    /// The reserved ranges in ascending order, without overlaps.
    pub fn numbers(&self) -> &[(i32, i32)] {
        match &self.0 {
            Some(reservations) => &reservations.numbers,
            None => &[],
        }
    }

    /// The reserved names in ascending order.
    pub fn names(&self) -> &[Box<str>] {
        match &self.0 {
            Some(reservations) => &reservations.names,
            None => &[],
        }
    }

    /// The highest reserved number, or `None` if no number is reserved.
    pub fn highest(&self) -> Option<i32> {
        self.numbers().last().map(|(_, last)| *last)
    }

    pub fn has_number(&self, number: i32) -> bool {
        self.ranges_from(number)
            .first()
            .is_some_and(|(first, _)| *first <= number)
    }

    pub fn has_name(&self, name: &str) -> bool {
        self.names()
            .binary_search_by(|reserved| (**reserved).cmp(name))
            .is_ok()
    }

    /// Returns the parts of a range that are not reserved, in ascending order.
    ///
    /// If 3 to 4 are reserved, the gaps in `(1, 9)` are `(1, 2)` and `(5, 9)`.
    pub fn gaps(&self, (first, last): (i32, i32)) -> Vec<(i32, i32)> {
        let mut gaps = Vec::new();
        let mut gap_start = first;
        for &(first_reserved, last_reserved) in self.ranges_from(first) {
            if first_reserved > last {
                break;
            }
            if gap_start < first_reserved {
                gaps.push((gap_start, first_reserved - 1));
            }
            // There can be no gap after a range that ends at `i32::MAX`.
            let Some(next_number) = last_reserved.checked_add(1) else {
                return gaps;
            };
            gap_start = next_number;
        }

        if gap_start <= last {
            gaps.push((gap_start, last));
        }
        gaps
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the intersection with `other`.
    #[must_use]
    pub fn shared_with(&self, other: &Self) -> Self {
        let mut ranges = Vec::new();
        for &range in self.numbers() {
            let lacking = Self::from_ranges(other.gaps(range).into_iter());
            ranges.extend(lacking.gaps(range));
        }

        let shared_names = self.names().iter().filter(|name| other.has_name(name));
        let names: Vec<Cow<'_, str>> = shared_names.map(|name| Cow::from(&**name)).collect();
        Self::new(ranges.into_iter(), &names)
    }

    /// Formats a range in `.proto` syntax: `4` or `4 to 9`.
    pub fn range_text((first, last): (i32, i32)) -> String {
        if first == last {
            first.to_string()
        } else {
            format!("{first} to {last}")
        }
    }

    /// The reserved ranges that contain `number` or come after it.
    fn ranges_from(&self, number: i32) -> &[(i32, i32)] {
        let ranges = self.numbers();
        let ended_before = ranges.partition_point(|(_, last)| *last < number);
        &ranges[ended_before..]
    }
}

/// Sorts ranges, drops empty ones and merges overlaps. Adjacent ranges, such as `(1, 2)` and `(3,
/// 4)`, are not merged.
fn sort_and_merge(ranges: impl Iterator<Item = (i32, i32)>) -> Vec<(i32, i32)> {
    let mut ranges: Vec<_> = ranges.filter(|(first, last)| first <= last).collect();
    ranges.sort_unstable();

    // Merge each overlapping range into its predecessor.
    ranges.dedup_by(|(first, last), (_, previous_last)| {
        let overlaps = *first <= *previous_last;
        if overlaps {
            *previous_last = (*previous_last).max(*last);
        }
        overlaps
    });
    ranges
}

#[cfg(test)]
mod tests {
    use super::Reserved;

    #[test]
    fn reserved_ranges_may_overlap() {
        let ranges = [
            (9, 11),
            (2, 2),
            (10, 10),
            (11, 14),
            (7, 6),
            (-5, -4),
            (i32::MAX, i32::MAX),
        ];
        let reserved = Reserved::new(ranges.into_iter(), &["note".into(), "card".into()]);

        let numbers: Vec<i32> = (-9..30)
            .filter(|number| reserved.has_number(*number))
            .collect();
        assert_eq!(numbers, [-5, -4, 2, 9, 10, 11, 12, 13, 14]);
        assert!(reserved.has_number(i32::MAX));

        assert_eq!(reserved.gaps((2, i32::MAX)), [(3, 8), (15, i32::MAX - 1)]);
        assert_eq!(reserved.gaps((0, 10)), [(0, 1), (3, 8)]);
        assert_eq!(reserved.gaps((10, 12)), []);

        assert!(reserved.has_name("card"));
        assert!(reserved.has_name("note"));
        assert!(!reserved.has_name("not"));
    }
}
