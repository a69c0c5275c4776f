//! Everything that a run found out. All formats print a [`Report`].

use std::path::PathBuf;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::admission::{Admission, Rejection};
use super::matrix::Matrix;
use super::unseen::Unseen;
use super::verdict::Verdict;
use crate::model::{
    Broker, Component, Direction, Finding, Fingerprint, InputError, Level, Profile, Strategy,
    Version, Work,
};

/// The result of a run.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Report {
    /// One outcome for each proposed schema and root message.
    pub outcomes: Vec<Outcome>,
    /// In an audit, the histories as the user named them: `git:v*`.
    pub sources: Vec<String>,
    /// In an audit, all versions, oldest first. The outcome of an Avro type may lack some of them.
    pub versions: Vec<Arc<Version>>,
    /// Errors that belong to no schema, such as a mistake in the settings. [`Self::all_errors`] also
    /// has the others.
    pub errors: Vec<InputError>,
    /// Remarks that belong to no schema. Each is a sentence in lower case, without a period.
    pub notices: Vec<String>,
    /// What was read, and what was skipped and why, one line each.
    pub log: Vec<String>,
    /// The paths of all files that were read or tried, on disk or in memory, including imports.
    /// They have no order, and may repeat.
    pub files: Vec<PathBuf>,
    /// Whether it is the audit of many topics or subjects, which is shown with one line for each.
    pub is_overview: bool,
}

impl Report {
    /// Returns the worst verdict of all schemas, and of the errors that belong to none.
    pub fn verdict(&self) -> Verdict {
        let verdict_of_errors = Verdict::of([], &self.errors);
        self.outcomes
            .iter()
            .map(Outcome::verdict)
            .fold(verdict_of_errors, Verdict::max)
    }

    /// Whether it is the result of an audit that found any version.
    pub fn is_audit(&self) -> bool {
        !self.versions.is_empty()
    }

    /// Returns the findings of all schemas.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.outcomes.iter().flat_map(|outcome| &outcome.findings)
    }

    /// Returns everything that could not be read or checked, each once. Errors that belong to no
    /// schema come first.
    ///
    /// There may be some even if the verdict is [`Verdict::Incompatible`].
    pub fn all_errors(&self) -> impl Iterator<Item = &InputError> {
        let of_schemas = self.outcomes.iter().flat_map(|outcome| &outcome.errors);
        self.errors.iter().chain(of_schemas).unique()
    }

    /// Whether there is an error or a warning anywhere, accepted or not, or something was not seen.
    ///
    /// A program may use several of the schemas. So if one of them needs attention, a compatible
    /// one cannot promise that programs can be upgraded in some order.
    pub fn needs_attention(&self) -> bool {
        let mut outcomes = self.outcomes.iter();
        if self.verdict() != Verdict::Compatible
            || outcomes.any(|outcome| !outcome.unseen.is_empty())
        {
            return true;
        }
        self.findings()
            .any(|finding| finding.level >= Level::Warning)
    }
}

/// Joins the reports of several subjects.
impl FromIterator<Self> for Report {
    fn from_iter<I: IntoIterator<Item = Self>>(reports: I) -> Self {
        let mut joined = Self::default();
        for report in reports {
            let Self {
                outcomes,
                sources,
                versions,
                errors,
                notices,
                log,
                files,
                is_overview,
            } = report;

            joined.outcomes.extend(outcomes);
            joined.sources.extend(sources);
            joined.versions.extend(versions);
            joined.errors.extend(errors);
            joined.notices.extend(notices);
            joined.log.extend(log);
            joined.files.extend(files);
            joined.is_overview |= is_overview;
        }
        joined
    }
}

/// The result for one proposed schema and root message, or for a whole history.
#[derive(Debug)]
#[non_exhaustive]
pub struct Outcome {
    /// The name of the subject in `protoward.toml`. In an audit of a live registry, that of the
    /// topic or subject there.
    pub name: Option<String>,
    /// The proposed schema. In an audit, the latest version.
    pub proposed: Arc<Version>,
    /// The full name of the root message or record. `None` if whole files were compared.
    pub root: Option<String>,
    /// Which readers had to understand which writers.
    pub strategy: Strategy,
    /// Whether a live registry supplied the strategy.
    pub is_strategy_of_registry: bool,
    /// The profile that set the levels.
    pub profile: Profile,
    /// What the broker was asked, if the user said so.
    pub broker: Option<Broker>,
    /// Which commit the schema was compared with, and why, unless the user named it.
    pub compared_with: Option<String>,
    /// How large the proposed files are. `None` if there is a root, or if they could not be read.
    pub size: Option<SchemaSize>,
    /// The comparisons that the strategy asked for, in the order in which they were made.
    pub comparisons: Vec<Comparison>,
    /// The findings, with errors first. For a topic, the first occurrence of the first error is
    /// what the broker reports, unless its level was changed.
    pub findings: Vec<Finding>,
    /// How many harmless additions are only counted, because the user did not ask to list them.
    pub unlisted: usize,
    /// The inputs that could not be checked, each once.
    pub errors: Vec<InputError>,
    /// Remarks about the check, usually that less was compared than one may expect. Each is a
    /// sentence without a period.
    pub notices: Vec<String>,
    /// What could not be looked at. The notices say it, too.
    pub unseen: Vec<Unseen>,
    /// The line that Pulsar's broker would log, if it rejects the schema. Levels and accepted
    /// breaks do not change it.
    pub broker_line: Option<String>,
    /// In a check, why the broker refuses a consumer with a schema that it accepts from a producer.
    /// This does not affect the verdict.
    pub refused_consumer: Option<Rejection>,
    /// Whether the registry takes the schema or, in an audit, all versions. Levels and accepted
    /// breaks do not change it. `None` if the profile has no registry and none was asked, or if
    /// errors kept it from being found out.
    pub registry_accepts: Option<bool>,
    /// The version that the registry would reuse instead of adding one.
    pub reused_version: Option<u64>,
    /// What can be said besides the verdict, if that is compatible.
    pub remark: Option<Remark>,
    /// In an audit, the index in [`Report::versions`] that belongs to each of its own versions.
    pub(crate) positions: HashMap<Arc<Version>, usize>,
    /// In an audit, which versions can read which others.
    pub matrix: Option<Matrix>,
    /// In an audit of a topic, whom the broker refuses.
    pub admission: Option<Admission>,
}

impl Outcome {
    /// Returns the worst verdict of its findings, errors and rejections.
    pub fn verdict(&self) -> Verdict {
        let verdict_of_check = Verdict::of(&self.findings, &self.errors);
        self.rejections()
            .map(|rejection| rejection.verdict)
            .fold(verdict_of_check, Verdict::max)
    }

    /// Returns, for each version in the matrix, the indices of the findings that it introduced.
    ///
    /// The list is empty if there is no matrix, which only an audit has.
    pub fn timeline(&self) -> Vec<Vec<usize>> {
        let Some(matrix) = &self.matrix else {
            return Vec::new();
        };

        let mut findings_by_version: HashMap<&Version, Vec<usize>> = HashMap::default();
        for (index, finding) in self.findings.iter().enumerate() {
            let version = finding.newest().proposed.as_ref().unwrap_or(&self.proposed);
            findings_by_version.entry(version).or_default().push(index);
        }

        let mut timeline = Vec::with_capacity(matrix.versions.len());
        for version in &matrix.versions {
            let introduced = findings_by_version.remove(version.as_ref());
            timeline.push(introduced.unwrap_or_default());
        }
        timeline
    }

    /// Returns the versions that the broker refuses, which only the audit of a topic finds.
    pub fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.admission.iter().flat_map(Admission::rejections)
    }
}

/// What the proposed files declare. Excluded files and those with errors do not count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SchemaSize {
    /// The number of files.
    pub files: usize,
    /// How many files were edited, added or deleted. `None` unless two directories were compared.
    pub changed: Option<usize>,
    /// The number of messages.
    pub messages: usize,
    /// The number of services.
    pub services: usize,
    /// The number of files that were excluded.
    pub excluded: usize,
    /// How many of the files were not read, because no change can affect them. Their messages and
    /// services are not counted.
    pub unread: usize,
}

/// What a compatible verdict means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Remark {
    /// The breaks are accepted or lowered here, but the broker rejects them.
    BrokerRejects,
    /// The breaks are accepted or lowered here, but a registry with Confluent's interface rejects
    /// them.
    RegistryRejects,
    /// Producers can use the schema, because it is registered. But the broker refuses consumers.
    ConsumerRefused,
    /// The strategy of the registry compares nothing.
    RegistryAcceptsAll,
    /// There was no version to compare with.
    NothingCompared,
    /// There is no change, not even a harmless one. Comments, the layout and the order of
    /// declarations may differ.
    Unchanged,
    /// In which order programs can be upgraded: in any if the direction is `None`, and otherwise
    /// in the one that this direction needs.
    Order(Option<Direction>, Calls),
}

/// What the services of a schema mean for the order of upgrades.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Calls {
    /// There are no services.
    None,
    /// Servers have all methods already.
    Known,
    /// There are new methods, which servers need first.
    New,
}

/// An existing version compared with the proposed one, in one direction.
#[derive(Debug)]
#[non_exhaustive]
pub struct Comparison {
    /// The existing version.
    pub existing: Arc<Version>,
    /// In an audit, the later of the two versions.
    pub proposed: Option<Arc<Version>>,
    /// The part of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    /// Which version reads data of the other one.
    pub direction: Direction,
    /// Whether the schemas are identical, so that nothing had to be compared.
    pub identical: bool,
    /// Whether the profile accepts it. Single levels and accepted breaks do not change that.
    pub verdict: Verdict,
    /// The fingerprint of the existing schema, if Pulsar stores it.
    pub fingerprint: Option<Fingerprint>,
    /// The work of the broker. `None` if it makes no such comparison, or does not finish it.
    pub work: Option<Work>,
}
