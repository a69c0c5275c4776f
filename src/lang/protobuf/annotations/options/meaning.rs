//! Classifies options by their effect.

use super::client_library;
use super::features::{DEFAULT_VISIBILITY, RESOLVED_BY_LINKER};
use crate::compiler::descriptor::options::{Behaviors, HTTP, without_parentheses};

/// The option that sets the JSON name of an enum value.
pub const ENUM_VALUE_JSON: &str = "(pb.enumvalue.json)";

/// The effect of changing an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OptionMeaning {
    /// Has no effect on compatibility.
    Harmless,
    /// Only affects field and enum attributes, which are compared separately.
    Resolved,
    /// Can break compilation. Holds a description of the affected code, such as `Go code`.
    GeneratedCode(&'static str),
    /// Controls whether a method can be retried or called with `GET`.
    Idempotency,
    /// Maps HTTP requests to a method.
    Route,
    /// Specifies how clients and servers treat a field (AIP-203).
    Behavior,
    /// Constrains the set of valid values.
    Validation,
    /// Shapes the client libraries that Google's generators produce.
    ClientLibrary,
    Unknown,
}

/// The built-in options that change neither data nor the interface of generated code.
const HARMLESS: [&str; 8] = [
    "allow_alias",
    "deprecated_legacy_json_field_conflicts",
    "features.enforce_naming_style",
    "features.enforce_proto_limits",
    "java_generate_equals_and_hash",
    // `java_string_check_utf8` is already compared as a field attribute.
    "java_string_check_utf8",
    "lazy",
    "unverified_lazy",
];

/// Packages whose options only affect documentation.
const DOCUMENTATION_PACKAGES: [&str; 5] = [
    "gnostic.openapi.v3.",
    "grpc.gateway.protoc_gen_openapiv2.options.",
    "grpc.gateway.protoc_gen_openapiv3.options.",
    "grpc.gateway.protoc_gen_swagger.options.",
    "openapi.v3.",
];

/// Classifies an option by its property name, such as `go_package`, `(acme.auth)` or
/// `features.(pb.go).api_level`.
pub fn meaning(option: &str) -> OptionMeaning {
    if HARMLESS.contains(&option) {
        return OptionMeaning::Harmless;
    }
    if RESOLVED_BY_LINKER.contains(&option) {
        return OptionMeaning::Resolved;
    }
    if let Some(code) = affected_code(option) {
        return OptionMeaning::GeneratedCode(code);
    }

    match option {
        "idempotency_level" => OptionMeaning::Idempotency,
        HTTP => OptionMeaning::Route,
        ENUM_VALUE_JSON => OptionMeaning::Resolved,
        _ if client_library::has_promises(option) => OptionMeaning::ClientLibrary,
        Behaviors::OPTION_NAME => OptionMeaning::Behavior,
        "(validate.rules)"
        | "(validate.required)"
        | "(validate.disabled)"
        | "(validate.ignored)" => OptionMeaning::Validation,
        // `predefined` defines a validation rule, so it affects the fields that use the rule rather
        // than the annotated field.
        "(buf.validate.predefined)" => OptionMeaning::Unknown,
        _ if option.starts_with("(buf.validate.") => OptionMeaning::Validation,
        _ if is_documentation(option) => OptionMeaning::Harmless,
        _ => OptionMeaning::Unknown,
    }
}

fn is_documentation(option: &str) -> bool {
    let Some(name) = without_parentheses(option) else {
        return false;
    };
    DOCUMENTATION_PACKAGES
        .iter()
        .any(|package| name.starts_with(package))
}

/// Describes the code that may stop compiling if `option` changes.
fn affected_code(option: &str) -> Option<&'static str> {
    match option {
        "ctype" | "(pb.file.cpp)" => return Some("C++ code"),
        "jstype" => return Some("JavaScript and TypeScript code"),
        "optimize_for" | "no_standard_descriptor_accessor" => return Some("C++ and Java code"),
        DEFAULT_VISIBILITY => return Some("a schema"),
        _ => {}
    }

    // The remaining options have a language prefix: `go_package`, `features.(pb.go).api_level`.
    let (language, _) = match option.strip_prefix("features.(pb.") {
        Some(feature) => feature.split_once(')')?,
        None => option.split_once('_')?,
    };
    match language {
        "cc" | "cpp" => Some("C++ code"),
        "csharp" => Some("C# code"),
        "go" => Some("Go code"),
        "java" | "java_mutable" => Some("Java and Kotlin code"),
        "objc" => Some("Objective-C code"),
        "php" => Some("PHP code"),
        "py" | "python" => Some("Python code"),
        "ruby" => Some("Ruby code"),
        "swift" => Some("Swift code"),
        _ => None,
    }
}
