//! A field's type changed. `TYPE_CHANGED.md` explains it to users.

use super::rule::{Change, Context, Facts, ReadRule};
use crate::model::{Description, OldNew, rule};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, Field, Kind, Pool, Target};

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
    let (Some(ElementId::Field(old, ..)), Some(ElementId::Field(new, ..))) = (change.at.old, change.at.new)
    else {
        return None;
    };
    let mut parts = change.pools.old[old].fields.iter().zip(&change.pools.new[new].fields);
    change.map().filter(|_| parts.all(|(was, is)| was.kind != is.kind))
}

/// The types as in a source. Messages and enums are only named if their kinds do not tell what changed.
fn values(change: &Change<'_>) -> Option<OldNew<String>> {
    let (fields, declarations) = (change.fields()?, change.at.both()?);
    let is_named = fields.old.kind == fields.new.kind;
    let name = |((pool, at), field): ((&Pool, ElementId), &Field)| {
        if is_named { pool.type_name(pool.file(at), field) } else { field.kind.name().to_lowercase() }
    };
    Some(change.pools.zip(declarations).zip(fields).map(name))
}

fn describe(change: &Change<'_>, values: OldNew<&str>, context: &mut Context<'_, '_>) -> Description {
    let message = format!("{} changed from {} to {}", change.subject(), values.old, values.new);
    let help = match change.each_field().new {
        Some(Field { kind: Kind::String, .. }) => change.add_field_instead("_text", context),
        Some(Field { target: Target::Scalar, .. }) => {
            change.add_field_instead(&format!("_{}", values.new), context)
        }
        _ => change.add_field_instead("_v2", context),
    };
    Description::new(message, help).compare(values)
}
