//! Reads the existing versions of a schema: files, directories of versions, commits and registries.
//!
//! `git:REF` without a path follows the proposed schema, which may have been moved, or may be new.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    reason = "old style, to be replaced"
)]

use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use crate::model::{ErrorKind, InputError, Result};
use crate::source::history::{History, Input};
use crate::source::imports::LoadContext;
use crate::source::plan::{avro_changes, avro_sets};
use crate::source::read::{ChosenFiles, Reader, directory, proposed, version_name};
use crate::source::registry;
use crate::source::request::InputType;
use crate::source::request::{GitPath, Revision, Source};
use crate::source::rules::file_skipped;
use crate::source::system::{disk, is_avro};
use crate::source::tree::{FileTree, Snapshot, TrackedPath};
use crate::wording;

/// The schema that existing versions are compared with. An audit has none.
#[derive(Clone, Copy, Default)]
pub struct Proposed<'a> {
    pub source: Option<&'a Source>,
    /// The schema itself, if a registry is asked about it.
    pub input: Option<&'a Input>,
    /// The sources that have to be read of the only existing version, unless all are.
    pub chosen: Option<&'a ChosenFiles>,
}

/// Reads the versions of all sources, oldest first.
pub fn read(context: &LoadContext<'_>, against: &[Source], proposed: Proposed<'_>) -> History {
    let mut out = History::default();
    for source in against {
        let versions = read_source(context, source, proposed);
        out.append(
            versions.unwrap_or_else(|error| Input::unreadable(source.origin(), error).into()),
        );
    }
    out.notices.extend(directory::out_of_order(&out.versions));
    let read = out
        .versions
        .iter()
        .filter(|input| input.content.is_ok())
        .map(|input| &input.version);
    out.log
        .extend(read.map(|version| format!("existing: {}", version.name())));
    out
}

fn read_source(
    context: &LoadContext<'_>,
    source: &Source,
    proposed: Proposed<'_>,
) -> Result<History> {
    let on_disk = Reader::new(context, None).only(proposed.chosen);
    match source {
        Source::Path(it) if disk::is_dir(it)? => {
            on_disk.history(it, &names_in(context, proposed.source))
        }
        Source::Path(path) if disk::exists(path)? => Ok(on_disk.schema(path, false)),
        Source::Path(path) => {
            // Users often forget `git:` before a revision.
            let help = InputType::of_name(path)
                .is_none()
                .then(|| "for a revision, write `git:REF`".into());
            Err(InputError {
                help,
                ..InputError::new(ErrorKind::NotFound, &source.origin(), "no such file")
            })
        }
        Source::Tree(path) => Ok(on_disk.schema(path, true)),
        Source::Stdin | Source::Text { .. } => Ok(proposed::read(context, source)),
        Source::Registry(locator) => {
            registry::fetch(context, locator, context.strategy, proposed.input)
        }
        Source::Git {
            revision,
            path,
            is_tree,
        } => {
            let follows = path.is_none();
            let repositories = &context.repositories;
            let new = match (path, proposed.source) {
                (Some(path), source) => TrackedPath::in_work_tree(path, source, repositories)?,
                (None, Some(source)) => TrackedPath::find(source, repositories)?,
                (None, None) => TrackedPath::in_work_tree(
                    &GitPath::FromTop(PathBuf::new()),
                    None,
                    repositories,
                )?,
            };
            let mut out = History::default();
            let named = new.history(revision)?;
            out.notices.extend(named.notice);
            out.unseen.extend(named.unseen);
            let snapshots = named.snapshots;
            out.repository = Some(new.repository.directory().to_owned());
            let commits = Commits {
                context,
                revision,
                new: &new,
                is_tree: *is_tree,
                follows,
                chosen: proposed.chosen,
                out,
            };
            if follows {
                commits.follow(&snapshots)
            } else {
                commits.read_path(&snapshots, proposed.source)
            }
        }
    }
}

/// The names in a proposed directory. If it cannot be listed, reading it reports why.
fn names_in(context: &LoadContext<'_>, proposed: Option<&Source>) -> Vec<String> {
    let in_git = |source| {
        TrackedPath::find(source, &context.repositories)
            .and_then(|it| FileTree(it.snapshot).list(&it.path))
    };
    let children = proposed.and_then(|it| {
        it.path()
            .map_or_else(|| in_git(it), |path| FileTree::DISK.list(path))
            .ok()
    });
    children
        .into_iter()
        .flatten()
        .map(|child| child.name)
        .collect()
}

/// Reads one version from each commit of a revision.
struct Commits<'a> {
    context: &'a LoadContext<'a>,
    revision: &'a Revision,
    new: &'a TrackedPath,
    is_tree: bool,
    /// Whether the path is that of the proposed schema, and not one that the user named.
    follows: bool,
    chosen: Option<&'a ChosenFiles>,
    out: History,
}

impl Commits<'_> {
    /// Reads `git:REF:PATH`.
    fn read_path(self, snapshots: &[Snapshot], proposed: Option<&Source>) -> Result<History> {
        let path = &self.new.path;
        // As on disk, a directory contains one version per file.
        if let ([only], false) = (snapshots, self.is_tree || self.revision.is_list())
            && only.is_dir(path)?
        {
            return Reader::new(self.context, Some(only))
                .only(self.chosen)
                .history(path, &names_in(self.context, proposed));
        }
        self.read_each(snapshots, &vec![path.clone(); snapshots.len()])
    }

    /// Reads `git:REF`.
    fn follow(mut self, snapshots: &[Snapshot]) -> Result<History> {
        let new = self.new;
        let mut paths = new.old_paths(snapshots)?;
        for (old, path) in snapshots.iter().zip(&mut paths) {
            let is_missing = is_avro(&new.path) && !old.exists(&new.path)?;
            if is_missing && let Some(found) = avro_changes::old_path(self.context, old, new)? {
                *path = found;
            }
        }
        if let Some(latest) = snapshots.last() {
            self.out
                .notices
                .extend(new.notice_if_compared_with_itself(self.revision, latest)?);
            self.out.notices.extend(new.notice_if_moved_into(latest)?);
        }
        let exists = snapshots
            .iter()
            .zip(&paths)
            .map(|(old, path)| old.exists(path));
        if is_avro(&new.path) && !exists.process_results(|mut all| all.any(|it| it))? {
            return self.read_lower_versions();
        }
        self.read_each(snapshots, &paths)
    }

    /// Reads what comes before an Avro schema that no commit has.
    fn read_lower_versions(mut self) -> Result<History> {
        let (new, reader) = (
            self.new,
            Reader::new(self.context, self.new.snapshot.as_ref()),
        );
        let index = self
            .context
            .avro_in_git(&new.repository, new.snapshot.as_ref())?;
        let name = |file: &Path| index.defined_by(file).first().map(String::as_str);
        let files = index.files.keys().map(|file| ((&**file, name(file)), file));
        let paths = version_name::lower_versions((&new.path, name(&new.path)), files);
        let on_disk = |path: &Path| {
            new.repository
                .display_path(path)
                .filter(|_| new.snapshot.is_none())
        };
        let in_tree = |path: &Path| on_disk(path).unwrap_or_else(|| path.to_owned());
        for (at, path) in paths.iter().enumerate() {
            self.add(reader.schema(&in_tree(path), false), at + 1 == paths.len());
        }
        if paths.is_empty() {
            let file = reader.tree.editable(&in_tree(&new.path));
            self.out
                .changes
                .extend(name(&new.path).map(|name| avro_sets::new(name, &file)));
            self.out.may_be_first = true;
        }
        Ok(self.out)
    }

    /// Reads each snapshot at its path. Those that lack it are skipped.
    fn read_each(mut self, snapshots: &[Snapshot], paths: &[PathBuf]) -> Result<History> {
        self.out.may_be_first = snapshots.is_empty();
        let (new, shown) = (self.new, self.new.path.display());
        let mut lacking = Vec::new();
        for (at, (snapshot, path)) in snapshots.iter().zip(paths).enumerate() {
            let origin = snapshot.origin(path);
            match snapshot.contains(path) {
                Err(error) => self.out.versions.push(Input::unreadable(origin, error)),
                Ok(false) => {
                    self.out.skip(origin.argument(), "does not exist there");
                    lacking.push(snapshot);
                }
                Ok(true) => {
                    // Before a schema was added, it is normal that it does not exist. But a path in an argument may be outdated.
                    lacking.retain(|_| {
                        !self.follows && matches!(self.revision, Revision::Tags { .. })
                    });
                    let moved = || {
                        format!(
                            "`{shown}` was moved: comparing with `{}`",
                            origin.argument()
                        )
                    };
                    self.out.notices.extend((*path != new.path).then(moved));
                    let reader = Reader::new(self.context, Some(snapshot)).only(self.chosen);

                    if let Some(before) = at.checked_sub(1) {
                        self.add_submodules([&snapshots[before], snapshot], path)?;
                    }
                    self.add(reader.schema(path, self.is_tree), at + 1 == snapshots.len());
                }
            }
        }
        let Some(last) = lacking.last() else {
            return Ok(self.out);
        };
        if !self.out.versions.is_empty() {
            let names = wording::list(lacking.iter().map(|snapshot| &snapshot.name));
            self.out.notices.push(format!(
                "not compared with {names}, where `{shown}` does not exist"
            ));
        } else if self.follows {
            self.out.may_be_first = true;
            let help = format!(
                "if it was moved, name its old path: `--against git:{}:OLD-PATH`",
                self.revision
            );
            self.out.notices.push(format!(
                "`{shown}` is new: it does not exist in {}; {help}",
                last.name
            ));
        } else {
            return Err(last.missing(&new.path));
        }
        Ok(self.out)
    }

    /// Adds the submodules that changed between the last version and the next commit.
    fn add_submodules(&mut self, [old, new]: [&Snapshot; 2], path: &Path) -> Result<()> {
        if let Some(last) = self.out.versions.last()
            && old.exists(Path::new(".gitmodules"))?
        {
            let mut next = self.new.clone();
            (next.path, next.snapshot) = (path.to_owned(), Some(new.clone()));
            let files = last.files().cloned().unwrap_or_default();
            for change in next.changed_submodules_and_links(
                old,
                &files,
                self.context.inputs,
                &self.context.repositories,
            )? {
                self.out
                    .changes
                    .push(change.against(Some(Arc::clone(&last.version))));
            }
        }
        Ok(())
    }

    /// Adds the version of one commit. Old commits cannot be corrected, so some of their errors must not fail the check.
    fn add(&mut self, mut version: History, is_latest: bool) {
        let [
            Input {
                version: only,
                content: Err(errors),
                avro,
            },
        ] = &version.versions[..]
        else {
            return self.out.append(version);
        };
        let (name, error) = (only.origin.argument(), &errors[0]);
        match error.kind {
            ErrorKind::NoSchema if !avro.is_empty() => self.out.append(version),
            ErrorKind::NoSchema if !self.out.versions.is_empty() => {
                version.versions[0].clear();
                self.out.append(version);
            }
            ErrorKind::NoSchema if self.follows => {
                self.out.may_be_first = true;
                let notice = format!(
                    "all schemas are new: there are none in `git:{}`",
                    self.revision
                );
                self.out.notices.extend(is_latest.then_some(notice));
                self.out.skip(name, "has no schemas");
            }
            ErrorKind::InvalidSchema if self.follows || !is_latest => {
                self.out.may_be_first |= is_latest;
                let file = error
                    .location
                    .as_ref()
                    .map_or(&only.origin, |at| &at.file)
                    .path();
                let existing = (!is_latest).then(|| Arc::clone(only));
                let skipped = file_skipped::had_errors(file, error);
                self.out.changes.push(skipped.against(existing));
            }
            _ => self.out.append(version),
        }
    }
}
