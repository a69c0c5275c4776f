//! Reads a file or directory in any format, from any tree.

use std::path::Path;
use std::sync::Arc;

use crate::client;
use crate::history::{Content, History, LoadedVersion};
use crate::lang::avro::is_json_avro;
use crate::lang::protobuf::ImportResolver;
use crate::lang::{
    DirectoryInput, DirectoryListing, FileInput, Language, LoadSelection, SchemaDirectory, Schemas,
    VersionRoot, is_schema,
};
use crate::model::{ErrorKind, InputError, Origin, Result, Version};
use crate::registry::pulsar::StoredSchema;
use crate::source::arguments::{InputType, is_input_name};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::vfs::{
    DirectoryFile, FileFilter, FileTree, conceal, disk, is_file_of_type, lfs_pointer_error,
};

/// The versions in a file or directory, or the errors that prevented reading it.
type HistoryOrErrors = Result<History, Vec<InputError>>;

/// Reads versions from one file tree.
pub struct Reader<'a> {
    context: &'a LoadContext<'a>,
    tree: FileTree,
    /// The files to read from a directory, along with their imports. `None` selects all files.
    selection: Option<&'a LoadSelection>,
    root: Option<&'a VersionRoot>,
}

impl<'a> Reader<'a> {
    pub fn new(
        context: &'a LoadContext<'a>,
        tree: FileTree,
        selection: Option<&'a LoadSelection>,
        root: Option<&'a VersionRoot>,
    ) -> Self {
        Self {
            context,
            tree,
            selection,
            root,
        }
    }

    /// Parses standard input, resolving imports in this tree.
    pub fn stdin(&self, version: &Arc<Version>) -> HistoryOrErrors {
        let bytes = disk::read_stdin(self.context.inputs.max_size)?;
        let input_type = self.input_type(&bytes, &version.origin)?;
        self.parse(bytes, input_type, None, version)
    }

    /// Reads a file. A registry response can yield any number of versions.
    pub fn file(&self, path: &Path, version: &Arc<Version>) -> HistoryOrErrors {
        let bytes = self.tree.read(path, self.context.inputs.max_size)?;
        let input_type = self.input_type(&bytes, &version.origin)?;

        // Errors in source files quote whole lines, so an untracked file needs a schema extension before
        // they are shown. Accepting any input extension would expose a secret such as `key.json`, which is
        // named like a registry response.
        let is_named_like_input: FileFilter = match input_type.language() {
            // Its loader decides that by the contents.
            Some(Language::JsonSchema) => |_| true,
            Some(_) => is_schema,
            // Its first key has shown that this is no other kind of YAML.
            None if input_type == InputType::DescriptorSet => {
                |path| is_input_name(path) || is_file_of_type(path, ".yaml")
            }
            None => is_input_name,
        };
        match self.parse(bytes, input_type, Some(path), version) {
            Err(_) if self.tree.is_confidential(path, is_named_like_input)? => {
                Err(conceal(&version.origin).into())
            }
            read => read,
        }
    }

    fn input_type(&self, bytes: &[u8], origin: &Origin) -> Result<InputType> {
        let chosen = self.context.inputs.input_type;
        if matches!(chosen, None | Some(InputType::DescriptorSet))
            && !is_schema(origin.path().as_ref())
            && let Some(error) = lfs_pointer_error(bytes, origin, ErrorKind::InvalidInput)
        {
            return Err(error);
        }
        match chosen {
            Some(input_type) => Ok(input_type),
            None => InputType::detect(bytes, origin),
        }
    }
}

/// Methods for reading a single file. `path` is `None` for stdin.
impl Reader<'_> {
    /// Parses a file. Only a registry response can yield multiple versions.
    fn parse(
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
                root: self.root,
                bytes,
                move_candidates: self
                    .selection
                    .map_or(&[], |selection| &selection.move_candidates),
            };
            Content::Schemas(language.load_file(loader, file)?.into())
        } else if input_type == InputType::Native {
            Content::Stored(StoredSchema::from_native_data(Arc::clone(version), bytes))
        } else if input_type == InputType::DescriptorSet {
            Content::from(Arc::new(self.context.read_set(bytes, &version.origin)?))
        } else {
            return Ok(client::read(&bytes, version, || {
                ImportResolver::for_file(loader, &self.tree, path, self.root)
            })?);
        };
        Ok(LoadedVersion::new(Arc::clone(version), Ok(content)).into())
    }
}

/// Methods for reading a directory that holds a single version.
impl Reader<'_> {
    /// Reads the sources in a directory. If the selection has move candidates, `path` can also be a single
    /// file or missing, because the types that moved must still be compared.
    pub fn directory(&self, path: &Path, version: &Arc<Version>) -> HistoryOrErrors {
        if let Some(listing) = self
            .selection
            .and_then(|selection| selection.listing.as_ref())
        {
            return self.load_languages(listing, version);
        }
        let listing = if self.tree.is_dir(path)? {
            self.context.loader.list(&self.tree, path)?
        } else {
            DirectoryListing {
                path: path.to_owned(),
                ..DirectoryListing::default()
            }
        };
        self.load_languages(&listing, version)
    }

    /// Returns the listed files of a language, except those that are accounted for elsewhere.
    fn files_to_load<'l>(
        &self,
        listing: &'l DirectoryListing,
        language: Language,
    ) -> Vec<&'l DirectoryFile> {
        let mut files = Vec::from_iter(&listing.files);
        let is_avro = |name| {
            is_json_avro(
                &self.tree.at(listing.path.join(name)),
                self.context.inputs.max_size,
            )
        };
        files.retain(|file| {
            Language::of_schema(&file.name) == language
                && (language.owns(&file.name) || is_avro(&file.name))
        });
        if let Some(selection) = self.selection {
            files.retain(|file| !selection.omitted.contains(Path::new(&file.name)));
        }
        files
    }

    /// Lists the files that may be JSON Schemas, except those that are accounted for elsewhere.
    fn json_schema_candidates(&self, listing: &DirectoryListing) -> Result<Vec<DirectoryFile>> {
        let directory = self.tree.at(&listing.path);
        let has_sources = listing
            .files
            .iter()
            .any(|file| is_schema(file.name.as_ref()))
            || self.selection.is_some_and(|selection| {
                Language::all().any(|language| selection.includes(language, &directory))
            });
        let is_for_other_types = self.selection.is_some_and(|selection| selection.is_found);
        if is_for_other_types
            || (has_sources && !self.declares_json_schemas())
            || !directory.is_dir()?
        {
            return Ok(Vec::new());
        }
        let mut files = json_schemas::candidates(self.context, &directory)?;
        if let Some(selection) = self.selection {
            files.retain(|file| !selection.omitted.contains(Path::new(&file.name)));
        }
        Ok(files)
    }

    /// If so, a pattern may only match in the other version, which must still be able to open the file in this one.
    fn declares_json_schemas(&self) -> bool {
        let mut patterns = self.context.inputs.json_schemas.iter().flatten();
        patterns.next().is_some()
    }

    /// Loads the files of each language. An invalid file is recorded in its set, and only fails the whole
    /// version if every language is known to have no valid file.
    fn load_languages(
        &self,
        listing: &DirectoryListing,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        let path = &listing.path;
        let mut sets = Vec::new();
        let json_schemas = self.json_schema_candidates(listing)?;
        for language in Language::all() {
            let directory = DirectoryInput {
                version,
                tree: &self.tree,
                path,
                root: self.root,
                files: match language {
                    Language::JsonSchema => json_schemas.iter().collect(),
                    _ => self.files_to_load(listing, language),
                },
                scope: self
                    .selection
                    .map(|selection| selection.scope)
                    .unwrap_or_default(),
                selection: self.selection,
            };
            if self
                .selection
                .is_some_and(|selection| selection.includes(language, &self.tree.at(path)))
                || !directory.files.is_empty()
                || (language == Language::JsonSchema && self.declares_json_schemas())
            {
                sets.push(language.load_directory(&self.context.loader, &directory)?);
            }
        }

        let fatal: Option<Vec<_>> = sets
            .iter()
            .map(|set| set.contents().fatal_errors())
            .collect();
        if let Some(errors) = fatal
            && !sets.is_empty()
        {
            return Err(errors.concat());
        }

        let directory = Some(SchemaDirectory {
            has_only_tests: listing.has_only_tests,
        });
        Ok(LoadedVersion::new(
            Arc::clone(version),
            Ok(Content::Schemas(Schemas { sets, directory })),
        )
        .into())
    }
}
