//! Parses and serializes the files in `.protoward/`.
//!
//! ```toml
//! reason = "ids stay small"
//!
//! [[break]]
//! rule = "TYPE_CHANGED"
//! element = "shop.Order.id"
//! file = "proto/shop/order.proto"
//! changes = [{ property = "type", from = "int32", to = "int64" }]
//! ```

use std::ops::Range;
use std::path::Path;

use serde::Deserialize;
use toml::Spanned;
use toml_edit::{Array, ArrayOfTables, DocumentMut, InlineTable, Item, Table, value};

use crate::model::{
    AcceptFile, AcceptedBreak, AcceptedChange, BYTE_ORDER_MARK, ErrorKind, InputError, Location,
    Origin, Result,
};
use crate::source::arguments::RuleLookup;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AcceptFileKeys {
    reason: Spanned<String>,
    #[serde(rename = "break")]
    breaks: Vec<BreakKeys>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
struct BreakKeys {
    rule: Spanned<String>,
    element: String,
    file: Option<String>,
    #[serde(default)]
    changes: Vec<AcceptedChange>,
}

/// Parses an accept file. Stops at the first error and reports its position.
pub fn parse(bytes: &[u8], path: &Path, find_rule: RuleLookup) -> Result<AcceptFile> {
    let bytes = bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(bytes);
    let origin = Origin::from(path);
    let invalid = |span: Option<Range<usize>>, message: &str| InputError {
        location: span.map(|span| Location::in_text(&origin, bytes, span)),
        ..InputError::new(ErrorKind::Config, &origin, message)
            .help("restore this file, or delete it and run `protoward accept --reason TEXT` again")
    };

    let keys: AcceptFileKeys =
        toml::from_slice(bytes).map_err(|error| invalid(error.span(), error.message()))?;
    if keys.reason.get_ref().trim().is_empty() {
        return Err(invalid(Some(keys.reason.span()), "the reason is empty"));
    }

    let mut breaks = Vec::new();
    for entry in keys.breaks {
        let rule = find_rule(entry.rule.get_ref());
        breaks.push(AcceptedBreak {
            rule: rule.map_err(|error| invalid(Some(entry.rule.span()), &error.to_string()))?,
            element: entry.element,
            file: entry.file,
            changes: entry.changes,
        });
    }
    Ok(AcceptFile {
        file: path.to_owned(),
        reason: keys.reason.into_inner(),
        breaks,
    })
}

/// Serializes an accept file.
pub fn text(reason: &str, breaks: &[AcceptedBreak]) -> String {
    let tables: ArrayOfTables = breaks.iter().map(break_table).collect();

    let mut document = DocumentMut::new();
    document.insert("reason", value(reason));
    document.insert("break", Item::ArrayOfTables(tables));
    document.to_string()
}

fn break_table(accepted: &AcceptedBreak) -> Table {
    let mut table = Table::new();
    table.insert("rule", value(accepted.rule.id));
    table.insert("element", value(&accepted.element));
    if let Some(file) = &accepted.file {
        table.insert("file", value(file));
    }

    let mut changes: Array = accepted.changes.iter().map(change_table).collect();
    if changes.len() > 1 {
        for change in changes.iter_mut() {
            change.decor_mut().set_prefix("\n  ");
        }
        changes.set_trailing_comma(true);
        changes.set_trailing("\n");
    }
    if !changes.is_empty() {
        table.insert("changes", value(changes));
    }
    table
}

fn change_table(change: &AcceptedChange) -> InlineTable {
    let mut table = InlineTable::new();
    table.insert("property", change.property.as_str().into());
    if let Some(from) = &change.from {
        table.insert("from", from.into());
    }
    if let Some(to) = &change.to {
        table.insert("to", to.into());
    }
    table
}
