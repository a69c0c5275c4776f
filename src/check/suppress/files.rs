//! Finds the source files of a violation, by which accepted breaks and allow entries tell namesakes apart.

use crate::check::merge::LeveledViolation;
use crate::history::{History, LoadedVersion};
use crate::model::{Location, Origin};

pub(super) fn old_file(history: &History, leveled: LeveledViolation<'_>) -> Option<Origin> {
    let location = leveled.violation.node.old_location()?;
    source_file(history, leveled.result.existing?, location)
}

pub(super) fn new_file(history: &History, leveled: LeveledViolation<'_>) -> Option<Origin> {
    let location = leveled.violation.node.new_location()?;
    source_file(history, leveled.result.proposed, location)
}

/// Returns the file of `location`, or `None` if the version is a descriptor without sources.
fn source_file(history: &History, index: usize, location: Location) -> Option<Origin> {
    history
        .versions
        .get(index)
        .is_none_or(LoadedVersion::has_source_files)
        .then_some(location.file)
}
