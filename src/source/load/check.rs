//! Loads the proposed schemas of a check, each after its existing versions.

use std::mem;

use itertools::Itertools;

use super::avro::AvroTypeHistory;
use super::existing::ExistingReader;
use super::loaded::Loaded;
use super::{avro, decisions, memory};
use crate::model::{ErrorKind, OldNew, Origin, Result, StatedClaim, Unseen};
use crate::parallel;
use crate::protobuf::FileSet;
use crate::source::history::{
    Baseline, BranchChanges, History, Input, LiveAnswers, Observations, ProposedSchema, RawHistory,
};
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
        general_claims: Vec::new(),
        general_unseen: branch.unseen.clone(),
        loaded: Loaded::new(inputs),
    };
    for source in &plan.proposed {
        if let Err(error) = loader.add(source) {
            loader.loaded.errors.push(error);
        }
    }
    loader.general_claims.extend_from_slice(&branch.claims);
    loader.finish()
}

/// The state of [`load`].
struct CheckLoader<'a> {
    context: &'a LoadContext<'a>,
    plan: &'a Plan,
    demand: Demand<'a>,
    /// The existing versions, if they are the same for all proposed schemas and were read.
    shared_existing: Option<RawHistory>,
    /// The latest commit that any proposed schema was compared with.
    base: Option<SnapshotId>,
    /// The changes that belong to no schema, such as those of submodules.
    general_claims: Vec<StatedClaim>,
    /// What was not seen, and concerns all schemas.
    general_unseen: Vec<Unseen>,
    loaded: Loaded,
}

/// A proposed schema and its existing versions.
struct BothSides {
    existing: RawHistory,
    proposed: Input,
}

/// From a proposed source to its histories.
impl CheckLoader<'_> {
    /// Adds the histories of a proposed source: one for a schema or for Protobuf files, and one for
    /// each Avro type that is compared on its own.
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

        if self.may_have_no_schemas()
            && existing.versions.is_empty()
            && proposed.error_of_kind(ErrorKind::NoSchema).is_some()
        {
            return Ok(None);
        }

        let origin = &proposed.version.origin;
        self.loaded.log.push(format!("proposed: {origin}"));
        let proposed = self.interpret_if_gone(source, proposed, &existing)?;
        self.join(existing, proposed).map(Some)
    }

    /// Whether it is no mistake to check a place that has no schemas and never had any. A hook must
    /// not block the commits of such a repository, and a changed submodule is a result, too.
    fn may_have_no_schemas(&self) -> bool {
        let inputs = self.context.inputs;
        let is_in_hook = inputs.proposed.is_empty() && inputs.is_for_commit();
        is_in_hook || !self.general_claims.is_empty()
    }

    /// Makes a history in which the `proposed` schema follows its `existing` versions.
    fn join(&self, existing: RawHistory, proposed: Input) -> Result<History> {
        let recalled = memory::recall(self.context, &existing, &proposed)?;
        let only_commit = match &existing.versions[..] {
            [only] if only.content.is_ok() => Some(only.version.name()),
            _ => None,
        };
        let baseline = Baseline {
            repository: existing.repository,
            commit: existing.base,
            description: self.describe_baseline(only_commit.as_deref()),
            memory: recalled.earlier,
        };

        let mut observations = existing.observations;
        observations.unseen.extend(recalled.unseen);
        // Without a commit to compare with, everything is new.
        observations.explains_missing_versions |= self.plan.against.is_empty();

        let mut versions = existing.versions;
        versions.push(proposed);
        Ok(History {
            versions,
            directories: Vec::new(),
            observations,
            baseline,
            live: existing.live,
        })
    }

    /// Decides what it means if git had Protobuf files at the path of a `proposed` schema, and now
    /// there are none. Usually, they were deleted. But if they were moved, that is an error.
    fn interpret_if_gone(
        &self,
        source: &Source,
        proposed: Input,
        existing: &RawHistory,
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

    /// Says which commit is compared with, unless the user named it. `only_commit` is the name of
    /// the existing version, if there is exactly one.
    fn describe_baseline(&self, only_commit: Option<&str>) -> Option<String> {
        // `git:main...` does not tell the user which commit it is.
        if let Some(name) = only_commit
            && let [against] = &self.plan.against[..]
            && let Some(Revision::MergeBase(branch, other)) = against.bare_revision()
            && other.is_empty()
        {
            return Some(format!("{name}, where this branch left {branch}"));
        }
        self.plan.compared_with.clone()
    }

    /// Adds a history for each Avro type at a path that has to be compared.
    fn add_avro_types(&mut self, followed: &FollowedPath, interest: AvroInterest) -> Result<()> {
        let found = avro::in_git(self.context, self.demand, followed, interest)?;
        self.general_claims.extend(found.claims);
        self.general_unseen.extend_from_slice(&followed.unseen);
        self.base = followed.snapshots.last().map(Snapshot::id);

        for of_type in found.histories {
            let history = self.history_of_avro_type(of_type, followed);
            self.log_versions(&history.versions);
            self.loaded.record_files(&history.versions);
            self.loaded.histories.push(history);
        }
        Ok(())
    }

    /// Makes the history of an Avro type that was found at a `followed` path.
    fn history_of_avro_type(&self, of_type: AvroTypeHistory, followed: &FollowedPath) -> History {
        // A type in a new version folder is compared with the one beside it, not with a commit.
        let description = match &followed.snapshots[..] {
            _ if !of_type.has_only_commits_as_existing() => None,
            [only] => self.describe_baseline(Some(&only.name)),
            _ => self.describe_baseline(None),
        };
        let baseline = Baseline {
            commit: followed.snapshots.last().map(Snapshot::id),
            description,
            ..Baseline::default()
        };
        let about_path = Observations {
            notices: followed.notices.clone(),
            ..Observations::default()
        };
        of_type.into_history(baseline, about_path)
    }

    /// Tells `--verbose` about some versions, of which the last is the proposed one.
    fn log_versions(&mut self, versions: &[Input]) {
        let Some((proposed, existing)) = versions.split_last() else {
            return;
        };
        let log = &mut self.loaded.log;
        for input in existing {
            log.push(format!("existing: {}", input.version.name()));
        }
        log.push(format!("proposed: {}", proposed.version.origin));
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
        self.general_claims.extend(claims);
        Ok(())
    }
}

/// Reading.
impl CheckLoader<'_> {
    /// Reads a proposed schema and its existing versions. If all proposed schemas have the same
    /// existing versions, those are only read for the first one.
    fn read_both_sides(&mut self, source: &Source) -> BothSides {
        if let Some(existing) = self.shared_existing.clone() {
            let proposed = proposed::read_one(self.context, source, None);
            return BothSides { existing, proposed };
        }

        // A directory is only read in part if no other schema needs the same existing versions.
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
            existing.observations.unseen.extend(affected.unseen);
        }
        self.loaded.log.append(&mut existing.log);
        self.loaded.record_files(&existing.versions);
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
    /// Returns what was loaded, with what belongs to no schema and with the accepted breaks.
    fn finish(mut self) -> Loaded {
        self.distribute_general_observations();

        let find_rule = self.demand.find_rule;
        let base = self.base.as_ref();
        if let Err(error) = decisions::load(self.context, find_rule, &mut self.loaded, base) {
            self.loaded.errors.push(error);
        }
        self.loaded
    }

    /// Only histories have outcomes. So one of them has to report the claims that belong to no
    /// schema, and each says what was not seen.
    fn distribute_general_observations(&mut self) {
        let claims = mem::take(&mut self.general_claims);
        let has_no_result = self.loaded.histories.is_empty() && self.loaded.errors.is_empty();
        let needs_outcome =
            !claims.is_empty() || (has_no_result && !self.general_unseen.is_empty());

        if let Some(index) = self.position_of_general_history() {
            self.loaded.histories[index]
                .observations
                .changes
                .extend(claims);
        } else if needs_outcome {
            let history = self.history_without_schemas(claims);
            self.loaded.histories.insert(0, history);
        }

        for History { observations, .. } in &mut self.loaded.histories {
            let all = observations.unseen.iter().chain(&self.general_unseen);
            observations.unseen = all.unique().cloned().collect();
        }
    }

    /// Finds a history that can report what belongs to no schema: that of the Protobuf files. An
    /// Avro schema will not do, because its summary is about itself.
    fn position_of_general_history(&self) -> Option<usize> {
        let is_general = |history: &History| match self.demand.extent {
            Extent::Roots => true,
            Extent::Files => !history.versions.last().is_some_and(Input::names_root),
        };
        self.loaded.histories.iter().position(is_general)
    }

    /// Makes a history whose only purpose is to report these `claims`, or what was not seen.
    fn history_without_schemas(&self, claims: Vec<StatedClaim>) -> History {
        let first_source = self.plan.proposed.first();
        let origin = first_source.map_or(Origin::Stdin, Source::origin);
        History {
            versions: vec![Input::empty(origin)],
            directories: Vec::new(),
            observations: Observations {
                changes: claims,
                explains_missing_versions: true,
                ..Observations::default()
            },
            baseline: Baseline {
                commit: self.base.clone(),
                description: self.describe_baseline(None),
                ..Baseline::default()
            },
            live: LiveAnswers::default(),
        }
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
