//! Compares the attributes that Avro does not use to read data, such as `doc`, `logicalType` and
//! `connect.name`.
//!
//! A field can have the same attribute in several places: on itself, and on each unnamed type in
//! its type. Those are one property, so that an attribute that moves is one change.

use std::collections::BTreeMap;

use itertools::{EitherOrBoth, Itertools};

use crate::lang::avro::json::{JsonMember, JsonNode, JsonValue, member_index};
use crate::model::{Change, OldNew, Property};

/// Words that stand for something other than a string, if they have no quotes.
const RESERVED_WORDS: [&str; 6] = ["absent", "false", "inf", "NaN", "null", "true"];

/// What has an attribute.
#[derive(Clone, Copy)]
pub(super) enum AttributePlace {
    /// The named type or the field itself.
    Declaration,
    /// An unnamed type in the type of a field or a schema, with its keyword in each version.
    Part(OldNew<&'static str>),
}

/// An attribute that differs in one place.
struct ChangedAttribute<'a> {
    place: AttributePlace,
    values: OldNew<Option<&'a JsonNode>>,
}

/// The attributes that differ in a declaration.
#[derive(Default)]
pub(super) struct AttributeChanges<'a> {
    by_key: BTreeMap<&'a str, Vec<ChangedAttribute<'a>>>,
}

impl<'a> AttributeChanges<'a> {
    /// Compares the attributes of a named type or a field itself.
    pub(super) fn compare_declared(&mut self, old: &'a [JsonMember], new: &'a [JsonMember]) {
        self.compare(AttributePlace::Declaration, OldNew { old, new });
    }

    /// Records the attributes that were added, removed or changed in one place. Both lists of
    /// `members` have to be sorted by key.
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

    /// Returns one change for each key.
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

/// Returns whether an attribute only spells out what the others imply: the scale 0 of a decimal.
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

/// Writes a value as JSON. A string has no quotes if it cannot be mistaken for anything else.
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
