//! Prepares [text format] for prost-reflect's parser, which can neither skip an unknown extension nor limit its
//! recursion.
//!
//! [text format]: https://protobuf.dev/reference/protobuf/textformat-spec/

use prost_reflect::{DynamicMessage, MessageDescriptor, Value};

use super::files::ImageFile;

/// The deepest nesting of messages and lists that is read. It is the limit of `serde_json`.
pub const MAX_DEPTH: usize = 128;

/// Parses a `set` whose depth [`without_extensions`] has checked.
pub fn parse(text: &str, set: MessageDescriptor) -> Result<Vec<ImageFile>, String> {
    let mut image =
        DynamicMessage::parse_text_format(set, text).map_err(|error| error.to_string())?;
    let Some(Value::List(values)) = image.take_field_by_name("file") else {
        return Ok(Vec::new());
    };
    let files = values.into_iter().filter_map(|value| match value {
        Value::Message(descriptor) => Some(ImageFile {
            descriptor,
            locations: Vec::new(),
        }),
        _ => None,
    });
    Ok(files.collect())
}

/// Removes the extension fields, such as `[acme.label]: { text: "a" }`. Fails if `text` is nested too deeply.
pub fn without_extensions(text: &str) -> Result<String, String> {
    let mut kept = String::with_capacity(text.len());
    let mut depth = 0_usize;
    let mut previous = "";
    // The depth of the extension that is being removed, and whether its value has begun.
    let mut removed: Option<(usize, bool)> = None;

    for token in tokens(text) {
        let is_blank = token.starts_with(|first: char| first.is_whitespace() || first == '#');
        if removed.is_none() && token == "[" && previous != ":" {
            removed = Some((depth, false));
        }
        let was_depth = depth;
        match token {
            "{" | "[" | "<" => depth += 1,
            "}" | "]" | ">" => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth > MAX_DEPTH {
            return Err(format!("it is nested more than {MAX_DEPTH} levels deep"));
        }

        match &mut removed {
            None => kept.push_str(token),
            Some(_) if is_blank || token == ":" => {}
            Some((start, has_value)) => {
                *has_value |= was_depth == *start && matches!(previous, "]" | ":");
                if *has_value && depth == *start {
                    removed = None;
                }
            }
        }
        if !is_blank {
            previous = token;
        }
    }
    Ok(kept)
}

/// Splits text into strings, comments, words, white space and single characters.
fn tokens(mut rest: &str) -> impl Iterator<Item = &str> {
    let is_in_word = |next: char| next.is_alphanumeric() || "_.+-".contains(next);
    std::iter::from_fn(move || {
        let length = match rest.chars().next()? {
            quote @ ('"' | '\'') => string_length(rest, quote),
            '#' => rest.find('\n'),
            first if first.is_whitespace() => rest.find(|next: char| !next.is_whitespace()),
            first if is_in_word(first) => rest.find(|next| !is_in_word(next)),
            first => Some(first.len_utf8()),
        };
        let token;
        (token, rest) = rest.split_at(length.unwrap_or(rest.len()));
        Some(token)
    })
}

/// Returns the length of the string at the start of `text`, with its quotes, or `None` if it never ends.
fn string_length(text: &str, quote: char) -> Option<usize> {
    let mut characters = text.char_indices().skip(1);
    loop {
        match characters.next()? {
            (_, '\\') => _ = characters.next(),
            (index, last) if last == quote => return Some(index + 1),
            _ => {}
        }
    }
}
