//! A request to compare two versions.

use super::node::AnyViolation;
use super::pair::Pair;
use crate::model::{Component, Direction, Level, LevelPolicy, Levels, OldNew, Rule, Strategy};

/// A comparison that is about to be made.
pub struct ComparisonJob<'a> {
    pub levels: &'a LevelPolicy,
    /// Whether to apply all rules, and not only those about reading.
    pub is_about_edits: bool,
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
        let level = self.levels.highest_level(rule);
        if matches!(rule.levels, Levels::Json | Levels::Loss) {
            return level > Level::Off;
        }
        if !self.is_about_edits {
            return false;
        }

        // Warnings are about the step from the latest version, but errors count against all.
        if self.is_latest() {
            level > Level::Off
        } else {
            level == Level::Error
        }
    }

    /// Returns the result of a comparison that has found these violations, in either direction.
    pub fn pair(&self, violations: impl IntoIterator<Item = AnyViolation>) -> Pair {
        let (violations, opposite) = violations
            .into_iter()
            .partition(|violation| violation.counts_for_any(self.directions()));
        let skips_rules = !self.is_about_edits || self.levels.turns_rules_off();
        Pair {
            violations,
            opposite,
            skips_changes: self.is_latest() && skips_rules,
            ..self.empty_pair()
        }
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
