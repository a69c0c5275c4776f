//! The two libraries whose options are understood.
//!
//! Most of their rules have the same names and meanings. A declaration can have options of both,
//! and then a value has to pass both.

use strum::VariantArray;

/// A library for validation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub enum Family {
    /// protovalidate.
    Protovalidate,
    /// Its predecessor, protoc-gen-validate.
    ProtocGenValidate,
}

impl Family {
    /// The option with the rules of a field.
    pub fn field_option(self) -> &'static str {
        match self {
            Self::Protovalidate => "(buf.validate.field)",
            Self::ProtocGenValidate => "(validate.rules)",
        }
    }

    /// The option that makes a oneof required.
    pub fn oneof_option(self) -> &'static str {
        match self {
            Self::Protovalidate => "(buf.validate.oneof)",
            Self::ProtocGenValidate => "(validate.required)",
        }
    }

    /// The options of a message.
    pub fn message_options(self) -> &'static [&'static str] {
        match self {
            Self::Protovalidate => &[MESSAGE_RULES],
            Self::ProtocGenValidate => &["(validate.disabled)", "(validate.ignored)"],
        }
    }

    /// The options of all kinds of declarations.
    pub fn options(self) -> impl Iterator<Item = &'static str> {
        let of_messages = self.message_options().iter().copied();
        of_messages.chain([self.field_option(), self.oneof_option()])
    }
}

/// The option with the rules of a message as a whole. Only protovalidate has such rules.
pub const MESSAGE_RULES: &str = "(buf.validate.message)";
