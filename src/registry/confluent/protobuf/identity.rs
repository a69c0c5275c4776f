//! Decides whether the registry considers two files the same schema. Already registered schemas are
//! not checked.

use std::sync::Arc;

use foldhash::HashMap;
use sha2::{Digest, Sha256};

use super::fields::plain_fields;
use crate::compiler;
use crate::compiler::schema::{FileId, Pool};
use crate::lang::protobuf::{Diff, FileSet, Matching, PackageHistory};
use crate::model::OldNew;

/// A hash of the tokens of a source file and its transitive imports.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct SourceDigest([u8; 32]);

/// Returns the digest of each source file in the input. Files have the same digest if they and
/// their imports differ only in formatting and comments.
///
/// This is meant for user-written versions, and is cheap even for thousands of files.
pub fn source_digests(files: &FileSet) -> Vec<(FileId, SourceDigest)> {
    let pool = files.pool();
    let mut by_name: HashMap<&Arc<str>, SourceDigest> = HashMap::default();
    let mut own_digests = Vec::new();

    // Imports come before the files that import them.
    for id in pool.file_ids() {
        let Some(text) = files.text(&pool[id].name) else {
            continue;
        };
        let mut hasher = Sha256::new();
        // In a directory, each file is a separate subject. The name of a single-file input is
        // irrelevant.
        if files.is_tree {
            hasher.update(pool[id].name.as_bytes());
        }
        for token in compiler::tokens(&text) {
            hasher.update(token);
            hasher.update(b"\n");
        }
        for import in &pool[id].imports {
            if let Some(SourceDigest(imported)) = by_name.get(&import.path) {
                hasher.update(imported);
            }
        }

        let digest = SourceDigest(hasher.finalize().into());
        by_name.insert(&pool[id].name, digest);
        if files.is_own(id) {
            own_digests.push((id, digest));
        }
    }
    own_digests
}

/// Whether a file equals the version stored in a live registry.
///
/// The registry reformats schemas, so equal declarations can have different tokens. It preserves
/// the order of messages and fields, but moves oneofs.
pub fn are_same(files: OldNew<&FileSet>) -> bool {
    if !files.old.broken().is_empty() || !files.new.broken().is_empty() {
        return false;
    }
    let matching = Matching::of_files(files, &PackageHistory::default());
    let diff = Diff::new(&matching);
    if !diff.types.is_empty() || !diff.other_edits.is_empty() {
        return false;
    }

    let pools = matching.pools;
    matching
        .files
        .iter()
        .all(|ids| declaration_order(pools.old, ids.old) == declaration_order(pools.new, ids.new))
}

#[derive(PartialEq)]
struct DeclaredOrder<'p> {
    message: &'p str,
    /// The numbers of the fields outside oneofs, in declaration order.
    numbers: Vec<i32>,
}

/// Returns a file's messages and their fields in declaration order.
fn declaration_order(pool: &Pool, file: FileId) -> Vec<DeclaredOrder<'_>> {
    let mut order = Vec::new();
    for message in pool.messages_of(file).map(|id| &pool[id]) {
        if message.map_entry {
            continue;
        }
        let mut fields: Vec<_> = plain_fields(message).collect();
        fields.sort_by_key(|field| field.index);
        order.push(DeclaredOrder {
            message: &message.name,
            numbers: fields.iter().map(|field| field.number).collect(),
        });
    }
    order
}
