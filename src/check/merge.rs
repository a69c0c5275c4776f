//! One edit, one finding: merges the differences that all versions, directions and rules have about the same edit.

use std::cmp::Reverse;

use foldhash::HashMap;
use itertools::Itertools;

use super::pair::{AnyClaim, Pair};
use super::timeline::Timeline;
use crate::model::{Component, Concern, Level, Levels};

/// An edit, with the differences of the highest level that describe it.
pub struct MergedChange<'a> {
    /// Their level.
    pub level: Level,
    /// The differences, in the order in which they were found.
    pub seen: Vec<Seen<'a>>,
    /// The differences that only repeat one of them, or have a lower level. Each has its level.
    pub hidden: Vec<(Level, Seen<'a>)>,
}

/// A difference in a comparison.
#[derive(Clone, Copy)]
pub struct Seen<'a> {
    /// The comparison.
    pub pair: &'a Pair,
    /// The difference.
    pub found: &'a AnyClaim,
    /// The difference that shows the worst impact in this comparison and direction. Usually the same.
    pub worst: &'a AnyClaim,
}

/// What differences have in common if they describe the same edit.
pub fn identity<'a>(pair: &Pair, found: &'a AnyClaim) -> (Option<Component>, &'a Concern, &'a str) {
    (
        pair.component,
        &found.concern,
        if found.concern == Concern::Root {
            ""
        } else {
            &found.element
        },
    )
}

/// The changes that are not turned off: the highest level first, then by the kind of their rule, and otherwise in the order
/// in which they were found.
pub fn merge<'a>(timeline: &Timeline<'_>, pairs: &'a [Pair]) -> Vec<MergedChange<'a>> {
    let all = pairs
        .iter()
        .flat_map(|pair| pair.claims.iter().map(move |found| (pair, found)));
    let all = all.map(|(pair, found)| (timeline.level(found), pair, found));
    let all = all.sorted_by_key(|(level, _, found)| (Reverse(*level), rank(found)));

    let (mut changes, mut places) = (Vec::<MergedChange<'_>>::new(), HashMap::default());
    for (level, pair, found) in all.take_while(|(level, ..)| *level > Level::Off) {
        let place = *places.entry(identity(pair, found)).or_insert(changes.len());
        let seen = Seen {
            pair,
            found,
            worst: found,
        };
        match changes.get_mut(place) {
            Some(it) if it.level == level && rank(it.seen[0].found) == rank(found) => it.add(seen),
            Some(change) => change.hidden.push((level, seen)),
            None => changes.push(MergedChange {
                level,
                seen: vec![seen],
                hidden: Vec::new(),
            }),
        }
    }
    changes
}

/// The broker's rules keep their order.
fn rank(found: &AnyClaim) -> Levels {
    Some(found.levels)
        .filter(|it| *it != Levels::Undecided)
        .unwrap_or(Levels::Break)
}

impl Seen<'_> {
    /// The changes after the first.
    pub fn details(&self) -> Vec<String> {
        self.found
            .changes
            .iter()
            .skip(1)
            .map(ToString::to_string)
            .collect()
    }
}

impl<'a> MergedChange<'a> {
    /// Adds a difference, unless its comparison has already said the same. An edit of an enum is seen through many fields.
    fn add(&mut self, next: Seen<'a>) {
        let new = next.found;
        let is_same = |seen: &&mut Seen<'_>| {
            let known = seen.found;
            let has_direction = new.direction.is_none() || new.direction == known.direction;
            has_direction
                && (new.rule != known.rule || new.changes.first() == known.changes.first())
        };
        let in_pair = self
            .seen
            .iter_mut()
            .rev()
            .take_while(|seen| std::ptr::eq(seen.pair, next.pair));
        let Some(seen) = in_pair.into_iter().find(is_same) else {
            return self.seen.push(next);
        };
        if new.impact > seen.worst.impact {
            seen.worst = next.found;
        }
        self.hidden.push((self.level, next));
    }

    /// All differences with at least some level, hidden ones last.
    pub fn all(&self, least: Level) -> impl Iterator<Item = Seen<'a>> {
        let hidden = self.hidden.iter().filter(move |(level, _)| *level >= least);
        self.seen
            .iter()
            .chain(hidden.map(|(_, seen)| seen))
            .copied()
    }

    /// The details of all its errors and warnings, sorted.
    pub fn details(&self) -> Vec<String> {
        let all = self.all(Level::Warning).flat_map(|it| it.details());
        all.sorted().dedup().collect()
    }

    /// The difference that names the rule and is described: the one with the newest version. If any is about reading, it has the rule
    /// that the broker would report.
    pub fn main(&self) -> Seen<'a> {
        let is_about_reading =
            |it: &&Seen<'_>| it.found.direction.is_some() || it.found.rejection.is_some();
        let rule = self
            .seen
            .iter()
            .find(is_about_reading)
            .map(|it| it.found.rule);
        let alike = self
            .seen
            .iter()
            .filter(|it| rule.is_none_or(|rule| it.found.rule == rule));
        *alike
            .min_by_key(|it| Reverse(it.pair.existing))
            .unwrap_or(&self.seen[0])
    }
}
