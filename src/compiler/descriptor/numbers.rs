//! Field numbers from `google/protobuf/descriptor.proto`, with one module per message.
//!
//! Constants are named after their fields. Unused fields are omitted.

/// `FileDescriptorSet`.
pub mod set {
    pub const FILE: u32 = 1;
}

/// `FileDescriptorProto`.
pub mod file {
    pub const NAME: u32 = 1;
    pub const PACKAGE: u32 = 2;
    pub const DEPENDENCY: u32 = 3;
    pub const MESSAGE_TYPE: u32 = 4;
    pub const ENUM_TYPE: u32 = 5;
    pub const SERVICE: u32 = 6;
    pub const EXTENSION: u32 = 7;
    pub const OPTIONS: u32 = 8;
    pub const SOURCE_CODE_INFO: u32 = 9;
    pub const PUBLIC_DEPENDENCY: u32 = 10;
    pub const WEAK_DEPENDENCY: u32 = 11;
    pub const SYNTAX: u32 = 12;
    pub const EDITION: u32 = 14;
    pub const OPTION_DEPENDENCY: u32 = 15;
}

/// `DescriptorProto`.
pub mod message {
    pub const NAME: u32 = 1;
    pub const FIELD: u32 = 2;
    pub const NESTED_TYPE: u32 = 3;
    pub const ENUM_TYPE: u32 = 4;
    pub const EXTENSION_RANGE: u32 = 5;
    pub const EXTENSION: u32 = 6;
    pub const OPTIONS: u32 = 7;
    pub const ONEOF_DECL: u32 = 8;
    pub const RESERVED_RANGE: u32 = 9;
    pub const RESERVED_NAME: u32 = 10;
    pub const VISIBILITY: u32 = 11;
}

/// `ExtensionRange`, `ReservedRange` and `EnumReservedRange`, which have the same numbers.
pub mod range {
    pub const START: u32 = 1;
    pub const END: u32 = 2;
    /// The `options` field, which exists only in `ExtensionRange`.
    pub const OPTIONS: u32 = 3;
}

/// The values of `SymbolVisibility`.
pub mod symbol_visibility {
    pub const LOCAL: i32 = 1;
    pub const EXPORT: i32 = 2;
}

/// `FieldDescriptorProto`.
pub mod field {
    pub const NAME: u32 = 1;
    pub const EXTENDEE: u32 = 2;
    pub const NUMBER: u32 = 3;
    pub const LABEL: u32 = 4;
    pub const TYPE: u32 = 5;
    pub const TYPE_NAME: u32 = 6;
    pub const DEFAULT_VALUE: u32 = 7;
    pub const OPTIONS: u32 = 8;
    pub const ONEOF_INDEX: u32 = 9;
    pub const JSON_NAME: u32 = 10;
    pub const PROTO3_OPTIONAL: u32 = 17;
}

/// `OneofDescriptorProto`.
pub mod oneof {
    pub const NAME: u32 = 1;
    pub const OPTIONS: u32 = 2;
}

/// `EnumDescriptorProto`.
pub mod enumeration {
    pub const NAME: u32 = 1;
    pub const VALUE: u32 = 2;
    pub const OPTIONS: u32 = 3;
    pub const RESERVED_RANGE: u32 = 4;
    pub const RESERVED_NAME: u32 = 5;
    pub const VISIBILITY: u32 = 6;
}

/// `EnumValueDescriptorProto`.
pub mod enum_value {
    pub const NAME: u32 = 1;
    pub const NUMBER: u32 = 2;
    pub const OPTIONS: u32 = 3;
}

/// `ServiceDescriptorProto`.
pub mod service {
    pub const NAME: u32 = 1;
    pub const METHOD: u32 = 2;
    pub const OPTIONS: u32 = 3;
}

/// `MethodDescriptorProto`.
pub mod method {
    pub const NAME: u32 = 1;
    pub const INPUT_TYPE: u32 = 2;
    pub const OUTPUT_TYPE: u32 = 3;
    pub const OPTIONS: u32 = 4;
    pub const CLIENT_STREAMING: u32 = 5;
    pub const SERVER_STREAMING: u32 = 6;
}

/// `FileOptions`.
pub mod file_options {
    pub const DEPRECATED: u32 = 23;
    pub const JAVA_STRING_CHECK_UTF8: u32 = 27;
    pub const FEATURES: u32 = 50;
}

/// `MessageOptions`.
pub mod message_options {
    pub const MESSAGE_SET_WIRE_FORMAT: u32 = 1;
    pub const DEPRECATED: u32 = 3;
    pub const MAP_ENTRY: u32 = 7;
    pub const FEATURES: u32 = 12;
}

/// `FieldOptions`.
pub mod field_options {
    pub const PACKED: u32 = 2;
    pub const DEPRECATED: u32 = 3;
    pub const FEATURES: u32 = 21;
}

/// `OneofOptions`.
pub mod oneof_options {
    pub const FEATURES: u32 = 1;
}

/// `EnumOptions`.
pub mod enum_options {
    pub const ALLOW_ALIAS: u32 = 2;
    pub const DEPRECATED: u32 = 3;
    pub const FEATURES: u32 = 7;
}

/// `EnumValueOptions`.
pub mod enum_value_options {
    pub const DEPRECATED: u32 = 1;
    pub const FEATURES: u32 = 2;
}

/// `ServiceOptions`.
pub mod service_options {
    pub const DEPRECATED: u32 = 33;
}

/// `MethodOptions`.
pub mod method_options {
    pub const DEPRECATED: u32 = 33;
}

/// `FeatureSet`.
pub mod feature_set {
    pub const FIELD_PRESENCE: u32 = 1;
    pub const ENUM_TYPE: u32 = 2;
    pub const REPEATED_FIELD_ENCODING: u32 = 3;
    pub const UTF8_VALIDATION: u32 = 4;
    pub const MESSAGE_ENCODING: u32 = 5;
    pub const DEFAULT_SYMBOL_VISIBILITY: u32 = 8;
}

/// `pb.JavaFeatures`, which `java_features.proto` adds to `FeatureSet`.
pub mod java_features {
    pub const LEGACY_CLOSED_ENUM: u32 = 1;
    pub const UTF8_VALIDATION: u32 = 2;
}

/// `SourceCodeInfo`.
pub mod source_code_info {
    pub const LOCATION: u32 = 1;
}

/// `SourceCodeInfo.Location`.
pub mod location {
    pub const PATH: u32 = 1;
    pub const SPAN: u32 = 2;
}
