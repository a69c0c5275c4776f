//! A field's type changed. `TYPE_CHANGED.md` explains it to users.

use super::rule::{Change, Context, Facts, ReadRule};
use crate::model::{Description, OldNew, rule};
use crate::protobuf::impact::uncertain_types;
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

/// What to do if one of two types cannot be found.
pub const UNKNOWN_TYPE_HELP: &str =
    "check the name of the type; to compare its contents, add the directory with its file: `-I DIR`";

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
    let is_named = has_unknown_type(change) || fields.old.kind == fields.new.kind;
    let name = |((pool, at), field): ((&Pool, ElementId), &Field)| {
        if is_named { pool.type_name(pool.file(at), field) } else { field.kind.name().to_lowercase() }
    };
    Some(change.pools.zip(declarations).zip(fields).map(name))
}

fn has_unknown_type(change: &Change<'_>) -> bool {
    let OldNew { old, new } = change.pools;
    change.fields().is_some_and(|fields| uncertain_types([old, new], [fields.old, fields.new]).is_some())
}

fn describe(change: &Change<'_>, values: OldNew<&str>, context: &mut Context<'_, '_>) -> Description {
    let message = format!("{} changed from {} to {}", change.subject(), values.old, values.new);
    let help = match change.each_field().new {
        _ if has_unknown_type(change) => UNKNOWN_TYPE_HELP.to_owned(),
        Some(Field { kind: Kind::String, .. }) => change.add_field_instead("_text", context),
        Some(Field { target: Target::Scalar, .. }) => {
            change.add_field_instead(&format!("_{}", values.new), context)
        }
        _ => change.add_field_instead("_v2", context),
    };
    Description::new(message, help).compare(values)
}
