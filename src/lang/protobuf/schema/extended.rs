//! Messages together with the fields that `extend` blocks add to them.
//!
//! The pool has an extended message twice, under two ids: as it is declared, and with its extension
//! fields among its own. So the code that looks at a message need not know about extensions.

use std::collections::BTreeMap;

use super::declarations::{Field, Message};
use super::ids::{FileId, MessageId};
use crate::model::to_u32;

/// A message with its extension fields among its own. The ids of such messages follow those of
/// [`super::Pool::messages`].
#[derive(Debug, PartialEq)]
pub struct ExtendedMessage {
    /// The message with all fields. Extension fields have names such as `[shop.priority]`.
    ///
    /// Files that know nothing of each other may use the same number. So the fields are sorted by
    /// number, and then by name.
    pub(super) message: Message,
    /// The id of the message as it is declared, without extension fields.
    pub(super) original_id: MessageId,
    /// Where each extension field is declared, by its index among the fields.
    pub(super) locations: BTreeMap<u32, ExtensionLocation>,
}

/// An extension field whose type is resolved.
#[derive(Debug)]
pub struct ExtensionField {
    /// The field as it becomes part of the extended message.
    pub field: Field,
    /// Where it is declared.
    pub location: ExtensionLocation,
}

impl ExtensionField {
    /// What identifies it among the extensions of a message.
    fn key(&self) -> (i32, &str) {
        (self.field.number, &self.field.name)
    }
}

/// Where an extension field is declared. That need not be the file of the message that it extends.
#[derive(Debug, PartialEq)]
pub struct ExtensionLocation {
    /// The file with the `extend` block.
    pub file: FileId,
    /// The message around that block.
    pub parent: Option<MessageId>,
    /// The path of the field in the descriptor of that file.
    pub path: Vec<u32>,
}

impl ExtendedMessage {
    /// Copies the message `original`, which has the id `id`, and adds extension fields to the copy.
    pub fn new(id: MessageId, original: &Message, extensions: Vec<ExtensionField>) -> Self {
        let extensions = sort_and_remove_conflicts(extensions, original);

        let mut message = original.clone();
        let mut locations = BTreeMap::new();
        for (earlier_extensions, extension) in extensions.into_iter().enumerate() {
            // Once the fields are sorted, an extension comes after the message's own fields with
            // lower numbers, and after the extensions that precede it here.
            let number = extension.field.number;
            let earlier_fields = original
                .fields
                .partition_point(|field| field.number < number);
            let sorted_index = to_u32(earlier_fields + earlier_extensions);
            locations.insert(sorted_index, extension.location);
            message.fields.push(extension.field);
        }
        // The sort is stable, so each extension ends up at the index that was just computed.
        message.fields.sort_by_key(|field| field.number);

        // Oneofs refer to their members by index, and sorting has moved the fields.
        for (index, oneof) in original.oneofs.iter().enumerate() {
            message.oneofs[index].members = original
                .numbers_in(oneof)
                .filter_map(|number| message.position(number))
                .map(to_u32)
                .collect();
        }

        Self {
            message,
            original_id: id,
            locations,
        }
    }
}

/// Sorts the extensions of a message by number and name. One is left out if a field of the message
/// has its number, or if an earlier extension has both its number and its name.
fn sort_and_remove_conflicts(
    mut extensions: Vec<ExtensionField>,
    message: &Message,
) -> Vec<ExtensionField> {
    extensions.retain(|extension| message.field(extension.field.number).is_none());
    extensions.sort_by(|left, right| left.key().cmp(&right.key()));
    extensions.dedup_by(|later, earlier| later.key() == earlier.key());
    extensions
}
