//! The value of a missing field changed. `DEFAULT_CHANGED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::schema::DefaultValue;
use crate::wording::cut_utf16;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        DEFAULT_CHANGED,
        Break,
        "the value of a missing field changed"
    ),
    check: Some(check),
    aspect: Aspect::Default,
    impact,
    cause,
    values,
    describe,
    ..ReadRule::DEFAULT
};

/// How much of a default the broker prints, in UTF-16 units.
const MAX_DEFAULT: usize = 64;

/// Both sides have a default, and the defaults differ. Those of different types only count if both are numbers.
fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    let (written, read) = (writer.default_value()?, reader.default_value()?);
    let value = |default: &DefaultValue| cut_utf16(&default.to_string(), MAX_DEFAULT);
    let number = |kind, it| {
        value(it)
            .parse()
            .ok()
            .map(f64::to_bits)
            .filter(|_| kind != Kind::Enum)
    };
    let differs = if writer.kind == reader.kind {
        written != read
    } else {
        number(writer.kind, written)? != number(reader.kind, read)?
    };
    differs.then(|| Facts::change(value(written), value(read)))
}

/// A required field is always written, but the reader may not know its enum value.
fn impact(declarations: [Option<ElementId>; 2], impacts: &mut Impacts<'_>) -> Impact {
    let may_be_missing = impacts
        .fields(declarations)
        .is_some_and(|[writer, _]| !writer.is_required);
    if may_be_missing {
        Impact::Misread
    } else {
        impacts.of_declarations(declarations)
    }
}

/// A new first value is one edit of an enum, and not one of each field that uses it.
fn cause(change: &Change<'_>) -> Option<OldNew<ElementId>> {
    let enums = change
        .pools
        .zip(change.fields()?)
        .map(|(pool, field)| enum_with_default(pool, field))
        .both()?;
    let names = change
        .pools
        .zip(enums)
        .map(|(pool, id)| pool.simple_name(ElementId::Enum(id)));
    (names.old == names.new).then(|| enums.map(ElementId::Enum))
}

/// The enum of a field whose default is the enum's first value.
fn enum_with_default(pool: &Pool, field: &Field) -> Option<EnumId> {
    let Target::Enum(id) = field.target else {
        return None;
    };
    (field.default_value()? == &DefaultValue::Enum(pool[id].values.first()?.number)).then_some(id)
}

/// Enum values by name, and text in quotes.
fn values(change: &Change<'_>) -> Option<OldNew<String>> {
    let quoted = change
        .each_field()
        .map(|field| match field?.default_value()? {
            DefaultValue::String(text) => Some(format!("{:?}", cut_utf16(text, MAX_DEFAULT))),
            DefaultValue::Bytes(it) => Some(format!(
                "\"{}\"",
                cut_utf16(&it.escape_ascii().to_string(), MAX_DEFAULT)
            )),
            _ => None,
        });
    quoted.both().or_else(|| {
        let values = change
            .pools
            .zip(change.at)
            .map(|(pool, at)| enum_default(pool, at?))
            .both()?;
        let has_same_name = values.old.0 == values.new.0;
        Some(values.map(|(name, it)| {
            if has_same_name {
                format!("{name}={it}")
            } else {
                name.to_owned()
            }
        }))
    })
}

/// The name and number of the default of an enum, or of a field that uses one.
fn enum_default(pool: &Pool, declaration: ElementId) -> Option<(&str, i32)> {
    let field = pool
        .field(declaration)
        .map(|it| (it.target, it.default_value()));
    let value = match (declaration, field) {
        (ElementId::Enum(id), _) => pool[id].values.first()?,
        // In huge enums, only the first values are shown by name.
        (_, Some((Target::Enum(id), Some(DefaultValue::Enum(number))))) => pool[id]
            .values
            .iter()
            .take(1_000)
            .find(|value| value.number == *number)?,
        _ => return None,
    };
    Some((&value.name, value.number))
}

fn describe(
    change: &Change<'_>,
    values: OldNew<&str>,
    context: &mut Context<'_, '_>,
) -> Description {
    let (subject, OldNew { old, new }) = (change.subject(), values);
    let (whose, help, field) = if change.fields().is_some() {
        let help = "keep the default, and have writers set the new value explicitly";
        (subject, help.to_owned(), format!("`{}`", change.name()))
    } else {
        let help = format!("keep `{old}` first, and have writers set `{new}` explicitly");
        (
            format!("enum {subject} (its first value)"),
            help,
            "field".to_owned(),
        )
    };
    let places = &context.places;
    Description::new(
        format!("the default of {whose} changed from {old} to {new}"),
        help,
    )
    .label_values(values.map(|value| format!("default {value}")))
    .consequence(format!(
        "a missing {field} means {old} {} and {new} {}",
        places.old, places.new
    ))
}
