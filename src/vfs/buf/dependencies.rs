//! The dependencies of one version of a workspace: what its locks pin, and which of that buf's cache has.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::{Itertools, chain};

use super::config::{BufConfig, MODULE_FILES};
use super::lock::{self, Pin};
use super::module_cache::ModuleCache;
use crate::model::{InputError, OldNew, operand, with_lf, with_slashes};
use crate::shell::CommandLine;
use crate::vfs::file_names::LOCK_FILE;
use crate::vfs::max_size::MaxSize;
use crate::vfs::tree::TreePath;
use crate::wording;

/// The default stands for a version without a lock.
#[derive(Debug, Default)]
pub struct Dependencies {
    /// The directory of the workspace, from the top of its tree.
    pub workspace: Arc<PathBuf>,
    /// By name. A module of the workspace overrides a pin of its name, which is then left out.
    pub modules: BTreeMap<String, PinnedModule>,
    /// Why the pins of a lock are unknown.
    pub damage: Option<InputError>,
    /// Equal for two versions that pin the same commits, and have the same damaged locks.
    pub digest: String,
    /// The command with which buf downloads the `modules`, at the top of the repository.
    pub download: CommandLine,
}

#[derive(Debug, Default)]
pub struct PinnedModule {
    /// Several, if the locks of a workspace disagree.
    pub commits: BTreeSet<String>,
    /// Before version 2, each module has a lock, and the workspace shares their pins. Empty for an image.
    pub pins: Vec<Pin>,
    /// Its directory in the [cache](ModuleCache::top), if that has it.
    pub files: Option<String>,
}

impl Dependencies {
    /// Returns `None` if the workspace has no lock.
    pub(super) fn read(top: &TreePath, config: &BufConfig) -> Option<Self> {
        let is_module_file = |file: &&PathBuf| MODULE_FILES.iter().any(|name| file.ends_with(name));
        let module_files = config.files.iter().filter(is_module_file);
        let mut paths = module_files
            .map(|file| file.with_file_name(LOCK_FILE))
            .collect_vec();
        // If git cannot tell whether a lock exists, reading it says why.
        paths.retain(|path| top.join(path).exists() != Ok(false));
        if paths.is_empty() {
            return None;
        }
        let mut dependencies = Self {
            workspace: Arc::new(config.directory().to_owned()),
            download: download_command(top, config.directory()),
            ..Self::default()
        };

        let (mut pins, mut contents) = (Vec::new(), String::new());
        for path in paths {
            let file = top.join(&path);
            let (origin, bytes) = (
                file.tree.editable(&file.path),
                file.read(MaxSize::default()),
            );
            let text_digest = wording::short_hash(with_lf(bytes.as_deref().unwrap_or_default()));
            match bytes.and_then(|bytes| lock::parse(&path, &origin, &bytes)) {
                Ok(more) => pins.extend(more),
                Err(error) => {
                    dependencies.damage.get_or_insert(error);
                    contents += &text_digest;
                }
            }
        }
        pins.retain(|pin| !config.names.contains(&pin.module));

        let cache = ModuleCache::locate(&top.tree.repositories().environment);
        let by_module = pins.into_iter().into_group_map_by(|pin| pin.module.clone());
        for (name, pins) in BTreeMap::from_iter(by_module) {
            let commits: BTreeSet<_> = pins.iter().map(|pin| pin.commit.clone()).collect();
            contents.extend(chain([&name], &commits).map(String::as_str));
            let files = cache.as_ref().and_then(|cache| cache.files_of(&pins));
            let module = PinnedModule {
                commits,
                pins,
                files,
            };
            dependencies.modules.insert(name, module);
        }
        if !contents.is_empty() {
            dependencies.digest = wording::short_hash(contents);
        }
        Some(dependencies)
    }

    /// Returns the dependencies of an image, given the module and the commit that it records for each import.
    pub fn of_image<'p>(pins: impl Iterator<Item = &'p (String, String)>) -> Self {
        let mut dependencies = Self::default();
        for (name, commit) in pins {
            let module = dependencies.modules.entry(name.clone()).or_default();
            module.commits.insert(commit.clone());
        }
        dependencies
    }

    /// Whether the module `name` is pinned, but not in the cache.
    pub fn lacks(&self, name: &str) -> bool {
        let module = self.modules.get(name);
        module.is_some_and(|module| module.files.is_none())
    }

    pub fn lacks_any(&self) -> bool {
        self.modules.keys().any(|name| self.lacks(name))
    }

    /// Returns the names of the modules that `other` does not pin.
    pub fn modules_besides<'d>(&'d self, other: &'d Self) -> impl Iterator<Item = &'d String> {
        let names = self.modules.keys();
        names.filter(|name| !other.modules.contains_key(*name))
    }

    /// Returns the names of the old modules that have another commit or are gone. Any added module can provide the
    /// imports of one that is gone, and then counts too.
    pub fn updated(OldNew { old, new }: OldNew<&Self>) -> Vec<&String> {
        let commits = |name| Some(&new.modules.get(name)?.commits);
        let changed = old
            .modules
            .iter()
            .filter(|(name, module)| commits(*name) != Some(&module.commits));
        let mut updated = changed.map(|(name, _)| name).collect_vec();
        if old.damage.is_some() || old.modules_besides(new).next().is_some() {
            updated.extend(new.modules_besides(old));
        }
        updated
    }
}

/// buf cannot find a commit by a short hash, unless it is recent.
fn download_command(top: &TreePath, workspace: &Path) -> CommandLine {
    // A commit only records the commit of a submodule, so buf must read that one.
    let (git, place) = match top.tree.submodule_around(&top.join(workspace).path) {
        Some((submodule, place)) => (submodule.join(".git"), place),
        None if top.tree.root_around(&top.path).is_some() => {
            (".git".into(), top.tree.at(workspace))
        }
        None => (".git".into(), top.join(workspace)),
    };
    let (git, directory) = (operand(&with_slashes(&git)), with_slashes(&place.path));
    let commit = place.tree.snapshot().and_then(|tree| tree.commit.as_ref());
    let input = match (commit, &*directory) {
        (Some(commit), "") => Some(format!("{git}#ref={commit}")),
        (Some(commit), _) => Some(format!("{git}#ref={commit},subdir={directory}")),
        (None, "" | ".") => None,
        (None, _) => Some(operand(&directory)),
    };
    CommandLine::new("buf", ["build"]).with(input)
}
