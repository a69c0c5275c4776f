//! Resolves the syntaxes, editions and features that affect decoding, and detects those outside the
//! contract.
//!
//! See sections 4 and 6 of the contract, and "Feature Settings for Editions" in the Protobuf
//! specification.

use super::numbers::{feature_set, java_features};
use super::types::{FileDescriptor, Visibility};
use super::wire::{WireReader, WireRecord, WireValue, to_int32};

/// The `google.protobuf.Edition` value for proto2.
pub const PROTO2: i32 = 998;
pub const PROTO3: i32 = 999;
/// The first edition, which replaced labels and groups with features.
pub const EDITION_2023: i32 = 1000;
pub const EDITION_2024: i32 = 1001;
/// The latest edition. Accepted by `protoc` and the reference runtime, but not covered by the
/// contract.
pub const EDITION_2026: i32 = 1002;
/// The `google.protobuf.Edition` value for files that do not specify an edition.
const EDITION_UNKNOWN: i32 = 0;
/// The in-development edition. Accepted by the reference runtime, but not covered by the contract.
const EDITION_UNSTABLE: i32 = 9999;

/// A construct that the contract does not cover. It leaves a comparison undecided.
#[derive(Clone, Debug, PartialEq, Eq, Hash, thiserror::Error)]
pub enum Unsupported {
    /// An unsupported syntax or edition. `syntax` is as written and can be empty. `edition` is a
    /// `google.protobuf.Edition` value, or 0 if unset.
    #[error("syntax={syntax}, edition={}", edition_name(*edition))]
    Language { syntax: Box<str>, edition: i32 },
    /// A message with extension ranges or the MessageSet wire format.
    #[error("extension range or MessageSet")]
    Extensible,
    /// A feature or value unknown to the reference runtime. Contains the broker's error message.
    #[error("{0}")]
    Feature(String),
    /// An open enum that the Java runtime treats as closed for this field.
    #[error("Java legacy closed-enum behavior differs from enum openness")]
    LegacyClosedEnum,
}

/// The `google.protobuf.Edition` values known to the reference runtime.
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

/// Returns the edition whose defaults apply to `file`: [`PROTO2`], [`PROTO3`] or [`EDITION_2023`].
/// Later editions keep the 2023 defaults for every feature that affects decoding.
pub fn edition_of(file: &FileDescriptor<'_>) -> i32 {
    match (&*file.syntax, file.edition) {
        ("editions", Some(PROTO2)) => PROTO2,
        ("editions", Some(PROTO3)) | ("proto3", _) => PROTO3,
        ("editions", _) => EDITION_2023,
        _ => PROTO2,
    }
}

/// Returns the `google.protobuf.Edition` value for the file's syntax or edition.
pub fn exact_edition_of(file: &FileDescriptor<'_>) -> i32 {
    match file.edition {
        Some(edition) if file.syntax == "editions" => edition,
        _ => edition_of(file),
    }
}

/// Returns the name of the file's edition if the reference runtime rejects it (contract, section
/// 4).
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

/// Returns the display name of the file's syntax or edition, such as `proto3` or `edition 2023`.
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

/// A feature known to the reference runtime.
#[derive(Clone, Copy)]
pub struct FeatureDefinition {
    pub name: &'static str,
    /// Value names, indexed by number. Unused numbers have an empty name.
    pub values: &'static [&'static str],
}

/// The fields of `google.protobuf.FeatureSet`, ordered by number starting at 1.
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

const BOOLEAN: &[&str] = &["false", "true"];

/// The fields of `pb.JavaFeatures`, ordered by number starting at 1.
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

// Feature values, as indices into the `values` lists above. `PLACEHOLDER` is the zero value of each
// enum, such as `FIELD_PRESENCE_UNKNOWN` or `ENUM_TYPE_UNKNOWN`.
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

/// An element's resolved features.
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

    /// Applies an element's encoded `FeatureSet` on top of the inherited features in `self`.
    /// Ignores features and values unknown to the reference runtime.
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

/// The visibility of messages and enums declared without `export` or `local`.
#[derive(Clone, Copy)]
pub struct DefaultVisibility {
    pub top_level: Visibility,
    pub nested: Visibility,
}

impl DefaultVisibility {
    /// Resolves the file's `default_symbol_visibility` feature, falling back to the edition's
    /// default.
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

/// Returns the first feature in `encoded` that the contract does not cover, if any.
pub fn unsupported(encoded: &[u8]) -> Option<Box<Unsupported>> {
    let settings = read_feature_set(encoded);
    if settings.is_empty() {
        return None;
    }
    let detail = describe_unsupported(&settings)?;
    Some(Box::new(Unsupported::Feature(detail)))
}

/// Returns the broker's error message for the first unsupported setting, if any. The order of the
/// checks is part of the contract ("Feature sets").
fn describe_unsupported(settings: &[FeatureSetting]) -> Option<String> {
    use FeatureFamily::{Core, Java};

    if let Some(number) = smallest_unrecognized(settings, Core) {
        return Some(format!("unknown FeatureSet field {number}"));
    }

    // Features that affect decoding, which come first in `FEATURES`, must not be set to a
    // placeholder such as `ENUM_TYPE_UNKNOWN`.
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

/// Returns the lowest field number whose feature or value is unknown to the reference runtime.
fn smallest_unrecognized(settings: &[FeatureSetting], family: FeatureFamily) -> Option<u32> {
    settings
        .iter()
        .filter(|setting| setting.family == family && setting.value.is_none())
        .map(|setting| setting.number)
        .min()
}

/// Returns a feature's effective value: the last one recognized by the reference runtime.
fn last_value(settings: &[FeatureSetting], family: FeatureFamily, number: u32) -> Option<usize> {
    settings
        .iter()
        .rev()
        .filter(|setting| setting.family == family && setting.number == number)
        .find_map(|setting| setting.value)
}

/// A single entry in an encoded feature set.
struct FeatureSetting {
    family: FeatureFamily,
    /// The feature's field number within `family`.
    number: u32,
    /// `None` if the reference runtime does not recognize the feature or its value.
    value: Option<usize>,
}

impl FeatureSetting {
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
    /// Looks up a known feature by field number.
    fn feature(self, number: u32) -> Option<&'static FeatureDefinition> {
        let index = number.checked_sub(1)? as usize;
        match self {
            Self::Core => FEATURES.get(index),
            Self::Java => JAVA_FEATURES.get(index),
        }
    }
}

impl FeatureDefinition {
    /// Decodes a value of this feature. Returns `None` if the reference runtime does not recognize
    /// it.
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

/// Decodes the settings in a `FeatureSet` in order, including nested Java features.
fn read_feature_set(encoded: &[u8]) -> Vec<FeatureSetting> {
    let mut settings = Vec::new();
    // Stop at malformed data, which compilers never emit.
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
