//! Names for messages and enums that stay valid outside of their pool.
//!
//! Ids change whenever a file is linked with other files, as it is in each commit that git
//! remembers. An address does not, and it tells the copies of a type apart.

use std::sync::Arc;

use foldhash::HashMap;

use crate::lang::protobuf::schema::{ElementId, Pool, Target};

/// Where a message or enum is declared.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TypeAddress {
    /// The name of its file in the pool.
    pub file: Arc<str>,
    /// Its full name.
    pub name: Arc<str>,
}

impl TypeAddress {
    /// Returns the address of a message or enum, or `None` for a scalar type.
    pub fn of(pool: &Pool, target: Target) -> Option<Self> {
        let name = match target {
            Target::Scalar => return None,
            Target::Message(id) => &pool[id].name,
            Target::Enum(id) => &pool[id].name,
        };
        let file = pool.file(ElementId::from_target(target)?);
        Some(Self {
            file: Arc::clone(&pool[file].name),
            name: Arc::clone(name),
        })
    }
}

impl Pool {
    /// Returns all messages and enums by their addresses.
    pub fn types_by_address(&self) -> HashMap<TypeAddress, Target> {
        self.types()
            .filter_map(|target| Some((TypeAddress::of(self, target)?, target)))
            .collect()
    }
}
