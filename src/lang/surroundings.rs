//! Locates the schemas around a checked path, which can use its types.
//!
//! A check of `types/` does not load `api/`, but can break a route or a default there. Each language searches these files in
//! its own `engine::surroundings`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;

use super::engine::EngineOptions;
use crate::model::{Exclusions, is_test_or_third_party, with_slashes};
use crate::vfs::{TreeIndex, path_below};

/// The files that are outside the compared versions. Paths are relative to the top of the `index`.
pub struct Surroundings {
    /// The repository of the last version or, outside git, its root.
    pub index: TreeIndex,
    /// The last version.
    pub checked: PathBuf,
    /// The earlier versions that are saved in the same tree.
    saved: Vec<PathBuf>,
    exclusions: Arc<Exclusions>,
    checked_in_run: Arc<HashSet<PathBuf>>,
}

impl Surroundings {
    /// Returns `None` for an entry of a history, such as `v2.proto` or `1.4/`: the files around that are other versions.
    pub fn find(options: &EngineOptions) -> Option<Self> {
        let last = options.versions.len() - 1;
        let is_on_disk = |index: usize| !options.versions[index].origin.is_in_git();
        let version = &options.versions[last];
        if (version.number.is_some() || version.entry.is_some()) && is_on_disk(last) {
            return None;
        }
        let (index, checked) = match options.track(last) {
            Some(tracked) => (tracked.index().ok()?, tracked.path),
            None => in_root(options, last)?,
        };

        let earlier = (0..last).filter(|&version| is_on_disk(version));
        let saved = earlier.filter_map(|version| saved_path(options, version, &index, &checked));
        Some(Self {
            saved: saved.collect(),
            exclusions: Arc::clone(&options.exclusions),
            checked_in_run: Arc::clone(&options.checked_in_run),
            index,
            checked,
        })
    }

    pub fn contains(&self, path: &str) -> bool {
        let mut versions = self.saved.iter().chain([&self.checked]);
        !versions.any(|version| Path::new(path).starts_with(version))
    }

    /// Whether a file is outside the versions, and is neither excluded nor only for tests.
    pub fn has_live_file(&self, path: &str, namespace: &str) -> bool {
        let checked = &self.checked;
        let checks_tests = is_test_or_third_party(&format!("{}/", with_slashes(checked)), "");
        self.contains(path)
            && self.exclusions.may_affect_check(path.as_ref(), checked)
            && !self.exclusions.excludes_namespace(namespace)
            && (checks_tests || !is_test_or_third_party(path, namespace))
    }

    /// Whether this run checks the file at `path`, perhaps for another subject. That reports its breaks, with its own settings.
    pub fn is_checked_in_run(&self, path: &str) -> bool {
        let location = self.index.top.join(path).location();
        let mut around = location.ancestors();
        around.any(|outer| self.checked_in_run.contains(outer))
    }
}

/// Returns the path in `index` that an earlier version takes up. Outside git, that is its whole root:
/// `check api --against old/api` must not take the rest of `old/` for today's files.
fn saved_path(
    options: &EngineOptions,
    version: usize,
    index: &TreeIndex,
    checked: &Path,
) -> Option<PathBuf> {
    let top = index.top.location();
    if index.path_in_git.is_none()
        && let Some(root) = &options.roots[version]
        && let Some(root) = path_below(&top, &root.path)
        && !checked.starts_with(&root)
    {
        return Some(root);
    }
    path_below(&top, options.versions[version].origin.path().as_ref())
}

/// Returns the files in the root of a version, and its path among them. A root that is only the directory of a file can be
/// any directory, such as `Downloads/`.
fn in_root(options: &EngineOptions, version: usize) -> Option<(TreeIndex, PathBuf)> {
    let (tree, root) = options.trees[version]
        .as_ref()
        .zip(options.roots[version].as_ref())?;
    let place = tree.at(options.versions[version].origin.path());
    let path = tree.path_below(&root.path, &place.path)?;
    let directory = if place.is_dir().ok()? {
        &path
    } else {
        path.parent()?
    };
    if directory.as_os_str().is_empty() {
        return None;
    }
    Some((tree.index(&root.path).ok()?, path))
}
