//! Violations that no comparison of declarations makes: those about whole schemas, files, links,
//! submodules and settings.
//!
//! There are few of them, so whoever makes one states its words and its position right away.

use std::sync::Arc;

use super::change::{Change, Property};
use super::described::Description;
use super::violation::Violation;
use crate::model::layout::SourceFile;
use crate::model::{Location, OldNew, Origin, Rule, Version};

/// A violation that is already put into words. Its element is usually a path.
pub type FileViolation = Violation<FileNode>;

/// The words and the position of a [`FileViolation`].
#[derive(Clone, Debug)]
pub struct FileNode {
    /// What happened, and what to do.
    pub description: Description,
    /// Where to look.
    pub location: Option<Location>,
    /// The existing version that it is about. If there is one, the violation only counts for a
    /// strategy that selects it.
    pub existing: Option<Arc<Version>>,
    /// The files that declare or use the element. Empty if they are unknown.
    pub affected_files: Vec<SourceFile>,
}

impl FileViolation {
    /// Makes a violation that has no position, and that counts for every strategy.
    pub(crate) fn file_level(
        rule: &'static Rule,
        element: impl Into<String>,
        description: Description,
    ) -> Self {
        let node = FileNode {
            description,
            location: None,
            existing: None,
            affected_files: Vec::new(),
        };
        Self::new(rule, element.into(), Vec::new(), node)
    }

    /// Points the violation at a position, if that is known.
    pub(crate) fn located(mut self, location: Option<Location>) -> Self {
        self.node.location = location;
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

    /// Says which existing version the violation is about, if any.
    pub(crate) fn against(mut self, existing: Option<Arc<Version>>) -> Self {
        self.node.existing = existing;
        self
    }

    /// Adds what stands for the old and the new content, such as the commits of a submodule. A
    /// accept file can then accept exactly this change.
    pub(crate) fn with_content(mut self, values: OldNew<String>) -> Self {
        self.changes.push(Change::new(Property::Content, values));
        self
    }
}
