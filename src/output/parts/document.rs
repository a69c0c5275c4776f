//! Writes JSON documents straight from a report, which can be too large to be copied into a tree
//! of values.

use serde::{Serialize, Serializer};

use super::printer::is_control;

/// Makes a JSON object whose keys keep their order. A key can have serde's attributes.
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

/// Makes a JSON array whose items are converted one by one, when they are written.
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

/// Returns a document as indented JSON that ends with a newline.
///
/// Unlike `serde_json`, this also escapes the control characters outside ASCII.
pub fn to_string(document: &impl Serialize) -> String {
    let json = serde_json::to_string_pretty(document).expect("all keys are strings");

    let mut escaped = String::with_capacity(json.len() + 1);
    for c in json.chars() {
        // Newlines in strings are escaped already, so those that remain are the layout.
        if is_control(c) && c != '\n' {
            let sequence = format!("\\u{:04x}", u32::from(c));
            escaped.push_str(&sequence);
        } else {
            escaped.push(c);
        }
    }
    escaped.push('\n');
    escaped
}
