//! Reads the versions of schemas from disk or from git.

use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::directory::{self, VersionPath};
use super::file_set::{FileSet, SourceText};
use super::file_tree::FileTree;
use super::import_resolver::{ImportResolver, MANY_FILES, Place};
use super::sources::{self, Own};
use super::stored_schema::AvroFile;
use super::{Content, Input, InputError, InputType, Loaded, Options, StoredSchema};
use super::{avro_index, descriptor_set, registry, unaffected};
use crate::wording;

/// Loads the versions in a directory.
pub(super) fn load_directory(
    reader: &Reader<'_, '_>,
    path: &Path,
    argument: &str,
) -> Result<Loaded, InputError> {
    let found = directory::versions(&reader.file_tree, path, argument)?;
    let mut out = Loaded { skipped: found.skipped, errors: found.errors, ..Loaded::default() };
    if found.is_empty {
        out.notes.push(format!("`{argument}` contains no version yet"));
    }
    for version in found.paths {
        out.add(version.and_then(|VersionPath { number, path, is_dir }| {
            let reader = Reader { version: Some(number), ..reader.clone() };
            if is_dir { reader.source_tree(&path) } else { reader.file(&path) }
        }));
    }
    if out.inputs.len() > 1 && out.inputs.iter().all(|input| input.as_ref().is_ok_and(is_package)) {
        let error = InputError::new("no-versions", argument, "contains packages, not versions");
        return Err(error.help(format!("if all of it is one version, use `tree:{argument}`")));
    }
    let loaded = out.inputs.iter().flatten();
    let versions = loaded.filter_map(|input| Some((input.version?, input.label.as_str())));
    out.errors.extend(directory::check_order(versions, argument));
    Ok(out)
}

/// Whether an input is the directory of a package, such as `v1/` for `shop.v1`.
fn is_package(input: &Input) -> bool {
    let name = input.label.rsplit('/').next().unwrap_or_default();
    let Some(files) = input.files() else { return false };
    files.own().iter().all(|file| files.pool()[*file].package.rsplit('.').next() == Some(name))
}

/// Reads one version from disk or from git.
#[derive(Clone)]
pub(super) struct Reader<'a, 's> {
    options: &'a Options<'s>,
    pub(super) file_tree: FileTree,
    /// The proposed version of the same directory, and where it was read.
    pub(super) proposed: Option<(&'a FileSet, FileTree)>,
    /// The version number, if the file name has one.
    version: Option<u64>,
}

impl<'a, 's> Reader<'a, 's> {
    /// Reads a schema without a version number.
    pub(super) fn new(options: &'a Options<'s>, file_tree: FileTree) -> Self {
        Self { options, file_tree, proposed: None, version: None }
    }

    pub(super) fn stdin(&self) -> Result<Loaded, InputError> {
        let bytes = self.options.stdin.read(self.options.max_size)?;
        if bytes.trim_ascii().is_empty() {
            return Err(InputError::new("empty-input", "-", "standard input is empty"));
        }
        self.read(bytes, None, "-")
    }

    pub(super) fn file(&self, path: &Path) -> Result<Loaded, InputError> {
        let label = self.file_tree.shown(path);
        self.read(self.file_tree.read(path, &label, self.options.max_size)?, Some(path), &label)
    }

    /// Reads a directory of sources that the user named.
    pub(super) fn tree(&self, path: &Path, argument: &str) -> Result<Loaded, InputError> {
        if self.file_tree.is_dir(path) {
            return self.source_tree(path);
        }
        let what = if self.file_tree.exists(path) { "is not a directory" } else { "no such directory" };
        Err(InputError::new("no-directory", argument, what).help("use `tree:` with a directory of sources"))
    }

    /// Reads a directory of sources, or a directory with one schema file of another type. In a repository, the sources are those
    /// that git knows.
    fn source_tree(&self, directory: &Path) -> Result<Loaded, InputError> {
        let label = self.file_tree.shown(directory);
        let resolver = ImportResolver::new(&self.file_tree, directory, self.options, &label)?;
        let place = resolver.place(directory, &label)?;
        let load = |files: Vec<_>| {
            resolver.add_files(&files);
            let skipped = self.files_to_skip(&files, &place, &resolver).unwrap_or_default();
            let files = sources::load(Own::Files(files, skipped), &resolver, self.options.max_size, &label)?;
            Ok(self.loaded(&label, Content::Files(Arc::new(files))))
        };
        if let Some(files) = resolver.known_sources(&place) {
            return load(files);
        }
        // Other files there, such as `package.json`, are no schemas.
        if resolver.is_top_of_repository(&place) {
            return Err(InputError::new("no-schema", &label, "this repository has no `.proto` files")
                .help("to check a schema of another type, name its file"));
        }
        let (files, skipped) = directory::schema_files(&self.file_tree, directory, &label)?;
        let mut loaded = match &files[..] {
            [only] if InputType::of_name(Path::new(only)) != Some(InputType::Proto) => {
                self.file(&directory.join(only))?
            }
            _ => load(files.into_iter().map(|name| (name.clone(), place.join(&name))).collect())?,
        };
        if let (Some(Ok(input)), false) = (loaded.inputs.first_mut(), skipped.is_empty()) {
            let skipped = wording::list(skipped.iter().map(String::as_str));
            input.notes.push(format!("{label}: skipped {skipped}"));
        }
        Ok(loaded)
    }

    /// The names of the files in a directory that are the same in the proposed version, with all their imports.
    fn files_to_skip(
        &self,
        files: &[(String, Place)],
        directory: &Place,
        resolver: &ImportResolver<'_>,
    ) -> Option<HashSet<Arc<str>>> {
        let (proposed, tree) = self.proposed.as_ref().filter(|_| files.len() >= MANY_FILES)?;
        let changed = self.file_tree.snapshot()?.changed_in(tree.snapshot()).ok()?;
        // A file with another place is behind a symbolic link.
        let is_unchanged =
            |name: &str, place: &Place| *place == directory.join(name) && !changed.contains(&*place.path);
        Some(unaffected::files_to_skip(proposed, files, resolver, is_unchanged))
    }

    /// Turns the bytes of a file into inputs. Standard input has no path.
    fn read(&self, bytes: Vec<u8>, path: Option<&Path>, label: &str) -> Result<Loaded, InputError> {
        let max_size = self.options.max_size;
        let input_type = match self.options.input_type {
            Some(input_type) => input_type,
            None => InputType::detect(&bytes, path, label)?,
        };
        let content = match input_type {
            InputType::Registry => {
                let import_resolver = || self.import_resolver(path, label);
                return registry::read(&bytes, label, self.version, max_size, import_resolver);
            }
            InputType::Avro => {
                let imports =
                    path.map(|path| avro_index::imports(&bytes, path, &self.file_tree, self.options));
                let mut files = imports.transpose()?.unwrap_or_default();
                let path = path.map_or_else(|| label.to_owned(), |path| self.file_tree.editable_path(path));
                files.insert(0, AvroFile::new(path, bytes));
                Content::Stored(StoredSchema::avro_file(label, self.version, files)?)
            }
            InputType::Native => Content::Stored(StoredSchema::native(label, self.version, bytes)),
            InputType::DescriptorSet => Content::Files(Arc::new(descriptor_set::read(bytes, label)?)),
            InputType::Proto => {
                let resolver = self.import_resolver(path, label)?;
                let own = if let Some(path) = path {
                    let place = resolver.place(path, label)?;
                    let text = SourceText::new(self.file_tree.editable_path(path), Some(bytes));
                    Own::File(resolver.name(&place).to_owned(), place, text)
                } else {
                    let (name, text) =
                        ("stdin.proto".to_owned(), SourceText::new(label.to_owned(), Some(bytes)));
                    Own::Texts(name.clone(), HashMap::from_iter([(name, text)]))
                };
                Content::Files(Arc::new(sources::load(own, &resolver, max_size, label)?))
            }
        };
        Ok(self.loaded(label, content))
    }

    /// The resolver for the imports of a file, or of standard input.
    fn import_resolver(&self, path: Option<&Path>, label: &str) -> Result<ImportResolver<'a>, InputError> {
        let directory = path.and_then(Path::parent).unwrap_or(Path::new(""));
        ImportResolver::new(&self.file_tree, directory, self.options, label)
    }

    fn loaded(&self, label: &str, content: Content) -> Loaded {
        Loaded { inputs: vec![Ok(Input::new(label, self.version, content))], ..Loaded::default() }
    }
}
