//! State shared by the steps that plan or load one subject.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::arguments::{Inputs, Source};
use crate::lang::protobuf::{FileSet, descriptor_set};
use crate::lang::{FileOptions, ImportHints, Loader};
use crate::model::{
    ErrorKind, Exclusions, InputError, Origin, Result, is_test_or_third_party, with_slashes,
};
use crate::source::baseline::{CheckedPath, NamedCommits};
use crate::vfs::{Cache, ContentKey, GitPath, TrackedPath, TreePath, Workspace};

type SharedNames = Arc<BTreeSet<String>>;

#[derive(Clone)]
pub struct LoadContext<'a> {
    pub inputs: &'a Inputs,

    pub loader: Loader,
    /// Caches the movable names in each file from git. Planning a history asks for them at every step.
    pub movable_names: Arc<Cache<ContentKey, SharedNames>>,
}

impl<'a> LoadContext<'a> {
    /// Fails if an exclusion is not a valid glob.
    pub fn new(inputs: &'a Inputs) -> Result<Self> {
        Ok(Self::with_exclusions(
            inputs,
            Arc::new(inputs.exclusions()?),
        ))
    }

    /// Creates a context from precompiled exclusions.
    pub fn with_exclusions(inputs: &'a Inputs, exclusions: Arc<Exclusions>) -> Self {
        let options = FileOptions {
            import_paths: inputs.proto_paths.clone(),
            project_directory: inputs.project_directory.clone(),
            exclusions,
            max_size: inputs.max_size,
            hints: ImportHints::default(),
            declares_json_schemas: inputs.json_schemas.is_some(),
        };
        Self {
            inputs,
            loader: Loader::new(options, inputs.workspace()),
            movable_names: Arc::default(),
        }
    }

    /// Returns a context that shares this one's caches, but uses the `exclusions` of a version, if it has
    /// its own.
    pub fn for_version(&self, exclusions: Option<&Arc<Exclusions>>) -> Self {
        let mut context = self.clone();
        if let Some(exclusions) = exclusions {
            context.loader.options.exclusions = Arc::clone(exclusions);
        }
        context
    }

    /// Returns a context with other exclusions, and indexes of its own.
    pub fn excluding(&self, exclusions: Arc<Exclusions>) -> Self {
        let mut context = self.clone();
        context.loader = self.loader.without_indexes();
        context.loader.options.exclusions = exclusions;
        context
    }

    /// Returns a context in which the `preferred` files win the guesses about imports.
    pub fn preferring(&self, preferred: Vec<PathBuf>) -> Self {
        let mut context = self.excluding(Arc::clone(self.exclusions()));
        context.loader.options.hints.preferred = preferred;
        context
    }

    pub fn exclusions(&self) -> &Arc<Exclusions> {
        &self.loader.options.exclusions
    }

    /// Whether `file` is excluded, or in a test or vendor directory below the `checked` path. Both are relative to
    /// the repository.
    pub fn is_exempt(&self, file: &Path, checked: &Path) -> bool {
        let inside = with_slashes(file.strip_prefix(checked).unwrap_or(file));
        is_test_or_third_party(&inside, "") || self.exclusions().excludes_file(file, checked)
    }

    /// Returns the directory of the settings, on disk.
    pub fn project(&self) -> TreePath {
        let directory = Path::new(".").join(&self.inputs.project_directory);
        self.workspace().disk().at(directory)
    }

    pub fn workspace(&self) -> &Workspace {
        &self.loader.workspace
    }

    /// Decodes a descriptor set in any form, and applies the exclusions.
    pub fn read_set(&self, bytes: Vec<u8>, input: &Origin) -> Result<FileSet> {
        let Inputs {
            images, max_size, ..
        } = self.inputs;
        let bytes = images.to_binary(bytes, input, *max_size)?;
        let files = descriptor_set::read_share(bytes, input, &self.inputs.share)?;
        Ok(files.excluding(self.exclusions()))
    }

    /// Resolves a source to a file tree and path. Returns `None` for stdin and registries.
    pub fn locate(&self, source: &Source) -> Result<Option<TreePath>> {
        Ok(match source {
            Source::Path(path) | Source::Tree(path) => Some(self.workspace().disk().at(path)),
            Source::Memory { files, path } => Some(self.workspace().memory(files).at(path)),
            Source::Git { .. } => Some(self.track(source)?.place()),
            Source::Stdin | Source::Registry(_) => None,
        })
    }

    /// Locates a source if it is a directory that may hold versions.
    pub fn locate_version_directory(&self, source: &Source) -> Result<Option<TreePath>> {
        if source.may_list_versions()
            && let Some(place) = self.locate(source)?
            && place.is_dir()?
        {
            return Ok(Some(place));
        }
        Ok(None)
    }

    /// Locates a source in git. Fails unless it has a path, and names exactly one version.
    pub fn track(&self, source: &Source) -> Result<TrackedPath> {
        if let Some(path) = source.path() {
            return self.workspace().track(&GitPath::OnDisk(path.to_owned()));
        }
        let Source::Git {
            revision,
            path: Some(path),
            ..
        } = source
        else {
            let message = "has no path in git: add one to the revision, as in `git:REF:PATH`";
            return Err(InputError::new(ErrorKind::Usage, &source.origin(), message));
        };

        let tracked = self.workspace().track(path)?;
        let snapshots = NamedCommits::find(
            &tracked.repository,
            revision,
            self.checked(&tracked.path),
            None,
        )?
        .snapshots;
        if let [only] = &snapshots[..] {
            return Ok(tracked.in_snapshot(only));
        }
        let message = format!(
            "matches {} versions, but only one can be checked",
            snapshots.len()
        );
        Err(InputError::new(ErrorKind::Usage, &source.origin(), message))
    }

    /// Pairs a path in git with the exclusions, which together select the checked schemas.
    pub fn checked<'p>(&'p self, path: &'p Path) -> CheckedPath<'p> {
        CheckedPath::new(path, self.exclusions())
    }
}
