//! Reads a file or directory in any format, from disk or from git.

#![expect(
    clippy::fn_params_excessive_bools,
    reason = "old style, to be replaced"
)]

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::directory;
use crate::avro::{AvroDocument, AvroFile};
use crate::model::{ErrorKind, InputError, Origin, Result, Version};
use crate::protobuf::{Exclusions, FileSelection, SourceText, descriptor_set};
use crate::pulsar::StoredSchema;
use crate::source::history::{Content, History, Input};
use crate::source::imports::{ImportResolver, InputSources, LoadContext, NamedFile};
use crate::source::request::InputType;
use crate::source::system::{is_avro, is_proto};
use crate::source::tree::{FileTree, Snapshot, conceal};
use crate::source::{imports, registry};
use crate::wording;

/// The versions in a file or directory, or all errors of its only version.
type HistoryOrErrors = Result<History, Vec<InputError>>;

/// The `.proto` files of a directory that a change can affect.
pub struct ChosenFiles {
    pub directory: PathBuf,
    /// Their paths from the directory.
    pub names: HashSet<String>,
    pub selection: FileSelection,
}

/// Reads versions from one file tree. What cannot be read becomes an unreadable version.
#[derive(Clone)]
pub struct Reader<'a> {
    context: &'a LoadContext<'a>,
    pub tree: FileTree,
    /// The version number in the name of the file.
    number: Option<u64>,
    /// The sources of a directory that are read, with their imports. By default, all are.
    only: Option<&'a ChosenFiles>,
}

impl<'a> Reader<'a> {
    /// Reads from a snapshot, or else from disk.
    pub fn new(context: &'a LoadContext<'a>, snapshot: Option<&Snapshot>) -> Self {
        Self {
            context,
            tree: FileTree(snapshot.cloned()),
            number: None,
            only: None,
        }
    }

    /// Reads only some sources of a directory, if any were chosen.
    pub fn only(self, chosen: Option<&'a ChosenFiles>) -> Self {
        Self {
            only: chosen,
            ..self
        }
    }

    /// Reads a directory with one version per numbered name, or else as one version. `proposed` are the names in the proposed
    /// directory.
    pub fn history(&self, directory: &Path, proposed: &[String]) -> Result<History> {
        self.tree.refuse_escaping_links(directory)?;
        directory::versions(&self.tree, directory, proposed, &|number, path, is_dir| {
            Self {
                number,
                ..self.clone()
            }
            .schema(path, is_dir)
        })
    }

    /// Reads a file, or a directory that is one version. With `is_tree`, it must be a directory.
    pub fn schema(&self, path: &Path, is_tree: bool) -> History {
        let version = Arc::new(Version {
            origin: self.tree.origin(path),
            number: self.number,
        });
        self.file_or_directory(path, is_tree, &version)
            .unwrap_or_else(|errors| Input::new(version, Err(errors)).into())
    }

    fn file_or_directory(
        &self,
        path: &Path,
        is_tree: bool,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        self.tree.refuse_escaping_links(path)?;
        if self.tree.is_dir(path)? {
            return self.directory(path, version);
        }
        if is_tree {
            return Err(
                InputError::new(ErrorKind::Usage, &version.origin, "no such directory").into(),
            );
        }

        let bytes = self.tree.read(path, self.context.inputs.max_size)?;
        let input_type = self.input_type(&bytes, &version.origin)?;
        match self.file(bytes, input_type, Some(path), version) {
            Err(_) if self.tree.is_confidential(path)? => Err(conceal(&version.origin).into()),
            read => read,
        }
    }

    fn input_type(&self, bytes: &[u8], origin: &Origin) -> Result<InputType> {
        match self.context.inputs.input_type {
            Some(input_type) => Ok(input_type),
            None => InputType::detect(bytes, origin),
        }
    }

    /// Reads a file that has no path.
    pub fn text(&self, origin: Origin, bytes: Vec<u8>) -> History {
        let version = Arc::new(Version {
            origin,
            number: None,
        });
        self.input_type(&bytes, &version.origin)
            .map_err(Vec::from)
            .and_then(|input_type| self.file(bytes, input_type, None, &version))
            .unwrap_or_else(|errors| Input::new(version, Err(errors)).into())
    }

    fn file(
        &self,
        bytes: Vec<u8>,
        input_type: InputType,
        path: Option<&Path>,
        version: &Arc<Version>,
    ) -> HistoryOrErrors {
        let origin = &version.origin;
        let editable = path.map_or_else(|| origin.clone(), |path| self.tree.editable(path));
        let directory = path.and_then(Path::parent).unwrap_or(Path::new(""));
        let resolver = || ImportResolver::new(self.context, &self.tree, directory);
        let content = match input_type {
            InputType::Registry => return Ok(registry::read(&bytes, version, resolver)?),
            InputType::Native => {
                Content::Stored(StoredSchema::from_native_data(Arc::clone(version), bytes))
            }
            InputType::DescriptorSet => {
                let files = descriptor_set::read(bytes, origin)?;
                let exclusions = Exclusions(&self.context.inputs.exclude);
                Content::Files(Arc::new(files.excluding(exclusions)))
            }
            InputType::Avro => {
                let imports =
                    path.map(|path| imports::avro_files(self.context, &self.tree, path, &bytes));
                let imports = imports.transpose()?.unwrap_or_default();
                let document = AvroDocument::new(AvroFile::new(editable, bytes), imports);
                document.validate(version)?;
                Content::Avro(Arc::new(document))
            }
            InputType::Proto => {
                let resolver = resolver()?;
                let place = path.map(|path| resolver.place_of(path)).transpose()?;
                let unplaced = if *origin == Origin::Stdin {
                    "stdin.proto"
                } else {
                    origin.path()
                };
                let name = place
                    .as_ref()
                    .map_or(unplaced, |place| resolver.import_name(place))
                    .to_owned();
                let texts = HashMap::from_iter([(name.clone(), SourceText::new(editable, bytes))]);
                Content::Files(imports::load(
                    InputSources::Text { name, place, texts },
                    &resolver,
                    origin,
                )?)
            }
        };
        Ok(Input::new(Arc::clone(version), Ok(content)).into())
    }

    /// Reads a directory of sources and Avro schemas, or a directory with one schema file of another type. In a repository, its
    /// schemas are those that git knows.
    fn directory(&self, directory: &Path, version: &Arc<Version>) -> HistoryOrErrors {
        let resolver = ImportResolver::new(self.context, &self.tree, directory)?;
        let all = directory::schema_files(&resolver, &self.tree, directory)?;
        let (files, mut others): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|file| is_proto(&file.name));
        others.retain(|file| self.context.reads_avro || !is_avro(&file.name));
        let read = |name: &str| self.schema(&directory.join(name), false);
        let avro = others.iter().filter(|file| is_avro(&file.name));
        match &others[..] {
            [NamedFile { name: only, .. }] if files.is_empty() && !is_avro(only) => {
                return Ok(read(only));
            }
            [_, ..] if files.is_empty() && avro.clone().next().is_none() => {
                let names = wording::list(others.iter().map(|file| &file.name));
                let message = format!("name one of its schemas: {names}");
                return Err(
                    InputError::new(ErrorKind::InvalidInput, &version.origin, message).into(),
                );
            }
            _ => {}
        }
        let avro = avro
            .map(|NamedFile { name, .. }| (name.clone(), read(name).into_only(&version.origin)))
            .collect();
        let sources = self.sources_to_parse(directory, files, &resolver)?;
        let content = imports::load(sources, &resolver, &version.origin).map(Content::Files);
        Ok(Input {
            version: Arc::clone(version),
            content,
            avro,
        }
        .into())
    }

    /// Returns those of the `.proto` files of a directory that were chosen, or else all.
    fn sources_to_parse(
        &self,
        directory: &Path,
        mut files: Vec<NamedFile>,
        resolver: &ImportResolver<'_>,
    ) -> Result<InputSources> {
        let chosen = self.only.filter(|chosen| chosen.directory == directory);
        if let Some(chosen) = chosen {
            files.retain(|file| chosen.names.contains(&file.name));
        }
        resolver.prepare_to_read(&files)?;

        let selection = chosen.map(|chosen| chosen.selection);
        Ok(InputSources::Files { files, selection })
    }
}
