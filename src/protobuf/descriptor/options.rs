//! The options that rules look at. They stay as they were written, and `protobuf::options` reads them where two versions differ.
//!
//! The files that define them are usually not at hand, so they are recognized by name in sources, and by number in descriptors.

use std::fmt;

use itertools::Itertools;
use strum::{EnumString, FromRepr, IntoStaticStr, VariantArray};

/// A kind of declaration, named like its options in `descriptor.proto`.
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

const fn option(target: OptionTarget, name: &'static str, number: u32) -> OptionDefinition {
    OptionDefinition {
        target,
        name,
        number,
    }
}

/// The options that are kept.
pub static KEPT: [OptionDefinition; 31] = [
    option(OptionTarget::Method, HTTP, 72_295_728),
    option(OptionTarget::Field, "(buf.validate.field)", 1159),
    option(OptionTarget::Field, "(validate.rules)", 1071),
    option(OptionTarget::Oneof, "(buf.validate.oneof)", 1159),
    option(OptionTarget::Oneof, "(validate.required)", 1071),
    option(OptionTarget::Message, "(buf.validate.message)", 1159),
    option(OptionTarget::Message, "(validate.disabled)", 1071),
    option(OptionTarget::Message, "(validate.ignored)", 1072),
    // The others are about generated code.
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

/// The kept options of one declaration. Two are equal if they mean the same.
#[derive(Clone, Debug, Default)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct KeptOptions(Option<Box<Vec<u8>>>);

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

    /// Adds an option, by its index in [`KEPT`]. There are many, so each takes only its bytes and a header of five.
    pub fn add(&mut self, index: u8, written: WrittenOption<'_>) {
        let (WrittenOption::Text(bytes) | WrittenOption::Encoded(bytes)) = written;
        let kind = index * 2 + u8::from(matches!(written, WrittenOption::Text(_)));
        let all = self.0.get_or_insert_default();
        let start = all.len() + 5;
        all.reserve(5 + bytes.len());
        all.extend([kind, 0, 0, 0, 0]);
        match written {
            // Strings do not span lines, so indentation means nothing.
            WrittenOption::Text(_) => {
                bytes
                    .split_inclusive(|it| *it == b'\n')
                    .for_each(|it| all.extend(it.trim_ascii_start()));
            }
            WrittenOption::Encoded(_) => all.extend(bytes),
        }
        let length = u32::try_from(all.len() - start).unwrap_or(u32::MAX);
        all[start - 4..start].copy_from_slice(&length.to_le_bytes());
    }

    /// The name and value of each option, in the order in which they were written.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, WrittenOption<'_>)> {
        let mut rest = self.as_written().unwrap_or_default();
        std::iter::from_fn(move || {
            let (&[kind, length @ ..], after) = rest.split_first_chunk::<5>()?;
            let bytes;
            (bytes, rest) = after.split_at_checked(u32::from_le_bytes(length) as usize)?;
            let written = if kind % 2 == 1 {
                WrittenOption::Text(bytes)
            } else {
                WrittenOption::Encoded(bytes)
            };
            Some((KEPT[usize::from(kind / 2)].name, written))
        })
    }

    /// The kind of declaration. `None` if there are no options.
    pub fn target(&self) -> Option<OptionTarget> {
        Some(KEPT[usize::from(self.as_written()?[0] / 2)].target)
    }

    /// Bytes that are only the same for options that were written alike. `None` if there are no options.
    pub fn as_written(&self) -> Option<&[u8]> {
        Some(self.0.as_deref()?)
    }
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

/// A value of `google.api.field_behavior` (AIP-203).
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, FromRepr, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum Behavior {
    Required = 2,
    OutputOnly = 3,
    InputOnly = 4,
    Immutable = 5,
    Identifier = 8,
}

/// The behaviors of a field. Some APIs have them on most fields, so they are not kept as text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Behaviors(u8);

impl Behaviors {
    /// The name of the option in a source.
    pub const OPTION_NAME: &str = "(google.api.field_behavior)";

    /// The number of the option in `google.protobuf.FieldOptions`.
    pub const OPTION_NUMBER: u32 = 1052;

    /// Adds a behavior, unless it is one that does not matter.
    pub fn add(&mut self, behavior: Behavior) {
        self.0 |= 1 << (behavior as u8 - 1);
    }

    /// Whether the field has a behavior.
    pub fn has(self, behavior: Behavior) -> bool {
        self.0 & (1 << (behavior as u8 - 1)) != 0
    }
}

/// `REQUIRED, IMMUTABLE`.
impl fmt::Display for Behaviors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = Behavior::VARIANTS
            .iter()
            .filter(|it| self.has(**it))
            .map(<&str>::from)
            .join(", ");
        f.write_str(if names.is_empty() { "OPTIONAL" } else { &names })
    }
}
