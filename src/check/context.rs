//! The context that all stages share for one history and root.

use std::sync::Arc;

use super::subject::Subject;
use crate::history::{AcceptFiles, History, ResolvedHistory, RootOptions};
use crate::lang::{AnyViolation, ComparisonResult, EngineOptions, Mode, Schemas};
use crate::model::{
    ChangeKind, DeclaredNames, Finding, Fingerprint, LevelPolicy, OldNew, SchemaSize, Strategy,
    Version,
};
use crate::registry::{CheckRequest, ComparedVersions, Registry, select_registry};
use crate::source::Loaded;

/// A history with its settings, engines and registry.
pub struct CheckContext<'a> {
    pub subject: &'a Subject,
    pub history: &'a History,
    pub accept_files: &'a AcceptFiles,
    loaded: &'a Loaded,
    pub options: Arc<EngineOptions>,
    pub roots: RootOptions<'a>,
    pub resolved: ResolvedHistory,
    pub registry: Box<dyn Registry + 'a>,
}

impl<'a> CheckContext<'a> {
    /// Resolves the profile, the strategy and the root of one of the `loaded` histories.
    pub fn new(
        subject: &'a Subject,
        loaded: &'a Loaded,
        history: &'a History,
        root: Option<&'a str>,
        mode: Mode,
    ) -> Self {
        let roots = subject.root_options(root);
        let profile = roots.profile(history);
        let strategy = subject.strategy.or(history.live.strategy);

        let levels = LevelPolicy {
            gates_deployment: mode == Mode::Check && subject.is_deployment(),
            ..subject.level_policy(profile)
        };
        let live = roots
            .live
            .filter(|_| levels.gates_deployment)
            .map(|locator| history.live.registry(locator));
        let options = Arc::new(EngineOptions {
            versions: history
                .versions
                .iter()
                .map(|input| Arc::clone(&input.version))
                .collect(),
            levels,
            strategy: strategy.unwrap_or(profile.default_strategy()),
            mode,
            exclusions: Arc::clone(&loaded.exclusions),
            is_brief: subject.is_brief,
            trees: history
                .versions
                .iter()
                .map(|loaded| loaded.tree.clone())
                .collect(),
            max_size: subject.inputs.max_size,
        });

        Self {
            subject,
            history,
            accept_files: &loaded.accept_files,
            loaded,
            roots,
            resolved: roots.resolve(history, &options),
            registry: select_registry(profile, subject.broker.unwrap_or_default(), live),
            options,
        }
    }

    /// Returns the context for another history with the same settings.
    pub fn with_history<'h>(&'h self, history: &'h History) -> CheckContext<'h> {
        CheckContext::new(
            self.subject,
            self.loaded,
            history,
            self.roots.name,
            self.options.mode,
        )
    }

    pub fn levels(&self) -> &LevelPolicy {
        &self.options.levels
    }

    pub fn versions(&self) -> &ComparedVersions {
        &self.resolved.versions
    }

    pub fn version_count(&self) -> usize {
        self.options.versions.len()
    }

    /// Returns the index of the last version, which is the proposed one in a check.
    pub fn last(&self) -> usize {
        self.version_count().saturating_sub(1)
    }

    pub fn version(&self, index: usize) -> &Arc<Version> {
        &self.options.versions[index]
    }

    pub fn is_readable(&self, index: usize) -> bool {
        self.resolved.errors[index].is_empty()
    }

    pub fn are_readable(&self, indices: OldNew<usize>) -> bool {
        self.is_readable(indices.old) && self.is_readable(indices.new)
    }

    /// Returns the request to check a version against all earlier ones.
    pub fn request(&self, proposed: usize) -> CheckRequest {
        let mut broker = self.subject.broker.unwrap_or_default();
        broker.no_auto_update |= self.history.live.no_auto_update;
        CheckRequest::new(self.options.strategy, broker, proposed)
    }

    /// Returns the live registry's strategy, unless the user overrides it.
    pub fn inherited_strategy(&self) -> Option<Strategy> {
        self.history
            .live
            .strategy
            .filter(|_| self.subject.strategy.is_none())
    }

    /// Returns the size of a version in all languages. `None` if a single root is compared.
    pub fn size(&self, index: usize) -> Option<SchemaSize> {
        let sizes = self
            .versions()
            .engines()
            .all()
            .filter_map(|engine| engine.size(index));
        sizes.reduce(|one, other| SchemaSize {
            files: one.files + other.files,
            changed: one
                .changed
                .zip(other.changed)
                .map(|(one, other)| one + other),
            messages: one.messages + other.messages,
            services: one.services + other.services,
            excluded: one.excluded + other.excluded,
            unread: one.unread + other.unread,
        })
    }

    /// Returns the names in the last two versions, if the report needs them to group findings by package.
    pub fn declared_names(&self, findings: &[Finding]) -> OldNew<DeclaredNames> {
        let has_removal = findings
            .iter()
            .any(|finding| finding.kind() == ChangeKind::Removal);
        match &self.history.versions[..] {
            [.., old, new] if self.subject.is_changelog || has_removal => {
                OldNew { old, new }.map(|input| {
                    input
                        .schemas()
                        .map(Schemas::declared_names)
                        .unwrap_or_default()
                })
            }
            _ => OldNew::default(),
        }
    }

    /// Returns the broker's log line for a violation, if the subject is a topic.
    pub fn broker_line(
        &self,
        result: &ComparisonResult,
        violation: &AnyViolation,
    ) -> Option<String> {
        self.versions().topic()?.broker_line(result, violation)
    }

    /// Returns the fingerprint of the result's existing version, if it is stored on a topic.
    pub fn fingerprint(&self, result: &ComparisonResult) -> Option<Fingerprint> {
        self.versions().topic()?.fingerprint(result)
    }
}
