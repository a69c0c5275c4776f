//! Compact storage for uninterpreted options.
//!
//! Options are numerous and rarely change, so they are stored as raw bytes and `annotations::options`
//! decodes them only where two versions differ. Their definitions are often unavailable, so the
//! options used by rules are recognized by name in source files and by number in descriptors.

use std::fmt;
use std::hash::BuildHasher as _;

use foldhash::fast::FixedState;
use itertools::Itertools;
use strum::{EnumString, FromRepr, IntoStaticStr, VariantArray};

use super::wire::{WireReader, WireRecord, to_int32};
use crate::model::to_u32;
use crate::wording;

/// The kind of declaration an option applies to. `File` corresponds to `FileOptions` in
/// `descriptor.proto`, and so on.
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

/// The option that defines a method's HTTP routes.
pub const HTTP: &str = "(google.api.http)";

/// A custom option that rules can interpret.
pub struct KnownOption {
    pub target: OptionTarget,
    /// The full name, in parentheses.
    pub name: &'static str,
    /// The field number in the target's options message, such as `FieldOptions`.
    pub number: u32,
}

const fn known(target: OptionTarget, name: &'static str, number: u32) -> KnownOption {
    KnownOption {
        target,
        name,
        number,
    }
}

/// The custom options that rules can interpret. They are always stored under these canonical names,
/// regardless of their spelling in the source.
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

/// Returns the last component of a file option's descriptor path.
///
/// This is normally its field number in `FileOptions`. Source text does not include the number of a
/// custom option, so a hash of its simple name is used instead. At worst, a collision points at the
/// wrong line.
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

/// A declaration's raw options, excluding those with a dedicated descriptor field, such as
/// `deprecated`. Equality is syntactic, not semantic.
///
/// To save memory, all options share one buffer, whose first byte is the [`OptionTarget`]. Each
/// entry consists of an [`OptionForm`] byte, a little-endian `u32` length and the content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[expect(clippy::box_collection, reason = "most declarations have none")]
pub struct WrittenOptions(Option<Box<Vec<u8>>>);

/// The size of an entry header in [`WrittenOptions`].
const HEADER_SIZE: usize = 5;

/// Terminates an option or range name in [`WrittenOptions`]. Cannot occur within a name.
const END_OF_NAME: u8 = 0;

/// The stored discriminant of a [`WrittenOption`].
#[derive(Clone, Copy, FromRepr)]
#[repr(u8)]
enum OptionForm {
    Text,
    Encoded,
    InRange,
}

/// A single option assignment from a source file or descriptor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WrittenOption<'a> {
    /// An option from a source file.
    Text {
        /// `go_package`, or `(google.api.http)`.
        name: &'a str,
        /// The text after the name, such as `.get = "/v1/orders"`.
        rest: &'a [u8],
    },
    /// An encoded field of an options message, including its tag. May be malformed.
    Encoded(&'a [u8]),
    /// Extension range options, which are stored on the enclosing message.
    InRange {
        /// The start of each range, such as `100, 500`.
        starts: &'a str,
        options: OptionList<'a>,
    },
}

impl<'a> WrittenOption<'a> {
    /// Decodes an `Encoded` option. Returns `None` for malformed data and other variants.
    pub fn record(self) -> Option<WireRecord<'a>> {
        match self {
            Self::Encoded(bytes) => WireReader::new(bytes).next_record().ok()?,
            Self::Text { .. } | Self::InRange { .. } => None,
        }
    }
}

impl WrittenOptions {
    pub const NONE: Self = Self(None);

    /// Appends an entry for `option`. `target` is written only once, at the start of the buffer.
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

        // Write a placeholder for the entry's length, which is not known until the option's
        // indentation has been stripped.
        buffer.push(form as u8);
        let length_start = buffer.len();
        buffer.extend(0u32.to_le_bytes());

        let name_start = buffer.len();
        buffer.extend(name.as_bytes());
        buffer.push(END_OF_NAME);
        if let OptionForm::Text = form {
            // Strip the indentation from each line. This is safe because string literals cannot
            // span lines.
            for line in content.split_inclusive(|byte| *byte == b'\n') {
                buffer.extend(line.trim_ascii_start());
            }
        } else {
            buffer.extend(content);
        }

        let length = to_u32(buffer.len() - name_start);
        buffer[length_start..name_start].copy_from_slice(&length.to_le_bytes());
    }

    /// Adds the `options` of the extension `ranges` to the enclosing message's options.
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

    /// Returns the options in source order.
    pub fn list(&self) -> OptionList<'_> {
        match self.as_written() {
            Some([_target, options @ ..]) => OptionList(options),
            _ => OptionList(&[]),
        }
    }

    /// Whether the [`KNOWN_OPTIONS`] entry `known_name` is set. Does not parse any values.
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

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the kind of declaration the options belong to, or `None` if empty.
    pub fn target(&self) -> Option<OptionTarget> {
        OptionTarget::from_repr(*self.as_written()?.first()?)
    }

    /// Returns the raw buffer, or `None` if empty. Equal buffers imply equal options, and are much
    /// cheaper to compare than parsed values.
    pub fn as_written(&self) -> Option<&[u8]> {
        self.0.as_deref().map(Vec::as_slice)
    }
}

/// The options of a declaration or of an extension range, borrowed from [`WrittenOptions`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OptionList<'a>(&'a [u8]);

impl<'a> OptionList<'a> {
    /// Iterates over the options in source order.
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

/// The value of an option or one of its subfields.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OptionValue {
    /// A number, `true`, `false`, or the name of an enum value.
    Word(String),
    /// A string or bytes.
    Text(Vec<u8>),
    /// Named fields. Extension names are parenthesized, and lists are flattened to one entry per
    /// item.
    Message(Vec<(String, OptionValue)>),
}

/// A non-default value of `google.api.field_behavior` (AIP-203).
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
    /// Returns this behavior's mask in [`Behaviors`].
    fn bit(self) -> u8 {
        1 << (self as u8 - 1)
    }
}

/// A field's behaviors. Stored as a bit set rather than text, because some APIs annotate most of
/// their fields.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Behaviors(u8);

impl Behaviors {
    pub const OPTION_NAME: &str = "(google.api.field_behavior)";

    /// The number of the option in `google.protobuf.FieldOptions`.
    pub const OPTION_NUMBER: u32 = 1052;

    /// The names of the field behaviors that are equivalent to setting no behavior, indexed by enum
    /// number.
    const IMPLIED: [&str; 2] = ["FIELD_BEHAVIOR_UNSPECIFIED", "OPTIONAL"];

    /// Adds a behavior by name. Returns `false` if the name is unknown.
    pub fn add_by_name(&mut self, name: &str) -> bool {
        let Ok(behavior) = name.parse::<Behavior>() else {
            return Self::IMPLIED.contains(&name);
        };
        self.0 |= behavior.bit();
        true
    }

    /// Adds a behavior by number. Returns `false` if the number is unknown.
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
