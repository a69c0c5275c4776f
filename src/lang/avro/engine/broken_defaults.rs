//! Decides whether a change to a shared type invalidates a default of an untouched schema.
//!
//! Suppose that `Parcel` has the default `{"weight": 0}` for a field of type `Size`, and that a branch
//! renames `weight`. The file of `Parcel` is the same, but Avro for Java can no longer parse it.

use std::sync::Arc;

use foldhash::HashSet;

use super::node::TopLevelSchema;
use crate::lang::avro::compiler::{AvroKind, AvroSchema, DefaultChecker, DefaultCriterion};
use crate::lang::avro::readability::refuses_default;
use crate::lang::avro::stack::with_enough_stack;
use crate::model::OldNew;

/// Returns the versions of an untouched schema to compare, or `None` if no default became invalid. A
/// comparison would then only repeat the findings of the types that changed.
///
/// The defaults that Avro for Java rejects in both versions are removed. A registry would report those too,
/// but the change is not to blame for them.
pub(super) fn if_newly_invalid(versions: OldNew<TopLevelSchema>) -> Option<OldNew<TopLevelSchema>> {
    // Each criterion notices something that the others miss, if a default already failed those.
    let [strict, fitting, portable] = [
        DefaultCriterion::Strict,
        DefaultCriterion::Fitting,
        DefaultCriterion::Portable,
    ]
    .map(|criterion| {
        versions
            .as_ref()
            .map(|side| invalid_defaults(&side.schema, criterion))
    });
    if strict.new.is_subset(&strict.old)
        && fitting.new.is_subset(&fitting.old)
        && portable.new.is_subset(&portable.old)
        && !alias_breaks_default(&versions, &strict.old)
    {
        return None;
    }

    let inherited = &strict.old & &strict.new;
    Some(versions.map(|side| without_defaults(side, &inherited)))
}

/// Removes the defaults that a record adds or edits itself, for which the types that it uses are not to blame.
pub(super) fn with_only_kept_defaults(versions: OldNew<TopLevelSchema>) -> OldNew<TopLevelSchema> {
    let OldNew { old, new } = versions;
    let mut edited = HashSet::default();
    if let Some(record) = new
        .schema
        .name()
        .and_then(|name| new.schema.find_type(name))
    {
        let before = old.schema.find_type(record.label());
        for field in record.kind.fields() {
            let mut old_fields = before.iter().flat_map(|old| old.kind.fields());
            if !old_fields.any(|old| old.name == field.name && old.default == field.default) {
                edited.insert(format!("{}.{}", record.label(), field.name));
            }
        }
    }
    OldNew {
        old,
        new: without_defaults(new, &edited),
    }
}

/// Whether an alias invalidates a default, other than those of the `ignored` fields.
///
/// If `weight` becomes `grams` with an alias and a default, both versions parse. But Java renames the field
/// in the writer's schema, where `{"weight": 0}` then lacks a value for it.
fn alias_breaks_default(versions: &OldNew<TopLevelSchema>, ignored: &HashSet<String>) -> bool {
    let OldNew { old, new } = versions
        .clone()
        .map(|side| without_defaults(side, ignored).schema);
    // Without an answer, leave the decision to the full comparison.
    with_enough_stack(OldNew::from([&*old, &*new]), || {
        refuses_default(&old, &new) || refuses_default(&new, &old)
    })
    .unwrap_or(true)
}

/// Returns the full names of the fields whose defaults do not meet `criterion`.
fn invalid_defaults(schema: &AvroSchema, criterion: DefaultCriterion) -> HashSet<String> {
    let mut checker = DefaultChecker::new(schema, criterion);
    let mut names = HashSet::default();
    for record in &schema.types {
        for field in record.kind.fields() {
            if checker.has_invalid_default(field) {
                names.insert(format!("{}.{}", record.label(), field.name));
            }
        }
    }
    names
}

/// Removes the defaults of the fields with these full `names`.
fn without_defaults(mut version: TopLevelSchema, names: &HashSet<String>) -> TopLevelSchema {
    for record in &mut Arc::make_mut(&mut version.schema).types {
        let label = record.label().to_owned();
        if let AvroKind::Record(fields) = &mut record.kind {
            for field in fields {
                if names.contains(&format!("{label}.{}", field.name)) {
                    field.default = None;
                }
            }
        }
    }
    version
}
