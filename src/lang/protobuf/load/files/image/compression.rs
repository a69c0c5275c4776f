//! Decompresses an image.

use std::io::{self, Read, Write};

use flate2::bufread::MultiGzDecoder;
use ruzstd::decoding::StreamingDecoder;
use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};

/// A frame chooses how much memory its decoder reserves. buf and `zstd -19` ask for 8 MiB.
const MAX_ZSTD_WINDOW: u64 = 32 << 20;

#[derive(Clone, Copy, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum Compression {
    Gzip,
    Zstd,
}

impl Compression {
    pub fn of(bytes: &[u8]) -> Option<Self> {
        match bytes {
            [0x1f, 0x8b, ..] => Some(Self::Gzip),
            // A frame, or a skippable one, with which `pzstd` starts: https://www.rfc-editor.org/rfc/rfc8878#section-3.1.2
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Some(Self::Zstd),
            _ => None,
        }
    }

    /// Writes at most `limit` bytes of the contents, and returns how many. The error is `OutOfMemory` if the data asks
    /// for too large a window.
    pub fn decompress(self, bytes: &[u8], limit: u64, contents: &mut dyn Write) -> io::Result<u64> {
        match self {
            Self::Gzip => io::copy(&mut MultiGzDecoder::new(bytes).take(limit), contents),
            Self::Zstd => decompress_zstd(bytes, limit, contents),
        }
    }
}

/// ruzstd reads one frame at a time, and leaves it to its caller to skip frames and to compare the checksums.
fn decompress_zstd(mut bytes: &[u8], limit: u64, contents: &mut dyn Write) -> io::Result<u64> {
    let mut size = 0;
    while !bytes.is_empty() {
        let mut frame =
            match StreamingDecoder::new_with_max_window_size(&mut bytes, MAX_ZSTD_WINDOW) {
                Ok(frame) => frame,
                Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                    length,
                    ..
                })) => {
                    bytes = bytes
                        .get(length as usize..)
                        .ok_or(io::ErrorKind::UnexpectedEof)?;
                    continue;
                }
                Err(FrameDecoderError::WindowSizeTooBig { .. }) => {
                    let message =
                        format!("its window is larger than {} MiB", MAX_ZSTD_WINDOW >> 20);
                    return Err(io::Error::new(io::ErrorKind::OutOfMemory, message));
                }
                Err(error) => return Err(io::Error::other(error)),
            };
        size += io::copy(&mut frame.by_ref().take(limit - size), contents)?;
        if size == limit {
            break;
        }

        let stored = frame.decoder.get_checksum_from_data();
        if stored.is_some() && stored != frame.decoder.get_calculated_checksum() {
            return Err(io::Error::other("the checksum does not match"));
        }
    }
    Ok(size)
}
