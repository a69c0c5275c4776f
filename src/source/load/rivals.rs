//! Holds the guesses of the resolvers against the changes.
//!
//! If `import "fare/price.proto"` matches both a sample and the file that the build uses, the resolver may take
//! the sample. That costs nothing while neither changes. If the other one, its *rival*, has changed, it is compared
//! too. If it was deleted, the file that was taken may only be a stale copy, and the check is undecided.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::save_commits::{SaveCommits, Saved};
use crate::history::{History, LoadedVersion};
use crate::lang::{Choice, Import, Language, Resolution, is_schema};
use crate::model::rules::not_compared;
use crate::model::{
    Cause, FileViolation, OldNew, Result, is_for_tests, is_named_like_copy, operand, with_slashes,
};
use crate::shell::CommandLine;
use crate::source::context::LoadContext;
use crate::source::plan::{Job, PlannedVersion};
use crate::vfs::{FileChange, TrackedPath, TreeDiff, TreePath, origin_of, relative_to_here};

/// The number of directories whose rivals are compared. Each costs as much as the check itself.
const MAX_READINGS: usize = 8;

/// The number of remaining copies that the help offers for a deleted file.
const MAX_SUGGESTIONS: usize = 3;

/// The changed rivals in one directory, with which the check is repeated.
pub(super) struct RivalFiles {
    /// The locations of the files, in either version.
    pub(super) files: Vec<PathBuf>,
    /// Says which import is in doubt, and how to settle it.
    pub(super) help: String,
    /// Whether a file that was taken instead has changed too, which can explain an error with that file.
    pub(super) is_taken_changed: bool,
}

#[derive(Default)]
pub(super) struct Doubts {
    pub(super) rivals: Vec<RivalFiles>,
    pub(super) violations: Vec<FileViolation>,
}

/// Returns the files that settle a tie which only one of the last two versions has.
///
/// If `import idl "Report.avdl"` meant `lib/1.0/Report.avdl`, adding `lib/1.1/Report.avdl` leaves the resolver without
/// a winner. But nothing has changed for the importer, so both versions should read the same file.
pub(super) fn tie_breakers(history: &History) -> Vec<PathBuf> {
    let [.., old, new] = &history.versions[..] else {
        return Vec::new();
    };
    let [old, new] = [old, new].map(LoadedVersion::resolutions);
    let mut files = Vec::new();
    for (tied, other) in [(&new, &old), (&old, &new)] {
        let ties: HashMap<_, _> = tied
            .iter()
            .filter_map(|resolution| match (&resolution.file, &resolution.choice) {
                (None, Choice::Guessed(matches)) => {
                    Some(((&resolution.importer, &resolution.import), matches))
                }
                _ => None,
            })
            .collect();
        for resolution in other {
            if let Some(file) = &resolution.file
                && let Some(matches) = ties.get(&(&resolution.importer, &resolution.import))
                && matches.contains(file)
            {
                files.push(file.clone());
            }
        }
    }
    files.into_iter().unique().collect()
}

/// Examines the imports of the proposed version in `history`.
pub(super) fn find(
    context: &LoadContext<'_>,
    save_commits: &SaveCommits<'_>,
    job: &Job,
    history: &History,
) -> Result<Doubts> {
    // If a wrong guess keeps the proposed version from loading, the baseline has made the same one.
    let mut last_two = history.versions.iter().rev().take(2);
    let ([.., baseline, _], Some(proposed), Some(loaded)) = (
        &job.versions[..],
        job.proposed(),
        last_two.find(|loaded| loaded.content.is_ok()),
    ) else {
        return Ok(Doubts::default());
    };
    let Some(place) = proposed.source.place() else {
        return Ok(Doubts::default());
    };
    let known_diff = proposed.changes.as_ref().map(|changes| &changes.diff);
    if known_diff.is_some_and(|diff| {
        !diff
            .files
            .all()
            .any(|(file, change)| is_schema(file) && change != FileChange::Added)
    }) {
        return Ok(Doubts::default());
    }

    let mut resolutions = loaded.resolutions();
    resolutions.retain(|resolution| !matches!(resolution.choice, Choice::Certain));
    if resolutions.is_empty() {
        return Ok(Doubts::default());
    }
    let project = place.tree.track(&place.path)?;
    let diff = match (known_diff, &project) {
        (Some(diff), _) => Some(diff.clone()),
        (None, Some(project)) => changes_in_git(baseline, place, project)?,
        (None, None) if resolutions.iter().any(has_several_matches) => {
            changes_between_roots(context, OldNew::from([baseline, proposed]))?
        }
        (None, None) => None,
    };
    let Some(diff) = diff else {
        return Ok(Doubts::default());
    };
    let search = RivalSearch {
        context,
        save_commits,
        job,
        top: match &project {
            Some(project) => project.repository.directory().to_owned(),
            None => diff.roots.new.location(),
        },
        project,
        diff,
        since_saved: OnceCell::new(),
    };
    search.run(&resolutions)
}

fn has_several_matches(resolution: &Resolution) -> bool {
    matches!(&resolution.choice, Choice::Guessed(matches) if matches.len() > 1)
}

/// Returns the changes since the `baseline` if that is a commit, and otherwise those of the branch.
fn changes_in_git(
    baseline: &PlannedVersion,
    new: &TreePath,
    project: &TrackedPath,
) -> Result<Option<TreeDiff>> {
    if let Some(old) = baseline.source.place()
        && baseline.version.origin.is_in_git()
        && !old.tree.is_disk_or_index()
        && let Some(diff) = TreeDiff::of_repository(&OldNew { old, new }.map(Clone::clone))?
    {
        return Ok(Some(diff));
    }
    // Without the start of the branch, at least the uncommitted changes are known.
    let start = project.branch_start_if_known()?;
    let start = start.or(project.repository.snapshot("HEAD").ok());
    start.map(|start| project.diff_since(&start)).transpose()
}

fn changes_between_roots(
    context: &LoadContext<'_>,
    versions: OldNew<&PlannedVersion>,
) -> Result<Option<TreeDiff>> {
    let root = |version: &PlannedVersion| {
        Some(
            version
                .source
                .place()?
                .tree
                .at(&version.root.as_ref()?.path),
        )
    };
    let compare = |roots| TreeDiff::of_directories(roots, context.inputs.max_size);
    versions.map(root).both().map(compare).transpose()
}

/// All paths are relative to the repository, or outside git, to the root of each version.
struct RivalSearch<'a> {
    context: &'a LoadContext<'a>,
    save_commits: &'a SaveCommits<'a>,
    job: &'a Job,
    /// `None` outside git.
    project: Option<TrackedPath>,
    /// The location that the paths of the proposed version are relative to.
    top: PathBuf,
    diff: TreeDiff,
    /// The changes since the baseline was saved, if it is a saved version.
    since_saved: OnceCell<Option<TreeDiff>>,
}

/// A [`Resolution`] with paths that are relative to the repository.
struct Guess<'r> {
    import: &'r Import,
    importer: PathBuf,
    /// `None` if the matches were too alike to take one.
    taken: Option<PathBuf>,
    /// `None` if the file was found around the importer, which no other match can beat.
    matches: Option<Rc<Matches>>,
}

/// The files that match an import. All of its importers share them, because there can be thousands of both.
struct Matches {
    all: Vec<PathBuf>,
    /// Those that may have changed.
    touched: Vec<PathBuf>,
}

impl Guess<'_> {
    fn candidates(&self) -> impl Iterator<Item = &PathBuf> {
        self.taken
            .iter()
            .chain(self.matches.iter().flat_map(|matches| &matches.all))
    }

    /// Whether the paths show that another `file` is only a copy of the taken one: it is in `gen/`, or it is to
    /// `services/b/` what the taken file is to `services/a/`, which has the importer.
    fn is_unrelated_to(&self, file: &Path) -> bool {
        let Some(taken) = &self.taken else {
            return false;
        };
        let shared = taken
            .iter()
            .zip(file)
            .take_while(|(ours, theirs)| ours == theirs)
            .count();
        let service: PathBuf = taken.iter().take(shared + 1).collect();
        let is_sibling = self.importer.starts_with(service)
            && taken
                .iter()
                .skip(shared + 1)
                .eq(file.iter().skip(shared + 1));
        is_sibling || is_named_like_copy(file, taken)
    }
}

impl RivalSearch<'_> {
    fn run(&self, resolutions: &[Resolution]) -> Result<Doubts> {
        let deleted = self.diff.files.all();
        let deleted = deleted
            .filter(|&(file, change)| change == FileChange::Deleted && is_schema(file))
            .map(|(file, _)| (file, self.type_names(&self.diff.roots.old, file)))
            .collect_vec();

        let mut violations = Vec::new();
        let mut by_directory = BTreeMap::new();
        let mut reported = HashSet::default();
        let mut known = HashMap::default();
        for guess in resolutions
            .iter()
            .filter_map(|resolution| self.guess(resolution, &mut known))
        {
            let meant = deleted
                .iter()
                .find(|(file, types)| self.may_have_meant(&guess, file, types));
            let meant = meant.map(|(file, _)| *file);
            if let Some(file) = meant
                && !guess.candidates().any(|file| self.has_gained(file, &guess))
                && reported.insert(file)
            {
                violations.push(self.deleted_import(&guess, file));
            }
            self.add_rivals(&guess, meant, &mut by_directory)?;
        }

        let mut all = by_directory.into_values();
        let rivals = all.by_ref().take(MAX_READINGS).collect();
        violations.extend(all.next().map(too_many));
        Ok(Doubts { rivals, violations })
    }

    /// Adds the changed rivals of `guess`. `deleted` is the file that it may have meant in the baseline.
    fn add_rivals(
        &self,
        guess: &Guess<'_>,
        deleted: Option<&Path>,
        by_directory: &mut BTreeMap<PathBuf, RivalFiles>,
    ) -> Result<()> {
        for rival in guess.matches.iter().flat_map(|matches| &matches.touched) {
            if !self.has_changed(guess, rival, deleted)?
                || !self.is_live(guess, &self.diff.roots.new, rival)
            {
                continue;
            }
            let other = guess
                .candidates()
                .find(|file| *file != rival)
                .unwrap_or(rival);
            let directory = guess.import.directory_for(rival).unwrap_or(rival);
            let rivals = by_directory
                .entry(directory.to_owned())
                .or_insert_with(|| RivalFiles {
                    files: Vec::new(),
                    help: self.help_to_select(guess, other),
                    is_taken_changed: false,
                });
            rivals.is_taken_changed |= guess
                .taken
                .as_ref()
                .is_some_and(|taken| self.diff.files.contains(taken) && self.diff.differs(taken));
            for file in [rival.as_path()].into_iter().chain(deleted) {
                let in_baseline = self.diff.roots.old.join(file).location();
                for location in [self.location(file), in_baseline] {
                    if !rivals.files.contains(&location) {
                        rivals.files.push(location);
                    }
                }
            }
        }
        Ok(())
    }

    /// `known` has the matches that were converted so far, by the address of their list.
    fn guess<'r>(
        &self,
        resolution: &'r Resolution,
        known: &mut HashMap<*const [PathBuf], Rc<Matches>>,
    ) -> Option<Guess<'r>> {
        let from_top = |file: &PathBuf| file.strip_prefix(&self.top).ok().map(Path::to_owned);
        let matches = match &resolution.choice {
            Choice::Guessed(matches) => {
                let matches = known.entry(Arc::as_ptr(matches)).or_insert_with(|| {
                    let all = matches.iter().filter_map(from_top).collect_vec();
                    // A file can have changed since a baseline was saved, although the branch does not touch it.
                    let has_saved = !self.job.saved_versions().is_empty();
                    let touched = all
                        .iter()
                        .filter(|file| has_saved || self.diff.files.contains(file))
                        .cloned()
                        .collect();
                    Rc::new(Matches { all, touched })
                });
                Some(Rc::clone(matches))
            }
            Choice::Certain | Choice::Enclosing => None,
        };
        Some(Guess {
            import: &resolution.import,
            importer: from_top(&resolution.importer)?,
            taken: match &resolution.file {
                Some(file) => Some(from_top(file)?),
                None => None,
            },
            matches,
        })
    }

    /// Whether the import may have meant a `deleted` file, which declared the `types`.
    fn may_have_meant(&self, guess: &Guess<'_>, deleted: &Path, types: &BTreeSet<String>) -> bool {
        let Some(directory) = guess.import.directory_for(deleted) else {
            return false;
        };
        let is_match = match (guess.import, &guess.matches) {
            (Import::Type(name), _) => types.contains(&**name),
            (Import::Path(_), Some(_)) => true,
            (Import::Path(_), None) => {
                let taken = guess
                    .taken
                    .as_ref()
                    .and_then(|file| guess.import.directory_for(file));
                guess.importer.starts_with(directory)
                    && taken.is_some_and(|taken| directory.starts_with(taken))
            }
        };
        // Two services can each have a `common.proto`, and neither stands in for the other.
        let mut remaining = guess.candidates();
        is_match
            && !guess.is_unrelated_to(deleted)
            && remaining.any(|file| {
                !self
                    .type_names(&self.diff.roots.new, file)
                    .is_disjoint(types)
            })
            && self.is_live(guess, &self.diff.roots.old, deleted)
    }

    /// Whether the change has put what the import asks for into `file`.
    fn has_gained(&self, file: &Path, guess: &Guess<'_>) -> bool {
        let OldNew { old, new } = &self.diff.roots;
        // After an error, the file counts as gained, which adds a comparison.
        let had_it = || match guess.import {
            Import::Path(_) => old.join(file).exists() == Ok(true),
            Import::Type(name) => self.type_names(old, file).contains(&**name),
        };
        self.diff.files.contains(file) && !had_it() && self.is_live(guess, new, file)
    }

    /// Whether comparing `rival` can find something that comparing the taken file does not. A new file has no
    /// version to compare with, unless it replaces a `deleted` one.
    fn has_changed(&self, guess: &Guess<'_>, rival: &Path, deleted: Option<&Path>) -> Result<bool> {
        let differs_from_taken = |root: &TreePath| {
            let taken = guess.taken.as_ref();
            taken.is_none_or(|taken| root.join(taken).differs_from(&root.join(rival)))
        };
        let is_edited = |diff: &TreeDiff| {
            let existed = deleted.is_some() || !diff.files.is_added(rival);
            diff.files.contains(rival) && existed && diff.differs(rival)
        };
        let OldNew { old, new } = &self.diff.roots;
        if Some(rival) == guess.taken.as_deref() || rival == guess.importer {
            return Ok(false);
        }
        if is_edited(&self.diff) {
            return Ok(differs_from_taken(new) || differs_from_taken(old));
        }

        // The change can be older than the branch. The baseline's own copy is no reason to ask git.
        if self.job.saved_versions().is_empty() || self.is_saved(rival) || !differs_from_taken(new)
        {
            return Ok(false);
        }
        Ok(self.since_saved()?.is_some_and(is_edited))
    }

    fn since_saved(&self) -> Result<Option<&TreeDiff>> {
        if let Some(diff) = self.since_saved.get() {
            return Ok(diff.as_ref());
        }
        let Some(project) = &self.project else {
            return Ok(None);
        };
        let baseline = self.job.saved_versions().pop();
        let path = baseline.and_then(|saved| project.repository.path_from_top(&saved.location));
        let saved = path.map(|path| {
            self.save_commits.find(&TrackedPath {
                path,
                ..project.clone()
            })
        });
        let diff = match saved.transpose()? {
            Some(Saved::In(commit)) => Some(project.diff_since(&commit)?),
            _ => None,
        };
        Ok(self.since_saved.get_or_init(|| diff).as_ref())
    }

    /// Whether a build could use `file` of the repository at `top`, as far as we can tell.
    fn is_live(&self, guess: &Guess<'_>, top: &TreePath, file: &Path) -> bool {
        let language = Language::of_schema(file);
        let exclusions = self.context.exclusions();
        let is_excluded = exclusions.excludes_file(file, Path::new(""))
            || exclusions.excludes_namespace(&language.scan_namespace(file, &self.read(top, file)));
        let is_fixture = is_for_tests(file) && !is_for_tests(&guess.importer);
        !is_excluded && !is_fixture && !self.is_saved(file) && !self.is_in_export(guess, top, file)
    }

    fn is_saved(&self, file: &Path) -> bool {
        let location = self.location(file);
        let mut versions = self.job.saved_versions().into_iter();
        self.job.saved_copies.contains_key(&with_slashes(file))
            || versions.any(|saved| location.starts_with(saved.location))
    }

    /// Whether `file` was copied together with the importer, as `buf export` does, and so serves that copy.
    fn is_in_export(&self, guess: &Guess<'_>, top: &TreePath, file: &Path) -> bool {
        let apart = file
            .ancestors()
            .skip(1)
            .take_while(|directory| !guess.importer.starts_with(directory));
        let (Some(directory), Ok(index)) = (apart.last(), top.tree.index(&top.path)) else {
            return false;
        };
        let name = guess
            .importer
            .file_name()
            .unwrap_or_default()
            .to_string_lossy();
        let types = self.type_names(&self.diff.roots.new, &guess.importer);
        let mut namesakes = index
            .files
            .matches(&name)
            .map(Path::new)
            .filter(|other| other.starts_with(directory));
        namesakes.any(|other| other != file && !self.type_names(top, other).is_disjoint(&types))
    }

    fn deleted_import(&self, guess: &Guess<'_>, deleted: &Path) -> FileViolation {
        let [file, importer] =
            [deleted, &guess.importer].map(|file| origin_of(&self.location(file)));
        let message = format!(
            "`{file}` was deleted, but `{importer}` still uses `{}`",
            guess.import
        );
        let mut violation = not_compared::change(
            Cause::DeletedImport,
            file.path(),
            message,
            "restore the file",
        );
        let OldNew { old, new } = &self.diff.roots;
        let types = self.type_names(old, deleted);
        let copies = guess.candidates().unique().filter(|file| {
            self.is_live(guess, new, file) && !self.type_names(new, file).is_disjoint(&types)
        });
        let help = copies
            .take(MAX_SUGGESTIONS)
            .map(|copy| self.help_to_select(guess, copy));
        violation.node.description.help.extend(help);
        violation.in_file(&importer)
    }

    fn help_to_select(&self, guess: &Guess<'_>, file: &Path) -> String {
        let directory = guess.import.directory_for(file).unwrap_or(Path::new(""));
        let mut directory = with_slashes(&relative_to_here(&self.location(directory)));
        if directory.is_empty() {
            directory.push('.');
        }
        format!(
            "if `{}` means `{}`, pass `{}`",
            guess.import,
            origin_of(&self.location(file)),
            CommandLine::option("-I", operand(&directory))
        )
    }

    fn type_names(&self, top: &TreePath, file: &Path) -> BTreeSet<String> {
        let language = Language::of_schema(file);
        BTreeSet::from_iter(language.scan_movable_names(file, &self.read(top, file)))
    }

    /// An unreadable file declares nothing. If it is imported, loading reports it.
    fn read(&self, top: &TreePath, file: &Path) -> Vec<u8> {
        top.join(file)
            .read(self.context.inputs.max_size)
            .unwrap_or_default()
    }

    fn location(&self, file: &Path) -> PathBuf {
        self.top.join(file)
    }
}

fn too_many(RivalFiles { files, help, .. }: RivalFiles) -> FileViolation {
    let file = origin_of(&files[0]);
    let message =
        format!("`{file}` may be imported, but too many files that match an import have changed");
    not_compared::change(Cause::AmbiguousImport, file.path(), message, help)
}
