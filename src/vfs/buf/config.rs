//! Reads `buf.yaml` and `buf.work.yaml`.
//!
//! Each format version lists modules and resolves paths differently. This module normalizes them to
//! [`BufModule`]s, whose paths are relative to the same directory as the path of the file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use encoding_rs::UTF_8;
use itertools::{Either, Itertools, chain};
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_saphyr::UserMessageFormatter;

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::paths::without_dots;

/// The names of a module's file. As in buf, the older name only counts if the newer one is missing.
pub const MODULE_FILES: [&str; 2] = ["buf.yaml", "buf.mod"];
/// The names of all of buf's files, in order of precedence within a directory.
pub const BUF_FILES: [&str; 4] = ["buf.work.yaml", "buf.work", "buf.yaml", "buf.mod"];

/// The maximum size of a file together with those that it names. That is room for 60,000 lint exceptions.
const MAX_MIB: usize = 4;

/// The limits of the YAML parser, after expanding the aliases. It keeps a copy of each event for each anchor around
/// it, so its memory is the product of the two. The keys of buf are at most six levels deep.
const MAX_EVENTS: usize = 200_000;
const MAX_DEPTH: usize = 12;

/// The limit on the work to translate all modules. Its unit is a path that turns out to be in another module.
const MAX_WORK: usize = 1_000_000;
/// So there can be 2,000 modules, or 20,000 rules and paths in their `breaking` sections.
const WORK_PER_SECTION: usize = 500;
const WORK_PER_ENTRY: usize = 50;

/// Keys that do not affect `buf breaking`.
const UNRELATED_KEYS: [&str; 1] = ["lint"];

/// What a `buf.yaml` says, or a `buf.work.yaml` together with the files of its modules.
#[derive(Debug, Default)]
pub struct BufConfig {
    /// The files that were read.
    pub files: Vec<PathBuf>,
    pub modules: Vec<BufModule>,
    /// The names of the modules in buf's registry, for those that have one.
    pub names: Vec<String>,
    pub has_dependencies: bool,
    /// Describes the keys and paths that were left out.
    pub notes: Vec<String>,
    /// The totals so far, for [`MAX_MIB`] and [`MAX_WORK`].
    bytes: usize,
    work: usize,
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
    /// The rules of each [policy](https://buf.build/docs/bsr/checks/policies). buf runs each as a check of its own, to
    /// which nothing in `breaking` applies.
    pub policies: Vec<BreakingSection>,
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
    name: Option<String>,
    deps: Vec<IgnoredAny>,
    /// The modules of a `buf.work.yaml`.
    directories: Vec<PathBuf>,
    /// The modules of a v2 `buf.yaml`.
    modules: Vec<ModuleSection>,
    /// The single module of a v1 or v1beta1 `buf.yaml`.
    build: BuildSection,
    breaking: BreakingSection,
    policies: Vec<PolicyEntry>,
    #[serde(flatten)]
    others: OtherKeys,
}

#[derive(Deserialize)]
#[serde(expecting = "keys such as `policy`")]
struct PolicyEntry {
    /// A file, or a name in buf's registry.
    policy: PathBuf,
    /// Only has `ignore` and `ignore_only`. In buf 1.76, their paths are relative to each module.
    #[serde(flatten)]
    exceptions: BreakingSection,
    /// What the file says, if it could be read.
    #[serde(skip)]
    rules: Option<BreakingSection>,
}

#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `path`")]
struct ModuleSection {
    name: Option<String>,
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

    /// Returns the directory of the file that declares the modules.
    pub fn directory(&self) -> &Path {
        self.files[0].parent().unwrap_or(Path::new(""))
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

    /// Parses the file at `path`. `read` returns the file of a module or a policy, or `None` if there is no such
    /// file. The path of a policy can lead anywhere.
    pub fn parse(
        path: &Path,
        bytes: &[u8],
        read: impl Fn(&Path) -> Result<Option<Vec<u8>>>,
    ) -> Result<Self> {
        let mut config = Self::default();
        let mut file = config.read(path, bytes)?;
        if file.directories.is_empty() {
            config.read_policies(path, &mut file.policies, read)?;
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
        let file = self.decode(path, bytes)?;
        self.note_keys(&file.others);
        self.note_keys(&file.build.others);
        Ok(file)
    }

    fn decode(&mut self, path: &Path, bytes: &[u8]) -> Result<BufFile> {
        self.bytes += bytes.len();
        self.check_limits(path)?;
        let file: Option<BufFile> = from_yaml(bytes)
            // The default wording advises programmers on the parser's options.
            .map_err(|error| invalid(path, error.render_with_formatter(&UserMessageFormatter)))?;
        self.files.push(path.to_owned());
        Ok(file.unwrap_or_default())
    }

    /// Reads the files of the `policies` in the `buf.yaml` at `path`.
    ///
    /// Their errors are not shown, because a branch could name any file in order to have it quoted.
    fn read_policies(
        &mut self,
        path: &Path,
        policies: &mut [PolicyEntry],
        read: impl Fn(&Path) -> Result<Option<Vec<u8>>>,
    ) -> Result<()> {
        for entry in policies {
            let place = path.with_file_name("").join(&entry.policy);
            let place = without_dots(&place).unwrap_or(place);
            if let Ok(Some(bytes)) = read(&place) {
                entry.rules = self.decode(&place, &bytes).ok().map(|file| file.breaking);
            }
            self.work += WORK_PER_SECTION;
            self.check_limits(path)?;
            if entry.rules.is_none() {
                let policy = entry.policy.display();
                self.notes.push(format!(
                    "cannot read the policy `{policy}`, so the exceptions under `breaking` do not apply"
                ));
            }
        }
        Ok(())
    }

    fn check_limits(&self, path: &Path) -> Result<()> {
        if self.bytes <= MAX_MIB << 20 && self.work <= MAX_WORK {
            return Ok(());
        }
        let message = format!(
            "buf's files exceed {MAX_MIB} MiB, or have too many modules, breaking rules and paths"
        );
        Err(invalid(path, message).help("in long lists, name directories instead of their files"))
    }

    /// Adds the modules of the `buf.yaml` at `path`.
    fn add_modules(&mut self, path: &Path, file: BufFile) -> Result<()> {
        self.names.extend(file.name);
        self.has_dependencies |= !file.deps.is_empty();

        // Only version 2 lists its modules, and even there the list is optional.
        let sections = if file.modules.is_empty() {
            Either::Left(file.build.into_modules(&file.breaking))
        } else {
            Either::Right(file.modules.into_iter())
        };

        for section in sections {
            // A module's `breaking` section replaces the top-level section rather than extending
            // it.
            let mut breaking = section.breaking;
            if breaking == BreakingSection::default() {
                breaking = file.breaking.clone();
            }
            self.note_keys(&section.others);
            self.names.extend(section.name);

            let directory = resolve(path, &section.path)?;
            let mut policies = Vec::new();
            for entry in &file.policies {
                let rules = entry.rules_for(&section.path, &breaking);
                policies.push(self.resolve_rules(rules, &directory, path)?);
            }
            let module = BufModule {
                version: file.version,
                includes: self.paths_in(&directory, path, &section.includes)?,
                excludes: self.paths_in(&directory, path, &section.excludes)?,
                breaking: self.resolve_rules(breaking, &directory, path)?,
                policies,
                path: directory,
            };
            self.modules.push(module);
        }
        Ok(())
    }

    fn resolve_rules(
        &mut self,
        mut rules: BreakingSection,
        module: &Path,
        file: &Path,
    ) -> Result<BreakingSection> {
        self.note_keys(&rules.others);
        let names =
            rules.used.len() + rules.except.len() + rules.ignore_only.len() + rules.others.len();
        self.work += WORK_PER_SECTION + WORK_PER_ENTRY * names;
        for paths in rules.path_lists() {
            *paths = self.paths_in(module, file, paths)?;
        }
        self.check_limits(file)?;
        Ok(rules)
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
        self.work += paths.len() + WORK_PER_ENTRY * applied.len();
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

impl PolicyEntry {
    /// Returns the rules for the module at `directory`. A team leaves to a policy what it excepts from its own
    /// `breaking` section, so that section without its exceptions stands for a policy that cannot be read.
    fn rules_for(&self, directory: &Path, breaking: &BreakingSection) -> BreakingSection {
        let mut rules = self.rules.clone().unwrap_or_else(|| BreakingSection {
            used: breaking.used.clone(),
            ..BreakingSection::default()
        });
        rules.ignore.clone_from(&self.exceptions.ignore);
        rules.ignore_only.clone_from(&self.exceptions.ignore_only);
        rules.below(directory)
    }
}

impl BufModule {
    /// Returns the module's own rules and its policies. A change must pass each of them.
    pub fn checks(&self) -> impl Iterator<Item = &BreakingSection> {
        chain([&self.breaking], &self.policies)
    }

    fn checks_mut(&mut self) -> impl Iterator<Item = &mut BreakingSection> {
        chain([&mut self.breaking], &mut self.policies)
    }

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
        for (now, then) in self.checks_mut().zip(earlier.checks()) {
            now.ignore.extend(gone(&then.ignore));
        }
    }

    /// Makes this module and the `earlier` one that it was moved from share its rules, for both of their paths.
    pub fn share_rules_with(&mut self, earlier: &mut Self) {
        let directory = self.path.clone();
        for paths in self.checks_mut().flat_map(BreakingSection::path_lists) {
            let inside = paths.iter().flat_map(|path| path.strip_prefix(&directory));
            paths.extend(inside.map(|path| earlier.path.join(path)).collect_vec());
        }
        earlier.version = self.version;
        earlier.breaking = self.breaking.clone();
        earlier.policies.clone_from(&self.policies);
    }
}

impl BreakingSection {
    /// Returns all path lists in `ignore` and `ignore_only`.
    fn path_lists(&mut self) -> impl Iterator<Item = &mut Vec<PathBuf>> {
        self.ignore_only.values_mut().chain([&mut self.ignore])
    }

    /// Puts `directory` before each path.
    fn below(mut self, directory: &Path) -> Self {
        for path in self.path_lists().flatten() {
            *path = directory.join(&*path);
        }
        self
    }
}

impl BuildSection {
    /// Converts to v2 modules, one per root.
    fn into_modules(mut self, breaking: &BreakingSection) -> impl Iterator<Item = ModuleSection> {
        if self.roots.is_empty() {
            self.roots.push(PathBuf::new());
        }
        self.roots.into_iter().map(move |root| ModuleSection {
            // Unlike `excludes`, the paths in `breaking` are relative to the import root.
            breaking: breaking.clone().below(&root),
            path: root,
            excludes: self.excludes.clone(),
            ..ModuleSection::default()
        })
    }
}

pub(super) fn from_yaml<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Box<serde_saphyr::Error>> {
    let limits = serde_saphyr::options! {
        with_snippet: false,
        emit_comments: false,
        budget: serde_saphyr::budget! {
            max_events: MAX_EVENTS,
            max_depth: MAX_DEPTH,
            max_total_scalar_bytes: MAX_MIB << 20,
        },
    };
    let (text, ..) = UTF_8.decode(bytes);
    serde_saphyr::from_str_with_options(&text, limits).map_err(Box::new)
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
