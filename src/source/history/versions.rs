//! The ordered versions of one schema.

use std::path::PathBuf;

use super::input::Input;
use crate::model::{
    Diagnostics, ErrorKind, FileViolation, GitBaseline, InputError, Origin, Strategy,
};
use crate::registry::LiveRegistry;
use crate::registry::confluent::LiveResponse;
use crate::source::request::Locator;
use crate::vfs::SnapshotId;

/// The versions of one schema, in all of its languages.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// Oldest first. In a check, the last one is the proposed one.
    pub versions: Vec<Input>,
    /// Explains an empty list of existing versions.
    pub evidence_of_new: Option<NewSchema>,
    /// Diagnostics that belong to no single version.
    pub diagnostics: Diagnostics,
    /// File-level violations, such as a changed submodule.
    pub violations: Vec<FileViolation>,
    /// The repository of the latest version from git.
    pub repository: Option<PathBuf>,
    /// The latest commit in which the checked path was looked up, unless a later version is from
    /// elsewhere.
    pub base: Option<SnapshotId>,
    /// The baseline and why it was chosen, unless the user named it.
    pub compared_with: Option<GitBaseline>,
    pub live: LiveAnswers,
    /// The lines for `--verbose`.
    pub log: Vec<String>,
    /// Whether a registry deleted all versions before these.
    pub restarts: bool,
}

/// The versions that a proposed schema is compared with.
pub enum Baseline<'h> {
    /// At least one, oldest first.
    Versions(&'h [Input]),
    /// There are none, for a known reason.
    New(NewSchema),
    /// None was found, although the user expects one. The check must not pass.
    Missing,
}

/// Evidence that a schema has no usable earlier version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display)]
pub enum NewSchema {
    #[strum(to_string = "there is no earlier commit or release")]
    NoCommit,
    #[strum(to_string = "the schema is not in the compared commits")]
    NotInGit,
    #[strum(to_string = "the registry has no comparable version")]
    NotRegistered,
    /// A finding reports why.
    #[strum(to_string = "the existing versions were skipped")]
    Skipped,
}

/// What a live registry answered, apart from the versions themselves.
#[derive(Clone, Debug, Default)]
pub struct LiveAnswers {
    /// Its strategy, if it was asked for one.
    pub strategy: Option<Strategy>,
    /// What a registry with Confluent's interface says about the proposed schema, if it was asked.
    pub verdict: Option<LiveResponse>,
    /// Whether producers are known to be forbidden to register new schemas on the topic.
    pub no_auto_update: bool,
}

impl LiveAnswers {
    /// Returns the registry at `locator`, which gave these answers.
    pub fn registry(&self, locator: &Locator) -> LiveRegistry<'_> {
        match locator {
            Locator::Topic(_) => LiveRegistry::Pulsar(self.strategy),
            Locator::Subject(_) => LiveRegistry::Confluent(self.verdict.as_ref()),
        }
    }
}

impl History {
    /// Returns the baseline of the last version.
    pub fn baseline(&self) -> Baseline<'_> {
        match (self.versions.split_last(), self.evidence_of_new) {
            (Some((_, existing @ [_, ..])), _) => Baseline::Versions(existing),
            (_, Some(evidence)) => Baseline::New(evidence),
            (_, None) => Baseline::Missing,
        }
    }

    /// Whether the last version is known to be the first one.
    pub fn is_new(&self) -> bool {
        matches!(self.baseline(), Baseline::New(evidence) if evidence != NewSchema::Skipped)
    }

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
        self.evidence_of_new = newer.evidence_of_new.or(self.evidence_of_new);
        self.diagnostics.extend(newer.diagnostics);
        self.violations.extend(newer.violations);
        self.live.strategy = newer.live.strategy.or(self.live.strategy);
        self.live.no_auto_update |= newer.live.no_auto_update;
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

impl From<Input> for History {
    fn from(only: Input) -> Self {
        Self {
            versions: vec![only],
            ..Self::default()
        }
    }
}
