//! Reads and parses the files of other commits than the compared ones.
//!
//! Such a file may be missing from a partial clone, too large, or full of errors. None of that
//! fails a check: it only ends what is known. Imports are not read, because numbers and names need
//! none.

use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use itertools::Itertools;

use crate::lang::protobuf::link::{Declarations, link};
use crate::lang::protobuf::{FileSet, TypeAddress, syntax};
use crate::model::{ErrorKind, Incomplete, MissingData, Result, shared_parts};
use crate::parallel;
use crate::vfs::Repository;

/// How many bytes are read for each [`ReadPurpose`].
const MAX_BYTES: usize = 64 << 20;

/// From this many files on, they are parsed in parallel.
pub(super) const MANY_TEXTS: usize = 16;

/// A type that is looked for in other commits.
#[derive(Clone)]
pub(super) struct TrackedType {
    /// Where it is among the compared files.
    pub(super) start: TypeAddress,
    /// Where it was seen last. The name of the file is its path in the repository.
    pub(super) place: TypeAddress,
}

impl TrackedType {
    /// Starts at a type of the compared files, whose file is at `path` in the repository.
    pub(super) fn new(start: TypeAddress, path: &str) -> Self {
        let place = TypeAddress {
            file: path.into(),
            name: Arc::clone(&start.name),
        };
        Self { start, place }
    }
}

/// Why a file is read. Each purpose has a limit of its own, so that a few huge commits do not end
/// the memory of types that never moved.
#[derive(Clone, Copy)]
pub(super) enum ReadPurpose {
    /// It is another version of the file that declares a type.
    Version,
    /// A type may have moved from it, or to it.
    Move,
}

/// One version of a file.
pub(super) struct ArchivedText {
    /// Its path in the repository.
    path: Arc<str>,
    bytes: Vec<u8>,
}

/// The commits of a repository, as far as the clone has them and the limits allow.
pub(super) struct Archive {
    pub(super) repository: Rc<Repository>,
    /// Why something was missing, if it was.
    pub(super) incomplete: Option<Incomplete>,
    version_bytes: usize,
    move_bytes: usize,
}

impl Archive {
    pub(super) fn new(repository: Rc<Repository>) -> Self {
        Self {
            repository,
            incomplete: None,
            version_bytes: 0,
            move_bytes: 0,
        }
    }

    /// Whether the limit for a purpose is reached.
    pub(super) fn is_exhausted(&self, purpose: ReadPurpose) -> bool {
        match purpose {
            ReadPurpose::Version => self.version_bytes >= MAX_BYTES,
            ReadPurpose::Move => self.move_bytes >= MAX_BYTES,
        }
    }

    /// Counts bytes toward the limit for a purpose.
    pub(super) fn charge(&mut self, purpose: ReadPurpose, bytes: usize) {
        match purpose {
            ReadPurpose::Version => self.version_bytes += bytes,
            ReadPurpose::Move => self.move_bytes += bytes,
        }
    }

    /// Reads the object with this id as the file at `path`. Returns `None` if it is out of reach.
    pub(super) fn read(
        &mut self,
        path: &str,
        id: &str,
        purpose: ReadPurpose,
    ) -> Result<Option<ArchivedText>> {
        if self.is_exhausted(purpose) {
            return Ok(None);
        }
        let Some(bytes) = self.within_reach(self.repository.content(id))? else {
            return Ok(None);
        };

        self.charge(purpose, bytes.len());
        let path = path.into();
        Ok(Some(ArchivedText { path, bytes }))
    }

    /// Turns an answer of git into `None` if it is too large, or missing from a partial clone. Any
    /// other failure stays an error.
    pub(super) fn within_reach<T>(&mut self, answer: Result<T>) -> Result<Option<T>> {
        let error = match answer {
            Ok(value) => return Ok(Some(value)),
            Err(error) if error.kind == ErrorKind::TooLarge => return Ok(None),
            Err(error) => error,
        };

        let what = MissingData::EarlierVersions;
        let Some(incomplete) = self.repository.incomplete_if_partial(what)? else {
            return Err(error);
        };
        self.incomplete.get_or_insert(incomplete);
        Ok(None)
    }
}

/// Parses and links some files of one commit. Those that cannot be parsed are left out.
pub(super) fn link_texts(texts: Vec<ArchivedText>) -> FileSet {
    let parsed = parallel::map(texts, MANY_TEXTS, |text| {
        Some((declarations(&text)?, text.path))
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

/// Parses a file, unless nobody can have used it.
fn declarations(text: &ArchivedText) -> Option<Declarations> {
    let parsed = syntax::parse(&text.path, &text.bytes);

    // A file with huge names would need far more memory than its text.
    if !parsed.errors.is_empty() || parsed.declared > text.bytes.len() / 4 {
        return None;
    }
    let name = Arc::clone(&text.path);
    Some(Declarations::from_source(&parsed.file, name))
}

/// Chooses the file that an import means: the nearest other one whose path ends like it.
fn find_import(import: &str, importer: &str, paths: &[&Arc<str>]) -> Option<Arc<str>> {
    let possible = paths
        .iter()
        .copied()
        .filter(|path| ***path != *importer && Path::new(&***path).ends_with(import));
    let nearest =
        possible.max_by_key(|path| shared_parts(Path::new(&***path), Path::new(importer)));
    nearest.cloned()
}

/// Returns the last part of a path.
pub(super) fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}
