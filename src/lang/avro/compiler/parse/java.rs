//! Java's rules for names and numbers. Avro for Java inherits them from the language, and they
//! differ from Rust's.

/// The code point of the digit zero in each non-Latin script up to U+FFFF. Digits one to nine
/// follow consecutively.
const ZEROS: [u32; 36] = [
    0x0660, 0x06F0, 0x07C0, 0x0966, 0x09E6, 0x0A66, 0x0AE6, 0x0B66, 0x0BE6, 0x0C66, 0x0CE6, 0x0D66,
    0x0DE6, 0x0E50, 0x0ED0, 0x0F20, 0x1040, 0x1090, 0x17E0, 0x1810, 0x1946, 0x19D0, 0x1A80, 0x1A90,
    0x1B50, 0x1BB0, 0x1C40, 0x1C50, 0xA620, 0xA8D0, 0xA900, 0xA9D0, 0xA9F0, 0xAA50, 0xABF0, 0xFF10,
];

/// Returns whether `text` is a dot-separated sequence of valid names.
pub(super) fn is_full_name(text: &str) -> bool {
    text.split('.').all(is_name)
}

/// Returns whether `text` is a valid unqualified type, field or symbol name. Unlike Java, this
/// allows hyphens.
pub(super) fn is_name(text: &str) -> bool {
    text.starts_with(can_start_name) && text.chars().all(can_continue_name)
}

fn can_start_name(c: char) -> bool {
    c == '_' || c == '$' || is_letter(c)
}

fn can_continue_name(c: char) -> bool {
    can_start_name(c) || is_digit(c) || c == '-'
}

/// Returns whether a character is a letter of any script, up to U+FFFF.
fn is_letter(c: char) -> bool {
    // To Rust, a Roman numeral such as `Ⅷ` is both alphabetic and numeric.
    c <= '\u{FFFF}' && c.is_alphabetic() && !c.is_numeric()
}

/// Returns whether a character is a decimal digit of any script, up to U+FFFF.
fn is_digit(c: char) -> bool {
    if c.is_ascii_digit() {
        return true;
    }
    let code_point = u32::from(c);
    ZEROS
        .iter()
        .any(|&zero| (zero..zero + 10).contains(&code_point))
}

/// Parses a number like Java's `Double.valueOf`, except for hexadecimal numbers.
pub(super) fn parse_double(text: &str) -> Option<f64> {
    let text = text.trim_matches(|c| c <= ' ');

    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if matches!(unsigned, "NaN" | "Infinity") {
        return text.parse().ok();
    }

    // Java allows a type suffix, as in `1.5f`.
    let number = text.strip_suffix(['d', 'D', 'f', 'F']).unwrap_or(text);

    // Rust would also accept words such as `inf`.
    let is_decimal = number
        .chars()
        .all(|c| c.is_ascii_digit() || "+-.eE".contains(c));
    if !is_decimal {
        return None;
    }
    number.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names() {
        for name in ["a", "_", "$1", "Größe2", "名前", "a٣", "a-b"] {
            assert!(is_name(name), "{name}");
        }
        for name in ["", "1a", "-a", "a.b", "m²", "Ⅷ", "a😀", "𝒳"] {
            assert!(!is_name(name), "{name}");
        }

        assert!(is_full_name("a.b1"));
        assert!(!is_full_name("a..b"));
        assert!(!is_full_name("a."));
    }

    #[test]
    fn numbers() {
        let cases = [
            (" 1.5 ", 1.5),
            ("1e3f", 1000.0),
            (".5D", 0.5),
            ("-Infinity", f64::NEG_INFINITY),
        ];
        for (text, number) in cases {
            assert_eq!(parse_double(text), Some(number), "{text}");
        }
        assert!(parse_double("NaN").is_some_and(f64::is_nan));

        for text in ["", "x", "inf", "nan", "1ff", "1 2", "."] {
            assert_eq!(parse_double(text), None, "{text}");
        }
    }
}
