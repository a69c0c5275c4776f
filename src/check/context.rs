//! The context that all stages share for one history and root.

use std::sync::Arc;

use super::subject::Subject;
use crate::history::{AcceptFiles, History, HistoryBeforeBranch, ResolvedHistory};
use crate::lang::{AnyViolation, ComparisonResult, EngineOptions, Mode, Schemas};
use crate::model::{
    ChangeKind, DeclaredNames, Finding, Fingerprint, LevelPolicy, OldNew, Origin, SchemaSize,
    Strategy, Version,
};
use crate::registry::{CheckRequest, ComparedVersions, Registry, select_registry};
use crate::source::{BRANCH_LOOKUP, Loaded, Source, is_released, saved_past};
use crate::vfs::{Cache, memoized};
use crate::vfs::{path_from_directory, repository_top};

/// A history with its settings, engines and registry.
pub struct CheckContext<'a> {
    pub subject: &'a Subject,
    pub history: &'a History,
    pub accept_files: &'a AcceptFiles,
    loaded: &'a Loaded,
    pub options: Arc<EngineOptions>,
    /// The root that the user named.
    pub root: Option<String>,
    pub resolved: Arc<ResolvedHistory>,
    pub registry: Arc<dyn Registry>,
    /// Caches [`Self::is_protected_from_fixes`].
    protected_files: Cache<Origin, bool>,
}

impl<'a> CheckContext<'a> {
    /// Resolves the profile, the strategy and the root of one of the `loaded` histories.
    pub fn new(
        subject: &'a Subject,
        loaded: &'a Loaded,
        history: &'a History,
        root: Option<&str>,
        mode: Mode,
    ) -> Self {
        let roots = subject.root_options(root);
        let profile = roots.profile(history);
        let strategy = subject.strategy.or(history.live.strategy);

        let gates_deployment =
            mode == Mode::Check && subject.is_deployment() && history.has_verdict();
        let levels = LevelPolicy {
            gates_deployment,
            needs_compared_types: gates_deployment && subject.is_for_broker(),
            ..subject.level_policy(profile)
        };
        let live = match subject.inputs.live() {
            Some(locator) if gates_deployment => Some(history.live.registry(locator)),
            _ => None,
        };
        let broker = roots.broker_of(history);
        let versions = &history.versions;
        let options = Arc::new(EngineOptions {
            branches: BRANCH_LOOKUP,
            find_saved_past: saved_past,
            versions: history
                .versions
                .iter()
                .map(|input| Arc::clone(&input.version))
                .collect(),
            found: history
                .versions
                .iter()
                .map_while(|input| input.found.clone())
                .collect(),
            service: roots.service(history).map(str::to_owned),
            levels,
            strategy: strategy.unwrap_or(profile.default_strategy()),
            mode,
            has_verdict: history.has_verdict(),
            exclusions: Arc::clone(&history.exclusions),
            checked_in_run: Arc::clone(&subject.inputs.checked_in_run),
            is_brief: subject.is_brief,
            roots: versions.iter().map(|loaded| loaded.root.clone()).collect(),
            import_paths: subject.inputs.proto_paths.clone(),
            trees: versions.iter().map(|loaded| loaded.tree.clone()).collect(),
            max_size: subject.inputs.max_size,
        });

        Self {
            protected_files: Cache::default(),
            subject,
            history,
            accept_files: &loaded.accept_files,
            loaded,
            root: root.map(str::to_owned),
            resolved: Arc::new(roots.resolve(history, &options)),
            registry: select_registry(profile, broker, live),
            options,
        }
    }

    /// Returns the context for the history as it was `before` the branch. If the branch renames the root,
    /// that context uses the root's name in the baseline.
    pub fn before_branch<'h>(&'h self, before: &'h HistoryBeforeBranch) -> CheckContext<'h> {
        let former_root = before
            .baseline
            .and_then(|index| self.resolved.root_in(index));
        let root = self
            .root
            .as_ref()
            .map(|root| former_root.as_ref().unwrap_or(root));
        let root = root.map(String::as_str);
        CheckContext::new(
            self.subject,
            self.loaded,
            &before.history,
            root,
            self.options.mode,
        )
    }

    /// Returns the context for another reading of the same inputs.
    pub fn for_reading<'h>(&'h self, history: &'h History) -> CheckContext<'h> {
        CheckContext::new(
            self.subject,
            self.loaded,
            history,
            self.root.as_deref(),
            self.options.mode,
        )
    }

    pub fn levels(&self) -> &LevelPolicy {
        &self.options.levels
    }

    /// Returns the schemas of all versions, ready to be compared as whole files or as a topic.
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

    /// Returns what identifies a version in reports, such as its origin and number.
    pub fn version(&self, index: usize) -> &Arc<Version> {
        &self.options.versions[index]
    }

    pub fn is_usable(&self, index: usize) -> bool {
        self.resolved.is_usable(index)
    }

    pub fn are_usable(&self, indices: OldNew<usize>) -> bool {
        self.is_usable(indices.old) && self.is_usable(indices.new)
    }

    /// Whether `file` is excluded or released. If git cannot tell, it is left alone, too.
    pub fn is_protected_from_fixes(&self, file: &Origin) -> bool {
        memoized(&self.protected_files, file.clone(), || {
            self.matches_exclusion(file)
                || is_released(&self.subject.inputs, file.path().as_ref()) != Ok(false)
        })
    }

    /// Whether a path pattern matches `file`, relative to the repository or a checked directory. Outside git,
    /// the project or an `-I` directory takes the place of the repository.
    ///
    /// This differs from [`excludes_entry`](crate::model::Exclusions::excludes_entry) on purpose. Naming an
    /// excluded directory lifts its pattern for reading, but not for editing. So the path in the repository
    /// is matched like a relative one, to which that pattern still applies.
    fn matches_exclusion(&self, file: &Origin) -> bool {
        let (inputs, exclusions) = (&self.subject.inputs, &self.history.exclusions);
        if !exclusions.has_paths() {
            return false;
        }
        let project = inputs.project_directory.clone();
        let tops = match repository_top(file.path().as_ref()) {
            Some(top) => vec![top],
            None => [vec![project], inputs.proto_paths.clone()].concat(),
        };
        let checked = inputs.proposed.iter().filter_map(Source::path);
        checked
            .chain(tops.iter().map(AsRef::as_ref))
            .filter_map(|directory| path_from_directory(directory, file))
            .any(|path| exclusions.excludes_relative_path(&path))
    }

    /// Returns the request to check a version against all earlier ones, except those found in git.
    pub fn request(&self, proposed: usize) -> CheckRequest {
        let mut broker = self.subject.broker.unwrap_or_default();
        broker.no_auto_update |= self.history.live.no_auto_update;
        // A version that failed to load may equal the proposed one. The broker would then reuse it even if
        // automatic updates are off, so a rejection cannot be predicted.
        broker.no_auto_update &= self
            .history
            .versions
            .iter()
            .all(|loaded| loaded.content.is_ok());
        // Commits and tags do not tell what a broker has stored, so `--as` does not apply to them.
        if !self.history.has_verdict() {
            broker.operation = None;
        }
        CheckRequest {
            existing: self.options.full_versions_before(proposed),
            ..CheckRequest::new(self.options.strategy, broker, proposed)
        }
    }

    /// Returns the live registry's strategy, unless the user overrides it.
    pub fn inherited_strategy(&self) -> Option<Strategy> {
        if self.subject.strategy.is_some() {
            return None;
        }
        self.history.live.strategy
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

    /// Returns the packages and types that the last two versions declare. Empty unless the report needs
    /// them to group findings by package, which it does for changelogs and removals.
    pub fn declared_names(&self, findings: &[Finding]) -> OldNew<DeclaredNames> {
        let has_removal = findings
            .iter()
            .any(|finding| finding.kind() == ChangeKind::Removal);
        match self.history.full_versions() {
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
