//! Recognizes a violation in another comparison.

use super::context::CheckContext;
use super::merge::GroupKey;
use crate::lang::{AnyViolation, ComparisonResult, Language};
use crate::model::{Change, Component, DedupKey, Level};

/// Key for deduplicating violations across versions.
#[derive(PartialEq, Eq, Hash)]
pub struct ViolationKey {
    language: Option<Language>,
    component: Option<Component>,
    dedup_key: DedupKey,
    element: Option<String>,
    first_change: Option<Change>,
    level: Level,
}

impl ViolationKey {
    pub fn new(
        context: &CheckContext<'_>,
        result: &ComparisonResult,
        violation: &AnyViolation,
    ) -> Self {
        let key = GroupKey::new(result, violation);
        Self {
            language: key.language,
            component: key.component,
            dedup_key: key.dedup_key.clone(),
            element: key.element.map(str::to_owned),
            first_change: violation.changes.first().cloned(),
            level: result.level(context.levels(), violation),
        }
    }
}
