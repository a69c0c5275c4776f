#![doc = include_str!("field_number_changed.md")]

use super::{Change, DeclarationPair, Facts, Impact, Impacts, Rule, fields};
use crate::schema::element::Aspect;
use crate::schema::{ElementId, Field, Message, Pool};

/// The rule.
pub static RULE: Rule = Rule {
    id: "FIELD_NUMBER_CHANGED",
    summary: "a field's number changed",
    page: include_str!("field_number_changed.md"),
    aspect: Aspect::Number,
    labels: |change| {
        super::labels(&format!("number {}", change.existing), &format!("number {}", change.proposed))
    },
    clarify,
    impact,
    message,
    help,
    ..Rule::DEFAULT
};

/// `written` is the number of the writer's field with the same name.
pub fn check(written: Option<i32>, reader: &Field) -> Option<Facts> {
    let number = written.filter(|number| *number != reader.number)?;
    Some(Facts::change(number, reader.number))
}

/// If the type changed, too, or the old number is reserved, this is a new field that cannot go back to that number.
fn clarify(change: &Change, pools: [&Pool; 2]) -> Option<Change> {
    let [was, is] = fields(pools, change.declarations)?;
    let Some(ElementId::Field(message, ..)) = change.declarations[1] else { return None };
    let is_new = (was.kind, was.repeated) != (is.kind, is.repeated)
        || pools[1][message].reserved.has_number(was.number);
    is_new.then(|| Change { was_removed: true, ..change.clone() })
}

fn impact(pair: &DeclarationPair, impacts: &mut Impacts) -> Impact {
    let (Some(fields), Some([writer, reader])) = (fields(impacts.pools, pair.declarations), pair.messages)
    else {
        return Impact::Lost;
    };
    let messages = [&impacts.pools[0][writer], &impacts.pools[1][reader]];
    impact_of(impacts, messages, fields)
}

/// The reader looks for the value at the new number, where it may find the value of another field. If another field now has the old
/// number, it gets this field's value.
pub(super) fn impact_of(
    impacts: &mut Impacts,
    messages: [&Message; 2],
    [writer, reader]: [&Field; 2],
) -> Impact {
    let pairs = [
        messages[1].field(writer.number).map(|other| [writer, other]),
        messages[0].field(reader.number).map(|other| [other, reader]),
    ];
    let impacts = pairs.into_iter().flatten().map(|[writer, reader]| {
        // Messages of different types often parse, with their fields mixed up.
        if writer.kind.is_message() && writer.kind == reader.kind {
            return Impact::Misread;
        }
        match impacts.of_field_itself([writer, reader]) {
            Impact::None => Impact::Misread,
            impact => impact,
        }
    });
    impacts.max().unwrap_or(Impact::Lost)
}

fn message(change: &Change) -> String {
    let Change { element, existing, proposed, .. } = change;
    format!("the number of `{element}` changed from {existing} to {proposed}")
}

fn help(change: &Change) -> String {
    if change.was_removed {
        return format!(
            "use a new name and an unused number, and reserve the number and name of the old `{}`",
            change.name()
        );
    }
    format!(
        "change `{}` back to number {}; if it is a new field, give it a new name and an unused number",
        change.name(),
        change.existing
    )
}
