//! Lists the changed submodules and symlinks whose old or new schemas git cannot show, such as a submodule
//! that is not checked out, or a symlink into `build/`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::state::{HeldSchemas, RepositoryState, SymlinkPath};
use crate::lang::{Dependency, Schemas, SetContents, is_schema};
use crate::model::{OldNew, Result, operand};
use crate::shell::CommandLine;
use crate::vfs::{ChangedPath, TrackedPath, TreeDiff, short_id};

/// A changed submodule or symlink that may hold schemas which cannot be compared.
pub struct Link {
    pub path: PathBuf,
    pub change: LinkChange,
    pub schemas: HeldSchemas,
    /// The commits of a submodule, or the targets of a symlink.
    pub contents: OldNew<String>,
    /// The commands that give the checkout of a submodule the commits that it lacks, at the top of the repository.
    pub fetch: Vec<CommandLine>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LinkChange {
    AddedSubmodule,
    UpdatedSubmodule,
    RemovedSubmodule,
    /// A symlink that leads to schemas, where there were none.
    AddedSymlink,
    /// Any other change to a symlink, including a new one that is named like a schema but has no target.
    Symlink,
}

impl Link {
    /// Whether the link is new. It can then only add schemas, unless this change also moved existing ones
    /// behind it.
    pub fn only_adds(&self) -> bool {
        matches!(
            self.change,
            LinkChange::AddedSubmodule | LinkChange::AddedSymlink
        )
    }

    pub fn was_submodule(&self) -> bool {
        matches!(
            self.change,
            LinkChange::UpdatedSubmodule | LinkChange::RemovedSubmodule
        )
    }

    pub fn is_submodule_now(&self) -> bool {
        matches!(
            self.change,
            LinkChange::AddedSubmodule | LinkChange::UpdatedSubmodule
        )
    }

    /// Returns every path under which the link's schemas can be reached. If `api` points to
    /// `third_party/lib/proto`, the submodule `third_party/lib` is also reached as `api`.
    pub fn paths(&self, symlinks: &[SymlinkPath]) -> Vec<PathBuf> {
        let mut paths = vec![self.path.clone()];
        for symlink in symlinks {
            let mut files = self.schemas.files.iter();
            if !symlink.target.starts_with(&self.path) {
                paths.extend(symlink.path_of(&self.path));
            } else if self.schemas.is_incomplete
                || files.any(|file| file.starts_with(&symlink.target))
            {
                paths.push(symlink.path.clone());
            }
        }
        paths
    }

    /// Returns the imports in `schemas` that may resolve to a file behind this link.
    pub fn incoming_imports<'s>(
        &self,
        symlinks: &[SymlinkPath],
        schemas: &'s Schemas,
    ) -> Vec<Dependency<'s>> {
        // An import can be relative to any directory: `vendor/api/a.proto`, `api/a.proto` or `a.proto`.
        let mut names: HashSet<PathBuf> = HashSet::default();
        for file in &self.schemas.files {
            let others = symlinks.iter().filter_map(|symlink| symlink.path_of(file));
            for path in others.chain([file.clone()]) {
                let starts = 0..path.iter().count();
                names.extend(starts.map(|start| path.iter().skip(start).collect::<PathBuf>()));
            }
        }

        // An import without a path is a missing type, which any file could define. An unresolved import may
        // name one of the files that could not be listed.
        let may_resolve = |import: &Dependency<'_>| {
            let path = import.path.map(Path::new);
            let is_below = |path: &Path| path.iter().next() == self.path.file_name();
            path.is_none_or(|path| names.contains(path))
                || (import.is_missing && !import.is_common_library && self.schemas.is_incomplete)
                || (import.is_missing && self.schemas.is_outside && path.is_some_and(is_below))
        };
        let imports = schemas.contents().flat_map(SetContents::dependencies);
        imports.filter(may_resolve).collect()
    }
}

pub fn changed_links(
    diff: &TreeDiff,
    OldNew { old, new }: &OldNew<RepositoryState>,
) -> Result<Vec<Link>> {
    let mut links = Vec::new();
    let mut symlinks = BTreeSet::new();
    for changed in &diff.files.links {
        if changed.was_submodule() || changed.is_submodule() {
            links.extend(changed_submodule(changed, &new.tracked)?);
        } else if old.link_target(&changed.path)? != new.link_target(&changed.path)? {
            symlinks.insert(&*changed.path);
        }
    }

    // The diff omits a symlink that is itself unchanged, even if its target was deleted. For a symlink to a
    // file, look up the target in the diff. Its absence on disk would prove nothing, because a sparse
    // checkout lacks unchanged files.
    for symlink in new.index.all_symlinks() {
        let path = &*symlink.path;
        let target_changed = match old.index.real_file(path) {
            Some(target) => diff.files.contains(target.as_ref()),
            None => {
                old.index.has_any_below(path)
                    && old.index.symlink_to_file_or_directory(path) != Some(symlink)
            }
        };
        if target_changed {
            symlinks.insert(path);
        }
    }
    for path in symlinks {
        links.extend(changed_symlink(path, old, new)?);
    }
    Ok(links)
}

fn changed_submodule(changed: &ChangedPath, parent: &TrackedPath) -> Result<Option<Link>> {
    let mut commits = changed.ids.clone();
    let mut schemas = HeldSchemas::default();
    if let Some(new) = parent.submodule(changed)? {
        commits.new = new.commit_id()?.unwrap_or_default();
        schemas = submodule_schemas(changed, &new)?;
    } else {
        schemas.is_incomplete = true;
    }

    let change = if !changed.was_submodule() {
        LinkChange::AddedSubmodule
    } else if changed.is_submodule() {
        LinkChange::UpdatedSubmodule
    } else {
        LinkChange::RemovedSubmodule
    };
    if !schemas.may_exist() {
        return Ok(None);
    }
    Ok(Some(Link {
        path: PathBuf::from(&changed.path),
        change,
        schemas,
        contents: commits.map(|id| short_id(&id)),
        fetch: fetch_commands(changed, parent)?,
    }))
}

fn fetch_commands(changed: &ChangedPath, parent: &TrackedPath) -> Result<Vec<CommandLine>> {
    let path = operand(&changed.path);
    let top = parent.repository.directory().join(&changed.path);
    let checkout = parent.tree.workspace().repositories().open_at_top(&top)?;
    let mut commands = Vec::new();
    if checkout.is_none() {
        commands.push(CommandLine::git(["submodule", "update", "--init", &path]));
    }

    // No branch of the submodule needs to have these commits, as after a rollback. For the working tree, git names none.
    let mut missing = Vec::new();
    for id in [&changed.ids.old, &changed.ids.new] {
        let known = checkout.as_ref().map(|checkout| checkout.commit_id(id));
        if known.transpose()?.flatten().is_none() && id.contains(|digit| digit != '0') {
            missing.push(id);
        }
    }
    if !missing.is_empty() {
        commands.push(CommandLine::git(["-C", &path, "fetch", "origin"]).with(missing));
    }
    Ok(commands)
}

/// Lists the schemas of a submodule and of its own submodules, unless none of them changed.
fn submodule_schemas(changed: &ChangedPath, new: &TrackedPath) -> Result<HeldSchemas> {
    let mut schemas = HeldSchemas::default();
    let mut listings = vec![new.all_files()?];
    if !changed.was_submodule() {
        schemas.is_incomplete = listings[0].submodules().next().is_some();
    } else if new.repository.commit_id(&changed.ids.old)?.is_none() {
        // A shallow clone only has the new commit. Without schemas, that is a theme or the like.
        let new = &listings[0];
        schemas.is_incomplete =
            new.submodules().next().is_some() || new.paths().any(|file| is_schema(file.as_ref()));
    } else {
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

fn changed_symlink(
    path: &str,
    old: &RepositoryState,
    new: &RepositoryState,
) -> Result<Option<Link>> {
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

    let change = if is_new && !is_dangling {
        LinkChange::AddedSymlink
    } else {
        LinkChange::Symlink
    };
    let contents = OldNew {
        old: old.link_target(path)?.unwrap_or_default(),
        new: new.link_target(path)?.unwrap_or_default(),
    };
    Ok(schemas.may_exist().then(|| Link {
        path: path.into(),
        change,
        schemas,
        contents,
        fetch: Vec::new(),
    }))
}
