//! Compares attributes that do not affect decoding, such as `doc`, `logicalType` and
//! `connect.name`.
//!
//! The same attribute can appear on a field and on each unnamed type within its type. All
//! occurrences are treated as one property, so moving an attribute is a single change.

use std::collections::BTreeMap;

use itertools::{EitherOrBoth, Itertools};

use crate::lang::json::{JsonMember, JsonNode, JsonValue, member_index};
use crate::model::{Change, OldNew, Property};

/// Strings that would look like non-string values if printed without quotes.
const RESERVED_WORDS: [&str; 6] = ["absent", "false", "inf", "NaN", "null", "true"];

/// Where an attribute is attached.
#[derive(Clone, Copy)]
pub(super) enum AttributePlace {
    /// The named type or the field itself.
    Declaration,
    /// An unnamed type within a field's type or the root type. Holds its keyword in each version.
    Part(OldNew<&'static str>),
}

/// An attribute that differs in one place.
struct ChangedAttribute<'a> {
    place: AttributePlace,
    values: OldNew<Option<&'a JsonNode>>,
}

/// The changed attributes of one declaration.
#[derive(Default)]
pub(super) struct AttributeChanges<'a> {
    by_key: BTreeMap<&'a str, Vec<ChangedAttribute<'a>>>,
}

impl<'a> AttributeChanges<'a> {
    /// Compares the attributes set directly on a named type or field.
    pub(super) fn compare_declared(&mut self, old: &'a [JsonMember], new: &'a [JsonMember]) {
        self.compare(AttributePlace::Declaration, OldNew { old, new });
    }

    /// Records the attributes added, removed or changed at `place`. Both `members` lists must be
    /// sorted by key.
    pub(super) fn compare(&mut self, place: AttributePlace, members: OldNew<&'a [JsonMember]>) {
        let key_order = |old: &&JsonMember, new: &&JsonMember| old.key.cmp(&new.key);
        for merged in members.old.iter().merge_join_by(members.new, key_order) {
            let key = match merged {
                EitherOrBoth::Both(old, new) if old == new => continue,
                EitherOrBoth::Left(old) if is_implied(old, members.old) => continue,
                EitherOrBoth::Right(new) if is_implied(new, members.new) => continue,
                EitherOrBoth::Both(member, _)
                | EitherOrBoth::Left(member)
                | EitherOrBoth::Right(member) => &*member.key,
            };

            let (old, new) = merged.left_and_right();
            let values = OldNew { old, new }.map(|member| Some(&member?.node));
            self.by_key
                .entry(key)
                .or_default()
                .push(ChangedAttribute { place, values });
        }
    }

    /// Returns one change for each attribute key that differs.
    pub(super) fn into_changes(self) -> impl Iterator<Item = Change> {
        self.by_key.into_iter().map(|(key, places)| {
            let texts = match &*places {
                [only] => only.values.map(|value| value.map(value_text)),
                _ => texts_with_places(&places),
            };
            Change::optional(Property::option(key), texts)
        })
    }
}

/// Returns whether an attribute is redundant. The only such case is a decimal's scale of 0.
fn is_implied(member: &JsonMember, all: &[JsonMember]) -> bool {
    let is_zero = matches!(&member.node.value, JsonValue::Integer(digits) if &**digits == "0");
    if &*member.key != "scale" || !is_zero {
        return false;
    }
    let logical_type = member_index(all, "logicalType");
    logical_type.is_some_and(|index| all[index].node.value.as_str() == Some("decimal"))
}

/// Describes an attribute that differs in several places: `date on the field`, `date on int`.
fn texts_with_places(places: &[ChangedAttribute<'_>]) -> OldNew<Option<String>> {
    let mut texts: OldNew<Vec<String>> = OldNew::default();
    for ChangedAttribute { place, values } in places {
        let names = match *place {
            AttributePlace::Declaration => OldNew {
                old: "the field",
                new: "the field",
            },
            AttributePlace::Part(keywords) => keywords,
        };
        let described = values
            .zip(names)
            .map(|(value, name)| Some(format!("{} on {name}", value_text(value?))));
        texts.old.extend(described.old);
        texts.new.extend(described.new);
    }

    texts.map(|texts| match *texts {
        [] => None,
        _ => Some(texts.join(", ")),
    })
}

/// Formats a value as JSON, omitting the quotes around a string when that is unambiguous.
pub(super) fn value_text(node: &JsonNode) -> String {
    if let Some(text) = node.value.as_str()
        && text.starts_with(char::is_alphabetic)
        && !text.contains(|c: char| c.is_whitespace() || c.is_control())
        && !RESERVED_WORDS.contains(&text)
    {
        return text.to_owned();
    }
    node.value.to_string()
}
