//! What a team should know about the translation of its settings, because two tools never agree
//! exactly.

use std::collections::BTreeSet;

use crate::model::Rule;
use crate::wording;

/// Where the new settings differ from those of buf. Each is said once, however many modules there
/// are.
#[derive(Default)]
pub struct TranslationNotes {
    remarks: BTreeSet<String>,
    /// The rules that fail the check for changes that buf does not look for.
    new_checks: BTreeSet<&'static Rule>,
}

impl TranslationNotes {
    /// Adds a note, which may quote anything from the files of buf.
    pub fn add(&mut self, note: &str) {
        // It becomes a comment in the settings, which a line break would end.
        let line = note.replace(char::is_control, " ");
        self.remarks.insert(wording::shorten(line));
    }

    /// Adds a rule that fails the check for changes that buf does not look for.
    pub fn add_new_check(&mut self, rule: &'static Rule) {
        self.new_checks.insert(rule);
    }

    /// Returns the lines for the terminal, and for the top of the settings.
    pub fn lines(&self) -> Vec<String> {
        let remarks = self.remarks.iter();
        let mut lines: Vec<String> = remarks.map(|note| format!("note: {note}")).collect();

        let Some(width) = self.new_checks.iter().map(|rule| rule.id.len()).max() else {
            return lines;
        };
        lines.push("note: these checks are new to you, and can fail where buf passes:".to_owned());
        for Rule { id, summary, .. } in &self.new_checks {
            lines.push(format!("  {id:width$}  {summary}"));
        }
        lines
    }
}
