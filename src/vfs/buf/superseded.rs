//! Recognizes the files that buf no longer builds, because it builds copies instead.
//!
//! A team can move, split or merge modules by copying them, switching buf to the copies, and deleting the originals
//! later. Git then sees no move, and a break in a copy would pass as a new schema.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashMap;
use itertools::Itertools;

use super::{BUF_FILES, BufConfig, BufWorkspaces};
use crate::model::{OldNew, extensions};
use crate::vfs::{FileIndex, MaxSize, TreeDiff, TreePath, is_file_of_type};

/// How far buf's files include a source. A module that a workspace no longer lists can keep its own `buf.yaml`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Membership {
    Outside,
    LoneModule,
    Workspace,
}

impl Membership {
    fn of(config: &BufConfig) -> Self {
        if config.is_workspace() {
            Self::Workspace
        } else {
            Self::LoneModule
        }
    }
}

/// A source that one version includes further than the other.
struct SwitchedFile<'f> {
    path: &'f Path,
    /// The directory of its module.
    module: PathBuf,
    /// How far that version includes it, and how far the other one does.
    most: Membership,
    least: Membership,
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
    // Each subject asks this several times about all changed files, and splitting their paths is slow.
    let is_buf_file = |file: &Path| {
        let bytes = file.as_os_str().as_encoded_bytes();
        let is_named = |name: &&str| bytes.ends_with(name.as_bytes()) && file.ends_with(name);
        BUF_FILES.iter().any(is_named)
    };
    if !diff.files.all().any(|(file, _)| is_buf_file(file)) {
        return switched;
    }

    let workspaces = diff.roots.clone().map(BufWorkspaces::below);
    let (deleted, dropped): (Vec<_>, Vec<_>) = only_built_by_old(workspaces.as_ref(), indexes)
        .into_iter()
        .partition(|file| diff.files.is_deleted(file.path));
    if dropped.is_empty() {
        return switched;
    }

    // A file that was really moved has its earlier version, and a stale copy must not stand in for that.
    let adopted = only_built_by_old(workspaces.as_ref().swapped(), indexes.swapped());
    let mut adopted: HashMap<_, _> = adopted
        .iter()
        .map(|file| (file.import_path(), file))
        .collect();
    for file in &deleted {
        adopted.remove(file.import_path());
    }

    let by_module = dropped.iter().into_group_map_by(|file| &file.module);
    for files in by_module.into_values() {
        let originals = files
            .into_iter()
            .map(|file| Original::new(diff, file, &adopted));
        for Original { path, copy, .. } in superseded(originals.collect()) {
            switched.old.insert(path.to_owned());
            let earlier = copy.filter(|copy| !diff.files.is_added(copy));
            switched.new.extend(earlier.map(Path::to_owned));
        }
    }
    switched
}

/// A file that stays, although buf no longer builds it.
struct Original<'f> {
    path: &'f Path,
    /// The file that buf builds instead.
    copy: Option<&'f Path>,
    /// Whether it is edited, and the copy is not. Someone then still builds it, and that edit must be compared.
    is_maintained: bool,
}

impl<'f> Original<'f> {
    /// `adopted` has the files that buf now builds, by their import paths.
    fn new(
        diff: &TreeDiff,
        file: &SwitchedFile<'f>,
        adopted: &HashMap<&Path, &SwitchedFile<'f>>,
    ) -> Self {
        // If buf built both alike, the one that it keeps is no copy, and has its own past.
        let copy = adopted
            .get(file.import_path())
            .filter(|copy| copy.least < file.most && shares_type(diff, file.path, copy.path))
            .map(|copy| copy.path);
        Self {
            path: file.path,
            is_maintained: has_own_edit(diff, file.path, copy),
            copy,
        }
    }
}

/// Selects the `originals` of one module that have ended. If most were copied, the module has moved, and lost the others. If a
/// new module only took a few, the rest may live on without buf.
fn superseded(mut originals: Vec<Original<'_>>) -> Vec<Original<'_>> {
    let copied = originals.iter().filter(|file| file.copy.is_some()).count();
    let has_moved =
        2 * copied > originals.len() && !originals.iter().any(|file| file.is_maintained);
    if !has_moved {
        originals.retain(|file| file.copy.is_some() && !file.is_maintained);
    }
    originals
}

/// Returns the sources of the old version that the new one lacks, or includes less.
fn only_built_by_old<'f>(
    workspaces: OldNew<&BufWorkspaces>,
    indexes: OldNew<&'f FileIndex>,
) -> Vec<SwitchedFile<'f>> {
    let mut files = Vec::new();
    for name in indexes.old.files() {
        let path = Path::new(name);
        if !is_file_of_type(path, extensions::PROTO) {
            continue;
        }
        let Some(config) = workspaces.old.around(path) else {
            continue;
        };
        let most = Membership::of(&config);
        let least = match workspaces.new.around(path) {
            Some(config) if indexes.new.contains(name) => Membership::of(&config),
            _ => Membership::Outside,
        };
        if least < most
            && let Some(module) = config.module_of(path)
        {
            let module = module.path.clone();
            files.push(SwitchedFile {
                path,
                module,
                most,
                least,
            });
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

/// Whether the declarations of an `original` change, while those of its `copy` are still the old ones. If both change,
/// the one that buf builds counts.
fn has_own_edit(diff: &TreeDiff, original: &Path, copy: Option<&Path>) -> bool {
    if !diff.files.contains(original) {
        return false;
    }
    let OldNew { old, new } = &diff.roots;
    let scan = new.tree.repositories().file_types.fingerprint;
    let declarations = |file: TreePath| scan(&file.path, &read(&file));
    let before = declarations(old.join(original));
    declarations(new.join(original)) != before
        && copy.is_none_or(|copy| declarations(new.join(copy)) == before)
}

/// An unreadable file is no evidence. The job that checks it reports the error.
fn read(file: &TreePath) -> Vec<u8> {
    file.read(MaxSize::default()).unwrap_or_default()
}
