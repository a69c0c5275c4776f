//! What an import resolved to, and how sure that is.
//!
//! Only the build knows its import path, so a resolver may have to guess. It does not judge a guess, because
//! a wrong one only matters if one of the candidates changed. It records each lookup instead, and
//! `source::load` holds those against the changes.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The result of looking up one import. All paths are [locations](crate::vfs::FileTree::location).
#[derive(Clone, Debug)]
pub struct Resolution {
    pub import: Import,
    pub importer: PathBuf,
    /// `None` if no file matches.
    pub file: Option<PathBuf>,
    pub choice: Choice,
}

/// How a file asks for another.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Import {
    /// The path in an import statement.
    Path(Arc<str>),
    /// The full name of a type. An `.avsc` file has no import statements.
    Type(Arc<str>),
}

#[derive(Clone, Debug)]
pub enum Choice {
    /// An `-I` directory, a buf module or the importer's own import root has the file.
    Certain,
    /// Another directory around the importer has the file.
    Enclosing,
    /// The file was searched by its name. These are all matches, including any that was taken.
    Guessed(Arc<[PathBuf]>),
}

impl Import {
    /// Returns the `-I` directory with which this import means `file`. `None` if the path does not match.
    pub fn directory_for<'f>(&self, file: &'f Path) -> Option<&'f Path> {
        match self {
            Self::Path(path) if file.ends_with(&**path) => {
                file.ancestors().nth(Path::new(&**path).iter().count())
            }
            Self::Path(_) => None,
            Self::Type(_) => file.parent(),
        }
    }
}

impl fmt::Display for Import {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Path(text) | Self::Type(text)) = self;
        formatter.write_str(text)
    }
}
