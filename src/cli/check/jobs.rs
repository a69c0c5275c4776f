//! Combines the command line with `protoward.toml` into jobs. Options take precedence.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::super::args::Check;
use super::Error;
use super::job::Job;
use crate::config::{self, Config, FILE_NAME, Settings, SubjectConfig};
use crate::history::{AcceptedBreak, Note};
use crate::schema::FileId;
use crate::source::{
    Base, Changes, InputError, Location, Options, Project, RepoPaths, Repositories, all_schemas, at_revision,
    avro_files, is_git_without_path, is_same_file, load_proposed, repository_sources, repository_top,
    revision_of, staged_if_tracked, under,
};
use crate::wording;

/// All jobs of a command line.
#[derive(Default)]
pub(super) struct Jobs {
    pub(super) all: Vec<Job>,
    /// Accepted breaks for all jobs.
    pub(super) allow: Vec<AcceptedBreak>,
    /// The directory of `protoward.toml`, relative to the working directory. Empty if the file belongs to another repository.
    base: PathBuf,
    /// `protoward.toml`, if there is one.
    pub(super) file: Option<String>,
}

impl Jobs {
    pub(super) fn new(args: &Check, options: &Options<'_>) -> Result<Self, Error> {
        let project = match &args.config {
            Some(path) => Some(Project::read(path)?),
            None if args.no_config => None,
            None => Project::find(FILE_NAME)?,
        };
        let mut out = if let Some(project) = project {
            // The staged settings apply to the next commit.
            let is_staged = args.staged && repository_top(&project.base).is_some();
            let on_disk = project.bytes.clone();
            let project = if is_staged { project.staged(options)? } else { project };
            let config = config::parse(&project.bytes, &project.file).map_err(Error::Settings)?;
            let mut all = select_at_revision(args, &config, &project)?;
            let file = &project.file;
            if is_staged && staged_if_tracked(file, options)? == *file {
                all[0].notes.push(Note::about_run(format!(
                    "`{file}` is used, but will not be committed: run `git add {file}`"
                )));
            }
            if !String::from_utf8_lossy(&on_disk).lines().eq(String::from_utf8_lossy(&project.bytes).lines())
            {
                all[0].notes.push(Note::about_run(format!(
                    "the changes to `{file}` do not count yet: run `git add {file}`"
                )));
            }
            refuse_missing_directories(&config, &project, &all)?;
            Self { all, allow: config.allow, base: project.base, file: Some(project.file) }
        } else {
            let job = Job::new(args, args.proposed.clone(), &Settings::default(), Path::new(""));
            Self { all: vec![job], ..Self::default() }
        };

        out.choose_base(&options.repositories)?;
        for job in out.all.iter_mut().filter(|job| job.against.iter().all(|arg| is_git_without_path(arg))) {
            // `git:REF` without a path means all schemas in that revision.
            job.proposed
                .iter_mut()
                .filter(|arg| is_git_without_path(arg))
                .for_each(|revision| revision.push(':'));
        }
        out.all.iter_mut().try_for_each(|job| job.add_changed_avro(options))?;
        Ok(out)
    }

    /// Completes jobs that do not say what to check, or what to compare it with.
    fn choose_base(&mut self, repositories: &Repositories) -> Result<(), Error> {
        let (here, of_settings) = (PathBuf::from("."), Path::new(".").join(&self.base));
        // Several repositories may share settings that name no schemas.
        let is_shared = self.all.iter().all(|job| job.name.is_none() || job.proposed.is_empty());
        let top = repository_top(&here).filter(|_| is_shared);
        if top.is_some() && top != repository_top(&of_settings) {
            self.base.clear();
        }
        let directory = if top.is_some() { here } else { of_settings };
        let mut bases: HashMap<_, Base> = HashMap::new();
        for job in self.all.iter_mut().filter(|job| job.proposed.is_empty()) {
            // The error for a missing file says what else it could mean, such as `git:main`.
            if !job.against.iter().all(|path| is_git_without_path(path) || is_missing(path)) {
                let help = match &job.against[..] {
                    [only] => {
                        format!("name the new version, too: `protoward check PROPOSED --against {only}`")
                    }
                    _ => "--against takes all arguments after it, so put PROPOSED before it, or after `--`"
                        .to_owned(),
                };
                return Err(Error::Usage(format!("no schema to check: {help}")));
            }
            job.proposed.push(all_schemas(&directory, repositories)?);
            job.is_everything = true;
        }
        for job in self.all.iter_mut().filter(|job| job.against.is_empty()) {
            // The schemas may be in a submodule.
            let path = &Path::new(".").join(job.proposed[0].trim_start_matches("tree:"));
            let path = if path.is_dir() { path } else { path.parent().unwrap_or(path) };
            let place = if path.exists() { path } else { &directory };
            let named = revision_of(&job.proposed[0]);
            if job.proposed.iter().any(|arg| revision_of(arg) != named) {
                let help = "put `--against` before the older one, or check one at a time";
                return Err(Error::Usage(format!("these schemas are from different revisions: {help}")));
            }
            let base = match bases.entry((repository_top(place), named.map(str::to_owned))) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => new.insert(Base::find(place, named, repositories)?),
            };
            if let Some(revision) = base.proposed.as_ref().filter(|_| !job.staged) {
                job.proposed = job.proposed.iter().map(|path| at_revision(path, revision)).collect();
            }
            if job.is_everything {
                job.notes.extend(base.notes.iter().map(Note::about_run));
            }
            job.against.extend(base.against.clone());
            job.compared_with = Some(base.description.clone());
        }
        Ok(())
    }

    /// A note about the sources in the repository that belong to no subject. `files` are those that were compared.
    pub(super) fn uncovered(&self, files: &[String]) -> Option<Note> {
        if self.all.iter().flat_map(|job| &job.proposed).any(|path| !is_path(path)) {
            // The work tree may have other files than the revision that is checked.
            return None;
        }
        let paths = RepoPaths::here();
        let read: HashSet<String> = files.iter().map(|file| paths.from_top(file)).collect();
        let mut sources = repository_sources(&Path::new(".").join(&self.base), &Repositories::default())?;
        sources.retain(|source| !read.contains(&paths.from_top(&under(&self.base, source))));
        self.leave_out_excluded(&mut sources);
        let is_in = |file: &str, directory: &str| Path::new(file).starts_with(paths.from_top(directory));
        let is_covered = |file: &String| {
            read.contains(file)
                || self.all.iter().flat_map(|job| &job.avro_directories).any(|it| is_in(file, it))
        };
        let avro =
            avro_files(&Options::default()).into_iter().map(|file| paths.from_top(&file.to_string_lossy()));
        sources.extend(avro.filter(|file| is_in(file, &self.base.to_string_lossy()) && !is_covered(file)));
        let list = wording::list(sources.iter().map(String::as_str));
        let help = "imported types count only where they are used; add a subject for these files, or one without `proposed`";
        let note = Note::about_run(format!("no subject covers {list}"));
        (!sources.is_empty()).then(|| Note { help: Some(help.to_owned()), ..note })
    }

    /// Removes sources of excluded packages from a list.
    fn leave_out_excluded(&self, sources: &mut Vec<String>) {
        let patterns: HashSet<&String> = self.all.iter().flat_map(|job| &job.exclude).collect();
        if patterns.is_empty() || sources.is_empty() {
            return;
        }
        let directory = Path::new(".").join(&self.base).display().to_string();
        let Ok(mut input) = load_proposed(&directory, &Options::default()) else { return };
        for pattern in patterns {
            input.exclude(pattern);
        }
        if let Some(files) = input.files() {
            let all = (0..).map(FileId).zip(&files.pool().files);
            let excluded = all.filter(|(id, _)| !files.is_own(*id)).map(|(_, file)| &*file.name);
            let excluded: HashSet<&str> = excluded.collect();
            sources.retain(|source| !excluded.contains(&**source));
        }
    }

    /// The changed files, or `None` if the settings have changed, which affects all subjects.
    pub(super) fn changes(&self, staged: bool) -> Result<Option<Changes>, InputError> {
        let changes = Changes::read(&self.base, staged, &Options::default())?;
        let has_new_settings = self.file.as_deref().is_some_and(|file| changes.touch(file));
        Ok(Some(changes).filter(|_| !has_new_settings))
    }
}

/// Returns an error for each import directory in the settings that a job needs but that does not exist.
fn refuse_missing_directories(config: &Config, project: &Project, jobs: &[Job]) -> Result<(), Error> {
    let settings = config.subjects.iter().map(|subject| &subject.settings).chain([&config.defaults]);
    let paths = settings.flat_map(|settings| settings.proto_path.iter().flatten());
    let missing = paths.filter(|(path, _)| {
        let path = PathBuf::from(under(&project.base, path));
        !path.is_dir() && jobs.iter().any(|job| job.proto_paths.contains(&path))
    });
    let error = |(path, location): &(String, Location)| InputError {
        kind: "missing-proto-path",
        message: format!("the import directory `{path}` does not exist"),
        help: Some("correct the path, which is relative to this file, or remove it".to_owned()),
        input: project.file.clone(),
        location: Some(location.clone()),
        more: Vec::new(),
    };
    let errors: Vec<InputError> = missing.map(error).collect();
    if errors.is_empty() { Ok(()) } else { Err(Error::Settings(errors)) }
}

/// Like [`select`], but a single `git:REF` beside the names of subjects says at which revision they are checked.
fn select_at_revision(args: &Check, config: &Config, project: &Project) -> Result<Vec<Job>, Error> {
    let (revisions, others): (Vec<_>, Vec<_>) =
        args.proposed.iter().cloned().partition(|arg| is_git_without_path(arg));
    let revision =
        if let ([only], [_, ..]) = (&revisions[..], &config.subjects[..]) { revision_of(only) } else { None };
    let is_subject = |arg: &String| config.subjects.iter().any(|subject| subject.name == *arg);
    let Some(revision) = revision.filter(|_| others.iter().all(is_subject)) else {
        return select(&args.proposed, args, config, project);
    };
    let mut jobs = select(&others, args, config, project)?;
    for job in &mut jobs {
        job.proposed = match &job.proposed[..] {
            [] => vec![format!("git:{revision}:")],
            paths => paths.iter().map(|path| at_revision(path, revision)).collect(),
        };
        job.is_as_configured = false;
    }
    Ok(jobs)
}

/// The subjects whose names or paths are on the command line, or all of them. Other arguments are schemas.
fn select(names: &[String], args: &Check, config: &Config, project: &Project) -> Result<Vec<Job>, Error> {
    let job = |subject: &SubjectConfig| Job::from_subject(subject, args, config, &project.base);
    let is_subject = |arg: &&String| config.subjects.iter().any(|subject| subject.name == **arg);
    if let Some(name) = args.against.iter().filter(is_subject).find(|arg| is_missing(arg)) {
        return Err(Error::Usage(format!("`{name}` is a subject, not a version: put it before `--against`")));
    }
    if names.is_empty() && !config.subjects.is_empty() {
        return Ok(config.subjects.iter().map(job).collect());
    }
    let has_path = |subject: &&SubjectConfig, arg: &str| {
        let proposed = under(&project.base, subject.proposed.as_deref().unwrap_or("."));
        proposed == *arg || is_same_file(Path::new(&proposed), arg)
    };
    let (mut subjects, mut schemas): (Vec<&SubjectConfig>, _) = (Vec::new(), Vec::new());
    for arg in names {
        let mut found: Vec<_> = config.subjects.iter().filter(|subject| subject.name == *arg).collect();
        if found.is_empty() {
            // `--against` may need a path, which a subject for the whole repository lacks.
            let may_match = |subject: &&SubjectConfig| subject.proposed.is_some() || args.against.is_empty();
            found = config
                .subjects
                .iter()
                .filter(|subject| may_match(subject) && has_path(subject, arg))
                .collect();
        }
        // With `--against`, the path may have been deleted.
        if found.is_empty() && !config.subjects.is_empty() && args.against.is_empty() && is_missing(arg) {
            return Err(Error::Usage(unknown_subject(arg, config)));
        }
        if found.is_empty() {
            schemas.push(arg.clone());
        }
        subjects.extend(found);
    }
    let mut seen = HashSet::new();
    subjects.retain(|subject| seen.insert(&subject.name));
    let mut jobs: Vec<Job> = subjects.into_iter().map(job).collect();
    if !schemas.is_empty() || jobs.is_empty() {
        jobs.push(Job::new(args, schemas, &config.defaults, &project.base));
    }
    Ok(jobs)
}

/// Whether an argument names something on disk.
pub(super) fn is_path(arg: &str) -> bool {
    arg != "-" && !arg.trim_start_matches("tree:").starts_with("git:")
}

/// Whether an argument is a path that does not exist.
fn is_missing(arg: &str) -> bool {
    is_path(arg) && !arg.starts_with("tree:") && !Path::new(arg).exists()
}

fn unknown_subject(arg: &str, config: &Config) -> String {
    let names = || config.subjects.iter().map(|subject| subject.name.as_str());
    let help = match wording::nearest(arg, names()) {
        Some(nearest) => format!("did you mean `{nearest}`?"),
        None => format!("the subjects are {}", wording::list(names())),
    };
    format!("`{arg}` is neither a subject nor a file: {help}")
}
