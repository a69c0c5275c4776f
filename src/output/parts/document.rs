//! Serializes JSON directly from a report, which can be too large to copy into a value tree.

use serde::{Serialize, Serializer};

use super::printer::is_control;

/// Creates a JSON object that preserves key order. Keys accept serde attributes.
///
/// ```text
/// object! {
///     rule: finding.rule.id,
///     #[serde(flatten)]
///     facts: &occurrence.facts,
/// }
/// ```
macro_rules! object {
    ($($(#[$attribute:meta])* $key:ident: $value:expr),* $(,)?) => {{
        #[expect(non_camel_case_types, reason = "each key is also the name of its type parameter")]
        let object = {
            #[derive(serde::Serialize)]
            struct OrderedObject<$($key),*> {
                $($(#[$attribute])* $key: $key),*
            }
            OrderedObject { $($key: $value),* }
        };
        object
    }};
}
pub(crate) use object;

/// Creates a JSON array whose items are converted lazily during serialization.
pub fn array<'a, T, S: Serialize>(items: &'a [T], convert: impl Fn(&'a T) -> S) -> impl Serialize {
    LazyArray { items, convert }
}

struct LazyArray<'a, T, F> {
    items: &'a [T],
    convert: F,
}

impl<'a, T, S: Serialize, F: Fn(&'a T) -> S> Serialize for LazyArray<'a, T, F> {
    fn serialize<W: Serializer>(&self, serializer: W) -> Result<W::Ok, W::Error> {
        serializer.collect_seq(self.items.iter().map(&self.convert))
    }
}

/// Serializes a document as indented JSON with a trailing newline.
///
/// Unlike `serde_json`, this also escapes non-ASCII control characters.
pub fn to_string(document: &impl Serialize) -> String {
    let json = serde_json::to_string_pretty(document).expect("all keys are strings");

    // The JSON of an audit can have 15 MB, so it is only copied if that changes it.
    let escaped = if json.contains(needs_escape) {
        escape_controls(&json)
    } else {
        json
    };
    escaped + "\n"
}

/// Replaces the control characters in a JSON or TOML document with Unicode escapes.
pub fn escape_controls(document: &str) -> String {
    let mut escaped = String::with_capacity(document.len() + 1);
    for c in document.chars() {
        if needs_escape(c) {
            let sequence = format!("\\u{:04x}", u32::from(c));
            escaped.push_str(&sequence);
        } else {
            escaped.push(c);
        }
    }

    escaped
}

/// Newlines inside strings are already escaped, so any that remain are formatting.
fn needs_escape(c: char) -> bool {
    is_control(c) && c != '\n'
}
