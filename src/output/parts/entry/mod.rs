//! A common representation of findings, input errors and notes, for formats that list them
//! together.

mod severity;
mod impact;
mod details;
mod distinct;
mod related;

use details::{essential_details, finding_details, registry_reasons};
pub use distinct::distinct_findings;
pub use impact::is_policy;
pub use related::{EditGroup, group_by_edit};
pub use severity::Severity;

use super::printer::escape;
use super::words::{self, Detail};
use crate::model::{Finding, InputError, Location, Origin, SubjectResult};
use crate::output::parts::view::{ReportView, ResultView};
use crate::vfs::RepoPaths;

/// A finding, input error or note.
#[derive(Clone, Copy)]
pub struct Entry<'a> {
    pub severity: Severity,
    pub message: &'a str,
    pub hides_help: bool,
    /// The proposed schema, the invalid input, or the file of a run-level finding. `None` for
    /// notes.
    pub input: Option<&'a Origin>,
    /// The location in the input, or in the old version of a deleted file.
    pub location: Option<&'a Location>,
    pub source: EntrySource<'a>,
    /// Other findings about the same edit, which are shown as part of this entry.
    related: &'a [Entry<'a>],
}

#[derive(Clone, Copy)]
pub enum EntrySource<'a> {
    /// A finding and its result. A run-level finding has no result.
    Finding(Option<ResultView<'a>>, &'a Finding),
    Error(&'a InputError),
    Note,
}

impl<'a> Entry<'a> {
    /// Creates the entry for a finding. `result` is `None` for run-level findings.
    pub fn from_finding(result: Option<ResultView<'a>>, finding: &'a Finding) -> Self {
        let severity = Severity::from_finding(finding);
        let newest = finding.newest();
        let subject = result.map(ResultView::subject);
        let input = match subject {
            Some(subject) => {
                let proposed = newest.proposed.as_ref().unwrap_or(&subject.proposed);
                Some(&proposed.origin)
            }
            None => finding.location.as_ref().map(|location| &location.file),
        };

        let location = match &finding.location {
            Some(location) => Some(location),
            // When whole files are compared, a missing location means that the file was deleted.
            // Point to its old version instead.
            None if subject.is_none_or(|subject| subject.root.is_none()) => {
                newest.location.as_ref()
            }
            None => None,
        };

        Self {
            severity,
            message: &finding.description.message,
            hides_help: severity.is_suppressed(),
            input,
            location,
            related: &[],
            source: EntrySource::Finding(result, finding),
        }
    }

    pub fn from_error(error: &'a InputError) -> Self {
        Self {
            severity: Severity::Invalid,
            message: &error.message,
            hides_help: false,
            input: Some(&error.input),
            location: error.location.as_ref(),
            related: &[],
            source: EntrySource::Error(error),
        }
    }

    pub fn from_note(message: &'a str) -> Self {
        Self {
            severity: Severity::Note,
            message,
            hides_help: false,
            input: None,
            location: None,
            related: &[],
            source: EntrySource::Note,
        }
    }

    pub fn finding(&self) -> Option<&'a Finding> {
        match self.source {
            EntrySource::Finding(_, finding) => Some(finding),
            EntrySource::Error(_) | EntrySource::Note => None,
        }
    }

    /// Whether this is a finding listed in an audit timeline.
    pub fn is_in_timeline(&self) -> bool {
        matches!(self.source, EntrySource::Finding(Some(result), _) if result.matrix().is_some())
    }

    /// Returns `accepted in FILE: REASON` or `allowed: REASON` if the finding is suppressed.
    pub fn accepted_reason(&self) -> Option<String> {
        Some(self.finding()?.accepted()?.describe())
    }

    /// Returns the rule id, the error kind as it appears in JSON, or `note`.
    pub fn id(&self) -> String {
        match self.source {
            EntrySource::Finding(_, finding) => finding.rule.id.to_owned(),
            EntrySource::Error(error) => {
                let kind = serde_json::json!(error.kind);
                kind.as_str().unwrap_or_default().to_owned()
            }
            EntrySource::Note => "note".to_owned(),
        }
    }

    /// Returns the message prefix in text output: `error[TYPE_CHANGED]`, or just `error` if there
    /// is no rule.
    pub fn heading(&self) -> String {
        let word = self.severity.word();
        match self.finding() {
            Some(finding) => format!("{word}[{}]", finding.rule.id),
            None => word.to_owned(),
        }
    }

    /// Returns the edited declaration, the input with an error, or the text of a note.
    pub fn element(&self) -> String {
        match self.source {
            EntrySource::Finding(_, finding) => finding.element.clone(),
            EntrySource::Error(error) => error.input.to_string(),
            EntrySource::Note => self.message.to_owned(),
        }
    }

    /// Returns the location's file, falling back to the input.
    pub fn file(&self) -> Option<&'a Origin> {
        match self.location {
            Some(location) => Some(&location.file),
            None => self.input,
        }
    }

    /// Returns the position, falling back to the input name. Returns `None` for notes.
    pub fn position_or_input(&self) -> Option<String> {
        match self.location {
            Some(location) => Some(words::position(location)),
            None => self.input.map(Origin::to_string),
        }
    }

    /// Returns the path for a code host to annotate, relative to the repository root. Deleted files
    /// use their old path.
    ///
    /// Returns `None` if there is no file to annotate, as with a schema from a registry.
    pub fn annotated_path(&self, paths: &RepoPaths) -> Option<String> {
        let file = self.file()?.outermost();
        let can_be_annotated = is_checked_out(file) || self.is_in_deleted_file();
        if !can_be_annotated {
            return None;
        }
        paths.path(file).filter(|path| !path.is_empty())
    }

    /// Like [`Self::annotated_path`], for a format that needs a path. Falls back to the path in git, and for standard
    /// input or a registry, to that of the existing version.
    pub fn nearest_path(&self, paths: &RepoPaths) -> Option<String> {
        let newest = self.finding().map(Finding::newest);
        let existing = newest.and_then(|newest| Some(&newest.existing.as_ref()?.origin));
        [self.file(), self.input, existing]
            .into_iter()
            .flatten()
            .filter_map(|file| paths.path(file.outermost()))
            .find(|path| !path.is_empty())
    }

    /// Returns the range to annotate in [`Self::annotated_path`], or `None` if the code host cannot
    /// display those lines.
    pub fn annotated_range(&self) -> Option<&'a Location> {
        if self.is_in_deleted_file() {
            return None;
        }
        self.location
            .filter(|location| is_checked_out(&location.file))
    }

    /// Whether the location refers to the old version of a deleted file.
    pub fn is_in_deleted_file(&self) -> bool {
        let Some(finding) = self.finding() else {
            return false;
        };
        // This is the only case in which the entry has a location but its finding does not.
        finding.location.is_none() && self.location.is_some()
    }

    /// Returns the details that follow the message and locations, such as the impact and help.
    ///
    /// This is expensive, because it generates example values.
    pub fn details(&self) -> Vec<Detail> {
        self.details_with(finding_details)
    }

    /// Returns the details that [`Self::sentence`] needs for the reader to act on it.
    pub fn brief_details(&self) -> Vec<Detail> {
        self.details_with(essential_details)
    }

    fn details_with(
        &self,
        describe: impl Fn(Option<&SubjectResult>, &Finding) -> Vec<Detail>,
    ) -> Vec<Detail> {
        let mut details = match self.source {
            EntrySource::Finding(result, finding) => {
                describe(result.map(ResultView::subject), finding)
            }
            EntrySource::Error(_) | EntrySource::Note => Vec::new(),
        };
        details.extend(self.related_details());
        details.extend(self.help_details());
        details
    }

    /// Returns the help of an input error.
    pub fn error_help(&self) -> Option<&'a str> {
        match self.source {
            EntrySource::Error(error) => error.help.as_deref(),
            EntrySource::Finding(..) | EntrySource::Note => None,
        }
    }

    fn help_details(&self) -> Vec<Detail> {
        let actions = match self.finding() {
            _ if self.hides_help => Vec::new(),
            Some(finding) => finding.description.help.actions(),
            None => Vec::from_iter(self.error_help()),
        };
        let mut details = Vec::new();
        if let [help, alternatives @ ..] = &actions[..]
            && !help.is_empty()
        {
            details.push(Detail::new("help", *help));
            let or = |action| Detail::new("help", format!("or {action}"));
            details.extend(alternatives.iter().map(or));
        }
        details
    }

    /// Describes the other findings about the same edit.
    pub fn related_details(&self) -> Vec<Detail> {
        self.finding()
            .map(|main| related::details(main, self.related))
            .unwrap_or_default()
    }

    /// Returns ` (in order.json)` for a line without a position, if the element's name alone is ambiguous.
    pub fn file_remark(&self) -> String {
        let file = self.finding().and_then(Finding::file_of_element);
        file.map_or_else(String::new, |file| format!(" (in {file})"))
    }

    /// Returns the message, followed by whichever of these details apply:
    ///
    /// ```text
    /// MESSAGE: DIFFERENCE (in the key) (registry: NAME) (accepted in FILE: REASON)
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
        if let Some(acceptance) = finding.accepted() {
            let reason = match acceptance.file {
                Some(_) => acceptance.describe(),
                None => acceptance.reason.clone(),
            };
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

    /// Returns a position to include in the text because the code host's annotation does not show
    /// it.
    ///
    /// For a finding, this is its position in the existing version. For an error, it is the error's
    /// own position, if that line cannot be annotated.
    fn unannotated_position(&self) -> Option<Detail> {
        match self.source {
            EntrySource::Finding(_, finding) => {
                let location = finding.newest().location.as_ref()?;
                Some(Detail::new("existing", words::position(location)))
            }
            EntrySource::Error(_) if self.annotated_range().is_none() => {
                Some(Detail::new("input", self.position_or_input()?))
            }
            EntrySource::Error(_) | EntrySource::Note => None,
        }
    }
}

pub fn findings(result: ResultView<'_>) -> impl Iterator<Item = Entry<'_>> {
    result
        .subject()
        .findings
        .iter()
        .map(move |finding| Entry::from_finding(Some(result), finding))
}

/// Returns the findings that belong to no subject.
pub fn run_findings(report: ReportView<'_>) -> impl Iterator<Item = Entry<'_>> {
    let findings = report.run_findings().iter();
    findings.map(|finding| Entry::from_finding(None, finding))
}

/// Returns the findings of all results, including duplicates, followed by the run-level findings.
pub fn all_findings(report: ReportView<'_>) -> impl Iterator<Item = Entry<'_>> {
    report
        .results()
        .flat_map(findings)
        .chain(run_findings(report))
}

/// Returns the deduplicated input errors, run-level errors first.
pub fn errors(report: ReportView<'_>) -> impl Iterator<Item = Entry<'_>> {
    report.all_errors().map(Entry::from_error)
}

pub fn has_errors(report: ReportView<'_>) -> bool {
    errors(report).next().is_some()
}

pub fn notes(notes: &[String]) -> impl Iterator<Item = Entry<'_>> {
    notes.iter().map(|note| Entry::from_note(note))
}

/// Whether a file is in the working tree or index, so that its line numbers are valid in an editor
/// or on a code host.
pub fn is_checked_out(file: &Origin) -> bool {
    matches!(file, Origin::Path(_) | Origin::Staged(_))
}
