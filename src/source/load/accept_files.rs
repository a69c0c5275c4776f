//! Reads the files in `.protoward/` that apply to a history.
//!
//! A file applies unless the old version already has it. So it holds for its branch and for the
//! next release, and later branches do not even read it. A file is known by its name.

use std::mem;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::loaded::Loaded;
use crate::model::{AcceptFile, InputError, Result};
use crate::source::context::LoadContext;
use crate::source::history::{AcceptFileList, AcceptFiles, History};
use crate::source::read::{accept_file, proposed};
use crate::source::request::{Inputs, RuleLookup};
use crate::vfs::{Child, FileTree, Snapshot, SnapshotId, TreePath};

/// The files of the directory, and those that were read so far.
struct AcceptDirectory<'a> {
    context: &'a LoadContext<'a>,
    find_rule: RuleLookup,
    tree: FileTree,
    /// Where the directory is on disk, or would be checked out.
    path: PathBuf,
    files: Vec<Child>,
    /// By the name of the file. `None` if it is damaged.
    read: HashMap<String, Option<Arc<AcceptFile>>>,
    /// Which of them apply since each commit that was asked about.
    applying: AcceptFiles,
    /// Why the damaged files cannot be read.
    errors: Vec<InputError>,
}

/// Completes what was `loaded` with the accept files for its histories. A file that applies and is
/// damaged becomes an error.
///
/// `base` is the commit that the proposed schemas are compared with, if there is one.
pub(super) fn load(
    context: &LoadContext<'_>,
    find_rule: RuleLookup,
    loaded: &mut Loaded,
    base: Option<&SnapshotId>,
) -> Result<()> {
    let Some(mut directory) = AcceptDirectory::open(context, find_rule)? else {
        return Ok(());
    };

    // A branch must not bring in a damaged file, even if it changes no schema.
    if base.is_some() {
        directory.read_since(base)?;
    }
    for history in &loaded.histories {
        directory.read_for(history)?;
    }
    loaded.accept_files = mem::take(&mut directory.applying);

    loaded.diagnostics.extend(mem::take(&mut directory.errors));
    let paths = directory
        .files
        .iter()
        .map(|file| directory.path.join(&file.name));
    loaded.files.extend(paths);
    Ok(())
}

/// Loads only the accepted breaks that a branch has added since `base`.
pub fn load_accept_files(inputs: &Inputs, find_rule: RuleLookup, base: &SnapshotId) -> Loaded {
    Loaded::with(inputs, |context, loaded| {
        load(context, find_rule, loaded, Some(base))
    })
}

impl<'a> AcceptDirectory<'a> {
    /// Lists the directory. Returns `None` if it has no files.
    fn open(context: &'a LoadContext<'a>, find_rule: RuleLookup) -> Result<Option<Self>> {
        let Some(source) = &context.inputs.accept_files else {
            return Ok(None);
        };
        let Some(TreePath { tree, path }) = proposed::locate(context, source)? else {
            return Ok(None);
        };
        let files = list(&tree, &path)?;
        if files.is_empty() {
            return Ok(None);
        }

        let on_disk = tree
            .snapshot()
            .and_then(|git| git.repository.display_path(&path));
        Ok(Some(Self {
            context,
            find_rule,
            tree,
            path: on_disk.unwrap_or(path),
            files,
            read: HashMap::default(),
            applying: AcceptFiles::default(),
            errors: Vec::new(),
        }))
    }

    /// Reads the accept files that apply to any comparison in a history.
    fn read_for(&mut self, history: &History) -> Result<()> {
        let Some((_, existing)) = history.versions.split_last() else {
            return Ok(());
        };
        for input in existing {
            self.read_since(input.commit.as_ref())?;
        }
        self.read_since(history.base.as_ref())
    }

    /// Reads the accept files that a commit lacks, unless that was done before. Without a commit,
    /// all of them apply.
    fn read_since(&mut self, commit: Option<&SnapshotId>) -> Result<()> {
        match commit {
            Some(commit) if !self.applying.since_commit.contains_key(commit) => {
                let known = self.names_in(&commit.open(&self.context.repositories)?)?;
                let list = self.accept_files_except(&known);
                self.applying.since_commit.insert(commit.clone(), list);
            }
            None if self.applying.all.is_none() => {
                self.applying.all = Some(self.accept_files_except(&HashSet::default()));
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the accept files in all files that do not have one of these `names`.
    fn accept_files_except(&mut self, names: &HashSet<String>) -> AcceptFileList {
        let mut accept_files = Vec::new();
        for index in 0..self.files.len() {
            if !names.contains(&self.files[index].name) {
                accept_files.extend(self.accept_file(index));
            }
        }
        accept_files.into()
    }

    /// Returns the names of the files that the directory has in a snapshot.
    fn names_in(&self, snapshot: &Snapshot) -> Result<HashSet<String>> {
        let Some(path) = snapshot.repository.path_from_top(&self.path) else {
            return Ok(HashSet::default());
        };
        let files = list(&FileTree::Git(snapshot.clone()), &path)?;
        if !files.is_empty() {
            return Ok(files.into_iter().map(|file| file.name).collect());
        }

        // The directory may have been moved since.
        let mut names = HashSet::default();
        for path in snapshot.repository.files(Some(snapshot))?.paths() {
            if let Some((directory, name)) = path.rsplit_once('/')
                && Path::new(directory).ends_with(AcceptFile::DIRECTORY)
            {
                names.insert(name.to_owned());
            }
        }
        Ok(names)
    }

    /// Returns the file with this index, unless it is damaged. Each is only read once.
    fn accept_file(&mut self, index: usize) -> Option<Arc<AcceptFile>> {
        let file = &self.files[index];
        if let Some(known) = self.read.get(&file.name) {
            return known.clone();
        }

        let accept_file = match self.parse(file) {
            Ok(accept_file) => Some(Arc::new(accept_file)),
            Err(error) => {
                self.errors.push(error);
                None
            }
        };
        self.read.insert(file.name.clone(), accept_file.clone());
        accept_file
    }

    fn parse(&self, file: &Child) -> Result<AcceptFile> {
        // Errors quote a line of the file.
        self.tree.reject_symlinks_to_secrets(&file.path)?;
        let bytes = self.tree.read(&file.path, self.context.inputs.max_size)?;
        accept_file::parse(&bytes, &self.path.join(&file.name), self.find_rule)
    }
}

/// Returns the `.toml` files in a directory, which need not exist.
fn list(tree: &FileTree, directory: &Path) -> Result<Vec<Child>> {
    tree.reject_escaping_symlinks(directory)?;
    if !tree.is_dir(directory)? {
        return Ok(Vec::new());
    }

    let mut files = tree.list(directory)?;
    files.retain(|file| !file.is_dir && file.path.extension().is_some_and(|end| end == "toml"));
    // macOS stores metadata in `._NAME` on file systems without extended attributes.
    files.retain(|file| !file.name.starts_with("._"));
    Ok(files)
}
