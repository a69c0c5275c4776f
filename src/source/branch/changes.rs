//! Finds the changes of a branch that no subject can see: to the settings, and to schemas that belong to no subject. Without them, a
//! branch could turn its own check off, and a new directory could break anything.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::iter::repeat;
use std::path::{Path, PathBuf};

use super::settings_file::SettingsFile;
use crate::model::{ErrorKind, Result, StatedClaim};
use crate::protobuf::syntax;
use crate::source::history::Input;
use crate::source::imports::LoadContext;
use crate::source::read::proposed;
use crate::source::request::{GitPath, Inputs, Revision, Source};
use crate::source::rules::{file_skipped, settings_changed};
use crate::source::system::{is_proto, is_schema, repository_top};
use crate::source::tree::{CheckedRevision, ComparisonBase, Snapshot, TrackedPath};
use crate::wording;

/// The work tree or the index, and the commit that it is compared with.
pub struct Branch<'a> {
    context: LoadContext<'a>,
    /// The directory of the settings.
    new: TrackedPath,
    old: Snapshot,
}

impl<'a> Branch<'a> {
    /// The branch that the settings are on. `inputs` must come from the command line, because the branch may have edited those in
    /// the settings. `None` if there is no such branch, or no commit to compare it with.
    pub fn find(inputs: &'a Inputs) -> Result<Option<Self>> {
        let directory = Path::new(".").join(&inputs.base);
        // Settings that several repositories share are on none of their branches.
        let (top, here) = (repository_top(&directory), repository_top(Path::new(".")));
        if top.is_none() || here.is_some() && here != top {
            return Ok(None);
        }
        match Self::open(inputs, directory) {
            Err(error) if matches!(error.kind, ErrorKind::NoRepository | ErrorKind::NoRevision) => {
                Ok(None)
            }
            found => found,
        }
    }

    fn open(inputs: &'a Inputs, directory: PathBuf) -> Result<Option<Self>> {
        let context = LoadContext::new(inputs);
        let mut new =
            TrackedPath::in_work_tree(&GitPath::OnDisk(directory), None, &context.repositories)?;
        new.snapshot = inputs
            .staged
            .then(|| Snapshot::of_index(&new.repository))
            .transpose()?;
        // What has changed since a release is not the work of this branch.
        let revision = match inputs.against.last().and_then(Source::bare_revision) {
            Some(it) if !it.is_list() && !new.repository.is_tag(&it.to_string())? => {
                Some(it.clone())
            }
            _ => ComparisonBase::find(&new.repository, CheckedRevision::WorkTree)?
                .commit
                .map(Revision::Commit),
        };
        let old = revision
            .map(|it| new.history(&it))
            .transpose()?
            .and_then(|mut it| it.snapshots.pop());
        Ok(old.map(|old| Self { context, new, old }))
    }

    /// The changes to the settings. If they were searched for by a `name`, a nearer file with that name may have been deleted. A file
    /// that git does not track is not part of the branch.
    pub fn settings(
        &self,
        file: Option<&SettingsFile>,
        name: Option<&str>,
    ) -> Result<Vec<StatedClaim>> {
        let Self {
            new: TrackedPath { repository, .. },
            old,
            context,
        } = self;
        let own = file.and_then(|file| repository.path_from_top(&file.path));
        let here = repository.path_from_top(Path::new(".")).unwrap_or_default();
        let searched = name
            .into_iter()
            .flat_map(|name| here.ancestors().map(move |above| above.join(name)));
        let mut changes = Vec::new();
        for path in searched
            .take_while(|path| Some(path) != own.as_ref())
            .chain(own.clone())
        {
            let is = file
                .filter(|_| Some(&path) == own.as_ref())
                .map(|file| &*file.bytes);
            let was = old
                .exists(&path)?
                .then(|| old.read(&path, context.inputs.max_size))
                .transpose()?;
            if was.is_some() || is.is_some() && repository.is_tracked(&path)? {
                let file = repository.origin_on_disk(&path);
                changes.extend(settings_changed::compare(
                    &file,
                    &old.name,
                    was.as_deref(),
                    is,
                ));
            }
        }
        Ok(changes)
    }

    /// The changed schemas below the settings that none of these subjects contains, imports or excludes.
    pub fn uncovered(&self, subjects: &[&Inputs]) -> Result<Vec<StatedClaim>> {
        let Self { new, old, context } = self;
        let inside = |path: &Path| new.repository.path_from_top(path);
        let mut named = Vec::new();
        for source in subjects
            .iter()
            .flat_map(|it| it.proposed.iter().chain(&it.against))
        {
            named.extend(match source {
                Source::Git {
                    path: Some(path), ..
                } => Some(context.repositories.locate(path)?.path),
                _ => source.path().and_then(inside),
            });
        }
        let is_open = |file: &Path| {
            file.starts_with(&new.path) && !named.iter().any(|it| file.starts_with(it))
        };
        let mut files = new.differing_files(old, context.inputs.max_size, |file| {
            is_schema(file) && is_open(file)
        })?;
        files.retain(|file| !self.is_excluded(file, subjects));
        for (inputs, source) in subjects.iter().flat_map(|it| repeat(it).zip(&it.proposed)) {
            if !files.is_empty() {
                let versions = proposed::read(&LoadContext::new(inputs), source).versions;
                files = &files
                    - &versions
                        .iter()
                        .flat_map(Input::paths)
                        .filter_map(|it| inside(&it))
                        .collect();
            }
        }
        let origins = files.iter().map(|file| new.repository.origin_on_disk(file));
        Ok(origins
            .map(|it| file_skipped::has_no_subject(&it))
            .collect())
    }

    /// Only the text of a file tells its package.
    fn is_excluded(&self, file: &Path, subjects: &[&Inputs]) -> bool {
        let max_size = self.context.inputs.max_size;
        let package = std::cell::LazyCell::new(|| {
            let text = self
                .new
                .read(file, max_size)
                .or_else(|_| self.old.read(file, max_size));
            syntax::parse("", &text.unwrap_or_default())
                .file
                .package
                .into_owned()
        });
        let mut packages = subjects
            .iter()
            .flat_map(|it| &it.exclude)
            .filter(|_| is_proto(file));
        subjects
            .iter()
            .any(|inputs| self.new.is_excluded(file, inputs))
            || packages.any(|pattern| wording::exclusion_matcher(pattern)(&package))
    }
}
