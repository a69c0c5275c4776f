//! Maps the types that the branch affects to their declarations in a *found* version: an earlier commit
//! that a transitive strategy found in git.
//!
//! A found version is only loaded in part, so the engines cannot detect renames in it. Instead, the
//! search in git follows each type commit by commit, and the engines compare just the pairs that it
//! lists.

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
    /// Only these types are compared.
    Followed(Arc<[FollowedType]>),
    /// The version is a single file that cannot be scanned, such as a descriptor set.
    WholeFile,
}

/// A type that the branch affects, with the types nested in it.
#[derive(Debug)]
pub struct FollowedType {
    /// The full name on the branch, or in the baseline if the branch no longer has the type.
    pub name: Arc<str>,
    pub in_baseline: Option<TypeAddress>,
    pub in_found: TypeAddress,
    /// The baseline's [members](crate::model::TypeUse::member) that were missing in some commit since the
    /// found version. In Protobuf, the number was then free or belonged to a scalar field, so the
    /// baseline's field cannot be a rename of the found version's.
    pub interrupted: Vec<u64>,
}

impl FollowedType {
    /// Returns the found version's name for this type or a type nested in it, given its full `name` on
    /// the branch or in the baseline. If `shop.Order` used to be `shop.Sale`, then `shop.Order.Item` was
    /// `shop.Sale.Item`. `None` for any other type.
    pub fn name_in_found(&self, name: &str) -> Option<String> {
        let in_baseline = self.in_baseline.iter().map(|address| &address.name);
        let nested = in_baseline
            .chain([&self.name])
            .filter_map(|outer| name.strip_prefix(&**outer))
            .find(|rest| rest.is_empty() || rest.starts_with('.'))?;
        Some(format!("{}{nested}", self.in_found.name))
    }
}
