//! Messages merged with the fields from their `extend` blocks.
//!
//! The pool stores each extended message twice, under different ids: once as declared, and once
//! with its extension fields merged in. This lets code inspect a message without knowing about
//! extensions. Several files can declare the same extension, so each declaration also gets a
//! message of its own, in which it can be compared with its copies.

use std::collections::BTreeMap;

use super::declarations::{Field, Message};
use super::ids::{FileId, MessageId};
use crate::model::to_u32;

/// A message with its extension fields merged in. Its id comes after all ids in
/// [`super::Pool::messages`].
#[derive(Debug, PartialEq)]
pub struct ExtendedMessage {
    /// The merged message. Extension fields have names like `[shop.priority]`.
    ///
    /// Unrelated files can use the same extension number, so fields are sorted by number and then
    /// by name.
    pub(super) message: Message,
    /// The id of the message as declared, without extension fields.
    pub(super) original_id: MessageId,
    /// The location of each extension field, keyed by field index.
    pub(super) locations: BTreeMap<u32, ExtensionLocation>,
}

/// An extension field whose type is resolved.
#[derive(Clone, Debug, PartialEq)]
pub struct ExtensionField {
    /// The field as it appears in the extended message.
    pub field: Field,
    pub location: ExtensionLocation,
}

impl ExtensionField {
    /// Identifies the extension within a message, regardless of its file.
    fn key(&self) -> (i32, &str) {
        (self.field.number, &self.field.name)
    }
}

/// The location of an extension field, which can be in a different file from the message it
/// extends.
#[derive(Clone, Debug, PartialEq)]
pub struct ExtensionLocation {
    /// The file containing the `extend` block.
    pub file: FileId,
    /// The message enclosing the `extend` block.
    pub parent: Option<MessageId>,
    /// The field's path within the file descriptor.
    pub path: Vec<u32>,
}

impl ExtendedMessage {
    /// Creates a copy of `original` with `extensions` merged in. `id` is the id of `original`.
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

    /// Creates a copy of `original` whose only member is `extension`.
    pub fn isolating(id: MessageId, original: &Message, extension: ExtensionField) -> Self {
        let empty = Message {
            name: original.name.clone(),
            file: original.file,
            parent: original.parent,
            extensible: original.extensible,
            ..Message::default()
        };
        Self::new(id, &empty, vec![extension])
    }
}

/// Sorts and deduplicates extensions by number and name, dropping any whose number is taken by a
/// regular field.
fn sort_and_remove_conflicts(
    mut extensions: Vec<ExtensionField>,
    message: &Message,
) -> Vec<ExtensionField> {
    extensions.retain(|extension| message.field(extension.field.number).is_none());
    extensions.sort_by(|left, right| left.key().cmp(&right.key()));
    extensions.dedup_by(|later, earlier| later.key() == earlier.key());
    extensions
}
