//! The schema of an image: `descriptor.proto`, buf's addition to it, and the image's own custom options.

use prost_reflect::prost::Message;
use prost_reflect::{DescriptorPool, MessageDescriptor};

use super::declarations::{self, ExtensionNumbers};
use super::files::ImageFile;

/// The compiled form of our `descriptor.proto`, which a test generates. The one in prost-reflect predates Editions.
const COMPILED: &[u8] = include_bytes!("schema.binpb");

/// The total size of the backups of a pool, as encoded descriptors. In memory, they take up to 100 times as much.
const MAX_COPIED: usize = 2 << 20;

/// How many files can declare options. In a pool, even an empty file takes over a kilobyte.
const MAX_FILES: usize = 40_000;

pub struct ImageSchema(DescriptorPool);

impl ImageSchema {
    pub fn new() -> Result<Self, String> {
        let pool = DescriptorPool::decode(COMPILED).map_err(|error| error.to_string())?;
        Ok(Self(pool))
    }

    /// Returns a message of `descriptor.proto`.
    pub fn message(&self, name: &str) -> Result<MessageDescriptor, String> {
        let message = self
            .0
            .get_message_by_name(&format!("google.protobuf.{name}"));
        message.ok_or_else(|| format!("`{name}` is not declared"))
    }

    /// Adds the declarations of an image, in which each of the `files` follows its imports. Any of its messages can be
    /// the value of an option, inside an `Any`.
    pub fn add_options_of(&mut self, files: Vec<ImageFile>) -> Result<(), String> {
        let mut taken = ExtensionNumbers::default();
        let (mut loaded, mut copied) = (COMPILED.len(), 0);
        for ImageFile { descriptor, .. } in files.into_iter().take(MAX_FILES) {
            let encoded = descriptor.encode_to_vec();
            drop(descriptor);
            let mut file = Message::decode(&encoded[..]).map_err(|error| error.to_string())?;
            let earlier_extensions = taken.len();
            declarations::reduce(&mut file, &self.0, &mut taken)?;

            // After a failure, prost-reflect still refers to the extensions of the file, and panics when it looks
            // for one. A backup costs a copy of the pool, so other files do without.
            let has_extensions = taken.len() > earlier_extensions;
            if has_extensions {
                copied += loaded;
            }
            let backup = (has_extensions && copied <= MAX_COPIED).then(|| self.0.clone());
            loaded += encoded.len();
            // A file fails if the image lacks its imports. That only matters if one of its options is used,
            // and the decoder then names that option.
            if let Err(error) = self.0.add_file_descriptor_proto(file)
                && has_extensions
            {
                self.0 = backup.ok_or_else(|| error.to_string())?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;
    use std::process::Command;

    use crate::compiler::bundled;

    const NAME: &str = "google/protobuf/descriptor.proto";

    /// What buf adds to each file: <https://buf.build/docs/reference/images/>.
    const BUF_EXTENSION: &str = "message FileDescriptorProto {
        message BufExtension {
          message Name { optional string remote = 1; optional string owner = 2; optional string repository = 3; }
          message Module { optional Name name = 1; optional string commit = 2; }
          optional bool is_import = 1;
          optional Module module_info = 2;
          optional bool is_syntax_unspecified = 3;
          repeated int32 unused_dependency = 4;
        }
        optional BufExtension buf_extension = 8042;";

    /// What buf 1.76 adds to the source locations in text format, always without its fields.
    const LOCATIONS_EXTENSION: &str = "syntax = 'proto2';
        package buf.descriptor.v1;
        import 'google/protobuf/descriptor.proto';
        message SourceCodeInfoExtension {}
        extend google.protobuf.SourceCodeInfo {
          optional SourceCodeInfoExtension buf_source_code_info_extension = 536000000;
        }";

    #[test]
    fn the_compiled_schema_is_up_to_date() {
        let directory = tempfile::tempdir().expect("a directory");
        let source = directory.path().join(NAME);
        let text = bundled(NAME).expect("a bundled file");
        fs::create_dir_all(source.with_file_name("")).expect("a directory");
        fs::write(
            source,
            text.replace("message FileDescriptorProto {", BUF_EXTENSION),
        )
        .expect("a file");
        fs::write(
            directory.path().join("locations-of-buf.proto"),
            LOCATIONS_EXTENSION,
        )
        .expect("a file");

        let mut protoc = Command::new(protoc_bin_vendored::protoc_bin_path().expect("protoc"));
        protoc.current_dir(&directory).args([
            "-I.",
            "-o",
            "schema.binpb",
            NAME,
            "locations-of-buf.proto",
        ]);
        assert!(protoc.status().expect("protoc").success());
        let compiled = fs::read(directory.path().join("schema.binpb")).expect("a set");

        if std::env::var_os("UPDATE").is_some() {
            let path = Path::new(file!()).with_extension("binpb");
            fs::write(path, compiled).expect("a writable file");
        } else {
            assert!(
                compiled == super::COMPILED,
                "run `UPDATE=1 cargo test --lib compiled_schema`"
            );
        }
    }
}
