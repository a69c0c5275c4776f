//! Which `.avsc` file defines which type.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use foldhash::HashMap;

use crate::avro::AvroNames;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::system::{MaxSize, is_avro, relative_to_here};
use crate::source::tree::FileTree;

/// How often the files of one index may be imported. Each schema is parsed with its imports, so long chains take quadratic time.
const MAX_IMPORTS: usize = 100_000;

/// Smaller files take longer to read than to parse, so their texts are kept.
const SMALL: usize = 4096;

/// The Avro schemas of a repository or directory. All paths start there.
#[derive(Debug)]
pub struct AvroIndex {
    tree: FileTree,
    /// The directory on disk. Empty for files in git.
    top: PathBuf,
    /// Files with errors have no names.
    pub files: BTreeMap<PathBuf, AvroNames>,
    by_name: HashMap<String, Vec<PathBuf>>,
    small_texts: HashMap<PathBuf, Vec<u8>>,
    imports: Cell<usize>,
}

impl AvroIndex {
    pub fn new(
        tree: FileTree,
        top: PathBuf,
        paths: Vec<PathBuf>,
        max_size: MaxSize,
    ) -> Result<Self> {
        let (mut files, mut small_texts) = (BTreeMap::new(), HashMap::default());
        let mut by_name: HashMap<String, Vec<PathBuf>> = HashMap::default();
        for file in paths.into_iter().filter(|file| is_avro(file)) {
            let path = top.join(&file);
            // A link may lead out of the repository.
            if !tree.exists(&path)? || tree.is_link(&path)? {
                continue;
            }
            let text = match tree.read(&path, max_size) {
                // Like a syntax error, this is reported if the file is checked.
                Err(error) if error.kind == ErrorKind::TooLarge => Vec::new(),
                text => text?,
            };
            let names = AvroNames::parse(&text).unwrap_or_default();
            small_texts.extend((text.len() < SMALL).then(|| (file.clone(), text)));
            for name in &names.defined {
                by_name.entry(name.clone()).or_default().push(file.clone());
            }
            files.insert(file, names);
        }
        Ok(Self {
            tree,
            top,
            files,
            by_name,
            small_texts,
            imports: Cell::new(0),
        })
    }

    /// The files that define a type at their top level.
    pub fn defining(&self, name: &str) -> impl Iterator<Item = &PathBuf> {
        self.by_name.get(name).into_iter().flatten()
    }

    /// The types that a file defines at its top level.
    pub fn defined_by(&self, file: &Path) -> &[String] {
        self.files.get(file).map_or(&[], |names| &names.defined)
    }

    /// Reads a file for the schema `user`.
    pub fn import(
        &self,
        file: &Path,
        user: &Origin,
        max_size: MaxSize,
    ) -> Result<(Origin, Vec<u8>)> {
        if self.imports.replace(self.imports.get() + 1) >= MAX_IMPORTS {
            let message = format!("the Avro schemas use other files more than {MAX_IMPORTS} times");
            return Err(
                InputError::new(ErrorKind::TooLarge, user, message).help("check fewer at a time")
            );
        }
        let path = self.tree.snapshot().map_or_else(
            || relative_to_here(&self.top.join(file)),
            |_| file.to_owned(),
        );
        let bytes = self
            .small_texts
            .get(file)
            .cloned()
            .map_or_else(|| self.tree.read(&path, max_size), Ok)?;
        Ok((self.tree.editable(&path), bytes))
    }
}
