//! Reads `buf.yaml` and `buf.work.yaml`.
//!
//! Each format version lists modules and resolves paths differently. This module normalizes them to
//! [`BufModule`]s, whose paths are relative to the same directory as the path of the file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use encoding_rs::UTF_8;
use itertools::Itertools;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_saphyr::UserMessageFormatter;

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::paths::without_dots;

/// The names of a module's file. As in buf, the older name only counts if the newer one is missing.
pub const MODULE_FILES: [&str; 2] = ["buf.yaml", "buf.mod"];
/// The names of all of buf's files, in order of precedence within a directory.
pub const BUF_FILES: [&str; 4] = ["buf.work.yaml", "buf.work", "buf.yaml", "buf.mod"];

/// The maximum size of each file.
const MAX_KIB: usize = 64;

/// The maximum number of YAML nodes, and of their bytes in KiB, after expanding the aliases.
const MAX_EXPANDED_NODES: usize = 100_000;
const MAX_EXPANDED_KIB: usize = 1024;

/// Keys that do not affect `buf breaking`.
const UNRELATED_KEYS: [&str; 3] = ["name", "deps", "lint"];

/// What a `buf.yaml` says, or a `buf.work.yaml` together with the files of its modules.
#[derive(Debug, Default)]
pub struct BufConfig {
    /// The files that were read.
    pub files: Vec<PathBuf>,
    pub modules: Vec<BufModule>,
    /// Describes the keys and paths that were left out.
    pub notes: Vec<String>,
}

/// The `version` of a `buf.yaml`, which determines the rules in each category.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub enum BufVersion {
    /// The oldest version, and buf's default.
    #[default]
    V1Beta1,
    V1,
    V2,
}

impl TryFrom<String> for BufVersion {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        match name.as_str() {
            "v1beta1" => Ok(Self::V1Beta1),
            "v1" => Ok(Self::V1),
            "v2" => Ok(Self::V2),
            _ => Err("`version` must be v1beta1, v1 or v2"),
        }
    }
}

/// A directory that buf checks. All other paths in this struct are inside `path`.
#[derive(Debug, Default)]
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
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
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

impl BufConfig {
    pub fn module_of(&self, file: &Path) -> Option<&BufModule> {
        self.modules.iter().find(|module| module.contains(file))
    }

    /// False for a `buf.yaml` before version 2, which only describes its own module.
    pub fn is_workspace(&self) -> bool {
        let is_module_file = MODULE_FILES
            .iter()
            .any(|name| self.files[0].ends_with(name));
        !is_module_file
            || self
                .modules
                .iter()
                .all(|module| module.version == BufVersion::V2)
    }

    /// Parses the file at `path`. For a `buf.work.yaml`, `read` returns the file of each module, or `None` if
    /// there is no such file.
    pub fn parse(
        path: &Path,
        bytes: &[u8],
        read: impl Fn(&Path) -> Result<Option<Vec<u8>>>,
    ) -> Result<Self> {
        let mut config = Self::default();
        let file = config.read(path, bytes)?;
        if file.directories.is_empty() {
            config.add_modules(path, file)?;
            return Ok(config);
        }

        for directory in &file.directories {
            let directory = resolve(path, directory)?;
            let paths = MODULE_FILES.iter().map(|name| directory.join(name));
            let mut found = paths.filter_map(|path| Some((read(&path).transpose()?, path)));
            match found.next() {
                Some((bytes, path)) => {
                    let bytes = bytes?;
                    let file = config.read(&path, &bytes)?;
                    config.add_modules(&path, file)?;
                }
                // A workspace module does not need its own `buf.yaml`.
                None => config.modules.push(BufModule {
                    path: directory,
                    version: BufVersion::V1,
                    ..BufModule::default()
                }),
            }
        }
        Ok(config)
    }

    /// Parses a configuration file, records its path, and notes any untranslated keys.
    fn read(&mut self, path: &Path, bytes: &[u8]) -> Result<BufFile> {
        if bytes.len() > MAX_KIB * 1024 {
            return Err(invalid(path, format!("exceeds the limit of {MAX_KIB} KiB")));
        }
        let limits = serde_saphyr::options! {
            with_snippet: false,
            budget: serde_saphyr::budget! {
                max_nodes: MAX_EXPANDED_NODES,
                max_total_scalar_bytes: MAX_EXPANDED_KIB * 1024,
            },
        };
        let (text, ..) = UTF_8.decode(bytes);
        let file: Option<BufFile> = serde_saphyr::from_str_with_options(&text, limits)
            // The default wording advises programmers on the parser's options.
            .map_err(|error| invalid(path, error.render_with_formatter(&UserMessageFormatter)))?;
        let file = file.unwrap_or_default();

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
                    .push(format!("skipped `{path}`: in buf, `*` matches nothing"));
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
                self.notes.push(format!("`{key}` is not translated"));
            }
        }
    }
}

impl BufModule {
    /// Whether buf builds `file` as part of this module.
    pub fn contains(&self, file: &Path) -> bool {
        let is_in = |paths: &[PathBuf]| paths.iter().any(|path| file.starts_with(path));
        is_in(self.directories()) && !is_in(&self.excludes)
    }

    /// Returns the directories that contain the module's files.
    pub fn directories(&self) -> &[PathBuf] {
        if self.includes.is_empty() {
            std::slice::from_ref(&self.path)
        } else {
            &self.includes
        }
    }

    /// Takes over what the `earlier` state of this module skipped, for the paths that are gone. A branch that deletes
    /// an excluded directory also deletes its line.
    pub fn keep_skipping(&mut self, earlier: &Self, is_gone: impl Fn(&Path) -> bool) {
        let gone = |paths: &[PathBuf]| {
            paths
                .iter()
                .filter(|path| is_gone(path))
                .cloned()
                .collect_vec()
        };
        self.excludes.extend(gone(&earlier.excludes));
        self.breaking.ignore.extend(gone(&earlier.breaking.ignore));
    }

    /// Makes this module and the `earlier` one that it was moved from share its rules, for both of their paths.
    pub fn share_rules_with(&mut self, earlier: &mut Self) {
        for paths in self.breaking.path_lists() {
            let inside = paths.iter().flat_map(|path| path.strip_prefix(&self.path));
            paths.extend(inside.map(|path| earlier.path.join(path)).collect_vec());
        }
        earlier.version = self.version;
        earlier.breaking = self.breaking.clone();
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
    let Some(inside) =
        without_dots(path).filter(|inside| inside.is_relative() && !inside.has_root())
    else {
        let message = format!("`{}` is outside this file's directory", path.display());
        return Err(invalid(file, message));
    };
    // Unlike `join`, this adds no final slash for an empty path.
    let directory = file.parent().unwrap_or(Path::new(""));
    Ok(directory.components().chain(inside.components()).collect())
}

fn invalid(file: &Path, message: String) -> InputError {
    InputError::new(ErrorKind::Config, &Origin::from(file), message)
}
