//! The result of comparing two versions, or of rejecting one.
//!
//! From here on, it no longer matters which engine made a claim. Only `describe` looks at its site
//! again.

use std::slice;
use std::sync::Arc;

use super::timeline::Timeline;
use crate::model::{
    Cell, Claim, Comparison, Component, Direction, Fingerprint, Impact, Level, OldNew, StatedClaim,
    StatedSite, Strategy, Verdict, Work,
};
use crate::protobuf::schema::ElementId;
use crate::pulsar::line::{self, LineContext};
use crate::{avro, protobuf};

/// A claim about schemas of any kind.
pub type AnyClaim = Claim<AnySite>;

/// Where a claim is, in the terms of whoever made it.
pub enum AnySite {
    /// Two Protobuf declarations.
    Protobuf(protobuf::ProtobufSite),
    /// Two Avro declarations.
    Avro(avro::AvroSite),
    /// A whole schema, a file, or something else around the declarations.
    Stated(Box<StatedSite>),
}

impl AnySite {
    /// Whether it is a service or a method.
    fn is_about_calls(&self) -> bool {
        let Self::Protobuf(site) = self else {
            return false;
        };
        let declaration = site.location.declarations.old;
        declaration.is_some_and(ElementId::is_about_calls)
    }
}

impl From<StatedClaim> for AnyClaim {
    fn from(claim: StatedClaim) -> Self {
        claim.map_site(|site| AnySite::Stated(Box::new(site)))
    }
}

/// Two versions, and the claims about them.
#[derive(Default)]
pub struct Pair {
    /// The index of the existing version. `None` if the proposed one is rejected whatever exists.
    pub existing: Option<usize>,
    /// The index of the proposed version.
    pub proposed: usize,
    /// The part of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    /// The strategy of the comparison. `None` if the claims do not come from one.
    pub strategy: Option<Strategy>,
    /// Whether both schemas are identical, so that no engine was needed.
    pub is_identical: bool,
    /// Why the comparison says less than it should.
    pub gap: Option<Gap>,
    /// The broker's work in each direction in which it finishes.
    pub work: Vec<(Direction, Work)>,
    /// The claims that count for the strategy, in the broker's order.
    pub claims: Vec<AnyClaim>,
    /// The claims about the direction that the strategy does not ask about. They are only for
    /// advice.
    pub opposite: Vec<AnyClaim>,
    /// How many additions were only counted.
    pub unlisted: usize,
    /// Whether the proposed version has methods that the existing one lacks.
    pub adds_methods: bool,
    /// What was left out, so that the versions may differ in ways that have no claim.
    pub omission: Option<Omission>,
}

/// What a comparison leaves out, without becoming undecided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Omission {
    /// Some rules, which nobody asked about.
    Rules,
    /// Some options, because only one version is a descriptor set.
    Options,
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

    /// Returns the directions of the comparison. A refusal has none.
    pub fn directions(&self) -> &'static [Direction] {
        self.strategy.map_or(&[], Strategy::directions)
    }

    /// Returns the indices of both versions, if there are two.
    pub fn indices(&self) -> Option<OldNew<usize>> {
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

    /// Whether nothing was found, of any level and in any direction, and nothing was left out.
    pub fn is_unchanged(&self) -> bool {
        self.claims.is_empty()
            && self.opposite.is_empty()
            && self.unlisted == 0
            && self.gap.is_none()
            && self.omission.is_none()
    }

    /// Returns the level of one of the claims that count.
    pub fn level(&self, timeline: &Timeline<'_>, claim: &AnyClaim) -> Level {
        timeline.level_for(claim, self.directions())
    }

    /// Whether the profile makes any of the claims an error, whatever the settings say.
    pub fn has_break(&self, timeline: &Timeline<'_>) -> bool {
        self.claims
            .iter()
            .any(|claim| timeline.is_break(claim, self.directions()))
    }

    /// Returns the fingerprint of the existing schema, if Pulsar stores it.
    pub fn fingerprint(&self, timeline: &Timeline<'_>) -> Option<Fingerprint> {
        timeline
            .stored(self.existing?, self.component)?
            .fingerprint()
    }

    /// Returns the line that Pulsar's broker logs for one of the claims, if it rejects that.
    pub fn broker_line(&self, timeline: &Timeline<'_>, claim: &AnyClaim) -> Option<String> {
        // The broker never sees whole files.
        if claim.pulsar_rejection.is_none() || timeline.files(self.proposed).is_some() {
            return None;
        }

        let existing = self.existing.map(|index| timeline.version(index));
        let context = LineContext {
            strategy: self.strategy,
            existing_version: existing.and_then(|version| version.number),
            existing_fingerprint: self.fingerprint(timeline),
        };
        line::for_claim(claim, context)
    }

    /// Sums the pair up for the report, once for each of its directions.
    pub fn comparisons(&self, timeline: &Timeline<'_>) -> Vec<Comparison> {
        let Some(existing) = self.existing else {
            return Vec::new();
        };

        let fingerprint = self.fingerprint(timeline);
        self.directions()
            .iter()
            .map(|&direction| Comparison {
                existing: Arc::clone(timeline.version(existing)),
                proposed: timeline.later_version(self.proposed),
                component: self.component,
                direction,
                identical: self.is_identical,
                verdict: self.cell(timeline, direction).verdict,
                fingerprint,
                work: self.work_in(direction),
            })
            .collect()
    }

    /// Returns whether the reader of one direction can read the writer, by the profile alone.
    pub fn cell(&self, timeline: &Timeline<'_>, direction: Direction) -> Cell {
        // What is certain to hurt explains the verdict best, and what hurts data even better.
        let worst = self.obstacles(timeline, direction).min_by_key(|claim| {
            let is_harmless = claim.impact == Some(Impact::None);
            (claim.is_undecided, is_harmless, claim.site.is_about_calls())
        });
        let verdict = match worst {
            Some(claim) if claim.is_undecided => Verdict::Undecided,
            Some(_) => Verdict::Incompatible,
            None if self.gap.is_some() => Verdict::Undecided,
            None => Verdict::Compatible,
        };

        let known_impact = self
            .claims_about_reading(direction)
            .filter_map(|claim| claim.impact)
            .max();
        let impact = match known_impact {
            None if verdict == Verdict::Compatible => Some(Impact::None),
            _ => known_impact,
        };

        Cell {
            verdict,
            impact,
            rule: worst.map(|claim| claim.rule),
            is_about_calls: worst.is_some_and(|claim| claim.site.is_about_calls()),
        }
    }

    /// Returns the claims for which the profile says that the reader of one direction cannot read
    /// the writer.
    pub fn obstacles(
        &self,
        timeline: &Timeline<'_>,
        direction: Direction,
    ) -> impl Iterator<Item = &AnyClaim> {
        self.claims_about_reading(direction)
            .filter(move |claim| timeline.is_break(claim, slice::from_ref(&direction)))
    }

    /// Returns the claims about what the reader of one direction gets. If it is a server, they
    /// include what its clients get in responses.
    fn claims_about_reading(&self, direction: Direction) -> impl Iterator<Item = &AnyClaim> {
        self.claims
            .iter()
            .filter(|claim| claim.direction.is_some() || claim.levels.is_about_reading())
            .filter(move |claim| claim.counts_for(direction))
    }

    fn work_in(&self, direction: Direction) -> Option<Work> {
        let (_, work) = self.work.iter().find(|(known, _)| *known == direction)?;
        Some(*work)
    }
}
