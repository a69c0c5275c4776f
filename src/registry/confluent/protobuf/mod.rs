//! The registry's Protobuf rules.
//!
//! Each subject is a single file. Start at `walk`, which compares two versions of a subject.
//! `scopes` and `fields` model the registry's view of declarations, and `reason` defines the
//! rejection reasons and their messages. `path` resolves paths reported by a live registry, and
//! `identity` detects files that are already registered.

mod reason;
mod scopes;
mod fields;
mod walk;
mod path;
mod identity;

pub use identity::{are_same, source_digests};
pub use path::violation_at_path;
use scopes::MessageScopes;
use walk::RegistryWalk;

use super::words::{INVALID_SCHEMA, describe_invalid};
use crate::compiler::descriptor::features::EDITION_2023;
use crate::compiler::schema::{ElementId, FileId, Pool};
use crate::lang::protobuf::{FileSet, ProtobufViolation};
use crate::model::{Change, Direction, FileViolation, OldNew, Property, WriterReader};
use crate::registry::pulsar::rules::registry_rejects;

/// Returns the registry's rejections in both directions. Each pair in `subjects` is two versions of
/// one subject.
pub fn rejections(pools: OldNew<&Pool>, subjects: &[OldNew<FileId>]) -> Vec<ProtobufViolation> {
    let scopes = pools.map(MessageScopes::new);

    let mut violations = Vec::new();
    for direction in Direction::BOTH {
        let mut walk = RegistryWalk::new(pools, scopes.as_ref(), direction);
        for &files in subjects {
            walk.compare_files(WriterReader::from_versions(files, direction));
        }
        violations.extend(walk.finish());
    }
    violations
}

/// Returns a violation for each `uploaded` file that uses Editions, which the registry cannot
/// parse.
pub fn invalid_files(
    proposed: &FileSet,
    uploaded: impl Iterator<Item = FileId>,
) -> Vec<FileViolation> {
    let pool = &**proposed.pool();

    let mut violations = Vec::new();
    for id in uploaded.filter(|&id| pool[id].edition >= EDITION_2023) {
        let description = describe_invalid(
            "it does not support Editions",
            "write the file in proto3 or proto2",
        );
        let mut violation =
            FileViolation::file_level(&registry_rejects::RULE, &*pool[id].name, description);
        let change = Change::added(Property::Syntax, &pool[id].dialect);
        violation.changes.push(change);

        let location = proposed.locate(ElementId::File(id));
        violations.push(
            violation
                .affecting([pool[id].to_source_file()])
                .located(location)
                .rejected_as(Some(INVALID_SCHEMA)),
        );
    }
    violations
}
