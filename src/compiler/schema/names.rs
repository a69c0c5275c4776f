//! Name syntax. A *simple name* is a single identifier, such as `Order`. A *full name* is qualified
//! by the package and any enclosing messages: `shop.Order`.

/// Whether `name` equals `full_name` or its trailing components. For example, `type.Date` is short
/// for `google.type.Date`.
pub fn is_short_for(name: &str, full_name: &str) -> bool {
    full_name
        .strip_suffix(name)
        .is_some_and(|scope| scope.is_empty() || scope.ends_with('.'))
}

/// Whether `text` is a valid simple name: `[A-Za-z_][A-Za-z0-9_]*`.
pub fn is_name(text: &str) -> bool {
    text.bytes().all(is_word) && text.starts_with(|first: char| !first.is_ascii_digit())
}

/// Whether `byte` can appear in a simple name.
pub fn is_word(byte: u8) -> bool {
    // A lookup table is faster than a series of unpredictable branches.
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

/// Returns `name` and the scopes around it: `shop.v1.Order`, `shop.v1` and `shop`.
pub fn scopes(name: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(name), |scope| Some(scope.rsplit_once('.')?.0))
}

/// Returns the full names that `name` could resolve to in `scope`, innermost first.
pub fn possible_full_names(name: &str, scope: &str) -> impl Iterator<Item = String> {
    scopes(scope)
        .map(move |scope| format!("{scope}.{name}"))
        .chain([name.to_owned()])
}
