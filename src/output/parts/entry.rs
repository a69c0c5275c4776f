//! Gives findings, input errors and notices one shape, for the formats that list them side by side.

use foldhash::HashMap;
use itertools::Itertools;

use super::impact;
use super::printer::{Color, Verbosity, escape};
use super::words::{self, Detail};
use crate::model::{
    Direction, Finding, InputError, Level, Location, Origin, Outcome, Report, Status, UsedBy,
};
use crate::source::RepoPaths;
use crate::wording;

/// How many of the older versions that a finding affects are named.
const MAX_NAMED_VERSIONS: usize = 3;
/// How many of the messages that use an edited declaration are named.
const MAX_NAMED_MESSAGES: usize = 2;
/// How many of the methods that a finding affects are named.
const MAX_NAMED_METHODS: usize = 3;

/// One thing to report: a finding, an input error or a notice.
#[derive(Clone, Copy)]
pub struct Entry<'a> {
    pub severity: Severity,
    pub message: &'a str,
    pub help: Option<&'a str>,
    /// The proposed schema, or the input with an error. Notices have none.
    pub input: Option<&'a Origin>,
    /// The position in the input or, if a file was deleted, in its old version.
    pub location: Option<&'a Location>,
    pub source: EntrySource<'a>,
}

/// What an entry was made from.
#[derive(Clone, Copy)]
pub enum EntrySource<'a> {
    Finding(&'a Outcome, &'a Finding),
    Error(&'a InputError),
    Notice,
}

impl<'a> Entry<'a> {
    /// Makes the entry for one of the findings of `outcome`.
    pub fn from_finding(outcome: &'a Outcome, finding: &'a Finding) -> Self {
        let severity = Severity::from_finding(finding);
        let newest = finding.newest();
        let proposed = newest.proposed.as_ref().unwrap_or(&outcome.proposed);

        let help = finding.description.help.as_str();
        let shows_help = !help.is_empty() && severity != Severity::Accepted;

        let location = match &finding.location {
            Some(location) => Some(location),
            // If whole files were compared, rather than one root message, a finding without a
            // location is in a file that was deleted. Point at the old version of that file.
            None if outcome.root.is_none() => newest.location.as_ref(),
            None => None,
        };

        Self {
            severity,
            message: &finding.description.message,
            help: shows_help.then_some(help),
            input: Some(&proposed.origin),
            location,
            source: EntrySource::Finding(outcome, finding),
        }
    }

    /// Makes the entry for an input that cannot be checked.
    pub fn from_error(error: &'a InputError) -> Self {
        Self {
            severity: Severity::Invalid,
            message: &error.message,
            help: error.help.as_deref(),
            input: Some(&error.input),
            location: error.location.as_ref(),
            source: EntrySource::Error(error),
        }
    }

    /// Makes the entry for a remark about the run.
    pub fn from_notice(message: &'a str) -> Self {
        Self {
            severity: Severity::Notice,
            message,
            help: None,
            input: None,
            location: None,
            source: EntrySource::Notice,
        }
    }

    /// Returns the finding, or `None` for an error or a notice.
    pub fn finding(&self) -> Option<&'a Finding> {
        match self.source {
            EntrySource::Finding(_, finding) => Some(finding),
            EntrySource::Error(_) | EntrySource::Notice => None,
        }
    }

    /// Returns whether this is a finding that the timeline of an audit lists.
    pub fn is_in_timeline(&self) -> bool {
        matches!(self.source, EntrySource::Finding(outcome, _) if outcome.matrix.is_some())
    }

    /// Returns the reason for which the finding is accepted, or `None` if it is not.
    pub fn accepted_reason(&self) -> Option<String> {
        self.finding()?.accepted().map(ToString::to_string)
    }

    /// Returns the id of the rule, the kind of error as JSON names it, or `note`.
    pub fn id(&self) -> String {
        match self.source {
            EntrySource::Finding(_, finding) => finding.rule.id.to_owned(),
            EntrySource::Error(error) => {
                let kind = serde_json::json!(error.kind);
                kind.as_str().unwrap_or_default().to_owned()
            }
            EntrySource::Notice => "note".to_owned(),
        }
    }

    /// Returns what precedes the message in text: `error[TYPE_CHANGED]`, or `error` without a rule.
    pub fn heading(&self) -> String {
        let word = self.severity.word();
        match self.finding() {
            Some(finding) => format!("{word}[{}]", finding.rule.id),
            None => word.to_owned(),
        }
    }

    /// Returns the edited declaration, the input with an error, or the text of a notice.
    pub fn element(&self) -> String {
        match self.source {
            EntrySource::Finding(_, finding) => finding.element.clone(),
            EntrySource::Error(error) => error.input.to_string(),
            EntrySource::Notice => self.message.to_owned(),
        }
    }

    /// Returns the file that the location is in or, without a location, the input.
    pub fn file(&self) -> Option<&'a Origin> {
        match self.location {
            Some(location) => Some(&location.file),
            None => self.input,
        }
    }

    /// Returns the position or, without one, the name of the input. A notice has neither.
    pub fn position_or_input(&self) -> Option<String> {
        match self.location {
            Some(location) => Some(words::position(location)),
            None => self.input.map(Origin::to_string),
        }
    }

    /// Returns the path of the file that a code host should annotate, from the top of the
    /// repository. For a deleted file, it is the old path.
    ///
    /// Returns `None` if there is no such file, as for a schema from a registry.
    pub fn annotated_path(&self, paths: &RepoPaths) -> Option<String> {
        let file = self.file()?;
        let can_be_annotated = is_checked_out(file) || self.is_in_deleted_file();
        if !can_be_annotated {
            return None;
        }
        paths.path(file).filter(|path| !path.is_empty())
    }

    /// Returns the range to annotate in the file at [`Self::annotated_path`], or `None` if the
    /// code host has no such lines.
    pub fn annotated_range(&self) -> Option<&'a Location> {
        if self.is_in_deleted_file() {
            return None;
        }
        self.location
            .filter(|location| is_checked_out(&location.file))
    }

    /// Returns whether the location is in the old version, because the new one lacks the file.
    pub fn is_in_deleted_file(&self) -> bool {
        let Some(finding) = self.finding() else {
            return false;
        };
        // The entry then has a location although its finding has none.
        finding.location.is_none() && self.location.is_some()
    }

    /// Returns what there is to say besides the message and the locations, such as the effect on
    /// values and the help.
    ///
    /// This is slow, because it builds example values that show the effect.
    pub fn details(&self) -> Vec<Detail> {
        let mut details = match self.source {
            EntrySource::Finding(outcome, finding) => finding_details(outcome, finding),
            EntrySource::Error(_) | EntrySource::Notice => Vec::new(),
        };
        if let Some(help) = self.help {
            details.push(Detail::new("help", help));
        }
        details
    }

    /// Returns the message, followed by those of these details that the finding has:
    ///
    /// ```text
    /// MESSAGE: DIFFERENCE (in the key) (registry: NAME) (REASON FOR ACCEPTING IT)
    /// ```
    pub fn sentence(&self) -> String {
        let mut sentence = self.message.to_owned();
        let Some(finding) = self.finding() else {
            return sentence;
        };

        if let Some(difference) = &finding.description.difference {
            sentence = format!("{sentence}: {difference}");
        }
        if let Some(component) = finding.component {
            sentence = format!("{sentence} (in the {component})");
        }
        if let Some(reasons) = registry_reasons(finding) {
            sentence = format!("{sentence} (registry: {reasons})");
        }
        if let Some(reason) = finding.accepted() {
            sentence = format!("{sentence} ({reason})");
        }
        sentence
    }

    /// Returns the message and a line for each detail, for formats that cannot show source lines.
    /// Control characters are escaped.
    ///
    /// ```text
    /// `shop.Order.id` changed from int64 to string
    /// existing: history/v2.proto:5:3
    /// lost: {"id": 500} written in v2.proto reads as {} here
    /// help: keep `id`, and add a new field, for example `string id_text = 7;`
    /// ```
    pub fn lines(&self) -> Vec<String> {
        let mut details = self.details();
        if let Some(position) = self.unannotated_position() {
            details.insert(0, position);
        }

        let mut lines = vec![escape(self.message).into_owned()];
        for Detail { keyword, text } in details {
            lines.push(format!("{keyword}: {}", escape(&text)));
        }
        lines
    }

    /// Returns a position that must be given in words, because the annotation of a code host does
    /// not point at it.
    ///
    /// For a finding, that is its position in the existing version. For an error, it is the error's
    /// own position, if the code host cannot show that line.
    fn unannotated_position(&self) -> Option<Detail> {
        match self.source {
            EntrySource::Finding(_, finding) => {
                let location = finding.newest().location.as_ref()?;
                Some(Detail::new("existing", words::position(location)))
            }
            EntrySource::Error(_) if self.annotated_range().is_none() => {
                Some(Detail::new("input", self.position_or_input()?))
            }
            EntrySource::Error(_) | EntrySource::Notice => None,
        }
    }
}

/// How serious an entry is. The most serious one sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// An input that cannot be checked.
    Invalid,
    /// A breaking change.
    Error,
    /// A finding that fails the check because something could not be compared.
    Undecided,
    /// A finding that is shown, but does not fail the check.
    Warning,
    /// A finding that the settings accept, whatever its level.
    Accepted,
    /// A harmless change.
    Info,
    /// A remark about the run.
    Notice,
}

impl Severity {
    /// Derives the severity of a finding from its status and its level.
    pub fn from_finding(finding: &Finding) -> Self {
        match (&finding.status, finding.level) {
            (Status::Accepted(_), _) => Self::Accepted,
            (Status::Undecided, Level::Error) => Self::Undecided,
            (Status::Open, Level::Error) => Self::Error,
            (_, Level::Warning) => Self::Warning,
            (_, Level::Info | Level::Off) => Self::Info,
        }
    }

    /// Returns the level in formats that have only errors, warnings and infos. The check fails
    /// exactly if there is an error.
    pub fn level(self) -> Level {
        match self {
            Self::Invalid | Self::Error | Self::Undecided => Level::Error,
            Self::Warning => Level::Warning,
            Self::Accepted | Self::Info | Self::Notice => Level::Info,
        }
    }

    /// Returns whether text with this verbosity shows such an entry.
    pub fn is_shown(self, verbosity: Verbosity) -> bool {
        match verbosity {
            Verbosity::Quiet => self.level() == Level::Error,
            Verbosity::Normal => self != Self::Info,
            Verbosity::Verbose => true,
        }
    }

    /// Returns the word that starts an entry in text.
    pub fn word(self) -> &'static str {
        match self {
            Self::Invalid | Self::Error => "error",
            Self::Undecided => "undecided",
            Self::Warning => "warning",
            Self::Accepted => "accepted",
            Self::Info => "info",
            Self::Notice => "note",
        }
    }

    /// Returns the color of [`Self::word`].
    pub fn color(self) -> Color {
        match self {
            Self::Invalid | Self::Error => Color::Red,
            Self::Undecided => Color::Magenta,
            Self::Warning => Color::Yellow,
            Self::Accepted | Self::Info | Self::Notice => Color::Cyan,
        }
    }
}

/// Returns the findings of one outcome.
pub fn findings(outcome: &Outcome) -> impl Iterator<Item = Entry<'_>> {
    outcome
        .findings
        .iter()
        .map(move |finding| Entry::from_finding(outcome, finding))
}

/// Returns the input errors of a run, each once. Those that belong to no outcome come first.
pub fn errors(report: &Report) -> impl Iterator<Item = Entry<'_>> {
    let outcome_errors = report.outcomes.iter().flat_map(|outcome| &outcome.errors);
    report
        .errors
        .iter()
        .chain(outcome_errors)
        .unique()
        .map(Entry::from_error)
}

/// Returns the notices of a run, each once. Those that belong to no outcome come last.
pub fn notices(report: &Report) -> impl Iterator<Item = Entry<'_>> {
    report
        .outcomes
        .iter()
        // Among many topics, those with a single version are not worth a word.
        .filter(|outcome| !report.is_overview || !outcome.comparisons.is_empty())
        .flat_map(|outcome| &outcome.notices)
        .chain(&report.notices)
        .unique()
        .map(|notice| Entry::from_notice(notice))
}

/// Returns the findings of all outcomes, most serious first, without repeating a finding that
/// several outcomes have.
///
/// Such a finding is taken from the outcome in which it has the most occurrences, that is, affects
/// the most versions. In a tie, the earlier outcome wins.
pub fn distinct_findings(report: &Report) -> Vec<Entry<'_>> {
    // Collect all findings, and remember the best outcome to take each one from.
    let mut candidates = Vec::new();
    let mut best_outcomes: HashMap<FindingIdentity<'_>, OutcomeChoice> = HashMap::default();
    for (outcome_index, outcome) in report.outcomes.iter().enumerate() {
        for finding in &outcome.findings {
            let entry = Entry::from_finding(outcome, finding);
            let identity = FindingIdentity::new(&entry, finding);
            candidates.push((identity, outcome_index, entry));

            let this_outcome = OutcomeChoice {
                outcome_index,
                occurrences: finding.occurrences.len(),
            };
            let best = best_outcomes.entry(identity).or_insert(this_outcome);
            if this_outcome.occurrences > best.occurrences {
                *best = this_outcome;
            }
        }
    }

    let mut entries = Vec::new();
    for (identity, outcome_index, entry) in candidates {
        if best_outcomes[&identity].outcome_index == outcome_index {
            entries.push(entry);
        }
    }
    entries.sort_by_key(|entry| entry.severity);
    entries
}

/// What the findings of two outcomes must have in common to be shown only once.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct FindingIdentity<'a> {
    severity: Severity,
    rule: &'static str,
    message: &'a str,
    location: Option<&'a Location>,
    /// The proposed schema, but only if the finding has no location.
    input: Option<&'a Origin>,
    affects_backward: bool,
    affects_forward: bool,
}

impl<'a> FindingIdentity<'a> {
    fn new(entry: &Entry<'a>, finding: &'a Finding) -> Self {
        let input = match finding.location {
            Some(_) => None,
            None => entry.input,
        };
        Self {
            severity: entry.severity,
            rule: finding.rule.id,
            message: entry.message,
            location: finding.location.as_ref(),
            input,
            affects_backward: occurs_in(finding, Direction::Backward),
            affects_forward: occurs_in(finding, Direction::Forward),
        }
    }
}

/// An outcome from which a finding could be taken.
#[derive(Clone, Copy)]
struct OutcomeChoice {
    outcome_index: usize,
    /// How many occurrences the finding has in that outcome.
    occurrences: usize,
}

fn occurs_in(finding: &Finding, direction: Direction) -> bool {
    finding
        .occurrences
        .iter()
        .any(|occurrence| occurrence.direction == Some(direction))
}

/// Returns whether a file is in the work tree or staged, so that an editor or a code host shows the
/// same lines under its path. A file in an old commit, for example, is not.
pub fn is_checked_out(file: &Origin) -> bool {
    matches!(file, Origin::Path(_) | Origin::Staged(_))
}

/// Returns the details of a finding, except its help, in the order in which they are shown.
fn finding_details(outcome: &Outcome, finding: &Finding) -> Vec<Detail> {
    let mut details = Vec::new();

    if let Some(difference) = &finding.description.difference {
        details.push(Detail::new("difference", difference));
    }
    if let Some(reason) = finding.accepted() {
        details.push(Detail::new("accepted", reason.to_string()));
    }
    details.extend(impact::describe(finding, outcome.profile));
    if let Some(reasons) = registry_reasons(finding) {
        details.push(Detail::new("registry", format!("refused as {reasons}")));
    }

    if let Some(versions) = list_older_versions(finding) {
        details.push(Detail::new("also affects", versions));
    }
    if let Some(messages) = list_users(finding.used_by.as_ref(), MAX_NAMED_MESSAGES, "message") {
        details.push(Detail::new("used by", messages));
    }
    if let Some(methods) = list_users(finding.methods.as_ref(), MAX_NAMED_METHODS, "method") {
        details.push(Detail::new("methods", methods));
    }

    if outcome.root.is_some()
        && let Some(path) = broker_path(finding)
    {
        details.push(Detail::new("path", path));
    } else if let Some(component) = finding.component {
        details.push(Detail::new("component", component.to_string()));
    }
    details
}

/// Lists a registry's names for what it refuses. Returns `None` if there are none.
fn registry_reasons(finding: &Finding) -> Option<String> {
    if finding.registry_reasons.is_empty() {
        return None;
    }
    Some(wording::join_with_and(&finding.registry_reasons))
}

/// Lists the existing versions that a finding affects besides the newest one: `v9.proto, v8.proto,
/// v7.proto and 6 other versions`. Returns `None` if there are none.
fn list_older_versions(finding: &Finding) -> Option<String> {
    let newest = finding.newest().existing.as_ref();
    let older: Vec<_> = finding
        .occurrences
        .iter()
        .sorted_by_key(|occurrence| occurrence.age)
        .filter_map(|occurrence| occurrence.existing.as_ref())
        .unique()
        .filter(|version| Some(*version) != newest)
        .collect();
    if older.is_empty() {
        return None;
    }

    let names = older
        .iter()
        .take(MAX_NAMED_VERSIONS)
        .map(|version| version.name());
    Some(words::abridged_list(names, older.len(), "version"))
}

/// Lists the messages or methods that use a declaration, in at most `max_items` items. Returns
/// `None` if there are none.
fn list_users(users: Option<&UsedBy>, max_items: usize, noun: &str) -> Option<String> {
    let users = users?;
    if users.count == 0 {
        return None;
    }

    // If not all names fit, `5 other messages` counts as an item of the list, too.
    let limit = if users.count > max_items {
        max_items - 1
    } else {
        max_items
    };
    let names = users.first.iter().take(limit).cloned();
    Some(words::abridged_list(names, users.count, noun))
}

/// Returns what operators search the broker's log for: `shop.Order.id, field 1 (key)`. Returns
/// `None` if the broker is not asked, accepts the change, or logs no path.
fn broker_path(finding: &Finding) -> Option<String> {
    let facts = &finding.occurrences.first()?.facts;

    let mut path = facts.path.clone()?;
    if let Some(number) = facts.field {
        path = format!("{path}, field {number}");
    }
    if let Some(component) = finding.component {
        path = format!("{path} ({component})");
    }
    Some(path)
}
