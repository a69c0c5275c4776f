//! The versions of one schema, and what was noticed while they were read.
//!
//! Readers collect a [`RawHistory`]. When all sources are read, `load` makes a [`History`] of it.

use std::path::PathBuf;

use super::input::Input;
use crate::confluent::LiveVerdict;
use crate::model::{ErrorKind, InputError, Origin, StatedClaim, Strategy, Unseen};
use crate::protobuf::Earlier;
use crate::source::tree::SnapshotId;

/// What a branch has changed outside of all subjects, such as the settings.
#[derive(Clone, Debug, Default)]
pub struct BranchChanges {
    /// The changes that were found.
    pub claims: Vec<StatedClaim>,
    /// What could not be looked at.
    pub unseen: Vec<Unseen>,
}

/// The versions of one schema, ready to be compared.
#[derive(Clone, Debug)]
pub struct History {
    /// Oldest first. In a check, the last one is the proposed one.
    pub versions: Vec<Input>,
    /// If it is about one of the Avro types in a history of directories, the index of the directory
    /// that each version is from. Otherwise it is empty.
    pub directories: Vec<usize>,
    /// What was noticed while the versions were read.
    pub observations: Observations,
    /// What git says about the existing versions.
    pub baseline: Baseline,
    /// What a live registry says besides its versions.
    pub live: LiveAnswers,
}

/// What was noticed while some versions were read.
#[derive(Clone, Debug, Default)]
pub struct Observations {
    /// Errors that belong to no version.
    pub errors: Vec<InputError>,
    /// Sentences about these versions.
    pub notices: Vec<String>,
    /// What could not be looked at.
    pub unseen: Vec<Unseen>,
    /// What changed besides the declarations of these versions.
    pub changes: Vec<StatedClaim>,
    /// Whether there is a good reason if no existing version was found: the schema is new, or one
    /// of the `changes` says why its versions are left out. Without one, a check fails.
    pub explains_missing_versions: bool,
}

/// The state in git that a proposed schema is compared with. It is empty if there is none.
#[derive(Clone, Debug, Default)]
pub struct Baseline {
    /// The repository of the latest version from git.
    pub repository: Option<PathBuf>,
    /// The latest commit in which the checked path was looked for, unless a later version is from
    /// elsewhere.
    pub commit: Option<SnapshotId>,
    /// The existing commit and why it was chosen, unless the user named it: `71aa48a, where this
    /// branch left main`.
    pub description: Option<String>,
    /// What git remembers from other commits about the types that have new members.
    pub memory: Vec<Earlier>,
}

/// What a live registry answered, apart from the versions themselves.
#[derive(Clone, Debug, Default)]
pub struct LiveAnswers {
    /// Its strategy, if it was asked for one.
    pub strategy: Option<Strategy>,
    /// What a registry with Confluent's interface says about the proposed schema, if it was asked.
    pub verdict: Option<LiveVerdict>,
}

/// The versions that were read from some sources so far.
#[derive(Clone, Debug, Default)]
pub struct RawHistory {
    /// Oldest first.
    pub versions: Vec<Input>,
    /// What was noticed on the way.
    pub observations: Observations,
    /// What a live registry says besides its versions.
    pub live: LiveAnswers,
    /// Becomes [`Baseline::repository`].
    pub repository: Option<PathBuf>,
    /// Becomes [`Baseline::commit`].
    pub base: Option<SnapshotId>,
    /// What was read and skipped, for `--verbose`.
    pub log: Vec<String>,
    /// Whether a registry deleted all versions before these.
    pub restarts: bool,
}

impl History {
    /// Whether its only version stands for a place without schemas, such as a new topic.
    pub fn has_no_schema(&self) -> bool {
        let [only] = &self.versions[..] else {
            return false;
        };
        only.is_empty()
    }
}

impl Observations {
    /// Adds what was noticed later.
    pub fn append(&mut self, later: Self) {
        self.errors.extend(later.errors);
        self.notices.extend(later.notices);
        self.unseen.extend(later.unseen);
        self.changes.extend(later.changes);
        self.explains_missing_versions |= later.explains_missing_versions;
    }
}

impl RawHistory {
    /// Adds a sentence about these versions.
    pub fn add_notice(&mut self, notice: impl Into<String>) {
        self.observations.notices.push(notice.into());
    }

    /// Records in the log why something is not a version.
    pub fn skip(&mut self, what: impl std::fmt::Display, why: &str) {
        self.log.push(format!("skipped: {what}: {why}"));
    }

    /// Drops the versions so far, because a registry has deleted them.
    pub fn restart(&mut self) {
        for input in std::mem::take(&mut self.versions) {
            self.skip(input.version.name(), "before the last deleted version");
        }
        self.restarts = true;
    }

    /// Adds newer versions.
    pub fn append(&mut self, newer: Self) {
        if newer.restarts {
            self.restart();
        }
        self.versions.extend(newer.versions);
        self.observations.append(newer.observations);
        self.live.strategy = newer.live.strategy.or(self.live.strategy);
        self.live.verdict = newer.live.verdict.or(self.live.verdict.take());
        self.repository = newer.repository.or(self.repository.take());
        self.base = newer.base;
        self.log.extend(newer.log);
    }

    /// The only version. A registry response can contain several, or none.
    pub fn into_only(self, origin: &Origin) -> Input {
        let count = self.versions.len();
        if let Ok([only]) = <[Input; 1]>::try_from(self.versions) {
            return only;
        }
        let kind = if count == 0 {
            ErrorKind::NoSchema
        } else {
            ErrorKind::Usage
        };
        let message = format!("expected one schema, found a registry response with {count}");
        Input::unreadable(origin.clone(), InputError::new(kind, origin, message))
    }
}

impl From<Input> for RawHistory {
    fn from(only: Input) -> Self {
        Self {
            versions: vec![only],
            ..Self::default()
        }
    }
}
