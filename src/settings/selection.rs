//! Finds the subjects that a command line asks for.
//!
//! An argument such as `orders` can be the name of a `[[subject]]`, a path that a subject checks,
//! a part of that, or a schema that the settings file does not mention. [`Selection`] decides which
//! it is, and [`SubjectLayers`] which settings then apply.

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::layer::Settings;
use super::precedence::SubjectLayers;
use crate::check::Subject;
use crate::lang::is_schema;
use crate::source::{Source, place_of};
use crate::vfs::{absolute_path, path_below, repository_top};
use crate::wording;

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

/// What the arguments of `check` have selected so far.
#[derive(Default)]
struct SubjectChoice<'a> {
    /// The `[[subject]]` tables, each once.
    subjects: Vec<ChosenSubject<'a>>,
    /// The arguments with schemas that belong to no `[[subject]]`.
    other_schemas: Vec<Source>,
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
        let choice = self.choose(arguments.sources)?;
        let mut chosen = choice.subjects;
        let unnamed = Settings {
            proposed: choice.other_schemas,
            ..Settings::default()
        };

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

    /// Finds out what each argument selects. No arguments select all subjects of the file.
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
            let names = wording::list(
                self.configured_subjects()
                    .filter_map(Settings::subject_name),
            );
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
        let is_in_work_tree = argument.path().is_some();
        if !is_in_work_tree {
            return None;
        }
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

        // The root message of the subject may be in another file.
        let uses_own_root = !subject.root.is_empty() && self.command_line.root.is_empty();
        if uses_own_root {
            return false;
        }

        // Only a history of whole commits has a version of each path.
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
            .map_err(|error| match settings.subject_name() {
                Some(name) => format!("{error} (subject `{name}`)"),
                None => error.to_owned(),
            })
    }
}

impl Settings {
    /// Returns the `[[subject]]` whose name is this argument. On the command line, a name looks
    /// like a path.
    pub fn subject_named(&self, argument: &Source) -> Option<&Self> {
        let Source::Path(path) = argument else {
            return None;
        };
        self.subjects()
            .find(|subject| subject.subject_name().map(Path::new) == Some(path))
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

impl<'a> SubjectChoice<'a> {
    /// Adds a subject that an argument selects. Several arguments can mean the same subject, which
    /// is still checked once: as a whole if any of them asks for that.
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

/// Returns the absolute path of a source without symlinks, or `None` if it is not on disk.
fn real_path(source: &Source) -> Option<PathBuf> {
    dunce::canonicalize(source.path()?).ok()
}
