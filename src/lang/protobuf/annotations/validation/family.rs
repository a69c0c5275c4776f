//! The two supported validation libraries.
//!
//! Most of their rules share the same names and semantics. If a declaration uses both libraries, a
//! value must satisfy both.

use strum::VariantArray;

/// A validation library.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub enum Family {
    Protovalidate,
    /// The predecessor of protovalidate.
    ProtocGenValidate,
}

impl Family {
    /// The option that holds a field's rules.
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

    /// The message-level options.
    pub fn message_options(self) -> &'static [&'static str] {
        match self {
            Self::Protovalidate => &[MESSAGE_RULES],
            Self::ProtocGenValidate => &["(validate.disabled)", "(validate.ignored)"],
        }
    }

    /// All of this library's options.
    pub fn options(self) -> impl Iterator<Item = &'static str> {
        let of_messages = self.message_options().iter().copied();
        of_messages.chain([self.field_option(), self.oneof_option()])
    }
}

/// The option that holds message-level rules, which only protovalidate supports.
pub const MESSAGE_RULES: &str = "(buf.validate.message)";
