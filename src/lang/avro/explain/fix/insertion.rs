//! Finds where to insert a `null` default and formats it to match the surrounding field.

use crate::lang::avro::compiler::json;

pub(super) struct JsonInsertion {
    pub offset: usize,
    pub text: String,
}

/// Inserts the default after the field name that starts at `name_offset`.
pub(super) fn in_idl(source: &[u8], name_offset: usize) -> Option<JsonInsertion> {
    let mut rest = source.get(name_offset..)?.iter();
    let length = rest.position(|byte| byte.is_ascii_whitespace() || b",;)/".contains(byte))?;
    Some(JsonInsertion {
        offset: name_offset + length,
        text: " = null".to_owned(),
    })
}

/// Appends the default to the object whose `name` value starts at `name_offset`.
pub(super) fn in_json(source: &str, name_offset: usize) -> Option<JsonInsertion> {
    let (before, rest) = source.split_at_checked(name_offset)?;
    let length = json::end_of_last_member(rest).ok()?;

    let through_key = before.trim_end_matches([' ', '\t', ':']);
    let (before_key, colon) = match through_key.strip_suffix("\"name\"") {
        Some(before_key) => (before_key, &before[through_key.len()..]),
        None => ("", ": "),
    };

    // A comment after the last member has to stay on its line.
    let ends_line = rest[length..]
        .trim_start_matches([' ', '\t'])
        .starts_with(['\r', '\n']);
    let space = match trailing_line_break(before_key) {
        Some(line_break) if ends_line => line_break,
        _ if colon == ":" => "",
        _ => " ",
    };
    Some(JsonInsertion {
        offset: name_offset + length,
        text: format!(",{space}\"default\"{colon}null"),
    })
}

/// Returns the line break and indentation at the end of `text`.
fn trailing_line_break(text: &str) -> Option<&str> {
    let previous = text.trim_end_matches([' ', '\t']).strip_suffix('\n')?;
    let previous = previous.strip_suffix('\r').unwrap_or(previous);
    Some(&text[previous.len()..])
}
