//! Maps pool elements back to their declarations, for reporting source locations.
//!
//! The pool does not store positions. They are looked up by *path*, as in
//! `google.protobuf.SourceCodeInfo`. A path starts at a file descriptor. Each step is a field
//! number from `descriptor.proto`, followed by an index if the field is repeated. For example, `[4,
//! 0, 2, 1, 3]` means `message_type[0].field[1].number`.

use std::hash::{BuildHasher as _, Hasher as _};
use std::ops::Deref;
use std::sync::Arc;

use foldhash::fast::FixedState;

use super::declarations::{Enum, Message};
use super::element::{Aspect, ElementId};
use super::ids::{FileId, MessageId, Target};
use super::pool::Pool;
use crate::compiler::descriptor::numbers;

/// Identifies a declaration, or a part of one, as `google.protobuf.SourceCodeInfo` does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescriptorPath {
    /// The import path of the file.
    pub file: Arc<str>,
    /// The path within the file descriptor.
    pub path: Vec<i32>,
    /// The map field, if the element is a map entry or inside one. Descriptor sets have no
    /// positions for map entries, so reports point at the map field instead.
    pub map_field: Option<MapFieldPath>,
}

/// The fallback location for an element inside a map entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MapFieldPath {
    /// The length of the path prefix that identifies the entry.
    pub entry_depth: usize,
    /// The path of the map field.
    pub path: Vec<i32>,
}

impl Pool {
    /// Returns the location of an element within its file descriptor.
    pub fn descriptor_path(&self, element: ElementId) -> DescriptorPath {
        let file = self.file(element);
        let path = self.element_path(element);
        DescriptorPath {
            file: Arc::clone(&self[file].name),
            path: path.into_iter().map(u32::cast_signed).collect(),
            map_field: self.map_field_path(element),
        }
    }

    /// Returns the path to highlight in a finding. For messages, oneofs, enums and services, this
    /// is the path of the name.
    fn element_path(&self, element: ElementId) -> Vec<u32> {
        use numbers::{enumeration, file, message, oneof, service};

        match element {
            ElementId::File(id) => self.dialect_path(id),
            ElementId::FileOption(_, number) => vec![file::OPTIONS, number.cast_unsigned()],
            ElementId::Message(id) => append(self.declared_path(id), &[message::NAME]),
            ElementId::Field(id, index, aspect) => self.field_path(id, index, aspect),
            ElementId::Oneof(id, index) => {
                let path = self.declared_path(id);
                append(path, &[message::ONEOF_DECL, index, oneof::NAME])
            }
            ElementId::Enum(id) => {
                let path = enum_path(&self.messages, &self[id]);
                append(path, &[enumeration::NAME])
            }
            ElementId::EnumValue(id, index) => {
                let path = enum_path(&self.messages, &self[id]);
                append(path, &[enumeration::VALUE, index])
            }
            ElementId::Service(id) => vec![file::SERVICE, self[id].index, service::NAME],
            ElementId::Method(id, index) => {
                vec![file::SERVICE, self[id].index, service::METHOD, index]
            }
        }
    }

    /// Returns the path of the `syntax` or `edition` statement of a file.
    fn dialect_path(&self, file: FileId) -> Vec<u32> {
        if self[file].dialect.starts_with("proto") {
            vec![numbers::file::SYNTAX]
        } else {
            vec![numbers::file::EDITION]
        }
    }

    /// Returns the path of a message. An extended copy resolves to its original.
    fn declared_path(&self, id: MessageId) -> Vec<u32> {
        message_path(&self.messages, self.without_extensions(id))
    }

    /// Returns the path of a field or one of its parts. `index` is an index into
    /// [`Message::fields`].
    fn field_path(&self, message: MessageId, index: u32, aspect: Aspect) -> Vec<u32> {
        let field = &self[message].fields[index as usize];
        let path = if let Some(extension) = self.extension_location(message, index) {
            extension.path.clone()
        } else {
            let owner_path = self.declared_path(message);
            append(owner_path, &[numbers::message::FIELD, field.index])
        };

        let part = match aspect {
            Aspect::Whole => return path,
            Aspect::Number => numbers::field::NUMBER,
            Aspect::Label => numbers::field::LABEL,
            Aspect::Type if field.target == Target::Scalar => numbers::field::TYPE,
            Aspect::Type => numbers::field::TYPE_NAME,
            Aspect::Default => numbers::field::DEFAULT_VALUE,
        };
        append(path, &[part])
    }

    /// If the element is a map entry or a member of one, returns the path of the map field that
    /// uses the entry. Returns `None` for any other element.
    fn map_field_path(&self, element: ElementId) -> Option<MapFieldPath> {
        let (ElementId::Message(entry) | ElementId::Field(entry, ..) | ElementId::Oneof(entry, _)) =
            element
        else {
            return None;
        };
        let map_field = self.field_of_entry(entry)?;
        Some(MapFieldPath {
            entry_depth: self.declared_path(entry).len(),
            path: self.descriptor_path(map_field).path,
        })
    }
}

/// Returns the path of a message in its file. `id` indexes `messages`, which can cover a single
/// file or the whole pool.
pub fn message_path(messages: &[impl Deref<Target = Message>], id: MessageId) -> Vec<u32> {
    let message = &messages[id.index()];
    let Some(parent) = message.parent else {
        return vec![numbers::file::MESSAGE_TYPE, message.index];
    };
    let parent_path = message_path(messages, parent);
    append(parent_path, &[numbers::message::NESTED_TYPE, message.index])
}

/// Returns the path of an enum in its file. `messages` must include its enclosing messages.
pub fn enum_path(messages: &[impl Deref<Target = Message>], enumeration: &Enum) -> Vec<u32> {
    let index = enumeration.index;
    let Some(parent) = enumeration.parent else {
        return vec![numbers::file::ENUM_TYPE, index];
    };
    let parent_path = message_path(messages, parent);
    append(parent_path, &[numbers::message::ENUM_TYPE, index])
}

/// Hashes a path so that tables can be keyed by it without storing it. At worst, a collision makes
/// a report point at the wrong line.
pub fn hash_path(path: impl IntoIterator<Item = i32>) -> u64 {
    let mut hasher = FixedState::default().build_hasher();
    for step in path {
        hasher.write_i32(step);
    }
    hasher.finish()
}

fn append(mut path: Vec<u32>, steps: &[u32]) -> Vec<u32> {
    path.extend_from_slice(steps);
    path
}
