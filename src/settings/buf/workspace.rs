//! Reads the buf modules to translate. All paths start with the same root, which is relative to the working directory.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::coverage::paths_outside;
use super::notes::TranslationNotes;
use crate::lang::Language;
use crate::model::{ErrorKind, InputError, OldNew, Result, is_test_or_third_party, with_slashes};
use crate::source::{Inputs, SettingsFile, former_directory};
use crate::vfs::buf::{BUF_FILES, BufConfig, BufModule, MODULE_FILES};
use crate::vfs::{MaxSize, Snapshot, TreePath, absolute_path, disk, path_below, repository_top};

/// Maximum directory depth when searching for these files.
const MAX_DEPTH: u32 = 5;

/// The buf modules in a directory tree.
pub struct BufWorkspace<'a> {
    /// The files that were read.
    pub files: Vec<PathBuf>,
    pub modules: Vec<BufModule>,
    /// The modules that git ignores. They have no baseline, and only provide imports.
    pub import_paths: BTreeSet<PathBuf>,
    /// The files of the unlisted modules in the baselines.
    earlier_files: BTreeSet<PathBuf>,
    /// Notes about settings that cannot be translated.
    pub notes: TranslationNotes,
    /// Empty for the working directory.
    pub root: PathBuf,
    pub inputs: &'a Inputs,
}

impl<'a> BufWorkspace<'a> {
    pub fn new(root: &Path, inputs: &'a Inputs) -> Self {
        Self {
            files: Vec::new(),
            modules: Vec::new(),
            import_paths: BTreeSet::new(),
            earlier_files: BTreeSet::new(),
            notes: TranslationNotes::default(),
            root: root.to_owned(),
            inputs,
        }
    }

    /// Reads the configuration in the working directory, falling back to the nearest subdirectories. Returns the
    /// files that it found there, without those that they refer to.
    pub fn discover(&mut self) -> Result<Vec<PathBuf>> {
        let mut found = Vec::new();
        for file in SettingsFile::below(&self.root, &BUF_FILES, MAX_DEPTH, self.inputs)? {
            if !self.is_ignored(&file.path.with_file_name(""))? {
                self.add_file(&file.path, &file.bytes, None)?;
                found.push(file.path);
            }
        }
        Ok(found)
    }

    /// Adds the modules of a `buf.yaml` or `buf.work.yaml`, which is from `commit` or else from the checkout.
    pub fn add_file(&mut self, path: &Path, bytes: &[u8], commit: Option<&Snapshot>) -> Result<()> {
        let root = absolute_path(&Path::new(".").join(&self.root)).unwrap_or_default();
        let top = repository_top(&root).unwrap_or(root);
        let config = BufConfig::parse(path, bytes, |file| {
            // The path of a policy can leave the repository.
            if path_below(&top, file).is_none() {
                return Ok(None);
            }
            match self.read_file(file, commit)? {
                Some(_) if self.is_ignored(&file.with_file_name(""))? => Ok(None),
                bytes => Ok(bytes),
            }
        })?;
        if config.has_dependencies {
            self.notes.add(
                "dependencies are read from buf's cache; to check an update of `buf.lock` in CI, first run `buf build` \
                 for the branch and for its baseline",
            );
        }
        self.files.extend(config.files);
        self.modules.extend(config.modules);
        for note in &config.notes {
            self.notes.add(note);
        }
        Ok(())
    }

    /// Adds the modules of the `earlier` state in `commit` whose directories are no modules any more, and the old
    /// `schemas` that a module's `includes` have lost since.
    pub fn add_missing_modules(
        &mut self,
        earlier: Self,
        commit: &Snapshot,
        schemas: OldNew<&[PathBuf]>,
    ) -> Result<()> {
        let is_known = |old: &BufModule| self.modules.iter().any(|module| module.path == old.path);
        let (known, mut missing): (Vec<_>, Vec<_>) =
            earlier.modules.into_iter().partition(is_known);

        let is_gone = |path: &Path| !schemas.new.iter().any(|file| file.starts_with(path));
        for old in missing.iter_mut().filter(|old| is_gone(&old.path)) {
            for module in &mut self.modules {
                let former = former_directory(&module.path, commit, self.inputs)?;
                if former.as_ref() == Some(&old.path) {
                    module.share_rules_with(old);
                    break;
                }
            }
        }
        self.modules.extend(missing);

        for old in known {
            // Most modules keep their directories, which saves a pass over all schemas and modules for each.
            let is_kept = |path: &PathBuf| self.directories().contains(path);
            let mut lost = BTreeSet::new();
            if !old.directories().iter().all(is_kept) {
                let files = schemas.old.iter().filter(|file| old.contains(file));
                lost = paths_outside(self.directories(), &files.cloned().collect_vec());
            }
            if let Some(module) = self
                .modules
                .iter_mut()
                .find(|module| module.path == old.path)
            {
                module.includes.extend(lost);
                module.keep_skipping(&old, is_gone);
            }
        }
        Ok(())
    }

    /// Remembers the unlisted modules around the `schemas` of `commit`, whose files a branch may have deleted.
    pub fn add_unlisted_modules(&mut self, commit: &Snapshot, schemas: &[PathBuf]) -> Result<()> {
        let outside = schemas.iter().filter(|schema| !self.is_in_module(schema));
        let directories: BTreeSet<&Path> = outside
            .flat_map(|schema| schema.ancestors().skip(1))
            .collect();
        for directory in directories {
            for file in MODULE_FILES.map(|name| directory.join(name)) {
                if file.starts_with(&self.root)
                    && let Some(place) = self.locate(&file, Some(commit))
                    && place.exists()?
                {
                    self.earlier_files.insert(file);
                }
            }
        }
        Ok(())
    }

    /// Reads a file from `commit`, or else from the checkout. Returns `None` if there is no such file.
    pub fn read_file(&self, path: &Path, commit: Option<&Snapshot>) -> Result<Option<Vec<u8>>> {
        // A commit has no files of a submodule, so the checkout's stand in.
        if commit.is_some()
            && let Some(tracked) = self.inputs.workspace().try_track(path)?
            && tracked.enclosing_submodule()?.is_some()
        {
            return self.read_file(path, None);
        }
        let bytes = match self.locate(path, commit) {
            Some(place) if commit.is_some() => place.read(MaxSize::default()),
            Some(_) => {
                let file = SettingsFile::read(path, self.inputs);
                file.and_then(|file| ensure_inside_repository(path).map(|()| file.bytes))
            }
            None => return Ok(None),
        };
        match bytes {
            Err(error) if error.kind == ErrorKind::NotFound => Ok(None),
            bytes => bytes.map(Some),
        }
    }

    /// Lists the `.proto` files below the root, in `commit` or else on disk.
    pub fn schemas(&self, commit: Option<&Snapshot>) -> Result<Vec<PathBuf>> {
        let mut schemas = self.schemas_in(&self.root, commit)?;
        // The repository's listing leaves out a module in a submodule.
        for directory in self.directories() {
            if !schemas.iter().any(|file| file.starts_with(directory))
                && commit.is_none()
                && !self.is_ignored(directory)?
            {
                schemas.extend(self.schemas_in(directory, None)?);
            }
        }
        Ok(schemas)
    }

    fn schemas_in(&self, directory: &Path, commit: Option<&Snapshot>) -> Result<Vec<PathBuf>> {
        let files = match self.locate(directory, commit) {
            Some(place) if place.is_dir()? => place.tree.files_below(&place.path)?,
            _ => Vec::new(),
        };
        let paths = files.into_iter().map(|file| directory.join(file.name));
        Ok(paths.filter(|path| Language::Protobuf.owns(path)).collect())
    }

    fn locate(&self, path: &Path, commit: Option<&Snapshot>) -> Option<TreePath> {
        let workspace = self.inputs.workspace();
        let on_disk = if path.as_os_str().is_empty() {
            Path::new(".")
        } else {
            path
        };
        Some(match commit {
            Some(commit) => workspace
                .snapshot(commit)
                .at(commit.repository.path_from_top(on_disk)?),
            None => workspace.disk().at(on_disk),
        })
    }

    /// Drops directories that are ignored or have none of the `schemas`, since checking them would fail. Returns the
    /// modules that are left without a directory.
    pub fn drop_empty_directories(&mut self, schemas: &[PathBuf]) -> Result<Vec<BufModule>> {
        let mut empty = BTreeSet::new();
        for module in &self.modules {
            for path in module.directories() {
                if schemas.iter().any(|file| file.starts_with(path)) {
                    continue;
                }
                if self.is_ignored(path)? {
                    self.import_paths.insert(module.path.clone());
                } else if *path != self.root {
                    let path = path.display();
                    self.notes
                        .add(&format!("skipped `{path}`: it contains no schemas"));
                }
                empty.insert(path.clone());
            }
        }

        let has_schemas = |path: &PathBuf| !empty.contains(path);
        let is_empty = |module: &mut BufModule| !module.directories().iter().any(has_schemas);
        let dropped = self.modules.extract_if(.., is_empty).collect();
        for module in &mut self.modules {
            module.includes.retain(has_schemas);
        }
        Ok(dropped)
    }

    /// Returns the directories that contain the files of all modules.
    pub fn directories(&self) -> impl Iterator<Item = &PathBuf> {
        self.modules.iter().flat_map(BufModule::directories)
    }

    pub fn is_in_module(&self, schema: &Path) -> bool {
        self.directories().any(|path| schema.starts_with(path))
    }

    /// Returns the directories whose `buf.yaml` was not read, and that have `schemas` outside all modules and
    /// all test and third-party directories.
    ///
    /// A team can check such a module on its own, although `buf.work.yaml` does not list it. But it can also hold
    /// examples, so it is not translated.
    pub fn unlisted_modules(&self, schemas: &[PathBuf]) -> BTreeSet<PathBuf> {
        let is_unread = |file: PathBuf| {
            (file.is_file() || self.earlier_files.contains(&file)) && !self.files.contains(&file)
        };
        let has_unread_file = |directory: &&Path| {
            MODULE_FILES
                .iter()
                .any(|name| is_unread(directory.join(name)))
        };

        let mut unlisted = BTreeSet::new();
        for schema in schemas {
            let name = schema.strip_prefix(&self.root).unwrap_or(schema);
            if self.is_in_module(schema) || is_test_or_third_party(&with_slashes(name), "") {
                continue;
            }
            let mut directories = schema
                .ancestors()
                .skip(1)
                .take_while(|outer| outer.starts_with(&self.root));
            unlisted.extend(directories.find(has_unread_file).map(Path::to_owned));
        }
        unlisted
    }

    /// Whether git ignores a subdirectory. Its contents differ between machines, so they must not affect the settings.
    fn is_ignored(&self, directory: &Path) -> Result<bool> {
        Ok(directory != self.root
            && self
                .inputs
                .workspace()
                .ignores_schemas_in(directory, &self.root)?)
    }
}

/// Fails if a buf file is a symlink that leaves its repository, even an untracked one. Errors would quote the target,
/// and no commit would show what the settings were.
fn ensure_inside_repository(file: &Path) -> Result<()> {
    if file.is_symlink()
        && let Some(directory) = disk::real(&Path::new(".").join(file).with_file_name(""))?
        && let Some(top) = repository_top(&directory)
        && disk::real(file)?.is_some_and(|target| !target.starts_with(top))
    {
        let message = "this symlink points outside the repository";
        let error = InputError::new(ErrorKind::Config, &file.into(), message);
        return Err(error.help("replace the symlink with a copy of the file"));
    }
    Ok(())
}
