//! Decodes base64 like the broker (contract, section 7).
//!
//! The broker's decoder is unusual: it allows whitespace, but only between groups of four
//! characters. Padding is required, and decoding continues after it.

use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{GeneralPurpose, GeneralPurposeConfig};

/// The standard alphabet with padding. Unused bits in the last character are ignored.
const ENGINE: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new().with_decode_allow_trailing_bits(true),
);

const GROUP_LENGTH: usize = 4;

/// The number of bytes that a group without padding encodes.
const BYTES_PER_GROUP: usize = 3;

/// Decodes base64. Errors include the 1-based position of the invalid character.
pub fn decode(text: &[u8]) -> Result<Vec<u8>, String> {
    // Fast path for plain base64. The fallback handles whitespace and locates errors.
    ENGINE.decode(text).or_else(|_| decode_by_groups(text))
}

/// Decodes four characters at a time, skipping whitespace between groups.
fn decode_by_groups(text: &[u8]) -> Result<Vec<u8>, String> {
    let mut decoded = Vec::with_capacity(text.len() / GROUP_LENGTH * BYTES_PER_GROUP);
    let mut offset = 0;
    loop {
        offset += count_leading_white_space(&text[offset..]);
        if offset == text.len() {
            return Ok(decoded);
        }

        let group_end = text.len().min(offset + GROUP_LENGTH);
        let group = &text[offset..group_end];
        let mut bytes = [0; BYTES_PER_GROUP];
        match ENGINE.decode_slice(group, &mut bytes) {
            Ok(length) if group.len() == GROUP_LENGTH => {
                decoded.extend_from_slice(&bytes[..length]);
            }
            _ => return Err(describe_invalid_group(group, offset)),
        }
        offset = group_end;
    }
}

/// Treats every byte up to and including 0x20 as whitespace.
fn count_leading_white_space(text: &[u8]) -> usize {
    text.iter().take_while(|byte| **byte <= b' ').count()
}

/// Builds the error message for an invalid group that starts at `offset`.
fn describe_invalid_group(group: &[u8], offset: usize) -> String {
    let Some(index) = group.iter().position(|byte| !is_in_alphabet(*byte)) else {
        // All characters are valid, so the group must be too short.
        return "missing `=` padding at the end".to_owned();
    };

    let unexpected = char::from(group[index]);
    let hint = if matches!(unexpected, '-' | '_') {
        " (the URL alphabet is not supported)"
    } else {
        ""
    };
    format!(
        "unexpected `{}` at character {}{hint}",
        unexpected.escape_default(),
        offset + index + 1
    )
}

fn is_in_alphabet(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'+' || byte == b'/'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid() {
        for (text, bytes) in [
            ("", &b""[..]),
            ("AQID", &[1, 2, 3]),
            (" AQID\n\tAQ== ", &[1, 2, 3, 1]),
            ("AR==", &[1]),
            ("AQJ=", &[1, 2]),
            ("AQ==AQID", &[1, 1, 2, 3]),
            ("AQ== AQI= ", &[1, 1, 2]),
        ] {
            assert_eq!(decode(text.as_bytes()).as_deref(), Ok(bytes), "{text:?}");
        }
    }

    #[test]
    fn invalid() {
        for (text, expected) in [
            ("A", "missing `=` padding at the end"),
            ("AQIDAQ", "missing `=` padding at the end"),
            ("AQI", "missing `=` padding at the end"),
            (
                "AQID-__-",
                "unexpected `-` at character 5 (the URL alphabet",
            ),
            ("AQ ID", "unexpected ` ` at character 3"),
            ("AQI =", "unexpected ` ` at character 4"),
            ("AQ=A", "unexpected `=` at character 3"),
            ("AQ=", "unexpected `=` at character 3"),
            ("AQID====", "unexpected `=` at character 5"),
            ("A===", "unexpected `=` at character 2"),
            ("AQ!!", "unexpected `!` at character 3"),
            ("AQ\u{e9}", "unexpected `\\u{c3}` at character 3"),
        ] {
            let error = decode(text.as_bytes()).expect_err(text);
            assert!(error.contains(expected), "{text:?}: {error}");
        }
    }
}
