//! Searches earlier versions for field names that are being reused.
//!
//! Avro matches fields by name, so a new field receives the stored values of a removed field with
//! the same name. `records` compares the two fields, and `git` traces records back from the
//! baseline.

mod records;

mod git;

use std::sync::Arc;

use records::{EarlierSchema, ReusedNames, TrackedRecord};

use super::node::SchemaPair;
use super::plan::AvroPlan;
use super::{AvroEngine, Versions};
use crate::lang::SavedPast;
use crate::lang::avro::compiler::AvroSchema;
use crate::lang::avro::load::AvroSet;
use crate::lang::engine::Mode;
use crate::lang::node::AnyViolation;
use crate::lang::request::ComparisonRequest;
use crate::model::rules::name_reused;
use crate::model::{Diagnostics, Incomplete, OldNew, Result};
use crate::vfs::FileTree;

#[derive(Default)]
pub(super) struct SearchResult {
    pub violations: Vec<AnyViolation>,
    pub diagnostics: Diagnostics,
}

/// Reports new fields that cannot read the values last written under the same name.
pub(super) fn find_reused_names(
    engine: &AvroEngine,
    request: &ComparisonRequest<'_>,
    plan: &AvroPlan,
) -> SearchResult {
    let options = &engine.options;
    // The search covers everything before the latest existing version, so it only runs for that version.
    if !request.is_latest() || !request.is_wanted(&name_reused::RULE) {
        return SearchResult::default();
    }

    let mut reused = ReusedNames::default();
    let mut records = Vec::new();
    for pair in &plan.pairs {
        records.extend(search_loaded_versions(
            engine,
            request.indices.old,
            pair,
            &mut reused,
        ));
    }

    let mut diagnostics = Diagnostics::default();
    let mut missing = None;
    if options.is_proposed(request.indices.new) && !records.is_empty() {
        match search_git(engine, request.indices, &records, &mut reused) {
            Ok(incomplete) => missing = incomplete,
            Err(error) => diagnostics.push(error),
        }
    }
    // A field whose old type was too complex to compare is no longer pending, and may be in any record.
    if let Some(limit) = reused.incomplete() {
        missing = Some(limit);
        records = plan
            .pairs
            .iter()
            .flat_map(TrackedRecord::with_new_fields)
            .collect();
    }
    match missing {
        Some(missing) if request.levels.needs_past(&name_reused::RULE) => {
            let hidden = records
                .iter()
                .map(|record| record.with_hidden_past(&missing));
            reused.violations.extend(hidden);
        }
        _ => diagnostics.extend(missing),
    }
    SearchResult {
        violations: reused.violations,
        diagnostics,
    }
}

/// Searches the repository and its updated submodules. If that was incomplete, returns the reason.
fn search_git(
    engine: &AvroEngine,
    indices: OldNew<usize>,
    records: &[TrackedRecord<'_>],
    reused: &mut ReusedNames,
) -> Result<Option<Incomplete>> {
    let options = &engine.options;
    let mut missing = None;
    if let Some(archive) = options.archive(indices)? {
        let releases = options.last_releases(&archive)?;
        let saved = |paths: &[&str]| options.saved_past(indices.old, paths);
        missing = git::search(archive, &releases, saved, records.to_vec(), reused)?;
    }
    for archive in FileTree::archives_of_submodules(options.trees_of(indices)) {
        let saved = |_: &[&str]| Ok(SavedPast::default());
        missing = missing.or(git::search(archive, &[], saved, records.to_vec(), reused)?);
    }
    Ok(missing)
}

/// Searches the loaded versions before `latest`, newest first. Returns the records with new field
/// names that none of those versions had, for the search in git.
fn search_loaded_versions<'a>(
    engine: &AvroEngine,
    latest: usize,
    pair: &'a Arc<SchemaPair>,
    reused: &mut ReusedNames,
) -> Vec<TrackedRecord<'a>> {
    let mut records = TrackedRecord::with_new_fields(pair);
    for index in engine.options.full_versions_before(latest).rev() {
        if records.is_empty() {
            break;
        }
        let Some(schema) = loaded_schema(engine, index, pair) else {
            continue;
        };
        // Every version also updates the fields by which the search of git recognizes a record. An audit has no such search.
        if engine.options.mode == Mode::Audit
            && !records.iter().any(|record| record.may_be_in(&schema))
        {
            continue;
        }
        let earlier = EarlierSchema::new(
            &schema,
            format!("in {}", engine.options.versions[index].name()),
        );
        for record in &mut records {
            reused.check(record, &earlier);
        }
        records.retain(TrackedRecord::is_pending);
    }
    records
}

/// Returns an earlier version of a schema, unless it is missing or invalid.
fn loaded_schema(engine: &AvroEngine, index: usize, pair: &SchemaPair) -> Option<Arc<AvroSchema>> {
    if let Versions::Stored(stored) = &engine.versions {
        return Some(stored(index)?.schema);
    }
    let document = match engine.set(index)? {
        AvroSet::Schema(document) | AvroSet::Collection(document, _) => Arc::clone(document),
        AvroSet::Directory(files) => {
            let old = pair.old.as_ref()?;
            let path = files
                .checked
                .join(old.file.as_ref().map_or("", |file| &file.path));
            let file = files
                .index()
                .nearest(old.schema.name()?, &path)
                .filter(|file| file.starts_with(&files.checked))?;
            files.parse(file, None).ok()?
        }
    };
    document.schema().ok().cloned()
}
