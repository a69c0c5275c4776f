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
use super::recognize::{Recognition, recognize_parsed};
use crate::lang::json_schema::read::{Document, SchemaFile, read};
use crate::lang::loader::{DirectoryInput, Loader};
use crate::model::{ErrorKind, Origin, Result, with_lf};
use crate::parallel::{self, lock};
use crate::vfs::{MaxSize, TreePath};

/// The minimum number of files to parse in parallel.
const MANY_FILES: usize = 32;

pub struct SchemaFiles {
    pub place: TreePath,
    /// The files that count in this version, by their paths in the directory. `None` if one cannot be parsed.
    pub counted: BTreeMap<String, Option<Arc<SchemaFile>>>,
    /// Whether the settings select the files.
    pub are_declared: bool,
    /// The files that other comparisons account for.
    omitted: BTreeSet<PathBuf>,
    max_size: MaxSize,
    referenced: OnceLock<Vec<Origin>>,
    opened: Mutex<OpenedFiles>,
}

struct OpenedFiles {
    files: VersionFiles,
    documents: HashMap<String, Result<Arc<Document>>>,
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
            max_size: loader.options.max_size,
            referenced: OnceLock::new(),
            opened: Mutex::new(OpenedFiles {
                files,
                documents: HashMap::default(),
            }),
        })
    }

    /// Reads a file with all that it refers to, whether or not it counts. Returns `None` if this version lacks it.
    pub fn document(&self, name: &str) -> Option<Result<Arc<Document>>> {
        let place = absolute(&self.place.tree, &self.place.path.join(name));
        let is_absent = || {
            self.omitted.contains(Path::new(name)) || place.tree.real_file(&place.path) == Ok(None)
        };
        if !self.counted.contains_key(name) && is_absent() {
            return None;
        }
        let OpenedFiles { files, documents } = &mut *lock(&self.opened);
        let read = || Ok(Arc::new(read(&files.open(&place)?, files)?));
        Some(
            documents
                .entry(name.to_owned())
                .or_insert_with(read)
                .clone(),
        )
    }

    /// Returns the contents of a file, if they can be read.
    pub fn text(&self, name: &str) -> Option<Vec<u8>> {
        let text = self.place.join(name).read(self.max_size).ok()?;
        Some(with_lf(text).into_owned())
    }

    /// Returns where the files of one of the directory's documents are.
    pub fn places_of(&self, document: &Document) -> Vec<TreePath> {
        let opened = lock(&self.opened);
        let files = document.files.iter();
        files
            .filter_map(|file| opened.files.place_of(file).cloned())
            .collect()
    }

    /// Returns the files that any schema refers to.
    pub fn referenced_files(&self) -> &[Origin] {
        self.referenced.get_or_init(|| {
            let documents = self
                .documents_with_references()
                .flat_map(|(_, document)| document);
            let files = documents.flat_map(|document| document.files[1..].to_vec());
            files.map(|file| file.origin.clone()).unique().collect()
        })
    }

    /// Returns the files that count and refer to other files, with what they refer to.
    pub fn documents_with_references(&self) -> impl Iterator<Item = (&str, Result<Arc<Document>>)> {
        let files = self.counted.iter();
        files
            .filter(|(_, file)| file.as_ref().is_some_and(|file| file.may_refer_to_others()))
            .filter_map(|(name, _)| Some((&**name, self.document(name)?)))
    }
}

impl fmt::Debug for SchemaFiles {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.counted.keys()).finish()
    }
}
