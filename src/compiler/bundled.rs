//! Bundled copies of the `.proto` files that ship with `protoc`.
//!
//! Their declarations match `protoc` 36.2, with comments and most options stripped.

/// The import path prefix shared by all bundled files.
const DIRECTORY: &str = "google/protobuf/";

/// Returns the source of the bundled file with this import path, such as
/// `google/protobuf/any.proto`.
pub fn bundled(path: &str) -> Option<&'static str> {
    bundled_by_name(path.strip_prefix(DIRECTORY)?)
}

/// Like [`bundled`], for a path without its directory, such as `any.proto`.
pub fn bundled_by_name(name: &str) -> Option<&'static str> {
    let file = FILES.iter().find(|file| file.name == name)?;
    Some(file.text)
}

/// Returns the import path of the bundled file that declares a top-level message or enum, such as
/// `google.protobuf.Any`.
pub fn bundled_path_of_type(full_name: &str) -> Option<String> {
    let full_name = full_name.trim_start_matches('.');
    let name = full_name.strip_prefix("google.protobuf.")?;
    let file = FILES.iter().find(|file| file.declares(name))?;
    Some(file.import_path())
}

#[cfg(test)]
pub fn bundled_paths() -> impl Iterator<Item = String> {
    FILES.iter().map(BundledFile::import_path)
}

/// A `.proto` file embedded in the binary.
struct BundledFile {
    /// The import path without [`DIRECTORY`].
    name: &'static str,
    text: &'static str,
}

impl BundledFile {
    fn import_path(&self) -> String {
        format!("{DIRECTORY}{}", self.name)
    }

    /// Whether the file declares a top-level message or enum called `name`. Nested types are
    /// indented, so they never match.
    fn declares(&self, name: &str) -> bool {
        self.text.contains(&format!("\nmessage {name} {{"))
            || self.text.contains(&format!("\nenum {name} {{"))
    }
}

macro_rules! include_proto {
    ($name:literal) => {
        BundledFile {
            name: $name,
            text: include_str!(concat!("bundled/", $name)),
        }
    };
}

static FILES: &[BundledFile] = &[
    include_proto!("any.proto"),
    include_proto!("api.proto"),
    include_proto!("c_sharp_features.proto"),
    include_proto!("compiler/plugin.proto"),
    include_proto!("cpp_features.proto"),
    include_proto!("cpp_file_options.proto"),
    include_proto!("cpp_options.proto"),
    include_proto!("descriptor.proto"),
    include_proto!("duration.proto"),
    include_proto!("empty.proto"),
    include_proto!("field_mask.proto"),
    include_proto!("go_features.proto"),
    include_proto!("java_features.proto"),
    include_proto!("json_enumvalue_options.proto"),
    include_proto!("json_options.proto"),
    include_proto!("source_context.proto"),
    include_proto!("struct.proto"),
    include_proto!("timestamp.proto"),
    include_proto!("type.proto"),
    include_proto!("wrappers.proto"),
];
