//! Default values: reads their text in a descriptor as protobuf-java does, and prints them as Java does (contract,
//! sections 3 and 6).

use std::fmt;

use super::types::Kind;
use super::wire::to_int32;

/// The value that readers see if a singular scalar or enum field is not set.
#[derive(Clone, Debug)]
pub enum DefaultValue {
    /// A 32-bit integer. Unsigned ones are kept as the signed integer with the same bits, which is how Java prints
    /// them.
    Int32(i32),
    /// A 64-bit integer, signed or unsigned.
    Int64(i64),
    /// `float`.
    Float(f32),
    /// `double`.
    Double(f64),
    /// `bool`.
    Bool(bool),
    /// `string`.
    String(String),
    /// `bytes`.
    Bytes(Vec<u8>),
    /// The number of an enum value.
    Enum(i32),
}

/// All NaNs are equal, and 0.0 differs from −0.0.
impl PartialEq for DefaultValue {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Int32(a), Self::Int32(b)) | (Self::Enum(a), Self::Enum(b)) => a == b,
            (Self::Int64(a), Self::Int64(b)) => a == b,
            (Self::Float(a), Self::Float(b)) => {
                a.to_bits() == b.to_bits() || a.is_nan() && b.is_nan()
            }
            (Self::Double(a), Self::Double(b)) => {
                a.to_bits() == b.to_bits() || a.is_nan() && b.is_nan()
            }
            (Self::Bool(a), Self::Bool(b)) => a == b,
            (Self::String(a), Self::String(b)) => a == b,
            (Self::Bytes(a), Self::Bytes(b)) => a == b,
            _ => false,
        }
    }
}

impl fmt::Display for DefaultValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Int32(v) | Self::Enum(v) => write!(f, "{v}"),
            Self::Int64(v) => write!(f, "{v}"),
            Self::Float(v) => f.write_str(&java_float(*v)),
            Self::Double(v) => f.write_str(&java_float(*v)),
            Self::Bool(v) => write!(f, "{v}"),
            Self::String(v) => f.write_str(v),
            Self::Bytes(v) => write!(f, "bytes[{}]", v.len()),
        }
    }
}

impl DefaultValue {
    /// The zero or empty value of a type. Messages have none.
    pub fn zero(kind: Kind) -> Option<&'static Self> {
        Some(match kind {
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
        })
    }

    /// Reads the default value of a scalar type. Returns `None` if the text is not a value of that type.
    pub fn parse(kind: Kind, text: &str) -> Option<Self> {
        let long = |signed, bits| integer(text, signed, bits).map(u64::cast_signed);
        Some(match kind {
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => {
                Self::Int32(to_int32(integer(text, true, 31)?))
            }
            Kind::Uint32 | Kind::Fixed32 => Self::Int32(to_int32(integer(text, false, 32)?)),
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Self::Int64(long(true, 63)?),
            Kind::Uint64 | Kind::Fixed64 => Self::Int64(long(false, 64)?),
            Kind::Float => Self::Float(float(text)?.1),
            Kind::Double => Self::Double(float(text)?.0),
            Kind::Bool => Self::Bool(text.eq_ignore_ascii_case("true")),
            Kind::String => Self::String(text.into()),
            Kind::Bytes => Self::Bytes(unescape(text.as_bytes(), EscapeSyntax::Descriptor)?),
            Kind::Group | Kind::Message | Kind::Enum => return None,
        })
    }
}

/// Reads an integer of at most `bits` bits: decimal, hexadecimal after `0x`, or octal after `0`. Returns its two's complement.
fn integer(text: &str, signed: bool, bits: u32) -> Option<u64> {
    let (negative, rest) = text
        .strip_prefix('-')
        .filter(|_| signed)
        .map_or((false, text), |rest| (true, rest));
    let (radix, digits) = match rest.strip_prefix("0x") {
        Some(digits) => (16, digits),
        None if rest.starts_with('0') => (8, rest),
        None => (10, rest),
    };
    let value = i128::from_str_radix(digits, radix).ok()?;
    let value = if negative { -value } else { value };
    let length = i128::BITS - if value < 0 { !value } else { value }.leading_zeros();
    // Java accepts a second minus sign, but not in unsigned integers of 32 bits.
    let refused =
        length > bits || !signed && text.starts_with('-') || !signed && bits == 32 && value < 0;
    #[expect(
        clippy::cast_possible_truncation,
        reason = "at most 64 bits are left, and they do not change"
    )]
    (!refused).then_some(value.cast_unsigned() as u64)
}

/// Reads a float in both precisions. Accepts `inf`, `-inf` and `nan`, as in descriptors, and whatever Java's `valueOf`
/// accepts.
fn float(text: &str) -> Option<(f64, f32)> {
    let text = match text {
        "inf" => "Infinity",
        "-inf" => "-Infinity",
        "nan" => "NaN",
        _ => text.trim_matches(|c| c <= ' '),
    };
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    let digits = unsigned
        .strip_suffix(['f', 'F', 'd', 'D'])
        .unwrap_or(unsigned);
    let is_start = |c: char| c.is_ascii_digit() || c == '.';
    let (double, float) = match digits
        .strip_prefix("0x")
        .or_else(|| digits.strip_prefix("0X"))
    {
        _ if unsigned == "NaN" => (f64::NAN, f32::NAN),
        _ if unsigned == "Infinity" => (f64::INFINITY, f32::INFINITY),
        Some(digits) => hexadecimal(digits)?,
        // Rust also accepts words such as `inf`, and a second sign.
        None if digits.starts_with(is_start) => (digits.parse().ok()?, digits.parse().ok()?),
        None => return None,
    };
    Some(if text.starts_with('-') {
        (-double, -float)
    } else {
        (double, float)
    })
}

/// Reads a hexadecimal float after its `0x`. If it has more than 53 bits, it may be rounded twice, which does not matter:
/// no compiler writes such defaults.
#[expect(
    clippy::cast_possible_truncation,
    reason = "a `float` is rounded to 32 bits"
)]
fn hexadecimal(text: &str) -> Option<(f64, f32)> {
    let (mantissa, exponent) = text.split_once(['p', 'P'])?;
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let mut digits = whole
        .chars()
        .chain(fraction.chars())
        .map(|it| it.to_digit(16).map(f64::from));
    let first = digits.next()??;
    let mut value = digits.try_fold(first, |value, digit| Some(value * 16.0 + digit?))?;
    let exponent = exponent.parse::<i32>().ok()?.clamp(-9_999, 9_999);
    let mut power = exponent - 4 * i32::try_from(fraction.len()).ok()?;
    while power != 0 && value != 0.0 && value.is_finite() {
        let step = power.clamp(-1_000, 1_000);
        value *= 2f64.powi(step);
        power -= step;
    }
    Some((value, value as f32))
}

/// Prints a float like Java 19 and later: with the fewest digits that read back as the same value, but at least two,
/// and without an exponent from 10⁻³ to 10⁷.
fn java_float(value: impl Copy + Into<f64> + fmt::Debug + fmt::UpperExp) -> String {
    let size = value.into().abs();
    if size.is_infinite() {
        return if value.into() > 0.0 {
            "Infinity"
        } else {
            "-Infinity"
        }
        .to_owned();
    }
    if size.is_nan() || size == 0.0 || (1e-3..1e7).contains(&size) {
        return format!("{value:?}");
    }
    let shortest = format!("{value:E}");
    if shortest.contains('.') {
        shortest
    } else {
        format!("{value:.1E}")
    }
}

/// Where a text with escape sequences comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum EscapeSyntax {
    /// A string in a `.proto` file.
    Source,
    /// The default value of a `bytes` field in a descriptor.
    Descriptor,
}

/// Replaces C escape sequences. Returns `None` if one is invalid. Sources may also contain `\X41` and surrogates.
pub fn unescape(text: &[u8], syntax: EscapeSyntax) -> Option<Vec<u8>> {
    let is_source = syntax == EscapeSyntax::Source;
    let mut out = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some(&byte) = rest.split_off_first() {
        if byte != b'\\' {
            out.push(byte);
        } else if let Some((value, _)) = digits(&mut rest, 8, 3) {
            out.push(value.to_le_bytes()[0]);
        } else {
            match *rest.split_off_first()? {
                b'X' if !is_source => return None,
                b'x' | b'X' => out.push(digits(&mut rest, 16, 2)?.0.to_le_bytes()[0]),
                b'u' => unicode_escape(&mut rest, 4, is_source, &mut out)?,
                b'U' => unicode_escape(&mut rest, 8, is_source, &mut out)?,
                letter => out.push(simple_escape(letter)?),
            }
        }
    }
    Some(out)
}

/// Reads a character that is written as `length` hexadecimal digits.
fn unicode_escape(
    rest: &mut &[u8],
    length: usize,
    is_source: bool,
    out: &mut Vec<u8>,
) -> Option<()> {
    let (mut value, _) = digits(rest, 16, length).filter(|(_, found)| *found == length)?;
    if is_source
        && (0xd800..0xdc00).contains(&value)
        && let Some(mut next) = rest.strip_prefix(b"\\u")
        && let Some((low @ 0xdc00..0xe000, _)) = digits(&mut next, 16, 4)
    {
        value = 0x1_0000 + ((value - 0xd800) << 10) + (low - 0xdc00);
        *rest = next;
    }
    if is_source && (0xd800..0xe000).contains(&value) {
        // `protoc` encodes a lone surrogate like any other character.
        let [low, high, ..] = value.to_le_bytes();
        out.extend([0xed, 0x80 | (high & 0xf) << 2 | low >> 6, 0x80 | low & 0x3f]);
    } else {
        out.extend(char::from_u32(value)?.encode_utf8(&mut [0; 4]).bytes());
    }
    Some(())
}

/// Reads from one to `most` digits. Returns their value and how many there were.
fn digits(rest: &mut &[u8], radix: u32, most: usize) -> Option<(u32, usize)> {
    let length = rest
        .iter()
        .take(most)
        .take_while(|byte| char::from(**byte).is_digit(radix))
        .count();
    let digits = str::from_utf8(rest.split_off(..length)?).ok()?;
    Some((u32::from_str_radix(digits, radix).ok()?, length))
}

/// The byte that a backslash and a letter stand for.
pub fn simple_escape(letter: u8) -> Option<u8> {
    Some(match letter {
        b'a' => 0x07,
        b'b' => 0x08,
        b'f' => 0x0c,
        b'n' => b'\n',
        b'r' => b'\r',
        b't' => b'\t',
        b'v' => 0x0b,
        b'\\' | b'\'' | b'"' | b'?' => letter,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(kind: Kind, text: &str) -> String {
        DefaultValue::parse(kind, text).map_or_else(|| "refused".to_owned(), |d| d.to_string())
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
