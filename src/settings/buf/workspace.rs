//! Reads `buf.yaml` and `buf.work.yaml`.
//!
//! Each format version lists modules and resolves paths differently. This module normalizes them to
//! [`BufModule`]s, whose paths are relative to the working directory.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::notes::TranslationNotes;
use super::rules::BufVersion;
use crate::lang::Language;
use crate::model::{ErrorKind, InputError, Origin, Result, is_test_or_third_party, with_slashes};
use crate::source::{Inputs, SettingsFile, schema_files_in};

const MODULE_FILE: &str = "buf.yaml";
const WORKSPACE_FILE: &str = "buf.work.yaml";

/// Maximum directory depth when searching for these files.
const MAX_DEPTH: u32 = 5;

/// The maximum size of each file.
const MAX_KIB: usize = 64;

/// The maximum number of YAML aliases, each of which can multiply the size of a document.
const MAX_ALIASES: usize = 12;

/// Keys that do not affect `buf breaking`.
const UNRELATED_KEYS: [&str; 3] = ["name", "deps", "lint"];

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

/// A directory that buf checks. All other paths in this struct are inside `path`.
#[derive(Default)]
pub struct BufModule {
    /// Empty for the working directory.
    pub path: PathBuf,
    pub version: BufVersion,
    /// If non-empty, restricts the module to these directories.
    pub includes: Vec<PathBuf>,
    pub excludes: Vec<PathBuf>,
    pub breaking: BreakingSection,
}

/// The `breaking` section of `buf.yaml`. Names refer to rules or categories.
#[derive(Clone, Default, PartialEq, Deserialize)]
#[serde(default, expecting = "keys such as `use`")]
pub struct BreakingSection {
    #[serde(rename = "use")]
    pub used: Vec<String>,
    pub except: Vec<String>,
    pub ignore: Vec<PathBuf>,
    pub ignore_only: BTreeMap<String, Vec<PathBuf>>,
    pub ignore_unstable_packages: bool,
    #[serde(flatten)]
    others: OtherKeys,
}

/// A `buf.yaml` or `buf.work.yaml` of any version. Empty values are treated as missing.
#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `version`")]
struct BufFile {
    version: BufVersion,
    /// The modules of a `buf.work.yaml`.
    directories: Vec<PathBuf>,
    /// The modules of a v2 `buf.yaml`.
    modules: Vec<ModuleSection>,
    /// The single module of a v1 or v1beta1 `buf.yaml`.
    build: BuildSection,
    breaking: BreakingSection,
    #[serde(flatten)]
    others: OtherKeys,
}

#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `path`")]
struct ModuleSection {
    path: PathBuf,
    includes: Vec<PathBuf>,
    excludes: Vec<PathBuf>,
    breaking: BreakingSection,
    #[serde(flatten)]
    others: OtherKeys,
}

#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `excludes`")]
struct BuildSection {
    /// Import roots (v1beta1 only).
    roots: Vec<PathBuf>,
    excludes: Vec<PathBuf>,
    #[serde(flatten)]
    others: OtherKeys,
}

/// The keys that are not translated.
type OtherKeys = BTreeMap<String, Option<IgnoredAny>>;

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
        let file = self.read(path, bytes)?;
        if file.directories.is_empty() {
            return self.add_modules(path, file);
        }

        for directory in &file.directories {
            let directory = resolve(path, directory)?;
            match SettingsFile::below(&directory, &[MODULE_FILE], 0, &self.inputs)?.pop() {
                Some(SettingsFile { path, bytes, .. }) if !self.is_ignored(&directory)? => {
                    let file = self.read(&path, &bytes)?;
                    self.add_modules(&path, file)?;
                }
                // A workspace module does not need its own `buf.yaml`.
                _ => self.modules.push(BufModule {
                    path: directory,
                    version: BufVersion::V1,
                    ..BufModule::default()
                }),
            }
        }
        Ok(())
    }

    /// Parses a configuration file, records its path, and notes any untranslated keys.
    fn read(&mut self, path: &Path, bytes: &[u8]) -> Result<BufFile> {
        if bytes.len() > MAX_KIB * 1024 || count_aliases(bytes) > MAX_ALIASES {
            let message = format!("exceeds the limit of {MAX_KIB} KiB or {MAX_ALIASES} aliases");
            return Err(invalid(path, message));
        }
        let file: BufFile =
            yaml_serde::from_slice(bytes).map_err(|error| invalid(path, error.to_string()))?;

        self.files.push(path.to_owned());
        self.note_keys(&file.others);
        self.note_keys(&file.build.others);
        Ok(file)
    }

    /// Adds the modules of the `buf.yaml` at `path`.
    fn add_modules(&mut self, path: &Path, mut file: BufFile) -> Result<()> {
        // Only version 2 lists its modules, and even there the list is optional.
        if file.modules.is_empty() {
            file.modules = file.build.into_modules(&file.breaking);
        }

        for section in file.modules {
            // A module's `breaking` section replaces the top-level section rather than extending
            // it.
            let mut breaking = section.breaking;
            if breaking == BreakingSection::default() {
                breaking = file.breaking.clone();
            }
            self.note_keys(&section.others);
            self.note_keys(&breaking.others);

            let directory = resolve(path, &section.path)?;
            for paths in breaking.path_lists() {
                *paths = self.paths_in(&directory, path, paths)?;
            }
            let module = BufModule {
                version: file.version,
                includes: self.paths_in(&directory, path, &section.includes)?,
                excludes: self.paths_in(&directory, path, &section.excludes)?,
                breaking,
                path: directory,
            };
            self.modules.push(module);
        }
        Ok(())
    }

    /// Resolves `paths` relative to `file`, keeping only the paths that buf applies to `module`.
    fn paths_in(&mut self, module: &Path, file: &Path, paths: &[PathBuf]) -> Result<Vec<PathBuf>> {
        let mut applied = Vec::new();
        for path in paths {
            let path = resolve(file, path)?;
            if path.to_string_lossy().contains('*') {
                let path = path.display();
                self.notes
                    .add(&format!("skipped `{path}`: in buf, `*` matches nothing"));
            } else if path.starts_with(module) {
                applied.push(path);
            }
        }
        Ok(applied)
    }

    /// Adds a note for each untranslated key that could affect `buf breaking`.
    fn note_keys(&mut self, keys: &OtherKeys) {
        for key in keys.keys() {
            if !UNRELATED_KEYS.contains(&key.as_str()) {
                self.notes.add(&format!("`{key}` is not translated"));
            }
        }
    }
}

impl BufModule {
    /// Returns the directories that contain the module's files.
    pub fn directories(&self) -> &[PathBuf] {
        if self.includes.is_empty() {
            std::slice::from_ref(&self.path)
        } else {
            &self.includes
        }
    }
}

impl BreakingSection {
    /// Returns all path lists in `ignore` and `ignore_only`.
    fn path_lists(&mut self) -> impl Iterator<Item = &mut Vec<PathBuf>> {
        self.ignore_only.values_mut().chain([&mut self.ignore])
    }
}

impl BuildSection {
    /// Converts to v2 modules, one per root.
    fn into_modules(mut self, breaking: &BreakingSection) -> Vec<ModuleSection> {
        if self.roots.is_empty() {
            self.roots.push(PathBuf::new());
        }

        let mut modules = Vec::new();
        for root in self.roots {
            // Unlike `excludes`, the paths in `breaking` are relative to the import root.
            let mut breaking = breaking.clone();
            for path in breaking.path_lists().flatten() {
                *path = root.join(&*path);
            }
            modules.push(ModuleSection {
                path: root,
                excludes: self.excludes.clone(),
                breaking,
                ..ModuleSection::default()
            });
        }
        modules
    }
}

/// Converts a path relative to `file` to a path relative to the working directory.
fn resolve(file: &Path, path: &Path) -> Result<PathBuf> {
    let mut resolved = file.parent().map(Path::to_owned).unwrap_or_default();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::Normal(name) => resolved.push(name),
            _ => {
                let path = path.display();
                let message = format!("`{path}` is outside this file's directory");
                return Err(invalid(file, message));
            }
        }
    }
    Ok(resolved)
}

/// Estimates the number of YAML aliases, such as `*defaults`.
fn count_aliases(text: &[u8]) -> usize {
    let is_alias = |bytes: &&[u8]| matches!(bytes, [b' ' | b'[' | b',' | b'{', b'*', b'!'..=b'~']);
    text.windows(3).filter(is_alias).count()
}

fn invalid(file: &Path, message: String) -> InputError {
    InputError::new(ErrorKind::Config, &Origin::from(file), message)
}
