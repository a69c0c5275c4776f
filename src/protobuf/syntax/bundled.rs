//! The files that are part of `protoc`, for sources that import them.
//!
//! They have the same declarations as in `protoc` 36.2, but no comments and few options.

/// The source of the file with this import path, such as `google/protobuf/any.proto`.
pub fn bundled(path: &str) -> Option<&'static str> {
    let name = path.strip_prefix("google/protobuf/")?;
    FILES.iter().find(|file| file.0 == name).map(|file| file.1)
}

/// The import paths of all bundled files.
#[cfg(test)]
pub fn bundled_paths() -> impl Iterator<Item = String> {
    FILES
        .iter()
        .map(|file| format!("google/protobuf/{}", file.0))
}

/// Pairs the names of files with their texts.
macro_rules! files {
($($name:literal)*) => { &[$((concat!($name, ".proto"), include_str!(concat!("bundled/", $name, ".proto")))),*] };
}

static FILES: &[(&str, &str)] = files! {
    "any" "api" "c_sharp_features" "compiler/plugin" "cpp_features" "cpp_file_options" "cpp_options"
    "descriptor" "duration" "empty" "field_mask" "go_features" "java_features" "json_enumvalue_options"
    "json_options" "source_context" "struct" "timestamp" "type" "wrappers"
};

/// The import path of the file that declares a top-level message or enum, such as `google.protobuf.Any`.
pub fn bundled_path_of_type(name: &str) -> Option<String> {
    let name = name
        .trim_start_matches('.')
        .strip_prefix("google.protobuf.")?;
    let declares = |text: &str| {
        ["message", "enum"]
            .iter()
            .any(|it| text.contains(&format!("\n{it} {name} {{")))
    };
    FILES
        .iter()
        .find(|file| declares(file.1))
        .map(|file| format!("google/protobuf/{}", file.0))
}
