//! Notes on where the translated settings behave differently from buf.

use std::collections::BTreeSet;

use crate::model::Rule;
use crate::wording;

/// Differences from buf's behavior, deduplicated across modules.
#[derive(Default)]
pub struct TranslationNotes {
    lines: BTreeSet<String>,
    /// Rules that fail for changes that buf does not detect.
    new_checks: BTreeSet<&'static Rule>,
}

impl TranslationNotes {
    /// Adds a note, which can contain arbitrary text from buf configuration files.
    pub fn add(&mut self, note: &str) {
        // The note becomes a TOML comment, so it must not contain line breaks.
        let line = note.replace(char::is_control, " ");
        self.lines.insert(wording::shorten(line));
    }

    pub fn add_new_check(&mut self, rule: &'static Rule) {
        self.new_checks.insert(rule);
    }

    /// Returns the lines to print and to put at the top of the settings file.
    pub fn lines(&self) -> Vec<String> {
        let notes = self.lines.iter();
        let mut lines: Vec<String> = notes.map(|note| format!("note: {note}")).collect();

        let Some(width) = self.new_checks.iter().map(|rule| rule.id.len()).max() else {
            return lines;
        };
        lines.push("note: these additional checks can fail where buf passes:".to_owned());
        for Rule { id, summary, .. } in &self.new_checks {
            lines.push(format!("  {id:width$}  {summary}"));
        }
        lines
    }
}
