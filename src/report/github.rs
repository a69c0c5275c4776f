//! Annotations for GitHub Actions: a workflow command for each entry, then a line for each subject.

use std::fmt::Write as _;
use std::io;

use super::entries::{self, Entry, Level};
use super::words;
use crate::history::Report;
use crate::rules::cut;

/// How many annotations of each level GitHub shows for a step. All of them are in the log.
const MAX_SHOWN: usize = 10;
/// The longest message that GitHub takes, in UTF-16 units.
const MAX_MESSAGE: usize = 4_096;

/// Writes the most serious entries first, since GitHub shows only some of them.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, out: &mut dyn io::Write) -> io::Result<()> {
    let mut entries = entries::without_repeats(report).concat();
    entries.sort_by_key(|entry| entry.level);
    if let Some(hidden) = hidden(&entries) {
        writeln!(out, "::notice title=protoward::{}", data(&hidden))?;
    }
    entries.iter().try_for_each(|entry| writeln!(out, "{}", command(entry)))?;
    // The last line of a failed step should not say "compatible".
    let mut subjects: Vec<_> = report.subjects.iter().collect();
    subjects.sort_by_key(|subject| !words::problems(subject).is_empty());
    for subject in subjects {
        // The runner would read a command in the middle of a line, too.
        let verdict = words::verdict(subject).replace("##[", "# #[");
        writeln!(out, "protoward: {verdict}")?;
    }
    Ok(())
}

/// The message if there are more annotations than GitHub shows.
fn hidden(entries: &[Entry<'_>]) -> Option<String> {
    let levels = [Level::Error, Level::Warning, Level::Notice].into_iter();
    let counts = levels.map(|level| (entries.iter().filter(|it| it.level == level).count(), name(level)));
    let many: Vec<String> = counts
        .filter(|(count, _)| *count > MAX_SHOWN)
        .map(|(count, name)| words::count(count, name))
        .collect();
    let text = format!(
        "{}; GitHub shows only {MAX_SHOWN} of each level, the log contains all of them",
        many.join(", ")
    );
    (!many.is_empty()).then_some(text)
}

fn name(level: Level) -> &'static str {
    match level {
        Level::Error => "error",
        Level::Warning => "warning",
        Level::Notice => "notice",
    }
}

fn command(entry: &Entry<'_>) -> String {
    let mut out = format!("::{} ", name(entry.level));
    // Writing to a string cannot fail.
    if let Some(path) = entry.path().filter(|_| !entry.is_about_run()) {
        let _ = write!(out, "file={},", property(&words::escape_control(&path)));
    }
    if let Some(at) = entry.file_location() {
        let _ = write!(out, "line={},endLine={},", at.line, at.end_line);
        // GitHub rejects columns if the lines differ. The end column is the last one that is marked.
        if at.line == at.end_line {
            let end = at.end_column.saturating_sub(1).max(at.column);
            let _ = write!(out, "col={},endColumn={end},", at.column);
        }
    }
    let message = cut(&entry.lines().join("\n"), MAX_MESSAGE);
    let _ = write!(out, "title=protoward {}::{}", property(entry.id()), data(&message));
    out
}

/// Escapes the message of a command.
fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes the value of a command's property.
fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}
