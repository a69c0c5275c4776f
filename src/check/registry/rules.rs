//! Hands the versions that the strategy selects to the rules of Confluent's registry.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::super::language;
use super::super::pair::{AnyClaim, AnySite, Pair};
use super::super::select::Question;
use super::super::timeline::Timeline;
use crate::confluent;
use crate::model::{Claim, OldNew};
use crate::protobuf::Matching;
use crate::protobuf::schema::{FileId, Pool};

/// The subjects of a proposed version that equal an existing version. The registry takes these
/// without a check.
#[derive(Default)]
pub(super) struct KnownSubjects {
    /// The Protobuf files.
    files: HashSet<FileId>,
    /// Whether the version is an Avro schema, and that is known.
    has_avro_schema: bool,
    /// The index of the oldest version that it takes to know them all.
    pub(super) since: Option<usize>,
}

impl KnownSubjects {
    /// Looks for each subject of the proposed version in the existing ones, newest first.
    pub(super) fn find(timeline: &Timeline<'_>, question: &Question) -> Self {
        let Some(proposed) = timeline.avro(question.proposed, None) else {
            return Self::find_files(timeline, question);
        };
        let since = question.existing.clone().rfind(|&index| {
            timeline.avro(index, None).is_some_and(|existing| {
                confluent::avro::are_same(OldNew {
                    old: &existing.schema,
                    new: &proposed.schema,
                })
            })
        });
        Self {
            has_avro_schema: since.is_some(),
            since,
            ..Self::default()
        }
    }

    /// Does the same for Protobuf, where each file is a subject.
    fn find_files(timeline: &Timeline<'_>, question: &Question) -> Self {
        let digests_of = |index: usize| {
            let files = timeline.history.versions[index].files();
            files
                .into_iter()
                .flat_map(|files| confluent::protobuf::source_digests(files))
        };
        let proposed = digests_of(question.proposed);
        let mut unknown = proposed.map(|(id, digest)| (digest, id)).into_group_map();

        let mut known = Self::default();
        for index in question.existing.clone().rev() {
            for (_, digest) in digests_of(index) {
                if let Some(files) = unknown.remove(&digest) {
                    known.files.extend(files);
                    known.since = Some(index);
                }
            }
        }
        known
    }
}

/// Returns what the registry refuses in the subjects that are not `known`: one pair for each
/// existing version, and one for what keeps it from parsing the proposed version.
pub(super) fn refusals(
    timeline: &Timeline<'_>,
    question: &Question,
    known: &KnownSubjects,
) -> Vec<Pair> {
    if known.has_avro_schema {
        return Vec::new();
    }

    let proposed = question.proposed;
    let mut pairs = vec![Pair {
        proposed,
        claims: invalid_parts(timeline, proposed, known),
        ..Pair::default()
    }];

    for existing in question.compared() {
        let indices = OldNew {
            old: existing,
            new: proposed,
        };
        let (claims, opposite) = refusals_between(timeline, indices, known)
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

/// Returns what keeps the registry from parsing the version with the index `proposed`.
fn invalid_parts(timeline: &Timeline<'_>, proposed: usize, known: &KnownSubjects) -> Vec<AnyClaim> {
    if let Some(version) = timeline.avro(proposed, None) {
        return with_site(
            confluent::avro::invalid_parts(&version.schema),
            AnySite::Avro,
        );
    }
    let Some(files) = timeline.history.versions[proposed].files() else {
        return Vec::new();
    };

    let uploaded = files
        .own_files()
        .iter()
        .copied()
        .filter(|id| !known.files.contains(id));
    let claims = confluent::protobuf::invalid_files(files, uploaded);
    claims.into_iter().map(AnyClaim::from).collect()
}

/// Returns what is refused between two versions, in both directions. Files that are `known` to the
/// registry are not compared, because it takes those without a check.
fn refusals_between(
    timeline: &Timeline<'_>,
    indices: OldNew<usize>,
    known: &KnownSubjects,
) -> Vec<AnyClaim> {
    if let Some(versions) = indices.map(|index| timeline.avro(index, None)).both() {
        let schemas = versions.as_ref().map(|version| &*version.schema);
        return with_site(confluent::avro::refusals(schemas), AnySite::Avro);
    }
    if let Some(mut subjects) = ProtobufSubjects::new(timeline, indices) {
        subjects.files.retain(|ids| !known.files.contains(&ids.new));
        let claims = confluent::protobuf::refusals(subjects.pools(), &subjects.files);
        return with_site(claims, AnySite::Protobuf);
    }

    // The errors of a version that cannot be read are reported instead.
    match language::change(timeline, indices) {
        Some(claim) if timeline.are_read(indices) => vec![claim.refused_as(None).into()],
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
        if let Some(sets) = timeline.files_of_both(indices) {
            let mut files = Matching::of_files(sets, &timeline.packages).files;
            files.retain(|ids| sets.new.is_own(ids.new));
            let pools = sets.map(|set| Arc::clone(set.pool()));
            return Some(Self { pools, files });
        }

        let schemas = timeline.root_messages(indices, None)?;
        Some(Self {
            pools: schemas.as_ref().map(|schema| Arc::clone(schema.pool())),
            files: vec![schemas.map(|schema| schema.pool()[schema.root()].file)],
        })
    }

    pub(super) fn pools(&self) -> OldNew<&Pool> {
        self.pools.as_ref().map(AsRef::as_ref)
    }
}
