//! Fixes: edits of a proposed file that cannot hurt. They are data, which only `check --fix`
//! applies.

use std::sync::Arc;

use crate::model::Location;

/// An edit that inserts some text into a file.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Fix {
    /// What it does, in lowercase and without a period.
    pub title: String,
    /// Whether the finding is gone afterwards. A break stays, even if the number of the removed
    /// field is reserved.
    pub is_complete: bool,
    /// Where the text goes. The range is empty.
    pub location: Location,
    /// The same place, in bytes from the start of the file.
    pub offset: usize,
    /// The text, in parts. If several fixes have the same part at the same place, it is needed only
    /// once.
    pub parts: Vec<String>,
    /// The content of the file when it was checked.
    pub original: Arc<[u8]>,
}

/// What becomes of a finding once its fix is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FixEffect {
    /// The finding is gone.
    RemovesFinding,
    /// The finding stays. For example, if removing a field is a breaking change, reserving its
    /// number does not undo that.
    LeavesFinding,
}
