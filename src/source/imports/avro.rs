//! Finds the other files that an Avro schema needs.
//!
//! IDL imports them. An `.avsc` file has no import statement: build tools parse several files
//! together. So for each type that it uses without defining it, we look for the nearest file that
//! defines it.

use std::path::Path;
use std::ptr;
use std::rc::Rc;

use foldhash::HashSet;

use super::avro_index::AvroIndex;
use super::context::{IndexedPath, LoadContext};
use crate::avro::{AvroFile, AvroImport, AvroNames};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::tree::{FileTree, conceal};
use crate::wording;

/// Reads the files that a schema imports, or that define the types which it uses without defining
/// them. These files may need further files, which are read too.
///
/// The schema has these `names`, and errors call it `importer`. The files around it are searched
/// first, and the `-I` directories last. A type that no file defines is no error here: it is
/// reported when the schema is parsed.
pub fn avro_files(
    context: &LoadContext<'_>,
    schema: &IndexedPath,
    names: &AvroNames,
    importer: &Origin,
) -> Result<Vec<AvroFile>> {
    let mut indexes = vec![Rc::clone(&schema.index)];
    if !names.missing.is_empty() {
        for directory in &context.inputs.proto_paths {
            indexes.push(context.avro_inside(&FileTree::Disk, directory)?);
        }
    }

    let mut needed = NeededAvroFiles {
        context,
        importer,
        defined: names.defined.iter().collect(),
        missing: Vec::new(),
        seen: HashSet::from_iter([(Rc::as_ptr(&schema.index), &*schema.path)]),
        files: Vec::new(),
        total_size: 0,
    };
    // IDL files and protocols say what they import. A plain schema only has the names of types.
    if schema.index.is_collection(&schema.path) {
        needed.add_with_imports(&schema.index, &schema.path)?;
    } else {
        needed.missing.extend(&names.missing);
    }

    while let Some(name) = needed.missing.pop() {
        if !needed.defined.contains(name)
            && let Some((index, file)) = find_definition(name, &indexes, &schema.path)
        {
            needed.add_with_imports(index, file)?;
        }
    }
    Ok(needed.files)
}

/// Hides an `error` if it quotes one of the files that `schema` imports, and that may be a secret.
pub fn conceal_in_imports(schema: &IndexedPath, error: InputError) -> Result<InputError> {
    let Some(location) = &error.location else {
        return Ok(error);
    };
    let index = &schema.index;
    let mut files = index.with_imports(&schema.path);
    if let Some(quoted) = files.find(|file| index.editable(file) == location.file)
        && index.is_confidential(quoted)?
    {
        return Ok(conceal(&location.file));
    }
    Ok(error)
}

/// The files that were found to be needed.
struct NeededAvroFiles<'a> {
    context: &'a LoadContext<'a>,
    /// What errors call the schema that needs them.
    importer: &'a Origin,
    defined: HashSet<&'a String>,
    /// The types that `.avsc` files use, and that may not be among the `defined` ones.
    missing: Vec<&'a String>,
    /// The schema and the `files`, each by its index and its path there.
    seen: HashSet<(*const AvroIndex, &'a Path)>,
    files: Vec<AvroFile>,
    total_size: u64,
}

impl<'a> NeededAvroFiles<'a> {
    /// Adds a file and all that it imports, unless they are there. Fails if an import is missing.
    fn add_with_imports(&mut self, index: &'a AvroIndex, start: &'a Path) -> Result<()> {
        for file in index.with_imports(start) {
            if let Some(import) = index.missing_import(file) {
                return Err(self.missing_import_error(index, file, import)?);
            }
            if self.seen.insert((ptr::from_ref(index), file)) {
                self.add(index, file)?;
            }
        }
        Ok(())
    }

    fn add(&mut self, index: &'a AvroIndex, file: &Path) -> Result<()> {
        let outline = &index.files[file];
        self.defined.extend(&outline.names.defined);
        if !outline.form.is_collection() {
            self.missing.extend(&outline.names.missing);
        }

        let imported = index.import(file, self.importer)?;
        self.total_size += imported.size();
        let max_size = self.context.inputs.max_size;
        max_size.check(self.total_size, self.importer)?;
        self.files.push(imported);
        Ok(())
    }

    fn missing_import_error(
        &self,
        index: &AvroIndex,
        file: &Path,
        import: &AvroImport,
    ) -> Result<InputError> {
        let message = format!("cannot find the import `{}`", wording::cut(&import.path));
        let help = "its path starts at the importing file, and cannot leave the repository; \
                    for a file from elsewhere, name its directory: `-I DIR`";
        let mut error =
            InputError::new(ErrorKind::InvalidSchema, self.importer, message).help(help);
        error.location = Some(index.open(file)?.locate_token(import.offset));
        Ok(error)
    }
}

/// Finds the first index that has a definition of the type `name`, and the file with it.
fn find_definition<'a>(
    name: &str,
    indexes: &'a [Rc<AvroIndex>],
    importer: &Path,
) -> Option<(&'a AvroIndex, &'a Path)> {
    for index in indexes {
        if let Some(file) = index.nearest(name, importer) {
            return Some((index, file));
        }
    }
    None
}
