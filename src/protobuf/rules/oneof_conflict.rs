//! Fields that a writer can set together share a oneof in the reader. `ONEOF_CONFLICT.md` explains it to users.

use super::prelude::*;
use crate::protobuf::impact::set_with_another;
use crate::protobuf::schema::Oneof;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        ONEOF_CONFLICT,
        Break,
        "fields that a writer can set together share a oneof in the reader"
    ),
    impact: |_, _| Impact::Lost,
    describe,
    ..ReadRule::DEFAULT
};

/// Finds the first of the writer's fields that is not in the same oneof as the others, by its index.
pub fn check(writer: &Message, reader: &Message, oneof: &Oneof) -> Option<(u32, Facts)> {
    Some((
        set_with_another(writer, reader, oneof)?,
        Facts::change("independent groups", "oneof"),
    ))
}

fn describe(change: &Change<'_>, _: OldNew<&str>, _: &mut Context<'_, '_>) -> Description {
    let subject = change.subject();
    if matches!(change.at.new, Some(ElementId::Oneof(..))) {
        let message =
            format!("oneof {subject} now contains fields that could previously be set together");
        Description::new(
            message,
            "keep existing fields outside the oneof, and add new ones to it",
        )
        .labels("independent", "only one field at a time now")
    } else {
        let message = format!("fields of oneof {subject} can now be set together");
        Description::new(
            message,
            "keep the fields in the oneof, and add new ones outside",
        )
        .labels("only one field at a time", "independent now")
    }
}
