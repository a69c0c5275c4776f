//! A subject's part of an input that several subjects have files in, such as an image of a whole workspace.

use std::collections::BTreeSet;
use std::path::PathBuf;

use foldhash::{HashMap, HashSet};

use super::layout::is_test_or_third_party;
use super::origin::with_slashes;

/// Says what the files of an input are to one subject. Files are named as in their version: by the import path
/// in a descriptor set, and otherwise relative to the version's directory.
#[derive(Clone, Debug, Default)]
pub struct Share {
    /// The files that others check. Like imports, they are only compared where this subject's files use them.
    pub foreign: HashSet<String>,
    /// The directories whose files are all foreign, such as a buf workspace with settings of its own. They are
    /// relative to the repository.
    pub foreign_directories: Vec<PathBuf>,
    /// Set if several subjects divide the histories of an audited directory.
    pub histories: Option<OwnHistories>,
    /// The sources that each other file may have been built from, if they are known.
    pub sources: HashMap<String, Vec<SourcePath>>,
}

/// The histories that one subject audits.
#[derive(Clone, Debug)]
pub struct OwnHistories {
    /// The absolute paths of their versions. The subject may exclude some.
    pub versions: BTreeSet<PathBuf>,
    /// Whether this subject also looks at the rest of the directory, to say what is in no history. One is enough.
    pub reports_rest: bool,
}

/// Where a source is, in the terms that the patterns of the settings use.
#[derive(Clone, Debug)]
pub struct SourcePath {
    /// Relative to the repository.
    pub path: PathBuf,
    /// Relative to the directory of the settings, if the source is below that.
    pub in_project: PathBuf,
    /// The innermost directory around it that the subject names, relative to the repository.
    pub checked: PathBuf,
}

impl Share {
    pub fn sources_of(&self, name: &str) -> &[SourcePath] {
        self.sources.get(name).map_or(&[], Vec::as_slice)
    }

    /// Whether the subject names a directory such as `tests/api`, in which the file is no test.
    pub fn is_enforced(&self, name: &str, package: &str) -> bool {
        let sources = self.sources_of(name).iter();
        let mut inside = sources.flat_map(|source| source.path.strip_prefix(&source.checked));
        inside.any(|path| !is_test_or_third_party(&with_slashes(path), package))
    }
}
