//! Where files and versions come from, and what users call them.

use std::fmt;
use std::path::Path;

/// Where a file or directory was read. An empty path is the whole repository.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Origin {
    /// Standard input.
    Stdin,
    /// A path on disk, relative to the working directory unless it is absolute, or the name of a text in memory.
    Path(String),
    /// A path in the index of git, from the top of the repository.
    Staged(String),
    /// A path from the top of the repository in a commit, which is named by a branch, a tag or the start of its id.
    Commit { revision: String, path: String },
    /// A topic or subject in a live registry, as users write it: `pulsar:shop/prod/orders`.
    Registry(String),
}

impl Origin {
    /// The command-line argument that names it: `-`, `order.proto`, `git:main:order.proto`.
    pub fn argument(&self) -> String {
        match self {
            Self::Stdin => "-".to_owned(),
            Self::Path(path) | Self::Registry(path) => path.clone(),
            Self::Staged(path) => format!("git::{path}"),
            Self::Commit { revision, path } => format!("git:{revision}:{path}"),
        }
    }

    /// The path without the revision. Empty for standard input and registries.
    pub fn path(&self) -> &str {
        match self {
            Self::Stdin | Self::Registry(_) => "",
            Self::Path(path) | Self::Staged(path) | Self::Commit { path, .. } => path,
        }
    }

    /// Whether it was read from a commit or from the index.
    pub fn is_in_git(&self) -> bool {
        matches!(self, Self::Staged(_) | Self::Commit { .. })
    }

    /// Names one of several texts in a file: `schemas.json#order.proto`, `schemas.json (item 2)`.
    pub(crate) fn with_suffix(&self, suffix: &str) -> Self {
        let mut part = self.clone();
        match &mut part {
            Self::Path(it)
            | Self::Staged(it)
            | Self::Commit { path: it, .. }
            | Self::Registry(it) => {
                it.push_str(suffix);
            }
            Self::Stdin => return Self::Path(format!("{self}{suffix}")),
        }
        part
    }
}

impl From<&Path> for Origin {
    fn from(path: &Path) -> Self {
        Self::Path(path.to_string_lossy().into_owned())
    }
}

/// As people write it: `standard input`, `staged order.proto`, `main:order.proto`.
impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Stdin => f.write_str("standard input"),
            Self::Path(path) | Self::Registry(path) => f.write_str(path),
            Self::Staged(path) if path.is_empty() => f.write_str("staged files"),
            Self::Staged(path) => write!(f, "staged {path}"),
            Self::Commit { revision, path } if path.is_empty() => f.write_str(revision),
            Self::Commit { revision, path } => write!(f, "{revision}:{path}"),
        }
    }
}

/// Identifies one version of a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// Where it was read.
    pub origin: Origin,
    /// Its number in a registry, or in the name of its file.
    pub number: Option<u64>,
}

impl Version {
    /// A short name: `main`, `v3.proto`, `schemas.json (version 3)`.
    pub fn name(&self) -> String {
        match (&self.origin, self.number) {
            (Origin::Commit { revision, .. }, None) => revision.clone(),
            (Origin::Staged(_), None) => "the git index".to_owned(),
            (origin, None) => origin.to_string(),
            (Origin::Registry(_), Some(number)) => format!("version {number}"),
            (_, Some(_)) if self.has_number_in_name() => self.file_name().to_owned(),
            (Origin::Commit { revision: name, .. } | Origin::Staged(name), Some(number)) => {
                format!("{name} (version {number})")
            }
            (origin, Some(number)) => format!("{origin} (version {number})"),
        }
    }

    /// Whether the name of the file contains the number, as in `v3.proto`.
    pub fn has_number_in_name(&self) -> bool {
        let name = self.file_name();
        // In `orders-1.json`, the number may belong to the name of the topic.
        let is_topic = Path::new(name)
            .extension()
            .is_some_and(|it| it.eq_ignore_ascii_case("json"))
            && !name
                .trim_start_matches('v')
                .starts_with(|c: char| c.is_ascii_digit());
        let mut numbers = name
            .split(|c: char| !c.is_ascii_digit())
            .filter_map(|digits| digits.parse().ok());
        !is_topic && numbers.any(|number| Some(number) == self.number)
    }

    fn file_name(&self) -> &str {
        self.origin.path().rsplit('/').next().unwrap_or_default()
    }

    /// Where something was, for a sentence: `on main`, `in v3.proto`. `None` if the name is too long for that.
    pub fn place(&self) -> Option<String> {
        let name = self.name();
        match self.origin {
            Origin::Commit { .. } => Some(format!("on {name}")),
            _ => (!name.contains('/')).then(|| format!("in {name}")),
        }
    }
}
