//! The options that rules look at. They stay as they were written, and `protobuf::options` reads them where two versions differ.
//!
//! The files that define them are usually not at hand, so they are recognized by name in sources, and by number in descriptors.

use std::fmt;

use itertools::Itertools;
use strum::{EnumString, FromRepr, IntoStaticStr, VariantArray};

/// A kind of declaration, named like its options in `descriptor.proto`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
pub enum Place {
    File,
    Message,
    Field,
    Oneof,
    Method,
}

/// The option with the HTTP routes of a method.
pub const HTTP: &str = "(google.api.http)";

/// The place, name and number of the options that are kept.
pub static KEPT: [(Place, &str, u32); 31] = [
    (Place::Method, HTTP, 72_295_728),
    (Place::Field, "(buf.validate.field)", 1159),
    (Place::Field, "(validate.rules)", 1071),
    (Place::Oneof, "(buf.validate.oneof)", 1159),
    (Place::Oneof, "(validate.required)", 1071),
    (Place::Message, "(buf.validate.message)", 1159),
    (Place::Message, "(validate.disabled)", 1071),
    (Place::Message, "(validate.ignored)", 1072),
    // The others are about generated code.
    (Place::Method, "idempotency_level", 34),
    (Place::Field, "ctype", 1),
    (Place::Field, "jstype", 6),
    (Place::Field, "features", 21),
    (Place::Message, "no_standard_descriptor_accessor", 2),
    (Place::Message, "features", 12),
    (Place::File, "java_package", 1),
    (Place::File, "java_outer_classname", 8),
    (Place::File, "optimize_for", 9),
    (Place::File, "java_multiple_files", 10),
    (Place::File, "go_package", 11),
    (Place::File, "cc_generic_services", 16),
    (Place::File, "java_generic_services", 17),
    (Place::File, "py_generic_services", 18),
    (Place::File, "cc_enable_arenas", 31),
    (Place::File, "objc_class_prefix", 36),
    (Place::File, "csharp_namespace", 37),
    (Place::File, "swift_prefix", 39),
    (Place::File, "php_class_prefix", 40),
    (Place::File, "php_namespace", 41),
    (Place::File, "php_metadata_namespace", 44),
    (Place::File, "ruby_package", 45),
    (Place::File, "features", 50),
];

/// The kept options of one declaration. Two are equal if they mean the same.
#[derive(Clone, Debug, Default)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct Options(Option<Box<Vec<u8>>>);

/// How an option was written.
#[derive(Clone, Copy, Debug)]
pub enum Written<'a> {
    /// What follows its name in a source: `.get = "/v1/orders"`.
    Text(&'a [u8]),
    /// Its field in an encoded descriptor, with the tag.
    Encoded(&'a [u8]),
}

impl Options {
    /// No options.
    pub const NONE: Self = Self(None);

    /// Adds an option, by its index in [`KEPT`]. There are many, so each takes only its bytes and a header of five.
    pub fn add(&mut self, index: u8, written: Written<'_>) {
        let (Written::Text(bytes) | Written::Encoded(bytes)) = written;
        let kind = index * 2 + u8::from(matches!(written, Written::Text(_)));
        let all = self.0.get_or_insert_default();
        let start = all.len() + 5;
        all.reserve(5 + bytes.len());
        all.extend([kind, 0, 0, 0, 0]);
        match written {
            // Strings do not span lines, so indentation means nothing.
            Written::Text(_) => {
                bytes
                    .split_inclusive(|it| *it == b'\n')
                    .for_each(|it| all.extend(it.trim_ascii_start()));
            }
            Written::Encoded(_) => all.extend(bytes),
        }
        let length = u32::try_from(all.len() - start).unwrap_or(u32::MAX);
        all[start - 4..start].copy_from_slice(&length.to_le_bytes());
    }

    /// The name and value of each option, in the order in which they were written.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, Written<'_>)> {
        let mut rest = self.as_written().unwrap_or_default();
        std::iter::from_fn(move || {
            let (&[kind, length @ ..], after) = rest.split_first_chunk::<5>()?;
            let bytes;
            (bytes, rest) = after.split_at_checked(u32::from_le_bytes(length) as usize)?;
            let written = if kind % 2 == 1 {
                Written::Text(bytes)
            } else {
                Written::Encoded(bytes)
            };
            Some((KEPT[usize::from(kind / 2)].1, written))
        })
    }

    /// The kind of declaration. `None` if there are no options.
    pub fn place(&self) -> Option<Place> {
        Some(KEPT[usize::from(self.as_written()?[0] / 2)].0)
    }

    /// Bytes that are only the same for options that were written alike. `None` if there are no options.
    pub fn as_written(&self) -> Option<&[u8]> {
        Some(self.0.as_deref()?)
    }
}

/// The value of an option, or of a field in one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    /// A number, `true`, `false`, or the name of an enum value.
    Word(String),
    /// A string or bytes.
    Text(Vec<u8>),
    /// Fields by name. Extensions have parentheses, and a list has an entry for each item.
    Message(Vec<(String, Value)>),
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
    /// The name and the number of the option.
    pub const OPTION: (&str, u32) = ("(google.api.field_behavior)", 1052);

    /// Adds a behavior, unless it is one that does not matter.
    pub fn add(&mut self, behavior: Option<Behavior>) {
        self.0 |= behavior.map_or(0, |it| 1 << (it as u8 - 1));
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
