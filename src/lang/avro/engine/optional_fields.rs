//! Recognizes the most common edit of a schema: optional fields are added or removed, and nothing else changes.
//!
//! Such a field has a default that all readers accept, no alias, and no named type. It therefore concerns no other type, and
//! no version that lacks its name.

use std::sync::Arc;

use foldhash::HashSet;

use crate::lang::avro::compiler::{
    AvroField, AvroKind, AvroSchema, DefaultChecker, DefaultCriterion, TypeId,
};
use crate::lang::json::JsonValue;
use crate::model::OldNew;

/// The full name of a record, and the name of one of its fields.
type FieldName<'s> = (&'s str, &'s Arc<str>);

/// Returns the names of the removed and of the added fields, if they are all optional, and the schemas differ in nothing else.
pub(super) fn between(schemas: OldNew<&AvroSchema>) -> Option<OldNew<Vec<Arc<str>>>> {
    let all = schemas.map(|schema| fields(schema).map(|(name, _)| name).collect::<HashSet<_>>());
    let exclusive = all
        .as_ref()
        .zip(all.as_ref().swapped())
        .map(|(side, other)| side - other);
    let names = exclusive.as_ref().map(|side| {
        side.iter()
            .map(|(_, name)| Arc::clone(name))
            .collect::<Vec<_>>()
    });
    let touched: HashSet<&str> = names
        .old
        .iter()
        .chain(&names.new)
        .map(|name| &**name)
        .collect();

    let rest = schemas.zip(exclusive).map(|(schema, exclusive)| {
        let mut defaults = DefaultChecker::new(schema, DefaultCriterion::Portable);
        for (name, field) in fields(schema) {
            let is_harmless = if exclusive.contains(&name) {
                field.default.is_some()
                    && !defaults.has_invalid_default(field)
                    && field.aliases.is_empty()
                    && schema.named_types_in(field.type_id).is_empty()
            } else {
                // An alias can claim one of the fields, and the default of a record can name or omit one.
                !field.aliases.iter().any(|alias| touched.contains(&**alias))
                    && !has_record_as_default(schema, field)
            };
            if !is_harmless {
                return None;
            }
        }
        Some(without_fields(schema, &exclusive).to_json())
    });
    let OldNew { old, new } = rest.both()?;
    (old == new).then_some(names)
}

fn fields(schema: &AvroSchema) -> impl Iterator<Item = (FieldName<'_>, &AvroField)> {
    schema.types.iter().flat_map(|owner| {
        let fields = owner.kind.fields().iter();
        fields.map(|field| ((owner.label(), &field.name), field))
    })
}

fn has_record_as_default(schema: &AvroSchema, field: &AvroField) -> bool {
    let has_contents = match field.default.as_ref().map(|default| &default.value) {
        Some(JsonValue::Object(_)) => true,
        Some(JsonValue::Array(items)) => !items.is_empty(),
        _ => false,
    };
    let is_record = |id: TypeId| schema.types[id].kind.is_record();
    has_contents
        && schema
            .named_types_in(field.type_id)
            .into_iter()
            .any(is_record)
}

fn without_fields(schema: &AvroSchema, names: &HashSet<FieldName<'_>>) -> AvroSchema {
    let mut rest = schema.clone();
    for (owner, original) in rest.types.iter_mut().zip(&schema.types) {
        if let AvroKind::Record(fields) = &mut owner.kind {
            let kept = original
                .kind
                .fields()
                .iter()
                .filter(|field| !names.contains(&(original.label(), &field.name)));
            *fields = kept.cloned().collect();
        }
    }
    rest
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = r#"{"name": "id", "type": "int"}"#;

    fn edit(old: &[&str], new: &[&str]) -> Option<[String; 2]> {
        let schemas = OldNew { old, new }.map(|fields| {
            let text = format!(
                r#"{{"type": "record", "name": "Sack", "fields": [{}]}}"#,
                fields.join(",")
            );
            AvroSchema::parse_all(&[text.as_bytes()]).expect("a schema")
        });
        let OldNew { old, new } = between(schemas.as_ref())?;
        Some([old.join(" "), new.join(" ")])
    }

    #[test]
    fn optional_fields_are_listed() {
        let color = r#"{"name": "color", "type": "string", "default": ""}"#;
        let size = r#"{"name": "size", "type": ["null", "int"], "default": null}"#;
        assert_eq!(
            edit(&[ID, color], &[size, ID]),
            Some(["color", "size"].map(String::from))
        );
    }

    #[test]
    fn other_fields_are_not() {
        for field in [
            r#"{"name": "size", "type": "int"}"#,
            r#"{"name": "size", "type": ["int", "null"], "default": null}"#,
            r#"{"name": "size", "type": "int", "default": 0, "aliases": ["id"]}"#,
            r#"{"name": "next", "type": ["null", "Sack"], "default": null}"#,
        ] {
            assert_eq!(edit(&[ID], &[ID, field]), None, "{field}");
        }
        assert_eq!(edit(&[ID], &[&ID.replace("int", "long")]), None);
    }
}
