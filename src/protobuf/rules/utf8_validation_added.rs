//! A reader rejects strings that are not valid UTF-8, and the writer does not check them. `UTF8_VALIDATION_ADDED.md` explains it to users.

use super::rule::{Change, Context, Facts, ReadRule};
use crate::model::{Description, OldNew, rule};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, Field};

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        UTF8_VALIDATION_ADDED,
        Break,
        "a reader rejects strings that are not valid UTF-8, and the writer does not check them"
    ),
    check: Some(check),
    aspect: Aspect::Type,
    cause,
    describe,
    ..ReadRule::DEFAULT
};

/// What the broker calls a string that is validated.
const CHECKED: &str = "checked";

fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    (reader.utf8_validated && !writer.utf8_validated).then(|| Facts::change("unchecked", CHECKED))
}

/// A new syntax is one edit of a file, and not one of each string in it.
fn cause(change: &Change<'_>) -> Option<OldNew<ElementId>> {
    let files = change.pools.zip(change.at.both()?).map(|(pool, field)| pool.file(field));
    (change.pools.old[files.old].dialect != change.pools.new[files.new].dialect)
        .then(|| files.map(ElementId::File))
}

fn describe(change: &Change<'_>, values: OldNew<&str>, context: &mut Context<'_, '_>) -> Description {
    let (subject, have) = match change.fields() {
        Some(_) => (change.subject(), "has"),
        None => (format!("strings in {}", change.subject()), "have"),
    };
    let (description, reader) = if values.new == CHECKED {
        let help =
            "make sure that all stored text is valid UTF-8, or turn validation off (possible in editions)";
        let description = Description::new(format!("{subject} now {have} to be valid UTF-8"), help);
        (description.labels("any bytes", "valid UTF-8 only now"), &context.places.new)
    } else {
        let help = "keep validation on, and use `bytes` for content that may not be UTF-8";
        let description = Description::new(format!("{subject} no longer {have} to be valid UTF-8"), help);
        (description.labels("valid UTF-8 only", "any bytes now"), &context.places.old)
    };
    description.consequence(format!("text that is not valid UTF-8 cannot be parsed {reader}"))
}
