//! A request to compare two versions.

use super::node::AnyViolation;
use super::result::ComparisonResult;
use crate::model::{Component, Direction, Level, LevelPolicy, OldNew, Rule, RuleClass, Strategy};

/// What a comparison is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    Everything,
    /// The violations alone, without the [`Rollout`](super::Rollout) that advice needs. An engine can then leave out the changes
    /// that no wanted rule objects to. If it does, it sets [`ComparisonResult::skips_changes`].
    Violations,
}

/// The parameters of a single comparison.
pub struct ComparisonRequest<'a> {
    pub levels: &'a LevelPolicy,
    /// Whether to apply all rules, not just the readability rules.
    pub applies_edit_rules: bool,
    pub focus: Focus,
    /// The indices of the two versions.
    pub indices: OldNew<usize>,
    /// The `KEY_VALUE` component being compared, if any.
    pub component: Option<Component>,
    pub strategy: Strategy,
}

impl ComparisonRequest<'_> {
    /// Returns the directions required by the strategy.
    pub fn directions(&self) -> &'static [Direction] {
        self.strategy.directions()
    }

    /// Whether the existing version immediately precedes the proposed version.
    pub fn is_latest(&self) -> bool {
        self.indices.old + 1 == self.indices.new
    }

    /// Whether to run an optional rule, such as a JSON or edit rule. Readability rules always run.
    pub fn is_wanted(&self, rule: &Rule) -> bool {
        let level = self.levels.level_of_class(rule);
        if matches!(rule.class, RuleClass::Json | RuleClass::Loss) {
            return level > Level::Off;
        }
        if !self.applies_edit_rules {
            return false;
        }

        // Warnings are only reported against the latest version, but errors against every version.
        if self.is_latest() {
            level > Level::Off
        } else {
            level == Level::Error
        }
    }

    /// Whether the comparison can leave out the changes that no reader objects to.
    ///
    /// The broker's checker walks the schemas by itself, and one of the `rules` that is not about reading can object to any change.
    pub fn is_only_about_reading(&self, rules: &[&Rule]) -> bool {
        let mut wanted = rules.iter().filter(|rule| self.is_wanted(rule));
        self.focus == Focus::Violations
            && !self.levels.profile.mirrors_broker()
            && wanted.all(|rule| rule.class.is_about_reading())
    }

    /// Builds the comparison result from violations in either direction.
    pub fn result(&self, violations: impl IntoIterator<Item = AnyViolation>) -> ComparisonResult {
        let (violations, opposite) = violations
            .into_iter()
            .partition(|violation| violation.counts_for_any(self.directions()));
        let skips_rules = !self.applies_edit_rules || self.levels.turns_rules_off();
        ComparisonResult {
            violations,
            opposite,
            skips_changes: self.is_latest() && skips_rules,
            ..self.empty_result()
        }
    }

    /// Builds a comparison result with no violations.
    pub fn empty_result(&self) -> ComparisonResult {
        ComparisonResult {
            existing: Some(self.indices.old),
            proposed: self.indices.new,
            component: self.component,
            strategy: Some(self.strategy),
            ..ComparisonResult::default()
        }
    }
}
