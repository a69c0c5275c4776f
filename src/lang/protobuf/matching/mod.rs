//! Decides which declarations of two schemas are versions of each other. Nothing else does.
//!
//! Two messages or enums are versions of each other if:
//!
//! - they have the same full name (`trees/names`);
//! - they have the same simple name, and also the same file, or a package most of which was renamed
//!   (`trees/moves`);
//! - their file moved, and kept its base name and most of its types (`trees/moved_files`);
//! - they have the same simple name, and a field or method uses first one and then the other
//!   (`uses`);
//! - one took the place of the other in a field, and kept most of its members (`uses`).
//!
//! Their members are then compared as if nothing had moved. Anything else is removed and added. If
//! a field uses such a type instead of another, the two are compared by their structure.
//!
//! Start at [`Matching::of_files`] in `trees`, or at [`Matching::of_roots`] in `roots`. `members`
//! pairs what is inside two types.

mod places;
mod members;
mod pairs;
mod uses;
mod scopes;
mod trees;
mod roots;

use std::sync::{Arc, OnceLock};

use foldhash::HashSet;
pub use members::{Member, Members, oneof_pairs, without_name_of};
use pairs::TypePairs;
pub use places::Coverage;
use places::Places;
pub use roots::former_root;
use scopes::omissible_scopes;

use super::schema::{ElementId, FileId, MessageId, Pool, ServiceId, Target, is_short_for};
use crate::model::OldNew;

/// The declarations of an old and a new schema that belong together, and those that do not.
#[derive(Debug)]
pub struct Matching<'p> {
    /// Both schemas.
    pub pools: OldNew<&'p Pool>,
    /// The root messages, if only they are compared, with what they reach. Then there are no files
    /// and services, and no type counts as added or removed.
    pub roots: Option<OldNew<MessageId>>,
    /// The files that both versions have.
    pub files: Vec<OldNew<FileId>>,
    /// The services that both versions have.
    pub services: Vec<OldNew<ServiceId>>,
    /// The methods that both versions have.
    pub methods: Vec<OldNew<ElementId>>,
    /// The declarations that only the old version has, except those inside other ones and the
    /// members of types. Each comes with the service or file that now lacks it, if there is one.
    pub removed: Vec<Removal>,
    /// The same for the new version.
    pub added: Vec<ElementId>,
    /// Whether some declarations were not matched, because too many have the same name.
    is_incomplete: bool,
    shared_pools: OldNew<&'p Arc<Pool>>,
    places: Places<'p>,
    types: TypePairs,
    /// The result of [`omissible_scopes`], once it was needed.
    omissible_scopes: OnceLock<HashSet<String>>,
}

/// Why a matching says less than it should.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncompleteMatching {
    /// Some declarations were not matched, because too many have the same name.
    TooManyNames,
    /// The old version has messages or services, but nothing has a counterpart. So the two are
    /// probably different schemas.
    NothingInCommon,
}

/// A declaration that is gone.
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

    /// Returns the messages and enums that the schemas declare in both versions.
    pub fn declared_types(&self) -> &[OldNew<Target>] {
        &self.types.declared
    }

    /// Returns the types that these use or extend in both versions, but that are declared
    /// elsewhere: in an import, or in another copy of a file. Both have the same full name.
    pub fn used_types(&self) -> &[OldNew<Target>] {
        &self.types.used
    }

    /// Returns all pairs of types whose members are compared.
    pub fn compared_types(&self) -> impl Iterator<Item = OldNew<Target>> {
        let all = self.declared_types().iter().chain(self.used_types());
        all.copied()
    }

    /// Whether two types are among the [compared ones](Self::compared_types), or are left out on
    /// purpose, as the well-known types are.
    pub fn accounts_for(&self, types: OldNew<Target>) -> bool {
        self.types.contains(types) || self.is_same_ignored_type(types)
    }

    /// Whether two messages or enums are versions of each other.
    ///
    /// If a type is in a missing import, its name is all that is known. That name may lack the
    /// start of its package, and may be that of a message or of an enum.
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

    /// Returns the members of two types that may differ, each with its other version if it has one.
    pub fn member_pairs<'m>(
        &self,
        members: &'m OldNew<Members<'p>>,
    ) -> impl Iterator<Item = OldNew<Option<Member<'p>>>> + use<'m, 'p> {
        members.pairs_to_compare(&self.places)
    }

    /// Whether two fields are extensions that have the same number, but nothing else in common.
    pub fn are_unrelated_extensions(&self, fields: OldNew<ElementId>) -> bool {
        self.places.are_unrelated_extensions(fields)
    }

    /// Whether two files are the same one, although their names may differ.
    pub fn is_same_place(&self, files: OldNew<FileId>) -> bool {
        self.places.is_same(files)
    }

    /// Returns how much is reported about a declaration, which one version may lack.
    pub fn coverage(&self, declarations: OldNew<Option<ElementId>>) -> Coverage {
        let files = self.pools.zip(declarations);
        let files = files.map(|(pool, declaration)| declaration.map(|id| pool.file(id)));
        self.places.coverage(files)
    }

    /// Returns why the matching says less than it should, if it does.
    pub fn incomplete(&self) -> Option<IncompleteMatching> {
        if self.is_incomplete {
            return Some(IncompleteMatching::TooManyNames);
        }

        let has_pairs = self.compared_types().next().is_some() || !self.services.is_empty();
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

    /// Whether a name that cannot be resolved may mean the same as a longer one. A file can only
    /// leave out parts of its own package: `Status` is not `google.rpc.Status` in `shop`.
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
