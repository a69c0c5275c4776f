//! Decides what to do with a changed descriptor set that no argument names.
//!
//! Most committed sets are built from sources in the same repository, for reflection or as a saved baseline. Comparing
//! those would repeat the findings of the sources, and add the changes of every library in the set. But a set without
//! sources is the only record of its schema.

use std::path::{Path, PathBuf};

use crate::compiler::schema::File;
use crate::lang::Language;
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::image::names_proto_file;
use crate::model::{OldNew, is_for_tests};
use crate::source::arguments::is_set_name;
use crate::source::context::LoadContext;
use crate::source::formats::name_shows_set;
use crate::source::plan::git::moves::namespace_of;
use crate::source::plan::job::PlannedVersion;
use crate::vfs::{FileChange, TreeDiff, TreePath, is_file_of_type, is_lfs_pointer};

/// The other extensions that teams give to sets. Only the contents of such a file show that it is one.
const RARE_EXTENSIONS: [&str; 5] = [".dsc", ".fds", ".descriptor", ".json", ".yaml"];

/// What happened to a set.
#[derive(Debug)]
pub enum SetChange {
    /// It has no earlier version of its own.
    Added,
    /// The repository has its sources, or an older set beside it has its files. Those are what counts.
    Redundant,
    /// It has no sources, was edited or deleted, and a check of its path shows the result.
    InPlace,
    /// Its schema is now in this set or directory of sources, relative to the repository.
    MovedTo(PathBuf),
    /// It is new, and takes the place of these deleted sources.
    Replaces(Vec<PathBuf>),
    /// One of its versions is damaged, lacks an import, or is only a pointer of Git LFS.
    Unreadable,
}

fn may_be_set(path: &Path) -> bool {
    is_set_name(path)
        || RARE_EXTENSIONS
            .iter()
            .any(|extension| is_file_of_type(path, extension))
}

/// Returns `None` unless the changed file at `path` is a set.
pub(super) fn classify(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    path: &Path,
    change: FileChange,
) -> Option<SetChange> {
    if !may_be_set(path) {
        return None;
    }
    let roots = diff.roots.as_ref();
    let files = roots.map(|root| root.join(path));
    let is_set = |file| shows_set(context, file);
    if change == FileChange::Added {
        // Nearly all `.json` files end here.
        let starts_like_set = is_set(&files.new);
        if starts_like_set == Some(false) {
            return None;
        }
        return match read(context, &files.new) {
            Some(set) => replaced_sources(context, diff, &set).or(Some(SetChange::Added)),
            None => starts_like_set.map(|_| SetChange::Unreadable),
        };
    }
    let sets = files.as_ref().map(|file| read(context, file));
    // Nothing shows whether the repository has the sources of a set that cannot be decoded.
    if sets.new.is_none() {
        let is_unknown_set =
            sets.old.is_none() && change == FileChange::Edited && name_shows_set(path);
        if is_set(&files.new).unwrap_or(is_unknown_set)
            || (sets.old.is_none() && is_set(&files.old) == Some(true))
        {
            return Some(SetChange::Unreadable);
        }
    }
    let (set, root) = match &sets {
        OldNew { new: Some(new), .. } => (new, roots.new),
        OldNew { old, .. } => (old.as_ref()?, roots.old),
    };
    // A file that another one imports can be a library that the build downloads.
    let top_files = set.top_files().into_iter().map(|id| &set.pool()[id]);
    let only_here: Vec<_> = top_files
        .filter(|file| find_source_root(context, root, file).is_none())
        .collect();
    if only_here.is_empty() {
        return Some(SetChange::Redundant);
    }

    let is_valid = |set: &Option<FileSet>| set.as_ref().is_some_and(|set| set.broken().is_empty());
    match change {
        _ if !is_valid(&sets.old) => Some(SetChange::Unreadable),
        FileChange::Deleted => Some(after_deletion(context, diff, path, &only_here)),
        _ if !is_valid(&sets.new) => Some(SetChange::Unreadable),
        _ => Some(SetChange::InPlace),
    }
}

/// Finds the sources of the new `set` that the change deletes. Their messages would only count as removed,
/// although they live on in the set, perhaps with a break.
fn replaced_sources(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    set: &FileSet,
) -> Option<SetChange> {
    let mut changes = diff.files.all();
    changes
        .find(|&(file, change)| change == FileChange::Deleted && Language::Protobuf.owns(file))?;

    let mut sources = Vec::new();
    for id in set.top_files() {
        let file = &set.pool()[id];
        if find_source_root(context, &diff.roots.new, file).is_none()
            && let Some(root) = find_source_root(context, &diff.roots.old, file)
        {
            sources.push(root.join(&*file.name));
        }
    }
    (!sources.is_empty() && set.broken().is_empty()).then_some(SetChange::Replaces(sources))
}

/// Finds where the `files` of the deleted set at `path` went. An older set beside it can have them, as in a
/// history that drops its oldest version.
fn after_deletion(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    path: &Path,
    files: &[&File],
) -> SetChange {
    let top = &diff.roots.new;
    let has_them = |place: &TreePath| {
        let is_in = |set: &FileSet, file: &File| set.pool().file_named(&file.name).is_some();
        may_be_set(&place.path)
            && read(context, place).is_some_and(|set| files.iter().any(|file| is_in(&set, file)))
    };

    let directory = path.with_file_name("");
    let siblings = top.tree.list(&top.join(&directory).path);
    for child in siblings.unwrap_or_default() {
        if !diff.files.contains(&directory.join(&child.name)) && has_them(&top.tree.at(child.path))
        {
            return SetChange::Redundant;
        }
    }
    for (file, change) in diff.files.all() {
        if change == FileChange::Added && has_them(&top.join(file)) {
            return SetChange::MovedTo(file.to_owned());
        }
    }
    let sources = files
        .iter()
        .find_map(|file| find_source_root(context, top, file));
    sources.map_or(SetChange::InPlace, SetChange::MovedTo)
}

/// `None` if the file is missing or no set. Many other formats use `.bin` and `.pb`, too.
fn read(context: &LoadContext<'_>, place: &TreePath) -> Option<FileSet> {
    PlannedVersion::at(place).read_set(context)
}

/// Whether a file starts like a set, even if the rest is damaged. `None` if its start is unknown, because it is
/// missing, too large, only a pointer of Git LFS, or cannot be decompressed.
fn shows_set(context: &LoadContext<'_>, file: &TreePath) -> Option<bool> {
    let bytes = file.read(context.inputs.max_size).ok()?;
    if is_lfs_pointer(&bytes) {
        return None;
    }
    names_proto_file(&bytes)
}

/// Finds the directory below `top` that has the source of a set's `file`. A fixture is none, and neither is a
/// `common.proto` of another package.
fn find_source_root(context: &LoadContext<'_>, top: &TreePath, file: &File) -> Option<PathBuf> {
    let index = top.tree.index(&top.path).ok()?;
    let mut roots = index.files.import_roots(&file.name).map(PathBuf::from);
    roots.find(|root| {
        let path = root.join(&*file.name);
        !is_for_tests(&path)
            && namespace_of(&top.join(&path), context.inputs.max_size) == *file.package
    })
}
