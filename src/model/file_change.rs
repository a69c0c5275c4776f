//! Changes that no comparison of declarations finds: those of whole files, links, submodules and settings.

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
    /// The existing version that it is about. If there is one, it only counts for a strategy that selects it.
    pub existing: Option<Arc<Version>>,
}

impl FileChange {
    /// A change without a position, which always counts.
    pub(crate) fn new(
        rule: &'static Rule,
        element: impl Into<String>,
        description: Description,
    ) -> Self {
        let difference = Difference::new(rule, element.into());
        Self {
            difference,
            description,
            location: None,
            existing: None,
        }
    }

    /// Points at a whole file or directory.
    pub(crate) fn in_file(self, file: &Origin) -> Self {
        Self {
            location: Some(Location {
                text: None,
                ..Location::in_text(file, &[], 0..0)
            }),
            ..self
        }
    }

    /// Says what both versions have, so that an entry can accept exactly this change.
    pub(crate) fn with_values(self, values: OldNew<String>) -> Self {
        Self {
            difference: Difference {
                values: Some(values),
                ..self.difference
            },
            ..self
        }
    }
}
