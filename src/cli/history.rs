//! Reads the earlier versions of a schema, and writes the results of commands about a whole history.

use std::collections::{BTreeSet, HashSet};
use std::io::Read;
use std::path::Path;

use super::args::HistoryArgs;
use super::output::files_of;
use super::{Streams, Terminal};
use crate::compare::{Contract, Encoding};
use crate::exit::Exit;
use crate::history::Strategy;
use crate::notes;
use crate::report::text;
use crate::source::{
    Input, InputError, Options, Proposed, Repositories, all_schemas, avro_files, is_git_without_path,
    load_history_of, version_name,
};

/// The versions of a schema.
#[derive(Default)]
pub(super) struct History {
    /// Oldest first. A version that could not be read keeps its place, so that an older one is never treated as the latest.
    pub(super) versions: Vec<Result<Input, InputError>>,
    /// Files that could not be read, and whose place in the order is unknown.
    pub(super) errors: Vec<InputError>,
    pub(super) notes: Vec<String>,
    /// Whether there are no versions because the proposed schema is new.
    pub(super) is_new: bool,
}

impl History {
    /// Reads a history, and adds what was read and skipped to `log`.
    pub(super) fn read(
        args: &[String],
        proposed: Proposed<'_>,
        options: &Options<'_>,
        log: &mut Vec<String>,
    ) -> Self {
        let mut out = Self::default();
        for arg in args {
            let loaded = match load_history_of(arg, proposed, options) {
                Ok(loaded) => loaded,
                Err(error) => {
                    out.versions.push(Err(error));
                    continue;
                }
            };
            for input in loaded.inputs.iter().flatten() {
                let version = input.version.map_or(String::new(), |version| format!(" (version {version})"));
                log.push(format!("existing: {}{version}", input.label.trim_end_matches(':')));
                log.extend(input.notes.iter().map(|note| format!("note: {note}")));
            }
            log.extend(loaded.skipped.iter().map(|(name, reason)| format!("skipped: {name}: {reason}")));
            if loaded.restarts {
                for version in out.versions.drain(..) {
                    let label = version.map_or_else(|error| error.input, |input| input.label);
                    log.push(format!("skipped: {label}: before the last deleted version"));
                }
            }
            out.versions.extend(loaded.inputs);
            out.errors.extend(loaded.errors);
            out.notes.extend(loaded.notes);
            out.is_new |= loaded.is_new;
        }
        out.notes.extend(out.out_of_order());
        let mut seen = HashSet::new();
        out.notes.retain(|note| seen.insert(note.clone()));
        out
    }

    /// Reads the history of `audit` and `matrix`. Also returns what was read and skipped.
    pub(super) fn from_args(args: &HistoryArgs, stdin: &mut dyn Read) -> Result<(Self, Vec<String>), String> {
        if args.encoding == Encoding::Json && !args.root.is_empty() {
            return Err(
                "--encoding json compares files, but topics contain binary data: leave out --root".to_owned()
            );
        }
        let mut log = Vec::new();
        // `git:REF` without a path means the whole repository.
        let is_everything = args.versions.iter().any(|arg| is_git_without_path(arg));
        let everything = is_everything.then(|| all_schemas(Path::new("."), &Repositories::default()).ok());
        let options = args.inputs.options(stdin);
        let everything = everything.flatten();
        let proposed = Proposed { argument: everything.as_deref(), ..Proposed::default() };
        let mut history = Self::read(&args.versions, proposed, &options, &mut log);
        let first_versions =
            history.versions.iter().flatten().filter(|it| it.names_its_root() && it.version == Some(0));
        if let [one, other] = first_versions.take(2).collect::<Vec<_>>()[..] {
            return Err(format!(
                "`{}` and `{}` both contain a version 0: name one topic at a time",
                one.label, other.label
            ));
        }
        history.notes.extend(exclude(&args.exclude, history.versions.iter_mut().flatten()));
        history.notes.extend(history.unchecked(args.contract));
        history.notes.extend(history.only_latest());
        if is_everything && !avro_files(&options).is_empty() {
            history.notes.push(
                "only `.proto` files are compared; for an Avro schema, name its file: `git:REF:order.avsc`"
                    .to_owned(),
            );
        }
        args.output.refuse_overwrite(&[history.files(), args.versions.clone()].concat())?;
        if !args.root.is_empty() && history.errors.is_empty() {
            refuse_useless_root("--root", &history.versions)?;
        }
        Ok((history, log))
    }

    /// Adds a note for each Avro version that affects values, even if readers can read them, and for an invalid default.
    pub(super) fn add_avro_notes(&mut self, strategy: Strategy) {
        let stored = self.versions.iter().flatten().filter(|input| input.names_its_root());
        let schemas: Vec<_> = stored.filter_map(|input| input.topic(None).ok()).collect();
        self.notes.extend(notes::blocked_registration(&schemas));
        for pair in schemas
            .windows(2)
            .filter(|pair| pair[1].schema_type().is_avro() || pair[1].components().is_some())
        {
            let found = notes::of_topic(&pair[1], &pair[..1], &BTreeSet::new(), strategy.readers());
            let found = found.iter().filter(|note| note.kind == Some(notes::AVRO_VALUES_AFFECTED));
            let version = version_name(&pair[1].label, pair[1].version);
            self.notes.extend(found.map(|note| format!("{version} affects values: {}", note.message)));
        }
    }

    /// A note if the version numbers start again, as in the responses for two topics.
    fn out_of_order(&self) -> Option<String> {
        let numbered: Vec<&Input> =
            self.versions.iter().flatten().filter(|it| it.version.is_some()).collect();
        let pair = numbered.windows(2).find(|pair| pair[0].version >= pair[1].version)?;
        let [first, second] = [pair[0], pair[1]].map(|it| version_name(&it.label, it.version));
        Some(format!(
            "{second} is treated as newer than {first}: name the oldest version first, and only one topic at a time"
        ))
    }

    /// A note if these schemas do not show what happens to values.
    pub(super) fn unchecked(&self, contract: Contract) -> Option<String> {
        let latest =
            self.versions.iter().flatten().rfind(|input| input.names_its_root())?.topic(None).ok()?;
        let is_legacy =
            latest.components().into_iter().flatten().chain([&latest]).any(|it| it.schema_type().is_legacy());
        let why = match contract {
            Contract::Pulsar => "by default, brokers accept any change to a legacy PROTOBUF schema",
            Contract::Wire => {
                "a legacy PROTOBUF schema is compared by Avro's rules, although the data is Protobuf"
            }
        };
        is_legacy.then(|| format!("{why}; to find out what happens to values, compare the `.proto` files"))
    }

    /// A note if the only version is not the first one, as in a response with the latest version.
    pub(super) fn only_latest(&self) -> Option<String> {
        let [Ok(only)] = &self.versions[..] else { return None };
        let is_from_pulsar =
            only.names_its_root() && only.topic(None).is_ok_and(|schema| schema.data().is_some());
        // Pulsar counts from 0, but the names of files usually start with 1.
        let first = u64::from(!is_from_pulsar || !version_name(&only.label, only.version).ends_with(')'));
        let how = if is_from_pulsar { ": `pulsar-admin schemas get --all-version`" } else { "" };
        let number = only.version.filter(|number| *number > first)?;
        Some(format!("the history contains only version {number}; if there are earlier ones, add them{how}"))
    }

    /// All files, whether they could be read or not.
    pub(super) fn files(&self) -> Vec<String> {
        let unread = self.errors.iter().map(|error| error.input.clone());
        self.versions.iter().flat_map(files_of).chain(unread).collect()
    }

    pub(super) fn all_errors(&self) -> impl Iterator<Item = InputError> {
        let unread = self.versions.iter().filter_map(|version| version.as_ref().err());
        unread.chain(&self.errors).flat_map(InputError::each)
    }
}

/// Leaves out packages and paths. Returns a note for each pattern that matches none.
pub(super) fn exclude<'a>(patterns: &[String], inputs: impl Iterator<Item = &'a mut Input>) -> Vec<String> {
    let mut is_used = vec![false; patterns.len()];
    for input in inputs {
        for (pattern, is_used) in patterns.iter().zip(&mut is_used) {
            *is_used |= input.exclude(pattern);
        }
    }
    let unused = patterns.iter().zip(is_used).filter(|(_, is_used)| !is_used);
    unused
        .map(|(pattern, _)| {
            if pattern.contains('/') {
                format!("no path matches `{pattern}`, so it excludes nothing")
            } else {
                format!(
                    "no package matches `{pattern}`, so it excludes nothing; a path needs a `/`, and starts at the top of the repository"
                )
            }
        })
        .collect()
}

/// Returns an error if a root message was chosen, but every input specifies its own.
pub(super) fn refuse_useless_root<'a>(
    option: &str,
    inputs: impl IntoIterator<Item = &'a Result<Input, InputError>>,
) -> Result<(), String> {
    let mut inputs = inputs.into_iter().peekable();
    let is_useless =
        inputs.peek().is_some() && inputs.all(|input| input.as_ref().is_ok_and(Input::names_its_root));
    if is_useless {
        return Err(format!("{option} cannot be used: every input specifies its own root message"));
    }
    Ok(())
}

/// Writes the result of `audit` or `matrix`, and inputs that could not be read to standard error.
pub(super) fn write(
    result: &[u8],
    log: &[String],
    errors: &[&InputError],
    exit: Exit,
    args: &HistoryArgs,
    streams: &mut Streams<'_>,
    terminal: Terminal,
) -> Exit {
    let style = args.output.stderr_style(terminal);
    let mut details = Vec::new();
    // Writing to memory cannot fail.
    if args.output.verbose {
        let _ = text::write_log(log, &mut details);
    }
    for error in errors {
        let _ = text::write_error(error, style, &mut details);
    }
    args.output.write(&details, result, exit, streams)
}
