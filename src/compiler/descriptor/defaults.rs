//! Parses and formats field defaults, which descriptors store as text.
//!
//! The broker compares and prints default values, so parsing matches protobuf-java and formatting
//! matches Java (contract, sections 3 and 6).

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::str::FromStr;

use super::types::Kind;
use crate::hex_float;

const OCTAL: u32 = 8;
const HEXADECIMAL: u32 = 16;

/// The value that readers see if a singular scalar or enum field is not set.
#[derive(Clone, Debug)]
pub enum DefaultValue {
    /// A 32-bit integer. Unsigned values are reinterpreted as signed, which is how Java prints
    /// them.
    Int32(i32),
    /// A 64-bit integer, signed or unsigned.
    Int64(i64),
    Float(f32),
    Double(f64),
    Bool(bool),
    String(String),
    Bytes(Vec<u8>),
    /// The number of an enum value.
    Enum(i32),
}

impl DefaultValue {
    /// Returns the zero value for `kind`, or `None` for messages and groups.
    pub fn zero(kind: Kind) -> Option<&'static Self> {
        let zero = match kind {
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 | Kind::Uint32 | Kind::Fixed32 => {
                &Self::Int32(0)
            }
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 | Kind::Uint64 | Kind::Fixed64 => {
                &Self::Int64(0)
            }
            Kind::Float => &Self::Float(0.0),
            Kind::Double => &Self::Double(0.0),
            Kind::Bool => &Self::Bool(false),
            Kind::String => const { &Self::String(String::new()) },
            Kind::Bytes => const { &Self::Bytes(Vec::new()) },
            Kind::Enum => &Self::Enum(0),
            Kind::Group | Kind::Message => return None,
        };
        Some(zero)
    }

    /// Parses a scalar default. Returns `None` if `kind` is not a scalar or `text` is not a valid
    /// value for it.
    pub fn parse(kind: Kind, text: &str) -> Option<Self> {
        let value = match kind {
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => {
                Self::Int32(i32::try_from(parse_signed(text)?).ok()?)
            }
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => {
                Self::Int64(i64::try_from(parse_signed(text)?).ok()?)
            }
            Kind::Uint32 | Kind::Fixed32 => Self::Int32(parse_uint32(text)?.cast_signed()),
            Kind::Uint64 | Kind::Fixed64 => Self::Int64(parse_uint64(text)?.cast_signed()),
            Kind::Float => Self::Float(parse_float(text)?.float),
            Kind::Double => Self::Double(parse_float(text)?.double),
            Kind::Bool => Self::Bool(text.eq_ignore_ascii_case("true")),
            Kind::String => Self::String(text.into()),
            Kind::Bytes => Self::Bytes(unescape(text.as_bytes(), EscapeSyntax::Descriptor)?),
            Kind::Group | Kind::Message | Kind::Enum => return None,
        };
        Some(value)
    }
}

/// Compares default values. Unlike with `f64`, all NaNs are equal, and 0.0 differs from −0.0.
impl PartialEq for DefaultValue {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Int32(left), Self::Int32(right)) | (Self::Enum(left), Self::Enum(right)) => {
                left == right
            }
            (Self::Int64(left), Self::Int64(right)) => left == right,
            (Self::Float(left), Self::Float(right)) => {
                is_same_float(f64::from(*left), f64::from(*right))
            }
            (Self::Double(left), Self::Double(right)) => is_same_float(*left, *right),
            (Self::Bool(left), Self::Bool(right)) => left == right,
            (Self::String(left), Self::String(right)) => left == right,
            (Self::Bytes(left), Self::Bytes(right)) => left == right,
            _ => false,
        }
    }
}

/// Agrees with `==`: the text of a float is the same for all NaNs, and differs between 0.0 and −0.0.
impl Hash for DefaultValue {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            // Their text only shows the length.
            Self::Bytes(bytes) => bytes.hash(state),
            _ => self.to_string().hash(state),
        }
    }
}

/// Whether two floats have the same bits, or are both NaN.
fn is_same_float(left: f64, right: f64) -> bool {
    let are_both_nan = left.is_nan() && right.is_nan();
    are_both_nan || left.to_bits() == right.to_bits()
}

impl fmt::Display for DefaultValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Int32(number) | Self::Enum(number) => write!(formatter, "{number}"),
            Self::Int64(number) => write!(formatter, "{number}"),
            Self::Float(number) => formatter.write_str(&format_like_java(*number)),
            Self::Double(number) => formatter.write_str(&format_like_java(*number)),
            Self::Bool(flag) => write!(formatter, "{flag}"),
            Self::String(text) => formatter.write_str(text),
            Self::Bytes(bytes) => write!(formatter, "bytes[{}]", bytes.len()),
        }
    }
}

/// Formats a float like Java 21: the shortest representation that round-trips, with at least two
/// digits and no exponent between 10⁻³ and 10⁷.
fn format_like_java<F>(value: F) -> String
where
    F: Copy + PartialEq + Into<f64> + FromStr + fmt::Display + fmt::UpperExp,
{
    let double: f64 = value.into();
    if double.is_nan() {
        return "NaN".to_owned();
    }
    if double == f64::INFINITY {
        return "Infinity".to_owned();
    }
    if double == f64::NEG_INFINITY {
        return "-Infinity".to_owned();
    }

    let is_plain = double == 0.0 || (1e-3..1e7).contains(&double.abs());
    let shortest = if is_plain {
        format!("{value}")
    } else {
        format!("{value:E}")
    };

    // Java always prints a digit after the decimal point. It also rounds ties to even, which Rust
    // only does when given an explicit precision.
    let decimals = count_decimals(&shortest).max(1);
    let nearest = if is_plain {
        format!("{value:.decimals$}")
    } else {
        format!("{value:.decimals$E}")
    };

    // Floats are denser just below a power of two, so the nearest decimal might not round-trip.
    if nearest.parse::<F>().is_ok_and(|parsed| parsed == value) {
        nearest
    } else {
        shortest
    }
}

/// Counts the fractional digits in a number such as `1.25E10`.
fn count_decimals(number: &str) -> usize {
    let Some((_, fraction)) = number.split_once('.') else {
        return 0;
    };
    fraction.bytes().take_while(u8::is_ascii_digit).count()
}

/// Parses an integer that may start with a minus sign.
fn parse_signed(text: &str) -> Option<i128> {
    match text.strip_prefix('-') {
        Some(rest) => parse_digits(rest)?.checked_neg(),
        None => parse_digits(text),
    }
}

/// Parses a `uint32`. Java rejects both `-1` and `0x-1`.
fn parse_uint32(text: &str) -> Option<u32> {
    if text.starts_with('-') {
        return None;
    }
    u32::try_from(parse_digits(text)?).ok()
}

/// Parses a `uint64`. Java rejects `-1` but accepts `0x-1`, which wraps to its two's complement.
fn parse_uint64(text: &str) -> Option<u64> {
    if text.starts_with('-') {
        return None;
    }

    let value = parse_digits(text)?;
    if value < 0 {
        u64::try_from(value + (1 << 64)).ok()
    } else {
        u64::try_from(value).ok()
    }
}

/// Parses the decimal, hexadecimal (`0x`) or octal (`0`) digits after an integer's sign. As in
/// Java, a second sign is accepted, so `--1` is 1.
fn parse_digits(text: &str) -> Option<i128> {
    let parsed = match text.strip_prefix("0x") {
        Some(digits) => i128::from_str_radix(digits, HEXADECIMAL),
        None if text.starts_with('0') => i128::from_str_radix(text, OCTAL),
        None => text.parse(),
    };
    parsed.ok()
}

/// A number rounded to both single and double precision.
struct RoundedFloat {
    double: f64,
    float: f32,
}

/// Parses a float. Accepts `inf`, `-inf` and `nan`, as in descriptors, and whatever Java's
/// `valueOf` accepts.
fn parse_float(text: &str) -> Option<RoundedFloat> {
    let text = match text {
        "inf" => "Infinity",
        "-inf" => "-Infinity",
        "nan" => "NaN",
        // Java ignores spaces and control characters around the number.
        _ => text.trim_matches(|c| c <= ' '),
    };

    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    let magnitude = parse_unsigned_float(unsigned)?;
    if text.starts_with('-') {
        return Some(RoundedFloat {
            double: -magnitude.double,
            float: -magnitude.float,
        });
    }
    Some(magnitude)
}

/// Parses a Java float after its sign: `NaN`, `Infinity`, or a decimal or hexadecimal number.
fn parse_unsigned_float(text: &str) -> Option<RoundedFloat> {
    if text == "NaN" {
        return Some(RoundedFloat {
            double: f64::NAN,
            float: f32::NAN,
        });
    }
    if text == "Infinity" {
        return Some(RoundedFloat {
            double: f64::INFINITY,
            float: f32::INFINITY,
        });
    }

    // Java allows a type suffix, as in `1.0d`.
    let number = text.strip_suffix(['f', 'F', 'd', 'D']).unwrap_or(text);
    if let Some(digits) = number.strip_prefix("0x").or(number.strip_prefix("0X")) {
        let double = hex_float::parse(digits)?;
        #[expect(
            clippy::cast_possible_truncation,
            reason = "a `float` is rounded to 32 bits"
        )]
        let float = double as f32;
        return Some(RoundedFloat { double, float });
    }

    // Require a leading digit or dot, because Rust's float parser would also accept a second sign
    // and words such as `inf`.
    if !number.starts_with(|c: char| c.is_ascii_digit() || c == '.') {
        return None;
    }
    Some(RoundedFloat {
        double: number.parse().ok()?,
        float: number.parse().ok()?,
    })
}

/// Selects which escape sequences are accepted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum EscapeSyntax {
    /// A string literal in a `.proto` file. Also allows `\X41` and surrogates.
    Source,
    /// The default value of a `bytes` field in a descriptor.
    Descriptor,
}

/// UTF-16 encodes characters above U+FFFF as a high surrogate followed by a low surrogate.
const HIGH_SURROGATES: Range<u32> = 0xd800..0xdc00;

const LOW_SURROGATES: Range<u32> = 0xdc00..0xe000;

/// The number of digits in an escape such as `\u00e9`.
const SHORT_UNICODE_DIGITS: usize = 4;

/// The number of digits in an escape such as `\U0001f600`.
const LONG_UNICODE_DIGITS: usize = 8;

/// Decodes C-style escape sequences. Returns `None` if any of them is invalid.
pub fn unescape(text: &[u8], syntax: EscapeSyntax) -> Option<Vec<u8>> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some(&byte) = rest.split_off_first() {
        if byte != b'\\' {
            bytes.push(byte);
            continue;
        }

        // An octal escape has no letter after the backslash: `\101`.
        if let Some(escaped) = take_octal_byte(&mut rest) {
            bytes.push(escaped);
            continue;
        }

        let letter = *rest.split_off_first()?;
        match letter {
            // protobuf-java, which reads descriptors, accepts `\x41` but not `\X41`.
            b'X' if syntax == EscapeSyntax::Descriptor => return None,
            b'x' | b'X' => bytes.push(take_hexadecimal_byte(&mut rest)?),
            b'u' => {
                let code_point = take_code_point(&mut rest, SHORT_UNICODE_DIGITS, syntax)?;
                push_as_utf8(&mut bytes, code_point, syntax)?;
            }
            b'U' => {
                let code_point = take_code_point(&mut rest, LONG_UNICODE_DIGITS, syntax)?;
                push_as_utf8(&mut bytes, code_point, syntax)?;
            }
            _ => bytes.push(simple_escape(letter)?),
        }
    }
    Some(bytes)
}

/// Consumes one to three octal digits. Values above 255 are truncated to the low byte.
fn take_octal_byte(rest: &mut &[u8]) -> Option<u8> {
    take_digits(rest, OCTAL, 3).map(lowest_byte)
}

/// Consumes one or two hexadecimal digits.
fn take_hexadecimal_byte(rest: &mut &[u8]) -> Option<u8> {
    take_digits(rest, HEXADECIMAL, 2).map(lowest_byte)
}

/// Consumes the `length` hexadecimal digits after `\u` or `\U` and returns the code point, or
/// `None` if there are too few digits.
fn take_code_point(rest: &mut &[u8], length: usize, syntax: EscapeSyntax) -> Option<u32> {
    let code_point = take_hexadecimal(rest, length)?;

    // Source files can contain surrogate pairs, such as `\ud83d\ude00`.
    if syntax == EscapeSyntax::Source
        && HIGH_SURROGATES.contains(&code_point)
        && let Some(low) = take_low_surrogate(rest)
    {
        // Each surrogate holds ten bits of the offset from U+10000.
        let high_bits = (code_point - HIGH_SURROGATES.start) << 10;
        let low_bits = low - LOW_SURROGATES.start;
        return Some(0x1_0000 + high_bits + low_bits);
    }
    Some(code_point)
}

/// Appends `code_point` to `bytes` as UTF-8. Returns `None` if it is invalid.
fn push_as_utf8(bytes: &mut Vec<u8>, code_point: u32, syntax: EscapeSyntax) -> Option<()> {
    // A lone surrogate is not a valid character, but `protoc` encodes it anyway.
    let is_surrogate =
        HIGH_SURROGATES.contains(&code_point) || LOW_SURROGATES.contains(&code_point);
    if is_surrogate && syntax == EscapeSyntax::Source {
        bytes.extend(encode_surrogate(code_point));
    } else {
        let character = char::from_u32(code_point)?;
        bytes.extend(character.encode_utf8(&mut [0; 4]).bytes());
    }
    Some(())
}

/// Consumes the next escape if it is a low surrogate, such as `\ude00`.
fn take_low_surrogate(rest: &mut &[u8]) -> Option<u32> {
    let mut ahead = rest.strip_prefix(b"\\u")?;
    let code_point = take_hexadecimal(&mut ahead, SHORT_UNICODE_DIGITS)?;
    if !LOW_SURROGATES.contains(&code_point) {
        return None;
    }
    *rest = ahead;
    Some(code_point)
}

/// Encodes a surrogate as a three-byte UTF-8 sequence by hand, since `char` cannot represent
/// surrogates.
fn encode_surrogate(code_point: u32) -> [u8; 3] {
    [
        0xe0 | lowest_byte(code_point >> 12),
        0x80 | lowest_byte((code_point >> 6) & 0x3f),
        0x80 | lowest_byte(code_point & 0x3f),
    ]
}

/// Consumes exactly `length` hexadecimal digits and returns their value, or `None` if there are too
/// few.
fn take_hexadecimal(rest: &mut &[u8], length: usize) -> Option<u32> {
    let length_before = rest.len();
    let value = take_digits(rest, HEXADECIMAL, length)?;
    if length_before - rest.len() < length {
        return None;
    }
    Some(value)
}

/// Consumes up to `max_length` digits and returns their value, or `None` if there are no digits.
fn take_digits(rest: &mut &[u8], radix: u32, max_length: usize) -> Option<u32> {
    let length = rest
        .iter()
        .take(max_length)
        .take_while(|byte| char::from(**byte).is_digit(radix))
        .count();
    let digits = str::from_utf8(rest.split_off(..length)?).ok()?;
    u32::from_str_radix(digits, radix).ok()
}

fn lowest_byte(value: u32) -> u8 {
    value.to_le_bytes()[0]
}

/// Decodes a single-character escape, given the character after the backslash.
pub fn simple_escape(letter: u8) -> Option<u8> {
    match letter {
        b'a' => Some(0x07),
        b'b' => Some(0x08),
        b'f' => Some(0x0c),
        b'n' => Some(b'\n'),
        b'r' => Some(b'\r'),
        b't' => Some(b'\t'),
        b'v' => Some(0x0b),
        b'\\' | b'\'' | b'"' | b'?' => Some(letter),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(kind: Kind, text: &str) -> String {
        match DefaultValue::parse(kind, text) {
            Some(value) => value.to_string(),
            None => "refused".to_owned(),
        }
    }

    #[test]
    fn integers() {
        for (text, value) in [
            ("0x10", "16"),
            ("010", "8"),
            ("+1", "1"),
            ("-1", "-1"),
            ("", "refused"),
            (" 1", "refused"),
            ("1.0", "refused"),
            ("0X1f", "refused"),
            ("2147483647", "2147483647"),
            ("2147483648", "refused"),
            ("-2147483648", "-2147483648"),
            ("08", "refused"),
            ("0", "0"),
            ("-0x80000000", "-2147483648"),
            ("--1", "1"),
            ("000000000000000000000000000000000000000000001", "1"),
        ] {
            assert_eq!(shown(Kind::Int32, text), value, "{text:?}");
        }
        assert_eq!(shown(Kind::Uint32, "4294967295"), "-1");
        assert_eq!(shown(Kind::Uint32, "4294967296"), "refused");
        assert_eq!(shown(Kind::Uint32, "-1"), "refused");
        assert_eq!(shown(Kind::Uint64, "18446744073709551615"), "-1");
        assert_eq!(shown(Kind::Uint64, "18446744073709551616"), "refused");
        assert_eq!(
            shown(Kind::Int64, "-9223372036854775808"),
            "-9223372036854775808"
        );
        assert_eq!(shown(Kind::Int64, "9223372036854775808"), "refused");
    }

    #[test]
    fn floats() {
        for (text, value) in [
            ("inf", "Infinity"),
            ("-inf", "-Infinity"),
            ("nan", "NaN"),
            ("-nan", "refused"),
            ("-NaN", "NaN"),
            ("1.0d", "1.0"),
            ("1e10", "1.0E10"),
            ("4.9e-324", "4.9E-324"),
            ("2e-323", "2.0E-323"),
            ("1e-323", "9.9E-324"),
            ("3.07242584228515625", "3.0724258422851562"),
            ("2.98023223876953125e-8", "2.9802322387695312E-8"),
            ("-0", "-0.0"),
            ("0x1p3", "8.0"),
            ("0x1.8p1", "3.0"),
            ("0x1", "refused"),
            ("1e", "refused"),
            (".", "refused"),
            (".5", "0.5"),
            ("5.", "5.0"),
            (" 7 ", "7.0"),
            ("1234567", "1234567.0"),
            ("12345678", "1.2345678E7"),
            ("0.001", "0.001"),
            ("0.0009", "9.0E-4"),
            ("2e-3", "0.002"),
            ("1.5e-5", "1.5E-5"),
            ("100", "100.0"),
            ("0x1p-1074", "4.9E-324"),
            ("0x1p-1075", "0.0"),
            ("0x1.8p-1075", "4.9E-324"),
            ("2e-323", "2.0E-323"),
            ("0x1p9999", "Infinity"),
            ("infinity", "refused"),
            ("Infinityf", "refused"),
            ("0x1.fffffffffffff8p0", "2.0"),
            ("0x123456789abcdef0123p0", "5.373003642731685E21"),
        ] {
            assert_eq!(shown(Kind::Double, text), value, "{text:?}");
        }
        assert_eq!(shown(Kind::Float, "1e39"), "Infinity");
        assert_eq!(shown(Kind::Float, "3.4028235e38"), "3.4028235E38");
        assert_eq!(shown(Kind::Float, "0.1"), "0.1");
        assert_eq!(shown(Kind::Float, "123456789"), "1.2345679E8");
        assert_eq!(shown(Kind::Float, "0x1p-149"), "1.4E-45");
        assert_eq!(shown(Kind::Float, "1.17549435e-38"), "1.1754944E-38");
        assert_ne!(
            DefaultValue::parse(Kind::Float, "0"),
            DefaultValue::parse(Kind::Float, "-0")
        );
        assert_eq!(
            DefaultValue::parse(Kind::Float, "nan"),
            DefaultValue::parse(Kind::Float, "-NaN")
        );
    }

    #[test]
    fn bytes() {
        for (text, value) in [
            ("abc", Some(&b"abc"[..])),
            ("\\000", Some(&[0])),
            ("\\400", Some(&[0])),
            ("\\x41", Some(b"A")),
            ("\\X41", None),
            ("\\x", None),
            ("\\q", None),
            ("\\", None),
            ("\\?", Some(b"?")),
            ("\\u00e9", Some(b"\xc3\xa9")),
            ("\\ud800", None),
            ("\\u12", None),
            ("\\U0001F600", Some("😀".as_bytes())),
            ("a\\nb", Some(b"a\nb")),
            ("\\18", Some(b"\x018")),
            ("\\x414", Some(b"A4")),
        ] {
            assert_eq!(
                unescape(text.as_bytes(), EscapeSyntax::Descriptor).as_deref(),
                value,
                "{text:?}"
            );
        }
    }
}
