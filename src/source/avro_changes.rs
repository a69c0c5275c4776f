//! Finds the Avro schemas that changed in git. Each file is a schema of its own, so only these are checked.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::{HashMap, HashSet};

use super::avro_index::AvroIndex;
use super::file_tree::FileTree;
use super::git::{Snapshot, is_avro};
use super::paths::shared_parts;
use super::read::read_file;
use super::{InputError, Options};

/// What happened to the Avro schemas in a directory. Paths start at the top of the repository.
#[derive(Default)]
pub(super) struct AvroChanges {
    /// The schemas to check.
    pub(super) changed: BTreeSet<PathBuf>,
    /// Deleted schemas that no new file is compared with.
    pub(super) deleted: BTreeSet<PathBuf>,
}

impl AvroChanges {
    /// Adds the changes since a commit.
    pub(super) fn add(
        &mut self,
        directory: &Path,
        old: &Snapshot,
        proposed: &FileTree,
        options: &Options<'_>,
    ) -> Result<(), InputError> {
        let listed = old.changed_in(proposed.snapshot())?;
        let all = old.repository.files(proposed.snapshot())?;
        // Git may not track new files yet.
        let new = all.split('\0').filter(|file| is_avro(file) && !old.exists(Path::new(file)));
        let differing = listed.iter().map(String::as_str).chain(new);
        let mut differing: BTreeSet<&Path> = differing.filter(|file| is_avro(file)).map(Path::new).collect();
        // Git also lists files that were only touched.
        let on_disk = |file: &Path| read_file(&old.on_disk(file)?, "", options.max_size).ok();
        differing.retain(|file| {
            proposed.snapshot().is_some() || old.read(file, "", options.max_size).ok() != on_disk(file)
        });
        if differing.is_empty() {
            return Ok(());
        }
        let [was, is] = indexes(old, proposed, options)?;
        let is_inside = |file: &&Path| file.starts_with(directory);
        let (mut changed, deleted): (Vec<&Path>, Vec<_>) =
            differing.iter().partition(|file| is.files.contains_key(**file));
        changed.retain(is_inside);
        // A type that is checked in its own file is not reported again for each schema that uses it.
        let checked: HashSet<&String> = changed
            .iter()
            .filter(|file| was.files.contains_key(**file))
            .flat_map(|file| is.defined_by(file))
            .filter(|name| was.defining(name).eq(is.defining(name)))
            .collect();
        let others = differing.iter().flat_map(|file| [was.defined_by(file), is.defined_by(file)]).flatten();
        let others = others.filter(|name| !checked.contains(name) && was.defining(name).next().is_some());
        changed.extend(users(&is, others.collect()).into_iter().filter(is_inside));
        let new = changed.iter().filter(|file| !was.files.contains_key(**file));
        let moved: HashSet<&Path> = new.filter_map(|file| predecessor(file, &was, &is)).collect();
        self.changed.extend(changed.into_iter().map(Path::to_owned));
        let is_lost = |file: &&Path| was.files.contains_key(*file) && !moved.contains(file);
        self.deleted.extend(deleted.into_iter().filter(is_inside).filter(is_lost).map(Path::to_owned));
        Ok(())
    }
}

/// The files that use some types, directly or indirectly.
fn users<'i>(index: &'i AvroIndex, mut types: Vec<&'i String>) -> BTreeSet<&'i Path> {
    let mut users: HashMap<&String, Vec<&Path>> = HashMap::default();
    for (file, names) in &index.files {
        names.missing.iter().for_each(|name| users.entry(name).or_default().push(file));
    }
    let mut found = BTreeSet::new();
    while let Some(name) = types.pop() {
        let new = users.remove(name).into_iter().flatten().filter(|file| found.insert(*file));
        types.extend(new.flat_map(|file| index.defined_by(file)));
    }
    found
}

/// The deleted file that defined the same type as a new one. Git does not recognize a small file that was both moved and edited.
pub(super) fn old_path(
    path: &Path,
    old: &Snapshot,
    proposed: &FileTree,
    options: &Options<'_>,
) -> Option<PathBuf> {
    let [was, is] = indexes(old, proposed, options).ok()?;
    predecessor(path, &was, &is).map(Path::to_owned)
}

fn predecessor<'i>(path: &Path, was: &'i AvroIndex, is: &AvroIndex) -> Option<&'i Path> {
    let types = is.defined_by(path);
    // If a file was split, none of its parts replaces it.
    let is_replaced = |file: &&PathBuf| {
        !is.files.contains_key(*file) && (types.len() > 1 || was.defined_by(file).len() == 1)
    };
    was.defining(types.first()?)
        .filter(is_replaced)
        .max_by_key(|file| shared_parts(file, path))
        .map(PathBuf::as_path)
}

fn indexes(
    old: &Snapshot,
    proposed: &FileTree,
    options: &Options<'_>,
) -> Result<[Rc<AvroIndex>; 2], InputError> {
    let index = |tree| AvroIndex::of_repository(&old.repository, tree, options);
    let old = FileTree::Git(Rc::new(old.clone()));
    Ok([index(&old)?, index(proposed)?])
}
