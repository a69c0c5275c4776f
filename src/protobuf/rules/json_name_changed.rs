//! A field has a different name in JSON. `JSON_NAME_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        JSON_NAME_CHANGED,
        Json,
        "a field has a different name in JSON"
    ),
    impact: |_, _| Impact::Refused,
    edit: |_| Some(Concern::Identity),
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

fn describe(
    change: &Change<'_>,
    values: OldNew<&str>,
    context: &mut Context<'_, '_>,
) -> Description {
    let OldNew { old, new } = values;
    let message = format!(
        "the JSON name of `{}` changed from `{old}` to `{new}`",
        change.element()
    );
    let condition = "if all writers use JSON names, not field names";
    let help = format!("restore the old name, or set `[json_name = \"{old}\"]` {condition}");
    describe_names(Description::new(message, help), values, &context.places)
}

/// Adds the names that JSON has in both versions.
pub(super) fn describe_names(
    text: Description,
    names: OldNew<&str>,
    places: &OldNew<String>,
) -> Description {
    let OldNew { old, new } = names
        .zip(places.as_ref())
        .map(|(name, place)| format!("`{name}` {place}"));
    text.label_values(names.map(|name| format!("`{name}`")))
        .consequence(format!("JSON contains {old} and {new}"))
}
