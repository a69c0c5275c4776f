//! Turns the stored data of a `PROTOBUF_NATIVE` schema back into declarations, which the contract
//! calls reconstruction (section 7). It fails exactly where the broker fails.

use std::sync::Arc;

use super::envelope;
use super::unreadable::Unreadable;
use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::schema::Schema;
use crate::compiler::{Declarations, link};

/// Reconstructs a schema from native data: parses the JSON envelope, decodes and links its
/// descriptors, and looks up the root message.
pub(super) fn reconstruct(data: &[u8]) -> Result<Schema, Unreadable> {
    let envelope = envelope::read(data).map_err(Unreadable::invalid)?;
    let descriptors = decode_set(&envelope.descriptor_set).map_err(|error| {
        Unreadable::invalid(format!(
            "`fileDescriptorSet` is not a valid descriptor set: {error}"
        ))
    })?;
    let files: Vec<Declarations> = descriptors
        .iter()
        .map(Declarations::from_descriptor)
        .collect();

    // If the root cannot be built, the broker blames an unsupported construct in any file of the
    // set, whether the root uses that file or not.
    let unsupported = files.iter().find_map(Declarations::first_unsupported);

    let (pool, _) = link(files, Some(&envelope.root_file));
    match (
        pool.find_root(&envelope.root_file, &envelope.root_message),
        unsupported,
    ) {
        (Ok(root), _) => Ok(Schema::new(Arc::new(pool), root)),
        (Err(why), Some(construct)) => Err(Unreadable::with_unsupported_construct(why, construct)),
        (Err(why), None) => Err(Unreadable::invalid(why)),
    }
}
