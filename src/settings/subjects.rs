//! Finds the subjects that a command line asks for, and combines the layers of their settings.

use std::path::Path;

use itertools::Itertools;

use super::layer::{NonBlank, Settings};
use crate::check::{AcceptedBreak, Subject};
use crate::model::{Broker, Operation, Outcome, Profile, Report, Status};
use crate::source::{Inputs, Source};
use crate::wording;

const NEEDS_PULSAR: &str =
    "`--as`, `--checker`, their settings and `--format broker` require the profile `pulsar`";

/// The options and the settings file of a run.
#[derive(Debug)]
pub struct Selection {
    /// The options that can also be in the file. Their `proposed` may name subjects.
    pub options: Settings,
    /// The top of the file.
    pub file: Settings,
    /// The other options: what all subjects have in common. If it has a broker, the options ask about one.
    pub common: Subject,
}

/// An `[[allow]]` entry that matches no finding.
#[derive(Clone, Debug)]
pub struct UnusedEntry {
    pub entry: AcceptedBreak,
    /// Whether it is certain that no check needs the entry.
    pub is_obsolete: bool,
}

impl Selection {
    /// The subjects whose names or paths are on the command line, or all of them. Other arguments are schemas. A single `git:REF`
    /// beside the names says at which revision the subjects are checked.
    ///
    /// # Errors
    ///
    /// If a name is unknown, or the settings contradict each other.
    pub fn to_check(&self) -> Result<Vec<Subject>, String> {
        let (revisions, names): (Vec<&Source>, Vec<_>) = self
            .options
            .proposed
            .iter()
            .partition(|it| it.bare_revision().is_some());
        let is_name = |name: &&Source| self.configured().any(|it| has_name(it, name));
        let are_names = !self.file.subject.is_empty() && names.iter().all(is_name);
        let (revision, arguments) = match revisions[..] {
            [only] if are_names => (Some(only), names),
            _ => (None, self.options.proposed.iter().collect()),
        };
        let mut chosen: Vec<&Settings> =
            self.configured().filter(|_| arguments.is_empty()).collect();
        let mut schemas = Vec::new();
        for argument in arguments {
            let found = self.subjects_of(argument)?;
            schemas.extend(
                (found.is_empty() && !schemas.contains(argument)).then(|| argument.clone()),
            );
            chosen.extend(found);
        }
        let others = Settings {
            proposed: schemas,
            ..Settings::default()
        };
        chosen.extend((chosen.is_empty() || !others.proposed.is_empty()).then_some(&others));
        let chosen = chosen.into_iter().unique_by(|subject| &subject.name);
        chosen
            .map(|settings| self.subject(settings, revision, &self.options.against))
            .collect()
    }

    /// A history, with the settings of the first subject that has it.
    ///
    /// # Errors
    ///
    /// If the settings contradict each other.
    pub fn to_audit(&self, history: &[Source]) -> Result<Subject, String> {
        let has_history = |it: &[Source]| {
            it.len() == history.len()
                && it
                    .iter()
                    .zip(history)
                    .all(|(one, other)| is_same(one, other))
        };
        let own = self.configured().find(|it| has_history(&it.against));
        let subject = self.subject(own.unwrap_or(&Settings::default()), None, history)?;
        if let Some(strategy) = subject.strategy.filter(|it| it.directions().is_empty()) {
            return Err(format!(
                "{strategy} compares nothing: choose another strategy"
            ));
        }
        let name = if let [Source::Registry(only)] = history {
            Some(only.name())
        } else {
            subject.name
        };
        Ok(Subject { name, ..subject })
    }

    fn configured(&self) -> impl Iterator<Item = &Settings> {
        self.file.subject.iter().map(toml::Spanned::get_ref)
    }

    /// The subject with a name, or else those that check a path.
    fn subjects_of(&self, argument: &Source) -> Result<Vec<&Settings>, String> {
        if let Some(subject) = self
            .configured()
            .find(|subject| has_name(subject, argument))
        {
            return Ok(vec![subject]);
        }
        let has_against = !self.options.against.is_empty();
        let whole = Source::Path(Path::new(".").join(&self.common.inputs.base));
        let has_path = |subject: &&Settings| match &subject.proposed[..] {
            // `--against` may need a path, which a subject for the whole repository lacks.
            [] => !has_against && is_same(&whole, argument),
            proposed => proposed.iter().any(|it| is_same(it, argument)),
        };
        let found: Vec<_> = self.configured().filter(has_path).collect();
        // With `--against`, the path may have been deleted.
        let is_missing = !has_against
            && matches!(argument, Source::Path(it) if matches!(it.try_exists(), Ok(false)));
        if found.is_empty() && !self.file.subject.is_empty() && is_missing {
            let names = wording::list(
                self.configured()
                    .filter_map(|it| Some(&it.name.as_ref()?.0)),
            );
            return Err(format!(
                "`{argument}` is neither a subject nor a file: the subjects are {names}"
            ));
        }
        Ok(found)
    }

    /// `against` is what the command line has. A live registry replaces the strategy at the top of the file, and a topic the profile.
    fn subject(
        &self,
        own: &Settings,
        at: Option<&Source>,
        against: &[Source],
    ) -> Result<Subject, String> {
        let against = if against.is_empty() {
            &own.against
        } else {
            against
        };
        let registries = against.iter().filter_map(Source::locator).count();
        if registries > 1 {
            return Err(
                "a history has one topic or subject: give each its own `[[subject]]`".to_owned(),
            );
        }
        let Self {
            options,
            file,
            common,
        } = self;
        let layers = [options, own, file];
        let name = own.name.clone().map(|NonBlank(name)| name);
        let of_subject = name
            .as_ref()
            .map_or(String::new(), |name| format!(" (subject `{name}`)"));
        let chosen = self.asked(own, against.iter().any(Source::is_topic));
        let (profile, broker) = chosen.map_err(|error| format!("{error}{of_subject}"))?;
        let proposed = match (at, at.and_then(Source::bare_revision)) {
            (Some(whole), _) if own.proposed.is_empty() => vec![whole.clone()],
            (_, Some(revision)) => own
                .proposed
                .iter()
                .map(|source| source.at_revision(revision))
                .collect(),
            _ => own.proposed.clone(),
        };
        let excluded = [
            options.exclude.as_ref(),
            own.exclude.as_ref().or(file.exclude.as_ref()),
        ];
        let inputs = Inputs {
            proposed,
            against: against.to_vec(),
            exclude: excluded.into_iter().flatten().flatten().cloned().collect(),
            proto_paths: layers
                .iter()
                .find_map(|it| it.proto_path.clone())
                .unwrap_or_default(),
            ..common.inputs.clone()
        };
        let roots = if options.root.is_empty() {
            &own.root
        } else {
            &options.root
        };
        Ok(Subject {
            name,
            inputs,
            roots: roots.iter().unique().cloned().collect(),
            strategy: options
                .strategy
                .or(own.strategy)
                .or(file.strategy.filter(|_| registries == 0)),
            profile,
            levels: layers
                .iter()
                .rev()
                .flat_map(|it| it.rules.iter().copied())
                .collect(),
            broker,
            accepted: [&own.accepted[..], &file.accepted].concat(),
            ..*common
        })
    }

    /// The broker needs the profile `pulsar`. The first layer that names a profile or asks the broker decides between them, except
    /// that the options cannot silently change the profile of a subject.
    fn asked(
        &self,
        own: &Settings,
        is_topic: bool,
    ) -> Result<(Option<Profile>, Option<Broker>), &str> {
        let Self {
            options,
            file,
            common,
        } = self;
        let layers = [options, own, file];
        let asks = |layer: &Settings| layer.operation.is_some() || layer.checker.is_some();
        let asks = [
            asks(options) || common.broker.is_some(),
            asks(own),
            asks(file),
        ];
        let of_subject = own.profile.or(is_topic.then_some(Profile::Pulsar));
        let named = [
            options.profile.or(own.profile.filter(|_| asks[0])),
            of_subject,
            file.profile,
        ];
        let profile = match named
            .into_iter()
            .zip(asks)
            .find(|(profile, asks)| profile.is_some() || *asks)
        {
            Some((None | Some(Profile::Pulsar), true)) => Some(Profile::Pulsar),
            Some((_, true)) => return Err(NEEDS_PULSAR),
            decisive => decisive.and_then(|(profile, _)| profile),
        };
        let operation = layers
            .iter()
            .find_map(|it| it.operation)
            .or(is_topic.then_some(Operation::Register));
        let checker = layers.iter().find_map(|it| it.checker).unwrap_or_default();
        let no_auto_update = layers.iter().find_map(|it| it.auto_update) == Some(false);
        let is_asked = profile == Some(Profile::Pulsar) && (is_topic || asks.contains(&true));
        let broker = is_asked.then_some(Broker {
            operation,
            checker,
            no_auto_update,
        });
        if options.auto_update.is_some()
            && broker.and_then(|it| it.operation) != Some(Operation::Register)
        {
            return Err("--no-auto-update requires `--as register`");
        }
        Ok((profile, broker))
    }

    /// Whether every subject in the file is checked, and nothing else.
    pub fn is_everything(&self) -> bool {
        self.options.proposed.is_empty()
    }

    /// The entries for one element that match no finding, and whether each is certain to be obsolete. With other options than the file
    /// has, it is normal that some are unused.
    pub fn unused_entries(&self, report: &Report) -> Vec<UnusedEntry> {
        let Settings {
            profile,
            strategy,
            operation,
            checker,
            against,
            root,
            proposed,
            ..
        } = &self.options;
        let Settings {
            rules,
            exclude,
            proto_path,
            ..
        } = &self.options;
        let asks_otherwise =
            profile.is_some() || strategy.is_some() || operation.is_some() || checker.is_some();
        let sees_otherwise =
            !rules.is_empty() || exclude.is_some() || proto_path.is_some() || !root.is_empty();
        let reads_otherwise = !against.is_empty() || proposed.iter().any(|it| it.path().is_none());
        if asks_otherwise || sees_otherwise || reads_otherwise || !report.errors.is_empty() {
            return Vec::new();
        }
        let top = self
            .is_everything()
            .then(|| (&self.file, report.outcomes.iter().collect()));
        let own = self.configured().map(|subject| {
            let is_its =
                |outcome: &&Outcome| outcome.name.as_ref() == subject.name.as_ref().map(|it| &it.0);
            (
                subject,
                report.outcomes.iter().filter(is_its).collect::<Vec<_>>(),
            )
        });
        // An entry may be about something that could not be compared.
        let is_complete = |it: &&Outcome| {
            let is_decided = it
                .findings
                .iter()
                .all(|finding| finding.status != Status::Undecided);
            is_decided && it.errors.is_empty() && !it.comparisons.is_empty()
        };
        let (checked, mut unused) = (
            own.filter(|(_, outcomes)| !outcomes.is_empty()).chain(top),
            Vec::new(),
        );
        for (settings, outcomes) in checked.filter(|(_, outcomes)| outcomes.iter().all(is_complete))
        {
            let entries = settings
                .accepted
                .iter()
                .filter(|it| it.is_unused(&outcomes));
            unused.extend(entries.map(|entry| UnusedEntry {
                entry: entry.clone(),
                is_obsolete: entry.is_obsolete(&outcomes),
            }));
        }
        unused
    }
}

fn has_name(subject: &Settings, argument: &Source) -> bool {
    matches!((&subject.name, argument), (Some(NonBlank(name)), Source::Path(path)) if *path == Path::new(name))
}

fn is_same(one: &Source, other: &Source) -> bool {
    let real = |source: &Source| source.path()?.canonicalize().ok();
    one == other || real(one).is_some_and(|path| real(other) == Some(path))
}
