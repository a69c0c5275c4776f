//! Loads all versions that a command compares. Errors are part of the result, because one unreadable version must not hide the
//! breaks in the others.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::path::{Path, PathBuf};

use super::existing::Proposed;
use super::{existing, memory};
use crate::model::{ErrorKind, InputError, OldNew, Origin, Result, StatedClaim, Strategy};
use crate::parallel;
use crate::source::history::{BranchChanges, History, Input};
use crate::source::imports::{LoadContext, MANY_FILES};
use crate::source::plan::{Plan, affected, avro_sets, in_git};
use crate::source::read::{ChosenFiles, proposed};
use crate::source::request::{Inputs, Revision, Source};
use crate::source::tree::TrackedPath;

/// What a check compares. That decides which files have to be read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// Only root messages, with everything that they reach.
    Roots,
    /// All declarations that a change can affect. A deleted schema counts as one without files.
    Files,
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
pub fn load(
    inputs: &Inputs,
    extent: Extent,
    strategy: Option<Strategy>,
    branch: &BranchChanges,
) -> Loaded {
    let mut out = Loaded::new(inputs);
    let added = out.add_all(
        LoadContext {
            strategy,
            ..LoadContext::new(inputs)
        },
        extent,
        branch,
    );
    out.errors.extend(added.err());
    out
}

/// Loads the versions in [`Inputs::against`] for an audit. There, `git:REF` means the whole repository.
pub fn load_history(inputs: &Inputs, strategy: Option<Strategy>) -> Loaded {
    let context = LoadContext {
        strategy,
        ..LoadContext::new(inputs)
    };
    let mut history = existing::read(&context, &inputs.against, Proposed::default());
    if let ([], [only @ Source::Registry(_)]) = (&history.versions[..], &inputs.against[..]) {
        history.versions.push(Input::empty(only.origin()));
    }
    let mut out = Loaded {
        log: std::mem::take(&mut history.log),
        ..Loaded::new(inputs)
    };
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
    let all = proposed::read(&LoadContext::new(inputs), source);
    if all.versions.is_empty() {
        vec![all.into_only(&source.origin())]
    } else {
        all.versions
    }
}

impl Loaded {
    /// Nothing is read yet, but the named files already count as inputs.
    fn new(inputs: &Inputs) -> Self {
        let named = inputs
            .proposed
            .iter()
            .chain(&inputs.against)
            .filter_map(Source::path);
        Self {
            files: named.map(Path::to_owned).collect(),
            ..Self::default()
        }
    }

    fn add_all(
        &mut self,
        mut context: LoadContext<'_>,
        extent: Extent,
        branch: &BranchChanges,
    ) -> Result<()> {
        let (inputs, plan) = (
            context.inputs,
            Plan::new(&context, extent == Extent::Roots)?,
        );
        context.reads_avro = !plan.follows || inputs.input_type.is_some();
        let (mut existing, mut proposed) = read_all(&context, &plan, extent);
        self.log.extend(
            existing
                .iter_mut()
                .flat_map(|versions| std::mem::take(&mut versions.log)),
        );
        let versions = existing.iter_mut().flat_map(|it| &mut it.versions);
        self.record(inputs, versions.chain(&mut proposed).collect());
        let mut changes = other_changes(&context, &plan, &proposed)?;
        // There is one history for all proposed schemas, or one for each.
        for ((source, input), existing) in plan
            .proposed
            .iter()
            .zip(proposed)
            .zip(existing.iter().cycle())
        {
            // A hook must not block the commits of a repository without schemas.
            let is_empty = input.fails_with(ErrorKind::NoSchema) && input.avro.is_empty();
            let is_in_hook = inputs.proposed.is_empty() && inputs.is_for_commit();
            if is_empty && existing.versions.is_empty() && (is_in_hook || !changes.is_empty()) {
                continue;
            }
            self.log.push(format!("proposed: {}", input.version.origin));
            match history(&context, &plan, (source, input), existing, extent) {
                Ok(history) => self.histories.extend(avro_sets::split(history, false)),
                Err(error) => self.errors.push(error),
            }
        }
        changes.extend(branch.claims.iter().cloned());
        // Other changes are reported with the Protobuf files, or else with the directory. An Avro schema has its own summary.
        let is_for_all = |it: &History| {
            extent == Extent::Roots || !it.versions.last().is_some_and(Input::names_root)
        };
        if !changes.is_empty() && !self.histories.iter().any(is_for_all) {
            self.histories.insert(0, without_schemas(&plan));
        }
        if let Some(history) = self.histories.iter_mut().find(|it| is_for_all(it)) {
            history.changes.extend(changes);
        }
        // What was not seen is said even if no schema changed.
        if self.histories.is_empty() && self.errors.is_empty() && !branch.unseen.is_empty() {
            self.histories.push(without_schemas(&plan));
        }
        if let Some(first) = self.histories.first_mut() {
            first.unseen.extend_from_slice(&branch.unseen);
        }
        Ok(())
    }

    /// Leaves out the excluded Avro schemas, and adds the files that were read.
    fn record(&mut self, inputs: &Inputs, mut versions: Vec<&mut Input>) {
        for input in &mut versions {
            input.avro.retain(|(path, _)| !inputs.excludes_path(path));
        }
        let all = versions.iter().flat_map(|input| {
            input
                .avro
                .iter()
                .map(|(_, schema)| schema)
                .chain([&**input])
        });
        self.files.extend(all.flat_map(Input::paths));
    }
}

/// Reads the proposed schemas, and one history for all of them or one for each.
fn read_all(context: &LoadContext<'_>, plan: &Plan, extent: Extent) -> (Vec<History>, Vec<Input>) {
    // `git:REF` means the path of the proposed schema, and a registry is asked about each one.
    let is_shared = plan
        .against
        .iter()
        .all(|it| it.bare_revision().is_none() && it.locator().is_none());
    let mut sources = plan.proposed.iter();
    let with_history = sources
        .by_ref()
        .take(if is_shared { 1 } else { usize::MAX });
    let (existing, mut proposed): (_, Vec<_>) = with_history
        .map(|it| read_both(context, plan, it, extent))
        .unzip();
    proposed.extend(sources.map(|source| proposed::read_one(context, source)));
    (existing, proposed)
}

/// Reads a proposed schema and its existing versions, in the way that is fastest.
fn read_both(
    context: &LoadContext<'_>,
    plan: &Plan,
    source: &Source,
    extent: Extent,
) -> (History, Input) {
    let affected = match extent {
        Extent::Files if !shares_history(plan) => affected::choose(context, source, &plan.against),
        _ => None,
    };
    let chosen = affected.as_ref().map(|affected| &affected.chosen);

    let read_proposed = || {
        let chosen = chosen.map(|chosen| &chosen.new);
        proposed::read_chosen(context, source, chosen).into_only(&source.origin())
    };
    let read_existing = |context: &LoadContext<'_>, input| {
        let proposed = Proposed {
            source: Some(source),
            input,
            chosen: chosen.map(|chosen| &chosen.old),
        };
        let mut history = existing::read(context, &plan.against, proposed);
        history.unseen.extend(
            affected
                .as_ref()
                .and_then(|affected| affected.unseen.clone()),
        );
        history
    };

    // Another thread needs a context of its own, which several proposed schemas could not share.
    if plan.proposed.len() == 1 && is_large(source, chosen) && context.inputs.live().is_none() {
        let LoadContext {
            inputs, reads_avro, ..
        } = *context;
        let in_thread = || {
            let context = LoadContext {
                reads_avro,
                ..LoadContext::new(inputs)
            };
            read_existing(&context, None)
        };
        return parallel::join(in_thread, read_proposed);
    }
    let input = read_proposed();
    (read_existing(context, Some(&input)), input)
}

/// Whether several proposed schemas are compared with the same existing versions.
fn shares_history(plan: &Plan) -> bool {
    let mut against = plan.against.iter();
    plan.proposed.len() > 1 && against.all(|source| source.bare_revision().is_none())
}

/// Whether it pays to read a proposed schema and its existing versions at the same time.
fn is_large(source: &Source, chosen: Option<&OldNew<ChosenFiles>>) -> bool {
    const LARGE_FILE_BYTES: u64 = 100_000;

    if let Some(chosen) = chosen {
        return chosen.new.names.len() >= MANY_FILES;
    }
    let metadata = source.path().and_then(|path| path.metadata().ok());
    metadata.is_some_and(|metadata| metadata.is_dir() || metadata.len() > LARGE_FILE_BYTES)
}

/// The Avro schemas that were deleted, and the submodules and links that changed since the latest commit.
fn other_changes(
    context: &LoadContext<'_>,
    plan: &Plan,
    proposed: &[Input],
) -> Result<Vec<StatedClaim>> {
    let mut changes: Vec<StatedClaim> = plan
        .changes
        .iter()
        .flat_map(|(_, changes)| changes.clone())
        .collect();
    let sources = plan
        .proposed
        .iter()
        .zip(proposed)
        .filter(|(_, it)| !it.names_root());
    let only_avro = plan
        .changes
        .iter()
        .map(|(source, _)| (source, None))
        .filter(|(it, _)| !plan.proposed.contains(it));
    for (source, files) in sources
        .map(|(source, input)| (source, input.files()))
        .chain(only_avro)
    {
        // Errors were reported when the source was read.
        let found = plan
            .follows
            .then(|| in_git(context, source, &plan.against).ok())
            .flatten();
        if let Some((new, snapshots)) = found
            && let Some(old) = snapshots.last()
        {
            changes.extend(new.changed_submodules_and_links(
                old,
                &files.cloned().unwrap_or_default(),
                context.inputs,
                &context.repositories,
            )?);
        }
    }
    Ok(changes)
}

/// A history for changes that belong to no schema.
fn without_schemas(plan: &Plan) -> History {
    let source = plan
        .changes
        .first()
        .map(|(directory, _)| directory)
        .or(plan.proposed.first());
    let input = Input::empty(source.map_or(Origin::Stdin, Source::origin));
    History {
        may_be_first: true,
        compared_with: plan.compared_with.clone(),
        ..input.into()
    }
}

/// Puts a proposed schema after its existing versions.
fn history(
    context: &LoadContext<'_>,
    plan: &Plan,
    (source, mut input): (&Source, Input),
    existing: &History,
    extent: Extent,
) -> Result<History> {
    let is_gone = input.fails_with(ErrorKind::NotFound) || input.fails_with(ErrorKind::NoSchema);
    let existed = existing
        .versions
        .last()
        .is_some_and(|last| last.files().is_some());
    if let Some(revision) = plan
        .against
        .last()
        .filter(|_| is_gone && existed)
        .and_then(Source::bare_revision)
    {
        match TrackedPath::find(source, &context.repositories)?.help_if_moved_away(revision)? {
            Some(help) => input.content = Err(vec![input.errors()[0].clone().help(help)]),
            None if extent == Extent::Roots => {}
            None => input.clear(),
        }
    }
    let mut history = existing.clone();
    history.compared_with = plan
        .compared_with
        .clone()
        .or_else(|| merge_base(&plan.against, &history.versions));
    history.may_be_first |= plan.against.is_empty();
    if history.memory.is_none() {
        let recalled = memory::recall(context, existing, &input)?;
        history.memory = Some(recalled.earlier);
        history.unseen.extend(recalled.unseen);
    }
    history.versions.push(input);
    Ok(history)
}

/// Which commit `git:main...` means.
fn merge_base(against: &[Source], existing: &[Input]) -> Option<String> {
    let ([against], [base @ Input { content: Ok(_), .. }]) = (against, existing) else {
        return None;
    };
    let Revision::MergeBase(branch, other) = against.bare_revision()? else {
        return None;
    };
    other
        .is_empty()
        .then(|| format!("{}, where this branch left {branch}", base.version.name()))
}

/// Why an audit has no version.
fn no_versions(
    inputs: &Inputs,
    History {
        errors, notices, ..
    }: History,
) -> Vec<InputError> {
    let origin = inputs.against.first().map_or(Origin::Stdin, Source::origin);
    let error = InputError::new(
        ErrorKind::NothingToCompare,
        &origin,
        "there is no version to audit",
    );
    if errors.is_empty() {
        vec![InputError {
            help: notices.into_iter().next(),
            ..error
        }]
    } else {
        errors
    }
}

/// Each topic starts with version 0.
fn refuse_several_topics(versions: &[Input]) -> Result<()> {
    let mut firsts = versions
        .iter()
        .filter(|it| it.names_root() && it.version.number == Some(0));
    let (Some(one), Some(other)) = (firsts.next(), firsts.next()) else {
        return Ok(());
    };
    let message = format!(
        "`{}` and `{}` both contain a version 0",
        one.version.origin, other.version.origin
    );
    Err(
        InputError::new(ErrorKind::Usage, &other.version.origin, message)
            .help("name one topic at a time"),
    )
}
