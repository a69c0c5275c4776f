//! Reports the changed paths with an unknown side: submodules, and symlinks whose old or new target
//! is not in git.
//!
//! Their schemas would seem to be unchanged, new or deleted copies, and none of that fails a check.
//! Whether such a link matters depends on the imports, and is only known after loading.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use crate::history::LoadedVersion;
use crate::lang::{Dependency, Schemas, SetContents, is_schema};
use crate::model::rules::not_compared;
use crate::model::{FileViolation, OldNew, Result, SourceFile, with_slashes};
use crate::source::context::LoadContext;
use crate::source::plan::ChangeScope;
use crate::vfs::{
    ChangedPath, FileChange, FileIndex, TrackedPath, TreeDiff, TreePath, shell_quote, short_id,
    without_dots,
};

/// Reports the links among `changes` that may affect the `loaded` version.
pub(super) fn uncompared(
    context: &LoadContext<'_>,
    ChangeScope { diff, checked }: &ChangeScope,
    loaded: &LoadedVersion,
) -> Result<Vec<FileViolation>> {
    let (Some(old), Some(new)) = (State::at(&diff.roots.old)?, State::at(&diff.roots.new)?) else {
        return Ok(Vec::new());
    };
    let is_included = |path: &Path| !context.exclusions().has_file(path, checked);
    let mut links = changed_links(diff, &old, &new)?;
    links.retain(|link| is_included(&link.path));
    let mut files = diff.files.all();
    if !files.any(|(file, change)| change == FileChange::Deleted && is_schema(file)) {
        links.retain(|link| !link.only_adds);
    }
    if links.is_empty() {
        return Ok(Vec::new());
    }

    let aliases = new.aliases()?;
    let schemas = loaded.schemas().cloned().unwrap_or_default();
    let mut violations = Vec::new();
    for link in links {
        let imports = link.imports(&aliases, &schemas);
        let is_used = imports.iter().any(|import| !import.is_from_tests)
            || (link.schemas.is_incomplete && new.reads_from(&link.path, &schemas));
        let mut paths = link.paths(&aliases);
        paths.retain(|path| path.starts_with(checked) && is_included(path));
        if paths.is_empty() && !imports.is_empty() {
            paths.push(link.path.clone());
        }

        let origin = new.tracked.repository.origin_on_disk(&link.path);
        let violation = link.violation.in_file(&origin);
        if is_used {
            violations.push(violation);
        } else if !paths.is_empty() {
            violations.push(violation.affecting(paths.iter().map(|path| affected(path, checked))));
        }
    }
    Ok(violations)
}

/// Returns the old files whose place a link took, relative to the checked path. They are not known to be
/// removed. If the change adds schemas, they may have moved there instead, and are compared as usual.
pub(super) fn replaced_files(changes: &ChangeScope) -> Result<Vec<PathBuf>> {
    let TreeDiff { roots, files } = &changes.diff;
    let is_new_schema = |(file, change)| change == FileChange::Added && is_schema(file);
    if files.links.is_empty() || files.all().any(is_new_schema) {
        return Ok(Vec::new());
    }
    let (Some(old), Some(new)) = (State::at(&roots.old)?, State::at(&roots.new)?) else {
        return Ok(Vec::new());
    };
    let links = changed_links(&changes.diff, &old, &new)?;
    Ok(links
        .iter()
        .flat_map(|link| changes.files_in(&link.path))
        .collect())
}

/// Spells a path as a directory, so that a link named `vendor` counts as vendored, too.
fn affected(path: &Path, checked: &Path) -> SourceFile {
    let relative = path.strip_prefix(checked).unwrap_or(path);
    SourceFile::new(format!("{}/", with_slashes(relative)), "")
}

/// A changed path with an unknown side, which may hold schemas.
struct Link {
    path: PathBuf,
    schemas: HeldSchemas,
    /// Whether it is harmless unless schemas moved there.
    only_adds: bool,
    violation: FileViolation,
}

/// The schemas behind a link, by their paths from the repository root.
#[derive(Default)]
struct HeldSchemas {
    files: Vec<PathBuf>,
    /// Whether a submodule that cannot be read may have others.
    is_incomplete: bool,
}

impl HeldSchemas {
    fn may_exist(&self) -> bool {
        self.is_incomplete || !self.files.is_empty()
    }
}

/// A symlink, which gives everything at its target a second path.
struct Alias {
    path: PathBuf,
    target: PathBuf,
}

impl Alias {
    fn path_of(&self, file: &Path) -> Option<PathBuf> {
        let rest = file.strip_prefix(&self.target).ok()?;
        Some(self.path.iter().chain(rest).collect())
    }
}

impl Link {
    /// Returns its own path, and those through which symlinks may lead to its schemas.
    fn paths(&self, aliases: &[Alias]) -> Vec<PathBuf> {
        let mut paths = vec![self.path.clone()];
        for alias in aliases {
            let mut files = self.schemas.files.iter();
            if !alias.target.starts_with(&self.path) {
                paths.extend(alias.path_of(&self.path));
            } else if self.schemas.is_incomplete
                || files.any(|file| file.starts_with(&alias.target))
            {
                paths.push(alias.path.clone());
            }
        }
        paths
    }

    /// Returns the imports that may resolve to one of its schemas.
    fn imports<'s>(&self, aliases: &[Alias], schemas: &'s Schemas) -> Vec<Dependency<'s>> {
        // An import can be relative to any directory: `vendor/api/a.proto`, `api/a.proto` or `a.proto`.
        let mut names: HashSet<PathBuf> = HashSet::default();
        for file in &self.schemas.files {
            let others = aliases.iter().filter_map(|alias| alias.path_of(file));
            for path in others.chain([file.clone()]) {
                let starts = 0..path.iter().count();
                names.extend(starts.map(|start| path.iter().skip(start).collect::<PathBuf>()));
            }
        }

        let may_resolve = |import: &Dependency<'_>| {
            let path = import.path.map(Path::new);
            path.is_none_or(|path| names.contains(path))
                || (import.is_missing && self.schemas.is_incomplete)
        };
        let imports = schemas.contents().flat_map(SetContents::dependencies);
        imports.filter(may_resolve).collect()
    }
}

fn changed_links(diff: &TreeDiff, old: &State, new: &State) -> Result<Vec<Link>> {
    let mut links = Vec::new();
    let mut symlinks = BTreeSet::new();
    for changed in &diff.files.links {
        if changed.was_submodule() || changed.is_submodule() {
            links.extend(changed_submodule(changed, &new.tracked)?);
        } else if old.text(&changed.path)? != new.text(&changed.path)? {
            symlinks.insert(&*changed.path);
        }
    }

    // Git does not list a symlink that only lost its target. An unchanged file can be missing from a
    // sparse checkout.
    for symlink in new.index.all_symlinks() {
        let path = &*symlink.path;
        let has_other_target = match old.index.real_file(path) {
            Some(target) => diff.files.contains(target.as_ref()),
            None => old.index.has_any_below(path) && old.index.any_symlink(path) != Some(symlink),
        };
        if has_other_target {
            symlinks.insert(path);
        }
    }
    for path in symlinks {
        links.extend(changed_symlink(path, old, new)?);
    }
    Ok(links)
}

fn changed_submodule(changed: &ChangedPath, parent: &TrackedPath) -> Result<Option<Link>> {
    let path = &changed.path;
    let mut commits = changed.ids.clone();
    let mut schemas = HeldSchemas::default();
    if let Some(new) = parent.submodule(changed)? {
        commits.new = new.commit_id()?.unwrap_or_default();
        schemas = submodule_schemas(changed, &new)?;
    } else {
        schemas.is_incomplete = true;
    }

    let commits = commits.map(|id| short_id(&id));
    let violation = if !changed.was_submodule() {
        let message = format!("schemas may have moved into the new submodule `{path}`");
        let help = "compare its schemas with the former ones, then accept this change";
        not_compared::change(path, message, help)
    } else if !changed.is_submodule() {
        let message = format!("the removed submodule `{path}` may have held schemas");
        let help = "confirm that its schemas are unused or unchanged, then accept this change";
        not_compared::change(path, message, help)
    } else if schemas.is_incomplete {
        let message = format!("schemas may have changed in submodule `{path}`");
        let pattern = shell_quote(&format!("{path}/"));
        let help =
            format!("check out the submodule with its history, or pass `--exclude {pattern}`");
        not_compared::change(path, message, help)
    } else {
        let command = format!("protoward check --against git:{}", commits.old);
        let help = format!("run `{command}` in the submodule, then accept this change");
        not_compared::change(path, format!("schemas changed in submodule `{path}`"), help)
    };
    Ok(schemas.may_exist().then(|| Link {
        path: path.into(),
        schemas,
        only_adds: changed.kinds.old.is_none(),
        violation: violation.with_content(commits),
    }))
}

/// Lists the schemas of a submodule and of its own submodules, unless none of them changed.
fn submodule_schemas(changed: &ChangedPath, new: &TrackedPath) -> Result<HeldSchemas> {
    let mut schemas = HeldSchemas::default();
    let mut listings = vec![new.all_files()?];
    if changed.was_submodule() {
        let old = new.repository.snapshot(&changed.ids.old)?;
        let diff = new.diff_since(&old)?;
        for inner in diff.files.links.iter().filter(|link| link.was_submodule()) {
            if let Some(link) = changed_submodule(inner, new)? {
                schemas.files.extend(link.schemas.files);
                schemas.is_incomplete |= link.schemas.is_incomplete;
            }
        }
        if !schemas.may_exist() && !diff.changes_schemas() {
            return Ok(schemas);
        }
        listings.push(old.all_files()?);
    } else {
        schemas.is_incomplete = listings[0].submodules().next().is_some();
    }

    for listing in listings {
        let files = listing.paths().filter(|file| is_schema(file.as_ref()));
        schemas.files.extend(files.map(PathBuf::from));
    }
    for file in &mut schemas.files {
        *file = Path::new(&changed.path).join(&file);
    }
    Ok(schemas)
}

fn changed_symlink(path: &str, old: &State, new: &State) -> Result<Option<Link>> {
    if !old.is_unknown(path)? && !new.is_unknown(path)? {
        return Ok(None);
    }
    let mut schemas = HeldSchemas::default();
    old.add_schemas(path, &mut schemas)?;
    let is_new = !schemas.may_exist() && !old.is_unknown(path)?;
    new.add_schemas(path, &mut schemas)?;
    let is_dangling = !schemas.may_exist() && new.index.contains(path);
    if is_dangling {
        schemas.files.push(path.into());
    }

    let texts = OldNew {
        old: old.text(path)?.unwrap_or_default(),
        new: new.text(path)?.unwrap_or_default(),
    };
    let message = format!("git does not have both the old and the new schemas of symlink `{path}`");
    let help = "correct the symlink, or review its target and accept this change";
    Ok(schemas.may_exist().then(|| Link {
        path: path.into(),
        schemas,
        only_adds: is_new && !is_dangling,
        violation: not_compared::change(path, message, help).with_content(texts),
    }))
}

/// The old or the new state of the repository.
struct State {
    tracked: TrackedPath,
    index: Arc<FileIndex>,
}

impl State {
    fn at(root: &TreePath) -> Result<Option<Self>> {
        let Some(tracked) = root.tree.track(&root.path)? else {
            return Ok(None);
        };
        let index = tracked.index()?.files;
        Ok(Some(Self { tracked, index }))
    }

    /// Whether `path` is a symlink that leads to no schema in git.
    fn is_unknown(&self, path: &str) -> Result<bool> {
        Ok(match self.index.real_file(path) {
            Some(file) if self.index.contains(file) => false,
            Some(file) => !self.tracked.all_files()?.paths().contains(&file),
            None => self.index.any_symlink(path).is_some() && !self.index.has_any_below(path),
        })
    }

    /// Adds the schemas at `path`. For those that git lacks, the disk is the only evidence.
    fn add_schemas(&self, path: &str, schemas: &mut HeldSchemas) -> Result<()> {
        let below = |name: &str| Path::new(path).join(name);
        if self.index.real_file(path).is_some() {
            schemas.files.push(path.into());
        } else if self.index.has_any_below(path) {
            let files = self.index.below(path).into_iter();
            schemas.files.extend(files.map(|file| below(file.name)));
        } else if let Some(target) = self.target(path)? {
            let listing = self.tracked.all_files()?;
            if let Some(submodule) = listing.submodules().find(|top| target.starts_with(top)) {
                schemas.is_incomplete |= !self.on_disk(&submodule.join(".git")).exists()?;
            }
            let target = self.on_disk(&target);
            if self.index.contains(path) && target.exists()? {
                schemas.files.push(path.into());
            }
            // A target that is missing or forbidden cannot be listed.
            let files = target.tree.files_below(&target.path).unwrap_or_default();
            let files = files.iter().map(|file| below(&file.name));
            schemas.files.extend(files.filter(|file| is_schema(file)));
        }
        Ok(())
    }

    fn aliases(&self) -> Result<Vec<Alias>> {
        let mut aliases = Vec::new();
        for symlink in self.tracked.all_files()?.symlinks() {
            // Only the disk can resolve further symlinks on the way into a submodule.
            let place = self.target(symlink)?.map(|target| self.on_disk(&target));
            for location in place.iter().flat_map(TreePath::locations) {
                if let Ok(target) = location.strip_prefix(self.tracked.repository.directory()) {
                    let (path, target) = (symlink.into(), target.into());
                    aliases.push(Alias { path, target });
                }
            }
        }
        Ok(aliases)
    }

    /// Returns the path that a symlink names, unless that is outside the repository or forms a loop.
    fn target(&self, symlink: &str) -> Result<Option<PathBuf>> {
        let path = Path::new(symlink);
        let text = self.text(symlink)?;
        let target = text.and_then(|text| without_dots(&path.with_file_name(text)));
        Ok(target.filter(|target| !target.has_root() && !path.starts_with(target)))
    }

    /// Returns the target as written, if `path` is a symlink.
    fn text(&self, path: &str) -> Result<Option<String>> {
        if self.index.any_symlink(path).is_none() {
            return Ok(None);
        }
        let TreePath { tree, path } = self.tracked.top().join(path);
        match tree.symlink_text(&path) {
            Err(_) if tree.may_be_unfetched(&path)? => Ok(None),
            text => text,
        }
    }

    fn on_disk(&self, path: &Path) -> TreePath {
        let disk = self.tracked.tree.workspace().disk();
        disk.at(self.tracked.repository.directory().join(path))
    }

    /// Whether any file in `schemas` was read from `directory`.
    fn reads_from(&self, directory: &Path, schemas: &Schemas) -> bool {
        let repository = &self.tracked.repository;
        schemas
            .contents()
            .flat_map(SetContents::file_origins)
            .filter_map(|origin| repository.path_from_top(origin.path().as_ref()))
            .any(|file| file.starts_with(directory))
    }
}
