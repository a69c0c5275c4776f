//! The spelling of names. A *simple name* is one word, such as `Order`. A *full name* also has the
//! package and the enclosing messages, separated by dots: `shop.Order`.

/// Whether `name` is the last parts of a full name, or all of it: `type.Date` may mean
/// `google.type.Date`.
pub fn is_short_for(name: &str, full_name: &str) -> bool {
    full_name
        .strip_suffix(name)
        .is_some_and(|scope| scope.is_empty() || scope.ends_with('.'))
}

/// Whether a text can be the simple name of a declaration: `[A-Za-z_][A-Za-z0-9_]*`.
pub fn is_name(text: &str) -> bool {
    text.bytes().all(is_word) && text.starts_with(|first: char| !first.is_ascii_digit())
}

/// Whether a byte may be part of a simple name.
pub fn is_word(byte: u8) -> bool {
    // A table is faster than comparisons, whose results are hard to predict.
    static TABLE: [bool; 256] = {
        let mut table = [false; 256];
        let mut byte = 0u8;
        while byte.is_ascii() {
            table[byte as usize] = byte.is_ascii_alphanumeric() || byte == b'_';
            byte += 1;
        }
        table
    };
    TABLE[usize::from(byte)]
}
