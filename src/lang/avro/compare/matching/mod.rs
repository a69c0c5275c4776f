//! Matches the types and fields of one schema version with their counterparts in another.
//!
//! Two named types of the same kind match if:
//!
//! - they have the same full name;
//! - one has an alias for the other, and its own schema has no type with that name;
//! - they are the root types; or
//! - they occupy the same position in a field and are related (see `places`).
//!
//! A type can therefore have several counterparts. Unlike resolution, matching does not depend on
//! the direction, and it includes types that a reader never reaches.

mod fields;
mod places;

use std::collections::hash_map::Entry;

use foldhash::{HashMap, HashSet};

use super::budget::AvroBudget;
use crate::lang::avro::compiler::{AvroSchema, AvroType, TypeId};
use crate::model::{Change, OldNew, Property};

/// The corresponding types and fields of two schema versions.
pub struct AvroMatching<'a> {
    pub schemas: OldNew<&'a AvroSchema>,
    /// The named types that each schema uses. Other files may define more.
    pub used: OldNew<UsedTypes<'a>>,
    /// The pairs of named types.
    pub types: Vec<AvroTypePair>,
    /// Pairs of unnamed types that have attributes and are not inside any record.
    pub top_level_parts: Vec<OldNew<TypeId>>,
    /// The IDs in `types`, for fast lookup.
    paired_ids: HashSet<OldNew<TypeId>>,
    /// Whether both versions may declare a name, even if one of these schemas does not use it. This only
    /// affects what a difference is called.
    pub is_in_both_versions: &'a dyn Fn(&str) -> bool,
}

/// Two versions of a record, an enum or a fixed type.
pub struct AvroTypePair {
    pub ids: OldNew<TypeId>,
    /// The fields common to both versions of a record, in their old order.
    pub fields: Vec<AvroFieldPair>,
}

/// Two versions of a field.
pub struct AvroFieldPair {
    /// The field's index in each record.
    pub indices: OldNew<usize>,
    /// Corresponding unnamed types within the field's type, where either side has attributes.
    pub parts: Vec<OldNew<TypeId>>,
}

impl<'a> AvroMatching<'a> {
    /// Matches two schemas, stopping early if the budget runs out.
    pub fn new(schemas: OldNew<&'a AvroSchema>, budget: &mut AvroBudget) -> Self {
        let mut matching = Self {
            schemas,
            used: schemas.map(UsedTypes::new),
            types: Vec::new(),
            top_level_parts: Vec::new(),
            paired_ids: HashSet::default(),
            is_in_both_versions: &|_| false,
        };
        matching.pair_by_name();
        matching.pair_by_alias();

        let roots = schemas.map(|schema| schema.root);
        matching.pair(roots);
        matching.top_level_parts = matching.pair_by_place(roots, budget);

        // Pairing fields can append more type pairs to the list.
        let mut next = 0;
        while next < matching.types.len() && !budget.is_exhausted() {
            matching.types[next].fields = matching.pair_fields(matching.types[next].ids, budget);
            next += 1;
        }
        matching
    }

    /// Returns whether a pair is a rename: the types match, their full names differ, and each name
    /// is used in only one schema.
    pub fn is_rename(&self, ids: OldNew<TypeId>) -> bool {
        let names = self.schemas.types(ids).map(AvroType::label);
        names.old != names.new
            && self.paired_ids.contains(&ids)
            && self.used.new.find(names.old).is_none()
            && self.used.old.find(names.new).is_none()
    }

    /// Returns a change if one named type is used instead of another, without having been renamed or moved.
    ///
    /// If a field switches from `Gas` to `Wood`, its schema alone suggests a [rename](Self::is_rename). But
    /// other files can still declare `Gas`.
    pub fn switch(&self, ids: OldNew<TypeId>) -> Option<Change> {
        let types = self.schemas.types(ids);
        let names = types.map(AvroType::full_name).both()?;
        let is_related =
            self.paired_ids.contains(&ids) || types.old.short_name() == types.new.short_name();
        let is_same_type = names.old == names.new
            || (is_related && !self.stays(names.old) && !self.stays(names.new));
        (!is_same_type).then(|| Change::new(Property::UsedType, names))
    }

    /// Whether a type must not be called added, removed or renamed.
    pub fn stays(&self, name: &str) -> bool {
        let is_used_by_both =
            self.used.old.find(name).is_some() && self.used.new.find(name).is_some();
        is_used_by_both || (self.is_in_both_versions)(name)
    }

    pub fn renames(&self) -> impl Iterator<Item = OldNew<TypeId>> {
        self.types
            .iter()
            .map(|pair| pair.ids)
            .filter(|&ids| self.is_rename(ids))
    }

    /// Returns the old schema with type renames applied, or `None` if there are no renames.
    pub fn apply_renames(&self) -> Option<AvroSchema> {
        let mut renamed = None;
        for ids in self.renames() {
            let schema = renamed.get_or_insert_with(|| self.schemas.old.clone());
            schema.types[ids.old]
                .name
                .clone_from(&self.schemas.new.types[ids.new].name);
        }
        renamed
    }

    fn pair_by_name(&mut self) {
        for new in self.used.new.ids.clone() {
            if let Some(old) = self.used.old.find(self.schemas.new.types[new].label()) {
                self.pair(OldNew { old, new });
            }
        }
    }

    /// Pairs types using the aliases in both versions. Only the reader's aliases affect decoding,
    /// but the writer's show intent just as well.
    fn pair_by_alias(&mut self) {
        for (new, old) in self.used.new.aliased_types(&self.used.old) {
            self.pair(OldNew { old, new });
        }
        for (old, new) in self.used.old.aliased_types(&self.used.new) {
            self.pair(OldNew { old, new });
        }
    }

    /// Pairs two types if they are named and of the same kind.
    fn pair(&mut self, ids: OldNew<TypeId>) {
        let OldNew { old, new } = self.schemas.types(ids);
        let is_possible = old.name.is_some() && old.kind.keyword() == new.kind.keyword();
        if is_possible && self.paired_ids.insert(ids) {
            self.types.push(AvroTypePair {
                ids,
                fields: Vec::new(),
            });
        }
    }

    /// Pairs the fields of two records, and the types in those fields.
    fn pair_fields(&mut self, ids: OldNew<TypeId>, budget: &mut AvroBudget) -> Vec<AvroFieldPair> {
        let fields = self.schemas.types(ids).map(|record| record.kind.fields());

        let mut pairs = Vec::new();
        for indices in fields::pair(fields, budget) {
            let type_ids = fields
                .zip(indices)
                .map(|(fields, index)| fields[index].type_id);
            let parts = self.pair_by_place(type_ids, budget);
            pairs.push(AvroFieldPair { indices, parts });
        }
        pairs
    }
}

/// The named types reachable from a schema's root.
pub struct UsedTypes<'a> {
    schema: &'a AvroSchema,
    /// The IDs of the reachable named types. If a name is defined twice, only its first definition
    /// is included.
    pub ids: Vec<TypeId>,
    by_name: HashMap<&'a str, TypeId>,
}

impl<'a> UsedTypes<'a> {
    fn new(schema: &'a AvroSchema) -> Self {
        let mut is_used = vec![false; schema.types.len()];
        let mut pending = vec![schema.root];
        while let Some(id) = pending.pop() {
            if !is_used[id] {
                is_used[id] = true;
                pending.extend(schema.types[id].kind.parts());
            }
        }

        let mut used = Self {
            schema,
            ids: Vec::new(),
            by_name: HashMap::default(),
        };
        for (id, avro_type) in schema.types.iter().enumerate() {
            if is_used[id]
                && let Some(name) = avro_type.full_name()
                && let Entry::Vacant(entry) = used.by_name.entry(name)
            {
                entry.insert(id);
                used.ids.push(id);
            }
        }
        used
    }

    /// Looks up a type by full name.
    pub fn find(&self, name: &str) -> Option<TypeId> {
        self.by_name.get(name).copied()
    }

    /// Pairs each type with the types in `other` that its aliases name. An alias is ignored if this
    /// schema also has a type with that name.
    fn aliased_types(&self, other: &Self) -> Vec<(TypeId, TypeId)> {
        let mut found = Vec::new();
        for &id in &self.ids {
            let Some(name) = &self.schema.types[id].name else {
                continue;
            };
            for alias in &name.aliases {
                if self.find(alias).is_none()
                    && let Some(aliased) = other.find(alias)
                {
                    found.push((id, aliased));
                }
            }
        }
        found
    }
}
