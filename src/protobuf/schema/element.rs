//! Identifies the elements of a schema, and finds them in descriptors when a report needs a line.

use std::hash::{BuildHasher as _, Hasher as _};
use std::sync::Arc;

use foldhash::fast::FixedState;
use itertools::Itertools;

use super::pool::{
    Enum, EnumId, Field, FileId, Message, MessageId, Method, Pool, ServiceId, Target, simple_name,
};
use super::to_u32;
use crate::protobuf::descriptor::options::KeptOptions;

/// An element of a schema that a finding points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ElementId {
    /// The syntax or edition of a file.
    File(FileId),
    /// An option of a file, by its number in `google.protobuf.FileOptions`.
    FileOption(FileId, i32),
    /// The name of a message.
    Message(MessageId),
    /// A field, by its index in [`super::Message::fields`].
    Field(MessageId, u32, Aspect),
    /// A oneof, by its index in [`super::Message::oneofs`].
    Oneof(MessageId, u32),
    /// The name of an enum.
    Enum(EnumId),
    /// An enum value, by its index in [`super::Enum::values`].
    EnumValue(EnumId, u32),
    /// The name of a service.
    Service(ServiceId),
    /// A method, by its index in [`super::Service::methods`].
    Method(ServiceId, u32),
}

impl ElementId {
    /// The declaration of a message or enum.
    pub fn from_target(target: Target) -> Option<Self> {
        match target {
            Target::Scalar => None,
            Target::Message(id) => Some(Self::Message(id)),
            Target::Enum(id) => Some(Self::Enum(id)),
        }
    }

    /// The whole declaration, if this is a part of a field.
    pub fn whole(self) -> Self {
        if let Self::Field(id, at, _) = self {
            Self::Field(id, at, Aspect::Whole)
        } else {
            self
        }
    }

    /// What sentences call it.
    pub fn noun(self) -> &'static str {
        match self {
            Self::File(_) | Self::FileOption(..) => "file",
            Self::Message(_) => "message",
            Self::Field(..) => "field",
            Self::Oneof(..) => "oneof",
            Self::Enum(_) => "enum",
            Self::EnumValue(..) => "value",
            Self::Service(_) => "service",
            Self::Method(..) => "method",
        }
    }
}

/// The part of a field that a finding points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Aspect {
    /// The whole declaration.
    Whole,
    /// Its number.
    Number,
    /// Its label.
    Label,
    /// Its type.
    Type,
    /// Its default.
    Default,
}

/// Identifies a declaration, or a part of one, as `google.protobuf.SourceCodeInfo` does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescriptorPath {
    /// The import path of the file.
    pub file: Arc<str>,
    /// For example, `[4, 0, 2, 1, 3]` is the number of the second field of the first message.
    pub path: Vec<i32>,
    /// For anything inside a map entry: the length of the entry's path, and the path of the map field. Descriptor sets
    /// have no positions for map entries, so reports point at the map field.
    pub map_field: Option<MapFieldPath>,
}

/// The map field that stands in for an element inside its entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MapFieldPath {
    /// How many steps of the element's path lead to the entry.
    pub entry_depth: usize,
    /// The path of the map field.
    pub path: Vec<i32>,
}

/// A key for a path that needs no memory of its own. A collision would only make a report point at the wrong line.
pub fn hash_path(path: impl IntoIterator<Item = i32>) -> u64 {
    let mut hasher = FixedState::default().build_hasher();
    path.into_iter().for_each(|step| hasher.write_i32(step));
    hasher.finish()
}

impl Pool {
    /// The type of a field as a source would declare it in a file.
    pub fn type_name(&self, file: FileId, field: &Field) -> String {
        if let Some(entry) = field.target.message().filter(|_| field.map) {
            // Handwritten entries may contain themselves.
            let parts = self[entry].fields.iter().take(2).filter(|field| !field.map);
            return format!(
                "map<{}>",
                parts.map(|field| self.type_name(file, field)).join(", ")
            );
        }
        let Some(name) = self.target_name(field.target) else {
            return field.kind.name().to_lowercase();
        };
        name.strip_prefix(&*self[file].package)
            .and_then(|it| it.strip_prefix('.'))
            .unwrap_or(name)
            .to_owned()
    }

    /// The full name of a declaration, or the import path of a file. Unlike in Protobuf, that of an enum value includes its enum.
    pub fn full_name(&self, element: ElementId) -> String {
        let owner = match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => return self[id].name.to_string(),
            ElementId::Message(id) => return self[id].name.to_string(),
            ElementId::Enum(id) => return self[id].name.to_string(),
            ElementId::Service(id) => return self[id].name.to_string(),
            ElementId::Field(id, ..) | ElementId::Oneof(id, _) => match self.field_of_entry(id) {
                // Keys and values belong to the map field.
                Some(map) => return self.full_name(map),
                None => &self[id].name,
            },
            ElementId::EnumValue(id, _) => &self[id].name,
            ElementId::Method(id, _) => &self[id].name,
        };
        format!("{owner}.{}", self.simple_name(element))
    }

    /// The name in a declaration.
    pub fn simple_name(&self, element: ElementId) -> &str {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => &self[id].name,
            ElementId::Message(id) => simple_name(&self[id].name),
            ElementId::Field(id, at, _) => &self[id].fields[at as usize].name,
            ElementId::Oneof(id, at) => &self[id].oneofs[at as usize].name,
            ElementId::Enum(id) => simple_name(&self[id].name),
            ElementId::EnumValue(id, at) => &self[id].values[at as usize].name,
            ElementId::Service(id) => simple_name(&self[id].name),
            ElementId::Method(id, at) => &self[id].methods[at as usize].name,
        }
    }

    /// Whether a declaration has the option `deprecated`.
    pub fn is_deprecated(&self, element: ElementId) -> bool {
        match element {
            ElementId::File(_) | ElementId::FileOption(..) | ElementId::Oneof(..) => false,
            ElementId::Message(id) => self[id].is_deprecated,
            ElementId::Field(id, at, _) => self[id].fields[at as usize].is_deprecated,
            ElementId::Enum(id) => self[id].is_deprecated,
            ElementId::EnumValue(id, at) => self[id].values[at as usize].is_deprecated,
            ElementId::Service(id) => self[id].is_deprecated,
            ElementId::Method(id, at) => self[id].methods[at as usize].is_deprecated,
        }
    }

    /// The options of a declaration that rules look at.
    pub fn options(&self, element: ElementId) -> &KeptOptions {
        match element {
            ElementId::File(id) => &self[id].options,
            ElementId::Message(id) => &self[id].options,
            ElementId::Field(id, at, _) => self[id].fields[at as usize].options(),
            _ => self
                .method(element)
                .map_or(&KeptOptions::NONE, |it| &it.options),
        }
    }

    /// The message or enum that an element is, or is a member of. Keys and values belong to the message with the map.
    pub fn owner(&self, element: ElementId) -> Target {
        match element {
            ElementId::Enum(id) | ElementId::EnumValue(id, _) => Target::Enum(id),
            ElementId::Message(id) | ElementId::Field(id, ..) | ElementId::Oneof(id, _) => {
                let id = self.without_extensions(id);
                Target::Message(self[id].parent.filter(|_| self[id].map_entry).unwrap_or(id))
            }
            _ => Target::Scalar,
        }
    }

    /// The message around the declaration of a message or enum.
    pub fn parent(&self, element: ElementId) -> Option<MessageId> {
        match element {
            ElementId::Message(id) => self[id].parent,
            ElementId::Enum(id) => self[id].parent,
            _ => None,
        }
    }

    /// The full name of the message or enum that a field uses.
    pub fn target_name(&self, target: Target) -> Option<&str> {
        match target {
            Target::Scalar => None,
            Target::Message(id) => Some(&self[id].name),
            Target::Enum(id) => Some(&self[id].name),
        }
    }

    /// The path of an element in the descriptor of its file.
    pub fn descriptor_path(&self, element: ElementId) -> DescriptorPath {
        let path = match element {
            // The numbers of `syntax` and `edition` in a file descriptor.
            ElementId::File(file) => vec![if self[file].dialect.starts_with("proto") {
                12
            } else {
                14
            }],
            ElementId::FileOption(_, number) => vec![8, number],
            ElementId::Message(id) => with(self.path(id), &[1]),
            ElementId::Field(id, at, aspect) => {
                let field = &self[id].fields[at as usize];
                let own = || with(self.path(id), &[2, index(field.index)]);
                let mut path = self
                    .extension(id, at)
                    .map_or_else(own, |(_, path)| path.clone());
                path.extend(match aspect {
                    Aspect::Whole => None,
                    Aspect::Number => Some(3),
                    Aspect::Label => Some(4),
                    Aspect::Type if matches!(field.target, Target::Scalar) => Some(5),
                    Aspect::Type => Some(6),
                    Aspect::Default => Some(7),
                });
                path
            }
            ElementId::Oneof(id, at) => with(self.path(id), &[8, index(at), 1]),
            ElementId::Enum(id) => with(enum_path(&self.messages, &self[id]), &[1]),
            ElementId::EnumValue(id, at) => {
                with(enum_path(&self.messages, &self[id]), &[2, index(at)])
            }
            ElementId::Service(id) => vec![6, index(self[id].index), 1],
            ElementId::Method(id, at) => vec![6, index(self[id].index), 2, index(at)],
        };
        let file = self[self.file(element)].name.clone();
        DescriptorPath {
            file,
            path,
            map_field: self.map_field(element),
        }
    }

    /// The file that declares an element.
    pub fn file(&self, element: ElementId) -> FileId {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => id,
            ElementId::Field(id, at, _) => self.extension(id, at).map_or(self[id].file, |it| it.0),
            ElementId::Message(id) | ElementId::Oneof(id, _) => self[id].file,
            ElementId::Enum(id) | ElementId::EnumValue(id, _) => self[id].file,
            ElementId::Service(id) | ElementId::Method(id, _) => self[id].file,
        }
    }

    /// The file and the path of an extension field. `None` for other fields.
    fn extension(&self, id: MessageId, at: u32) -> Option<&(FileId, Vec<i32>)> {
        self.extended(id)?
            .paths
            .get(&self[id].fields[at as usize].number)
    }

    fn map_field(&self, element: ElementId) -> Option<MapFieldPath> {
        let (ElementId::Message(id) | ElementId::Field(id, ..) | ElementId::Oneof(id, _)) = element
        else {
            return None;
        };
        let field = self.field_of_entry(id)?;
        Some(MapFieldPath {
            entry_depth: self.path(id).len(),
            path: self.descriptor_path(field).path,
        })
    }

    /// The path of a message in its file, with or without extension fields.
    fn path(&self, id: MessageId) -> Vec<i32> {
        message_path(&self.messages, self.without_extensions(id))
    }

    /// The field that an id refers to, if it refers to one.
    pub fn field(&self, element: ElementId) -> Option<&Field> {
        let ElementId::Field(message, at, _) = element else {
            return None;
        };
        self[message].fields.get(at as usize)
    }

    /// The ids of all methods.
    pub fn method_ids(&self) -> impl Iterator<Item = ElementId> {
        let services = (0..).map(ServiceId).zip(&self.services);
        services.flat_map(|(id, it)| {
            (0..to_u32(it.methods.len())).map(move |at| ElementId::Method(id, at))
        })
    }

    /// The method that an id refers to, if it refers to one.
    pub fn method(&self, element: ElementId) -> Option<&Method> {
        let ElementId::Method(service, at) = element else {
            return None;
        };
        self[service].methods.get(at as usize)
    }

    /// The map field that a map entry belongs to. `None` for other messages.
    pub fn field_of_entry(&self, entry: MessageId) -> Option<ElementId> {
        let parent = self[entry].parent.filter(|_| self[entry].map_entry)?;
        let field = self[entry].map_field;
        let is_used = self[parent].fields.get(field as usize)?.target == Target::Message(entry);
        is_used.then_some(ElementId::Field(parent, field, Aspect::Type))
    }
}

/// The path of a message in its file. `messages` contains all messages of the file or of the whole pool.
pub fn message_path(messages: &[Box<Message>], id: MessageId) -> Vec<i32> {
    let message = &messages[id.0 as usize];
    let list = message
        .parent
        .map_or(vec![4], |parent| with(message_path(messages, parent), &[3]));
    with(list, &[index(message.index)])
}

/// The path of an enum in its file.
pub fn enum_path(messages: &[Box<Message>], enumeration: &Enum) -> Vec<i32> {
    let list = enumeration
        .parent
        .map_or(vec![5], |parent| with(message_path(messages, parent), &[4]));
    with(list, &[index(enumeration.index)])
}

fn with(mut path: Vec<i32>, rest: &[i32]) -> Vec<i32> {
    path.extend_from_slice(rest);
    path
}

/// Converts an index to the type that descriptors use.
pub fn index(at: u32) -> i32 {
    i32::try_from(at).unwrap_or(i32::MAX)
}
