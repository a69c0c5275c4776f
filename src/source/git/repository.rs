//! Runs `git` and reads its objects.
//!
//! Never changes a repository: git takes no optional locks, and does not fetch objects that a partial clone
//! lacks. Names from users follow `--end-of-options` or `--`, so that git never reads them as options.

use std::cell::RefCell;
use std::collections::HashMap;
use std::env;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Output, Stdio};
use std::rc::Rc;
use std::thread::{self, JoinHandle};

use foldhash::HashSet;

use super::super::file_index::FileIndex;
use super::super::{InputError, MaxSize};
use super::snapshot::{Folder, read_index, read_tree};

/// Environment variables that select a repository.
const REPOSITORY_VARIABLES: [&str; 5] =
    ["GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_IMPLICIT_WORK_TREE", "GIT_PREFIX"];

/// Environment variables that point a hook to the index and to new objects.
const HOOK_VARIABLES: [&str; 3] =
    ["GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_ALTERNATE_OBJECT_DIRECTORIES"];

/// Lists the files of the index, each with a letter for its state.
pub(super) const LIST_WITH_MARKS: &[&str] = &["ls-files", "-v", "-z"];

/// A few trees that contain each other many times can list billions of files.
const MAX_OUTPUT: u64 = 256 << 20;

/// The open repositories, by the directories from which they were found.
#[derive(Debug, Default)]
pub struct Repositories(RefCell<HashMap<PathBuf, Rc<Repository>>>);

/// A git repository.
#[derive(Debug)]
pub(in super::super) struct Repository {
    /// The root of the work tree, unless the repository is bare.
    pub(in super::super) top: Option<PathBuf>,
    pub(super) git_dir: PathBuf,
    /// Whether the program runs in a hook of this repository, so that `HOOK_VARIABLES` apply.
    is_hook: bool,
    /// `git cat-file --batch`: one process reads all objects.
    object_reader: RefCell<Option<(Child, BufReader<ChildStdout>)>>,
    /// What git printed, by its arguments.
    outputs: RefCell<HashMap<String, Option<Rc<str>>>>,
    /// Commands that run in the background, by their arguments.
    started: RefCell<HashMap<String, JoinHandle<Stdout>>>,
    /// Folders of commits by the ids of their trees, and those of the index by `:` and their paths.
    folders: RefCell<HashMap<Rc<str>, Rc<Folder>>>,
    /// The sources of commits by the ids of their trees, those of the index by `:`, and those in the work tree by an empty id.
    sources: RefCell<HashMap<String, Option<Rc<FileIndex>>>>,
}

impl Repository {
    /// Finds the repository that contains a directory.
    ///
    /// # Errors
    ///
    /// If there is none, or git is not installed.
    pub(in super::super) fn open(
        directory: &Path,
        input: &str,
        repositories: &Repositories,
    ) -> Result<Rc<Self>, InputError> {
        let mut open = repositories.0.borrow_mut();
        if let Some(known) = open.get(directory) {
            return Ok(Rc::clone(known));
        }
        let found = Self::find(directory, input)?;
        let known = open.values().find(|known| known.git_dir == found.git_dir && known.top == found.top);
        let repository = known.map_or_else(|| Rc::new(found), Rc::clone);
        open.insert(directory.to_owned(), Rc::clone(&repository));
        Ok(repository)
    }

    /// Hooks inherit `GIT_DIR`, and git would then treat any directory as the top of the work tree. So it is ignored,
    /// unless the directory is in `GIT_WORK_TREE`.
    fn find(directory: &Path, input: &str) -> Result<Self, InputError> {
        let work_tree = env::var_os("GIT_WORK_TREE").map(|top| canonical(Path::new(&top)));
        let mut command = git(directory);
        if let (Some(top), Some(git_dir)) = (work_tree, env::var_os("GIT_DIR"))
            && canonical(directory).starts_with(&top)
        {
            command.env("GIT_DIR", canonical(Path::new(&git_dir))).env("GIT_WORK_TREE", top);
        }
        let output = run(command.args(["rev-parse", "--absolute-git-dir", "--show-toplevel"]), input)?;
        let text = String::from_utf8_lossy(&output.stdout);
        // A bare repository has no top: git fails, but only after it printed the first line.
        let mut paths = text.lines().map(|line| canonical(Path::new(line)));
        let Some(git_dir) = paths.next() else { return Err(no_repository(directory, &output, input)) };
        let top = paths.next();
        let root = top.as_ref().unwrap_or(&git_dir);
        let is_hook = match env::var_os("GIT_DIR") {
            Some(hook) => canonical(&root.join(hook)) == git_dir,
            None => canonical(Path::new(".")).starts_with(root),
        };
        Ok(Self {
            top,
            git_dir,
            is_hook,
            object_reader: RefCell::default(),
            outputs: RefCell::default(),
            started: RefCell::default(),
            folders: RefCell::default(),
            sources: RefCell::default(),
        })
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = git(self.top.as_ref().unwrap_or(&self.git_dir));
        command.args(args).env("GIT_DIR", &self.git_dir);
        if let Some(top) = &self.top {
            command.env("GIT_WORK_TREE", top);
        }
        for name in HOOK_VARIABLES.iter().filter(|_| self.is_hook) {
            command.envs(env::var_os(name).map(|value| (name, value)));
        }
        command
    }

    /// Runs git in the background, because its output will be needed later.
    pub(super) fn start(&self, args: &[&str]) {
        let (key, mut command) = (args.join("\0"), self.command(args));
        let mut started = self.started.borrow_mut();
        if !self.outputs.borrow().contains_key(&key)
            && !started.contains_key(&key)
            && let Ok(thread) = thread::Builder::new().spawn(move || stdout_of(&mut command))
        {
            started.insert(key, thread);
        }
    }

    /// The output of git. Empty if git fails.
    pub(super) fn output(&self, args: &[&str]) -> Result<Rc<str>, InputError> {
        Ok(self.try_output(args)?.unwrap_or_default())
    }

    /// The output of git. `None` if git fails. Each command runs only once.
    pub(super) fn try_output(&self, args: &[&str]) -> Result<Option<Rc<str>>, InputError> {
        let key = args.join("\0");
        if let Some(known) = self.outputs.borrow().get(&key) {
            return Ok(known.clone());
        }
        let finished = self.started.borrow_mut().remove(&key).and_then(|thread| thread.join().ok());
        let output = finished.unwrap_or_else(|| stdout_of(&mut self.command(args)))?;
        let text = output.map(|bytes| String::from_utf8_lossy(&bytes).into());
        self.outputs.borrow_mut().insert(key, text.clone());
        Ok(text)
    }

    /// The id of the object with a name such as `main^{tree}`.
    pub(super) fn object_id(&self, name: &str) -> Result<Option<String>, InputError> {
        let output = self.output(&["rev-parse", "--verify", "--quiet", "--end-of-options", name])?;
        Ok(output.lines().next().map(str::to_owned))
    }

    /// The abbreviated id of a commit.
    pub(super) fn short(&self, commit: &str) -> Result<String, InputError> {
        Ok(self.output(&["rev-parse", "--short", commit])?.trim().to_owned())
    }

    /// Whether the clone lacks older commits.
    pub(super) fn is_shallow(&self) -> Result<bool, InputError> {
        Ok(self.output(&["rev-parse", "--is-shallow-repository"])?.trim() == "true")
    }

    /// The paths of files that differ from the last commit, including untracked ones. With `staged`, only staged changes count.
    pub(super) fn changed(&self, staged: bool) -> Result<Vec<PathBuf>, InputError> {
        let args = ["status", "--porcelain=v1", "-z", "--no-renames", "--untracked-files=all"];
        let output = run(&mut self.command(&args), "git")?;
        if !output.status.success() {
            return Err(InputError::new("no-changes", "git", error_line(&output)));
        }
        // `XY PATH`, where X is the state in the index.
        let text = String::from_utf8_lossy(&output.stdout);
        let entries = text.split('\0').filter(|entry| !staged || !entry.starts_with([' ', '?']));
        Ok(entries.filter_map(|entry| entry.get(3..)).map(PathBuf::from).collect())
    }

    /// The files that `git diff` does not look at, because they are marked with `--assume-unchanged` or `--skip-worktree`.
    pub(in super::super) fn unwatched(&self) -> Option<Vec<String>> {
        let tagged = self.try_output(LIST_WITH_MARKS).ok()??;
        let marked = tagged.split('\0').filter(|file| !file.starts_with("H "));
        Some(marked.filter_map(|file| file.get(2..)).map(str::to_owned).collect())
    }

    /// The files that a sparse checkout leaves out.
    pub(super) fn left_out(&self) -> HashSet<String> {
        let is_sparse = self.git_dir.join("info/sparse-checkout").exists();
        let marked = is_sparse.then(|| self.output(LIST_WITH_MARKS).ok()).flatten().unwrap_or_default();
        marked.split('\0').filter_map(|file| file.strip_prefix("S ")).map(str::to_owned).collect()
    }

    /// Reads an object by its id.
    ///
    /// # Errors
    ///
    /// If it is too large or missing.
    pub(super) fn object(&self, id: &str, input: &str, max_size: MaxSize) -> Result<Vec<u8>, InputError> {
        let failed = |error: io::Error| InputError::new("unreadable", input, format!("git stopped: {error}"));
        let mut reader = self.object_reader.borrow_mut();
        let (child, output) = match &mut *reader {
            Some(running) => running,
            none => none.insert(self.start_object_reader().map_err(failed)?),
        };
        let stdin = child.stdin.as_mut().ok_or_else(|| failed(io::ErrorKind::BrokenPipe.into()))?;
        writeln!(stdin, "{id}").map_err(failed)?;
        // `ID TYPE SIZE` or `ID missing`
        let mut header = String::new();
        output.read_line(&mut header).map_err(failed)?;
        let Some(Ok(size)) = header.split_whitespace().nth(2).map(str::parse::<u64>) else {
            return Err(missing_object(input));
        };
        let mut content = output.take(size.saturating_add(1));
        if size > max_size.bytes() {
            io::copy(&mut content, &mut io::sink()).map_err(failed)?;
            return Err(max_size.exceeded(Some(size), input));
        }
        let mut bytes = Vec::new();
        content.read_to_end(&mut bytes).map_err(failed)?;
        if bytes.pop() != Some(b'\n') || bytes.len() as u64 != size {
            return Err(failed(io::ErrorKind::UnexpectedEof.into()));
        }
        Ok(bytes)
    }

    fn start_object_reader(&self) -> io::Result<(Child, BufReader<ChildStdout>)> {
        let mut command = self.command(&["cat-file", "--batch"]);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
        let stdout = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
        Ok((child, BufReader::new(stdout)))
    }

    /// The entries of a folder; see [`Self::folders`] for the ids.
    pub(super) fn folder(&self, id: &Rc<str>) -> Result<Rc<Folder>, InputError> {
        if let Some(known) = self.folders.borrow().get(id) {
            return Ok(Rc::clone(known));
        }
        let bytes = self.object(id, "git", MaxSize::default())?;
        let folder = read_tree(&bytes, id.len() / 2)
            .ok_or_else(|| InputError::new("unreadable", "git", format!("the tree {id} is corrupt")))?;
        let folder = Rc::new(folder);
        self.folders.borrow_mut().insert(Rc::clone(id), Rc::clone(&folder));
        Ok(folder)
    }

    /// The sources with an id; see [`Self::sources`]. They are listed only once.
    pub(super) fn sources(
        &self,
        id: &str,
        list: impl FnOnce() -> Option<FileIndex>,
    ) -> Option<Rc<FileIndex>> {
        if let Some(known) = self.sources.borrow().get(id) {
            return known.clone();
        }
        let sources = list().map(Rc::new);
        self.sources.borrow_mut().insert(id.to_owned(), sources.clone());
        sources
    }

    /// Adds the folders of the index to those that [`Self::folder`] finds.
    pub(super) fn load_index(&self) -> Result<(), InputError> {
        if self.folders.borrow().contains_key(":") {
            return Ok(());
        }
        let output = run(&mut self.command(&["ls-files", "--stage", "-z"]), "git")?;
        if !output.status.success() {
            let message = format!("cannot read the index: {}", error_line(&output));
            return Err(InputError::new("no-index", "git", message));
        }
        self.folders.borrow_mut().extend(read_index(&output.stdout));
        Ok(())
    }
}

impl Drop for Repository {
    fn drop(&mut self) {
        if let Some((child, _)) = self.object_reader.get_mut() {
            // Waiting closes its standard input, which ends the process.
            let _ = child.wait();
        }
    }
}

/// The error for an object that a partial clone does not have.
pub(super) fn missing_object(input: &str) -> InputError {
    InputError::new("missing-object", input, "this partial clone lacks the content")
        .help("fetch it with `git fetch --refetch --no-filter`")
}

/// A `git` command for a directory, without the environment of a hook.
fn git(directory: &Path) -> Command {
    let mut command = Command::new("git");
    command
        .current_dir(directory)
        .args(["--no-pager", "--literal-pathspecs", "-c", "core.fsmonitor=false"])
        .args(["-c", "diff.autoRefreshIndex=false"])
        .env("GIT_OPTIONAL_LOCKS", "0")
        .env("GIT_NO_LAZY_FETCH", "1")
        .env("GIT_TERMINAL_PROMPT", "0")
        .env("LC_ALL", "C");
    for name in REPOSITORY_VARIABLES.iter().chain(&HOOK_VARIABLES) {
        command.env_remove(name);
    }
    command
}

fn run(command: &mut Command, input: &str) -> Result<Output, InputError> {
    command.output().map_err(|error| cannot_run(&error, input))
}

/// What a command printed, or `None` if it failed.
type Stdout = Result<Option<Vec<u8>>, InputError>;

fn stdout_of(command: &mut Command) -> Stdout {
    let failed = |error| cannot_run(&error, "git");
    let mut child =
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().map_err(failed)?;
    let mut bytes = Vec::new();
    // Closing the pipe ends the command.
    let read = child.stdout.take().map_or(Ok(0), |stdout| stdout.take(MAX_OUTPUT).read_to_end(&mut bytes));
    let status = child.wait().map_err(failed)?;
    if read.map_err(failed)? as u64 == MAX_OUTPUT {
        let message = format!("git lists more than {} MiB of names", MAX_OUTPUT >> 20);
        return Err(InputError::new("too-many-files", "git", message)
            .help("compare files on disk instead: `--against tree:DIR`"));
    }
    Ok(status.success().then_some(bytes))
}

fn cannot_run(error: &io::Error, input: &str) -> InputError {
    match error.kind() {
        io::ErrorKind::NotFound => InputError::new("no-git", input, "cannot find the `git` command")
            .help("install git, or name the older version: `--against OLD.proto`"),
        _ => InputError::new("no-git", input, format!("cannot run `git`: {error}")),
    }
}

/// The first line of git's error message.
fn error_line(output: &Output) -> String {
    let text = String::from_utf8_lossy(&output.stderr);
    let line = text.lines().next().unwrap_or_default();
    line.trim_start_matches("fatal: ").trim_start_matches("error: ").to_owned()
}

fn no_repository(directory: &Path, output: &Output, input: &str) -> InputError {
    let why = error_line(output);
    if !why.starts_with("not a git repository") {
        return InputError::new("no-repository", input, format!("git failed: {why}"));
    }
    let message = format!("`{}` is not in a git repository", canonical(directory).display());
    InputError::new("no-repository", input, message).help(
        "run protoward inside the repository, or name the older version: `--against OLD.proto`; \
         to check a whole history, use `protoward audit`",
    )
}

fn canonical(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}
