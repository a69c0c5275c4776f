//! Gives findings, input errors and notes one shape, for the formats that list them side by side.

mod severity;
mod impact;
mod details;
mod distinct;
mod related;

use details::{finding_details, registry_reasons};
pub use distinct::distinct_findings;
pub use impact::is_policy;
pub use related::{EditGroup, group_by_edit};
pub use severity::Severity;

use super::printer::escape;
use super::words::{self, Detail};
use crate::model::{Finding, InputError, Location, Origin};
use crate::output::parts::view::{ReportView, ResultView};
use crate::vfs::RepoPaths;

/// One thing to report: a finding, an input error or a note.
#[derive(Clone, Copy)]
pub struct Entry<'a> {
    pub severity: Severity,
    pub message: &'a str,
    pub help: Option<&'a str>,
    /// The proposed schema, or the input with an error. Notices have none, and a run-level finding
    /// has the file that it is about.
    pub input: Option<&'a Origin>,
    /// The position in the input or, if a file was deleted, in its old version.
    pub location: Option<&'a Location>,
    pub source: EntrySource<'a>,
    /// Other findings about the same edit, which are shown as part of this entry.
    related: &'a [Entry<'a>],
}

/// What an entry was made from.
#[derive(Clone, Copy)]
pub enum EntrySource<'a> {
    /// A finding and its result. A run-level finding has no result.
    Finding(Option<ResultView<'a>>, &'a Finding),
    Error(&'a InputError),
    Note,
}

impl<'a> Entry<'a> {
    /// Makes the entry for one of the findings of `result`, or for a run-level finding.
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

        let help = finding.description.help.as_str();
        let shows_help = !help.is_empty() && severity != Severity::Accepted;

        let location = match &finding.location {
            Some(location) => Some(location),
            // If whole files were compared, rather than one root message, a finding without a
            // location is in a file that was deleted. Point at the old version of that file.
            None if subject.is_none_or(|subject| subject.root.is_none()) => {
                newest.location.as_ref()
            }
            None => None,
        };

        Self {
            severity,
            message: &finding.description.message,
            help: shows_help.then_some(help),
            input,
            location,
            related: &[],
            source: EntrySource::Finding(result, finding),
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
            related: &[],
            source: EntrySource::Error(error),
        }
    }

    /// Makes the entry for a note about the run.
    pub fn from_note(message: &'a str) -> Self {
        Self {
            severity: Severity::Note,
            message,
            help: None,
            input: None,
            location: None,
            related: &[],
            source: EntrySource::Note,
        }
    }

    /// Returns the finding, or `None` for an error or a note.
    pub fn finding(&self) -> Option<&'a Finding> {
        match self.source {
            EntrySource::Finding(_, finding) => Some(finding),
            EntrySource::Error(_) | EntrySource::Note => None,
        }
    }

    /// Returns whether this is a finding that the timeline of an audit lists.
    pub fn is_in_timeline(&self) -> bool {
        matches!(self.source, EntrySource::Finding(Some(result), _) if result.matrix().is_some())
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
            EntrySource::Note => "note".to_owned(),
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

    /// Returns the edited declaration, the input with an error, or the text of a note.
    pub fn element(&self) -> String {
        match self.source {
            EntrySource::Finding(_, finding) => finding.element.clone(),
            EntrySource::Error(error) => error.input.to_string(),
            EntrySource::Note => self.message.to_owned(),
        }
    }

    /// Returns the file that the location is in or, without a location, the input.
    pub fn file(&self) -> Option<&'a Origin> {
        match self.location {
            Some(location) => Some(&location.file),
            None => self.input,
        }
    }

    /// Returns the position or, without one, the name of the input. A note has neither.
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
            EntrySource::Finding(result, finding) => {
                finding_details(result.map(ResultView::subject), finding)
            }
            EntrySource::Error(_) | EntrySource::Note => Vec::new(),
        };
        details.extend(self.related_details());
        if let Some(help) = self.help {
            details.push(Detail::new("help", help));
            let alternatives = self
                .finding()
                .into_iter()
                .flat_map(|finding| &finding.description.alternatives);
            details.extend(alternatives.map(|action| Detail::new("help", format!("or {action}"))));
        }
        details
    }

    /// Describes the other findings about the same edit.
    pub fn related_details(&self) -> Vec<Detail> {
        self.finding()
            .map(|main| related::details(main, self.related))
            .unwrap_or_default()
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
            EntrySource::Error(_) | EntrySource::Note => None,
        }
    }
}

/// Returns the findings of one result.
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

/// Returns the findings of each result, including duplicates, and then the run-level findings.
pub fn all_findings(report: ReportView<'_>) -> impl Iterator<Item = Entry<'_>> {
    report
        .results()
        .flat_map(findings)
        .chain(run_findings(report))
}

/// Returns the input errors of a run, each once. Those that belong to no result come first.
pub fn errors(report: ReportView<'_>) -> impl Iterator<Item = Entry<'_>> {
    report.all_errors().map(Entry::from_error)
}

/// Returns whether a run has any input error.
pub fn has_errors(report: ReportView<'_>) -> bool {
    errors(report).next().is_some()
}

/// Returns an entry for each note.
pub fn notes(notes: &[String]) -> impl Iterator<Item = Entry<'_>> {
    notes.iter().map(|note| Entry::from_note(note))
}

/// Returns whether a file is in the work tree or staged, so that an editor or a code host shows the
/// same lines under its path. A file in an old commit, for example, is not.
pub fn is_checked_out(file: &Origin) -> bool {
    matches!(file, Origin::Path(_) | Origin::Staged(_))
}
