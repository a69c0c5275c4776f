//! Hands the versions that the strategy selects to the rules of Confluent's registry.

use std::sync::Arc;

use super::super::language;
use super::super::pair::{AnyClaim, AnySite, Pair};
use super::super::select::Question;
use super::super::timeline::Timeline;
use crate::confluent;
use crate::model::{Claim, OldNew};
use crate::protobuf::Matching;
use crate::protobuf::schema::{FileId, Pool};

/// Returns what the registry refuses: one pair for each existing version, and one for what keeps
/// it from parsing the proposed version.
pub(super) fn refusals(timeline: &Timeline<'_>, question: &Question) -> Vec<Pair> {
    let proposed = question.proposed;
    let mut pairs = vec![Pair {
        proposed,
        claims: invalid_parts(timeline, question),
        ..Pair::default()
    }];

    for existing in question.compared() {
        let indices = OldNew {
            old: existing,
            new: proposed,
        };
        let (claims, opposite) = refusals_between(timeline, indices)
            .into_iter()
            .partition(|claim| claim.counts_for_any(question.strategy.directions()));
        pairs.push(Pair {
            existing: Some(existing),
            proposed,
            claims,
            opposite,
            ..Pair::default()
        });
    }
    pairs
}

fn invalid_parts(timeline: &Timeline<'_>, question: &Question) -> Vec<AnyClaim> {
    if let Some(proposed) = timeline.avro(question.proposed, None) {
        return with_site(
            confluent::avro::invalid_parts(&proposed.schema),
            AnySite::Avro,
        );
    }

    let versions = &timeline.history.versions;
    let Some(proposed) = versions[question.proposed].files() else {
        return Vec::new();
    };
    let latest = versions[question.existing.clone()]
        .last()
        .and_then(|latest| latest.files());
    let claims = confluent::protobuf::invalid_files(proposed, latest.map(AsRef::as_ref));
    claims.into_iter().map(AnyClaim::from).collect()
}

/// Returns what is refused between two versions, in both directions.
fn refusals_between(timeline: &Timeline<'_>, indices: OldNew<usize>) -> Vec<AnyClaim> {
    if let Some(versions) = indices.map(|index| timeline.avro(index, None)).both() {
        let schemas = versions.as_ref().map(|version| &*version.schema);
        return with_site(confluent::avro::refusals(schemas), AnySite::Avro);
    }
    if let Some(subjects) = ProtobufSubjects::new(timeline, indices) {
        let claims = confluent::protobuf::refusals(subjects.pools(), &subjects.files);
        return with_site(claims, AnySite::Protobuf);
    }

    // The errors of a version that cannot be read are reported instead.
    let are_read = timeline.schemas[indices.old].is_ok() && timeline.schemas[indices.new].is_ok();
    match language::change(timeline, indices) {
        Some(claim) if are_read => vec![claim.refused_as(None).into()],
        _ => Vec::new(),
    }
}

fn with_site<S>(claims: Vec<Claim<S>>, site: fn(S) -> AnySite) -> Vec<AnyClaim> {
    claims
        .into_iter()
        .map(|claim| claim.map_site(site))
        .collect()
}

/// The files of two versions that a registry would have as subjects.
pub(super) struct ProtobufSubjects {
    pools: OldNew<Arc<Pool>>,
    /// Each file that both versions have, or only that of the root message if there is one.
    pub(super) files: Vec<OldNew<FileId>>,
}

impl ProtobufSubjects {
    /// Returns `None` unless both versions are Protobuf schemas.
    pub(super) fn new(timeline: &Timeline<'_>, indices: OldNew<usize>) -> Option<Self> {
        if let Some(sets) = indices.map(|index| timeline.files(index)).both() {
            let mut files = Matching::of_files(sets, &timeline.packages).files;
            files.retain(|ids| sets.new.is_own(ids.new));
            let pools = sets.map(|set| Arc::clone(set.pool()));
            return Some(Self { pools, files });
        }

        let schemas = indices.map(|index| {
            timeline
                .stored(index, None)?
                .protobuf(timeline.profile)
                .ok()
        });
        let schemas = schemas.both()?;
        Some(Self {
            pools: schemas.as_ref().map(|schema| Arc::clone(schema.pool())),
            files: vec![schemas.map(|schema| schema.pool()[schema.root()].file)],
        })
    }

    pub(super) fn pools(&self) -> OldNew<&Pool> {
        self.pools.as_ref().map(AsRef::as_ref)
    }
}
