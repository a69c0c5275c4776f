//! Decides which Avro schemas to compare.
//!
//! Parsing every schema of a large directory would be slow, so the planner scans both versions, pairs
//! their types, and only parses the pairs that differ. It also reports added and removed types, changes
//! to protocols, and invalid files.

use std::cell::OnceCell;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::deep_types::DeepTypes;
use super::node::{SchemaPair, TopLevelSchema};
use super::surroundings::OutsideUsers;
use super::{broken_defaults, renamed_files};
use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compare::changed_types::{
    AvroSuccessors, CollectionPair, PairedFile, RedirectedUse, TypeChanges, UnionFiles,
    VersionedType, VersionedTypePair, changes_unshared_union, exclusive_names, header_violations,
    list_types, pair_collections, paired_files, statements_changed,
};
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::{AvroSchema, AvroType, namespace_of};
use crate::lang::avro::explain::advice::{alias_if_renamed, also_restore};
use crate::lang::avro::explain::users::TypeUsers;
use crate::lang::avro::load::document::AvroDocument;
use crate::lang::avro::load::{AvroFiles, AvroSet, Externals, ScannedText};
use crate::lang::copies::{Ambiguity, Definition};
use crate::lang::engine::{EngineOptions, InvalidFile, Mode};
use crate::lang::found::{FollowedType, FoundTypes};
use crate::lang::loader::SearchScope;
use crate::model::rules::copy_conflict::{self, CopySite};
use crate::model::rules::{added, message_removed, not_compared, schema_reconstruction_failed};
use crate::model::{
    Cause, Change, Description, ErrorKind, FileViolation, InputError, Location, OldNew, Origin,
    Profile, Property, Result, Rule, SourceFile, with_slashes,
};
use crate::wording;

/// Leaves out none of the types that a schema uses.
const WHOLE: &[String] = &[];

/// The differences between two sets of schemas, before any schema is compared.
#[derive(Default)]
pub struct AvroPlan {
    /// The valid schemas that are new or may have changed.
    pub pairs: Vec<Arc<SchemaPair>>,
    /// The copies that can be paired in several ways.
    pub(super) ambiguities: Vec<Ambiguity<TopLevelSchema>>,
    /// Added and removed types, and changes to protocols.
    pub(super) violations: Vec<FileViolation>,
    pub(super) invalid_files: Vec<InvalidFile>,
    pub(super) errors: Vec<InputError>,
    /// How many checked files were edited, added or deleted.
    pub(super) changed_files: usize,
    /// Whether the user specified a single schema that has no matching type in the old version.
    pub(super) lacks_counterpart: bool,
    /// Whether a file that holds a union, such as `[Created, Deleted]`, gained or lost a type. The file
    /// is compared as a list of separate types, but it may be the schema of a topic.
    pub(super) changes_union: bool,
    /// The names that only one version declares. `None` if a version is a single schema, or a found version.
    pub(super) exclusive_names: Option<HashSet<String>>,
    /// Maps the types of the baseline to those of the proposed version, for the plans of found
    /// versions. Only set in the plan for the baseline, and only if there are found versions.
    pub(super) successors: Option<AvroSuccessors>,
}

/// The Avro schemas of a version, with its index in the history.
#[derive(Clone, Copy)]
pub(super) struct IndexedSet<'a> {
    pub(super) index: usize,
    /// `None` if the version has no Avro files.
    pub(super) set: Option<&'a AvroSet>,
}

impl AvroPlan {
    /// Whether every schema outside [`Self::pairs`] is known to be unchanged.
    pub fn is_complete(&self) -> bool {
        self.errors.is_empty() && self.invalid_files.is_empty()
    }

    /// Plans the comparison of two versions. For the first version in a history, both sides have
    /// the same index and the old side has no set. `previous` immediately precedes the new version.
    /// A found version also needs the plan for the `baseline`.
    pub(super) fn new(
        options: &EngineOptions,
        versions: OldNew<IndexedSet<'_>>,
        previous: Option<&AvroSet>,
        baseline: Option<&Self>,
    ) -> Self {
        let mut planner = AvroPlanner {
            options,
            versions,
            previous,
            externals: OnceCell::new(),
            reported: HashSet::default(),
            users: versions
                .new
                .set
                .and_then(AvroSet::files)
                .map(TypeUsers::new),
            excluded: Arc::default(),
            removed: HashSet::default(),
            plan: Self::default(),
        };
        let result = match (options.found.get(versions.old.index), baseline) {
            (Some(FoundTypes::Followed(followed)), Some(baseline)) => {
                planner.run_for_found(followed, baseline)
            }
            _ => planner.run().and_then(|()| planner.add_outside_users()),
        };
        if let Err(error) = result {
            planner.plan.errors.push(error);
        }
        planner.plan
    }
}

#[derive(PartialEq, Eq, Hash)]
struct ErrorKey {
    version: usize,
    file: Origin,
    location: Option<Location>,
    is_test_only: bool,
}

struct AvroPlanner<'a> {
    options: &'a EngineOptions,
    versions: OldNew<IndexedSet<'a>>,
    previous: Option<&'a AvroSet>,
    /// The previous version's external types and imports.
    externals: OnceCell<Externals<'a>>,
    /// Deduplicates errors, since one error can affect many types.
    reported: HashSet<ErrorKey>,
    users: Option<Arc<TypeUsers>>,
    excluded: Arc<HashSet<String>>,
    /// The names that only the old version declares.
    removed: HashSet<String>,
    plan: AvroPlan,
}

fn excluded_names(types: &[VersionedType<'_>]) -> Arc<HashSet<String>> {
    let excluded = types.iter().filter(|avro_type| avro_type.is_excluded);
    Arc::new(excluded.map(VersionedType::element).collect())
}

impl<'a> AvroPlanner<'a> {
    fn run(&mut self) -> Result<()> {
        let options = self.options;
        let sets = self.versions.map(|version| version.set);
        let file_sets = sets.map(|set| set?.files());
        // Identical versions need no plan, unless there are found versions. Their plans need this plan's
        // `successors`.
        if let Some(OldNew { old, new }) = file_sets.both()
            && old.checked == new.checked
            && old.index().is_same(new.index())
            && options.found.is_empty()
        {
            return Ok(());
        }

        let files = self.scan_files(file_sets);
        if self.is_for_registry() {
            self.reject_byte_order_marks(&files)?;
        }
        let unions = self.union_files(&files);
        let types = list_types(sets, &files, unions, &options.exclusions);
        self.excluded = excluded_names(&types.new);
        let exclusive = exclusive_names(&types);
        self.removed = exclusive.old.iter().map(ToString::to_string).collect();
        if file_sets.both().is_some() {
            let names = exclusive.old.union(&exclusive.new);
            self.plan.exclusive_names = Some(names.map(ToString::to_string).collect());
        }
        if let Some(pair) = pair_single_schemas(sets, &files, &types) {
            if pair.old.is_selected() || pair.new.is_selected() {
                self.add_changed(pair, WHOLE);
            }
            self.keep_successors(&types.old, &[pair]);
            return Ok(());
        }

        let origin = &options.versions[self.versions.new.index].origin;
        let mut changes = TypeChanges::new(&types, origin)?;
        let indices = self.versions.map(|version| version.index);
        let in_git = renamed_files::find(options.trees_of(indices), &changes)?;
        changes.possible_renames.extend(in_git);
        self.keep_successors(&types.old, &changes.paired);
        self.plan.changes_union = changes_unshared_union(&files, &changes.paired);
        self.add_types(&changes, &types.old, &exclusive);
        if !self.proposes_one_schema() {
            let collections = pair_collections(&files, &options.exclusions);
            for pair in &collections.pairs {
                self.add_collection(pair)?;
            }
            self.plan
                .violations
                .extend(collections.deleted_copies.into_iter().map(deleted_protocol));
        }
        Ok(())
    }

    /// Reports the new and edited files that a registry rejects for their byte order mark. Adding the
    /// mark changes no type, so parsing only the changed types would miss it.
    fn reject_byte_order_marks(&mut self, files: &OldNew<Vec<PairedFile<'_>>>) -> Result<()> {
        let IndexedSet { index, set } = self.versions.new;
        let version = &self.options.versions[index];
        if let Some(document) = set.and_then(AvroSet::document) {
            return document.reject_byte_order_mark(version);
        }

        let old_texts: HashMap<_, _> = files.old.iter().map(|old| (old.path, old.text)).collect();
        for new in &files.new {
            let is_unchanged = old_texts
                .get(new.path)
                .is_some_and(|old| old.is_same(new.text));
            if !is_unchanged
                && new.is_checked(&self.options.exclusions)
                && let Ok(file) = new.index.open(new.file)
                && let Err(error) =
                    AvroDocument::new(file, Vec::new()).reject_byte_order_mark(version)
            {
                self.add_invalid(index, with_slashes(new.file), &new.to_source_file(), error);
            }
        }
        Ok(())
    }

    fn keep_successors(&mut self, old: &[VersionedType<'_>], pairs: &[VersionedTypePair<'_>]) {
        if !self.options.found.is_empty() {
            self.plan.successors = Some(AvroSuccessors::new(old, pairs));
        }
    }

    /// Plans the comparison with a found version. Only the `followed` types are paired, and additions
    /// and removals are left to the plan for the `baseline`.
    fn run_for_found(&mut self, followed: &[FollowedType], baseline: &AvroPlan) -> Result<()> {
        let options = self.options;
        let sets = self.versions.map(|version| version.set);
        let (Some(successors), Some(_)) = (&baseline.successors, sets.both()) else {
            return Ok(());
        };

        let files = self.scan_files(sets.map(|set| set?.files()));
        let unions = if self.proposes_one_schema() {
            UnionFiles::Schemas
        } else {
            self.union_files(&files)
        };
        let types = list_types(sets, &files, unions, &options.exclusions);
        self.excluded = excluded_names(&types.new);
        let origin = &options.versions[self.versions.new.index].origin;
        let changes = TypeChanges::of_found(&types, followed, successors, origin)?;
        self.add_all_changed(&changes, &self.deep_types(&changes));
        Ok(())
    }

    fn deep_types<'c>(&self, changes: &'c TypeChanges<'c>) -> DeepTypes<'c>
    where
        'a: 'c,
    {
        // A registry judges each schema as a whole.
        if self.is_for_registry() {
            return DeepTypes::new(changes, OldNew::default());
        }
        DeepTypes::new(changes, self.versions.map(|version| version.set?.files()))
    }

    fn is_for_registry(&self) -> bool {
        matches!(
            self.options.levels.profile,
            Profile::Pulsar | Profile::Confluent
        )
    }

    fn add_all_changed(&mut self, changes: &TypeChanges<'_>, deep: &DeepTypes<'_>) {
        for &pair in &changes.changed {
            self.add_changed(pair, &deep.of_changed(pair).unwrap_or_default());
        }
    }

    /// Lists and scans the files whose types are paired.
    fn scan_files<'f>(
        &mut self,
        file_sets: OldNew<Option<&'f AvroFiles>>,
    ) -> OldNew<Vec<PairedFile<'f>>> {
        let files = file_sets.map(|set| set.map(paired_files).unwrap_or_default());
        self.scan(&files);
        files
    }

    fn union_files(&self, files: &OldNew<Vec<PairedFile<'_>>>) -> UnionFiles {
        // Treat a union file as a single schema in the `confluent` profile, or when comparing it
        // with an explicitly specified file.
        let has_one_schema = [self.versions.old.set, self.versions.new.set]
            .iter()
            .any(|set| matches!(set, Some(AvroSet::Schema(_))));
        if self.options.levels.profile == Profile::Confluent
            || (has_one_schema && files.old.len() + files.new.len() == 1)
        {
            UnionFiles::Schemas
        } else if self.options.levels.profile == Profile::Pulsar {
            UnionFiles::SchemasUnlessShared
        } else {
            UnionFiles::Lists
        }
    }

    /// Scans all files and counts the changed ones.
    fn scan(&mut self, files: &OldNew<Vec<PairedFile<'_>>>) {
        let by_path = files
            .old
            .iter()
            .merge_join_by(&files.new, |old, new| old.path.cmp(new.path));

        let mut texts = Vec::new();
        for versions in by_path {
            let (old, new) = versions.left_and_right();
            let pair = OldNew { old, new }.map(|file| Some(file?.text));
            let is_same = pair
                .both()
                .is_some_and(|texts| texts.old.is_same(texts.new));
            if !is_same
                && let Some(file) = new.or(old)
                && file.is_checked(&self.options.exclusions)
            {
                self.plan.changed_files += 1;
            }
            texts.push(pair);
        }
        ScannedText::scan_all(texts);
    }

    /// Whether the user specified a single schema. If so, other types in the old version are
    /// ignored.
    fn proposes_one_schema(&self) -> bool {
        matches!(self.versions.new.set, Some(AvroSet::Schema(_)))
    }

    fn add_types(
        &mut self,
        changes: &TypeChanges<'_>,
        old_types: &[VersionedType<'_>],
        exclusive: &OldNew<HashSet<&str>>,
    ) {
        self.plan.lacks_counterpart = self.proposes_one_schema() && !changes.added.is_empty();
        let deep = self.deep_types(changes);
        self.add_all_changed(changes, &deep);
        for &pair in &changes.with_affected_defaults {
            self.add_if_default_broke(pair);
        }
        for ambiguity in changes.ambiguities.iter().cloned() {
            let parsed = ambiguity.filter_map(self.versions, |version, copy| {
                self.parse(*version, copy, WHOLE)
            });
            self.plan.ambiguities.push(parsed);
        }
        for used in &changes.redirected {
            self.add_redirected(used);
        }
        let by_old = changes
            .possible_renames
            .chunk_by(|one, other| one.old.id == other.old.id);
        self.plan.violations.extend(by_old.map(possible_rename));
        if changes.added.is_empty() && changes.removed.is_empty() {
            return;
        }

        // A broken file has no names to pair, so an added type may be its repair. Parsing reports its errors.
        if !changes.added.is_empty() {
            for unnamed in changes.removed.iter().filter(|old| old.name.is_none()) {
                self.parse(self.versions.old, unnamed, WHOLE);
            }
        }

        let renamed = self.renamed_within_users(exclusive);
        self.report_added(&changes.added, &exclusive.new, &renamed, &deep);
        if !self.proposes_one_schema() {
            self.report_removed(&changes.removed, old_types, &exclusive.old, &renamed);
        }
    }

    /// Reports the `types` without an old version, and plans their validation. One whose name is not among
    /// the `new_names` is a copy.
    fn report_added(
        &mut self,
        types: &[&VersionedType<'_>],
        new_names: &HashSet<&str>,
        renamed: &HashSet<String>,
        deep: &DeepTypes<'_>,
    ) {
        for added in types {
            let left_out = deep.of_added(added).unwrap_or_default();
            let Some(new) = self.parse(self.versions.new, added, &left_out) else {
                continue;
            };
            self.add_pair(None, new);
            if added.name.is_some_and(|name| !new_names.contains(name)) {
                let file = added.file_name();
                let describe = |noun: &str, name: &str| added::describe_copy(noun, name, &file);
                let change = Change::added(Property::File, &file);
                self.report(&added::RULE, added, describe, change);
            } else if !renamed.contains(&added.element()) {
                let change = Change::added(Property::Name, added.element());
                self.report(&added::RULE, added, added::describe, change);
            }
        }
    }

    /// Reports the `types` without a new version. The help also names the `deleted` types that they used.
    fn report_removed(
        &mut self,
        types: &[&VersionedType<'_>],
        old_types: &[VersionedType<'_>],
        deleted: &HashSet<&str>,
        renamed: &HashSet<String>,
    ) {
        let named = old_types.iter().filter_map(|old| Some((old.name?, old)));
        let definitions: HashMap<_, _> = named.filter(|(name, _)| deleted.contains(name)).collect();
        for removed in types {
            if !renamed.contains(&removed.element()) {
                let describe = |noun: &str, name: &str| {
                    let mut description = message_removed::describe_removed(noun, name);
                    description.help.extend(removed.name.map(alias_if_renamed));
                    also_restore(description, removed.references(), |used| {
                        let definition = definitions.get(used)?;
                        (used != name).then(|| definition.references())
                    })
                };
                let change = Change::removed(Property::Name, removed.element());
                self.report(&message_removed::RULE, removed, describe, change);
            }
        }
    }

    /// Returns the old and new names of each renamed type that is compared as part of a production
    /// schema. If `Address` becomes `Location` in a field of `Order`, comparing `Order` covers the
    /// rename, so the type is not also reported as removed and added.
    fn renamed_within_users(&self, exclusive: &OldNew<HashSet<&str>>) -> HashSet<String> {
        let mut renamed = HashSet::default();
        for pair in &self.plan.pairs {
            let is_test = pair
                .new
                .file
                .as_ref()
                .is_some_and(SourceFile::is_test_or_third_party);
            if is_test {
                continue;
            }
            let Some(schemas) = pair.schemas() else {
                continue;
            };
            for ids in AvroMatching::new(schemas, &mut AvroBudget::default()).renames() {
                let OldNew { old, new } = schemas.types(ids).map(AvroType::label);
                if exclusive.old.contains(old) && exclusive.new.contains(new) {
                    renamed.extend([old.to_owned(), new.to_owned()]);
                }
            }
        }
        renamed
    }

    fn add_pair(&mut self, old: Option<TopLevelSchema>, new: TopLevelSchema) {
        self.plan.pairs.push(Arc::new(SchemaPair {
            old,
            new,
            users: self.users.clone(),
            excluded: Arc::clone(&self.excluded),
        }));
    }

    /// Parses both versions of a type, without the types that are `left_out`, and plans their comparison.
    fn add_changed(&mut self, types: VersionedTypePair<'_>, left_out: &[String]) {
        // The errors of both count: a rival import with which the old version does not compile is not the imported file.
        let new = self.parse(self.versions.new, types.new, left_out);
        let old = self.parse(self.versions.old, types.old, left_out);
        if let Some(new) = new {
            if let Some(old) = &old {
                self.report_one_sided(OldNew { old, new: &new }, types.new);
            }
            let old = old.map(|old| old.unresolved_like(Some(&new)));
            let new = new.unresolved_like(old.as_ref());
            self.add_pair(old, new);
        }
    }

    /// Reports the types of `user` that only one version resolves, and that are therefore compared by name.
    fn report_one_sided(&mut self, schemas: OldNew<&TopLevelSchema>, user: &VersionedType<'_>) {
        let OldNew { old, new } = schemas.map(|side| &*side.schema);
        if defined_in(old, new).next().is_some() {
            self.plan.violations.push(lost_definition(user));
        }
        // The baseline has already replaced what a found version lacks.
        if !self.options.is_found(self.versions.old.index) {
            let replaced = defined_in(new, old).map(|name| unread_definition(name, user));
            self.plan.violations.extend(replaced);
        }
    }

    /// Plans the comparison of an untouched type, if a change to another type invalidates one of its
    /// defaults. A type that was already invalid is not reported.
    fn add_if_default_broke(&mut self, types: VersionedTypePair<'_>) {
        let schemas = self.versions.zip(types).map(|(version, avro_type)| {
            let (files, file) = (version.set?.files()?, avro_type.definition?.file);
            let document = self
                .parse_file(version, files, file, avro_type.name, WHOLE)
                .ok()?;
            TopLevelSchema::new(&document, Some(avro_type.to_source_file()))
        });
        if schemas.old.is_some() && schemas.new.is_none() {
            // This reports the error. In IDL, it can be the default that became invalid.
            self.add_changed(types, WHOLE);
        } else if let Some(OldNew { old, new }) =
            schemas.both().and_then(broken_defaults::if_newly_invalid)
        {
            self.add_pair(Some(old), new);
        }
    }

    /// Like [`Self::add_if_default_broke`], for the records outside the checked path.
    fn add_outside_users(&mut self) -> Result<()> {
        let indices = self.versions.map(|version| version.index);
        let changed = self.plan.pairs.iter().filter_map(|pair| pair.old.as_ref());
        let mut changed = changed
            .flat_map(|old| &old.schema.types)
            .filter_map(AvroType::full_name)
            .peekable();
        // Whether a default is valid only depends on one version, so each step is looked at once.
        if indices.old + 1 != indices.new || (changed.peek().is_none() && self.removed.is_empty()) {
            return Ok(());
        }
        let Some(users) = OutsideUsers::find(self.options, indices, changed, &self.removed)? else {
            return Ok(());
        };

        for record in &users.records {
            let file = SourceFile::new(record.file.clone(), namespace_of(&record.name));
            match users.parse(record) {
                Some((old, Ok(new))) => {
                    let schema = |document| TopLevelSchema::new(&document, Some(file.clone()));
                    if let Some(schemas) = (OldNew { old, new }).map(schema).both() {
                        self.add_outside_user(&record.name, &file, schemas);
                    }
                }
                Some((_, Err(error))) => {
                    self.add_invalid(indices.new, record.file.clone(), &file, error);
                }
                None => {}
            }
        }
        Ok(())
    }

    fn add_outside_user(&mut self, name: &str, file: &SourceFile, schemas: OldNew<TopLevelSchema>) {
        let OldNew { old, new } = &schemas;
        if defined_in(&old.schema, &new.schema).any(|used| self.removed.contains(used)) {
            self.plan.violations.push(lost_elsewhere(name, file));
        }
        let schemas = broken_defaults::with_only_kept_defaults(schemas);
        if let Some(OldNew { old, new }) = broken_defaults::if_newly_invalid(schemas) {
            self.add_pair(Some(old), new);
        }
    }

    /// Plans the comparison of a used type with a copy that its user may now resolve to.
    ///
    /// If `Money` gains a second copy, the build may give a record that uses `Money` the other copy.
    /// The old definition is compared with that copy. The violations count as affecting the record's
    /// file.
    fn add_redirected(&mut self, used: &RedirectedUse<'_>) {
        let schemas = self.versions.zip(used.files).map(|(version, file)| {
            let document = version.set?.files()?.parse(file, Some(used.name)).ok()?;
            TopLevelSchema::new(&document, Some(used.user.to_source_file()))
        });
        if let Some(OldNew { old, new }) = schemas.both() {
            self.add_pair(Some(old), new);
        }
    }

    /// Reports changes to an IDL file or protocol, excluding changes to its types. Also reports the file
    /// if those changes made it invalid.
    fn add_collection(&mut self, pair: &CollectionPair<'_>) -> Result<()> {
        let violations = header_violations(pair, &self.options.levels)?;

        // These changes can invalidate the file even if none of its types changed.
        if (!violations.is_empty() || statements_changed(pair))
            && let Some(new) = pair.new
            && let Some(files) = self.versions.new.set.and_then(AvroSet::files)
            && let Err(error) = self.parse_file(self.versions.new, files, new.file, None, WHOLE)
        {
            self.add_invalid(
                self.versions.new.index,
                with_slashes(new.file),
                &new.to_source_file(),
                error,
            );
        }

        for violation in violations {
            let files = pair.new.into_iter().chain(pair.old);
            self.plan
                .violations
                .push(violation.affecting(files.map(PairedFile::to_source_file)));
        }
        Ok(())
    }

    fn report(
        &mut self,
        rule: &'static Rule,
        avro_type: &VersionedType<'_>,
        describe: impl Fn(&str, &str) -> Description,
        change: Change,
    ) {
        let name = avro_type.element();
        let mut violation = FileViolation::file_level(rule, &name, describe("schema", &name))
            .affecting([avro_type.to_source_file()]);
        violation.changes.push(change);
        if let Some(definition) = avro_type.definition {
            violation = violation.in_file(&definition.index.files[definition.file].origin);
        }
        self.plan.violations.push(violation);
    }

    /// Parses a type as a standalone schema. On failure, records the error and returns `None`.
    fn parse(
        &mut self,
        version: IndexedSet<'_>,
        avro_type: &VersionedType<'_>,
        left_out: &[String],
    ) -> Option<TopLevelSchema> {
        let set = version.set?;
        let Some(definition) = avro_type.definition else {
            if let Err(error) = self.check_unresolved(version, set.document()?, None) {
                self.plan.errors.push(error);
                return None;
            }
            return self.parse_single_schema(version.index, set.document()?);
        };

        let file = avro_type.to_source_file();
        match self.parse_file(
            version,
            set.files()?,
            definition.file,
            avro_type.name,
            left_out,
        ) {
            Ok(document) => TopLevelSchema::new(&document, Some(file)),
            Err(error) => {
                self.add_invalid(version.index, avro_type.file_name(), &file, error);
                None
            }
        }
    }

    /// Like [`AvroFiles::parse_without`], but fails if the file has a newly unresolved name.
    fn parse_file(
        &self,
        version: IndexedSet<'_>,
        files: &AvroFiles,
        file: &Path,
        name: Option<&str>,
        left_out: &[String],
    ) -> Result<Arc<AvroDocument>> {
        let whole = files.parse_without(file, None, left_out)?;
        self.check_unresolved(version, &whole, Some(file))?;
        files.parse_without(file, name, left_out)
    }

    /// Fails if the new version introduces an unresolved type or import.
    fn check_unresolved(
        &self,
        version: IndexedSet<'_>,
        document: &AvroDocument,
        file: Option<&Path>,
    ) -> Result<()> {
        // Only a proposed version can introduce a name. The first version of an audit counts as existing,
        // because no earlier version shows which of its unresolved names are external.
        let starts_audit = self.options.mode == Mode::Audit && version.index == 0;
        let is_existing = starts_audit || version.index != self.versions.new.index;
        let Some(set) = version.set else {
            return Ok(());
        };
        if is_existing {
            return Ok(());
        }
        if document.missing_imports().is_empty() && document.unresolved_names().next().is_none() {
            return Ok(());
        }

        let externals = self
            .externals
            .get_or_init(|| self.previous.map(Externals::new).unwrap_or_default());
        externals.check(document, file, set, &self.options.versions[version.index])
    }

    /// Parses a version that consists of a single schema. An invalid schema in a registry cannot be
    /// fixed, so it is reported as a finding that the user can accept.
    fn parse_single_schema(
        &mut self,
        index: usize,
        document: &Arc<AvroDocument>,
    ) -> Option<TopLevelSchema> {
        if let Err(error) = document.schema() {
            let version = &self.options.versions[index];
            let description =
                schema_reconstruction_failed::describe(version, &document.explain(error));
            let mut violation = FileViolation::file_level(
                &schema_reconstruction_failed::RULE,
                version.origin.to_string(),
                description,
            );
            violation.blames_existing = index != self.versions.new.index;
            self.plan.violations.push(violation);
        }
        TopLevelSchema::new(document, None)
    }

    fn add_invalid(&mut self, version: usize, name: String, file: &SourceFile, error: InputError) {
        let is_test_only = file.is_test_or_third_party();
        let origin = error.file();
        let key = ErrorKey {
            version,
            file: origin.clone(),
            location: error.location.clone(),
            is_test_only,
        };
        if !self.reported.insert(key) {
            return;
        }

        if error.kind == ErrorKind::InvalidSchema {
            self.plan.invalid_files.push(InvalidFile {
                version,
                name,
                errors: vec![error],
                is_test_only,
            });
        } else {
            self.plan.errors.push(error);
        }
    }
}

/// Returns the types that `schema` defines, and that are only unresolved names in `other`.
fn defined_in<'s>(schema: &'s AvroSchema, other: &'s AvroSchema) -> impl Iterator<Item = &'s str> {
    let unresolved: HashSet<_> = other.unresolved_names().collect();
    let defined = schema.types.iter().filter(|used| !used.is_unresolved());
    defined
        .filter_map(AvroType::full_name)
        .filter(move |name| unresolved.contains(name))
}

/// Reports a type that replaces one that `user` took from a file which was not found, such as a library.
fn unread_definition(name: &str, user: &VersionedType<'_>) -> FileViolation {
    let message =
        format!("`{name}` was not compared, because its old definition is missing or has errors");
    let help = "pass the directory of the old definition with `-I DIR`";
    not_compared::change(Cause::MissingImport, name, message, help)
        .in_file(user.origin)
        .affecting([user.to_source_file()])
}

/// Reports a removed record that may have become any of several new ones. All `pairs` have that old record.
fn possible_rename(pairs: &[VersionedTypePair<'_>]) -> FileViolation {
    let OldNew { old, new } = pairs[0];
    let name = old.element();
    let successors = wording::list(pairs.iter().map(|pair| pair.new.element()));
    let message = format!(
        "`{name}` was removed and not compared, but it may have been renamed to: {successors}"
    );
    let help = format!("{}; otherwise, accept the removal", alias_if_renamed(&name));
    not_compared::change(Cause::PossibleRename, &name, message, help)
        .with_content([name, successors].into())
        .in_file(new.origin)
        .affecting([new.to_source_file()])
}

/// Reports a schema that uses a type that resolves only in the old version.
fn lost_definition(user: &VersionedType<'_>) -> FileViolation {
    let name = user.element();
    let message = format!("`{name}` uses a type that no longer resolves to a single definition");
    not_compared::change(
        Cause::LostDefinition,
        &name,
        message,
        "select the imported file with `-I DIR`",
    )
    .affecting([user.to_source_file()])
}

/// Reports a record outside the checked path that still uses a removed type.
fn lost_elsewhere(record: &str, file: &SourceFile) -> FileViolation {
    let message = format!(
        "`{record}` in `{}` still uses a type that was removed",
        file.path
    );
    let help = "restore the type, or update that file";
    not_compared::change(Cause::LostDefinition, record, message, help).affecting([file.clone()])
}

/// Reports a protocol whose file was deleted, and that only remains as a copy in another file.
fn deleted_protocol(files: OldNew<PairedFile<'_>>) -> FileViolation {
    let sites = files.map(|file| CopySite {
        name: file
            .outline()
            .protocol()
            .map(|protocol| protocol.name.clone())
            .unwrap_or_default(),
        file: file.to_source_file(),
        location: None,
    });
    copy_conflict::only_in_copy(sites).in_file(&files.new.index.files[files.new.file].origin)
}

/// If each version has exactly one schema, pairs them regardless of name. This does not apply to a
/// repository, where a schema may have been replaced by an unrelated one.
fn pair_single_schemas<'a>(
    sets: OldNew<Option<&AvroSet>>,
    files: &OldNew<Vec<PairedFile<'_>>>,
    types: &'a OldNew<Vec<VersionedType<'a>>>,
) -> Option<VersionedTypePair<'a>> {
    let sides = sets.zip(files.as_ref()).zip(types.as_ref());
    let only = sides.map(|((set, files), types)| {
        let is_single = match (set?, &files[..]) {
            (AvroSet::Schema(_), _) => true,
            (AvroSet::Directory(directory), [file]) => {
                directory.scope == Some(SearchScope::Directory) && !file.text.form.is_collection()
            }
            _ => false,
        };
        let top_level = types.iter().filter(|avro_type| !avro_type.is_nested());
        if is_single {
            top_level.exactly_one().ok()
        } else {
            None
        }
    });
    only.both()
}
