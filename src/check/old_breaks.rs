//! Leaves out the violations that a schema already had before the branch.
//!
//! A branch cannot undo a break between two earlier versions, so that must not fail its check. The
//! registry's verdict still includes it.

use std::mem;

use foldhash::HashSet;

use super::compare::compare;
use super::context::CheckContext;
use crate::history::LoadedVersion;
use crate::lang::{AnyViolation, ComparisonResult};
use crate::model::{Change, Component, Direction, Level};

/// The breaks that were left out.
#[derive(Default)]
pub struct OldBreaks {
    /// The index of the latest version that one of them affects.
    latest: Option<usize>,
}

impl OldBreaks {
    pub fn is_empty(&self) -> bool {
        self.latest.is_none()
    }

    /// Qualifies the summary, which would otherwise claim compatibility with the whole history.
    pub fn note(&self, context: &CheckContext<'_>) -> Option<String> {
        let baseline = context.history.provenance.compared_with.as_ref()?.name()?;
        let affected = context.version(self.latest?).name();
        Some(format!(
            "{baseline} already fails the check against {affected}: to see why, add `--against git:{affected}`"
        ))
    }
}

/// Identifies a violation by its existing side, which a rename on the branch does not affect.
#[derive(PartialEq, Eq, Hash)]
struct BreakKey {
    existing: Option<usize>,
    component: Option<Component>,
    direction: Option<Direction>,
    rule: &'static str,
    element: String,
    first_change: Option<Change>,
    level: Level,
}

impl BreakKey {
    fn new(
        context: &CheckContext<'_>,
        result: &ComparisonResult,
        violation: &AnyViolation,
    ) -> Self {
        let old_name = violation.node.element().old_name;
        Self {
            existing: result.existing,
            component: result.component,
            direction: violation.direction,
            rule: violation.rule.id,
            element: old_name.unwrap_or_else(|| violation.element.clone()),
            first_change: violation.changes.first().cloned(),
            level: result.level(context.levels(), violation),
        }
    }
}

/// Removes the violations that predate the branch, unless they block a deployment.
pub fn remove(context: &CheckContext<'_>, results: &mut [ComparisonResult]) -> OldBreaks {
    let mut old_breaks = OldBreaks::default();
    let has_violations = results.iter().any(|result| !result.violations.is_empty());
    let Some(before) = context.history.before_branch().filter(|_| has_violations) else {
        return old_breaks;
    };

    let known = violations_of(context, before);
    let levels = context.levels();
    for result in results {
        for violation in mem::take(&mut result.violations) {
            let key = BreakKey::new(context, result, &violation);
            if !known.contains(&key) || levels.blocks_deployment(&violation, result.directions()) {
                result.violations.push(violation);
            } else if key.level == Level::Error {
                old_breaks.latest = old_breaks.latest.max(result.existing);
            }
        }
    }
    old_breaks
}

/// Checks `before` in place of the proposed version.
fn violations_of(context: &CheckContext<'_>, before: &LoadedVersion) -> HashSet<BreakKey> {
    let mut history = context.history.clone();
    history.versions[context.last()] = before.clone();
    let context = context.with_history(&history);

    // A registry would reuse the version instead of comparing it.
    let mut request = context.request(context.last());
    request.broker.operation = None;
    let compared = compare(&context, &request);
    let registry = context
        .registry
        .evaluate(context.versions(), &request, &compared);

    let mut keys = HashSet::default();
    for result in compared.results.iter().chain(&registry.rejections) {
        for violation in &result.violations {
            keys.insert(BreakKey::new(&context, result, violation));
        }
    }
    keys
}
