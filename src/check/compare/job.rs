//! What an engine is asked: which two versions to compare, and which rules are worth looking for.

use super::super::pair::{Omission, Pair};
use super::super::select::Question;
use super::super::timeline::Timeline;
use crate::model::{Component, Direction, Level, Levels, OldNew, Rule, Strategy};

/// A comparison that is about to be made.
pub struct ComparisonJob<'a> {
    /// All versions, and the settings.
    pub timeline: &'a Timeline<'a>,
    /// The question that needs the comparison.
    pub question: &'a Question,
    /// The indices of the two versions.
    pub indices: OldNew<usize>,
    /// The part of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    /// Who must read whom.
    pub strategy: Strategy,
}

impl ComparisonJob<'_> {
    /// Returns the directions that the strategy asks about.
    pub fn directions(&self) -> &'static [Direction] {
        self.strategy.directions()
    }

    /// Whether the existing version is the one right before the proposed one.
    pub fn is_latest(&self) -> bool {
        self.indices.old + 1 == self.indices.new
    }

    /// Whether to look for a rule about JSON or about an edit. The others always apply.
    pub fn is_wanted(&self, rule: &Rule) -> bool {
        let level = self.timeline.highest_level(rule);
        if matches!(rule.levels, Levels::Json | Levels::Loss) {
            return level > Level::Off;
        }
        if !self.question.is_about_edits {
            return false;
        }

        // Warnings are about the step from the latest version, but errors count against all.
        if self.is_latest() {
            level > Level::Off
        } else {
            level == Level::Error
        }
    }

    /// Returns an omission if a change since the latest version may go without a claim, because its
    /// rule is not wanted.
    pub fn omission(&self) -> Option<Omission> {
        let is_selective = !self.question.is_about_edits || self.timeline.subject.turns_rules_off();
        (self.is_latest() && is_selective).then_some(Omission::Rules)
    }

    /// Returns the result of a comparison that finds nothing.
    pub fn empty_pair(&self) -> Pair {
        Pair {
            existing: Some(self.indices.old),
            proposed: self.indices.new,
            component: self.component,
            strategy: Some(self.strategy),
            ..Pair::default()
        }
    }
}
