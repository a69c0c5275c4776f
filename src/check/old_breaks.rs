//! Leaves out the violations that a schema already had before the branch.
//!
//! A branch cannot undo a break between two earlier versions, so that must not fail its check.

use std::cell::OnceCell;
use std::mem;

use foldhash::HashMap;

use super::compare::compare_with_rejections;
use super::context::CheckContext;
use crate::history::HistoryBeforeBranch;
use crate::lang::{AnyViolation, ComparisonResult, Language, Rollout};
use crate::model::{Component, Direction, Level};
use crate::registry::CheckRequest;

/// Repeats comparisons with the history as it was before the branch.
pub struct OldBreaks<'a> {
    context: &'a CheckContext<'a>,
    /// `None` if every break counts.
    before: Option<&'a HistoryBeforeBranch>,
    context_before: OnceCell<CheckContext<'a>>,
}

/// Identifies a break, whatever its old and new values.
#[derive(PartialEq, Eq, Hash)]
struct BreakKey {
    existing: Option<usize>,
    language: Option<Language>,
    component: Option<Component>,
    direction: Option<Direction>,
    rule: &'static str,
    element: String,
}

impl<'a> OldBreaks<'a> {
    pub fn new(context: &'a CheckContext<'a>, before: Option<&'a HistoryBeforeBranch>) -> Self {
        Self {
            context,
            before,
            context_before: OnceCell::new(),
        }
    }

    /// Whether any comparison can have old breaks. One with the baseline cannot, and that is the only
    /// one unless the strategy is transitive.
    pub fn are_possible(&self) -> bool {
        let is_transitive = self.context.options.strategy.is_transitive();
        self.before
            .is_some_and(|before| is_transitive || before.baseline.is_none())
    }

    /// Removes the old breaks from the `results` of a `request`, unless they block a deployment.
    pub fn remove(&self, request: &CheckRequest, results: &mut [ComparisonResult]) {
        let Some(before) = self.before else {
            return;
        };
        let levels = self.context.levels();
        let known = OnceCell::new();

        for result in results {
            if !before.has_compared(result.existing) {
                continue;
            }
            let mut lists = [&mut result.violations, &mut result.opposite].map(mem::take);
            for violations in &mut lists {
                violations.retain(|violation| {
                    let known = known.get_or_init(|| self.levels_before(before, request));
                    let levels_before = keys(result, violation).filter_map(|key| known.get(&key));
                    levels_before.max() < Some(&result.level(levels, violation))
                        || levels.blocks_deployment(violation, result.directions())
                });
            }
            [result.violations, result.opposite] = lists;
            // Only the changes of the branch restrict its upgrade order.
            result.rollout = Rollout::default();
        }
    }

    /// Returns the highest level of each break that `request` found before the branch.
    fn levels_before(
        &self,
        before: &'a HistoryBeforeBranch,
        request: &CheckRequest,
    ) -> HashMap<BreakKey, Level> {
        let context = self
            .context_before
            .get_or_init(|| self.context.before_branch(before));

        let mut levels = HashMap::default();
        for result in compare_with_rejections(context, request) {
            for violation in result.violations.iter().chain(&result.opposite) {
                let level = result.level(context.levels(), violation);
                for key in keys(&result, violation) {
                    let highest = levels.entry(key).or_insert(level);
                    *highest = level.max(*highest);
                }
            }
        }
        levels
    }
}

fn keys(result: &ComparisonResult, violation: &AnyViolation) -> impl Iterator<Item = BreakKey> {
    let names = violation.node.stable_names(violation).into_iter();
    names.map(|element| BreakKey {
        existing: result.existing,
        language: violation.node.language(),
        component: result.component,
        direction: violation.direction,
        rule: violation.rule.id,
        element,
    })
}
