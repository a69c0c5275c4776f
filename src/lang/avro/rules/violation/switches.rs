//! Finds the fields that switched to another type, so that accepting one switch accepts no other.
//!
//! If `Order.net` switches from `v1.Money` to `v2.Money`, the violations are about the members in which the
//! two records differ. Switching `Order.tax` as well yields the very same violations. Only the fields tell the
//! two breaks apart.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::avro::compiler::{AvroSchema, AvroType, TypeId};
use crate::lang::avro::readability::FieldUse;
use crate::model::{Change, OldNew, Property};
use crate::wording::short_hash;

/// The maximum number of fields that are listed for one violation. Without a limit, an accept file
/// would grow with the number of fields times the number of violations. One hash stands for the rest.
const MAX_FIELDS: usize = 100;

/// The fields in which two types with different names meet, keyed by those types.
pub(super) type FieldsByTypes = HashMap<OldNew<TypeId>, Vec<FieldUse>>;

/// The fields that lead to the two types that contain a violation, if those have different names.
#[derive(Clone, Debug)]
pub struct SwitchedFields {
    pub(super) types: OldNew<TypeId>,
    /// Whether the old name is gone and the new one is new.
    pub is_rename: bool,
    pub(super) fields: Arc<FieldsByTypes>,
}

impl SwitchedFields {
    /// Returns a change for each field that leads to the two types, under its old and its new name. If
    /// `v2.Price` contains `v2.Money`, that includes the fields that switched to `v2.Price`.
    pub fn changes(&self, schemas: OldNew<&AvroSchema>) -> Vec<OldNew<Change>> {
        let mut changes = Vec::new();
        let mut unlisted = OldNew::<BTreeSet<_>>::default();
        let mut seen = HashSet::from_iter([self.types]);
        let mut pending = vec![self.types];
        while let Some(types) = pending.pop() {
            let names = schemas.types(types).map(AvroType::label);
            for field in self.fields.get(&types).into_iter().flatten() {
                let sides = schemas.types(field.records).zip(field.indices);
                let elements = sides.map(|(record, index)| {
                    [record.label(), &record.kind.fields()[index].name].join(".")
                });
                if changes.len() < MAX_FIELDS {
                    changes.push(
                        elements
                            .map(|element| Change::new(Property::UsedType, names).inside(element)),
                    );
                } else {
                    unlisted.old.insert(elements.old);
                    unlisted.new.insert(elements.new);
                }
                if seen.insert(field.records) {
                    pending.push(field.records);
                }
            }
        }

        if !unlisted.new.is_empty() {
            let names = schemas.types(self.types).map(AvroType::label);
            changes.push(unlisted.map(|fields| {
                let element = format!(
                    "{} more ({})",
                    fields.len(),
                    short_hash(fields.iter().join(" "))
                );
                Change::new(Property::UsedType, names).inside(element)
            }));
        }
        changes
    }
}

/// Groups the `uses` whose two types have different names.
pub(super) fn by_types(uses: &[FieldUse], schemas: OldNew<&AvroSchema>) -> FieldsByTypes {
    let mut fields = FieldsByTypes::default();
    for &field in uses {
        let names = schemas.types(field.types).map(AvroType::full_name);
        if names.old != names.new {
            fields.entry(field.types).or_default().push(field);
        }
    }
    fields
}
