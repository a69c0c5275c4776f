//! Finds the mistakes in a pattern for which every validator refuses the schema.
//!
//! The syntax is that of <https://tc39.es/ecma262/#sec-patterns>, but validators use the engine of their own language. So a
//! pattern that any of them may accept is no error, and is at worst undecided.

/// What makes brackets plain text in some engines: quotes, comments, the flag for them, and classes that contain `]`.
const OTHER_DIALECTS: [&str; 6] = [r"\Q", "(?#", "(?x", "[]", "[^]", "[:"];

/// Returns what is wrong with a pattern, if that is beyond doubt.
pub fn mistake(pattern: &str) -> Option<&'static str> {
    if OTHER_DIALECTS.iter().any(|syntax| pattern.contains(syntax)) {
        return None;
    }
    if pattern.starts_with(['*', '+', '?']) {
        return Some("it starts with a repetition of nothing");
    }

    let mut open_groups = 0_usize;
    let mut is_in_class = false;
    let mut characters = pattern.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' if characters.next().is_none() => return Some("it ends with a backslash"),
            ']' => is_in_class = false,
            _ if is_in_class => {}
            '[' => is_in_class = true,
            '(' => open_groups += 1,
            ')' if open_groups == 0 => return Some("a `)` closes no group"),
            ')' => open_groups -= 1,
            _ => {}
        }
    }
    if is_in_class {
        return Some("a `[` is not closed");
    }
    (open_groups > 0).then_some("a `(` is not closed")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_certain_mistakes_count() {
        for invalid in ["(a", "a)", "[a", r"a\", "*.json", r"[a\]", "(?=a"] {
            assert!(mistake(invalid).is_some(), "{invalid}");
        }
        for doubtful in [
            "", r"\(", "[(]", "a]", "a{", r"a\\", "(?i)a", r"\Q(\E", "[](]", "[^]",
        ] {
            assert_eq!(mistake(doubtful), None, "{doubtful}");
        }
    }
}
