//! Compares two versions of one declaration.
//!
//! Schema structs and enums are deliberately destructured without `..` here, so adding an attribute
//! is a compile error until this module compares it.

use foldhash::HashSet;
use itertools::Itertools;

use super::attributes::{AttributeChanges, AttributePlace, value_text};
use crate::lang::avro::compare::matching::{AvroMatching, AvroTypePair};
use crate::lang::avro::compiler::{
    AvroField, AvroKind, AvroType, DeclaredName, TypeId, namespace_of,
};
use crate::model::{Change, OldNew, Property};
use crate::wording::simple_name;

/// Returns the changes to the root type, excluding changes inside named types.
pub(super) fn of_schema(matching: &AvroMatching<'_>) -> Vec<Change> {
    let roots = matching.schemas.map(|schema| schema.root);
    let mut changes = Vec::from_iter(type_change(matching, roots));

    let mut attributes = AttributeChanges::default();
    compare_parts(matching, &matching.top_level_parts, &mut attributes);
    changes.extend(attributes.into_changes());
    changes
}

/// Returns the changes to a named type, excluding its fields and added or removed symbols.
pub(super) fn of_type(matching: &AvroMatching<'_>, ids: OldNew<TypeId>) -> Vec<Change> {
    let OldNew { old, new } = matching.schemas.types(ids);
    let AvroType {
        offset: _,
        properties,
        annotations,
        is_error,
        name,
        kind,
    } = old;
    let mut changes = Vec::new();

    if let (Some(old), Some(new)) = (name, &new.name) {
        changes.extend(declared_name_changes(matching, ids, OldNew { old, new }));
    }
    if *is_error != new.is_error {
        let is_error = OldNew {
            old: *is_error,
            new: new.is_error,
        };
        let keywords = is_error.map(|is_error| if is_error { "error" } else { "record" });
        changes.push(Change::new(Property::option("type"), keywords));
    }
    changes.extend(kind_changes(OldNew {
        old: kind,
        new: &new.kind,
    }));

    let mut attributes = AttributeChanges::default();
    attributes.compare_declared(properties, &new.properties);
    attributes.compare_declared(annotations, &new.annotations);
    changes.extend(attributes.into_changes());
    changes
}

/// Returns a change if the fields common to both versions were reordered.
pub(super) fn of_field_order(records: OldNew<&AvroType>, pair: &AvroTypePair) -> Option<Change> {
    if pair.fields.is_sorted_by_key(|field| field.indices.new) {
        return None;
    }

    let fields = records.map(|record| record.kind.fields());
    let old = pair.fields.iter().map(|field| field.indices.old);
    let new = pair.fields.iter().map(|field| field.indices.new).sorted();
    let names = OldNew {
        old: old.map(|index| &fields.old[index].name).join(", "),
        new: new.map(|index| &fields.new[index].name).join(", "),
    };
    Some(Change::new(Property::FieldOrder, names))
}

/// Returns the changes to a type's full name and aliases.
fn declared_name_changes(
    matching: &AvroMatching<'_>,
    ids: OldNew<TypeId>,
    names: OldNew<&DeclaredName>,
) -> Vec<Change> {
    let DeclaredName { full, aliases } = names.old;
    let mut changes = Vec::new();

    // Different names do not imply a rename. A field may have switched to a different type, which
    // is reported on the field.
    if matching.is_rename(ids) {
        let full_names = OldNew {
            old: &**full,
            new: &names.new.full,
        };
        let switch = matching.switch(ids);
        changes.push(switch.unwrap_or_else(|| name_change(full_names)));
    }
    changes.extend(aliases_change(OldNew {
        old: aliases,
        new: &names.new.aliases,
    }));
    changes
}

/// Returns the changes to a field.
///
/// `parts` are the unnamed types within the field's type, such as the `long` in `null | long`.
/// Their attributes are treated as the field's own.
pub(super) fn of_field(
    matching: &AvroMatching<'_>,
    fields: OldNew<&AvroField>,
    parts: &[OldNew<TypeId>],
) -> Vec<Change> {
    let OldNew { old, new } = fields;
    let AvroField {
        offset: _,
        name,
        aliases,
        type_id,
        default,
        order,
        properties,
        annotations,
    } = old;
    let mut changes = Vec::new();

    if *name != new.name {
        let names = fields.map(|field| &field.name);
        changes.push(Change::new(Property::Name, names));
    }
    let type_ids = OldNew {
        old: *type_id,
        new: new.type_id,
    };
    changes.extend(type_change(matching, type_ids));
    if *default != new.default {
        let texts = fields.map(|field| field.default.as_ref().map(value_text));
        changes.push(Change::optional(Property::Default, texts));
    }
    if *order != new.order {
        let orders = fields.map(|field| field.order);
        changes.push(Change::new(Property::option("order"), orders));
    }
    changes.extend(aliases_change(OldNew {
        old: aliases,
        new: &new.aliases,
    }));

    let mut attributes = AttributeChanges::default();
    attributes.compare_declared(properties, &new.properties);
    attributes.compare_declared(annotations, &new.annotations);
    compare_parts(matching, parts, &mut attributes);
    changes.extend(attributes.into_changes());
    changes
}

/// Compares the attributes of unnamed types. [`type_change`] covers their structure.
fn compare_parts<'a>(
    matching: &AvroMatching<'a>,
    parts: &[OldNew<TypeId>],
    attributes: &mut AttributeChanges<'a>,
) {
    for &ids in parts {
        let types = matching.schemas.types(ids);
        let place = AttributePlace::Part(types.map(|part| part.kind.keyword()));
        attributes.compare(place, types.map(|part| &*part.properties));
        attributes.compare(place, types.map(|part| &*part.annotations));
    }
}

/// Returns kind-specific changes: a fixed type's size, or an enum's symbol order and default. Both
/// versions must be of the same kind.
fn kind_changes(kinds: OldNew<&AvroKind>) -> Vec<Change> {
    let mut changes = Vec::new();
    match kinds.old {
        AvroKind::Fixed(size) => {
            if Some(*size) != kinds.new.fixed_size() {
                let sizes = kinds.map(AvroKind::describe_size);
                changes.push(Change::new(Property::option("size"), sizes));
            }
        }
        AvroKind::Enum { symbols, default } => {
            changes.extend(order_change(OldNew {
                old: symbols,
                new: kinds.new.symbols(),
            }));
            if default.as_deref() != kinds.new.default_symbol() {
                let defaults = kinds.map(AvroKind::default_symbol);
                changes.push(Change::optional(Property::Default, defaults));
            }
        }
        // Fields are diffed separately, and the other kinds are not declarations.
        AvroKind::Record(_)
        | AvroKind::Primitive(_)
        | AvroKind::Array(_)
        | AvroKind::Map(_)
        | AvroKind::Union(_)
        | AvroKind::Reference(_) => {}
    }
    changes
}

fn type_change(matching: &AvroMatching<'_>, ids: OldNew<TypeId>) -> Option<Change> {
    if is_same_type(matching, ids) {
        return None;
    }
    Some(matching.schemas.type_change(ids.map(Some)))
}

/// Returns whether two types have the same shape and refer to the same named types, even if those
/// were edited or renamed. Attributes are ignored.
fn is_same_type(matching: &AvroMatching<'_>, ids: OldNew<TypeId>) -> bool {
    let OldNew { old, new } = matching.schemas.types(ids);
    if old.kind.keyword() != new.kind.keyword() {
        return false;
    }

    match &old.kind {
        AvroKind::Primitive(_) => true,
        AvroKind::Array(_) | AvroKind::Map(_) | AvroKind::Union(_) => {
            let mut parts = old.kind.parts().zip(new.kind.parts());
            old.kind.members().len() == new.kind.members().len()
                && parts.all(|(old, new)| is_same_type(matching, OldNew { old, new }))
        }
        AvroKind::Record(_)
        | AvroKind::Enum {
            symbols: _,
            default: _,
        }
        | AvroKind::Fixed(_)
        | AvroKind::Reference(_) => {
            old.full_name() == new.full_name()
                || (matching.is_rename(ids) && matching.switch(ids).is_none())
        }
    }
}

/// Classifies a changed full name as either a rename or a namespace change.
fn name_change(full_names: OldNew<&str>) -> Change {
    if simple_name(full_names.old) == simple_name(full_names.new) {
        return Change::new(Property::Package, full_names.map(namespace_of));
    }
    Change::new(Property::Name, full_names)
}

/// Compares the aliases of a type or field, ignoring order.
fn aliases_change(aliases: OldNew<&[Box<str>]>) -> Option<Change> {
    if aliases.old == aliases.new {
        return None;
    }
    let sorted = aliases.map(|aliases| aliases.iter().sorted().dedup().collect_vec());
    if sorted.old == sorted.new {
        return None;
    }

    let texts = sorted.map(|aliases| match *aliases {
        [] => None,
        _ => Some(aliases.iter().join(", ")),
    });
    Some(Change::optional(Property::option("aliases"), texts))
}

/// Returns a change if the symbols common to both versions were reordered.
fn order_change(symbols: OldNew<&[Box<str>]>) -> Option<Change> {
    if symbols.old == symbols.new {
        return None;
    }

    let known = symbols.map(|symbols| symbols.iter().collect::<HashSet<_>>());
    let OldNew { old, new } = symbols;
    let old_order = old.iter().filter(|symbol| known.new.contains(symbol));
    let new_order = new.iter().filter(|symbol| known.old.contains(symbol));
    if old_order.eq(new_order) {
        return None;
    }

    let texts = symbols.map(|symbols| symbols.join(", "));
    Some(Change::new(Property::option("symbols"), texts))
}
