//! What all steps of loading share. Nothing in it is locked, so each thread has its own.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::avro_index::AvroIndex;
use crate::model::Result;
use crate::source::history::{AvroCollection, AvroDirectory};
use crate::source::request::Inputs;
use crate::source::system::{Cache, cached, is_avro};
use crate::source::tree::{FileTree, FileTreeId, Repositories, Repository, Snapshot};

/// The options, and what is already open or known.
pub struct LoadContext<'a> {
    pub inputs: &'a Inputs,
    pub repositories: Repositories,
    avro_indexes: Cache<AvroIndexKey, Rc<AvroIndex>>,
}

/// Which files an [`AvroIndex`] covers.
#[derive(Clone, PartialEq, Eq, Hash)]
enum AvroIndexKey {
    /// All that git knows in the repository with this directory.
    Repository(FileTreeId, PathBuf),
    /// Those in a directory and below it.
    Below(FileTreeId, PathBuf),
    /// Those directly in a directory.
    Inside(FileTreeId, PathBuf),
    /// Only this one.
    File(FileTreeId, PathBuf),
}

/// A file or directory, and the Avro schemas from which it can use types.
pub struct IndexedPath {
    pub index: Rc<AvroIndex>,
    /// Its path in that index.
    pub path: PathBuf,
}

impl<'a> LoadContext<'a> {
    pub fn new(inputs: &'a Inputs) -> Self {
        Self {
            inputs,
            repositories: Repositories::new(&inputs.environment),
            avro_indexes: Cache::default(),
        }
    }

    /// Returns the Avro schemas that git knows in a snapshot, or else in the work tree.
    pub fn avro_in_git(
        &self,
        repository: &Rc<Repository>,
        snapshot: Option<&Snapshot>,
    ) -> Result<Rc<AvroIndex>> {
        let tree = FileTree::of_snapshot(snapshot).id();
        let key = AvroIndexKey::Repository(tree, repository.directory().to_owned());
        cached(&self.avro_indexes, &key, || {
            AvroIndex::of_repository(repository, snapshot, self.inputs).map(Rc::new)
        })
    }

    /// Returns the Avro schemas directly in a directory. Links are left out, because they may lead
    /// anywhere.
    pub fn avro_inside(&self, tree: &FileTree, directory: &Path) -> Result<Rc<AvroIndex>> {
        let key = AvroIndexKey::Inside(tree.id(), directory.to_owned());
        cached(&self.avro_indexes, &key, || {
            let mut names = Vec::new();
            for child in tree.list(directory)? {
                if !child.is_dir && is_avro(&child.name) && !tree.is_link(&child.path)? {
                    names.push(child.name);
                }
            }
            AvroIndex::of_directory(tree, directory, &names, self.inputs).map(Rc::new)
        })
    }

    /// Returns an IDL file or a protocol, with nothing around it but the files that it imports.
    pub fn avro_collection(&self, collection: &AvroCollection) -> Result<IndexedPath> {
        let AvroCollection { tree, path } = collection;
        let directory = path.parent().unwrap_or(Path::new(""));
        let name = PathBuf::from(path.file_name().unwrap_or_default());

        let key = AvroIndexKey::File(tree.clone(), path.clone());
        let index = cached(&self.avro_indexes, &key, || {
            let tree = tree.open(&self.repositories)?;
            AvroIndex::of_directory(&tree, directory, &[&name], self.inputs).map(Rc::new)
        })?;
        Ok(IndexedPath { index, path: name })
    }

    /// Returns the Avro schemas around a file: those of the whole repository if git knows the file,
    /// and otherwise those of its directory.
    pub fn avro_around_file(&self, tree: &FileTree, file: &Path) -> Result<IndexedPath> {
        if let Some(in_git) = self.avro_of_repository(tree, file)?
            && (tree.snapshot().is_some() || in_git.index.files.contains_key(&in_git.path))
        {
            return Ok(in_git);
        }

        let mut directory = file.parent().unwrap_or(file).to_owned();
        if tree.is_disk() {
            // The working directory cannot be listed by its empty path.
            directory = Path::new(".").join(directory);
        }
        Ok(IndexedPath {
            index: self.avro_inside(tree, &directory)?,
            path: file.file_name().unwrap_or_default().into(),
        })
    }

    /// Returns the Avro schemas around those of a directory: those of the whole repository if git
    /// knows all of them, and otherwise only themselves.
    pub fn avro_around(&self, directory: &AvroDirectory) -> Result<IndexedPath> {
        let AvroDirectory { tree, path, names } = directory;
        let key = AvroIndexKey::Below(tree.clone(), path.clone());
        let tree = tree.open(&self.repositories)?;

        if let Some(in_git) = self.avro_of_repository(&tree, path)? {
            let mut files = names.iter().map(|name| in_git.path.join(name));
            if files.all(|file| in_git.index.files.contains_key(&file)) {
                return Ok(in_git);
            }
        }

        let index = cached(&self.avro_indexes, &key, || {
            AvroIndex::of_directory(&tree, path, names, self.inputs).map(Rc::new)
        })?;
        let path = PathBuf::new();
        Ok(IndexedPath { index, path })
    }

    /// Returns the Avro schemas of the repository that a path is in, if there is one.
    fn avro_of_repository(&self, tree: &FileTree, path: &Path) -> Result<Option<IndexedPath>> {
        let (repository, path) = match tree {
            FileTree::Git(snapshot) => (Rc::clone(&snapshot.repository), path.to_owned()),
            FileTree::Disk => match self.repositories.try_locate(path)? {
                Some(located) => (located.repository, located.path),
                None => return Ok(None),
            },
            FileTree::Memory(_) => return Ok(None),
        };
        let index = self.avro_in_git(&repository, tree.snapshot())?;
        Ok(Some(IndexedPath { index, path }))
    }
}
