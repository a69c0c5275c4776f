//! Finds the `.avsc` files that a schema needs.
//!
//! Avro has no import statement: build tools parse several files together. So for each type that a
//! schema uses without defining it, we look for the nearest file that defines it.

use std::path::Path;
use std::rc::Rc;

use foldhash::HashSet;

use super::avro_index::AvroIndex;
use super::context::{IndexedPath, LoadContext};
use crate::avro::{AvroFile, AvroNames};
use crate::model::{Origin, Result};
use crate::source::tree::FileTree;

/// Reads the `.avsc` files that define the types which a schema uses without defining them. These
/// files may need further files, which are read too.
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

    let mut defined: HashSet<&String> = names.defined.iter().collect();
    let mut missing: Vec<&String> = names.missing.iter().collect();
    let mut files = Vec::new();
    let mut total_size = 0;
    while let Some(name) = missing.pop() {
        if defined.contains(name) {
            continue;
        }
        let Some((index, defining_file)) = find_definition(name, &indexes, &schema.path) else {
            continue;
        };

        let names_in_file = &index.files[defining_file].names;
        defined.extend(&names_in_file.defined);
        missing.extend(&names_in_file.missing);

        let (origin, bytes) = index.import(defining_file, importer)?;
        total_size += bytes.len() as u64;
        context.inputs.max_size.check(total_size, importer)?;
        files.push(AvroFile::new(origin, bytes));
    }
    Ok(files)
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
