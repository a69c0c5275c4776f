//! Equal schemas (`docs/contributing/avro-contract.md`, section 3) and alike types (section 4).

use std::collections::HashMap;

use super::schema::{AvroSchema, Kind, Type, TypeId};

impl AvroSchema {
    /// Whether the registry treats both as the same schema (`docs/contributing/avro-contract.md`, section 3).
    pub fn equals(&self, other: &Self) -> bool {
        Relation::new(is_equal).holds([self, other], [self.root, other.root])
    }

    /// Whether two definitions in this schema are equal.
    pub(super) fn equals_type(&self, a: TypeId, b: TypeId) -> bool {
        Relation::new(is_equal).holds([self, self], [a, b])
    }
}

/// Whether two types are equal, apart from the types that they are made of.
fn is_equal(a: &Type, b: &Type) -> bool {
    let mut fields = a.kind.fields().iter().zip(b.kind.fields());
    let has_same_fields = fields
        .all(|(a, b)| (&a.default, a.order, &a.properties) == (&b.default, b.order, &b.properties));
    // Nothing is known about the type of a reference yet.
    let is_known = !matches!(a.kind, Kind::Reference(_));
    is_known
        && is_alike(a, b)
        && has_same_fields
        && a.full_name() == b.full_name()
        && a.properties == b.properties
}

/// Whether two types are alike, apart from the types that they are made of.
pub(super) fn is_alike(a: &Type, b: &Type) -> bool {
    let has_same_fields = a
        .kind
        .fields()
        .iter()
        .zip(b.kind.fields())
        .all(|(a, b)| a.name == b.name);
    let [one, other] = [a, b].map(|it| {
        (
            it.kind.label(),
            it.kind.fixed_size(),
            it.kind.symbols(),
            it.short_name(),
        )
    });
    has_same_fields && one == other
}

/// Limits the memory for records that contain each other in many combinations. Beyond it, types count as different.
const MAX_PAIRS: usize = 1_000_000;

/// A relation that holds for two types if it holds for all types that they are made of.
///
/// Types can contain themselves, so it is assumed to hold until a difference is found. Each pair is examined once.
pub(super) struct Relation {
    check: fn(&Type, &Type) -> bool,
    known: HashMap<[TypeId; 2], bool>,
}

impl Relation {
    pub(super) fn new(check: fn(&Type, &Type) -> bool) -> Self {
        Self {
            check,
            known: HashMap::new(),
        }
    }

    pub(super) fn holds(&mut self, schemas: [&AvroSchema; 2], types: [TypeId; 2]) -> bool {
        if self.known.len() > MAX_PAIRS {
            return false;
        }
        if let Some(known) = self.known.get(&types) {
            return *known;
        }
        let is_same_schema = std::ptr::eq(schemas[0], schemas[1]);
        // For each pair, those that contain it.
        let mut users: HashMap<[TypeId; 2], Vec<[TypeId; 2]>> = HashMap::new();
        let mut different = Vec::new();
        let mut open = vec![types];
        self.known.insert(types, true);
        while let Some(pair) = open.pop() {
            if self.known.len() > MAX_PAIRS {
                return false;
            }
            let [a, b] = [0, 1].map(|side| &schemas[side].types[pair[side]]);
            if is_same_schema && pair[0] == pair[1] {
                continue;
            }
            if !(self.check)(a, b) || a.kind.parts().count() != b.kind.parts().count() {
                different.push(pair);
                continue;
            }
            for part in a.kind.parts().zip(b.kind.parts()).map(<[TypeId; 2]>::from) {
                let known = self.known.get(&part).copied();
                if known == Some(false) {
                    different.push(pair);
                } else {
                    users.entry(part).or_default().push(pair);
                }
                if known.is_none() {
                    self.known.insert(part, true);
                    open.push(part);
                }
            }
        }
        while let Some(pair) = different.pop() {
            self.known.insert(pair, false);
            different.extend(users.remove(&pair).unwrap_or_default());
        }
        self.known[&types]
    }
}
