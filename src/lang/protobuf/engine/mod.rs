//! Implements [`Engine`] for Protobuf.
//!
//! The matcher, the diff and the rules look at two versions. The engine holds the whole history, runs
//! those stages, and answers their questions about other versions, such as whether a number was ever
//! used. Versions are identified by index, oldest first. Any *found* versions, which a transitive
//! strategy found in git and which are only loaded in part, precede the baseline.
//!
//! | module | purpose |
//! |---|---|
//! | `compare` | runs the stages of one comparison; start here |
//! | `focus` | leaves out the changes that a verdict does not need |
//! | `rule_results` | applies the rules to a diff |
//! | `rollout` | finds the changes that restrict the upgrade order |
//! | `copies` | compares declarations that have several possible counterparts |
//! | `lineage` | traces a type back through the loaded versions |
//! | `history_search` | traces a type through commits that are not loaded |
//! | `reuse` | distinguishes a reused number from a rename |
//! | `replacements` | traces a violation to a field that was replaced before the branch |
//! | `recurrence` | tells whether a violation recurs in a later version |
//! | `validate`, `missing_types` | report invalid files, and types that no longer resolve |
//! | `dependencies` | reports the updates of `buf.lock` that cannot be compared |
//! | `node` | locates, describes and fixes a violation once it is reported |

mod focus;
mod rollout;
pub mod rule_results;
mod history_search;
mod surroundings;
mod lineage;
mod reuse;
mod replacements;
mod recurrence;
pub mod missing_types;
mod node;
mod unread_imports;
mod dependencies;
mod validate;
mod compare;
mod copies;

use std::ops::Range;
use std::sync::{Arc, Mutex, OnceLock};

use foldhash::HashSet;
use itertools::Itertools;
use lineage::Lineage;

use super::annotations::http::RoutedTypes;
use super::compare::diff::Earlier;
use super::compare::matching::{Matching, Successors};
use super::engine::rule_results::RuleResults;
use super::explain::fix::Fixer;
use super::explain::users::Users;
use super::load::files::{FileSet, PackageHistory};
use super::rules::violation::Suggestions;
use crate::compiler::descriptor::features::PROTO3;
use crate::compiler::schema::{ElementId, EnumsByValue, Field, FileId, Pool, Schema};
use crate::lang::engine::{Engine, EngineOptions, Validation};
use crate::lang::found::FoundTypes;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::ComparisonResult;
use crate::lang::schemas::Schemas;
use crate::model::{Location, OldNew, Origin, SchemaSize, SourceFile, file_name};
use crate::parallel::lock;
use crate::vfs::Cache;

/// A version prepared for comparison.
pub enum ProtobufVersion {
    /// All messages, enums and services in a set of files.
    Files(Arc<FileSet>),
    /// A root message and the types reachable from it.
    Rooted(Box<dyn RootedSchema>),
    /// The version has no Protobuf files.
    Empty,
    /// The version could not be loaded.
    FailedToLoad,
}

/// A schema with a root message, as stored by a registry. Built lazily.
pub trait RootedSchema: Send + Sync {
    /// Returns the root message with its dependencies, or `None` if the schema is not valid Protobuf.
    fn root(&self) -> Option<Schema>;

    fn locate(&self, element: ElementId) -> Option<Location>;

    /// Returns the files the schema was built from, if any.
    fn sources(&self) -> Option<&FileSet>;
}

/// The index of a version, and a field or an enum value in it.
type VersionedMember = (usize, ElementId);

/// Compares the Protobuf versions in a history. Violations hold a reference to the engine.
pub struct ProtobufEngine {
    options: Arc<EngineOptions>,
    versions: Vec<ProtobufVersion>,
    /// The files of an empty version.
    no_files: FileSet,
    packages: PackageHistory,
    lineage: Lineage,
    /// Caches [`Self::versions_before_reuse()`].
    versions_before_reuse: Cache<VersionedMember, Option<Range<usize>>>,
    /// Maps the types of the baseline to those of the proposed version. Only needed for found versions.
    successors: OnceLock<Successors>,
    /// The result of the history search, once the baseline has been compared.
    earlier_in_git: OnceLock<Vec<Earlier>>,
    /// The cached usage index for the most recently described version.
    users: Mutex<Option<(usize, Users)>>,
    /// For each pair of versions, the names of the old files whose imports now resolve to other files.
    redirected: Cache<OldNew<usize>, HashSet<String>>,
    /// Caches [`Pool::enums_by_value`] for each version.
    enums_by_value: Cache<usize, Arc<EnumsByValue>>,
    /// For each version, the types that its HTTP routes expose.
    routed_types: Vec<OnceLock<RoutedTypes>>,
    /// For each pair of versions, the old methods whose HTTP routes now belong to other methods.
    taken_routes: Cache<OldNew<usize>, Arc<HashSet<ElementId>>>,
    /// The files outside the checked path that [`Self::surroundings()`] reads, if any of them has a service.
    outside: Cache<(), Option<Arc<surroundings::Outside>>>,
    /// Caches [`Self::surroundings()`] for each version.
    surroundings: Cache<usize, Option<Arc<FileSet>>>,
    suggestions: Mutex<Suggestions>,
    fixer: Mutex<Fixer>,
}

impl ProtobufEngine {
    pub fn new(options: &Arc<EngineOptions>, versions: Vec<ProtobufVersion>) -> Arc<Self> {
        let full_versions = versions.iter().skip(options.found.len());
        let files = full_versions.filter_map(|version| match version {
            ProtobufVersion::Files(files) => Some(&**files),
            _ => None,
        });
        Arc::new(Self {
            options: Arc::clone(options),
            packages: PackageHistory::new(files),
            routed_types: versions.iter().map(|_| OnceLock::new()).collect(),
            versions,
            no_files: FileSet::default(),
            lineage: Lineage::default(),
            versions_before_reuse: Mutex::default(),
            successors: OnceLock::new(),
            earlier_in_git: OnceLock::new(),
            users: Mutex::default(),
            redirected: Mutex::default(),
            enums_by_value: Mutex::default(),
            taken_routes: Mutex::default(),
            outside: Mutex::default(),
            surroundings: Mutex::default(),
            suggestions: Mutex::default(),
            fixer: Mutex::default(),
        })
    }

    /// Creates an engine that compares whole files.
    pub fn for_files(options: &Arc<EngineOptions>, versions: &[Option<Schemas>]) -> Arc<Self> {
        let versions =
            versions
                .iter()
                .map(|schemas| match schemas.as_ref().map(Schemas::protobuf) {
                    Some(Some(files)) => ProtobufVersion::Files(Arc::clone(files)),
                    Some(None) => ProtobufVersion::Empty,
                    None => ProtobufVersion::FailedToLoad,
                });
        Self::new(options, versions.collect())
    }

    /// Whether only the root message of a version is compared.
    pub fn has_root(&self, index: usize) -> bool {
        matches!(self.versions[index], ProtobufVersion::Rooted(_))
    }

    /// Returns the files of a version, even if only its root message is compared.
    pub fn sources(&self, index: usize) -> Option<&FileSet> {
        match &self.versions[index] {
            ProtobufVersion::Rooted(schema) => schema.sources(),
            _ => self.files(index),
        }
    }

    /// Returns the declarations of two versions, or `None` if either failed to load or has no valid root
    /// message. Errors in single files do not cause `None`.
    pub fn pools(&self, indices: OldNew<usize>) -> Option<OldNew<Arc<Pool>>> {
        indices.map(|index| self.pool(index)).both()
    }

    /// Pairs the checked files of two versions, or only the files of their root messages.
    pub fn matching_files(&self, indices: OldNew<usize>) -> Vec<OldNew<FileId>> {
        // An Avro history asks this for each pair of its versions.
        if matches!(self.versions[indices.new], ProtobufVersion::Empty) {
            return Vec::new();
        }
        if let Some(sets) = self.files_of_both(indices) {
            let matching = self.match_files(indices, sets);
            let mut files = matching.files.clone();
            // A file may have moved since the found version, so also pair files through their types.
            if self.options.is_found(indices.old) {
                files.extend(files_of_types(&matching));
            }
            files.retain(|ids| sets.new.is_own(ids.new));
            files.extend(copies_of_standard_types(sets));
            return files;
        }

        let Some(roots) = self.root_messages(indices) else {
            return Vec::new();
        };
        vec![roots.map(|schema| schema.pool()[schema.root()].file)]
    }

    /// Matches the declarations in the `files` of two versions.
    fn match_files<'f>(&self, indices: OldNew<usize>, files: OldNew<&'f FileSet>) -> Matching<'f> {
        let Some(FoundTypes::Followed(followed)) = self.options.found.get(indices.old) else {
            if self.versions.len() - self.options.found.len() > 2 {
                files.map(FileSet::find_shapes);
            }
            return Matching::of_files(files, &self.packages);
        };
        let successors = self.successors.get_or_init(|| {
            let baseline = self.options.full_versions_before(indices.new).next_back();
            let old = baseline.and_then(|index| self.files(index));
            let old = old.unwrap_or(&self.no_files);
            Matching::successors(OldNew { old, ..files }, &self.packages)
        });
        Matching::of_found(files, followed, successors)
    }

    /// Returns the files of a version, if whole files are compared.
    fn files(&self, index: usize) -> Option<&FileSet> {
        match &self.versions[index] {
            ProtobufVersion::Files(files) => Some(files),
            ProtobufVersion::Empty => Some(&self.no_files),
            ProtobufVersion::Rooted(_) | ProtobufVersion::FailedToLoad => None,
        }
    }

    fn files_of_both(&self, indices: OldNew<usize>) -> Option<OldNew<&FileSet>> {
        indices.map(|index| self.files(index)).both()
    }

    fn root_message(&self, index: usize) -> Option<Schema> {
        match &self.versions[index] {
            ProtobufVersion::Rooted(schema) => schema.root(),
            _ => None,
        }
    }

    fn root_messages(&self, indices: OldNew<usize>) -> Option<OldNew<Schema>> {
        indices.map(|index| self.root_message(index)).both()
    }

    fn pool(&self, index: usize) -> Option<Arc<Pool>> {
        match self.files(index) {
            Some(files) => Some(Arc::clone(files.pool())),
            None => Some(Arc::clone(self.root_message(index)?.pool())),
        }
    }

    fn locate(&self, index: usize, element: ElementId) -> Option<Location> {
        match &self.versions[index] {
            ProtobufVersion::Rooted(schema) => schema.locate(element),
            _ => self.files(index)?.locate(element),
        }
    }

    /// Returns the file of a declaration. A descriptor set knows its name even without source info.
    fn file_of(&self, index: usize, element: ElementId) -> Option<Origin> {
        match self.files(index) {
            Some(set) if !set.has_sources() => {
                let pool = set.pool();
                Some(Origin::Path(pool[pool.file(element)].name.to_string()))
            }
            _ => Some(self.locate(index, element)?.file),
        }
    }

    /// Queries a version's usage index. Returns `None` unless whole files are compared.
    fn with_users<T>(
        &self,
        index: usize,
        query: impl FnOnce(&mut Users) -> Option<T>,
    ) -> Option<T> {
        let pool = self.files(index)?.pool();
        let mut cache = lock(&self.users);
        cache.take_if(|(cached, _)| *cached != index);
        let (_, users) = cache.get_or_insert_with(|| (index, Users::new(pool)));
        query(users)
    }

    /// Returns a declaration's file. For a test or third-party file, also returns the files that
    /// use the declaration.
    fn affected_files(&self, index: usize, declaration: ElementId) -> Option<Vec<SourceFile>> {
        let set = self.files(index)?;
        let pool = set.pool();
        let file = &pool[pool.file(declaration)];
        let mut files = vec![pool.file(declaration)];

        // An extension is only visible to the files that import it, whatever message it extends.
        let is_extension = pool.field(declaration).is_some_and(Field::is_extension);
        if file.is_test_or_third_party()
            && (!is_extension || set.imported_by_production().contains(&*file.name))
        {
            files.extend(self.with_users(index, |users| users.files_using(declaration))?);
        }
        Some(
            files
                .into_iter()
                .map(|id| pool[id].to_source_file())
                .collect(),
        )
    }

    /// Whether production code used the `old` declaration through an import that now resolves to
    /// another file.
    ///
    /// Suppose that `import "money.proto"` resolved to `vendor/money.proto`, and now resolves to a new
    /// copy. The real build has its own include paths, and may still use the vendored file. A break in
    /// that file must therefore not be suppressed as third-party code.
    fn may_still_be_used(&self, indices: OldNew<usize>, old: ElementId) -> bool {
        let Some(files) = self.files_of_both(indices) else {
            return false;
        };
        let pool = files.old.pool();
        let find = || {
            FileSet::redirected_imports(files)
                .into_iter()
                .map(str::to_owned)
                .collect()
        };
        let is_redirected = lock(&self.redirected)
            .entry(indices)
            .or_insert_with(find)
            .contains(&*pool[pool.file(old)].name);
        is_redirected
            && self
                .affected_files(indices.old, old)
                .is_none_or(|users| !users.iter().all(SourceFile::is_test_or_third_party))
    }
}

impl Engine for Arc<ProtobufEngine> {
    fn compare(&self, request: &ComparisonRequest<'_>) -> ComparisonResult {
        self.compare_with(request, RuleResults::new)
    }

    fn validate(&self, existing: Range<usize>, proposed: usize) -> Validation {
        validate::validate(self, existing, proposed)
    }

    fn declaration_count(&self, index: usize) -> usize {
        self.pool(index).map_or(0, |pool| pool.declaration_count())
    }

    fn new_missing_imports(&self, proposed: usize) -> Vec<String> {
        let old = proposed
            .checked_sub(1)
            .map_or(Some(&self.no_files), |index| self.sources(index));
        let files = OldNew::from([old, self.sources(proposed)]).both();
        files.map(missing_types::new_imports).unwrap_or_default()
    }

    fn size(&self, index: usize) -> Option<SchemaSize> {
        match &self.versions[index] {
            ProtobufVersion::Files(files) => Some(size(files)),
            _ => None,
        }
    }
}

/// Pairs the files that declare the same type and have the same base name.
fn files_of_types(matching: &Matching<'_>) -> impl Iterator<Item = OldNew<FileId>> {
    let pools = matching.pools;
    let types = matching.declared_types().iter();
    types
        .filter_map(move |types| Some(pools.file_ids(types.map(ElementId::from_target).both()?)))
        .unique()
        .filter(move |&ids| {
            let names = pools.get(ids).map(|file| file_name(&file.name));
            names.old == names.new
        })
}

/// Pairs a descriptor set's copies of standard types, such as `Timestamp`, with their old versions.
///
/// These files count as imports. But compilers never break them, so a break is the project's edit of a vendored
/// copy. Compilers do break `descriptor.proto` and the files that extend or use it, none of which is proto3.
fn copies_of_standard_types(sets: OldNew<&FileSet>) -> impl Iterator<Item = OldNew<FileId>> {
    let names = sets.new.standard_files.iter();
    let pairs =
        names.filter_map(move |name| sets.map(|files| files.pool().file_named(name)).both());
    pairs.filter(move |ids| {
        sets.new.pool()[ids.new].edition == PROTO3 && !sets.new.is_excluded(ids.new)
    })
}

fn size(files: &FileSet) -> SchemaSize {
    let pool = files.pool();
    let is_counted = |file| files.is_own(file) && !pool[file].is_broken;

    let read_files = files.own_files().iter().filter(|file| is_counted(**file));
    let messages = pool
        .messages
        .iter()
        .filter(|message| !message.map_entry && is_counted(message.file));
    let services = pool
        .services
        .iter()
        .filter(|service| is_counted(service.file));

    let unread = files.unread_count();
    SchemaSize {
        changed: files.selection.map(|selection| selection.changed),
        files: read_files.count() + unread,
        messages: messages.count(),
        services: services.count(),
        excluded: files.excluded_count(),
        unread,
    }
}
