//! A reader refuses a document that a writer may write.
//!
//! See `JSON_SCHEMA_VALUE_REJECTED.md` for the user documentation.

use std::collections::BTreeSet;

use itertools::Itertools;

use crate::lang::json_schema::compare::{Problem, Refusal};
use crate::lang::json_schema::model::Value;
use crate::model::{Change, Description, Direction, Rule, rule};
use crate::wording;

pub static RULE: Rule = rule!(
    JSON_SCHEMA_VALUE_REJECTED,
    Break,
    "a JSON Schema refuses a document that the other version allows"
);

pub(in crate::lang::json_schema) fn describe(
    refusal: &Refusal,
    change: &Change,
    direction: Direction,
) -> Description {
    use Direction::{Backward, Forward};

    let (place, keyword) = (&refusal.place, &refusal.keyword.keyword);
    let (message, help) = match (refusal.problem, direction) {
        (Problem::Missing, Backward) => (
            format!("`{place}` is now required"),
            "keep it optional while documents without it exist; validators do not fill in a `default`",
        ),
        (Problem::Missing, Forward) => (
            format!("`{place}` is no longer required"),
            "keep it required until no reader needs it",
        ),
        (Problem::Forbidden, Backward) => (
            format!("`{keyword}` no longer allows `{place}`"),
            "keep the property while documents with it exist",
        ),
        (Problem::Forbidden, Forward) => (
            format!("`{place}` is new, but the old `{keyword}` forbids it"),
            "only write the property once all readers know it",
        ),
        (Problem::Unlisted, Backward) => (
            format!("`{keyword}` of `{place}` now forbids properties that were allowed"),
            "keep the object open while writers can add properties",
        ),
        (Problem::Unlisted, Forward) => (
            format!("`{keyword}` of `{place}` now allows properties that were forbidden"),
            "only write other properties once all readers allow them",
        ),
        (Problem::Value, Backward) => (
            describe_value(refusal, change, direction),
            "keep accepting the old values, or use a new property for the new ones",
        ),
        (Problem::Value, Forward) => (
            describe_value(refusal, change, direction),
            "keep the old constraint, or use a new property for the new values",
        ),
    };
    Description::new(message, help)
}

fn describe_value(refusal: &Refusal, change: &Change, direction: Direction) -> String {
    let (place, keyword) = (refusal.place.to_string(), &*refusal.keyword.keyword);
    let verb = match direction {
        Direction::Backward => "no longer",
        Direction::Forward => "now",
    };
    if keyword.is_empty() {
        return format!("the schema {verb} allows some documents");
    }
    if let ("enum", Some(counterpart)) = (keyword, &refusal.counterpart) {
        let accepted: BTreeSet<&Value> = refusal.keyword.value.items().iter().collect();
        let written = counterpart.value.items().iter();
        let refused = written
            .filter(|value| !accepted.contains(value))
            .collect_vec();
        if !refused.is_empty() {
            let values = wording::list(refused.iter().map(ToString::to_string));
            return format!("`enum` of `{place}` {verb} has {values}");
        }
    }
    // The text of a union is long, and what changed is often behind a reference.
    let has_schemas = refusal
        .keyword
        .value
        .items()
        .iter()
        .chain([&refusal.keyword.value])
        .any(|part| !part.members().is_empty());
    if has_schemas || change.values.old == change.values.new {
        return match direction {
            Direction::Backward => format!(
                "`{}` of `{place}` refuses values that were valid",
                change.property
            ),
            Direction::Forward => format!(
                "`{place}` now allows values that its old `{}` refuses",
                change.property
            ),
        };
    }
    Description::of_change(&place, change, "").message
}
