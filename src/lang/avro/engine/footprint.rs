//! Tells whether two distant versions of a single schema stay compatible with the next version.
//!
//! The versions of a subject all differ, so no pair of them comes up twice. But most of them only add or remove fields with
//! defaults, and an old version that never had such a field is not affected: its readers ignore the field, and the
//! new ones use the default.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::AvroEngine;
use crate::lang::avro::compiler::json::JsonValue;
use crate::lang::avro::compiler::{
    AvroField, AvroKind, AvroSchema, AvroType, DefaultChecker, DefaultCriterion,
};
use crate::lang::avro::load::AvroSet;
use crate::lang::avro::rules::avro_values_affected;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::{ComparisonResult, Footprint};
use crate::model::rules::{added, field_removed, generated_code_changed};
use crate::model::{OldNew, Rule};

/// The rules that are not about reading, and that a new optional field can trigger or silence.
static RULES_FOR_FIELDS: [&Rule; 4] = [
    &added::RULE,
    &field_removed::RULE,
    &generated_code_changed::RULE,
    &avro_values_affected::RULE,
];

/// For each version, the result of [`optional_fields`] for its schema and the one before it.
pub(super) type Deltas = Arc<[Option<Vec<Arc<str>>>]>;

/// The footprint of a comparison that found nothing: the names and aliases of all fields in its old version.
pub(super) struct AvroFootprint {
    known: HashSet<String>,
    deltas: Deltas,
}

impl AvroEngine {
    /// Takes the footprint of a `result` in which nothing was found, if both versions are single schemas.
    pub(super) fn footprint(
        &self,
        request: &ComparisonRequest<'_>,
        result: &ComparisonResult,
    ) -> Option<AvroFootprint> {
        if !result.is_unchanged()
            || result.is_identical
            || !request.is_only_about_reading(&RULES_FOR_FIELDS)
        {
            return None;
        }
        let schemas =
            |indices: OldNew<usize>| indices.map(|index| self.single_schema(index)).both();
        let deltas = self.deltas.get_or_init(|| {
            let delta = |new: usize| optional_fields(schemas([new.checked_sub(1)?, new].into())?);
            (0..self.options.versions.len()).map(delta).collect()
        });
        AvroFootprint::new(schemas(request.indices)?, deltas)
    }

    /// Returns a version that is one valid schema, with all of its types.
    fn single_schema(&self, index: usize) -> Option<&AvroSchema> {
        let AvroSet::Schema(document) = self.set(index)? else {
            return None;
        };
        let is_whole =
            document.unresolved_names().next().is_none() && document.missing_imports().is_empty();
        let schema = document.schema().ok()?;
        is_whole.then_some(schema)
    }
}

impl AvroFootprint {
    /// Returns `None` if a type was added, removed or renamed. Fields can decide which record such a type is read as.
    fn new(schemas: OldNew<&AvroSchema>, deltas: &Deltas) -> Option<Self> {
        let types = schemas.map(|schema| schema.types.iter().filter_map(AvroType::full_name));
        let known = fields(schemas.old).flat_map(|field| {
            let aliases = field.aliases.iter().map(ToString::to_string);
            aliases.chain([field.name.to_string()])
        });
        types.old.sorted().eq(types.new.sorted()).then(|| Self {
            known: known.collect(),
            deltas: Arc::clone(deltas),
        })
    }
}

impl Footprint for AvroFootprint {
    fn holds_for(&self, next: usize) -> bool {
        let names = self.deltas[next].as_ref();
        names.is_some_and(|names| !names.iter().any(|name| self.known.contains(&**name)))
    }
}

/// Returns the names of the fields that only one of two schemas has, if they differ in nothing else, and if each of those
/// fields has a default that all readers accept, no alias, and no named type.
fn optional_fields(schemas: OldNew<&AvroSchema>) -> Option<Vec<Arc<str>>> {
    let names = schemas.map(|schema| {
        fields(schema)
            .map(|field| &field.name)
            .collect::<HashSet<_>>()
    });
    let touched: HashSet<_> = names
        .old
        .symmetric_difference(&names.new)
        .copied()
        .collect();

    let rest = schemas.map(|schema| {
        let mut defaults = DefaultChecker::new(schema, DefaultCriterion::Portable);
        let is_optional = |field: &AvroField| {
            if !touched.contains(&field.name) {
                // An alias can claim a touched field, and the default of a record can name or omit one.
                return !field
                    .aliases
                    .iter()
                    .any(|alias| touched.contains(&Arc::from(&**alias)))
                    && !has_record_as_default(schema, field);
            }
            field.default.is_some()
                && !defaults.has_invalid_default(field)
                && field.aliases.is_empty()
                && schema.named_types_in(field.type_id).is_empty()
        };
        fields(schema)
            .all(is_optional)
            .then(|| without_fields(schema, &touched).to_json())
    });
    let OldNew { old, new } = rest.both()?;
    (old == new).then(|| touched.into_iter().cloned().collect())
}

fn fields(schema: &AvroSchema) -> impl Iterator<Item = &AvroField> {
    schema.types.iter().flat_map(|owner| owner.kind.fields())
}

fn has_record_as_default(schema: &AvroSchema, field: &AvroField) -> bool {
    let has_contents = match field.default.as_ref().map(|default| &default.value) {
        Some(JsonValue::Object(_)) => true,
        Some(JsonValue::Array(items)) => !items.is_empty(),
        _ => false,
    };
    let is_record = |id: usize| schema.types[id].kind.is_record();
    has_contents
        && schema
            .named_types_in(field.type_id)
            .into_iter()
            .any(is_record)
}

fn without_fields(schema: &AvroSchema, names: &HashSet<&Arc<str>>) -> AvroSchema {
    let mut schema = schema.clone();
    for owner in &mut schema.types {
        if let AvroKind::Record(fields) = &mut owner.kind {
            let kept = fields.iter().filter(|field| !names.contains(&field.name));
            *fields = kept.cloned().collect();
        }
    }
    schema
}
