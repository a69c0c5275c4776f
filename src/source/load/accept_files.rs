//! Reads the files in `.protoward/` that apply to a history.
//!
//! An accept file applies unless the baseline already contains a file of that name. It therefore covers the
//! branch that adds it, and the check of the next release against the previous one. Later branches have it
//! in their baseline, so it cannot hide a break of theirs.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::loaded::Loaded;
use crate::history::{AcceptFileList, AcceptFiles, History};
use crate::model::{AcceptFile, InputError, Result};
use crate::source::arguments::{RuleLookup, Source};
use crate::source::context::LoadContext;
use crate::source::formats::accept_file;
use crate::vfs::{Child, FileTree, Snapshot, TreePath, is_macos_metadata, relative_to_here};

/// The `.protoward/` directory, with a cache of parsed files.
struct AcceptDirectory<'a> {
    context: &'a LoadContext<'a>,
    find_rule: RuleLookup,
    tree: FileTree,
    /// The directory's on-disk path, or where it would be checked out.
    path: PathBuf,
    files: Vec<Child>,
    /// Parsed files by name. `None` marks a malformed file.
    parsed: HashMap<String, Option<Arc<AcceptFile>>>,
    /// The accept files that apply to each baseline commit seen so far.
    applying: AcceptFiles,
    /// Errors from malformed files.
    errors: Vec<InputError>,
}

/// Adds the accept files for each history to `loaded`. A malformed file is an error if it applies.
///
/// `base` is the baseline commit, if any.
pub(super) fn load(
    context: &LoadContext<'_>,
    find_rule: RuleLookup,
    loaded: &mut Loaded,
    base: Option<&Snapshot>,
) -> Result<()> {
    for source in &context.inputs.accept_files {
        let Some(mut directory) = AcceptDirectory::open(context, source, find_rule)? else {
            continue;
        };

        // Read the branch's accept files even if it changes no schemas, so that malformed files are
        // still reported.
        if base.is_some() {
            directory.read_since(base)?;
        }
        let uncompared_files = std::iter::once(&loaded.uncompared_files)
            .filter(|history| !history.notes.violations.is_empty());
        for history in loaded.histories.iter().chain(uncompared_files) {
            directory.read_for(history)?;
        }

        loaded.accept_files.append(directory.applying);
        loaded.diagnostics.extend(directory.errors);
        let names = directory.files.iter().map(|file| &file.name);
        loaded
            .files
            .extend(names.map(|name| directory.path.join(name)));
    }
    Ok(())
}

impl<'a> AcceptDirectory<'a> {
    /// Lists the directory. Returns `None` if it contains no accept files.
    fn open(
        context: &'a LoadContext<'a>,
        source: &Source,
        find_rule: RuleLookup,
    ) -> Result<Option<Self>> {
        let Some(TreePath { tree, path }) = context.locate(source)? else {
            return Ok(None);
        };
        let files = list(&tree, &path)?;
        if files.is_empty() {
            return Ok(None);
        }

        let path = relative_to_here(&tree.location(&path));
        Ok(Some(Self {
            context,
            find_rule,
            tree,
            path,
            files,
            parsed: HashMap::default(),
            applying: AcceptFiles::default(),
            errors: Vec::new(),
        }))
    }

    /// Reads the accept files that apply to any comparison in a history.
    fn read_for(&mut self, history: &History) -> Result<()> {
        for reading in &history.readings {
            self.read_for(&reading.history)?;
        }
        let Some((_, existing)) = history.versions.split_last() else {
            return Ok(());
        };
        for input in existing {
            self.read_since(input.commit.as_ref())?;
        }
        self.read_since(history.provenance.base.as_ref())
    }

    /// Reads and caches the accept files added since `commit`, or all files if it is `None`.
    fn read_since(&mut self, commit: Option<&Snapshot>) -> Result<()> {
        match commit {
            Some(commit) if !self.applying.since_commit.contains_key(commit) => {
                let known = self.names_in(commit)?;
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

    fn accept_files_except(&mut self, names: &HashSet<String>) -> AcceptFileList {
        let mut accept_files = Vec::new();
        for index in 0..self.files.len() {
            if !names.contains(&self.files[index].name) {
                accept_files.extend(self.accept_file(index));
            }
        }
        accept_files
    }

    /// Returns the names of the accept files in `snapshot`.
    fn names_in(&self, snapshot: &Snapshot) -> Result<HashSet<String>> {
        let Some(path) = snapshot.repository.path_from_top(&self.path) else {
            return Ok(HashSet::default());
        };
        let files = list(&self.context.workspace().snapshot(snapshot), &path)?;
        if !files.is_empty() {
            return Ok(files.into_iter().map(|file| file.name).collect());
        }

        // The `.protoward/` directory may have moved since the snapshot, so search the whole
        // repository for it.
        let mut names = HashSet::default();
        for path in snapshot.all_files()?.paths() {
            if let Some((directory, name)) = path.rsplit_once('/')
                && Path::new(directory).ends_with(AcceptFile::DIRECTORY)
            {
                names.insert(name.to_owned());
            }
        }
        Ok(names)
    }

    /// Returns the file at `index`, or `None` if it is malformed. Results are cached.
    fn accept_file(&mut self, index: usize) -> Option<Arc<AcceptFile>> {
        let file = &self.files[index];
        if let Some(known) = self.parsed.get(&file.name) {
            return known.clone();
        }

        let accept_file = match self.parse(file) {
            Ok(accept_file) => Some(Arc::new(accept_file)),
            Err(error) => {
                self.errors.push(error);
                None
            }
        };
        self.parsed.insert(file.name.clone(), accept_file.clone());
        accept_file
    }

    fn parse(&self, file: &Child) -> Result<AcceptFile> {
        let bytes = self.tree.read(&file.path, self.context.inputs.max_size)?;
        accept_file::parse(&bytes, &self.path.join(&file.name), self.find_rule)
    }
}

/// Returns the `.toml` files in a directory, which need not exist.
fn list(tree: &FileTree, directory: &Path) -> Result<Vec<Child>> {
    if !tree.is_dir(directory)? {
        return Ok(Vec::new());
    }

    let mut files = tree.list(directory)?;
    files.retain(|file| !file.is_dir && file.path.extension().is_some_and(|end| end == "toml"));
    files.retain(|file| !is_macos_metadata(&file.path));
    Ok(files)
}
