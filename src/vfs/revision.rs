//! The revision and path parts of `git:REF:PATH`.

use std::ffi::OsStr;
use std::fmt;
use std::path::{Component, Path, PathBuf};

use itertools::Itertools;

use crate::model::{Origin, with_slashes};

/// One or more commits. As in git, an omitted range endpoint means `HEAD`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Revision {
    /// The staged files: `git:`.
    Index,
    /// A branch, tag or other commit name: `git:main`.
    Commit(String),
    /// The merge base of two branches: `git:main...`.
    MergeBase(String, String),
    /// The start of a range, plus every commit in it that changed the schema: `git:v1..main`.
    Range(String, String),
    /// The releases matching a tag pattern, with an optional starting point: `git:v*`,
    /// `git:v1.4..v*`.
    Tags {
        /// The earliest release to include.
        first: Option<String>,
        /// A glob, as accepted by `git tag --list`.
        pattern: String,
    },
}

/// The path in `git:REF:PATH`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum GitPath {
    /// Relative to the root of the current repository, as with `git show`.
    FromTop(PathBuf),
    /// An on-disk path, which also selects the repository. Written with a leading `./`, `../` or
    /// `/`.
    OnDisk(PathBuf),
}

impl Revision {
    /// Whether this revision can resolve to more than one commit.
    pub fn is_list(&self) -> bool {
        matches!(self, Self::Range(..) | Self::Tags { .. })
    }

    pub(crate) fn origin(&self, path: String) -> Origin {
        let revision = self.to_string();
        if *self == Self::Index {
            Origin::Staged(path)
        } else {
            Origin::Commit { revision, path }
        }
    }

    pub(crate) fn parse(text: &str) -> Self {
        if text.is_empty() {
            return Self::Index;
        }
        if text.contains(['*', '?', '[']) {
            let (first, pattern) = match text.split_once("..") {
                Some(("", pattern)) => (None, pattern),
                Some((first, pattern)) => (Some(first.to_owned()), pattern),
                None => (None, text),
            };
            let pattern = pattern.to_owned();
            return Self::Tags { first, pattern };
        }

        if let Some((one, other)) = text.split_once("...") {
            return Self::MergeBase(one.to_owned(), other.to_owned());
        }
        match text.split_once("..") {
            Some((from, to)) => Self::Range(from.to_owned(), to.to_owned()),
            None => Self::Commit(text.to_owned()),
        }
    }
}

impl GitPath {
    pub(crate) fn parse(text: &str) -> Self {
        let path = Path::new(text);
        if is_anchored(path) {
            Self::OnDisk(path.into())
        } else {
            // Collecting the components would take the `c:` in `a/c:d` for a drive on Windows.
            let parts = path.iter().map(OsStr::to_string_lossy);
            Self::FromTop(parts.format("/").to_string().into())
        }
    }
}

/// Whether a path starts with `.`, `..` or the root.
fn is_anchored(path: &Path) -> bool {
    !matches!(path.components().next(), None | Some(Component::Normal(_)))
}

impl fmt::Display for Revision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Index => Ok(()),
            Self::Commit(name)
            | Self::Tags {
                first: None,
                pattern: name,
            } => f.write_str(name),
            Self::MergeBase(one, other) => write!(f, "{one}...{other}"),
            Self::Range(from, to)
            | Self::Tags {
                first: Some(from),
                pattern: to,
            } => {
                write!(f, "{from}..{to}")
            }
        }
    }
}

impl fmt::Display for GitPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OnDisk(path) if !is_anchored(path) => write!(f, "./{}", with_slashes(path)),
            Self::OnDisk(path) | Self::FromTop(path) => f.write_str(&with_slashes(path)),
        }
    }
}
