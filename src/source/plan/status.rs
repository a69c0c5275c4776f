//! Holds the [inventory](super::inventory) against the finished jobs.
//!
//! Each changed schema is an obligation from the start. The check of a job that reads the file settles it, and so does an
//! exclusion or a finding about the file. `--verbose` shows the same account.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::claims::Claims;
use super::inventory::uploads::{self, is_upload_at, may_be_upload};
use super::inventory::{ChangedSchema, Inventory, SavedCopies, SchemaKind, SchemaRole};
use super::job::{ChangeScope, Job, SkipReason};
use super::planner::{Plan, SubjectPlan};
use crate::model::rules::file_skipped;
use crate::model::{FileViolation, Ledger, Obligation, OldNew, Origin, SourceFile, with_slashes};
use crate::shell::CommandLine;
use crate::vfs::{FileChange, origin_of};

impl SubjectPlan {
    /// Returns a ledger that requires each changed schema. This does not look at the jobs.
    pub fn ledger(&self) -> Ledger {
        let entries = self.entries().filter(|(_, entry)| entry.needs_comparison());
        Ledger::requiring(entries.map(|(_, entry)| Obligation::File(entry.origin.clone())))
    }

    /// Returns the changed files that each job would notice.
    pub fn files_by_job(&self) -> Vec<Vec<Origin>> {
        let claims = Claims::of([self]);
        let mut files = vec![Vec::new(); self.jobs.len()];
        for (scope, entry) in self.entries() {
            for claim in claims.jobs_for(&location(scope, &entry.path), entry.change) {
                files[claim.index].push(entry.origin.clone());
            }
        }
        files
    }

    /// Settles the files that the user leaves out, and those whose contents are unchanged after all. That takes reading them,
    /// so it is left until the comparisons have settled the rest.
    pub fn settle_exempt(&self, ledger: &mut Ledger) {
        let claims = LazyCell::new(|| Claims::of([self]));
        for (scope, entry) in self.entries() {
            let obligation = Obligation::File(entry.origin.clone());
            if ledger.requires(&obligation)
                && (claims.skip_reason(&location(scope, &entry.path)).is_some()
                    || self.excludes(scope, &entry.path)
                    || !is_changed(scope, entry))
            {
                ledger.settle(&obligation);
            }
        }
    }

    fn entries(&self) -> impl Iterator<Item = (&ChangeScope, &ChangedSchema)> {
        let inventories = self.inventories.iter();
        inventories.flat_map(|Inventory { scope, entries, .. }| {
            entries.iter().map(move |entry| (scope, entry))
        })
    }
}

impl Plan {
    /// Returns the violations that belong to no subject, such as edited settings.
    pub fn violations(&self) -> Vec<FileViolation> {
        let mut violations = self.branch.violations.clone();
        violations.extend(self.skipped_uploads());
        violations
    }

    /// Reports changed upload files (the JSON that `pulsar-admin schemas upload` takes) that no job
    /// compares.
    ///
    /// A comparison with git gives each a job of its own, unless git does not see that it moved. A comparison of two
    /// directories does not.
    fn skipped_uploads(&self) -> Vec<FileViolation> {
        let claims = LazyCell::new(|| Claims::of(&self.subjects));
        let mut skipped = Vec::new();
        for subject in &self.subjects {
            let scopes = subject.inventories.iter().map(|inventory| &inventory.scope);
            for scope in scopes.chain(&subject.uploads) {
                let ChangeScope { diff, checked } = scope;
                let moved = LazyCell::new(|| diff.moved_files(may_be_upload));
                for (file, change) in diff
                    .files
                    .below(checked)
                    .filter(|(file, _)| may_be_upload(file))
                {
                    let location = location(scope, file);
                    if change != FileChange::Added
                        && !diff.files.is_mirrored(file)
                        && [&diff.roots.old, &diff.roots.new]
                            .iter()
                            .any(|root| is_upload_at(&root.join(file)))
                        && matches!(
                            claims.skip_reason(&location),
                            None | Some(SkipReason::InputError)
                        )
                        && !claims.is_version(&location)
                        && !self
                            .subjects
                            .iter()
                            .any(|subject| subject.excludes(scope, file))
                        && diff.differs(file)
                        && !moved.contains(file)
                    {
                        skipped.push((location, report_upload(scope, file)));
                    }
                }
            }
        }
        let distinct = skipped
            .into_iter()
            .unique_by(|(location, _)| location.clone());
        distinct.map(|(_, violation)| violation).collect()
    }

    /// Returns a line for `--verbose` about each changed schema: what happens to it, and its kind and role.
    pub fn describe_files(&self) -> Vec<String> {
        let claims = Claims::of(&self.subjects);
        let mut lines = Vec::new();
        for subject in &self.subjects {
            for Inventory {
                scope,
                entries,
                histories,
            } in &subject.inventories
            {
                let mut copies = SavedCopies::new(&subject.context(), &scope.diff.roots);
                let OldNew { old, new } = histories;
                copies.add_histories(old.iter().chain(new));
                let describe = |entry| self.describe(&claims, subject, (scope, entry), &copies);
                lines.extend(entries.iter().filter_map(describe));
            }
        }
        if let (Some(diff), Some(subject)) = (&self.branch.diff, self.subjects.first()) {
            let (scope, context) = (ChangeScope::from(diff.clone()), subject.context());
            let entries = self.entries_outside(&context, &scope);
            let mut copies = SavedCopies::new(&context, &diff.roots);
            // Without its history, a file is only described less precisely.
            _ = copies.find_histories(
                &context,
                &diff.roots.new,
                entries.iter().map(|entry| &*entry.path),
            );
            let describe = |entry| self.describe(&claims, subject, (&scope, entry), &copies);
            lines.extend(entries.iter().filter_map(describe));
        }
        // Of several subjects around a file, the one that checks it has the say.
        lines.sort_by_key(|line: &FileLine| !line.is_own);
        let distinct = lines.into_iter().unique_by(|line| line.origin.clone());
        distinct.map(|line| line.text).sorted().collect()
    }

    fn describe(
        &self,
        claims: &Claims<'_>,
        subject: &SubjectPlan,
        (scope, entry): (&ChangeScope, &ChangedSchema),
        copies: &SavedCopies,
    ) -> Option<FileLine> {
        if !is_changed(scope, entry) {
            return None;
        }
        let ChangedSchema {
            path,
            origin,
            change,
            kind,
        } = entry;
        let location = location(scope, path);
        let mut jobs = claims.jobs_for(&location, *change);
        let is_in_project = self
            .branch
            .project
            .as_ref()
            .is_some_and(|project| location.starts_with(project));
        let is_selected = subject
            .inventories
            .iter()
            .any(|inventory| std::ptr::eq(&raw const inventory.scope, scope));
        let outcome = match jobs.find(|claim| !claim.subject.excludes(scope, path)) {
            Some(claim) if entry.needs_comparison() || claims.is_version(&location) => {
                describe_job(claim.job, *change)
            }
            Some(_) if matches!(kind, SchemaKind::Lock) => {
                "compared where its libraries are imported".to_owned()
            }
            _ if self
                .subjects
                .iter()
                .any(|subject| subject.excludes(scope, path)) =>
            {
                "excluded".to_owned()
            }
            _ => match claims.skip_reason(&location) {
                Some(reason) => format!("skipped, because {reason}"),
                None if is_selected && entry.needs_comparison() => {
                    "not part of any comparison".to_owned()
                }
                None if is_selected && *change == FileChange::Added => "new".to_owned(),
                None if is_selected => "skipped, because other files have its schemas".to_owned(),
                None if is_in_project => format!("skipped, because {}", SkipReason::NoSubject),
                None => format!("skipped, because {}", SkipReason::NotSelected),
            },
        };
        let role = SchemaRole::of(&subject.context(), scope, copies, path);
        let is_own = role != Ok(SchemaRole::Excluded);
        let role = role.map_or_else(
            |error| format!("unknown role: {}", error.message),
            |role| role.to_string(),
        );
        Some(FileLine {
            text: format!("changed: {origin}: {outcome} ({kind}; {role})"),
            origin: origin.clone(),
            is_own,
        })
    }
}

struct FileLine {
    origin: Origin,
    text: String,
    /// Whether it comes from a subject that does not exclude the file.
    is_own: bool,
}

fn describe_job(job: &Job, change: FileChange) -> String {
    let [.., baseline, _] = &job.versions[..] else {
        return "new".to_owned();
    };
    let name = baseline.version.name();
    let is_own_past = baseline.commit.is_some() || job.directories().is_some();
    match change {
        FileChange::Added if is_own_past => format!("new since {name}"),
        FileChange::Deleted => format!("removed since {name}"),
        FileChange::Added | FileChange::Edited => format!("compared with {name}"),
    }
}

fn report_upload(ChangeScope { diff, checked }: &ChangeScope, file: &Path) -> FileViolation {
    let sides = diff.roots.as_ref().map(|root| root.join(file));
    let origin = origin_of(&sides.new.location());
    let name = with_slashes(file.strip_prefix(checked).unwrap_or(file));
    let pattern = format!("./{}", globset::escape(&name));
    let violation = match uploads::successor(diff, file) {
        Some(_) if uploads::has_references(&sides.old) || uploads::has_references(&sides.new) => {
            file_skipped::request_with_references(&origin, &pattern)
        }
        Some(new) => {
            let (old, new) = (sides.old.origin(), diff.roots.new.join(new).origin());
            let command =
                CommandLine::protoward(["check", &new.operand(), "--against", &old.argument()]);
            file_skipped::changed_upload(&origin, &command, &pattern)
        }
        None => file_skipped::deleted_upload(&origin),
    };
    violation.affecting([SourceFile::new(name, "")])
}

/// A file with a new timestamp is listed as edited, too.
fn is_changed(scope: &ChangeScope, entry: &ChangedSchema) -> bool {
    entry.change != FileChange::Edited || scope.diff.differs(&entry.path)
}

fn location(scope: &ChangeScope, file: &Path) -> PathBuf {
    scope.diff.roots.new.join(file).location()
}
