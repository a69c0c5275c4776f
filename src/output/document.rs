//! Writes JSON documents straight from a report, which can be too large to be copied into a tree of values.

use serde::{Serialize, Serializer};

use super::printer::is_control;

/// A JSON object whose keys keep their order. A key can have serde's attributes.
macro_rules! object {
    ($($(#[$attribute:meta])* $key:ident: $value:expr),* $(,)?) => {{
        #[expect(non_camel_case_types, reason = "each key is also the name of its type parameter")]
        let object = {
            #[derive(serde::Serialize)]
            struct Object<$($key),*> { $($(#[$attribute])* $key: $key),* }
            Object { $($key: $value),* }
        };
        object
    }};
}
pub(super) use object;

/// A JSON array whose items are converted one by one, when they are written.
pub(super) fn array<'a, T, S: Serialize>(
    items: &'a [T],
    convert: impl Fn(&'a T) -> S,
) -> impl Serialize {
    Each(items, convert)
}

struct Each<'a, T, F>(&'a [T], F);

impl<'a, T, S: Serialize, F: Fn(&'a T) -> S> Serialize for Each<'a, T, F> {
    fn serialize<W: Serializer>(&self, serializer: W) -> Result<W::Ok, W::Error> {
        serializer.collect_seq(self.0.iter().map(&self.1))
    }
}

/// Indented JSON that ends with a newline. Unlike serde_json, this also escapes the control characters outside ASCII.
pub(super) fn to_string(document: &impl Serialize) -> String {
    let json = serde_json::to_string_pretty(document).expect("all keys are strings");
    let mut out = String::with_capacity(json.len() + 1);
    for c in json.chars() {
        match c {
            _ if is_control(c) && c != '\n' => {
                out.extend(format!("\\u{:04x}", u32::from(c)).chars())
            }
            _ => out.push(c),
        }
    }
    out + "\n"
}
