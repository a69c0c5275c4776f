//! `protoward check`: reads proposed schemas and their histories, checks them, and writes reports.

mod job;
mod jobs;
mod progress;

use std::collections::HashSet;
use std::mem;
use std::path::{Path, PathBuf, absolute};
use std::sync::{Arc, mpsc};

use super::args::Check;
use super::history::{History, exclude};
use super::output::{self, files_of, refuse_overwrite};
use super::{Streams, Terminal, usage_error};
use crate::compare::{Contract, Encoding};
use crate::exit::Exit;
use crate::history::{Note, Operation, Report, Subject, Verdict, accept, files};
use crate::parallel;
use crate::report::{self, Format, Style, text};
use crate::source::{
    Changes, Input, InputError, Options, Proposed, RepoPaths, Repositories, Stdin, is_ci,
    is_git_without_path, load_proposed, prepare_history, readable, staged, staged_if_tracked,
};
use job::Job;
use jobs::{Jobs, is_path};
use progress::Progress;

/// The reason why nothing was checked.
enum Error {
    Usage(String),
    /// At least one mistake in `protoward.toml`.
    Settings(Vec<InputError>),
}

/// The result of a job.
struct Outcome {
    report: Report,
    /// The files that were read.
    files: Vec<String>,
    /// Those among them that are only imported, and declare more than what was compared.
    partly_compared: HashSet<String>,
}

impl From<String> for Error {
    fn from(message: String) -> Self {
        Self::Usage(message)
    }
}

impl From<InputError> for Error {
    fn from(error: InputError) -> Self {
        Self::Settings(vec![error])
    }
}

pub(super) fn run(args: &Check, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let result = check(args, streams, terminal).or_else(|error| match error {
        Error::Usage(message) => Err(message),
        Error::Settings(errors) => {
            let mut subject = Subject::new(&errors[0].input, "");
            subject.add_errors(errors);
            Ok((Report { subjects: vec![subject], ..Report::default() }, Vec::new()))
        }
    });
    let is_safe = |(_, files): &(Report, Vec<String>)| refuse_overwrite(outputs(args), files);
    match result.and_then(|result| is_safe(&result).map(|()| result.0)) {
        Ok(mut report) => {
            let paths = Arc::new(RepoPaths::here());
            report.subjects.iter_mut().for_each(|subject| subject.repo_paths = Arc::clone(&paths));
            let exit = write_report(&report, args, streams, terminal);
            // The process ends, which frees a large report faster than dropping it.
            mem::forget(report);
            exit
        }
        Err(message) => usage_error(&message, streams),
    }
}

/// The files to write, each with its option.
fn outputs(args: &Check) -> impl Iterator<Item = (&'static str, &PathBuf)> {
    let reports = args.report.iter().map(|(_, path)| ("--report", path));
    args.output.file.iter().map(|path| ("--output", path)).chain(reports)
}

/// Returns the report, and all files that were read.
fn check(
    args: &Check,
    streams: &mut Streams<'_>,
    terminal: Terminal,
) -> Result<(Report, Vec<String>), Error> {
    let options = Options::default();
    let jobs = Jobs::new(args, &options)?;
    refuse_conflicts(args, &jobs)?;
    // In CI, all changes are committed.
    let changes = if args.affected && !is_ci() { jobs.changes(args.staged)? } else { None };
    let mut report = Report::default();
    let mut files: Vec<String> = jobs.file.iter().cloned().collect();
    let mut covered = Vec::new();
    let shows_progress = terminal.stderr && !args.output.quiet;
    for result in run_jobs(&jobs.all, changes.as_ref(), options.repositories, streams, shows_progress) {
        let Outcome { report: found, files: read, partly_compared } = result?;
        covered.extend(read.iter().filter(|file| !partly_compared.contains(*file)).cloned());
        report.subjects.extend(found.subjects);
        report.log.extend(found.log);
        files.extend(read);
    }
    report.separate_numbers();
    let unused = accept(&mut report.subjects, &jobs.allow);
    if let Some(first) = report
        .subjects
        .first_mut()
        .filter(|_| args.proposed.is_empty() && jobs.all.iter().all(|job| job.is_as_configured))
    {
        first.notes.extend(unused);
    }
    if args.proposed.is_empty()
        && !args.affected
        && jobs.all.iter().all(|job| job.name.is_some())
        && let Some(first) = report.subjects.first_mut()
    {
        first.notes.extend(jobs.uncovered(&covered));
    }
    for subject in &mut report.subjects {
        let asks_broker = subject.operation != Operation::Test || args.format == Format::Broker;
        if asks_broker && subject.findings.iter().any(|finding| finding.allowed.is_some()) {
            subject.notes.push(Note::about_run(
                "the broker does not know about accepted breaks, and still rejects them",
            ));
        }
    }
    // Directories with only Avro schemas have no subject unless one was edited.
    for note in
        jobs.all.iter().filter(|job| job.proposed.is_empty() && !args.output.quiet).flat_map(|job| &job.notes)
    {
        let _ = writeln!(streams.stderr, "note: {}", note.message.escape_debug());
    }
    if report.subjects.is_empty() && !args.output.quiet {
        let why = match (args.affected, args.staged) {
            (false, _) if jobs.all.iter().any(|job| job.proposed.is_empty()) => "no Avro schema was edited",
            (false, _) => "the repository has no schemas",
            (true, true) => "no subject has staged changes",
            (true, false) => "no subject has uncommitted changes; for commits, leave out `--affected`",
        };
        // If stderr is closed, nobody can see the message.
        let _ = writeln!(streams.stderr, "note: nothing to check: {why}");
    }
    Ok((report, files))
}

/// Returns an error if options conflict.
fn refuse_conflicts(args: &Check, jobs: &Jobs) -> Result<(), String> {
    jobs.all.iter().try_for_each(Job::refuse_unknown_strategy)?;
    if args.no_auto_update && jobs.all.iter().any(|job| job.operation != Some(Operation::Register)) {
        return Err("--no-auto-update requires `--as register`".to_owned());
    }
    let subject =
        |job: &Job| job.name.as_ref().map_or(String::new(), |name| format!(" for subject `{name}`"));
    if let Some(job) = jobs.all.iter().find(|job| job.is_topic && job.contract == Contract::Wire) {
        if args.operation.is_some() || args.checker.is_some() || args.format == Format::Broker {
            return Err("--as, --checker and --format broker require `--contract pulsar`".to_owned());
        }
        let setting = if job.operation.is_some() { "as" } else { "checker" };
        let contract = format!("`contract = \"pulsar\"`{}", subject(job));
        return Err(format!("`{setting}` in protoward.toml requires {contract}"));
    }
    if let Some(job) = jobs.all.iter().find(|job| job.encoding == Encoding::Json && job.is_about_topics()) {
        let help = "use `--encoding binary`, or `encoding = \"binary\"` in protoward.toml";
        return Err(format!("Protobuf topics contain binary data, not JSON: {help}{}", subject(job)));
    }
    if args.affected && jobs.file.is_none() {
        return Err("--affected selects subjects of protoward.toml, but there is no such file".to_owned());
    }
    for (at, (_, output)) in outputs(args).enumerate() {
        if outputs(args).take(at).any(|(_, other)| absolute(other).ok() == absolute(output).ok()) {
            return Err(format!("two reports would be written to `{}`", output.display()));
        }
    }

    match jobs.all.iter().flat_map(|job| &job.proposed).find(|arg| !is_path(arg)) {
        Some(arg) if args.staged => Err(format!("--staged requires paths in the working tree, not `{arg}`")),
        _ => Ok(()),
    }
}

/// Runs all jobs, in parallel if there are several, and returns their results in order.
fn run_jobs(
    jobs: &[Job],
    changes: Option<&Changes>,
    repositories: Repositories,
    streams: &mut Streams<'_>,
    shows_progress: bool,
) -> Vec<Result<Outcome, String>> {
    if let [job] = jobs {
        let options = Options { repositories, ..job.options(Stdin::new(streams.stdin)) };
        return vec![run_job(job, changes, &options, true)];
    }
    let run = |job: &Job| run_job(job, changes, &job.options(Stdin::default()), false);
    if !parallel::is_available() || rayon::current_num_threads() == 1 {
        // With a single thread, waiting for other jobs would never end.
        return jobs.iter().map(run).collect();
    }
    let mut progress = Progress::new(jobs.len(), shows_progress);
    let mut results: Vec<_> = jobs.iter().map(|_| None).collect();
    rayon::in_place_scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        for (at, job) in jobs.iter().enumerate() {
            let sender = sender.clone();
            scope.spawn(move |_| {
                // The receiver lives until all senders are dropped.
                let _ = sender.send((at, run(job)));
            });
        }
        drop(sender);
        for (at, result) in receiver {
            results[at] = Some(result);
            progress.step(streams.stderr);
        }
    });
    progress.clear(streams.stderr);
    results.into_iter().flatten().collect()
}

fn run_job(
    job: &Job,
    changes: Option<&Changes>,
    options: &Options<'_>,
    is_last: bool,
) -> Result<Outcome, String> {
    let (mut proposed, mut against) = (job.proposed.clone(), job.against.clone());
    if job.staged {
        proposed = proposed.iter().map(|path| staged(path)).collect();
        // Files that are not in git, such as a registry's response, are read from the working tree.
        against = against.into_iter().map(|arg| staged_if_tracked(&arg, options).unwrap_or(arg)).collect();
    }
    if let Some(changes) = changes {
        // If an import is missing, a change may be the reason.
        let is_incomplete = |input: &Input| {
            let mut imports =
                input.files().into_iter().flat_map(|it| &it.pool().files).flat_map(|file| &file.imports);
            imports.any(|import| import.is_missing && changes.touch_name(&import.written))
        };
        let is_changed = |arg: &String| match load_proposed(arg, options) {
            Ok(input) => is_incomplete(&input) || input.paths().into_iter().any(|file| changes.touch(file)),
            Err(_) => true,
        };
        if !job.inputs().any(|arg| changes.touch(arg)) && !proposed.iter().any(is_changed) {
            let name = job.name.as_deref().unwrap_or_default();
            let log = vec![format!("skipped: {name}: no changes")];
            let report = Report { log, ..Report::default() };
            return Ok(Outcome {
                report,
                files: job.inputs().cloned().collect(),
                partly_compared: HashSet::new(),
            });
        }
    }
    let (histories, inputs, log) = read(job, &proposed, &against, options);
    let read = histories.iter().flat_map(History::files).chain(inputs.iter().flat_map(files_of));
    let files = read.chain(job.inputs().cloned()).collect();
    job.refuse_useless_root(&inputs, &histories)?;
    let mut report = Report { log, ..Report::default() };
    // There is one history for all proposed schemas, or one for each.
    for ((path, input), history) in proposed.iter().zip(&inputs).zip(histories.iter().cycle()) {
        let mut subjects = match input {
            Ok(input) => job.check(input, history)?,
            Err(error) if error.kind == "no-schema" && history.versions.is_empty() && job.may_be_empty() => {
                continue;
            }
            Err(error) => vec![job.unread(path, error, history)],
        };
        for subject in &mut subjects {
            let has_several = job.proposed.len() > 1;
            subject.name = job.name.clone().or_else(|| has_several.then(|| subject.proposed.clone()));
        }
        report.subjects.append(&mut subjects);
    }
    if !job.avro_directories.is_empty() {
        remove_repeated(&mut report.subjects);
    }
    if let Some(first) = report.subjects.first_mut() {
        first.notes.extend(job.notes.iter().cloned());
    }
    let unused = accept(&mut report.subjects, &job.allow);
    // With other options, it is normal that some accepted breaks are not found.
    if let Some(first) = report.subjects.first_mut().filter(|_| job.is_as_configured) {
        first.notes.extend(unused);
    }
    let has_coverage = job.name.is_some() && report.subjects.iter().any(|subject| subject.files > 0);
    let mut partly_compared = HashSet::new();
    for (input, history) in inputs.iter().zip(histories.iter().cycle()).filter(|_| has_coverage) {
        let latest = history.versions.iter().flatten().next_back().and_then(Input::files);
        if let Some(files) = input.iter().find_map(Input::files) {
            partly_compared.extend(files::partly_compared(files, latest.map(Arc::as_ref)));
        }
    }
    if is_last {
        // The process ends soon, which frees large schemas faster than dropping them.
        mem::forget((histories, inputs));
    }
    Ok(Outcome { report, files, partly_compared })
}

/// Avro schemas that share a type have the same findings about it. Keeps the first, and drops subjects that only repeat others.
fn remove_repeated(subjects: &mut Vec<Subject>) {
    let mut seen = HashSet::new();
    let mut kept: Vec<Subject> = Vec::new();
    for mut subject in subjects.drain(..) {
        let had_findings = !subject.findings.is_empty();
        subject.findings.retain(|it| {
            it.location
                .as_ref()
                .is_none_or(|at| seen.insert((at.file.clone(), it.element.clone(), it.message())))
        });
        subject.notes.retain(|it| {
            it.location
                .as_ref()
                .is_none_or(|at| seen.insert((at.file.clone(), String::new(), it.message.clone())))
        });
        match kept.last_mut() {
            Some(last) if had_findings && subject.findings.is_empty() && subject.errors.is_empty() => {
                last.notes.append(&mut subject.notes);
            }
            _ => kept.push(subject),
        }
    }
    *subjects = kept;
}

/// Reads histories and proposed schemas. Also returns what was read and skipped.
fn read(
    job: &Job,
    proposed: &[String],
    against: &[String],
    options: &Options<'_>,
) -> (Vec<History>, Vec<Result<Input, InputError>>, Vec<String>) {
    // `git:REF` means the path of the proposed schema, so each schema has its own history.
    let histories = if against.iter().any(|arg| is_git_without_path(arg)) { proposed.len() } else { 1 };
    let read_histories = |options: &Options<'_>, inputs: &[Result<Input, InputError>]| {
        let mut log = Vec::new();
        let read = |(at, path): (usize, &String)| {
            let files = inputs.get(at).and_then(|input| Some(&**input.as_ref().ok()?.files()?));
            History::read(
                against,
                Proposed { argument: Some(path), files, is_checked: true },
                options,
                &mut log,
            )
        };
        (proposed.iter().enumerate().take(histories).map(read).collect::<Vec<_>>(), log)
    };
    let read_proposed =
        |options: &Options<'_>| proposed.iter().map(|path| load_proposed(path, options)).collect::<Vec<_>>();
    let may_skip_files = matches!(against, [only] if is_git_without_path(only))
        && !proposed.iter().all(|arg| Path::new(arg).is_file());
    let reads_stdin = proposed.iter().chain(against).any(|arg| arg == "-");
    let ((mut histories, mut log), mut inputs) = if may_skip_files && !job.is_about_topics() {
        for path in proposed {
            prepare_history(&against[0], path, options);
        }
        // The proposed files show which old ones are needed.
        let inputs = read_proposed(options);
        (read_histories(options, &inputs), inputs)
    } else if !reads_stdin && proposed.iter().any(|arg| is_large(arg)) {
        parallel::join(
            true,
            || read_histories(&job.options(Stdin::default()), &[]),
            || read_proposed(options),
        )
    } else {
        (read_histories(options, &[]), read_proposed(options))
    };
    for ((path, input), history) in proposed.iter().zip(&mut inputs).zip(histories.iter().cycle()) {
        if let Err(error) = input {
            *input = job.resolve_missing(path, error, history, options);
        }
    }
    let existing = histories.iter_mut().flat_map(|history| &mut history.versions);
    let notes = exclude(&job.exclude, existing.chain(&mut inputs).flatten());
    // The settings for all subjects may name packages of others.
    if let Some(first) = histories.first_mut().filter(|_| job.name.is_none()) {
        first.notes.extend(notes);
    }
    for input in inputs.iter().flatten() {
        log.push(format!("proposed: {}", readable(&input.label)));
        log.extend(input.notes.iter().map(|note| format!("note: {note}")));
    }
    (histories, inputs, log)
}

/// Whether an argument names a directory or a large file.
fn is_large(arg: &str) -> bool {
    let metadata = Path::new(arg.strip_prefix("tree:").unwrap_or(arg)).metadata();
    metadata.is_ok_and(|found| found.is_dir() || found.len() > 100_000)
}

/// Writes the report in all formats that were asked for.
fn write_report(report: &Report, args: &Check, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let style = args.output.stderr_style(terminal);
    let mut details = Vec::new();
    // Writing to memory cannot fail.
    if args.output.verbose {
        let _ = text::write_details(report, &mut details);
    }
    // Reports in these formats contain the errors. They are printed, too, if the report goes to a file.
    if !matches!(args.format, Format::Github | Format::Short) || args.output.file.is_some() {
        let _ = text::write_errors(report, style, &mut details);
    }
    if args.format == Format::Broker && !args.output.quiet {
        let _ = text::write_notes(report, style, &mut details);
        if report.subjects.iter().any(|subject| subject.name.is_some()) {
            // The broker's lines do not name their topics.
            let _ = text::write_summary(report, style, &mut details);
        }
    }
    if args.format == Format::Short && !args.output.quiet {
        let _ = report::short::write_run_notes(report, style, &mut details);
    }
    let exit = exit(report);
    let result = render(args.format, report, args.output.style(terminal));
    let mut out = args.output.write(&details, &result, exit, streams);
    if args.output.verbose {
        // If stderr is closed, nobody can see the entries.
        let _ = text::write_accepting_entries(report, streams.stderr);
    }
    for (format, path) in &args.report {
        let style = terminal.style(args.output.color, false, args.output.quiet);
        let written = output::save(&render(*format, report, style), path, exit, streams);
        if written != exit {
            out = written;
        }
    }
    out
}

fn render(format: Format, report: &Report, style: Style) -> Vec<u8> {
    let mut out = Vec::new();
    // Writing to memory cannot fail.
    let _ = report::write(format, report, style, &mut out);
    out
}

/// Breaking changes take precedence. Errors come before undecided comparisons only if nothing could be compared.
pub(super) fn exit(report: &Report) -> Exit {
    let subjects = &report.subjects;
    let has_errors = subjects.iter().any(|subject| !subject.errors.is_empty());
    let has_findings = subjects.iter().any(|subject| subject.open_findings().next().is_some());
    let is_denied = subjects.iter().any(|subject| subject.denied_notes().next().is_some());
    if report.verdict() == Verdict::Incompatible || is_denied {
        Exit::Incompatible
    } else if has_errors && !subjects.iter().any(Subject::is_compared) {
        Exit::Usage
    } else if has_findings {
        Exit::Undecided
    } else if has_errors {
        Exit::Usage
    } else {
        Exit::Compatible
    }
}
