//! Reads the files in `.protoward/` that apply to a history.
//!
//! A file applies unless the old version already has it. So it holds for its branch and for the
//! next release, and later branches do not even read it. A file is known by its name.

use std::mem;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::loaded::Loaded;
use crate::model::{Decision, Diagnostic, InputError, Result, with_slashes};
use crate::source::context::LoadContext;
use crate::source::history::{DecisionList, Decisions, History};
use crate::source::read::{decision, proposed};
use crate::source::request::{Inputs, RuleLookup};
use crate::vfs::{Child, FileTree, Snapshot, SnapshotId, TreePath};

/// The files of the folder, and those that were read so far.
struct DecisionFolder<'a> {
    context: &'a LoadContext<'a>,
    find_rule: RuleLookup,
    tree: FileTree,
    /// Where the folder is on disk, or would be checked out.
    path: PathBuf,
    files: Vec<Child>,
    /// By the name of the file. `None` if it is damaged.
    read: HashMap<String, Option<Arc<Decision>>>,
    /// Which of them apply since each commit that was asked about.
    applying: Decisions,
    /// Why the damaged files cannot be read.
    errors: Vec<InputError>,
}

/// Completes what was `loaded` with the decisions for its histories. A file that applies and is
/// damaged becomes an error.
///
/// `base` is the commit that the proposed schemas are compared with, if there is one.
pub(super) fn load(
    context: &LoadContext<'_>,
    find_rule: RuleLookup,
    loaded: &mut Loaded,
    base: Option<&SnapshotId>,
) -> Result<()> {
    let Some(mut folder) = DecisionFolder::open(context, find_rule)? else {
        return Ok(());
    };

    // A branch must not bring in a damaged file, even if it changes no schema.
    if base.is_some() {
        folder.read_since(base)?;
    }
    for history in &loaded.histories {
        folder.read_for(history)?;
    }
    loaded.decisions = mem::take(&mut folder.applying);

    let notices = folder.notices_about_unstaged_files()?;
    loaded
        .diagnostics
        .extend(notices.into_iter().map(Diagnostic::Note));
    loaded.diagnostics.extend(mem::take(&mut folder.errors));
    let paths = folder.files.iter().map(|file| folder.path.join(&file.name));
    loaded.files.extend(paths);
    Ok(())
}

/// Loads only the accepted breaks that a branch has added since `base`.
pub fn load_decisions(inputs: &Inputs, find_rule: RuleLookup, base: &SnapshotId) -> Loaded {
    Loaded::with(inputs, |context, loaded| {
        load(context, find_rule, loaded, Some(base))
    })
}

impl<'a> DecisionFolder<'a> {
    /// Lists the folder. Returns `None` if it has no files.
    fn open(context: &'a LoadContext<'a>, find_rule: RuleLookup) -> Result<Option<Self>> {
        let Some(source) = &context.inputs.decisions else {
            return Ok(None);
        };
        let Some(TreePath { tree, path }) = proposed::locate(context, source)? else {
            return Ok(None);
        };
        let files = list(&tree, &path)?;
        if files.is_empty() {
            return Ok(None);
        }

        let on_disk = tree
            .snapshot()
            .and_then(|git| git.repository.display_path(&path));
        Ok(Some(Self {
            context,
            find_rule,
            tree,
            path: on_disk.unwrap_or(path),
            files,
            read: HashMap::default(),
            applying: Decisions::default(),
            errors: Vec::new(),
        }))
    }

    /// Reads the decisions that apply to any comparison in a history.
    fn read_for(&mut self, history: &History) -> Result<()> {
        let Some((_, existing)) = history.versions.split_last() else {
            return Ok(());
        };
        for input in existing {
            self.read_since(input.commit.as_ref())?;
        }
        self.read_since(history.base.as_ref())
    }

    /// Reads the decisions that a commit lacks, unless that was done before. Without a commit, all
    /// of them apply.
    fn read_since(&mut self, commit: Option<&SnapshotId>) -> Result<()> {
        match commit {
            Some(commit) if !self.applying.since_commit.contains_key(commit) => {
                let known = self.names_in(&commit.open(&self.context.repositories)?)?;
                let list = self.decisions_except(&known);
                self.applying.since_commit.insert(commit.clone(), list);
            }
            None if self.applying.all.is_none() => {
                self.applying.all = Some(self.decisions_except(&HashSet::default()));
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the decisions in all files that do not have one of these `names`.
    fn decisions_except(&mut self, names: &HashSet<String>) -> DecisionList {
        let mut decisions = Vec::new();
        for index in 0..self.files.len() {
            if !names.contains(&self.files[index].name) {
                decisions.extend(self.decision(index));
            }
        }
        decisions.into()
    }

    /// Returns the names of the files that the folder has in a snapshot.
    fn names_in(&self, snapshot: &Snapshot) -> Result<HashSet<String>> {
        let Some(path) = snapshot.repository.path_from_top(&self.path) else {
            return Ok(HashSet::default());
        };
        let files = list(&FileTree::Git(snapshot.clone()), &path)?;
        if !files.is_empty() {
            return Ok(files.into_iter().map(|file| file.name).collect());
        }

        // The folder may have been moved since.
        let mut names = HashSet::default();
        for path in snapshot.repository.files(Some(snapshot))?.paths() {
            if let Some((folder, name)) = path.rsplit_once('/')
                && Path::new(folder).ends_with(Decision::FOLDER)
            {
                names.insert(name.to_owned());
            }
        }
        Ok(names)
    }

    /// Returns the file with this index, unless it is damaged. Each is only read once.
    fn decision(&mut self, index: usize) -> Option<Arc<Decision>> {
        let file = &self.files[index];
        if let Some(known) = self.read.get(&file.name) {
            return known.clone();
        }

        let decision = match self.parse(file) {
            Ok(decision) => Some(Arc::new(decision)),
            Err(error) => {
                self.errors.push(error);
                None
            }
        };
        self.read.insert(file.name.clone(), decision.clone());
        decision
    }

    fn parse(&self, file: &Child) -> Result<Decision> {
        // Errors quote a line of the file.
        self.tree.refuse_links_to_secrets(&file.path)?;
        let bytes = self.tree.read(&file.path, self.context.inputs.max_size)?;
        decision::parse(&bytes, &self.path.join(&file.name), self.find_rule)
    }

    /// If the next commit is checked, says which of the files that were used it is going to lack.
    fn notices_about_unstaged_files(&self) -> Result<Vec<String>> {
        let mut notices = Vec::new();
        if !self.context.inputs.staged || !self.tree.is_disk() {
            return Ok(notices);
        }
        let Some(located) = self.context.repositories.try_locate(&self.path)? else {
            return Ok(notices);
        };

        let staged = self.names_in(&Snapshot::of_index(&located.repository)?)?;
        for Child { name, path, .. } in &self.files {
            if self.read.contains_key(name) && !staged.contains(name) {
                let path = with_slashes(path);
                notices.push(format!(
                    "`{path}` is used, but will not be committed: run `git add {path}`"
                ));
            }
        }
        Ok(notices)
    }
}

/// Returns the `.toml` files in a folder, which need not exist.
fn list(tree: &FileTree, folder: &Path) -> Result<Vec<Child>> {
    tree.refuse_escaping_links(folder)?;
    if !tree.is_dir(folder)? {
        return Ok(Vec::new());
    }

    let mut files = tree.list(folder)?;
    files.retain(|file| !file.is_dir && file.path.extension().is_some_and(|end| end == "toml"));
    // macOS stores metadata in `._NAME` on file systems without extended attributes.
    files.retain(|file| !file.name.starts_with("._"));
    Ok(files)
}
