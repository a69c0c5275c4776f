//! Reads `buf.yaml` and `buf.work.yaml`.
//!
//! Their versions list modules in different ways, and start their paths in different places. The
//! rest of the translation only sees [`BufModule`]s, whose paths start at the working directory.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::notes::TranslationNotes;
use super::rules::BufVersion;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::{SettingsFile, proto_files_in};

const MODULE_FILE: &str = "buf.yaml";
const WORKSPACE_FILE: &str = "buf.work.yaml";

/// How many levels of directories are searched for these files.
const MAX_DEPTH: u32 = 5;

/// The maximum size of each file.
const MAX_KIB: usize = 64;

/// Each alias can multiply the size of a document.
const MAX_ALIASES: usize = 12;

/// The keys that have nothing to do with `buf breaking`.
const UNRELATED_KEYS: [&str; 3] = ["name", "deps", "lint"];

/// The modules of buf in a directory and below it.
#[derive(Default)]
pub struct BufWorkspace {
    /// The files that were read.
    pub files: Vec<PathBuf>,
    pub modules: Vec<BufModule>,
    /// What these files say that cannot be translated.
    pub notes: TranslationNotes,
}

/// A directory that buf checks. All its other paths lie in that directory.
#[derive(Default)]
pub struct BufModule {
    /// The directory. It is empty for the working directory.
    pub path: PathBuf,
    pub version: BufVersion,
    /// If there are any, only these directories belong to the module.
    pub includes: Vec<PathBuf>,
    /// The directories that do not belong to it.
    pub excludes: Vec<PathBuf>,
    pub breaking: BreakingSection,
}

/// What buf is asked to check in a module. Names are those of rules or categories.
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

/// Either file, in any version. A key that is empty counts as missing.
#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `version`")]
struct BufFile {
    version: BufVersion,
    /// The modules of a `buf.work.yaml`.
    directories: Vec<PathBuf>,
    /// The modules in version 2.
    modules: Vec<ModuleSection>,
    /// The only module in earlier versions.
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
    /// Where the import paths start. Only v1beta1 has this key.
    roots: Vec<PathBuf>,
    excludes: Vec<PathBuf>,
    #[serde(flatten)]
    others: OtherKeys,
}

/// The keys that are not translated.
type OtherKeys = BTreeMap<String, Option<IgnoredAny>>;

impl BufWorkspace {
    /// Reads the files in the working directory, or else the nearest ones below it.
    pub fn find() -> Result<Self> {
        let mut workspace = Self::default();
        for file in SettingsFile::below(Path::new(""), &[WORKSPACE_FILE, MODULE_FILE], MAX_DEPTH)? {
            workspace.add_file(&file.path, &file.bytes)?;
        }
        Ok(workspace)
    }

    /// Drops the directories that are missing or have no schemas, because a subject fails on those.
    /// If no module remains, the rules of the first one apply to the working directory.
    pub fn drop_empty_directories(&mut self) -> Result<()> {
        let mut empty = BTreeSet::new();
        for path in self.modules.iter().flat_map(BufModule::directories) {
            let is_working_directory = path.as_os_str().is_empty();
            if !is_working_directory && (!path.is_dir() || proto_files_in(path)?.is_empty()) {
                self.notes.add(&format!(
                    "`{}` has no schemas, and is left out",
                    path.display()
                ));
                empty.insert(path.clone());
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

    /// Adds the modules of either file.
    pub fn add_file(&mut self, path: &Path, bytes: &[u8]) -> Result<()> {
        let file = self.read(path, bytes)?;
        if file.directories.is_empty() {
            return self.add_modules(path, file);
        }

        for directory in &file.directories {
            let directory = resolve(path, directory)?;
            match SettingsFile::below(&directory, &[MODULE_FILE], 0)?.pop() {
                Some(SettingsFile { path, bytes, .. }) => {
                    let file = self.read(&path, &bytes)?;
                    self.add_modules(&path, file)?;
                }
                // A module of a workspace needs no file of its own.
                None => self.modules.push(BufModule {
                    path: directory,
                    version: BufVersion::V1,
                    ..BufModule::default()
                }),
            }
        }
        Ok(())
    }

    /// Parses either file, adds it to those that were read, and notes its untranslated keys.
    fn read(&mut self, path: &Path, bytes: &[u8]) -> Result<BufFile> {
        if bytes.len() > MAX_KIB * 1024 || count_aliases(bytes) > MAX_ALIASES {
            let message =
                format!("has more than {MAX_KIB} KiB, or more than {MAX_ALIASES} aliases");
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
            // The settings of a module replace those at the top, and are not merged with them.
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

    /// Resolves the paths in a `file`, and returns those that buf applies to a `module`.
    fn paths_in(&mut self, module: &Path, file: &Path, paths: &[PathBuf]) -> Result<Vec<PathBuf>> {
        let mut applied = Vec::new();
        for path in paths {
            let path = resolve(file, path)?;
            if path.to_string_lossy().contains('*') {
                let path = path.display();
                self.notes.add(&format!(
                    "`{path}` is left out: in buf, `*` matches nothing"
                ));
            } else if path.starts_with(module) {
                applied.push(path);
            }
        }
        Ok(applied)
    }

    /// Notes the keys that are not translated, unless they have nothing to do with breaks.
    fn note_keys(&mut self, keys: &OtherKeys) {
        for key in keys.keys() {
            if !UNRELATED_KEYS.contains(&key.as_str()) {
                self.notes.add(&format!("`{key}` is not translated"));
            }
        }
    }
}

impl BufModule {
    /// Returns the directories that have the files of the module.
    pub fn directories(&self) -> &[PathBuf] {
        if self.includes.is_empty() {
            std::slice::from_ref(&self.path)
        } else {
            &self.includes
        }
    }
}

impl BreakingSection {
    /// Returns the paths of `ignore`, and those of each entry in `ignore_only`.
    fn path_lists(&mut self) -> impl Iterator<Item = &mut Vec<PathBuf>> {
        self.ignore_only.values_mut().chain([&mut self.ignore])
    }
}

impl BuildSection {
    /// Returns the modules as version 2 would list them: one for each root.
    fn into_modules(mut self, breaking: &BreakingSection) -> Vec<ModuleSection> {
        if self.roots.is_empty() {
            self.roots.push(PathBuf::new());
        }

        let mut modules = Vec::new();
        for root in self.roots {
            // Unlike `excludes`, these paths start at the root.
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

/// Turns a path in a `file` into one that starts at the working directory.
fn resolve(file: &Path, path: &Path) -> Result<PathBuf> {
    let mut resolved = file.parent().map(Path::to_owned).unwrap_or_default();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::Normal(name) => resolved.push(name),
            _ => {
                let path = path.display();
                let message = format!("`{path}` is not inside the directory of this file");
                return Err(invalid(file, message));
            }
        }
    }
    Ok(resolved)
}

/// Counts what looks like an alias of YAML, such as `*defaults`.
fn count_aliases(text: &[u8]) -> usize {
    let is_alias = |bytes: &&[u8]| matches!(bytes, [b' ' | b'[' | b',' | b'{', b'*', b'!'..=b'~']);
    text.windows(3).filter(is_alias).count()
}

fn invalid(file: &Path, message: String) -> InputError {
    InputError::new(ErrorKind::Config, &Origin::from(file), message)
}
