//! Messages together with the fields that `extend` blocks add to them.
//!
//! The pool has an extended message twice, under two ids: as it is declared, and with its extension
//! fields among its own. So the code that looks at a message need not know about extensions.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::declarations::{Field, Message};
use super::pool::{FileId, MessageId, Pool};
use crate::model::to_u32;

/// A message with its extension fields among its own. The ids of such messages follow those of
/// [`Pool::messages`].
#[derive(Debug, PartialEq)]
pub struct ExtendedMessage {
    /// The message with all fields. Extension fields have names such as `[shop.priority]`.
    pub(super) message: Message,
    /// The id of the message as it is declared, without extension fields.
    original_id: MessageId,
    /// Where each extension field is declared, by field number.
    locations: BTreeMap<i32, ExtensionLocation>,
}

/// An extension field whose type is resolved.
#[derive(Debug)]
pub struct ExtensionField {
    /// The field as it becomes part of the extended message.
    pub field: Field,
    /// Where it is declared.
    pub location: ExtensionLocation,
}

/// Where an extension field is declared. That need not be the file of the message that it extends.
#[derive(Debug, PartialEq)]
pub struct ExtensionLocation {
    /// The file with the `extend` block.
    pub file: FileId,
    /// The path of the field in the descriptor of that file.
    pub path: Vec<u32>,
}

impl ExtendedMessage {
    /// Copies the message `original`, which has the id `id`, and adds extension fields to the copy.
    ///
    /// An extension is left out if a field of the message or an earlier extension has its number.
    pub fn new(id: MessageId, original: &Message, extensions: Vec<ExtensionField>) -> Self {
        let mut message = original.clone();
        let mut locations = BTreeMap::new();
        for ExtensionField { field, location } in extensions {
            if original.field(field.number).is_some() {
                continue;
            }
            if let Entry::Vacant(entry) = locations.entry(field.number) {
                entry.insert(location);
                message.fields.push(field);
            }
        }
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

impl Pool {
    /// Returns the id of the copy of a message that includes its extension fields. If the message
    /// is not extended, `id` itself is returned.
    pub fn with_extensions(&self, id: MessageId) -> MessageId {
        let found = self
            .extended
            .binary_search_by_key(&id, |extended| extended.original_id);
        match found {
            Ok(index) => MessageId(to_u32(self.messages.len() + index)),
            Err(_) => id,
        }
    }

    /// Returns the id of the message as it is declared. This undoes [`Self::with_extensions`].
    pub fn without_extensions(&self, id: MessageId) -> MessageId {
        match self.extended_message(id) {
            Some(extended) => extended.original_id,
            None => id,
        }
    }

    /// The messages that have extension fields, each with the files that declare these.
    pub fn extended_messages(
        &self,
    ) -> impl Iterator<Item = (MessageId, impl Iterator<Item = FileId>)> {
        self.extended.iter().map(|extended| {
            let files = extended.locations.values().map(|location| location.file);
            (extended.original_id, files)
        })
    }

    /// Where the field with this index in a message is declared, if it is an extension field.
    pub(super) fn extension_location(
        &self,
        message: MessageId,
        index: u32,
    ) -> Option<&ExtensionLocation> {
        let extended = self.extended_message(message)?;
        let number = extended.message.fields[index as usize].number;
        extended.locations.get(&number)
    }

    /// The extended message with this id, or `None` if it is the id of a message as it is declared.
    fn extended_message(&self, id: MessageId) -> Option<&ExtendedMessage> {
        let index = id.index().checked_sub(self.messages.len())?;
        self.extended.get(index)
    }
}
