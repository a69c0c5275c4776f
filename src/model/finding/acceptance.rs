//! The two ways to accept a breaking change. Accepted breaks are still reported, with their reason.
//!
//! An [`AcceptFile`] covers one change at one point in history. An [`AllowEntry`] applies until it
//! is removed from the settings.

use std::fmt;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::change::{Change, Property};
use crate::model::origin::with_slashes;
use crate::model::{Choice, OldNew, Origin, Rule, parse_by_name};

/// The reason a finding was accepted, and where it is recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Acceptance {
    /// The reason given by the user.
    pub reason: String,
    /// The file in `.protoward/` that accepts the finding, if any. The path is absolute or relative
    /// to the working directory.
    pub file: Option<PathBuf>,
}

impl Acceptance {
    /// Returns `accepted in .protoward/x.toml: REASON`, or `allowed: REASON` if there is no file.
    pub(crate) fn describe(&self) -> String {
        match &self.file {
            Some(file) => format!("accepted in {}: {}", with_slashes(file), self.reason),
            None => format!("allowed: {}", self.reason),
        }
    }
}

/// Formats the reason, followed by the file if any: `ids stay small
/// (.protoward/ids-3fa9c1d2.toml)`.
impl fmt::Display for Acceptance {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.reason)?;
        match &self.file {
            Some(file) => write!(formatter, " ({})", with_slashes(file)),
            None => Ok(()),
        }
    }
}

/// A file in `.protoward/`, listing breaks that were accepted together.
#[derive(Clone, Debug)]
pub struct AcceptFile {
    /// The path of the file.
    pub file: PathBuf,
    /// Why the breaks are intended.
    pub reason: String,
    /// The accepted breaks.
    pub breaks: Vec<AcceptedBreak>,
}

impl AcceptFile {
    /// The name of the directory that contains accept files.
    pub const DIRECTORY: &str = ".protoward";

    /// Returns the base directory for relative paths in the accept files under `directory`.
    pub fn directory_around(directory: &Path) -> &Path {
        directory.parent().unwrap_or(Path::new(""))
    }
}

/// The changes and files that an [`AcceptedBreak`] must match, in addition to a finding's rule and
/// element.
#[derive(Clone, Debug, Default)]
pub struct SuppressionKey {
    /// The changes behind the finding's errors and warnings in all versions, deduplicated by new
    /// value.
    pub changes: Vec<Change>,
    /// The source file of each copy of the declaration. Empty for descriptors.
    pub files: Vec<Origin>,
    /// How many existing versions made the same change without an accepted break. Each would take a new entry for its
    /// own, so the entry must be repeated.
    pub repeats: usize,
}

/// A single accepted change to one declaration.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AcceptedBreak {
    /// The rule that reports the change.
    pub rule: &'static Rule,
    /// The full name of the declaration.
    pub element: String,
    /// The declaring file, relative to the parent of `.protoward/`. Distinguishes copies of a
    /// declaration.
    pub file: Option<String>,
    /// The accepted property changes. Empty if the finding has no changes.
    pub changes: Vec<AcceptedChange>,
}

impl AcceptedBreak {
    /// Whether the break is only accepted for a certain text. Without that, it also covers any other.
    pub fn names_content(&self) -> bool {
        self.changes
            .iter()
            .any(|change| change.property == Property::Content.to_string())
    }

    /// Whether `change` is one of the accepted changes.
    pub fn covers(&self, change: &Change) -> bool {
        // The first release listed no holders of a reused number, and its files must keep working.
        if AcceptedChange::of(change).names_holder()
            && !self.changes.iter().any(AcceptedChange::names_holder)
        {
            return true;
        }
        let (property, to) = (change.property.to_string(), change.values.new.as_deref());
        self.changes.iter().any(|known| {
            known.covers(&property, to)
                || known.covers_smaller_oneof(change)
                || known.covers_handover(change)
        })
    }
}

/// An accepted new value for a property.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct AcceptedChange {
    /// The display name of the [`Property`].
    pub property: String,
    /// The old value. It need not match, since it can differ between older releases.
    pub from: Option<String>,
    /// The new value, or `None` if the property is now absent.
    pub to: Option<String>,
}

impl AcceptedChange {
    /// Creates an entry that accepts exactly `change`.
    pub fn of(change: &Change) -> Self {
        Self {
            property: change.property.to_string(),
            from: change.values.old.clone(),
            to: change.values.new.clone(),
        }
    }

    /// Whether this names a declaration that switched to another type, as `shop.Order.tax.used_type` does. A
    /// break with such a change is only accepted for the fields that it lists.
    pub fn names_switch(&self) -> bool {
        self.property.ends_with(".used_type")
    }

    /// Whether this names one of the members that share a reused number, as `card.number` from 2 to 2 does.
    pub fn names_holder(&self) -> bool {
        self.property.ends_with(".number") && self.from == self.to
    }

    /// Whether `change` only moves accepted fields into a oneof. If `a, b, c` was accepted, a release that predates
    /// `c` sees `a, b`.
    fn covers_smaller_oneof(&self, change: &Change) -> bool {
        if change.property != Property::Oneof || self.property != change.property.to_string() {
            return false;
        }
        let [old, new, accepted]: [HashSet<_>; 3] =
            [&change.values.old, &change.values.new, &self.to]
                .map(|list| list.iter().flat_map(|names| names.split(", ")).collect());
        old.is_subset(&new) && new.is_subset(&accepted)
    }

    /// Whether this names the members between which the number in `change` passes. The first release recorded that, and
    /// not the number: a reuse as a change of name, and a member of a switched type by how its successor differs.
    fn covers_handover(&self, change: &Change) -> bool {
        let Some(OldNew { old, new }) = change.handover.as_deref() else {
            return false;
        };
        match change.property.element() {
            Some(_) => self
                .property
                .rsplit_once('.')
                .is_some_and(|(member, _)| member == new),
            None => *self == Self::of(&Change::new(Property::Name, OldNew { old, new })),
        }
    }

    /// Whether this accepts the new value `to` for a property.
    ///
    /// If a field switches to a new type, and a later commit deletes the old one, the last release sees a
    /// rename or a new namespace. That is still the accepted break.
    fn covers(&self, property: &str, to: Option<&str>) -> bool {
        let differs_as = |accepted: &str, found: &str| {
            let element = self.property.strip_suffix(accepted);
            element.is_some() && element == property.strip_suffix(found)
        };
        if differs_as("used_type", "package") {
            let parts = self.to.as_deref().and_then(|name| name.rsplit_once('.'));
            return to == Some(parts.map_or("", |(namespace, _)| namespace));
        }
        let is_same_property = self.property == property
            || differs_as("used_type", "name")
            || differs_as("name", "used_type");
        is_same_property && self.to.as_deref() == to
    }
}

/// An `[[allow]]` entry in `protoward.toml`, which accepts findings that meet all of its
/// conditions.
///
/// An empty pattern list matches everything. Otherwise, at least one pattern must match, with `*`
/// as a wildcard.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AllowEntry {
    /// The rule to match, or `None` for all rules.
    pub rule: Option<&'static Rule>,
    /// Patterns for the full name of the changed element.
    pub elements: Vec<String>,
    /// The element kinds to match. An empty list matches any kind.
    pub kinds: Vec<ElementKind>,
    /// Patterns for the element's file or one of its parent directories. They are relative to the
    /// settings directory or, when two directories are compared, to the compared directory.
    pub paths: Vec<String>,
    /// Patterns for property names. Every change in the finding must match one of them.
    pub properties: Vec<String>,
    /// The change classes to match. An empty list matches any change.
    pub changes: Vec<ChangeClass>,
    /// Why the matching breaks are acceptable.
    pub reason: String,
}

/// The kind of a declaration. Avro records are treated as messages, and symbols as enum values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ElementKind {
    /// A `.proto` file.
    File,
    /// A message.
    Message,
    /// A field other than an extension.
    Field,
    /// A field declared with `extend`.
    Extension,
    /// A oneof.
    Oneof,
    /// An enum.
    Enum,
    /// An enum value.
    Value,
    /// A service.
    Service,
    /// A service method.
    Method,
}

impl Choice for ElementKind {}
parse_by_name!(ElementKind);

/// A class of Protobuf changes that rules and properties alone cannot select.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ChangeClass {
    /// A value was added to a closed enum that old readers do not use in a required field.
    EnumValueAdded,
    /// A file was deleted, and its declarations were removed or moved to other files.
    FileDeleted,
    /// A package was renamed, and with it its services.
    PackageRenamed,
    /// A method takes another message.
    RequestReplaced,
    /// A method returns another message.
    ResponseReplaced,
    /// The request of a method became a stream or stopped being one, and its response did not.
    RequestStreamingChanged,
    /// The response of a method became a stream or stopped being one, and its request did not.
    ResponseStreamingChanged,
}

impl Choice for ChangeClass {}
parse_by_name!(ChangeClass);
