//! Gives findings, input errors and notices one shape, for the formats that list them side by side.

use std::cmp::Reverse;

use foldhash::HashMap;
use itertools::Itertools;
use sha2::{Digest as _, Sha256};

use super::printer::{CYAN, Color, MAGENTA, RED, YELLOW, escape};
use super::{impact, words};
use crate::model::{
    Direction, Finding, Fingerprint, InputError, Level, Location, Origin, Outcome, Report, Status,
    UsedBy,
};
use crate::source::RepoPaths;

/// What an entry is, most serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Kind {
    /// An input that cannot be checked.
    Invalid,
    Error,
    Undecided,
    Warning,
    Accepted,
    Info,
    Notice,
}

impl Kind {
    pub(super) fn of(finding: &Finding) -> Self {
        match (&finding.status, finding.level) {
            (Status::Accepted(_), _) => Self::Accepted,
            (Status::Undecided, Level::Error) => Self::Undecided,
            (Status::Open, Level::Error) => Self::Error,
            (_, Level::Warning) => Self::Warning,
            (_, Level::Info | Level::Off) => Self::Info,
        }
    }

    /// The level in formats that have only these three. The check fails exactly if there is an error.
    pub(super) fn level(self) -> Level {
        match self {
            Self::Invalid | Self::Error | Self::Undecided => Level::Error,
            Self::Warning => Level::Warning,
            Self::Accepted | Self::Info | Self::Notice => Level::Info,
        }
    }

    /// The word that starts an entry in text, and its color.
    pub(super) fn heading(self) -> (&'static str, Color) {
        match self {
            Self::Invalid | Self::Error => ("error", RED),
            Self::Undecided => ("undecided", MAGENTA),
            Self::Warning => ("warning", YELLOW),
            Self::Accepted => ("accepted", CYAN),
            Self::Info => ("info", CYAN),
            Self::Notice => ("note", CYAN),
        }
    }
}

/// One thing to report.
#[derive(Clone, Copy)]
pub(super) struct Entry<'a> {
    pub(super) kind: Kind,
    pub(super) message: &'a str,
    pub(super) help: Option<&'a str>,
    /// The proposed schema, or the input with an error. Notices have none.
    pub(super) input: Option<&'a Origin>,
    /// The position in the input or, if a file was deleted, in its old version.
    pub(super) location: Option<&'a Location>,
    pub(super) about: About<'a>,
}

/// What an entry was made from.
#[derive(Clone, Copy)]
pub(super) enum About<'a> {
    Finding(&'a Outcome, &'a Finding),
    Error(&'a InputError),
    Run,
}

impl<'a> Entry<'a> {
    pub(super) fn from_finding(outcome: &'a Outcome, finding: &'a Finding) -> Self {
        let (kind, newest) = (Kind::of(finding), finding.newest());
        // Only a comparison of whole files can find that one was deleted.
        let deleted = newest.location.as_ref().filter(|_| outcome.root.is_none());
        Self {
            kind,
            message: &finding.description.message,
            help: Some(&*finding.description.help)
                .filter(|help| !help.is_empty() && kind != Kind::Accepted),
            input: Some(&newest.proposed.as_ref().unwrap_or(&outcome.proposed).origin),
            location: finding.location.as_ref().or(deleted),
            about: About::Finding(outcome, finding),
        }
    }

    pub(super) fn from_error(error: &'a InputError) -> Self {
        let InputError {
            message,
            help,
            input,
            location,
            ..
        } = error;
        let (help, input, location) = (help.as_deref(), Some(input), location.as_ref());
        Self {
            kind: Kind::Invalid,
            message,
            help,
            input,
            location,
            about: About::Error(error),
        }
    }

    pub(super) fn from_notice(message: &'a str) -> Self {
        Self {
            kind: Kind::Notice,
            message,
            help: None,
            input: None,
            location: None,
            about: About::Run,
        }
    }

    pub(super) fn finding(&self) -> Option<&'a Finding> {
        if let About::Finding(_, finding) = self.about {
            Some(finding)
        } else {
            None
        }
    }

    /// Whether it is a finding of an audit that has a timeline.
    pub(super) fn is_in_timeline(&self) -> bool {
        matches!(self.about, About::Finding(outcome, _) if outcome.matrix.is_some())
    }

    /// Why it is accepted, if it is.
    pub(super) fn accepted(&self) -> Option<&'a str> {
        self.finding()?.accepted()
    }

    /// The rule, or the kind of error as JSON names it.
    pub(super) fn id(&self) -> String {
        match self.about {
            About::Finding(_, finding) => finding.rule.id.to_owned(),
            About::Error(error) => serde_json::json!(error.kind)
                .as_str()
                .unwrap_or_default()
                .to_owned(),
            About::Run => "note".to_owned(),
        }
    }

    /// The edited declaration, the input with an error, or the text of a notice.
    pub(super) fn element(&self) -> String {
        match self.about {
            About::Finding(_, finding) => finding.element.clone(),
            About::Error(error) => error.input.to_string(),
            About::Run => self.message.to_owned(),
        }
    }

    /// The path of the file to annotate, from the top of the repository. For a deleted file, it is the old path.
    pub(super) fn path(&self, paths: &RepoPaths) -> Option<String> {
        let file = self.location.map(|at| &at.file).or(self.input)?;
        let is_annotated = is_checked_out(file) || self.is_deleted();
        paths
            .path(file)
            .filter(|path| is_annotated && !path.is_empty())
    }

    /// The range to annotate in that file.
    pub(super) fn range(&self) -> Option<&'a Location> {
        self.location
            .filter(|at| is_checked_out(&at.file) && !self.is_deleted())
    }

    /// Whether its location is in the old version.
    pub(super) fn is_deleted(&self) -> bool {
        self.location.is_some()
            && self
                .finding()
                .is_some_and(|finding| finding.location.is_none())
    }

    /// What there is to say besides the message and the locations, each with a keyword. This makes examples, which takes a while.
    pub(super) fn details(&self) -> Vec<(&'static str, String)> {
        let mut details = Vec::new();
        if let About::Finding(outcome, finding) = self.about {
            details.extend(
                finding
                    .description
                    .difference
                    .clone()
                    .map(|text| ("difference", text)),
            );
            details.extend(
                finding
                    .accepted()
                    .map(|reason| ("accepted", reason.to_owned())),
            );
            details.extend(impact::lines(finding, outcome.profile));
            details.extend(older_versions(finding).map(|text| ("also affects", text)));
            details.extend(
                users(finding.used_by.as_ref(), 2, "message").map(|text| ("used by", text)),
            );
            details
                .extend(users(finding.methods.as_ref(), 3, "method").map(|text| ("methods", text)));
            details.extend(
                outcome
                    .root
                    .as_ref()
                    .and(broker_path(finding))
                    .map(|text| ("path", text)),
            );
        }
        details.extend(self.help.map(|help| ("help", help.to_owned())));
        details
    }

    /// The message, with the details that one line has room for.
    pub(super) fn sentence(&self) -> String {
        let Some(finding) = self.finding() else {
            return self.message.to_owned();
        };
        let difference = finding
            .description
            .difference
            .iter()
            .map(|it| format!(": {it}"));
        let component = finding.component.map(|it| format!(" (in the {it})"));
        let reason = finding.accepted().map(|it| format!(" ({it})"));
        [self.message.to_owned()]
            .into_iter()
            .chain(difference)
            .chain(component)
            .chain(reason)
            .collect()
    }

    /// The message and a line `key: text` for everything else, for formats that cannot show source lines. They are escaped.
    pub(super) fn lines(&self) -> Vec<String> {
        let existing = self
            .finding()
            .and_then(|finding| finding.newest().location.as_ref());
        let place = match self.about {
            About::Error(error) if self.range().is_none() => Some((
                "input",
                self.location
                    .map_or_else(|| error.input.to_string(), words::position),
            )),
            _ => existing.map(|at| ("existing", words::position(at))),
        };
        let details = place
            .into_iter()
            .chain(self.details())
            .map(|(key, text)| format!("{key}: {text}"));
        let lines = std::iter::once(self.message.to_owned()).chain(details);
        lines.map(|line| escape(&line).into_owned()).collect()
    }
}

/// Whether the lines of a file are those that a tool shows for its path.
pub(super) fn is_checked_out(file: &Origin) -> bool {
    matches!(file, Origin::Path(_) | Origin::Staged(_))
}

/// The existing versions of a finding except the newest: `v2.proto, v1.proto and 7 other versions`.
fn older_versions(finding: &Finding) -> Option<String> {
    let versions = finding
        .occurrences
        .iter()
        .sorted_by_key(|it| it.age)
        .flat_map(|it| &it.existing)
        .unique();
    let older = versions
        .filter(|it| Some(*it) != finding.newest().existing.as_ref())
        .collect_vec();
    let names = older.iter().take(3).map(|version| version.name());
    (!older.is_empty()).then(|| words::first_of(names, older.len(), "version"))
}

/// Up to `most` names, or fewer and the number of others.
fn users(users: Option<&UsedBy>, most: usize, noun: &str) -> Option<String> {
    let UsedBy { count, first } = users.filter(|it| it.count > 0)?;
    let names = first
        .iter()
        .take(if *count > most { most - 1 } else { most })
        .cloned();
    Some(words::first_of(names, *count, noun))
}

/// What operators search the broker's log for.
fn broker_path(finding: &Finding) -> Option<String> {
    let facts = &finding.occurrences.first()?.facts;
    let field = facts
        .field
        .map(|number| format!(", field {number}"))
        .unwrap_or_default();
    let component = finding
        .component
        .map(|it| format!(" ({it})"))
        .unwrap_or_default();
    Some(format!("{}{field}{component}", facts.path.as_ref()?))
}

/// The findings of one outcome.
pub(super) fn findings(outcome: &Outcome) -> impl Iterator<Item = Entry<'_>> {
    outcome
        .findings
        .iter()
        .map(move |finding| Entry::from_finding(outcome, finding))
}

/// The input errors of a run, each once.
pub(super) fn errors(report: &Report) -> impl Iterator<Item = Entry<'_>> {
    let all = report
        .errors
        .iter()
        .chain(report.outcomes.iter().flat_map(|outcome| &outcome.errors));
    all.unique().map(Entry::from_error)
}

/// The notices of a run, each once.
pub(super) fn notices(report: &Report) -> impl Iterator<Item = Entry<'_>> {
    // Among many topics, those with a single version are not worth a word.
    let outcomes = report
        .outcomes
        .iter()
        .filter(|it| !report.is_overview || !it.comparisons.is_empty());
    let all = outcomes
        .flat_map(|outcome| &outcome.notices)
        .chain(&report.notices);
    all.unique().map(|notice| Entry::from_notice(notice))
}

/// The findings for people, most serious first. One that several outcomes share is taken from the outcome in which it affects
/// the most versions.
pub(super) fn distinct_findings(report: &Report) -> Vec<Entry<'_>> {
    let mut owners = HashMap::default();
    let mut entries = Vec::new();
    for (at, outcome) in report.outcomes.iter().enumerate() {
        for finding in &outcome.findings {
            let entry = Entry::from_finding(outcome, finding);
            let affects = |direction| {
                finding
                    .occurrences
                    .iter()
                    .any(|it| it.direction == Some(direction))
            };
            let directions = Direction::BOTH.map(affects);
            let place = finding.location.as_ref().ok_or(entry.input);
            let key = (
                entry.kind,
                finding.rule.id,
                entry.message,
                place,
                directions,
            );
            let claim = (finding.occurrences.len(), Reverse(at));
            owners
                .entry(key)
                .and_modify(|best| *best = claim.max(*best))
                .or_insert(claim);
            entries.push((key, at, entry));
        }
    }
    entries.retain(|(key, at, _)| owners[key].1 == Reverse(*at));
    entries
        .into_iter()
        .map(|(.., entry)| entry)
        .sorted_by_key(|entry| entry.kind)
        .collect()
}

/// All entries except harmless changes, for tools that track them from run to run. Their fingerprints do not depend on line numbers or wording.
pub(super) fn with_fingerprints(report: &Report) -> Vec<(Entry<'_>, String)> {
    let mut seen: HashMap<String, usize> = HashMap::default();
    let mut fingerprint = |entry: &Entry<'_>| {
        let scope = match entry.about {
            About::Finding(it, finding) => [
                it.name.clone(),
                it.root.clone(),
                finding.component.map(|it| it.to_string()),
            ],
            About::Error(_) | About::Run => Default::default(),
        };
        let scope = scope.map(Option::unwrap_or_default).join("\0");
        let key = [scope, entry.id(), entry.element()].join("\0");
        let repeats = seen
            .entry(key.clone())
            .and_modify(|repeats| *repeats += 1)
            .or_default();
        Fingerprint(Sha256::digest(format!("{key}\0{repeats}")).into()).to_string()
    };
    let found = report
        .outcomes
        .iter()
        .flat_map(findings)
        .filter(|entry| entry.kind != Kind::Info);
    let all = found.chain(errors(report)).chain(notices(report));
    all.map(|entry| (entry, fingerprint(&entry))).collect()
}
