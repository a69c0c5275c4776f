//! Reads a file or directory in any format, from any tree.

use std::path::Path;
use std::sync::Arc;

use super::directory::{self, NumberedEntry, PathKind};
use crate::lang::protobuf::{ImportResolver, descriptor_set};
use crate::lang::{
    DirectoryInput, DirectoryListing, FileInput, Language, LoadSelection, SchemaDirectory, Schemas,
    SearchScope, is_schema,
};
use crate::model::{ErrorKind, InputError, Origin, Result, Version, with_slashes};
use crate::registry::pulsar::StoredSchema;
use crate::source::context::LoadContext;
use crate::source::history::{Content, History, Input, no_sources};
use crate::source::registry;
use crate::source::request::{InputType, is_input_name};
use crate::vfs::{FileTree, conceal};
use crate::wording;

/// The versions in a file or directory, or the errors that prevented reading it.
type HistoryOrErrors = Result<History, Vec<InputError>>;

/// Whether any language searches the whole repository for types, in which case the path need not
/// exist.
pub fn searches_repository(selection: Option<&LoadSelection>) -> bool {
    selection.is_some_and(|selection| !selection.repository_wide.is_empty())
}

/// Reads versions from one file tree. Errors are returned as unreadable versions.
pub struct Reader<'a> {
    context: &'a LoadContext<'a>,
    tree: FileTree,
    /// The files to read from a directory, along with their imports. `None` selects all files.
    chosen: Option<&'a LoadSelection>,
}

impl<'a> Reader<'a> {
    pub fn new(
        context: &'a LoadContext<'a>,
        tree: FileTree,
        chosen: Option<&'a LoadSelection>,
    ) -> Self {
        Self {
            context,
            tree,
            chosen,
        }
    }

    /// Reads a directory as a list of numbered versions, falling back to a single version.
    /// `proposed` lists the entry names in the proposed directory.
    pub fn history(&self, directory: &Path, proposed: &[String]) -> Result<History> {
        self.tree.reject_escaping_symlinks(directory)?;
        let read = |path: &Path, kind, number| self.numbered_schema(path, kind, number);
        directory::versions(&self.tree, directory, proposed, &read)
    }

    /// Reads a file or directory as a single version. A registry response can yield any number of
    /// versions.
    pub fn schema(&self, path: &Path, kind: PathKind) -> History {
        self.numbered_schema(path, kind, None)
    }

    /// Parses `bytes` from stdin, resolving imports in this tree.
    pub fn piped(&self, bytes: Vec<u8>) -> History {
        let version = Arc::new(Version::new(Origin::Stdin, None));
        let read = match self.input_type(&bytes, &version.origin) {
            Ok(input_type) => self.file(bytes, input_type, None, &version),
            Err(error) => Err(error.into()),
        };
        read.unwrap_or_else(|errors| Input::new(version, Err(errors)).into())
    }

    /// Like [`Self::schema`], with a version number taken from the file name.
    fn numbered_schema(&self, path: &Path, kind: PathKind, number: Option<u64>) -> History {
        self.read_as(Version::new(self.tree.origin(path), number), path, kind)
    }

    /// Reads one entry of a history `directory`.
    pub fn entry(&self, directory: &Path, entry: &NumberedEntry) -> History {
        let path = &entry.child.path;
        let mut version = Version::new(self.tree.origin(path), entry.number());
        if version.number.is_none() {
            version.entry = path.strip_prefix(directory).ok().map(with_slashes);
        }
        self.read_as(version, path, PathKind::Any)
    }

    fn read_as(&self, version: Version, path: &Path, kind: PathKind) -> History {
        let version = Arc::new(version);
        self.file_or_directory(path, kind, &version)
            .unwrap_or_else(|errors| Input::new(version, Err(errors)).into())
    }

    fn file_or_directory(
        &self,
        path: &Path,
        kind: PathKind,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        if self.tree.is_disk()
            && let Some(target) = self.context.repositories.follow_text_symlinks(path)?
        {
            return self.file_or_directory(&target, kind, version);
        }

        self.tree.reject_escaping_symlinks(path)?;
        if self.tree.is_dir(path)? {
            return self.directory(path, version);
        }
        if searches_repository(self.chosen) {
            return self.load_languages(
                &DirectoryListing {
                    path: path.to_owned(),
                    ..DirectoryListing::default()
                },
                version,
            );
        }
        if kind == PathKind::Directory {
            let error = InputError::new(ErrorKind::Usage, &version.origin, "no such directory");
            return Err(error.into());
        }

        if self.tree.is_confidential(path, is_schema)? {
            self.tree.reject_symlinks_to_secrets(path)?;
        }
        let bytes = self.tree.read(path, self.context.inputs.max_size)?;
        let input_type = self.input_type(&bytes, &version.origin)?;

        // Errors in source files quote whole lines, so require a source extension before showing
        // them. Any input extension would not do, because secrets such as `key.json` are named like
        // registry responses.
        let is_named_like_input = match input_type.language() {
            Some(_) => is_schema,
            None => is_input_name,
        };
        match self.file(bytes, input_type, Some(path), version) {
            Err(_) if self.tree.is_confidential(path, is_named_like_input)? => {
                Err(conceal(&version.origin).into())
            }
            read => read,
        }
    }

    fn input_type(&self, bytes: &[u8], origin: &Origin) -> Result<InputType> {
        match self.context.inputs.input_type {
            Some(input_type) => Ok(input_type),
            None => InputType::detect(bytes, origin),
        }
    }
}

/// Methods for reading a single file. `path` is `None` for stdin.
impl Reader<'_> {
    /// Parses a file. Only a registry response can yield multiple versions.
    fn file(
        &self,
        bytes: Vec<u8>,
        input_type: InputType,
        path: Option<&Path>,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        let loader = &self.context.loader;
        let content = if let Some(language) = input_type.language() {
            let file = FileInput {
                version,
                tree: &self.tree,
                path,
                bytes,
            };
            Content::Schemas(language.load_file(loader, file)?.into())
        } else if input_type == InputType::Native {
            Content::Stored(StoredSchema::from_native_data(Arc::clone(version), bytes))
        } else if input_type == InputType::DescriptorSet {
            let files = descriptor_set::read(bytes, &version.origin)?;
            Content::from(Arc::new(files.excluding(self.context.exclusions())))
        } else {
            return Ok(registry::read(&bytes, version, || {
                ImportResolver::for_file(loader, &self.tree, path)
            })?);
        };
        Ok(Input::new(Arc::clone(version), Ok(content)).into())
    }
}

/// Methods for reading a directory that holds a single version.
impl Reader<'_> {
    /// Reads a directory containing either sources or exactly one non-source input.
    fn directory(&self, directory: &Path, version: &Arc<Version>) -> HistoryOrErrors {
        if let Some(listing) = self.chosen.and_then(|chosen| chosen.listing.as_ref())
            && listing.path == directory
        {
            return self.load_languages(listing, version);
        }

        let listing = self
            .context
            .loader
            .list(&self.tree, directory, is_input_name)?;
        let files = &listing.files;
        if searches_repository(self.chosen)
            || files.iter().any(|file| is_schema(file.name.as_ref()))
        {
            return self.load_languages(&listing, version);
        }

        match &files[..] {
            [] => Err(no_sources(&version.origin).into()),
            [only] => Ok(self.numbered_schema(
                &directory.join(&only.name),
                PathKind::Any,
                version.number,
            )),
            _ => {
                let names = wording::list(files.iter().map(|file| &file.name));
                let message = format!("specify one of its schemas: {names}");
                Err(InputError::new(ErrorKind::InvalidInput, &version.origin, message).into())
            }
        }
    }

    /// Loads the files of each language. Fails if no language has a valid file.
    fn load_languages(
        &self,
        listing: &DirectoryListing,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        let DirectoryListing { path, files, .. } = listing;
        let mut sets = Vec::new();
        for language in Language::all() {
            let is_repository_wide = self
                .chosen
                .is_some_and(|chosen| chosen.repository_wide.contains(&language));
            let directory = DirectoryInput {
                version,
                tree: &self.tree,
                path,
                files: files
                    .iter()
                    .filter(|file| language.owns(&file.name))
                    .collect(),
                scope: if is_repository_wide {
                    SearchScope::Repository
                } else {
                    SearchScope::Directory
                },
                selection: self.chosen,
            };
            if self
                .chosen
                .is_some_and(|chosen| chosen.includes(language, path))
                || !directory.files.is_empty()
            {
                sets.push(language.load_directory(&self.context.loader, &directory)?);
            }
        }

        let fatal: Option<Vec<_>> = sets
            .iter()
            .map(|set| set.contents().fatal_errors())
            .collect();
        if let Some(errors) = fatal {
            return Err(errors.concat());
        }

        let directory = Some(SchemaDirectory {
            tree: self.tree.id(),
            path: path.to_owned(),
            has_only_tests: listing.has_only_tests,
        });
        Ok(Input::new(
            Arc::clone(version),
            Ok(Content::Schemas(Schemas { sets, directory })),
        )
        .into())
    }
}
