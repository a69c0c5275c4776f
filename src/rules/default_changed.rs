#![doc = include_str!("default_changed.md")]

use super::{Change, DeclarationPair, Facts, Impact, Impacts, Rule, cut, fields};
use crate::schema::element::Aspect;
use crate::schema::{DefaultValue, ElementId, EnumId, Field, Pool, Target, simple_name};

/// How much of a default the broker prints, in UTF-16 units.
const MAX_DEFAULT: usize = 64;

/// The rule.
pub static RULE: Rule = Rule {
    id: "DEFAULT_CHANGED",
    summary: "the value of a missing field changed",
    page: include_str!("default_changed.md"),
    check: Some(check),
    aspect: Aspect::Default,
    clarify,
    impact,
    consequence: Some(consequence),
    labels,
    message,
    help,
    ..Rule::DEFAULT
};

/// Both sides have a default, and the defaults differ.
fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    match (writer.default_value(), reader.default_value()) {
        (Some(written), Some(read)) if written != read => {
            let value = |default: &DefaultValue| cut(&default.to_string(), MAX_DEFAULT);
            Some(Facts::Change { writer: value(written), reader: value(read) })
        }
        _ => None,
    }
}

/// A required field is always written, but the reader may not know its enum value.
fn impact(pair: &DeclarationPair, impacts: &mut Impacts) -> Impact {
    match fields(impacts.pools, pair.declarations) {
        Some([writer, _]) if !writer.required => Impact::Misread,
        _ => (Rule::DEFAULT.impact)(pair, impacts),
    }
}

/// Shows enum values by name, and text in quotes. A new first value is reported once for the enum, not for each field.
fn clarify(change: &Change, pools: [&Pool; 2]) -> Option<Change> {
    let both = fields(pools, change.declarations)?;
    if let [Some(existing), Some(proposed)] = both.map(quoted) {
        return Some(Change { existing, proposed, ..change.clone() });
    }
    let names = [value_name(pools[0], both[0])?, value_name(pools[1], both[1])?];
    let names = if names[0].0 == names[1].0 {
        names.map(|(name, number)| format!("{name}={number}"))
    } else {
        names.map(|(name, _)| name.to_owned())
    };
    let [existing, proposed] = names;
    let change = Change { existing, proposed, ..change.clone() };
    Some(first_value_changed(pools, both, &change).unwrap_or(change))
}

/// A default in quotes, if it is text or bytes.
fn quoted(field: &Field) -> Option<String> {
    match field.default_value()? {
        DefaultValue::String(text) => Some(format!("{:?}", cut(text, MAX_DEFAULT))),
        DefaultValue::Bytes(bytes) => {
            Some(format!("\"{}\"", cut(&bytes.escape_ascii().to_string(), MAX_DEFAULT)))
        }
        _ => None,
    }
}

/// The name and number of a default, if it is an enum value.
fn value_name<'a>(pool: &'a Pool, field: &Field) -> Option<(&'a str, i32)> {
    let (Target::Enum(id), Some(DefaultValue::Enum(number))) = (field.target, field.default_value()) else {
        return None;
    };
    // In huge enums, only the first values are shown by name.
    let value = pool[id].values.iter().take(1_000).find(|value| value.number == *number)?;
    Some((&value.name, *number))
}

/// The change of an enum, if the defaults of both fields are its first values.
fn first_value_changed(
    [existing, proposed]: [&Pool; 2],
    [old_field, new_field]: [&Field; 2],
    change: &Change,
) -> Option<Change> {
    let (old, new) = (first_value(existing, old_field)?, first_value(proposed, new_field)?);
    let (was, is) = (&existing[old], &proposed[new]);
    (simple_name(&was.name) == simple_name(&is.name)).then(|| Change {
        element: is.name.to_string(),
        declarations: [Some(ElementId::EnumValue(old, 0)), Some(ElementId::EnumValue(new, 0))],
        number: None,
        ..change.clone()
    })
}

/// The enum of a field whose default is the enum's first value.
fn first_value(pool: &Pool, field: &Field) -> Option<EnumId> {
    let Target::Enum(id) = field.target else { return None };
    let first = pool[id].values.first()?.number;
    (field.default_value() == Some(&DefaultValue::Enum(first))).then_some(id)
}

fn message(change: &Change) -> String {
    let Change { element, existing, proposed, .. } = change;
    let of = match change.number {
        Some(_) => format!("`{element}`{}", change.was()),
        None => format!("enum `{element}` (its first value)"),
    };
    format!("the default of {of} changed from {existing} to {proposed}")
}

fn consequence(change: &Change, [existing, proposed]: [&str; 2]) -> String {
    let field =
        change.number.map_or("a missing field".to_owned(), |_| format!("a missing `{}`", change.name()));
    format!("{field} means {} {existing} and {} {proposed}", change.existing, change.proposed)
}

fn help(change: &Change) -> String {
    if change.number.is_none() {
        let until = format!(", and have writers set `{}` explicitly", change.proposed);
        change.keep(&format!("`{}` first", change.existing), &until)
    } else {
        change.keep("the default", ", and have writers set the new value explicitly")
    }
}

fn labels(change: &Change) -> [String; 2] {
    if change.number.is_none() {
        return super::labels("first value", "first value");
    }
    let default = |text: &str| format!("default {text}");
    super::labels(&default(&change.existing), &default(&change.proposed))
}
