//! What the name of a file says about it.

use std::path::{Path, PathBuf};

/// A file or directory in a listing.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Child {
    /// The last component of `path`, lossily converted to UTF-8.
    pub name: String,
    pub path: PathBuf,
    /// Whether the entry is a directory or a symlink to a directory.
    pub is_dir: bool,
}

impl Child {
    /// Returns the [`Self::name`] for a path.
    pub fn name_of(path: &Path) -> String {
        let name = path.file_name().unwrap_or_default();
        name.to_string_lossy().into_owned()
    }
}

pub const LOCK_FILE: &str = "buf.lock";

/// Whether `path` is a lock of buf. A change to it changes the types that schemas import.
pub fn is_lock(path: &Path) -> bool {
    path.ends_with(LOCK_FILE)
}

/// Selects files by their paths.
pub type FileFilter = fn(&Path) -> bool;

/// Extracts something from the path and the text of a source, without parsing it.
pub type Scan<T> = fn(&Path, &[u8]) -> T;

/// The file types that the caller supports.
#[derive(Clone, Copy, Debug)]
pub struct FileTypes {
    /// The suffixes of schema sources, each with its dot.
    pub schema_suffixes: &'static [&'static str],
    /// Selects the *inputs*: schema sources, and all other files that can contain a schema, such as
    /// descriptor sets.
    pub is_input: FileFilter,
    /// Lists the full names of the types in the text of a source.
    pub type_names: Scan<Vec<String>>,
    /// Returns bytes that are equal for two texts which differ only in comments and formatting.
    pub fingerprint: Scan<Vec<u8>>,
}

impl FileTypes {
    pub fn is_schema(self, path: &Path) -> bool {
        self.schema_suffixes
            .iter()
            .any(|suffix| is_file_of_type(path, suffix))
    }
}

/// Whether `path` ends with `suffix`, ignoring ASCII case, and is not [macOS metadata](is_macos_metadata).
/// This runs for every file of a repository, and is much faster than [`Path::extension`].
pub fn is_file_of_type(path: &Path, suffix: &str) -> bool {
    let bytes = path.as_os_str().as_encoded_bytes();
    bytes[bytes.len().saturating_sub(suffix.len())..].eq_ignore_ascii_case(suffix.as_bytes())
        && !is_macos_metadata(path)
}

/// Whether a file is named like `._order.proto`, in which macOS keeps the extended attributes of
/// `order.proto` if a file system or an archive cannot. Such files get committed by accident.
pub fn is_macos_metadata(path: &Path) -> bool {
    path.file_name()
        .is_some_and(|name| name.as_encoded_bytes().starts_with(b"._"))
}
