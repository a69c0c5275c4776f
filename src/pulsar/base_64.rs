//! Decodes base64 like the broker (contract, section 7): white space is only allowed between groups of four characters,
//! padding is required, and text after the padding is decoded too.

use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{GeneralPurpose, GeneralPurposeConfig};

/// The standard alphabet with padding. Unused bits in the last character are ignored.
const ENGINE: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new().with_decode_allow_trailing_bits(true),
);

/// Decodes base64. The error says which character is wrong, counted from 1.
pub fn decode(text: &[u8]) -> Result<Vec<u8>, String> {
    // Most texts contain no white space. The others are decoded group by group, which also finds the error.
    ENGINE.decode(text).or_else(|_| by_groups(text))
}

fn by_groups(text: &[u8]) -> Result<Vec<u8>, String> {
    let mut out = Vec::with_capacity(text.len() / 4 * 3);
    let mut at = 0;
    loop {
        at += text[at..].iter().take_while(|b| **b <= b' ').count();
        if at == text.len() {
            return Ok(out);
        }
        let group = &text[at..text.len().min(at + 4)];
        let mut bytes = [0; 3];
        match ENGINE.decode_slice(group, &mut bytes) {
            Ok(length) if group.len() == 4 => out.extend_from_slice(&bytes[..length]),
            _ => return Err(error(group, at)),
        }
        at += 4;
    }
}

fn error(group: &[u8], at: usize) -> String {
    let data = |b: u8| b.is_ascii_alphanumeric() || b == b'+' || b == b'/';
    let Some(odd) = group.iter().position(|b| !data(*b)) else {
        return "the padding `=` at the end is missing".to_owned();
    };
    let found = char::from(group[odd]).escape_default();
    let why = if matches!(group[odd], b'-' | b'_') {
        " (the URL alphabet is not supported)"
    } else {
        ""
    };
    format!("unexpected `{found}` at character {}{why}", at + odd + 1)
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
        for (text, what) in [
            ("A", "the padding `=` at the end is missing"),
            ("AQIDAQ", "the padding `=` at the end is missing"),
            ("AQI", "the padding `=` at the end is missing"),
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
            assert!(error.contains(what), "{text:?}: {error}");
        }
    }
}
