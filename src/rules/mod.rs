//! Compatibility rules: one file and one page per rule.
//!
//! A rule decides whether a change affects a reader, and explains the change. `compare` decides where to look, and `report`
//! how to print it. To add a rule, write its file and its page, and list it in `rules!`. A rule without
//! [`Rule::check`] also needs a call in `compare`.

mod impact;

use crate::schema::element::Aspect;
use crate::schema::{ElementId, Field, MessageId, Pool, Unsupported, simple_name};
pub use impact::{Compared, Impact, Impacts};

/// Declares the module of each rule, and lists the rules.
macro_rules! rules {
    ($($rule:ident,)*) => {
        $(pub mod $rule;)*

        /// All rules, in the order in which a comparison applies them (contract, section 2). Of the rules that compare two
        /// fields, the first match wins.
        pub static RULES: &[&Rule] = &[$(&$rule::RULE),*];
    };
}

rules! {
    root_message_changed,
    field_number_changed,
    required_field_not_guaranteed,
    oneof_conflict,
    map_changed,
    cardinality_changed,
    type_changed,
    default_changed,
    utf8_validation_added,
    enum_value_not_readable,
    json_name_changed,
    json_enum_value_renamed,
    json_form_changed,
    service_removed,
    method_removed,
    method_streaming_changed,
    avro_type_not_readable,
    avro_union_not_readable,
    avro_default_missing,
    avro_value_not_readable,
    unsupported_feature,
    comparison_limit_exceeded,
    schema_reconstruction_failed,
    always_incompatible,
    unknown_strategy,
}

/// A compatibility rule.
#[derive(Debug)]
pub struct Rule {
    /// The id, such as `TYPE_CHANGED`.
    pub id: &'static str,
    /// What the rule reports, in one line.
    pub summary: &'static str,
    /// The documentation page, in Markdown.
    pub page: &'static str,
    /// What a finding means for the verdict.
    pub verdict: Verdict,
    /// Compares a writer's and a reader's field with the same number. `None` if the rule needs more than these two fields;
    /// `compare` or `history` then calls the rule's own function.
    pub check: Option<fn(&Field, &Field) -> Option<Facts>>,
    /// The part of a field's declaration that reports point at.
    pub aspect: Aspect,
    /// Rewrites the change so that it is easier to understand: with names instead of numbers, or as one change of an enum or a
    /// file. `None` leaves it as it is. The pools are the existing and the proposed one.
    pub clarify: fn(&Change, [&Pool; 2]) -> Option<Change>,
    /// What happens to a value in the worst case.
    pub impact: fn(&DeclarationPair, &mut Impacts) -> Impact,
    /// Says what happens to a value if no example can show it. The two texts say where the existing and the proposed schema are,
    /// such as `on main` and `here`.
    pub consequence: Option<fn(&Change, [&str; 2]) -> String>,
    /// Short texts beside the existing and the proposed line, such as `int32` and `string now`. They may be empty.
    pub labels: fn(&Change) -> [String; 2],
    /// Says what changed, in one sentence without a period.
    pub message: fn(&Change) -> String,
    /// Suggests what to do instead.
    pub help: fn(&Change) -> String,
}

impl Rule {
    /// What most rules have in common.
    pub(crate) const DEFAULT: Self = Self {
        id: "",
        summary: "",
        page: "",
        verdict: Verdict::Incompatible,
        check: None,
        aspect: Aspect::Whole,
        clarify: |_, _| None,
        impact: |pair, impacts| {
            let Some(fields) = fields(impacts.pools, pair.declarations) else { return Impact::Lost };
            let impact = impacts.of_field(fields);
            match pair.messages {
                Some([_, reader]) if impacts.pools[1][reader].map_entry => {
                    impact::in_map_entry(impact, fields)
                }
                _ => impact,
            }
        },
        consequence: None,
        labels: |_| [String::new(), String::new()],
        message: |_| String::new(),
        help: |_| String::new(),
    };
}

/// Where a rule applies. In each pair, the writer comes first and the reader second.
#[derive(Clone, Copy, Debug)]
pub struct DeclarationPair {
    /// The declarations that differ.
    pub declarations: [Option<ElementId>; 2],
    /// The messages around them.
    pub messages: Option<[MessageId; 2]>,
}

impl PartialEq for Rule {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

/// The result of a rule, a comparison, a subject or a run. A worse one is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Nothing was found.
    Compatible,
    /// Something could not be compared, and nothing incompatible was found.
    Undecided,
    /// A reader is affected.
    Incompatible,
}

impl Verdict {
    /// The name in lower case.
    pub fn name(self) -> &'static str {
        match self {
            Self::Compatible => "compatible",
            Self::Undecided => "undecided",
            Self::Incompatible => "incompatible",
        }
    }
}

/// What a rule found, in the broker's words.
#[derive(Clone, Debug, PartialEq)]
pub enum Facts {
    /// Two values that differ.
    Change {
        /// What the writer has.
        writer: String,
        /// What the reader has.
        reader: String,
    },
    /// A construct that the contract does not cover, on one side.
    Unsupported {
        /// The side that uses it.
        side: Side,
        /// The construct.
        detail: Unsupported,
    },
    /// The work limit was exceeded (contract, section 5).
    Limit {
        /// The work, including what exceeded the limit.
        work: u64,
        /// The limit.
        limit: u64,
    },
}

impl Facts {
    /// A change from the writer's value to the reader's.
    pub(crate) fn change<V: std::fmt::Display>(writer: V, reader: V) -> Self {
        let value = |value: V| cut(&value.to_string(), MAX_VALUE);
        Self::Change { writer: value(writer), reader: value(reader) }
    }
}

/// A side of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The schema that values were written with.
    Writer,
    /// The schema that values are read with.
    Reader,
}

/// A change from the existing to the proposed schema, for messages to people.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Change {
    /// The full name of what changed, such as `shop.Order.note`.
    pub element: String,
    /// The existing and the proposed declaration, or the message that contained it. `None` if there is nothing to point at.
    pub declarations: [Option<ElementId>; 2],
    /// What the existing schema has, in the broker's words, such as `INT32` or `absent`.
    pub existing: String,
    /// What the proposed schema has.
    pub proposed: String,
    /// The field number.
    pub number: Option<i32>,
    /// Why Avro cannot read a value, if the types do not show it.
    pub reason: Option<&'static str>,
    /// The field's name in the existing schema, if the field was renamed.
    pub old_name: Option<String>,
    /// If a field or method now uses a different message or enum, the worst difference between the old and the new one.
    pub difference: Option<String>,
    /// `request` or `response`, if that is the only type of a method that changed.
    pub part: Option<&'static str>,
    /// Whether the existing declaration was removed, and the proposed one only has the same name or number.
    pub was_removed: bool,
    /// Whether one of these two types cannot be found.
    pub has_unknown_type: bool,
    /// Whether the file changed from proto2 to proto3, which has no defaults, required fields and closed enums.
    pub became_proto3: bool,
    /// If a removed service is also declared elsewhere, the file that lost it and the one that still has it.
    pub copies: Option<[String; 2]>,
    /// A field that could be added instead.
    pub new_field: Option<NewField>,
}

/// A field that could be added instead of changing an existing one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewField {
    /// The name of the field that changed.
    pub name: String,
    /// Its label and type as in a source, such as `repeated string`.
    pub declared: String,
    /// The full name of the message in the existing schema.
    pub old_message: String,
    /// A free number.
    pub number: i32,
}

/// The field number after the highest one that is in use. `protoc` does not allow 19000 to 19999.
pub(crate) fn next_number(highest: i32) -> Option<i32> {
    match highest.checked_add(1)? {
        19_000..=19_999 => Some(20_000),
        next => (next < 1 << 29).then_some(next),
    }
}

impl Change {
    /// The last part of the element's name.
    fn name(&self) -> &str {
        // Extension fields have names such as `[shop.priority]`.
        self.element.find(".[").map_or_else(|| simple_name(&self.element), |at| &self.element[at + 1..])
    }

    /// Says that a field or method now uses a different type.
    pub(crate) fn type_message(&self) -> String {
        let Self { element, existing, proposed, .. } = self;
        let part = self.part.map_or(String::new(), |part| format!("the {part} of "));
        format!("{part}`{element}`{} changed from `{existing}` to `{proposed}`", self.was())
    }

    /// Suggests what to do instead of using a different type.
    pub(crate) fn type_help(&self) -> String {
        match self.declarations[1] {
            Some(ElementId::Method(..)) => {
                format!("keep `{}`, and add a new method that uses `{}`", self.existing, self.proposed)
            }
            _ => self.keep_and_add("_v2"),
        }
    }

    /// `` (was `old`)`` if the field had another name.
    fn was(&self) -> String {
        self.old_name.as_ref().map_or_else(String::new, |name| format!(" (was `{name}`)"))
    }

    /// Suggests keeping something that proto3 does not support. `until` says for how long, or what else to do.
    fn keep(&self, what: &str, until: &str) -> String {
        if self.became_proto3 {
            format!("to keep {what}, stay on proto2 or use an edition")
        } else {
            format!("keep {what}{until}")
        }
    }

    /// Suggests adding a new field instead of changing the old one. `suffix` is appended to its name.
    fn keep_and_add(&self, suffix: &str) -> String {
        match (&self.old_name, &self.new_field) {
            (Some(old), Some(NewField { name, number, .. })) if self.was_removed => {
                format!(
                    "reserve the number of the removed `{old}`, and give `{name}` a new one, for example {number}"
                )
            }
            (None, Some(NewField { name, declared, number, .. })) if self.was_removed => {
                format!("use a new name and number, for example `{declared} {name}{suffix} = {number};`")
            }
            (Some(old), Some(NewField { name, number, .. })) => {
                format!("keep `{old}`, and give `{name}` a new number, for example {number}")
            }
            (Some(old), None) => format!("keep `{old}`, and give `{}` a new number", self.name()),
            (None, Some(NewField { name, declared, number, .. })) => {
                format!(
                    "keep `{name}`, and add a new field, for example `{declared} {name}{suffix} = {number};`"
                )
            }
            (None, None) => format!("keep `{}`, and add a new field", self.name()),
        }
    }
}

/// The fields that two declarations refer to, if both are fields.
pub(crate) fn fields(pools: [&Pool; 2], declarations: [Option<ElementId>; 2]) -> Option<[&Field; 2]> {
    Some([pools[0].field(declarations[0]?)?, pools[1].field(declarations[1]?)?])
}

/// Labels for rules that compare two values.
fn labels(existing: &str, proposed: &str) -> [String; 2] {
    [existing.to_owned(), format!("{proposed} now")]
}

/// How much of a value the broker prints, in UTF-16 units.
pub const MAX_VALUE: usize = 256;

/// Cuts a text to `max` UTF-16 units, as the broker does: the first `max - 3` and `...`. If the cut leaves half of a
/// surrogate pair, that half becomes `?`.
pub fn cut(text: &str, max: usize) -> String {
    if text.len() <= max || text.encode_utf16().count() <= max {
        return text.to_owned();
    }
    let mut left = max - 3;
    let mut out = String::with_capacity(max * 3);
    for c in text.chars() {
        let Some(rest) = left.checked_sub(c.len_utf16()) else {
            out.extend((left > 0).then_some('?'));
            break;
        };
        left = rest;
        out.push(c);
    }
    out + "..."
}
