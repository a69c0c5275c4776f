//! Decides what to do with the changed schemas that belong to no subject.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::claims::Claims;
use super::git::moves::movable_names;
use super::inventory::layout::{declaration_of, is_within, schemas_below};
use super::inventory::{
    ChangedSchema, SavedCopies, SchemaKind, SchemaRole, SetChange, role_by_name,
};
use super::job::ChangeScope;
use super::planner::{Plan, SubjectPlan};
use crate::lang::Language;
use crate::lang::avro::AvroInJson;
use crate::model::{OldNew, Origin, Result};
use crate::source::arguments::{Inputs, Source};
use crate::source::context::LoadContext;
use crate::vfs::{Child, FileChange, TreeDiff, origin_of, path_below, relative_to_here};

/// The changed schemas that belong to no subject.
#[derive(Default)]
pub struct OutsideSubjects {
    /// The outermost paths around them that hold nothing that a subject reads, or that must be left out. A
    /// whole directory is checked, so that a type can move within it.
    pub checked: BTreeSet<PathBuf>,
    /// The files that the settings allow to skip.
    pub allowed: Vec<Origin>,
}

impl Plan {
    /// Selects the changed schemas that belong to no subject, and are not excluded. `inputs` are those that all would get.
    ///
    /// Test and third-party files stay exempt, which they would not be in a check of their own directory. The
    /// schemas that may use a third-party file are checked in its place.
    pub fn outside(
        &self,
        inputs: &Inputs,
        is_allowed: impl Fn(&Origin) -> bool,
    ) -> Result<OutsideSubjects> {
        let (Some(project), Some(diff)) =
            (&self.branch.project, self.changes_since(&inputs.against))
        else {
            return Ok(OutsideSubjects::default());
        };
        let context = LoadContext::new(inputs)?;
        let checked = path_below(&diff.roots.new.location(), project).unwrap_or_default();
        let search = OutsideSearch {
            plan: self,
            context: &context,
            scope: ChangeScope {
                diff: diff.clone(),
                checked,
            },
            claims: Claims::of(&self.subjects),
            project,
        };
        search.run(is_allowed)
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
            .flat_map(|subject| &subject.inventories)
            .map(|inventory| &inventory.scope.diff);
        let of_subject = diffs.find(|diff| project.starts_with(diff.roots.new.location()));
        match against {
            [] => self.branch.diff.as_ref().or(of_subject),
            [_, ..] => of_subject.or(self.branch.diff.as_ref()),
        }
    }

    /// Classifies the changed files in `scope` that no subject selects.
    pub(super) fn entries_outside(
        &self,
        context: &LoadContext<'_>,
        scope: &ChangeScope,
    ) -> Vec<ChangedSchema> {
        let inventories = self
            .subjects
            .iter()
            .flat_map(|subject| &subject.inventories);
        let selected: HashSet<PathBuf> = inventories
            .map(|inventory| {
                inventory
                    .scope
                    .diff
                    .roots
                    .new
                    .join(&inventory.scope.checked)
                    .location()
            })
            .collect();
        let top = scope.diff.roots.new.location();
        let files = || {
            let files = scope.diff.files.below(&scope.checked);
            files.filter(|(file, _)| !is_within(&top.join(file), &selected))
        };
        let json = AvroInJson::among(
            files().map(|(file, _)| file),
            &scope.diff,
            context.inputs.max_size,
        );
        files()
            .filter_map(|(file, change)| ChangedSchema::new(context, scope, &json, file, change))
            .collect()
    }
}

struct OutsideSearch<'a> {
    plan: &'a Plan,
    context: &'a LoadContext<'a>,
    /// The changes to the `project`.
    scope: ChangeScope,
    claims: Claims<'a>,
    project: &'a Path,
}

impl OutsideSearch<'_> {
    fn run(&self, is_allowed: impl Fn(&Origin) -> bool) -> Result<OutsideSubjects> {
        let mut outside = OutsideSubjects::default();
        let declared = self.unchecked_declared_versions();
        let mut checked = Vec::new();
        let mut left_out: Vec<_> = declared.iter().cloned().collect();
        let mut has_changed_library = false;
        for entry in self.plan.entries_outside(self.context, &self.scope) {
            let location = self.location(&entry.path);
            if !self.is_worth_checking(&entry)?
                || is_within(&location, &declared)
                || !self.has_no_subject(&entry.path, entry.change)
                || !self.scope.diff.differs(&entry.path)
            {
                continue;
            }
            match role_by_name(self.context, &self.scope, &entry.path) {
                _ if is_allowed(&entry.origin) && !matches!(entry.kind, SchemaKind::Lock) => {
                    outside.allowed.push(entry.origin);
                }
                Some(SchemaRole::Library) => {
                    has_changed_library |= entry.change != FileChange::Added;
                }
                Some(SchemaRole::Test) => {}
                _ if matches!(entry.kind, SchemaKind::Lock) => {
                    has_changed_library = true;
                    continue;
                }
                // The subject's check covers its types.
                _ if entry.change == FileChange::Deleted
                    && self.is_copy_of_checked_file(&entry)? => {}
                _ => {
                    // One Avro file cannot be checked once it is gone. Its new name is, and so are the schemas that used it.
                    let is_gone = entry.change == FileChange::Deleted
                        && !matches!(
                            entry.kind,
                            SchemaKind::Source(Language::Protobuf) | SchemaKind::Set(_)
                        );
                    checked.push((location, is_gone));
                    continue;
                }
            }
            left_out.push(location);
        }
        if has_changed_library {
            let unclaimed = self.unclaimed_schemas(&is_allowed)?;
            checked.extend(unclaimed.into_iter().map(|location| (location, false)));
        }

        outside.checked = self.outermost_free_paths(&checked, &left_out);
        outside
            .checked
            .extend(declared.iter().map(|version| relative_to_here(version)));
        Ok(outside)
    }

    /// Returns the locations of the declared versions that the branch adds or edits, and that no subject checks. A declaration
    /// outranks buf's files, so such a version can be outside the modules, or ignored in one.
    fn unchecked_declared_versions(&self) -> HashSet<PathBuf> {
        let ChangeScope { diff, checked } = &self.scope;
        let mut versions = HashSet::default();
        for (file, change) in diff.files.below(checked) {
            let Some((_, found)) = declaration_of(self.context, &diff.roots.new.join(file)) else {
                continue;
            };
            let version = self
                .context
                .project()
                .join(found.directory.join(found.entry))
                .location();
            let mut claims = self
                .claims
                .jobs_for(&self.location(file), change)
                .collect::<Vec<_>>();
            claims.retain(|claim| !claim.subject.is_only_ignored_by_buf(diff, file));
            if claims.is_empty()
                && !diff.files.is_deleted(file)
                && self.claims.skip_reason(&version).is_none()
                && role_by_name(self.context, &self.scope, file) != Some(SchemaRole::Excluded)
                && diff.differs(file)
            {
                versions.insert(version);
            }
        }
        versions
    }

    /// A new file that is no source only has something to be compared with if it is in a history.
    fn is_worth_checking(&self, entry: &ChangedSchema) -> Result<bool> {
        match entry.kind {
            SchemaKind::Saved | SchemaKind::Set(SetChange::Added)
                if entry.change == FileChange::Added =>
            {
                let roots = &self.scope.diff.roots;
                let mut places = SavedCopies::new(self.context, roots);
                places.find_histories(self.context, &roots.new, [&*entry.path].into_iter())?;
                Ok(places.is_in_history(&entry.path))
            }
            SchemaKind::Saved | SchemaKind::Set(SetChange::Redundant) => Ok(false),
            _ => Ok(true),
        }
    }

    fn has_no_subject(&self, file: &Path, change: FileChange) -> bool {
        let location = self.location(file);
        let excludes = |subject: &SubjectPlan| subject.excludes(&self.scope, file);
        self.claims.jobs_for(&location, change).next().is_none()
            && self.claims.skip_reason(&location).is_none()
            && !self.plan.subjects.iter().any(excludes)
    }

    /// Whether a subject checks all types of a `deleted` file, in a file of the same name. The subjects declare what is built,
    /// so the deleted one was the copy.
    fn is_copy_of_checked_file(&self, deleted: &ChangedSchema) -> Result<bool> {
        let OldNew { old, new } = &self.scope.diff.roots;
        let types = movable_names(self.context, &old.join(&deleted.path))?;
        let index = new.tree.index(&new.path)?.files;
        for file in index.matches(&Child::name_of(&deleted.path)).map(Path::new) {
            let location = self.location(file);
            let mut claims = self.claims.jobs_for(&location, FileChange::Edited);
            if claims.any(|claim| !claim.subject.excludes(&self.scope, file))
                && types.is_subset(&*movable_names(self.context, &new.join(file))?)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the locations of all production schemas in the project that belong to no subject, changed or not.
    fn unclaimed_schemas(&self, is_allowed: impl Fn(&Origin) -> bool) -> Result<Vec<PathBuf>> {
        let mut locations = Vec::new();
        for listed in schemas_below(&self.scope.diff.roots.new)? {
            let file = Path::new(&listed.name);
            let location = self.location(file);
            if location.starts_with(self.project)
                && self.has_no_subject(file, FileChange::Edited)
                && role_by_name(self.context, &self.scope, file).is_none()
                && !is_allowed(&origin_of(&location))
            {
                locations.push(location);
            }
        }
        Ok(locations)
    }

    /// Widens each of the `files` to the largest directory that has nothing claimed, skipped or `left_out`. Drops one that
    /// is marked as gone, if there is no such directory.
    fn outermost_free_paths(
        &self,
        files: &[(PathBuf, bool)],
        left_out: &[PathBuf],
    ) -> BTreeSet<PathBuf> {
        let taken = self
            .claims
            .locations()
            .chain(left_out.iter().map(PathBuf::as_path));
        let above_taken: HashSet<_> = taken.flat_map(Path::ancestors).collect();
        let is_free = |path: &&Path| path.starts_with(self.project) && !above_taken.contains(path);

        let mut paths = BTreeSet::new();
        for (file, is_gone) in files {
            let outermost = file.ancestors().take_while(is_free).last().unwrap_or(file);
            if outermost != file || !is_gone {
                paths.insert(relative_to_here(outermost));
            }
        }
        paths
    }

    fn location(&self, file: &Path) -> PathBuf {
        self.scope.diff.roots.new.join(file).location()
    }
}

impl SubjectPlan {
    pub(super) fn excludes(&self, scope: &ChangeScope, file: &Path) -> bool {
        role_by_name(&self.context(), scope, file) == Some(SchemaRole::Excluded)
    }

    /// Whether the subject excludes `file`, but would not without the patterns that `extends` adds.
    fn is_only_ignored_by_buf(&self, diff: &TreeDiff, file: &Path) -> bool {
        let mut inputs = self.inputs.clone();
        inputs
            .exclude
            .retain(|pattern| !self.inputs.ignored_by_buf.contains(pattern));
        let mut scopes = self.inventories.iter().map(|inventory| &inventory.scope);
        scopes.any(|scope| {
            scope.diff.roots.new.location() == diff.roots.new.location()
                && self.excludes(scope, file)
                && LoadContext::new(&inputs).is_ok_and(|context| {
                    role_by_name(&context, scope, file) != Some(SchemaRole::Excluded)
                })
        })
    }
}
