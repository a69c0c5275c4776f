//! Pool-independent identifiers for messages and enums.
//!
//! Ids change whenever a file is linked with a different set of files, as happens for each commit
//! in a history search. An address is stable, and still distinguishes copies of a type.

use std::sync::Arc;

use foldhash::HashMap;

use crate::compiler::schema::{ElementId, Pool, Target};
use crate::lang::found::TypeAddress;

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
    /// Indexes all messages and enums by address.
    pub fn types_by_address(&self) -> HashMap<TypeAddress, Target> {
        self.types()
            .filter_map(|target| Some((TypeAddress::of(self, target)?, target)))
            .collect()
    }
}
