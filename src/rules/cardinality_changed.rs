#![doc = include_str!("cardinality_changed.md")]

use super::{Change, Facts, Rule, fields};
use crate::schema::element::Aspect;
use crate::schema::{Field, Pool};

/// The rule.
pub static RULE: Rule = Rule {
    id: "CARDINALITY_CHANGED",
    summary: "a field became repeated, or stopped being repeated",
    page: include_str!("cardinality_changed.md"),
    check: Some(check),
    aspect: Aspect::Label,
    labels: |change| super::labels(&change.existing, &change.proposed),
    clarify,
    message,
    help,
    ..Rule::DEFAULT
};

/// Only one side is repeated.
fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    let name = |field: &Field| if field.repeated { "repeated" } else { "singular" };
    (writer.repeated != reader.repeated).then(|| Facts::change(name(writer), name(reader)))
}

/// Adds the types if they differ, too. Otherwise, accepting one change would accept both.
fn clarify(change: &Change, pools: [&Pool; 2]) -> Option<Change> {
    let [was, is] = fields(pools, change.declarations).filter(|[was, is]| was.kind != is.kind)?;
    let with_type = |label: &str, field: &Field| format!("{label} {}", field.kind.name().to_lowercase());
    let (existing, proposed) = (with_type(&change.existing, was), with_type(&change.proposed, is));
    Some(Change { existing, proposed, ..change.clone() })
}

fn message(change: &Change) -> String {
    let Change { element, existing, proposed, .. } = change;
    format!("`{element}`{} changed from {existing} to {proposed}", change.was())
}

fn help(change: &Change) -> String {
    change.keep_and_add(if change.proposed.starts_with("repeated") { "_list" } else { "_single" })
}
