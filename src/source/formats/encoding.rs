//! Recognizes the [encodings] of a buf image that are not read, and says how to convert them.
//!
//! [encodings]: https://buf.build/docs/reference/inputs/#buf-image-formats

use std::path::Path;

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::shell_quote;

/// How a file in each encoding starts, ignoring whitespace, and what to call it.
const UNREAD: [(&[u8], &str); 5] = [
    (b"\x1f\x8b", "compressed with gzip"),
    (b"\x28\xb5\x2f\xfd", "compressed with zstd"),
    (br#"{"file":["#, "a descriptor set in JSON"),
    // buf writes the colon, and `protoc --decode` does not.
    (b"file:{", "a descriptor set in text format"),
    (b"file{", "a descriptor set in text format"),
];

/// Fails if `bytes` are in one of the [`UNREAD`] encodings. The error does not quote them.
pub fn reject_unread(bytes: &[u8], input: &Origin) -> Result<()> {
    let visible = || bytes.iter().filter(|byte| !byte.is_ascii_whitespace());
    let starts_with = |start: &[u8]| visible().take(start.len()).eq(start);
    let Some((_, encoding)) = UNREAD.iter().find(|(start, _)| starts_with(start)) else {
        return Ok(());
    };

    let file = match input {
        Origin::Stdin => "FILE".to_owned(),
        _ => shell_quote(input.path()),
    };
    // An existing `image.binpb` is probably the other side of the check, and must not be overwritten.
    let is_taken = Path::new("image.binpb").exists();
    let output = if is_taken { "converted" } else { "image" };

    let message = format!("this is {encoding}, which is not supported");
    let help = format!("if it is a buf image, convert it: `buf build {file} -o {output}.binpb`");
    Err(InputError::new(ErrorKind::InvalidInput, input, message).help(help))
}
