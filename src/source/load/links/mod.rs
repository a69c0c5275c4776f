//! Reports changes to submodules and symlinks whose schemas cannot be compared.
//!
//! Git does not store the files of a submodule, or those behind a symlink into an ignored directory such as
//! `build/`. This module calls both a *link*. When a link changes, its schemas would seem to be unchanged,
//! new or deleted copies, so a break in them would pass. Whether a link matters depends on the imports, and
//! is only known after loading.
//!
//! `state` resolves the symlinks of the old or new repository, and `link` lists the changed links with the
//! schemas behind them. This file decides whether each one is undecided, a warning or irrelevant.

mod state;
mod link;

use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;
use link::{Link, LinkChange};
use state::{RepositoryState, SymlinkPath};

use crate::history::LoadedVersion;
use crate::lang::{Language, Schemas, SetContents, is_schema};
use crate::model::rules::{file_skipped, not_compared};
use crate::model::{Cause, FileViolation, OldNew, Result, SourceFile, operand, with_slashes};
use crate::shell::CommandLine;
use crate::source::context::LoadContext;
use crate::source::plan::ChangeScope;
use crate::vfs::{FileChange, TreePath};
use crate::wording;

/// Reports the links among `changes` that may affect the `loaded` version, or that its `baseline` may have used.
pub(super) fn uncompared(
    context: &LoadContext<'_>,
    changes: &ChangeScope,
    baseline: Option<&LoadedVersion>,
    loaded: &LoadedVersion,
) -> Result<Vec<FileViolation>> {
    let Some(found) = ChangedLinks::find(context, changes)? else {
        return Ok(Vec::new());
    };
    let symlinks = found.new.symlink_paths()?;
    let schemas = loaded.schemas().cloned().unwrap_or_default();

    let old_schemas = baseline.and_then(LoadedVersion::schemas);

    let mut violations = Vec::new();
    for link in &found.links {
        // The import of a submodule that was copied into the repository now resolves, so only the baseline lacks it.
        let was_imported = link.change == LinkChange::RemovedSubmodule
            && old_schemas.is_some_and(|old| {
                link.incoming_imports(&symlinks, old)
                    .iter()
                    .any(|import| import.is_missing && !import.is_from_tests)
            });
        let violation = if was_imported {
            Some(undecided(link))
        } else {
            found.report(link, &symlinks, &schemas)
        };
        if let Some(violation) = violation {
            let origin = found.new.tracked.repository.origin_on_disk(&link.path);
            violations.push(
                violation
                    .with_content(link.contents.clone())
                    .in_file(&origin),
            );
        }
    }
    Ok(violations)
}

/// Returns the deleted files that may now be behind a link, relative to the checked path. They are left out
/// of the baseline, because their types would otherwise be reported as removed.
pub(super) fn files_moved_behind_links(
    context: &LoadContext<'_>,
    changes: &ChangeScope,
) -> Result<Vec<PathBuf>> {
    if changes.diff.files.links.is_empty() {
        return Ok(Vec::new());
    }
    let Some(found) = ChangedLinks::find(context, changes)? else {
        return Ok(Vec::new());
    };
    let files = found
        .links
        .iter()
        .flat_map(|link| found.files_moved_behind(link));
    let files = files.filter_map(|file| file.strip_prefix(&changes.checked).ok());
    Ok(files.map(Path::to_owned).collect())
}

/// The changed links that can hide a break and are not excluded, with the facts about the rest of the diff
/// that decide how they are reported.
struct ChangedLinks<'a> {
    context: &'a LoadContext<'a>,
    checked: &'a Path,
    new: RepositoryState,
    /// Never empty.
    links: Vec<Link>,
    /// Whether any schema in the repository is deleted or moved.
    deletes_schemas: bool,
    /// Whether any schema appears in the repository, or in a new submodule.
    adds_schemas: bool,
    /// See [`possibly_moved`].
    possibly_moved: Vec<&'a Path>,
}

impl<'a> ChangedLinks<'a> {
    fn find(context: &'a LoadContext<'a>, changes: &'a ChangeScope) -> Result<Option<Self>> {
        let ChangeScope { diff, checked } = changes;
        let states = OldNew {
            old: RepositoryState::at(&diff.roots.old)?,
            new: RepositoryState::at(&diff.roots.new)?,
        };
        let Some(states) = states.both() else {
            return Ok(None);
        };
        let has_schema_that_is = |wanted| {
            let mut files = diff.files.all();
            files.any(|(file, change)| change == wanted && is_schema(file))
        };
        let deletes_schemas = has_schema_that_is(FileChange::Deleted);

        let mut links = link::changed_links(diff, &states)?;
        let brings_schemas = |link: &Link| link.only_adds() && !link.schemas.files.is_empty();
        let adds_schemas =
            has_schema_that_is(FileChange::Added) || links.iter().any(brings_schemas);
        links.retain(|link| !context.exclusions().excludes_file(&link.path, checked));
        // A new link cannot hide a break, unless schemas may have moved behind it, or the checked path itself
        // is now in that submodule.
        links.retain(|link| {
            let is_checked_itself = link.is_submodule_now() && checked.starts_with(&link.path);
            !link.only_adds() || deletes_schemas || is_checked_itself
        });
        Ok((!links.is_empty()).then(|| Self {
            context,
            checked,
            new: states.new,
            links,
            deletes_schemas,
            adds_schemas,
            possibly_moved: possibly_moved(context, changes),
        }))
    }

    /// Returns the violation for a link, or `None` if no checked path or import can lead to it.
    fn report(
        &self,
        link: &Link,
        symlinks: &[SymlinkPath],
        schemas: &Schemas,
    ) -> Option<FileViolation> {
        let moved = self.files_moved_behind(link);
        if link.is_submodule_now() && !moved.is_empty() {
            return Some(may_have_moved(&moved, link));
        }

        let imports = link.incoming_imports(symlinks, schemas);
        // The violation for a link that production files use lists no affected paths, so that it fails even
        // if the link is in a test or vendor directory.
        let is_used = imports.iter().any(|import| !import.is_from_tests)
            || (link.schemas.is_incomplete && self.new.reads_from(&link.path, schemas));
        if is_used {
            return Some(undecided(link));
        }

        // Most symlinks out of a repository lead to data or to the output of a build.
        if !link.schemas.may_be_inside() && moved.is_empty() {
            return None;
        }

        let mut paths = link.paths(symlinks);
        paths.retain(|path| self.is_checked(path));
        if paths.is_empty() && !imports.is_empty() {
            paths.push(link.path.clone());
        }
        let violation =
            if imports.is_empty() && self.probably_has_no_schemas(link, symlinks, schemas) {
                skipped(link)
            } else {
                undecided(link)
            };
        let affected = paths
            .iter()
            .map(|path| affected_directory(path, self.checked));
        (!paths.is_empty()).then(|| violation.affecting(affected))
    }

    /// Returns the deleted files whose schemas may now be behind `link`. Any of them may have moved into a
    /// submodule. For other links, only the files at or below the link's own path count.
    fn files_moved_behind(&self, link: &Link) -> Vec<&'a Path> {
        let mut files = self.possibly_moved.clone();
        files.retain(|file| link.is_submodule_now() || file.starts_with(&link.path));
        files
    }

    fn is_checked(&self, path: &Path) -> bool {
        path.starts_with(self.checked)
            && !self.context.exclusions().excludes_file(path, self.checked)
    }

    /// Whether `link` is an updated or removed submodule for which nothing suggests that it has schemas.
    ///
    /// Most submodules hold a theme, a library or test data, and CI often does not check them out. Such an
    /// update only warns. Otherwise, every update of `docs/theme` would leave the check undecided.
    fn probably_has_no_schemas(
        &self,
        link: &Link,
        symlinks: &[SymlinkPath],
        schemas: &Schemas,
    ) -> bool {
        let repository = &self.new.tracked.repository;
        let import_paths = self.context.inputs.proto_paths.iter();
        let mut import_paths = import_paths.filter_map(|path| repository.path_from_top(path));
        // An unresolved `google/api/http.proto` explains `-I googleapis`.
        let mut imports = schemas.contents().flat_map(SetContents::dependencies);
        let lacks_library = imports.any(|import| import.is_missing && import.is_common_library);
        let is_pointed_at = self.checked.starts_with(&link.path)
            || (!lacks_library && import_paths.any(|path| path.starts_with(&link.path)))
            || symlinks
                .iter()
                .any(|symlink| symlink.target.starts_with(&link.path));

        let may_have_moved = self.deletes_schemas
            || (self.adds_schemas && link.change == LinkChange::RemovedSubmodule);
        // If the checked path has no schemas of its own, the submodule is the likely place for them.
        let has_other_schemas = self.new.index.has_any_below(&with_slashes(self.checked));
        link.was_submodule()
            && link.schemas.files.is_empty()
            && has_other_schemas
            && !is_pointed_at
            && !may_have_moved
    }
}

/// Returns the deleted schema files in the checked path that may have moved behind a link.
///
/// A file is left out if other files gain all of its types. It then moved within the repository, and is
/// compared as usual.
fn possibly_moved<'c>(
    context: &LoadContext<'_>,
    ChangeScope { diff, checked }: &'c ChangeScope,
) -> Vec<&'c Path> {
    let mut deleted = Vec::new();
    for (file, change) in diff.files.below(checked) {
        let is_excluded = context.exclusions().excludes_file(file, checked);
        if change == FileChange::Deleted && is_schema(file) && !is_excluded {
            deleted.push(file);
        }
    }
    if deleted.is_empty() {
        return deleted;
    }

    let names_in = |root: &TreePath, file| simple_type_names(context, &root.join(file));
    let mut gained = HashSet::default();
    for (file, change) in diff.files.all() {
        // Skip deleted paths: a submodule that replaced the file can have one at the same path on disk.
        if change != FileChange::Deleted && is_schema(file) {
            gained.extend(&names_in(&diff.roots.new, file) - &names_in(&diff.roots.old, file));
        }
    }
    deleted.retain(|file| !names_in(&diff.roots.old, file).is_subset(&gained));
    deleted
}

/// Returns the names of the types in a file, without their namespace. Empty if it is missing or unreadable.
fn simple_type_names(context: &LoadContext<'_>, file: &TreePath) -> HashSet<String> {
    let (Some(language), Ok(text)) = (Language::of(&file.path), file.read(context.inputs.max_size))
    else {
        return HashSet::default();
    };
    let names = language.scan_type_names(&file.path, &text);
    names
        .iter()
        .map(|name| wording::simple_name(name).to_owned())
        .collect()
}

/// Describes the path of a link with a trailing slash, so that a link named `vendor` counts as a vendor
/// directory.
fn affected_directory(path: &Path, checked: &Path) -> SourceFile {
    let relative = path.strip_prefix(checked).unwrap_or(path);
    SourceFile::new(format!("{}/", with_slashes(relative)), "")
}

fn may_have_moved(files: &[&Path], submodule: &Link) -> FileViolation {
    let path = with_slashes(&submodule.path);
    let files = wording::list(files.iter().map(|file| with_slashes(file)));
    let message = format!("the schemas in {files} may have moved into submodule `{path}`");
    let help = "compare its schemas with the deleted ones, then accept this change";
    not_compared::change(Cause::Submodule, path, message, help)
}

fn skipped(submodule: &Link) -> FileViolation {
    let path = with_slashes(&submodule.path);
    if submodule.is_submodule_now() {
        file_skipped::updated_submodule(&path)
    } else {
        file_skipped::removed_submodule(&path)
    }
}

fn undecided(link: &Link) -> FileViolation {
    let path = &with_slashes(&link.path);
    match link.change {
        LinkChange::AddedSubmodule => {
            let message = format!("schemas may have moved into the new submodule `{path}`");
            let help = "compare its schemas with the former ones, then accept this change";
            not_compared::change(Cause::Submodule, path, message, help)
        }
        LinkChange::RemovedSubmodule => {
            let message = format!("the removed submodule `{path}` may have held schemas");
            let help = "confirm that its schemas are unused or unchanged, then accept this change";
            not_compared::change(Cause::Submodule, path, message, help)
        }
        LinkChange::UpdatedSubmodule if link.schemas.is_incomplete => {
            let message = format!("schemas may have changed in submodule `{path}`");
            let exclude = CommandLine::option("--exclude", operand(&format!("{path}/")));
            let mut help = format!("check out the submodule with its history, or pass `{exclude}`");
            if !link.fetch.is_empty() {
                let commands = link.fetch.iter().join(" && ");
                help = format!(
                    "{help}; to get both commits, run `{commands}` at the top of the repository"
                );
            }
            not_compared::change(Cause::Submodule, path, message, help)
        }
        LinkChange::UpdatedSubmodule => {
            let command = CommandLine::protoward([
                "check",
                "--against",
                &format!("git:{}", link.contents.old),
            ]);
            let help = format!("run `{command}` inside the submodule, then accept this change");
            not_compared::change(
                Cause::Submodule,
                path,
                format!("schemas changed in submodule `{path}`"),
                help,
            )
        }
        LinkChange::AddedSymlink | LinkChange::Symlink => {
            let message =
                format!("git does not have both the old and the new schemas of symlink `{path}`");
            let help = "correct the symlink, or review its target and accept this change";
            not_compared::change(Cause::Symlink, path, message, help)
        }
    }
}
