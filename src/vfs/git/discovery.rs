//! Finds the repository that contains a path.
//!
//! A check can span many directories and even several repositories. Directories in the same
//! repository share one [`Repository`], including its processes and caches.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, Mutex};

use super::command::{failure_reason, git_command};
use super::processes::{CommandCache, Reply};
use super::repository::{Repository, canonical};
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};
use crate::shell::CommandLine;
use crate::vfs::cache::{Cache, cached};
use crate::vfs::disk;
use crate::vfs::environment::Environment;
use crate::vfs::file_names::FileTypes;
use crate::vfs::paths::{absolute_path, is_in_git_directory, origin_of, repository_top};
use crate::vfs::revision::GitPath;
use crate::wording::NAME_A_BASELINE;

/// A cache of open repositories.
#[derive(Debug)]
pub struct Repositories {
    pub environment: Environment,
    pub file_types: FileTypes,
    /// See [`Self::set_checked`].
    pub(in crate::vfs) checked: Mutex<Vec<PathBuf>>,
    commands: Arc<CommandCache>,
    by_directory: Cache<PathBuf, Arc<Repository>>,
    by_top: Cache<PathBuf, Arc<Repository>>,
}

/// A path within a specific repository.
pub struct LocatedPath {
    pub repository: Arc<Repository>,
    /// The path relative to the repository root.
    pub path: PathBuf,
}

impl Repositories {
    pub fn new(environment: &Environment, file_types: FileTypes) -> Self {
        Self {
            environment: environment.clone(),
            file_types,
            checked: Mutex::new(vec![PathBuf::from(".")]),
            commands: Arc::default(),
            by_directory: Cache::default(),
            by_top: Cache::default(),
        }
    }

    /// Whether `GIT_WORK_TREE` is set, in which case the working tree need not contain `.git`.
    pub fn has_explicit_work_tree(&self) -> bool {
        self.environment.get_os("GIT_WORK_TREE").is_some()
    }

    /// Opens the repository that contains a directory. Fails if there is none.
    pub fn open(&self, directory: &Path) -> Result<Arc<Repository>> {
        cached(&self.by_directory, directory, || {
            let repository = self.discover(directory)?;

            // Reuse the repository if it was already opened from a different directory.
            let top = repository.directory().to_owned();
            cached(&self.by_top, &top, || Ok(Arc::new(repository)))
        })
    }

    /// Opens the repository rooted exactly at `top`, if any.
    pub fn open_at_top(&self, top: &Path) -> Result<Option<Arc<Repository>>> {
        if !disk::exists(&top.join(".git"))? {
            return Ok(None);
        }
        match self.try_locate(top)? {
            Some(located) if located.path.as_os_str().is_empty() => Ok(Some(located.repository)),
            _ => Ok(None),
        }
    }

    /// Opens the repository that contains a path. The path does not have to exist.
    pub fn locate(&self, path: &GitPath) -> Result<LocatedPath> {
        match path {
            GitPath::FromTop(path) => Ok(LocatedPath {
                repository: self.open(Path::new("."))?,
                path: path.clone(),
            }),
            GitPath::OnDisk(path) => self.locate_on_disk(path),
        }
    }

    /// Like [`Self::locate`], but takes an on-disk path and returns `None` outside a repository.
    pub fn try_locate(&self, path: &Path) -> Result<Option<LocatedPath>> {
        match self.locate_on_disk(path) {
            Ok(located) => Ok(Some(located)),
            Err(error) if error.kind == ErrorKind::NoRepository => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Fails unless `path` is inside a working tree.
    fn locate_on_disk(&self, path: &Path) -> Result<LocatedPath> {
        let absolute = absolute_path(path).unwrap_or_else(|| path.to_owned());

        // Git has to run in a directory that exists, but the path may have been deleted.
        let nearest_directory = absolute.ancestors().find(|ancestor| ancestor.is_dir());
        let directory = nearest_directory.unwrap_or(Path::new("."));
        let repository = match self.open(directory) {
            Err(error) if self.is_outside(directory) => {
                let origin = Origin::from(path);
                let message = format!("`{origin}` is stored outside a git repository");
                return Err(InputError::new(error.kind, &origin, message).help(NAME_A_BASELINE));
            }
            opened => opened?,
        };

        let Some(from_top) = repository.path_from_top(&absolute) else {
            let message = "is not in a working tree";
            let error = InputError::new(ErrorKind::NoRepository, &Origin::from(path), message);
            return Err(error.help("use a path relative to the repository root: `git:REF:PATH`"));
        };
        Ok(LocatedPath {
            repository,
            path: from_top,
        })
    }

    /// Whether the working directory is in a usable repository, but `directory` is in none. Bazel's
    /// `bazel-bin` is a symlink to such a directory.
    fn is_outside(&self, directory: &Path) -> bool {
        repository_top(&canonical(directory)).is_none() && self.open(Path::new(".")).is_ok()
    }

    /// Runs git to find the repository containing `directory`.
    fn discover(&self, directory: &Path) -> Result<Repository> {
        let directory = self.skip_embedded_repositories(canonical(directory))?;
        // Starting git takes longer than comparing two small files. A bare repository has a `HEAD`.
        let has_marker = |above: &Path| {
            [".git", "HEAD"]
                .iter()
                .any(|name| above.join(name).symlink_metadata().is_ok())
        };
        if directory.is_absolute()
            && !self.has_explicit_work_tree()
            && !directory.ancestors().any(has_marker)
        {
            return Err(no_repository(&directory));
        }
        let reply = self.commands.run(self.discovery_command(&directory))?;

        // In a bare repository, `--show-toplevel` fails, but only after the git directory is
        // printed.
        let is_bare = reply.stderr.contains("must be run in a work tree");
        if !reply.status.success() && !is_bare {
            return Err(discovery_error(&directory, &reply));
        }

        // Git prints the git directory, then the working tree root:
        //
        //     /home/ada/shop/.git
        //     /home/ada/shop
        let mut paths = reply.stdout.lines().map(|line| canonical(Path::new(line)));
        let Some(git_dir) = paths.next() else {
            return Err(discovery_error(&directory, &reply));
        };
        let top = paths.next();

        // A git directory that isn't named `.git` may come from untrusted files, such as an
        // unpacked archive. Its configuration could run filters on a working tree, so require it to
        // be bare.
        if top.is_some() && directory.starts_with(&git_dir) && !is_in_git_directory(&git_dir) {
            let origin = origin_of(&git_dir);
            let message = "this git directory is not trusted: it is neither bare nor named `.git`";
            let error = InputError::new(ErrorKind::NoRepository, &origin, message);
            return Err(error.help("run protoward in a clone of the repository"));
        }

        let commands = Arc::clone(&self.commands);
        Ok(Repository::new(
            top,
            git_dir,
            &self.environment,
            self.file_types,
            commands,
        ))
    }

    /// Returns a safe starting point for git's discovery: either `directory` or its working tree
    /// root.
    ///
    /// Git treats any directory with `HEAD`, `objects/` and `refs/` as a repository, even if a pull
    /// request added those files. It never tracks `.git`, so that name can be trusted.
    /// `safe.bareRepository=explicit` would require git 2.38 and reject real bare repositories.
    fn skip_embedded_repositories(&self, directory: PathBuf) -> Result<PathBuf> {
        let Some(top) = repository_top(&directory) else {
            return Ok(directory);
        };

        let from_top = directory.strip_prefix(&top).unwrap_or(Path::new(""));
        // Look for a `HEAD` file between `directory` and the root. A tracked directory with one is part
        // of the checkout. An untracked one may be a real bare repository.
        let mut may_be_bare = false;
        for candidate in from_top.ancestors() {
            let is_top = candidate.as_os_str().is_empty();
            if is_top || disk::file_type(&top.join(candidate).join("HEAD"))?.is_none() {
                continue;
            }
            if self.open(&top)?.is_tracked(candidate)? {
                return Ok(top);
            }
            may_be_bare = true;
        }

        // Starting at the root lets all directories share one cached command. That shortcut is only
        // valid if git would find the same repository from `directory`.
        let has_ceiling = self.environment.get_os("GIT_CEILING_DIRECTORIES").is_some();
        if may_be_bare || has_ceiling || self.has_explicit_work_tree() {
            return Ok(directory);
        }
        Ok(top)
    }

    /// Builds the command that prints the git directory and working tree root for `directory`,
    /// which must be canonical.
    fn discovery_command(&self, directory: &Path) -> Command {
        let args = ["rev-parse", "--absolute-git-dir", "--show-toplevel"];
        let mut command = git_command(directory, &args);

        // Git hooks inherit `GIT_DIR`. On its own, it makes git treat `directory` as the working
        // tree root, so only forward it along with a `GIT_WORK_TREE` that contains `directory`.
        if let Some(top) = self.environment.get_os("GIT_WORK_TREE")
            && let Some(git_dir) = self.environment.get_os("GIT_DIR")
        {
            let top = canonical(Path::new(top));
            if directory.starts_with(&top) {
                command.env("GIT_DIR", canonical(Path::new(git_dir)));
                command.env("GIT_WORK_TREE", top);
            }
        }
        command
    }
}

fn no_repository(directory: &Path) -> InputError {
    let message = "nothing to compare with: this is not a git repository";
    let help = "pass `--against OLD`; in a directory of numbered versions, run `protoward check .`";
    InputError::new(ErrorKind::NoRepository, &origin_of(directory), message).help(help)
}

fn discovery_error(directory: &Path, reply: &Reply) -> InputError {
    let reason = failure_reason(reply);

    // Git rejects repositories owned by other users, but their files can still be read from disk.
    let belongs_to_other_user = reply.stderr.contains("safe.directory");
    let kind = if reason.starts_with("not a git repository") || belongs_to_other_user {
        ErrorKind::NoRepository
    } else {
        ErrorKind::Git
    };

    let origin = origin_of(directory);
    if reason.starts_with("not a git repository") && repository_top(directory).is_none() {
        return no_repository(directory);
    }
    let help = if belongs_to_other_user {
        let top = repository_top(directory).unwrap_or_else(|| directory.to_owned());
        let command = CommandLine::git([
            "config",
            "--global",
            "--add",
            "safe.directory",
            &with_slashes(&top),
        ]);
        format!("if you trust it, run `{command}`")
    } else {
        "outside git, specify the older version with `--against OLD`; in a directory of \
         numbered versions, run `protoward check .`"
            .to_owned()
    };
    InputError::new(kind, &origin, format!("git failed: {reason}")).help(help)
}
