//! Reads a file or directory in any format, from any tree.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;

use super::directory::{self, PathKind};
use crate::avro::{AvroDocument, AvroFile, AvroForm, AvroNames};
use crate::model::{ErrorKind, InputError, Origin, Result, Version};
use crate::protobuf::{Exclusions, FileSelection, SourceText, descriptor_set};
use crate::pulsar::StoredSchema;
use crate::source::history::{AvroCollection, AvroDirectory, Content, Input, RawHistory};
use crate::source::imports::{ImportResolver, IndexedPath, InputSources, LoadContext, NamedFile};
use crate::source::request::InputType;
use crate::source::system::{is_avro, is_proto};
use crate::source::tree::{FileTree, TreePath, conceal};
use crate::source::{imports, registry};
use crate::wording;

/// The versions in a file or directory, or all errors of its only version.
type HistoryOrErrors = Result<RawHistory, Vec<InputError>>;

/// A schema, or all of its errors.
type ContentOrErrors = Result<Content, Vec<InputError>>;

/// The schema files of a directory, without the `.proto` files that no change can affect.
pub struct ChosenFiles {
    pub directory: PathBuf,
    pub files: Vec<NamedFile>,
    /// The total size of the `.proto` files in bytes, roughly.
    pub size: u64,
    pub selection: FileSelection,
}

/// Reads versions from one file tree. What cannot be read becomes an unreadable version.
pub struct Reader<'a> {
    context: &'a LoadContext<'a>,
    tree: FileTree,
    /// The sources of a directory that are read, with their imports. By default, all are.
    chosen: Option<&'a ChosenFiles>,
}

impl<'a> Reader<'a> {
    /// Makes a reader that reads only the `chosen` sources of their directory, if there are any.
    pub fn new(
        context: &'a LoadContext<'a>,
        tree: FileTree,
        chosen: Option<&'a ChosenFiles>,
    ) -> Self {
        Self {
            context,
            tree,
            chosen,
        }
    }

    /// Reads a directory with one version per numbered name, or else as one version. `proposed` are
    /// the names in the proposed directory.
    pub fn history(&self, directory: &Path, proposed: &[String]) -> Result<RawHistory> {
        self.tree.refuse_escaping_links(directory)?;
        let read = |path: &Path, kind, number| self.numbered_schema(path, kind, number);
        directory::versions(self.context, &self.tree, directory, proposed, &read)
    }

    /// Reads a file, or a directory that is one version. Only the response of a registry can have
    /// another number of versions than one.
    pub fn schema(&self, path: &Path, kind: PathKind) -> RawHistory {
        self.numbered_schema(path, kind, None)
    }

    /// Reads the text from standard input. It imports files from this tree.
    pub fn piped(&self, bytes: Vec<u8>) -> RawHistory {
        let version = Arc::new(Version {
            origin: Origin::Stdin,
            number: None,
        });
        let read = match self.input_type(&bytes, &version.origin) {
            Ok(input_type) => self.file(bytes, input_type, None, &version),
            Err(error) => Err(error.into()),
        };
        read.unwrap_or_else(|errors| Input::new(version, Err(errors)).into())
    }

    /// Does the same as [`Self::schema`], for a path with this version number in its name.
    fn numbered_schema(&self, path: &Path, kind: PathKind, number: Option<u64>) -> RawHistory {
        let origin = self.tree.origin(path);
        let version = Arc::new(Version { origin, number });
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

        self.tree.refuse_escaping_links(path)?;
        if self.tree.is_dir(path)? {
            return self.directory(path, version);
        }
        if kind == PathKind::Directory {
            let error = InputError::new(ErrorKind::Usage, &version.origin, "no such directory");
            return Err(error.into());
        }

        if self.tree.is_confidential(path, InputType::DescriptorSet)? {
            self.tree.refuse_links_to_secrets(path)?;
        }
        let bytes = self.tree.read(path, self.context.inputs.max_size)?;
        let input_type = self.input_type(&bytes, &version.origin)?;
        match self.file(bytes, input_type, Some(path), version) {
            Err(_) if self.tree.is_confidential(path, input_type)? => {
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

/// Single files. One from standard input has no `path`.
impl Reader<'_> {
    /// Parses the `bytes` of a file. Only the response of a registry can have several versions.
    fn file(
        &self,
        bytes: Vec<u8>,
        input_type: InputType,
        path: Option<&Path>,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        let content = match input_type {
            InputType::Registry => {
                return Ok(registry::read(&bytes, version, || self.resolver_for(path))?);
            }
            InputType::Native => {
                Content::Stored(StoredSchema::from_native_data(Arc::clone(version), bytes))
            }
            InputType::DescriptorSet => {
                let files = descriptor_set::read(bytes, &version.origin)?;
                let exclusions = Exclusions(&self.context.inputs.exclude);
                Content::Files(Arc::new(files.excluding(exclusions)))
            }
            InputType::Avro => return Ok(self.avro_file(bytes, path, version)?.into()),
            InputType::Proto => self.proto_source(bytes, path, &version.origin)?,
        };
        Ok(Input::new(Arc::clone(version), Ok(content)).into())
    }

    /// Parses an Avro schema, an IDL file or a protocol, with the files that it needs.
    fn avro_file(
        &self,
        bytes: Vec<u8>,
        path: Option<&Path>,
        version: &Arc<Version>,
    ) -> Result<Input, Vec<InputError>> {
        let form = AvroForm::detect(path.unwrap_or(Path::new("")), &bytes);
        if !form.is_collection() {
            let content = self.avro_schema(bytes, path, version)?;
            return Ok(Input::new(Arc::clone(version), Ok(content)));
        }

        if let Some(path) = path
            && (!self.tree.is_disk() || path.is_file())
        {
            let collection = AvroCollection {
                tree: self.tree.id(),
                path: path.to_owned(),
            };
            let file = self.context.avro_collection(&collection)?;
            let content = indexed_avro_content(self.context, &file, version)?;
            return Ok(Input {
                collection: Some(Arc::new(collection)),
                ..Input::new(Arc::clone(version), Ok(content))
            });
        }

        // A pipe has no directory from which it could import, and cannot be read again.
        let main = AvroFile::in_form(form, version.origin.clone(), bytes);
        let content = avro_content(main, Vec::new(), version)?;
        Ok(Input::new(Arc::clone(version), Ok(content)))
    }

    fn avro_schema(
        &self,
        bytes: Vec<u8>,
        path: Option<&Path>,
        version: &Version,
    ) -> ContentOrErrors {
        let Some(path) = path else {
            return avro_content(AvroFile::new(Origin::Stdin, bytes), Vec::new(), version);
        };

        // Most schemas need no other files, and then nobody has to look at these.
        let names = AvroNames::parse(&bytes).unwrap_or_default();
        let mut imports = Vec::new();
        if !names.missing.is_empty() {
            let schema = self.context.avro_around_file(&self.tree, path)?;
            imports = imports::avro_files(self.context, &schema, &names, &version.origin)?;
        }
        let mut main = AvroFile::new(self.tree.editable(path), bytes);
        main.is_confidential = self.tree.is_confidential(path, InputType::Avro)?;
        avro_content(main, imports, version)
    }

    fn proto_source(
        &self,
        bytes: Vec<u8>,
        path: Option<&Path>,
        origin: &Origin,
    ) -> ContentOrErrors {
        let resolver = self.resolver_for(path)?;
        let (name, place, editable) = match path {
            Some(path) => {
                let place = resolver.place_of(path)?;
                let name = resolver.import_name(&place).to_owned();
                (name, Some(place), self.tree.editable(path))
            }
            None => ("stdin.proto".to_owned(), None, Origin::Stdin),
        };

        let mut text = SourceText::new(editable, bytes);
        if let Some(path) = path {
            text.is_confidential = self.tree.is_confidential(path, InputType::Proto)?;
        }

        let texts = HashMap::from_iter([(name.clone(), text)]);
        let sources = InputSources::Text { name, place, texts };
        imports::load(sources, &resolver, origin).map(Content::Files)
    }

    fn resolver_for(&self, file: Option<&Path>) -> Result<ImportResolver<'_>> {
        let directory = file.and_then(Path::parent).unwrap_or(Path::new(""));
        ImportResolver::new(self.context, &self.tree, directory)
    }
}

/// Directories that are one version.
impl Reader<'_> {
    /// Reads a directory of sources and Avro schemas, or a directory with one schema file of
    /// another type. In a repository, its schemas are those that git knows.
    fn directory(&self, directory: &Path, version: &Arc<Version>) -> HistoryOrErrors {
        let resolver = ImportResolver::new(self.context, &self.tree, directory)?;
        let chosen = self.chosen.filter(|chosen| chosen.directory == directory);
        let files = match chosen {
            Some(chosen) => chosen.files.clone(),
            None => directory::schema_files(&resolver, &self.tree, directory)?,
        };

        let mut sources = Vec::new();
        let mut avro_names = Vec::new();
        let mut other_names = Vec::new();
        for file in files {
            if is_proto(&file.name) {
                sources.push(file);
            } else if is_avro(&file.name) {
                avro_names.push(file.name);
            } else {
                other_names.push(file.name);
            }
        }

        // A choice is only made in a directory with sources, but may include none of them.
        let has_sources = chosen.is_some() || !sources.is_empty();
        let has_avro = !avro_names.is_empty();
        if !has_sources && !has_avro && !other_names.is_empty() {
            return self.only_file(directory, &other_names, version);
        }

        let content = if has_avro && !has_sources {
            Ok(Content::nothing())
        } else {
            // If the directory has no schema at all, this yields the error that says so.
            resolver.prepare_to_read(&sources)?;
            let sources = InputSources::Files {
                files: sources,
                selection: chosen.map(|chosen| chosen.selection),
            };
            imports::load(sources, &resolver, &version.origin).map(Content::Files)
        };

        // The Avro files are read later, when it is known which of their types are compared.
        let avro = has_avro.then(|| AvroDirectory {
            tree: self.tree.id(),
            path: directory.to_owned(),
            names: avro_names,
        });
        let input = Input {
            avro: avro.map(Arc::new),
            ..Input::new(Arc::clone(version), content)
        };
        Ok(input.into())
    }

    /// Reads the one schema file in a directory. Fails if there are several `names`.
    fn only_file(&self, directory: &Path, names: &[String], version: &Version) -> HistoryOrErrors {
        if let [name] = names {
            let path = directory.join(name);
            return Ok(self.numbered_schema(&path, PathKind::Any, version.number));
        }
        let message = format!("name one of its schemas: {}", wording::list(names));
        Err(InputError::new(ErrorKind::InvalidInput, &version.origin, message).into())
    }
}

/// Reads a file of an index as the version with this `number`.
pub fn indexed_avro_file(
    context: &LoadContext<'_>,
    file: &IndexedPath,
    number: Option<u64>,
) -> Input {
    let TreePath { tree, path } = file.index.locate(&file.path);
    let origin = tree.origin(&path);
    let version = Arc::new(Version { origin, number });

    let schema = indexed_avro_content(context, file, &version);
    Input::new(version, schema)
}

/// Parses a file of an index, with the files that it needs.
fn indexed_avro_content(
    context: &LoadContext<'_>,
    file: &IndexedPath,
    version: &Version,
) -> ContentOrErrors {
    let main = file.index.open(&file.path)?;
    let names = &file.index.files[&file.path].names;
    let parsed = imports::avro_files(context, file, names, &version.origin).and_then(|imports| {
        let document = AvroDocument::new(main, imports);
        document.validate(version)?;
        Ok(document)
    });

    match parsed {
        Ok(document) => Ok(Content::Avro(Arc::new(document))),
        Err(_) if file.index.is_confidential(&file.path)? => Err(conceal(&version.origin).into()),
        Err(error) => Err(imports::conceal_in_imports(file, error)?.into()),
    }
}

/// Parses an Avro schema, which may use the types in `imports`.
fn avro_content(main: AvroFile, imports: Vec<AvroFile>, version: &Version) -> ContentOrErrors {
    let document = AvroDocument::new(main, imports);
    document.validate(version)?;
    Ok(Content::Avro(Arc::new(document)))
}
