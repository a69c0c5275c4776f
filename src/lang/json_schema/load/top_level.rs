//! Lists the top-level keys of a JSON or YAML text, in a small part of the time that parsing it takes.

use std::collections::BTreeMap;

use serde_json::value::RawValue;

#[derive(Debug)]
pub(super) struct TopKey {
    pub(super) name: String,
    /// Whether the value is certainly no object.
    pub(super) has_scalar: bool,
}

/// Returns `None` unless the text is a JSON object, or YAML in the usual style.
pub(super) fn keys(bytes: &[u8]) -> Option<Vec<TopKey>> {
    let text = str::from_utf8(bytes).ok()?;
    if !text.trim_start().starts_with('{') {
        return yaml_keys(text);
    }
    let members: BTreeMap<String, &RawValue> = serde_json::from_str(text).ok()?;
    let keys = members.into_iter().map(|(name, value)| TopKey {
        name,
        has_scalar: !value.get().starts_with('{'),
    });
    Some(keys.collect())
}

/// Everything inside the value of a key is indented, apart from the dashes of a list and the markers of a document.
fn yaml_keys(text: &str) -> Option<Vec<TopKey>> {
    let unindented = text
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with([' ', '#', '-']));
    let keys = unindented.map(|line| {
        let (name, value) = line.split_once(':')?;
        // Quotes, anchors and merge keys take the parser.
        let is_plain = |c: char| c.is_alphanumeric() || "$_-".contains(c);
        name.chars().all(is_plain).then(|| TopKey {
            name: name.to_owned(),
            has_scalar: value
                .trim_start()
                .starts_with(|c: char| c.is_alphanumeric() || "'\"".contains(c)),
        })
    });
    keys.collect()
}

#[cfg(test)]
mod tests {
    use itertools::Itertools;

    use super::*;

    #[test]
    fn only_certain_keys_are_listed() {
        let cases = [
            (r#"{"a": {"b": 1}, "c": [2]}"#, Some("a c=")),
            (
                "---\n# x: 1\na:\n- b: 1\n  c: 2\r\nd: '3'\ne: *f\n",
                Some("a d= e"),
            ),
            ("  a: 1\n", Some("")),
            ("a: 1\n<<: *b\n", None),
            ("a: 1\n\"type\": object\n", None),
            ("{a: 1}", None),
            ("\u{feff}type: object\na: 1\n", None),
        ];
        for (text, expected) in cases {
            let shown = |key: &TopKey| key.name.clone() + if key.has_scalar { "=" } else { "" };
            let listed = keys(text.as_bytes()).map(|keys| keys.iter().map(shown).join(" "));
            assert_eq!(listed.as_deref(), expected, "{text}");
        }
    }
}
