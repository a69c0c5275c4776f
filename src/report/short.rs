//! One line for each finding, `money.proto:9:3: error[TYPE_CHANGED]: …`, for editors and `grep`.

use std::io;

use super::entries::{self, Entry, Level, What};
use super::{Style, text};
use crate::history::Report;

/// Writes findings and inputs that could not be read, and notes if they fail the run. Quiet output leaves out accepted findings.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let is_shown = |entry: &&Entry<'_>| match entry.what {
        What::Finding(finding) => !style.quiet || finding.allowed.is_none(),
        What::Error(_) => true,
        What::Note(_) => entry.level == Level::Error,
    };
    let entries = entries::without_repeats(report).concat();
    entries.iter().filter(is_shown).try_for_each(|entry| writeln!(out, "{}", text::line(entry, style)))
}
