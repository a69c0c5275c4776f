//! Loads a job in each way that could be the right one.
//!
//! A guess can add a comparison, but not replace one. So the likeliest reading of the inputs becomes the history,
//! and each other plausible one becomes a [`Reading`] of it, whose breaks fail the check too. Only a reading
//! that cannot compile, through no fault of the change, gives way to another.

use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;

use super::job::JobLoader;
use super::rivals::RivalFiles;
use super::save_commits::SaveCommits;
use super::{dependencies, rivals, saved_imports};
use crate::history::{History, LoadedVersion, NewSchema, Premise, Reading};
use crate::lang::{DependencyHints, Mode};
use crate::source::arguments::{Extent, LoadOptions};
use crate::source::context::LoadContext;
use crate::source::plan::{Job, Plan, Rival};

/// Loads the jobs of one subject, with their readings.
pub(super) struct ReadingLoader<'a> {
    context: &'a LoadContext<'a>,
    options: LoadOptions<'a>,
    jobs: JobLoader<'a>,
    save_commits: Rc<SaveCommits<'a>>,
    /// Whether only the last two versions of a job are compared.
    compares_two: bool,
}

impl<'a> ReadingLoader<'a> {
    pub(super) fn new(
        context: &'a LoadContext<'a>,
        options: LoadOptions<'a>,
        mode: Mode,
        plan: &'a Plan,
    ) -> Self {
        let is_neighbor_check = mode == Mode::Check && !options.is_transitive();
        Self {
            compares_two: is_neighbor_check && options.extent == Extent::Files,
            context,
            options,
            jobs: JobLoader::new(context, options),
            save_commits: Rc::new(SaveCommits::new(plan, mode)),
        }
    }

    pub(super) fn load(&self, job: &Job) -> History {
        let reopened = dependencies::reopen_deleted_module(job);
        let job = reopened.as_ref().unwrap_or(job);
        let history = self.load_with_saved_imports(job, &[]);
        let hints = dependencies::hints(&history);
        let adopted = hints.adopted.clone();
        let mut history = if hints == DependencyHints::default() {
            self.with_readings(job, history)
        } else {
            self.load_with_hints(job, hints)
        };

        if let Some(copy) = dependencies::changed_copy(self.context, job, &history) {
            let hints = DependencyHints {
                prefers_copies: true,
                adopted,
                ..DependencyHints::default()
            };
            let mut other = self.load_with_hints(job, hints);
            let is_rival =
                |reading: &mut Reading| matches!(reading.premise, Premise::RivalImport { .. });
            history
                .readings
                .extend(other.readings.extract_if(.., is_rival));
            let help = format!(
                "if all programs take `{copy}` from buf's dependencies instead, delete that copy"
            );
            history.readings.push(Reading {
                premise: Premise::RivalImport { help },
                history: other,
            });
        }
        history
    }

    fn load_with_hints(&self, job: &Job, hints: DependencyHints) -> History {
        let mut context = self.context.clone();
        context.loader.options.hints.dependencies = hints;
        let informed = ReadingLoader {
            context: &context,
            jobs: JobLoader::new(&context, self.options),
            save_commits: Rc::clone(&self.save_commits),
            ..*self
        };
        informed.with_readings(job, informed.load_with_saved_imports(job, &[]))
    }

    /// Completes the `history` that `job` has as it stands.
    fn with_readings(&self, job: &Job, mut history: History) -> History {
        let redirected = saved_imports::redirect_to_sources(self.context, job, &history);
        let job = redirected.as_ref().unwrap_or(job);
        let tie_breakers = rivals::tie_breakers(&history);
        if redirected.is_some() || !tie_breakers.is_empty() {
            history = self.load_with_saved_imports(job, &tie_breakers);
        }
        let doubts = match rivals::find(self.context, &self.save_commits, job, &history) {
            Ok(doubts) => doubts,
            Err(error) => {
                history.notes.diagnostics.push(error);
                return history;
            }
        };

        let mut readings = Vec::new();
        for RivalFiles {
            files,
            help,
            is_taken_changed,
        } in doubts.rivals
        {
            let other = self.load_with_saved_imports(job, &[&files[..], &tie_breakers].concat());
            // If the branch adds a type to the rival and uses it, the nearest file cannot be the imported one.
            if !is_taken_changed && compiles(&other) && !compiles(&history) {
                history = other;
                continue;
            }
            readings.push(Reading {
                premise: Premise::RivalImport { help },
                history: other,
            });
        }
        readings.extend(with_empty_baseline(&history));
        history.readings = readings;
        history.notes.violations.extend(doubts.violations);
        for Rival { premise, job } in &job.rivals {
            history.readings.push(Reading {
                history: self.jobs.load(job),
                premise: premise.clone(),
            });
        }
        history
    }

    fn load_with_saved_imports(&self, job: &Job, rivals: &[PathBuf]) -> History {
        let load = |job: &Job, preferred: Vec<PathBuf>| {
            self.load_preferring(job, [&preferred, rivals].concat())
        };
        let mut history = load(job, Vec::new());
        let mut saved = job.saved_versions();
        if self.compares_two {
            saved.retain(|saved| saved.index + 2 >= job.versions.len());
        }
        if let Err(error) = saved_imports::restore(
            self.context,
            &self.save_commits,
            job,
            saved,
            &mut history,
            load,
        ) {
            history.notes.diagnostics.push(error);
        }
        history
    }

    fn load_preferring(&self, job: &Job, preferred: Vec<PathBuf>) -> History {
        if preferred.is_empty() {
            return self.jobs.load(job);
        }
        let context = self.context.preferring(preferred);
        JobLoader::new(&context, self.options).load(job)
    }
}

/// Returns the reading that compares Protobuf files with a commit that lacks their path.
fn with_empty_baseline(history: &History) -> Option<Reading> {
    let ([proposed], Some(NewSchema::NotInGit)) =
        (history.full_versions(), history.provenance.why_new)
    else {
        return None;
    };
    proposed.schemas()?.protobuf()?;
    let base = history.provenance.base.as_ref()?;
    let tree = proposed.tree.as_ref()?.workspace().snapshot(base);
    let origin = base.origin(&tree.path_of(&proposed.version.origin)?);

    let empty = LoadedVersion {
        commit: Some(base.clone()),
        tree: Some(tree),
        ..LoadedVersion::empty(origin)
    };
    let mut reading = History {
        versions: vec![empty, proposed.clone()],
        provenance: history.provenance.clone(),
        exclusions: Arc::clone(&history.exclusions),
        ..History::default()
    };
    reading.provenance.why_new = None;
    Some(Reading {
        premise: Premise::EmptyBaseline,
        history: reading,
    })
}

fn compiles(history: &History) -> bool {
    history.versions.last().is_some_and(LoadedVersion::is_valid)
}
