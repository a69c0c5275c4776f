//! Adds entries to the text of `protoward.toml`, and removes them. All other lines stay as they are.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::de::IgnoredAny;
use toml::Spanned;
use toml_edit::{Array, DocumentMut, Item, Table, TomlError, Value, value};

use crate::check::AcceptedBreak;
use crate::model::{position, to_u32};

/// The text with more entries, in a subject or else at the top, where they apply to all subjects.
pub fn with_entries(
    text: &str,
    subject: Option<usize>,
    new: &[AcceptedBreak],
) -> Result<String, TomlError> {
    let (mark, text) = text.split_at(if text.starts_with('\u{feff}') { 3 } else { 0 });
    let newline = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let (mut document, tables) = (text.parse::<DocumentMut>()?, new.iter().map(table));
    let owner = match subject {
        Some(at) => &mut document["subject"][at],
        None => document.as_item_mut(),
    };
    let is_inline = owner.is_inline_table();
    let edited = match &mut owner["allow"] {
        Item::Value(Value::Array(list)) => {
            list.extend(tables.map(Table::into_inline_table));
            document.to_string()
        }
        // The document would put them before the comments at its end, which may contain keys that belong at the top.
        _ if subject.is_none() => {
            let old = text.lines().map(|line| format!("{line}\n"));
            let all: String = old
                .chain(tables.map(|table| format!("\n[[allow]]\n{table}")))
                .collect();
            all[usize::from(text.is_empty())..].to_owned()
        }
        list => {
            let known = list.as_array_of_tables().into_iter().flatten().cloned();
            *list = Item::ArrayOfTables(known.chain(tables).collect());
            if is_inline {
                list.make_value();
            }
            document.to_string()
        }
    };
    Ok(mark.to_owned() + &edited.replace("\r\n", "\n").replace('\n', newline))
}

fn table(
    AcceptedBreak {
        rule,
        element,
        from,
        to,
        details,
        reason,
        ..
    }: &AcceptedBreak,
) -> Table {
    let lines = |items: &Vec<String>| {
        let mut array = Array::from_iter(items);
        array
            .iter_mut()
            .for_each(|item| item.decor_mut().set_prefix("\n  "));
        array.set_trailing_comma(true);
        array.set_trailing("\n");
        value(array)
    };
    let keys = [
        ("rule", rule.map(|rule| value(rule.id))),
        ("element", Some(value(element))),
        ("from", from.as_ref().map(value)),
        ("to", to.as_ref().map(value)),
        ("details", details.as_ref().map(lines)),
        ("reason", Some(value(reason))),
    ];
    keys.into_iter()
        .filter_map(|(key, item)| Some((key, item?)))
        .collect()
}

type EntryKeys = BTreeMap<String, Spanned<IgnoredAny>>;

/// Where the entries of a file or subject and their values are.
#[derive(Default, Deserialize)]
#[serde(default)]
struct EntrySpans {
    allow: Vec<Spanned<EntryKeys>>,
    subject: Vec<EntrySpans>,
}

/// The text without some of the entries that were read from it.
pub fn without_entries(text: &str, entries: &[&AcceptedBreak]) -> Result<String, toml::de::Error> {
    let is_one = |at: usize| {
        let at = position(text.as_bytes(), to_u32(at));
        let mut known = entries.iter().flat_map(|it| &it.location);
        known.any(|it| (it.line as usize, it.column as usize) == (at.line, at.column))
    };
    let top: EntrySpans = toml::from_str(text)?;
    let all = top
        .subject
        .iter()
        .chain([&top])
        .flat_map(|it| &it.allow)
        .filter(|it| is_one(it.span().start));
    // The span of a table is only its header.
    let end = |it: &Spanned<EntryKeys>| {
        it.get_ref()
            .values()
            .map(|it| it.span().end)
            .fold(it.span().end, usize::max)
    };
    let ranges: BTreeMap<usize, usize> = all.map(|it| (it.span().start, end(it))).collect();
    let mut text = text.to_owned();
    for (start, end) in ranges.into_iter().rev() {
        let (before, after) = (
            text[..start].trim_end_matches([' ', '\t']),
            text[end..].trim_start_matches([' ', '\t', ',']),
        );
        let (rest_of_line, next_line) = after.split_once('\n').unwrap_or((after, ""));
        let is_alone = before.ends_with('\n') || before.trim_start_matches('\u{feff}').is_empty();
        text = if is_alone && matches!(rest_of_line.trim_end().chars().next(), None | Some('#')) {
            // The empty line that separated it goes, too.
            let without_empty = before
                .strip_suffix("\r\n")
                .or(before.strip_suffix('\n'))
                .filter(|it| it.ends_with('\n'));
            [without_empty.unwrap_or(before), next_line].concat()
        } else {
            [&text[..start], after].concat()
        };
    }
    Ok(text)
}
