//! A single id type for everything a finding can point at, and pool lookups based on it.

use std::ops::Range;

use itertools::Itertools;

use super::declarations::{EnumValue, Field, Method};
use super::ids::{EnumId, FileId, MessageId, ServiceId, Target};
use super::pool::Pool;
use crate::compiler::descriptor::options::WrittenOptions;
use crate::model::{ElementKind, to_u32};
use crate::wording::simple_name;

/// A schema element that a finding can point at.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ElementId {
    /// The syntax or edition of a file.
    File(FileId),
    /// A file option. `options::file_option_element` looks these up by name.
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
    /// The declaration of a message or enum, or `None` for a scalar type.
    pub fn from_target(target: Target) -> Option<Self> {
        match target {
            Target::Scalar => None,
            Target::Message(id) => Some(Self::Message(id)),
            Target::Enum(id) => Some(Self::Enum(id)),
        }
    }

    pub fn message(self) -> Option<MessageId> {
        match self {
            Self::Message(id) => Some(id),
            _ => None,
        }
    }

    /// Whether this is a service or a method.
    pub fn is_about_calls(self) -> bool {
        matches!(self, Self::Service(_) | Self::Method(..))
    }

    /// The index of an enum value within its enum, or `None` for any other element.
    pub fn value_index(self) -> Option<u32> {
        match self {
            Self::EnumValue(_, index) => Some(index),
            _ => None,
        }
    }

    /// Widens part of a field or file to the whole field or file. Other elements are unchanged.
    pub fn whole(self) -> Self {
        match self {
            Self::Field(message, index, _) => Self::Field(message, index, Aspect::Whole),
            Self::FileOption(file, _) => Self::File(file),
            other => other,
        }
    }

    /// The noun used for this kind of element in diagnostics.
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
    Number,
    Label,
    Type,
    Default,
}

/// Lookups of declarations and their parents.
impl Pool {
    /// The field that an id refers to, or `None` for any other element.
    pub fn field(&self, element: ElementId) -> Option<&Field> {
        let ElementId::Field(message, index, _) = element else {
            return None;
        };
        self[message].fields.get(index as usize)
    }

    /// The element's kind, as named in the settings.
    pub fn kind_of(&self, element: ElementId) -> ElementKind {
        match element {
            ElementId::File(_) | ElementId::FileOption(..) => ElementKind::File,
            ElementId::Message(_) => ElementKind::Message,
            ElementId::Field(..) if self.field(element).is_some_and(Field::is_extension) => {
                ElementKind::Extension
            }
            ElementId::Field(..) => ElementKind::Field,
            ElementId::Oneof(..) => ElementKind::Oneof,
            ElementId::Enum(_) => ElementKind::Enum,
            ElementId::EnumValue(..) => ElementKind::Value,
            ElementId::Service(_) => ElementKind::Service,
            ElementId::Method(..) => ElementKind::Method,
        }
    }

    pub fn enum_value(&self, element: ElementId) -> Option<&EnumValue> {
        let ElementId::EnumValue(enumeration, index) = element else {
            return None;
        };
        self[enumeration].values.get(index as usize)
    }

    pub fn method(&self, element: ElementId) -> Option<&Method> {
        let ElementId::Method(service, index) = element else {
            return None;
        };
        self[service].methods.get(index as usize)
    }

    /// The requests and responses of a service or method. Other elements have none.
    pub fn payloads(&self, element: ElementId) -> impl Iterator<Item = MessageId> {
        let methods = match element {
            ElementId::Service(id) => &self[id].methods[..],
            _ => self.method(element).map_or(&[][..], std::slice::from_ref),
        };
        methods
            .iter()
            .flat_map(|method| [method.request, method.response])
    }

    /// The ids of all methods, in the order of [`Self::methods`].
    pub fn method_ids(&self) -> impl Iterator<Item = ElementId> {
        let services = indices(&self.services).map(ServiceId);
        services.flat_map(|service| {
            indices(&self[service].methods).map(move |index| ElementId::Method(service, index))
        })
    }

    /// The ids of the messages, enums and services of a file, each followed by its members. The
    /// members of a message include its extension fields.
    pub fn declarations_of(&self, file: FileId) -> Vec<ElementId> {
        let mut ids = Vec::new();

        for message in self.messages_of(file) {
            ids.push(ElementId::Message(message));
            let extended = self.with_extensions(message);
            for index in indices(&self[extended].fields) {
                ids.push(ElementId::Field(extended, index, Aspect::Whole));
            }
            for index in indices(&self[extended].oneofs) {
                ids.push(ElementId::Oneof(extended, index));
            }
        }

        for enumeration in self.enum_ids_of(file) {
            ids.push(ElementId::Enum(enumeration));
            for index in indices(&self[enumeration].values) {
                ids.push(ElementId::EnumValue(enumeration, index));
            }
        }

        for service in self.service_ids_of(file) {
            ids.push(ElementId::Service(service));
            for index in indices(&self[service].methods) {
                ids.push(ElementId::Method(service, index));
            }
        }
        ids
    }

    /// The file that declares an element.
    pub fn file(&self, element: ElementId) -> FileId {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => id,
            ElementId::Field(id, index, _) => match self.extension_location(id, index) {
                Some(extension) => extension.file,
                None => self[id].file,
            },
            ElementId::Message(id) | ElementId::Oneof(id, _) => self[id].file,
            ElementId::Enum(id) | ElementId::EnumValue(id, _) => self[id].file,
            ElementId::Service(id) | ElementId::Method(id, _) => self[id].file,
        }
    }

    /// The message or enum that an element belongs to; a type belongs to itself. Returns
    /// [`Target::Scalar`] for files, services and methods.
    ///
    /// Map keys and values belong to the message containing the map field.
    pub fn owner(&self, element: ElementId) -> Target {
        match element {
            ElementId::Enum(id) | ElementId::EnumValue(id, _) => Target::Enum(id),
            ElementId::Message(id) | ElementId::Field(id, ..) | ElementId::Oneof(id, _) => {
                let id = self.without_extensions(id);
                Target::Message(self.parent_of_entry(id).unwrap_or(id))
            }
            _ => Target::Scalar,
        }
    }

    /// The message enclosing a nested message or enum. `None` for top-level types and all other
    /// elements.
    pub fn parent(&self, element: ElementId) -> Option<MessageId> {
        match element {
            ElementId::Message(id) => self[id].parent,
            ElementId::Enum(id) => self[id].parent,
            _ => None,
        }
    }

    /// The map field that a map entry belongs to. `None` for other messages.
    pub fn field_of_entry(&self, entry: MessageId) -> Option<ElementId> {
        let parent = self.parent_of_entry(entry)?;
        let index = self[entry].map_field;

        // A handwritten map entry message might not be used by any field of its parent.
        let field = self[parent].fields.get(index as usize)?;
        if field.target != Target::Message(entry) {
            return None;
        }
        Some(ElementId::Field(parent, index, Aspect::Type))
    }

    /// The message enclosing a map entry. `None` for other messages.
    fn parent_of_entry(&self, id: MessageId) -> Option<MessageId> {
        let message = &self[id];
        if message.map_entry {
            message.parent
        } else {
            None
        }
    }
}

/// The names and options of elements.
impl Pool {
    /// The full name of a declaration, or the import path of a file.
    ///
    /// Unlike in Protobuf, enum values are qualified by their enum. Map keys and values take the
    /// name of the map field.
    pub fn full_name(&self, element: ElementId) -> String {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => self[id].name.to_string(),
            ElementId::Message(id) => self[id].name.to_string(),
            ElementId::Enum(id) => self[id].name.to_string(),
            ElementId::Service(id) => self[id].name.to_string(),
            ElementId::Field(id, ..) | ElementId::Oneof(id, _) => match self.field_of_entry(id) {
                Some(map_field) => self.full_name(map_field),
                None => self.member_name(&self[id].name, element),
            },
            ElementId::EnumValue(id, _) => self.member_name(&self[id].name, element),
            ElementId::Method(id, _) => self.member_name(&self[id].name, element),
        }
    }

    fn member_name(&self, owner: &str, member: ElementId) -> String {
        format!("{owner}.{}", self.simple_name(member))
    }

    /// The name as written in the declaration, or the import path of a file.
    pub fn simple_name(&self, element: ElementId) -> &str {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => &self[id].name,
            ElementId::Message(id) => simple_name(&self[id].name),
            ElementId::Field(id, index, _) => &self[id].fields[index as usize].name,
            ElementId::Oneof(id, index) => &self[id].oneofs[index as usize].name,
            ElementId::Enum(id) => simple_name(&self[id].name),
            ElementId::EnumValue(id, index) => &self[id].values[index as usize].name,
            ElementId::Service(id) => simple_name(&self[id].name),
            ElementId::Method(id, index) => &self[id].methods[index as usize].name,
        }
    }

    /// The full name of the message or enum that a field uses. `None` for a scalar type.
    pub fn target_name(&self, target: Target) -> Option<&str> {
        match target {
            Target::Scalar => None,
            Target::Message(id) => Some(&self[id].name),
            Target::Enum(id) => Some(&self[id].name),
        }
    }

    /// The field's type as it would be written in `file`: `int32`, `map<string, Order>` or
    /// `google.type.Date`. The file's own package is omitted.
    pub fn type_name(&self, file: FileId, field: &Field) -> String {
        if let Some(entry) = field.map_entry() {
            let key_and_value = self[entry].fields.iter().take(2);
            let types = key_and_value
                // A handwritten map entry message can contain itself, so skip nested maps to avoid
                // infinite recursion.
                .filter(|part| !part.is_map)
                .map(|part| self.type_name(file, part))
                .join(", ");
            return format!("map<{types}>");
        }

        let Some(full_name) = self.target_name(field.target) else {
            return field.kind.name().to_lowercase();
        };
        let within_package = full_name
            .strip_prefix(&*self[file].package)
            .and_then(|rest| rest.strip_prefix('.'));
        within_package.unwrap_or(full_name).to_owned()
    }

    pub fn is_deprecated(&self, element: ElementId) -> bool {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => self[id].is_deprecated,
            ElementId::Oneof(..) => false,
            ElementId::Message(id) => self[id].is_deprecated,
            ElementId::Field(id, index, _) => self[id].fields[index as usize].is_deprecated,
            ElementId::Enum(id) => self[id].is_deprecated,
            ElementId::EnumValue(id, index) => self[id].values[index as usize].is_deprecated,
            ElementId::Service(id) => self[id].is_deprecated,
            ElementId::Method(id, index) => self[id].methods[index as usize].is_deprecated,
        }
    }

    /// The options of a declaration, excluding any stored in a dedicated struct field.
    pub fn options(&self, element: ElementId) -> &WrittenOptions {
        match element {
            ElementId::File(id) | ElementId::FileOption(id, _) => &self[id].options,
            ElementId::Message(id) => &self[id].options,
            ElementId::Field(id, index, _) => self[id].fields[index as usize].options(),
            ElementId::Oneof(id, index) => &self[id].oneofs[index as usize].options,
            ElementId::Enum(id) => &self[id].options,
            ElementId::EnumValue(id, index) => &self[id].values[index as usize].options,
            ElementId::Service(id) => &self[id].options,
            ElementId::Method(id, index) => &self[id].methods[index as usize].options,
        }
    }

    /// The declaration or file that lexically encloses an element. `None` for a file.
    pub fn enclosing(&self, element: ElementId) -> Option<ElementId> {
        let enclosing_message = match element {
            ElementId::File(_) | ElementId::FileOption(..) => return None,
            ElementId::EnumValue(id, _) => return Some(ElementId::Enum(id)),
            ElementId::Method(id, _) => return Some(ElementId::Service(id)),
            ElementId::Field(id, index, _) => {
                if let Some(oneof) = self[id].fields[index as usize].oneof {
                    return Some(ElementId::Oneof(id, oneof));
                }
                // An extension is enclosed by the scope of its `extend` block, not by the message
                // it extends.
                match self.extension_location(id, index) {
                    Some(extension) => extension.parent,
                    None => Some(id),
                }
            }
            ElementId::Oneof(id, _) => Some(id),
            ElementId::Message(_) | ElementId::Enum(_) | ElementId::Service(_) => {
                self.parent(element)
            }
        };
        match enclosing_message {
            Some(id) => Some(ElementId::Message(id)),
            None => Some(ElementId::File(self.file(element))),
        }
    }
}

/// The indices of `list` as `u32`, the type used by ids.
fn indices<T>(list: &[T]) -> Range<u32> {
    0..to_u32(list.len())
}
