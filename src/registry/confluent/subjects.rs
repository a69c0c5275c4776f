//! Applies the registry's rules to each subject: a Protobuf file, or a top-level Avro schema.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::{avro, protobuf};
use crate::compiler::schema::FileId;
use crate::lang::avro::{AvroPlan, AvroSchema};
use crate::lang::{AnyViolation, ComparisonResult, Engines};
use crate::model::OldNew;
use crate::registry::request::CheckRequest;

/// The proposed subjects that equal an existing version, and so are accepted without a check.
#[derive(Default)]
pub(super) struct KnownSubjects {
    files: HashSet<FileId>,
    /// The JSON of the Avro schemas that match no existing version. `None` treats all schemas as
    /// unknown.
    unknown_schemas: Option<HashSet<String>>,
    /// The index of the oldest version in which one of these subjects was found.
    pub(super) since: Option<usize>,
}

impl KnownSubjects {
    /// Searches earlier versions for each proposed subject, newest first.
    pub(super) fn find(engines: &Engines, proposed: usize) -> Self {
        let digests = |index| {
            engines
                .protobuf
                .sources(index)
                .into_iter()
                .flat_map(protobuf::source_digests)
        };
        let mut unknown_files = digests(proposed)
            .map(|(id, digest)| (digest, id))
            .into_group_map();

        // A registry need not have an older commit or tag, so only an unchanged subject is known.
        let mut registered = engines.options.full_versions_before(proposed);
        if !engines.options.has_verdict {
            registered.start = registered.start.max(proposed.saturating_sub(1));
        }

        let mut known = Self::default();
        for index in registered.rev() {
            for (_, digest) in digests(index) {
                if let Some(files) = unknown_files.remove(&digest) {
                    known.files.extend(files);
                    known.since = Some(index);
                }
            }

            let plan = engines.avro.plan(Some(index), proposed);
            if !plan.is_complete() {
                continue;
            }
            let mut different = different_schemas(&plan);
            if let Some(unknown) = &known.unknown_schemas {
                different.retain(|schema| unknown.contains(schema));
                if different.len() < unknown.len() {
                    known.since = Some(index);
                }
            }
            known.unknown_schemas = Some(different);
        }
        known
    }

    fn has_schema(&self, schema: &AvroSchema) -> bool {
        self.unknown_schemas
            .as_ref()
            .is_some_and(|unknown| !unknown.contains(&schema.to_json()))
    }
}

/// Returns the JSON of the proposed schemas that differ from their old versions.
fn different_schemas(plan: &AvroPlan) -> HashSet<String> {
    let different = plan
        .pairs
        .iter()
        .filter(|pair| !pair.schemas().is_some_and(avro::are_same));
    different.map(|pair| pair.new.schema.to_json()).collect()
}

/// Returns the rejections for subjects not in `known`: one pair for unparsable schemas, plus one
/// per compared version.
pub(super) fn rejections(
    engines: &Engines,
    request: &CheckRequest,
    known: &KnownSubjects,
) -> Vec<ComparisonResult> {
    let proposed = request.proposed;
    let mut pairs = vec![ComparisonResult {
        proposed,
        violations: invalid_parts(engines, request, known),
        ..ComparisonResult::default()
    }];

    for existing in request.compared() {
        let indices = OldNew {
            old: existing,
            new: proposed,
        };
        let (violations, opposite) = rejections_between(engines, indices, known)
            .into_iter()
            .partition(|violation| violation.counts_for_any(request.strategy.directions()));
        pairs.push(ComparisonResult {
            existing: Some(existing),
            proposed,
            violations,
            opposite,
            ..ComparisonResult::default()
        });
    }
    pairs
}

fn invalid_parts(
    engines: &Engines,
    request: &CheckRequest,
    known: &KnownSubjects,
) -> Vec<AnyViolation> {
    let mut violations = Vec::new();
    let latest = request.existing.clone().next_back();
    for pair in &engines.avro.plan(latest, request.proposed).pairs {
        if !known.has_schema(&pair.new.schema) {
            violations.extend(
                avro::invalid_parts(&pair.new.schema)
                    .into_iter()
                    .map(|violation| pair.attach(violation)),
            );
        }
    }

    if let Some(files) = engines.protobuf.sources(request.proposed) {
        let uploaded = files
            .own_files()
            .iter()
            .copied()
            .filter(|id| !known.files.contains(id));
        violations.extend(
            protobuf::invalid_files(files, uploaded)
                .into_iter()
                .map(AnyViolation::from),
        );
    }
    violations
}

/// Returns the rejections between two versions, in both directions.
fn rejections_between(
    engines: &Engines,
    indices: OldNew<usize>,
    known: &KnownSubjects,
) -> Vec<AnyViolation> {
    if let Err(language_change) = engines.languages(indices) {
        return vec![language_change.rejected_as(None).into()];
    }

    let mut violations = Vec::new();
    for pair in &engines.avro.plan(Some(indices.old), indices.new).pairs {
        if let Some(schemas) = pair.schemas()
            && !known.has_schema(schemas.new)
        {
            violations.extend(
                avro::rejections(schemas)
                    .into_iter()
                    .map(|violation| pair.attach(violation)),
            );
        }
    }

    if let Some(pools) = engines.protobuf.pools(indices) {
        let mut files = engines.protobuf.matching_files(indices);
        files.retain(|ids| !known.files.contains(&ids.new));
        for violation in protobuf::rejections(pools.as_ref().map(Arc::as_ref), &files) {
            violations.push(engines.protobuf.attach(indices, violation));
        }
    }
    violations
}
