//! The question that a check answers: what to compare, against what, and how strictly.
//!
//! The command line and the settings both end up as subjects, so later steps know neither of them.

use crate::model::{Broker, Exception, Level, Profile, Rule, Strategy};
use crate::source::{Demand, Extent, Inputs, Source, UnionFiles};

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
    /// Sets the levels of all rules. By default, it is [`Profile::Pulsar`] if the question is about
    /// a topic, [`Profile::Confluent`] for a subject in a live registry, and otherwise
    /// [`Profile::Standard`].
    pub profile: Option<Profile>,
    /// Changes the levels of single rules. The last entry for a rule counts. Undecided findings are
    /// errors whatever this says.
    pub levels: Vec<(&'static Rule, Level)>,
    /// Whether warnings become errors.
    pub denies_warnings: bool,
    /// Acts as Pulsar's broker. This needs one root message, and [`Profile::Pulsar`].
    pub broker: Option<Broker>,
    /// Whether harmless additions to Protobuf schemas are only counted. That is much faster if
    /// there are thousands.
    pub is_brief: bool,
    /// In an audit, for how many of the latest versions the matrix also lists why they cannot read
    /// each other.
    pub explained_versions: usize,
    /// The kinds of errors and warnings that do not count. Decisions about single changes are in
    /// [`Inputs::decisions`].
    pub exceptions: Vec<Exception>,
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

    /// Whether the user asks about root messages, whatever the inputs are.
    pub(crate) fn has_root(&self) -> bool {
        !self.roots.is_empty() || self.broker.is_some()
    }

    /// Returns what it needs from its inputs.
    pub(super) fn demand(&self) -> Demand<'_> {
        Demand {
            extent: if self.has_root() {
                Extent::Roots
            } else {
                Extent::Files
            },
            roots: &self.roots,
            strategy: self.strategy,
            unions: match self.profile {
                Some(Profile::Confluent) => UnionFiles::AreSchemas,
                _ => UnionFiles::AreLists,
            },
            find_rule: Rule::named,
        }
    }

    /// Returns the root of each outcome. If the user names none, there is one outcome without.
    pub(super) fn scopes(&self) -> Vec<Option<&str>> {
        if self.roots.is_empty() {
            return vec![None];
        }
        self.roots.iter().map(|root| Some(root.as_str())).collect()
    }

    /// Returns the level that the user has set for a rule, if any.
    pub(super) fn level_of(&self, rule: &Rule) -> Option<Level> {
        let (_, level) = self.levels.iter().rfind(|(named, _)| *named == rule)?;
        Some(*level)
    }

    /// Whether the user has turned any rule off.
    pub(super) fn turns_rules_off(&self) -> bool {
        self.levels
            .iter()
            .any(|(rule, _)| self.level_of(rule) == Some(Level::Off))
    }
}
