//! Recognizes a module that buf no longer builds, because it builds a copy instead.
//!
//! A team can move, split or merge modules by copying them, switching buf to the copies, and deleting the originals
//! later. Git then sees no move, and a break in a copy would pass as a new schema.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashMap;
use itertools::Itertools;

use super::{BUF_FILES, BufWorkspaces};
use crate::model::OldNew;
use crate::vfs::{FileIndex, MaxSize, TreeDiff, TreePath, is_file_of_type};

/// How far buf's files include a source. A module that a workspace no longer lists can keep its own `buf.yaml`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Membership {
    Outside,
    LoneModule,
    Workspace,
}

/// A source that one version includes further than the other.
struct SwitchedFile<'f> {
    path: &'f Path,
    /// The directory of its module.
    module: PathBuf,
}

impl<'f> SwitchedFile<'f> {
    /// To buf, files with the same import path are the same file.
    fn import_path(&self) -> &'f Path {
        self.path.strip_prefix(&self.module).unwrap_or(self.path)
    }
}

/// Returns the files that only one version counts as its own: the superseded originals for the old one, and for the new
/// one, their copies that git does not list as added. `indexes` list the files of both.
pub fn switched_files(diff: &TreeDiff, indexes: OldNew<&FileIndex>) -> OldNew<BTreeSet<PathBuf>> {
    let mut switched = OldNew::<BTreeSet<_>>::default();
    let is_buf_file = |file: &Path| BUF_FILES.iter().any(|name| file.ends_with(name));
    if !diff.files.all().any(|(file, _)| is_buf_file(file)) {
        return switched;
    }

    let workspaces = diff.roots.clone().map(BufWorkspaces::below);
    let mut dropped = only_built_by_old(workspaces.as_ref(), indexes);
    dropped.retain(|file| !diff.files.is_deleted(file.path));
    if dropped.is_empty() {
        return switched;
    }
    let adopted = only_built_by_old(workspaces.as_ref().swapped(), indexes.swapped());
    let adopted: HashMap<_, _> = adopted
        .iter()
        .map(|file| (file.import_path(), file.path))
        .collect();

    for originals in dropped
        .iter()
        .into_group_map_by(|file| &file.module)
        .into_values()
    {
        let copy_of = |original: &SwitchedFile<'_>| {
            let copy = *adopted.get(original.import_path())?;
            shares_type(diff, original.path, copy).then_some(copy)
        };
        let copies = originals.iter().map(|file| copy_of(file)).collect_vec();
        let is_maintained = std::iter::zip(&originals, &copies)
            .any(|(file, copy)| has_own_edit(diff, file.path, *copy));
        // A new module that vendors a few files does not take the place of theirs.
        if 2 * copies.iter().flatten().count() >= originals.len() && !is_maintained {
            switched
                .old
                .extend(originals.iter().map(|file| file.path.to_owned()));
            let earlier = copies
                .into_iter()
                .flatten()
                .filter(|copy| !diff.files.is_added(copy));
            switched.new.extend(earlier.map(Path::to_owned));
        }
    }
    switched
}

/// Returns the sources of the old version that the new one lacks, or includes less.
fn only_built_by_old<'f>(
    workspaces: OldNew<&BufWorkspaces>,
    indexes: OldNew<&'f FileIndex>,
) -> Vec<SwitchedFile<'f>> {
    let mut files = Vec::new();
    for name in indexes.old.files() {
        let path = Path::new(name);
        if !is_file_of_type(path, ".proto") {
            continue;
        }
        let configs = workspaces.map(|workspaces| workspaces.around(path));
        let memberships = configs.as_ref().map(|config| match config {
            None => Membership::Outside,
            Some(config) if config.is_workspace() => Membership::Workspace,
            Some(_) => Membership::LoneModule,
        });
        if (memberships.new < memberships.old || !indexes.new.contains(name))
            && let Some(module) = configs
                .old
                .as_ref()
                .and_then(|config| config.module_of(path))
        {
            let module = module.path.clone();
            files.push(SwitchedFile { path, module });
        }
    }
    files
}

/// Any two modules can have a `service.proto`.
fn shares_type(diff: &TreeDiff, original: &Path, copy: &Path) -> bool {
    let scan = diff.roots.new.tree.repositories().file_types.type_names;
    let files = OldNew::from([diff.roots.old.join(original), diff.roots.new.join(copy)]);
    let OldNew { old, new } = files.map(|file| BTreeSet::from_iter(scan(&file.path, &read(&file))));
    !old.is_disjoint(&new)
}

/// Whether the declarations of an `original` get an edit that its `copy` lacks. Someone then still builds the module, and
/// that edit must be compared.
fn has_own_edit(diff: &TreeDiff, original: &Path, copy: Option<&Path>) -> bool {
    if !diff.files.contains(original) {
        return false;
    }
    let OldNew { old, new } = &diff.roots;
    let scan = new.tree.repositories().file_types.fingerprint;
    let declarations = |file: TreePath| scan(&file.path, &read(&file));
    let edited = declarations(new.join(original));
    edited != declarations(old.join(original))
        && copy.is_none_or(|copy| edited != declarations(new.join(copy)))
}

/// An unreadable file is no evidence. The job that checks it reports the error.
fn read(file: &TreePath) -> Vec<u8> {
    file.read(MaxSize::default()).unwrap_or_default()
}
