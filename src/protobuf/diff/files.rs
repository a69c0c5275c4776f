//! Finds out which files are versions of each other, and which declarations left theirs.

use foldhash::HashSet;

use crate::model::OldNew;
use crate::protobuf::FileSet;
use crate::protobuf::link::import_root;
use crate::protobuf::schema::{ElementId, File, FileId};

type ElementPair = OldNew<ElementId>;

/// The own files that have a declaration in common, and the top-level declarations that are in another file now.
pub(super) fn pair(
    files: OldNew<&FileSet>,
    kept: &[ElementPair],
) -> (Vec<OldNew<FileId>>, Vec<ElementPair>) {
    let (mut same, mut moved, mut seen) = (Vec::new(), Vec::new(), HashSet::default());
    let pools = files.map(|it| &**it.pool());
    let is_top_level = |it: &&ElementPair| {
        pools
            .old
            .parent(it.old)
            .or(pools.new.parent(it.new))
            .is_none()
    };
    for pair in kept.iter().filter(is_top_level) {
        let ids = pools.zip(*pair).map(|(pool, at)| pool.file(at));
        if same.last() == Some(&ids) {
            continue;
        }
        let is_own = files.zip(ids).map(|(it, id)| it.is_own(id));
        let OldNew { old, new } = pools.get(ids);
        let is_same = if files.old.is_tree && files.new.is_tree {
            // The names in a descriptor set start at an import directory, which may be anywhere in a tree of sources.
            let is_end = |one: &File, other: &File| other.name.ends_with(&format!("/{}", one.name));
            let is_mixed = files.old.has_sources() != files.new.has_sources();
            old.name == new.name
                || import_path(old) == import_path(new)
                || is_mixed && (is_end(old, new) || is_end(new, old))
        } else {
            // A single file may have any name.
            files.old.is_tree || files.new.is_tree || is_own.old == is_own.new
        };
        if old.is_broken || new.is_broken || !is_own.old && !is_own.new {
            continue;
        }
        if !is_same {
            moved.push(*pair);
        } else if seen.insert(ids) {
            same.push(ids);
        }
    }
    (same, moved)
}

/// The name of a file without the directories above those of its package.
fn import_path(file: &File) -> &str {
    file.name[import_root(&file.name, &file.package).map_or(0, str::len)..].trim_start_matches('/')
}
