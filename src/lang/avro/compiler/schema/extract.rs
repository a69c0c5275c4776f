//! Extracts a named type into a standalone schema.
//!
//! The types in a directory are compared individually, and one file can contain hundreds, so only
//! the type's dependencies are copied.

use std::collections::BTreeSet;

use foldhash::HashMap;
use strum::VariantArray as _;

use super::types::{AvroSchema, Primitive, TypeId};

impl AvroSchema {
    /// Returns a schema rooted at the type with this full name, if it exists. Offsets are
    /// preserved.
    pub fn extract(&self, name: &str) -> Option<Self> {
        let mut types = self.types.iter();
        let root = types.position(|avro_type| avro_type.full_name() == Some(name))?;

        Some(self.rooted_at(root))
    }

    /// Returns a schema rooted at `root`, which need not be a named type.
    pub fn rooted_at(&self, root: TypeId) -> Self {
        // Primitives have the same IDs in every schema.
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

    /// Returns the number of types and members, as a proxy for memory use.
    pub fn size(&self) -> usize {
        let kinds = self.types.iter().map(|avro_type| &avro_type.kind);
        kinds.map(|kind| 1 + kind.member_names().count()).sum()
    }
}
