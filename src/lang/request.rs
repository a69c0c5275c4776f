//! A request to compare two versions.

use super::node::AnyViolation;
use super::result::Pair;
use crate::model::{Component, Direction, Level, LevelPolicy, Levels, OldNew, Rule, Strategy};

/// The parameters of a single comparison.
pub struct PairRequest<'a> {
    pub levels: &'a LevelPolicy,
    /// Whether to apply all rules, not just the readability rules.
    pub is_about_edits: bool,
    /// The indices of the two versions.
    pub indices: OldNew<usize>,
    /// The `KEY_VALUE` component being compared, if any.
    pub component: Option<Component>,
    pub strategy: Strategy,
}

impl PairRequest<'_> {
    /// Returns the directions required by the strategy.
    pub fn directions(&self) -> &'static [Direction] {
        self.strategy.directions()
    }

    /// Whether the existing version immediately precedes the proposed version.
    pub fn is_latest(&self) -> bool {
        self.indices.old + 1 == self.indices.new
    }

    /// Whether to run a JSON or edit rule. All other rules always run.
    pub fn is_wanted(&self, rule: &Rule) -> bool {
        let level = self.levels.highest_level(rule);
        if matches!(rule.levels, Levels::Json | Levels::Loss) {
            return level > Level::Off;
        }
        if !self.is_about_edits {
            return false;
        }

        // Warnings are only reported against the latest version, but errors against every version.
        if self.is_latest() {
            level > Level::Off
        } else {
            level == Level::Error
        }
    }

    /// Builds the comparison result from violations in either direction.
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

    /// Builds a comparison result with no violations.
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
