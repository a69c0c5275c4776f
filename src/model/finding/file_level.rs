//! File-level violations, which apply to whole schemas, files, submodules and settings
//! rather than to declarations.
//!
//! They are rare, so their description and location are computed eagerly.

use std::sync::Arc;

use super::change::{Change, Property};
use super::described::Description;
use super::violation::Violation;
use crate::model::layout::SourceFile;
use crate::model::{Location, OldNew, Origin, Rule, Version};

/// A violation that carries its own description. Its element is usually a path.
pub type FileViolation = Violation<FileNode>;

/// The description and location of a [`FileViolation`].
#[derive(Clone, Debug)]
pub struct FileNode {
    /// The message and help.
    pub description: Description,
    /// The location to report.
    pub location: Option<Location>,
    /// The corresponding place in the existing version.
    pub old_location: Option<Location>,
    /// The affected existing version. If set, the violation applies only to strategies that select
    /// this version.
    pub existing: Option<Arc<Version>>,
    /// The files that declare or use the element. Empty if unknown.
    pub affected_files: Vec<SourceFile>,
}

impl FileViolation {
    /// Creates a violation that has no location and applies to every strategy.
    pub(crate) fn file_level(
        rule: &'static Rule,
        element: impl Into<String>,
        description: Description,
    ) -> Self {
        let node = FileNode {
            description,
            location: None,
            old_location: None,
            existing: None,
            affected_files: Vec::new(),
        };
        Self::new(rule, element.into(), Vec::new(), node)
    }

    /// Sets the location of the violation.
    pub(crate) fn located(mut self, location: Option<Location>) -> Self {
        self.node.location = location;
        self
    }

    /// Sets the corresponding place in the existing version.
    pub(crate) fn formerly_at(mut self, location: Option<Location>) -> Self {
        self.node.old_location = location;
        self
    }

    /// Points the violation at a whole file or directory.
    pub(crate) fn in_file(self, file: &Origin) -> Self {
        self.located(Some(Location {
            file: file.clone(),
            line: 1,
            column: 1,
            end_line: 1,
            end_column: 1,
            text: None,
        }))
    }

    /// Records all files that declare or use the element.
    pub(crate) fn affecting(mut self, files: impl IntoIterator<Item = SourceFile>) -> Self {
        self.node.affected_files.extend(files);
        self
    }

    /// Sets the existing version that the violation applies to, if any.
    pub(crate) fn against(mut self, existing: Option<Arc<Version>>) -> Self {
        self.node.existing = existing;
        self
    }

    /// Records identifiers for the old and new content, such as submodule commits, so that an
    /// accept file can match exactly this change.
    pub(crate) fn with_content(mut self, values: OldNew<String>) -> Self {
        self.changes.push(Change::new(Property::Content, values));
        self
    }
}
