//! Rust equivalents of the `descriptor.proto` messages, with names still unresolved.
//!
//! The parser and the descriptor set decoder both produce these structs. They borrow from the input
//! and retain everything except comments and spans. A schema can contain millions of them, so
//! rarely used fields are boxed. Invalid UTF-8 is replaced with U+FFFD, as in the reference
//! runtime.

use std::borrow::Cow;

use strum::{EnumString, FromRepr, IntoStaticStr, VariantArray};

use super::options::{Behaviors, WrittenOptions};

/// `google.protobuf.FileDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileDescriptor<'a> {
    /// The import path, such as `shop/order.proto`.
    pub name: Cow<'a, str>,
    /// The package, or an empty string.
    pub package: Cow<'a, str>,
    /// All imports except `import option`.
    pub dependencies: Vec<Cow<'a, str>>,
    /// Indices of `import public` in `dependencies`.
    pub public_dependencies: Vec<i32>,
    /// Indices of `import weak` in `dependencies`.
    pub weak_dependencies: Vec<i32>,
    /// `import option` (Edition 2024). These files are never loaded.
    pub option_dependencies: Vec<Cow<'a, str>>,
    /// Top-level messages.
    pub messages: Vec<MessageDescriptor<'a>>,
    /// Top-level enums.
    pub enums: Vec<EnumDescriptor<'a>>,
    pub services: Vec<ServiceDescriptor<'a>>,
    /// Top-level extension fields.
    pub extensions: Vec<FieldDescriptor<'a>>,
    pub java_string_check_utf8: Option<bool>,
    pub features: EncodedFeatures,
    /// The `syntax` value as written: empty, `proto2`, `proto3`, `editions` or an unknown word.
    pub syntax: Cow<'a, str>,
    /// The `google.protobuf.Edition` value.
    pub edition: Option<i32>,
    pub format: FileFormat,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

/// The input format of a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FileFormat {
    /// An encoded `FileDescriptorProto`. Options are identified by number, and compile-time options
    /// have been stripped.
    #[default]
    Descriptor,
    /// `.proto` source text. Options are identified by name.
    Source,
}

/// Whether other files can use a message or enum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, strum::Display)]
pub enum Visibility {
    #[default]
    #[strum(to_string = "export")]
    Exported,
    #[strum(to_string = "local")]
    Local,
}

/// `google.protobuf.DescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageDescriptor<'a> {
    pub name: Cow<'a, str>,
    /// Fields in declaration order.
    pub fields: Vec<FieldDescriptor<'a>>,
    /// Extension fields declared inside this message.
    pub extensions: Vec<FieldDescriptor<'a>>,
    /// Nested messages, including the entries of map fields.
    pub messages: Vec<MessageDescriptor<'a>>,
    /// Nested enums.
    pub enums: Vec<EnumDescriptor<'a>>,
    /// The field numbers set aside for extensions, as half-open `(start, end)` ranges.
    pub extension_ranges: Vec<(i32, i32)>,
    /// Oneofs, including synthetic oneofs for proto3 `optional` fields.
    pub oneofs: Vec<OneofDescriptor<'a>>,
    /// The reserved field numbers, as half-open `(start, end)` ranges.
    pub reserved_ranges: Vec<(i32, i32)>,
    pub reserved_names: Vec<Cow<'a, str>>,
    pub message_set_wire_format: bool,
    /// Set by the compiler on the entry message of a map field.
    pub map_entry: bool,
    pub features: EncodedFeatures,
    /// The explicit `export` or `local` modifier, if any.
    pub visibility: Option<Visibility>,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

/// Converts the half-open ranges of a [`MessageDescriptor`] to inclusive ranges.
pub fn to_inclusive(ranges: &[(i32, i32)]) -> impl Iterator<Item = (i32, i32)> {
    ranges
        .iter()
        .map(|&(first, end)| (first, end.saturating_sub(1)))
}

/// `google.protobuf.FieldDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FieldDescriptor<'a> {
    pub name: Cow<'a, str>,
    /// The field number, or 0 if it is not set.
    pub number: i32,
    pub label: Option<Label>,
    /// `None` for unknown types, and for named types in source files, which could be either
    /// messages or enums.
    pub kind: Option<Kind>,
    /// The name of a message or enum. Absolute names start with a dot.
    pub type_name: Option<Cow<'a, str>>,
    /// The message that an extension field extends.
    pub extendee: Option<Box<Cow<'a, str>>>,
    /// The default value as text.
    pub default: Option<Box<Cow<'a, str>>>,
    /// The JSON name, if it differs from the default.
    pub json_name: Option<Box<Cow<'a, str>>>,
    /// The index of the containing oneof within the message.
    pub oneof_index: Option<i32>,
    /// Whether this is an `optional` field in proto3, the only member of a synthetic oneof.
    pub proto3_optional: bool,
    pub packed: Option<bool>,
    pub features: EncodedFeatures,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
    /// The `google.api.field_behavior` option.
    pub behaviors: Behaviors,
}

impl<'a> FieldDescriptor<'a> {
    /// Sets a custom JSON name. Ignores names that match the default, and names on extensions,
    /// which cannot have one. Call this after setting `name` and `extendee`.
    pub fn set_json_name(&mut self, json_name: Option<Cow<'a, str>>) {
        self.json_name = match json_name {
            None => None,
            Some(_) if self.extendee.is_some() => None,
            Some(json_name) if default_json_name(&self.name).eq(json_name.chars()) => None,
            Some(json_name) => Some(Box::new(json_name)),
        };
    }
}

/// Derives a field's default JSON name: `unitPrice` for `unit_price`.
pub fn default_json_name(name: &str) -> impl Iterator<Item = char> {
    let mut follows_underscore = false;
    name.chars().filter_map(move |letter| {
        if letter == '_' {
            follows_underscore = true;
            None
        } else if follows_underscore {
            follows_underscore = false;
            Some(letter.to_ascii_uppercase())
        } else {
            Some(letter)
        }
    })
}

/// `google.protobuf.OneofDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OneofDescriptor<'a> {
    pub name: Cow<'a, str>,
    pub features: EncodedFeatures,
    pub options: WrittenOptions,
}

/// `google.protobuf.EnumDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EnumDescriptor<'a> {
    pub name: Cow<'a, str>,
    /// Values in declaration order.
    pub values: Vec<EnumValueDescriptor<'a>>,
    /// The reserved numbers, as inclusive `(start, end)` ranges. Messages use half-open ranges
    /// instead.
    pub reserved_ranges: Vec<(i32, i32)>,
    pub reserved_names: Vec<Cow<'a, str>>,
    pub allow_alias: bool,
    pub features: EncodedFeatures,
    /// The explicit `export` or `local` modifier, if any.
    pub visibility: Option<Visibility>,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

/// `google.protobuf.EnumValueDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EnumValueDescriptor<'a> {
    pub name: Cow<'a, str>,
    /// The number, or 0 if it is not set.
    pub number: i32,
    pub features: EncodedFeatures,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

/// `google.protobuf.ServiceDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServiceDescriptor<'a> {
    pub name: Cow<'a, str>,
    /// Methods in declaration order.
    pub methods: Vec<MethodDescriptor<'a>>,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

/// `google.protobuf.MethodDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MethodDescriptor<'a> {
    pub name: Cow<'a, str>,
    /// The name of the request message.
    pub input: Cow<'a, str>,
    /// The name of the response message.
    pub output: Cow<'a, str>,
    pub client_streaming: bool,
    pub server_streaming: bool,
    pub is_deprecated: bool,
    pub options: WrittenOptions,
}

/// `google.protobuf.FieldDescriptorProto.Label`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, FromRepr)]
pub enum Label {
    Optional = 1,
    Required = 2,
    Repeated = 3,
}

/// `google.protobuf.FieldDescriptorProto.Type`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, EnumString, FromRepr, IntoStaticStr, VariantArray,
)]
#[strum(serialize_all = "UPPERCASE", ascii_case_insensitive)]
pub enum Kind {
    Double = 1,
    Float = 2,
    Int64 = 3,
    Uint64 = 4,
    Int32 = 5,
    Fixed64 = 6,
    Fixed32 = 7,
    Bool = 8,
    String = 9,
    Group = 10,
    Message = 11,
    Bytes = 12,
    Uint32 = 13,
    Enum = 14,
    Sfixed32 = 15,
    Sfixed64 = 16,
    Sint32 = 17,
    Sint64 = 18,
}

impl Kind {
    /// The name as the broker prints it, such as `SFIXED32`.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Whether values are messages, length-prefixed or delimited.
    pub fn is_message(self) -> bool {
        matches!(self, Self::Message | Self::Group)
    }

    /// Returns the wire type of an unpacked value.
    pub fn wire_type(self) -> WireType {
        match self {
            Self::Double | Self::Fixed64 | Self::Sfixed64 => WireType::Fixed64,
            Self::Float | Self::Fixed32 | Self::Sfixed32 => WireType::Fixed32,
            Self::String | Self::Bytes | Self::Message => WireType::Length,
            Self::Group => WireType::Group,
            _ => WireType::Varint,
        }
    }

    /// Whether repeated fields of this type can be packed.
    pub fn is_packable(self) -> bool {
        !matches!(
            self,
            Self::String | Self::Bytes | Self::Message | Self::Group
        )
    }
}

/// A value's encoding on the wire.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WireType {
    Varint,
    Fixed64,
    /// Length-prefixed bytes.
    Length,
    /// Fields delimited by start and end tags.
    Group,
    Fixed32,
}

/// An encoded `google.protobuf.FeatureSet`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct EncodedFeatures(Option<Box<Vec<u8>>>);

impl EncodedFeatures {
    /// Merges `encoded` into this feature set. In the wire format, concatenating two messages
    /// merges them.
    pub fn extend(&mut self, encoded: &[u8]) {
        if !encoded.is_empty() {
            self.0.get_or_insert_default().extend_from_slice(encoded);
        }
    }

    /// Returns the encoded message, which is empty if no feature is set.
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_ref().map_or(&[], |bytes| bytes)
    }
}

/// The length of a scope's full name, in bytes, at which each declaration in the scope counts twice
/// toward the declaration limit.
const LONG_SCOPE: usize = 128;

/// The length of a package name, in bytes, that counts as one extra declaration toward the
/// declaration limit.
const LONG_PACKAGE: usize = 32;

impl FileDescriptor<'_> {
    /// Returns the extra cost of long names toward the declaration limit. This is 0 for typical
    /// files.
    ///
    /// Long names are expensive because every full name repeats its enclosing scopes, and every
    /// reference is looked up in each of those scopes.
    pub fn cost_of_long_names(&self) -> usize {
        let package_length = self.package.len();

        // The package `a.b.c` also declares the names `a` and `a.b`.
        let package_cost = (package_length / LONG_PACKAGE).saturating_pow(2);
        let types_cost = cost_of_types(&self.messages, &self.enums, package_length);
        let services_and_extensions = self.services.len() + self.extensions.len();
        let services_and_extensions_cost = cost_in_scope(services_and_extensions, package_length);

        package_cost
            .saturating_add(types_cost)
            .saturating_add(services_and_extensions_cost)
    }
}

/// Recursively sums the long-name cost of `messages` and `enums`. `scope_length` is the byte length
/// of the enclosing scope's full name.
fn cost_of_types(
    messages: &[MessageDescriptor<'_>],
    enums: &[EnumDescriptor<'_>],
    scope_length: usize,
) -> usize {
    let mut cost: usize = 0;

    for enumeration in enums {
        let name_length = scope_length + ".".len() + enumeration.name.len();
        let declarations = 1 + enumeration.values.len();
        cost = cost.saturating_add(cost_in_scope(declarations, name_length));
    }

    for message in messages {
        let name_length = scope_length + ".".len() + message.name.len();
        let declarations = 1 + message.fields.len() + message.extensions.len();
        cost = cost.saturating_add(cost_in_scope(declarations, name_length));

        let nested_cost = cost_of_types(&message.messages, &message.enums, name_length);
        cost = cost.saturating_add(nested_cost);
    }
    cost
}

/// Returns the extra cost of a scope's declarations, which is quadratic in the length of its full
/// name.
fn cost_in_scope(declarations: usize, scope_length: usize) -> usize {
    let cost_of_each = (scope_length / LONG_SCOPE).saturating_pow(2);
    cost_of_each.saturating_mul(declarations)
}
