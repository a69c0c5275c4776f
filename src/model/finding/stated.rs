//! Claims that no comparison of declarations makes: those about whole schemas, files, links,
//! submodules and settings.
//!
//! There are few of them, so whoever makes one states its words and its position right away.

use std::sync::Arc;

use super::change::{Change, Property};
use super::claim::Claim;
use super::described::Description;
use crate::model::layout::SourceFile;
use crate::model::{Location, OldNew, Origin, Rule, Version};

/// A claim that is already put into words. Its element is usually a path.
pub type StatedClaim = Claim<StatedSite>;

/// The words and the position of a [`StatedClaim`].
#[derive(Clone, Debug)]
pub struct StatedSite {
    /// What happened, and what to do.
    pub description: Description,
    /// Where to look.
    pub location: Option<Location>,
    /// The existing version that it is about. If there is one, the claim only counts for a strategy
    /// that selects it.
    pub existing: Option<Arc<Version>>,
    /// The files that declare or use the element. Empty if they are unknown.
    pub affected_files: Vec<SourceFile>,
}

impl StatedClaim {
    /// Makes a claim that has no position, and that counts for every strategy.
    pub(crate) fn stated(
        rule: &'static Rule,
        element: impl Into<String>,
        description: Description,
    ) -> Self {
        let site = StatedSite {
            description,
            location: None,
            existing: None,
            affected_files: Vec::new(),
        };
        Self::new(rule, element.into(), Vec::new(), site)
    }

    /// Points the claim at a position, if that is known.
    pub(crate) fn located(mut self, location: Option<Location>) -> Self {
        self.site.location = location;
        self
    }

    /// Points the claim at a whole file or directory.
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
        self.site.affected_files.extend(files);
        self
    }

    /// Says which existing version the claim is about, if any.
    pub(crate) fn against(mut self, existing: Option<Arc<Version>>) -> Self {
        self.site.existing = existing;
        self
    }

    /// Adds what stands for the old and the new content, such as the commits of a submodule. A
    /// decision can then accept exactly this change.
    pub(crate) fn with_content(mut self, values: OldNew<String>) -> Self {
        self.changes.push(Change::new(Property::Content, values));
        self
    }
}
