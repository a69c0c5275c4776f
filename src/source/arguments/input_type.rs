//! Supported input formats.

use std::ffi::OsStr;
use std::path::Path;

use crate::lang::Language;
use crate::model::{Choice, parse_by_name};
use crate::vfs::{is_file_of_type, is_macos_metadata};

const SET_EXTENSIONS: [&str; 7] = [
    "binpb", "pb", "desc", "protoset", "protobin", "bin", "txtpb",
];

/// The format of an input.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum InputType {
    /// A `.proto` source.
    Proto,
    /// A `FileDescriptorSet` or a buf image, in any encoding and compression that buf writes.
    DescriptorSet,
    /// Native schema data, a JSON object that contains a descriptor set.
    Native,
    /// A registry response with one version or several.
    Registry,
    /// An Avro schema, a protocol or IDL.
    Avro,
    /// A JSON Schema, in JSON or YAML.
    JsonSchema,
}

impl Choice for InputType {}
parse_by_name!(InputType);

/// Whether `path` has the extension of a supported input type.
pub fn is_input_name(path: &Path) -> bool {
    InputType::of_name(path).is_some() && !is_macos_metadata(path)
}

pub fn is_set_name(path: &Path) -> bool {
    InputType::of_name(path) == Some(InputType::DescriptorSet)
}

impl InputType {
    /// Returns the schema language of a source format, or `None` for descriptor sets and registry
    /// data.
    pub(crate) fn language(self) -> Option<Language> {
        match self {
            Self::Proto => Some(Language::Protobuf),
            Self::Avro => Some(Language::Avro),
            Self::JsonSchema => Some(Language::JsonSchema),
            Self::DescriptorSet | Self::Native | Self::Registry => None,
        }
    }

    /// Infers the type from the file extension. A plain `.yaml` file is no input unless it is named, because
    /// nearly all of them are something else.
    pub(crate) fn of_name(path: &Path) -> Option<Self> {
        if let Some(language) = Language::of(path) {
            let mut types = <Self as strum::VariantArray>::VARIANTS.iter().copied();
            return types.find(|input| input.language() == Some(language));
        }
        match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "json" => Some(Self::Native),
            "gz" | "zst" => {
                let inner = Path::new(path.file_stem()?).extension()?.to_str()?;
                let is_image = SET_EXTENSIONS.contains(&inner) || matches!(inner, "json" | "yaml");
                is_image.then_some(Self::DescriptorSet)
            }
            other => SET_EXTENSIONS
                .contains(&other)
                .then_some(Self::DescriptorSet),
        }
    }
}

/// Returns the name of an input without its extensions: `v1.2` for `v1.2.proto` and for `v1.2.binpb.gz`.
pub fn input_stem(path: &Path) -> Option<&OsStr> {
    let stem = path.file_stem()?;
    if is_file_of_type(path, ".gz") || is_file_of_type(path, ".zst") {
        return Path::new(stem).file_stem();
    }
    Some(stem)
}
