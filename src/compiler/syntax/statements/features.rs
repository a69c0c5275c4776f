//! Parses the `features` option used by editions.
//!
//! Descriptors store features as an encoded `google.protobuf.FeatureSet`. The parser produces the
//! same encoding, so later stages can treat source files and descriptor sets identically.

use itertools::Itertools;
use prost_reflect::prost::encoding::{bytes, uint64};

use crate::compiler::descriptor::EncodedFeatures;
use crate::compiler::descriptor::features::{
    EDITION_2023, FEATURES, FeatureDefinition, FeatureFamily, JAVA, JAVA_FEATURES,
};
use crate::compiler::descriptor::numbers::feature_set;
use crate::compiler::descriptor::options::OptionValue;
use crate::compiler::syntax::parser::Parser;
use crate::compiler::syntax::span::Span;
use crate::compiler::syntax::value::{MAX_OPTION_VALUES, OptionAssignment};

/// The number of leading [`FEATURES`] that are retained in descriptors. The rest are compile-time
/// only.
const RUNTIME_FEATURES: usize = 6;

/// A placeholder field number for features of unknown languages, and for unknown Java feature names
/// and values. No real feature uses it.
const UNKNOWN_FIELD: u32 = 10;

const SYNTAX_HELP: &str = "write `features.name = VALUE`";

impl Parser<'_> {
    /// Encodes a `features` option into `features`, reporting any errors.
    ///
    /// `span` covers the whole option, and `text` is everything after the word `features`:
    ///
    /// ```proto
    /// features.field_presence = IMPLICIT
    /// features.(pb.java).utf8_validation = VERIFY
    /// features = { enum_type: CLOSED }
    /// ```
    pub(super) fn encode_features_option(
        &mut self,
        span: Span,
        text: &[u8],
        features: &mut EncodedFeatures,
    ) {
        if self.edition < EDITION_2023 {
            let help = "start the file with `edition = \"2023\";`, or remove the option";
            self.report_and_continue(span, "features require editions", help);
            return;
        }
        let mut values_left = MAX_OPTION_VALUES;
        let Some(assignment) = OptionAssignment::parse(text, &mut values_left) else {
            self.report_and_continue(span, "invalid `features` option", SYNTAX_HELP);
            return;
        };

        for value in assignment.into_values() {
            match encode_features(&value, FeatureFamily::Core) {
                Ok(encoded) => features.extend(&encoded),
                Err(error) => self.report_and_continue(span, error.message, &error.help),
            }
        }
    }
}

struct InvalidFeature {
    message: String,
    help: String,
}

impl InvalidFeature {
    fn unknown_name(name: &str) -> Self {
        let runtime_features = FEATURES.iter().take(RUNTIME_FEATURES);
        let names = runtime_features.map(|feature| feature.name).join(", ");
        Self {
            message: format!("unknown feature `{name}`"),
            help: format!("valid features are {names}"),
        }
    }

    fn unknown_value(feature: &FeatureDefinition) -> Self {
        let known_values = feature.values.iter().filter(|name| !name.is_empty());
        // Do not suggest the feature's first value, which is a placeholder such as
        // `ENUM_TYPE_UNKNOWN`.
        let choices = known_values.skip(1).join(" or ");
        Self {
            message: format!("unknown value for `{}`", feature.name),
            help: format!("write {choices}"),
        }
    }
}

/// Encodes a value such as `{ enum_type: CLOSED }` as a `google.protobuf.FeatureSet` or its Java
/// extension, depending on `family`.
fn encode_features(value: &OptionValue, family: FeatureFamily) -> Result<Vec<u8>, InvalidFeature> {
    let OptionValue::Message(fields) = value else {
        return Err(InvalidFeature {
            message: "expected `{`".to_owned(),
            help: SYNTAX_HELP.to_owned(),
        });
    };

    let mut encoded = Vec::new();
    for (name, value) in fields {
        if name == "(pb.java)" {
            let java_features = encode_features(value, FeatureFamily::Java)?;
            bytes::encode(JAVA, &java_features, &mut encoded);
        } else if name.starts_with('(') {
            // For the features of other languages, such as `(pb.cpp)`, it only matters that they
            // are set, so encode an empty message.
            bytes::encode(language_number(name), &Vec::new(), &mut encoded);
        } else {
            match family {
                FeatureFamily::Core => encode_core_feature(name, value, &mut encoded)?,
                FeatureFamily::Java => encode_java_feature(name, value, &mut encoded),
            }
        }
    }
    Ok(encoded)
}

/// Appends a `google.protobuf.FeatureSet` field, such as `enum_type = CLOSED`, to `encoded`.
/// Rejects unknown names, and unknown values of runtime features.
fn encode_core_feature(
    name: &str,
    value: &OptionValue,
    encoded: &mut Vec<u8>,
) -> Result<(), InvalidFeature> {
    let Some((field_number, feature)) = find_feature(&FEATURES, name) else {
        return Err(InvalidFeature::unknown_name(name));
    };

    let is_only_for_compilers = field_number as usize > RUNTIME_FEATURES;
    if is_only_for_compilers {
        // The linker needs `default_symbol_visibility`. Other compile-time features are dropped.
        if field_number == feature_set::DEFAULT_SYMBOL_VISIBILITY
            && let Some(number) = value_number(feature, value)
            && number < feature.values.len() as u64
        {
            uint64::encode(field_number, &number, encoded);
        }
        return Ok(());
    }

    let Some(number) = value_number(feature, value) else {
        return Err(InvalidFeature::unknown_value(feature));
    };
    uint64::encode(field_number, &number, encoded);
    Ok(())
}

/// Appends a `pb.JavaFeatures` field to `encoded`. Unknown names and values are accepted for
/// forward compatibility.
fn encode_java_feature(name: &str, value: &OptionValue, encoded: &mut Vec<u8>) {
    if let Some((field_number, feature)) = find_feature(&JAVA_FEATURES, name)
        && let Some(number) = value_number(feature, value)
    {
        uint64::encode(field_number, &number, encoded);
    } else {
        uint64::encode(UNKNOWN_FIELD, &0, encoded);
    }
}

/// Looks up a feature's field number and definition by name. `features` must be ordered by field
/// number, starting at 1.
fn find_feature<'table>(
    features: &'table [FeatureDefinition],
    name: &str,
) -> Option<(u32, &'table FeatureDefinition)> {
    (1..)
        .zip(features)
        .find(|(_, feature)| feature.name == name)
}

/// Resolves a feature value to its number. Returns `None` unless it is a known name or an integer.
fn value_number(feature: &FeatureDefinition, value: &OptionValue) -> Option<u64> {
    let OptionValue::Word(word) = value else {
        return None;
    };
    for (number, name) in (0..).zip(feature.values) {
        if !name.is_empty() && name == word {
            return Some(number);
        }
    }
    word.parse().ok()
}

/// Returns the `google.protobuf.FeatureSet` extension number for a language other than Java. The
/// file defining the extension does not have to be imported.
fn language_number(extension: &str) -> u32 {
    match extension {
        "(pb.cpp)" => 1000,
        "(pb.go)" => 1002,
        "(pb.csharp)" => 1004,
        _ => UNKNOWN_FIELD,
    }
}

#[cfg(test)]
mod tests {
    use crate::compiler::syntax::parse;

    #[test]
    fn features_of_languages_are_known_without_their_file() {
        // Field 1001, length 2, containing field 2 = 2.
        let expected = [0xca, 0x3e, 2, 0x10, 2];

        for option in [
            "features.(pb.java).utf8_validation = VERIFY",
            "features.(.pb.java) = { utf8_validation: VERIFY }",
            "features = { [pb . java]: < utf8_validation: 2 > }",
        ] {
            let text = format!(
                "edition = \"2023\"; option {option}; \
                 message M {{ map<string, int32> m = 1 [{option}]; }}"
            );
            let parsed = parse("a.proto", text.as_bytes());
            assert_eq!(parsed.errors, [], "{option}");
            assert_eq!(parsed.file.features.as_bytes(), expected, "{option}");

            let map_entry = &parsed.file.messages[0].messages[0];
            for field in &map_entry.fields {
                assert_eq!(field.features.as_bytes(), expected, "{option}");
            }
        }
    }

    #[test]
    fn only_features_of_feature_set_have_to_be_known() {
        for option in [
            "features.enforce_naming_style = STYLE_LEGACY",
            "features.(pb.java).newer = 1",
            "features.(other.language).x.y = { a: 1 }",
            "features = { [other.language] { a: [1, 2] b < c: 'd' 'e' > }, enum_type: CLOSED }",
        ] {
            let errors = errors_of_file_option(option);
            assert!(errors.is_empty(), "{option}: {errors:?}");
        }

        assert_eq!(
            errors_of_file_option("features.presence = IMPLICIT"),
            ["unknown feature `presence`"]
        );
        assert_eq!(
            errors_of_file_option("features.utf8_validation = MAYBE"),
            ["unknown value for `utf8_validation`"]
        );
    }

    fn errors_of_file_option(option: &str) -> Vec<String> {
        let text = format!("edition = \"2024\"; option {option};");
        let errors = parse("a.proto", text.as_bytes()).errors;
        errors.into_iter().map(|error| error.message).collect()
    }
}
