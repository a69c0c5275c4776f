//! Identifies a violation across comparisons, to find the version that introduced it.

use foldhash::HashSet;

use super::merge::GroupKey;
use crate::lang::{AnyViolation, ComparisonResult, Language};
use crate::model::{Change, Component, DedupKey, Level, LevelPolicy};

/// Equal for the same violation in two comparisons with one existing version.
///
/// Unlike a [`GroupKey`], this includes the change and the level. If a field's type is `int32` in `v1`,
/// `string` in `v2` and `bytes` in `v3`, then `v2` and `v3` have different violations against `v1`.
#[derive(PartialEq, Eq, Hash)]
pub struct ViolationKey {
    language: Option<Language>,
    component: Option<Component>,
    dedup_key: DedupKey,
    element: Option<String>,
    scope: Option<String>,
    first_change: Option<Change>,
    level: Level,
}

impl ViolationKey {
    pub fn new(levels: &LevelPolicy, result: &ComparisonResult, violation: &AnyViolation) -> Self {
        let key = GroupKey::new(result, violation);
        Self {
            language: key.language,
            component: key.component,
            dedup_key: key.dedup_key.clone(),
            element: key.element.map(str::to_owned),
            scope: key.scope.map(str::to_owned),
            first_change: violation.changes.first().cloned(),
            level: result.level(levels, violation),
        }
    }
}

/// Returns the keys of all violations in `results`.
pub fn keys_of(levels: &LevelPolicy, results: &[ComparisonResult]) -> HashSet<ViolationKey> {
    let mut keys = HashSet::default();
    for result in results {
        for violation in &result.violations {
            keys.insert(ViolationKey::new(levels, result, violation));
        }
    }
    keys
}
