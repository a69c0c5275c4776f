//! The intermediate representation of a file between parsing and linking.
//!
//! `collect` builds [`Declarations`] from a descriptor. Type references are still strings at this
//! stage, and are queued in separate lists for `resolve`.

use std::sync::Arc;

use super::fields::FieldType;
use crate::compiler::schema::{
    Enum, EnumId, ExtensionField, Field, File, Import, LinkError, Message, MessageId, Service,
    Target, Unsupported,
};
use crate::model::to_u32;

/// The unlinked declarations of a single file.
///
/// Unless noted otherwise, message and enum IDs are local indices into `messages` or `enums`. Use
/// [`IdOffset`] to convert them to pool IDs.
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
    /// One entry per method across all services, in declaration order.
    pub(super) unresolved_methods: Vec<UnresolvedMethod>,
    pub(super) unresolved_extensions: Vec<UnresolvedExtension>,

    /// Resolved extension fields, each paired with the pool ID of its extendee.
    pub(super) extensions: Vec<(MessageId, ExtensionField)>,
    /// The fields that resolved to maps.
    pub(super) map_fields: Vec<MapField>,

    pub(super) errors: Vec<LinkError>,
}

/// A field awaiting type resolution.
#[derive(Debug)]
pub(super) struct UnresolvedField {
    pub(super) message: MessageId,
    /// The index of the field in [`Message::fields`].
    pub(super) position: u32,
    pub(super) field_type: FieldType,
}

/// A method's request and response type names, as written.
#[derive(Debug, Default)]
pub(super) struct UnresolvedMethod {
    pub(super) request: Box<str>,
    pub(super) response: Box<str>,
}

/// An extension field whose extendee has not been resolved yet.
#[derive(Debug)]
pub(super) struct UnresolvedExtension {
    /// The field's descriptor path.
    pub(super) path: Vec<u32>,
    /// The full name of the enclosing package or message.
    pub(super) scope: Arc<str>,
    /// The enclosing message, if any.
    pub(super) parent: Option<MessageId>,
    /// The name of the extended message, as written.
    pub(super) extendee: Box<str>,
    pub(super) field: Field,
    /// `None` for scalar fields.
    pub(super) field_type: Option<FieldType>,
}

impl UnresolvedExtension {
    /// The full name of the field, without brackets.
    pub(super) fn full_name(&self) -> Arc<str> {
        full_name(&self.scope, &self.field.name)
    }

    /// Returns the references to the field's type (if not a scalar) and its extendee.
    fn type_references(&self) -> impl Iterator<Item = TypeReference<'_>> {
        let field_type = self.field_type.iter().map(FieldType::name);
        let names = field_type.chain([&*self.extendee]);
        names.map(|name| TypeReference::new(name, &self.scope))
    }
}

/// Associates a map field with its generated key-value entry message.
#[derive(Debug)]
pub(super) struct MapField {
    /// The pool ID of the entry message.
    pub(super) entry: MessageId,
    /// The index of the field in [`Message::fields`].
    pub(super) position: u32,
}

/// A reference to a message or enum by name.
#[derive(Clone, Copy)]
pub(super) struct TypeReference<'d> {
    /// The name as written. Absolute names start with a dot.
    pub(super) name: &'d str,
    /// The full name of the enclosing package, message or service.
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

    pub fn import_paths(&self) -> impl Iterator<Item = Arc<str>> {
        self.header
            .imports
            .iter()
            .map(|import| Arc::clone(&import.path))
    }

    /// Returns the imports in source order, with option imports last.
    pub fn imports_mut(&mut self) -> &mut [Import] {
        &mut self.header.imports
    }

    pub fn mark_as_bundled(&mut self) {
        self.header.is_bundled = true;
    }

    /// Iterates over the unresolved type references in fields, methods and extensions.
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

    /// Iterates over each method's request and response type references.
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

/// Describes the file's unsupported syntax, edition or feature, if any.
fn unsupported_in_file(file: &File) -> Option<String> {
    if let Some(language) = &file.unsupported_syntax {
        return Some(format!("syntax or edition: {language}"));
    }
    let feature = file.unsupported_feature.as_ref()?;
    Some(format!("file options: {feature}"))
}

/// Describes the first unsupported feature on a message, its fields or its oneofs.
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

/// Describes the first unsupported feature on an enum or its values.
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

/// Describes a feature on a field, oneof or enum value. Unnamed members are identified by `owner`
/// alone.
fn describe_in_member(owner: &str, member: &str, feature: &Unsupported) -> String {
    if member.is_empty() {
        format!("{owner}: {feature}")
    } else {
        format!("{owner}.{member}: {feature}")
    }
}

/// Converts file-local IDs to pool IDs. Each file occupies a contiguous range in the pool.
#[derive(Clone, Copy, Default)]
pub(super) struct IdOffset {
    /// The number of messages in preceding files.
    messages: u32,
    /// The number of enums in preceding files.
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

    /// Converts a local message ID to a pool ID.
    pub(super) fn message(self, id: MessageId) -> MessageId {
        MessageId(self.messages + id.0)
    }

    /// Converts a local message or enum ID to a pool ID.
    pub(super) fn target(self, target: Target) -> Target {
        match target {
            Target::Message(id) => Target::Message(self.message(id)),
            Target::Enum(id) => Target::Enum(EnumId(self.enums + id.0)),
            Target::Scalar => Target::Scalar,
        }
    }
}

/// Qualifies `name` with `scope`, which can be empty.
pub(super) fn full_name(scope: &str, name: &str) -> Arc<str> {
    if scope.is_empty() {
        name.into()
    } else {
        [scope, ".", name].concat().into()
    }
}
