//! What to check, against what, and how.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::super::args::Check;
use super::super::history::{History, refuse_useless_root};
use super::super::unknown_strategy;
use crate::compare::{Contract, Encoding};
use crate::config::{Config, Settings, SubjectConfig};
use crate::history::{
    AcceptedBreak, Checker, Note, Operation, Strategy, Subject, files, report_unknown_types, roots, strategy,
    topic,
};
use crate::notes;
use crate::report::Format;
use crate::source::{
    FileSet, Input, InputError, InputType, MaxSize, Options, Stdin, is_git_without_path, is_hook,
    moved_source, range_start, revision_of, under, untracked_source, version_name, with_changed_avro,
};

/// The help for a denied note that only older versions lead to.
const RELEASED: &str =
    "if a later version already contains this change, undoing it may break that version: accept it instead";

/// Proposed schemas that share a history and settings.
#[derive(Clone)]
pub(super) struct Job {
    /// The subject in `protoward.toml`.
    pub(super) name: Option<String>,
    pub(super) proposed: Vec<String>,
    pub(super) against: Vec<String>,
    /// Which commit `against` is, if the user did not name it.
    pub(super) compared_with: Option<String>,
    /// Whether the schemas are all those in the repository.
    pub(super) is_everything: bool,
    /// What to say about the schemas besides the result.
    pub(super) notes: Vec<Note>,
    /// The directories whose changed Avro schemas were added to `proposed`.
    pub(super) avro_directories: Vec<String>,
    root: Vec<String>,
    /// Not a [`Strategy`], because registries report an unknown one as a finding.
    strategy: String,
    pub(super) operation: Option<Operation>,
    checker: Checker,
    pub(super) contract: Contract,
    pub(super) encoding: Encoding,
    /// Patterns for packages and paths to leave out.
    pub(super) exclude: Vec<String>,
    /// The kinds of notes that fail the check, or `notes` for all.
    deny: Vec<&'static str>,
    auto_update: bool,
    /// Whether to compare the root message as a registry does, even if the user names none.
    pub(super) is_topic: bool,
    pub(super) proto_paths: Vec<PathBuf>,
    /// The directory of `protoward.toml`.
    base: PathBuf,
    input_type: Option<InputType>,
    max_size: MaxSize,
    pub(super) staged: bool,
    pub(super) allow: Vec<AcceptedBreak>,
    /// Whether no option overrides the settings in `protoward.toml`.
    pub(super) is_as_configured: bool,
}

impl Job {
    pub(super) fn from_subject(subject: &SubjectConfig, args: &Check, config: &Config, base: &Path) -> Self {
        let (own, defaults) = (&subject.settings, &config.defaults);
        let settings = Settings {
            strategy: own.strategy.or(defaults.strategy),
            operation: own.operation.or(defaults.operation),
            checker: own.checker.or(defaults.checker),
            contract: own.contract.or(defaults.contract),
            encoding: own.encoding.or(defaults.encoding),
            exclude: own.exclude.clone().or_else(|| defaults.exclude.clone()),
            auto_update: own.auto_update.or(defaults.auto_update),
            proto_path: own.proto_path.clone().or_else(|| defaults.proto_path.clone()),
            deny: own.deny.clone().or_else(|| defaults.deny.clone()),
        };
        let proposed = subject.proposed.iter().map(|path| under(base, path)).collect();
        let mut job = Self::new(args, proposed, &settings, base);
        job.name = Some(subject.name.clone());
        if args.against.is_empty() {
            job.against = subject.against.iter().map(|path| under(base, path)).collect();
        }
        if args.root.is_empty() {
            job.root.clone_from(&subject.root);
        }
        job.allow.clone_from(&subject.allow);
        job
    }

    /// Options on the command line take precedence over `settings`.
    pub(super) fn new(args: &Check, proposed: Vec<String>, settings: &Settings, base: &Path) -> Self {
        let configured = settings.proto_path.iter().flatten();
        let configured = configured.map(|(path, _)| PathBuf::from(under(base, path)));
        let proto_paths = match &args.inputs.proto_path[..] {
            [] => configured.collect(),
            paths => paths.to_vec(),
        };
        // Settings that imitate the broker give way to `--contract wire`.
        let is_pulsar = args.contract != Some(Contract::Wire);
        let operation = args.operation.or(settings.operation.filter(|_| is_pulsar));
        let checker = args.checker.or(settings.checker.filter(|_| is_pulsar));
        let strategy = settings.strategy.unwrap_or(Strategy::Full).name();
        Self {
            name: None,
            proposed: without_duplicates(proposed),
            against: args.against.clone(),
            compared_with: None,
            is_everything: false,
            notes: Vec::new(),
            avro_directories: Vec::new(),
            root: without_duplicates(args.root.clone()),
            strategy: args.strategy.clone().unwrap_or_else(|| strategy.to_owned()),
            operation,
            checker: checker.unwrap_or_default(),
            contract: args.contract.or(settings.contract).unwrap_or_default(),
            encoding: args.encoding.or(settings.encoding).unwrap_or_default(),
            exclude: [&args.exclude[..], settings.exclude.as_deref().unwrap_or_default()].concat(),
            deny: [&args.deny[..], settings.deny.as_deref().unwrap_or_default()].concat(),
            auto_update: !args.no_auto_update && settings.auto_update.unwrap_or(true),
            is_topic: operation.is_some() || checker.is_some() || args.format == Format::Broker,
            proto_paths,
            base: base.to_owned(),
            input_type: args.inputs.input_type,
            max_size: args.inputs.max_input_size,
            staged: args.staged,
            allow: Vec::new(),
            is_as_configured: args.against.is_empty()
                && args.strategy.is_none()
                && args.checker.is_none()
                && args.contract.is_none()
                && args.operation.is_none()
                && args.root.is_empty(),
        }
    }

    /// Adds the changed Avro schemas of directories that are compared with their versions in git.
    pub(super) fn add_changed_avro(&mut self, options: &Options<'_>) -> Result<(), InputError> {
        if !self.root.is_empty()
            || self.input_type.is_some()
            || !self.against.iter().all(|arg| is_git_without_path(arg))
        {
            return Ok(());
        }
        let (mut all, mut notes) = (Vec::new(), Vec::new());
        for arg in &self.proposed {
            let found = with_changed_avro(arg, &self.against, self.staged, &mut notes, options)?;
            self.avro_directories.extend(found.as_ref().map(|_| arg.trim_start_matches("tree:").to_owned()));
            all.extend(found.unwrap_or_else(|| vec![arg.clone()]));
        }
        self.proposed = without_duplicates(all);
        self.notes.extend(notes.into_iter().map(Note::about_run));
        Ok(())
    }

    /// The options for reading inputs.
    pub(super) fn options<'a>(&self, stdin: Stdin<'a>) -> Options<'a> {
        Options {
            proto_paths: self.proto_paths.clone(),
            base: self.base.clone(),
            input_type: self.input_type,
            max_size: self.max_size,
            stdin,
            ..Options::default()
        }
    }

    /// Whether root messages are compared, and not all messages.
    pub(super) fn is_about_topics(&self) -> bool {
        self.is_topic || !self.root.is_empty()
    }

    /// All inputs, before `--staged` changes them.
    pub(super) fn inputs(&self) -> impl Iterator<Item = &String> {
        self.proposed.iter().chain(&self.against)
    }

    /// Returns an error if a root message was chosen, but every input specifies its own.
    pub(super) fn refuse_useless_root(
        &self,
        proposed: &[Result<Input, InputError>],
        histories: &[History],
    ) -> Result<(), String> {
        if self.root.is_empty() || histories.iter().any(|history| !history.errors.is_empty()) {
            return Ok(());
        }
        let existing = histories.iter().flat_map(|history| &history.versions);
        let Some(name) = &self.name else {
            return refuse_useless_root("--root", proposed.iter().chain(existing));
        };
        refuse_useless_root(&format!("a root for subject `{name}`"), proposed.iter().chain(existing))
            .map_err(|error| format!("{error}; remove `root`, or name the subjects that `--root` is for"))
    }

    /// Returns an error for an unknown strategy if there is no schema whose check could report it.
    pub(super) fn refuse_unknown_strategy(&self) -> Result<(), String> {
        if self.proposed.is_empty() && self.strategy.parse::<Strategy>().is_err() {
            return Err(unknown_strategy(&self.strategy));
        }
        Ok(())
    }

    /// Checks a proposed schema, and adds what users should know about the inputs.
    pub(super) fn check(&self, proposed: &Input, history: &History) -> Result<Vec<Subject>, String> {
        // Only a broker sees an unknown strategy.
        let is_stored = || proposed.topic(None).is_ok_and(|schema| schema.data().is_some());
        if self.strategy.parse::<Strategy>().is_err() && !is_stored() {
            return Err(unknown_strategy(&self.strategy));
        }
        let mut subjects = self.compare(proposed, history);
        // Topics that share a type have the same notes about it.
        let mut seen = HashSet::new();
        for subject in &mut subjects {
            let mut is_new = |note: &Note| seen.insert((note.kind, note.element.clone()));
            subject.notes.retain(|note| note.kind.is_none() || is_new(note));
            subject.skip_used_numbers(history.versions.iter().flatten().flat_map(Input::pools));
            subject.add_errors(history.all_errors());
            subject.compared_with = self.compared_with.clone().or_else(|| self.merge_base(history));
            subject.notes.extend(history.notes.iter().map(Note::about_run));
            if subject.findings.is_empty() || self.contract == Contract::Wire {
                subject.notes.extend(history.unchecked(self.contract).map(Note::about_run));
            }
            let may_be_registered =
                self.operation == Some(Operation::Register) && !subject.findings.is_empty();
            if may_be_registered || self.strategy.parse().is_ok_and(Strategy::is_transitive) {
                subject.notes.extend(history.only_latest().map(Note::about_run));
            }
            subject.notes.extend(self.strategy_note(history).map(Note::about_run));
            let is_new = history.is_new || self.against.is_empty();
            if history.versions.is_empty() && history.errors.is_empty() && !is_new && self.operation.is_none()
            {
                subject.add_errors([self.nothing_to_compare_with()]);
            }
        }
        if let Some(first) = subjects.first_mut()
            && let Some(name) = &self.name
            && proposed.files().is_some_and(|files| files.pool().files.is_empty())
        {
            let text = format!(
                "the schemas of `{name}` were deleted: if nothing uses them any more, also remove this subject from protoward.toml"
            );
            first.notes.push(Note::about_run(text));
        }
        if let (Some(files), Some(first)) = (proposed.files(), subjects.first_mut()) {
            if is_hook() && !self.staged {
                first.notes.extend(untracked_import(proposed));
            }
            let known = first.notes.len();
            report_unknown_types(files, &self.scope(history), first);
            let errors = first
                .errors
                .iter_mut()
                .filter(|error| error.kind == "missing-type")
                .map(|error| &mut error.help);
            let mut helps = errors.chain(first.notes.get_mut(known).map(|note| &mut note.help));
            if self.staged
                && let Some(help) = helps.next()
            {
                *help = unstaged_import(files).or(help.take());
            }
        }
        if !self.deny.is_empty() && !proposed.names_its_root() {
            self.add_older_notes(proposed, history, &mut subjects);
        }
        Ok(subjects)
    }

    /// Compares the files, or each topic that was asked for, and marks denied notes.
    fn compare(&self, proposed: &Input, history: &History) -> Vec<Subject> {
        let mut inputs = history.versions.iter().flatten().chain([proposed]);
        let mut subjects: Vec<Subject> = match self.strategy.parse::<Strategy>() {
            _ if !self.root.is_empty() => {
                self.root.iter().map(|root| self.check_topic(proposed, history, Some(root))).collect()
            }
            Ok(strategy) if !self.is_topic && !inputs.any(Input::names_its_root) => {
                // If the latest version could not be read, no older one takes its place.
                let is_compared = strategy.directions().is_empty() || !self.scope(history).is_empty();
                let existing: Vec<&Input> =
                    history.versions.iter().flatten().filter(|_| is_compared).collect();
                vec![files::check(proposed, &existing, strategy, self.contract, self.encoding)]
            }
            _ => vec![self.check_topic(proposed, history, None)],
        };
        let is_denied = |kind| self.deny.iter().any(|denied| *denied == "notes" || *denied == kind);
        for note in subjects.iter_mut().flat_map(|subject| &mut subject.notes) {
            note.is_denied = note.kind.is_some_and(is_denied);
        }
        subjects
    }

    /// Notes are about changes since the latest version. But denied ones count as breaks, so a transitive strategy looks for them in
    /// the older versions, too.
    fn add_older_notes(&self, proposed: &Input, history: &History, subjects: &mut [Subject]) {
        let versions = self.scope(history);
        let Some(strategy) = self.strategy.parse().ok().filter(|_| versions.len() > 1).map(Strategy::name)
        else {
            return;
        };
        let single = Self { strategy: strategy.trim_end_matches("_TRANSITIVE").to_owned(), ..self.clone() };
        // Compared with the last version that had it, a reused number looks like a rename.
        let key = |note: &Note| {
            (note.kind.filter(|_| !note.reuses_number() && !note.is_rename()), note.element.clone())
        };
        let mut reported: HashSet<_> = subjects.iter().flat_map(Subject::denied_notes).map(key).collect();
        let mut earlier =
            History { versions: versions.into_iter().cloned().map(Ok).collect(), ..History::default() };
        while earlier.versions.pop().is_some()
            && let Some(Ok(version)) = earlier.versions.last()
        {
            let name = version_name(&version.label, version.version);
            for (subject, found) in subjects.iter_mut().zip(single.compare(proposed, &earlier)) {
                let new = found.denied_notes().filter(|note| reported.insert(key(note)));
                subject.notes.extend(new.map(|note| Note {
                    message: format!("compared with {name}, {}", note.message),
                    help: if note.is_about_reserving() {
                        note.help.clone()
                    } else {
                        Some(RELEASED.to_owned())
                    },
                    ..note.clone()
                }));
            }
        }
    }

    /// A schema without files, if the proposed one was deleted since the revision to compare with. Otherwise, returns the error with
    /// what to do about it.
    pub(super) fn resolve_missing(
        &self,
        proposed: &str,
        error: &InputError,
        history: &History,
        options: &Options<'_>,
    ) -> Result<Input, InputError> {
        let error = error.clone();
        let existed =
            history.versions.last().is_some_and(|last| last.as_ref().is_ok_and(|it| it.files().is_some()));
        if !["missing-file", "no-schema"].contains(&error.kind) {
            return Err(error);
        }
        if let Some(against) = self.against.last().filter(|last| existed && is_git_without_path(last)) {
            match moved_source(proposed, against, options)? {
                Some([old, new]) => {
                    return Err(error.help(format!("use the new path: `{old}` was moved to `{new}`")));
                }
                None if !self.is_about_topics() => {
                    return Ok(Input::without_files(proposed.strip_prefix("git::./").unwrap_or(proposed)));
                }
                None => {}
            }
        }
        let has_suggestion = error.help.as_ref().is_some_and(|help| help.ends_with('?'));
        if self.name.is_none() || has_suggestion {
            return Err(error);
        }
        Err(error.help(match revision_of(proposed) {
            Some(_) => "if this subject was added later, name the others: `protoward check NAME… git:REF`",
            None => "correct the path in protoward.toml, or remove the subject",
        }))
    }

    /// Whether it is fine if the repository has no `.proto` files: in a hook, which must not block other commits.
    pub(super) fn may_be_empty(&self) -> bool {
        self.is_everything && (self.staged || is_hook())
    }

    /// A note if the strategy and the history do not fit, so that fewer versions are compared than the user probably expects.
    fn strategy_note(&self, history: &History) -> Option<String> {
        if self.strategy.parse().is_ok_and(Strategy::is_transitive) {
            let text = "`_TRANSITIVE` has no effect with a single old version; to compare with all releases, add `--against 'git:v*'`";
            return (self.compared_with.is_some() && !history.versions.is_empty()).then(|| text.to_owned());
        }
        let start = range_start(self.against.last()?).filter(|_| history.versions.len() > 1)?;
        Some(format!(
            "only the last commit of the range is compared; use `git:{start}` for the first, or a `_TRANSITIVE` strategy for all"
        ))
    }

    /// Which commit `git:main...` means.
    fn merge_base(&self, history: &History) -> Option<String> {
        let ([against], [Ok(base)]) = (&self.against[..], &history.versions[..]) else { return None };
        let branch = against.strip_prefix("git:")?.strip_suffix("...")?;
        Some(format!("{}, where this branch left {branch}", version_name(&base.label, None)))
    }

    fn nothing_to_compare_with(&self) -> InputError {
        let history = self.against.join(" ");
        let register = match self.contract {
            Contract::Pulsar => "; Pulsar's registry accepts it: `--as register`",
            Contract::Wire => "",
        };
        let help =
            format!("for a first version, leave out `--against` or `against` to compare with git{register}");
        InputError::new("empty-history", &history, "there is no version to compare with").help(help)
    }

    /// The versions that the strategy compares.
    fn scope<'h>(&self, history: &'h History) -> Vec<&'h Input> {
        strategy::scope(&self.strategy, self.operation, &history.versions).iter().flatten().collect()
    }

    fn check_topic(&self, proposed: &Input, history: &History, root: Option<&str>) -> Subject {
        let all: Vec<&Input> = history.versions.iter().flatten().collect();
        let roots::Topic { existing: registered, proposed: implied, .. } =
            roots::Topic::new(proposed, &all, root);
        let mut found = roots::Topic::new(proposed, &self.scope(history), root);
        // A version that is not compared may still name the root message.
        found.proposed = found.proposed.or_else(|error| implied.or(Err(error)));
        let mut subject = match &found.proposed {
            Err(error) => self.unread(&proposed.label, error, history),
            Ok(proposed) => {
                let check = topic::TopicCheck {
                    strategy: &self.strategy,
                    proposed,
                    existing: &found.existing,
                    registered: &registered,
                    is_first: history.errors.is_empty() && history.versions.is_empty(),
                    operation: self.operation,
                    checker: self.checker,
                    contract: self.contract,
                    auto_update: self.auto_update,
                };
                let mut subject = check.run();
                // A consumer does not change the schema, and the root-name checker compares only names.
                if self.operation != Some(Operation::Consume)
                    && self.checker == Checker::Advanced
                    && !subject.comparisons.is_empty()
                    && history.versions.last().is_some_and(Result::is_ok)
                {
                    let reported = subject.findings.iter().map(|finding| &*finding.element).collect();
                    let readers = self.strategy.parse().map(Strategy::readers).unwrap_or_default();
                    subject.notes.extend(notes::of_topic(proposed, &registered, &reported, readers));
                    subject.notes.extend(notes::blocked_registration(&registered).map(Note::about_run));
                }
                subject
            }
        };
        let name = found.proposed.ok().as_ref().and_then(topic::root_name);
        subject.root = name.or(root.map(str::to_owned));
        subject.version = proposed.version;
        subject.add_errors(found.errors.iter().flat_map(InputError::each));
        subject
    }

    /// The result for a proposed schema that could not be read.
    pub(super) fn unread(&self, proposed: &str, error: &InputError, history: &History) -> Subject {
        let mut subject = Subject::new(proposed, &self.strategy);
        subject.operation = self.operation.unwrap_or(Operation::Test);
        subject.checker = self.checker;
        subject.contract = self.contract;
        subject.root = self.root.first().cloned();
        subject.add_errors(error.each());
        subject.add_errors(history.all_errors());
        subject
    }
}

/// What to do if a staged file imports one that is not staged.
fn unstaged_import(files: &FileSet) -> Option<String> {
    let imports = files.pool().files.iter().flat_map(|file| &file.imports).filter(|import| import.is_missing);
    let imports: Vec<&str> = imports.map(|import| &*import.path).collect();
    let path = untracked_source(|path, _| imports.iter().any(|import| path.ends_with(import)))?;
    Some(format!("`{path}` exists, but is not staged: run `git add {path}`"))
}

/// In a hook, a file in the working tree may import one that will not be committed.
fn untracked_import(proposed: &Input) -> Option<Note> {
    let files: HashSet<&str> = proposed.paths().into_iter().collect();
    let path = untracked_source(|_, path| files.contains(path))?;
    Some(Note::about_run(format!("`{path}` is imported, but git does not track it: run `git add {path}`")))
}

fn without_duplicates(mut items: Vec<String>) -> Vec<String> {
    let mut seen = HashSet::new();
    items.retain(|item| seen.insert(item.clone()));
    items
}
