//! The options that rules look at.
//!
//! They stay as they were written, and `protobuf::options` only reads them where two versions
//! differ. The files that define them are usually not at hand, so they are recognized by name in
//! sources, and by number in descriptors.

use std::fmt;

use itertools::Itertools;
use strum::{EnumString, FromRepr, IntoStaticStr, VariantArray};

use crate::model::to_u32;

/// A kind of declaration that has options. `File` stands for `FileOptions` in `descriptor.proto`,
/// and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
pub enum OptionTarget {
    File,
    Message,
    Field,
    Oneof,
    Method,
}

/// The option with the HTTP routes of a method.
pub const HTTP: &str = "(google.api.http)";

/// An option that is kept, and how to recognize it.
pub struct OptionDefinition {
    /// The kind of declaration that can have the option.
    pub target: OptionTarget,
    /// Its name in a source. Custom options have parentheses.
    pub name: &'static str,
    /// Its field number in the options message of the target, such as `FieldOptions`.
    pub number: u32,
}

/// Makes a row of [`KEPT`].
const fn option(target: OptionTarget, name: &'static str, number: u32) -> OptionDefinition {
    OptionDefinition {
        target,
        name,
        number,
    }
}

/// The options that are kept. All others are skipped.
pub static KEPT: [OptionDefinition; 31] = [
    // HTTP routes and validation rules.
    option(OptionTarget::Method, HTTP, 72_295_728),
    option(OptionTarget::Field, "(buf.validate.field)", 1159),
    option(OptionTarget::Field, "(validate.rules)", 1071),
    option(OptionTarget::Oneof, "(buf.validate.oneof)", 1159),
    option(OptionTarget::Oneof, "(validate.required)", 1071),
    option(OptionTarget::Message, "(buf.validate.message)", 1159),
    option(OptionTarget::Message, "(validate.disabled)", 1071),
    option(OptionTarget::Message, "(validate.ignored)", 1072),
    // Options that affect generated code.
    option(OptionTarget::Method, "idempotency_level", 34),
    option(OptionTarget::Field, "ctype", 1),
    option(OptionTarget::Field, "jstype", 6),
    option(OptionTarget::Field, "features", 21),
    option(OptionTarget::Message, "no_standard_descriptor_accessor", 2),
    option(OptionTarget::Message, "features", 12),
    option(OptionTarget::File, "java_package", 1),
    option(OptionTarget::File, "java_outer_classname", 8),
    option(OptionTarget::File, "optimize_for", 9),
    option(OptionTarget::File, "java_multiple_files", 10),
    option(OptionTarget::File, "go_package", 11),
    option(OptionTarget::File, "cc_generic_services", 16),
    option(OptionTarget::File, "java_generic_services", 17),
    option(OptionTarget::File, "py_generic_services", 18),
    option(OptionTarget::File, "cc_enable_arenas", 31),
    option(OptionTarget::File, "objc_class_prefix", 36),
    option(OptionTarget::File, "csharp_namespace", 37),
    option(OptionTarget::File, "swift_prefix", 39),
    option(OptionTarget::File, "php_class_prefix", 40),
    option(OptionTarget::File, "php_namespace", 41),
    option(OptionTarget::File, "php_metadata_namespace", 44),
    option(OptionTarget::File, "ruby_package", 45),
    option(OptionTarget::File, "features", 50),
];

/// The kept options of one declaration. `==` compares what they mean, not how they are written.
///
/// To save memory, all options of the declaration share one buffer. In it, each option has a header
/// of five bytes, and then the bytes that were written:
///
/// - The first byte is the index in [`KEPT`], shifted left by one bit. Its lowest bit is set for
///   [`WrittenOption::Text`].
/// - The other four are the length of what follows, in little-endian order.
#[derive(Clone, Debug, Default)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct KeptOptions(Option<Box<Vec<u8>>>);

/// The size of the header of an option in [`KeptOptions`].
const HEADER_SIZE: usize = 5;

/// The bit in the first byte of a header that stands for [`WrittenOption::Text`].
const TEXT_BIT: u8 = 1;

/// How an option was written.
#[derive(Clone, Copy, Debug)]
pub enum WrittenOption<'a> {
    /// What follows its name in a source: `.get = "/v1/orders"`.
    Text(&'a [u8]),
    /// Its field in an encoded descriptor, with the tag.
    Encoded(&'a [u8]),
}

impl KeptOptions {
    /// No options.
    pub const NONE: Self = Self(None);

    /// Adds a value of the option that has the index `index` in [`KEPT`].
    pub fn add(&mut self, index: u8, written: WrittenOption<'_>) {
        let (first_byte, bytes) = match written {
            WrittenOption::Text(text) => ((index << 1) | TEXT_BIT, text),
            WrittenOption::Encoded(encoded) => (index << 1, encoded),
        };

        // The length is filled in at the end, because text is copied without its indentation.
        let buffer = self.0.get_or_insert_default();
        buffer.reserve(HEADER_SIZE + bytes.len());
        buffer.push(first_byte);
        let length_start = buffer.len();
        buffer.extend(0u32.to_le_bytes());

        let value_start = buffer.len();
        match written {
            WrittenOption::Text(text) => {
                // Strings do not span lines, so indentation means nothing.
                for line in text.split_inclusive(|byte| *byte == b'\n') {
                    buffer.extend(line.trim_ascii_start());
                }
            }
            WrittenOption::Encoded(encoded) => buffer.extend(encoded),
        }

        let length = to_u32(buffer.len() - value_start);
        buffer[length_start..value_start].copy_from_slice(&length.to_le_bytes());
    }

    /// Returns the name and value of each option, in the order in which they were written.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, WrittenOption<'_>)> {
        let mut rest = self.as_written().unwrap_or_default();
        std::iter::from_fn(move || {
            let (header, after_header) = rest.split_first_chunk::<HEADER_SIZE>()?;
            let [first_byte, length @ ..] = *header;
            let length = u32::from_le_bytes(length) as usize;
            let (value, after_value) = after_header.split_at_checked(length)?;
            rest = after_value;

            let written = if first_byte & TEXT_BIT == 0 {
                WrittenOption::Encoded(value)
            } else {
                WrittenOption::Text(value)
            };
            Some((definition_in_header(first_byte).name, written))
        })
    }

    /// Returns the kind of declaration that has these options, or `None` if there are no options.
    pub fn target(&self) -> Option<OptionTarget> {
        let first_byte = *self.as_written()?.first()?;
        Some(definition_in_header(first_byte).target)
    }

    /// Returns the raw buffer, or `None` if there are no options. Declarations with the same buffer
    /// have the same options, which is much cheaper to check than what the options mean.
    pub fn as_written(&self) -> Option<&[u8]> {
        self.0.as_deref().map(Vec::as_slice)
    }
}

/// Returns the option that the first byte of a header in [`KeptOptions`] refers to.
fn definition_in_header(first_byte: u8) -> &'static OptionDefinition {
    &KEPT[usize::from(first_byte >> 1)]
}

/// The value of an option, or of a field in one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OptionValue {
    /// A number, `true`, `false`, or the name of an enum value.
    Word(String),
    /// A string or bytes.
    Text(Vec<u8>),
    /// Fields by name. Extensions have parentheses, and a list has an entry for each item.
    Message(Vec<(String, OptionValue)>),
}

/// A value of `google.api.field_behavior` (AIP-203). Only those that rules look at are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, FromRepr, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum Behavior {
    Required = 2,
    OutputOnly = 3,
    InputOnly = 4,
    Immutable = 5,
    Identifier = 8,
}

impl Behavior {
    /// Returns the bit that stands for this behavior in [`Behaviors`].
    fn bit(self) -> u8 {
        1 << (self as u8 - 1)
    }
}

/// The behaviors of a field. Some APIs have them on most fields, so they are kept as bits, and not
/// as text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Behaviors(u8);

impl Behaviors {
    /// The name of the option in a source.
    pub const OPTION_NAME: &str = "(google.api.field_behavior)";

    /// The number of the option in `google.protobuf.FieldOptions`.
    pub const OPTION_NUMBER: u32 = 1052;

    /// Adds a behavior.
    pub fn add(&mut self, behavior: Behavior) {
        self.0 |= behavior.bit();
    }

    /// Whether the field has a behavior.
    pub fn has(self, behavior: Behavior) -> bool {
        self.0 & behavior.bit() != 0
    }
}

/// Prints a list such as `REQUIRED, IMMUTABLE`, or `OPTIONAL` if there are no behaviors.
impl fmt::Display for Behaviors {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = Behavior::VARIANTS
            .iter()
            .filter(|behavior| self.has(**behavior))
            .map(<&str>::from)
            .join(", ");
        if names.is_empty() {
            return formatter.write_str("OPTIONAL");
        }
        formatter.write_str(&names)
    }
}
