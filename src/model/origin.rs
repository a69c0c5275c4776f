//! The origins and display names of files and versions.

use std::fmt;
use std::path::Path;

/// The place a file or directory was read from. An empty path denotes the whole repository.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Origin {
    /// Standard input.
    Stdin,
    /// A path on disk, absolute or relative to the working directory, or the name of an in-memory
    /// file.
    Path(String),
    /// A path in the git index, relative to the repository root.
    Staged(String),
    /// A path in a git commit.
    Commit {
        /// A branch, tag or abbreviated commit id.
        revision: String,
        /// The path, relative to the repository root.
        path: String,
    },
    /// A topic or subject in a live registry, as users write it: `pulsar:shop/prod/orders`.
    Registry(String),
    /// One of several schemas in a registry's response, which cannot be named or edited on its own.
    Embedded {
        /// Where the response was read from.
        response: Box<Origin>,
        /// The text that follows the response in messages: `#order.proto`, or ` (item 2)`.
        suffix: String,
    },
}

impl Origin {
    /// Returns the equivalent command-line argument: `-`, `order.proto`, `git:main:order.proto`.
    /// An embedded schema has none, so its suffix is appended to the argument of its response.
    pub fn argument(&self) -> String {
        match self {
            Self::Stdin => "-".to_owned(),
            Self::Path(path) | Self::Registry(path) => path.clone(),
            Self::Staged(path) => format!("git::{path}"),
            Self::Commit { revision, path } => format!("git:{revision}:{path}"),
            Self::Embedded { response, suffix } => response.argument() + suffix,
        }
    }

    /// Returns the argument for a suggested command. See [`operand`].
    pub(crate) fn operand(&self) -> String {
        match self {
            Self::Path(path) => operand(path),
            _ => self.argument(),
        }
    }

    /// Returns the argument that selects this path in all releases.
    pub(crate) fn at_releases(&self) -> String {
        match self {
            Self::Path(path) if !path.starts_with(['.', '/']) => format!("git:v*:./{path}"),
            _ if self.path().is_empty() => "git:v*".to_owned(),
            _ => format!("git:v*:{}", self.path()),
        }
    }

    /// Returns the path without the revision. It is empty for standard input and registries. An embedded
    /// schema has the path of its response.
    pub fn path(&self) -> &str {
        match self {
            Self::Stdin | Self::Registry(_) => "",
            Self::Embedded { response, .. } => response.path(),
            Self::Path(path) | Self::Staged(path) | Self::Commit { path, .. } => path,
        }
    }

    pub(crate) const fn is_embedded(&self) -> bool {
        matches!(self, Self::Embedded { .. })
    }

    /// Returns the response around an embedded schema, and any other origin itself.
    pub(crate) fn outermost(&self) -> &Self {
        match self {
            Self::Embedded { response, .. } => response.outermost(),
            _ => self,
        }
    }

    /// Whether the origin is a commit or the git index.
    pub fn is_in_git(&self) -> bool {
        matches!(self, Self::Staged(_) | Self::Commit { .. })
    }

    /// Returns the path in a commit or the git index, unless it denotes the whole repository.
    pub(crate) fn path_in_git(&self) -> Option<&str> {
        (self.is_in_git() && !self.path().is_empty()).then(|| self.path())
    }

    /// Returns the origin of a file in this directory.
    pub(crate) fn join(&self, name: &Path) -> Self {
        let mut joined = self.clone();
        if let Self::Path(path) | Self::Staged(path) | Self::Commit { path, .. } = &mut joined {
            *path = with_slashes(&Path::new(path).join(name));
        }
        joined
    }

    /// Returns the origin of a schema within this response.
    pub(crate) fn embedded(&self, suffix: String) -> Self {
        Self::Embedded {
            response: Box::new(self.clone()),
            suffix,
        }
    }
}

impl From<&Path> for Origin {
    fn from(path: &Path) -> Self {
        Self::Path(with_slashes(path))
    }
}

/// Formats the origin for messages: `standard input`, `staged order.proto`, `main:order.proto`.
impl fmt::Display for Origin {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Stdin => formatter.write_str("standard input"),
            Self::Path(path) | Self::Registry(path) => formatter.write_str(path),
            Self::Staged(path) if path.is_empty() => formatter.write_str("staged files"),
            Self::Staged(path) => write!(formatter, "staged {path}"),
            Self::Commit { revision, path } if path.is_empty() => formatter.write_str(revision),
            Self::Commit { revision, path } => write!(formatter, "{revision}:{path}"),
            Self::Embedded { response, suffix } => write!(formatter, "{response}{suffix}"),
        }
    }
}

/// Identifies one version of a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Version {
    /// Where the version was read from.
    pub origin: Origin,
    /// The version number, from a registry or the file name.
    pub number: Option<u64>,
    /// The path within a history directory, such as `7/1`, if the number alone does not identify
    /// the version. A saved version that `--staged` reads has its path in the repository.
    pub(crate) entry: Option<String>,
}

impl Version {
    pub(crate) const fn new(origin: Origin, number: Option<u64>) -> Self {
        Self {
            origin,
            number,
            entry: None,
        }
    }

    /// Returns a short name for messages: `main`, `v3.proto`, `schemas.json (v3)`.
    pub fn name(&self) -> String {
        if let Some(entry) = &self.entry {
            return entry.clone();
        }
        let Some(number) = self.number else {
            return match &self.origin {
                Origin::Commit { revision, .. } => revision.clone(),
                Origin::Staged(_) => "the git index".to_owned(),
                origin => origin.to_string(),
            };
        };

        if self.has_number_in_name() {
            return self.file_name().to_owned();
        }
        match &self.origin {
            Origin::Registry(_) => format!("v{number}"),
            Origin::Commit { revision, .. } => format!("{revision} (v{number})"),
            Origin::Staged(path) => format!("{path} (v{number})"),
            origin => format!("{origin} (v{number})"),
        }
    }

    /// Whether the file name contains the version number, as in `v3.proto`.
    pub fn has_number_in_name(&self) -> bool {
        let Some(number) = self.number else {
            return false;
        };
        let name = self.file_name();
        if may_be_named_after_topic(name) {
            return false;
        }

        let mut digit_runs = name.split(|c: char| !c.is_ascii_digit());
        digit_runs.any(|digits| digits.parse() == Ok(number))
    }

    /// Returns a phrase that refers to this version in a message, such as `on main` or `in
    /// v3.proto`.
    ///
    /// Returns `None` if the name includes directories, which would make the message too long.
    pub fn place(&self) -> Option<String> {
        let name = self.name();
        match self.origin {
            Origin::Commit { .. } if self.entry.is_none() => Some(format!("on {name}")),
            _ if name.contains('/') => None,
            _ => Some(format!("in {name}")),
        }
    }

    fn file_name(&self) -> &str {
        self.origin.path().rsplit('/').next().unwrap_or_default()
    }
}

/// Whether a file might be named after a topic, in which case digits in its name are not a version
/// number.
///
/// This applies to JSON files such as `orders-1.json`, but not to those that start with the number,
/// such as `v1.json` and `1.json`.
fn may_be_named_after_topic(file_name: &str) -> bool {
    let extension = Path::new(file_name).extension();
    let is_json = extension.is_some_and(|extension| extension.eq_ignore_ascii_case("json"));

    let without_prefix = file_name.trim_start_matches('v');
    let starts_with_number = without_prefix.starts_with(|c: char| c.is_ascii_digit());
    is_json && !starts_with_number
}

/// Spells a path for a suggested command, where a file named `--output=x.proto` must not become an option.
///
/// Quoting does not prevent that, because the shell removes the quotes. The result still needs them.
pub fn operand(path: &str) -> String {
    let prefix = if path.starts_with('-') { "./" } else { "" };
    format!("{prefix}{path}")
}

/// Formats a path with `/` as the separator on every platform, as git does.
pub fn with_slashes(path: &Path) -> String {
    path.to_string_lossy()
        .replace(std::path::MAIN_SEPARATOR, "/")
}
