//! IDL number and string literals, which follow Java's syntax rather than JSON's.

use std::str::Chars;

use crate::hex_float;
use crate::lang::avro::compiler::parse::java;
use crate::lang::json::JsonValue;

/// Parses a number such as `-1`, `0x1F`, `017`, `5L`, `.5` or `2.5f`.
pub(super) fn number(text: &str) -> Option<JsonValue> {
    if let Some(integer) = integer(text) {
        return Some(JsonValue::Integer(integer.to_string().into()));
    }
    // An all-digit literal that gets this far is either too large or invalid octal.
    let (_, unsigned) = split_sign(text);
    if unsigned.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }

    let number = hexadecimal_float(text).or_else(|| java::parse_double(text))?;
    // JSON has no non-finite numbers, so schemas write them as strings.
    Some(match number {
        f64::INFINITY => JsonValue::String("Infinity".into()),
        f64::NEG_INFINITY => JsonValue::String("-Infinity".into()),
        _ if number.is_nan() => JsonValue::String("NaN".into()),
        _ => JsonValue::float(number),
    })
}

fn integer(text: &str) -> Option<i64> {
    let (sign, unsigned) = split_sign(text.strip_suffix(['l', 'L']).unwrap_or(text));
    let (digits, radix) = match without_hexadecimal_prefix(unsigned) {
        Some(digits) => (digits, 16),
        None if unsigned.starts_with('0') => (unsigned, 8),
        None => (unsigned, 10),
    };
    let magnitude = u64::from_str_radix(digits, radix).ok()?;
    i64::try_from(i128::from(sign) * i128::from(magnitude)).ok()
}

/// Parses a number such as `0x1.8p1`.
fn hexadecimal_float(text: &str) -> Option<f64> {
    let (sign, unsigned) = split_sign(text);
    let digits = without_hexadecimal_prefix(unsigned)?.trim_end_matches(['d', 'D', 'f', 'F']);
    Some(f64::from(sign) * hex_float::parse(digits)?)
}

fn split_sign(text: &str) -> (i8, &str) {
    match text.strip_prefix('-') {
        Some(unsigned) => (-1, unsigned),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    }
}

fn without_hexadecimal_prefix(text: &str) -> Option<&str> {
    text.strip_prefix("0x").or_else(|| text.strip_prefix("0X"))
}

/// Unescapes the body of a string literal. Returns `None` on an invalid escape.
pub(super) fn string(text: &str) -> Option<String> {
    if !text.contains('\\') {
        return Some(text.to_owned());
    }

    // Two escapes can form a surrogate pair.
    let mut units = Vec::new();
    let mut rest = text.chars();
    while let Some(character) = rest.next() {
        if character == '\\' {
            units.push(escape(&mut rest)?);
        } else {
            units.extend_from_slice(character.encode_utf16(&mut [0; 2]));
        }
    }
    Some(String::from_utf16_lossy(&units))
}

/// Parses the escape after a backslash into a UTF-16 code unit.
fn escape(rest: &mut Chars<'_>) -> Option<u16> {
    let text = rest.as_str();
    let byte = match rest.next()? {
        'b' => 0x08,
        'f' => 0x0c,
        'n' => b'\n',
        'r' => b'\r',
        't' => b'\t',
        '"' => b'"',
        '\'' => b'\'',
        '\\' => b'\\',
        'u' => {
            let (digits, after) = rest.as_str().split_at_checked(4)?;
            *rest = after.chars();
            return u16::from_str_radix(digits, 16).ok();
        }
        first @ '0'..='7' => {
            // An octal escape encodes one byte, so the maximum is `\377`.
            let max_length = if first <= '3' { 3 } else { 2 };
            let candidates = text.bytes().take(max_length);
            let octal = candidates.take_while(|byte| matches!(byte, b'0'..=b'7'));
            let (digits, after) = text.split_at(octal.count());
            *rest = after.chars();
            u8::from_str_radix(digits, 8).ok()?
        }
        _ => return None,
    };
    Some(byte.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers() {
        let cases = [
            ("0", "0"),
            ("-0x10L", "-16"),
            ("017", "15"),
            ("-9223372036854775808", "-9223372036854775808"),
            ("1d", "1.0"),
            ("1.", "1.0"),
            ("+.5e1f", "5.0"),
            ("0x1.8p1", "3.0"),
            ("-Infinity", "\"-Infinity\""),
        ];
        for (text, json) in cases {
            assert_eq!(number(text).expect(text).to_string(), json);
        }
        for text in ["09", "1_000", "9223372036854775808", "0x", "-", "1x"] {
            assert_eq!(number(text), None, "{text}");
        }
    }

    #[test]
    fn strings() {
        let resolved = string(r"\101\477\'\0\ud83d\ude00é");
        assert_eq!(resolved.as_deref(), Some("A'7'\0😀é"));
        for text in [r"\x", r"\u12", r"\u123é", "\\"] {
            assert_eq!(string(text), None, "{text}");
        }
    }
}
