//! The result of comparing two versions, or of rejecting one.

use std::sync::Arc;

use super::timeline::Timeline;
use crate::model::{
    Cell, Comparison, Component, Difference, Direction, FileChange, Fingerprint, Impact, Level,
    OldNew, Strategy, Verdict, Work,
};
use crate::pulsar::Refusal;
use crate::pulsar::rules::registry_rejects;
use crate::{avro, protobuf};

/// Two versions, and what differs between them.
#[derive(Default)]
pub struct Pair {
    /// The place of the existing version. `None` if the proposed one is rejected whatever exists.
    pub existing: Option<usize>,
    /// The place of the proposed version.
    pub proposed: usize,
    /// The part of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    /// The strategy that the checker was called with. `None` for a refusal.
    pub strategy: Option<Strategy>,
    /// Whether both schemas are identical.
    pub is_identical: bool,
    /// Why the comparison says less than it should.
    pub gap: Option<Gap>,
    /// The broker's work in each direction in which it finishes.
    pub work: Vec<(Direction, Work)>,
    /// What differs, in the broker's order.
    pub found: Vec<FoundDifference>,
    /// What would differ in the direction that the strategy does not ask about. It is only known if something was found.
    pub opposite: Vec<FoundDifference>,
    /// How many additions were only counted.
    pub unlisted: usize,
}

/// Why two sets of files were not compared completely.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gap {
    /// Too many declarations have similar names.
    TooManyNames,
    /// A file that changed has errors.
    BrokenFile,
    /// No message or service has a counterpart, so these are probably two different schemas.
    NothingInCommon,
}

/// A difference, with what later steps need to know about it.
pub struct FoundDifference {
    /// The difference.
    pub difference: Difference,
    /// Where it is, and how to describe it.
    pub cause: EngineCause,
    /// Whether Pulsar's broker would reject it.
    pub is_rejected: bool,
}

/// A difference in the terms of the engine that found it.
pub enum EngineCause {
    /// Two Protobuf declarations.
    Protobuf(protobuf::Cause),
    /// Two Avro declarations.
    Avro(avro::Problem),
    /// Two Avro schemas with too many combinations of types.
    TooComplex,
    /// A whole schema.
    Refusal(Refusal),
    /// A file, or something else around the declarations.
    File(Box<FileChange>),
}

impl FoundDifference {
    /// Its level, with the settings.
    pub fn level(&self, timeline: &Timeline<'_>) -> Level {
        timeline.level(&self.difference, self.is_rejected)
    }

    /// Whether the profile alone makes it an error.
    pub fn is_break(&self, timeline: &Timeline<'_>) -> bool {
        timeline.level_in_profile(&self.difference, self.is_rejected) == Level::Error
    }
}

impl Pair {
    /// A change that no comparison finds.
    pub fn of_file(existing: Option<usize>, proposed: usize, change: FileChange) -> Self {
        let (difference, is_rejected) = (
            change.difference.clone(),
            *change.difference.rule == registry_rejects::RULE,
        );
        let found = FoundDifference {
            difference,
            is_rejected,
            cause: EngineCause::File(change.into()),
        };
        Self {
            existing,
            proposed,
            found: vec![found],
            ..Self::default()
        }
    }

    /// The directions of the comparison. A refusal has none.
    pub fn directions(&self) -> &'static [Direction] {
        self.strategy.map_or(&[], Strategy::directions)
    }

    /// The places of both versions, if there are two.
    pub fn places(&self) -> Option<OldNew<usize>> {
        Some(OldNew {
            old: self.existing?,
            new: self.proposed,
        })
    }

    /// Whether the existing version is the one right before the proposed one.
    pub fn is_latest(&self) -> bool {
        self.existing
            .is_some_and(|existing| existing + 1 == self.proposed)
    }

    /// The fingerprint of the existing schema, if Pulsar stores it.
    pub fn fingerprint(&self, timeline: &Timeline<'_>) -> Option<Fingerprint> {
        timeline
            .stored(self.existing?, self.component)?
            .fingerprint()
    }

    /// The pair in each of its directions, for the report.
    pub fn comparisons(&self, timeline: &Timeline<'_>) -> impl Iterator<Item = Comparison> {
        let fingerprint = self.fingerprint(timeline);
        self.directions().iter().filter_map(move |&direction| {
            Some(Comparison {
                existing: Arc::clone(timeline.version(self.existing?)),
                proposed: timeline.later_version(self.proposed),
                component: self.component,
                direction,
                identical: self.is_identical,
                verdict: self.cell(timeline, direction).verdict,
                fingerprint,
                work: self
                    .work
                    .iter()
                    .find(|(known, _)| *known == direction)
                    .map(|(_, work)| *work),
            })
        })
    }

    /// The differences that decide whether the reader of one direction can read the writer. If it is a server, its clients must also
    /// be able to read its responses.
    fn about_reading(&self, direction: Direction) -> impl Iterator<Item = &FoundDifference> {
        let is_about_reading =
            |it: &Difference| it.direction.is_some() || it.levels.is_about_reading();
        let found = self.found.iter();
        found.filter(move |it| {
            it.difference.counts_for(direction) && is_about_reading(&it.difference)
        })
    }

    /// Those of them that are errors by the profile alone.
    pub fn obstacles(
        &self,
        timeline: &Timeline<'_>,
        reader: Direction,
    ) -> impl Iterator<Item = &Difference> {
        self.about_reading(reader)
            .filter(|it| it.is_break(timeline))
            .map(|it| &it.difference)
    }

    /// Whether the reader of one direction can read the writer.
    pub fn cell(&self, timeline: &Timeline<'_>, direction: Direction) -> Cell {
        let obstacles = self.obstacles(timeline, direction);
        let worst = obstacles.min_by_key(|it| (it.is_undecided, it.impact == Some(Impact::None)));
        let verdict = match worst {
            Some(Difference {
                is_undecided: false,
                ..
            }) => Verdict::Incompatible,
            None if self.gap.is_none() => Verdict::Compatible,
            _ => Verdict::Undecided,
        };
        let least = (verdict == Verdict::Compatible).then_some(Impact::None);
        let impact = self
            .about_reading(direction)
            .map(|it| it.difference.impact)
            .fold(least, Option::max);
        Cell {
            verdict,
            impact,
            rule: worst.map(|it| it.rule),
        }
    }
}
