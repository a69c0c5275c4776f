//! A repository, and the questions that git answers about it.
//!
//! Names from users follow `--end-of-options` or `--`, so that git never reads them as options. A
//! command that fails is an error, never an empty answer. Answers are remembered, so asking the
//! same question again starts no process.

use std::cell::{OnceCell, RefCell};
use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::rc::Rc;
use std::sync::Arc;

use super::command::{
    HOOK_VARIABLES, failure_reason, git_command, incomplete_list_warning, needed_unfetched_object,
};
use super::objects::{Directory, INDEX_ID, ObjectReader, parse_index, parse_tree};
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};
use crate::vfs::cache::{Cache, cached};
use crate::vfs::commands::Commands;
use crate::vfs::disk;
use crate::vfs::environment::Environment;
use crate::vfs::max_size::MaxSize;
use crate::vfs::paths::{path_below, relative_to_here};

/// The command that lists the files of the index, each with its mode and id. With `-z`, git does
/// not quote unusual paths.
pub(super) const LIST_INDEX: &[&str] = &["ls-files", "--stage", "-z"];

/// The help for an object that git cannot read.
pub(super) const REFETCH_HELP: &str =
    "if this is a partial clone, fetch the contents with `git fetch --refetch --no-filter`";

/// Git's exit code if a search finds nothing.
const EXIT_NOT_FOUND: i32 = 1;

/// Git's exit code after a `fatal:` message.
const EXIT_FATAL: i32 = 128;

/// A git repository. Paths in it start at the top of its work tree.
#[derive(Debug)]
pub struct Repository {
    /// The root of the work tree, unless the repository is bare.
    pub top: Option<PathBuf>,
    /// Where git keeps its own files, which is usually `.git`.
    pub git_dir: PathBuf,
    pub environment: Environment,
    /// Whether this program was started in this repository. Only then do the [`HOOK_VARIABLES`]
    /// that it has inherited describe this repository.
    is_current: bool,
    commands: Arc<Commands>,
    /// The process that reads objects. It starts when the first one is needed.
    object_reader: RefCell<Option<ObjectReader>>,
    /// Ids of the objects of `HEAD` that a partial clone lacks. Listed after the first failed read.
    unfetched: OnceCell<HashSet<String>>,
    /// The directories that were read. The key is the id of a tree object or, for a directory of
    /// the index, `:` followed by its path.
    directories: Cache<Rc<str>, Rc<Directory>>,
}

impl Repository {
    /// Creates the repository with these directories, which must be canonical.
    pub(super) fn new(
        top: Option<PathBuf>,
        git_dir: PathBuf,
        environment: &Environment,
        commands: Arc<Commands>,
    ) -> Self {
        let directory = top.as_ref().unwrap_or(&git_dir);
        let is_current = match environment.get_os("GIT_DIR") {
            Some(hook_git_dir) => canonical(&directory.join(hook_git_dir)) == git_dir,
            None => canonical(Path::new(".")).starts_with(directory),
        };

        Self {
            top,
            git_dir,
            environment: environment.clone(),
            is_current,
            commands,
            object_reader: RefCell::default(),
            unfetched: OnceCell::new(),
            directories: Cache::default(),
        }
    }

    /// The top of the work tree or, in a bare repository, the git directory.
    pub fn directory(&self) -> &Path {
        self.top.as_ref().unwrap_or(&self.git_dir)
    }

    /// Converts a path on disk to a path in the repository. Returns `None` if it is not in the work
    /// tree.
    pub fn path_from_top(&self, on_disk: &Path) -> Option<PathBuf> {
        path_below(self.top.as_ref()?, on_disk)
    }

    /// Converts a path in the repository to an absolute path on disk. Returns `None` if there is no
    /// work tree.
    pub fn path_on_disk(&self, path: &Path) -> Option<PathBuf> {
        Some(self.top.as_ref()?.join(path))
    }

    /// Like [`Self::path_on_disk`], but relative to the working directory.
    pub fn display_path(&self, path: &Path) -> Option<PathBuf> {
        Some(relative_to_here(&self.path_on_disk(path)?))
    }

    /// A file of the work tree as reports name it.
    pub fn origin_on_disk(&self, path: &Path) -> Origin {
        Origin::from(self.display_path(path).as_deref().unwrap_or(path))
    }

    /// The repository as errors name it.
    pub(super) fn origin(&self) -> Origin {
        Origin::from(&*relative_to_here(self.directory()))
    }

    /// Whether there is a work tree, and a path does not exist in it.
    pub fn work_tree_lacks(&self, path: &Path) -> Result<bool> {
        match self.path_on_disk(path) {
            Some(on_disk) => Ok(!disk::exists(&on_disk)?),
            None => Ok(false),
        }
    }

    /// Looks up the id of the object with a name such as `main^{tree}`. Returns `None` if there is
    /// no such object.
    pub(super) fn object_id(&self, name: &str) -> Result<Option<String>> {
        // With `--quiet`, an unknown name is an empty answer instead of a fatal error.
        self.query(&["rev-parse", "--verify", "--quiet", "--end-of-options", name])
    }

    /// Looks up the id of the commit with a name such as `main`. Returns `None` if there is no such
    /// commit.
    pub fn commit_id(&self, name: &str) -> Result<Option<String>> {
        self.object_id(&format!("{name}^{{commit}}"))
    }

    /// Shortens the id of a commit as git does, for example to `71aa48a`.
    pub(super) fn abbreviate(&self, commit: &str) -> Result<String> {
        let output = self.output(&["rev-parse", "--short", commit])?;
        Ok(output.trim().to_owned())
    }

    /// Whether there is a tag with this name.
    pub fn is_tag(&self, name: &str) -> Result<bool> {
        Ok(self.object_id(&format!("refs/tags/{name}"))?.is_some())
    }

    /// Returns the ids of the commits that are being merged into `HEAD`.
    pub(super) fn merged_commits(&self) -> Result<Vec<String>> {
        // In a `pre-merge-commit` hook, `MERGE_HEAD` does not exist yet.
        let mut names: Vec<_> = self.environment.merged_commits().collect();
        if names.is_empty() && disk::exists(&self.git_dir.join("MERGE_HEAD"))? {
            names.push("MERGE_HEAD");
        }
        names.sort_unstable();
        names
            .into_iter()
            .filter_map(|name| self.commit_id(name).transpose())
            .collect()
    }

    /// Whether any tag matches a glob.
    pub fn has_tag_matching(&self, pattern: &str) -> Result<bool> {
        Ok(!self.output(&["tag", "--list", "--", pattern])?.is_empty())
    }

    /// Whether the index has a file at `path`, or below it.
    pub fn is_tracked(&self, path: &Path) -> Result<bool> {
        let files = self.output(&["ls-files", "-z", "--", &with_slashes(path)])?;
        Ok(!files.is_empty())
    }

    /// Whether the clone left out objects on purpose, as `git clone --filter` does.
    pub fn is_partial(&self) -> Result<bool> {
        // remote.origin.promisor true
        let setting = self.query(&["config", "--get-regexp", r"^remote\..*\.promisor$"])?;
        Ok(setting.is_some())
    }

    /// Whether the clone lacks older commits, as after `git clone --depth`.
    pub(super) fn is_shallow(&self) -> Result<bool> {
        let answer = self.output(&["rev-parse", "--is-shallow-repository"])?;
        Ok(answer.trim() == "true")
    }

    /// Whether the current branch has no commit yet. Fails if `HEAD` is damaged.
    pub(super) fn is_unborn(&self) -> Result<bool> {
        if self.object_id("HEAD")?.is_some() {
            return Ok(false);
        }

        // A damaged `HEAD` looks the same to `git rev-parse`, but makes this command fail.
        let branch = self.output(&["symbolic-ref", "HEAD"])?;
        Ok(!branch.is_empty())
    }

    /// Reads the content of an object by its id. `origin` is only called for an error, to name the
    /// file that the object belongs to.
    pub(super) fn read_object(
        &self,
        id: &str,
        origin: impl Fn() -> Origin,
        max_size: MaxSize,
    ) -> Result<Vec<u8>> {
        // Some versions of git exit at an unfetched object, so each attempt would cost a process.
        if self.unfetched.get().is_some_and(|ids| ids.contains(id)) {
            let message = format!("cannot read the object {id}: it has not been fetched");
            return Err(InputError::new(ErrorKind::Git, &origin(), message).help(REFETCH_HELP));
        }

        match self.ask_object_reader(id, max_size.bytes()) {
            Ok(Some(content)) => Ok(content),
            Ok(None) => Err(max_size.exceeded(&origin())),
            Err(reason) => {
                self.unfetched.get_or_init(|| self.list_unfetched());
                let message = format!("cannot read the object {id}: {reason}");
                Err(InputError::new(ErrorKind::Git, &origin(), message).help(REFETCH_HELP))
            }
        }
    }

    /// Lists the missing objects of `HEAD`. The list only saves time, so a failure is ignored.
    fn list_unfetched(&self) -> HashSet<String> {
        let args = [
            "rev-list",
            "--objects",
            "--no-walk",
            "--missing=print",
            "HEAD",
            "--",
        ];
        let output = self.output(&args).unwrap_or_default();
        let missing = output.lines().filter_map(|line| line.strip_prefix('?'));
        missing.map(str::to_owned).collect()
    }

    /// Calls [`ObjectReader::read`], after starting the reader if none is running.
    fn ask_object_reader(&self, id: &str, max_bytes: u64) -> io::Result<Option<Vec<u8>>> {
        let mut reader = match self.object_reader.take() {
            Some(reader) => reader,
            None => ObjectReader::start(self.command(&["cat-file", "--batch"]))?,
        };

        // After any other error than a missing object, the next one needs a new process.
        let content = reader.read(id, max_bytes);
        let failure = content.as_ref().err().map(io::Error::kind);
        if matches!(failure, None | Some(io::ErrorKind::NotFound)) {
            self.object_reader.replace(Some(reader));
        }
        content
    }

    /// Returns the entries of the tree object with this id. After [`Self::load_index`], `id` can
    /// also name a directory of the index. `origin` is only called for an error, to say where it
    /// is.
    pub(super) fn read_tree(
        &self,
        id: &Rc<str>,
        origin: impl Fn() -> Origin,
    ) -> Result<Rc<Directory>> {
        cached(&self.directories, id, || {
            let tree = self.read_object(id, origin, MaxSize::default())?;

            // The length of ids depends on the repository's hash function. The tree stores them in
            // binary, whereas `id` has two hex digits for each byte.
            let bytes_per_id = id.len() / 2;
            match parse_tree(&tree, bytes_per_id) {
                Some(directory) => Ok(Rc::new(directory)),
                None => Err(self.error(format!("the tree {id} is corrupt"))),
            }
        })
    }

    /// Adds the directories of the index to those that [`Self::read_tree`] finds.
    pub(super) fn load_index(&self) -> Result<()> {
        if self.directories.borrow().contains_key(INDEX_ID) {
            return Ok(());
        }
        let listing = self.output(LIST_INDEX)?;
        self.directories.borrow_mut().extend(parse_index(&listing));
        Ok(())
    }

    /// Runs git and returns what it printed. Fails if git does, or if it warns that it has left
    /// something out.
    pub(super) fn output(&self, args: &[&str]) -> Result<Arc<str>> {
        let reply = self.commands.run(self.command(args))?;
        let subcommand = args.first().copied().unwrap_or_default();

        if let Some(warning) = incomplete_list_warning(&reply) {
            let message = format!("the list from `git {subcommand}` is incomplete: {warning}");
            return Err(self.error(message));
        }
        if reply.status.success() {
            return Ok(Arc::clone(&reply.stdout));
        }

        let reason = failure_reason(&reply);
        let error = self.error(format!("`git {subcommand}` failed: {reason}"));
        if needed_unfetched_object(&reply) {
            return Err(error.help(REFETCH_HELP));
        }
        Err(error)
    }

    /// Runs a git command that exits with 1 if it finds nothing, and returns its first line.
    ///
    /// Returns `None` if it finds nothing, or if a partial clone would have to fetch the answer.
    /// Any other failure is an error.
    pub(super) fn query(&self, args: &[&str]) -> Result<Option<String>> {
        let reply = self.commands.run(self.command(args))?;
        let found_nothing = match reply.status.code() {
            Some(EXIT_NOT_FOUND) => {
                !reply.stderr.contains("error: ") && incomplete_list_warning(&reply).is_none()
            }
            Some(EXIT_FATAL) => needed_unfetched_object(&reply),
            _ => false,
        };
        if found_nothing {
            return Ok(None);
        }

        // `output` turns a failure into an error. It reuses the reply, so git does not run again.
        let output = self.output(args)?;
        Ok(output.lines().next().map(str::to_owned))
    }

    /// Starts git in the background, because its output will be needed later.
    pub(super) fn start_in_background(&self, args: &[&str]) {
        self.commands.start(self.command(args));
    }

    /// Builds a git command for this repository.
    fn command(&self, args: &[&str]) -> Command {
        let mut command = git_command(self.directory(), args);
        command.env("GIT_DIR", &self.git_dir);
        if let Some(top) = &self.top {
            command.env("GIT_WORK_TREE", top);
        }

        // The index and the new objects of a hook belong to the repository in which it runs.
        if self.is_current {
            for name in HOOK_VARIABLES {
                if let Some(value) = self.environment.get_os(name) {
                    command.env(name, value);
                }
            }
        }
        command
    }

    fn error(&self, message: String) -> InputError {
        InputError::new(ErrorKind::Git, &self.origin(), message)
    }
}

/// Makes a path absolute and resolves its symlinks. If that fails, the path stays as it is.
pub(super) fn canonical(path: &Path) -> PathBuf {
    dunce::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}
