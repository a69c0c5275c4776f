//! A reader rejects strings that are not valid UTF-8, and the writer does not check them. `UTF8_VALIDATION_ADDED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        UTF8_VALIDATION_ADDED,
        Break,
        "only the reader requires valid UTF-8"
    ),
    check: Some(check),
    aspect: Aspect::Type,
    describe,
    ..ReadRule::DEFAULT
};

/// What the broker calls a string that is validated.
const CHECKED: &str = "checked";

fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    (reader.utf8_validated && !writer.utf8_validated).then(|| Facts::change("unchecked", CHECKED))
}

fn describe(
    change: &Change<'_>,
    values: OldNew<&str>,
    context: &mut Context<'_, '_>,
) -> Description {
    let subject = change.subject();
    let (description, reader) = if values.new == CHECKED {
        let help = "make sure that all stored text is valid UTF-8, or turn validation off (possible in editions)";
        let description = Description::new(format!("{subject} now has to be valid UTF-8"), help);
        (
            description.labels("any bytes", "valid UTF-8 only now"),
            &context.places.new,
        )
    } else {
        let help = "keep validation on, and use `bytes` for content that may not be UTF-8";
        let description =
            Description::new(format!("{subject} no longer has to be valid UTF-8"), help);
        (
            description.labels("valid UTF-8 only", "any bytes now"),
            &context.places.old,
        )
    };
    description.consequence(format!(
        "text that is not valid UTF-8 cannot be parsed {reader}"
    ))
}
