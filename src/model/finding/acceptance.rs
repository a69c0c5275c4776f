//! The two ways in which a team lives with a break. Reports still list it, with the reason.
//!
//! A [`AcceptFile`] is about one change, and has a place in time. An [`AllowEntry`] stands until it
//! is removed from the settings.

use std::fmt;
use std::path::{Path, PathBuf};

use super::change::Change;
use crate::model::origin::with_slashes;
use crate::model::{Choice, Origin, Rule, parse_by_name};

/// Why a finding does not count.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Acceptance {
    /// The reason, in the words of the team.
    pub reason: String,
    /// The file in `.protoward/` that says so, if it is one. A relative path starts at the working
    /// directory.
    pub file: Option<PathBuf>,
}

/// Shows the reason, and then the file: `ids stay small, says .protoward/ids-3fa9c1d2.toml`.
impl fmt::Display for Acceptance {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.reason)?;
        match &self.file {
            Some(file) => write!(formatter, ", says {}", with_slashes(file)),
            None => Ok(()),
        }
    }
}

/// A file in `.protoward/`: some breaks that were accepted together.
#[derive(Clone, Debug)]
pub struct AcceptFile {
    /// Where the file is.
    pub file: PathBuf,
    /// Why the breaks are intended.
    pub reason: String,
    /// The breaks.
    pub breaks: Vec<AcceptedBreak>,
}

impl AcceptFile {
    /// The name of the directory that has the files.
    pub const DIRECTORY: &str = ".protoward";

    /// Returns the directory at which the paths in the files of a directory start.
    pub fn directory_around(directory: &Path) -> &Path {
        directory.parent().unwrap_or(Path::new(""))
    }
}

/// What an [`AcceptedBreak`] has to name to accept a finding, besides its rule and element.
#[derive(Clone, Debug, Default)]
pub struct SuppressionKey {
    /// The changes of its errors and warnings in all versions, once for each new value.
    pub changes: Vec<Change>,
    /// The source of its declaration, or of each copy of that. Descriptors have none.
    pub files: Vec<Origin>,
}

/// Exactly one change to one declaration.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AcceptedBreak {
    /// The rule that reports it.
    pub rule: &'static Rule,
    /// The full name of the declaration.
    pub element: String,
    /// The path of its file, from the directory around `.protoward/`. It tells copies apart.
    pub file: Option<String>,
    /// The properties that may change. There are none if the finding has none.
    pub changes: Vec<AcceptedChange>,
}

/// The new value that a property may have.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct AcceptedChange {
    /// The name of the property, as a [`Property`](crate::model::Property) is displayed.
    pub property: String,
    /// The old value. It is only for readers, because an older release may have had another.
    pub from: Option<String>,
    /// The new value. `None` if there is none.
    pub to: Option<String>,
}

impl AcceptedChange {
    /// Accepts a change, and no other.
    pub fn of(change: &Change) -> Self {
        Self {
            property: change.property.to_string(),
            from: change.values.old.clone(),
            to: change.values.new.clone(),
        }
    }

    /// Whether a change gives this property this value.
    pub fn covers(&self, change: &Change) -> bool {
        self.to == change.values.new && self.property == change.property.to_string()
    }
}

/// Accepts the findings that meet all of its conditions. In `protoward.toml`, it is an `[[allow]]`
/// entry.
///
/// A list of patterns is no condition if it is empty. Otherwise, one of them has to match, and `*`
/// in it matches any text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AllowEntry {
    /// The rule. `None` accepts all rules.
    pub rule: Option<&'static Rule>,
    /// Patterns for the full name of what changed.
    pub elements: Vec<String>,
    /// What it may be. If there are none, it may be anything.
    pub kinds: Vec<ElementKind>,
    /// Patterns for its file, or a directory above that. They start at the directory of the
    /// settings, or at one that is compared with another directory.
    pub paths: Vec<String>,
    /// Patterns for properties. Each change of the finding has to match one.
    pub properties: Vec<String>,
    /// The classes of changes to accept. If there are none, any change matches.
    pub changes: Vec<ChangeClass>,
    /// Why such breaks are fine.
    pub reason: String,
}

/// The kind of a declaration. An Avro record counts as a message, and a symbol as a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ElementKind {
    /// A `.proto` file.
    File,
    /// A message.
    Message,
    /// A field that is no extension.
    Field,
    /// A field that is declared with `extend`.
    Extension,
    /// A oneof.
    Oneof,
    /// An enum.
    Enum,
    /// A value of an enum.
    Value,
    /// A service.
    Service,
    /// A method of a service.
    Method,
}

impl Choice for ElementKind {}
parse_by_name!(ElementKind);

/// A class of Protobuf changes that rules and properties alone cannot select.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ChangeClass {
    /// A closed enum has a new value, and no required field of an old reader uses the enum.
    EnumValueAdded,
    /// A file was deleted, and its declarations were removed or moved to other files.
    FileDeleted,
}

impl Choice for ChangeClass {}
parse_by_name!(ChangeClass);
