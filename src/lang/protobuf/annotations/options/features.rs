//! The `features` option, whose fields are treated as separate options.
//!
//! A declaration that does not set a feature inherits it from the enclosing declaration, and
//! ultimately from the edition's defaults.

use super::OptionValue;
use super::value::ValuesByName;
use crate::compiler::descriptor::features::{
    EDITION_2023, EDITION_2024, EDITION_2026, PROTO2, PROTO3,
};
use crate::compiler::schema::{ElementId, Pool};

pub(super) const OPTION: &str = "features";

/// The feature that controls which types are visible to other files.
pub(super) const DEFAULT_VISIBILITY: &str = "features.default_symbol_visibility";

/// The features that the linker resolves into field and enum attributes.
pub(super) const RESOLVED_BY_LINKER: [&str; 7] = [
    "features.field_presence",
    "features.enum_type",
    "features.repeated_field_encoding",
    "features.utf8_validation",
    "features.message_encoding",
    "features.(pb.java).legacy_closed_enum",
    "features.(pb.java).utf8_validation",
];

/// The features that `protoc` strips from descriptors by default.
pub(super) const ONLY_FOR_COMPILERS: [&str; 3] = [
    "features.enforce_naming_style",
    "features.enforce_proto_limits",
    DEFAULT_VISIBILITY,
];

/// The maximum size, in bytes, of an enclosing declaration's options when resolving inherited
/// features. The options are reparsed for every nested declaration whose features differ.
const MAX_ENCLOSING_SIZE: usize = 8 * 1024;

/// Returns a feature's defaults, each with the edition that introduced it. The list is empty for an
/// unknown feature.
fn defaults(feature: &str) -> &'static [(i32, &'static str)] {
    match feature.strip_prefix("features.").unwrap_or_default() {
        "field_presence" => &[
            (PROTO2, "EXPLICIT"),
            (PROTO3, "IMPLICIT"),
            (EDITION_2023, "EXPLICIT"),
        ],
        "enum_type" => &[(PROTO2, "CLOSED"), (PROTO3, "OPEN")],
        "repeated_field_encoding" => &[(PROTO2, "EXPANDED"), (PROTO3, "PACKED")],
        "utf8_validation" => &[(PROTO2, "NONE"), (PROTO3, "VERIFY")],
        "message_encoding" => &[(PROTO2, "LENGTH_PREFIXED")],
        "json_format" => &[(PROTO2, "LEGACY_BEST_EFFORT"), (PROTO3, "ALLOW")],
        "enforce_naming_style" => &[
            (PROTO2, "STYLE_LEGACY"),
            (EDITION_2024, "STYLE2024"),
            (EDITION_2026, "STYLE2026"),
        ],
        "default_symbol_visibility" => &[
            (PROTO2, "EXPORT_ALL"),
            (EDITION_2024, "EXPORT_TOP_LEVEL"),
            (EDITION_2026, "STRICT"),
        ],
        "enforce_proto_limits" => &[
            (PROTO2, "LEGACY_NO_EXPLICIT_LIMITS"),
            (EDITION_2026, "PROTO_LIMITS2026"),
        ],
        "(pb.cpp).legacy_closed_enum"
        | "(pb.java).legacy_closed_enum"
        | "(pb.go).legacy_unmarshal_json_enum" => &[(PROTO2, "true"), (PROTO3, "false")],
        "(pb.cpp).string_type" => &[(PROTO2, "STRING"), (EDITION_2024, "VIEW")],
        "(pb.cpp).enum_name_uses_string_view" => &[(PROTO2, "false"), (EDITION_2024, "true")],
        "(pb.cpp).repeated_type" => &[(PROTO2, "LEGACY")],
        "(pb.csharp).nullable_reference_types" | "(pb.java).large_enum" => &[(PROTO2, "false")],
        "(pb.go).api_level" => &[
            (PROTO2, "API_LEVEL_UNSPECIFIED"),
            (EDITION_2024, "API_OPAQUE"),
        ],
        "(pb.go).strip_enum_prefix" => &[(PROTO2, "STRIP_ENUM_PREFIX_KEEP")],
        "(pb.go).optimize_mode" => &[(PROTO2, "OPTIMIZE_MODE_UNSPECIFIED")],
        "(pb.java).utf8_validation" => &[(PROTO2, "DEFAULT")],
        "(pb.java).use_old_outer_classname_default" => &[(PROTO2, "true"), (EDITION_2024, "false")],
        "(pb.java).nest_in_file_class" => &[(PROTO2, "LEGACY"), (EDITION_2024, "NO")],
        _ => &[],
    }
}

/// Whether a feature has the same name in sources and descriptors.
pub(super) fn is_known(feature: &str) -> bool {
    !defaults(feature).is_empty()
}

/// Splits the values of `features` into individual features, with names such as
/// `features.json_format` and `features.(pb.go).api_level`.
pub(super) fn split(feature_sets: Vec<OptionValue>) -> ValuesByName {
    let mut features = ValuesByName::new();
    let mut add = |name: String, value| features.entry(name).or_default().push(value);

    for feature_set in feature_sets {
        let OptionValue::Message(fields) = feature_set else {
            add(OPTION.to_owned(), feature_set);
            continue;
        };
        for (name, value) in fields {
            let OptionValue::Message(of_language) = value else {
                add(format!("{OPTION}.{name}"), value);
                continue;
            };
            for (inner_name, inner_value) in of_language {
                add(format!("{OPTION}.{name}.{inner_name}"), inner_value);
            }
        }
    }
    features
}

/// The feature values that a declaration inherits.
pub(super) struct InheritedFeatures {
    /// The options of the enclosing declarations, innermost first.
    enclosing: Vec<OptionValue>,
    /// The edition that supplies the feature defaults. `None` if an enclosing declaration's options
    /// are too large to parse, since they might override the defaults.
    edition: Option<i32>,
}

impl InheritedFeatures {
    /// Parses the options of the declarations that enclose `declaration`.
    pub(super) fn of(pool: &Pool, declaration: ElementId) -> Self {
        let mut inherited = Self {
            enclosing: Vec::new(),
            edition: Some(pool[pool.file(declaration)].edition),
        };

        let mut inner = declaration;
        while let Some(outer) = pool.enclosing(inner) {
            let options = pool.options(outer);
            if options.as_written().unwrap_or_default().len() > MAX_ENCLOSING_SIZE {
                inherited.edition = None;
                break;
            }
            inherited.enclosing.push(options.read());
            inner = outer;
        }
        inherited
    }

    /// Returns the inherited value of a feature, if it can be determined.
    pub(super) fn get(&self, feature: &str) -> Option<OptionValue> {
        let mut written = self.enclosing.iter().map(|options| options.get(feature));
        if let Some(value) = written.find(|value| value.is_set()) {
            return Some(value.clone());
        }

        let edition = self.edition?;
        let (_, default) = defaults(feature)
            .iter()
            .rfind(|(since, _)| *since <= edition)?;
        Some(OptionValue::Word((*default).to_owned()))
    }
}
