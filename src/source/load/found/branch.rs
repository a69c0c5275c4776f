//! Scans the schemas of the baseline and of the branch, where a walk starts.

use std::sync::Arc;

use itertools::Itertools;

use super::affected::BranchEdits;
use super::index::{Declaration, FileStates, RepositoryTypes};
use super::trail::IsAuxiliary;
use super::watch::Watch;
use crate::lang::Language;
use crate::model::{ErrorKind, OldNew, Result, ScannedFile, is_test_or_third_party, with_slashes};
use crate::source::context::LoadContext;
use crate::source::plan::ChangeScope;
use crate::vfs::{FileIndex, TreePath};

pub struct BranchFiles<'a> {
    context: &'a LoadContext<'a>,
    changes: &'a ChangeScope,
    /// The schemas of the whole repository.
    indexes: OldNew<Arc<FileIndex>>,
    /// The real paths of the checked files on the branch.
    checked: Vec<String>,
    /// The languages of those files.
    pub languages: Vec<Language>,
}

impl<'a> BranchFiles<'a> {
    pub fn new(context: &'a LoadContext<'a>, changes: &'a ChangeScope) -> Result<Self> {
        let OldNew { old, new } = &changes.diff.roots;
        let indexes = OldNew {
            old: old.tree.index(&old.path)?.files,
            new: new.tree.index(&new.path)?.files,
        };

        let path = with_slashes(&changes.checked);
        let below = indexes.new.below(&path).into_iter().map(|file| file.path);
        let checked = below.chain(indexes.new.real_file(&path)).unique();
        let checked = checked.map(str::to_owned).collect_vec();
        let languages = Language::all()
            .filter(|language| checked.iter().any(|file| language.owns(file)))
            .collect();
        Ok(Self {
            context,
            changes,
            indexes,
            checked,
            languages,
        })
    }

    /// Starts watching the types that the branch affects. Returns `None` if it edits no type at all.
    pub fn watch<'w>(&self, is_auxiliary: IsAuxiliary<'w>) -> Result<Option<Watch<'w>>> {
        let ChangeScope { diff, .. } = self.changes;
        let changed = diff.files.all().map(|(file, _)| with_slashes(file));
        let changed = changed.collect_vec();
        let old = self.scan(&diff.roots.old, &self.indexes.old, &changed)?;
        let mut new = self.scan(&diff.roots.new, &self.indexes.new, &changed)?;
        let edits = BranchEdits::new([&old, &new].into());
        if edits.is_empty() {
            return Ok(None);
        }

        let mut unchanged = self.indexes.old.files().to_vec();
        unchanged.retain(|file| !old.contains_key(&**file));
        new.extend(self.scan(&diff.roots.old, &self.indexes.old, &unchanged)?);
        let mut types = RepositoryTypes::default();
        types.undo(new);

        let checked = self.checked.iter();
        let checked = checked.flat_map(|file| types.declarations_in(file));
        let checked = checked.filter(|checked| !self.is_excluded(checked));
        let affected = edits.affected(&types, checked.collect());
        Ok(Some(Watch::new(types, affected, old, is_auxiliary)))
    }

    pub fn is_auxiliary(&self, declaration: &Declaration) -> bool {
        is_test_or_third_party(&declaration.file, &declaration.name().namespace)
            || self.is_excluded(declaration)
    }

    fn is_excluded(&self, declaration: &Declaration) -> bool {
        let exclusions = self.context.exclusions();
        exclusions.has_file(declaration.file.as_ref().as_ref(), &self.changes.checked)
            || exclusions.has_namespace(&declaration.name().namespace)
    }

    /// Scans those of `paths` that are in a checked language. A symlink is left to its target.
    fn scan(&self, top: &TreePath, index: &FileIndex, paths: &[String]) -> Result<FileStates> {
        let top = top.tree.for_reading(paths.len())?.at(&top.path);
        let mut files = FileStates::new();
        for path in paths {
            let Some(language) = self.languages.iter().find(|language| language.owns(path)) else {
                continue;
            };
            let is_regular = index.files().binary_search(path).is_ok();
            let text = is_regular.then(|| top.join(path).read(self.context.inputs.max_size));
            let scanned = match text.transpose() {
                Ok(text) => text.map(|text| language.scan_file(path.as_ref(), &text)),
                Err(error) if error.kind == ErrorKind::Git => return Err(error),
                // The comparison with the baseline reports this, if the file matters.
                Err(_) => Some(ScannedFile::invalid()),
            };
            files.insert(path.as_str().into(), scanned);
        }
        Ok(files)
    }
}
