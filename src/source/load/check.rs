//! Loads the proposed schemas of a check, each after its existing versions.

use std::mem;

use itertools::Itertools;

use super::existing::ExistingReader;
use super::loaded::Loaded;
use super::{avro, decisions, memory};
use crate::model::{ErrorKind, OldNew, Origin, Result, StatedClaim, Unseen};
use crate::parallel;
use crate::protobuf::FileSet;
use crate::source::history::{BranchChanges, History, Input, ProposedSchema};
use crate::source::imports::LoadContext;
use crate::source::plan::avro::AvroInterest;
use crate::source::plan::{FollowedPath, Plan, Proposal, affected};
use crate::source::read::{ChosenFiles, proposed};
use crate::source::request::{Demand, Extent, Inputs, Revision, Source};
use crate::source::tree::{Snapshot, SnapshotId, TrackedPath};

/// From this size on, it pays to read a file and its existing versions at the same time.
const LARGE_FILE_BYTES: u64 = 100_000;

/// The same for the files of a directory. It is more, because a second thread has to list them
/// again.
const LARGE_DIRECTORY_BYTES: u64 = 800_000;

/// Loads the schemas of a check.
pub fn load(inputs: &Inputs, demand: Demand<'_>, branch: &BranchChanges) -> Loaded {
    let context = LoadContext::new(inputs);
    let plan = match Plan::new(&context) {
        Ok(plan) => plan,
        Err(error) => {
            return Loaded {
                errors: vec![error],
                ..Loaded::new(inputs)
            };
        }
    };

    let mut loader = CheckLoader {
        context: &context,
        plan: &plan,
        demand,
        shared_existing: None,
        base: None,
        claims: Vec::new(),
        unseen: branch.unseen.clone(),
        loaded: Loaded::new(inputs),
    };
    for source in &plan.proposed {
        if let Err(error) = loader.add(source) {
            loader.loaded.errors.push(error);
        }
    }
    loader.claims.extend_from_slice(&branch.claims);
    loader.finish()
}

/// The state of [`load`].
struct CheckLoader<'a> {
    context: &'a LoadContext<'a>,
    plan: &'a Plan,
    demand: Demand<'a>,
    /// The existing versions, if they are the same for all proposed schemas and were read.
    shared_existing: Option<History>,
    /// The latest commit that any proposed schema was compared with.
    base: Option<SnapshotId>,
    /// The changes that belong to no schema, such as those of submodules.
    claims: Vec<StatedClaim>,
    /// What was not seen, and concerns all schemas.
    unseen: Vec<Unseen>,
    loaded: Loaded,
}

/// A proposed schema and its existing versions.
struct BothSides {
    existing: History,
    proposed: Input,
}

/// From a proposed source to its histories.
impl CheckLoader<'_> {
    fn add(&mut self, source: &Source) -> Result<()> {
        match self.plan.proposal(self.context, source)? {
            Proposal::Schema => {
                if let Some(history) = self.history_of(source)? {
                    let histories =
                        avro::split(self.context, self.demand, history, AvroInterest::Changes)?;
                    self.loaded.histories.extend(histories);
                }
                Ok(())
            }
            Proposal::MixedDirectory(followed) => {
                let history = self.history_of(source)?;
                self.loaded.histories.extend(history);
                match self.demand.extent {
                    // The root message is in one of the sources.
                    Extent::Roots => Ok(()),
                    Extent::Files => self.add_avro_types(&followed, AvroInterest::Changes),
                }
            }
            Proposal::AvroDirectory(followed) => {
                self.add_submodules_and_links(&followed, &FileSet::default())?;
                self.add_avro_types(&followed, AvroInterest::Changes)
            }
            Proposal::MovedAvroFile(followed) => {
                self.add_avro_types(&followed, AvroInterest::NamedFile)
            }
        }
    }

    /// Reads a proposed schema and its existing versions. Returns `None` if there is no schema, and
    /// that is no mistake.
    fn history_of(&mut self, source: &Source) -> Result<Option<History>> {
        let BothSides { existing, proposed } = self.read_both_sides(source);
        self.loaded.files.extend(proposed.paths());
        self.base.clone_from(&existing.base);

        if !proposed.names_root()
            && let Some(followed) = self.plan.follow(self.context, source)?
        {
            let files = proposed.files().cloned().unwrap_or_default();
            self.add_submodules_and_links(&followed, &files)?;
        }

        // A hook must not block the commits of a repository without schemas.
        let inputs = self.context.inputs;
        let is_in_hook = inputs.proposed.is_empty() && inputs.is_for_commit();
        let never_had_schemas =
            existing.versions.is_empty() && proposed.error_of_kind(ErrorKind::NoSchema).is_some();
        if never_had_schemas && (is_in_hook || !self.claims.is_empty()) {
            return Ok(None);
        }

        let origin = &proposed.version.origin;
        self.loaded.log.push(format!("proposed: {origin}"));
        let proposed = self.interpret_if_gone(source, proposed, &existing)?;
        let recalled = memory::recall(self.context, &existing, &proposed)?;

        let mut history = existing;
        history.compared_with = self.compared_with(&history.versions);
        history.may_lack_existing |= self.plan.against.is_empty();
        history.memory = recalled.earlier;
        history.unseen.extend(recalled.unseen);
        history.versions.push(proposed);
        Ok(Some(history))
    }

    /// Decides what it means if git had Protobuf files at the path of a `proposed` schema, and now
    /// there are none. Usually, they were deleted. But if they were moved, that is an error.
    fn interpret_if_gone(
        &self,
        source: &Source,
        proposed: Input,
        existing: &History,
    ) -> Result<Input> {
        let Some(revision) = self.plan.against.last().and_then(Source::bare_revision) else {
            return Ok(proposed);
        };
        if existing.versions.last().and_then(Input::files).is_none() {
            return Ok(proposed);
        }
        let Some(error) = proposed.why_no_sources() else {
            return Ok(proposed);
        };

        let tracked = TrackedPath::find(source, &self.context.repositories)?;
        if let Some(help) = tracked.help_if_moved_away(revision)? {
            return Ok(Input::new(proposed.version, Err(error.help(help).into())));
        }
        match self.demand.extent {
            Extent::Roots => Ok(proposed),
            Extent::Files => Ok(proposed.emptied()),
        }
    }

    /// Says which commit the `existing` versions are, unless the user knows.
    fn compared_with(&self, existing: &[Input]) -> Option<String> {
        if let [base] = existing
            && base.content.is_ok()
            && let Some(description) = self.describe_merge_base(&base.version.name())
        {
            return Some(description);
        }
        self.plan.compared_with.clone()
    }

    /// Says that `git:main...` means the commit with this `name`, if that is what the user wrote.
    fn describe_merge_base(&self, name: &str) -> Option<String> {
        let [against] = &self.plan.against[..] else {
            return None;
        };
        match against.bare_revision()? {
            Revision::MergeBase(branch, other) if other.is_empty() => {
                Some(format!("{name}, where this branch left {branch}"))
            }
            _ => None,
        }
    }

    /// Adds a history for each Avro type at a path that has to be compared.
    fn add_avro_types(&mut self, followed: &FollowedPath, interest: AvroInterest) -> Result<()> {
        let found = avro::in_git(self.context, self.demand, followed, interest)?;
        self.claims.extend(found.claims);
        self.base = followed.snapshots.last().map(Snapshot::id);
        self.unseen.extend_from_slice(&followed.unseen);

        let mut compared_with = self.plan.compared_with.clone();
        if let [base] = &followed.snapshots[..] {
            compared_with = compared_with.or_else(|| self.describe_merge_base(&base.name));
        }

        for mut history in found.histories {
            if let Some((proposed, existing)) = history.versions.split_last() {
                let names = existing.iter().map(|input| input.version.name());
                let log = &mut self.loaded.log;
                log.extend(names.map(|name| format!("existing: {name}")));
                log.push(format!("proposed: {}", proposed.version.origin));
            }
            self.loaded.record_files(&history);

            // A type in a new version folder is compared with the one beside it, not with a commit.
            let mut existing = history.versions.iter().rev().skip(1);
            if existing.all(|input| input.version.origin.is_in_git()) {
                history.compared_with.clone_from(&compared_with);
            }
            history.base.clone_from(&self.base);
            history.notices.extend_from_slice(&followed.notices);
            self.loaded.histories.push(history);
        }
        Ok(())
    }

    /// Adds the submodules and links that changed since the latest commit. `files` were read from
    /// the followed path.
    fn add_submodules_and_links(&mut self, followed: &FollowedPath, files: &FileSet) -> Result<()> {
        let Some(old) = followed.snapshots.last() else {
            return Ok(());
        };
        let LoadContext {
            inputs,
            repositories,
            ..
        } = self.context;

        let new = &followed.new;
        let claims = new.changed_submodules_and_links(old, files, inputs, repositories)?;
        self.claims.extend(claims);
        Ok(())
    }
}

/// Reading.
impl CheckLoader<'_> {
    /// Reads a proposed schema and its existing versions, unless these are known.
    fn read_both_sides(&mut self, source: &Source) -> BothSides {
        if let Some(existing) = self.shared_existing.clone() {
            let proposed = proposed::read_one(self.context, source, None);
            return BothSides { existing, proposed };
        }

        let is_shared = self.plan.shares_existing_versions();
        let affected = match self.demand.extent {
            Extent::Files if !is_shared => {
                affected::choose(self.context, source, &self.plan.against)
            }
            _ => None,
        };
        let chosen = affected.as_ref().map(|affected| &affected.chosen);

        // A second thread needs a context of its own, which several schemas could not share. And a
        // live registry is asked about the proposed schema, so that has to be read first.
        let is_alone = self.plan.proposed.len() == 1 && self.context.inputs.live().is_none();
        let mut sides = if is_alone && is_large(source, chosen) {
            self.read_at_the_same_time(source, chosen)
        } else {
            self.read_one_after_the_other(source, chosen)
        };

        let existing = &mut sides.existing;
        if let Some(affected) = affected {
            existing.unseen.extend(affected.unseen);
        }
        self.loaded.log.append(&mut existing.log);
        self.loaded.record_files(existing);
        if is_shared {
            self.shared_existing = Some(existing.clone());
        }
        sides
    }

    fn read_one_after_the_other(
        &self,
        source: &Source,
        chosen: Option<&OldNew<ChosenFiles>>,
    ) -> BothSides {
        let proposed = proposed::read_one(self.context, source, chosen.map(|files| &files.new));
        let reader = ExistingReader {
            context: self.context,
            strategy: self.demand.strategy,
            proposed: Some(source),
            proposed_schema: Some(ProposedSchema {
                input: &proposed,
                roots: self.demand.roots,
            }),
            chosen: chosen.map(|files| &files.old),
        };
        let existing = reader.read(&self.plan.against);
        BothSides { existing, proposed }
    }

    fn read_at_the_same_time(
        &self,
        source: &Source,
        chosen: Option<&OldNew<ChosenFiles>>,
    ) -> BothSides {
        let inputs = self.context.inputs;
        let strategy = self.demand.strategy;
        let against = &self.plan.against;

        let read_existing = || {
            let reader = ExistingReader {
                context: &LoadContext::new(inputs),
                strategy,
                proposed: Some(source),
                proposed_schema: None,
                chosen: chosen.map(|files| &files.old),
            };
            reader.read(against)
        };
        let read_proposed =
            || proposed::read_one(self.context, source, chosen.map(|files| &files.new));

        let (existing, proposed) = parallel::join(read_existing, read_proposed);
        BothSides { existing, proposed }
    }
}

/// What belongs to no schema.
impl CheckLoader<'_> {
    /// Puts the claims that belong to no schema, what was not seen and what was accepted into the
    /// histories.
    fn finish(mut self) -> Loaded {
        let claims = mem::take(&mut self.claims);
        if !claims.is_empty() {
            self.general_history().changes.extend(claims);
        }

        // What was not seen is said even if no schema changed.
        let has_result = !self.loaded.histories.is_empty() || !self.loaded.errors.is_empty();
        if !self.unseen.is_empty() && !has_result {
            self.general_history();
        }
        for history in &mut self.loaded.histories {
            let all = history.unseen.iter().chain(&self.unseen);
            history.unseen = all.unique().cloned().collect();
        }

        let find_rule = self.demand.find_rule;
        let base = self.base.as_ref();
        if let Err(error) = decisions::add(self.context, find_rule, &mut self.loaded, base) {
            self.loaded.errors.push(error);
        }
        self.loaded
    }

    /// Returns the history that reports what belongs to no schema: that of the Protobuf files, or
    /// else a new one without any. An Avro schema will not do, because its summary is about itself.
    fn general_history(&mut self) -> &mut History {
        let histories = &mut self.loaded.histories;
        let is_general = |history: &History| match self.demand.extent {
            Extent::Roots => true,
            Extent::Files => !history.versions.last().is_some_and(Input::names_root),
        };
        if let Some(index) = histories.iter().position(is_general) {
            return &mut histories[index];
        }

        let first_source = self.plan.proposed.first();
        let origin = first_source.map_or(Origin::Stdin, Source::origin);
        let without_schemas = History {
            may_lack_existing: true,
            compared_with: self.plan.compared_with.clone(),
            base: self.base.clone(),
            ..Input::empty(origin).into()
        };
        histories.insert(0, without_schemas);
        &mut histories[0]
    }
}

/// Whether it pays to read a proposed schema and its existing versions at the same time.
fn is_large(source: &Source, chosen: Option<&OldNew<ChosenFiles>>) -> bool {
    if let Some(chosen) = chosen {
        return chosen.new.size > LARGE_DIRECTORY_BYTES;
    }
    let metadata = source.path().and_then(|path| path.metadata().ok());
    metadata.is_some_and(|metadata| metadata.is_dir() || metadata.len() > LARGE_FILE_BYTES)
}
