//! Syntaxes, editions and features: how they affect the way values are read, and which of them the
//! contract does not cover.
//!
//! See sections 4 and 6 of the contract, and "Feature Settings for Editions" in the specification
//! of Protobuf.

use super::numbers::{feature_set, java_features};
use super::types::{FileDescriptor, Visibility};
use super::wire::{WireReader, WireRecord, WireValue, to_int32};

/// The number of proto2 in `google.protobuf.Edition`.
pub const PROTO2: i32 = 998;
/// The number of proto3.
pub const PROTO3: i32 = 999;
/// The first edition, which replaced labels and groups with features.
pub const EDITION_2023: i32 = 1000;
/// The second edition.
pub const EDITION_2024: i32 = 1001;
/// The latest edition. `protoc` and the reference runtime build it, but the contract does not cover
/// it.
pub const EDITION_2026: i32 = 1002;
/// What a file without an edition has.
const EDITION_UNKNOWN: i32 = 0;
/// The edition in development. The reference runtime builds it, but the contract does not cover it.
const EDITION_UNSTABLE: i32 = 9999;

/// The syntaxes and editions that the contract covers, as [`dialect`] names them.
pub const COVERED: [&str; 4] = ["proto2", "proto3", "edition 2023", "edition 2024"];

/// A construct that the contract does not cover. It leaves a comparison undecided.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unsupported {
    /// The syntax of a file as written, which may be empty, and the number of its
    /// `google.protobuf.Edition`, or 0.
    #[error("syntax={syntax}, edition={}", edition_name(*edition))]
    Language { syntax: Box<str>, edition: i32 },
    /// A message with extension ranges or the MessageSet wire format.
    #[error("extension range or MessageSet")]
    Extensible,
    /// A feature or a value that the reference runtime does not know, in the broker's words.
    #[error("{0}")]
    Feature(String),
    /// An enum that is open, although the Java runtime treats it as closed in this field.
    #[error("Java legacy closed-enum behavior differs from enum openness")]
    LegacyClosedEnum,
}

/// The values of `google.protobuf.Edition` that the reference runtime knows.
const EDITIONS: [(i32, &str); 14] = [
    (EDITION_UNKNOWN, "EDITION_UNKNOWN"),
    (1, "EDITION_1_TEST_ONLY"),
    (2, "EDITION_2_TEST_ONLY"),
    (900, "EDITION_LEGACY"),
    (PROTO2, "EDITION_PROTO2"),
    (PROTO3, "EDITION_PROTO3"),
    (EDITION_2023, "EDITION_2023"),
    (EDITION_2024, "EDITION_2024"),
    (EDITION_2026, "EDITION_2026"),
    (EDITION_UNSTABLE, "EDITION_UNSTABLE"),
    (99_997, "EDITION_99997_TEST_ONLY"),
    (99_998, "EDITION_99998_TEST_ONLY"),
    (99_999, "EDITION_99999_TEST_ONLY"),
    (i32::MAX, "EDITION_MAX"),
];

/// Whether the reference runtime knows a value of `google.protobuf.Edition` with this number.
pub fn is_known_edition(number: i32) -> bool {
    EDITIONS.iter().any(|(known, _)| *known == number)
}

/// Returns the name of a `google.protobuf.Edition`, such as `EDITION_2023`.
fn edition_name(number: i32) -> &'static str {
    match EDITIONS.iter().find(|(known, _)| *known == number) {
        Some((_, name)) => name,
        None => "EDITION_UNKNOWN",
    }
}

/// Returns the edition whose defaults apply to a file: [`PROTO2`], [`PROTO3`] or [`EDITION_2023`].
/// For every feature that matters to readers, later editions have the defaults of 2023.
pub fn edition_of(file: &FileDescriptor<'_>) -> i32 {
    match (&*file.syntax, file.edition) {
        ("editions", Some(PROTO2)) => PROTO2,
        ("editions", Some(PROTO3)) | ("proto3", _) => PROTO3,
        ("editions", _) => EDITION_2023,
        _ => PROTO2,
    }
}

/// Returns the number of the file's syntax or edition in `google.protobuf.Edition`.
pub fn exact_edition_of(file: &FileDescriptor<'_>) -> i32 {
    match file.edition {
        Some(edition) if file.syntax == "editions" => edition,
        _ => edition_of(file),
    }
}

/// Returns the name of the file's edition if the reference runtime refuses to build it (contract,
/// section 4).
pub fn rejected_edition(file: &FileDescriptor<'_>) -> Option<&'static str> {
    if file.syntax != "editions" {
        return None;
    }
    match file.edition.unwrap_or(EDITION_UNKNOWN) {
        PROTO2..=EDITION_2026 | EDITION_UNSTABLE => None,
        rejected => Some(edition_name(rejected)),
    }
}

/// Returns the file's syntax and edition if the contract does not cover them.
pub fn unsupported_language(file: &FileDescriptor<'_>) -> Option<Unsupported> {
    match (&*file.syntax, file.edition) {
        ("" | "proto2" | "proto3", None) | ("editions", Some(EDITION_2023 | EDITION_2024)) => None,
        (syntax, edition) => Some(Unsupported::Language {
            syntax: syntax.into(),
            edition: edition.unwrap_or(EDITION_UNKNOWN),
        }),
    }
}

/// Returns the usual name of the file's syntax or edition, such as `proto3` or `edition 2023`.
pub fn dialect(file: &FileDescriptor<'_>) -> String {
    match (&*file.syntax, file.edition) {
        ("editions", Some(edition)) => edition_name(edition).replace("EDITION_", "edition "),
        ("", None) => "proto2".to_owned(),
        (syntax, _) => match unsupported_language(file) {
            Some(language) => language.to_string(),
            None => syntax.to_owned(),
        },
    }
}

/// A feature that the reference runtime knows.
#[derive(Clone, Copy)]
pub struct FeatureDefinition {
    /// Its name in a source.
    pub name: &'static str,
    /// The names of its values, starting with 0. An empty name is a gap in the numbers.
    pub values: &'static [&'static str],
}

/// The features of `google.protobuf.FeatureSet`, in the order of their numbers, starting with 1.
pub static FEATURES: [FeatureDefinition; 9] = [
    FeatureDefinition {
        name: "field_presence",
        values: &[
            "FIELD_PRESENCE_UNKNOWN",
            "EXPLICIT",
            "IMPLICIT",
            "LEGACY_REQUIRED",
        ],
    },
    FeatureDefinition {
        name: "enum_type",
        values: &["ENUM_TYPE_UNKNOWN", "OPEN", "CLOSED"],
    },
    FeatureDefinition {
        name: "repeated_field_encoding",
        values: &["REPEATED_FIELD_ENCODING_UNKNOWN", "PACKED", "EXPANDED"],
    },
    FeatureDefinition {
        name: "utf8_validation",
        values: &["UTF8_VALIDATION_UNKNOWN", "", "VERIFY", "NONE"],
    },
    FeatureDefinition {
        name: "message_encoding",
        values: &["MESSAGE_ENCODING_UNKNOWN", "LENGTH_PREFIXED", "DELIMITED"],
    },
    FeatureDefinition {
        name: "json_format",
        values: &["JSON_FORMAT_UNKNOWN", "ALLOW", "LEGACY_BEST_EFFORT"],
    },
    FeatureDefinition {
        name: "enforce_naming_style",
        values: &[
            "ENFORCE_NAMING_STYLE_UNKNOWN",
            "STYLE2024",
            "STYLE_LEGACY",
            "STYLE2026",
        ],
    },
    FeatureDefinition {
        name: "default_symbol_visibility",
        values: &[
            "DEFAULT_SYMBOL_VISIBILITY_UNKNOWN",
            "EXPORT_ALL",
            "EXPORT_TOP_LEVEL",
            "LOCAL_ALL",
            "STRICT",
        ],
    },
    FeatureDefinition {
        name: "enforce_proto_limits",
        values: &[
            "PROTO_LIMITS_UNKNOWN",
            "LEGACY_NO_EXPLICIT_LIMITS",
            "PROTO_LIMITS2026",
        ],
    },
];

/// The values of a feature that is a `bool`.
const BOOLEAN: &[&str] = &["false", "true"];

/// The features of `pb.JavaFeatures`, in the order of their numbers, starting with 1.
pub static JAVA_FEATURES: [FeatureDefinition; 5] = [
    FeatureDefinition {
        name: "legacy_closed_enum",
        values: BOOLEAN,
    },
    FeatureDefinition {
        name: "utf8_validation",
        values: &["UTF8_VALIDATION_UNKNOWN", "DEFAULT", "VERIFY"],
    },
    FeatureDefinition {
        name: "large_enum",
        values: BOOLEAN,
    },
    FeatureDefinition {
        name: "use_old_outer_classname_default",
        values: BOOLEAN,
    },
    FeatureDefinition {
        name: "nest_in_file_class",
        values: &["NEST_IN_FILE_CLASS_UNKNOWN", "NO", "YES", "LEGACY"],
    },
];

/// The field of `google.protobuf.FeatureSet` that contains the Java features.
pub const JAVA: u32 = 1001;

// The numbers of the values that matter to readers, which are indices in the tables above.
// `PLACEHOLDER` stands for `FIELD_PRESENCE_UNKNOWN`, `ENUM_TYPE_UNKNOWN` and so on.
const PLACEHOLDER: usize = 0;
const IMPLICIT: usize = 2;
const LEGACY_REQUIRED: usize = 3;
const CLOSED: usize = 2;
const PACKED: usize = 1;
const VERIFY: usize = 2;
const DELIMITED: usize = 2;
const EXPORT_ALL: usize = 1;
const EXPORT_TOP_LEVEL: usize = 2;
const STRICT: usize = 4;
const FALSE: usize = 0;
const TRUE: usize = 1;

/// The features that apply to an element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent features"
)]
pub struct Features {
    /// `field_presence` is `LEGACY_REQUIRED`.
    pub required: bool,
    /// `field_presence` is not `IMPLICIT`.
    pub explicit: bool,
    /// `repeated_field_encoding` is `PACKED`.
    pub packed: bool,
    /// `enum_type` is `CLOSED`.
    pub closed: bool,
    /// `utf8_validation` is `VERIFY`.
    pub utf8_validation: bool,
    /// `message_encoding` is `DELIMITED`.
    pub delimited: bool,
    /// `(pb.java).legacy_closed_enum`.
    pub java_legacy_closed_enum: bool,
    /// `(pb.java).utf8_validation` is `VERIFY`.
    pub java_utf8_validation: bool,
}

impl Features {
    /// Returns the defaults of [`PROTO2`], [`PROTO3`] or [`EDITION_2023`].
    pub fn defaults(edition: i32) -> Self {
        let is_proto2 = edition == PROTO2;
        Self {
            required: false,
            explicit: edition != PROTO3,
            packed: !is_proto2,
            closed: is_proto2,
            utf8_validation: !is_proto2,
            delimited: false,
            java_legacy_closed_enum: is_proto2,
            java_utf8_validation: false,
        }
    }

    /// Returns these inherited features, overridden with those that an element sets in its encoded
    /// `FeatureSet`. Features and values that the reference runtime does not know change nothing.
    #[must_use]
    pub fn merge(mut self, encoded: &[u8]) -> Self {
        use FeatureFamily::{Core, Java};

        for setting in read_feature_set(encoded) {
            let Some(value) = setting.value else { continue };
            match (setting.family, setting.number) {
                (Core, feature_set::FIELD_PRESENCE) => {
                    self.required = value == LEGACY_REQUIRED;
                    self.explicit = value != IMPLICIT;
                }
                (Core, feature_set::ENUM_TYPE) => self.closed = value == CLOSED,
                (Core, feature_set::REPEATED_FIELD_ENCODING) => self.packed = value == PACKED,
                (Core, feature_set::UTF8_VALIDATION) => self.utf8_validation = value == VERIFY,
                (Core, feature_set::MESSAGE_ENCODING) => self.delimited = value == DELIMITED,
                (Java, java_features::LEGACY_CLOSED_ENUM) => {
                    self.java_legacy_closed_enum = value == TRUE;
                }
                (Java, java_features::UTF8_VALIDATION) => {
                    self.java_utf8_validation = value == VERIFY;
                }
                _ => {}
            }
        }
        self
    }
}

/// The visibility of the messages and enums of a file that have neither `export` nor `local`.
#[derive(Clone, Copy)]
pub struct DefaultVisibility {
    pub top_level: Visibility,
    pub nested: Visibility,
}

impl DefaultVisibility {
    /// Returns what the feature `default_symbol_visibility` of a file says, or else its edition.
    pub fn of(file: &FileDescriptor<'_>) -> Self {
        use Visibility::{Exported, Local};

        let settings = read_feature_set(file.features.as_bytes());
        let number = feature_set::DEFAULT_SYMBOL_VISIBILITY;
        let value = match last_value(&settings, FeatureFamily::Core, number) {
            Some(PLACEHOLDER) | None => match exact_edition_of(file) {
                ..EDITION_2024 => EXPORT_ALL,
                EDITION_2024 => EXPORT_TOP_LEVEL,
                _ => STRICT,
            },
            Some(value) => value,
        };

        let (top_level, nested) = match value {
            EXPORT_ALL => (Exported, Exported),
            EXPORT_TOP_LEVEL => (Exported, Local),
            _ => (Local, Local),
        };
        Self { top_level, nested }
    }
}

/// Returns the first feature in an encoded feature set that the contract does not cover, or `None`
/// if it covers all of them.
pub fn unsupported(encoded: &[u8]) -> Option<Box<Unsupported>> {
    let settings = read_feature_set(encoded);
    if settings.is_empty() {
        return None;
    }
    let detail = describe_unsupported(&settings)?;
    Some(Box::new(Unsupported::Feature(detail)))
}

/// Returns the broker's message for the first of the settings that the contract does not cover, or
/// `None` if it covers all. The order of the checks is part of the contract ("Feature sets").
fn describe_unsupported(settings: &[FeatureSetting]) -> Option<String> {
    use FeatureFamily::{Core, Java};

    if let Some(number) = smallest_unrecognized(settings, Core) {
        return Some(format!("unknown FeatureSet field {number}"));
    }

    // A feature that affects readers must not be set to its placeholder value, such as
    // `ENUM_TYPE_UNKNOWN`. These features are the first ones in `FEATURES`.
    let affecting_readers = feature_set::FIELD_PRESENCE..=feature_set::MESSAGE_ENCODING;
    for (number, feature) in affecting_readers.zip(&FEATURES) {
        if last_value(settings, Core, number) == Some(PLACEHOLDER) {
            return Some(format!("{}={}", feature.name, feature.values[PLACEHOLDER]));
        }
    }

    if let Some(number) = smallest_unrecognized(settings, Java) {
        return Some(format!("unknown Java feature field {number}"));
    }
    if last_value(settings, Java, java_features::UTF8_VALIDATION) == Some(PLACEHOLDER) {
        return Some("java.utf8_validation=UTF8_VALIDATION_UNKNOWN".to_owned());
    }
    None
}

/// Returns the smallest number of a feature that the reference runtime does not know, or that has a
/// value that it does not know.
fn smallest_unrecognized(settings: &[FeatureSetting], family: FeatureFamily) -> Option<u32> {
    settings
        .iter()
        .filter(|setting| setting.family == family && setting.value.is_none())
        .map(|setting| setting.number)
        .min()
}

/// Returns the value that counts for a feature: the last one that the reference runtime knows.
fn last_value(settings: &[FeatureSetting], family: FeatureFamily, number: u32) -> Option<usize> {
    settings
        .iter()
        .rev()
        .filter(|setting| setting.family == family && setting.number == number)
        .find_map(|setting| setting.value)
}

/// One feature that is set in an encoded feature set.
struct FeatureSetting {
    family: FeatureFamily,
    /// The field number of the feature in the message of its family.
    number: u32,
    /// The number of the value. `None` if the reference runtime does not know the feature or the
    /// value.
    value: Option<usize>,
}

impl FeatureSetting {
    /// Decodes a record of the message that declares the features of `family`.
    fn decode(family: FeatureFamily, record: WireRecord<'_>) -> Self {
        let definition = family.feature(record.number);
        Self {
            family,
            number: record.number,
            value: definition.and_then(|definition| definition.known_value(record.value)),
        }
    }
}

/// The message that declares a feature.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FeatureFamily {
    /// `google.protobuf.FeatureSet`.
    Core,
    /// `pb.JavaFeatures`.
    Java,
}

impl FeatureFamily {
    /// Returns the feature with a field number, if the reference runtime knows it.
    fn feature(self, number: u32) -> Option<&'static FeatureDefinition> {
        let index = number.checked_sub(1)? as usize;
        match self {
            Self::Core => FEATURES.get(index),
            Self::Java => JAVA_FEATURES.get(index),
        }
    }
}

impl FeatureDefinition {
    /// Returns the number of an encoded value of this feature, if the reference runtime knows it.
    fn known_value(&self, encoded: WireValue<'_>) -> Option<usize> {
        let WireValue::Varint(varint) = encoded else {
            return None;
        };
        if self.values == BOOLEAN {
            return Some(if varint == 0 { FALSE } else { TRUE });
        }

        let number = usize::try_from(to_int32(varint)).ok()?;
        let name = self.values.get(number)?;
        if name.is_empty() { None } else { Some(number) }
    }
}

/// Lists the features that are set in an encoded `FeatureSet`, in order, including those in the
/// message of Java features that is nested in it.
fn read_feature_set(encoded: &[u8]) -> Vec<FeatureSetting> {
    let mut settings = Vec::new();
    // Reading stops at malformed bytes, which no compiler writes.
    for record in WireReader::new(encoded).well_formed_records() {
        if let (JAVA, WireValue::Bytes(java_message)) = (record.number, record.value) {
            for java_record in WireReader::new(java_message).well_formed_records() {
                settings.push(FeatureSetting::decode(FeatureFamily::Java, java_record));
            }
        } else {
            settings.push(FeatureSetting::decode(FeatureFamily::Core, record));
        }
    }
    settings
}
