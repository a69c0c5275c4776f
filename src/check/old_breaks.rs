//! Leaves out the violations that a schema already had before the branch.
//!
//! A branch cannot undo a break between two earlier versions, so that must not fail its check.

use std::cell::OnceCell;
use std::mem;

use foldhash::{HashMap, HashSet};

use super::compare::compare_with_rejections;
use super::context::CheckContext;
use crate::history::HistoryBeforeBranch;
use crate::lang::{AnyViolation, ComparisonResult, Language, Rollout};
use crate::model::{Component, Direction, Level, RuleClass};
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

/// What a request found before the branch.
#[derive(Default)]
struct KnownBreaks {
    /// The highest level of each break.
    levels: HashMap<BreakKey, Level>,
    /// The old names of the [field replacements](crate::lang::Node::field_replacement) that had a break.
    broken_replacements: HashSet<String>,
}

impl KnownBreaks {
    /// Whether a violation comes from a field that had already lost its number to an unrelated one.
    ///
    /// The old field's data is misread anyway, and the help would say to renumber a field that is in use.
    /// A field that was only renamed could still read that data, so it keeps its history.
    fn has_replacement_of(&self, violation: &AnyViolation) -> bool {
        violation
            .node
            .field_replacement()
            .is_some_and(|replacement| {
                replacement.is_reuse || self.broken_replacements.contains(&replacement.old_name)
            })
    }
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
                    let known = known.get_or_init(|| self.breaks_before(before, request));
                    let levels_before =
                        keys(result, violation).filter_map(|key| known.levels.get(&key));
                    let is_old = levels_before.max() >= Some(&result.level(levels, violation))
                        || known.has_replacement_of(violation);
                    !is_old || levels.blocks_deployment(violation, result.directions())
                });
            }
            [result.violations, result.opposite] = lists;
            // Only the changes of the branch restrict its upgrade order.
            result.rollout = Rollout::default();
        }
    }

    fn breaks_before(
        &self,
        before: &'a HistoryBeforeBranch,
        request: &CheckRequest,
    ) -> KnownBreaks {
        let context = self
            .context_before
            .get_or_init(|| self.context.before_branch(before));

        let mut known = KnownBreaks::default();
        for result in compare_with_rejections(context, request) {
            for violation in result.violations.iter().chain(&result.opposite) {
                let level = result.level(context.levels(), violation);
                for key in keys(&result, violation) {
                    let highest = known.levels.entry(key).or_insert(level);
                    *highest = level.max(*highest);
                }
                if level == Level::Error
                    && violation.class == RuleClass::Break
                    && violation.counts_for_any(result.directions())
                    && let Some(replacement) = violation.node.field_replacement()
                {
                    known.broken_replacements.insert(replacement.old_name);
                }
            }
        }
        known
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
