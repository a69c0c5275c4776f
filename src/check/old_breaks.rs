//! Leaves out *old breaks*: the violations that a schema already had before the branch.
//!
//! Suppose that a field's type changed on `main` last year. Under a transitive strategy, every later
//! branch is incompatible with the commits before that change. A branch cannot undo the break without
//! breaking `main`, so the break must not fail its check.
//!
//! Old breaks are found by repeating each comparison with the history as it was before the branch.

use std::cell::OnceCell;
use std::mem;
use std::rc::Rc;

use foldhash::{HashMap, HashSet};

use super::compare::compare_with_rejections;
use super::context::CheckContext;
use crate::history::HistoryBeforeBranch;
use crate::lang::{AnyViolation, ComparisonResult, Language, Rollout};
use crate::model::{Component, Direction, Level, RuleClass};
use crate::registry::CheckRequest;
use crate::vfs::{Cache, memoized};

/// Repeats comparisons with the history as it was before the branch.
pub struct OldBreaks<'a> {
    context: &'a CheckContext<'a>,
    /// `None` if every break counts.
    before: Option<&'a HistoryBeforeBranch>,
    context_before: OnceCell<CheckContext<'a>>,
    /// Caches [`Self::follows_from_replacement`]. Maps the index of a found version to the names of its
    /// fields and types whose replacement was already a break before the branch.
    broken_replacements: Cache<usize, Rc<HashSet<String>>>,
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
            broken_replacements: Cache::default(),
        }
    }

    /// Whether any comparison can have old breaks. The comparison with the baseline cannot, and it is the
    /// only comparison unless the strategy is transitive.
    ///
    /// There is no such baseline if the branch edits the last version or inserts one before it. The last two
    /// versions can then have old breaks under any strategy.
    pub fn are_possible(&self) -> bool {
        let is_transitive = self.context.options.strategy.is_transitive();
        self.before
            .is_some_and(|before| is_transitive || before.baseline.is_none())
    }

    /// Removes the old breaks from the `results` of a `request`, unless they block a deployment.
    /// Also clears the [`Rollout`] of each result that can have old breaks.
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
                    let is_old = levels_before.max() >= Some(&result.level(levels, violation))
                        || self.follows_from_replacement(before, violation);
                    !is_old || levels.blocks_deployment(violation, result.directions())
                });
            }
            [result.violations, result.opposite] = lists;
            // Only the changes of the branch restrict its upgrade order.
            result.rollout = Rollout::default();
        }
    }

    /// Whether a violation compares two unrelated fields, because the number changed hands before the
    /// branch.
    ///
    /// Suppose that `main` once replaced `string coupon = 4` with `int32 refund = 4`, and the branch now
    /// edits `refund`. Against the older commit, that can look like a new break. But the data of `coupon`
    /// is misread anyway, and the help would say to renumber a field that is in use.
    ///
    /// If the number was never free, and the replacement broke nothing, it was a rename. The new field
    /// must then go on reading the old data, so its violations count.
    fn follows_from_replacement(
        &self,
        before: &'a HistoryBeforeBranch,
        violation: &AnyViolation,
    ) -> bool {
        let Some(replacement) = violation.node.field_replacement() else {
            return false;
        };
        if replacement.is_reuse {
            return true;
        }

        let broken = memoized(&self.broken_replacements, replacement.last_version, || {
            let context = self.context_before(before);
            let request = context
                .request(context.last())
                .only_against(replacement.last_version);
            let mut names = HashSet::default();
            for result in compare_with_rejections(context, &request) {
                let breaks = result.violations.iter().filter(|old| {
                    old.class == RuleClass::Break
                        && result.level(context.levels(), old) == Level::Error
                });
                names.extend(breaks.filter_map(|old| Some(old.node.field_replacement()?.old_name)));
            }
            Rc::new(names)
        });
        broken.contains(&replacement.old_name)
    }

    fn context_before(&self, before: &'a HistoryBeforeBranch) -> &CheckContext<'a> {
        self.context_before
            .get_or_init(|| self.context.before_branch(before))
    }

    /// Returns the highest level of each break that `request` found before the branch.
    fn levels_before(
        &self,
        before: &'a HistoryBeforeBranch,
        request: &CheckRequest,
    ) -> HashMap<BreakKey, Level> {
        let context = self.context_before(before);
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

/// Returns one key for each of the element's stable names. Two violations are the same break if they
/// share a key.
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
