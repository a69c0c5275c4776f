//! Reads the services outside the checked path that bear on its verdict.
//!
//! If `api/service.proto` imports `types/messages.proto`, a check of `types` does not load the service. It would not
//! know that a new required field is in a request, or that a route names a removed one. Likewise, a check of `shop/v2`
//! would not know that its new route is already one of `shop/v1`.
//!
//! The user did not ask to check these files, so one that cannot be read or parsed is left out.

mod graph;

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use graph::{RepositoryGraph, ScannedSource};
use itertools::Itertools;

use super::history_search::link_texts;
use super::{ProtobufEngine, ProtobufVersion};
use crate::compiler::scan_type_names;
use crate::lang::node::AnyViolation;
use crate::lang::protobuf::compare::diff::Diff;
use crate::lang::protobuf::load::files::{FileSet, SourceText};
use crate::lang::protobuf::load::is_proto;
use crate::lang::protobuf::rules::http_route_changed;
use crate::lang::request::ComparisonRequest;
use crate::lang::surroundings::Surroundings;
use crate::model::{OldNew, file_name, shared_parts, with_slashes};
use crate::vfs::{ArchivedText, MaxSize, TreePath, memoized, path_below};

/// The number of bytes after which no further file of a version is read.
const MAX_BYTES: usize = 64 << 20;

/// The number of deleted files among which the former place of a service is looked for.
const MAX_FORMER_FILES: usize = 20;

impl ProtobufEngine {
    /// Returns both versions of the checked files together with the services elsewhere that use them, or that share a
    /// gateway with them. `None` if there are no such services.
    pub(super) fn surroundings(&self, indices: OldNew<usize>) -> Option<OldNew<Arc<FileSet>>> {
        let outside = self.outside()?;
        let link = |index| self.link_with(&outside, index);
        let sets = indices.map(|index| memoized(&self.surroundings, index, || link(index)));
        sets.both()
    }

    /// Reports the routes of the services elsewhere that name a field which `diff` removes or renames.
    pub(super) fn routes_broken_elsewhere(
        &self,
        request: &ComparisonRequest<'_>,
        diff: &Diff<'_>,
    ) -> Vec<AnyViolation> {
        if !request.is_wanted(&http_route_changed::RULE) {
            return Vec::new();
        }
        let changed = http_route_changed::messages_that_lose_names(diff);
        if changed.is_empty() {
            return Vec::new();
        }
        let Some((outside, sets)) = self.outside().zip(self.surroundings(request.indices)) else {
            return Vec::new();
        };
        let pools = sets.as_ref().map(|set| &**set.pool());
        let is_unchecked = |method| {
            let path = &pools.new[pools.new.file(method)].name;
            !outside.around.is_checked_in_run(path)
        };
        let violations =
            http_route_changed::check_surroundings(diff, &changed, pools, is_unchecked);
        if violations.is_empty() {
            return Vec::new();
        }

        // With an engine that has the service, the finding is that of a whole check, and one accepted break covers both.
        let mut versions = self
            .versions
            .iter()
            .map(|_| ProtobufVersion::FailedToLoad)
            .collect_vec();
        versions[request.indices.old] = ProtobufVersion::Files(sets.old);
        versions[request.indices.new] = ProtobufVersion::Files(sets.new);
        let engine = Self::new(&self.options, versions);
        let attach = |violation| engine.attach(request.indices, violation);
        violations.into_iter().map(attach).collect()
    }

    fn outside(&self) -> Option<Arc<Outside>> {
        memoized(&self.outside, (), || self.find_outside().map(Arc::new))
    }

    /// Selects the files once, in the last version: scanning the repository in each commit of a history would be slow.
    fn find_outside(&self) -> Option<Outside> {
        let around = Surroundings::find(&self.options)?;
        let index = &around.index;
        let mut paths = index.files.files().iter();
        paths.find(|path| is_proto(path) && around.contains(path))?;

        let scan = || RepositoryGraph::scan(index, self.options.max_size);
        let graph = index.top.fact(scan);
        let loaded = self.live_texts(self.versions.len() - 1, &around)?;
        let is_live = |path: &str, file: &ScannedSource| around.has_live_file(path, &file.package);
        let paths = graph.around(&loaded.into_keys().collect(), is_live);
        let has_service = paths.iter().any(|path| graph.has_service(path));
        has_service.then_some(Outside { around, paths })
    }

    /// Returns the sources that a version has loaded, by their paths. Those are relative to the top of what is `around`, if that has them.
    fn live_texts(
        &self,
        index: usize,
        around: &Surroundings,
    ) -> Option<BTreeMap<String, &SourceText>> {
        let files = self.files(index)?;
        let is_live = files.liveness();
        let top = around.index.top.location();
        let mut texts = BTreeMap::new();
        for (name, text) in &files.texts {
            let path = Path::new(text.origin.path());
            let from_top = if text.origin.is_in_git() {
                None
            } else {
                path_below(&top, path)
            };
            if files.pool().file_named(name).is_some_and(&is_live) {
                texts.insert(with_slashes(from_top.as_deref().unwrap_or(path)), text);
            }
        }
        Some(texts)
    }

    fn link_with(&self, outside: &Outside, index: usize) -> Option<Arc<FileSet>> {
        let loaded = self.live_texts(index, &outside.around)?;
        let mut texts: BTreeMap<_, _> = loaded
            .into_iter()
            .map(|(path, text)| (path, text.clone()))
            .collect();

        // Nothing shows which services a saved baseline had, so today's stand in.
        let tree = self.options.trees[index].as_ref()?;
        let top = if tree.is_disk_or_index() {
            outside.around.index.top.clone()
        } else {
            tree.at("")
        };
        let mut total = 0;
        let gone = OnceCell::new();
        for path in &outside.paths {
            if total < MAX_BYTES
                && let Some((path, bytes)) = outside.read(&top, path, &gone, self.options.max_size)
            {
                total += bytes.len();
                let origin = top.tree.editable(&top.tree.relative(&top.join(&path).path));
                texts.entry(path).or_insert(SourceText::new(origin, bytes));
            }
        }

        let archived = texts.iter().filter_map(|(path, text)| {
            Some(ArchivedText {
                path: path.as_str().into(),
                bytes: text.read().ok()?.into_owned(),
            })
        });
        let mut linked = link_texts(archived.collect());
        linked.texts = texts
            .into_iter()
            .map(|(path, text)| (path.into(), text))
            .collect();
        Some(Arc::new(linked))
    }
}

/// The files outside the checked path that bear on it.
pub(super) struct Outside {
    around: Surroundings,
    paths: BTreeSet<String>,
}

impl Outside {
    /// Reads one of the files in the version at `top`, and returns its path there. If it has moved since, it is a file that
    /// is gone now, and has its name or one of its types. `gone` caches those files.
    fn read(
        &self,
        top: &TreePath,
        path: &str,
        gone: &OnceCell<Vec<String>>,
        max_size: MaxSize,
    ) -> Option<(String, Vec<u8>)> {
        let read = |path: &str| Some((path.to_owned(), top.join(path).read(max_size).ok()?));
        if let Some(file) = read(path) {
            return Some(file);
        }
        let earlier = top.tree.index(&top.path).ok()?.files;
        let is_gone = |other: &&str| is_proto(other) && !self.around.index.files.contains(other);
        if let Some(namesake) = earlier.matches(file_name(path)).find(is_gone) {
            return read(namesake);
        }

        let gone = gone.get_or_init(|| {
            let files = earlier.files().iter().map(String::as_str);
            files.filter(is_gone).map(str::to_owned).collect()
        });
        if gone.is_empty() {
            return None;
        }
        let names = scan_type_names(&self.around.index.top.join(path).read(max_size).ok()?);
        let nearest = gone
            .iter()
            .map(String::as_str)
            .k_largest_by_key(MAX_FORMER_FILES, |other| {
                shared_parts(other.as_ref(), path.as_ref())
            });
        let mut files = nearest.filter_map(read);
        files.find(|(_, text)| {
            scan_type_names(text)
                .iter()
                .any(|name| names.contains(name))
        })
    }
}
