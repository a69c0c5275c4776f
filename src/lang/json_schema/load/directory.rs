//! The JSON Schemas in one version of a directory.
//!
//! A file counts if it does in either of two compared versions. Otherwise, a schema that is edited beyond recognition
//! would pass as deleted. So any file can still be opened by its name, and references are only resolved on demand.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use foldhash::HashMap;
use itertools::Itertools;

use super::files::{VersionFiles, absolute};
use super::parts::{Links, Part};
use super::recognize::{Recognition, recognize_parsed};
use crate::lang::json_schema::read::{Document, Files, SchemaFile, read};
use crate::lang::loader::{DirectoryInput, Loader};
use crate::model::{ErrorKind, Origin, Result};
use crate::parallel::{self, lock};
use crate::vfs::TreePath;

/// The minimum number of files to parse in parallel.
const MANY_FILES: usize = 32;

/// How many constraints the documents that are kept for the next comparison can have. Each document has its own copy of the
/// files that it refers to, so keeping all would take the memory of a shared file once for each schema.
const MAX_KEPT_CONSTRAINTS: usize = 100_000;

pub struct SchemaFiles {
    pub place: TreePath,
    /// The files that count in this version, by their paths in the directory. `None` if one cannot be parsed.
    pub counted: BTreeMap<String, Option<Arc<SchemaFile>>>,
    /// Whether the settings select the files.
    pub are_declared: bool,
    /// The files that other comparisons account for.
    omitted: BTreeSet<PathBuf>,
    referenced: OnceLock<Vec<Origin>>,
    files: Mutex<VersionFiles>,
    links: Mutex<Links>,
    kept: Mutex<KeptDocuments>,
}

#[derive(Default)]
struct KeptDocuments {
    by_name: HashMap<String, Arc<Document>>,
    constraints: usize,
}

impl SchemaFiles {
    /// Keeps those of the directory's `files` that are schemas.
    pub fn load(loader: &Loader, input: &DirectoryInput<'_>) -> Result<Self> {
        let place = input.tree.at(input.path);
        let are_declared = loader.options.declares_json_schemas;
        let least = Recognition::needed(&loader.options);
        let readable = place.for_reading(input.files.len())?;
        let scanned = parallel::map(input.files.clone(), MANY_FILES, |file| {
            let path = place.join(&file.name).path;
            let bytes = readable.tree.read(&path, loader.options.max_size)?;
            Ok(recognize_parsed(
                &input.tree.editable_target(&path)?,
                &bytes,
                least,
            ))
        });

        let mut files = VersionFiles::new(loader, &place, input.root)?;
        let mut counted = BTreeMap::new();
        for (file, scanned) in input.files.iter().zip(scanned) {
            let own_place = absolute(input.tree, &input.path.join(&file.name));
            let scanned: Result<_> = scanned;
            let parsed = match scanned {
                Ok((recognition, _)) if recognition < least => continue,
                Ok((_, parsed)) => parsed,
                Err(error) if error.kind == ErrorKind::Git => return Err(error),
                // A declared file that cannot be read is reported when it is opened. Any other is likely to be data.
                Err(_)
                    if are_declared
                        && own_place.exists() == Ok(true)
                        && own_place.is_dir() == Ok(false) =>
                {
                    None
                }
                Err(_) => continue,
            };
            if let Some(parsed) = &parsed {
                files.insert(&own_place, parsed);
            }
            counted.insert(file.name.clone(), parsed);
        }
        Ok(Self {
            place,
            counted,
            are_declared,
            omitted: input
                .selection
                .map(|selection| selection.omitted.clone())
                .unwrap_or_default(),
            referenced: OnceLock::new(),
            files: Mutex::new(files),
            links: Mutex::default(),
            kept: Mutex::default(),
        })
    }

    /// Whether this version has a file, whether or not it counts.
    pub fn has(&self, name: &str) -> bool {
        let is_present = || {
            let TreePath { tree, path } = self.place_of(name);
            !self.omitted.contains(Path::new(name)) && tree.real_file(&path) != Ok(None)
        };
        self.counted.contains_key(name) || is_present()
    }

    /// Reads a file with all that it refers to, whether or not it counts.
    pub fn document(&self, name: &str) -> Result<Arc<Document>> {
        if let Some(known) = lock(&self.kept).by_name.get(name) {
            return Ok(Arc::clone(known));
        }
        let file = lock(&self.files).open(&self.place_of(name))?;
        let document = Arc::new(read(&file, &mut &self.files)?);

        let mut kept = lock(&self.kept);
        let constraints = kept.constraints + document.graph.nodes.len();
        if constraints <= MAX_KEPT_CONSTRAINTS {
            kept.constraints = constraints;
            kept.by_name.insert(name.to_owned(), Arc::clone(&document));
        }
        Ok(document)
    }

    /// Returns a file, followed by all that it may refer to.
    pub fn parts(&self, name: &str) -> Vec<Part> {
        lock(&self.links).parts(&mut lock(&self.files), &self.place_of(name))
    }

    /// Returns where the [parts](Self::parts) of a schema are.
    pub fn places_of_parts(&self, name: &str) -> Vec<TreePath> {
        let parts = self.parts(name);
        let opened = lock(&self.files);
        let files = parts.iter().filter_map(Part::file);
        files
            .filter_map(|file| opened.place_of(file).cloned())
            .collect()
    }

    /// Returns what the references of all schemas lead to.
    pub fn referenced_parts(&self) -> impl Iterator<Item = Part> {
        let names = self.counted.keys();
        names.flat_map(|name| self.parts(name).into_iter().skip(1))
    }

    /// Returns the files that any schema refers to.
    pub fn referenced_files(&self) -> &[Origin] {
        self.referenced.get_or_init(|| {
            let parts = self.referenced_parts();
            let origins = parts.filter_map(|part| Some(part.file()?.origin.clone()));
            origins.unique().collect()
        })
    }

    fn place_of(&self, name: &str) -> TreePath {
        absolute(&self.place.tree, &self.place.path.join(name))
    }
}

/// Only locks the files to find one, so that documents can be read in parallel.
impl Files for &Mutex<VersionFiles> {
    fn find(
        &mut self,
        from: &SchemaFile,
        path: Option<&str>,
        address: &str,
    ) -> Result<Option<Arc<SchemaFile>>> {
        lock(self).find(from, path, address)
    }
}

impl fmt::Debug for SchemaFiles {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.counted.keys()).finish()
    }
}
