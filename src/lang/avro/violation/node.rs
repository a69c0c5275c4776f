//! What a violation about Avro keeps, to be found in the text and put into words later.

use super::problems::{dedup_key_for, impact_for, rule_for};
use super::properties;
use super::rename_help::RenameHelp;
use crate::lang::avro::resolve::{Problem, ProblemKind};
use crate::lang::avro::rules::avro_values_affected;
use crate::lang::avro::schema::AvroSchema;
use crate::model::rules::{
    added, comparison_limit_exceeded, edited, enum_value_removed, field_removed,
    generated_code_changed, option_changed,
};
use crate::model::{Change, Description, Direction, OldNew, Rule, Violation};
use crate::wording::shorten;

/// Where a violation about an Avro schema applies, and why it was made.
#[derive(Clone, Debug)]
pub struct AvroNode {
    /// The byte offset of the declaration in the text of each version.
    pub offsets: OldNew<Option<usize>>,
    words: AvroWords,
    /// Replaces the help of the rule if a renamed field causes the violation.
    rename_help: Option<Box<RenameHelp>>,
}

/// Where the words for a violation come from.
#[derive(Clone, Debug)]
enum AvroWords {
    /// The rule for this cause has them.
    OfRule(AvroCause),
    /// Whoever made the violation gave them.
    Given(Box<Description>),
}

impl AvroNode {
    /// Whether the field seems renamed, in which case the help covers the whole rename.
    pub fn is_about_rename(&self) -> bool {
        self.rename_help.is_some()
    }

    /// Makes the node of a violation that is already put into words.
    pub fn described(offsets: OldNew<Option<usize>>, description: Description) -> Self {
        let words = AvroWords::Given(Box::new(description));
        Self {
            offsets,
            words,
            rename_help: None,
        }
    }

    /// Puts the violation that has this node into words.
    pub fn describe<S>(&self, violation: &Violation<S>) -> Description {
        let cause = match &self.words {
            AvroWords::OfRule(cause) => cause,
            AvroWords::Given(description) => return (**description).clone(),
        };

        let element = &violation.element;
        let describe_change = |describe: fn(&str, &Change) -> Description| {
            let first = violation.changes.first();
            first
                .map(|change| describe(element, change))
                .unwrap_or_default()
        };

        match cause {
            AvroCause::Reading(problem) => {
                let description = (rule_for(problem.kind).describe)(problem);
                match &self.rename_help {
                    Some(help) => help.apply(description),
                    None => description,
                }
            }
            AvroCause::UnneededDefault => avro_values_affected::describe_unneeded_default(element),
            AvroCause::Displaced { taker } => {
                avro_values_affected::describe_displaced(element, taker)
            }
            AvroCause::Added(noun) => added::describe(noun, element),
            AvroCause::SymbolAdded => added::describe("symbol", element),
            AvroCause::FieldsReordered => describe_change(properties::describe_field_order),
            AvroCause::FieldDefaultChanged => describe_change(properties::describe_field_default),
            AvroCause::EnumDefaultChanged => describe_change(properties::describe_enum_default),
            AvroCause::FieldRemoved => field_removed::describe("field", element),
            AvroCause::SymbolRemoved => field_removed::describe("symbol", element),
            AvroCause::TypeUnused(noun) => {
                Description::new(format!("the schema no longer uses {noun} `{element}`"), "")
            }
            AvroCause::Edited => describe_change(edited::describe),
            AvroCause::OptionChanged => describe_change(option_changed::describe),
            AvroCause::LimitExceeded => comparison_limit_exceeded::describe(element),
        }
    }

    /// Returns whether Avro's own check, which registries use, finds what is handled.
    pub fn is_rejected_by_avro(&self) -> bool {
        self.problem_kind().is_some_and(ProblemKind::is_rejected)
    }

    /// Returns whether the violation is a guess at what people did. A field may only seem to
    /// replace another: in a version between the two that are compared, both may have existed side
    /// by side.
    pub fn is_guess(&self) -> bool {
        self.problem_kind() == Some(ProblemKind::RenamedField)
    }

    /// Whether an enum has a new symbol.
    pub fn is_added_symbol(&self) -> bool {
        matches!(self.words, AvroWords::OfRule(AvroCause::SymbolAdded))
    }

    fn problem_kind(&self) -> Option<ProblemKind> {
        Some(self.problem()?.kind)
    }

    /// Returns the problem, if the violation is about reading.
    pub(in crate::lang::avro) fn problem(&self) -> Option<&Problem> {
        match &self.words {
            AvroWords::OfRule(AvroCause::Reading(problem)) => Some(problem),
            _ => None,
        }
    }
}

/// Why a violation is made.
#[derive(Clone, Debug)]
pub(super) enum AvroCause {
    /// A reader does not get what was written.
    Reading(Box<Problem>),
    /// The new version has a default that common libraries cannot use. A reader may need it later.
    UnneededDefault,
    /// The field with this name has an alias for another field, and gets its values.
    Displaced {
        taker: String,
    },
    /// There is a new declaration, for which this is the word.
    Added(&'static str),
    SymbolAdded,
    FieldsReordered,
    FieldDefaultChanged,
    EnumDefaultChanged,
    FieldRemoved,
    SymbolRemoved,
    /// A named type with this keyword is gone. If that hurts, it does so in the fields that had it.
    TypeUnused(&'static str),
    /// A change is known to hurt nobody.
    Edited,
    /// An attribute has changed, and its meaning is not known.
    OptionChanged,
    /// The comparison is incomplete.
    LimitExceeded,
}

impl AvroCause {
    /// Makes the violation of the rule for this cause. It has no direction.
    pub(super) fn violation(
        self,
        element: String,
        changes: Vec<Change>,
        offsets: OldNew<Option<usize>>,
    ) -> Violation<AvroNode> {
        let rule = self.rule();
        let node = AvroNode {
            offsets,
            words: AvroWords::OfRule(self),
            rename_help: None,
        };
        Violation::new(rule, element, changes, node)
    }

    fn rule(&self) -> &'static Rule {
        match self {
            Self::Reading(problem) => rule_for(problem.kind).rule,
            Self::UnneededDefault | Self::Displaced { .. } => &avro_values_affected::RULE,
            Self::Added(_) | Self::SymbolAdded => &added::RULE,
            Self::FieldsReordered => &generated_code_changed::RULE,
            Self::FieldRemoved => &field_removed::RULE,
            Self::SymbolRemoved => &enum_value_removed::RULE,
            Self::TypeUnused(_) | Self::Edited => &edited::RULE,
            Self::OptionChanged | Self::FieldDefaultChanged | Self::EnumDefaultChanged => {
                &option_changed::RULE
            }
            Self::LimitExceeded => &comparison_limit_exceeded::RULE,
        }
    }
}

impl Problem {
    /// Returns the violation of the rule for this kind of problem.
    pub(super) fn into_violation(self, rename_help: Option<RenameHelp>) -> Violation<AvroNode> {
        let Self {
            kind,
            direction,
            offsets,
            ..
        } = self;
        let element = self.element.clone();
        let changes = vec![self.change.clone()];

        let mut violation = AvroCause::Reading(Box::new(self)).violation(element, changes, offsets);
        violation.dedup_key = dedup_key_for(kind, violation.rule);
        violation.direction = Some(direction);
        violation.impact = impact_for(kind);
        violation.node.rename_help = rename_help.map(Box::new);
        violation
    }
}

/// Returns the violation that a schema was not compared completely, in one direction or at all.
pub fn limit_exceeded(schema: &AvroSchema, direction: Option<Direction>) -> Violation<AvroNode> {
    let element = shorten(schema.describe(schema.root));
    let mut violation = AvroCause::LimitExceeded.violation(element, Vec::new(), OldNew::default());
    violation.direction = direction;
    violation
}
