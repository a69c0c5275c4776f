//! The input of a check: schemas, their baseline and the settings.
//!
//! The command line and the settings file are both converted to subjects.

use crate::history::{History, RootOptions};
use crate::model::{
    AllowEntry, Broker, Direction, Level, LevelPolicy, Origin, Profile, Rule, Strategy,
};
use crate::source::{Extent, Inputs, LoadOptions, Loaded, Source};

/// Proposed schemas with their history, and the settings that apply to them.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Subject {
    /// A name for reports.
    pub name: Option<String>,
    /// The schemas to read, and the options for reading them.
    pub inputs: Inputs,
    /// Restricts the comparison to these messages or services, and the types they use. If empty, all messages
    /// and services are compared.
    pub roots: Vec<String>,
    /// Whether this is an audit that only inherits its `roots` from the settings, where they describe the
    /// proposed schema. A topic may still hold another one, so they do not apply to versions that Pulsar stored.
    pub(crate) inherits_roots: bool,
    /// The compatibility strategy. Defaults to the live registry's strategy, if any, and otherwise
    /// to [the profile's default](Profile::default_strategy).
    pub strategy: Option<Strategy>,
    /// Sets the default level of every rule. Defaults to [`Profile::Confluent`] against such a registry, to
    /// [`Profile::Pulsar`] with a [`Self::broker`] or bare native schema data, and to [`Profile::Standard`]
    /// otherwise. Against a Pulsar topic, the broker's rejections fail in every profile.
    pub profile: Option<Profile>,
    /// Overrides the levels of individual rules. The last entry for a rule wins. Undecided findings
    /// are always errors.
    pub levels: Vec<(&'static Rule, Level)>,
    /// Whether warnings become errors.
    pub denies_warnings: bool,
    /// The rules in `--deny`, which also fail the check if the clone lacks the history that they need.
    pub(crate) denied_rules: Vec<&'static Rule>,
    /// Emulates a Pulsar broker. Requires a single root message. A producer that registers with a live topic is the
    /// usual check, so that alone does not change the default profile.
    pub broker: Option<Broker>,
    /// The registry in the settings that a commit hook does without, because it has no address for it.
    pub(crate) skipped_registry: Option<Origin>,
    /// Whether harmless additions can be counted instead of listed, which is much faster when there
    /// are thousands.
    pub(crate) is_brief: bool,
    /// Whether slow help is only determined when it is shown. The report then keeps the compared versions in
    /// memory, so this is for the only check of a run.
    pub(crate) defers_help: bool,
    /// Whether the report is the broker's log, which has no place for the harm that the broker overlooks.
    pub(crate) is_for_broker_log: bool,
    /// Whether the report includes the details that only a changelog needs.
    pub(crate) is_changelog: bool,
    /// Whether the report includes the details that only an accept file needs.
    pub(crate) is_for_accept: bool,
    /// See [`LoadOptions::names_both_versions`]. Has no effect on a subject from the settings.
    pub(crate) names_both_versions: bool,
    /// The number of most recent versions that an audit's reports show in a grid. The matrix then only
    /// has the older pairs that its conclusions need. With `None`, it has all pairs.
    pub(crate) shown_versions: Option<usize>,
    /// The number of declarations in all pairs of distinct versions, up to which a matrix has all pairs
    /// regardless of `shown_versions`.
    pub(crate) max_work_for_all_pairs: usize,
    /// The number of most recent versions for which an audit's matrix also lists the
    /// incompatibilities.
    pub(crate) explained_versions: usize,
    /// Suppresses matching errors and warnings. To accept individual changes, use
    /// [`Inputs::accept_files`].
    pub allow_entries: Vec<AllowEntry>,
}

impl Subject {
    /// Creates a subject with default settings from a proposed schema and its earlier versions,
    /// oldest first.
    ///
    /// If `against` is empty, an in-memory schema is only validated, and a schema on disk is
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

    /// Overrides the settings that would hide differences from the latest version. The remaining
    /// settings still determine which changes are breaking.
    pub(crate) fn for_changelog(mut self) -> Self {
        // A live registry's strategy may disable comparison.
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
        self.names_both_versions = true;
        self
    }

    /// Whether the settings request a root message comparison, regardless of the inputs.
    pub(crate) fn has_root(&self) -> bool {
        !self.roots.is_empty() || self.broker.is_some()
    }

    /// Whether the check predicts the outcome of a deployment, because it uses a live registry or `--as`.
    pub(crate) fn is_deployment(&self) -> bool {
        self.inputs.live().is_some() || self.broker.is_some_and(|broker| broker.operation.is_some())
    }

    /// Whether a broker is emulated or asked for its verdict. A changelog only reads a live topic's versions.
    pub(super) fn is_for_broker(&self) -> bool {
        let is_against_topic = self.inputs.against.iter().any(Source::is_topic);
        (self.broker.is_some() || is_against_topic) && !self.is_changelog
    }

    /// Names the options in use that depend on the versions that a broker has stored, for use in
    /// messages.
    fn options_for_registry(&self) -> Option<&'static str> {
        let broker = self.broker?;
        match (broker.operation, broker.no_auto_update) {
            (Some(_), true) => Some("`--as` and `--no-auto-update`"),
            (Some(_), false) => Some("`--as`"),
            (None, true) => Some("`--no-auto-update`"),
            (None, false) => None,
        }
    }

    /// Returns the inputs to check. Deployments ignore exclusions, which must not hide a schema
    /// from the registry. The exception is a topic with an explicit root, which is found even in
    /// excluded files.
    pub(super) fn checked_inputs(&self) -> Inputs {
        let mut inputs = self.inputs.clone();
        inputs.is_deployment = self.is_deployment();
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
            options_for_registry: self.options_for_registry(),
            names_both_versions: self.names_both_versions && self.name.is_none(),
            is_changelog: self.is_changelog,
            find_rule: Rule::named,
        }
    }

    /// Whether the `loaded` histories are compared as if there were no roots, because each version has its own.
    pub(super) fn ignores_roots(&self, loaded: &Loaded) -> bool {
        let needs_no_root = |history: &History| {
            let mut roots = self.roots.iter().map(|root| self.root_options(Some(root)));
            let mut versions = history.versions.iter();
            (self.inherits_roots && versions.all(|input| input.stored().is_some()))
                || roots.all(|root| root.repeats_last_root(history))
        };
        !loaded.histories.is_empty() && loaded.histories.iter().all(needs_no_root)
    }

    /// Returns the root for each result, or a single `None` if no roots apply to the `loaded` histories.
    pub(super) fn roots_or_none(&self, loaded: &Loaded) -> Vec<Option<&str>> {
        if self.roots.is_empty() || self.ignores_roots(loaded) {
            return vec![None];
        }
        self.roots.iter().map(|root| Some(root.as_str())).collect()
    }

    pub(super) fn root_options<'a>(&'a self, root: Option<&'a str>) -> RootOptions<'a> {
        RootOptions {
            name: root,
            profile: self.profile,
            broker: self.broker,
            live: self.inputs.live(),
            is_for_broker_log: self.is_for_broker_log,
        }
    }

    pub(super) fn level_policy(&self, profile: Profile) -> LevelPolicy {
        LevelPolicy {
            profile,
            overrides: self.levels.clone(),
            denies_warnings: self.denies_warnings,
            gates_deployment: false,
            needs_compared_types: false,
        }
    }
}
