//! Reads the files of an image through serde, which serves both JSON and YAML.
//!
//! Two thirds of an image are source locations. As dynamic messages, each takes a kilobyte, so they are read into plain
//! structs, and prost-reflect only gets the other keys of a file.

use std::fmt;

use prost_reflect::prost::Message;
use prost_reflect::prost_types::source_code_info::Location;
use prost_reflect::prost_types::{FileDescriptorProto, SourceCodeInfo};
use prost_reflect::{DeserializeOptions, DynamicMessage, MessageDescriptor};
use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{
    DeserializeSeed, Deserializer, Error, IntoDeserializer, MapAccess, SeqAccess, Visitor,
};

pub struct ImageFile {
    pub descriptor: DynamicMessage,
    /// An encoded `FileDescriptorProto` that has only the source locations which `descriptor` lacks.
    pub locations: Vec<u8>,
}

/// Reads an image, whose only key has the list of its files.
#[derive(Clone, Copy)]
pub struct ImageReader<'a> {
    /// `FileDescriptorProto`.
    pub file: &'a MessageDescriptor,
    pub options: &'a DeserializeOptions,
}

struct ListReader<'a>(ImageReader<'a>);

struct FileReader<'a>(ImageReader<'a>);

/// The keys of a file, except for its source locations.
struct WithoutLocations<'a, A> {
    keys: A,
    locations: &'a mut Vec<u8>,
}

#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "lowercase")]
enum ImageKey {
    File,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Locations {
    location: Vec<SourceLocation>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct SourceLocation {
    path: Vec<i32>,
    span: Vec<i32>,
    #[serde(alias = "leadingComments")]
    leading_comments: Option<String>,
    #[serde(alias = "trailingComments")]
    trailing_comments: Option<String>,
    #[serde(alias = "leadingDetachedComments")]
    leading_detached_comments: Vec<String>,
}

impl<'de> Visitor<'de> for ImageReader<'_> {
    type Value = Vec<ImageFile>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an image")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut keys: A) -> Result<Self::Value, A::Error> {
        let mut files = None;
        while let Some(ImageKey::File) = keys.next_key()? {
            if files
                .replace(keys.next_value_seed(ListReader(self))?)
                .is_some()
            {
                return Err(Error::duplicate_field("file"));
            }
        }
        Ok(files.unwrap_or_default())
    }
}

impl<'de> DeserializeSeed<'de> for ListReader<'_> {
    type Value = Vec<ImageFile>;

    fn deserialize<D: Deserializer<'de>>(self, list: D) -> Result<Self::Value, D::Error> {
        list.deserialize_seq(self)
    }
}

impl<'de> Visitor<'de> for ListReader<'_> {
    type Value = Vec<ImageFile>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list of files")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        std::iter::from_fn(|| items.next_element_seed(FileReader(self.0)).transpose()).collect()
    }
}

impl<'de> DeserializeSeed<'de> for FileReader<'_> {
    type Value = ImageFile;

    fn deserialize<D: Deserializer<'de>>(self, file: D) -> Result<ImageFile, D::Error> {
        file.deserialize_map(self)
    }
}

impl<'de> Visitor<'de> for FileReader<'_> {
    type Value = ImageFile;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a file")
    }

    fn visit_map<A: MapAccess<'de>>(self, keys: A) -> Result<ImageFile, A::Error> {
        let ImageReader { file, options } = self.0;
        let mut locations = Vec::new();
        let rest = MapAccessDeserializer::new(WithoutLocations {
            keys,
            locations: &mut locations,
        });
        let descriptor = DynamicMessage::deserialize_with_options(file.clone(), rest, options)?;
        Ok(ImageFile {
            descriptor,
            locations,
        })
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for WithoutLocations<'_, A> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, A::Error> {
        while let Some(key) = self.keys.next_key::<String>()? {
            if !matches!(key.as_str(), "sourceCodeInfo" | "source_code_info") {
                return seed.deserialize(key.into_deserializer()).map(Some);
            }
            let locations: Option<Locations> = self.keys.next_value()?;
            *self.locations = locations.map(Locations::encode).unwrap_or_default();
        }
        Ok(None)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, A::Error> {
        self.keys.next_value_seed(seed)
    }
}

impl Locations {
    fn encode(self) -> Vec<u8> {
        let locations = self.location.into_iter().map(|location| Location {
            path: location.path,
            span: location.span,
            leading_comments: location.leading_comments,
            trailing_comments: location.trailing_comments,
            leading_detached_comments: location.leading_detached_comments,
        });
        let file = FileDescriptorProto {
            source_code_info: Some(SourceCodeInfo {
                location: locations.collect(),
            }),
            ..FileDescriptorProto::default()
        };
        file.encode_to_vec()
    }
}
