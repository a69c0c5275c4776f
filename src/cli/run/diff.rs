//! Runs `diff`: checks NEW against OLD and reports every difference.

use std::path::{Path, PathBuf};

use anyhow::Error;

use super::batch::check_all;
use super::projects::{self, Project};
use super::setup::{RunReport, named_inputs, with_settings};
use crate::check::Subject;
use crate::cli::args::DiffArgs;
use crate::cli::progress::show_progress;
use crate::lang::{Mode, is_schema};
use crate::model::{CheckReport, ErrorKind, InputError, OldNew, Result};
use crate::settings::Settings;
use crate::shell::CommandLine;
use crate::source::name_or_head;
use crate::source::{BranchChanges, Inputs, NameResolver, Source, holds_histories, place_of};
use crate::vfs::{Revision, absolute_path, path_below};

/// Compares the two given versions.
///
/// # Errors
///
/// Fails if the arguments conflict with the settings. Input errors are recorded in the report
/// instead.
pub fn diff(args: &DiffArgs) -> anyhow::Result<CheckReport> {
    let mut template = args.comparison.template();
    let command_line = match command_line(args, &template.inputs) {
        Ok(command_line) => command_line,
        Err(error) => return Ok(CheckReport::failed(error)),
    };
    let inputs = named_inputs(&command_line, &template);
    let project = match Project::for_all(&inputs.proposed, &args.comparison, &inputs) {
        Ok(project) => project,
        Err(error) => return Ok(CheckReport::failed(error)),
    };
    match project.accept_files(&args.comparison, &inputs) {
        Ok(accept_files) => template.inputs.accept_files = accept_files,
        Err(error) => return Ok(CheckReport::failed(error)),
    }

    with_settings(
        project.settings.as_deref(),
        command_line,
        template,
        |selection| {
            let subjects = selection.to_check().map_err(Error::msg)?;
            args.comparison.reading.ensure_registry_is_used(
                subjects.iter().flat_map(|subject| subject.inputs.sources()),
            )?;
            let subjects = match selection.divide(&subjects, Mode::Check) {
                Ok(subjects) => subjects,
                Err(error) => return Ok(CheckReport::failed(error)),
            };
            let subjects: Vec<_> = subjects.into_iter().map(Subject::for_changelog).collect();
            let verbosity = args.output.verbosity();
            show_progress("comparing", verbosity, |progress| {
                let branch = BranchChanges::default();
                check_all(selection, &subjects, branch, verbosity, progress)
            })
        },
    )
}

/// Translates the `diff` arguments to their `check` equivalents.
fn command_line(args: &DiffArgs, inputs: &Inputs) -> Result<Settings> {
    let Some(old) = &args.old else {
        return Ok(args.comparison.settings());
    };

    let old = resolve(old, &NameResolver::new(inputs, args.new.as_slice()))?;
    // A history directory has both versions.
    if args.new.is_none() && old.path().is_some() && holds_histories(inputs, &old)? {
        return Ok(Settings {
            proposed: vec![old],
            ..args.comparison.settings()
        });
    }
    let new = match &args.new {
        Some(new) if !projects::is_subject(new, &args.comparison, inputs)? => {
            Some(resolve(new, &NameResolver::new(inputs, &[]))?)
        }
        subject => subject.clone(),
    };

    let (old, new) = match (split_range(&old), new) {
        (Some(ends), None) => (ends.old, Some(ends.new)),
        (Some(_), Some(_)) => {
            return Err(usage(&old, "already names two versions")
                .help("to select a path, write `A..B:PATH`"));
        }
        (None, None) => (old.clone(), in_working_tree(&old)?),
        (None, new) => (old, new),
    };
    Ok(Settings {
        proposed: Vec::from_iter(new),
        against: vec![old],
        ..args.comparison.settings()
    })
}

fn resolve(argument: &Source, resolver: &NameResolver<'_>) -> Result<Source> {
    let source = resolver.resolve(argument)?;
    resolver.ensure_known(&source)?;
    Ok(source)
}

/// Returns the two ends of `A..B` or `A...B`, as `git diff` defines them.
fn split_range(source: &Source) -> Option<OldNew<Source>> {
    let Source::Git {
        revision,
        path,
        is_tree,
    } = source
    else {
        return None;
    };
    let commit = |name| Revision::Commit(name_or_head(name).to_owned());
    let (old, new) = match revision {
        Revision::Range(from, to) => (commit(from), commit(to)),
        Revision::MergeBase(_, to) if !to.is_empty() => (revision.clone(), commit(to)),
        _ => return None,
    };

    // Omit the old path so that it is derived from the new path, which may have been added or moved
    // within the range.
    Some(OldNew {
        old: Source::Git {
            revision: old,
            path: None,
            is_tree: false,
        },
        new: Source::Git {
            revision: new,
            path: path.clone(),
            is_tree: *is_tree,
        },
    })
}

/// Returns the default for the `NEW` argument of `diff`. `None` selects all subjects, or the whole
/// repository.
fn in_working_tree(old: &Source) -> Result<Option<Source>> {
    if old.bare_revision().is_some() {
        return Ok(None);
    }
    if let Source::Git { .. } = old {
        return Ok(place_of(old).map(Source::Path));
    }

    let here = PathBuf::from(".");
    if let Some(path) = old.path()
        && (is_schema(path) || is_directory_below(&here, path))
    {
        let path = old.to_string();
        let as_old = CommandLine::protoward(["diff", &path, "NEW"]);
        let as_new = CommandLine::protoward(["diff", "HEAD", &path]);
        let help = format!("run `{as_old}`, or `{as_new}`");
        return Err(usage(old, "needs a second version").help(help));
    }
    Ok(Some(Source::Path(here)))
}

fn is_directory_below(outer: &Path, path: &Path) -> bool {
    path.is_dir() && absolute_path(outer).is_some_and(|outer| path_below(&outer, path).is_some())
}

fn usage(source: &Source, problem: &str) -> InputError {
    InputError::new(
        ErrorKind::Usage,
        &source.origin(),
        format!("`{source}` {problem}"),
    )
}
