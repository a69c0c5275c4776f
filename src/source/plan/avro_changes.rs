//! Finds the Avro schemas that changed in git. Each file is a schema of its own, so only these are checked.

#![expect(
    clippy::disallowed_names,
    clippy::similar_names,
    reason = "old style, to be replaced"
)]

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;
use itertools::Itertools;

use super::avro_sets;
use crate::model::{Result, StatedClaim};
use crate::protobuf::shared_parts;
use crate::source::imports::{AvroIndex, LoadContext};
use crate::source::system::{is_avro, with_slashes};
use crate::source::tree::{Snapshot, TrackedPath};

/// What happened to the Avro schemas in a directory. Paths start at the top of the repository.
#[derive(Default)]
pub struct AvroChanges {
    /// The schemas to check.
    pub changed: BTreeSet<PathBuf>,
    /// The schemas of the latest commit that were deleted.
    pub deleted: Vec<StatedClaim>,
}

impl AvroChanges {
    /// Adds the changes since a commit. The latest one comes last.
    pub fn add(
        &mut self,
        context: &LoadContext<'_>,
        old: &Snapshot,
        directory: &TrackedPath,
    ) -> Result<()> {
        let differing =
            directory.differing_files(old, context.inputs.max_size, |file| is_avro(file))?;
        self.deleted.clear();
        if differing.is_empty() {
            return Ok(());
        }
        let [was, is] = indexes(context, old, directory)?;
        let is_inside = |file: &&Path| {
            file.starts_with(&directory.path) && !directory.is_excluded(file, context.inputs)
        };
        let (mut changed, deleted): (Vec<&Path>, Vec<_>) = differing
            .iter()
            .map(PathBuf::as_path)
            .partition(|file| is.files.contains_key(*file));
        changed.retain(is_inside);
        // A type that is checked in its own file is not reported again for each schema that uses it.
        let edited = changed
            .iter()
            .filter(|file| was.files.contains_key(**file))
            .flat_map(|file| is.defined_by(file));
        let checked: HashSet<&String> = edited
            .filter(|name| was.defining(name).eq(is.defining(name)))
            .collect();
        let others = differing
            .iter()
            .flat_map(|file| [was.defined_by(file), is.defined_by(file)])
            .flatten();
        let others =
            others.filter(|name| !checked.contains(name) && was.defining(name).next().is_some());
        changed.extend(users(&is, others.collect()).into_iter().filter(is_inside));
        let new = changed
            .iter()
            .filter(|file| !was.files.contains_key(**file));
        let moved: HashSet<&Path> = new
            .filter_map(|file| predecessor(file, &was, &is))
            .collect();
        self.changed.extend(changed.into_iter().map(Path::to_owned));
        let is_gone = |file: &&Path| {
            is_inside(file) && was.files.contains_key(*file) && !moved.contains(file)
        };
        for file in deleted.into_iter().filter(is_gone) {
            let name = was
                .defined_by(file)
                .first()
                .cloned()
                .unwrap_or_else(|| with_slashes(file));
            self.deleted
                .push(avro_sets::removed(&name, &old.origin(file)));
        }
        Ok(())
    }
}

/// The files that use some types, directly or indirectly.
fn users<'i>(index: &'i AvroIndex, mut types: Vec<&'i String>) -> BTreeSet<&'i Path> {
    let uses = index
        .files
        .iter()
        .flat_map(|(file, it)| it.missing.iter().map(move |name| (name, &**file)));
    let mut users = uses.into_group_map();
    let mut found = BTreeSet::new();
    while let Some(name) = types.pop() {
        let new = users
            .remove(name)
            .into_iter()
            .flatten()
            .filter(|file| found.insert(*file));
        types.extend(new.flat_map(|file| index.defined_by(file)));
    }
    found
}

/// The deleted file that defined the same type as a new one. Git does not recognize a small file that was both moved and edited.
pub fn old_path(
    context: &LoadContext<'_>,
    old: &Snapshot,
    new: &TrackedPath,
) -> Result<Option<PathBuf>> {
    let [was, is] = indexes(context, old, new)?;
    Ok(predecessor(&new.path, &was, &is).map(Path::to_owned))
}

fn predecessor<'i>(path: &Path, was: &'i AvroIndex, is: &AvroIndex) -> Option<&'i Path> {
    let types = is.defined_by(path);
    // If a file was split, none of its parts replaces it.
    let is_whole = |file: &Path| types.len() > 1 || was.defined_by(file).len() == 1;
    let replaced = was
        .defining(types.first()?)
        .filter(|file| !is.files.contains_key(*file) && is_whole(file));
    replaced
        .max_by_key(|file| shared_parts(file, path))
        .map(PathBuf::as_path)
}

fn indexes(
    context: &LoadContext<'_>,
    old: &Snapshot,
    new: &TrackedPath,
) -> Result<[Rc<AvroIndex>; 2]> {
    let index = |snapshot| context.avro_in_git(&old.repository, snapshot);
    Ok([index(Some(old))?, index(new.snapshot.as_ref())?])
}
