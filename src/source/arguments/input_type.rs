//! Supported input formats.

use std::path::Path;

use crate::lang::Language;
use crate::model::{Choice, parse_by_name};
use crate::vfs::is_macos_metadata;

/// The format of an input.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum InputType {
    /// A `.proto` source.
    Proto,
    /// An encoded `FileDescriptorSet`.
    DescriptorSet,
    /// Native schema data, a JSON object that contains a descriptor set.
    Native,
    /// A registry response with one version or several.
    Registry,
    /// An Avro schema, a protocol or IDL.
    Avro,
}

impl Choice for InputType {}
parse_by_name!(InputType);

/// Whether `path` has the extension of a supported input type.
pub fn is_input_name(path: &Path) -> bool {
    InputType::of_name(path).is_some() && !is_macos_metadata(path)
}

impl InputType {
    /// Returns the schema language of a source format, or `None` for descriptor sets and registry
    /// data.
    pub(crate) fn language(self) -> Option<Language> {
        match self {
            Self::Proto => Some(Language::Protobuf),
            Self::Avro => Some(Language::Avro),
            Self::DescriptorSet | Self::Native | Self::Registry => None,
        }
    }

    /// Infers the type from the file extension.
    pub(crate) fn of_name(path: &Path) -> Option<Self> {
        match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "proto" => Some(Self::Proto),
            "json" => Some(Self::Native),
            "avsc" | "avdl" | "avpr" => Some(Self::Avro),
            "binpb" | "pb" | "desc" | "protoset" | "protobin" | "bin" => Some(Self::DescriptorSet),
            _ => None,
        }
    }
}
