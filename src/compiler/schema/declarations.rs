//! Linked files and their declarations.
//!
//! A large repository has millions of these structs, so their size dominates memory usage. Rarely
//! used data is boxed.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use ecow::EcoString;

use super::error::LinkError;
use super::ids::{FileId, MessageId, Target};
use super::reserved::Reserved;
use crate::compiler::bundled::bundled_by_name;
use crate::compiler::descriptor::defaults::DefaultValue;
use crate::compiler::descriptor::features::Unsupported;
use crate::compiler::descriptor::options::{Behaviors, WrittenOptions};
use crate::compiler::descriptor::{FileFormat, Kind, Visibility, default_json_name};
use crate::model::to_u32;
use crate::wording;

pub const MIN_FIELD_NUMBER: i32 = 1;

pub const MAX_FIELD_NUMBER: i32 = 536_870_911;

/// Field numbers reserved for the Protobuf implementation.
pub const IMPLEMENTATION_NUMBERS: Range<i32> = 19_000..20_000;

/// A `.proto` file.
#[derive(Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct File {
    /// The import path.
    pub name: Arc<str>,
    /// The package, or an empty string.
    pub package: Arc<str>,
    /// The display name of the syntax or edition: `proto2`, `proto3`, `edition 2023`.
    pub dialect: EcoString,
    /// The syntax or edition as a `google.protobuf.Edition` value.
    pub edition: i32,
    /// The format the file was read from.
    pub format: FileFormat,
    /// Whether the source is built into `protoward`.
    pub is_bundled: bool,
    /// Imports in source order, except that every `import option` comes last.
    pub imports: Vec<Import>,
    /// The syntax or edition, if the contract does not cover it.
    pub unsupported_syntax: Option<Unsupported>,
    /// A file-level feature not covered by the contract.
    pub unsupported_feature: Option<Box<Unsupported>>,
    pub has_extensions: bool,
    /// Whether the file refers to a type from a missing import.
    pub has_unknown_types: bool,
    /// Whether the file has errors. If so, its messages are incomplete, and only their names are
    /// compared.
    pub is_broken: bool,
    /// Why the reference runtime cannot build the file or one of its imports. This can be set in a
    /// file that is not broken, because the runtime rejects some editions that `protoward` reads.
    pub error: Option<Arc<LinkError>>,
    pub is_deprecated: bool,
    /// All options except `deprecated`.
    pub options: WrittenOptions,
}

impl File {
    /// Whether the file ships with Protobuf. A compiler's or repository's copy can differ from the
    /// one built into `protoward`.
    pub fn is_well_known(&self) -> bool {
        let package = &*self.package;
        if package == "google.protobuf" {
            // A copy can be in any directory, but a project can also put its own file into this package.
            let name = self.name.rsplit('/').next().unwrap_or_default();
            return bundled_by_name(name).is_some();
        }
        let is_related_package = package == "pb" || package.starts_with("google.protobuf.");
        is_related_package && self.is_in_protobuf_directory()
    }

    /// Whether both files are well-known, and can differ just because each compiler ships its own version.
    pub fn may_differ_by_compiler(&self, other: &Self) -> bool {
        self.is_well_known()
            && other.is_well_known()
            && (self.is_from_compiler() || other.is_from_compiler())
    }

    /// Whether this is a well-known file that a tool supplied, rather than the project's own copy.
    pub fn is_from_compiler(&self) -> bool {
        self.is_well_known() && (self.is_bundled || self.format == FileFormat::Descriptor)
    }

    /// Returns the paths of the file's `import public` statements.
    pub fn public_imports(&self) -> impl Iterator<Item = &str> {
        let imports = self.imports.iter();
        imports
            .filter(|import| import.kind == ImportKind::Public)
            .map(|import| &*import.written)
    }

    /// Describes the first import that is unresolved only because of its case.
    pub fn describe_wrong_case(&self) -> Option<String> {
        self.imports.iter().find_map(|import| {
            let file = import.other_case.as_ref()?;
            Some(wording::wrong_case(&import.written, file))
        })
    }

    /// Whether the file is under a `google/protobuf` directory.
    fn is_in_protobuf_directory(&self) -> bool {
        self.name.starts_with("google/protobuf/") || self.name.contains("/google/protobuf/")
    }
}

#[derive(Debug, PartialEq)]
pub struct Import {
    /// The resolved name of the imported file.
    pub path: Arc<str>,
    /// The path as written in the import statement.
    pub written: Arc<str>,
    pub kind: ImportKind,
    /// Whether the file was not found or has syntax errors. Any types it declares are known only by
    /// name.
    pub is_missing: bool,
    /// If the file was not found, the path of one that differs only in case.
    pub other_case: Option<Arc<str>>,
}

impl Import {
    /// Creates an import that resolves to the path as written.
    pub fn new(written: &str, kind: ImportKind) -> Self {
        let written: Arc<str> = written.into();
        Self {
            path: Arc::clone(&written),
            written,
            kind,
            is_missing: false,
            other_case: None,
        }
    }

    /// Resolves the import to `file`. `None` marks the import as missing.
    pub fn resolve(&mut self, file: Option<Arc<str>>) {
        let Some(name) = file else {
            self.is_missing = true;
            return;
        };

        // Share the allocation when the strings are equal.
        if name == self.written {
            self.written = Arc::clone(&name);
        }
        self.path = name;
    }
}

/// The modifier on an `import` statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ImportKind {
    Plain,
    /// `import public`, which re-exports the imported names.
    Public,
    /// `import weak`, which is treated like a plain import.
    Weak,
    /// `import option` (Edition 2024): only options may use the file, so it is never loaded.
    Option,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they mirror independent flags of the descriptor"
)]
pub struct Message {
    /// The full name, such as `shop.Order`.
    pub name: Arc<str>,
    pub file: FileId,
    /// The enclosing message.
    pub parent: Option<MessageId>,
    /// The index among sibling messages.
    pub index: u32,
    /// Fields by ascending number.
    pub fields: Vec<Field>,
    /// Oneofs in declaration order, including synthetic ones.
    pub oneofs: Box<[Oneof]>,
    /// Whether the message declares extension ranges or uses the MessageSet wire format.
    pub extensible: bool,
    /// Whether the message uses the MessageSet wire format.
    #[expect(
        clippy::struct_field_names,
        reason = "MessageSet is the name of the format"
    )]
    pub message_set: bool,
    /// Whether this is a map entry type.
    pub map_entry: bool,
    /// For a map entry, the index of the map field in the parent's `fields`.
    pub map_field: u32,
    /// A message-level feature not covered by the contract.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// Extension fields declared inside the message, sorted by name.
    pub extensions: Box<[NestedExtension]>,
    /// Numbers and names that fields must not use.
    pub reserved: Reserved,
    /// Numbers set aside for extensions.
    pub extension_ranges: Reserved,
    /// The effective visibility, from the keyword or the file's default. Map entries are always
    /// exported.
    pub visibility: Visibility,
    pub is_deprecated: bool,
    /// All options except `deprecated`.
    pub options: WrittenOptions,
}

impl Message {
    /// The index in `fields` of the field with this number.
    pub fn position(&self, number: i32) -> Option<usize> {
        // This runs for every field of every pair of versions. Most messages number their fields
        // consecutively from 1, so try a direct index before searching.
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

    pub fn field(&self, number: i32) -> Option<&Field> {
        self.position(number).map(|index| &self.fields[index])
    }

    /// Returns the field numbers in `oneof`.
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

    /// Returns the non-synthetic oneofs and their indices.
    pub fn declared_oneofs(&self) -> impl Iterator<Item = (u32, &Oneof)> {
        let oneofs = (0..).zip(&self.oneofs);
        oneofs.filter(|(_, oneof)| !oneof.synthetic)
    }

    /// Returns the index of the oneof containing `field`, ignoring synthetic oneofs.
    pub fn declared_oneof_of(&self, field: &Field) -> Option<u32> {
        let index = field.oneof?;
        if self.oneofs[index as usize].synthetic {
            return None;
        }
        Some(index)
    }
}

/// An extension field declared inside a message. It can extend any message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NestedExtension {
    /// The simple name.
    pub name: Box<str>,
    pub number: i32,
}

#[derive(Clone, Debug, PartialEq, Hash)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they mirror the properties of a field that the contract lists"
)]
pub struct Field {
    /// The simple name.
    pub name: EcoString,
    pub number: i32,
    /// The field type. Delimited-encoded messages are always [`Kind::Group`].
    pub kind: Kind,
    /// The message or enum that the field uses, if any.
    pub target: Target,
    /// Whether the field is repeated. This includes map fields.
    pub is_repeated: bool,
    /// Whether a message without this field is invalid.
    pub is_required: bool,
    /// Whether readers can distinguish an unset field from one that is set to its default value.
    /// Repeated fields never have presence.
    pub has_presence: bool,
    /// Whether writers put all values of a repeated field into one record. Readers accept both
    /// encodings.
    pub is_packed: bool,
    pub is_map: bool,
    /// Whether readers reject strings that are not valid UTF-8.
    pub utf8_validated: bool,
    /// Whether the Java runtime treats the field's enum as closed.
    pub legacy_closed_enum: bool,
    /// The index of the containing oneof.
    pub oneof: Option<u32>,
    /// The field's position in declaration order.
    pub index: u32,
    /// Rarely used properties, or `None` if none are set.
    pub rare: Option<Arc<RareFacts>>,
    pub is_deprecated: bool,
    /// The `google.api.field_behavior` option.
    pub behaviors: Behaviors,
}

/// Rarely used field properties. These are boxed because fields dominate memory usage.
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct RareFacts {
    /// The JSON name, if it differs from the default.
    pub json_name: Option<Box<str>>,
    /// The default value, unless it is zero or empty.
    pub default: Option<DefaultValue>,
    /// The default value as written, if the field's type comes from a missing import.
    pub unresolved_default: Option<Box<EcoString>>,
    /// A field-level feature not covered by the contract.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// All options except `deprecated`.
    pub options: WrittenOptions,
}

impl Field {
    /// Returns the rarely used properties for editing. Other versions that share them are not affected.
    pub fn rare_mut(&mut self) -> &mut RareFacts {
        Arc::make_mut(self.rare.get_or_insert_default())
    }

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

    /// The default value as written, if it belongs to an enum from a missing import.
    pub fn unresolved_default(&self) -> Option<&str> {
        Some(self.rare.as_ref()?.unresolved_default.as_deref()?)
    }

    /// A field-level feature not covered by the contract.
    pub fn unsupported_feature(&self) -> Option<&Unsupported> {
        self.rare.as_ref()?.unsupported_feature.as_deref()
    }

    /// Options not stored in a dedicated struct field.
    pub fn options(&self) -> &WrittenOptions {
        match &self.rare {
            Some(rare) => &rare.options,
            None => &WrittenOptions::NONE,
        }
    }

    /// Whether this is an extension field. Extensions have bracketed names, like `[shop.priority]`.
    pub fn is_extension(&self) -> bool {
        matches!(self.name.as_bytes(), [b'[', ..])
    }

    /// Whether the field references no type, option or other file, which makes `==` valid across
    /// pools.
    pub fn is_self_contained(&self) -> bool {
        matches!(self.target, Target::Scalar) && self.rare.is_none() && !self.is_extension()
    }

    /// Whether parsing fails if this field is absent. Repeated fields can always be empty.
    pub fn must_be_set(&self) -> bool {
        self.is_required && !self.is_repeated
    }

    /// Whether the field supports the packed encoding.
    pub fn is_packable(&self) -> bool {
        self.is_repeated && self.kind.is_packable()
    }

    /// The map's entry message, or `None` if the field is not a map.
    pub fn map_entry(&self) -> Option<MessageId> {
        if self.is_map {
            self.target.message()
        } else {
            None
        }
    }

    /// The JSON name. Readers also accept [`Self::name`].
    pub fn json_name(&self) -> Cow<'_, str> {
        match self.custom_json_name() {
            Some(name) => Cow::Borrowed(name),
            None => default_json_name(&self.name).collect(),
        }
    }

    /// Like comparing with [`Self::json_name`], but without an allocation.
    pub fn has_json_name(&self, key: &str) -> bool {
        match self.custom_json_name() {
            Some(name) => name == key,
            None => default_json_name(&self.name).eq(key.chars()),
        }
    }

    /// Whether `other` has the same name and the same JSON name.
    pub fn is_named_like(&self, other: &Self) -> bool {
        self.name == other.name && self.custom_json_name() == other.custom_json_name()
    }

    fn custom_json_name(&self) -> Option<&str> {
        self.rare.as_ref()?.json_name.as_deref()
    }
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct Oneof {
    /// The simple name.
    pub name: EcoString,
    /// The indices of the oneof's fields in [`Message::fields`], in ascending order.
    pub members: Vec<u32>,
    /// Whether the compiler generated this oneof to wrap a single proto3 `optional` field.
    pub synthetic: bool,
    /// A oneof-level feature not covered by the contract.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// All options except `deprecated`.
    pub options: WrittenOptions,
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct Enum {
    /// The full name.
    pub name: Arc<str>,
    pub file: FileId,
    /// The enclosing message.
    pub parent: Option<MessageId>,
    /// The index among sibling enums.
    pub index: u32,
    /// Values in declaration order, including aliases.
    pub values: Vec<EnumValue>,
    /// Whether readers accept only the declared numbers.
    pub closed: bool,
    /// Numbers and names that values must not use.
    pub reserved: Reserved,
    /// An enum-level feature not covered by the contract.
    pub unsupported_feature: Option<Box<Unsupported>>,
    /// Indices into `values`, sorted by name.
    pub by_name: Box<[u32]>,
    /// The effective visibility, from the keyword or the file's default.
    pub visibility: Visibility,
    pub is_deprecated: bool,
    /// All options except `deprecated`.
    pub options: WrittenOptions,
}

impl Enum {
    /// Returns the full names of the values, which are siblings of their enum: `shop.RED` for `shop.Color`.
    pub fn scoped_value_names(&self) -> impl Iterator<Item = String> {
        let scope = self.name.trim_end_matches(|c| c != '.');
        let values = self.values.iter();
        values.map(move |value| format!("{scope}{}", value.name))
    }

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

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct EnumValue {
    /// The simple name.
    pub name: EcoString,
    /// The value's number, which is not unique if the enum has aliases.
    pub number: i32,
    /// A value-level feature not covered by the contract.
    pub unsupported_feature: Option<Box<Unsupported>>,
    pub is_deprecated: bool,
    /// All options except `deprecated`.
    pub options: WrittenOptions,
}

#[derive(Debug, PartialEq)]
pub struct Service {
    /// The full name.
    pub name: Arc<str>,
    pub file: FileId,
    /// The index among the file's services.
    pub index: u32,
    /// Methods in declaration order.
    pub methods: Vec<Method>,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct Method {
    /// The simple name.
    pub name: EcoString,
    pub request: MessageId,
    pub response: MessageId,
    pub client_streaming: bool,
    pub server_streaming: bool,
    pub is_deprecated: bool,
    /// Options not stored in a dedicated struct field.
    pub options: WrittenOptions,
}
