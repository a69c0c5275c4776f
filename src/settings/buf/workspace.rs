//! Finds the buf modules that `init` translates. Their paths are relative to the working directory.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::notes::TranslationNotes;
use crate::lang::Language;
use crate::model::{Result, is_test_or_third_party, with_slashes};
use crate::source::{Inputs, SettingsFile, schema_files_in};
use crate::vfs::buf::{BufConfig, BufModule, MODULE_FILE, WORKSPACE_FILE};

/// Maximum directory depth when searching for these files.
const MAX_DEPTH: u32 = 5;

/// The buf modules in a directory tree.
#[derive(Default)]
pub struct BufWorkspace {
    /// The files that were read.
    pub files: Vec<PathBuf>,
    pub modules: Vec<BufModule>,
    /// The modules that git ignores. They have no baseline, and only provide imports.
    pub import_paths: BTreeSet<PathBuf>,
    /// Notes about settings that cannot be translated.
    pub notes: TranslationNotes,
    /// Shared by all lookups, so that git lists the repository only once.
    inputs: Inputs,
}

impl BufWorkspace {
    /// Reads the configuration in the working directory, falling back to the nearest
    /// subdirectories.
    pub fn find() -> Result<Self> {
        let mut workspace = Self::default();
        workspace.inputs.workspace = Some(workspace.inputs.workspace());

        let names = [WORKSPACE_FILE, MODULE_FILE];
        for file in SettingsFile::below(Path::new(""), &names, MAX_DEPTH, &workspace.inputs)? {
            if !workspace.is_ignored(&file.path.with_file_name(""))? {
                workspace.add_file(&file.path, &file.bytes)?;
            }
        }
        Ok(workspace)
    }

    /// Drops directories that are ignored, missing or without schemas, since checking them would fail. If
    /// no module remains, applies the first module's rules to the working directory.
    pub fn drop_empty_directories(&mut self) -> Result<()> {
        let mut empty = BTreeSet::new();
        for module in &self.modules {
            for path in module.directories() {
                let is_working_directory = path.as_os_str().is_empty();
                if self.is_ignored(path)? {
                    self.import_paths.insert(module.path.clone());
                    empty.insert(path.clone());
                } else if !is_working_directory
                    && (!path.is_dir() || self.schemas_in(path, Language::Protobuf)?.is_empty())
                {
                    self.notes.add(&format!(
                        "skipped `{}`: it contains no schemas",
                        path.display()
                    ));
                    empty.insert(path.clone());
                }
            }
        }

        let has_schemas = |path: &PathBuf| !empty.contains(path);
        let (kept, dropped): (Vec<_>, Vec<_>) = self
            .modules
            .drain(..)
            .partition(|module| module.directories().iter().any(has_schemas));
        self.modules = kept;
        if self.modules.is_empty()
            && let Some(first) = dropped.into_iter().next()
        {
            self.modules.push(BufModule {
                path: PathBuf::new(),
                ..first
            });
        }
        for module in &mut self.modules {
            module.includes.retain(has_schemas);
        }
        Ok(())
    }

    /// Returns the directories that contain the files of all modules.
    pub fn directories(&self) -> impl Iterator<Item = &PathBuf> {
        self.modules.iter().flat_map(BufModule::directories)
    }

    /// Returns the directories whose `buf.yaml` was not read, and that have `schemas` outside all modules and
    /// all test and third-party directories.
    ///
    /// A team can check such a module on its own, although `buf.work.yaml` does not list it. But it can also hold
    /// examples, so it is not translated.
    pub fn unlisted_modules(&self, schemas: &[PathBuf]) -> BTreeSet<PathBuf> {
        let is_unread = |file: PathBuf| file.is_file() && !self.files.contains(&file);

        let mut unlisted = BTreeSet::new();
        for schema in schemas {
            let is_in_module = self.directories().any(|path| schema.starts_with(path));
            if is_in_module || is_test_or_third_party(&with_slashes(schema), "") {
                continue;
            }
            let mut directories = schema.ancestors().skip(1);
            let module = directories.find(|directory| is_unread(directory.join(MODULE_FILE)));
            unlisted.extend(module.map(Path::to_owned));
        }
        unlisted
    }

    /// Returns the files of one `language` below a directory, relative to it.
    pub fn schemas_in(&self, directory: &Path, language: Language) -> Result<Vec<PathBuf>> {
        schema_files_in(directory, language, &self.inputs)
    }

    /// Whether git ignores a subdirectory. Its contents differ between machines, so they must not affect the settings.
    fn is_ignored(&self, directory: &Path) -> Result<bool> {
        let here = Path::new("");
        Ok(directory != here
            && self
                .inputs
                .workspace()
                .ignores_schemas_in(directory, here)?)
    }

    /// Adds the modules of a `buf.yaml` or `buf.work.yaml`.
    pub fn add_file(&mut self, path: &Path, bytes: &[u8]) -> Result<()> {
        let config = BufConfig::parse(path, bytes, |directory| {
            match SettingsFile::below(directory, &[MODULE_FILE], 0, &self.inputs)?.pop() {
                Some(file) if !self.is_ignored(directory)? => Ok(Some(file.bytes)),
                _ => Ok(None),
            }
        })?;
        self.files.extend(config.files);
        self.modules.extend(config.modules);
        for note in &config.notes {
            self.notes.add(note);
        }
        Ok(())
    }
}
