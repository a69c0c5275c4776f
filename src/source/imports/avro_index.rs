//! Knows which `.avsc` file defines which type.
//!
//! Avro has no import statements, so finding one type means looking at all files. They are only
//! outlined for that, once, and all schemas of a repository or directory share the result.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashMap;
use itertools::Itertools;

use crate::avro::AvroOutline;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::protobuf::is_for_tests;
use crate::source::system::{MaxSize, is_avro, relative_to_here};
use crate::source::tree::{FileTree, Repository, Snapshot};

/// How often the files of one index may be imported. Each schema is parsed with its imports, so
/// long chains take quadratic time.
const MAX_IMPORTS: usize = 100_000;

/// Smaller files take longer to read than to parse, so their texts are kept.
const SMALL_FILE_BYTES: usize = 4096;

/// The Avro schemas of a repository or directory. All paths start there.
#[derive(Debug)]
pub struct AvroIndex {
    /// The outline of each file. One that has errors or cannot be read defines no type.
    pub files: BTreeMap<PathBuf, AvroOutline>,
    /// For those of the files that are symbolic links, where they lead.
    pub link_targets: HashMap<PathBuf, PathBuf>,
    tree: FileTree,
    /// The path of the repository or directory in `tree`.
    top: PathBuf,
    /// The files that a sparse checkout leaves out, with the index of git, which has them.
    left_out: HashMap<PathBuf, FileTree>,
    /// The files that define each type at their top level.
    by_name: HashMap<String, Vec<PathBuf>>,
    small_texts: HashMap<PathBuf, Vec<u8>>,
    import_count: Cell<usize>,
    max_size: MaxSize,
}

impl AvroIndex {
    /// Outlines some `files` of a directory.
    pub fn of_directory(
        tree: &FileTree,
        directory: &Path,
        files: &[String],
        max_size: MaxSize,
    ) -> Result<Self> {
        let mut index = Self::empty(tree.clone(), directory.to_owned(), max_size);
        for file in files {
            index.add(Path::new(file))?;
        }
        Ok(index)
    }

    /// Outlines the `.avsc` files that git knows in a snapshot, or else in the work tree. Symbolic
    /// links count if they lead to a file in the repository.
    pub fn of_repository(
        repository: &Rc<Repository>,
        snapshot: Option<&Snapshot>,
        max_size: MaxSize,
    ) -> Result<Self> {
        let (top, sources) = match snapshot {
            Some(snapshot) => (PathBuf::new(), snapshot.sources()?),
            None => (repository.directory().to_owned(), repository.sources()?),
        };
        let mut index = Self::empty(FileTree::of_snapshot(snapshot), top, max_size);

        for file in sources.files().iter().filter(|file| is_avro(file)).sorted() {
            if sources.left_out.contains(file) {
                let staged = FileTree::Git(Snapshot::of_index(repository)?);
                index.left_out.insert(file.into(), staged);
            }
            index.add(Path::new(file))?;
        }
        for link in sources.links().iter().filter(|link| is_avro(&link.path)) {
            if let Some(target) = &link.target {
                let file = Path::new(&link.path);
                index.link_targets.insert(file.to_owned(), target.into());
                index.add(file)?;
            }
        }
        Ok(index)
    }

    fn empty(tree: FileTree, top: PathBuf, max_size: MaxSize) -> Self {
        Self {
            files: BTreeMap::new(),
            link_targets: HashMap::default(),
            tree,
            top,
            left_out: HashMap::default(),
            by_name: HashMap::default(),
            small_texts: HashMap::default(),
            import_count: Cell::new(0),
            max_size,
        }
    }

    fn add(&mut self, file: &Path) -> Result<()> {
        let text = match self.read(file) {
            Ok(text) => text,
            // Like a syntax error, this is reported if the file is checked.
            Err(error) if matches!(error.kind, ErrorKind::TooLarge | ErrorKind::Unreadable) => {
                let outline = AvroOutline::unreadable();
                self.files.insert(file.to_owned(), outline);
                return Ok(());
            }
            Err(error) => return Err(error),
        };

        let outline = AvroOutline::new(&text);
        for name in &outline.names.defined {
            let files = self.by_name.entry(name.clone()).or_default();
            files.push(file.to_owned());
        }
        self.files.insert(file.to_owned(), outline);
        if text.len() < SMALL_FILE_BYTES {
            self.small_texts.insert(file.to_owned(), text);
        }
        Ok(())
    }

    /// Returns the files that define a type at their top level.
    pub fn defining(&self, name: &str) -> &[PathBuf] {
        self.by_name.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the file from which the file `user` gets a type: the one that shares the most
    /// directories with it, and then the one with the shortest path. A copy for tests is only the
    /// last resort, unless the user is in the same directory for tests.
    pub fn nearest(&self, name: &str, user: &Path) -> Option<&Path> {
        let candidates = self.defining(name);
        if let [only] = candidates {
            return Some(only);
        }

        let nearest = candidates.iter().min_by_key(|file| {
            let shared = file.ancestors().find(|around| user.starts_with(around));
            let shared = shared.unwrap_or(Path::new(""));
            let is_foreign_fixture = is_for_tests(file) && !is_for_tests(shared);
            let closeness = shared.iter().count();
            (is_foreign_fixture, Reverse(closeness), file.iter().count())
        });
        nearest.map(PathBuf::as_path)
    }

    /// Returns the tree that has a file, and its path there.
    pub fn locate(&self, file: &Path) -> (&FileTree, PathBuf) {
        if let Some(staged) = self.left_out.get(file) {
            return (staged, file.to_owned());
        }
        let path = self.top.join(file);
        if self.tree.is_disk() {
            return (&self.tree, relative_to_here(&path));
        }
        (&self.tree, path)
    }

    /// Reads a file for the schema `user`.
    pub fn import(&self, file: &Path, user: &Origin) -> Result<(Origin, Vec<u8>)> {
        if self.import_count.get() >= MAX_IMPORTS {
            let message = format!("the Avro schemas use other files more than {MAX_IMPORTS} times");
            let error = InputError::new(ErrorKind::TooLarge, user, message);
            return Err(error.help("check fewer at a time"));
        }
        self.import_count.update(|count| count + 1);

        let (tree, path) = self.locate(file);
        Ok((tree.editable(&path), self.read(file)?))
    }

    /// Reads a file.
    pub fn read(&self, file: &Path) -> Result<Vec<u8>> {
        if let Some(text) = self.small_texts.get(file) {
            return Ok(text.clone());
        }
        let (tree, path) = self.locate(file);
        tree.refuse_escaping_links(&path)?;
        tree.read(&path, self.max_size)
    }
}
