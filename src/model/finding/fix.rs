//! Safe edits to a proposed file. Fixes are plain data, and only `check --fix` applies them.

use std::sync::Arc;

use crate::model::Location;

/// An edit that inserts text into a file.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Fix {
    /// A description of the fix, in lowercase and without a trailing period.
    pub title: String,
    /// Whether the fix resolves the finding. For example, a breaking field removal is still a break
    /// after its number is reserved.
    pub is_complete: bool,
    /// The insertion point, as an empty range.
    pub location: Location,
    /// The insertion point, as a byte offset into the file.
    pub offset: usize,
    /// The fragments of text to insert. A fragment that several fixes share at the same offset
    /// should be inserted only once.
    pub parts: Vec<String>,
    /// The content of the file when it was checked.
    pub original: Arc<[u8]>,
}

/// The effect of applying a fix on its finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FixEffect {
    /// The finding is resolved.
    RemovesFinding,
    /// The finding remains. For example, reserving a field's number does not undo a breaking
    /// removal.
    LeavesFinding,
}
