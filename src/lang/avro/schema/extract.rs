//! Makes one of the named types in a schema a schema of its own.
//!
//! The types in a directory are compared one by one, even if a file has hundreds. So the new schema
//! only gets copies of the types that it needs.

use std::collections::BTreeSet;

use foldhash::HashMap;
use strum::VariantArray as _;

use super::types::{AvroSchema, Primitive, TypeId};

impl AvroSchema {
    /// Returns the schema that has the type with this full name at its top level, if there is one.
    /// Its offsets stay the same.
    pub(in crate::lang::avro) fn extract(&self, name: &str) -> Option<Self> {
        let mut types = self.types.iter();
        let root = types.position(|avro_type| avro_type.full_name() == Some(name))?;

        Some(self.rooted_at(root))
    }

    /// Returns the schema that has any of these types at its top level.
    pub(in crate::lang::avro) fn rooted_at(&self, root: TypeId) -> Self {
        // The primitives have the same ids in all schemas.
        let mut needed: BTreeSet<TypeId> = (0..Primitive::VARIANTS.len()).collect();
        let mut pending = vec![root];
        while let Some(id) = pending.pop() {
            if needed.insert(id) {
                pending.extend(self.types[id].kind.parts());
            }
        }

        let new_ids: HashMap<TypeId, TypeId> = needed.iter().copied().zip(0..).collect();
        let mut extracted = Self {
            types: needed.iter().map(|&id| self.types[id].clone()).collect(),
            root,
            is_json: self.is_json,
            hyphen_error: self.hyphen_error.clone(),
        };
        extracted.replace_ids(|id| new_ids[&id]);
        extracted
    }

    /// Returns how many types and members it has, which is a measure of its memory.
    pub fn size(&self) -> usize {
        let kinds = self.types.iter().map(|avro_type| &avro_type.kind);
        kinds.map(|kind| 1 + kind.member_names().count()).sum()
    }
}
