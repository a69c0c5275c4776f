//! Reads the services outside the checked path that bear on its verdict.
//!
//! If `api/service.proto` imports `types/messages.proto`, a check of `types` does not load the service. It would not
//! know that a new required field is in a request, or that HTTP clients see a renamed one. Likewise, a check of `shop/v2`
//! would not know that its new route is already one of `shop/v1`.
//!
//! The user did not ask to check these files, so one that cannot be read or parsed is left out.

mod graph;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use graph::{RepositoryGraph, ScannedSource};

use super::ProtobufEngine;
use super::history_search::link_texts;
use crate::compiler::schema::Pool;
use crate::lang::protobuf::load::files::SourceText;
use crate::lang::protobuf::load::is_proto;
use crate::model::{OldNew, file_name, is_test_or_third_party, with_slashes};
use crate::vfs::{ArchivedText, MaxSize, Repository, TrackedPath, TreeIndex, TreePath, memoized};

/// The number of bytes after which no further file of a version is read.
const MAX_BYTES: usize = 64 << 20;

impl ProtobufEngine {
    /// Returns both versions of the checked files together with the services elsewhere that use them, or that share a
    /// gateway with them. `None` if there are no such services.
    pub(super) fn surroundings(&self, indices: OldNew<usize>) -> Option<OldNew<Arc<Pool>>> {
        let outside = memoized(&self.outside, (), || self.find_outside().map(Arc::new))?;
        let link = |index| self.link_with(&outside, index);
        let pools = indices.map(|index| memoized(&self.surroundings, index, || link(index)));
        pools.both()
    }

    /// Selects the files once, in the last version: scanning the repository in each commit of a history would be slow.
    fn find_outside(&self) -> Option<Outside> {
        let versions = &self.options.versions;
        let last = versions.len() - 1;
        // The files around a numbered version, such as `v2.proto`, are other versions, and say nothing about its services.
        if versions[last].number.is_some() && !versions[last].origin.is_in_git() {
            return None;
        }
        let tracked = self.track(last)?;
        let index = tracked.index().ok()?;
        let on_disk = (0..last).filter(|&index| !versions[index].origin.is_in_git());
        let mut compared: Vec<_> = on_disk
            .filter_map(|index| Some(self.track(index)?.path))
            .collect();
        compared.push(tracked.path.clone());
        let is_outside = |path: &str| {
            !compared
                .iter()
                .any(|version| Path::new(path).starts_with(version))
        };
        let mut paths = index.files.files().iter();
        paths.find(|path| is_proto(path) && is_outside(path))?;

        let graph = index
            .top
            .fact(|| RepositoryGraph::scan(&index, self.options.max_size));
        let exclusions = &self.options.exclusions;
        let is_for_tests = is_test_or_third_party(&format!("{}/", with_slashes(&tracked.path)), "");
        let is_live = |path: &str, file: &ScannedSource| {
            is_outside(path)
                && exclusions.may_affect_check(path.as_ref(), &tracked.path)
                && !exclusions.excludes_namespace(&file.package)
                && (is_for_tests || !is_test_or_third_party(path, &file.package))
        };
        let loaded = self.live_texts(last, &tracked.repository)?;
        let paths = graph.around(&loaded.into_keys().collect(), is_live);
        let has_service = paths.iter().any(|path| graph.has_service(path));
        has_service.then_some(Outside {
            repository: tracked.repository,
            index,
            paths,
        })
    }

    fn track(&self, index: usize) -> Option<TrackedPath> {
        let path = self.options.versions[index].origin.path();
        self.options.trees[index]
            .as_ref()?
            .track(path.as_ref())
            .ok()?
    }

    /// Returns the sources that a version has loaded, by their paths. Those are relative to the `repository` if it has them.
    fn live_texts(
        &self,
        index: usize,
        repository: &Repository,
    ) -> Option<BTreeMap<String, &SourceText>> {
        let files = self.files(index)?;
        let is_live = files.liveness();
        let mut texts = BTreeMap::new();
        for (name, text) in &files.texts {
            let path = Path::new(text.origin.path());
            let from_top = if text.origin.is_in_git() {
                None
            } else {
                repository.path_from_top(path)
            };
            if files.pool().file_named(name).is_some_and(&is_live) {
                texts.insert(with_slashes(from_top.as_deref().unwrap_or(path)), text);
            }
        }
        Some(texts)
    }

    fn link_with(&self, outside: &Outside, index: usize) -> Option<Arc<Pool>> {
        let loaded = self.live_texts(index, &outside.repository)?;
        let mut bytes: BTreeMap<_, _> = loaded
            .into_iter()
            .filter_map(|(path, text)| Some((path, text.read().ok()?.into_owned())))
            .collect();

        // Nothing shows which services a saved baseline had, so today's stand in.
        let tree = self.options.trees[index].as_ref()?;
        let top = if tree.is_disk_or_index() {
            outside.index.top.clone()
        } else {
            tree.at("")
        };
        let mut total = 0;
        for path in &outside.paths {
            if total < MAX_BYTES
                && let Some((path, text)) = outside.read(&top, path, self.options.max_size)
            {
                total += text.len();
                bytes.entry(path).or_insert(text);
            }
        }
        let texts = bytes.into_iter().map(|(path, bytes)| ArchivedText {
            path: path.into(),
            bytes,
        });
        Some(Arc::clone(link_texts(texts.collect()).pool()))
    }
}

/// The files outside the checked path that bear on it.
pub(super) struct Outside {
    repository: Arc<Repository>,
    /// The schemas around the last version.
    index: TreeIndex,
    paths: BTreeSet<String>,
}

impl Outside {
    /// Reads one of the files in the version at `top`, and returns its path there. If its directory has moved since, it is the
    /// file of that name that is gone now.
    fn read(&self, top: &TreePath, path: &str, max_size: MaxSize) -> Option<(String, Vec<u8>)> {
        if let Ok(text) = top.join(path).read(max_size) {
            return Some((path.to_owned(), text));
        }
        let earlier = top.tree.index(&top.path).ok()?.files;
        let mut namesakes = earlier.matches(file_name(path));
        let former = namesakes.find(|other| !self.index.files.contains(other))?;
        Some((former.to_owned(), top.join(former).read(max_size).ok()?))
    }
}
