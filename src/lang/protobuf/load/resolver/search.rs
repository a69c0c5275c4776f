//! Finds an import that no `-I` directory has.

use std::path::Path;

use itertools::Itertools;

use super::ImportResolver;
use super::Matches;
use crate::lang::protobuf::load::tree::{INPUT_TREE, ImportTree, TreePlace};
use crate::lang::resolution::Choice;
use crate::model::{Result, with_slashes};
use crate::vfs::buf::BufConfig;
use crate::vfs::{TreeIndex, cached, directories};

/// The result of a search.
pub(super) struct Found {
    pub(super) file: Option<TreePlace>,
    pub(super) choice: Choice,
}

impl Found {
    pub(super) fn certain(file: Option<TreePlace>) -> Self {
        let choice = Choice::Certain;
        Self { file, choice }
    }
}

impl ImportResolver<'_> {
    /// Searches the modules of the importer's buf workspace and its dependencies, then `import_root` and the other
    /// directories around `importer` from the innermost outward, and then the whole repository.
    pub(super) fn find_nearest(
        &self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<Found> {
        let top = TreePlace::top_of(INPUT_TREE);
        let importer = importer.unwrap_or(&top);
        if importer.workspace.is_some() {
            return Ok(Found::certain(self.find_in_workspace(import, importer)?));
        }
        let in_directory = |directory| TreePlace::new(importer.tree, directory, import);
        let candidates = import_root.into_iter().chain(directories(&importer.path));
        let enclosing = self.first_file(candidates.map(in_directory), Some(importer))?;

        // A package that is laid out in directories shows its module, which saves reading buf's files. And a
        // saved version keeps its own copy even if it is inside a module.
        let is_settled = |file: &TreePlace| {
            import_root.is_some_and(|root| {
                Some(root) != directories(&importer.path).next() && *file == in_directory(root)
            }) || (self.root.as_ref()).is_some_and(|root| file.path_from(root).is_some())
        };
        if enclosing.as_ref().is_some_and(is_settled) {
            return Ok(Found::certain(enclosing));
        }
        let in_workspace = self.find_in_workspace(import, importer)?;
        let prefers_copies = self.loader.options.hints.dependencies.prefers_copies;
        if in_workspace
            .as_ref()
            .is_some_and(|file| file.is_in_input_tree() || !prefers_copies)
        {
            return Ok(Found::certain(in_workspace));
        }
        if enclosing.is_some() {
            return Ok(Found {
                file: enclosing,
                choice: Choice::Enclosing,
            });
        }
        let guess = self.guess(import, importer)?;
        if guess.file.is_none() && in_workspace.is_some() {
            return Ok(Found::certain(in_workspace));
        }
        // If nothing else has that name, protoc finds the importer itself, and reports a cycle.
        let own_root = import_root.or(directories(&importer.path).next());
        if guess.file.is_none() && own_root.is_some_and(|root| in_directory(root) == *importer) {
            return Ok(Found::certain(Some(importer.clone())));
        }
        Ok(guess)
    }

    /// Returns the path by which buf imports `file`, if a module contains it.
    pub fn name_in_module(&self, file: &TreePlace) -> Option<String> {
        if let Some(cached) = self.cached_file(file) {
            return Some(cached.import);
        }
        let path = file.is_in_input_tree().then(|| Path::new(&*file.path))?;
        let workspace = self.buf_workspaces.around(path)?;
        let module = workspace.module_of(path)?;
        Some(with_slashes(path.strip_prefix(&module.path).ok()?))
    }

    fn find_in_workspace(&self, import: &str, importer: &TreePlace) -> Result<Option<TreePlace>> {
        let Some(workspace) = self.workspace_of(importer) else {
            return Ok(None);
        };
        match self.find_in_modules(import, &workspace, Some(importer))? {
            None => self.find_in_cache(import, &workspace, |_| true),
            file => Ok(file),
        }
    }

    pub(super) fn find_in_modules(
        &self,
        import: &str,
        workspace: &BufConfig,
        importer: Option<&TreePlace>,
    ) -> Result<Option<TreePlace>> {
        for module in &workspace.modules {
            let path = module.path.join(import);
            let place = TreePlace::in_input_tree(with_slashes(&path));
            if module.contains(&path)
                && let Some(file) = self.first_file([place].into_iter(), importer)?
                && self.may_import(&file)?
            {
                return Ok(Some(file));
            }
        }
        Ok(None)
    }

    /// Whether the other versions could find `file` too. See [`ImportHints::needs_commit_files`].
    ///
    /// [`ImportHints::needs_commit_files`]: crate::lang::ImportHints::needs_commit_files
    fn may_import(&self, file: &TreePlace) -> Result<bool> {
        if !self.loader.options.hints.needs_commit_files {
            return Ok(true);
        }
        let index = self.file_index()?;
        Ok(index.is_some_and(|index| index.files.contains(&file.path)))
    }

    /// Searches the repository for paths that end with `import`. Outside git, searches the input, and then its root.
    fn guess(&self, import: &str, importer: &TreePlace) -> Result<Found> {
        let index = self.file_index()?;
        if let Some(index) = index
            && let Some(found) = self.guess_in(index, import, importer)?
        {
            return Ok(found);
        }
        if let Some(root) = &self.root
            && self
                .version_root
                .as_ref()
                .is_some_and(|root| root.is_searched)
            && index.is_none_or(|index| index.path_in_git.is_none())
            && let ImportTree { files, top, .. } = self.input_tree()
            && let index = files.index(&top.join(&*root.path))?
            && index.path_in_git.is_none()
            && let Some(found) = self.guess_in(&index, import, importer)?
        {
            return Ok(found);
        }
        if index.is_none() {
            return Ok(Found::certain(None));
        }
        Ok(Found::certain(self.find_in_submodules(import)?))
    }

    /// Takes a preferred match in `index`, or else the nearest.
    fn guess_in(
        &self,
        index: &TreeIndex,
        import: &str,
        importer: &TreePlace,
    ) -> Result<Option<Found>> {
        let Some(top) = self.input_tree().path_from_top(&index.top.path) else {
            return Ok(None);
        };
        let (top, files) = (TreePlace::in_input_tree(top), &index.files);
        let location = |path: &str| self.location(&top.join(path));

        let nearest = match importer.path_from(&top) {
            Some(importer) if files.contains(importer) => files.find(import, importer),
            // The importer is unknown to git, for example because it is ignored.
            Some(_) => None,
            None => files.find(import, ""),
        };
        let is_own = |path: &&str| !self.is_of_other_version(index, path);
        let Some(nearest) = nearest.filter(is_own) else {
            return Ok(None);
        };

        let Matches { all, preferred } = cached(&self.matches, import, || {
            let hints = &self.loader.options.hints;
            let preferred = hints.pick(files.matches(import).filter(is_own), |path| location(path));
            Ok(Matches {
                all: files
                    .matches(import)
                    .filter(is_own)
                    .unique()
                    .map(location)
                    .collect(),
                preferred: preferred.map(|path| top.join(path)),
            })
        })?;
        let file = preferred.filter(|file| file != importer);
        Ok(Some(Found {
            file: file.or_else(|| Some(top.join(nearest))),
            choice: Choice::Guessed(all),
        }))
    }

    fn is_of_other_version(&self, index: &TreeIndex, path: &str) -> bool {
        let file = index.top.join(path);
        let root = self.version_root.as_ref();
        index.path_in_git.is_none()
            && root.is_some_and(|root| root.leaves_to_other_version(&file.tree, &file.path))
    }

    /// Searches the submodules that are checked out, whose files the repository's index lacks.
    fn find_in_submodules(&self, import: &str) -> Result<Option<TreePlace>> {
        let tree = self.input_tree();
        let repository = if self.loader.options.hints.needs_commit_files {
            None
        } else {
            tree.files.track(&tree.top)?
        };
        let Some(listing) = repository.map(|top| top.all_files()).transpose()? else {
            return Ok(None);
        };
        for submodule in listing.submodules() {
            // A submodule that is not checked out has nothing to offer.
            if let Ok(index) = tree.files.index(&tree.top.join(submodule))
                && let Some(path) = index.files.find(import, "")
                && let Some(place) = tree.path_from_top(&index.top.path.join(path))
            {
                return self.look_up(&TreePlace::in_input_tree(place));
            }
        }
        Ok(None)
    }
}
