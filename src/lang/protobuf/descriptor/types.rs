//! The messages of `descriptor.proto` that describe a schema, before any name is resolved.
//!
//! Parsed sources and decoded descriptor sets both become these structs. They keep everything but
//! comments and positions, and borrow from the input. A schema may have millions of them, so rarely
//! used parts are boxed. Invalid UTF-8 becomes U+FFFD, as in the reference runtime.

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
    /// Services.
    pub services: Vec<ServiceDescriptor<'a>>,
    /// Top-level extension fields.
    pub extensions: Vec<FieldDescriptor<'a>>,
    /// The option `java_string_check_utf8`.
    pub java_string_check_utf8: Option<bool>,
    /// The feature set of the file.
    pub features: EncodedFeatures,
    /// As written: empty, `proto2`, `proto3`, `editions` or an unknown word.
    pub syntax: Cow<'a, str>,
    /// The number of the `google.protobuf.Edition`.
    pub edition: Option<i32>,
    /// What it was read from.
    pub format: FileFormat,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// What a file was read from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FileFormat {
    /// An encoded `FileDescriptorProto`. Its options have numbers, and compilers leave out those
    /// that only they need.
    #[default]
    Descriptor,
    /// The text of a `.proto` file. Its options have names.
    Source,
}

/// Whether other files can use a message or enum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, strum::Display)]
pub enum Visibility {
    /// They can.
    #[default]
    #[strum(to_string = "export")]
    Exported,
    /// Only its own file can.
    #[strum(to_string = "local")]
    Local,
}

/// `google.protobuf.DescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageDescriptor<'a> {
    /// The simple name.
    pub name: Cow<'a, str>,
    /// Fields in declaration order.
    pub fields: Vec<FieldDescriptor<'a>>,
    /// Extension fields declared inside this message.
    pub extensions: Vec<FieldDescriptor<'a>>,
    /// Nested messages, including the entries of map fields.
    pub messages: Vec<MessageDescriptor<'a>>,
    /// Nested enums.
    pub enums: Vec<EnumDescriptor<'a>>,
    /// The start and end of each range of extension numbers. The end is not part of the range.
    pub extension_ranges: Vec<(i32, i32)>,
    /// Oneofs, including the synthetic ones of proto3 `optional` fields.
    pub oneofs: Vec<OneofDescriptor<'a>>,
    /// The start and end of each range of reserved numbers. The end is not part of the range.
    pub reserved_ranges: Vec<(i32, i32)>,
    /// Reserved field names.
    pub reserved_names: Vec<Cow<'a, str>>,
    /// The option `message_set_wire_format`.
    pub message_set_wire_format: bool,
    /// The option `map_entry`, which compilers set on the message of a map field.
    pub map_entry: bool,
    /// The feature set of the message.
    pub features: EncodedFeatures,
    /// The keyword `export` or `local`, if it has one.
    pub visibility: Option<Visibility>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// Converts the ranges of a [`MessageDescriptor`], which exclude their end, to inclusive ones.
pub fn to_inclusive(ranges: &[(i32, i32)]) -> impl Iterator<Item = (i32, i32)> {
    ranges
        .iter()
        .map(|&(first, end)| (first, end.saturating_sub(1)))
}

/// `google.protobuf.FieldDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FieldDescriptor<'a> {
    /// The simple name.
    pub name: Cow<'a, str>,
    /// The field number, or 0 if it is not set.
    pub number: i32,
    /// `optional`, `required` or `repeated`.
    pub label: Option<Label>,
    /// The type. Sources do not say whether a type name is a message or an enum, and unknown
    /// types count as missing.
    pub kind: Option<Kind>,
    /// The name of a message or enum. Absolute names start with a dot.
    pub type_name: Option<Cow<'a, str>>,
    /// The message that an extension field extends.
    pub extendee: Option<Box<Cow<'a, str>>>,
    /// The default value as text.
    pub default: Option<Box<Cow<'a, str>>>,
    /// The name in JSON, unless it is the default.
    pub json_name: Option<Box<Cow<'a, str>>>,
    /// The index of its oneof in the message.
    pub oneof_index: Option<i32>,
    /// Whether this is an `optional` field in proto3, the only member of a synthetic oneof.
    pub proto3_optional: bool,
    /// The option `packed`.
    pub packed: Option<bool>,
    /// The feature set of the field.
    pub features: EncodedFeatures,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
    /// The option `google.api.field_behavior`.
    pub behaviors: Behaviors,
}

impl<'a> FieldDescriptor<'a> {
    /// Sets the JSON name, unless it is the default one or the field is an extension, which cannot
    /// have a custom JSON name. Call this after `name` and `extendee` are set.
    pub fn set_json_name(&mut self, json_name: Option<Cow<'a, str>>) {
        self.json_name = match json_name {
            None => None,
            Some(_) if self.extendee.is_some() => None,
            Some(json_name) if default_json_name(&self.name).eq(json_name.chars()) => None,
            Some(json_name) => Some(Box::new(json_name)),
        };
    }
}

/// Returns the JSON name of a field that does not declare one: `unitPrice` for `unit_price`.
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
    /// The simple name.
    pub name: Cow<'a, str>,
    /// The feature set of the oneof.
    pub features: EncodedFeatures,
    /// The other options.
    pub options: WrittenOptions,
}

/// `google.protobuf.EnumDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EnumDescriptor<'a> {
    /// The simple name.
    pub name: Cow<'a, str>,
    /// Values in declaration order.
    pub values: Vec<EnumValueDescriptor<'a>>,
    /// The start and end of each range of reserved numbers. Unlike in messages, the end is part of
    /// the range.
    pub reserved_ranges: Vec<(i32, i32)>,
    /// Reserved value names.
    pub reserved_names: Vec<Cow<'a, str>>,
    /// The option `allow_alias`.
    pub allow_alias: bool,
    /// The feature set of the enum.
    pub features: EncodedFeatures,
    /// The keyword `export` or `local`, if it has one.
    pub visibility: Option<Visibility>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// `google.protobuf.EnumValueDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EnumValueDescriptor<'a> {
    /// The simple name.
    pub name: Cow<'a, str>,
    /// The number, or 0 if it is not set.
    pub number: i32,
    /// The feature set of the value.
    pub features: EncodedFeatures,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// `google.protobuf.ServiceDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServiceDescriptor<'a> {
    /// The simple name.
    pub name: Cow<'a, str>,
    /// Methods in declaration order.
    pub methods: Vec<MethodDescriptor<'a>>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// `google.protobuf.MethodDescriptorProto`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MethodDescriptor<'a> {
    /// The simple name.
    pub name: Cow<'a, str>,
    /// The name of the request message.
    pub input: Cow<'a, str>,
    /// The name of the response message.
    pub output: Cow<'a, str>,
    /// Whether there is a stream of requests.
    pub client_streaming: bool,
    /// Whether there is a stream of responses.
    pub server_streaming: bool,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The other options.
    pub options: WrittenOptions,
}

/// `google.protobuf.FieldDescriptorProto.Label`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, FromRepr)]
pub enum Label {
    /// At most one value.
    Optional = 1,
    /// Exactly one value.
    Required = 2,
    /// Any number of values.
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

    /// How a value is encoded, unless it is in a packed list.
    pub fn wire_type(self) -> WireType {
        match self {
            Self::Double | Self::Fixed64 | Self::Sfixed64 => WireType::Fixed64,
            Self::Float | Self::Fixed32 | Self::Sfixed32 => WireType::Fixed32,
            Self::String | Self::Bytes | Self::Message => WireType::Length,
            Self::Group => WireType::Group,
            _ => WireType::Varint,
        }
    }

    /// Whether repeated values may be packed.
    pub fn is_packable(self) -> bool {
        !matches!(
            self,
            Self::String | Self::Bytes | Self::Message | Self::Group
        )
    }
}

/// How a value is encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WireType {
    /// A number of variable length.
    Varint,
    /// Eight bytes.
    Fixed64,
    /// A length, and that many bytes.
    Length,
    /// Fields between a start and an end.
    Group,
    /// Four bytes.
    Fixed32,
}

/// An encoded `google.protobuf.FeatureSet`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct EncodedFeatures(Option<Box<Vec<u8>>>);

impl EncodedFeatures {
    /// Merges another encoded feature set into this one. In the wire format, joining the bytes of
    /// two messages merges them.
    pub fn extend(&mut self, encoded: &[u8]) {
        if !encoded.is_empty() {
            self.0.get_or_insert_default().extend_from_slice(encoded);
        }
    }

    /// Returns the encoded message, which is empty if no feature is set.
    pub fn as_bytes(&self) -> &[u8] {
        match &self.0 {
            Some(bytes) => bytes,
            None => &[],
        }
    }
}

/// A declaration in a scope whose full name has this many bytes counts one extra time.
const LONG_SCOPE: usize = 128;

/// A package whose name has this many bytes counts as one extra declaration.
const LONG_PACKAGE: usize = 32;

impl FileDescriptor<'_> {
    /// Returns how many extra declarations the long names in this file count as, towards the limit
    /// on declarations. It is 0 for names of a usual length.
    ///
    /// Long names are expensive: each full name repeats the names of all enclosing scopes, and each
    /// use of a name is looked up in all of them.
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

/// Returns the cost of the long names of some messages and enums, and of everything inside them.
/// They are declared in a scope whose full name has `scope_length` bytes.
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

/// Returns the cost of a number of declarations in a scope whose full name has `scope_length`
/// bytes. It grows with the square of that length.
fn cost_in_scope(declarations: usize, scope_length: usize) -> usize {
    let cost_of_each = (scope_length / LONG_SCOPE).saturating_pow(2);
    cost_of_each.saturating_mul(declarations)
}
