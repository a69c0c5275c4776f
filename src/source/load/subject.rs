//! Loads all jobs of a subject.

use std::path::Path;
use std::sync::Arc;

use itertools::Itertools;

use super::loaded::Loaded;
use super::readings::ReadingLoader;
use super::{accept_files, links};
use crate::history::{History, LoadedVersion, Notes};
use crate::lang::Mode;
use crate::model::{Diagnostics, ErrorKind, InputError, Origin, Result, is_test_or_third_party};
use crate::source::arguments::{Inputs, LoadOptions, Source};
use crate::source::context::LoadContext;
use crate::source::plan::{Job, Plan};
use crate::vfs::buf::is_enforced_by_buf;

/// Loads the subject at `index`.
pub fn load(plan: &Plan, index: usize, options: LoadOptions<'_>, mode: Mode) -> Loaded {
    let subject = &plan.subjects[index];
    let inputs = &subject.inputs;
    let mut context = LoadContext::with_exclusions(inputs, Arc::clone(&subject.exclusions));
    context.loader.options.hints.needs_commit_files =
        subject.jobs.iter().any(Job::has_sources_in_git);
    let arguments = inputs
        .proposed
        .iter()
        .chain(&inputs.against)
        .filter_map(Source::path);
    let mut loaded = Loaded {
        diagnostics: subject.diagnostics.clone().deduplicated(),
        files: arguments.map(Path::to_owned).collect(),
        ..Loaded::default()
    };

    let job_loader = ReadingLoader::new(&context, options, mode, plan);
    for (job, mut files) in subject.jobs.iter().zip(subject.files_by_job()) {
        let mut history = job_loader.load(job);
        files.retain(|file| !history.unread_files.contains(file));
        history.changed_files = files.into();
        let errors = errors_in_buf_modules(job, &history);
        history.notes.diagnostics.extend(errors);
        loaded.log.append(&mut history.notes.log);
        loaded
            .files
            .extend(history.versions.iter().flat_map(LoadedVersion::paths));
        let history = match mode {
            Mode::Check => Ok(history),
            Mode::Audit => auditable(history, inputs),
        };
        match history {
            Ok(history) => loaded.histories.extend(history.split_by_group()),
            Err(errors) => loaded.diagnostics.extend(errors),
        }
    }
    if mode == Mode::Check {
        loaded.uncompared_files = uncompared_files(plan, index, &context);
    }
    // Jobs that share an existing version each log it.
    loaded.log = loaded.log.into_iter().unique().collect();

    if let Err(error) = accept_files::load(
        &context,
        options.find_rule,
        &mut loaded,
        subject.base.as_ref(),
    ) {
        loaded.diagnostics.push(error);
    }
    loaded
}

/// Returns the errors of changed files that would only be skipped as third-party code, although buf checks them.
fn errors_in_buf_modules(job: &Job, history: &History) -> Vec<InputError> {
    let files = history
        .versions
        .last()
        .and_then(LoadedVersion::protobuf_files);
    let (Some(files), Some(roots), Some(changes)) = (files, job.directories(), job.changes())
    else {
        return Vec::new();
    };
    let broken = files.broken().iter().filter(|file| {
        is_test_or_third_party(&file.name, "")
            && changes.diff.differs(&changes.checked.join(&*file.name))
            && is_enforced_by_buf(roots.as_ref().map(|root| root.join(&*file.name)), "")
    });
    broken.flat_map(|file| file.errors.clone()).collect()
}

/// Collects the violations and diagnostics that belong to none of a subject's jobs. Those about the whole
/// branch go to the first subject, so that they are reported only once.
fn uncompared_files(plan: &Plan, index: usize, context: &LoadContext<'_>) -> History {
    let subject = &plan.subjects[index];
    let no_schemas = LoadedVersion::empty(Path::new(".").into());

    let mut notes = Notes::default();
    if index == 0 {
        notes.violations = plan.violations();
        notes.diagnostics = plan.branch.diagnostics.clone();
    }
    notes.violations.extend(subject.violations.iter().cloned());
    for changes in &subject.outer_changes {
        match links::uncompared(context, changes, None, &no_schemas) {
            Ok(violations) => notes.violations.extend(violations),
            Err(error) => notes.diagnostics.push(error),
        }
    }

    let mut history = History::from(no_schemas);
    history.notes = notes;
    history.provenance.base = plan.branch.base.clone().or_else(|| subject.base.clone());
    history
}

/// Fails unless `history` has the versions of exactly one schema.
fn auditable(mut history: History, inputs: &Inputs) -> Result<History, Vec<InputError>> {
    if history.versions.is_empty() {
        // A topic without a schema is not an error. The audit reports it as empty.
        let [only @ Source::Registry(_)] = &inputs.against[..] else {
            return Err(why_no_versions(inputs, &history.notes.diagnostics));
        };
        history.versions.push(LoadedVersion::empty(only.origin()));
    }
    reject_several_topics(&history.versions)?;
    Ok(history)
}

/// Returns at least one error explaining why a history is empty.
fn why_no_versions(inputs: &Inputs, diagnostics: &Diagnostics) -> Vec<InputError> {
    if diagnostics.has_errors() {
        return diagnostics.errors().cloned().collect();
    }

    let origin = inputs.against.first().map_or(Origin::Stdin, Source::origin);
    let message = "no versions to audit";
    let mut error = InputError::new(ErrorKind::NothingToCompare, &origin, message);
    error.help = diagnostics.notes().next();
    vec![error]
}

/// Fails if version 0 appears more than once, which means that the versions come from several
/// topics.
fn reject_several_topics(versions: &[LoadedVersion]) -> Result<()> {
    let mut firsts = versions
        .iter()
        .filter(|input| input.has_implicit_root() && input.version.number == Some(0))
        .map(|input| &input.version.origin);
    let (Some(one), Some(other)) = (firsts.next(), firsts.next()) else {
        return Ok(());
    };

    let message = format!("`{one}` and `{other}` both contain a version 0");
    Err(InputError::new(ErrorKind::Usage, other, message).help("audit one topic at a time"))
}
