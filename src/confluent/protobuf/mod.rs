//! What the registry refuses in Protobuf.
//!
//! A subject is one file. `walk` compares two versions of it, with the help of `field_type`, and
//! `reason` has the names and the words for what it finds. `path` finds the declarations that a
//! live registry names.

mod reason;
mod scopes;
mod field_type;
mod walk;
mod path;

pub use path::claim_at_path;
use scopes::MessageScopes;
use walk::RegistryWalk;

use super::words::{INVALID_SCHEMA, describe_invalid};
use crate::model::{Change, Direction, OldNew, Property, StatedClaim, WriterReader};
use crate::protobuf::descriptor::features::EDITION_2023;
use crate::protobuf::schema::{ElementId, FileId, Pool};
use crate::protobuf::{Diff, FileSet, Matching, PackageHistory, ProtobufClaim};
use crate::pulsar::rules::registry_rejects;

/// Returns what the registry refuses in each direction, if each pair of files is two versions of
/// one subject.
pub fn refusals(pools: OldNew<&Pool>, subjects: &[OldNew<FileId>]) -> Vec<ProtobufClaim> {
    let scopes = pools.map(MessageScopes::new);

    let mut claims = Vec::new();
    for direction in Direction::BOTH {
        let mut walk = RegistryWalk::new(pools, scopes.as_ref(), direction);
        for &files in subjects {
            walk.compare_files(WriterReader::from_versions(files, direction));
        }
        claims.extend(walk.finish());
    }
    claims
}

/// Returns a claim for each of the proposed files that the registry cannot parse, because it is
/// written in Editions. Nobody is about to register a file that is the same in the `latest` version.
pub fn invalid_files(proposed: &FileSet, latest: Option<&FileSet>) -> Vec<StatedClaim> {
    let pool = &**proposed.pool();
    let editions = proposed
        .own_files()
        .iter()
        .filter(|&&id| pool[id].edition >= EDITION_2023);

    let mut claims = Vec::new();
    for &id in editions {
        let text = proposed.text(&pool[id].name);
        if text.is_some() && latest.is_some_and(|latest| latest.text(&pool[id].name) == text) {
            continue;
        }

        let description = describe_invalid(
            "it does not know Editions",
            "write the file in proto3 or proto2",
        );
        let mut claim = StatedClaim::stated(&registry_rejects::RULE, &*pool[id].name, description);
        claim
            .changes
            .push(Change::added(Property::Syntax, &pool[id].dialect));
        let location = proposed.locate(ElementId::File(id));
        claims.push(claim.located(location).refused_as(Some(INVALID_SCHEMA)));
    }
    claims
}

/// Whether the registry takes two sets of files for the same schema.
///
/// It prints a schema in its own way, so the texts may differ although the declarations do not.
pub fn are_same(files: OldNew<&FileSet>) -> bool {
    if !files.old.broken().is_empty() || !files.new.broken().is_empty() {
        return false;
    }
    let matching = Matching::of_files(files, &PackageHistory::default());
    let diff = Diff::new(&matching);
    if !diff.types.is_empty() || !diff.other_edits.is_empty() {
        return false;
    }

    // Each record says which message it is by the position of that in the file.
    matching.files.iter().all(|&ids| {
        let OldNew { old, new } = matching.pools.zip(ids).map(|(pool, id)| {
            pool.top_level_messages(id)
                .map(|message| &pool[message].name)
        });
        old.eq(new)
    })
}
