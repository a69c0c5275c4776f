//! Looks into the values of options, and prints them.

use std::fmt;

use itertools::Itertools;

use super::OptionValue;

/// What a field that is not set looks like.
static UNSET: OptionValue = OptionValue::Message(Vec::new());

impl OptionValue {
    /// The fields, if it is a message.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &Self)> {
        let fields = if let Self::Message(fields) = self {
            &fields[..]
        } else {
            &[]
        };
        fields.iter().map(|(name, value)| (&**name, value))
    }

    /// The items of a repeated field. The fields must be sorted, as those of `Options::read` are.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &Self> {
        let fields = if let Self::Message(fields) = self {
            &fields[..]
        } else {
            &[]
        };
        let first = fields.partition_point(|it| *it.0 < *name);
        fields[first..]
            .iter()
            .take_while(move |it| it.0 == name)
            .map(|it| &it.1)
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
        if let Self::Word(word) = self {
            word
        } else {
            ""
        }
    }

    /// Whether a field is `true`.
    pub fn is_on(&self, name: &str) -> bool {
        self.get(name).word() == "true"
    }

    /// The string, if it is one.
    pub fn text(&self) -> Option<&str> {
        if let Self::Text(bytes) = self {
            str::from_utf8(bytes).ok()
        } else {
            None
        }
    }
}

/// In text format, on one line.
impl fmt::Display for OptionValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self, self.text()) {
            (Self::Word(word), _) => f.write_str(word),
            (_, Some(text)) => write!(f, "{text:?}"),
            (Self::Text(bytes), _) => write!(f, "\"{}\"", bytes.escape_ascii()),
            (Self::Message(all), _) => {
                write!(
                    f,
                    "{{{}}}",
                    all.iter()
                        .map(|(name, it)| format!("{name}: {it}"))
                        .join(", ")
                )
            }
        }
    }
}
