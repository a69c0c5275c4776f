//! Looks into the values of options, and prints them.

use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;

use super::OptionValue;

/// The values of fields or options by their names. Only a repeated one has several.
pub(super) type ValuesByName = BTreeMap<String, Vec<OptionValue>>;

/// What a field that is not set looks like.
static UNSET: OptionValue = OptionValue::Message(Vec::new());

impl OptionValue {
    /// Makes a message whose fields are sorted by name.
    pub(super) fn from_fields(values_by_name: ValuesByName) -> Self {
        let mut fields = Vec::new();
        for (name, values) in values_by_name {
            fields.extend(values.into_iter().map(|value| (name.clone(), value)));
        }
        Self::Message(fields)
    }

    /// Wraps what cannot be read in a message with the field `malformed`, so that it can still be
    /// compared with its other version.
    pub(super) fn malformed(written: Self) -> Self {
        Self::Message(vec![("malformed".to_owned(), written)])
    }

    /// The fields, if it is a message.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &Self)> {
        self.entries().iter().map(|(name, value)| (&**name, value))
    }

    /// The items of a repeated field. The fields must be sorted, as those of
    /// [`WrittenOptions::read`](crate::lang::protobuf::schema::WrittenOptions::read) are.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &Self> {
        let entries = self.entries();
        let start = entries.partition_point(|(field, _)| **field < *name);
        let end = entries.partition_point(|(field, _)| **field <= *name);
        entries[start..end.max(start)]
            .iter()
            .map(|(_, value)| value)
    }

    /// The value of a field, or else an empty message.
    pub fn get(&self, name: &str) -> &Self {
        self.all(name).last().unwrap_or(&UNSET)
    }

    /// Whether it is anything but an empty message.
    pub fn is_set(&self) -> bool {
        *self != UNSET
    }

    /// The word, or else an empty string.
    pub fn word(&self) -> &str {
        match self {
            Self::Word(word) => word,
            Self::Text(_) | Self::Message(_) => "",
        }
    }

    /// Whether a field is `true`.
    pub fn is_on(&self, name: &str) -> bool {
        self.get(name).word() == "true"
    }

    /// The string, if it is one.
    pub fn text(&self) -> Option<&str> {
        match self {
            Self::Text(bytes) => str::from_utf8(bytes).ok(),
            Self::Word(_) | Self::Message(_) => None,
        }
    }

    fn entries(&self) -> &[(String, Self)] {
        match self {
            Self::Message(fields) => fields,
            Self::Word(_) | Self::Text(_) => &[],
        }
    }
}

/// In text format, on one line.
impl fmt::Display for OptionValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Word(word) => formatter.write_str(word),
            Self::Text(bytes) => match str::from_utf8(bytes) {
                Ok(text) => write!(formatter, "{text:?}"),
                Err(_) => write!(formatter, "\"{}\"", bytes.escape_ascii()),
            },
            Self::Message(fields) => {
                let fields = fields.iter().format_with(", ", |(name, value), write| {
                    write(&format_args!("{name}: {value}"))
                });
                write!(formatter, "{{{fields}}}")
            }
        }
    }
}
