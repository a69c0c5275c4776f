//! Linked files and what they declare.
//!
//! A large repository has millions of these structs, and their sizes decide how much memory a check
//! takes. That is why everything rare is boxed.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use ecow::EcoString;

use super::error::LinkError;
use super::ids::{FileId, MessageId, Target};
use super::reserved::Reserved;
use crate::lang::protobuf::descriptor::defaults::DefaultValue;
use crate::lang::protobuf::descriptor::features::Unsupported;
use crate::lang::protobuf::descriptor::options::{Behaviors, WrittenOptions};
use crate::lang::protobuf::descriptor::{FileFormat, Kind, Visibility, default_json_name};
use crate::model::to_u32;

/// The smallest field number.
pub const MIN_FIELD_NUMBER: i32 = 1;

/// The largest field number.
pub const MAX_FIELD_NUMBER: i32 = 536_870_911;

/// The field numbers that Protobuf keeps for its own implementation.
pub const IMPLEMENTATION_NUMBERS: Range<i32> = 19_000..20_000;

/// A `.proto` file.
#[derive(Debug, Default, PartialEq)]
pub struct File {
    /// The import path.
    pub name: Arc<str>,
    /// The package, or an empty string.
    pub package: Arc<str>,
    /// The usual name of its syntax or edition: `proto2`, `proto3`, `edition 2023`.
    pub dialect: EcoString,
    /// The number of that syntax or edition in `google.protobuf.Edition`.
    pub edition: i32,
    /// What it was read from.
    pub format: FileFormat,
    /// Imports in source order, except that every `import option` comes last.
    pub imports: Vec<Import>,
    /// The syntax or edition, if the contract does not cover it.
    pub unsupported_syntax: Option<Unsupported>,
    /// A feature of the file that the contract does not cover.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// Whether it declares extension fields.
    pub has_extensions: bool,
    /// Whether the file has errors. If so, its messages are incomplete, and only their names are
    /// compared.
    pub is_broken: bool,
    /// Why the reference runtime cannot build the file or one of its imports. This can be set in a
    /// file that is not broken, because the runtime rejects some editions that `protoward` reads.
    pub error: Option<Arc<LinkError>>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

impl File {
    /// Whether the file comes with Protobuf. Compilers and repositories may have versions of
    /// these files that differ from the ones built into `protoward`.
    pub fn is_well_known(&self) -> bool {
        let package = &*self.package;
        if package == "google.protobuf" {
            return true;
        }
        let is_related_package = package == "pb" || package.starts_with("google.protobuf.");
        is_related_package && self.is_in_protobuf_directory()
    }

    /// Returns the paths in its `import public` statements.
    pub fn public_imports(&self) -> impl Iterator<Item = &str> {
        let imports = self.imports.iter();
        imports
            .filter(|import| import.kind == ImportKind::Public)
            .map(|import| &*import.written)
    }

    /// Whether the file is somewhere below a directory `google/protobuf`.
    fn is_in_protobuf_directory(&self) -> bool {
        self.name.starts_with("google/protobuf/") || self.name.contains("/google/protobuf/")
    }
}

/// An import of a file.
#[derive(Debug, PartialEq)]
pub struct Import {
    /// The name of the imported file.
    pub path: Arc<str>,
    /// The path in the import statement.
    pub written: Arc<str>,
    /// The keyword after `import`, if there is one.
    pub kind: ImportKind,
    /// Whether the file was not found or has syntax errors. Types that it may declare are known
    /// only by their names.
    pub is_missing: bool,
}

impl Import {
    /// Creates an import of the file whose name is the path in the statement.
    pub fn new(written: &str, kind: ImportKind) -> Self {
        let written: Arc<str> = written.into();
        Self {
            path: Arc::clone(&written),
            written,
            kind,
            is_missing: false,
        }
    }

    /// Sets the name of the file that the import means. `None` marks the import as missing.
    pub fn resolve(&mut self, file: Option<Arc<str>>) {
        let Some(name) = file else {
            self.is_missing = true;
            return;
        };

        // If both are the same text, they share one allocation to save memory.
        if name == self.written {
            self.written = Arc::clone(&name);
        }
        self.path = name;
    }
}

/// How a file imports another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ImportKind {
    /// `import`.
    Plain,
    /// `import public`: files that import this one can use the names, too.
    Public,
    /// `import weak`, which is treated like a plain import.
    Weak,
    /// `import option` (Edition 2024): only options may use the file, so it is never loaded.
    Option,
}

/// A message.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they mirror independent flags of the descriptor"
)]
pub struct Message {
    /// The full name, such as `shop.Order`.
    pub name: Arc<str>,
    /// The file that declares it.
    pub file: FileId,
    /// The message that contains its declaration.
    pub parent: Option<MessageId>,
    /// Its index among the messages of its parent or file.
    pub index: u32,
    /// Fields by ascending number.
    pub fields: Vec<Field>,
    /// Oneofs in declaration order, including synthetic ones.
    pub oneofs: Box<[Oneof]>,
    /// Whether it declares extension ranges or uses the MessageSet wire format.
    pub extensible: bool,
    /// Whether it uses the MessageSet wire format.
    #[expect(
        clippy::struct_field_names,
        reason = "MessageSet is the name of the format"
    )]
    pub message_set: bool,
    /// Whether it is the entry of a map field.
    pub map_entry: bool,
    /// If it is the entry of a map field: the index of that field in `fields` of the parent.
    pub(in crate::lang::protobuf) map_field: u32,
    /// A feature of the message that the contract does not cover.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// The extension fields that are declared inside the message, ordered by name.
    pub extensions: Box<[NestedExtension]>,
    /// Numbers and names that fields must not use.
    pub reserved: Reserved,
    /// The numbers that are left to extensions.
    pub extension_ranges: Reserved,
    /// Whether other files can use it, by its keyword or by the default of its file. The entry of
    /// a map always counts as exported.
    pub visibility: Visibility,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

impl Message {
    /// The index in `fields` of the field with this number.
    pub fn position(&self, number: i32) -> Option<usize> {
        // Rules ask this for every field of every pair of versions. Most messages number their
        // fields 1, 2, 3 and so on, which needs no search.
        if let Ok(index) = usize::try_from(number.saturating_sub(1))
            && let Some(field) = self.fields.get(index)
            && field.number == number
        {
            return Some(index);
        }

        self.fields
            .binary_search_by_key(&number, |field| field.number)
            .ok()
    }

    /// The field with this number.
    pub fn field(&self, number: i32) -> Option<&Field> {
        self.position(number).map(|index| &self.fields[index])
    }

    /// The numbers of the fields in one of its oneofs.
    pub fn numbers_in(&self, oneof: &Oneof) -> impl Iterator<Item = i32> {
        oneof
            .members
            .iter()
            .map(|index| self.fields[*index as usize].number)
    }

    /// Returns all indices in `oneofs`, ordered by the smallest field number in each oneof. Empty
    /// oneofs come last.
    pub fn oneofs_by_member(&self) -> Vec<u32> {
        let mut indices: Vec<u32> = (0..to_u32(self.oneofs.len())).collect();
        indices.sort_by_key(|index| {
            // Fields are sorted by number, so the first member has the smallest one.
            let members = &self.oneofs[*index as usize].members;
            members.first().copied().unwrap_or(u32::MAX)
        });
        indices
    }

    /// Returns the oneofs that are written in the source, each with its index.
    pub fn declared_oneofs(&self) -> impl Iterator<Item = (u32, &Oneof)> {
        let oneofs = (0..).zip(&self.oneofs);
        oneofs.filter(|(_, oneof)| !oneof.synthetic)
    }

    /// Returns the index of the oneof of one of its fields, if that is written in the source.
    pub fn declared_oneof_of(&self, field: &Field) -> Option<u32> {
        let index = field.oneof?;
        if self.oneofs[index as usize].synthetic {
            return None;
        }
        Some(index)
    }
}

/// An extension field that is declared inside a message. It may extend any message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NestedExtension {
    /// The simple name.
    pub name: Box<str>,
    /// The field number.
    pub number: i32,
}

/// A field.
#[derive(Clone, Debug, PartialEq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they mirror the properties of a field that the contract lists"
)]
pub struct Field {
    /// The simple name.
    pub name: EcoString,
    /// The field number.
    pub number: i32,
    /// The type. All messages with the delimited encoding are [`Kind::Group`].
    pub kind: Kind,
    /// The message or enum that the field uses, if any.
    pub target: Target,
    /// Whether it is repeated. This includes maps.
    pub is_repeated: bool,
    /// Whether a message without this field is invalid.
    pub is_required: bool,
    /// Whether readers can distinguish an unset field from one that is set to its default value.
    /// Repeated fields never have presence.
    pub has_presence: bool,
    /// Whether writers put all values of a repeated field into one record. Readers accept both
    /// encodings.
    pub is_packed: bool,
    /// Whether it is a map.
    pub is_map: bool,
    /// Whether readers reject strings that are not valid UTF-8.
    pub utf8_validated: bool,
    /// Whether the Java runtime treats the field's enum as closed.
    pub legacy_closed_enum: bool,
    /// The index of its oneof in the message.
    pub oneof: Option<u32>,
    /// Its index among the fields of the message in declaration order.
    pub index: u32,
    /// The properties that few fields have. `None` if the field has none of them.
    pub(in crate::lang::protobuf) rare: Option<Box<RareFacts>>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The option `google.api.field_behavior`.
    pub behaviors: Behaviors,
}

/// The properties that few fields have. Fields take up most of the memory, so these are boxed.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::lang::protobuf) struct RareFacts {
    /// The name in JSON, unless it follows from the name of the field.
    pub json_name: Option<Box<str>>,
    /// The default value, unless it is zero or empty.
    pub default: Option<DefaultValue>,
    /// The default value as it is written, if the type of the field is from a missing import.
    pub unresolved_default: Option<Box<EcoString>>,
    /// A feature of the field that the contract does not cover.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// The other options.
    pub options: WrittenOptions,
}

impl Field {
    /// The value that readers see if the field is not set. Messages and repeated fields have none.
    pub fn default_value(&self) -> Option<&DefaultValue> {
        if let Some(rare) = &self.rare
            && let Some(default) = &rare.default
        {
            return Some(default);
        }
        if self.is_repeated {
            return None;
        }
        DefaultValue::zero(self.kind)
    }

    /// The default value as it is written, if it belongs to an enum from a missing import.
    pub fn unresolved_default(&self) -> Option<&str> {
        Some(self.rare.as_ref()?.unresolved_default.as_deref()?)
    }

    /// A feature of the field that the contract does not cover.
    pub fn unsupported_feature(&self) -> Option<&Unsupported> {
        self.rare.as_ref()?.unsupported_feature.as_deref()
    }

    /// The options that it does not have as attributes.
    pub fn options(&self) -> &WrittenOptions {
        match &self.rare {
            Some(rare) => &rare.options,
            None => &WrittenOptions::NONE,
        }
    }

    /// Whether it is an extension field. Its name is then like `[shop.priority]`.
    pub fn is_extension(&self) -> bool {
        matches!(self.name.as_bytes(), [b'[', ..])
    }

    /// Whether `==` can compare it with a field of another pool, because it refers to no type,
    /// option or other file.
    pub fn is_self_contained(&self) -> bool {
        matches!(self.target, Target::Scalar) && self.rare.is_none() && !self.is_extension()
    }

    /// Whether a message without this field cannot be parsed. Lists may always be empty.
    pub fn must_be_set(&self) -> bool {
        self.is_required && !self.is_repeated
    }

    /// Whether several values may be written as one block of bytes.
    pub fn is_packable(&self) -> bool {
        self.is_repeated && self.kind.is_packable()
    }

    /// The message that holds a key and a value of the map. `None` if the field is not a map.
    pub fn map_entry(&self) -> Option<MessageId> {
        if self.is_map {
            self.target.message()
        } else {
            None
        }
    }

    /// The name in JSON. Readers also accept [`Self::name`].
    pub fn json_name(&self) -> Cow<'_, str> {
        match self.custom_json_name() {
            Some(name) => Cow::Borrowed(name),
            None => default_json_name(&self.name).collect(),
        }
    }

    /// Whether another field has the same name, also in JSON.
    pub fn is_named_like(&self, other: &Self) -> bool {
        self.name == other.name && self.custom_json_name() == other.custom_json_name()
    }

    /// The name in JSON, unless it follows from the name of the field.
    fn custom_json_name(&self) -> Option<&str> {
        self.rare.as_ref()?.json_name.as_deref()
    }
}

/// A oneof.
#[derive(Clone, Debug, PartialEq)]
pub struct Oneof {
    /// The simple name.
    pub name: EcoString,
    /// The indices of its fields in [`Message::fields`], in ascending order.
    pub members: Vec<u32>,
    /// Whether the compiler generated it for a proto3 `optional` field, its only member.
    pub synthetic: bool,
    /// A feature of the oneof that the contract does not cover.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// The other options.
    pub options: WrittenOptions,
}

/// An enum.
#[derive(Debug, PartialEq)]
pub struct Enum {
    /// The full name.
    pub name: Arc<str>,
    /// The file that declares it.
    pub file: FileId,
    /// The message that contains its declaration.
    pub parent: Option<MessageId>,
    /// Its index among the enums of its parent or file.
    pub index: u32,
    /// Values in declaration order, including aliases.
    pub values: Vec<EnumValue>,
    /// Whether readers accept only the declared numbers.
    pub closed: bool,
    /// Numbers and names that values must not use.
    pub reserved: Reserved,
    /// A feature of the enum that the contract does not cover.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// Indices in `values`, ordered by name.
    pub(in crate::lang::protobuf) by_name: Box<[u32]>,
    /// Whether other files can use it, by its keyword or by the default of its file.
    pub visibility: Visibility,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

impl Enum {
    /// The first value with this name.
    pub fn value_named(&self, name: &str) -> Option<&EnumValue> {
        let first_candidate = self
            .by_name
            .partition_point(|index| *self.values[*index as usize].name < *name);
        let index = *self.by_name.get(first_candidate)?;
        let value = &self.values[index as usize];
        if *value.name != *name {
            return None;
        }
        Some(value)
    }
}

/// A value of an enum.
#[derive(Debug, PartialEq)]
pub struct EnumValue {
    /// The simple name.
    pub name: EcoString,
    /// The number. Aliases share one.
    pub number: i32,
    /// A feature of the value that the contract does not cover.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// A service.
#[derive(Debug, PartialEq)]
pub struct Service {
    /// The full name.
    pub name: Arc<str>,
    /// The file that declares it.
    pub file: FileId,
    /// Its index among the services of the file.
    pub index: u32,
    /// Methods in declaration order.
    pub methods: Vec<Method>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// A method of a service.
#[derive(Debug, PartialEq)]
pub struct Method {
    /// The simple name.
    pub name: EcoString,
    /// The type of its requests.
    pub request: MessageId,
    /// The type of its responses.
    pub response: MessageId,
    /// Whether there is a stream of requests.
    pub client_streaming: bool,
    /// Whether there is a stream of responses.
    pub server_streaming: bool,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}
