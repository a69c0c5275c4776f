//! Which `.avsc` file defines which type. Avro has no import statement: build tools parse several files together.

use std::cell::{Cell, RefCell};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::{HashMap, HashSet};

use super::file_tree::FileTree;
use super::git::{Repository, is_avro};
use super::paths::{path_below, relative_to_here};
use super::stored_schema::AvroFile;
use super::{InputError, Options};
use crate::avro::Names;

/// How often the files of one index may be imported. Each schema is parsed with its imports, so long chains take quadratic time.
const MAX_IMPORTS: usize = 100_000;

/// The indexes by their directory and commit. Each is built once, however many schemas need it.
#[derive(Debug, Default)]
pub struct AvroIndexes(RefCell<HashMap<(PathBuf, String), Rc<AvroIndex>>>);

/// The Avro schemas of a repository or directory. All paths start there.
#[derive(Debug, Default)]
pub(super) struct AvroIndex {
    /// The directory on disk. Empty for files in git.
    top: PathBuf,
    /// Files with errors have no names.
    pub(super) files: BTreeMap<PathBuf, Names>,
    by_name: HashMap<String, Vec<PathBuf>>,
    /// The texts of small files, which take longer to read than to parse.
    texts: HashMap<PathBuf, Vec<u8>>,
    imports: Cell<usize>,
}

impl AvroIndex {
    pub(super) fn of_repository(
        repository: &Repository,
        tree: &FileTree,
        options: &Options<'_>,
    ) -> Result<Rc<Self>, InputError> {
        let top = repository.top.clone().unwrap_or_default();
        let files = repository.files(tree.snapshot())?;
        let id = tree.snapshot().map_or("work tree", |snapshot| snapshot.name());
        Ok(Self::build((top, id.to_owned()), tree, options, || {
            files.split('\0').map(PathBuf::from).collect()
        }))
    }

    /// The index of the repository that has a file, or else that of its directory, and the path of the file there.
    fn around(path: &Path, tree: &FileTree, options: &Options<'_>) -> Option<(Rc<Self>, PathBuf)> {
        if let Some(snapshot) = tree.snapshot() {
            return Some((Self::of_repository(&snapshot.repository, tree, options).ok()?, path.to_owned()));
        }
        let directory = Path::new(".").join(path.parent()?);
        if let Ok(repository) = Repository::open(&directory, "git", &options.repositories)
            && let Ok(index) = Self::of_repository(&repository, tree, options)
            && let Some(inside) = path_below(&index.top, path).filter(|path| index.files.contains_key(path))
        {
            return Some((index, inside));
        }
        Some((Self::of_directory(&directory, options), path.file_name()?.into()))
    }

    /// The files directly in a directory on disk.
    fn of_directory(directory: &Path, options: &Options<'_>) -> Rc<Self> {
        let list = || {
            FileTree::Disk.list(directory, "").into_iter().flatten().map(|(name, ..)| name.into()).collect()
        };
        Self::build((directory.to_owned(), String::new()), &FileTree::Disk, options, list)
    }

    fn build(
        key: (PathBuf, String),
        tree: &FileTree,
        options: &Options<'_>,
        list: impl FnOnce() -> Vec<PathBuf>,
    ) -> Rc<Self> {
        let top = if tree.snapshot().is_some() { PathBuf::new() } else { key.0.clone() };
        let build = || {
            let mut index = Self { top, ..Self::default() };
            for file in list().into_iter().filter(|file| is_avro(file)) {
                let path = index.top.join(&file);
                // A link may lead out of the repository.
                if tree.exists(&path) && !tree.is_link(&path) {
                    let text = tree.read(&path, "", options.max_size).unwrap_or_default();
                    let names = Names::of(&text).unwrap_or_default();
                    index.texts.extend((text.len() < 4096).then(|| (file.clone(), text)));
                    for name in &names.defined {
                        index.by_name.entry(name.clone()).or_default().push(file.clone());
                    }
                    index.files.insert(file, names);
                }
            }
            Rc::new(index)
        };
        Rc::clone(options.avro_indexes.0.borrow_mut().entry(key).or_insert_with(build))
    }

    /// The files that define a type at their top level.
    pub(super) fn defining(&self, name: &str) -> impl Iterator<Item = &PathBuf> {
        self.by_name.get(name).into_iter().flatten()
    }

    /// The types that a file defines at its top level.
    pub(super) fn defined_by(&self, file: &Path) -> &[String] {
        self.files.get(file).map_or(&[], |names| &names.defined)
    }
}

/// The nearest files that define what a schema lacks, directly or indirectly. The `-I` directories come last. A type that no file
/// defines is reported when the schema is parsed.
pub(super) fn imports(
    text: &[u8],
    path: &Path,
    tree: &FileTree,
    options: &Options<'_>,
) -> Result<Vec<AvroFile>, InputError> {
    let Names { defined, mut missing } = Names::of(text).unwrap_or_default();
    let Some((index, from)) = missing.first().and_then(|_| AvroIndex::around(path, tree, options)) else {
        return Ok(Vec::new());
    };
    let distance = |file: &&PathBuf| {
        (Reverse(file.iter().zip(&from).take_while(|(one, other)| one == other).count()), file.iter().count())
    };
    let others: Vec<_> =
        options.proto_paths.iter().map(|path| AvroIndex::of_directory(path, options)).collect();
    let indexes = || [(&index, tree)].into_iter().chain(others.iter().map(|other| (other, &FileTree::Disk)));
    let mut known: HashSet<&String> = defined.iter().collect();
    let (mut imports, mut size, input) = (Vec::new(), 0, tree.shown(path));
    while let Some(name) = missing.pop() {
        let found = indexes()
            .find_map(|(index, tree)| Some((index, tree, index.defining(&name).min_by_key(distance)?)));
        let Some((index, tree, file)) = found.filter(|_| !known.contains(&name)) else {
            continue;
        };
        known.extend(&index.files[file].defined);
        missing.extend_from_slice(&index.files[file].missing);
        let path =
            if tree.snapshot().is_some() { file.clone() } else { relative_to_here(&index.top.join(file)) };
        if index.imports.replace(index.imports.get() + 1) >= MAX_IMPORTS {
            let message = format!("the Avro schemas use other files more than {MAX_IMPORTS} times");
            return Err(
                InputError::new("too-many-files", &input, message).help("check fewer schemas at a time")
            );
        }
        let bytes =
            index.texts.get(file).cloned().map_or_else(|| tree.read(&path, &input, options.max_size), Ok)?;
        size += bytes.len() as u64;
        if size > options.max_size.bytes() {
            return Err(options.max_size.exceeded(None, &input));
        }
        imports.push(AvroFile::new(tree.editable_path(&path), bytes));
    }
    Ok(imports)
}

/// All Avro schemas in the repository around the working directory, as paths from the working directory.
pub fn avro_files(options: &Options<'_>) -> Vec<PathBuf> {
    let Ok(repository) = Repository::open(Path::new("."), "git", &options.repositories) else {
        return Vec::new();
    };
    let (Some(top), Ok(files)) = (&repository.top, repository.files(None)) else { return Vec::new() };
    files.split('\0').filter(|file| is_avro(file)).map(|file| relative_to_here(&top.join(file))).collect()
}
