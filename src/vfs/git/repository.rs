//! Queries against a git repository.
//!
//! User-supplied names follow `--end-of-options` or `--`, or are the value of an option, so that git
//! never parses them as options. A failed command is an error rather than an empty result, except in the
//! cases that [`Repository::query`] lists. Output is cached, so repeating a query doesn't spawn a process.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, Mutex, OnceLock};

use itertools::Itertools;

use super::command::{
    HOOK_VARIABLES, failure_reason, git_command, incomplete_list_warning, needed_unfetched_object,
};
use super::listing::Listing;
use super::logged::SharedLogs;
use super::objects::{Commit, Directory, INDEX_ID, RawTree, parse_index, parse_tree, raw_entries};
use super::processes::CommandCache;
use super::reader::ObjectReader;
use super::segments::FirstParents;
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};
use crate::parallel::lock;
use crate::shell::CommandLine;
use crate::vfs::cache::{Cache, cached};
use crate::vfs::disk;
use crate::vfs::environment::Environment;
use crate::vfs::file_names::FileTypes;
use crate::vfs::max_size::MaxSize;
use crate::vfs::paths::{origin_of, path_below, relative_to_here};

/// Lists the index with modes and IDs. `-z` stops git from quoting unusual paths.
pub(super) const LIST_INDEX: &[&str] = &["ls-files", "--stage", "-z"];

/// Git's exit code if a search finds nothing.
const EXIT_NOT_FOUND: i32 = 1;

/// Git's exit code after a `fatal:` message.
const EXIT_FATAL: i32 = 128;

/// A git repository. Paths are relative to the repository root.
#[derive(Debug)]
pub struct Repository {
    /// The working tree root, or `None` for a bare repository.
    pub top: Option<PathBuf>,
    /// The git directory, usually `.git`.
    pub git_dir: PathBuf,
    pub environment: Environment,
    pub file_types: FileTypes,
    /// Whether the working tree has patterns for a sparse checkout.
    pub(super) is_sparse: OnceLock<Result<bool>>,
    /// Whether the program was started in this repository, so that the inherited [`HOOK_VARIABLES`]
    /// apply to it.
    uses_hook_variables: bool,
    commands: Arc<CommandCache>,
    /// The `git cat-file` process, started when the first object is read.
    object_reader: Mutex<Option<ObjectReader>>,
    /// IDs of `HEAD` objects missing from a partial clone. Populated after the first failed read.
    unfetched: OnceLock<HashSet<String>>,
    /// Cached directories, keyed by tree ID, or by `:PATH` for the index.
    directories: Cache<Arc<str>, Arc<Directory>>,
    /// Tree objects by their IDs.
    pub(super) trees: Cache<Arc<str>, RawTree>,
    /// With the size that a listing of each would have.
    pub(super) trees_without_schemas: Cache<Arc<str>, u64>,
    /// By what was listed: a commit's tree, its schemas, or the arguments of `git ls-files`.
    pub(super) listings: Cache<String, Listing>,
    /// By ID. `None` for other objects.
    pub(super) commits: Cache<String, Option<Arc<Commit>>>,
    /// By the commit that the ranges exclude.
    pub(super) first_parents: Cache<Option<String>, FirstParents>,
    pub(super) shared_logs: SharedLogs,
}

impl Repository {
    /// Creates a repository handle. `top` and `git_dir` must be canonical.
    pub(super) fn new(
        top: Option<PathBuf>,
        git_dir: PathBuf,
        environment: &Environment,
        file_types: FileTypes,
        commands: Arc<CommandCache>,
    ) -> Self {
        let directory = top.as_ref().unwrap_or(&git_dir);
        let uses_hook_variables = match environment.get_os("GIT_DIR") {
            Some(hook_git_dir) => canonical(&directory.join(hook_git_dir)) == git_dir,
            None => canonical(Path::new(".")).starts_with(directory),
        };

        Self {
            top,
            git_dir,
            environment: environment.clone(),
            file_types,
            is_sparse: OnceLock::new(),
            uses_hook_variables,
            commands,
            object_reader: Mutex::default(),
            unfetched: OnceLock::new(),
            directories: Cache::default(),
            trees: Cache::default(),
            trees_without_schemas: Cache::default(),
            listings: Cache::default(),
            commits: Cache::default(),
            first_parents: Cache::default(),
            shared_logs: SharedLogs::default(),
        }
    }

    /// Returns the working tree root, or the git directory of a bare repository.
    pub fn directory(&self) -> &Path {
        self.top.as_ref().unwrap_or(&self.git_dir)
    }

    /// Converts an on-disk path to a repository-relative path. Returns `None` outside the working
    /// tree.
    pub fn path_from_top(&self, on_disk: &Path) -> Option<PathBuf> {
        path_below(self.top.as_ref()?, on_disk)
    }

    /// Converts a repository-relative path to an absolute path. Returns `None` for a bare
    /// repository.
    pub fn path_on_disk(&self, path: &Path) -> Option<PathBuf> {
        Some(self.top.as_ref()?.join(path))
    }

    /// Like [`Self::path_on_disk`], but relative to the working directory.
    pub fn display_path(&self, path: &Path) -> Option<PathBuf> {
        Some(relative_to_here(&self.path_on_disk(path)?))
    }

    /// Returns the origin of a working tree file for diagnostics.
    pub fn origin_on_disk(&self, path: &Path) -> Origin {
        Origin::from(self.display_path(path).as_deref().unwrap_or(path))
    }

    /// Returns the repository's own location, for diagnostics. Unrelated to the remote `origin`.
    pub(super) fn origin(&self) -> Origin {
        origin_of(self.directory())
    }

    /// Whether `path` is missing from the working tree. Always false for a bare repository.
    pub fn work_tree_lacks(&self, path: &Path) -> Result<bool> {
        match self.path_on_disk(path) {
            Some(on_disk) => Ok(!disk::exists(&on_disk)?),
            None => Ok(false),
        }
    }

    /// Whether the file system ignores case, as it usually does on macOS and Windows.
    ///
    /// `core.ignoreCase` is unreliable because users can change it, so this tests whether the file
    /// `HEAD` can also be found as `hEaD`.
    pub fn ignores_case(&self) -> Result<bool> {
        disk::exists(&self.git_dir.join("hEaD"))
    }

    /// Resolves a name such as `main^{tree}` to an object ID, if it exists.
    pub(super) fn object_id(&self, name: &str) -> Result<Option<String>> {
        // With `--quiet`, an unknown name yields no output instead of a fatal error.
        self.query(&["rev-parse", "--verify", "--quiet", "--end-of-options", name])
    }

    /// Returns git's abbreviation of a commit ID, such as `71aa48a`.
    pub fn abbreviate(&self, commit: &str) -> Result<String> {
        let output = self.output(&["rev-parse", "--short", commit])?;
        Ok(output.trim().to_owned())
    }

    /// Returns the IDs of the commits that are being merged into `HEAD`. If they are read from
    /// `MERGE_HEAD`, an octopus merge only yields the first one.
    pub fn commits_being_merged(&self) -> Result<Vec<String>> {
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

    /// Whether the index contains a file at or below `path`.
    pub fn is_tracked(&self, path: &Path) -> Result<bool> {
        let files = self.output(&["ls-files", "-z", "--", &with_slashes(path)])?;
        Ok(!files.is_empty())
    }

    /// Whether another repository that is no submodule is below `directory`. Git lists one like a file, with a final slash.
    pub fn has_checkout_below(&self, directory: &Path) -> Result<bool> {
        let directory = with_slashes(&Path::new(".").join(directory));
        let untracked = self.output(&["ls-files", "-z", "--others", "--", &directory])?;
        Ok(untracked.contains("/\0"))
    }

    /// Returns the value that the staged `.gitattributes` files assign to an attribute of `path`.
    pub fn staged_attribute(&self, path: &Path, name: &str) -> Result<Option<String>> {
        let output = self.output(&[
            "check-attr",
            "--cached",
            "-z",
            name,
            "--",
            &with_slashes(path),
        ])?;
        // `order.proto\0eol\0crlf\0`
        let value = output
            .split('\0')
            .nth(2)
            .filter(|value| !["unspecified", "unset"].contains(value));
        Ok(value.map(str::to_owned))
    }

    /// Whether this is a partial clone (`git clone --filter`).
    pub fn is_partial(&self) -> Result<bool> {
        // In a partial clone, git prints a line such as `remote.origin.promisor true`.
        let setting = self.query(&["config", "--get-regexp", r"^remote\..*\.promisor$"])?;
        Ok(setting.is_some())
    }

    /// Returns a shell command that fetches the schemas and symlinks that a partial clone lacks, from
    /// all commits. It also fetches the `missing` file, which can be a descriptor set. Returns `None` unless
    /// this is a partial clone.
    pub fn fetch_schemas_command(&self, missing: Option<&str>) -> Result<Option<String>> {
        // `remote.origin.partialclonefilter blob:none`
        let setting = self
            .query(&[
                "config",
                "--get-regexp",
                r"^remote\..*\.partialclonefilter$",
            ])?
            .unwrap_or_default();
        let Some((remote, filter)) = setting
            .trim_start_matches("remote.")
            .split_once(".partialclonefilter ")
        else {
            return Ok(None);
        };

        let extra = missing.filter(|path| !self.file_types.is_schema(path.as_ref()));
        // A symlink with any name can lead to schemas, so select symlinks by their mode, 120000.
        let suffixes = self.file_types.schema_suffixes.iter();
        let endings = suffixes.copied().chain(extra).map(loose_pattern).join("|");
        let select = CommandLine::new("grep", ["-iE", &format!(" 120000 |({endings})\"?$")]);
        let fetch = CommandLine::git([
            "-c",
            "fetch.negotiationAlgorithm=noop",
            "fetch",
            "--stdin",
            remote,
        ]);
        let fetch_files = format!(
            "git log --all -m --raw --no-abbrev --no-renames --diff-filter=d --format= | {select} \
             | cut -d' ' -f4 | sort -u | {fetch}"
        );
        if filter.starts_with("blob:") || !self.can_refetch()? {
            return Ok(Some(fetch_files));
        }
        // With a filter such as `tree:0`, the trees are missing too. Fetch them first, because
        // `git log --raw` would fetch them commit by commit, which is slow.
        let fetch_trees = CommandLine::git(["fetch", "--refetch", "--filter=blob:none", remote]);
        Ok(Some(format!("{fetch_trees} && {fetch_files}")))
    }

    /// Whether git has `fetch --refetch`, which came with 2.36.
    fn can_refetch(&self) -> Result<bool> {
        // `git version 2.47.1.windows.2`
        let version = self.output(&["version"])?;
        let numbers = version
            .split([' ', '.'])
            .filter_map(|part| part.parse::<u32>().ok());
        Ok(numbers.take(2).ge([2, 36]))
    }

    /// Adds help to an error about a missing object: a fetch command in a partial clone, and `git fsck`
    /// otherwise.
    pub(super) fn with_fetch_help(&self, error: InputError) -> InputError {
        match self.fetch_schemas_command(error.input.path_in_git()) {
            Ok(Some(command)) => error.help(format!(
                "this is a partial clone: fetch the schemas with `{command}`"
            )),
            Ok(None) | Err(_) => error.help("check the repository with `git fsck`"),
        }
    }

    /// Whether this is a shallow clone (`git clone --depth`).
    pub fn is_shallow(&self) -> Result<bool> {
        // A shallow clone has a file named `shallow` in its git directory, which saves running git. A
        // linked working tree (`git worktree add`), marked by `commondir`, keeps that file elsewhere.
        if !disk::exists(&self.git_dir.join("commondir"))? {
            return disk::exists(&self.git_dir.join("shallow"));
        }
        let answer = self.output(&["rev-parse", "--is-shallow-repository"])?;
        Ok(answer.trim() == "true")
    }

    /// Reads an object by ID. `origin` is only called on error, to identify the file.
    pub(super) fn read_object(
        &self,
        id: &str,
        origin: impl Fn() -> Origin,
        max_size: MaxSize,
    ) -> Result<Vec<u8>> {
        self.read_first(
            &mut lock(&self.object_reader),
            &[id.into()],
            origin,
            max_size,
        )
    }

    /// Reads objects, which is much faster than one by one. Nothing else can be read until the iterator is dropped.
    pub(super) fn read_objects(&self, ids: &[Arc<str>]) -> impl Iterator<Item = Result<Vec<u8>>> {
        let mut reader = lock(&self.object_reader);
        (0..ids.len()).map(move |index| {
            let origin = || self.origin();
            self.read_first(&mut reader, &ids[index..], origin, MaxSize::default())
        })
    }

    pub(super) fn corrupt_tree(&self, id: &str) -> InputError {
        self.error(format!("the tree {id} is corrupt"))
    }

    /// Reads the first of `ids`, and lets git prepare the next ones.
    fn read_first(
        &self,
        reader: &mut Option<ObjectReader>,
        ids: &[Arc<str>],
        origin: impl Fn() -> Origin,
        max_size: MaxSize,
    ) -> Result<Vec<u8>> {
        let id = &*ids[0];
        // Don't request objects that are known to be unfetched. Some versions of `git cat-file`
        // exit on them, so each attempt would cost a new process.
        if self.unfetched.get().is_some_and(|ids| ids.contains(id)) {
            let message = format!("cannot read the object {id}: it has not been fetched");
            return Err(self.with_fetch_help(InputError::new(ErrorKind::Git, &origin(), message)));
        }

        match self.ask_object_reader(reader, ids, max_size.bytes()) {
            Ok(Some(content)) => Ok(content),
            Ok(None) => Err(max_size.exceeded(&origin())),
            Err(reason) => {
                self.unfetched.get_or_init(|| self.list_unfetched());
                let message = format!("cannot read the object {id}: {reason}");
                Err(self.with_fetch_help(InputError::new(ErrorKind::Git, &origin(), message)))
            }
        }
    }

    /// Lists the missing objects of `HEAD`. This is only an optimization, so errors are ignored.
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

    /// Calls [`ObjectReader::read_first`], starting the reader if necessary.
    fn ask_object_reader(
        &self,
        slot: &mut Option<ObjectReader>,
        ids: &[Arc<str>],
        max_bytes: u64,
    ) -> io::Result<Option<Vec<u8>>> {
        let mut reader = match slot.take() {
            Some(reader) => reader,
            None => ObjectReader::start(|args| self.command(args))?,
        };

        // Discard the process after any error other than a missing object.
        let content = reader.read_first(ids, max_bytes);
        let failure = content.as_ref().err().map(io::Error::kind);
        if matches!(failure, None | Some(io::ErrorKind::NotFound)) {
            *slot = Some(reader);
        }
        content
    }

    /// Returns the entries of tree `id`. After [`Self::load_index`], `id` can also be an index
    /// directory. `origin` is only called on error.
    pub(super) fn read_tree(
        &self,
        id: &Arc<str>,
        origin: impl Fn() -> Origin,
    ) -> Result<Arc<Directory>> {
        cached(&self.directories, id, || {
            let tree = cached(&self.trees, id, || {
                self.whole_tree(self.read_object(id, origin, MaxSize::default())?, id)
            })?;
            Ok(Arc::new(parse_tree(&tree, id)))
        })
    }

    pub(super) fn whole_tree(&self, tree: Vec<u8>, id: &str) -> Result<RawTree> {
        if !raw_entries(&tree, id).ends_cleanly() {
            return Err(self.corrupt_tree(id));
        }
        Ok(tree.into())
    }

    /// Makes the index's directories available to [`Self::read_tree`].
    pub(super) fn load_index(&self) -> Result<()> {
        if lock(&self.directories).contains_key(INDEX_ID) {
            return Ok(());
        }
        let listing = self.output(LIST_INDEX)?;
        lock(&self.directories).extend(parse_index(&listing));
        Ok(())
    }

    /// Runs git and returns its stdout. Fails if git fails or warns that its output is incomplete.
    pub fn output(&self, args: &[&str]) -> Result<Arc<str>> {
        let reply = self.commands.run(self.command(args))?;
        let subcommand = args
            .iter()
            .copied()
            .find(|argument| !argument.starts_with('-'))
            .unwrap_or_default();

        if let Some(warning) = incomplete_list_warning(&reply) {
            let message = format!("the list from `git {subcommand}` is incomplete: {warning}");
            return Err(self.error(message));
        }
        if reply.status.success() {
            return Ok(Arc::clone(&reply.stdout));
        }

        let reason = failure_reason(&reply);
        let error = self.error(format!("`git {subcommand}` failed: {reason}"));
        // In a partial clone, suggest fetching after any failure: for an unfetched tree, git 2.46 and
        // later only say "not a tree object". That help itself runs `git config` and `git version`, so
        // exclude them to avoid endless recursion.
        if !["config", "version"].contains(&subcommand) && self.is_partial() == Ok(true) {
            return Err(self.with_fetch_help(error));
        }
        Err(error)
    }

    /// Runs a git command that exits with 1 when there is no match, and returns the first line of
    /// output.
    ///
    /// Returns `None` if there is no match or a partial clone would need to fetch. Any other
    /// failure is an error.
    pub fn query(&self, args: &[&str]) -> Result<Option<String>> {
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

        // Let `output` handle errors. The reply is cached, so git does not run again.
        let output = self.output(args)?;
        Ok(output.lines().next().map(str::to_owned))
    }

    /// Prefetches the output of a git command.
    pub(super) fn start_in_background(&self, args: &[&str]) {
        self.commands.start(self.command(args));
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = git_command(self.directory(), args);
        command.env("GIT_DIR", &self.git_dir);
        if let Some(top) = &self.top {
            command.env("GIT_WORK_TREE", top);
        }

        // A hook's index and object directories only apply to its own repository.
        if self.uses_hook_variables {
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

/// Returns a regular expression that matches `path`. Punctuation becomes a wildcard, because versions
/// of `grep` disagree on how to escape it.
fn loose_pattern(path: &str) -> String {
    path.replace(|c: char| !c.is_alphanumeric() && c != '/', ".")
}

/// Canonicalizes `path`, returning it unchanged on failure.
pub(super) fn canonical(path: &Path) -> PathBuf {
    dunce::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}
