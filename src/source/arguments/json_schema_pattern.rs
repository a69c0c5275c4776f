//! The patterns of the `json-schemas` setting.

use std::fmt;
use std::path::Path;
use std::str::FromStr;

use crate::model::{InvalidValue, Location, PathPatterns, with_slashes};

/// A glob for the JSON Schemas to check, such as `events/**`. One that matches a directory matches all files below it.
///
/// ```
/// let mut inputs = protoward::Inputs::default();
/// inputs.json_schemas = Some(vec!["events/**".parse()?]);
/// # Ok::<(), protoward::InvalidValue>(())
/// ```
#[derive(Clone, Debug)]
pub struct JsonSchemaPattern {
    text: String,
    glob: PathPatterns,
    /// Where the settings have it.
    pub(crate) location: Option<Location>,
}

impl JsonSchemaPattern {
    pub(crate) fn matches(&self, path: &Path) -> bool {
        self.glob.matching(&with_slashes(path)).next().is_some()
    }
}

impl FromStr for JsonSchemaPattern {
    type Err = InvalidValue;

    fn from_str(text: &str) -> Result<Self, InvalidValue> {
        let text = text.to_owned();
        Ok(Self {
            glob: PathPatterns::new([&text])?,
            text,
            location: None,
        })
    }
}

impl fmt::Display for JsonSchemaPattern {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)
    }
}
