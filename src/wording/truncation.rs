//! Shortens texts. An input can have names and values of any length, and a message that quotes one must stay short.

use sha2::{Digest as _, Sha256};

use crate::shell::without_partial_command;

/// Truncates a name or value for quoting in a message.
pub fn cut(text: &str) -> String {
    const MAX_CHARS: usize = 120;

    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// Truncates two values like [`cut`], but keeps their first difference visible.
pub fn cut_alike(one: &str, other: &str) -> [String; 2] {
    /// How much of the common prefix to show.
    const CONTEXT_CHARS: usize = 40;

    let pairs = one.chars().zip(other.chars());
    let shared_chars = pairs.take_while(|(one, other)| one == other).count();
    let both_fit = cut(one) == one && cut(other) == other;
    if both_fit || shared_chars <= CONTEXT_CHARS {
        return [cut(one), cut(other)];
    }

    [one, other].map(|value| {
        let rest: String = value.chars().skip(shared_chars - CONTEXT_CHARS).collect();
        format!("…{}", cut(&rest))
    })
}

/// Truncates `text` to `max_units` UTF-16 code units, like the broker (contract, section 3).
///
/// Truncated text ends in `...`, which counts towards the limit. A split surrogate pair becomes
/// `?`.
pub fn cut_utf16(text: &str, max_units: usize) -> String {
    const ELLIPSIS: &str = "...";
    const MAX_BYTES_PER_UNIT: usize = 3;

    // The byte length is an upper bound, which usually avoids counting code units.
    if text.len() <= max_units || text.encode_utf16().count() <= max_units {
        return text.to_owned();
    }

    let mut kept = String::with_capacity(max_units * MAX_BYTES_PER_UNIT);
    let mut units_left = max_units - ELLIPSIS.len();
    for c in text.chars() {
        if c.len_utf16() > units_left {
            let fits_halfway = units_left > 0;
            if fits_halfway {
                kept.push('?');
            }
            break;
        }
        kept.push(c);
        units_left -= c.len_utf16();
    }
    kept + ELLIPSIS
}

/// Elides the middle of a long message, such as one that quotes a large input.
///
/// A suggested command is kept or dropped as a whole. If the gap has a quote or a backtick, the end is dropped
/// too, because it can start inside a command.
pub fn shorten(text: String) -> String {
    const HEAD_CHARS: usize = 600;
    const TAIL_CHARS: usize = 300;
    /// A shorter gap is not worth it.
    const MIN_GAP_BYTES: usize = 16;

    // The byte length is an upper bound, which usually avoids counting characters.
    if text.len() <= HEAD_CHARS + TAIL_CHARS {
        return text;
    }

    let first_after_head = text.char_indices().nth(HEAD_CHARS);
    let first_of_tail = text.char_indices().nth_back(TAIL_CHARS - 1);
    match (first_after_head, first_of_tail) {
        (Some((head_end, _)), Some((tail_start, _))) if head_end + MIN_GAP_BYTES <= tail_start => {
            let head = without_partial_command(&text[..head_end]);
            let keeps_tail = !text[head.len()..tail_start].contains(['\'', '`']);
            let tail = if keeps_tail { &text[tail_start..] } else { "" };
            format!("{head}…{tail}")
        }
        _ => text,
    }
}

/// Truncates a long property value and appends a hash of the full value, so that accepting one
/// value does not accept others with the same prefix.
pub fn shorten_value(value: String) -> String {
    const SHOWN_CHARS: usize = 1_000;

    match value.char_indices().nth(SHOWN_CHARS) {
        Some((end, _)) => format!("{}… (sha256 {})", &value[..end], short_hash(&value)),
        None => value,
    }
}

/// Returns the first 16 hex digits of the SHA-256 hash of `text`.
pub fn short_hash(text: impl AsRef<[u8]>) -> String {
    let digest = Sha256::digest(text);
    let mut start = [0; 8];
    start.copy_from_slice(&digest[..8]);
    format!("{:016x}", u64::from_be_bytes(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_messages_keep_their_ends() {
        for text in ["a".repeat(900), "é".repeat(900)] {
            assert_eq!(shorten(text.clone()), text);
        }
        let long = shorten(format!("`{}é` is not declared", "é".repeat(100_000)));
        assert!(
            long.starts_with("`é") && long.ends_with("é` is not declared"),
            "{long}"
        );
        assert_eq!(long.chars().count(), 901);
    }

    #[test]
    fn nothing_follows_a_gap_in_a_delimiter() {
        for delimiter in ["`", "'", r"'\''", r#"'"$(printf '\140')"'"#] {
            for (before, after) in itertools::iproduct!(575..625, 275..325) {
                let text = "a".repeat(before) + delimiter + &"b".repeat(after);
                let short = shorten(text);
                assert!(short.contains(delimiter) || short.ends_with('…'), "{short}");
            }
        }
    }
}
