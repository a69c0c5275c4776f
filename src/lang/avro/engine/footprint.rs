//! Tells whether two distant versions of a single schema stay compatible with the next version.
//!
//! The versions of a subject all differ, so no pair of them comes up twice. But most of them only add or remove fields with
//! defaults, and an old version that never had such a field is not affected: its readers ignore the field, and the
//! new ones use the default.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::{AvroEngine, optional_fields};
use crate::lang::avro::compiler::{AvroSchema, AvroType};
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

/// For each version, the names of the fields that it adds or removes, if they are [optional](optional_fields).
pub(super) type TouchedFields = Arc<[Option<Vec<Arc<str>>>]>;

/// The footprint of a comparison that found nothing: the names and aliases of all fields in its old version.
pub(super) struct AvroFootprint {
    known: HashSet<String>,
    touched: TouchedFields,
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
        let touched_in = |new: usize| {
            let step = schemas([new.checked_sub(1)?, new].into())?;
            let OldNew { old, new } = optional_fields::between(step)?;
            Some([old, new].concat())
        };
        let versions = 0..self.options.versions.len();
        let touched = self
            .touched_fields
            .get_or_init(|| versions.map(touched_in).collect());
        AvroFootprint::new(schemas(request.indices)?, touched)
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
    fn new(schemas: OldNew<&AvroSchema>, touched: &TouchedFields) -> Option<Self> {
        let types = schemas.map(|schema| schema.types.iter().filter_map(AvroType::full_name));
        let fields = schemas
            .old
            .types
            .iter()
            .flat_map(|owner| owner.kind.fields());
        let known = fields.flat_map(|field| {
            let aliases = field.aliases.iter().map(ToString::to_string);
            aliases.chain([field.name.to_string()])
        });
        types.old.sorted().eq(types.new.sorted()).then(|| Self {
            known: known.collect(),
            touched: Arc::clone(touched),
        })
    }
}

impl Footprint for AvroFootprint {
    fn holds_for(&self, next: usize) -> bool {
        let names = self.touched[next].as_ref();
        names.is_some_and(|names| !names.iter().any(|name| self.known.contains(&**name)))
    }
}
