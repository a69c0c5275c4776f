//! Accessors and formatting for option values.

use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;

use super::OptionValue;

/// Field or option values, keyed by name. Only repeated fields have more than one value.
pub(super) type ValuesByName = BTreeMap<String, Vec<OptionValue>>;

/// The value of an unset field.
static UNSET: OptionValue = OptionValue::Message(Vec::new());

impl OptionValue {
    /// Creates a message with its fields sorted by name.
    pub(super) fn from_fields(values_by_name: ValuesByName) -> Self {
        let mut fields = Vec::new();
        for (name, values) in values_by_name {
            fields.extend(values.into_iter().map(|value| (name.clone(), value)));
        }
        Self::Message(fields)
    }

    /// Wraps an unparsable value in a message with a `malformed` field, so that it can still be
    /// compared across versions.
    pub(super) fn malformed(written: Self) -> Self {
        Self::Message(vec![("malformed".to_owned(), written)])
    }

    /// Iterates over the fields of a message. Yields nothing for other values.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &Self)> {
        self.entries().iter().map(|(name, value)| (&**name, value))
    }

    /// Returns the items of a repeated field. The fields must be sorted, as returned by
    /// [`WrittenOptions::read`](crate::compiler::schema::WrittenOptions::read).
    pub fn all(&self, name: &str) -> impl Iterator<Item = &Self> {
        let entries = self.entries();
        let start = entries.partition_point(|(field, _)| **field < *name);
        let end = entries.partition_point(|(field, _)| **field <= *name);
        entries[start..end.max(start)]
            .iter()
            .map(|(_, value)| value)
    }

    /// Returns the value of a field, or an empty message if it is unset.
    pub fn get(&self, name: &str) -> &Self {
        self.all(name).last().unwrap_or(&UNSET)
    }

    /// Whether this value is anything other than an empty message.
    pub fn is_set(&self) -> bool {
        *self != UNSET
    }

    /// Returns the word, or an empty string for other kinds of value.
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

    /// Returns the value if it is a valid UTF-8 string.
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

/// Formats the value in the Protobuf text format, on a single line.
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
