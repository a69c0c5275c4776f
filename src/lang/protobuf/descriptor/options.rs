//! The options of declarations, as they were written.
//!
//! There are many of them, and few ever change. So they stay bytes, and `protobuf::options` only
//! reads them where two versions differ. The files that define them are often not at hand. The
//! options that rules understand are recognized by name in sources, and by number in descriptors.

use std::fmt;
use std::hash::BuildHasher as _;

use foldhash::fast::FixedState;
use itertools::Itertools;
use strum::{EnumString, FromRepr, IntoStaticStr, VariantArray};

use super::wire::{WireReader, WireRecord, to_int32};
use crate::model::to_u32;
use crate::wording;

/// A kind of declaration that has options. `File` stands for `FileOptions` in `descriptor.proto`,
/// and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, FromRepr, IntoStaticStr)]
#[repr(u8)]
pub enum OptionTarget {
    File,
    Message,
    Field,
    Oneof,
    Enum,
    EnumValue,
    Service,
    Method,
    ExtensionRange,
}

/// The option with the HTTP routes of a method.
pub const HTTP: &str = "(google.api.http)";

/// A custom option that rules understand, and how to recognize it.
pub struct KnownOption {
    /// The kind of declaration that can have the option.
    pub target: OptionTarget,
    /// Its full name in parentheses.
    pub name: &'static str,
    /// Its field number in the options message of the target, such as `FieldOptions`.
    pub number: u32,
}

/// Makes a row of [`KNOWN_OPTIONS`].
const fn known(target: OptionTarget, name: &'static str, number: u32) -> KnownOption {
    KnownOption {
        target,
        name,
        number,
    }
}

/// The custom options that rules understand. However a source spells their names, they are stored
/// under these.
pub static KNOWN_OPTIONS: [KnownOption; 10] = [
    known(OptionTarget::Method, HTTP, 72_295_728),
    known(OptionTarget::Field, "(buf.validate.field)", 1159),
    known(OptionTarget::Field, "(validate.rules)", 1071),
    known(OptionTarget::Oneof, "(buf.validate.oneof)", 1159),
    known(OptionTarget::Oneof, "(validate.required)", 1071),
    known(OptionTarget::Message, "(buf.validate.message)", 1159),
    known(OptionTarget::Message, "(validate.disabled)", 1071),
    known(OptionTarget::Message, "(validate.ignored)", 1072),
    known(OptionTarget::File, "(pb.file.cpp)", 990),
    known(OptionTarget::EnumValue, "(pb.enumvalue.json)", 998),
];

/// Returns `acme.auth` for the custom option `(acme.auth)`, and `None` for a built-in one.
pub fn without_parentheses(option: &str) -> Option<&str> {
    option.strip_prefix('(')?.strip_suffix(')')
}

/// Returns the last step of the path that leads to the position of a file's option.
///
/// That is its number in `FileOptions`. A source does not tell the number of a custom option, so a
/// hash of its simple name stands in for it. A collision would only point at the wrong line.
pub fn file_option_tag(name: &str) -> i32 {
    match name {
        "java_package" => 1,
        "java_outer_classname" => 8,
        "optimize_for" => 9,
        "java_multiple_files" => 10,
        "go_package" => 11,
        "cc_generic_services" => 16,
        "java_generic_services" => 17,
        "py_generic_services" => 18,
        "java_generate_equals_and_hash" => 20,
        "deprecated" => 23,
        "java_string_check_utf8" => 27,
        "cc_enable_arenas" => 31,
        "objc_class_prefix" => 36,
        "csharp_namespace" => 37,
        "swift_prefix" => 39,
        "php_class_prefix" => 40,
        "php_namespace" => 41,
        "php_metadata_namespace" => 44,
        "ruby_package" => 45,
        "(pb.file.cpp)" => 990,
        _ if name.split('.').next() == Some("features") => 50,
        _ => {
            let simple_name = wording::simple_name(name.trim_matches(['(', ')']));
            match simple_name.parse() {
                Ok(number) => number,
                Err(_) => to_int32(FixedState::default().hash_one(simple_name)),
            }
        }
    }
}

/// The options of one declaration, except those that it has as attributes, such as `deprecated`.
/// `==` compares how they are written, not what they mean.
///
/// To save memory, they share one buffer. Its first byte is the [`OptionTarget`]. Then each option
/// has a byte for its [`OptionForm`], its length as four bytes in little-endian order, and its
/// content.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct WrittenOptions(Option<Box<Vec<u8>>>);

/// The size of what comes before the content of an option in [`WrittenOptions`].
const HEADER_SIZE: usize = 5;

/// Ends the name of an option or of a range in [`WrittenOptions`]. No name contains it.
const END_OF_NAME: u8 = 0;

/// Which variant of [`WrittenOption`] is stored.
#[derive(Clone, Copy, FromRepr)]
#[repr(u8)]
enum OptionForm {
    Text,
    Encoded,
    InRange,
}

/// One statement of a source that sets an option, or one record of a descriptor that does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WrittenOption<'a> {
    /// An option of a source.
    Text {
        /// `go_package`, or `(google.api.http)`.
        name: &'a str,
        /// What follows the name: `.get = "/v1/orders"`.
        rest: &'a [u8],
    },
    /// A field of an options message, with its tag. It may be malformed.
    Encoded(&'a [u8]),
    /// The options of extension ranges, which are kept with those of their message.
    InRange {
        /// The first number of each of the ranges: `100, 500`.
        starts: &'a str,
        options: OptionList<'a>,
    },
}

impl<'a> WrittenOption<'a> {
    /// Returns the number and the value of an encoded option, unless it is malformed.
    pub fn record(self) -> Option<WireRecord<'a>> {
        match self {
            Self::Encoded(bytes) => WireReader::new(bytes).next_record().ok()?,
            Self::Text { .. } | Self::InRange { .. } => None,
        }
    }
}

impl WrittenOptions {
    /// No options.
    pub const NONE: Self = Self(None);

    /// Appends an option of a declaration of the kind `target` to the buffer: its form, its length,
    /// its name and its content. The first byte of the whole buffer is the target.
    pub fn add(&mut self, target: OptionTarget, option: WrittenOption<'_>) {
        let (form, name, content) = match option {
            WrittenOption::Text { name, rest } => (OptionForm::Text, name, rest),
            WrittenOption::Encoded(record) => (OptionForm::Encoded, "", record),
            WrittenOption::InRange { starts, options } => (OptionForm::InRange, starts, options.0),
        };

        let buffer = self.0.get_or_insert_default();
        let entry_size = HEADER_SIZE + name.len() + size_of_val(&END_OF_NAME) + content.len();
        buffer.reserve(size_of::<OptionTarget>() + entry_size);
        if buffer.is_empty() {
            buffer.push(target as u8);
        }

        // The length is filled in at the end, because text is copied without its indentation.
        buffer.push(form as u8);
        let length_start = buffer.len();
        buffer.extend(0u32.to_le_bytes());

        let name_start = buffer.len();
        buffer.extend(name.as_bytes());
        buffer.push(END_OF_NAME);
        if let OptionForm::Text = form {
            // Strings do not span lines, so indentation means nothing.
            for line in content.split_inclusive(|byte| *byte == b'\n') {
                buffer.extend(line.trim_ascii_start());
            }
        } else {
            buffer.extend(content);
        }

        let length = to_u32(buffer.len() - name_start);
        buffer[length_start..name_start].copy_from_slice(&length.to_le_bytes());
    }

    /// Adds the `options` of some extension ranges to these, which belong to their message.
    pub fn add_in_ranges(&mut self, ranges: &[(i32, i32)], options: &Self) {
        if options.is_empty() {
            return;
        }
        let starts = ranges.iter().map(|(start, _)| start).sorted().join(", ");
        let option = WrittenOption::InRange {
            starts: &starts,
            options: options.list(),
        };
        self.add(OptionTarget::Message, option);
    }

    /// Returns the options in the order in which they were written.
    pub fn list(&self) -> OptionList<'_> {
        match self.as_written() {
            Some([_target, options @ ..]) => OptionList(options),
            _ => OptionList(&[]),
        }
    }

    /// Whether one of the [`KNOWN_OPTIONS`] is among them. This does not read any value.
    pub fn contains(&self, known_name: &str) -> bool {
        self.list().iter().any(|option| match option {
            WrittenOption::Text { name, .. } => name == known_name,
            _ => option.record().is_some_and(|record| {
                KNOWN_OPTIONS.iter().any(|known| {
                    known.number == record.number
                        && known.name == known_name
                        && Some(known.target) == self.target()
                })
            }),
        })
    }

    /// Whether there are no options.
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the kind of declaration that has these options, or `None` if there are no options.
    pub fn target(&self) -> Option<OptionTarget> {
        OptionTarget::from_repr(*self.as_written()?.first()?)
    }

    /// Returns the raw buffer, or `None` if there are no options. Declarations with the same buffer
    /// have the same options, which is much cheaper to check than what the options mean.
    pub fn as_written(&self) -> Option<&[u8]> {
        self.0.as_deref().map(Vec::as_slice)
    }
}

/// The options of a declaration or of an extension range, borrowed from [`WrittenOptions`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OptionList<'a>(&'a [u8]);

impl<'a> OptionList<'a> {
    /// Returns the options in the order in which they were written.
    pub fn iter(self) -> impl Iterator<Item = WrittenOption<'a>> {
        let mut remaining = self.0;
        std::iter::from_fn(move || {
            let (header, after_header) = remaining.split_first_chunk::<HEADER_SIZE>()?;
            let [form, length @ ..] = *header;
            let length = u32::from_le_bytes(length) as usize;
            let (option, after_option) = after_header.split_at_checked(length)?;
            remaining = after_option;

            let name_length = option.iter().position(|byte| *byte == END_OF_NAME)?;
            let name = str::from_utf8(&option[..name_length]).ok()?;
            let content = &option[name_length + 1..];
            Some(match OptionForm::from_repr(form)? {
                OptionForm::Text => WrittenOption::Text {
                    name,
                    rest: content,
                },
                OptionForm::Encoded => WrittenOption::Encoded(content),
                OptionForm::InRange => WrittenOption::InRange {
                    starts: name,
                    options: Self(content),
                },
            })
        })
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

/// A value of `google.api.field_behavior` (AIP-203) that says something about a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, FromRepr, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum Behavior {
    Required = 2,
    OutputOnly = 3,
    InputOnly = 4,
    Immutable = 5,
    UnorderedList = 6,
    NonEmptyDefault = 7,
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

    /// The values that only spell out what is implied, in the order of their numbers.
    const IMPLIED: [&str; 2] = ["FIELD_BEHAVIOR_UNSPECIFIED", "OPTIONAL"];

    /// Adds the behavior with this name. Returns whether there is one.
    pub fn add_by_name(&mut self, name: &str) -> bool {
        let Ok(behavior) = name.parse::<Behavior>() else {
            return Self::IMPLIED.contains(&name);
        };
        self.0 |= behavior.bit();
        true
    }

    /// Adds the behavior with this number. Returns whether there is one.
    pub fn add_by_number(&mut self, number: i32) -> bool {
        let Ok(number) = usize::try_from(number) else {
            return false;
        };
        let Some(behavior) = Behavior::from_repr(number) else {
            return number < Self::IMPLIED.len();
        };
        self.0 |= behavior.bit();
        true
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
