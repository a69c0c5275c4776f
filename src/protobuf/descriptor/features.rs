//! Syntaxes, editions and features: how they affect the way values are read, and which of them the contract does not
//! cover (contract, sections 4 and 6; Protobuf specification, "Feature Settings for Editions").

use super::types::FileDescriptor;
use super::wire::{WireReader, WireValue, to_int32};

/// The number of proto2 in `google.protobuf.Edition`.
pub const PROTO2: i32 = 998;
/// The number of proto3.
pub const PROTO3: i32 = 999;
/// The first edition, which replaced labels and groups with features.
pub const EDITION_2023: i32 = 1000;
/// The second edition.
pub const EDITION_2024: i32 = 1001;
/// The latest edition. `protoc` and the reference runtime build it, but the contract does not cover it.
pub const EDITION_2026: i32 = 1002;

/// The syntaxes and editions that the contract covers, as [`dialect`] names them.
pub const COVERED: [&str; 4] = ["proto2", "proto3", "edition 2023", "edition 2024"];

/// A construct that the contract does not cover. It leaves a comparison undecided.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unsupported {
    /// The syntax of a file as written, which may be empty, and the number of its `google.protobuf.Edition`, or 0.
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
pub const EDITIONS: [(i32, &str); 14] = [
    (0, "EDITION_UNKNOWN"),
    (1, "EDITION_1_TEST_ONLY"),
    (2, "EDITION_2_TEST_ONLY"),
    (900, "EDITION_LEGACY"),
    (PROTO2, "EDITION_PROTO2"),
    (PROTO3, "EDITION_PROTO3"),
    (EDITION_2023, "EDITION_2023"),
    (EDITION_2024, "EDITION_2024"),
    (EDITION_2026, "EDITION_2026"),
    (9999, "EDITION_UNSTABLE"),
    (99_997, "EDITION_99997_TEST_ONLY"),
    (99_998, "EDITION_99998_TEST_ONLY"),
    (99_999, "EDITION_99999_TEST_ONLY"),
    (i32::MAX, "EDITION_MAX"),
];

/// The name of a `google.protobuf.Edition`.
fn edition_name(number: i32) -> &'static str {
    EDITIONS
        .iter()
        .find(|(known, _)| *known == number)
        .map_or("EDITION_UNKNOWN", |(_, name)| name)
}

/// The edition whose defaults apply to a file: [`PROTO2`], [`PROTO3`] or [`EDITION_2023`]. For every feature that
/// matters to readers, later editions have the defaults of 2023.
pub fn edition_of(file: &FileDescriptor<'_>) -> i32 {
    match (&*file.syntax, file.edition) {
        ("editions", Some(PROTO2)) => PROTO2,
        ("editions", Some(PROTO3)) | ("proto3", _) => PROTO3,
        ("editions", _) => EDITION_2023,
        _ => PROTO2,
    }
}

/// The name of the file's edition if the reference runtime refuses to build it (contract, section 4).
pub fn refused_edition(file: &FileDescriptor<'_>) -> Option<&'static str> {
    let edition = file.edition.unwrap_or(0);
    let is_built = matches!(edition, PROTO2..=EDITION_2026 | 9999);
    (file.syntax == "editions" && !is_built).then(|| edition_name(edition))
}

/// The file's syntax and edition, if the contract does not cover them.
pub fn unsupported_language(file: &FileDescriptor<'_>) -> Option<Unsupported> {
    match (&*file.syntax, file.edition) {
        ("" | "proto2" | "proto3", None) | ("editions", Some(EDITION_2023 | EDITION_2024)) => None,
        (syntax, it) => Some(Unsupported::Language {
            syntax: syntax.into(),
            edition: it.unwrap_or(0),
        }),
    }
}

/// The usual name of the file's syntax or edition, such as `proto3` or `edition 2023`.
pub fn dialect(file: &FileDescriptor<'_>) -> String {
    match (&*file.syntax, file.edition) {
        ("editions", Some(edition)) => edition_name(edition).replace("EDITION_", "edition "),
        ("", None) => "proto2".to_owned(),
        (syntax, _) => unsupported_language(file).map_or(syntax.to_owned(), |it| it.to_string()),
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

/// The features of `google.protobuf.FeatureSet`, starting with number 1, and the names of their values, starting with
/// 0. The reference runtime does not know the values with an empty name.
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

/// The same for `pb.JavaFeatures`.
pub static JAVA_FEATURES: [FeatureDefinition; 5] = [
    FeatureDefinition {
        name: "legacy_closed_enum",
        values: &["false", "true"],
    },
    FeatureDefinition {
        name: "utf8_validation",
        values: &["UTF8_VALIDATION_UNKNOWN", "DEFAULT", "VERIFY"],
    },
    FeatureDefinition {
        name: "large_enum",
        values: &["false", "true"],
    },
    FeatureDefinition {
        name: "use_old_outer_classname_default",
        values: &["false", "true"],
    },
    FeatureDefinition {
        name: "nest_in_file_class",
        values: &["NEST_IN_FILE_CLASS_UNKNOWN", "NO", "YES", "LEGACY"],
    },
];

/// The field of `google.protobuf.FeatureSet` that contains the Java features.
pub const JAVA: u32 = 1001;

/// The features in an encoded feature set: for each, whether it is a Java feature, its number, and its value. The value
/// is `None` if the reference runtime does not know it.
fn settings(features: &[u8], is_java: bool) -> Vec<(bool, u32, Option<usize>)> {
    let known: &[FeatureDefinition] = if is_java { &JAVA_FEATURES } else { &FEATURES };
    let mut out = Vec::new();
    // Reading stops at malformed bytes, which no compiler writes.
    for (number, value) in WireReader::new(features).well_formed() {
        let names = known
            .get(number as usize - 1)
            .map_or(&[][..], |feature| feature.values);
        let value = match value {
            WireValue::Bytes(java) if number == JAVA && !is_java => {
                out.extend(settings(java, true));
                continue;
            }
            WireValue::Varint(value) if names == ["false", "true"] => Some(usize::from(value != 0)),
            WireValue::Varint(value) => usize::try_from(to_int32(value)).ok(),
            _ => None,
        };
        let is_known = |value: &usize| names.get(*value).is_some_and(|name| !name.is_empty());
        out.push((is_java, number, value.filter(is_known)));
    }
    out
}

/// The first feature in an encoded feature set that the contract does not cover.
pub fn unsupported(features: &[u8]) -> Option<Box<Unsupported>> {
    let settings = Some(settings(features, false)).filter(|it| !it.is_empty())?;
    let unknown = |java: bool| {
        let unknown = settings
            .iter()
            .filter(|(is_java, _, value)| *is_java == java && value.is_none());
        unknown.map(|(_, number, _)| *number).min()
    };
    let has_unknown_value = |java: bool, number: u32| {
        let mut values = settings
            .iter()
            .filter(|it| (it.0, it.1) == (java, number))
            .filter_map(|it| it.2);
        values.next_back() == Some(0)
    };
    let found = if let Some(number) = unknown(false) {
        format!("unknown FeatureSet field {number}")
    } else if let Some(number) = (1..=5).find(|number| has_unknown_value(false, *number)) {
        let FeatureDefinition { name, values } = FEATURES[number as usize - 1];
        format!("{name}={}", values[0])
    } else if let Some(number) = unknown(true) {
        format!("unknown Java feature field {number}")
    } else {
        has_unknown_value(true, 2)
            .then(|| "java.utf8_validation=UTF8_VALIDATION_UNKNOWN".to_owned())?
    };
    Some(Box::new(Unsupported::Feature(found)))
}

/// The features that apply to an element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    /// The defaults of [`PROTO2`], [`PROTO3`] or [`EDITION_2023`].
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

    /// The features that apply inside an element with an encoded feature set.
    #[must_use]
    pub fn merge(mut self, features: &[u8]) -> Self {
        for (is_java, number, value) in settings(features, false) {
            let Some(value) = value else { continue };
            match (is_java, number) {
                (false, 1) => (self.required, self.explicit) = (value == 3, value != 2),
                (false, 2) => self.closed = value == 2,
                (false, 3) => self.packed = value == 1,
                (false, 4) => self.utf8_validation = value == 2,
                (false, 5) => self.delimited = value == 2,
                (true, 1) => self.java_legacy_closed_enum = value == 1,
                (true, 2) => self.java_utf8_validation = value == 2,
                _ => {}
            }
        }
        self
    }
}
