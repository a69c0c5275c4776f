//! Finds the earlier paths of a file or directory. A moved schema must not be mistaken for a new
//! one, which always passes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::moves::{TypeFlow, is_one_of, movable_names};
use crate::lang::avro::AvroInJson;
use crate::lang::is_schema;
use crate::model::{Result, is_test_or_third_party, with_slashes};
use crate::source::context::LoadContext;
use crate::vfs::{RenamedFile, Snapshot, TrackedPath, TreeDiff};

/// How many old files are read for a new one. A branch can delete a `service.proto` in each of thousands of directories.
pub const MAX_NAMESAKES: usize = 16;

/// Returns the location of `new` in each of `snapshots` (oldest first). Snapshots that predate
/// it get the current path.
pub fn old_paths(new: &TrackedPath, snapshots: &[Snapshot]) -> Result<Vec<PathBuf>> {
    let mut paths = vec![new.path.clone(); snapshots.len()];

    // Walk backwards, looking for a rename whenever the last known path disappears.
    let mut last_known = new.path.clone();
    for (snapshot, path) in snapshots.iter().zip(&mut paths).rev() {
        if !snapshot.exists(&last_known)? {
            // The path may be a new symlink to a schema that already existed.
            if let Some(target) = new.real_path(&new.path)?
                && snapshot.exists(&target)?
            {
                *path = target;
                continue;
            }
            let renames = new.renames_since(snapshot)?;
            let Some(old_path) = path_before_renames(&renames, &new.path) else {
                break;
            };

            last_known = old_path;
        }
        path.clone_from(&last_known);
    }
    Ok(paths)
}

/// Returns the path that declared the `roots` of `checked`, if one of them has moved there from another file.
///
/// Git sees no rename if `order.avsc` is rewritten as `shop.avdl`, or merged into it, and a check with a root reads
/// no file but the checked ones. If the roots were in several places, the result is the directory around them.
pub fn former_home(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    checked: &Path,
    roots: &[String],
    json: &AvroInJson,
) -> Result<Option<PathBuf>> {
    let mut gained = BTreeSet::new();
    let mut lost = Vec::new();
    for (file, _) in diff.files.all() {
        if !is_schema(file) && !json.contains(&diff.roots.new.join(file)) {
            continue;
        }
        let flow = TypeFlow::scan(context, diff, file)?;
        lost.extend(flow.lost.into_iter().map(|name| (name, file)));
        if file.starts_with(checked) {
            gained.extend(flow.gained);
        }
    }
    gained.retain(|name| is_one_of(roots, name));

    // A root that only moved within the checked path has not come from elsewhere.
    for (name, _) in lost.iter().filter(|(_, file)| file.starts_with(checked)) {
        gained.remove(name);
    }

    let mut homes = Vec::new();
    for (name, file) in lost {
        if gained.contains(&name) && !is_test_or_third_party(&with_slashes(file), "") {
            homes.push(file);
        }
    }
    if !homes.is_empty() && gained.len() < roots.len() {
        homes.push(checked);
    }
    Ok(common_ancestor(&homes).map(Path::to_owned))
}

/// Returns the directory that the new directory `checked` continues, although git sees no rename.
///
/// Git misses a file that has changed much since an old release, and a copy that buf builds in place of its original. Such
/// a file has kept its path below the directory, and one of its types.
pub fn replaced_directory(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    checked: &Path,
) -> Result<Option<PathBuf>> {
    let TreeDiff { roots, files } = diff;
    let is_retired =
        |file: &&Path| files.is_deleted(file) && !context.is_exempt(file, Path::new(""));

    let index = roots.old.tree.index(&roots.old.path)?.files;
    let mut renames = Vec::new();
    for (file, _) in files.below(checked).filter(|(file, _)| is_schema(file)) {
        let inner = with_slashes(file.strip_prefix(checked).unwrap_or(file));
        let namesakes = index.matches(&inner).map(Path::new).filter(is_retired);
        for old in namesakes.take(MAX_NAMESAKES) {
            let names = movable_names(context, &roots.old.join(old))?;
            if !names.is_disjoint(&*movable_names(context, &roots.new.join(file))?) {
                let (from, to) = (old.to_owned(), file.to_owned());
                renames.push(RenamedFile { from, to });
            }
        }
    }
    Ok(path_before_renames(&renames, checked))
}

fn common_ancestor<'p>(paths: &[&'p Path]) -> Option<&'p Path> {
    let mut ancestors = paths.first()?.ancestors();
    ancestors.find(|ancestor| paths.iter().all(|path| path.starts_with(ancestor)))
}

/// Returns a file's old path or, for a directory, the directory most of its files came from.
/// Returns `None` if nothing was renamed to `path`.
fn path_before_renames(renames: &[RenamedFile], path: &Path) -> Option<PathBuf> {
    // Git only detects file renames, so each rename votes for a directory.
    let mut votes = BTreeMap::new();
    for rename in renames {
        if rename.to == path {
            return Some(rename.from.clone());
        }
        if let Some(old_directory) = directory_before_rename(rename, path) {
            *votes.entry(old_directory).or_insert(0) += 1;
        }
    }

    let (winner, _) = votes.into_iter().max_by_key(|(_, count)| *count)?;
    Some(winner.to_owned())
}

/// Infers the old location of `directory` from one renamed file. If `old/v1/a.proto` became
/// `new/v1/b.proto`, then `new` was `old`.
///
/// Returns `None` if the file is outside `directory` or the intermediate directories changed. The
/// file name itself can differ.
fn directory_before_rename<'r>(rename: &'r RenamedFile, directory: &Path) -> Option<&'r Path> {
    let directories_between = rename.to.strip_prefix(directory).ok()?.parent()?;
    let old_directory = rename.from.parent()?;
    if !old_directory.ends_with(directories_between) {
        return None;
    }

    let depth = directories_between.components().count();
    old_directory.ancestors().nth(depth)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn renamed(from: &str, to: &str) -> RenamedFile {
        RenamedFile {
            from: from.into(),
            to: to.into(),
        }
    }

    #[test]
    fn renames() {
        let renames = [
            renamed("p/a.proto", "q/b.proto"),
            renamed("p/x/c.proto", "q/x/c.proto"),
            renamed("o/d.proto", "q/d.proto"),
        ];

        for (path, expected) in [
            ("q/b.proto", Some("p/a.proto")),
            ("q", Some("p")),
            ("q/x", Some("p/x")),
            ("r", None),
        ] {
            let old_path = path_before_renames(&renames, Path::new(path));
            assert_eq!(old_path, expected.map(PathBuf::from), "{path}");
        }
    }
}
