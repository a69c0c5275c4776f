//! Decides how much is said about each finding, so that a report for people stays short.
//!
//! The findings of a rule are much alike. So the first ones are shown in full, some more take a
//! line each, and the rest are counted. If many rules have findings, each of them gets less.

use foldhash::HashMap;

use super::entry::Entry;
use super::printer::Style;
use super::{diagnostic, words};
use crate::model::Level;
use crate::wording;

// Together with the help at the end, these keep a report within 200 lines.

/// How many lines the findings of a report can take.
pub const ROOM_FOR_FINDINGS: usize = 150;
/// How many lines its input errors can take.
pub const ROOM_FOR_ERRORS: usize = 26;
/// How many of its results get a summary.
pub const MAX_SUMMARIES: usize = 10;
/// How many of its notes are shown.
pub const MAX_NOTES: usize = 8;

/// How many findings of a rule are shown in full.
const MAX_IN_FULL: usize = 2;
/// How many of the findings that are only counted are named.
const MAX_NAMED: usize = 3;
/// What follows each count of things that are left out.
pub const SEE_VERBOSE: &str = "(`-v` shows all)";

/// How many entries of a section are shown, and how.
#[derive(Clone, Copy, Default)]
struct Quota {
    in_full: usize,
    in_short: usize,
}

/// The steps in which sections grow while there is room. Usually, all of them reach the last one.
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
        in_short: 10,
    },
    Quota {
        in_full: MAX_IN_FULL,
        in_short: 10,
    },
];

/// `--verbose` shows everything. But it takes a while to make the examples of a finding in full.
const VERBOSE_QUOTA: Quota = Quota {
    in_full: 50,
    in_short: usize::MAX,
};

/// The entries that have the same severity and rule, or the same kind of error.
pub struct ReportSection<'a> {
    /// There is at least one.
    entries: Vec<Entry<'a>>,
    /// How many lines each of the first entries takes in full.
    full_heights: Vec<usize>,
    quota: Quota,
}

/// Groups entries by their severity and rule, in the order in which these first occur. Without
/// `--verbose`, the sections together take at most `room` lines of text in this style.
///
/// Each section takes a line, though, so that no rule goes unmentioned.
pub fn sections<'a>(
    entries: impl IntoIterator<Item = Entry<'a>>,
    room: usize,
    style: Style,
) -> Vec<ReportSection<'a>> {
    let mut sections = group(entries);
    if style.is_verbose() {
        for section in &mut sections {
            section.quota = VERBOSE_QUOTA;
        }
        return sections;
    }

    for section in &mut sections {
        section.measure(style);
    }

    // Offer each quota to all sections before the next one, so that no rule takes all the room.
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

/// Groups entries by their severity and rule. The sections show none of them yet.
fn group<'a>(entries: impl IntoIterator<Item = Entry<'a>>) -> Vec<ReportSection<'a>> {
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
            });
        }
        sections[index].entries.push(entry);
    }
    sections
}

impl<'a> ReportSection<'a> {
    /// Returns the first entry, which has the severity and the rule of all.
    pub fn first(&self) -> &Entry<'a> {
        &self.entries[0]
    }

    /// Returns how many entries it has, shown or not.
    pub fn entry_count(&self) -> usize {
        self.entries.len()
    }

    /// Returns the entries that are shown in full. Only errors and warnings ever are.
    pub fn in_full(&self) -> &[Entry<'a>] {
        if !self.needs_action() {
            return &[];
        }
        &self.entries[..self.quota.in_full.min(self.entries.len())]
    }

    /// Returns the entries that take one line each.
    pub fn in_short(&self) -> &[Entry<'a>] {
        &self.entries[self.in_full().len()..self.shown_count()]
    }

    /// Counts the entries that are not shown: ``12 more: `a`, `b`, `c`, … (`-v` shows all)``.
    /// Returns `None` if all are shown.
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
        let mut names = Vec::new();
        for entry in rest.iter().take(MAX_NAMED) {
            names.push(format!("`{}`", wording::cut(&entry.element())));
        }
        if rest.len() > MAX_NAMED {
            names.push("…".to_owned());
        }
        Some(format!("{number}: {} {SEE_VERBOSE}", words::commas(names)))
    }

    fn shown_count(&self) -> usize {
        let quota = self.quota.in_full.saturating_add(self.quota.in_short);
        quota.min(self.entries.len())
    }

    /// Finds out how many lines its first entries take in full.
    fn measure(&mut self, style: Style) {
        if !self.needs_action() {
            return;
        }
        for entry in self.entries.iter().take(MAX_IN_FULL) {
            let text = style.render(|out| diagnostic::print(out, entry));
            self.full_heights.push(text.lines().count());
        }
    }

    /// Returns whether its entries are errors or warnings.
    pub fn needs_action(&self) -> bool {
        self.first().severity.level() >= Level::Warning
    }

    /// Returns how many lines of text it takes, with the empty one at its end.
    fn height(&self) -> usize {
        let in_full: usize = self.full_heights.iter().take(self.quota.in_full).sum();
        let has_rest = self.shown_count() < self.entries.len();
        let related: usize = self
            .in_short()
            .iter()
            .map(|entry| entry.related_details().len())
            .sum();
        let single_lines = self.in_short().len() + related + usize::from(has_rest);

        // An entry in full ends with an empty line of its own.
        let empty_lines = usize::from(single_lines > 0);
        in_full + single_lines + empty_lines
    }
}

/// Cuts a list down to `limit` items, unless the style is verbose. Returns a sentence that counts
/// the others, if there are any: ``12 more notes (`-v` shows all)``.
pub fn abridge<T>(items: &mut Vec<T>, limit: usize, noun: &str, style: Style) -> Option<String> {
    if style.is_verbose() || items.len() <= limit {
        return None;
    }
    let rest = words::count(items.len() - limit, &format!("more {noun}"));
    items.truncate(limit);
    Some(format!("{rest} {SEE_VERBOSE}"))
}
