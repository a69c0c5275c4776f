//! Gives every changed schema file a status.
//!
//! Statuses are derived from the finished jobs, not recorded while planning. If planning drops a
//! file, the file therefore has no status, and the check is undecided.

use std::cell::{LazyCell, OnceCell};
use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::committed_sets::{self, may_be_set};
use super::directories::layout::is_within;
use super::git::moves::{movable_names, namespace_of};
use super::job::{ChangeScope, Job, SkipReason, VersionSource};
use super::planner::SubjectPlan;
use super::uploads::{self, is_upload_at, may_be_upload};
use crate::lang::avro::{is_json_avro, may_hold_avro};
use crate::lang::{Language, is_schema};
use crate::model::rules::file_skipped;
use crate::model::{
    Diagnostics, FileViolation, Ledger, Obligation, OldNew, Origin, Result, SourceFile, file_name,
    is_for_tests, is_test_or_third_party, with_slashes,
};
use crate::shell::CommandLine;
use crate::source::arguments::{Inputs, Source, is_set_name};
use crate::source::context::LoadContext;
use crate::vfs::buf::{LOCK_FILE, is_enforced_by_buf};
use crate::vfs::{
    FileChange, FileFilter, MaxSize, Snapshot, TreeDiff, TreePath, origin_of, path_below,
    relative_to_here,
};

/// Everything that one run compares.
#[derive(Debug)]
pub struct Plan {
    pub subjects: Vec<SubjectPlan>,
    pub branch: BranchChanges,
}

/// What the branch changes, regardless of the subjects and their baselines.
#[derive(Debug, Default)]
pub struct BranchChanges {
    pub base: Option<Snapshot>,
    pub diff: Option<TreeDiff>,
    /// The absolute directory whose schemas should all belong to a subject, if there is one.
    pub project: Option<PathBuf>,
    /// Edits to the settings.
    pub violations: Vec<FileViolation>,
    pub diagnostics: Diagnostics,
}

/// The changed schemas that belong to no subject.
#[derive(Default)]
pub struct OutsideSubjects {
    /// The outermost paths around them that hold nothing that a subject reads, or that must be left out. A
    /// whole directory is checked, so that a type can move within it.
    pub checked: BTreeSet<PathBuf>,
    /// The files that the settings allow to skip.
    pub allowed: Vec<Origin>,
}

/// What a plan does with a changed schema file.
#[derive(Clone, Copy, Debug)]
pub enum FileStatus<'p> {
    Checked(&'p Job),
    Excluded,
    Skipped(SkipReason),
}

/// A changed schema file.
pub struct PlannedFile<'p> {
    pub origin: Origin,
    pub change: FileChange,
    /// `None` if no job checks the file and there is no reason to skip it. The check is then undecided.
    pub status: Option<FileStatus<'p>>,
}

impl Plan {
    /// Returns each changed schema file once. Reads files to tell whether they really changed.
    pub fn files(&self) -> Vec<PlannedFile<'_>> {
        Claims::new(self).describe(self.candidates())
    }

    /// Returns the violations that belong to no job, such as edited settings. Each changed file without a status
    /// becomes an obligation in `ledger`, which nothing will settle.
    pub fn violations(&self, ledger: &mut Ledger) -> Vec<FileViolation> {
        let claims = Claims::new(self);
        let unchecked = self.candidates().filter(|file| {
            claims.jobs_for(file).next().is_none() && claims.skip_reason(file).is_none()
        });
        for PlannedFile { origin, status, .. } in claims.describe(unchecked) {
            if status.is_none() {
                ledger.require(Obligation::File(origin));
            }
        }

        let mut violations = self.branch.violations.clone();
        violations.extend(self.skipped_uploads(&claims));
        violations
    }

    /// Decides what to do with the changed schemas that belong to no subject, and are not excluded.
    ///
    /// Test and third-party files stay exempt, which they would not be in a check of their own directory. The
    /// schemas that may use a third-party file are checked in its place. `against` is the baseline that all would get.
    pub fn outside(
        &self,
        inputs: &Inputs,
        against: &[Source],
        is_allowed: impl Fn(&Origin) -> bool,
    ) -> Result<OutsideSubjects> {
        let mut outside = OutsideSubjects::default();
        let (Some(project), Some(diff)) = (&self.branch.project, self.changes_since(against))
        else {
            return Ok(outside);
        };
        let claims = Claims::new(self);

        let (mut checked, mut left_out) = (Vec::new(), Vec::new());
        let mut has_changed_library = diff.files.all().any(|(file, _)| file.ends_with(LOCK_FILE));
        let context = LoadContext::new(inputs)?;
        let may_be_schema =
            |file: &Path| is_schema(file) || may_hold_avro(file) || may_be_set(file);
        for file in self.outside_subjects(Some(diff), may_be_schema) {
            let is_set =
                || committed_sets::classify(&context, diff, file.path, file.change).is_some();
            if !claims.has_no_subject(&file)
                || !(file.is_schema() || is_set())
                || !diff.differs(file.path)
            {
                continue;
            }
            if is_allowed(&file.origin()) {
                outside.allowed.push(file.origin());
            } else if file.change == FileChange::Deleted
                && !is_set_name(file.path)
                && Self::lives_on(&context, &file, &claims)?
            {
                // The subject's check covers its types.
            } else if !file.is_exempt(project) {
                checked.push(file.location);
                continue;
            } else if file.change != FileChange::Added && !is_for_tests(file.path) {
                has_changed_library = true;
            }
            left_out.push(file.location);
        }
        if has_changed_library {
            checked.extend(claims.unclaimed_schemas(diff, project, &is_allowed)?);
        }
        outside.checked = claims.outermost_free_paths(diff, project, &checked, &left_out);
        Ok(outside)
    }

    /// Returns the changes to the project since a baseline. A release has more of them than the branch, and a checked
    /// commit is on no branch, so a subject with that baseline supplies them.
    fn changes_since(&self, against: &[Source]) -> Option<&TreeDiff> {
        let project = self.branch.project.as_ref()?;
        let subjects = self
            .subjects
            .iter()
            .filter(|subject| subject.inputs.against == against);
        let mut diffs = subjects
            .flat_map(|subject| &subject.changes)
            .map(|scope| &scope.diff);
        let of_subject = diffs.find(|diff| project.starts_with(diff.roots.new.location()));
        match against {
            [] => self.branch.diff.as_ref().or(of_subject),
            [_, ..] => of_subject.or(self.branch.diff.as_ref()),
        }
    }

    /// Whether a `deleted` file was a copy, such as an export: a subject has its types in a file of the same name.
    fn lives_on(
        context: &LoadContext<'_>,
        deleted: &ChangedSchema<'_>,
        claims: &Claims<'_>,
    ) -> Result<bool> {
        let OldNew { old, new } = &deleted.diff.roots;
        let declared = movable_names(context, &old.join(deleted.path))?;
        let index = new.tree.index(&new.path)?.files;
        let root = new.location();
        let name = with_slashes(deleted.path);
        Ok(index.matches(file_name(&name)).map(Path::new).any(|path| {
            let namesake = ChangedSchema::new(deleted.diff, &root, path, FileChange::Edited);
            matches!(claims.status(&namesake), Some(FileStatus::Checked(_)))
                && movable_names(context, &new.join(path))
                    .is_ok_and(|names| declared.is_subset(&names))
        }))
    }

    /// Reports changed upload files (the JSON that `pulsar-admin schemas upload` takes) that no job
    /// compares.
    ///
    /// A comparison with git gives each a job of its own, unless git does not see that it moved. A comparison of two
    /// directories does not.
    fn skipped_uploads(&self, claims: &Claims<'_>) -> Vec<FileViolation> {
        let mut skipped = Vec::new();
        for subject in &self.subjects {
            for ChangeScope { diff, checked } in subject.changes.iter().chain(&subject.uploads) {
                let moved = LazyCell::new(|| diff.moved_files(may_be_upload));
                let files = ChangedSchema::list(diff, Some(checked), may_be_upload);
                skipped.extend(files.filter(|file| {
                    file.change != FileChange::Added
                        && matches!(
                            claims.skip_reason(file),
                            None | Some(SkipReason::InputError)
                        )
                        && !claims.by_location.contains_key(&file.location)
                        && !claims.is_excluded(file)
                        && file.sides().iter().any(is_upload_at)
                        && diff.differs(file.path)
                        && !moved.contains(file.path)
                }));
            }
        }
        let distinct = skipped.iter().unique_by(|file| &file.location);
        distinct.map(ChangedSchema::report_as_upload).collect()
    }

    /// Lists the schemas that may have changed: first those of each subject since its own baseline, and then those
    /// that the branch changed outside all subjects.
    fn candidates(&self) -> impl Iterator<Item = ChangedSchema<'_>> {
        let scopes = self.subjects.iter().flat_map(|subject| &subject.changes);
        let inside = scopes
            .flat_map(|scope| ChangedSchema::list(&scope.diff, Some(&scope.checked), is_schema));
        inside.chain(self.outside_subjects(self.branch.diff.as_ref(), is_schema))
    }

    /// Lists the matching files of `diff` that no subject selects.
    fn outside_subjects<'p>(
        &'p self,
        diff: Option<&'p TreeDiff>,
        filter: FileFilter,
    ) -> impl Iterator<Item = ChangedSchema<'p>> {
        let scopes = self.subjects.iter().flat_map(|subject| &subject.changes);
        let selected: HashSet<PathBuf> = scopes
            .map(|scope| scope.diff.roots.new.join(&scope.checked).location())
            .collect();

        let files = diff
            .into_iter()
            .flat_map(move |diff| ChangedSchema::list(diff, None, filter));
        files.filter(move |file| !is_within(&file.location, &selected))
    }
}

/// A schema file that may have changed.
struct ChangedSchema<'p> {
    diff: &'p TreeDiff,
    path: &'p Path,
    change: FileChange,
    /// The path in `diff` that a subject selects, unless the file is outside all of them.
    checked: Option<&'p Path>,
    location: PathBuf,
    namespace: OnceCell<String>,
}

impl<'p> ChangedSchema<'p> {
    fn list(
        diff: &'p TreeDiff,
        checked: Option<&'p Path>,
        filter: FileFilter,
    ) -> impl Iterator<Item = Self> {
        let root = diff.roots.new.location();
        let schemas = diff
            .files
            .below(checked.unwrap_or(Path::new("")))
            .filter(move |(path, _)| filter(path) && !diff.files.is_mirrored(path));
        schemas.map(move |(path, change)| Self {
            checked,
            ..Self::new(diff, &root, path, change)
        })
    }

    /// `root` is the location of the new side of `diff`.
    fn new(diff: &'p TreeDiff, root: &Path, path: &'p Path, change: FileChange) -> Self {
        Self {
            diff,
            path,
            change,
            checked: None,
            location: root.join(path),
            namespace: OnceCell::new(),
        }
    }

    /// Whether the file is a schema by its name, or by its contents in either version.
    fn is_schema(&self) -> bool {
        let has_schema =
            |file: &TreePath| is_json_avro(file, MaxSize::default()) || is_upload_at(file);
        is_schema(self.path) || self.sides().iter().any(has_schema)
    }

    fn sides(&self) -> [TreePath; 2] {
        [&self.diff.roots.old, &self.diff.roots.new].map(|root| root.join(self.path))
    }

    fn report_as_upload(&self) -> FileViolation {
        let inside = self
            .checked
            .and_then(|top| self.path.strip_prefix(top).ok());
        let name = with_slashes(inside.unwrap_or(self.path));
        let pattern = format!("./{}", globset::escape(&name));
        let violation = match uploads::successor(self.diff, self.path) {
            Some(_) if self.sides().iter().any(uploads::has_references) => {
                file_skipped::request_with_references(&self.origin(), &pattern)
            }
            Some(new) => {
                let new = self.diff.roots.new.join(new).origin();
                let old = self.diff.roots.old.join(self.path).origin();
                let command =
                    CommandLine::protoward(["check", &new.operand(), "--against", &old.argument()]);
                file_skipped::changed_upload(&self.origin(), &command, &pattern)
            }
            None => file_skipped::deleted_upload(&self.origin()),
        };
        violation.affecting([SourceFile::new(name, "")])
    }

    fn origin(&self) -> Origin {
        origin_of(&self.location)
    }

    /// Whether `subject` excludes the file.
    ///
    /// An existing file is judged by its old package. Otherwise, a branch could hide a break by changing
    /// the package to an excluded one, such as `shop.v1alpha1`.
    fn is_excluded_by(&self, subject: &SubjectPlan) -> bool {
        let exclusions = &subject.exclusions;
        let project = &subject.inputs.project_directory;
        let project = || path_below(&self.diff.roots.new.location(), project).unwrap_or_default();
        let checked = self.checked.map_or_else(project, Path::to_owned);
        exclusions.excludes_file(self.path, &checked)
            || (exclusions.has_namespaces() && exclusions.excludes_namespace(self.namespace()))
    }

    /// Whether the file is in a test or third-party directory of the `project`, which no buf module names.
    fn is_exempt(&self, project: &Path) -> bool {
        let name = with_slashes(self.location.strip_prefix(project).unwrap_or(self.path));
        is_test_or_third_party(&name, "")
            && is_test_or_third_party(&name, self.namespace())
            && !is_enforced_by_buf(self.sides().into(), self.namespace())
    }

    /// Returns the namespace of an added file, or else the old one. Empty if the file cannot be read.
    fn namespace(&self) -> &str {
        let root = match self.change {
            FileChange::Added => &self.diff.roots.new,
            FileChange::Edited | FileChange::Deleted => &self.diff.roots.old,
        };
        self.namespace
            .get_or_init(|| namespace_of(&root.join(self.path), MaxSize::default()))
    }
}

/// A job that reads the files at some location.
#[derive(Clone, Copy)]
struct Claim<'p> {
    subject: &'p SubjectPlan,
    job: &'p Job,
    /// The only kind of change that the job would notice at this location. `None` if it notices all kinds.
    only: Option<FileChange>,
}

/// The jobs and skipped paths of a plan, by location.
struct Claims<'p> {
    plan: &'p Plan,
    by_location: HashMap<PathBuf, Vec<Claim<'p>>>,
    skipped: HashMap<&'p Path, SkipReason>,
}

impl<'p> Claims<'p> {
    fn new(plan: &'p Plan) -> Self {
        let skipped = plan.subjects.iter().flat_map(|subject| &subject.skipped);
        let mut claims = Self {
            plan,
            by_location: HashMap::default(),
            skipped: skipped.map(|(path, reason)| (&**path, *reason)).collect(),
        };
        for subject in &plan.subjects {
            for job in &subject.jobs {
                claims.add(subject, job);
            }
        }
        claims
    }

    fn add(&mut self, subject: &'p SubjectPlan, job: &'p Job) {
        for (age, version) in job.versions.iter().rev().enumerate() {
            let only = match age {
                0 if job.proposed().is_some() => None,
                // An entry of a history directory is compared with its predecessor. That covers adding the
                // entry, but not editing it.
                0 => Some(FileChange::Added),
                // An earlier commit covers deleted files, even if the checked path had another name then.
                _ if version.commit.is_some() => Some(FileChange::Deleted),
                _ => continue,
            };
            let place = version.source.place();
            let mut locations = place.map(TreePath::locations).unwrap_or_default();
            if let (VersionSource::Directory(directory), None) = (&version.source, only) {
                // The job also reads the targets of symlinks in the directory. If listing them fails, they
                // remain unclaimed.
                locations.extend(directory.linked_files().unwrap_or_default());
            }
            for location in locations {
                let claims = self.by_location.entry(location).or_default();
                claims.push(Claim { subject, job, only });
            }
        }
    }

    fn has_no_subject(&self, file: &ChangedSchema<'_>) -> bool {
        matches!(
            self.status(file),
            Some(FileStatus::Skipped(SkipReason::NoSubject))
        )
    }

    /// Returns the locations of all production schemas in the `project` that belong to no subject, changed or not.
    fn unclaimed_schemas(
        &self,
        diff: &TreeDiff,
        project: &Path,
        is_allowed: impl Fn(&Origin) -> bool,
    ) -> Result<Vec<PathBuf>> {
        let TreePath { tree, path } = &diff.roots.new;
        let root = tree.location(path);
        let mut locations = Vec::new();
        for listed in tree.files_below(path)? {
            let file = ChangedSchema::new(diff, &root, listed.name.as_ref(), FileChange::Edited);
            let is_candidate =
                is_schema(file.path) && self.has_no_subject(&file) && !file.is_exempt(project);
            if is_candidate && !is_allowed(&file.origin()) {
                locations.push(file.location);
            }
        }
        Ok(locations)
    }

    /// Widens each of the `files` to the largest directory that has nothing claimed, skipped or `left_out`.
    fn outermost_free_paths(
        &self,
        diff: &TreeDiff,
        project: &Path,
        files: &[PathBuf],
        left_out: &[PathBuf],
    ) -> BTreeSet<PathBuf> {
        let claimed = self
            .by_location
            .keys()
            .chain(left_out)
            .map(PathBuf::as_path);
        let taken = claimed.chain(self.skipped.keys().copied());
        let above_taken: HashSet<_> = taken.flat_map(Path::ancestors).collect();
        let is_free = |path: &&Path| path.starts_with(project) && !above_taken.contains(path);

        let mut paths = BTreeSet::new();
        for file in files {
            let outermost = file.ancestors().take_while(is_free).last().unwrap_or(file);
            // One Avro file cannot be checked once it is gone. Its new name is, and so are the schemas that used it.
            let is_gone = file
                .strip_prefix(diff.roots.new.location())
                .is_ok_and(|path| diff.files.is_deleted(path));
            let is_protobuf = Language::of(file) == Some(Language::Protobuf) || is_set_name(file);
            if outermost != file || !is_gone || is_protobuf {
                paths.insert(relative_to_here(outermost));
            }
        }
        paths
    }

    /// Gives each candidate its status. Drops duplicates, and edited files whose contents are equal.
    fn describe(
        &self,
        candidates: impl Iterator<Item = ChangedSchema<'p>>,
    ) -> Vec<PlannedFile<'p>> {
        let changed = candidates
            .filter(|file| file.change != FileChange::Edited || file.diff.differs(file.path));
        let describe = |file: ChangedSchema<'_>| PlannedFile {
            origin: file.origin(),
            change: file.change,
            status: self.status(&file),
        };
        changed
            .unique_by(|file| file.location.clone())
            .map(describe)
            .collect()
    }

    fn status(&self, file: &ChangedSchema<'_>) -> Option<FileStatus<'p>> {
        if let Some(claim) = self
            .jobs_for(file)
            .find(|claim| !file.is_excluded_by(claim.subject))
        {
            return Some(FileStatus::Checked(claim.job));
        }
        if self.is_excluded(file) {
            return Some(FileStatus::Excluded);
        }
        self.skip_reason(file).map(FileStatus::Skipped)
    }

    fn is_excluded(&self, file: &ChangedSchema<'_>) -> bool {
        let mut subjects = self.plan.subjects.iter();
        subjects.any(|subject| file.is_excluded_by(subject))
    }

    /// Returns the jobs that would notice the change to `file`, the most specific first.
    fn jobs_for(&self, file: &ChangedSchema<'_>) -> impl Iterator<Item = Claim<'p>> {
        file.location.ancestors().flat_map(move |place| {
            let claims = self.by_location.get(place).into_iter().flatten().copied();
            claims.filter(move |Claim { job, only, .. }| {
                let name = file.location.strip_prefix(place);
                let is_omitted = name.is_ok_and(|name| job.omitted.new.contains(name));
                !is_omitted && only.is_none_or(|change| change == file.change)
            })
        })
    }

    fn skip_reason(&self, file: &ChangedSchema<'_>) -> Option<SkipReason> {
        let mut around = file.location.ancestors();
        if let Some(reason) = around.find_map(|path| self.skipped.get(path)) {
            return Some(*reason);
        }
        match &self.plan.branch.project {
            _ if file.checked.is_some() => None,
            Some(project) if file.location.starts_with(project) => Some(SkipReason::NoSubject),
            _ => Some(SkipReason::NotSelected),
        }
    }
}

/// Formats a line for `--verbose`: `changed: api/order.proto: compared with main`.
impl fmt::Display for PlannedFile<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "changed: {}: ", self.origin)?;
        let job = match self.status {
            Some(FileStatus::Checked(job)) => job,
            Some(FileStatus::Excluded) => return f.write_str("excluded"),
            Some(FileStatus::Skipped(reason)) => return write!(f, "skipped, because {reason}"),
            None => return f.write_str("not part of any comparison"),
        };
        let [.., baseline, _] = &job.versions[..] else {
            return f.write_str("new");
        };

        let name = baseline.version.name();
        let is_own_past = baseline.commit.is_some() || job.directories().is_some();
        match self.change {
            FileChange::Added if is_own_past => write!(f, "new since {name}"),
            FileChange::Deleted => write!(f, "removed since {name}"),
            FileChange::Added | FileChange::Edited => write!(f, "compared with {name}"),
        }
    }
}
