//! The [encodings] of a buf image that are not read, and how to convert them.
//!
//! [encodings]: https://buf.build/docs/reference/inputs/#buf-image-formats

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::shell_quote;

/// The file names from which buf infers the encoding. For others, such as `api.pb.gz`, it must be told.
const KNOWN_TO_BUF: [&str; 5] = [".binpb.gz", ".binpb.zst", ".json", ".json.gz", ".txtpb"];

/// Fails if `bytes` are compressed, or are a descriptor set in text format.
pub fn reject_unread(bytes: &[u8], input: &Origin) -> Result<()> {
    let (description, format) = match bytes {
        [0x1f, 0x8b, ..] => ("compressed with gzip", "binpb,compression=gzip"),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => ("compressed with zstd", "binpb,compression=zstd"),
        // buf writes `file: {`, and `protoc --decode` writes `file {`.
        _ if bytes.starts_with(b"file: {") || bytes.starts_with(b"file {") => {
            ("a descriptor set in text format", "txtpb")
        }
        _ if bytes.starts_with(b"file:\n") => ("a descriptor set in YAML", "yaml"),
        _ => return Ok(()),
    };
    Err(unread(description, format, input))
}

/// Returns the error for an input in another encoding. `description` completes "this is …", and `format` is
/// what buf expects after `FILE#format=`.
pub fn unread(description: &str, format: &str, input: &Origin) -> InputError {
    let mut file = match input {
        Origin::Stdin => "-".to_owned(),
        _ => shell_quote(input.path()),
    };
    if !KNOWN_TO_BUF.iter().any(|end| input.path().ends_with(end)) {
        file = format!("{file}#format={format}");
    }

    let message = format!("this is {description}, which is not supported");
    let help = format!("convert it to a binary descriptor set: `buf build {file} -o image.binpb`");
    InputError::new(ErrorKind::InvalidInput, input, message).help(help)
}
