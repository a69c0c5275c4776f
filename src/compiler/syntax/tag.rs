//! Constants for building descriptor paths.
//!
//! `google.protobuf.SourceCodeInfo` identifies an element by its path from the file descriptor. For
//! example, `[file::MESSAGES, 0, message::FIELDS, 1, field::NUMBER]` is the number of the second
//! field of the first message. A path consists of indices and `descriptor.proto` field [`numbers`],
//! as signed integers. We call those numbers *tags* to distinguish them from the field numbers in a
//! user's schema.

use crate::compiler::descriptor::numbers;

/// An element's name. All descriptor types use the same tag.
pub const NAME: i32 = numbers::message::NAME.cast_signed();

pub mod file {
    use super::numbers::file;

    pub const PACKAGE: i32 = file::PACKAGE.cast_signed();
    pub const IMPORTS: i32 = file::DEPENDENCY.cast_signed();
    pub const MESSAGES: i32 = file::MESSAGE_TYPE.cast_signed();
    pub const ENUMS: i32 = file::ENUM_TYPE.cast_signed();
    pub const SERVICES: i32 = file::SERVICE.cast_signed();
    pub const EXTENSIONS: i32 = file::EXTENSION.cast_signed();
    pub const OPTIONS: i32 = file::OPTIONS.cast_signed();
    pub const SYNTAX: i32 = file::SYNTAX.cast_signed();
    pub const EDITION: i32 = file::EDITION.cast_signed();
    pub const OPTION_IMPORTS: i32 = file::OPTION_DEPENDENCY.cast_signed();
}

pub mod message {
    use super::numbers::message;

    pub const FIELDS: i32 = message::FIELD.cast_signed();
    pub const MESSAGES: i32 = message::NESTED_TYPE.cast_signed();
    pub const ENUMS: i32 = message::ENUM_TYPE.cast_signed();
    pub const EXTENSION_RANGES: i32 = message::EXTENSION_RANGE.cast_signed();
    pub const EXTENSIONS: i32 = message::EXTENSION.cast_signed();
    pub const ONEOFS: i32 = message::ONEOF_DECL.cast_signed();
    pub const RESERVED_RANGES: i32 = message::RESERVED_RANGE.cast_signed();
    pub const RESERVED_NAMES: i32 = message::RESERVED_NAME.cast_signed();
}

pub mod field {
    use super::numbers::field;

    pub const EXTENDEE: i32 = field::EXTENDEE.cast_signed();
    pub const NUMBER: i32 = field::NUMBER.cast_signed();
    pub const LABEL: i32 = field::LABEL.cast_signed();
    /// A scalar type.
    pub const TYPE: i32 = field::TYPE.cast_signed();
    /// The name of a non-scalar type.
    pub const TYPE_NAME: i32 = field::TYPE_NAME.cast_signed();
    pub const DEFAULT: i32 = field::DEFAULT_VALUE.cast_signed();
}

pub mod enumeration {
    use super::numbers::enumeration;

    pub const VALUES: i32 = enumeration::VALUE.cast_signed();
    pub const RESERVED_RANGES: i32 = enumeration::RESERVED_RANGE.cast_signed();
    pub const RESERVED_NAMES: i32 = enumeration::RESERVED_NAME.cast_signed();
}

pub mod enum_value {
    use super::numbers::enum_value;

    pub const NUMBER: i32 = enum_value::NUMBER.cast_signed();
}

pub mod service {
    use super::numbers::service;

    pub const METHODS: i32 = service::METHOD.cast_signed();
}

pub mod method {
    use super::numbers::method;

    pub const INPUT: i32 = method::INPUT_TYPE.cast_signed();
    pub const OUTPUT: i32 = method::OUTPUT_TYPE.cast_signed();
}
