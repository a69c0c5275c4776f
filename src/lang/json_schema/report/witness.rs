//! Shows a witness. One that exceeds `maxLength` or `maxItems` can be far too long to print.

use itertools::Itertools;

use crate::lang::json_schema::model::Value;
use crate::model::{Evidence, Example, ExampleText, Impact};

/// How much of a value is shown.
struct Limits {
    characters: usize,
    /// For each array. An object only has the properties that it needs.
    items: usize,
    /// For the whole value.
    values_left: usize,
}

/// Bounds the recursion of everything that handles an example.
const MAX_DEPTH: usize = 100;

#[derive(Debug)]
pub struct Witness(Example);

impl Witness {
    pub fn new(document: &Value) -> Self {
        let mut for_people = Limits {
            characters: 48,
            items: 8,
            values_left: 200,
        };
        // Programs can validate a witness that is not abbreviated, so they get more.
        let mut for_programs = Limits {
            characters: 4_096,
            items: 1_024,
            values_left: 10_000,
        };
        let json = abbreviate(document, 0, &mut for_programs);
        Self(Example {
            written: serde_json::from_str(&json).unwrap_or(serde_json::Value::String(json)),
            read: None,
            text: Some(ExampleText {
                written: abbreviate(document, 0, &mut for_people),
                read: None,
                readers: None,
            }),
        })
    }
}

impl Evidence for Witness {
    fn example(&self, _: Impact) -> Option<Example> {
        Some(self.0.clone())
    }
}

/// Formats a value as JSON, in which a string with `…` stands for what is left out.
fn abbreviate(value: &Value, depth: usize, limits: &mut Limits) -> String {
    limits.values_left = limits.values_left.saturating_sub(1);
    let most = if depth < MAX_DEPTH {
        limits.values_left
    } else {
        0
    };
    match value {
        Value::String(text) => abbreviate_text(text, limits),
        Value::Array(items) => {
            let shown = most.min(if items.len() > limits.items {
                2
            } else {
                limits.items
            });
            let parts = items
                .iter()
                .take(shown)
                .map(|item| abbreviate(item, depth + 1, limits));
            let rest = (items.len() > shown).then(|| format!("\"… ({} items)\"", items.len()));
            format!("[{}]", parts.chain(rest).join(", "))
        }
        Value::Object(members) => {
            let parts = members.iter().take(most).map(|member| {
                let key = abbreviate_text(&member.key, limits);
                format!("{key}: {}", abbreviate(&member.value, depth + 1, limits))
            });
            let rest =
                (members.len() > most).then(|| format!("\"…\": \"{} properties\"", members.len()));
            format!("{{{}}}", parts.chain(rest).join(", "))
        }
        scalar => scalar.to_string(),
    }
}

fn abbreviate_text(text: &str, limits: &Limits) -> String {
    const SHOWN: usize = 12;

    let length = text.chars().count();
    if length <= limits.characters {
        return serde_json::Value::from(text).to_string();
    }
    let start: String = text.chars().take(SHOWN).collect();
    serde_json::Value::from(format!("{start}… ({length} characters)")).to_string()
}
