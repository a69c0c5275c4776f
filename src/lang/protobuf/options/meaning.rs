//! What we know about the effect of an option, by its name.

use super::features::{DEFAULT_VISIBILITY, RESOLVED_BY_LINKER};
use crate::lang::protobuf::descriptor::options::{Behaviors, HTTP, without_parentheses};

/// Whom a change of an option can affect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OptionMeaning {
    /// Nobody.
    Harmless,
    /// It only matters through the attributes of fields and enums, which are compared on their own.
    Resolved,
    /// Those who compile something. This says what may break, such as `Go code`.
    GeneratedCode(&'static str),
    /// It says whether a method may be retried, and called with `GET`.
    Idempotency,
    /// It maps HTTP requests to a method.
    Route,
    /// It says how clients and servers treat a field (AIP-203).
    Behavior,
    /// It says which values are valid.
    Validation,
    /// We cannot know.
    Unknown,
}

/// The built-in options that change neither data nor the interface of generated code.
const HARMLESS: [&str; 8] = [
    "allow_alias",
    "deprecated_legacy_json_field_conflicts",
    "features.enforce_naming_style",
    "features.enforce_proto_limits",
    "java_generate_equals_and_hash",
    // Fields have its effect as an attribute.
    "java_string_check_utf8",
    "lazy",
    "unverified_lazy",
];

/// The packages of options that only end up in documentation.
const DOCUMENTATION_PACKAGES: [&str; 5] = [
    "gnostic.openapi.v3.",
    "grpc.gateway.protoc_gen_openapiv2.options.",
    "grpc.gateway.protoc_gen_openapiv3.options.",
    "grpc.gateway.protoc_gen_swagger.options.",
    "openapi.v3.",
];

/// Returns what a change of an option means. `option` is the name of its property, such as
/// `go_package`, `(acme.auth)` or `features.(pb.go).api_level`.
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
        Behaviors::OPTION_NAME => OptionMeaning::Behavior,
        "(validate.rules)"
        | "(validate.required)"
        | "(validate.disabled)"
        | "(validate.ignored)" => OptionMeaning::Validation,
        // It defines a rule, so it affects the fields that use the rule, and not its own.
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

/// Returns whose code may stop compiling if an option changes.
fn affected_code(option: &str) -> Option<&'static str> {
    match option {
        "ctype" | "(pb.file.cpp)" => return Some("C++ code"),
        "jstype" => return Some("JavaScript and TypeScript code"),
        "optimize_for" | "no_standard_descriptor_accessor" => return Some("C++ and Java code"),
        DEFAULT_VISIBILITY => return Some("a schema"),
        _ => {}
    }

    // All others start with their language: `go_package`, `features.(pb.go).api_level`.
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
