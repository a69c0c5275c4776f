//! The input of a check: schemas, their baseline and the settings.
//!
//! The command line and the settings file are both converted to subjects.

use crate::model::{AllowEntry, Broker, Direction, Level, LevelPolicy, Profile, Rule, Strategy};
use crate::source::{Extent, Inputs, LoadOptions, Source};

/// Proposed schemas with their history, and the settings that apply to them.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Subject {
    /// A name for reports.
    pub name: Option<String>,
    /// What is read, and how.
    pub inputs: Inputs,
    /// Only these messages are compared, each with what it reaches. If there are none, all messages
    /// and services are.
    pub roots: Vec<String>,
    /// Which readers must understand which writers. By default, it is the strategy of a live
    /// registry, or else [that of the profile](Profile::default_strategy).
    pub strategy: Option<Strategy>,
    /// Sets the levels of all rules. By default, it is the profile of the registry if the subject
    /// has a root or a registry as its baseline, and otherwise [`Profile::Standard`].
    pub profile: Option<Profile>,
    /// Changes the levels of single rules. The last entry for a rule counts. Undecided findings are
    /// errors whatever this says.
    pub levels: Vec<(&'static Rule, Level)>,
    /// Whether warnings become errors.
    pub denies_warnings: bool,
    /// Acts as a broker. This needs one root message, and the broker's profile.
    pub broker: Option<Broker>,
    /// Whether harmless additions may be counted instead of listed. That is much faster if
    /// there are thousands.
    pub is_brief: bool,
    /// Whether the report includes the details that only a changelog needs.
    pub(crate) is_changelog: bool,
    /// In an audit, for how many of the latest versions the matrix also lists why they cannot read
    /// each other.
    pub explained_versions: usize,
    /// The kinds of errors and warnings that do not count. Accept files about single changes are in
    /// [`Inputs::accept_files`].
    pub allow_entries: Vec<AllowEntry>,
}

impl Subject {
    /// Compares a proposed schema with its earlier versions, oldest first, with the default
    /// settings.
    ///
    /// Without earlier versions, a schema in memory is only checked for errors. One on disk is
    /// compared with [its version in git](Inputs::against).
    pub fn new(proposed: Source, against: impl IntoIterator<Item = Source>) -> Self {
        let inputs = Inputs {
            proposed: vec![proposed],
            against: against.into_iter().collect(),
            ..Inputs::default()
        };
        Self {
            inputs,
            ..Self::default()
        }
    }

    /// Overrides the settings that would hide a difference from the latest version. The others
    /// still decide which changes are breaking.
    pub(crate) fn for_changelog(mut self) -> Self {
        // A live registry may have a strategy that compares nothing.
        let fallback = self.inputs.live().map(|_| Strategy::Full);
        self.strategy = match self.strategy.map(Strategy::directions) {
            Some([Direction::Backward]) => Some(Strategy::Backward),
            Some([Direction::Forward]) => Some(Strategy::Forward),
            Some(_) => Some(Strategy::Full),
            None => fallback,
        };
        for (_, level) in &mut self.levels {
            *level = Level::Info.max(*level);
        }
        self.broker = None;
        self.is_changelog = true;
        self
    }

    /// Whether the user asks about root messages, whatever the inputs are.
    pub(crate) fn has_root(&self) -> bool {
        !self.roots.is_empty() || self.broker.is_some()
    }

    /// Whether the subject names a live registry, or an operation of a broker.
    pub(super) fn is_deployment(&self) -> bool {
        self.inputs.live().is_some() || self.broker.is_some_and(|broker| broker.operation.is_some())
    }

    /// Returns the inputs of a check. Exclusions must not hide a schema from the registry, so a
    /// deployment only keeps them for a topic with a named root, which is found in any file.
    pub(super) fn checked_inputs(&self) -> Inputs {
        let mut inputs = self.inputs.clone();
        let names_root_of_topic = self.broker.is_some() && !self.roots.is_empty();
        if self.is_deployment() && !names_root_of_topic {
            inputs.exclude.clear();
        }
        inputs
    }

    /// Returns the settings that affect loading.
    pub(super) fn load_options(&self) -> LoadOptions<'_> {
        LoadOptions {
            extent: if self.has_root() {
                Extent::Roots
            } else {
                Extent::Files
            },
            roots: &self.roots,
            strategy: self.strategy,
            profile: self.profile,
            find_rule: Rule::named,
        }
    }

    /// Returns the root of each result. If the user names none, there is one result without.
    pub(super) fn scopes(&self) -> Vec<Option<&str>> {
        if self.roots.is_empty() {
            return vec![None];
        }
        self.roots.iter().map(|root| Some(root.as_str())).collect()
    }

    pub(super) fn level_policy(&self, profile: Profile) -> LevelPolicy {
        LevelPolicy {
            profile,
            overrides: self.levels.clone(),
            denies_warnings: self.denies_warnings,
            gates_deployment: false,
        }
    }
}
