//! Loads all versions that a command compares. Errors are part of the result, because one unreadable version must not hide the
//! breaks in the others.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::argument::{Revision, Source};
use super::context::Context;
use super::existing::{self, Proposed};
use super::git::Tracked;
use super::imports::MANY_FILES;
use super::input::{Content, History, Input};
use super::inputs::Inputs;
use super::paths::{is_avro, is_proto};
use super::proposed;
use super::resolve::Plan;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::parallel;

/// Everything that was read for one subject.
#[derive(Debug, Default)]
pub struct Loaded {
    /// One for each proposed schema. None, without an error, if there is nothing to check: no Avro schema was edited, or a hook
    /// runs in a repository without schemas.
    pub histories: Vec<History>,
    /// Errors that belong to no history.
    pub errors: Vec<InputError>,
    /// Sentences about what is not compared.
    pub notices: Vec<String>,
    /// What was read and skipped, for `--verbose`.
    pub log: Vec<String>,
    /// The files and directories on disk that were read or tried, including imports.
    pub files: Vec<PathBuf>,
}

/// Loads the schemas of a check. `has_root` says whether only root messages are compared. Otherwise, a single existing version may
/// lack the files that no change affects, and a deleted schema counts as one without files.
pub fn load(inputs: &Inputs, has_root: bool) -> Loaded {
    let context = Context::new(inputs);
    let plan = match Plan::new(&context, has_root) {
        Ok(plan) => plan,
        Err(error) => return Loaded { errors: vec![error], ..Loaded::new(inputs) },
    };
    let (mut existing, mut proposed) = read_both(&context, &plan, has_root);
    let mut out = Loaded { notices: plan.notices.clone(), ..Loaded::new(inputs) };
    out.log.extend(existing.iter_mut().flat_map(|versions| std::mem::take(&mut versions.log)));
    out.record(inputs, existing.iter_mut().flat_map(|it| &mut it.versions).chain(&mut proposed).collect());
    // There is one history for all proposed schemas, or one for each.
    for ((source, input), existing) in plan.proposed.iter().zip(proposed).zip(existing.iter().cycle()) {
        // A hook must not block the commits of a repository without schemas.
        let has_no_schemas = existing.versions.is_empty() && fails_with(&input, ErrorKind::NoSchema);
        if has_no_schemas && inputs.proposed.is_empty() && inputs.is_for_commit() {
            continue;
        }
        out.log.push(format!("proposed: {}", input.version.origin));
        match history(&context, &plan, (source, input), existing, has_root) {
            Ok(history) => out.histories.push(history),
            Err(error) => out.errors.push(error),
        }
    }
    out
}

/// Loads the versions in [`Inputs::against`] for an audit. There, `git:REF` means the whole repository.
pub fn load_history(inputs: &Inputs) -> Loaded {
    let context = Context::new(inputs);
    let mut history = existing::read(&context, &inputs.against, Proposed::default());
    let mut out = Loaded { log: std::mem::take(&mut history.log), ..Loaded::new(inputs) };
    out.record(inputs, history.versions.iter_mut().collect());
    match refuse_several_topics(&history.versions).and_then(|()| unaudited_avro(&context)) {
        Ok(_) if history.versions.is_empty() => out.errors = no_versions(inputs, history),
        Ok(notice) => {
            out.notices.extend(notice);
            out.histories.push(history);
        }
        Err(error) => out.errors.push(error),
    }
    out
}

/// Loads one schema, or all versions in a registry response. Returns at least one.
pub fn load_all(source: &Source, inputs: &Inputs) -> Vec<Input> {
    let all = proposed::read(&Context::new(inputs), source);
    if all.versions.is_empty() { vec![all.into_only(&source.origin())] } else { all.versions }
}

impl Loaded {
    /// Nothing is read yet, but the named files already count as inputs.
    fn new(inputs: &Inputs) -> Self {
        let named = inputs.proposed.iter().chain(&inputs.against).filter_map(Source::path);
        Self { files: named.map(Path::to_owned).collect(), ..Self::default() }
    }

    /// Applies exclusions, and adds the files that were read. The versions must not have been cloned yet.
    fn record(&mut self, inputs: &Inputs, mut versions: Vec<&mut Input>) {
        for input in &mut versions {
            if let Ok(Content::Files(files)) = &mut input.content
                && let Some(files) = Arc::get_mut(files)
            {
                files.exclude(&inputs.exclude);
            }
        }
        self.files.extend(versions.iter().flat_map(|input| input.paths()));
    }
}

/// Reads the existing versions and the proposed schemas, in the order that is fastest.
fn read_both(context: &Context<'_>, plan: &Plan, has_root: bool) -> (Vec<History>, Vec<Input>) {
    // `git:REF` means the path of the proposed schema, so each schema has its own history.
    let follows = plan.against.iter().any(|it| it.bare_revision().is_some());
    let count = plan.proposed.len().min(if follows { usize::MAX } else { 1 });
    let read_existing = |context: &Context<'_>, proposed: &[Input]| -> Vec<History> {
        let files = |at: usize| Some(&**proposed.get(at)?.files()?);
        let sides = (0..count).map(|at| Proposed { source: plan.proposed.get(at), files: files(at) });
        sides.map(|proposed| existing::read(context, &plan.against, proposed)).collect()
    };
    let read = |source| proposed::read(context, source).into_only(&source.origin());
    let read_proposed = || plan.proposed.iter().map(read).collect::<Vec<Input>>();
    let are_files = plan.proposed.iter().all(|source| source.path().is_some_and(Path::is_file));
    if let ([only], false) = (&plan.against[..], has_root || are_files)
        && let Some(revision) = only.bare_revision()
    {
        for source in &plan.proposed {
            // If git fails, its answer stays the same, and is reported where it is needed.
            let _ = prefetch(context, source, revision);
        }
        // The proposed files show which old ones are needed.
        let proposed = read_proposed();
        (read_existing(context, &proposed), proposed)
    } else if plan.proposed.iter().filter_map(Source::path).any(is_large) {
        let inputs = context.inputs;
        parallel::join(true, || read_existing(&Context::new(inputs), &[]), read_proposed)
    } else {
        (read_existing(context, &[]), read_proposed())
    }
}

fn is_large(path: &Path) -> bool {
    path.metadata().is_ok_and(|found| found.is_dir() || found.len() > 100_000)
}

/// Starts the git commands that the history of a large directory needs, so that they run while the directory is read.
fn prefetch(context: &Context<'_>, source: &Source, revision: &Revision) -> Result<()> {
    if source.path().is_some_and(Path::is_dir) {
        let directory = Tracked::find(source, &context.repositories)?;
        if directory.all_files()?.below(&directory.path).filter(|it| is_proto(it)).nth(MANY_FILES).is_some()
            && let [only] = &directory.history(revision, &mut Vec::new())?[..]
        {
            only.prefetch();
        }
    }
    Ok(())
}

/// Puts a proposed schema after its existing versions.
fn history(
    context: &Context<'_>,
    plan: &Plan,
    (source, mut input): (&Source, Input),
    existing: &History,
    has_root: bool,
) -> Result<History> {
    let is_gone = fails_with(&input, ErrorKind::NotFound) || fails_with(&input, ErrorKind::NoSchema);
    let existed = existing.versions.last().is_some_and(|last| last.files().is_some());
    if let Some(revision) = plan.against.last().and_then(Source::bare_revision).filter(|_| is_gone && existed)
    {
        match Tracked::find(source, &context.repositories)?.moved_away(revision)? {
            Some(help) => input.content = Err(vec![input.errors()[0].clone().help(help)]),
            None if has_root => {}
            None => input.clear(),
        }
    }
    let mut history = existing.clone();
    history.compared_with =
        plan.compared_with.clone().or_else(|| merge_base(&plan.against, &history.versions));
    history.may_be_first |= plan.against.is_empty();
    history.versions.push(input);
    Ok(history)
}

fn fails_with(input: &Input, kind: ErrorKind) -> bool {
    input.errors().first().is_some_and(|error| error.kind == kind)
}

/// Which commit `git:main...` means.
fn merge_base(against: &[Source], existing: &[Input]) -> Option<String> {
    let ([against], [base @ Input { content: Ok(_), .. }]) = (against, existing) else { return None };
    let Revision::MergeBase(branch, other) = against.bare_revision()? else { return None };
    other.is_empty().then(|| format!("{}, where this branch left {branch}", base.version.name()))
}

/// Why an audit has no version.
fn no_versions(inputs: &Inputs, History { errors, notices, .. }: History) -> Vec<InputError> {
    let origin = inputs.against.first().map_or(Origin::Stdin, Source::origin);
    let error = InputError::new(ErrorKind::NothingToCompare, &origin, "there is no version to audit");
    if errors.is_empty() { vec![InputError { help: notices.into_iter().next(), ..error }] } else { errors }
}

/// Each topic starts with version 0.
fn refuse_several_topics(versions: &[Input]) -> Result<()> {
    let mut firsts = versions.iter().filter(|it| it.stored().is_some() && it.version.number == Some(0));
    let (Some(one), Some(other)) = (firsts.next(), firsts.next()) else { return Ok(()) };
    let message = format!("`{}` and `{}` both contain a version 0", one.version.origin, other.version.origin);
    Err(InputError::new(ErrorKind::Usage, &other.version.origin, message).help("name one topic at a time"))
}

/// A notice if an audit of the whole repository leaves out Avro schemas.
fn unaudited_avro(context: &Context<'_>) -> Result<Option<String>> {
    let is_everything = context.inputs.against.iter().any(|source| source.bare_revision().is_some());
    let found = if is_everything { context.repositories.around(Path::new("."))? } else { None };
    let Some((repository, _)) = found else { return Ok(None) };
    let notice = "only `.proto` files are compared; for an Avro schema, name its file: `git:REF:order.avsc`";
    Ok(repository.files(None)?.paths().any(is_avro).then(|| notice.to_owned()))
}
