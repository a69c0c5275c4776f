//! Reserved numbers and names.

use std::borrow::Cow;

/// The numbers and names that a message or enum reserves.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reserved(Option<Box<Reservations>>);

/// Boxed, because most types reserve nothing.
#[derive(Clone, Debug, PartialEq)]
struct Reservations {
    numbers: Box<[(i32, i32)]>,
    names: Box<[Box<str>]>,
}

impl Reserved {
    pub fn new(numbers: impl Iterator<Item = (i32, i32)>, names: &[Cow<'_, str>]) -> Self {
        let mut numbers: Vec<_> = numbers.filter(|(first, last)| first <= last).collect();
        numbers.sort_unstable();
        numbers.dedup_by(|next, kept| {
            let overlaps = next.0 <= kept.1;
            kept.1 = if overlaps { kept.1.max(next.1) } else { kept.1 };
            overlaps
        });
        let mut names: Vec<Box<str>> = names.iter().map(|name| name.as_ref().into()).collect();
        names.sort_unstable();
        let is_empty = numbers.is_empty() && names.is_empty();
        Self((!is_empty).then(|| {
            Box::new(Reservations {
                numbers: numbers.into(),
                names: names.into(),
            })
        }))
    }

    /// Inclusive ranges in ascending order, without overlaps.
    pub fn numbers(&self) -> &[(i32, i32)] {
        self.0.as_ref().map_or(&[], |it| &it.numbers)
    }

    /// Names in ascending order.
    pub fn names(&self) -> &[Box<str>] {
        self.0.as_ref().map_or(&[], |it| &it.names)
    }

    /// The highest reserved number.
    pub fn highest(&self) -> Option<i32> {
        self.numbers().last().map(|(_, last)| *last)
    }

    /// Whether a number is reserved.
    pub fn has_number(&self, number: i32) -> bool {
        let after = self
            .numbers()
            .partition_point(|(first, _)| *first <= number);
        after
            .checked_sub(1)
            .is_some_and(|at| number <= self.numbers()[at].1)
    }

    /// The parts of an inclusive range that are not reserved.
    pub fn gaps(&self, (first, last): (i32, i32)) -> Vec<(i32, i32)> {
        let ranges = &self.numbers()[self.numbers().partition_point(|(_, end)| *end < first)..];
        let (mut gaps, mut next) = (Vec::new(), Some(first));
        for (start, end) in ranges.iter().take_while(|(start, _)| *start <= last) {
            gaps.extend(
                next.filter(|next| next < start)
                    .map(|next| (next, start - 1)),
            );
            next = end.checked_add(1);
        }
        gaps.extend(next.filter(|next| *next <= last).map(|next| (next, last)));
        gaps
    }

    /// Whether a name is reserved.
    pub fn has_name(&self, name: &str) -> bool {
        self.names()
            .binary_search_by(|reserved| (**reserved).cmp(name))
            .is_ok()
    }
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
        assert!(
            reserved.has_name("card") && reserved.has_name("note") && !reserved.has_name("not")
        );
    }
}
