//! Accepted breaks: findings that a team has decided to ignore. Reports still list them, with the reason, but they do not fail
//! the check.

use std::fmt::Write as _;
use std::iter::once;

use super::{Finding, Note, Occurrence, Subject, Verdict};
use crate::schema::{Kind, simple_name};
use crate::source::Location;
use crate::wording;

/// An entry of `[[allow]]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcceptedBreak {
    /// The rule's id.
    pub rule: &'static str,
    /// The full name of what changed.
    pub element: String,
    /// The existing value, such as `int32`. `None` accepts any value.
    pub from: Option<String>,
    /// The proposed value. `None` accepts any value.
    pub to: Option<String>,
    /// Why the break is accepted.
    pub reason: String,
    /// The position of the entry.
    pub location: Location,
}

impl AcceptedBreak {
    fn is_about(&self, finding: &Finding) -> bool {
        finding.rule.is_some_and(|rule| rule.id == self.rule) && finding.element == self.element
    }

    fn covers(&self, finding: &Finding, occurrence: &Occurrence) -> bool {
        let matches = |wanted: &Option<String>, value: &str| {
            wanted.as_ref().is_none_or(|wanted| {
                wanted == value || (as_written(value) != value && wanted.eq_ignore_ascii_case(value))
            })
        };
        self.is_about(finding)
            && occurrence
                .values
                .as_ref()
                .is_none_or(|[was, is]| matches(&self.from, was) && matches(&self.to, is))
    }

    /// A note that no finding matches the entry, with a suggestion.
    fn unused(&self, findings: &[&Finding]) -> Note {
        let open = || findings.iter().copied().filter(|finding| finding.allowed.is_none());
        let other = open().find(|finding| self.is_about(finding));
        let occurs = other.is_some_and(|other| other.occurrences.iter().any(|it| self.covers(other, it)));
        let help = if let Some(other) = other {
            let mut uncovered = other.occurrences.iter().rev().filter(|it| !self.covers(other, it));
            match uncovered.find_map(|it| Some(it.values.as_ref()?.each_ref().map(|value| as_written(value))))
            {
                Some([was, is]) if occurs => format!("add an entry for the change from `{was}` to `{is}`"),
                Some([was, is]) => format!("the change is from `{was}` to `{is}`"),
                None => "it does not cover all versions".to_owned(),
            }
        } else if let Some(rule) = open().find(|it| it.element == self.element).and_then(|it| it.rule) {
            format!("the rule for this element is {}", rule.id)
        } else {
            let alike = open().filter(|finding| finding.rule.is_some_and(|rule| rule.id == self.rule));
            // Fields of one message have similar full names, so their own names must be similar, too.
            let own_name = simple_name(&self.element);
            let is_similar = |name: &&str| wording::nearest(own_name, once(simple_name(name))).is_some();
            match wording::nearest(&self.element, alike.map(|finding| &*finding.element).filter(is_similar)) {
                Some(near) => format!("did you mean `{near}`?"),
                None => "remove it once you no longer compare with a release or version from before the change: it could hide a later break".to_owned(),
            }
        };
        let problem = if occurs { "is only part of the change" } else { "does not occur" };
        Note {
            element: Some(self.element.clone()),
            help: Some(help),
            location: Some(self.location.clone()),
            ..Note::about_run(format!("this accepted break {problem}: {} at `{}`", self.rule, self.element))
        }
    }
}

impl Finding {
    /// The entry for `protoward.toml` that accepts the finding. The user fills in the reason.
    pub fn accepting_entry(&self) -> Option<String> {
        if self.element.is_empty() {
            return None;
        }
        let mut entry = format!("[[allow]]\nrule = \"{}\"\n", self.rule?.id);
        let mut add = |key: &str, value: &str| {
            // JSON strings are TOML strings.
            writeln!(entry, "{key} = {}", serde_json::Value::from(value)).expect("memory can be written");
        };
        add("element", &self.element);
        let mut changes = self.occurrences.iter().map(|it| it.values.as_ref());
        let first = changes.next()?;
        if let Some([was, is]) = first.filter(|_| changes.all(|change| change == first)) {
            add("from", &as_written(was));
            add("to", &as_written(is));
        }
        add("reason", "");
        Some(entry)
    }
}

impl Note {
    /// The entry for `protoward.toml` that accepts the note if it is denied.
    pub fn accepting_entry(&self) -> Option<String> {
        let element = serde_json::Value::from(self.element.as_deref()?);
        let kind = self.kind?;
        let warning = if self.is_about_reserving() {
            "# This also accepts all later removals from this type.\n"
        } else {
            ""
        };
        Some(format!("{warning}[[allow]]\nrule = \"{kind}\"\nelement = {element}\nreason = \"\"\n"))
    }
}

/// A value as users write it. The broker writes types in capitals.
fn as_written(value: &str) -> String {
    if Kind::ALL.iter().any(|kind| kind.name() == value) { value.to_lowercase() } else { value.to_owned() }
}

/// Marks findings whose occurrences are all accepted. Returns notes about entries that match no finding in any subject.
pub fn accept(subjects: &mut [Subject], accepted: &[AcceptedBreak]) -> Vec<Note> {
    let mut is_used = vec![false; accepted.len()];
    for subject in &mut *subjects {
        for finding in &mut subject.findings {
            let covering =
                |occurrence: &Occurrence| accepted.iter().position(|it| it.covers(finding, occurrence));
            let all: Option<Vec<usize>> = finding.occurrences.iter().map(covering).collect();
            if let Some(first) = all.as_ref().and_then(|all| all.first()) {
                finding.allowed = Some(accepted[*first].reason.clone());
            }
            for (entry, is_used) in accepted.iter().zip(&mut is_used).filter(|_| all.is_some()) {
                *is_used |= finding.occurrences.iter().any(|it| entry.covers(finding, it));
            }
        }
        for note in &mut subject.notes {
            let is_it =
                |it: &AcceptedBreak| note.kind == Some(it.rule) && note.element.as_ref() == Some(&it.element);
            if let Some(at) = accepted.iter().position(is_it) {
                (note.is_denied, note.is_accepted, is_used[at]) = (false, true, true);
                note.message = format!("{} (accepted: {})", note.message, accepted[at].reason);
                note.help = None;
            }
        }
        subject.settle_comparisons();
    }
    // An entry may be about something that could not be compared.
    if subjects.iter().any(|subject| !subject.errors.is_empty() || subject.comparisons.is_empty()) {
        return Vec::new();
    }
    let findings: Vec<&Finding> = subjects.iter().flat_map(|subject| &subject.findings).collect();
    let unused = accepted.iter().zip(is_used).filter(|(_, is_used)| !is_used);
    // Each suggestion searches all findings, so only the first entries get one.
    let notes =
        unused.enumerate().map(|(at, (entry, _))| entry.unused(if at < 20 { &findings } else { &[] }));
    notes.collect()
}

impl Subject {
    /// A comparison whose findings are all accepted is compatible.
    fn settle_comparisons(&mut self) {
        let Self { comparisons, findings, .. } = self;
        if findings.iter().all(|finding| finding.allowed.is_none()) {
            return;
        }
        for comparison in comparisons.iter_mut().filter(|it| it.verdict != Verdict::Compatible) {
            let is_here = |finding: &Finding| {
                finding.component == comparison.component
                    && finding.occurrences.iter().any(|it| it.is_in(comparison))
            };
            let mut here = findings.iter().filter(|finding| is_here(finding)).peekable();
            if here.peek().is_some() && here.all(|finding| finding.allowed.is_some()) {
                comparison.verdict = Verdict::Compatible;
            }
        }
    }
}
