//! Decides which versions are compared (contract, sections 1 and 8), and collects the results.
//!
//! [`files`] compares two sets of files completely, [`topic`] checks one root message as a registry does, and [`audit`] checks
//! every version of a history against earlier ones. All of them produce [`Subject`]s, which make up a [`Report`].
//! [`matrix`] compares all versions with each other.

mod accept;
mod avro;
pub mod audit;
mod collect;
mod element;
pub mod files;
pub mod matrix;
pub mod roots;
pub mod strategy;
pub mod topic;
mod topic_help;
mod unknown;
mod users;
mod versions;

use std::sync::Arc;

use crate::compare::{Contract, Encoding, Work};
use crate::example::{Evidence, Example};
use crate::rules::{Change, Facts, Impact, Rule, Side, type_changed};
use crate::source::{Fingerprint, InputError, Location, RepoPaths};

pub use crate::notes::Note;
pub use crate::rules::Verdict;
pub use accept::{AcceptedBreak, accept};
pub use strategy::{Checker, Operation, Strategy};
pub use unknown::report_unknown_types;
pub use versions::Versions;

/// The result of one run.
#[derive(Debug, Default)]
pub struct Report {
    /// One for each proposed input and root message.
    pub subjects: Vec<Subject>,
    /// Which inputs were read, in order, and which were skipped and why.
    pub log: Vec<String>,
}

impl Report {
    /// The worst verdict of all subjects.
    pub fn verdict(&self) -> Verdict {
        self.subjects.iter().map(Subject::verdict).max().unwrap_or(Verdict::Compatible)
    }

    /// The inputs that could not be read, each once.
    pub fn errors(&self) -> Vec<&InputError> {
        let mut out: Vec<&InputError> = Vec::new();
        for error in self.subjects.iter().flat_map(|subject| &subject.errors) {
            if !out.iter().any(|known| known.is_same(error)) {
                out.push(error);
            }
        }
        out
    }
}

/// What is checked: the files of one input, one topic, or a whole history.
#[derive(Debug)]
pub struct Subject {
    /// Its name in `protoward.toml`, or the proposed input if there are several.
    pub name: Option<String>,
    /// The proposed input, as users see it.
    pub proposed: String,
    /// Converts the paths of inputs to paths in the repository.
    pub repo_paths: Arc<RepoPaths>,
    /// The version of the proposed input, if it has one.
    pub version: Option<u64>,
    /// The root message of a topic. `None` if all messages were compared.
    pub root: Option<String>,
    /// The name of the strategy, which may be unknown.
    pub strategy: String,
    /// The registry operation.
    pub operation: Operation,
    /// The broker's checker for native schemas.
    pub checker: Checker,
    /// Which changes are breaking.
    pub contract: Contract,
    /// How values are encoded.
    pub encoding: Encoding,
    /// Whether the broker accepts the schema without comparing its fields.
    pub ignores_fields: bool,
    /// Whether files were left out because their old versions have errors.
    pub skips_files: bool,
    /// Whether there are methods that an existing version lacks.
    pub adds_methods: bool,
    /// Whether a source with identical declarations was edited, for example in an option.
    pub has_other_text: bool,
    /// The version that the registry would reuse instead of adding one.
    pub reused_version: Option<u64>,
    /// Which commit the schema is compared with, and why, if the user did not name it.
    pub compared_with: Option<String>,
    /// How many proposed files there are, not counting excluded ones and those with errors. 0 for topics.
    pub files: usize,
    /// How many proposed files belong to an excluded package.
    pub excluded: usize,
    /// How many messages these files declare.
    pub messages: usize,
    /// How many services these files declare.
    pub services: usize,
    /// All comparisons, in the order in which they were made.
    pub comparisons: Vec<Comparison>,
    /// All findings. For a topic, the first occurrence of the first finding is what the broker reports.
    pub findings: Vec<Finding>,
    /// Notes. They are not part of the verdict, but denied ones fail the check.
    pub notes: Vec<Note>,
    /// Inputs that could not be read.
    pub errors: Vec<InputError>,
}

impl Subject {
    /// A subject without results.
    pub fn new(proposed: &str, strategy: &str) -> Self {
        Self {
            name: None,
            proposed: proposed.to_owned(),
            repo_paths: Arc::default(),
            version: None,
            root: None,
            strategy: strategy
                .parse::<Strategy>()
                .map_or_else(|_| strategy.to_owned(), |it| it.name().to_owned()),
            operation: Operation::Test,
            checker: Checker::Advanced,
            contract: Contract::Pulsar,
            encoding: Encoding::Binary,
            ignores_fields: false,
            skips_files: false,
            adds_methods: false,
            has_other_text: false,
            reused_version: None,
            compared_with: None,
            files: 0,
            excluded: 0,
            messages: 0,
            services: 0,
            comparisons: Vec::new(),
            findings: Vec::new(),
            notes: Vec::new(),
            errors: Vec::new(),
        }
    }

    /// Adds errors, each once.
    pub fn add_errors(&mut self, errors: impl IntoIterator<Item = InputError>) {
        for error in errors {
            if !self.errors.iter().any(|known| known.is_same(&error)) {
                self.errors.push(error);
            }
        }
    }

    /// The findings that are not accepted.
    pub fn open_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.allowed.is_none())
    }

    /// The notes that fail the check.
    pub fn denied_notes(&self) -> impl Iterator<Item = &Note> {
        self.notes.iter().filter(|note| note.is_denied)
    }

    /// The worst verdict of all findings that are not accepted. If an input could not be read, it is at least undecided.
    pub fn verdict(&self) -> Verdict {
        let floor = if self.errors.is_empty() { Verdict::Compatible } else { Verdict::Undecided };
        self.open_findings().map(|finding| finding.verdict).fold(floor, Verdict::max)
    }

    /// Whether the user probably wants to know what Pulsar's broker does.
    pub fn asks_broker(&self) -> bool {
        // Only schemas in Pulsar's registry have fingerprints.
        self.comparisons.iter().any(|comparison| comparison.fingerprint.is_some())
            || self.operation != Operation::Test
            || self.checker != Checker::Advanced
    }

    /// Whether any comparison has a result.
    pub fn is_compared(&self) -> bool {
        self.comparisons.iter().any(|comparison| comparison.verdict != Verdict::Undecided)
    }
}

/// One existing version compared with the proposed one, in one direction.
#[derive(Debug)]
pub struct Comparison {
    /// The existing version.
    pub existing: Version,
    /// The later version, if a whole history is checked.
    pub proposed: Option<Version>,
    /// `key` or `value` of a `KEY_VALUE` schema.
    pub component: Option<&'static str>,
    /// Which of the two versions reads data of the other one.
    pub direction: Direction,
    /// Whether the schemas are identical, so that nothing had to be compared.
    pub identical: bool,
    /// The result.
    pub verdict: Verdict,
    /// The fingerprint of the existing schema, if a registry stores it.
    pub fingerprint: Option<Fingerprint>,
    /// For topics, how much work the comparison takes. `None` if the broker would not have finished it.
    pub work: Option<Work>,
}

impl Comparison {
    /// A comparison that found nothing.
    fn new(existing: Version, direction: Direction) -> Self {
        Self {
            existing,
            proposed: None,
            component: None,
            direction,
            identical: false,
            verdict: Verdict::Compatible,
            fingerprint: None,
            work: None,
        }
    }
}

/// A version of a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// The registry's or the directory's number.
    pub number: Option<u64>,
    /// The input, as users see it.
    pub label: String,
}

/// A change that affects readers, with all versions and directions in which it does.
#[derive(Debug)]
pub struct Finding {
    /// `None` if the registry rejects the schema for a reason that is not a rule. `change.proposed` then contains its message.
    pub rule: Option<&'static Rule>,
    /// What the finding means for the verdict.
    pub verdict: Verdict,
    /// The full name of the declaration that changed, in the proposed schema if it is still there.
    pub element: String,
    /// The change that the rule describes.
    pub change: Change,
    /// What to do about it, if there is no rule or its help does not apply.
    pub own_help: Option<&'static str>,
    /// `key` or `value` of a `KEY_VALUE` schema.
    pub component: Option<&'static str>,
    /// The messages that use the element; `None` for topics.
    pub used_by: Option<UsedBy>,
    /// The position in the proposed schema, if it is known.
    pub location: Option<Location>,
    /// The versions and directions in which the change affects readers. There is at least one.
    pub occurrences: Vec<Occurrence>,
    /// Why the finding is accepted.
    pub allowed: Option<String>,
    /// The latest version, if it contains the change already.
    pub released_in: Option<String>,
}

impl Finding {
    /// A finding without occurrences.
    fn new(rule: Option<&'static Rule>, element: String, change: Change) -> Self {
        Self {
            rule,
            verdict: rule.map_or(Verdict::Incompatible, |rule| rule.verdict),
            element,
            change,
            own_help: None,
            component: None,
            used_by: None,
            location: None,
            occurrences: Vec::new(),
            allowed: None,
            released_in: None,
        }
    }

    /// A finding that was made before any comparison. `text` is the reason, or what the registry says.
    fn before_comparison(
        rule: Option<&'static Rule>,
        element: &str,
        text: &str,
        occurrence: Occurrence,
    ) -> Self {
        let element = element.to_owned();
        let change = Change { element: element.clone(), proposed: text.to_owned(), ..Change::default() };
        Self { occurrences: vec![occurrence], ..Self::new(rule, element, change) }
    }

    /// What changed, in one sentence without a period.
    pub fn message(&self) -> String {
        let Some(rule) = self.rule else { return self.change.proposed.clone() };
        if self.change.difference.is_some() {
            self.change.type_message()
        } else {
            (rule.message)(&self.change)
        }
    }

    /// What to do about it.
    pub fn help(&self) -> Option<String> {
        if let Some(version) = &self.released_in {
            return Some(format!(
                "{version} already contains this change, so undoing it would break {version}: accept it (`-v` shows how)"
            ));
        }
        match self.rule.filter(|_| self.own_help.is_none()) {
            Some(_) if self.change.has_unknown_type => Some(type_changed::UNKNOWN_TYPE_HELP.to_owned()),
            Some(_) if self.change.difference.is_some() => Some(self.change.type_help()),
            Some(rule) => Some((rule.help)(&self.change)),
            None => self.own_help.map(str::to_owned),
        }
    }

    /// Whether only Pulsar's contract rejects the change.
    pub fn is_policy(&self) -> bool {
        self.occurrences.iter().all(|it| it.impact == Some(Impact::None))
    }

    /// Short texts beside the existing and the proposed line. Empty if there is nothing to say.
    pub fn labels(&self) -> [String; 2] {
        match self.rule {
            Some(rule) if self.change.difference.is_none() => (rule.labels)(&self.change),
            _ => Default::default(),
        }
    }

    /// A message that shows the impact of an occurrence, unless the rule describes it in words.
    pub fn example(&self, occurrence: &Occurrence) -> Option<Example> {
        let evidence = occurrence.evidence.as_ref().filter(|_| self.consequence(["", ""]).is_none())?;
        match occurrence.impact? {
            Impact::Misread => evidence.example(Impact::Misread).or_else(|| evidence.example(Impact::Lost)),
            impact => evidence.example(impact),
        }
    }

    /// Says what happens to a value if no example can show it. The two texts say where the existing and the proposed schema are.
    pub fn consequence(&self, places: [&str; 2]) -> Option<String> {
        if self.change.has_unknown_type {
            return Some("values may be lost if the two types are not compatible".to_owned());
        }
        let rule = self.rule.filter(|_| self.change.difference.is_none())?;
        Some((rule.consequence?)(&self.change, places))
    }

    /// Where the declaration was, if its file was deleted.
    pub fn deleted(&self) -> Option<&Location> {
        let is_deleted = self.rule.is_some() && self.change.declarations[1].is_none();
        self.newest().location.as_ref().filter(|_| is_deleted && self.location.is_none())
    }

    /// The most relevant occurrence: the first one with the newest existing version. Without numbers, the version that was compared
    /// last is the newest.
    pub fn newest(&self) -> &Occurrence {
        let versions = self.occurrences.iter().filter_map(|it| it.existing.as_ref());
        let newest = versions.max_by_key(|version| version.number);
        let is_newest = |it: &&Occurrence| it.existing.as_ref() == newest;
        self.occurrences.iter().find(is_newest).unwrap_or(&self.occurrences[0])
    }
}

/// The messages that use an element, directly or indirectly. The message that declares it does not count.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UsedBy {
    /// How many there are.
    pub count: usize,
    /// The full names of the first ones.
    pub first: Vec<String>,
}

/// An existing version and a direction in which a change affects readers.
#[derive(Clone, Debug)]
pub struct Occurrence {
    /// The existing version. `None` if the finding was made before any comparison.
    pub existing: Option<Version>,
    /// The later version, if a whole history is checked.
    pub proposed: Option<Version>,
    /// Which version reads the other. `None` if the finding was made before any comparison.
    pub direction: Option<Direction>,
    /// The strategy that the checker was called with. The broker prints it.
    pub strategy: String,
    /// The fingerprint of the existing schema, if a registry stores it.
    pub fingerprint: Option<Fingerprint>,
    /// The broker's path; `None` before a comparison.
    pub path: Option<String>,
    /// The field number.
    pub field: Option<i32>,
    /// What the writer and the reader have; `None` before a comparison.
    pub facts: Option<Facts>,
    /// The existing and the proposed value as the message shows them, if there are any.
    pub values: Option<[String; 2]>,
    /// What happens to a value in the worst case. `None` if that is not known.
    pub impact: Option<Impact>,
    /// What an example of the impact needs to know.
    pub evidence: Option<Evidence>,
    /// What the broker prints after the rule if there are no facts.
    pub text: Option<String>,
    /// The schema that cannot be reconstructed, if it has an unsupported construct.
    pub unsupported: Option<Role>,
    /// Whether the broker prints only this text, without a rule or version, as it does for Avro.
    pub is_whole_line: bool,
    /// The position in the existing schema, if it is known.
    pub location: Option<Location>,
}

impl Occurrence {
    /// An occurrence before any comparison.
    pub fn before_comparison(strategy: &str) -> Self {
        Self {
            existing: None,
            proposed: None,
            direction: None,
            strategy: strategy.to_owned(),
            fingerprint: None,
            path: None,
            field: None,
            facts: None,
            values: None,
            impact: None,
            evidence: None,
            text: None,
            unsupported: None,
            is_whole_line: false,
            location: None,
        }
    }

    /// The schema with an unsupported construct.
    pub fn schema(&self) -> Option<Role> {
        let Some(Facts::Unsupported { side, .. }) = self.facts else { return self.unsupported };
        let is_existing = (self.direction? == Direction::Backward) == (side == Side::Writer);
        Some(if is_existing { Role::Existing } else { Role::Proposed })
    }

    /// Whether the occurrence belongs to a comparison.
    fn is_in(&self, comparison: &Comparison) -> bool {
        self.direction == Some(comparison.direction)
            && self.existing.as_ref() == Some(&comparison.existing)
            && self.proposed == comparison.proposed
    }
}

/// One of the two schemas of a comparison, whichever of them is the reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The older version.
    Existing,
    /// The schema that is checked.
    Proposed,
}

impl Role {
    /// As the broker writes it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Existing => "existing",
            Self::Proposed => "proposed",
        }
    }
}

/// Which schema reads data of the other one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// The proposed schema reads what the existing one wrote.
    Backward,
    /// The existing schema reads what the proposed one wrote.
    Forward,
}

impl Direction {
    /// As the broker writes it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Backward => "BACKWARD",
            Self::Forward => "FORWARD",
        }
    }

    /// Reorders a pair of writer and reader to existing and proposed, or the other way round.
    fn existing_first<T>(self, mut pair: [T; 2]) -> [T; 2] {
        if self == Self::Forward {
            pair.reverse();
        }
        pair
    }
}
