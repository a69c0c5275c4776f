//! The ordered versions of one schema.

use std::fmt::Display;
use std::sync::Arc;

use itertools::Itertools;

use super::version::LoadedVersion;
use crate::model::{
    Diagnostics, ErrorKind, Exclusions, FileViolation, GitBaseline, Incomplete, IncompleteCause,
    InputError, Origin, Strategy,
};
use crate::registry::confluent::LiveResponse;
use crate::registry::{LiveRegistry, Locator};
use crate::vfs::Snapshot;
use crate::wording;

/// The versions of one schema, across all languages.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The versions, oldest first. In a check, the proposed version comes last.
    pub versions: Vec<LoadedVersion>,
    /// The state of this history before the branch. If set, breaks that already existed then are not
    /// reported.
    pub former_state: Option<FormerState<LoadedVersion>>,
    pub provenance: Provenance,
    pub notes: Notes,
    /// The changed files that these versions have read. Checking this history settles them in the ledger.
    pub changed_files: Arc<[Origin]>,
    /// The changed files in the compared directories that loading should have read, but did not.
    pub unread_files: Vec<Origin>,
    pub readings: Vec<Reading>,
    /// The exclusions that the versions were loaded with.
    pub exclusions: Arc<Exclusions>,
    pub live: LiveAnswers,
    /// Whether the registry has deleted all versions before these. [`Self::append`] then drops the older
    /// ones.
    pub restarts: bool,
    /// Whether a version comes from a response of a Confluent-compatible registry.
    pub is_from_confluent: bool,
    /// Whether these versions were read from output of `pulsar-admin` that may omit null defaults. They can
    /// identify a history, so reading succeeds. Loading a job turns them into an error.
    pub may_lack_null_defaults: bool,
}

/// Another plausible way to read the inputs of a check. Its breaks fail the check too.
#[derive(Clone, Debug)]
pub struct Reading {
    pub premise: Premise,
    pub history: History,
}

/// What a [`Reading`] assumes.
#[derive(Clone, Debug)]
pub enum Premise {
    /// An ambiguous import means a changed file, and not the nearest one. The help says how to rule that out.
    RivalImport { help: String },
    /// The programs in use were built from the saved baseline as it was before the branch edited it.
    UneditedBaseline,
    /// A path that the baseline lacks was empty there. A new file breaks no reader, but it can repeat a route of its
    /// directory, or bring back a deleted message.
    EmptyBaseline,
    /// Two paths that the planner's guess keeps apart are versions of one schema.
    Layout(Evidence),
    /// The unchanged copies of a type that the branch removes are out of date, and no program is built from them.
    StaleCopies,
    /// Something else still builds a file that the branch edits, although buf now builds a copy of it.
    LiveOriginal,
    /// A history in a test or vendor directory is in use. Its breaks are shown, and allowed.
    Exempt,
}

/// What suggests that two paths are versions of one schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// Their names and their contents agree on it, so a break between them fails the check.
    Strong,
    /// They can as well be unrelated, so a break leaves the check undecided.
    Weak,
    /// Like `Weak`, for files with different names. The new one may only continue a part of the old one, so the
    /// declarations that it lacks are not removed.
    Partial,
}

/// How a history differed before the branch, which tells old breaks from those that the branch adds. `V` is
/// a version that is not part of the current history.
#[derive(Clone, Debug)]
pub enum FormerState<V> {
    /// The branch adds the last version, and possibly others. This is the origin of the latest version that
    /// existed before the branch.
    Baseline(Origin),
    /// The branch edits the last version. This is that version before the edit.
    Unedited(V),
    /// The branch inserts a version before the last one. If it adds `v3` between `v2` and `v4`, the history
    /// is `v3`, `v4`, and this is `v2`.
    Predecessor(V),
}

impl<V> FormerState<V> {
    pub fn map<W>(&self, convert: impl FnOnce(&V) -> W) -> FormerState<W> {
        match self {
            Self::Baseline(origin) => FormerState::Baseline(origin.clone()),
            Self::Unedited(version) => FormerState::Unedited(convert(version)),
            Self::Predecessor(version) => FormerState::Predecessor(convert(version)),
        }
    }
}

/// A history with one version restored to its state before the branch.
pub struct HistoryBeforeBranch {
    pub history: History,
    /// For [`FormerState::Baseline`], the index of the existing version that was copied over the last
    /// version.
    pub baseline: Option<usize>,
}

impl HistoryBeforeBranch {
    /// Whether the comparison with the version at index `existing` had a counterpart before the branch, and
    /// so can have old breaks. Comparisons with the baseline itself, or with later versions, have none.
    pub fn has_compared(&self, existing: Option<usize>) -> bool {
        self.baseline
            .is_none_or(|baseline| existing.is_some_and(|existing| existing < baseline))
    }
}

/// Where the versions of a history come from.
#[derive(Clone, Debug, Default)]
pub struct Provenance {
    pub kind: HistoryKind,
    /// The name of the history, if the arguments expand to several histories.
    pub title: Option<String>,
    /// The latest commit in which the checked path was looked up. `None` if a later version came
    /// from a different source.
    pub base: Option<Snapshot>,
    /// The automatically chosen baseline, and the reason for choosing it.
    pub compared_with: Option<GitBaseline>,
    /// The reason why there are no existing versions, if known.
    pub why_new: Option<NewSchema>,
    /// Set if there may be earlier versions that the history lacks.
    pub gap: Option<HistoryGap>,
    /// Whether the checked path has changed schemas that this history does not compare, such as a new `v3.proto`.
    pub has_separate_changes: bool,
    /// Whether the versions are in a test or vendor directory, which the names of their files do not show.
    pub is_exempt: bool,
}

/// Who chose the versions of a history, and whether they can stand for those in a registry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum HistoryKind {
    /// The user named no existing versions, so only the breaks that the branch adds count.
    #[default]
    Found,
    /// The user named commits or tags. These cannot predict what a registry accepts, because a registry
    /// also holds hotfixes, release candidates and rolled-back versions.
    Commits,
    /// The user named a registry, a saved response or files. Only these have a registry's verdict.
    Explicit,
}

/// Why a history lacks some of its earlier versions.
#[derive(Clone, Debug)]
pub enum HistoryGap {
    /// A note is enough: the missing commits fail to load, or predate the changed types.
    Tolerated,
    /// The clone is shallow or partial, and lacks the older commits or their files.
    NotFetched(Incomplete),
    /// A transitive strategy needs older commits, but reading them would exceed a limit. `oldest` names the
    /// last one that was reached.
    TooLong { oldest: Arc<str> },
    /// The baseline is one commit, but git cannot show which of its types the proposed version changes.
    Untraceable,
}

impl HistoryGap {
    /// Returns a gap if versions are `missing` because the clone is shallow, and `None` for any other
    /// cause.
    pub fn of_shallow_clone(missing: &Incomplete) -> Option<Self> {
        let is_shallow = matches!(missing.why, IncompleteCause::ShallowClone(_));
        is_shallow.then(|| Self::NotFetched(missing.clone()))
    }
}

/// What planning and loading have to report, before anything is compared.
#[derive(Clone, Debug, Default)]
pub struct Notes {
    /// Diagnostics not tied to a specific version.
    pub diagnostics: Diagnostics,
    /// File-level violations, such as a changed submodule.
    pub violations: Vec<FileViolation>,
    /// A note that only matters if the check fails.
    pub hint: Option<String>,
    /// Lines for `--verbose`.
    pub log: Vec<String>,
}

impl Notes {
    /// Logs why a candidate version was skipped.
    pub fn skipped(&mut self, what: impl Display, why: &str) {
        self.log.push(format!("skipped: {what}: {why}"));
    }

    pub fn append(&mut self, later: Self) {
        self.diagnostics.extend(later.diagnostics);
        self.violations.extend(later.violations);
        self.hint = later.hint.or(self.hint.take());
        self.log.extend(later.log);
    }
}

/// The versions that a proposed schema is compared with.
pub enum Baseline<'h> {
    /// At least one existing version, oldest first.
    Versions(&'h [LoadedVersion]),
    /// No earlier versions exist, for a known reason.
    New(NewSchema),
    /// An earlier version was expected but not found. The check must not pass.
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
    /// Earlier versions exist but were skipped. A finding explains why.
    #[strum(to_string = "the existing versions were skipped")]
    Skipped,
}

/// Data from a live registry other than the schema versions.
#[derive(Clone, Debug, Default)]
pub struct LiveAnswers {
    /// The registry's strategy, if requested.
    pub strategy: Option<Strategy>,
    /// A Confluent-compatible registry's verdict on the proposed schema, if requested.
    pub verdict: Option<LiveResponse>,
    /// Whether the topic is known to forbid producers from registering new schemas.
    pub no_auto_update: bool,
}

impl LiveAnswers {
    /// Returns the response that applies to the registry at `locator`: Pulsar's strategy or
    /// Confluent's verdict.
    pub fn registry(&self, locator: &Locator) -> LiveRegistry<'_> {
        match locator {
            Locator::Topic(_) => LiveRegistry::Pulsar(self.strategy),
            Locator::Subject(_) => LiveRegistry::Confluent(self.verdict.as_ref()),
        }
    }
}

impl History {
    /// Returns the versions that a transitive strategy found in git, which come first.
    pub fn found_versions(&self) -> &[LoadedVersion] {
        &self.versions[..self
            .versions
            .partition_point(|version| version.found.is_some())]
    }

    /// Returns the versions after the [found](Self::found_versions) ones. The baseline and the root are
    /// chosen among these alone.
    pub fn full_versions(&self) -> &[LoadedVersion] {
        &self.versions[self.found_versions().len()..]
    }

    /// Returns the baseline of the last version.
    pub fn baseline(&self) -> Baseline<'_> {
        match (self.full_versions().split_last(), self.provenance.why_new) {
            (Some((_, existing @ [_, ..])), _) => Baseline::Versions(existing),
            (_, Some(why_new)) => Baseline::New(why_new),
            (_, None) => Baseline::Missing,
        }
    }

    /// Returns the history as it was before the branch, to identify old breaks. Returns `None` if all
    /// breaks count.
    pub fn before_branch(&self) -> Option<HistoryBeforeBranch> {
        let mut history = self.clone();
        let (last, existing) = history.versions.split_last_mut()?;
        let mut baseline = None;
        match self.former_state.as_ref()? {
            FormerState::Baseline(origin) => {
                let index = existing
                    .iter()
                    .rposition(|existing| existing.version.origin == *origin)?;
                last.clone_from(&existing[index]);
                baseline = Some(index);
            }
            FormerState::Unedited(unedited) => last.clone_from(unedited),
            FormerState::Predecessor(predecessor) => existing.last_mut()?.clone_from(predecessor),
        }
        Some(HistoryBeforeBranch { history, baseline })
    }

    /// Whether the versions can stand for the contents of a registry, so that the check can report whether
    /// the registry would accept the proposed version.
    pub fn has_verdict(&self) -> bool {
        self.provenance.kind == HistoryKind::Explicit
    }

    /// Whether the only existing version is a saved response for a version other than the first, so that the
    /// registry probably has earlier ones. Does not look at [`Provenance::gap`].
    pub fn is_partial(&self) -> bool {
        // `pulsar-admin schemas get` saves only the latest version, and so does Confluent's `versions/latest`.
        let [only, _] = &self.versions[..] else {
            return false;
        };
        let first_number = match only.stored() {
            Some(_) => 0,
            None if self.is_from_confluent => 1,
            None => return false,
        };
        let is_live = matches!(only.version.origin, Origin::Registry(_));
        only.version.number > Some(first_number) && !is_live && !self.restarts
    }

    /// Whether the last version is known to have no predecessor.
    pub fn is_new(&self) -> bool {
        matches!(self.baseline(), Baseline::New(why_new) if why_new != NewSchema::Skipped)
    }

    /// Whether the only version is an empty placeholder, as for a new topic.
    pub fn has_no_schema(&self) -> bool {
        let [only] = &self.versions[..] else {
            return false;
        };
        only.is_empty()
    }

    /// Discards the versions collected so far because the registry has deleted them.
    pub fn restart(&mut self) {
        for input in std::mem::take(&mut self.versions) {
            self.notes
                .skipped(input.version.name(), "before the last deleted version");
        }
        self.restarts = true;
    }

    /// Appends the versions from a later source, and merges its notes and registry answers. If `newer`
    /// [restarts](Self::restarts), its versions replace the current ones.
    pub fn append(&mut self, newer: Self) {
        if newer.restarts {
            self.restart();
        }
        self.versions.extend(newer.versions);
        self.provenance.why_new = newer.provenance.why_new.or(self.provenance.why_new);
        self.notes.append(newer.notes);
        self.live.strategy = newer.live.strategy.or(self.live.strategy);
        self.live.no_auto_update |= newer.live.no_auto_update;
        self.live.verdict = newer.live.verdict.or(self.live.verdict.take());
        self.is_from_confluent |= newer.is_from_confluent;
    }

    /// Returns one history for each compatibility group, because a registry never compares across groups.
    ///
    /// A history that also has other sources stays whole, since it is unknown which group those belong to.
    pub fn split_by_group(mut self) -> Vec<Self> {
        let versions = self.versions.iter();
        let is_one_subject = versions
            .clone()
            .map(|loaded| &loaded.version.origin)
            .all_equal();
        if !is_one_subject || versions.map(|loaded| &loaded.group).all_equal() {
            return vec![self];
        }

        let notes = std::mem::take(&mut self.notes);
        let groups = std::mem::take(&mut self.versions)
            .into_iter()
            .into_group_map_by(|loaded| loaded.group.clone());
        let mut histories = Vec::new();
        for (group, versions) in groups {
            let mut history = Self {
                versions,
                ..self.clone()
            };
            let group = wording::cut(group.as_deref().unwrap_or("no group"));
            let origin = history.versions.first().map(|first| &first.version.origin);
            history.provenance.title = origin.map(|origin| format!("{origin} ({group})"));
            histories.push(history);
        }
        histories.sort_by_key(|history| history.versions.first().map(|first| first.version.number));
        if let Some(last) = histories.last_mut() {
            last.notes = notes;
        }
        histories
    }

    /// Returns the only version, or an unreadable input if a registry response contained zero or
    /// several.
    pub fn into_only(self, origin: &Origin) -> LoadedVersion {
        let count = self.versions.len();
        if let Ok([only]) = <[LoadedVersion; 1]>::try_from(self.versions) {
            return only;
        }
        let kind = if count == 0 {
            ErrorKind::NoSchema
        } else {
            ErrorKind::Usage
        };
        let message = format!("expected one schema, found a registry response with {count}");
        LoadedVersion::unreadable(origin.clone(), InputError::new(kind, origin, message))
    }
}

impl From<LoadedVersion> for History {
    fn from(only: LoadedVersion) -> Self {
        Self {
            versions: vec![only],
            ..Self::default()
        }
    }
}
