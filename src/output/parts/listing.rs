//! Limits the detail shown for each finding, to keep human-readable reports short.
//!
//! Findings from the same rule tend to be similar, so the first few are shown in full, the next few
//! get one line each, and the rest are only counted. The more rules have findings, the less space
//! each rule gets.

use foldhash::HashMap;
use itertools::Itertools;

use super::entry::{Entry, Severity};
use super::printer::Style;
use super::{diagnostic, words};
use crate::model::{Finding, Level};
use crate::wording;

// These limits keep a report within 200 lines, including the closing help.

/// The line budget for findings.
pub const ROOM_FOR_FINDINGS: usize = 150;
/// The line budget for input errors.
pub const ROOM_FOR_ERRORS: usize = 26;
pub const MAX_SUMMARIES: usize = 10;
pub const MAX_NOTES: usize = 8;

/// The maximum number of findings shown in full per rule.
const MAX_IN_FULL: usize = 2;
/// The maximum number of further findings listed per rule.
const MAX_IN_SHORT: usize = 10;
/// The maximum number of omitted findings mentioned by name.
const MAX_NAMED: usize = 3;
/// The hint appended to every count of omitted items.
pub const SEE_VERBOSE: &str = "(`-v` shows all)";

/// The number of entries that a section shows in full and in one-line form.
#[derive(Clone, Copy, Default)]
struct Quota {
    in_full: usize,
    in_short: usize,
}

/// Successively larger quotas. Each section moves up to the next quota while the line budget
/// allows, and usually reaches the largest.
const QUOTAS: [Quota; 4] = [
    Quota {
        in_full: 0,
        in_short: 3,
    },
    Quota {
        in_full: 1,
        in_short: 3,
    },
    Quota {
        in_full: 1,
        in_short: MAX_IN_SHORT,
    },
    Quota {
        in_full: MAX_IN_FULL,
        in_short: MAX_IN_SHORT,
    },
];

/// The quota for `--verbose`. It lists every finding, but still caps full diagnostics because their
/// examples are slow to generate.
const VERBOSE_QUOTA: Quota = Quota {
    in_full: 50,
    in_short: usize::MAX,
};

/// How a report shows warnings.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum WarningForm {
    /// Like errors.
    Full,
    /// With only their impact and help. That takes so little room that none needs a shorter form.
    Brief,
}

/// A group of entries with the same severity and the same rule or error kind.
pub struct ReportSection<'a> {
    /// The section's entries. Never empty.
    entries: Vec<Entry<'a>>,
    /// The height in lines of the first few entries when shown in full.
    full_heights: Vec<usize>,
    quota: Quota,
    warning_form: WarningForm,
}

/// Groups entries by severity and rule, in order of first appearance.
///
/// Without `--verbose`, the sections share a budget of `room` lines. Every section gets at least
/// one line regardless, so that no rule goes unmentioned.
pub fn sections<'a>(
    entries: impl IntoIterator<Item = Entry<'a>>,
    room: usize,
    warning_form: WarningForm,
    style: Style,
) -> Vec<ReportSection<'a>> {
    let mut sections = group(entries, warning_form);
    if style.is_verbose() {
        for section in &mut sections {
            section.quota = VERBOSE_QUOTA;
        }
        return sections;
    }

    for section in &mut sections {
        section.measure(style);
    }

    // Raise quotas round-robin, so that no single rule uses up the budget.
    let mut total: usize = sections.iter().map(ReportSection::height).sum();
    for quota in QUOTAS {
        for section in &mut sections {
            let height_of_others = total - section.height();
            let former_quota = section.quota;
            section.quota = quota;
            if height_of_others + section.height() > room {
                section.quota = former_quota;
            }
            total = height_of_others + section.height();
        }
    }
    sections
}

/// Groups entries by severity and rule. Each section starts with a quota of zero.
fn group<'a>(
    entries: impl IntoIterator<Item = Entry<'a>>,
    warning_form: WarningForm,
) -> Vec<ReportSection<'a>> {
    let mut sections = Vec::new();
    let mut indices = HashMap::default();
    for entry in entries {
        let index = *indices
            .entry((entry.severity, entry.id()))
            .or_insert(sections.len());
        if index == sections.len() {
            sections.push(ReportSection {
                entries: Vec::new(),
                full_heights: Vec::new(),
                quota: Quota::default(),
                warning_form,
            });
        }
        sections[index].entries.push(entry);
    }
    // Only the first few are explained, so start with those that affect values.
    for ReportSection { entries, .. } in &mut sections {
        entries.sort_by_key(|entry| entry.finding().is_some_and(Finding::affects_no_value));
    }
    sections
}

impl<'a> ReportSection<'a> {
    /// Returns the first entry. All entries share its severity and rule.
    pub fn first(&self) -> &Entry<'a> {
        &self.entries[0]
    }

    /// Returns the number of entries, including omitted ones.
    pub fn entry_count(&self) -> usize {
        self.entries.len()
    }

    /// Whether the section has warnings that are shown without their source lines.
    pub fn is_brief(&self) -> bool {
        self.warning_form == WarningForm::Brief && self.first().severity == Severity::Warning
    }

    /// Returns the entries to show with their details. Only errors and warnings qualify.
    pub fn in_full(&self) -> &[Entry<'a>] {
        if !self.needs_action() {
            return &[];
        }
        if self.is_brief() {
            return &self.entries[..self.shown_count()];
        }
        &self.entries[..self.quota.in_full.min(self.entries.len())]
    }

    /// Returns the entries to show in one-line form.
    pub fn in_short(&self) -> &[Entry<'a>] {
        &self.entries[self.in_full().len()..self.shown_count()]
    }

    /// Summarizes the omitted entries, if any: ``12 more: `a`, `b`, `c`, … (`-v` shows all)``.
    pub fn describe_rest(&self) -> Option<String> {
        let rest = &self.entries[self.shown_count()..];
        if rest.is_empty() {
            return None;
        }

        let number = if self.shown_count() == 0 {
            format!("{} not shown", rest.len())
        } else {
            format!("{} more", rest.len())
        };
        // The errors in a directory are all named after that input, such as `.`.
        if self.first().finding().is_none() && rest.iter().map(Entry::element).all_equal() {
            return Some(format!("{number} {SEE_VERBOSE}"));
        }

        let mut names = Vec::new();
        let mut elements = rest.iter().map(Entry::element).unique();
        for element in elements.by_ref().take(MAX_NAMED) {
            names.push(format!("`{}`", wording::cut(&element)));
        }
        if elements.next().is_some() {
            names.push("…".to_owned());
        }
        Some(format!("{number}: {} {SEE_VERBOSE}", words::commas(names)))
    }

    fn shown_count(&self) -> usize {
        let quota = self.quota.in_full.saturating_add(self.quota.in_short);
        quota.min(self.entries.len())
    }

    /// Measures the rendered height of the entries that could be shown in full.
    fn measure(&mut self, style: Style) {
        if !self.needs_action() {
            return;
        }
        let is_brief = self.is_brief();
        let limit = MAX_IN_FULL + if is_brief { MAX_IN_SHORT } else { 0 };
        for entry in self.entries.iter().take(limit) {
            let text = if is_brief {
                style.render(|out| diagnostic::print_brief(out, entry))
            } else {
                style.render(|out| diagnostic::print(out, entry))
            };
            self.full_heights.push(text.lines().count());
        }
    }

    /// Whether the section contains errors or warnings.
    pub fn needs_action(&self) -> bool {
        self.first().severity.level() >= Level::Warning
    }

    /// Returns the section's height in lines, including the trailing blank line.
    fn height(&self) -> usize {
        let in_full: usize = self.full_heights.iter().take(self.in_full().len()).sum();
        let has_rest = self.shown_count() < self.entries.len();
        let related: usize = self
            .in_short()
            .iter()
            .map(|entry| entry.related_details().len())
            .sum();
        let single_lines = self.in_short().len() + related + usize::from(has_rest);

        // A full entry already ends with a blank line.
        let empty_lines = usize::from(single_lines > 0);
        in_full + single_lines + empty_lines
    }
}

/// Truncates a list to `limit` items, except in verbose mode. Returns a summary of the omitted
/// items, if any: ``12 more notes (`-v` shows all)``.
pub fn abridge<T>(items: &mut Vec<T>, limit: usize, noun: &str, style: Style) -> Option<String> {
    if style.is_verbose() || items.len() <= limit {
        return None;
    }
    let rest = words::count(items.len() - limit, &format!("more {noun}"));
    items.truncate(limit);
    Some(format!("{rest} {SEE_VERBOSE}"))
}
