//! The interface the pipeline uses to compare versions.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::found::FoundTypes;
use super::loader::VersionRoot;
use super::request::ComparisonRequest;
use super::result::ComparisonResult;
use crate::model::{
    Diagnostics, Exclusions, InputError, LevelPolicy, OldNew, Result, SchemaSize, Strategy, Version,
};
use crate::vfs::buf::BufWorkspaces;
use crate::vfs::{
    Archive, BranchTip, Cache, CheckedRevision, FileTree, MaxSize, OtherBranches, Repository,
    Snapshot, TrackedPath, TreePath, cached,
};

/// Compares the versions of a history in one language. Versions are identified by index, oldest
/// first. A version with no files in the language is treated as empty.
pub trait Engine: Sync {
    /// Compares two readable versions.
    fn compare(&self, request: &ComparisonRequest<'_>) -> ComparisonResult;

    /// Finds problems that prevent parts of the `proposed` version from being compared with the
    /// `existing` versions. Unchanged invalid files are ignored.
    fn validate(&self, existing: Range<usize>, proposed: usize) -> Validation;

    /// Returns the imports that the version at `proposed` adds for the types of its fields and methods, and
    /// that were not found. A language in which that is an error has none.
    fn new_missing_imports(&self, _proposed: usize) -> Vec<String> {
        Vec::new()
    }

    /// Counts a version's files and declarations. Returns `None` if it has no file set in this
    /// language.
    fn size(&self, index: usize) -> Option<SchemaSize>;

    /// Estimates the cost of comparing a version. Used to limit the size of the audit matrix.
    fn declaration_count(&self, index: usize) -> usize;
}

/// The result of [`Engine::validate`].
#[derive(Default)]
pub struct Validation {
    pub invalid_files: Vec<InvalidFile>,
    /// Violations found outside a comparison, such as a type that no longer resolves.
    pub results: Vec<ComparisonResult>,
    /// The notes on imports that only one of two compared versions resolves.
    pub one_sided_imports: Diagnostics,
    pub diagnostics: Diagnostics,
}

/// A source file with errors.
#[derive(Clone)]
pub struct InvalidFile {
    /// The index of the version containing the file.
    pub version: usize,
    pub name: String,
    /// The errors in the file. Never empty.
    pub errors: Vec<InputError>,
    /// Whether the file is in a test or vendor directory and no production file depends on it.
    pub is_test_only: bool,
}

/// Settings shared by all comparisons in a history.
#[derive(Clone)]
pub struct EngineOptions {
    /// The versions in the history, oldest first.
    pub versions: Vec<Arc<Version>>,
    /// The types to compare in each found version. Found versions are the commits that a transitive
    /// strategy found in git, and come first in `versions`.
    pub found: Vec<FoundTypes>,
    /// The full name of the only service to compare, with the types that it uses.
    pub service: Option<String>,
    pub levels: LevelPolicy,
    pub strategy: Strategy,
    pub mode: Mode,
    /// Whether the versions can stand for those in a registry. Commits and tags cannot: the registry's
    /// rules still apply to them, but do not predict whether it accepts the schema.
    pub has_verdict: bool,
    pub exclusions: Arc<Exclusions>,
    /// The absolute paths whose schemas this run checks, for any subject.
    pub checked_in_run: Arc<HashSet<PathBuf>>,
    /// Whether harmless additions can be counted instead of listed.
    pub is_brief: bool,
    /// The tree that each version was read from, if any.
    pub trees: Vec<Option<FileTree>>,
    pub roots: Vec<Option<VersionRoot>>,
    /// The `-I` directories.
    pub import_paths: Vec<PathBuf>,
    pub max_size: MaxSize,
    pub branches: BranchLookup,
    pub find_saved_past: FindSavedPast,
}

/// Searches the top of a commit for the saved versions of some of its files. No engine knows what a history looks like.
type FindSavedPast = fn(&TreePath, &[&str]) -> Result<SavedPast>;

/// For the path of a source file, the paths of its saved versions, newest first. All are relative to the repository.
pub type SavedPast = HashMap<String, Vec<String>>;

/// Finds the branches around the checked one. That depends on the CI system and the clone, of which no engine knows.
#[derive(Clone, Copy)]
pub struct BranchLookup {
    pub start: FindStart,
    pub others: FindOthers,
    pub releases: FindReleases,
}

type FindReleases = fn(&Repository) -> Result<Vec<BranchTip>>;

/// Returns the commit since which the changes in a working tree are the branch's own, if that is known.
type FindStart = fn(&TrackedPath) -> Result<Option<Snapshot>>;

/// Returns the branches that a revision will be merged with, and that have diverged from a baseline commit.
type FindOthers = fn(&Arc<Repository>, CheckedRevision<'_>, &str) -> Result<OtherBranches>;

/// Which versions are treated as proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Only the last version.
    Check,
    /// Each version in turn.
    Audit,
}

impl EngineOptions {
    /// Returns the proposed version so that an audit report can name it. Returns `None` in check
    /// mode.
    pub fn later_version(&self, index: usize) -> Option<Arc<Version>> {
        match self.mode {
            Mode::Check => None,
            Mode::Audit => Some(Arc::clone(&self.versions[index])),
        }
    }

    /// Whether a version is a commit that a transitive strategy found in git, and may be loaded only in
    /// part.
    pub fn is_found(&self, index: usize) -> bool {
        index < self.found.len()
    }

    /// Returns the indices of the versions before `index`, except the found versions. Those are loaded
    /// only in part, and must not affect how the other versions are compared with each other.
    pub fn full_versions_before(&self, index: usize) -> Range<usize> {
        self.found.len().min(index)..index
    }

    /// Whether a version is the one that a check is about. The existing versions are also compared with each
    /// other, but only to find the one that introduced a break, which needs neither fixes nor a search of git.
    pub fn is_proposed(&self, index: usize) -> bool {
        self.mode == Mode::Check && index + 1 == self.versions.len()
    }

    /// Locates a version in its repository. `None` outside git.
    pub fn track(&self, index: usize) -> Option<TrackedPath> {
        let path = self.versions[index].origin.path();
        self.trees[index].as_ref()?.track(path.as_ref()).ok()?
    }

    /// Opens the git history of the old version, if it is a commit or a saved baseline. A version in a history
    /// directory has its past beside it.
    pub fn archive(&self, indices: OldNew<usize>) -> Result<Option<Archive>> {
        let trees = self.trees_of(indices);
        let old = &self.versions[indices.old];
        let is_alone = indices.old == 0 && old.number.is_none();
        match trees.old {
            Some(tree) if is_alone && tree.is_disk_or_index() => {
                tree.archive_of_saved(old.origin.path().as_ref())
            }
            Some(tree) => {
                let workspaces = BufWorkspaces::below(tree.at(""));
                let is_built = move |path: &str| workspaces.around(path.as_ref()).is_some();
                let mut archive = FileTree::archive(trees);
                if let Some(archive) = &mut archive {
                    archive.is_built_by_buf = Some(Box::new(is_built));
                }
                Ok(archive)
            }
            None => Ok(None),
        }
    }

    /// Opens the git history of the new version, unless that is a numbered one, which has its past beside it. A set that
    /// was built outside the repository has the history of its baseline.
    pub fn archive_of_sources(&self, indices: OldNew<usize>) -> Result<Option<Archive>> {
        let of_commit = FileTree::archive(self.trees_of(indices));
        if of_commit.is_some() || self.versions[indices.new].number.is_some() {
            return Ok(of_commit);
        }
        for index in [indices.new, indices.old] {
            if let Some(tree) = self.trees[index]
                .as_ref()
                .filter(|tree| tree.is_disk_or_index())
                && let path = self.versions[index].origin.path()
                && let Some(archive) = tree.archive_of_saved(path.as_ref())?
            {
                return Ok(Some(archive));
            }
        }
        Ok(None)
    }

    /// Returns the commit of `archive` where the branch starts, unless the new version is a commit.
    pub fn branch_start(
        &self,
        indices: OldNew<usize>,
        archive: &Archive,
    ) -> Result<Option<Arc<str>>> {
        let OldNew { old, new } = self.trees_of(indices);
        let mut tracked = match new {
            Some(new) if !new.is_disk_or_index() => return Ok(None),
            Some(new) => new.track(self.versions[indices.new].origin.path().as_ref())?,
            None => None,
        };
        // A set can come from a pipe, or from a directory outside the repository.
        if tracked.is_none()
            && let Some(old) = old
        {
            tracked = old
                .workspace()
                .try_track(archive.repository().directory())?;
        }
        let Some(tracked) = tracked else {
            return Ok(None);
        };
        Ok((self.branches.start)(&tracked)?.and_then(|start| start.commit))
    }

    /// Returns the diverged branches that the change will be merged with. A saved baseline has none.
    pub fn other_branches(&self, archive: &Archive) -> Result<OtherBranches> {
        let Some(base) = archive.baseline_commit() else {
            return Ok(OtherBranches::default());
        };
        let (repository, checked) = (archive.repository(), archive.checked());
        let key = repository.git_dir.join(&*base).join(checked.name());
        self.for_all_subjects(&key, || (self.branches.others)(repository, checked, &base))
    }

    /// Returns the last release of each line, which can be on a branch that is never merged.
    pub fn last_releases(&self, archive: &Archive) -> Result<Arc<[BranchTip]>> {
        let repository = archive.repository();
        self.for_all_subjects(&repository.git_dir, || {
            (self.branches.releases)(repository).map(Arc::from)
        })
    }

    /// Each of hundreds of subjects would go through all refs again.
    fn for_all_subjects<T: Clone + Send + 'static>(
        &self,
        key: &Path,
        find: impl FnOnce() -> Result<T>,
    ) -> Result<T> {
        match self.trees.iter().flatten().next() {
            Some(tree) => cached(
                &tree.workspace().disk().at("").fact(Cache::default),
                key,
                find,
            ),
            None => find(),
        }
    }

    /// Returns the saved versions that the `baseline` has of its `sources`, if it is a commit.
    pub fn saved_past(&self, baseline: usize, sources: &[&str]) -> Result<SavedPast> {
        match &self.trees[baseline] {
            Some(tree) if !tree.is_disk_or_index() => (self.find_saved_past)(&tree.at(""), sources),
            _ => Ok(SavedPast::default()),
        }
    }

    pub fn trees_of(&self, indices: OldNew<usize>) -> OldNew<Option<&FileTree>> {
        indices.map(|index| self.trees[index].as_ref())
    }
}
