//! Implements [`Engine`] for Avro.
//!
//! Avro compares one top-level schema at a time, but a version can be a whole directory. A comparison
//! therefore first plans which schemas to compare, and then compares each pair.
//!
//! | module | purpose |
//! |---|---|
//! | `plan` | pairs the types of two versions, and parses those that differ |
//! | `deep_types` | selects the types that such a schema can be parsed without |
//! | `broken_defaults` | selects the untouched schemas in which a default became invalid |
//! | `surroundings` | finds such schemas outside the checked path |
//! | `renamed_files` | asks git whether a removed record was renamed with its file |
//! | `compare` | compares one pair of schemas |
//! | `compared` | shares that result among the pairs of versions in a history |
//! | `footprint` | shares a result with later versions that only differ in optional fields |
//! | `optional_fields` | recognizes the edits that allow `deep_types` and `footprint` |
//! | `history_search` | finds new fields that reuse the name of a removed field |
//! | `node` | locates, describes and fixes a violation once it is reported |

use std::ops::Range;
use std::sync::{Arc, LazyLock, Mutex, OnceLock};

use compared::ComparedPairs;
use foldhash::HashMap;
use footprint::TouchedFields;
use itertools::Itertools;
use node::SchemaPair;
pub use node::TopLevelSchema;
pub use plan::AvroPlan;
use plan::IndexedSet;

use super::compare::changed_types::paired_files;
use super::compiler::{AvroSchema, namespace_of};
use super::engine::compare::{AvroOptions, compare};
use super::load::AvroSet;
use super::rules::violation::AvroNode;
use crate::lang::copies::CopyComparer;
use crate::lang::engine::{Engine, EngineOptions, Mode, Validation};
use crate::lang::node::AnyViolation;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::{ComparisonResult, Removals, Rollout};
use crate::lang::schemas::Schemas;
use crate::model::rules::copy_conflict::CopySite;
use crate::model::rules::{added, schema_reconstruction_failed};
use crate::model::{
    BrokerFacts, Diagnostic, Direction, ErrorKind, InputError, OldNew, Profile, SavedCopy,
    SchemaSize, SourceFile, Version, Violation,
};
use crate::parallel::lock;
use crate::wording;

pub mod compare;
mod compared;
mod optional_fields;
mod footprint;
mod node;
mod broken_defaults;
mod deep_types;
mod surroundings;
mod renamed_files;
mod plan;

mod history_search;

/// Returns a version's schema as stored by a registry, if it is valid Avro.
pub type StoredVersions = Box<dyn Fn(usize) -> Option<TopLevelSchema> + Send + Sync>;

/// Returns the values that a broker logs for a violation, if it rejects the change.
pub type RejectionChecker = fn(&Violation<AvroNode>) -> Option<Box<BrokerFacts>>;

enum Versions {
    /// The files of each version, or `None` for a version that could not be loaded.
    Files(Vec<Option<Schemas>>),
    /// One schema per version, as a registry stores it.
    Stored(StoredVersions),
}

/// Compares the Avro versions of one history.
pub struct AvroEngine {
    options: Arc<EngineOptions>,
    versions: Versions,
    /// Cached plans for consecutive versions, keyed by the later index. Several stages use them.
    plans: Mutex<HashMap<usize, Arc<AvroPlan>>>,
    /// `None` if there are only two versions, so that no pair comes up twice.
    compared: Option<ComparedPairs>,
    /// Only an audit of single schemas needs these.
    touched_fields: OnceLock<TouchedFields>,
}

impl AvroEngine {
    pub fn for_files(options: &Arc<EngineOptions>, versions: &[Option<Schemas>]) -> Self {
        Self::new(options, Versions::Files(versions.to_vec()))
    }

    pub fn for_stored(options: &Arc<EngineOptions>, versions: StoredVersions) -> Self {
        Self::new(options, Versions::Stored(versions))
    }

    fn new(options: &Arc<EngineOptions>, versions: Versions) -> Self {
        Self {
            options: Arc::clone(options),
            versions,
            plans: Mutex::default(),
            compared: (options.versions.len() > 2).then(ComparedPairs::default),
            touched_fields: OnceLock::new(),
        }
    }

    /// Returns the plan for comparing `proposed` with `existing`. If `existing` is `None`, every schema
    /// is new.
    pub fn plan(&self, existing: Option<usize>, proposed: usize) -> Arc<AvroPlan> {
        if let Versions::Stored(stored) = &self.versions {
            let pair = stored(proposed).map(|new| {
                Arc::new(SchemaPair {
                    users: None,
                    excluded: Arc::default(),
                    old: existing.and_then(stored),
                    new,
                })
            });
            return Arc::new(AvroPlan {
                pairs: Vec::from_iter(pair),
                ..AvroPlan::default()
            });
        }

        let previous = self.options.full_versions_before(proposed).next_back();
        let is_consecutive = existing == previous;
        if is_consecutive && let Some(plan) = lock(&self.plans).get(&proposed) {
            return Arc::clone(plan);
        }

        let versions = OldNew {
            old: IndexedSet {
                index: existing.unwrap_or(proposed),
                set: existing.and_then(|index| self.set(index)),
            },
            new: IndexedSet {
                index: proposed,
                set: self.set(proposed),
            },
        };
        let is_found = existing.is_some_and(|index| self.options.is_found(index));
        let baseline_plan = is_found.then(|| self.plan(previous, proposed));
        let plan = Arc::new(AvroPlan::new(
            &self.options,
            versions,
            previous.and_then(|index| self.set(index)),
            baseline_plan.as_deref(),
        ));
        if is_consecutive {
            lock(&self.plans).insert(proposed, Arc::clone(&plan));
        }
        plan
    }

    /// Compares two versions, using `checker` to mark the changes that a broker rejects.
    pub fn compare_with(
        &self,
        request: &ComparisonRequest<'_>,
        checker: RejectionChecker,
    ) -> ComparisonResult {
        let plan = self.plan(Some(request.indices.old), request.indices.new);

        let proposed = request.indices.new;
        // A found version is only loaded in part, so it cannot serve as the latest version.
        let skips_versions =
            request.indices.old + 1 < proposed && !self.options.is_found(proposed - 1);
        let comparer = Comparer {
            plan: &plan,
            compared: self.compared.as_ref(),
            request,
            checker,
            latest: skips_versions.then(|| self.plan(Some(proposed - 1), proposed)),
        };
        let pairs = plan.pairs.iter();
        let results: Vec<_> = pairs.map(|pair| comparer.compare_pair(pair)).collect();
        let mut violations = comparer.file_violations(&results);

        let reused = history_search::find_reused_names(self, request, &plan);
        violations.extend(reused.violations);

        let mut result = request.result(violations);
        result.diagnostics.extend(reused.diagnostics);
        if plan.violations.iter().any(Violation::is_removal) {
            result.rollout.removals = Removals::Other;
        }
        result.rollout.changes_union = plan.changes_union;
        result.skips_changes |= plan.changes_union;
        result.is_incomplete = !plan.is_complete();
        result.is_identical = plan.pairs.is_empty()
            && plan.violations.is_empty()
            && !result.is_incomplete
            && !plan.changes_union;

        let certain = results
            .into_iter()
            .chain([result])
            .reduce(ComparisonResult::join)
            .unwrap_or_default();
        let mut result = comparer.settle(&plan.ambiguities, request, certain);
        let has_changes = request.is_latest() && !result.violations.is_empty();
        if has_changes && request.levels.profile == Profile::Json {
            result.diagnostics.note(wording::NO_JSON_RULES_FOR_AVRO);
        }
        result
    }

    /// Collects the errors from planning the comparisons with all `existing` versions.
    fn validate_plans(
        &self,
        latest: &Arc<AvroPlan>,
        existing: Range<usize>,
        proposed: usize,
    ) -> Validation {
        let mut validation = Validation::default();
        let older = existing
            .clone()
            .rev()
            .skip(1)
            .map(|index| self.plan(Some(index), proposed));
        let mut lacks_counterpart = existing.clone().any(|index| self.set(index).is_some());
        for plan in std::iter::once(Arc::clone(latest)).chain(older) {
            validation
                .invalid_files
                .extend_from_slice(&plan.invalid_files);
            validation.diagnostics.extend(plan.errors.iter().cloned());
            lacks_counterpart &= plan.lacks_counterpart;
        }
        if lacks_counterpart {
            let origin = &self.options.versions[proposed].origin;
            let error = InputError::new(
                ErrorKind::NothingToCompare,
                origin,
                "there is no version to compare with",
            );
            validation
                .diagnostics
                .push(error.help("pass the file that contains the older version"));
        }
        validation
    }

    fn set(&self, index: usize) -> Option<&AvroSet> {
        let Versions::Files(versions) = &self.versions else {
            return None;
        };
        Some(versions[index].as_ref()?.avro()?)
    }
}

impl Engine for AvroEngine {
    fn compare(&self, request: &ComparisonRequest<'_>) -> ComparisonResult {
        let mut result = self.compare_with(request, |_| None);
        if let Some(footprint) = self.footprint(request, &result) {
            result.footprint = Some(Box::new(footprint));
        }
        result
    }

    fn validate(&self, existing: Range<usize>, proposed: usize) -> Validation {
        match &self.versions {
            Versions::Files(versions) if versions[proposed].is_some() => {}
            Versions::Files(_) => return Validation::default(),
            Versions::Stored(stored) => {
                return validate_stored(stored(proposed), &self.options.versions[proposed]);
            }
        }

        let latest = self.plan(existing.clone().next_back(), proposed);
        let mut validation = self.validate_plans(&latest, existing, proposed);

        // Without a comparison, nothing else reports an invalid schema or an invalid default.
        if self.options.versions.len() == self.options.found.len() + 1 {
            let invalid = latest
                .violations
                .iter()
                .filter(|violation| *violation.rule == schema_reconstruction_failed::RULE);
            validation.results.extend(
                invalid.map(|violation| ComparisonResult::of_version(proposed, violation.clone())),
            );
        }
        if self.options.mode == Mode::Check {
            validation.diagnostics.extend(
                latest
                    .pairs
                    .iter()
                    .filter_map(|pair| invalid_default_note(pair)),
            );
        }

        // Files that a partial clone lacks only matter if some schema is new or may have changed.
        let files = self.set(proposed).and_then(AvroSet::files);
        if let Some(files) = files
            && !latest.pairs.is_empty()
        {
            validation
                .diagnostics
                .extend(files.index().unfetched.clone());
        }
        validation
    }

    fn declaration_count(&self, index: usize) -> usize {
        /// The estimated number of declarations in a file. An exact count would require parsing
        /// every file.
        const DECLARATIONS_PER_FILE: usize = 20;
        let files = self.set(index).and_then(AvroSet::files);
        files.map_or(0, |files| files.index().files.len() * DECLARATIONS_PER_FILE)
    }

    fn size(&self, index: usize) -> Option<SchemaSize> {
        let mut size = SchemaSize::default();
        let exclusions = &self.options.exclusions;
        if let Some(AvroSet::Schema(document)) = self.set(index) {
            let namespace = namespace_of(document.name().unwrap_or_default());
            size.excluded = usize::from(exclusions.excludes_namespace(namespace));
        }
        if let Some(set) = self.set(index).and_then(AvroSet::files) {
            size.files = paired_files(set)
                .iter()
                .filter(|file| file.is_checked(exclusions))
                .count();
            let counted = set
                .checked_files()
                .filter(|(file, _)| exclusions.saved_copy(file) != Some(SavedCopy::Excluded));
            size.excluded = counted.count().saturating_sub(size.files);
        }

        // Count changed files only if a directory is checked against a single baseline.
        // If the directory lost its last Avro file, only the old version has a set.
        let is_directory = |index| matches!(self.set(index), Some(AvroSet::Directory(_)));
        let old = self.options.found.len();
        if self.options.mode == Mode::Check
            && index == old + 1
            && (is_directory(index) || (is_directory(old) && self.set(index).is_none()))
        {
            size.changed = Some(self.plan(Some(old), index).changed_files);
        }
        (size != SchemaSize::default()).then_some(size)
    }
}

struct Comparer<'a> {
    plan: &'a AvroPlan,
    compared: Option<&'a ComparedPairs>,
    request: &'a ComparisonRequest<'a>,
    checker: RejectionChecker,
    /// The plan from the latest existing version to the proposed one. Only set when comparing with an
    /// older version, so that the help does not suggest an edit that would break the latest one.
    latest: Option<Arc<AvroPlan>>,
}

impl Comparer<'_> {
    /// Returns the wanted violations of the plan, without the new types that the `results` already list.
    ///
    /// If a new record also breaks a union, that finding absorbs its addition, so the plan's is still needed.
    fn file_violations(&self, results: &[ComparisonResult]) -> Vec<AnyViolation> {
        let by_element = results
            .iter()
            .flat_map(|result| &result.violations)
            .into_group_map_by(|violation| &violation.element);

        let mut violations = Vec::new();
        for violation in &self.plan.violations {
            if *violation.rule == added::RULE
                && let Some(others) = by_element.get(&violation.element)
                && others.iter().all(|other| *other.rule == added::RULE)
            {
                continue;
            }
            if violation.class.is_about_reading() || self.request.is_wanted(violation.rule) {
                violations.push(violation.clone().into());
            }
        }
        violations
    }

    fn compare_pair(&self, schemas: &Arc<SchemaPair>) -> ComparisonResult {
        let violations = self.find_violations(schemas);
        let mut nodes = violations.iter().map(|violation| &violation.node);
        let rollout = Rollout {
            loses_field_values: self.request.is_latest()
                && nodes.any(AvroNode::is_rename_without_alias),
            removals: classify_removals(&violations),
            adds_defaulted_values: violations
                .iter()
                .any(|violation| violation.node.is_added_symbol()),
            ..Rollout::default()
        };
        let mut result = self.request.result(self.attach_wanted(schemas, violations));
        result.rollout = rollout;
        result.skips_changes |= schemas.describes_other_format();
        result
    }

    fn find_violations(&self, pair: &SchemaPair) -> Vec<Violation<AvroNode>> {
        let (Some(old), Some(schemas)) = (&pair.old, pair.schemas()) else {
            return Vec::new();
        };
        let levels = self.request.levels;
        let exclusive_names = &self.plan.exclusive_names;
        let shared_types = LazyLock::new(|| pair.shared_types());
        let is_returned = pair
            .users
            .as_ref()
            .zip(schemas.old.name())
            .is_some_and(|(users, name)| users.is_returned(name));
        let options = AvroOptions {
            directions: if is_returned {
                &Direction::BOTH
            } else {
                self.request.directions()
            },
            encoding: old.encoding,
            is_enforced: &|rule| levels.enforces(rule),
            is_in_both_versions: &|name| match exclusive_names {
                Some(exclusive) => !exclusive.contains(name),
                None => shared_types.contains(name),
            },
        };
        // Only the files of directories share their schemas with other versions.
        let mut violations = match self.compared {
            Some(compared) if pair.users.is_some() => {
                compared.compare([&old.schema, &pair.new.schema].into(), &options)
            }
            _ => compare(schemas, &options),
        };
        for violation in &mut violations {
            violation.is_in_response = is_returned;
        }
        violations
    }

    /// Attaches violations to their schemas, and marks those that a broker rejects. Violations about
    /// reading are always kept. The others are dropped unless they were requested and the data is Avro.
    fn attach_wanted(
        &self,
        pair: &Arc<SchemaPair>,
        candidates: Vec<Violation<AvroNode>>,
    ) -> Vec<AnyViolation> {
        let request = self.request;
        let has_problem = candidates
            .iter()
            .any(|violation| violation.node.problem().is_some());
        let latest = has_problem.then(|| self.latest_schema(&pair.new)).flatten();
        let examples = pair.example_source(&candidates);
        let is_avro_data = !pair.describes_other_format();

        let mut violations = Vec::new();
        for mut violation in candidates {
            // Only report guessed renames against the latest version. Older versions differ too much
            // for the guess to be reliable.
            let is_plausible = request.is_latest() || !violation.node.is_guess();
            let shows_harm = violation.class.is_about_reading();
            if violation.rule.class.is_about_reading()
                || (is_avro_data
                    && is_plausible
                    && (shows_harm || request.is_wanted(violation.rule)))
            {
                if is_avro_data {
                    violation.pulsar_rejection = (self.checker)(&violation);
                }
                violations.push(pair.attach_with_details(
                    violation,
                    examples.clone(),
                    latest.clone(),
                ));
            }
        }
        violations
    }

    /// Returns `new` as the latest existing version has it. Returns `None` if the schema has not
    /// changed since then, or if `self.latest` is not set.
    fn latest_schema(&self, new: &TopLevelSchema) -> Option<Arc<AvroSchema>> {
        let mut pairs = self.latest.as_ref()?.pairs.iter();
        let same = pairs.find(|pair| {
            pair.new.schema.name() == new.schema.name() && pair.new.file == new.file
        })?;
        Some(Arc::clone(&same.old.as_ref()?.schema))
    }
}

impl CopyComparer for Comparer<'_> {
    type Definition = TopLevelSchema;

    fn compare(&self, copies: OldNew<&TopLevelSchema>) -> ComparisonResult {
        let old = copies.old.clone().unresolved_like(Some(copies.new));
        let new = copies.new.clone().unresolved_like(Some(&old));
        self.compare_pair(&Arc::new(SchemaPair {
            old: Some(old),
            new,
            users: None,
            excluded: Arc::default(),
        }))
    }

    fn cost(&self, copies: OldNew<&TopLevelSchema>) -> usize {
        copies.old.schema.size() + copies.new.schema.size()
    }

    fn site(&self, copy: &TopLevelSchema) -> CopySite {
        let root = &copy.schema.types[copy.schema.root];
        let location = copy.locate(root.offset);
        let own_file = || {
            SourceFile::new(
                location
                    .as_ref()
                    .map_or("", |location| location.file.path()),
                "",
            )
        };
        CopySite {
            name: root.label().to_owned(),
            file: copy.file.clone().unwrap_or_else(own_file),
            location,
        }
    }
}

/// Rejects a source file for a topic if it has a byte order mark. Other errors were reported during
/// loading.
fn validate_stored(schema: Option<TopLevelSchema>, version: &Version) -> Validation {
    let mut validation = Validation::default();
    if let Some(document) = schema.and_then(|schema| schema.document)
        && let Err(error) = document.reject_byte_order_mark(version)
    {
        validation.diagnostics.push(error);
    }
    validation
}

fn classify_removals(violations: &[Violation<AvroNode>]) -> Removals {
    let (required, others): (Vec<_>, Vec<_>) = violations
        .iter()
        .filter(|violation| violation.is_removal())
        .partition(|violation| violation.node.is_removed_required_field());

    // A record or an enum that only such a field used goes away with it.
    if !required.is_empty() && others.iter().all(|other| other.node.is_unused_type()) {
        Removals::RequiredAvroFields
    } else if others.is_empty() {
        Removals::None
    } else {
        Removals::Other
    }
}

/// Returns a note if a new schema has a default that does not match its type.
fn invalid_default_note(pair: &SchemaPair) -> Option<Diagnostic> {
    if pair.old.is_some() {
        return None;
    }
    let document = pair.new.document.as_ref()?;
    let why = document.invalid_default()?;
    let file = document.origins().next()?;
    Some(Diagnostic::note(format!(
        "a registry may reject schemas because of {file}: {why}"
    )))
}
