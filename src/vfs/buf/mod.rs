//! The modules that buf's own files declare.
//!
//! A team that builds with buf has already said where its imports come from, so a check needs no guess, and no
//! settings. `config` parses the files, and `superseded` recognizes a module that moves without a trace in git.
//! `dependencies` holds what `lock` reads from `buf.lock` against buf's `module_cache`.

mod config;
mod lock;
mod module_cache;
mod dependencies;
mod superseded;

use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use config::{BUF_FILES, BreakingSection, BufConfig, BufModule, BufVersion, MODULE_FILES};
pub use dependencies::Dependencies;
pub use module_cache::ModuleCache;
pub(super) use superseded::switched_files;

use super::cache::{Cache, memoized};
use super::max_size::MaxSize;
use super::paths::{absolute_path, without_dots};
use super::tree::TreePath;
use crate::model::{OldNew, is_test_or_third_party, is_unstable, with_slashes};
use crate::parallel;

/// What each directory's own buf files say, if it has any.
type ByDirectory<T> = Cache<PathBuf, Option<Arc<T>>>;

/// Finds the buf workspaces in one version of a directory tree. All paths are relative to its top.
pub struct BufWorkspaces {
    top: TreePath,
    /// Shared by all users of the tree, since each version is resolved several times in a run.
    by_directory: Arc<ByDirectory<BufConfig>>,
    dependencies: Arc<ByDirectory<Dependencies>>,
}

impl BufWorkspaces {
    pub fn below(top: TreePath) -> Self {
        Self {
            by_directory: top.fact(Cache::default),
            dependencies: top.fact(Cache::default),
            top,
        }
    }

    /// Returns the workspace in which buf builds `file`, if a module contains it.
    ///
    /// As in buf, a `buf.work.yaml` or a `buf.yaml` of version 2 ends the search. An older `buf.yaml` is a single
    /// module, and stands alone unless a workspace above it lists that module.
    pub fn around(&self, file: &Path) -> Option<Arc<BufConfig>> {
        let mut single_module = None;
        for directory in file.ancestors().skip(1) {
            let Some(config) = self.at(directory) else {
                continue;
            };
            if config.module_of(file).is_none() {
                continue;
            }
            if config.is_workspace() {
                return Some(config);
            }
            single_module.get_or_insert(config);
        }
        single_module
    }

    /// Returns what the buf file in `directory` declares.
    pub fn at(&self, directory: &Path) -> Option<Arc<BufConfig>> {
        // This runs for each directory above each file, so a known one costs no allocation.
        let known = parallel::lock(&self.by_directory).get(directory).cloned();
        let read = || self.read(directory).map(Arc::new);
        known.unwrap_or_else(|| memoized(&self.by_directory, directory.to_owned(), read))
    }

    /// Returns `None` if the `workspace` has no lock.
    pub fn dependencies(&self, workspace: &BufConfig) -> Option<Arc<Dependencies>> {
        let read = || Dependencies::read(&self.top, workspace).map(Arc::new);
        memoized(&self.dependencies, workspace.directory().to_owned(), read)
    }

    /// An invalid file declares no modules. buf itself reports it, and a team that has left buf must not be stopped.
    fn read(&self, directory: &Path) -> Option<BufConfig> {
        let text = |file: &Path| {
            // Most directories have none of these files, and a failed read inspects all of its parents.
            let file = self
                .top
                .join(without_dots(file).filter(|file| !file.has_root())?);
            file.tree.real_path(&file.path).ok()??;
            file.read(MaxSize::default()).ok()
        };
        let files = BUF_FILES.map(|name| directory.join(name));
        let (path, bytes) = files.iter().find_map(|file| Some((file, text(file)?)))?;
        BufConfig::parse(path, &bytes, |file| Ok(text(file))).ok()
    }
}

/// Whether `file` would be exempt as test or third-party code, but a module names its directory, and `buf breaking`
/// does not ignore it. The old workspace decides if the new one lacks the file.
///
/// A `buf.yaml` that is itself in such a directory came with the fixture or the library, and does not count.
pub fn is_enforced_by_buf(file: OldNew<TreePath>, package: &str) -> bool {
    let is_exempt = |path: &Path| is_test_or_third_party(&with_slashes(path), package);
    let judge = |TreePath { tree, path }: TreePath| {
        let top = tree
            .root_around(&path)
            .or_else(|| absolute_path(Path::new(".")))?;
        let path = tree.path_below(&top, &path)?;
        let config = BufWorkspaces::below(tree.at(top)).around(&path)?;
        let module = config.module_of(&path)?;

        let is_ignored = module.checks().all(|check| {
            check.ignore.iter().any(|ignored| path.starts_with(ignored))
                || (check.ignore_unstable_packages && is_unstable(package))
        });
        let mut names = module
            .directories()
            .iter()
            .flat_map(|directory| path.strip_prefix(directory));
        Some(!is_ignored && !is_exempt(&config.files[0]) && names.any(|name| !is_exempt(name)))
    };
    judge(file.new).or_else(|| judge(file.old)).unwrap_or(false)
}
