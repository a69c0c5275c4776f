//! Finds the subjects that a command line asks for, and combines the layers of their settings.
//!
//! An argument such as `orders` can be the name of a `[[subject]]`, a path that a subject checks,
//! a part of that, or a schema that the settings file does not mention. [`Selection`] decides which
//! it is, and [`SubjectLayers`] which settings then apply.

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::layer::{NonBlank, Settings};
use crate::check::Subject;
use crate::model::{Broker, Exception, Level, Operation, Profile, Rule, Strategy};
use crate::source::{
    Inputs, Source, absolute_path, is_schema, path_below, place_of, repository_top,
};
use crate::wording;

const NEEDS_PULSAR: &str =
    "`--as`, `--checker`, their settings and `--format broker` require the profile `pulsar`";

/// The command line and the settings file of a run.
#[derive(Debug)]
pub struct Selection {
    /// The arguments that also have a key in the settings file. `proposed` holds the positional
    /// arguments, which may also be names of subjects.
    pub command_line: Settings,
    /// The top level of the settings file, which contains the `[[subject]]` tables.
    pub top_level: Settings,
    /// What every subject starts from: the arguments that have no key in the settings file. Its
    /// `broker` is only set by `--format broker`.
    pub template: Subject,
}

/// What the positional arguments of `check` ask for.
struct CheckArguments<'a> {
    /// The names of subjects, and schemas.
    sources: Vec<&'a Source>,
    /// A `git:REF` that says at which revision the subjects are checked.
    revision: Option<&'a Source>,
}

/// How much of a `[[subject]]` an argument selects.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Selected {
    /// All of it.
    Whole,
    /// Only the argument, which lies inside of it.
    Part,
    /// All of it, because it lies inside of the argument. The argument has other schemas, too.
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
    /// If only some of its files or directories are checked, they are listed here.
    parts: Option<Vec<Source>>,
}

impl Selection {
    /// Returns the subjects that `check` runs on. There is at least one.
    ///
    /// An argument selects a `[[subject]]` by its name, or by a path that overlaps with what it
    /// checks. Without arguments, every `[[subject]]` is selected. Arguments that lie in no subject
    /// are schemas, and together they form one more subject without a name.
    ///
    /// # Errors
    ///
    /// If a name is unknown, or the settings contradict each other.
    pub fn to_check(&self) -> Result<Vec<Subject>, String> {
        let arguments = self.split_arguments();

        let mut chosen = Vec::new();
        if arguments.sources.is_empty() {
            chosen.extend(self.configured_subjects().map(ChosenSubject::whole));
        }

        let mut unnamed = Settings::default();
        for argument in arguments.sources.into_iter().unique() {
            let matches = self.subjects_for(argument)?;
            if matches
                .iter()
                .all(|found| found.selected == Selected::Enclosed)
            {
                unnamed.proposed.push(argument.clone());
            }
            for found in matches {
                found.add_to(&mut chosen, argument);
            }
        }

        // If nothing is chosen, there are neither arguments nor configured subjects. The unnamed
        // subject then has no paths, which means that it checks the whole repository.
        if !unnamed.proposed.is_empty() || chosen.is_empty() {
            chosen.push(ChosenSubject::whole(&unnamed));
        }

        let mut subjects = Vec::new();
        for ChosenSubject { settings, parts } in chosen {
            let against = &self.command_line.against;
            let mut subject = self.build_subject(settings, arguments.revision, against)?;
            if let Some(parts) = parts {
                subject.inputs.proposed = parts;
            }
            subjects.push(subject);
        }
        Ok(subjects)
    }

    /// Returns the subject that `audit` runs on: a `history`, with the settings of the first
    /// `[[subject]]` that is checked against it, if there is one.
    ///
    /// # Errors
    ///
    /// If the settings contradict each other, or the strategy compares nothing.
    pub fn to_audit(&self, history: &[Source]) -> Result<Subject, String> {
        let no_settings = Settings::default();
        let settings = self
            .configured_subjects()
            .find(|subject| are_same_sources(&subject.against, history))
            .unwrap_or(&no_settings);
        let revision = None;
        let mut subject = self.build_subject(settings, revision, history)?;

        if let Some(strategy) = subject.strategy
            && strategy.directions().is_empty()
        {
            return Err(format!(
                "{strategy} compares nothing: choose another strategy"
            ));
        }
        if let [Source::Registry(locator)] = history {
            subject.name = Some(locator.name());
        }
        Ok(subject)
    }

    /// Whether every subject in the file is checked, and nothing else.
    pub fn selects_all_subjects(&self) -> bool {
        self.command_line.proposed.is_empty()
    }

    /// Returns the `[[subject]]` tables of the file.
    fn configured_subjects(&self) -> impl Iterator<Item = &Settings> {
        self.top_level.subjects()
    }

    fn has_configured_subjects(&self) -> bool {
        !self.top_level.subject.is_empty()
    }

    /// Separates a revision from the other arguments, as in `protoward check orders git:v2`.
    ///
    /// A `git:REF` only counts as a revision if it is the only one, and all other arguments are
    /// names of subjects. Otherwise, it is a schema like any other argument.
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

    /// Returns the subjects of the file that an argument means: the one with this name, or else all
    /// that overlap with this path. There are none if the argument is some other schema.
    ///
    /// Fails if the argument looks like a misspelled name: the file has subjects, but the argument
    /// matches none of them, and is a path that does not exist.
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
            let names = wording::list(self.configured_subjects().filter_map(name_of));
            return Err(format!(
                "`{argument}` is neither a subject nor a file: the subjects are {names}"
            ));
        }
        Ok(Vec::new())
    }

    /// Returns how much of a subject an argument selects that is not a name.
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

        // The whole subject is in the work tree, so it cannot stand for a path in a commit.
        argument.path()?;
        if is_inside {
            return Some(Selected::Whole);
        }

        // A history such as `--against old/` fits the argument, but not a subject somewhere in it.
        let mut paths = subject.proposed.iter().filter_map(Source::path);
        if Source::are_bare_revisions(&self.command_line.against)
            && paths.any(|path| is_within(path, &place))
        {
            return Some(Selected::Enclosed);
        }
        None
    }

    /// Whether a path is among the schemas of a subject. One without `proposed` has all of its
    /// repository.
    fn contains(&self, subject: &Settings, path: &Path) -> bool {
        if !subject.proposed.is_empty() {
            return subject.proposes_around(path);
        }
        let top = repository_top(&self.template.inputs.base);
        top.is_some() && top == repository_top(path)
    }

    /// Whether a file or directory in a subject can be checked without the rest.
    fn can_check_part_of(&self, subject: &Settings) -> bool {
        // The user has named an earlier version of just this part.
        let against = &self.command_line.against;
        if !Source::are_bare_revisions(against) {
            return true;
        }

        // A root message may be in another file, and only commits have a version of each path.
        let needs_root = !subject.root.is_empty() && self.command_line.root.is_empty();
        !needs_root && (!against.is_empty() || Source::are_bare_revisions(&subject.against))
    }

    /// Whether `source` is one of the schemas that a subject proposes. A subject without `proposed`
    /// checks the directory of the settings file.
    fn checks_source(&self, subject: &Settings, source: &Source) -> bool {
        if !subject.proposed.is_empty() {
            let mut proposed = subject.proposed.iter();
            return proposed.any(|proposed| is_same_source(proposed, source));
        }

        // A history such as `--against old/` may need a proposed path to compare with. This
        // subject has none, so the argument is checked as a part of it.
        if !self.command_line.against.is_empty() {
            return false;
        }
        let base = Source::Path(Path::new(".").join(&self.template.inputs.base));
        is_same_source(&base, source)
    }

    /// Combines the `settings` of one subject with the command line and the top of the file.
    ///
    /// `revision` is a `git:REF` at which the subject is checked. `requested_history` comes from
    /// the command line. Unless it is empty, it replaces the `against` of the subject.
    fn build_subject(
        &self,
        settings: &Settings,
        revision: Option<&Source>,
        requested_history: &[Source],
    ) -> Result<Subject, String> {
        let against = if requested_history.is_empty() {
            &settings.against
        } else {
            requested_history
        };
        if against.iter().filter_map(Source::locator).count() > 1 {
            let message = "a history has one topic or subject: give each its own `[[subject]]`";
            return Err(message.to_owned());
        }

        let layers = SubjectLayers {
            command_line: &self.command_line,
            subject: settings,
            top_level: &self.top_level,
            template: &self.template,
            against,
        };
        layers
            .combine(revision)
            .map_err(|error| match name_of(settings) {
                Some(name) => format!("{error} (subject `{name}`)"),
                None => error.to_owned(),
            })
    }
}

impl Settings {
    /// Returns the `[[subject]]` tables in the top level of a file.
    pub fn subjects(&self) -> impl Iterator<Item = &Self> {
        self.subject.iter().map(toml::Spanned::get_ref)
    }

    /// Returns the `[[subject]]` whose name is this argument. On the command line, a name looks
    /// like a path.
    pub fn subject_named(&self, argument: &Source) -> Option<&Self> {
        let Source::Path(path) = argument else {
            return None;
        };
        self.subjects()
            .find(|subject| name_of(subject).is_some_and(|name| path == Path::new(name)))
    }

    /// Whether `proposed` names this path, or a directory above it.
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

impl<'a> SubjectMatch<'a> {
    /// Adds what an argument selects. Several arguments can mean the same subject, which is still
    /// checked once.
    fn add_to(self, chosen: &mut Vec<ChosenSubject<'a>>, argument: &Source) {
        let name = &self.subject.name;
        let known = chosen.iter().position(|other| other.settings.name == *name);
        let index = known.unwrap_or_else(|| {
            chosen.push(ChosenSubject {
                settings: self.subject,
                parts: Some(Vec::new()),
            });
            chosen.len() - 1
        });

        let parts = &mut chosen[index].parts;
        if self.selected != Selected::Part {
            *parts = None;
        } else if let Some(parts) = parts {
            parts.push(argument.clone());
        }
    }
}

/// All that decides the settings of one subject.
struct SubjectLayers<'a> {
    /// The first layer, which takes precedence.
    command_line: &'a Settings,
    /// The second layer: a `[[subject]]` table.
    subject: &'a Settings,
    /// The last layer: the top level of the settings file.
    top_level: &'a Settings,
    /// The arguments that have no key in the settings file.
    template: &'a Subject,
    /// The history of the subject. A live registry in it changes some defaults.
    against: &'a [Source],
}

/// What one layer says that matters for the choice of the profile.
struct ProfileRequest {
    profile: Option<Profile>,
    /// Whether the layer asks what Pulsar's broker would do with the schema.
    asks_broker: bool,
}

impl SubjectLayers<'_> {
    /// Returns the subject with all settings that apply to it, checked at a `revision` if there is
    /// one. Fails if the settings contradict each other.
    fn combine(&self, revision: Option<&Source>) -> Result<Subject, &'static str> {
        let profile = self.profile()?;
        let broker = self.broker(profile);

        let operation = broker.and_then(|broker| broker.operation);
        if self.command_line.auto_update.is_some() && operation != Some(Operation::Register) {
            return Err("--no-auto-update requires `--as register`");
        }

        let proto_paths = self.first_set(|layer| layer.proto_path.clone());
        let inputs = Inputs {
            proposed: self.proposed(revision),
            against: self.against.to_vec(),
            exclude: self.exclude(),
            proto_paths: proto_paths.unwrap_or_default(),
            ..self.template.inputs.clone()
        };
        Ok(Subject {
            name: name_of(self.subject).map(str::to_owned),
            inputs,
            roots: self.roots(),
            strategy: self.strategy(),
            profile,
            levels: self.levels(),
            broker,
            exceptions: self.exceptions(),
            ..*self.template
        })
    }

    /// Chooses the profile, or returns `None` if no layer has a preference.
    ///
    /// A layer has a preference if it names a profile, or if it asks what Pulsar's broker would do.
    /// The first such layer decides. Asking the broker implies the profile `pulsar`, so it is an
    /// error together with any other profile.
    fn profile(&self) -> Result<Option<Profile>, &'static str> {
        for request in self.profile_requests() {
            if request.asks_broker {
                return match request.profile {
                    None | Some(Profile::Pulsar) => Ok(Some(Profile::Pulsar)),
                    Some(_) => Err(NEEDS_PULSAR),
                };
            }
            if request.profile.is_some() {
                return Ok(request.profile);
            }
        }
        Ok(None)
    }

    /// Returns what each layer says about the profile, in the order of precedence.
    fn profile_requests(&self) -> [ProfileRequest; 3] {
        let mut command_line = ProfileRequest {
            profile: self.command_line.profile,
            asks_broker: asks_broker(self.command_line) || self.template.broker.is_some(),
        };
        // An option such as `--as` must not silently switch a subject from its own profile to
        // `pulsar`. Taking over the subject's profile here makes that an error.
        if command_line.asks_broker && command_line.profile.is_none() {
            command_line.profile = self.subject.profile;
        }

        let mut subject = ProfileRequest {
            profile: self.subject.profile,
            asks_broker: asks_broker(self.subject),
        };
        // A check against a live topic uses `pulsar`, whatever the top of the file says.
        if self.is_against_topic() && subject.profile.is_none() {
            subject.profile = Some(Profile::Pulsar);
        }

        let top_level = ProfileRequest {
            profile: self.top_level.profile,
            asks_broker: asks_broker(self.top_level),
        };
        [command_line, subject, top_level]
    }

    /// Returns how Pulsar's broker is imitated, or `None` if it is not.
    ///
    /// Imitating it takes the profile `pulsar`, and either a layer that asks what the broker would
    /// do, or a live topic to check against.
    fn broker(&self, profile: Option<Profile>) -> Option<Broker> {
        if profile != Some(Profile::Pulsar) {
            return None;
        }
        let requests = self.profile_requests();
        let is_requested = requests.iter().any(|request| request.asks_broker);
        if !is_requested && !self.is_against_topic() {
            return None;
        }

        let mut operation = self.first_set(|layer| layer.operation);
        if operation.is_none() && self.is_against_topic() {
            operation = Some(Operation::Register);
        }
        Some(Broker {
            operation,
            checker: self.first_set(|layer| layer.checker).unwrap_or_default(),
            no_auto_update: self.first_set(|layer| layer.auto_update) == Some(false),
        })
    }

    /// Returns the schemas that the subject proposes. With a `commit` such as `git:v2`, they are
    /// read from that commit: `order.proto` becomes `git:v2:order.proto`.
    fn proposed(&self, commit: Option<&Source>) -> Vec<Source> {
        let proposed = &self.subject.proposed;
        if let Some(commit) = commit
            && let Some(revision) = commit.bare_revision()
        {
            // A subject without paths checks all schemas of the commit.
            if proposed.is_empty() {
                return vec![commit.clone()];
            }
            let at_revision = proposed.iter().map(|source| source.at_revision(revision));
            return at_revision.collect();
        }
        proposed.clone()
    }

    /// Returns the patterns to leave out: those on the command line, followed by those of the
    /// subject or, if it has no `exclude`, those at the top of the file.
    fn exclude(&self) -> Vec<String> {
        let mut patterns = self.command_line.exclude.clone().unwrap_or_default();
        let of_subject = self.subject.exclude.as_ref();
        if let Some(configured) = of_subject.or(self.top_level.exclude.as_ref()) {
            patterns.extend_from_slice(configured);
        }
        patterns
    }

    /// Returns the root messages of the command line or else of the subject, each once.
    fn roots(&self) -> Vec<String> {
        let roots = if self.command_line.root.is_empty() {
            &self.subject.root
        } else {
            &self.command_line.root
        };
        roots.iter().unique().cloned().collect()
    }

    /// Returns the strategy, if one is set. The top of the file does not apply to a live registry,
    /// which is asked for its own strategy instead.
    fn strategy(&self) -> Option<Strategy> {
        let has_registry = self.against.iter().any(|source| source.locator().is_some());
        if has_registry {
            return self.command_line.strategy.or(self.subject.strategy);
        }
        self.first_set(|layer| layer.strategy)
    }

    /// Returns the levels of single rules from all layers. The last entry for a rule counts, so the
    /// command line comes last.
    fn levels(&self) -> Vec<(&'static Rule, Level)> {
        let mut levels = self.top_level.rules.clone();
        levels.extend_from_slice(&self.subject.rules);
        levels.extend_from_slice(&self.command_line.rules);
        levels
    }

    /// Returns the `[[allow]]` entries of the subject, and then those at the top of the file.
    fn exceptions(&self) -> Vec<Exception> {
        let entries = self.subject.allow.iter().chain(&self.top_level.allow);
        entries
            .map(|entry| entry.get_ref().to_exception())
            .collect()
    }

    /// Returns the value of a key from the first layer that sets it.
    fn first_set<T>(&self, key: impl Fn(&Settings) -> Option<T>) -> Option<T> {
        let layers = [self.command_line, self.subject, self.top_level];
        layers.into_iter().find_map(key)
    }

    fn is_against_topic(&self) -> bool {
        self.against.iter().any(Source::is_topic)
    }
}

/// Whether a layer asks what Pulsar's broker would do, by setting `as` or `checker`.
fn asks_broker(layer: &Settings) -> bool {
    layer.operation.is_some() || layer.checker.is_some()
}

fn name_of(subject: &Settings) -> Option<&str> {
    subject.name.as_ref().map(|NonBlank(name)| name.as_str())
}

/// Whether a source is a plain path that is known not to exist.
fn is_missing_path(source: &Source) -> bool {
    let Source::Path(path) = source else {
        return false;
    };
    matches!(path.try_exists(), Ok(false))
}

/// Whether an argument is a single word that names no file, as a misspelled subject does.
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

/// Whether two lists have the same sources in the same order.
fn are_same_sources(some: &[Source], others: &[Source]) -> bool {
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

/// Returns the absolute path of a source without symbolic links, or `None` if it is not on disk.
fn real_path(source: &Source) -> Option<PathBuf> {
    source.path()?.canonicalize().ok()
}
