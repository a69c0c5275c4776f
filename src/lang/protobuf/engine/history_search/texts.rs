//! Parses files from commits other than the two being compared.
//!
//! Errors in these files do not fail a check. Imports are not loaded, since they do not affect
//! numbers or names.

use std::path::Path;
use std::sync::Arc;

use itertools::Itertools;

use memchr::memmem;

use crate::compiler::schema::is_word;
use crate::compiler::{Declarations, link};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::FileSet;
use crate::model::{file_name, shared_parts};
use crate::vfs::ArchivedText;
use crate::{compiler, parallel};

/// The minimum number of files worth parsing in parallel.
const MANY_TEXTS: usize = 16;

/// A type to search for in other commits.
#[derive(Clone)]
pub(super) struct TrackedType {
    /// The type's address in the compared files.
    pub(super) start: TypeAddress,
    /// The last known address, with the file path relative to the repository root.
    pub(super) place: TypeAddress,
}

impl TrackedType {
    /// Starts tracking a type whose file is at `path` in the repository.
    pub(super) fn new(start: TypeAddress, path: &str) -> Self {
        let place = TypeAddress {
            file: path.into(),
            name: Arc::clone(&start.name),
        };
        Self { start, place }
    }
}

/// Parses and links files from a single commit, skipping any that fail to parse.
pub fn link_texts(texts: Vec<ArchivedText>) -> FileSet {
    let parsed = parallel::map(texts, MANY_TEXTS, |text| {
        Some((parse_declarations(&text)?, text.path))
    });
    let (mut files, paths): (Vec<Declarations>, Vec<Arc<str>>) =
        parsed.into_iter().flatten().unzip();

    let by_file_name = paths.iter().into_group_map_by(|path| file_name(path));
    for (file, importer) in files.iter_mut().zip(&paths) {
        for import in file.imports_mut() {
            let same_named = by_file_name.get(file_name(&import.path));
            let imported = same_named.and_then(|paths| find_import(&import.path, importer, paths));
            import.resolve(imported);
        }
    }

    let (pool, _) = link(files, None);
    let mut linked = FileSet::new(pool, &paths);
    linked.is_tree = true;
    linked
}

/// Parses a file, returning `None` if it is invalid or pathological.
fn parse_declarations(text: &ArchivedText) -> Option<Declarations> {
    let parsed = compiler::parse(&text.path, &text.bytes);

    // `declared` counts the declarations, plus a cost for long names. Every full name repeats its
    // package and its enclosing messages, so a file with huge names would need far more memory than its
    // text.
    if !parsed.errors.is_empty() || parsed.declared > text.bytes.len() / 4 {
        return None;
    }
    let name = Arc::clone(&text.path);
    Some(Declarations::from_source(&parsed.file, name))
}

/// Resolves an import to the nearest other file whose path ends with `import`.
fn find_import(import: &str, importer: &str, paths: &[&Arc<str>]) -> Option<Arc<str>> {
    let possible = paths
        .iter()
        .copied()
        .filter(|path| ***path != *importer && Path::new(&***path).ends_with(import));
    let nearest =
        possible.max_by_key(|path| shared_parts(Path::new(&***path), Path::new(importer)));
    nearest.cloned()
}

/// Whether `text` has `name` as a word after `message` or `enum`.
pub(super) fn may_declare(text: &[u8], name: &str) -> bool {
    memmem::find_iter(text, name).any(|start| {
        let before = text[..start].trim_ascii_end();
        let is_whole = !text.get(start + name.len()).copied().is_some_and(is_word);
        is_whole && (before.ends_with(b"message") || before.ends_with(b"enum"))
    })
}
