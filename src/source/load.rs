//! Loads all versions that a command compares. Errors are part of the result, because one unreadable version must not hide the
//! breaks in the others.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::argument::{Revision, Source};
use super::context::Context;
use super::existing::{self, Proposed};
use super::git::Tracked;
use super::input::{Content, History, Input};
use super::inputs::Inputs;
use super::resolve::{Plan, in_git};
use super::{additions, avro_sets, memory, proposed};
use crate::model::{ErrorKind, FileChange, InputError, Origin, Result, Strategy};
use crate::parallel;

/// What a check compares. That decides which files have to be read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// Only root messages, with everything that they reach.
    Roots,
    /// All declarations. A single existing version may lack the files that no change affects, and a deleted schema counts as one
    /// without files.
    Files,
    /// The same, but the proposed version may lack files, too, if its changes only add things.
    Changes,
}

/// Everything that was read for one subject.
#[derive(Debug, Default)]
pub struct Loaded {
    /// One for each proposed schema. None, without an error, if there is nothing to check: no Avro schema was edited, or a hook
    /// runs in a repository without schemas.
    pub histories: Vec<History>,
    /// Errors that belong to no history.
    pub errors: Vec<InputError>,
    /// What was read and skipped, for `--verbose`.
    pub log: Vec<String>,
    /// The files and directories on disk that were read or tried, including imports.
    pub files: Vec<PathBuf>,
}

/// Loads the schemas of a check. Without a strategy, a live registry is asked for its own.
pub fn load(inputs: &Inputs, extent: Extent, strategy: Option<Strategy>) -> Loaded {
    let mut out = Loaded::new(inputs);
    if let Err(error) = out.add_all(Context { strategy, ..Context::new(inputs) }, extent) {
        out.errors.push(error);
    }
    out
}

/// Loads the versions in [`Inputs::against`] for an audit. There, `git:REF` means the whole repository.
pub fn load_history(inputs: &Inputs, strategy: Option<Strategy>) -> Loaded {
    let context = Context { strategy, ..Context::new(inputs) };
    let mut history = existing::read(&context, &inputs.against, Proposed::default());
    if let ([], [only @ Source::Registry(_)]) = (&history.versions[..], &inputs.against[..]) {
        history.versions.push(Input::empty(only.origin()));
    }
    let mut out = Loaded { log: std::mem::take(&mut history.log), ..Loaded::new(inputs) };
    out.record(inputs, history.versions.iter_mut().collect());
    match refuse_several_topics(&history.versions) {
        Ok(()) if history.versions.is_empty() => out.errors = no_versions(inputs, history),
        Ok(()) => out.histories = avro_sets::split(history, true),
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

    fn add_all(&mut self, mut context: Context<'_>, extent: Extent) -> Result<()> {
        let (inputs, plan) = (context.inputs, Plan::new(&context, extent == Extent::Roots)?);
        context.reads_avro = !plan.follows || inputs.input_type.is_some();
        let (mut existing, mut proposed) = read_both(&context, &plan, extent);
        self.log.extend(existing.iter_mut().flat_map(|versions| std::mem::take(&mut versions.log)));
        self.record(
            inputs,
            existing.iter_mut().flat_map(|it| &mut it.versions).chain(&mut proposed).collect(),
        );
        let mut changes = other_changes(&context, &plan, &proposed)?;
        // There is one history for all proposed schemas, or one for each.
        for ((source, input), existing) in plan.proposed.iter().zip(proposed).zip(existing.iter().cycle()) {
            // A hook must not block the commits of a repository without schemas.
            let has_no_schemas = existing.versions.is_empty()
                && input.fails_with(ErrorKind::NoSchema)
                && input.avro.is_empty();
            if has_no_schemas && (!changes.is_empty() || inputs.proposed.is_empty() && inputs.is_for_commit())
            {
                continue;
            }
            self.log.push(format!("proposed: {}", input.version.origin));
            match history(&context, &plan, (source, input), existing, extent) {
                Ok(history) => self.histories.extend(avro_sets::split(history, false)),
                Err(error) => self.errors.push(error),
            }
        }
        changes.extend(inputs.changes.iter().cloned());
        // Other changes are reported with the Protobuf files, or else with the directory. An Avro schema has its own summary.
        let is_for_all =
            |it: &History| extent == Extent::Roots || it.versions.last().and_then(Input::stored).is_none();
        if !changes.is_empty() && !self.histories.iter().any(is_for_all) {
            self.histories.insert(0, without_schemas(&plan));
        }
        if let Some(history) = self.histories.iter_mut().find(|it| is_for_all(it)) {
            history.changes.extend(changes);
        }
        Ok(())
    }

    /// Applies exclusions, and adds the files that were read. The versions must not have been cloned yet.
    fn record(&mut self, inputs: &Inputs, mut versions: Vec<&mut Input>) {
        for input in &mut versions {
            input.avro.retain(|(path, _)| !inputs.excludes_path(path));
            if let Ok(Content::Files(files)) = &mut input.content
                && let Some(files) = Arc::get_mut(files)
            {
                files.exclude(&inputs.exclude);
            }
        }
        let all =
            versions.iter().flat_map(|input| input.avro.iter().map(|(_, schema)| schema).chain([&**input]));
        self.files.extend(all.flat_map(Input::paths));
    }
}

/// Reads the existing versions and the proposed schemas, in the order that is fastest.
fn read_both(context: &Context<'_>, plan: &Plan, extent: Extent) -> (Vec<History>, Vec<Input>) {
    // `git:REF` means the path of the proposed schema, so each schema has its own history.
    let follows = plan.against.iter().any(|it| it.bare_revision().is_some());
    let count = plan.proposed.len().min(if follows { usize::MAX } else { 1 });
    let read_existing = |context: &Context<'_>| -> Vec<History> {
        let sides = plan.proposed[..count]
            .iter()
            .map(|source| Proposed { source: Some(source), ..Proposed::default() });
        sides.map(|proposed| existing::read(context, &plan.against, proposed)).collect()
    };
    let read = |source| proposed::read(context, source).into_only(&source.origin());
    let read_proposed = || plan.proposed.iter().map(read).collect::<Vec<Input>>();
    let are_files = plan.proposed.iter().all(|source| source.path().is_some_and(Path::is_file));
    if plan.follows && plan.against.len() == 1 && extent != Extent::Roots && !are_files {
        let read_one = |source| {
            // If git fails, its answer stays the same, and is reported where it is needed.
            let only_changes =
                (extent == Extent::Changes).then(|| additions::read(context, source, &plan.against));
            only_changes.and_then(Result::ok).flatten().unwrap_or_else(|| {
                // The proposed files show which old ones are needed.
                let input = read(source);
                let files = input.files().map(|files| &**files);
                let proposed = Proposed { source: Some(source), files, ..Proposed::default() };
                (existing::read(context, &plan.against, proposed), input)
            })
        };
        plan.proposed.iter().map(read_one).unzip()
    } else if context.inputs.live().is_some() {
        let read_one = |source| {
            let input = read(source);
            let proposed = Proposed { source: Some(source), files: None, input: Some(&input) };
            (existing::read(context, &plan.against, proposed), input)
        };
        plan.proposed.iter().map(read_one).unzip()
    } else if plan.proposed.iter().filter_map(Source::path).any(is_large) {
        let Context { inputs, reads_avro, .. } = *context;
        parallel::join(true, || read_existing(&Context { reads_avro, ..Context::new(inputs) }), read_proposed)
    } else {
        (read_existing(context), read_proposed())
    }
}

fn is_large(path: &Path) -> bool {
    path.metadata().is_ok_and(|found| found.is_dir() || found.len() > 100_000)
}

/// The Avro schemas that were deleted, and the submodules and links that changed since the latest commit.
fn other_changes(context: &Context<'_>, plan: &Plan, proposed: &[Input]) -> Result<Vec<FileChange>> {
    let mut changes: Vec<FileChange> = plan.changes.iter().flat_map(|(_, changes)| changes.clone()).collect();
    let sources = plan.proposed.iter().zip(proposed).filter(|(_, it)| it.stored().is_none());
    let only_avro =
        plan.changes.iter().map(|(source, _)| (source, None)).filter(|(it, _)| !plan.proposed.contains(it));
    for (source, files) in sources.map(|(source, input)| (source, input.files())).chain(only_avro) {
        // Errors were reported when the source was read.
        let found = plan.follows.then(|| in_git(context, source, &plan.against).ok()).flatten();
        let Some((new, Some(old))) = found.map(|(new, mut snapshots)| (new, snapshots.pop())) else {
            continue;
        };
        changes.extend(new.changed_elsewhere(&old, &files.cloned().unwrap_or_default(), context)?);
    }
    Ok(changes)
}

/// A history for changes that belong to no schema.
fn without_schemas(plan: &Plan) -> History {
    let source = plan.changes.first().map(|(directory, _)| directory).or(plan.proposed.first());
    let input = Input::empty(source.map_or(Origin::Stdin, Source::origin));
    History { may_be_first: true, compared_with: plan.compared_with.clone(), ..input.into() }
}

/// Puts a proposed schema after its existing versions.
fn history(
    context: &Context<'_>,
    plan: &Plan,
    (source, mut input): (&Source, Input),
    existing: &History,
    extent: Extent,
) -> Result<History> {
    let is_gone = input.fails_with(ErrorKind::NotFound) || input.fails_with(ErrorKind::NoSchema);
    let existed = existing.versions.last().is_some_and(|last| last.files().is_some());
    if let Some(revision) = plan.against.last().and_then(Source::bare_revision).filter(|_| is_gone && existed)
    {
        match Tracked::find(source, &context.repositories)?.moved_away(revision)? {
            Some(help) => input.content = Err(vec![input.errors()[0].clone().help(help)]),
            None if extent == Extent::Roots => {}
            None => input.clear(),
        }
    }
    let mut history = existing.clone();
    history.compared_with =
        plan.compared_with.clone().or_else(|| merge_base(&plan.against, &history.versions));
    history.may_be_first |= plan.against.is_empty();
    if history.memory.is_none() {
        history.memory = Some(memory::recall(context, existing, &input)?);
    }
    history.versions.push(input);
    Ok(history)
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
