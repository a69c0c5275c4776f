//! Changes that no comparison of declarations finds: those of whole files, links, submodules and
//! settings.

use std::sync::Arc;

use super::difference::Difference;
use super::finding::Description;
use super::location::Location;
use super::old_new::OldNew;
use super::origin::{Origin, Version};
use super::rule::Rule;

/// Something that changed around the schemas. It becomes a finding like any other difference.
#[derive(Clone, Debug)]
pub struct FileChange {
    /// The rule and the element, which is usually a path.
    pub difference: Difference,
    /// What happened, and what to do.
    pub description: Description,
    /// Where to look.
    pub location: Option<Location>,
    /// The existing version that it is about. If there is one, it only counts for a strategy that
    /// selects it.
    pub existing: Option<Arc<Version>>,
}

impl FileChange {
    /// Makes a change that has no position, and that counts for every strategy.
    pub(crate) fn new(
        rule: &'static Rule,
        element: impl Into<String>,
        description: Description,
    ) -> Self {
        Self {
            difference: Difference::new(rule, element.into()),
            description,
            location: None,
            existing: None,
        }
    }

    /// Points the change at a whole file or directory.
    pub(crate) fn in_file(mut self, file: &Origin) -> Self {
        self.location = Some(Location {
            file: file.clone(),
            line: 1,
            column: 1,
            end_line: 1,
            end_column: 1,
            text: None,
        });
        self
    }

    /// Adds the old and the new value, so that an entry in `protoward.toml` can accept exactly this
    /// change.
    pub(crate) fn with_values(mut self, values: OldNew<String>) -> Self {
        self.difference.values = Some(values);
        self
    }
}
