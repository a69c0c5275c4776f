//! Makes one of the named types in a schema a schema of its own.
//!
//! The types in a directory are compared one by one, even if a file has hundreds. So the new schema
//! only gets copies of the types that it needs.

use std::collections::BTreeSet;

use foldhash::HashMap;
use strum::VariantArray as _;

use super::types::{AvroKind, AvroSchema, Primitive, TypeId};
use crate::wording::simple_name;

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

    /// Resolves the remaining references to the types of `other` that have the same simple name.
    pub(in crate::lang::avro) fn complete_with(&mut self, mut other: Self) {
        other.replace_ids(|id| id + self.types.len());
        self.types.extend(other.types);
        self.resolve_references(simple_name);
    }

    /// Resolves each reference to the last type whose name has the same key, if there is one.
    pub(in crate::lang::avro) fn resolve_references(&mut self, key: fn(&str) -> &str) {
        let definitions: HashMap<_, _> = self
            .named_types()
            .map(|(name, id)| (key(name), id))
            .collect();
        let mut targets = Vec::with_capacity(self.types.len());
        for (id, avro_type) in self.types.iter().enumerate() {
            targets.push(match &avro_type.kind {
                AvroKind::Reference(name) => definitions.get(key(name)).copied().unwrap_or(id),
                _ => id,
            });
        }
        self.replace_ids(|id| targets[id]);
    }

    /// Returns the full name and the id of each named type.
    pub(in crate::lang::avro) fn named_types(&self) -> impl Iterator<Item = (&str, TypeId)> {
        let types = self.types.iter().enumerate();
        types.filter_map(|(id, avro_type)| Some((avro_type.full_name()?, id)))
    }

    /// Returns how many types and members it has, which is a measure of its memory.
    pub fn size(&self) -> usize {
        let kinds = self.types.iter().map(|avro_type| &avro_type.kind);
        kinds.map(|kind| 1 + kind.member_names().count()).sum()
    }
}
