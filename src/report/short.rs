//! One line for each finding, `money.proto:9:3: error[TYPE_CHANGED]: …`, for editors and `grep`.

use std::io;

use super::entries::{self, Entry, What};
use super::{Style, text, words};
use crate::history::Report;

/// Writes findings and inputs that could not be read, and denied or accepted notes. Quiet output leaves out what is accepted.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let is_shown = |entry: &&Entry<'_>| match entry.what {
        What::Finding(finding) => !style.quiet || finding.allowed.is_none(),
        What::Error(_) => true,
        What::Note(note) => note.is_denied || (note.is_accepted && !style.quiet),
    };
    let entries = entries::without_repeats(report).concat();
    for entry in entries.iter().filter(is_shown) {
        // Unlike a rule, an error has no page that says what to do.
        let help = if let What::Error(error) = entry.what { error.help.as_deref() } else { None };
        let help = help.map_or(String::new(), |help| format!("; {}", words::escape_control(help)));
        writeln!(out, "{}{help}", text::line(entry, style))?;
    }
    Ok(())
}

/// Writes the notes that are not about a change. They may say that less was compared than the user expects.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_run_notes(report: &Report, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let entries = entries::without_repeats(report).concat();
    let mut notes =
        entries.iter().filter(|entry| matches!(entry.what, What::Note(note) if note.kind.is_none()));
    notes.try_for_each(|entry| writeln!(out, "{}", text::line(entry, style)))
}
