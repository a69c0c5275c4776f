//! A field's type changed. `TYPE_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(TYPE_CHANGED, Break, "a field's type changed"),
    check: Some(check),
    aspect: Aspect::Type,
    cause,
    values,
    describe,
    ..ReadRule::DEFAULT
};

/// The types differ. A message with the delimited encoding has the type `GROUP`.
fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    (writer.kind != reader.kind).then(|| Facts::change(writer.kind.name(), reader.kind.name()))
}

/// The whole map, if its keys and its values changed. Otherwise, accepting one change would accept both.
fn cause(change: &Change<'_>) -> Option<OldNew<ElementId>> {
    let OldNew { old, new } = change.pools.get(change.field_owners()?);
    let mut parts = old.fields.iter().zip(&new.fields);
    change
        .map()
        .filter(|_| parts.all(|(was, is)| was.kind != is.kind))
}

/// The types as in a source. Messages and enums are only named if their kinds do not tell what changed.
fn values(change: &Change<'_>) -> Option<OldNew<String>> {
    let (fields, declarations) = (change.fields()?, change.at.both()?);
    let is_named = fields.old.kind == fields.new.kind;
    let name = |((pool, at), field): ((&Pool, ElementId), &Field)| {
        if is_named {
            pool.type_name(pool.file(at), field)
        } else {
            field.kind.name().to_lowercase()
        }
    };
    Some(change.pools.zip(declarations).zip(fields).map(name))
}

fn describe(
    change: &Change<'_>,
    values: OldNew<&str>,
    context: &mut Context<'_, '_>,
) -> Description {
    let message = format!(
        "{} changed from {} to {}",
        change.subject(),
        values.old,
        values.new
    );
    let suffix = match change.each_field().new {
        Some(Field {
            kind: Kind::String, ..
        }) => "text",
        Some(Field {
            target: Target::Scalar,
            ..
        }) => values.new,
        _ => "v2",
    };
    Description::new(
        message,
        change.add_field_instead(&format!("_{suffix}"), context),
    )
    .label_values(values)
}
