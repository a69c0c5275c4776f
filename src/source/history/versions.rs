//! The versions of one schema, and what was noticed while they were read.

use std::path::PathBuf;

use super::decisions::Decisions;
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

/// The versions of one schema, and what was noticed while they were read.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// Oldest first. In a check, the last one is the proposed one.
    pub versions: Vec<Input>,
    /// If it is about one of the Avro types in a history of directories, the index of the directory
    /// that each version is from. Otherwise it is empty.
    pub directories: Vec<usize>,
    /// Errors that belong to no version.
    pub errors: Vec<InputError>,
    /// Sentences about these versions.
    pub notices: Vec<String>,
    /// What could not be looked at.
    pub unseen: Vec<Unseen>,
    /// The existing commit and why it was chosen, unless the user named it: `71aa48a, where this
    /// branch left main`.
    pub compared_with: Option<String>,
    /// Whether it is no error if there is no existing version. Either the schema is new, or one of
    /// the `changes` says why its versions are left out.
    pub may_lack_existing: bool,
    /// What changed besides the declarations of these versions.
    pub changes: Vec<StatedClaim>,
    /// The strategy of a live registry, if it was asked for one.
    pub strategy: Option<Strategy>,
    /// What a live registry with Confluent's interface says about the proposed schema, if it was
    /// asked.
    pub verdict: Option<LiveVerdict>,
    /// What git remembers from other commits about the types that have new members.
    pub memory: Vec<Earlier>,
    /// The repository of the latest version from git.
    pub repository: Option<PathBuf>,
    /// The latest commit in which the checked path was looked for, unless a later version is from
    /// elsewhere.
    pub base: Option<SnapshotId>,
    /// The files in `.protoward/` that apply.
    pub decisions: Decisions,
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
        self.errors.extend(newer.errors);
        self.notices.extend(newer.notices);
        self.unseen.extend(newer.unseen);
        self.log.extend(newer.log);
        self.changes.extend(newer.changes);
        self.repository = newer.repository.or(self.repository.take());
        self.base = newer.base;
        self.strategy = newer.strategy.or(self.strategy);
        self.verdict = newer.verdict.or(self.verdict.take());
        self.may_lack_existing |= newer.may_lack_existing;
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

impl From<Input> for History {
    fn from(only: Input) -> Self {
        Self {
            versions: vec![only],
            ..Self::default()
        }
    }
}
