//! Which of the files in `.protoward/` apply to the versions of a history.

use std::sync::Arc;

use crate::model::Decision;

/// Some decisions, in the order of their file names.
pub type DecisionList = Arc<[Arc<Decision>]>;

/// The decisions that apply to the changes in a history.
#[derive(Clone, Debug, Default)]
pub struct Decisions {
    /// For each version but the last, those that it does not have yet.
    pub by_version: Vec<DecisionList>,
    /// Those for the findings that are about no existing version.
    pub general: DecisionList,
}

impl Decisions {
    /// Returns those that apply to a comparison with the version that has this index.
    pub fn since(&self, existing: Option<usize>) -> &[Arc<Decision>] {
        existing
            .and_then(|index| self.by_version.get(index))
            .unwrap_or(&self.general)
    }
}
