//! Compares two fields.

use super::changes::ChangeList;
use super::values;
use crate::compiler::descriptor::options::Behaviors;
use crate::compiler::schema::{DefaultValue, ElementId, Field, Kind, Pool, RareFacts, Target};
use crate::lang::protobuf::compare::matching::Matching;
use crate::model::{Change, OldNew, Property};

/// The feature that makes Java treat an open enum as closed.
const LEGACY_CLOSED_ENUM: &str = "features.(pb.java).legacy_closed_enum";

/// Returns all differences between two fields, except for their oneof and file.
pub(super) fn field_changes(matching: &Matching<'_>, ids: OldNew<ElementId>) -> Vec<Change> {
    let mut changes = ChangeList(attribute_changes(matching, ids));
    if let Some(OldNew { old, new }) = matching.pools.fields(ids) {
        changes.compare_options(matching.pools, ids, old.options(), new.options());
    }
    changes.0
}

/// Like [`field_changes`], but without the options that must be parsed, which takes longer than all the rest.
pub fn attribute_changes(matching: &Matching<'_>, ids: OldNew<ElementId>) -> Vec<Change> {
    let Some(fields) = matching.pools.fields(ids) else {
        return Vec::new();
    };
    let mut comparison = FieldComparison {
        matching,
        ids,
        fields,
        changes: ChangeList::default(),
    };
    comparison.compare_attributes();
    comparison.changes.0
}

struct FieldComparison<'c> {
    matching: &'c Matching<'c>,
    ids: OldNew<ElementId>,
    fields: OldNew<&'c Field>,
    changes: ChangeList,
}

impl FieldComparison<'_> {
    /// Adds a change for each attribute that differs. The pattern is exhaustive so that new
    /// attributes cannot be overlooked.
    fn compare_attributes(&mut self) {
        let new = self.fields.new;
        let Field {
            name,
            number,
            kind,
            target,
            is_map,
            is_repeated,
            is_required,
            has_presence,
            is_packed,
            utf8_validated,
            legacy_closed_enum,
            is_deprecated,
            behaviors,
            rare,
            // Oneof membership is compared on the oneof itself.
            oneof: _,
            // Declaration order is irrelevant.
            index: _,
        } = self.fields.old;

        let changes = &mut self.changes;
        changes.compare(Property::Name, name, &new.name);
        changes.compare(Property::Number, number, &new.number);
        if *is_repeated != new.is_repeated || *is_required != new.is_required {
            changes.add(Property::Label, self.fields.map(values::label).map(Some));
        } else if *is_map {
            self.compare_labels_in_map();
        }

        let is_same_scalar = *target == Target::Scalar && *kind == new.kind;
        if !is_same_scalar || *is_map != new.is_map {
            self.compare_types();
        }
        // A placeholder always has presence, whether or not its enum does.
        let types = self.fields.map(|field| field.target);
        if *has_presence == new.has_presence || self.matching.is_enum_and_placeholder(types) {
            self.compare_optional_keyword();
        } else {
            self.compare_presence();
        }

        // Compare packing and UTF-8 validation only if they apply to both fields. Otherwise, any
        // difference is a side effect of the type change.
        if self.fields.old.is_packable() && new.is_packable() {
            self.changes
                .compare(Property::Packed, is_packed, &new.is_packed);
        }
        if *kind == Kind::String && new.kind == Kind::String {
            let property = Property::Utf8Validation;
            self.changes
                .compare(property, utf8_validated, &new.utf8_validated);
        }
        self.compare_validation_in_map();
        if *legacy_closed_enum != new.legacy_closed_enum {
            self.compare_legacy_closed_enum();
        }

        self.changes
            .compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
        if *behaviors != new.behaviors {
            let property = Property::option(Behaviors::OPTION_NAME);
            self.changes.compare(property, behaviors, &new.behaviors);
        }
        if rare.is_some() || new.rare.is_some() {
            self.compare_rare_attributes();
        }
    }

    fn compare_rare_attributes(&mut self) {
        let none = RareFacts::default();
        let OldNew { old, new } = self
            .fields
            .map(|field| field.rare.as_deref().unwrap_or(&none));
        let RareFacts {
            json_name,
            default,
            unresolved_default,
            // Options are compared in `field_changes`, and features are options.
            options: _,
            unsupported_feature: _,
        } = old;

        // Without `json_name`, the JSON name is derived from the field name.
        if *json_name != new.json_name {
            let names = self.fields.map(Field::json_name);
            self.changes
                .compare(Property::JsonName, names.old, names.new);
        }

        // Values of an enum from a missing import can only be compared by name.
        let is_unresolved = unresolved_default.is_some() || new.unresolved_default.is_some();
        if is_unresolved || (*default != new.default && self.chooses_default()) {
            self.compare_defaults();
        }
    }

    /// Compares the labels of a map's key and value fields, which can inherit required presence in
    /// a descriptor.
    fn compare_labels_in_map(&mut self) {
        let Some(entries) = self.fields.map(Field::map_entry).both() else {
            return;
        };
        let OldNew { old, new } = self.matching.pools.get(entries);
        for (old, new) in old.fields.iter().zip(&new.fields) {
            if old.is_required != new.is_required {
                let labels = OldNew { old, new }.map(values::label);
                self.changes.add(Property::Label, labels.map(Some));
                return;
            }
        }
    }

    fn compare_validation_in_map(&mut self) {
        let Some(entries) = self.fields.map(Field::map_entry).both() else {
            return;
        };
        let OldNew { old, new } = self.matching.pools.get(entries);
        let mut strings = old
            .fields
            .iter()
            .zip(&new.fields)
            .filter(|(old, new)| old.kind == Kind::String && new.kind == Kind::String);
        if let Some((old, new)) =
            strings.find(|(old, new)| old.utf8_validated != new.utf8_validated)
        {
            self.changes.compare(
                Property::Utf8Validation,
                &old.utf8_validated,
                &new.utf8_validated,
            );
        }
    }

    fn compare_types(&mut self) {
        if !has_same_type(self.matching, self.fields) {
            let texts = values::type_texts(self.matching.pools, self.ids, self.fields);
            self.changes.add(Property::Type, texts.map(Some));
        }
    }

    fn compare_presence(&mut self) {
        // Presence is fixed for repeated, message and required fields, so any difference is implied
        // by another change.
        let has_choice =
            |field: &Field| !field.is_repeated && !field.is_required && !field.kind.is_message();
        if has_choice(self.fields.old) && has_choice(self.fields.new) {
            let values = self.fields.map(values::presence);
            self.changes.add(Property::Presence, values.map(Some));
        }
    }

    /// Compares the proto3 `optional` keyword, which a message field can have even though it always
    /// has presence.
    fn compare_optional_keyword(&mut self) {
        let OldNew { old, new } = self.fields;
        let is_only_keyword =
            old.oneof.is_some() != new.oneof.is_some() && values::label(old) == values::label(new);
        if !is_only_keyword {
            return;
        }

        let pools = self.matching.pools;
        let files = pools.files(self.ids);
        let keywords = pools
            .zip(self.ids)
            .map(|(pool, id)| optional_keyword(pool, id));
        if files.old.dialect == files.new.dialect && keywords.old != keywords.new {
            self.changes.add(Property::Label, keywords);
        }
    }

    fn compare_legacy_closed_enum(&mut self) {
        let sides = self.matching.pools.zip(self.fields);
        let is_open = sides.map(|(pool, field)| match pool.used_type(field) {
            Target::Enum(id) => !pool[id].closed,
            Target::Scalar | Target::Message(_) => false,
        });

        if is_open.old && is_open.new {
            let values = self.fields.map(|field| Some(field.legacy_closed_enum));
            self.changes
                .add(Property::option(LEGACY_CLOSED_ENUM), values);
        }
    }

    /// Whether either field overrides its implicit default. Implicit defaults need no comparison:
    /// they follow from the type or label, and a change to an enum's first value is reported on the
    /// enum.
    fn chooses_default(&self) -> bool {
        let pools = self.matching.pools;
        !has_implied_default(pools.old, self.fields.old)
            || !has_implied_default(pools.new, self.fields.new)
    }

    fn compare_defaults(&mut self) {
        let texts = values::default_texts(self.matching.pools, self.fields);
        if texts.old != texts.new {
            self.changes.add(Property::Default, texts);
        }
    }
}

/// Whether two fields have the same scalar type or matching named types.
fn has_same_type(matching: &Matching<'_>, fields: OldNew<&Field>) -> bool {
    if fields.old.is_map != fields.new.is_map {
        return false;
    }
    let Some(entries) = fields.map(Field::map_entry).both() else {
        return has_same_value_type(matching, fields);
    };

    let OldNew { old, new } = matching.pools.get(entries);
    let mut keys_and_values = old.fields.iter().zip(&new.fields);
    old.fields.len() == new.fields.len()
        && keys_and_values.all(|(old, new)| has_same_value_type(matching, OldNew { old, new }))
}

fn has_same_value_type(matching: &Matching<'_>, fields: OldNew<&Field>) -> bool {
    let OldNew { old, new } = fields;
    if old.target == Target::Scalar || new.target == Target::Scalar {
        return old.kind == new.kind;
    }

    // An enum from a missing import is represented by a placeholder message, so the kinds can
    // differ.
    let has_same_encoding =
        old.kind == new.kind || old.kind == Kind::Enum || new.kind == Kind::Enum;
    has_same_encoding && matching.are_versions(fields.map(|field| field.target))
}

/// Returns `optional` if the field is a proto3 `optional` field.
fn optional_keyword(pool: &Pool, id: ElementId) -> Option<&'static str> {
    let ElementId::Oneof(message, index) = pool.enclosing(id)? else {
        return None;
    };
    let is_synthetic = pool[message].oneofs[index as usize].synthetic;
    if is_synthetic { Some("optional") } else { None }
}

/// Whether a field's default equals the implicit default for its type.
fn has_implied_default(pool: &Pool, field: &Field) -> bool {
    match (field.target, field.default_value()) {
        (_, None) => true,
        (Target::Enum(id), Some(DefaultValue::Enum(number))) => {
            let first_value = pool[id].values.first();
            first_value.is_some_and(|value| value.number == *number)
        }
        (_, default) => default == DefaultValue::zero(field.kind),
    }
}
