//! A field became repeated, or stopped being repeated. `CARDINALITY_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        CARDINALITY_CHANGED,
        Break,
        "a field became repeated, or stopped being repeated"
    ),
    check: Some(check),
    aspect: Aspect::Label,
    describe,
    ..ReadRule::DEFAULT
};

fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    (writer.is_repeated != reader.is_repeated)
        .then(|| Facts::change(cardinality(writer), cardinality(reader)))
}

fn cardinality(field: &Field) -> &'static str {
    if field.is_repeated {
        "repeated"
    } else {
        "singular"
    }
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
    let suffix = if change
        .each_field()
        .new
        .is_some_and(|field| field.is_repeated)
    {
        "_list"
    } else {
        "_single"
    };
    Description::new(message, change.add_field_instead(suffix, context)).label_values(values)
}
