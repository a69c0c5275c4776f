//! Relates the types of a version that was found in git to those that the branch affects.
//!
//! Such a version is only loaded in part, so renames cannot be guessed from it. The search that found it
//! has followed each type commit by commit, and the engines compare just the pairs that it lists.

use std::sync::Arc;

/// Where a type is declared.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TypeAddress {
    /// The file's path in the repository, or its name in a Protobuf pool.
    pub file: Arc<str>,
    /// The type's full name. Empty for an Avro schema without one.
    pub name: Arc<str>,
}

/// The part of a found version that is compared.
#[derive(Clone, Debug)]
pub enum FoundTypes {
    Followed(Arc<[FollowedType]>),
    /// The version is a single file that cannot be scanned, such as a descriptor set.
    WholeFile,
}

/// A type that the branch affects, with the types nested in it.
#[derive(Debug)]
pub struct FollowedType {
    /// The full name on the branch or, if only the baseline has the type, there.
    pub name: Arc<str>,
    pub in_baseline: Option<TypeAddress>,
    pub in_found: TypeAddress,
    /// The [members](crate::model::TypeUse::member) of the baseline that a commit since the found version
    /// lacked. In Protobuf, their numbers were free there, or belonged to a field of a scalar type.
    pub interrupted: Vec<u64>,
}

impl FollowedType {
    /// Translates the full name of this type or of a nested one, as the branch or the baseline has it.
    pub fn name_in_found(&self, name: &str) -> Option<String> {
        let in_baseline = self.in_baseline.iter().map(|address| &address.name);
        let nested = in_baseline
            .chain([&self.name])
            .filter_map(|outer| name.strip_prefix(&**outer))
            .find(|rest| rest.is_empty() || rest.starts_with('.'))?;
        Some(format!("{}{nested}", self.in_found.name))
    }
}
