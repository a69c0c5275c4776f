//! Compares types by their structure.
//!
//! Avro has two notions of "the same". *Equal* schemas (section 3 of the contract) are one schema
//! to a registry. *Alike* types (section 4) only need the same shape and the same short names; a
//! reader matches the members of two alike unions by position.

use std::collections::HashMap;

use super::schema::{AvroField, AvroKind, AvroSchema, AvroType, TypeId};

/// Limits the memory for records that contain each other in many combinations. Beyond this many
/// pairs, types count as different.
const MAX_PAIRS: usize = 1_000_000;

impl AvroSchema {
    /// Returns whether a registry treats both as the same schema (section 3 of the contract).
    pub fn equals(&self, other: &Self) -> bool {
        TypeRelation::equal(self, other).holds(self.root, other.root)
    }

    /// Returns whether two definitions in this schema are equal.
    pub(super) fn are_equal_types(&self, left: TypeId, right: TypeId) -> bool {
        TypeRelation::equal(self, self).holds(left, right)
    }
}

/// A relation between the types of two schemas, which only holds for two types if it also holds
/// for all the types that they are made of.
///
/// Types can contain themselves, so the relation is assumed to hold until a difference is found.
/// Each pair is examined once, however often it is asked about.
pub(super) struct TypeRelation<'a> {
    left_schema: &'a AvroSchema,
    right_schema: &'a AvroSchema,
    /// Compares two types, apart from the types that they are made of.
    holds_shallowly: fn(&AvroType, &AvroType) -> bool,
    /// Whether the relation holds, for each pair that has been seen.
    known: HashMap<TypeIdPair, bool>,
}

/// A type of the left schema and a type of the right one.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct TypeIdPair {
    left: TypeId,
    right: TypeId,
}

/// What was learned from examining a pair of types and all the pairs inside it.
#[derive(Default)]
struct ExaminedPairs {
    /// The pairs that were found to differ.
    different: Vec<TypeIdPair>,
    /// For each pair, the pairs that directly contain it.
    containers: HashMap<TypeIdPair, Vec<TypeIdPair>>,
}

impl<'a> TypeRelation<'a> {
    /// Creates the relation that holds for equal types.
    fn equal(left_schema: &'a AvroSchema, right_schema: &'a AvroSchema) -> Self {
        Self {
            left_schema,
            right_schema,
            holds_shallowly: is_shallowly_equal,
            known: HashMap::new(),
        }
    }

    /// Creates the relation that holds for alike types.
    pub(super) fn alike(left_schema: &'a AvroSchema, right_schema: &'a AvroSchema) -> Self {
        Self {
            left_schema,
            right_schema,
            holds_shallowly: is_shallowly_alike,
            known: HashMap::new(),
        }
    }

    /// Returns whether the relation holds for a type of the left schema and one of the right.
    ///
    /// Once more than [`MAX_PAIRS`] pairs have been seen, the answer is always `false`.
    pub(super) fn holds(&mut self, left: TypeId, right: TypeId) -> bool {
        if self.known.len() > MAX_PAIRS {
            return false;
        }
        let start = TypeIdPair { left, right };
        if let Some(&holds) = self.known.get(&start) {
            return holds;
        }

        let Some(mut examined) = self.examine(start) else {
            return false;
        };

        // If a pair differs, so does every pair that contains it.
        while let Some(pair) = examined.different.pop() {
            self.known.insert(pair, false);
            if let Some(containers) = examined.containers.remove(&pair) {
                examined.different.extend(containers);
            }
        }
        self.known[&start]
    }

    /// Looks for differences in `start` and in all the new pairs that it leads to. For now, each
    /// of them is recorded as holding.
    ///
    /// Returns `None` if there are too many pairs.
    fn examine(&mut self, start: TypeIdPair) -> Option<ExaminedPairs> {
        let is_same_schema = std::ptr::eq(self.left_schema, self.right_schema);
        let mut examined = ExaminedPairs::default();
        let mut pending = vec![start];
        self.known.insert(start, true);

        while let Some(pair) = pending.pop() {
            if self.known.len() > MAX_PAIRS {
                return None;
            }
            if is_same_schema && pair.left == pair.right {
                continue;
            }

            let left = &self.left_schema.types[pair.left];
            let right = &self.right_schema.types[pair.right];
            let is_match = (self.holds_shallowly)(left, right)
                && left.kind.parts().count() == right.kind.parts().count();
            if !is_match {
                examined.different.push(pair);
                continue;
            }

            for (left, right) in left.kind.parts().zip(right.kind.parts()) {
                let part = TypeIdPair { left, right };
                match self.known.get(&part) {
                    Some(false) => examined.different.push(pair),
                    Some(true) => examined.containers.entry(part).or_default().push(pair),
                    None => {
                        examined.containers.entry(part).or_default().push(pair);
                        self.known.insert(part, true);
                        pending.push(part);
                    }
                }
            }
        }
        Some(examined)
    }
}

/// Returns whether two types are equal, apart from the number and the types of their parts.
fn is_shallowly_equal(left: &AvroType, right: &AvroType) -> bool {
    // Nothing is known about the type behind a reference yet.
    if matches!(left.kind, AvroKind::Reference(_)) {
        return false;
    }

    let mut fields = left.kind.fields().iter().zip(right.kind.fields());
    is_shallowly_alike(left, right)
        && fields.all(|(left, right)| has_equal_attributes(left, right))
        && left.full_name() == right.full_name()
        && left.properties == right.properties
}

/// Returns whether two fields are equal, apart from their names and types. Aliases do not count.
fn has_equal_attributes(left: &AvroField, right: &AvroField) -> bool {
    left.default == right.default
        && left.order == right.order
        && left.properties == right.properties
}

/// Returns whether two types are alike, apart from the number and the types of their parts.
fn is_shallowly_alike(left: &AvroType, right: &AvroType) -> bool {
    let mut fields = left.kind.fields().iter().zip(right.kind.fields());
    fields.all(|(left, right)| left.name == right.name)
        && left.kind.keyword() == right.kind.keyword()
        && left.kind.fixed_size() == right.kind.fixed_size()
        && left.kind.symbols() == right.kind.symbols()
        && left.short_name() == right.short_name()
}
