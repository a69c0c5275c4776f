//! Scans the schemas of the baseline and of the branch, where a walk starts.

use std::sync::Arc;

use itertools::Itertools;

use super::affected::BranchEdits;
use super::declaration::Declaration;
use super::index::{FileStates, RepositoryTypes};
use super::scans::Scans;
use super::trail::IsExcluded;
use super::watch::Watch;
use crate::lang::Language;
use crate::lang::avro::AvroInJson;
use crate::model::{ErrorKind, OldNew, Result, ScannedFile, with_slashes};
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
    pub fn new(
        context: &'a LoadContext<'a>,
        changes: &'a ChangeScope,
        json: &AvroInJson,
    ) -> Result<Self> {
        let OldNew { old, new } = &changes.diff.roots;
        let indexes = OldNew {
            old: index_with(old, json)?,
            new: index_with(new, json)?,
        };

        let path = with_slashes(&changes.checked);
        let mut below = indexes.new.below(&path);
        // Match exclusions against the path by which a file is listed, not its real path. An excluded file
        // is still checked if a symlink leads to it.
        let exclusions = context.exclusions();
        below.retain(|file| {
            !exclusions.excludes_file(&changes.checked.join(file.name), &changes.checked)
        });
        let checked = below
            .iter()
            .map(|file| file.path)
            .chain(indexes.new.real_file(&path));
        let checked = checked.unique().map(str::to_owned).collect_vec();
        let languages = Language::all()
            .filter(|language| {
                checked
                    .iter()
                    .any(|file| Language::of_schema(file) == *language)
            })
            .collect();
        Ok(Self {
            context,
            changes,
            indexes,
            checked,
            languages,
        })
    }

    /// Starts watching the types that the branch affects. Returns `None` if there are none.
    pub fn watch<'w>(&self, is_excluded: IsExcluded<'w>) -> Result<Option<Watch<'w>>> {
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
        let types = RepositoryTypes::new(new);

        let checked = self.checked.iter();
        let checked = checked.flat_map(|file| types.declarations_in(file));
        let exclusions = self.context.exclusions();
        let checked =
            checked.filter(|checked| !exclusions.excludes_namespace(&checked.name().namespace));
        let affected = edits.affected(&types, checked.collect());
        let is_empty = affected.changed.is_empty() && affected.extended.is_empty();
        Ok((!is_empty).then(|| Watch::new(types, affected, old, is_excluded)))
    }

    pub fn is_excluded(&self, declaration: &Declaration) -> bool {
        let exclusions = self.context.exclusions();
        exclusions.excludes_file(declaration.file.as_ref().as_ref(), &self.changes.checked)
            || exclusions.excludes_namespace(&declaration.name().namespace)
    }

    /// Scans those of `paths` that are in a checked language. A symlink counts as absent, because its
    /// target is scanned under its own path.
    fn scan(&self, top: &TreePath, index: &FileIndex, paths: &[String]) -> Result<FileStates> {
        let top = top.for_reading(paths.len())?;
        let scans = Scans::of(self.context, &top);
        let mut files = FileStates::new();
        for path in paths {
            let language = Language::of_schema(path);
            let is_known = self.indexes.old.contains(path) || self.indexes.new.contains(path);
            if !self.languages.contains(&language) || !(language.owns(path) || is_known) {
                continue;
            }
            let is_regular = index.files().binary_search(path).is_ok();
            let read = || top.join(path).read(self.context.inputs.max_size);
            let scanned = match is_regular.then(|| scans.get(path, None, read)).transpose() {
                Ok(scan) => scan.map(|scan| scan.file),
                Err(error) if error.kind == ErrorKind::Git => return Err(error),
                // The comparison with the baseline reports this, if the file matters.
                Err(_) => Some(ScannedFile::invalid()),
            };
            files.insert(path.as_str().into(), scanned);
        }
        Ok(files)
    }
}

/// Lists the schemas of the repository at `top`, including the `json` files that it has.
fn index_with(top: &TreePath, json: &AvroInJson) -> Result<Arc<FileIndex>> {
    let index = top.tree.index(&top.path)?.files;
    if json.is_empty() {
        return Ok(index);
    }
    let files = json
        .existing_below(top)
        .map(with_slashes)
        .chain(index.files().iter().cloned());
    Ok(Arc::new(FileIndex::new(
        files.collect(),
        index.symlinks().to_vec(),
    )))
}
