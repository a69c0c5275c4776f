//! The result of comparing two versions, or of rejecting one.

use std::sync::Arc;

use super::timeline::Timeline;
use crate::model::{
    Cell, Claim, Comparison, Component, Direction, Fingerprint, Impact, OldNew, StatedClaim,
    StatedSite, Strategy, Verdict, Work,
};
use crate::pulsar::line::{self, LineContext};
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
    pub claims: Vec<AnyClaim>,
    /// What would differ in the direction that the strategy does not ask about. It is only known if something was found.
    pub opposite: Vec<AnyClaim>,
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

/// A claim about schemas of any kind.
pub type AnyClaim = Claim<AnySite>;

/// Where a claim is, in the terms of the engine that made it.
pub enum AnySite {
    /// Two Protobuf declarations.
    Protobuf(protobuf::Cause),
    /// Two Avro declarations.
    Avro(avro::Problem),
    /// A whole schema, a file, or something else around the declarations.
    Stated(Box<StatedSite>),
}

impl From<StatedClaim> for AnyClaim {
    fn from(claim: StatedClaim) -> Self {
        claim.map_site(|site| AnySite::Stated(Box::new(site)))
    }
}

impl Pair {
    /// Makes a pair for a claim that no comparison makes.
    pub fn stated(existing: Option<usize>, proposed: usize, claim: StatedClaim) -> Self {
        Self {
            existing,
            proposed,
            claims: vec![claim.into()],
            ..Self::default()
        }
    }

    /// Returns the line that Pulsar's broker logs for one of the claims, if it rejects that.
    pub fn broker_line(&self, timeline: &Timeline<'_>, claim: &AnyClaim) -> Option<String> {
        // The broker never sees whole files.
        if claim.rejection.is_none() || timeline.files(self.proposed).is_some() {
            return None;
        }
        let context = LineContext {
            strategy: self.strategy,
            existing_version: self
                .existing
                .and_then(|index| timeline.version(index).number),
            existing_fingerprint: self.fingerprint(timeline),
        };
        line::for_claim(claim, context)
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
    fn about_reading(&self, direction: Direction) -> impl Iterator<Item = &AnyClaim> {
        let is_about_reading =
            |it: &AnyClaim| it.direction.is_some() || it.levels.is_about_reading();
        let found = self.claims.iter();
        found.filter(move |it| it.counts_for(direction) && is_about_reading(it))
    }

    /// Those of them that are errors by the profile alone.
    pub fn obstacles(
        &self,
        timeline: &Timeline<'_>,
        reader: Direction,
    ) -> impl Iterator<Item = &AnyClaim> {
        self.about_reading(reader)
            .filter(|it| timeline.is_break(it))
    }

    /// Whether the reader of one direction can read the writer.
    pub fn cell(&self, timeline: &Timeline<'_>, direction: Direction) -> Cell {
        let obstacles = self.obstacles(timeline, direction);
        let worst = obstacles.min_by_key(|it| (it.is_undecided, it.impact == Some(Impact::None)));
        let verdict = match worst {
            Some(AnyClaim {
                is_undecided: false,
                ..
            }) => Verdict::Incompatible,
            None if self.gap.is_none() => Verdict::Compatible,
            _ => Verdict::Undecided,
        };
        let least = (verdict == Verdict::Compatible).then_some(Impact::None);
        let impact = self
            .about_reading(direction)
            .map(|it| it.impact)
            .fold(least, Option::max);
        Cell {
            verdict,
            impact,
            rule: worst.map(|it| it.rule),
        }
    }
}
