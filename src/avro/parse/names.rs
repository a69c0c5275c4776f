//! What Java accepts as a name and as a number.

/// The first of ten digits, up to U+FFFF, in all scripts except Latin.
const DIGITS: [u32; 36] = [
    0x0660, 0x06F0, 0x07C0, 0x0966, 0x09E6, 0x0A66, 0x0AE6, 0x0B66, 0x0BE6, 0x0C66, 0x0CE6, 0x0D66,
    0x0DE6, 0x0E50, 0x0ED0, 0x0F20, 0x1040, 0x1090, 0x17E0, 0x1810, 0x1946, 0x19D0, 0x1A80, 0x1A90,
    0x1B50, 0x1BB0, 0x1C40, 0x1C50, 0xA620, 0xA8D0, 0xA900, 0xA9D0, 0xA9F0, 0xAA50, 0xABF0, 0xFF10,
];

/// The name of a type, field or symbol, without a namespace. Unlike in Java, it may contain hyphens.
pub(super) fn is_name(name: &str) -> bool {
    let is_start = |c: char| c == '_' || c == '$' || is_letter(c);
    name.starts_with(is_start) && name.chars().all(|c| is_start(c) || is_digit(c) || c == '-')
}

/// Names that are separated by dots.
pub(super) fn is_namespace(names: &str) -> bool {
    names.split('.').all(is_name)
}

fn is_letter(c: char) -> bool {
    c <= '\u{FFFF}' && c.is_alphabetic() && !c.is_numeric()
}

fn is_digit(c: char) -> bool {
    let is_in = |first: &u32| (*first..first + 10).contains(&u32::from(c));
    c.is_ascii_digit() || DIGITS.iter().any(is_in)
}

/// `Double.valueOf`, except for hexadecimal numbers.
pub(super) fn java_float(text: &str) -> Option<f64> {
    let text = text.trim_matches(|c| c <= ' ');
    if matches!(
        text.strip_prefix(['+', '-']).unwrap_or(text),
        "NaN" | "Infinity"
    ) {
        return text.parse().ok();
    }
    let number = text.strip_suffix(['d', 'D', 'f', 'F']).unwrap_or(text);
    // Rust also accepts words such as `inf`.
    number.parse().ok().filter(|_| {
        number
            .chars()
            .all(|c| c.is_ascii_digit() || "+-.eE".contains(c))
    })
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
        assert!(is_namespace("a.b1") && !is_namespace("a..b") && !is_namespace("a."));
    }

    #[test]
    fn numbers() {
        for (text, number) in [
            (" 1.5 ", 1.5),
            ("1e3f", 1000.0),
            (".5D", 0.5),
            ("-Infinity", f64::NEG_INFINITY),
        ] {
            assert_eq!(java_float(text), Some(number), "{text}");
        }
        assert!(java_float("NaN").is_some_and(f64::is_nan));
        for text in ["", "x", "inf", "nan", "1ff", "1 2", "."] {
            assert_eq!(java_float(text), None, "{text}");
        }
    }
}
