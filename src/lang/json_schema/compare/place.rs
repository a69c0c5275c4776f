//! Places in a document, such as `$.lines[*].sku`, which are the elements of findings.

use std::fmt;
use std::ops::Range;

/// The name of the top level.
pub const TOP: &str = "$";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Place(String);

impl Place {
    /// `name` is [`TOP`], or that of a definition.
    pub fn new(name: &str) -> Self {
        Self(name.to_owned())
    }

    pub fn property(&self, name: &str) -> Self {
        let is_plain = |c: char| c.is_alphanumeric() || "_-$@".contains(c);
        if !name.is_empty() && name.chars().all(is_plain) {
            return Self(format!("{self}.{name}"));
        }
        Self(format!("{self}[{}]", serde_json::Value::from(name)))
    }

    /// Returns the place of the values of a map.
    pub fn values(&self) -> Self {
        Self(format!("{self}.*"))
    }

    pub fn items(&self, indices: &Range<usize>) -> Self {
        match indices.len() {
            1 => Self(format!("{self}[{}]", indices.start)),
            _ => Self(format!("{self}[*]")),
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}
