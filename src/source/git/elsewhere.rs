//! Finds changed submodules and symbolic links that lead to schemas. A check does not follow them: schemas in submodules belong to
//! other repositories, and those behind links are compared where they really are.

use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::changes::ChangedPath;
use super::fetch::quote;
use super::objects::EntryKind;
use super::snapshot::Snapshot;
use super::tracked::TrackedPath;
use crate::model::{FileChange, OldNew, Result};
use crate::protobuf::FileSet;
use crate::protobuf::rules::not_compared;
use crate::source::argument::GitPath;
use crate::source::context::Context;
use crate::source::disk;
use crate::source::max_size::MaxSize;
use crate::source::paths::{is_proto, is_schema, with_slashes};

type Change = Result<Option<FileChange>>;
type Changes = Result<Vec<FileChange>>;

impl TrackedPath {
    /// The changes since a commit that a comparison of this path misses. `files` are the sources that were read from it.
    pub fn changed_submodules_and_links(
        &self,
        old: &Snapshot,
        files: &FileSet,
        context: &Context<'_>,
    ) -> Changes {
        let mut found = Vec::new();
        for changed in old
            .diff(self.snapshot.as_ref())?
            .into_iter()
            .filter(ChangedPath::involves_link_or_submodule)
        {
            let path = Path::new(&changed.path);
            let change = match changed.kinds.old {
                _ if self.is_excluded(path, context.inputs) => None,
                Some(EntryKind::Submodule) => self.submodule(&changed, files, context)?,
                Some(EntryKind::Link) if self.is_above(path) && changed.kinds.new.is_some() => {
                    self.link(old, path)?
                }
                _ => None,
            };
            found
                .extend(change.map(|change| change.in_file(&self.repository.origin_on_disk(path))));
        }
        Ok(found)
    }

    fn is_above(&self, path: &Path) -> bool {
        path.starts_with(&self.path) && path != self.path
    }

    /// A submodule matters if it is in this directory, or provides imports.
    fn submodule(&self, changed: &ChangedPath, files: &FileSet, context: &Context<'_>) -> Change {
        let repositories = &context.repositories;
        let (path, top) = (
            &changed.path,
            self.repository.directory().join(&changed.path),
        );
        let imports = || files.pool().files.iter().flat_map(|file| &file.imports);
        let (mut ids, mut is_known) = (changed.ids.clone(), false);
        let mut read = files
            .origins()
            .filter_map(|file| self.repository.path_from_top(Path::new(file.path())));
        let mut has_imports =
            imports().any(|it| it.is_missing) || read.any(|it| it.starts_with(path));
        if let Some(submodule) = repositories.open_at_top(&top)?
            && submodule.commit(&ids.old)?.is_some()
            && (self.snapshot.is_none() || submodule.commit(&ids.new)?.is_some())
        {
            let mut new = Self::in_work_tree(&GitPath::OnDisk(top.clone()), None, repositories)?;
            match self.snapshot {
                Some(_) => new.snapshot = Some(submodule.snapshot(&ids.new, &ids.new)?),
                None => ids.new = submodule.commit("HEAD")?.unwrap_or_default(),
            }
            let old = submodule.snapshot(&ids.old, &ids.old)?;
            if new
                .differing_files(&old, MaxSize::default(), |file| is_schema(file))?
                .is_empty()
            {
                return Ok(None);
            }
            // Its files import each other, so it is enough that one of them is used.
            let written: HashSet<&str> = imports().map(|it| &*it.written).collect();
            let is_imported = |file: String| {
                file.match_indices('/')
                    .any(|(at, _)| written.contains(&file[at + 1..]))
            };
            has_imports = submodule
                .files(Some(&old))?
                .paths()
                .any(|file| is_imported(format!("/{path}/{file}")));
            is_known = true;
        }
        let ids = ids.map(|id| format!("{id:.12}"));
        let (verb, help) = if is_known {
            (
                "has",
                format!(
                    "run `protoward check --against git:{}` in it, and accept this change",
                    ids.old
                ),
            )
        } else {
            (
                "may have",
                format!("check it out with its history, or leave it out: `--exclude {path}/`"),
            )
        };
        let is_relevant = has_imports || self.is_above(Path::new(path));
        let message = format!("the submodule `{path}` {verb} other schemas now");
        Ok(is_relevant.then(|| not_compared::change(path, message, help).with_values(ids)))
    }

    /// A link to a source is followed, unless the directory has that file anyway.
    fn link(&self, old: &Snapshot, link: &Path) -> Change {
        let repository = &self.repository;
        let on_disk = || {
            Ok(disk::real(&repository.directory().join(link))?
                .and_then(|it| repository.path_from_top(&it)))
        };
        let Some(was) = old.real(link)? else {
            return Ok(None);
        };
        let is = self
            .snapshot
            .as_ref()
            .map_or_else(on_disk, |it| it.real(link))?;
        let is_followed =
            |target: &PathBuf| is_proto(link) && (target == link || !self.is_above(target));
        let is_compared = is
            .as_ref()
            .is_some_and(|is| *is == was || is_followed(is) && is_followed(&was));
        if is_compared || !repository.files(Some(old))?.below(&was).any(is_schema) {
            return Ok(None);
        }
        let (path, argument) = (
            with_slashes(link),
            quote(repository.origin_on_disk(link).path()),
        );
        let message = format!("the symbolic link `{path}` leads to other schemas now");
        let help = format!("run `protoward check {argument}`, and accept this change");
        let values = OldNew {
            old: was,
            new: is.unwrap_or_default(),
        }
        .map(|it| with_slashes(&it));
        Ok(Some(
            not_compared::change(&path, message, help).with_values(values),
        ))
    }
}
