//! Converts every [form of a buf image] to a binary descriptor set.
//!
//! The first bytes select one decompressor and one decoder. File names play no part, because pipes and downloads
//! have arbitrary ones.
//!
//! [form of a buf image]: https://buf.build/docs/reference/inputs/#buf-image-formats

mod compression;
mod declarations;
mod files;
mod schema;
mod text_format;
mod encoding;

use std::io::{self, Read};
use std::sync::Arc;

use compression::Compression;
use encoding::Encoding;
use encoding_rs::UTF_8;
use regex_lite::Regex;

use super::descriptor_set::{is_descriptor_set, starts_like_descriptor_set};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::{Cache, MaxSize, memoized};
use crate::wording;

/// How much [`holds_image`] and [`names_proto_file`] look at.
const PREVIEW_SIZE: u64 = 64 << 10;

/// Larger contents are first decompressed only to measure them, so that a compression bomb takes no more memory than
/// this. A binary image of 5,000 messages has a quarter of it.
const MAX_UNMEASURED_SIZE: u64 = 32 << 20;

/// The images that a run has converted, by a hash of their contents. Planning and each subject read the same
/// image, and decoding text takes longer than the rest of a check.
#[derive(Clone, Debug, Default)]
pub struct Images(Arc<Converted>);

/// The key has the origin too, because an error names it.
type Converted = Cache<(String, Origin), Result<Vec<u8>>>;

impl Images {
    /// Returns the binary form of an image. Bytes in no other form are returned as they are.
    ///
    /// # Errors
    ///
    /// Fails if the image is damaged, or exceeds `max_size` after decompression.
    pub fn to_binary(&self, bytes: Vec<u8>, input: &Origin, max_size: MaxSize) -> Result<Vec<u8>> {
        if !needs_conversion(&bytes) {
            return Ok(bytes);
        }
        let key = (wording::short_hash(&bytes), input.clone());
        memoized(&self.0, key, || convert(bytes, input, max_size))
    }
}

/// Whether `bytes` are a binary descriptor set, are compressed, or start like a set in one of the text encodings.
pub fn is_image(bytes: &[u8]) -> bool {
    is_descriptor_set(bytes) || needs_conversion(bytes)
}

/// Like [`is_image`], but looks inside compressed data. Data that cannot be decompressed counts as an image, so that
/// a damaged version is reported instead of being left out.
pub fn holds_image(bytes: &[u8]) -> bool {
    let starts_like_image = |start: &[u8]| is_image(start) || starts_like_descriptor_set(start);
    let Some(compression) = Compression::of(bytes) else {
        return starts_like_image(bytes);
    };
    let mut start = Vec::new();
    compression
        .decompress(bytes, PREVIEW_SIZE, &mut start)
        .is_err()
        || starts_like_image(&start)
}

/// Whether `bytes` start like an image of `.proto` files, whatever follows. An upload's `{"file": [{"name": "a.pdf"}]}`
/// does not, nor does a manifest that lists `.proto` files without any key of a descriptor. Returns `None` if not even the start can be decompressed.
pub fn names_proto_file(bytes: &[u8]) -> Option<bool> {
    let mut start = Vec::new();
    match Compression::of(bytes) {
        // What precedes a damaged part is enough.
        Some(compression) => _ = compression.decompress(bytes, PREVIEW_SIZE, &mut start),
        None => _ = bytes.take(PREVIEW_SIZE).read_to_end(&mut start),
    }
    if start.is_empty() && !bytes.is_empty() {
        return None;
    }
    let text = UTF_8.decode(&start).0;
    let has = |pattern| Regex::new(pattern).is_ok_and(|pattern| pattern.is_match(&text));
    let is_text_image = || {
        Encoding::of(&start).is_some()
            && has(r#"name"?\s*:\s*\S+\.proto\b"#)
            && has(r#"\b(package|syntax|dependency|options|(message|enum)(Type|_type))"?\s*[:{]"#)
    };
    Some(starts_like_descriptor_set(&start) || is_text_image())
}

fn needs_conversion(bytes: &[u8]) -> bool {
    Compression::of(bytes).is_some() || text_encoding(bytes).is_some()
}

fn text_encoding(bytes: &[u8]) -> Option<Encoding> {
    // A binary set starts with a line feed, and any text can follow that.
    Encoding::of(bytes).filter(|_| !is_descriptor_set(bytes))
}

fn convert(mut bytes: Vec<u8>, input: &Origin, max_size: MaxSize) -> Result<Vec<u8>> {
    if let Some(compression) = Compression::of(&bytes) {
        bytes = decompress(compression, &bytes, input, max_size)?;
    }
    let Some(encoding) = text_encoding(&bytes) else {
        return Ok(bytes);
    };
    if encoding.is_too_large(&bytes, max_size) {
        let message = format!("is too large for an image in {encoding}");
        let help = "build it in binary with `buf build -o FILE.binpb`, or raise `--max-input-size`";
        return Err(InputError::new(ErrorKind::TooLarge, input, message).help(help));
    }
    encoding.to_binary(&bytes, max_size).map_err(|error| {
        let error = wording::shorten(error);
        let message = format!("not a valid image in {encoding}: {error}");
        InputError::new(ErrorKind::InvalidInput, input, message)
            .help("build it again with its imports, or in binary: `buf build -o FILE.binpb`")
    })
}

fn decompress(
    compression: Compression,
    bytes: &[u8],
    input: &Origin,
    max_size: MaxSize,
) -> Result<Vec<u8>> {
    let write = |limit: u64, contents: &mut dyn io::Write| {
        let size = compression
            .decompress(bytes, limit.min(max_size.bytes() + 1), contents)
            .map_err(|error| decompression_error(input, compression, &error))?;
        max_size.check(size, input).map(|()| size)
    };

    let mut contents = Vec::new();
    if write(MAX_UNMEASURED_SIZE, &mut contents)? == MAX_UNMEASURED_SIZE {
        contents = Vec::new();
        write(u64::MAX, &mut io::sink())?;
        write(u64::MAX, &mut contents)?;
    }
    Ok(contents)
}

fn decompression_error(input: &Origin, compression: Compression, error: &io::Error) -> InputError {
    if error.kind() == io::ErrorKind::OutOfMemory {
        let message = format!("cannot be decompressed: {error}");
        return InputError::new(ErrorKind::TooLarge, input, message)
            .help("compress it again without `--long` and `--ultra`");
    }
    let message = format!("not valid {compression} data: {error}");
    InputError::new(ErrorKind::InvalidInput, input, message).help("download or build it again")
}
