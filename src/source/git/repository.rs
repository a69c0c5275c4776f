//! Finds repositories, and runs `git` in them.
//!
//! Never changes a repository: git takes no optional locks, and does not fetch objects that a partial clone lacks. Names from users
//! follow `--end-of-options` or `--`, so that git never reads them as options. A command that fails is an error, never an empty
//! answer.

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::rc::Rc;
use std::sync::Arc;

use super::objects::{Folder, INDEX, ObjectReader, read_index, read_tree};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::argument::GitPath;
use crate::source::cache::{Cache, cached};
use crate::source::commands::{Commands, Reply};
use crate::source::disk;
use crate::source::environment::Environment;
use crate::source::file_index::FileIndex;
use crate::source::max_size::MaxSize;
use crate::source::paths::{absolute_path, path_below, relative_to_here};

/// Environment variables that select a repository.
const REPOSITORY_VARIABLES: [&str; 5] = [
    "GIT_DIR",
    "GIT_WORK_TREE",
    "GIT_COMMON_DIR",
    "GIT_IMPLICIT_WORK_TREE",
    "GIT_PREFIX",
];

/// Environment variables that point a hook to the index and to new objects.
const HOOK_VARIABLES: [&str; 3] = [
    "GIT_INDEX_FILE",
    "GIT_OBJECT_DIRECTORY",
    "GIT_ALTERNATE_OBJECT_DIRECTORIES",
];

/// Lists the files of the index, each with its mode and id.
pub(super) const LIST_INDEX: &[&str] = &["ls-files", "--stage", "-z"];

pub(super) const REFETCH: &str =
    "if this is a partial clone, fetch the contents with `git fetch --refetch --no-filter`";

/// The open repositories, by the directories from which they were found.
#[derive(Debug)]
pub struct Repositories {
    environment: Environment,
    commands: Arc<Commands>,
    open: Cache<PathBuf, Rc<Repository>>,
}

impl Repositories {
    pub fn new(environment: &Environment) -> Self {
        Self {
            environment: environment.clone(),
            commands: environment.commands(),
            open: Cache::default(),
        }
    }

    /// The repository that contains a directory.
    pub fn open(&self, directory: &Path) -> Result<Rc<Repository>> {
        cached(&self.open, directory, || {
            let (found, open) = (self.find(directory)?, self.open.borrow());
            let known = open
                .values()
                .find(|known| known.git_dir == found.git_dir && known.top == found.top);
            Ok(known.map_or_else(|| Rc::new(found), Rc::clone))
        })
    }

    /// The repository that contains a path, and the path from its top.
    pub fn locate(&self, path: &GitPath) -> Result<(Rc<Repository>, PathBuf)> {
        let path = match path {
            GitPath::FromTop(path) => return Ok((self.open(Path::new("."))?, path.clone())),
            GitPath::OnDisk(path) => path,
        };
        let absolute = absolute_path(path).unwrap_or_else(|| path.clone());
        let repository = self.open(
            absolute
                .ancestors()
                .find(|above| above.is_dir())
                .unwrap_or(Path::new(".")),
        )?;
        let inside = repository.path_from_top(&absolute).ok_or_else(|| {
            InputError::new(
                ErrorKind::NoRepository,
                &Origin::from(&**path),
                "is not in a working tree",
            )
            .help("name the path from the top of the repository: `git:REF:PATH`")
        })?;
        Ok((repository, inside))
    }

    /// Like [`Self::locate`], for a path on disk that can also be read without git.
    pub fn try_locate(&self, path: &Path) -> Result<Option<(Rc<Repository>, PathBuf)>> {
        match self.locate(&GitPath::OnDisk(path.to_owned())) {
            Err(error) if error.kind == ErrorKind::NoRepository => Ok(None),
            found => found.map(Some),
        }
    }

    /// The repository whose work tree starts at a directory.
    pub fn open_at_top(&self, top: &Path) -> Result<Option<Rc<Repository>>> {
        let found = if disk::exists(&top.join(".git"))? {
            self.try_locate(top)?
        } else {
            None
        };
        Ok(found
            .filter(|(_, inside)| inside.as_os_str().is_empty())
            .map(|(repository, _)| repository))
    }

    /// Hooks inherit `GIT_DIR`, and git would then treat any directory as the top of the work tree. So it is ignored,
    /// unless the directory is in `GIT_WORK_TREE`.
    fn find(&self, directory: &Path) -> Result<Repository> {
        let variable = |name| self.environment.get_os(name).map(Path::new);
        let directory = canonical(directory);
        let mut command = git(
            &directory,
            &["rev-parse", "--absolute-git-dir", "--show-toplevel"],
        );
        if let (Some(top), Some(git_dir)) = (
            variable("GIT_WORK_TREE").map(canonical),
            variable("GIT_DIR"),
        ) && directory.starts_with(&top)
        {
            command
                .env("GIT_DIR", canonical(git_dir))
                .env("GIT_WORK_TREE", top);
        }
        let reply = self.commands.run(command)?;
        // A bare repository has no top: git fails, but only after it printed the first line.
        let is_complete =
            reply.status.success() || reply.stderr.contains("must be run in a work tree");
        let mut paths = reply.stdout.lines().map(|line| canonical(Path::new(line)));
        let git_dir = paths
            .next()
            .filter(|_| is_complete)
            .ok_or_else(|| no_repository(&directory, &reply))?;
        let top = paths.next();
        let root = top.as_ref().unwrap_or(&git_dir);
        let is_current = match variable("GIT_DIR") {
            Some(hook) => canonical(&root.join(hook)) == git_dir,
            None => canonical(Path::new(".")).starts_with(root),
        };
        let (environment, commands) = (self.environment.clone(), Arc::clone(&self.commands));
        let (objects, folders, sources) = Default::default();
        Ok(Repository {
            top,
            git_dir,
            environment,
            is_current,
            commands,
            objects,
            folders,
            sources,
        })
    }
}

/// A git repository.
#[derive(Debug)]
pub struct Repository {
    /// The root of the work tree, unless the repository is bare.
    pub top: Option<PathBuf>,
    pub git_dir: PathBuf,
    pub(super) environment: Environment,
    /// Whether the program runs in this repository, so that [`HOOK_VARIABLES`] apply.
    is_current: bool,
    commands: Arc<Commands>,
    objects: RefCell<Option<ObjectReader>>,
    /// Folders of commits by the ids of their trees, and those of the index by `:` and their paths.
    folders: Cache<Rc<str>, Rc<Folder>>,
    /// The sources of snapshots by the ids of their top folders, and those in the work tree by an empty id.
    pub(super) sources: Cache<String, Rc<FileIndex>>,
}

impl Repository {
    /// Where the work tree has a file.
    pub fn path_on_disk(&self, path: &Path) -> Option<PathBuf> {
        Some(self.top.as_ref()?.join(path))
    }

    /// Like [`Self::on_disk`], but relative to the working directory.
    pub fn display_path(&self, path: &Path) -> Option<PathBuf> {
        Some(relative_to_here(&self.path_on_disk(path)?))
    }

    /// Like [`Self::shown`], for a report.
    pub fn origin_on_disk(&self, path: &Path) -> Origin {
        Origin::from(self.display_path(path).as_deref().unwrap_or(path))
    }

    /// Converts a path on disk to a path in the repository.
    pub fn path_from_top(&self, path: &Path) -> Option<PathBuf> {
        path_below(self.top.as_ref()?, path)
    }

    /// A directory from which it is found.
    pub fn directory(&self) -> &Path {
        self.top.as_ref().unwrap_or(&self.git_dir)
    }

    /// Whether there is a work tree, and a path does not exist in it.
    pub fn work_tree_lacks(&self, path: &Path) -> Result<bool> {
        self.path_on_disk(path)
            .map_or(Ok(false), |path| Ok(!disk::exists(&path)?))
    }

    /// Runs git in the background, because its output will be needed later.
    pub(super) fn start(&self, args: &[&str]) {
        self.commands.start(self.command(args));
    }

    /// The output of a command that has to succeed.
    pub(super) fn output(&self, args: &[&str]) -> Result<Arc<str>> {
        let reply = self.commands.run(self.command(args))?;
        if let Some(warning) = reply.stderr.lines().find(|line| is_omission(line)) {
            return Err(self.error(format!(
                "the list from `git {}` is incomplete: {warning}",
                args[0]
            )));
        }
        if reply.status.success() {
            return Ok(Arc::clone(&reply.stdout));
        }
        let error = self.error(format!("`git {}` failed: {}", args[0], reason(&reply)));
        Err(if was_not_fetched(&reply) {
            error.help(REFETCH)
        } else {
            error
        })
    }

    /// The first line from a command that exits with 1 if it finds nothing. A partial clone also has nothing if it would have to
    /// fetch it.
    pub(super) fn query(&self, args: &[&str]) -> Result<Option<String>> {
        let reply = self.commands.run(self.command(args))?;
        let is_nothing = match reply.status.code() {
            Some(1) => !reply.stderr.contains("error: ") && !reply.stderr.lines().any(is_omission),
            Some(128) => was_not_fetched(&reply),
            _ => false,
        };
        if is_nothing {
            Ok(None)
        } else {
            Ok(self.output(args)?.lines().next().map(str::to_owned))
        }
    }

    /// The id of the object with a name such as `main^{tree}`.
    pub(super) fn object_id(&self, name: &str) -> Result<Option<String>> {
        self.query(&["rev-parse", "--verify", "--quiet", "--end-of-options", name])
    }

    /// The id of the commit with a name such as `main`.
    pub(super) fn commit(&self, name: &str) -> Result<Option<String>> {
        self.object_id(&format!("{name}^{{commit}}"))
    }

    /// Whether a name is that of a tag.
    pub fn is_tag(&self, name: &str) -> Result<bool> {
        Ok(self.object_id(&format!("refs/tags/{name}"))?.is_some())
    }

    /// Whether the index has a file.
    pub fn is_tracked(&self, path: &Path) -> Result<bool> {
        Ok(!self
            .output(&["ls-files", "-z", "--", &path.to_string_lossy()])?
            .is_empty())
    }

    /// Whether the clone left out objects on purpose.
    pub(super) fn is_partial(&self) -> Result<bool> {
        Ok(self
            .query(&["config", "--get-regexp", r"^remote\..*\.promisor$"])?
            .is_some())
    }

    /// Whether the current branch has no commit yet. Fails if `HEAD` is damaged, which looks the same to `git rev-parse`.
    pub(super) fn is_unborn(&self) -> Result<bool> {
        Ok(
            self.object_id("HEAD")?.is_none()
                && !self.output(&["symbolic-ref", "HEAD"])?.is_empty(),
        )
    }

    /// The abbreviated id of a commit.
    pub(super) fn short(&self, commit: &str) -> Result<String> {
        Ok(self
            .output(&["rev-parse", "--short", commit])?
            .trim()
            .to_owned())
    }

    /// Whether the clone lacks older commits.
    pub(super) fn is_shallow(&self) -> Result<bool> {
        Ok(self
            .output(&["rev-parse", "--is-shallow-repository"])?
            .trim()
            == "true")
    }

    /// Reads an object by its id. Errors name `origin`.
    pub(super) fn object(
        &self,
        id: &str,
        origin: impl Fn() -> Origin,
        max_size: MaxSize,
    ) -> Result<Vec<u8>> {
        let error = |message| InputError::new(ErrorKind::Git, &origin(), message).help(REFETCH);
        let failed = |why| error(format!("cannot read the object {id}: {why}"));
        let mut objects = self.objects.borrow_mut();
        // After an error, the next object needs a new process.
        let start = || ObjectReader::start(self.command(&["cat-file", "--batch"]));
        let mut reader = objects.take().map_or_else(start, Ok).map_err(failed)?;
        let bytes = reader.read(id, max_size.bytes()).map_err(failed)?;
        *objects = Some(reader);
        bytes.ok_or_else(|| max_size.exceeded(&origin()))
    }

    /// The entries of a folder; see [`Self::folders`] for the ids.
    pub(super) fn folder(&self, id: &Rc<str>, origin: impl Fn() -> Origin) -> Result<Rc<Folder>> {
        cached(&self.folders, id, || {
            let folder = read_tree(&self.object(id, origin, MaxSize::default())?, id.len() / 2);
            folder
                .map(Rc::new)
                .ok_or_else(|| self.error(format!("the tree {id} is corrupt")))
        })
    }

    /// Adds the folders of the index to those that [`Self::folder`] finds.
    pub(super) fn load_index(&self) -> Result<()> {
        if !self.folders.borrow().contains_key(INDEX) {
            self.folders
                .borrow_mut()
                .extend(read_index(&self.output(LIST_INDEX)?));
        }
        Ok(())
    }

    /// The repository as errors name it.
    pub(super) fn origin(&self) -> Origin {
        Origin::from(&*relative_to_here(self.directory()))
    }

    fn error(&self, message: String) -> InputError {
        InputError::new(ErrorKind::Git, &self.origin(), message)
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = git(self.directory(), args);
        command
            .env("GIT_DIR", &self.git_dir)
            .envs(self.top.as_ref().map(|top| ("GIT_WORK_TREE", top)));
        let inherited = HOOK_VARIABLES.iter().filter(|_| self.is_current);
        command.envs(inherited.filter_map(|name| Some((name, self.environment.get_os(name)?))));
        command
    }
}

/// A `git` command for a directory, without the environment of a hook.
fn git(directory: &Path, args: &[&str]) -> Command {
    let mut command = Command::new("git");
    command
        .current_dir(directory)
        .args(["--no-pager", "--literal-pathspecs"]);
    command
        .args([
            "-c",
            "core.fsmonitor=false",
            "-c",
            "diff.autoRefreshIndex=false",
        ])
        .args(args);
    command
        .env("GIT_OPTIONAL_LOCKS", "0")
        .env("GIT_NO_LAZY_FETCH", "1");
    command.env("GIT_TERMINAL_PROMPT", "0").env("LC_ALL", "C");
    for name in REPOSITORY_VARIABLES.iter().chain(&HOOK_VARIABLES) {
        command.env_remove(name);
    }
    command
}

/// Git's error message, or else how it ended.
fn reason(reply: &Reply) -> String {
    let message = reply.stderr.lines().find_map(|line| {
        line.strip_prefix("fatal: ")
            .or(line.strip_prefix("error: "))
    });
    message.map_or_else(|| reply.status.to_string(), str::to_owned)
}

/// With these warnings, git succeeds although its list is incomplete.
fn is_omission(line: &str) -> bool {
    // Not `refs/remotes/`: the default branch of a remote often dangles.
    let is_broken_ref = ["tags", "heads"]
        .iter()
        .any(|it| line.contains(&format!("broken ref refs/{it}/")));
    let warnings = ["could not open directory", "not point to a valid object"];
    // Git also warns about its own settings, which containers often cannot read.
    let is_unreadable_file =
        line.ends_with(": Permission denied") && !line.starts_with("warning: ");
    is_broken_ref || is_unreadable_file || warnings.iter().any(|warning| line.contains(warning))
}

/// Whether a command needed an object that a partial clone lacks.
fn was_not_fetched(reply: &Reply) -> bool {
    reply.stderr.contains("lazy fetching disabled") || reply.stderr.contains("promisor remote")
}

fn no_repository(directory: &Path, reply: &Reply) -> InputError {
    let why = reason(reply);
    // Git refuses the repositories of other users, but their files can still be read from disk.
    let is_unusable =
        why.starts_with("not a git repository") || reply.stderr.contains("safe.directory");
    let kind = if is_unusable {
        ErrorKind::NoRepository
    } else {
        ErrorKind::Git
    };
    InputError::new(
        kind,
        &Origin::from(&*relative_to_here(directory)),
        format!("git failed: {why}"),
    )
    .help("run protoward inside the repository, or name the older version: `--against OLD.proto`")
}

fn canonical(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}
