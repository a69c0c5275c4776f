//! Structural comparison of types.
//!
//! Avro has two notions of sameness. *Equal* schemas (section 3 of the contract) are the same
//! schema to a registry. *Alike* types (section 4) only need the same shape and short names; a
//! reader matches the members of alike unions by position.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use super::types::{AvroField, AvroKind, AvroSchema, AvroType, TypeId};

/// Bounds memory use for mutually recursive records. Beyond this many pairs, types are treated as
/// different.
const MAX_PAIRS: usize = 1_000_000;

impl AvroSchema {
    /// Returns whether a registry treats both as the same schema (section 3 of the contract).
    pub fn equals(&self, other: &Self) -> bool {
        TypeRelation::equal(self, other).are_related(self.root, other.root)
    }

    /// Returns whether two definitions in this schema are equal.
    pub fn are_equal_types(&self, left: TypeId, right: TypeId) -> bool {
        TypeRelation::equal(self, self).are_related(left, right)
    }
}

/// Determines whether types from two schemas are *related*: equal or alike, depending on the
/// constructor. Two types are related only if their child types (field types, union members, array
/// items and map values) are also related.
///
/// Types can be recursive, so a pair is assumed to be related until a difference is found. Results
/// are cached, so each pair is examined once.
pub struct TypeRelation<'a> {
    left_schema: &'a AvroSchema,
    right_schema: &'a AvroSchema,
    /// Compares two types, ignoring their child types.
    compare_shallowly: fn(&AvroType, &AvroType) -> bool,
    /// The result for each pair that has been seen.
    verdicts: HashMap<TypeIdPair, PairVerdict>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum PairVerdict {
    /// No difference has been found so far.
    Related,
    Different,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct TypeIdPair {
    left: TypeId,
    right: TypeId,
}

/// The result of examining a pair of types and all nested pairs.
#[derive(Default)]
struct ExaminedPairs {
    different: Vec<TypeIdPair>,
    /// For each pair, the pairs that directly contain it.
    containers: HashMap<TypeIdPair, Vec<TypeIdPair>>,
}

impl<'a> TypeRelation<'a> {
    fn equal(left_schema: &'a AvroSchema, right_schema: &'a AvroSchema) -> Self {
        Self {
            left_schema,
            right_schema,
            compare_shallowly: is_shallowly_equal,
            verdicts: HashMap::new(),
        }
    }

    pub fn alike(left_schema: &'a AvroSchema, right_schema: &'a AvroSchema) -> Self {
        Self {
            left_schema,
            right_schema,
            compare_shallowly: is_shallowly_alike,
            verdicts: HashMap::new(),
        }
    }

    /// Returns whether a type in the left schema is related to a type in the right schema.
    ///
    /// Always returns `false` once more than [`MAX_PAIRS`] pairs have been seen.
    pub fn are_related(&mut self, left: TypeId, right: TypeId) -> bool {
        if self.verdicts.len() > MAX_PAIRS {
            return false;
        }
        let start = TypeIdPair { left, right };
        if let Some(&verdict) = self.verdicts.get(&start) {
            return verdict == PairVerdict::Related;
        }

        let Some(mut examined) = self.examine(start) else {
            return false;
        };

        // If a pair differs, so does every pair that contains it.
        while let Some(pair) = examined.different.pop() {
            self.verdicts.insert(pair, PairVerdict::Different);
            if let Some(containers) = examined.containers.remove(&pair) {
                examined.different.extend(containers);
            }
        }
        self.verdicts[&start] == PairVerdict::Related
    }

    /// Compares `start` and all nested pairs, collecting the pairs that differ. Returns `None` if
    /// there are too many pairs.
    ///
    /// Each new pair is provisionally marked `Related`, so that recursive types are examined only
    /// once. The caller corrects the verdict for differing pairs and their containers.
    fn examine(&mut self, start: TypeIdPair) -> Option<ExaminedPairs> {
        let is_same_schema = std::ptr::eq(self.left_schema, self.right_schema);
        let mut examined = ExaminedPairs::default();
        let mut pending = vec![start];
        self.verdicts.insert(start, PairVerdict::Related);

        while let Some(pair) = pending.pop() {
            if self.verdicts.len() > MAX_PAIRS {
                return None;
            }
            // A type is related to itself.
            if is_same_schema && pair.left == pair.right {
                continue;
            }

            let left_type = &self.left_schema.types[pair.left];
            let right_type = &self.right_schema.types[pair.right];
            if !self.match_apart_from_parts(left_type, right_type) {
                examined.different.push(pair);
                continue;
            }

            for part in pair_up_parts(left_type, right_type) {
                if let Entry::Vacant(entry) = self.verdicts.entry(part) {
                    entry.insert(PairVerdict::Related);
                    pending.push(part);
                }
                match self.verdicts[&part] {
                    PairVerdict::Different => examined.different.push(pair),
                    PairVerdict::Related => examined.containers.entry(part).or_default().push(pair),
                }
            }
        }
        Some(examined)
    }

    /// Returns whether two types are related, assuming that their child types are.
    fn match_apart_from_parts(&self, left: &AvroType, right: &AvroType) -> bool {
        (self.compare_shallowly)(left, right)
            && left.kind.parts().count() == right.kind.parts().count()
    }
}

/// Pairs the child types of two types by position.
fn pair_up_parts(left_type: &AvroType, right_type: &AvroType) -> impl Iterator<Item = TypeIdPair> {
    let parts = left_type.kind.parts().zip(right_type.kind.parts());
    parts.map(|(left, right)| TypeIdPair { left, right })
}

/// Returns whether two types are equal, without comparing or counting their child types.
fn is_shallowly_equal(left: &AvroType, right: &AvroType) -> bool {
    // The target of a reference is unknown before linking, so it cannot be considered equal.
    if matches!(left.kind, AvroKind::Reference(_)) && !left.is_unresolved() {
        return false;
    }

    let mut fields = left.kind.fields().iter().zip(right.kind.fields());
    is_shallowly_alike(left, right)
        && fields.all(|(left_field, right_field)| has_equal_attributes(left_field, right_field))
        && left.full_name() == right.full_name()
        && left.properties == right.properties
}

/// Returns whether two fields are equal, ignoring their names, types and aliases.
fn has_equal_attributes(left: &AvroField, right: &AvroField) -> bool {
    left.default == right.default
        && left.order == right.order
        && left.properties == right.properties
}

/// Returns whether two types have the same shape and short name, without comparing or counting
/// their child types.
fn is_shallowly_alike(left: &AvroType, right: &AvroType) -> bool {
    let mut fields = left.kind.fields().iter().zip(right.kind.fields());
    fields.all(|(left_field, right_field)| left_field.name == right_field.name)
        && left.kind.keyword() == right.kind.keyword()
        && left.kind.fixed_size() == right.kind.fixed_size()
        && left.kind.symbols() == right.kind.symbols()
        && left.short_name() == right.short_name()
}
