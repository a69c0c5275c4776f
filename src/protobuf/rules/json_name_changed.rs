//! A field has a different name in JSON. `JSON_NAME_CHANGED.md` explains it to users.

use super::rule::{Change, Context, Facts, ReadRule};
use crate::model::{Description, Edit, Impact, OldNew, rule};
use crate::protobuf::schema::Field;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(JSON_NAME_CHANGED, Json, "a field has a different name in JSON"),
    impact: |_, _| Impact::Refused,
    edit: |_| Some(Edit::Identity),
    describe,
    ..ReadRule::DEFAULT
};

/// The reader accepts neither the JSON name that the writer uses, nor a field with that name.
pub fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    if writer.is_named_like(reader) {
        return None;
    }
    let (written, read) = (writer.json_name(), reader.json_name());
    (written != read && *written != *reader.name).then(|| Facts::change(written, read))
}

fn describe(change: &Change<'_>, values: OldNew<&str>, context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = values;
    let message = format!("the JSON name of `{}` changed from `{old}` to `{new}`", change.element());
    let help = format!(
        "restore the old name, or set `[json_name = \"{old}\"]` if all writers use JSON names, not field names"
    );
    Description::new(message, help).compare(values.map(|name| format!("`{name}`"))).consequence(format!(
        "JSON contains `{old}` {} and `{new}` {}",
        context.places.old, context.places.new
    ))
}
