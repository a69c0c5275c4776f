//! The root message's full name changed. `ROOT_MESSAGE_CHANGED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::schema::Schema;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        ROOT_MESSAGE_CHANGED,
        Break,
        "the root message's full name changed"
    ),
    impact,
    edit: |_| Some(Concern::Root),
    describe: |_, names, _| {
        let message = format!(
            "the root message changed from `{}` to `{}`",
            names.old, names.new
        );
        let help = "keep the full name of the root message, or use a new topic for the new message";
        Description::new(message, help).labels("root message", "root message now")
    },
    ..ReadRule::DEFAULT
};

/// The full names of the root messages differ.
pub fn check(writer: &Schema, reader: &Schema) -> Option<Facts> {
    let names = (writer.root_name(), reader.root_name());
    (names.0 != names.1).then(|| Facts::change(names.0, names.1))
}

/// The name is not part of a value, but the fields may differ, too.
fn impact(declarations: [Option<ElementId>; 2], impacts: &mut Impacts<'_>) -> Impact {
    match declarations {
        [
            Some(ElementId::Message(writer)),
            Some(ElementId::Message(reader)),
        ] => impacts.of_message([writer, reader]),
        _ => Impact::None,
    }
}
