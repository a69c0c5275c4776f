//! The value of a missing field changed.
//!
//! See `DEFAULT_CHANGED.md` for the user documentation.

use super::prelude::*;
use super::violation::Feature;
use crate::compiler::schema::DefaultValue;
use crate::lang::protobuf::compare::diff::{default_texts, enum_default_texts};
use crate::wording;

pub static RULE: Rule = rule!(
    DEFAULT_CHANGED,
    Break,
    "the value of a missing field changed"
);

/// Reports two fields with the same number but different defaults. If the cause is a different
/// first enum value, the violation is reported on the enum instead.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufViolation> {
    if !has_other_default(pair.fields) {
        return None;
    }

    // A required field is always written, so its default only matters if the reader does not know
    // the written enum value.
    let impact = if pair.fields.writer.is_required {
        reading.impact_of(pair)
    } else {
        Impact::Misread
    };

    let pools = reading.matching.pools;
    let fields = reading.versions(pair.fields);
    if let Some(ids) = enums_with_new_first_value(reading.matching, fields) {
        let change = Change::new(Property::Default, enum_default_texts(pools.get(ids))?);
        let node = NodePair::of(ids.map(ElementId::Enum));
        return Some(reading.violation(&RULE, node, vec![change], Some(impact), describe_enum));
    }

    let change = Change::optional(Property::Default, default_texts(pools, fields));
    let node = reading.node_of(pair, Aspect::Default);
    let violation = reading.violation(&RULE, node, vec![change], Some(impact), describe_field);
    Some(pair.adjust_dedup_key(violation))
}

/// Whether the fields have different defaults. Defaults of different types are compared only if
/// both are numeric.
fn has_other_default(fields: WriterReader<&Field>) -> bool {
    let Some(defaults) = fields.map(Field::default_value).both() else {
        return false;
    };
    if fields.writer.kind == fields.reader.kind {
        return defaults.writer != defaults.reader;
    }

    let numbers = fields.zip(defaults).map(|(field, default)| {
        if field.kind == Kind::Enum {
            return None;
        }
        default.to_string().parse().ok().map(f64::to_bits)
    });
    numbers
        .both()
        .is_some_and(|numbers| numbers.writer != numbers.reader)
}

/// Returns the fields' enum if both use its first value as their default. The change is then
/// reported once on the enum instead of on every field that uses it.
fn enums_with_new_first_value(
    matching: &Matching<'_>,
    fields: OldNew<&Field>,
) -> Option<OldNew<EnumId>> {
    let ids = OldNew {
        old: enum_with_default_first(matching.pools.old, fields.old)?,
        new: enum_with_default_first(matching.pools.new, fields.new)?,
    };
    if !matching.are_versions(ids.map(Target::Enum)) {
        return None;
    }
    Some(ids)
}

/// Returns a field's enum if the field defaults to the first value.
fn enum_with_default_first(pool: &Pool, field: &Field) -> Option<EnumId> {
    let id = field.target.enumeration()?;
    let first_value = DefaultValue::Enum(pool[id].values.first()?.number);
    if field.default_value() != Some(&first_value) {
        return None;
    }
    Some(id)
}

fn describe_field(context: &mut Context<'_, '_>) -> Description {
    let files = context
        .node
        .declarations
        .both()
        .map(|ids| context.pools.files(ids));
    let help = match files {
        // proto3 has no custom defaults.
        Some(OldNew { old, new }) if new.dialect == "proto3" && old.dialect != "proto3" => {
            format!("stay on {} to keep the old behavior", old.dialect)
        }
        _ => "keep the old default and have writers set the new value explicitly".to_owned(),
    };
    let field = format!("`{}`", context.name());
    describe(context, &context.subject(), &field, help)
}

fn describe_enum(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    // An open enum only compiles if it starts with zero.
    let must_close = context.enums().is_some_and(|enums| {
        !enums.new.closed
            && enums
                .old
                .values
                .first()
                .is_some_and(|first| first.number != 0)
    });
    let help = if must_close {
        let close = context.restore_feature(Feature::EnumType, "CLOSED");
        let close = close.as_deref().unwrap_or("keep the enum closed");
        format!("{close}, with `{old}` as the first value")
    } else {
        format!("keep `{old}` first and have writers set `{new}` explicitly")
    };
    let owner = format!("enum {} (its first value)", context.subject());
    describe(context, &owner, "field", help)
}

/// Describes a changed default. `owner` names the declaration whose default changed, and `field`
/// names the field that may be unset.
fn describe(context: &Context<'_, '_>, owner: &str, field: &str, help: String) -> Description {
    let OldNew { old, new } = context.values();
    let values: OldNew<String> = wording::cut_alike(old, new).into();
    let OldNew { old, new } = &values;
    let places = context.places;

    let message = format!("the default of {owner} changed from {old} to {new}");
    let consequence = format!(
        "a missing {field} means {old} {} and {new} {}",
        places.old, places.new
    );
    Description::new(message, help)
        .label_values(values.map(|value| format!("default {value}")))
        .consequence(consequence)
}
