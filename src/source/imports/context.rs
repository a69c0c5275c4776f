//! What all steps of loading share. Nothing in it is locked, so each thread has its own.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::avro_index::AvroIndex;
use crate::model::{Origin, Result, Strategy};
use crate::source::request::Inputs;
use crate::source::system::{Cache, cached};
use crate::source::tree::{FileTree, Repositories, Repository, Snapshot};

/// The options, and what is already open or known.
pub struct LoadContext<'a> {
    pub inputs: &'a Inputs,
    pub repositories: Repositories,
    /// Whether the Avro schemas in a directory are read with it. In a comparison with a commit, only the changed ones are read.
    pub reads_avro: bool,
    /// The strategy, unless that of a live registry applies.
    pub strategy: Option<Strategy>,
    /// By their git directory, if they have one, and their top.
    pub avro_indexes: Cache<(PathBuf, Origin), Rc<AvroIndex>>,
}

impl<'a> LoadContext<'a> {
    pub fn new(inputs: &'a Inputs) -> Self {
        let repositories = Repositories::new(&inputs.environment);
        Self {
            inputs,
            repositories,
            reads_avro: true,
            strategy: None,
            avro_indexes: Cache::default(),
        }
    }

    /// The Avro schemas that git knows in a snapshot, or else in the work tree.
    pub fn avro_in_git(
        &self,
        repository: &Repository,
        snapshot: Option<&Snapshot>,
    ) -> Result<Rc<AvroIndex>> {
        let top = repository
            .top
            .clone()
            .filter(|_| snapshot.is_none())
            .unwrap_or_default();
        let tree = FileTree(snapshot.cloned());
        cached(
            &self.avro_indexes,
            &(repository.git_dir.clone(), tree.origin(&top)),
            || {
                let files = repository
                    .files(snapshot)?
                    .paths()
                    .map(PathBuf::from)
                    .collect();
                AvroIndex::new(tree, top, files, self.inputs.max_size).map(Rc::new)
            },
        )
    }

    /// The Avro schemas directly in a directory on disk.
    pub fn avro_in_directory(&self, directory: &Path) -> Result<Rc<AvroIndex>> {
        cached(
            &self.avro_indexes,
            &(PathBuf::new(), directory.into()),
            || {
                let files = FileTree::DISK
                    .list(directory)?
                    .into_iter()
                    .filter(|it| !it.is_dir);
                let files = files.map(|it| it.name.into()).collect();
                AvroIndex::new(
                    FileTree::DISK,
                    directory.to_owned(),
                    files,
                    self.inputs.max_size,
                )
                .map(Rc::new)
            },
        )
    }
}
