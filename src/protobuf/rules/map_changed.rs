//! A field became a map, or stopped being a map. `MAP_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        MAP_CHANGED,
        Break,
        "a field became a map, or stopped being a map"
    ),
    check: Some(|writer, reader| {
        (writer.is_map != reader.is_map).then(|| Facts::change(writer.is_map, reader.is_map))
    }),
    describe,
    ..ReadRule::DEFAULT
};

fn describe(change: &Change<'_>, _: OldNew<&str>, context: &mut Context<'_, '_>) -> Description {
    let subject = change.subject();
    if change.each_field().new.is_some_and(|field| field.is_map) {
        Description::new(
            format!("{subject} became a map"),
            change.add_field_instead("_map", context),
        )
        .labels("not a map", "a map now")
    } else {
        Description::new(
            format!("{subject} is no longer a map"),
            change.add_field_instead("_v2", context),
        )
        .labels("a map", "not a map now")
    }
}
