//! Finds the files that an Avro schema depends on.
//!
//! IDL imports them explicitly. An `.avsc` file has no import statements, because build tools parse
//! several files together. Instead, each undefined type resolves to the nearest file that defines
//! it.

use std::path::Path;
use std::ptr;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, LazyLock};

use foldhash::{HashMap, HashSet};

use super::dependencies::{resolutions, resolve_type};
use super::document::{AvroDocument, AvroImports, MissingImport, ParsedSchemas};
use super::index::{AvroIndex, ImportTarget};
use super::indexer::{index_children, index_json};
use crate::lang::avro::{AvroFile, AvroImport, AvroNames};
use crate::lang::loader::Loader;
use crate::model::{ErrorKind, InputError, Origin, Result, Version};
use crate::vfs::{MaxSize, conceal};
use crate::wording;

/// The maximum number of imports per version. A schema is usually parsed with all of its imports, so long
/// chains can take quadratic time.
const MAX_IMPORTS: usize = 100_000;

type LazyIndex = LazyLock<Arc<AvroIndex>, Box<dyn FnOnce() -> Arc<AvroIndex> + Send>>;

/// Parses files together with their dependencies.
#[derive(Debug)]
pub struct AvroImporter {
    pub index: Arc<AvroIndex>,
    /// The `-I` directories, which are searched last.
    import_paths: Vec<Arc<AvroIndex>>,
    /// The schemas in `.json` files that `index` lacks. Only read if no other file defines a type.
    json: LazyIndex,
    schemas: Arc<ParsedSchemas>,
    max_size: MaxSize,
    import_count: AtomicUsize,
}

impl AvroImporter {
    pub(super) fn new(loader: &Loader, index: Arc<AvroIndex>) -> Result<Self> {
        let mut import_paths = Vec::new();
        for directory in &loader.options.import_paths {
            if let Some(found) = loader.workspace.disk().import_directory(directory)? {
                import_paths.push(index_children(loader, &found.tree, &found.path, None)?);
            }
        }
        // If the search fails, the type stays unresolved, which is reported where it matters.
        let (own_loader, unsearched) = (loader.clone(), index.unsearched.clone());
        let search = move || index_json(&own_loader, &unsearched?).ok();
        Ok(Self {
            json: LazyLock::new(Box::new(|| search().unwrap_or_default())),
            index,
            import_paths,
            schemas: Arc::clone(&loader.caches.avro.schemas),
            max_size: loader.options.max_size,
            import_count: AtomicUsize::new(0),
        })
    }

    /// Parses an indexed file, without the types that are `left_out`. Errors never quote a confidential file.
    pub(super) fn parse(
        &self,
        file: &Path,
        left_out: &[String],
        version: &Version,
    ) -> Result<AvroDocument> {
        let main = self.index.open(file)?;
        let names = &self.index.outline(file).names;
        let imports = self.needed_files(file, names, left_out, &version.origin);
        let parsed = imports.and_then(|imports| {
            let document = self.schemas.parse(AvroDocument::partial(main, imports));
            document.validate(version)?;
            Ok(document)
        });

        parsed.map_err(|error| {
            let quoted = error.location.as_ref().map(|location| &location.file);
            let mut entries = self
                .index
                .with_imports(file)
                .map(|file| &self.index.files[file]);
            match entries.find(|entry| entry.is_confidential && Some(&entry.origin) == quoted) {
                Some(entry) => conceal(&entry.origin),
                None => error,
            }
        })
    }

    /// Like [`Self::needed_files`], for a schema that is a version by itself, and so records its resolutions.
    pub(super) fn imports_of_version(
        &self,
        path: &Path,
        names: &AvroNames,
        importer: &Origin,
    ) -> Result<AvroImports> {
        let mut imports = self.needed_files(path, names, &[], importer)?;
        let direct = names
            .missing
            .iter()
            .map(|name| resolve_type(&self.index, name, path));
        let files = names
            .missing
            .iter()
            .filter_map(|name| self.index.nearest(name, path));
        imports.resolutions = direct.chain(resolutions(&self.index, files)).collect();
        Ok(imports)
    }

    /// Returns the transitive dependencies of the schema at `path`. Errors are attributed to
    /// `importer`.
    ///
    /// Undefined types stay unresolved, and so do those that are `left_out`.
    fn needed_files(
        &self,
        path: &Path,
        names: &AvroNames,
        left_out: &[String],
        importer: &Origin,
    ) -> Result<AvroImports> {
        let mut needed = NeededAvroFiles {
            search: self,
            importer,
            defined: names.defined.iter().collect(),
            missing: Vec::new(),
            unqualified: names.unqualified.iter().collect(),
            seen: HashSet::from_iter([(Arc::as_ptr(&self.index), path)]),
            nested: HashSet::default(),
            imports: AvroImports::default(),
            total_size: 0,
        };

        // IDL files and protocols list their imports. A plain schema only refers to types by name.
        if self.index.is_collection(path) {
            needed.add_with_imports(&self.index, path)?;
        } else {
            needed.missing.extend(&names.missing);
            if let Some(entry) = self.index.files.get(path) {
                needed.nested.extend(entry.text.outline().types.keys());
            }
        }

        while let Some(name) = needed.missing.pop() {
            if needed.defined.contains(name) || left_out.contains(name) {
                continue;
            }
            let mut indexes = std::iter::once(&self.index).chain(&self.import_paths);
            if let Some((index, file)) = needed.find_definition(name, path) {
                needed.add_with_imports(index, file)?;
            } else if let Some(error) = indexes.find_map(|index| index.error_in_definition(name)) {
                needed
                    .imports
                    .invalid_types
                    .insert(name.clone(), Arc::clone(error));
            } else if !needed.nested.contains(name) {
                match self.json.nearest(name, path) {
                    Some(file) => needed.add_with_imports(&self.json, file)?,
                    None => needed.missing.extend(needed.unqualified.get(name)),
                }
            }
        }
        needed.imports.left_out = left_out.to_vec();
        needed.imports.index = Some(self.index.clone());
        Ok(needed.imports)
    }
}

/// The dependencies found so far.
struct NeededAvroFiles<'a> {
    search: &'a AvroImporter,
    /// The importing schema, for error messages.
    importer: &'a Origin,
    defined: HashSet<&'a String>,
    /// Types used by `.avsc` files that may not be in `defined` yet.
    missing: Vec<&'a String>,
    /// See [`AvroNames::unqualified`].
    unqualified: HashMap<&'a String, &'a String>,
    /// The files visited so far, identified by index and path.
    seen: HashSet<(*const AvroIndex, &'a Path)>,
    /// The types that the schema and its imports define at any depth.
    nested: HashSet<&'a String>,
    imports: AvroImports,
    total_size: u64,
}

impl<'a> NeededAvroFiles<'a> {
    /// Adds a file and its transitive imports, skipping duplicates. Fails if an import is
    /// forbidden.
    fn add_with_imports(&mut self, index: &'a AvroIndex, start: &'a Path) -> Result<()> {
        for file in index.with_imports(start) {
            self.add_missing_imports(index, file)?;
            if self.seen.insert((ptr::from_ref(index), file)) {
                self.add(index, file)?;
            }
        }
        Ok(())
    }

    fn add(&mut self, index: &'a AvroIndex, file: &Path) -> Result<()> {
        let outline = index.outline(file);
        self.defined.extend(&outline.names.defined);
        self.nested.extend(outline.types.keys());
        if !outline.form.is_collection() {
            self.missing.extend(&outline.names.missing);
            self.unqualified.extend(&outline.names.unqualified);
        }

        self.count_import()?;

        let imported = index.open(file)?;
        self.total_size += imported.size();
        let max_size = self.search.max_size;
        max_size.check(self.total_size, self.importer)?;
        self.imports.files.push(imported);
        Ok(())
    }

    /// Finds the file that defines a type. A top-level definition wins over a nested one.
    fn find_definition(&self, name: &String, importer: &Path) -> Option<(&'a AvroIndex, &'a Path)> {
        let mut indexes = std::iter::once(&self.search.index).chain(&self.search.import_paths);
        let index = match indexes
            .clone()
            .find(|index| index.top_level_types().contains_key(name))
        {
            Some(index) => index,
            None if self.nested.contains(name) => return None,
            None => indexes.find(|index| !index.defining(name).is_empty())?,
        };
        Some((index, index.nearest(name, importer)?))
    }

    fn add_missing_imports(&mut self, index: &AvroIndex, file: &Path) -> Result<()> {
        let source = index.open(file)?;
        for (import, target) in index.imports_of(file) {
            match target {
                ImportTarget::File(_) => {}
                ImportTarget::Ambiguous => self.imports.is_ambiguous = true,
                ImportTarget::Missing(_) if !source.is_confidential => {
                    self.count_import()?;
                    let error = self.missing_import_error(&source, import, target);
                    self.imports.missing.push(MissingImport {
                        path: import.path.clone(),
                        error,
                    });
                }
                ImportTarget::Missing(_) | ImportTarget::Forbidden => {
                    return Err(self.missing_import_error(&source, import, target));
                }
            }
        }
        Ok(())
    }

    fn count_import(&self) -> Result<()> {
        if self.search.import_count.fetch_add(1, Relaxed) < MAX_IMPORTS {
            return Ok(());
        }
        let message = format!("the Avro schemas have more than {MAX_IMPORTS} transitive imports");
        let error = InputError::new(ErrorKind::TooLarge, self.importer, message);
        Err(error.help("check fewer schemas at a time"))
    }

    fn missing_import_error(
        &self,
        source: &AvroFile,
        import: &AvroImport,
        target: &ImportTarget,
    ) -> InputError {
        let path = wording::cut(&import.path);
        let (message, help) = match target {
            ImportTarget::Missing(Some(file)) => {
                (wording::wrong_case(&path, file), wording::FIX_THE_CASE)
            }
            _ => (
                format!("cannot find the import `{path}`"),
                "pass its directory with `-I DIR`; imports are relative to the importing file \
                 and cannot leave the repository",
            ),
        };
        let mut error =
            InputError::new(ErrorKind::InvalidSchema, self.importer, message).help(help);
        error.location = Some(source.locate_token(import.offset));
        error
    }
}
