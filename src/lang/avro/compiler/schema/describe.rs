//! Formats types, and changes of type, for findings.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::types::{AvroKind, AvroSchema, AvroType, TypeId};
use crate::model::{Change, OldNew, Property};
use crate::wording::{list, shorten_value};

impl AvroSchema {
    /// Formats a type for display: `int`, `shop.Money`, `null | string`, `union<int>` or `array<int>`.
    pub fn describe(&self, id: TypeId) -> String {
        self.describe_with(id, |leaf| leaf.label().to_owned())
    }

    fn describe_with(&self, id: TypeId, label: fn(&AvroType) -> String) -> String {
        let describe = |part: &TypeId| self.describe_with(*part, label);
        match &self.types[id].kind {
            AvroKind::Array(items) => format!("array<{}>", describe(items)),
            AvroKind::Map(values) => format!("map<{}>", describe(values)),
            AvroKind::Union(members) => match &members[..] {
                [] => "empty union".to_owned(),
                [only] => format!("union<{}>", describe(only)),
                members => members.iter().map(describe).join(" | "),
            },
            _ => label(&self.types[id]),
        }
    }
}

impl OldNew<&AvroSchema> {
    /// Returns the change between the whole types of two fields or roots. A version without the field has no ID.
    ///
    /// If the types have the same names, their kinds tell them apart: `fixed Id` and `record Id`.
    pub fn type_change(self, ids: OldNew<Option<TypeId>>) -> Change {
        let sides = self.zip(ids);
        let mut texts = sides.map(|(schema, id)| Some(schema.describe(id?)));
        if texts.old == texts.new {
            texts = sides.map(|(schema, id)| Some(schema.describe_with(id?, label_with_kind)));
        }
        Change {
            union_summary: ids.both().and_then(|ids| self.union_summary(ids)),
            handover: None,
            ..Change::optional(Property::Type, texts.map(|text| text.map(shorten_value)))
        }
    }

    /// Names the members that a union lost and gained, if at least two others stay.
    fn union_summary(self, ids: OldNew<TypeId>) -> Option<String> {
        let OldNew { old, new } = self.zip(ids).map(|(schema, id)| {
            let members = schema.alternatives(id).map(|id| schema.describe(id));
            members.collect::<BTreeSet<_>>()
        });
        if old == new || old.intersection(&new).count() < 2 {
            return None;
        }
        let mut parts = [("lost", &old - &new), ("gained", &new - &old)]
            .into_iter()
            .filter(|(_, members)| !members.is_empty())
            .map(|(verb, members)| format!("{verb} {}", list(members)));
        Some(parts.join(" and "))
    }
}

fn label_with_kind(avro_type: &AvroType) -> String {
    match avro_type.full_name() {
        Some(name) if !avro_type.is_unresolved() => format!("{} {name}", avro_type.kind.keyword()),
        _ => avro_type.label().to_owned(),
    }
}
