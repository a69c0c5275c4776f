//! Selects subjects from the command-line arguments.
//!
//! An argument such as `orders` can be a subject's name, a subject's path, a path inside a subject,
//! or a schema that the settings file does not mention. [`Selection`] classifies the argument, and
//! [`SubjectLayers`] resolves its settings.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::layer::Settings;
use super::precedence::SubjectLayers;
use crate::check::Subject;
use crate::lang::is_schema;
use crate::registry::Locator;
use crate::source::{SettingsFile, Source, is_saved_history, place_of};
use crate::vfs::{absolute_path, path_below, repository_top};
use crate::wording;

/// The command line and the settings file of a run.
#[derive(Clone, Debug)]
pub struct Selection {
    /// The arguments that mirror settings keys. `proposed` holds the positional arguments, which
    /// can include subject names.
    pub command_line: Settings,
    /// The top level of the settings file, which contains the `[[subject]]` tables.
    pub top_level: Settings,
    /// The file that `top_level` was parsed from.
    pub file: Option<SettingsFile>,
    /// The template for all subjects, built from the arguments that have no settings key.
    pub template: Subject,
}

/// The classified positional arguments of `check`.
struct CheckArguments<'a> {
    /// Subject names and schemas.
    sources: Vec<&'a Source>,
    /// The `git:REF` at which to check the subjects.
    revision: Option<&'a Source>,
}

/// How much of a `[[subject]]` an argument selects.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Selected {
    /// The entire subject.
    Whole,
    /// Only the given path within the subject.
    Part,
    /// The entire subject, because the argument is an enclosing directory with other schemas.
    Enclosed,
}

/// A `[[subject]]` that an argument selects.
struct SubjectMatch<'a> {
    subject: &'a Settings,
    selected: Selected,
}

/// A subject that will be checked.
struct ChosenSubject<'a> {
    settings: &'a Settings,
    /// Restricts the check to these files or directories.
    parts: Option<Vec<Source>>,
}

/// Accumulates the subjects and schemas selected by the arguments.
#[derive(Default)]
struct SubjectChoice<'a> {
    /// The selected `[[subject]]` tables, deduplicated.
    subjects: Vec<ChosenSubject<'a>>,
    /// Arguments that contain schemas outside every `[[subject]]`.
    other_schemas: Vec<Source>,
}

impl Selection {
    /// Returns the subjects for `check`. The list is never empty.
    ///
    /// An argument selects a `[[subject]]` by name or by an overlapping path. Without arguments,
    /// all subjects are selected. Arguments outside every subject form one additional, unnamed
    /// subject.
    ///
    /// # Errors
    ///
    /// Fails if a name is unknown or the settings conflict.
    pub fn to_check(&self) -> Result<Vec<Subject>, String> {
        let arguments = self.split_arguments();
        let choice = self.choose(arguments.sources)?;
        let mut chosen = choice.subjects;
        let unnamed = Settings {
            proposed: choice.other_schemas,
            ..Settings::default()
        };

        // With no arguments and no configured subjects, the unnamed subject has no paths and checks
        // the whole repository.
        if !unnamed.proposed.is_empty() || chosen.is_empty() {
            chosen.push(ChosenSubject::whole(&unnamed));
        }

        let saved_releases = self.top_level.saved_releases();
        let outside_modules = self.top_level.paths_outside_subjects();
        let mut subjects = Vec::new();
        for ChosenSubject { settings, parts } in chosen {
            let against = &self.command_line.against;
            let mut subject = self.build_subject(settings, arguments.revision, against)?;
            subject.inputs.saved_releases = Arc::clone(&saved_releases);
            if subject.name.is_some() {
                subject.inputs.outside_modules = Arc::clone(&outside_modules);
            }
            let invocation = &mut subject.inputs.invocation;
            invocation.covers_branch = Source::are_bare_revisions(&self.command_line.proposed);
            if let Some(parts) = parts {
                subject.inputs.proposed = parts;
            } else if subject.name.is_some() {
                let mut paths = settings.proposed.iter();
                invocation.is_proposed_by_settings = !paths.all(|path| self.names_path(path));
            }
            subjects.extend(self.split_off_saved_histories(subject));
        }

        // A subject with a root leaves most of its files unchecked.
        let whole = subjects.iter().filter(|subject| subject.roots.is_empty());
        let paths = whole
            .flat_map(|subject| &subject.inputs.proposed)
            .filter_map(place_of);
        let checked = Arc::new(paths.filter_map(|path| absolute_path(&path)).collect());
        for subject in &mut subjects {
            subject.inputs.checked_in_run = Arc::clone(&checked);
        }
        Ok(subjects)
    }

    /// Returns the subject for the schemas that belong to no `[[subject]]`, without any paths yet. It has the
    /// top-level settings, but it is no topic, and a configured baseline says nothing about its files.
    ///
    /// # Errors
    ///
    /// Fails if the settings conflict.
    pub fn outside_subjects(&self) -> Result<Subject, String> {
        let mut against = self.command_line.against.clone();
        against.retain(|source| source.bare_revision().is_some());
        let layers = SubjectLayers {
            command_line: &self.command_line.without_broker(),
            subject: &Settings::default(),
            top_level: &self.top_level.without_broker(),
            template: &self.template,
            against: &against,
        };
        let mut subject = layers.combine(None)?;
        subject.roots.clear();
        subject.inputs.saved_releases = self.top_level.saved_releases();
        subject.inputs.invocation.covers_branch = true;
        subject.inputs.invocation.is_outside_subjects = true;
        Ok(subject)
    }

    /// Returns the subject for auditing `history`. It uses the settings of the first `[[subject]]`
    /// whose `against` matches, if any. But a revision such as `git:v*` stands for the whole repository, which is
    /// [divided](Self::divide) among all subjects.
    ///
    /// # Errors
    ///
    /// Fails if the settings conflict or the strategy performs no comparisons.
    pub fn to_audit(&self, history: &[Source]) -> Result<Subject, String> {
        let no_settings = Settings::default();
        let users = self
            .configured_subjects()
            .filter(|subject| subject.describes_topic() || !Source::are_bare_revisions(history))
            .filter(|subject| are_same_sources(&subject.against, history))
            .collect_vec();
        // A history of several subjects is divided among them later.
        let settings = match users[..] {
            [only] => only,
            [first, ..] if first.describes_topic() => first,
            _ => &no_settings,
        };
        let revision = None;
        let mut subject = self.build_subject(settings, revision, history)?;
        subject.inherits_roots = self.command_line.root.is_empty();
        subject.inputs.invocation.is_proposed_by_settings = subject.name.is_some();

        if let Some(strategy) = subject.strategy
            && strategy.directions().is_empty()
        {
            return Err(format!(
                "{strategy} compares nothing: choose a different strategy"
            ));
        }
        if let [Source::Registry(locator)] = history {
            subject.name = Some(locator.name());
        }
        Ok(subject)
    }

    /// Whether every subject in the file is checked in full, and nothing else.
    pub fn selects_all_subjects(&self) -> bool {
        Source::are_bare_revisions(&self.command_line.proposed) && self.command_line.root.is_empty()
    }

    /// Gives the arguments that are [saved histories](is_saved_history) a subject without the configured baseline,
    /// which would empty their check. The other paths of `subject` keep it.
    fn split_off_saved_histories(&self, mut subject: Subject) -> Vec<Subject> {
        let mut histories = self.command_line.proposed.clone();
        histories.retain(|argument| self.is_saved_history_in(&subject, argument));
        if histories.is_empty() {
            return vec![subject];
        }

        let mut saved = subject.clone();
        saved.inputs.against.clear();
        saved.inputs.invocation.replaces_baseline = true;
        // The only argument selects nothing else of a subject around it.
        let is_alone = self.command_line.proposed.len() == 1;
        subject.inputs.proposed.retain(|path| {
            let is_covered = |history: &Source| {
                is_same_source(history, path) || (is_alone && lies_in(history, path))
            };
            !histories.iter().any(is_covered)
        });
        saved.inputs.proposed = histories;

        let mut subjects = vec![saved, subject];
        subjects.retain(|subject| !subject.inputs.proposed.is_empty());
        subjects
    }

    /// Whether `argument` is a saved history, to which the configured baseline of `subject` would apply.
    fn is_saved_history_in(&self, subject: &Subject, argument: &Source) -> bool {
        let inputs = &subject.inputs;
        // Planning reports an unreadable argument.
        self.top_level.subject_named(argument).is_none()
            && self.command_line.against.is_empty()
            && !inputs.against.is_empty()
            && !subject.is_deployment()
            && inputs.proposed.iter().any(|outer| lies_in(argument, outer))
            && is_saved_history(inputs, argument) == Ok(true)
    }

    /// Whether an argument is the path of `source`. The name of a subject does not count as a path.
    fn names_path(&self, source: &Source) -> bool {
        self.command_line.proposed.iter().any(|argument| {
            self.top_level.subject_named(argument).is_none() && is_same_source(argument, source)
        })
    }

    fn configured_subjects(&self) -> impl Iterator<Item = &Settings> {
        self.top_level.subjects()
    }

    fn has_configured_subjects(&self) -> bool {
        !self.top_level.subject.is_empty()
    }

    /// Separates a revision from the other arguments, as in `protoward check orders git:v2`.
    ///
    /// This only applies if there is exactly one `git:REF` and all other arguments are subject
    /// names. Otherwise, it is treated as an ordinary schema source.
    fn split_arguments(&self) -> CheckArguments<'_> {
        let arguments = &self.command_line.proposed;
        let (revisions, others): (Vec<&Source>, Vec<&Source>) = arguments
            .iter()
            .partition(|argument| argument.bare_revision().is_some());

        let others_name_subjects = others
            .iter()
            .all(|other| self.top_level.subject_named(other).is_some());
        if let [revision] = revisions[..]
            && self.has_configured_subjects()
            && others_name_subjects
        {
            return CheckArguments {
                sources: others,
                revision: Some(revision),
            };
        }
        CheckArguments {
            sources: arguments.iter().collect(),
            revision: None,
        }
    }

    /// Resolves the arguments to subjects. An empty list selects all configured subjects.
    fn choose(&self, arguments: Vec<&Source>) -> Result<SubjectChoice<'_>, String> {
        let mut choice = SubjectChoice::default();
        if arguments.is_empty() {
            let all = self.configured_subjects().map(ChosenSubject::whole);
            choice.subjects.extend(all);
        }

        for argument in arguments.into_iter().unique() {
            let matches = self.subjects_for(argument)?;
            let lies_in_subject = matches
                .iter()
                .any(|found| found.selected != Selected::Enclosed);
            if !lies_in_subject {
                choice.other_schemas.push(argument.clone());
            }
            for found in &matches {
                choice.add(found, argument);
            }
        }
        Ok(choice)
    }

    /// Returns the subject named `argument`, or else all subjects that overlap with that path.
    /// Returns an empty list for an unrelated schema.
    ///
    /// Fails on a likely typo: subjects are configured, none matches, and the path does not exist.
    fn subjects_for(&self, argument: &Source) -> Result<Vec<SubjectMatch<'_>>, String> {
        if let Some(subject) = self.top_level.subject_named(argument) {
            let selected = Selected::Whole;
            return Ok(vec![SubjectMatch { subject, selected }]);
        }

        let mut matches = Vec::new();
        for subject in self.configured_subjects() {
            if let Some(selected) = self.selected_by_path(subject, argument) {
                matches.push(SubjectMatch { subject, selected });
            }
        }
        if !matches.is_empty() || !self.has_configured_subjects() {
            return Ok(matches);
        }

        // With `--against`, a missing path may be a schema that was deleted.
        if self.command_line.against.is_empty() && is_missing_path(argument) {
            let names = wording::list(
                self.configured_subjects()
                    .filter_map(Settings::subject_name),
            );
            return Err(format!(
                "no file or subject named `{argument}`; the subjects are {names}"
            ));
        }
        Ok(Vec::new())
    }

    /// Returns how much of `subject` a path argument selects.
    fn selected_by_path(&self, subject: &Settings, argument: &Source) -> Option<Selected> {
        if self.checks_source(subject, argument) {
            return Some(Selected::Whole);
        }
        if looks_like_name(argument) {
            return None;
        }

        let place = place_of(argument)?;
        let is_inside = self.contains(subject, &place);
        if is_inside && self.can_check_part_of(subject) {
            return Some(Selected::Part);
        }

        // A whole subject is read from the working tree, so an argument that names a path in a
        // commit cannot select it.
        let is_in_work_tree = argument.path().is_some();
        if !is_in_work_tree {
            return None;
        }
        if is_inside {
            return Some(Selected::Whole);
        }

        // Select a subject inside the argument's directory only if the baselines are whole commits.
        // A baseline such as `--against old/` mirrors the argument, not the nested subject.
        if Source::are_bare_revisions(&self.command_line.against) && self.overlaps(subject, &place)
        {
            return Some(Selected::Enclosed);
        }
        None
    }

    /// Whether `subject` covers `path`. A subject without `proposed` covers its whole repository.
    fn contains(&self, subject: &Settings, path: &Path) -> bool {
        if !subject.proposed.is_empty() {
            return subject.proposes_around(path);
        }
        let top = repository_top(&self.template.inputs.project_directory);
        top.is_some() && top == repository_top(path)
    }

    /// Whether `subject` covers `path`, or something below it.
    fn overlaps(&self, subject: &Settings, path: &Path) -> bool {
        let mut proposed = subject.proposed.iter().filter_map(Source::path);
        self.contains(subject, path) || proposed.any(|inner| is_within(inner, path))
    }

    /// Whether a file or directory in a subject can be checked without the rest.
    fn can_check_part_of(&self, subject: &Settings) -> bool {
        // If `--against` is not a whole commit, it is the baseline for exactly this file or
        // directory.
        let against = &self.command_line.against;
        if !Source::are_bare_revisions(against) {
            return true;
        }

        // The root message of the subject may be in another file.
        let uses_own_root = !subject.root.is_empty() && self.command_line.root.is_empty();
        if uses_own_root {
            return false;
        }

        // An arbitrary path can only be looked up in the baselines if they are whole commits.
        let has_commits_on_command_line = !against.is_empty();
        has_commits_on_command_line || Source::are_bare_revisions(&subject.against)
    }

    /// Whether `source` is one of the schemas that a subject proposes. A subject without `proposed`
    /// checks the directory of the settings file.
    fn checks_source(&self, subject: &Settings, source: &Source) -> bool {
        if !subject.proposed.is_empty() {
            let mut proposed = subject.proposed.iter();
            return proposed.any(|proposed| is_same_source(proposed, source));
        }

        // A baseline such as `--against old/` may need a proposed path to compare with. This
        // subject has no `proposed`, so treat the argument as a path within the subject.
        if !self.command_line.against.is_empty() {
            return false;
        }
        let project = Source::Path(Path::new(".").join(&self.template.inputs.project_directory));
        is_same_source(&project, source)
    }

    /// Merges a subject's `settings` with the command line and the top-level settings.
    ///
    /// `revision` is the `git:REF` at which to check the subject. A non-empty `requested_history`
    /// from the command line overrides the subject's `against`.
    pub(super) fn build_subject(
        &self,
        settings: &Settings,
        revision: Option<&Source>,
        requested_history: &[Source],
    ) -> Result<Subject, String> {
        let layers = [
            requested_history,
            &settings.against,
            &self.top_level.against,
        ];
        let against = layers
            .into_iter()
            .find(|sources| !sources.is_empty())
            .unwrap_or_default();
        if against.iter().filter_map(Source::locator).count() > 1 {
            let message = "only one topic or subject per history: give each a `[[subject]]`";
            return Err(message.to_owned());
        }

        // Developers rarely have access to the registry that CI asks, and their hook must still work.
        let inputs = &self.template.inputs;
        let skipped_registry = against.iter().filter_map(Source::locator).find(|locator| {
            inputs.staged
                && requested_history.is_empty()
                && !inputs.registries.has_address(locator, &inputs.environment)
        });
        let layers = match skipped_registry {
            Some(_) => SubjectLayers {
                command_line: &self.command_line,
                subject: &settings.without_broker(),
                top_level: &self.top_level.without_broker(),
                template: &self.template,
                against: &[],
            },
            None => SubjectLayers {
                command_line: &self.command_line,
                subject: settings,
                top_level: &self.top_level,
                template: &self.template,
                against,
            },
        };
        let mut subject =
            layers
                .combine(revision)
                .map_err(|error| match settings.subject_name() {
                    Some(name) => format!("{error} (subject `{name}`)"),
                    None => error.to_owned(),
                })?;
        subject.skipped_registry = skipped_registry.map(Locator::origin);
        Ok(subject)
    }
}

impl Settings {
    /// Returns this layer without the keys that only mean something with the versions of a topic.
    fn without_broker(&self) -> Self {
        Self {
            operation: None,
            checker: None,
            auto_update: None,
            ..self.clone()
        }
    }

    /// Looks up a `[[subject]]` by name. Names on the command line are parsed as paths.
    pub fn subject_named(&self, argument: &Source) -> Option<&Self> {
        let Source::Path(path) = argument else {
            return None;
        };
        // A module at the top is named `.`, but in a subdirectory, that argument must mean the subdirectory.
        if path == Path::new(".") {
            return None;
        }
        self.subjects()
            .find(|subject| subject.subject_name().map(Path::new) == Some(path))
    }

    /// Returns the paths in `against` of this top level and its subjects, except for those of sources: `proto` in
    /// `git:v1:proto`, or an `api/v1` that is both the baseline of `api/v2` and a subject of its own.
    fn saved_releases(&self) -> Arc<[PathBuf]> {
        let layers = || self.subjects().chain([self]);
        let location = |source| absolute_path(&place_of(source)?);
        let proposed = layers().flat_map(|layer| &layer.proposed);
        let sources: HashSet<_> = proposed.filter_map(location).collect();
        let above_sources: HashSet<_> = sources.iter().flat_map(|path| path.ancestors()).collect();

        let baselines = layers().flat_map(|layer| &layer.against);
        let releases = baselines.filter_map(|baseline| {
            let path = location(baseline)?;
            let is_in_sources = path.ancestors().any(|outer| sources.contains(outer));
            let is_earlier_state = is_in_sources && baseline.revision().is_some();
            (!is_earlier_state && !above_sources.contains(&*path)).then_some(path)
        });
        releases.collect()
    }

    /// Returns those of `outside_modules` that no `[[subject]]` of the user's overlaps either.
    fn paths_outside_subjects(&self) -> Arc<[PathBuf]> {
        let absolute = |path: &Path| absolute_path(&Path::new(".").join(path));
        let sources = self.subjects().flat_map(|subject| &subject.proposed);
        let checked = sources
            .filter_map(Source::path)
            .filter_map(absolute)
            .collect_vec();
        let overlaps = |path: &PathBuf| {
            checked
                .iter()
                .any(|other| path.starts_with(other) || other.starts_with(path))
        };
        let outside = self
            .outside_modules
            .iter()
            .filter_map(|path| absolute(path));
        outside.filter(|path| !overlaps(path)).collect()
    }

    /// Whether `proposed` contains `path` or one of its ancestors.
    pub fn proposes_around(&self, path: &Path) -> bool {
        let mut proposed = self.proposed.iter().filter_map(Source::path);
        proposed.any(|outer| is_within(path, outer))
    }
}

impl<'a> ChosenSubject<'a> {
    fn whole(settings: &'a Settings) -> Self {
        Self {
            settings,
            parts: None,
        }
    }
}

impl<'a> SubjectChoice<'a> {
    /// Adds a selected subject. If several arguments select it, it is checked once, and in full if
    /// any of them selects the whole subject.
    fn add(&mut self, found: &SubjectMatch<'a>, argument: &Source) {
        let settings = found.subject;
        let earlier = self
            .subjects
            .iter_mut()
            .find(|chosen| chosen.settings.name == settings.name);

        match (earlier, found.selected) {
            (None, Selected::Whole | Selected::Enclosed) => {
                self.subjects.push(ChosenSubject::whole(settings));
            }
            (None, Selected::Part) => {
                let parts = Some(vec![argument.clone()]);
                self.subjects.push(ChosenSubject { settings, parts });
            }
            (Some(earlier), Selected::Whole | Selected::Enclosed) => earlier.parts = None,
            (Some(earlier), Selected::Part) => {
                if let Some(parts) = &mut earlier.parts {
                    parts.push(argument.clone());
                }
            }
        }
    }
}

/// Whether a source is a plain path that is known not to exist.
fn is_missing_path(source: &Source) -> bool {
    let Source::Path(path) = source else {
        return false;
    };
    matches!(path.try_exists(), Ok(false))
}

/// Whether `argument` could be a misspelled subject name: a single word that is not a file.
fn looks_like_name(argument: &Source) -> bool {
    let Some(path) = argument.path() else {
        return false;
    };
    path.components().count() == 1 && !is_schema(path) && is_missing_path(argument)
}

/// Whether `path` is `outer`, or below it. Neither has to exist.
fn is_within(path: &Path, outer: &Path) -> bool {
    absolute_path(outer).is_some_and(|outer| path_below(&outer, path).is_some())
}

pub fn are_same_sources(some: &[Source], others: &[Source]) -> bool {
    let mut pairs = some.iter().zip(others);
    some.len() == others.len() && pairs.all(|(one, other)| is_same_source(one, other))
}

/// Whether two sources are equal, or are different paths to the same file or directory on disk.
fn is_same_source(one: &Source, other: &Source) -> bool {
    if one == other {
        return true;
    }
    match real_path(one) {
        Some(path) => real_path(other) == Some(path),
        None => false,
    }
}

/// Returns the canonical path of a source, or `None` if it is not on disk.
fn real_path(source: &Source) -> Option<PathBuf> {
    dunce::canonicalize(source.path()?).ok()
}

fn lies_in(inner: &Source, outer: &Source) -> bool {
    let places = place_of(inner).zip(place_of(outer));
    places.is_some_and(|(inner, outer)| is_within(&inner, &outer))
}
