//! Finds the changes to names and types that alter generated code, whether or not readers handle them.
//!
//! A reader promotes `int` to `long`, and follows an alias, but code that calls the old getter stops
//! compiling. The reference is the generator of Avro for Java. Removals have rules of their own.

use foldhash::HashMap;

use super::node::AvroNode;
use crate::lang::avro::compare::diff::AvroEdit;
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::{AvroDeclaration, AvroSchema, AvroType, TypeId};
use crate::model::rules::generated_code_changed::{RULE, description};
use crate::model::{Change, Description, OldNew, Property, Violation};

/// The attributes that select the Java class of a value, and of a map's keys.
const CLASS_ATTRIBUTES: [&str; 2] = ["java-class", "java-key-class"];

/// Compares the code that two versions of a schema generate.
pub(super) struct GeneratedCode<'a> {
    schemas: OldNew<&'a AvroSchema>,
    /// Maps the old full name of each renamed type to its new one. A rename is reported once, and not
    /// for each field that has the type.
    new_names: HashMap<&'a str, &'a str>,
}

impl<'a> GeneratedCode<'a> {
    pub(super) fn new(matching: &AvroMatching<'a>) -> Self {
        let schemas = matching.schemas;
        let new_names = matching
            .renames()
            .map(|ids| schemas.types(ids))
            .map(|types| (types.old.label(), types.new.label()))
            .collect();
        Self { schemas, new_names }
    }

    /// Returns the properties of an edited declaration whose change, if any, alters generated code.
    pub(super) fn affected_properties(&self, edit: &AvroEdit) -> Vec<Property> {
        let mut properties = vec![Property::Name, Property::Package, Property::UsedType];
        if let Some(fields) = edit.fields(self.schemas) {
            properties.extend(self.differences(fields.map(|field| field.type_id)));
        } else if let Some(AvroDeclaration::Type(old)) = edit.declarations.old
            && let Some(AvroDeclaration::Type(new)) = edit.declarations.new
        {
            properties.extend(changed_attributes(self.schemas.types(OldNew { old, new })));
            // A `record` that becomes an `error` gets another base class.
            properties.push(Property::option("type"));
        }
        properties
    }

    /// Returns the properties that give two versions of a field different types in generated code. Does
    /// not descend into named types, so the nesting depth of the source bounds the recursion.
    fn differences(&self, ids: OldNew<TypeId>) -> Vec<Property> {
        let OldNew { old, new } = self.schemas;

        // A union with several members besides `null` is an `Object`, and stays one if it gains more.
        let members = self.schemas.types(ids).map(|union| union.kind.members());
        let is_value = |id: &&TypeId| !old.types[**id].kind.is_null();
        let is_object = members.old.iter().filter(is_value).count() > 1;
        if !is_object && members.old.len() != members.new.len() {
            return vec![Property::Type];
        }

        let new_by_label: HashMap<_, _> = new
            .alternatives(ids.new)
            .map(|id| (new.types[id].label(), id))
            .collect();
        let mut properties = Vec::new();
        for old_id in old.alternatives(ids.old) {
            let label = old.types[old_id].label();
            let label = self.new_names.get(label).unwrap_or(&label);
            let Some(&new_id) = new_by_label.get(label) else {
                return vec![Property::Type];
            };

            let types = self.schemas.types([old_id, new_id].into());
            if types.old.name.is_none() {
                properties.extend(changed_attributes(types));
            }
            if let Some(items) = types.map(|member| member.kind.item_type()).both() {
                properties.extend(self.differences(items));
            }
        }
        properties
    }
}

/// Returns the attributes that select different classes for two versions of a type. Avro ignores these
/// attributes on a field.
fn changed_attributes(types: OldNew<&AvroType>) -> Vec<Property> {
    let OldNew { old, new } = types;
    let mut keys = Vec::from(CLASS_ATTRIBUTES);
    keys.retain(|key| old.property(key) != new.property(key));
    if standard_logical_type(old) != standard_logical_type(new) {
        keys.extend(["logicalType", "precision"]);
    }
    keys.into_iter().map(Property::option).collect()
}

/// Returns the logical type, if the [specification] defines it for this type. Avro ignores any other, such
/// as `date` on a `long`.
///
/// [specification]: https://avro.apache.org/docs/1.12.0/specification/#logical-types
fn standard_logical_type(avro_type: &AvroType) -> Option<&str> {
    let name = avro_type.logical_type()?;
    let underlying: &[&str] = match name {
        "decimal" if avro_type.property("precision").is_some() => &["bytes", "fixed"],
        "big-decimal" => &["bytes"],
        "uuid" => &["string", "fixed"],
        "duration" => &["fixed"],
        "date" | "time-millis" => &["int"],
        "time-micros"
        | "timestamp-millis"
        | "timestamp-micros"
        | "timestamp-nanos"
        | "local-timestamp-millis"
        | "local-timestamp-micros"
        | "local-timestamp-nanos" => &["long"],
        _ => &[],
    };
    underlying
        .contains(&avro_type.kind.keyword())
        .then_some(name)
}

/// Reports a change to one of the [affected properties](GeneratedCode::affected_properties).
pub(super) fn violation(edit: &AvroEdit, change: &Change) -> Violation<AvroNode> {
    let element = &edit.element;
    let OldNew { old, new } = change.texts();
    let what = match change.property {
        Property::Name => format!("`{old}` was renamed to `{element}`"),
        Property::Package => format!("`{element}` has a new namespace"),
        Property::Type => format!("`{element}` changed from {old} to {new}"),
        _ => Description::of_change(element, change, "").message,
    };
    // Generators differ: Java has the same getter for `string` and `null | string`, but Rust does not.
    let code = match edit.declarations.new {
        Some(AvroDeclaration::Field { .. }) => "getter and setter",
        _ => "class",
    };

    let effect = format!("code that uses its generated {code} may break");
    let mut description = description(format!("{what}: {effect}")).label_values(change.texts());
    if change.property == Property::Name {
        description = description.in_changelog(format!("renamed from `{old}`: {effect}"));
    }
    let node = AvroNode::described(edit.offsets, description);
    Violation::new(&RULE, element.clone(), vec![change.clone()], node)
}
