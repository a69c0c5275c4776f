//! The keys of each table, and access to their values. Unknown keys and values of a wrong type are errors.

use std::ops::Range;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::errors::Errors;
use crate::wording;

/// A key that a table can have.
pub(super) struct Key {
    name: &'static str,
    expected: Type,
    example: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Type {
    Text,
    Texts,
    TextOrTexts,
    Flag,
    Tables,
}

const fn key(name: &'static str, expected: Type, example: &'static str) -> Key {
    Key { name, expected, example }
}

/// For the file and for each subject.
pub(super) const SETTINGS: [Key; 9] = [
    key("strategy", Type::Text, "strategy = \"FULL_TRANSITIVE\""),
    key("contract", Type::Text, "contract = \"wire\""),
    key("encoding", Type::Text, "encoding = \"json\""),
    key("exclude", Type::Texts, "exclude = [\"acme.*.v1alpha1\"]"),
    key("as", Type::Text, "as = \"register\""),
    key("checker", Type::Text, "checker = \"advanced\""),
    key("auto-update", Type::Flag, "auto-update = false"),
    key("proto-path", Type::Texts, "proto-path = [\"proto\", \"third_party\"]"),
    key("deny", Type::Texts, "deny = [\"notes\"]"),
];

pub(super) const FILE: [Key; 2] =
    [key("subject", Type::Tables, "[[subject]]"), key("allow", Type::Tables, "[[allow]]")];

pub(super) const SUBJECT: [Key; 5] = [
    key("name", Type::Text, "name = \"orders\""),
    key("proposed", Type::Text, "proposed = \"proto/shop/order.proto\""),
    key("against", Type::TextOrTexts, "against = \"history/orders\""),
    key("root", Type::TextOrTexts, "root = \"shop.Order\""),
    key("allow", Type::Tables, "[[subject.allow]]"),
];

pub(super) const ALLOW: [Key; 5] = [
    key("rule", Type::Text, "rule = \"TYPE_CHANGED\""),
    key("element", Type::Text, "element = \"shop.Order.note\""),
    key("from", Type::Text, "from = \"int32\""),
    key("to", Type::Text, "to = \"int64\""),
    key("reason", Type::Text, "reason = \"no client reads it yet\""),
];

/// A table whose keys and types have been checked.
pub(super) struct Table<'a> {
    values: &'a DeTable<'a>,
    /// The header.
    span: Range<usize>,
    keys: Vec<&'static Key>,
}

impl<'a> Table<'a> {
    pub(super) fn new(
        values: &'a DeTable<'a>,
        span: Range<usize>,
        keys: &[&'static [Key]],
        errors: &mut Errors<'_>,
    ) -> Self {
        let keys: Vec<&Key> = keys.iter().copied().flatten().collect();
        for (name, value) in values {
            if let Some(key) = keys.iter().find(|key| key.name == *name.get_ref()) {
                key.check(value, errors);
            } else {
                let shown = wording::cut(&name.get_ref().escape_debug().to_string());
                errors.add(
                    name.span(),
                    format!("unknown key `{shown}`"),
                    help_for_unknown(name.get_ref(), &keys),
                );
            }
        }
        Self { values, span, keys }
    }

    /// Adds an error for each key that is missing.
    pub(super) fn require(&self, names: &[&str], errors: &mut Errors<'_>) {
        let missing = |key: &&&Key| names.contains(&key.name) && !self.values.contains_key(key.name);
        for key in self.keys.iter().filter(missing) {
            errors.add(self.span.clone(), format!("missing key `{}`", key.name), key.help());
        }
    }

    /// The value of a key that takes a string, and its position.
    pub(super) fn text(&self, key: &str) -> Option<(&'a str, Range<usize>)> {
        text(self.values.get(key)?)
    }

    pub(super) fn string(&self, key: &str) -> Option<String> {
        self.text(key).map(|(text, _)| text.to_owned())
    }

    /// The values of a key that takes one or more strings, and their positions.
    pub(super) fn texts(&self, key: &str) -> Option<Vec<(&'a str, Range<usize>)>> {
        let value = self.values.get(key)?;
        match value.get_ref() {
            DeValue::Array(values) => values.iter().map(text).collect(),
            _ => text(value).map(|text| vec![text]),
        }
    }

    pub(super) fn strings(&self, key: &str) -> Option<Vec<String>> {
        Some(self.texts(key)?.into_iter().map(|(text, _)| text.to_owned()).collect())
    }

    pub(super) fn flag(&self, key: &str) -> Option<(bool, Range<usize>)> {
        let value = self.values.get(key)?;
        Some((value.get_ref().as_bool()?, value.span()))
    }

    /// The tables of a key, and the positions of their headers.
    pub(super) fn tables(
        &self,
        key: &str,
    ) -> impl Iterator<Item = (&'a DeTable<'a>, Range<usize>)> + use<'a> {
        let values = self.values.get(key).and_then(|value| value.get_ref().as_array());
        let table = |value: &'a Spanned<DeValue<'a>>| Some((value.get_ref().as_table()?, value.span()));
        values.into_iter().flat_map(|values| values.iter()).filter_map(table)
    }
}

fn text<'a>(value: &'a Spanned<DeValue<'a>>) -> Option<(&'a str, Range<usize>)> {
    let text = value.get_ref().as_str().filter(|text| !text.trim().is_empty())?;
    Some((text, value.span()))
}

fn help_for_unknown(name: &str, keys: &[&Key]) -> String {
    let names = keys.iter().map(|key| key.name);
    let has_key = |keys: &[Key]| keys.iter().any(|key| key.name == name);
    match wording::nearest(&name.replace('_', "-"), names.clone()) {
        Some(nearest) => format!("did you mean `{nearest}`?"),
        None if has_key(&SETTINGS) => {
            "move this line above the first `[[…]]`, or into a `[[subject]]`".to_owned()
        }
        None if has_key(&SUBJECT) => format!("`{name}` belongs in a `[[subject]]`"),
        None if has_key(&ALLOW) => format!("`{name}` belongs in an `[[allow]]`"),
        None => format!("use one of `{}`", names.collect::<Vec<_>>().join("`, `")),
    }
}

impl Key {
    fn help(&self) -> String {
        format!("for example `{}`", self.example)
    }

    /// Adds an error if the value has the wrong type or is empty.
    fn check(&self, value: &Spanned<DeValue<'_>>, errors: &mut Errors<'_>) {
        let expected = match self.expected {
            Type::Text => "a string",
            Type::Texts => "an array of strings",
            Type::TextOrTexts => "a string or an array of strings",
            Type::Flag => "true or false",
            Type::Tables => "an array of tables",
        };
        let mut refuse = |value: &Spanned<DeValue<'_>>, expected| {
            let message = match type_of(value.get_ref()) {
                "" => format!("`{}` has an empty value", self.name),
                found => format!("`{}`: expected {expected}, found {found}", self.name),
            };
            errors.add(value.span(), message, self.help());
        };
        match (self.expected, value.get_ref()) {
            (Type::Flag, DeValue::Boolean(_)) => {}
            (Type::Text | Type::TextOrTexts, DeValue::String(text)) if !text.trim().is_empty() => {}
            (Type::TextOrTexts, DeValue::Array(values)) if values.is_empty() => refuse(value, expected),
            (Type::Texts | Type::TextOrTexts, DeValue::Array(values)) => {
                values
                    .iter()
                    .filter(|value| text(value).is_none())
                    .for_each(|value| refuse(value, "a string"));
            }
            (Type::Tables, DeValue::Array(values)) => {
                values
                    .iter()
                    .filter(|value| !value.get_ref().is_table())
                    .for_each(|value| refuse(value, "a table"));
            }
            _ => refuse(value, expected),
        }
    }
}

/// The type of a value, or an empty string if the value is empty.
fn type_of(value: &DeValue<'_>) -> &'static str {
    match value {
        DeValue::String(text) if text.trim().is_empty() => "",
        DeValue::String(_) => "a string",
        DeValue::Integer(_) => "an integer",
        DeValue::Float(_) => "a float",
        DeValue::Boolean(_) => "a boolean",
        DeValue::Datetime(_) => "a date",
        DeValue::Array(values) if values.is_empty() => "",
        DeValue::Array(_) => "an array",
        DeValue::Table(_) => "a table",
    }
}
