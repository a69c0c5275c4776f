//! Knows which Avro file defines which type, and which files IDL imports.
//!
//! An `.avsc` file has no import statements, so finding one type means looking at all files. They
//! are only outlined for that, once, and all schemas of a repository or directory share the result.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::idl::{IdlSearchPath, without_dots};
use crate::avro::{AvroFile, AvroForm, AvroImport, AvroOutline};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::protobuf::is_for_tests;
use crate::source::request::{InputType, Inputs};
use crate::source::system::{MaxSize, is_avro, relative_to_here};
use crate::source::tree::{FileTree, Repository, Snapshot, TreePath, reject_secret_import};

/// How often the files of one index may be imported. Each schema is parsed with its imports, so
/// long chains take quadratic time.
const MAX_IMPORTS: usize = 100_000;

/// Smaller files take longer to read than to parse, so their texts are kept.
const SMALL_FILE_BYTES: usize = 4096;

/// The Avro schemas of a repository or directory. All paths start there.
#[derive(Debug)]
pub struct AvroIndex {
    /// The outline of each file. One that has errors or cannot be read defines no type.
    ///
    /// This includes all files that they import, whatever these are called and wherever they are.
    pub files: BTreeMap<PathBuf, AvroOutline>,
    /// For those of the files that are symbolic links, where they lead.
    pub link_targets: HashMap<PathBuf, PathBuf>,
    tree: FileTree,
    /// The path of the repository or directory in `tree`.
    top: PathBuf,
    /// For each file with imports, the file that each of them means, if there is one.
    imports: HashMap<PathBuf, Vec<Option<PathBuf>>>,
    /// Where the imported files are that are not below `top`. Their paths here are only names.
    outside: HashMap<PathBuf, TreePath>,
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
        files: &[impl AsRef<Path>],
        inputs: &Inputs,
    ) -> Result<Self> {
        let mut index = Self::empty(tree.clone(), directory.to_owned(), inputs.max_size);
        for file in files {
            index.add(file.as_ref())?;
        }
        index.add_imports(inputs)?;
        Ok(index)
    }

    /// Outlines the Avro files that git knows in a snapshot, or else in the work tree. Symbolic
    /// links count if they lead to a file in the repository.
    pub fn of_repository(
        repository: &Rc<Repository>,
        snapshot: Option<&Snapshot>,
        inputs: &Inputs,
    ) -> Result<Self> {
        let (top, sources) = match snapshot {
            Some(snapshot) => (PathBuf::new(), snapshot.sources()?),
            None => (repository.directory().to_owned(), repository.sources()?),
        };
        let mut index = Self::empty(FileTree::of_snapshot(snapshot), top, inputs.max_size);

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
        index.add_imports(inputs)?;
        Ok(index)
    }

    fn empty(tree: FileTree, top: PathBuf, max_size: MaxSize) -> Self {
        Self {
            files: BTreeMap::new(),
            link_targets: HashMap::default(),
            tree,
            top,
            imports: HashMap::default(),
            outside: HashMap::default(),
            left_out: HashMap::default(),
            by_name: HashMap::default(),
            small_texts: HashMap::default(),
            import_count: Cell::new(0),
            max_size,
        }
    }

    fn add(&mut self, file: &Path) -> Result<()> {
        self.outline(file, |text| AvroForm::detect(file, text))?;
        for name in &self.files[file].names.defined {
            let files = self.by_name.entry(name.clone()).or_default();
            files.push(file.to_owned());
        }
        Ok(())
    }

    /// Reads a file, and keeps its outline. `form_of` gets its text.
    fn outline(&mut self, file: &Path, form_of: impl Fn(&[u8]) -> AvroForm) -> Result<()> {
        let text = match self.read(file) {
            Ok(text) => text,
            // Like a syntax error, this is reported if the file is checked.
            Err(error) if matches!(error.kind, ErrorKind::TooLarge | ErrorKind::Unreadable) => {
                let outline = AvroOutline::unreadable(form_of(&[]));
                self.files.insert(file.to_owned(), outline);
                return Ok(());
            }
            // A partial clone may lack the file, which only matters if it has changed.
            Err(error) => {
                let Some(id) = self.unfetched_object(file)? else {
                    return Err(error);
                };
                let outline = AvroOutline::new(form_of(&[]), id.as_bytes());
                self.files.insert(file.to_owned(), outline);
                return Ok(());
            }
        };

        let outline = AvroOutline::new(form_of(&text), &text);
        self.files.insert(file.to_owned(), outline);
        if text.len() < SMALL_FILE_BYTES {
            self.small_texts.insert(file.to_owned(), text);
        }
        Ok(())
    }

    /// Returns the object id of an unchanged file outside a sparse checkout, to stand in for its contents.
    fn unfetched_object(&self, file: &Path) -> Result<Option<Rc<str>>> {
        let TreePath { tree, path } = self.locate(file);
        match tree.snapshot() {
            Some(snapshot) if snapshot.is_outside_sparse_checkout(&path)? => {
                snapshot.object_id(&path)
            }
            _ => Ok(None),
        }
    }

    /// Finds the file that each import means, and outlines those that are new.
    fn add_imports(&mut self, inputs: &Inputs) -> Result<()> {
        let importers = self
            .files
            .iter()
            .filter(|(_, outline)| !outline.imports.is_empty());
        let mut pending: Vec<PathBuf> = importers.map(|(file, _)| file.clone()).collect();
        if pending.is_empty() {
            return Ok(());
        }

        let top = self.locate(Path::new("")).path;
        let search_path = IdlSearchPath::new(&self.tree, &top, inputs)?;
        while let Some(importer) = pending.pop() {
            let mut targets = Vec::new();
            for import in self.files[&importer].imports.clone() {
                let target = self.find_import(&import.path, &importer, &search_path)?;
                if let Some(file) = &target
                    && !self.files.contains_key(file)
                {
                    let TreePath { tree, path } = self.locate(file);
                    if tree.is_disk() {
                        reject_secret_import(&path)?;
                    }
                    self.outline(file, |_| AvroForm::of_name(file).unwrap_or(import.form))?;
                    pending.push(file.clone());
                }
                targets.push(target);
            }
            self.imports.insert(importer, targets);
        }
        Ok(())
    }

    /// Returns the path by which this index knows an imported file, or `None` if there is no such
    /// file. A file outside of the indexed directory gets a made-up path, which is recorded.
    fn find_import(
        &mut self,
        import: &str,
        importer: &Path,
        search_path: &IdlSearchPath,
    ) -> Result<Option<PathBuf>> {
        // Most imports mean a file that is known, which may not even be on disk.
        if !self.outside.contains_key(importer)
            && let Some(beside) = without_dots(&importer.with_file_name("").join(import))
            && beside.is_relative()
            && self.files.contains_key(&beside)
        {
            return Ok(Some(beside));
        }

        let Some(found) = search_path.find(import, &self.locate(importer))? else {
            return Ok(None);
        };

        // The search may have led to a file inside of the indexed directory after all.
        if found.tree.id() == self.tree.id()
            && let Some(top) = self.tree.real_path(&self.locate(Path::new("")).path)?
            && let Ok(inside) = found.path.strip_prefix(top)
        {
            return Ok(Some(inside.to_owned()));
        }
        let name = Path::new("..").join(&found.path);
        self.outside.insert(name.clone(), found);
        Ok(Some(name))
    }

    /// Whether a file is here, and is IDL or a protocol.
    pub fn is_collection(&self, file: &Path) -> bool {
        let outline = self.files.get(file);
        outline.is_some_and(|outline| outline.form.is_collection())
    }

    /// Whether a file is only here because it is imported from another directory.
    pub fn is_outside(&self, file: &Path) -> bool {
        self.outside.contains_key(file)
    }

    /// Returns a file and then, each once, those that it imports directly or through others.
    pub fn with_imports<'a>(&'a self, file: &'a Path) -> impl Iterator<Item = &'a Path> {
        let mut seen = HashSet::from_iter([file]);
        let mut pending = VecDeque::from([file]);
        std::iter::from_fn(move || {
            let next = pending.pop_front()?;
            for target in self.imports.get(next).into_iter().flatten().flatten() {
                if seen.insert(target) {
                    pending.push_back(target);
                }
            }
            Some(next)
        })
    }

    /// Returns the first import of a file for which there is no file.
    pub fn missing_import(&self, file: &Path) -> Option<&AvroImport> {
        let position = self.imports.get(file)?.iter().position(Option::is_none)?;
        Some(&self.files[file].imports[position])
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
    pub fn locate(&self, file: &Path) -> TreePath {
        if let Some(staged) = self.left_out.get(file) {
            return TreePath {
                tree: staged.clone(),
                path: file.to_owned(),
            };
        }

        let (tree, mut path) = match self.outside.get(file) {
            Some(outside) => (outside.tree.clone(), outside.path.clone()),
            None => (self.tree.clone(), self.top.join(file)),
        };
        if tree.is_disk() {
            path = relative_to_here(&path);
        }
        TreePath { tree, path }
    }

    /// Returns the name that positions in a file have.
    pub fn editable(&self, file: &Path) -> Origin {
        let TreePath { tree, path } = self.locate(file);
        tree.editable(&path)
    }

    /// Whether errors must not show the text of a file.
    pub fn is_confidential(&self, file: &Path) -> Result<bool> {
        let TreePath { tree, path } = self.locate(file);
        tree.is_confidential(&path, InputType::Avro)
    }

    /// Reads a file for the schema `user`. Fails if files were imported too often.
    pub fn import(&self, file: &Path, user: &Origin) -> Result<AvroFile> {
        if self.import_count.get() >= MAX_IMPORTS {
            let message = format!("the Avro schemas use other files more than {MAX_IMPORTS} times");
            let error = InputError::new(ErrorKind::TooLarge, user, message);
            return Err(error.help("check fewer at a time"));
        }
        self.import_count.update(|count| count + 1);
        self.open(file)
    }

    /// Reads a file in its form.
    pub fn open(&self, file: &Path) -> Result<AvroFile> {
        let text = self.read(file)?;
        let form = self.files[file].form;
        let mut opened = AvroFile::in_form(form, self.editable(file), text);
        opened.is_confidential = self.is_confidential(file)?;
        Ok(opened)
    }

    fn read(&self, file: &Path) -> Result<Vec<u8>> {
        if let Some(text) = self.small_texts.get(file) {
            return Ok(text.clone());
        }
        // The symlink itself may have been checked out as text.
        let target = self.link_targets.get(file).map_or(file, PathBuf::as_path);
        let TreePath { tree, path } = self.locate(target);
        tree.refuse_escaping_links(&path)?;
        if tree.is_disk() && !is_avro(target) && target != file {
            reject_secret_import(&path)?;
        }
        tree.read(&path, self.max_size)
    }
}
