//! What one file declares, between reading it and linking it.
//!
//! `collect` fills [`Declarations`] from a descriptor. The names of types are then still text, and
//! wait in lists of their own for `resolve`.

use std::sync::Arc;

use super::fields::FieldType;
use crate::lang::protobuf::schema::{
    Enum, EnumId, ExtensionField, Field, File, Import, LinkError, Message, MessageId, Service,
    Target, Unsupported,
};
use crate::model::to_u32;

/// What one file declares.
///
/// Unless noted otherwise, a message id or enum id in here is an index into this file's own
/// `messages` or `enums`. [`IdOffset`] translates it to the id in the pool.
#[derive(Debug, Default)]
pub struct Declarations {
    /// The name, package, imports and options of the file.
    pub(super) header: File,
    #[expect(clippy::vec_box, reason = "they are moved to the pool")]
    pub(super) messages: Vec<Box<Message>>,
    pub(super) enums: Vec<Enum>,
    pub(super) services: Vec<Service>,
    /// Messages and enums that other files cannot use.
    pub(super) local_types: Vec<Target>,

    /// The fields whose type is a message or enum.
    pub(super) unresolved_fields: Vec<UnresolvedField>,
    /// One item for each method, in the order of the services and their methods.
    pub(super) unresolved_methods: Vec<UnresolvedMethod>,
    pub(super) unresolved_extensions: Vec<UnresolvedExtension>,

    /// The extension fields once they are resolved, each with the id that the extended message has
    /// in the pool.
    pub(super) extensions: Vec<(MessageId, ExtensionField)>,
    /// The fields that turned out to be maps when they were resolved.
    pub(super) map_fields: Vec<MapField>,

    pub(super) errors: Vec<LinkError>,
}

/// A field of a message whose type still has to be looked up.
#[derive(Debug)]
pub(super) struct UnresolvedField {
    pub(super) message: MessageId,
    /// The index of the field in [`Message::fields`].
    pub(super) position: u32,
    pub(super) field_type: FieldType,
}

/// The names of a method's types, as they are written.
#[derive(Debug, Default)]
pub(super) struct UnresolvedMethod {
    pub(super) request: Box<str>,
    pub(super) response: Box<str>,
}

/// An extension field for which the extended message still has to be looked up.
#[derive(Debug)]
pub(super) struct UnresolvedExtension {
    /// The path of the field in the descriptor of the file.
    pub(super) path: Vec<u32>,
    /// The full name of the package or message that declares it.
    pub(super) scope: Arc<str>,
    /// The message that declares it.
    pub(super) parent: Option<MessageId>,
    /// The name of the extended message, as it is written.
    pub(super) extendee: Box<str>,
    pub(super) field: Field,
    /// The type of the field, unless it is a scalar.
    pub(super) field_type: Option<FieldType>,
}

impl UnresolvedExtension {
    /// The full name of the field, without brackets.
    pub(super) fn full_name(&self) -> Arc<str> {
        full_name(&self.scope, &self.field.name)
    }

    /// The references to the field's type, unless it is a scalar, and to the extended message.
    fn type_references(&self) -> impl Iterator<Item = TypeReference<'_>> {
        let field_type = self.field_type.iter().map(FieldType::name);
        let names = field_type.chain([&*self.extendee]);
        names.map(|name| TypeReference::new(name, &self.scope))
    }
}

/// Connects a map field with its entry, the generated message that holds a key and a value.
#[derive(Debug)]
pub(super) struct MapField {
    /// The id that the entry has in the pool.
    pub(super) entry: MessageId,
    /// The index of the field in [`Message::fields`].
    pub(super) position: u32,
}

/// A place where a file names a message or enum.
#[derive(Clone, Copy)]
pub(super) struct TypeReference<'d> {
    /// The name as it is written. An absolute name starts with a dot.
    pub(super) name: &'d str,
    /// The full name of the package, message or service in which it is written.
    pub(super) scope: &'d str,
}

impl<'d> TypeReference<'d> {
    pub(super) fn new(name: &'d str, scope: &'d str) -> Self {
        Self { name, scope }
    }
}

impl Declarations {
    /// The import path of the file.
    pub(super) fn name(&self) -> &str {
        &self.header.name
    }

    /// The package, or an empty string.
    pub fn package(&self) -> &str {
        &self.header.package
    }

    /// The imports in source order, with those for options last.
    pub fn imports_mut(&mut self) -> &mut [Import] {
        &mut self.header.imports
    }

    /// All places where fields, methods and extensions name a type that is not resolved yet.
    pub(super) fn type_references(&self) -> impl Iterator<Item = TypeReference<'_>> {
        let in_fields = self.unresolved_fields.iter().map(|field| {
            let message = &self.messages[field.message.index()];
            TypeReference::new(field.field_type.name(), &message.name)
        });
        let in_extensions = self
            .unresolved_extensions
            .iter()
            .flat_map(UnresolvedExtension::type_references);

        in_fields
            .chain(self.type_references_in_methods())
            .chain(in_extensions)
    }

    /// The references to the request type and the response type of each method.
    fn type_references_in_methods(&self) -> impl Iterator<Item = TypeReference<'_>> {
        let service_of_each_method = self
            .services
            .iter()
            .flat_map(|service| std::iter::repeat_n(service, service.methods.len()));

        let methods = self.unresolved_methods.iter().zip(service_of_each_method);
        methods.flat_map(|(method, service)| {
            [
                TypeReference::new(&method.request, &service.name),
                TypeReference::new(&method.response, &service.name),
            ]
        })
    }

    /// Describes the first construct that the contract does not cover, in the form
    /// `file: place: construct`. Returns `None` if the contract covers the whole file.
    pub fn first_unsupported(&self) -> Option<String> {
        let file = &self.header;
        let description = unsupported_in_file(file)
            .or_else(|| {
                self.messages
                    .iter()
                    .find_map(|message| unsupported_in_message(message))
            })
            .or_else(|| self.enums.iter().find_map(unsupported_in_enum))?;
        Some(format!("{}: {description}", file.name))
    }
}

/// Describes the syntax, edition or feature of a file, if the contract does not cover it.
fn unsupported_in_file(file: &File) -> Option<String> {
    if let Some(language) = &file.unsupported_syntax {
        return Some(format!("syntax or edition: {language}"));
    }
    let feature = file.unsupported_feature.as_ref()?;
    Some(format!("file options: {feature}"))
}

/// Describes the first feature of a message, its fields or its oneofs that is not covered.
fn unsupported_in_message(message: &Message) -> Option<String> {
    if let Some(feature) = &message.unsupported_feature {
        return Some(format!("{}: {feature}", message.name));
    }
    for field in &message.fields {
        if let Some(feature) = field.unsupported_feature() {
            return Some(describe_in_member(&message.name, &field.name, feature));
        }
    }
    for oneof in &message.oneofs {
        if let Some(feature) = &oneof.unsupported_feature {
            return Some(describe_in_member(&message.name, &oneof.name, feature));
        }
    }
    None
}

/// Describes the first feature of an enum or its values that is not covered.
fn unsupported_in_enum(enumeration: &Enum) -> Option<String> {
    if let Some(feature) = &enumeration.unsupported_feature {
        return Some(format!("{}: {feature}", enumeration.name));
    }
    for value in &enumeration.values {
        if let Some(feature) = &value.unsupported_feature {
            return Some(describe_in_member(&enumeration.name, &value.name, feature));
        }
    }
    None
}

/// Describes a feature of a member, which is a field, oneof or enum value. If the descriptor gives
/// the member no name, only its owner is named.
fn describe_in_member(owner: &str, member: &str, feature: &Unsupported) -> String {
    if member.is_empty() {
        format!("{owner}: {feature}")
    } else {
        format!("{owner}.{member}: {feature}")
    }
}

/// Translates the ids within one file to those in the pool, where the files follow each other.
#[derive(Clone, Copy, Default)]
pub(super) struct IdOffset {
    /// How many messages the earlier files declare.
    messages: u32,
    /// How many enums the earlier files declare.
    enums: u32,
}

impl IdOffset {
    /// Returns the offset of each file. The files must be in their final order.
    pub(super) fn for_files(files: &[Declarations]) -> Vec<Self> {
        let mut offsets = Vec::with_capacity(files.len());
        let mut next = Self::default();
        for file in files {
            offsets.push(next);
            next.messages += to_u32(file.messages.len());
            next.enums += to_u32(file.enums.len());
        }
        offsets
    }

    /// The id that a message of the file has in the pool.
    pub(super) fn message(self, id: MessageId) -> MessageId {
        MessageId(self.messages + id.0)
    }

    /// The id that a message or enum of the file has in the pool.
    pub(super) fn target(self, target: Target) -> Target {
        match target {
            Target::Message(id) => Target::Message(self.message(id)),
            Target::Enum(id) => Target::Enum(EnumId(self.enums + id.0)),
            Target::Scalar => Target::Scalar,
        }
    }
}

/// Puts the full name of a package or message, which may be empty, in front of a name.
pub(super) fn full_name(scope: &str, name: &str) -> Arc<str> {
    if scope.is_empty() {
        name.into()
    } else {
        [scope, ".", name].concat().into()
    }
}
