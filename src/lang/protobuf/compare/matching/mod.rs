//! Matches declarations between two versions of a schema. All matching decisions are made here.
//!
//! Two messages or enums match if any of the following holds:
//!
//! - they have the same full name (`trees/names`);
//! - they have the same simple name, and either share a file or moved with most of their package
//!   (`trees/moves`);
//! - their file moved, keeping its base name and most of its types (`trees/moved_files`);
//! - they have the same simple name, and a field or method switched from one to the other (`uses`);
//! - one replaced the other in a field and kept most of its members (`uses`);
//! - they are messages with mostly the same field names, and no field says otherwise
//!   (`trees/renamed_messages`).
//!
//! Members of matched types are compared as if nothing had moved. Any other type is treated as
//! removed or added. If a field switches between unmatched types, they are compared structurally.
//!
//! The entry points are [`Matching::of_files`] in `trees` and [`Matching::of_roots`] in `roots`.
//! `members` pairs the members of matched types.

mod places;
mod members;
mod pairs;
mod uses;
mod trees;
mod roots;
mod service;

use std::sync::{Arc, OnceLock};

use foldhash::HashSet;
pub use members::{Member, Members, oneof_pairs, without_name_of};
use pairs::TypePairs;
use places::Places;
pub use places::{Coverage, OneSidedImport};
pub use roots::former_root;
use trees::CopiedExtensions;
pub use trees::Successors;

use crate::compiler::schema::{
    ElementId, FileId, MessageId, Pool, ServiceId, Target, is_short_for,
};
use crate::lang::copies::Ambiguity;
use crate::model::OldNew;

/// The matched and unmatched declarations of an old and a new schema.
#[derive(Debug)]
pub struct Matching<'p> {
    pub pools: OldNew<&'p Pool>,
    /// The root messages, if the comparison is limited to types reachable from them. In that case,
    /// files and services are not matched and no type is reported as added or removed.
    pub roots: Option<OldNew<MessageId>>,
    /// Files present in both versions.
    pub files: Vec<OldNew<FileId>>,
    /// Services present in both versions.
    pub services: Vec<OldNew<ServiceId>>,
    /// Methods present in both versions.
    pub methods: Vec<OldNew<ElementId>>,
    /// Declarations present only in the old version. Excludes members of types and anything nested
    /// in another removed declaration.
    pub removed: Vec<Removal>,
    /// Declarations present only in the new version, with the same exclusions as `removed`.
    pub added: Vec<ElementId>,
    /// The copies that can be matched in several ways, which are compared separately.
    pub ambiguities: Vec<Ambiguity<ElementId>>,
    is_incomplete: bool,
    copied_extensions: CopiedExtensions<'p>,
    shared_pools: OldNew<&'p Arc<Pool>>,
    places: Places<'p>,
    types: TypePairs,
    /// The lazily computed result of [`omissible_scopes`].
    omissible_scopes: OnceLock<HashSet<String>>,
}

/// The reason a matching is incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncompleteMatching {
    /// Too many declarations share a name, so some were not matched.
    TooManyNames,
    /// The old version has messages or services, but nothing matched. The inputs are probably
    /// unrelated schemas.
    NothingInCommon,
}

/// A removed declaration.
#[derive(Clone, Copy, Debug)]
pub struct Removal {
    /// The declaration in the old version.
    pub declaration: ElementId,
    /// The service or file of the new version that would contain it.
    pub container: Option<ElementId>,
}

impl<'p> Matching<'p> {
    /// Returns both schemas, for values that outlive the comparison.
    pub fn shared_pools(&self) -> OldNew<&'p Arc<Pool>> {
        self.shared_pools
    }

    /// Returns the messages and enums declared in both versions.
    pub fn declared_types(&self) -> &[OldNew<Target>] {
        &self.types.declared
    }

    /// Returns the types that are used or extended in both versions but declared in an import or in
    /// another copy of a file. Both sides of a pair have the same full name.
    pub fn used_types(&self) -> &[OldNew<Target>] {
        &self.types.used
    }

    /// Returns all pairs of types whose members are compared.
    pub fn compared_types(&self) -> impl Iterator<Item = OldNew<Target>> {
        let all = self.declared_types().iter().chain(self.used_types());
        all.copied()
    }

    /// Returns the messages of the input, at any depth, that the other version lacks. Unlike [`Self::removed`] and
    /// [`Self::added`], this is also known if there are roots.
    pub fn one_sided_messages(&self) -> OldNew<Vec<MessageId>> {
        let matched: OldNew<HashSet<_>> = OldNew {
            old: self.compared_types().map(|types| types.old).collect(),
            new: self.compared_types().map(|types| types.new).collect(),
        };
        let sides = self.pools.zip(self.pools.swapped()).zip(matched);
        let sides = sides.zip(self.places.own_files());
        sides.map(|(((pool, other), matched), files)| {
            let messages = files.into_iter().flat_map(|file| pool.messages_of(file));
            let mut unmatched: Vec<_> = messages
                .filter(|id| !matched.contains(&id.target()))
                .collect();
            let names: HashSet<_> = other.type_names().collect();
            unmatched.retain(|&id| !names.contains(&*pool[id].name));
            unmatched
        })
    }

    /// Whether two types are known to be the same without a diff. The types that they use can still differ.
    pub fn have_same_shape(&self, types: OldNew<Target>) -> bool {
        let shapes = self.places.shapes();
        shapes.is_some_and(|shapes| shapes.are_same(types))
    }

    /// Whether a pair of types is either [compared](Self::compared_types) or deliberately ignored,
    /// like the well-known types.
    pub fn accounts_for(&self, types: OldNew<Target>) -> bool {
        self.types.contains(types) || self.is_same_ignored_type(types)
    }

    /// Whether two messages or enums are versions of the same type.
    ///
    /// A type from a missing import is known only by name. The name can be partially qualified, and
    /// can refer to either a message or an enum.
    pub fn are_versions(&self, types: OldNew<Target>) -> bool {
        if self.types.contains(types) {
            return true;
        }
        let Some(names) = self.pools.type_names(types) else {
            return false;
        };

        let is_unknown = self.pools.zip(types).map(|(pool, target)| {
            let message = target.message();
            message.is_some_and(|id| pool.is_incomplete(id))
        });
        if is_unknown.old || is_unknown.new {
            return names.old == names.new
                || (is_unknown.old && self.may_abbreviate(names.old, names.new))
                || (is_unknown.new && self.may_abbreviate(names.new, names.old));
        }
        names.old == names.new && types.are_same_kind()
    }

    /// Whether two types are the same enum, which only one version resolves. In the other version, its import
    /// is missing, and a placeholder message represents it.
    pub fn is_enum_and_placeholder(&self, types: OldNew<Target>) -> bool {
        !types.are_same_kind() && self.are_versions(types)
    }

    /// Returns the members that may have changed, each with its counterpart, if any.
    pub fn member_pairs<'m>(
        &'m self,
        members: &'m OldNew<Members<'p>>,
    ) -> impl Iterator<Item = OldNew<Option<Member<'p>>>> + use<'m, 'p> {
        let pairs = members.pairs_to_compare(&self.places);
        pairs.filter(|pair| !self.are_compared_as_copies(pair.map(|member| Some(member?.id))))
    }

    /// Whether members are extensions with several declarations, which are compared one by one.
    pub fn are_compared_as_copies(&self, members: OldNew<Option<ElementId>>) -> bool {
        let is_copied = |pool, id: Option<_>| {
            id.is_none_or(|id| self.copied_extensions.is_representative(pool, id))
        };
        is_copied(self.pools.old, members.old) && is_copied(self.pools.new, members.new)
    }

    /// Whether two fields are extensions that have the same number, but nothing else in common.
    pub fn are_unrelated_extensions(&self, fields: OldNew<ElementId>) -> bool {
        self.places.are_unrelated_extensions(fields)
    }

    /// Whether two files are versions of the same file, possibly under different names.
    pub fn is_same_place(&self, files: OldNew<FileId>) -> bool {
        self.places.is_same(files)
    }

    /// Returns the methods of each version that have clients, unlike those of a fixture or an excluded file.
    pub fn live_methods(&self) -> OldNew<Vec<ElementId>> {
        self.places.live_methods()
    }

    /// Returns the old and new import path of a file, if they differ although its name does not.
    pub fn moved_import(&self, new: FileId) -> Option<OldNew<&String>> {
        self.places.moved_import(new)
    }

    /// Returns how much to report about a declaration, which can be absent from one version.
    pub fn coverage(&self, declarations: OldNew<Option<ElementId>>) -> Coverage {
        let files = self.pools.zip(declarations);
        let files = files.map(|(pool, declaration)| declaration.map(|id| pool.file(id)));
        self.places.coverage(files)
    }

    /// For each of two types, whether it is from an imported file that the other version does not have.
    pub fn are_imported_by_one_version(&self, types: OldNew<Target>) -> OldNew<OneSidedImport> {
        let files = self
            .pools
            .zip(types)
            .map(|(pool, target)| Some(pool.file(ElementId::from_target(target)?)));
        self.places.are_imported_by_one_version(files)
    }

    /// Returns the reason the matching is incomplete, if any.
    pub fn incomplete(&self) -> Option<IncompleteMatching> {
        if self.is_incomplete {
            return Some(IncompleteMatching::TooManyNames);
        }

        let has_pairs = self.compared_types().next().is_some()
            || !self.services.is_empty()
            || !self.ambiguities.is_empty()
            || self
                .files
                .iter()
                .any(|&ids| self.keeps_name_and_package(ids));
        let is_substantial = |removal: &Removal| {
            matches!(
                removal.declaration,
                ElementId::Message(_) | ElementId::Service(_)
            )
        };
        if !has_pairs && self.removed.iter().any(is_substantial) {
            return Some(IncompleteMatching::NothingInCommon);
        }
        None
    }

    /// Whether a file is evidently the same, even if all of its types were replaced.
    fn keeps_name_and_package(&self, ids: OldNew<FileId>) -> bool {
        let OldNew { old, new } = self.pools.get(ids);
        old.name == new.name && old.package == new.package && !new.package.is_empty()
    }

    /// Whether the unresolved name `short` could refer to `long`. A file can only omit components
    /// of its own package, so `Status` cannot mean `google.rpc.Status` in `shop`.
    fn may_abbreviate(&self, short: &str, long: &str) -> bool {
        if !is_short_for(short, long) {
            return false;
        }
        let omitted = &long[..long.len() - short.len()];
        self.omissible_scopes
            .get_or_init(|| omissible_scopes(self.pools))
            .contains(omitted)
    }

    fn is_same_ignored_type(&self, types: OldNew<Target>) -> bool {
        let declarations = types.map(ElementId::from_target);
        self.coverage(declarations) == Coverage::Nothing && self.are_versions(types)
    }
}

/// The maximum number of package components considered. Real packages have far fewer.
const MAX_PARTS: usize = 16;

/// Returns every contiguous run of package components, with a trailing dot, for each file with a
/// missing import. `shop.v1` yields `shop.`, `shop.v1.` and `v1.`.
fn omissible_scopes(pools: OldNew<&Pool>) -> HashSet<String> {
    let mut packages = HashSet::default();
    for file in pools.old.files.iter().chain(&pools.new.files) {
        if file.imports.iter().any(|import| import.is_missing) {
            packages.insert(&*file.package);
        }
    }

    let mut scopes = HashSet::default();
    for package in packages {
        let parts: Vec<&str> = package.split('.').take(MAX_PARTS).collect();
        for start in 0..parts.len() {
            for end in start..parts.len() {
                scopes.insert(parts[start..=end].join(".") + ".");
            }
        }
    }
    scopes
}
