//! Starts from a path and its commits, so that it also finds the types that were moved there.

use std::path::PathBuf;

use super::loader::{self, AvroHistories, AvroVersions};
use crate::model::Result;
use crate::source::history::Input;
use crate::source::imports::LoadContext;
use crate::source::plan::FollowedPath;
use crate::source::plan::avro::{AvroContents, AvroInterest, AvroScope};
use crate::source::request::Demand;
use crate::source::system::{is_avro, is_avro_idl};
use crate::source::tree::Snapshot;

/// Pairs the types at a path in git with those in its commits, wherever they were.
pub fn in_git(
    context: &LoadContext<'_>,
    demand: Demand<'_>,
    followed: &FollowedPath,
    interest: AvroInterest,
) -> Result<AvroHistories> {
    let FollowedPath { new, snapshots, .. } = followed;
    if interest == AvroInterest::Changes && !may_have_changed(context, followed)? {
        return Ok(AvroHistories::default());
    }

    // The versions are the commits, and then the proposed state. In each, the types of the whole
    // repository are paired, but only those at the path are checked.
    let mut contents = Vec::new();
    let mut inputs = Vec::new();
    let all_snapshots = snapshots.iter().map(Some).chain([new.snapshot.as_ref()]);
    for (position, snapshot) in all_snapshots.enumerate() {
        contents.push(AvroContents::Files(AvroScope {
            index: context.avro_in_git(&new.repository, snapshot)?,
            paired: PathBuf::new(),
            checked: Some(new.path.clone()),
            collection: None,
        }));
        let origin = match snapshot {
            Some(snapshot) => snapshot.origin(&new.path),
            None => new.repository.origin_on_disk(&new.path),
        };
        // The proposed state can hold an existing version, too: a lower version folder. That counts
        // as being from the latest commit.
        let commit = snapshots.get(position).or(snapshots.last());
        inputs.push(Input {
            commit: commit.map(Snapshot::id),
            ..Input::empty(origin)
        });
    }

    let versions = AvroVersions {
        inputs: &inputs,
        contents: &contents,
        are_versions_of_history: false,
    };
    loader::load(context, versions, interest, demand.unions)
}

/// Whether any Avro file of the repository may differ from that in one of the commits.
fn may_have_changed(context: &LoadContext<'_>, followed: &FollowedPath) -> Result<bool> {
    // A link changes with the file that it leads to, whatever that is called.
    let sources = match &followed.new.snapshot {
        Some(snapshot) => snapshot.sources()?,
        None => followed.new.repository.sources()?,
    };
    if sources.links().iter().any(|link| is_avro(&link.path)) {
        return Ok(true);
    }
    // IDL can import a file of any name.
    if sources.files().iter().any(is_avro_idl) {
        return Ok(true);
    }

    let max_size = context.inputs.max_size;
    for old in &followed.snapshots {
        let differing = followed
            .new
            .differing_files(old, max_size, |file| is_avro(file))?;
        if !differing.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}
