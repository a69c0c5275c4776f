//! Describes the schema, baseline and settings of a result.

use foldhash::HashSet;
use itertools::Itertools;

use super::view::{ReportView, ResultView};
use super::words;
use crate::model::{CheckResult, GitBaseline, Origin, Profile, Strategy, SubjectResult};

/// The user-facing name of the versions that a result covers.
pub enum ComparedScope {
    /// One baseline: `main (4f2a91c)`.
    One(String),
    /// Several baselines: `3 versions of pulsar:shop/prod/orders`.
    Several(String),
    /// The commits that a transitive strategy found. Holds the newest one. Their number would
    /// mislead, because commits in which the changed types are equal count once.
    Found(String),
    /// All versions of an audit: `4 versions`.
    History(String),
    /// The schema is new. Holds the baseline commit, if one was selected.
    New(Option<String>),
    /// The registry already has the schema, under this version number.
    Reused(u64),
    Nothing,
}

impl ComparedScope {
    pub fn new(result: ResultView<'_>) -> Self {
        if let Some(matrix) = result.matrix() {
            return Self::History(words::count(matrix.versions.len(), "version"));
        }
        match result.as_check() {
            Some(check) => Self::from_check(check),
            None => Self::from_comparisons(result.subject()),
        }
    }

    fn from_check(check: &CheckResult) -> Self {
        let commit = check.compared_with.as_ref().and_then(GitBaseline::name);
        if check.is_new {
            return Self::New(commit);
        }
        let is_found = check.omits_old_breaks && check.subject.strategy.is_transitive();
        match (Self::from_comparisons(&check.subject), commit) {
            (Self::One(_), Some(commit)) if !is_found => Self::One(commit),
            (Self::One(_) | Self::Several(_), Some(commit)) => Self::Found(commit),
            (Self::Nothing, _) => check.reused_version.map_or(Self::Nothing, Self::Reused),
            (compared, _) => compared,
        }
    }

    fn from_comparisons(subject: &SubjectResult) -> Self {
        let Some(first) = subject.comparisons.first() else {
            return Self::Nothing;
        };
        let registry = match &first.existing.origin {
            Origin::Registry(name) => format!(" of {name}"),
            _ => String::new(),
        };

        let comparisons = subject.comparisons.iter();
        let versions: HashSet<_> = comparisons.map(|comparison| &comparison.existing).collect();
        match versions.len() {
            1 => Self::One(first.existing.name() + &registry),
            number => Self::Several(words::count(number, "version") + &registry),
        }
    }

    /// Returns the words that follow a count of changes, with a leading space: ` since main`.
    pub fn after_changes(&self) -> String {
        match self {
            Self::One(name) => format!(" since {name}"),
            Self::Several(versions) => format!(" against {versions}"),
            Self::Found(commit) => format!(" against the history up to {commit}"),
            Self::History(versions) => format!(" in {versions}"),
            Self::New(_) | Self::Reused(_) | Self::Nothing => String::new(),
        }
    }
}

/// Returns a distinguishing label for each result, built from its subject name, path and root. A
/// lone unnamed result gets an empty label.
pub fn labels(report: ReportView<'_>) -> Vec<String> {
    let subjects = report.results().map(ResultView::subject).collect_vec();
    if let [only] = subjects[..] {
        return vec![only.name.clone().unwrap_or_default()];
    }

    let uses = subjects
        .iter()
        .counts_by(|subject| (&subject.name, &subject.root));
    let mut labels = Vec::new();
    for SubjectResult {
        name,
        root,
        proposed,
        ..
    } in &subjects
    {
        let is_ambiguous = uses.get(&(name, root)) != Some(&1);
        let needs_path = is_ambiguous || (name.is_none() && root.is_none());
        let path = needs_path.then(|| proposed.origin.to_string());
        labels.push(words::commas(name.iter().chain(&path).chain(root)));
    }
    labels
}

/// Returns ` (BACKWARD, api profile)`, or an empty string for `FULL` and `standard`.
pub fn non_default_settings(subject: &SubjectResult) -> String {
    let mut settings = Vec::new();
    if subject.strategy != Strategy::Full {
        settings.push(subject.strategy.to_string());
    }
    if subject.profile != Profile::Standard {
        settings.push(format!("{} profile", subject.profile));
    }
    if settings.is_empty() {
        return String::new();
    }
    format!(" ({})", words::commas(settings))
}

/// Returns the strategy and the profile: `FULL from the registry, pulsar profile`.
pub fn settings(subject: &SubjectResult) -> String {
    let source = if subject.is_strategy_of_registry {
        " from the registry"
    } else {
        ""
    };
    format!("{}{source}, {} profile", subject.strategy, subject.profile)
}

/// Returns the proposed schema with its root or size: `proto, 2 files, 5 messages`.
pub fn schema(subject: &SubjectResult) -> String {
    let size = subject.size.unwrap_or_default();
    let mut parts = vec![subject.proposed.origin.to_string()];
    parts.extend(subject.root.clone());
    match size.changed {
        Some(changed) => parts.push(words::count(changed, "changed file")),
        None => parts.extend(words::counts(&[
            (size.files, "file"),
            (size.messages, "message"),
            (size.services, "service"),
        ])),
    }
    words::commas(parts)
}
