//! Finds the `.avsc` files that a schema needs.
//!
//! Avro has no import statement: build tools parse several files together. So for each type that a
//! schema uses without defining it, we look for the nearest file that defines it.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;

use super::avro_index::AvroIndex;
use super::context::LoadContext;
use crate::avro::{AvroFile, AvroNames};
use crate::model::Result;
use crate::source::tree::FileTree;

/// Reads the `.avsc` files that define the types which a schema uses without defining them. These
/// files may need further files, which are read too. `path` and `text` belong to the schema.
///
/// The files around the schema are searched first, and the `-I` directories last. A type that no
/// file defines is no error here: it is reported when the schema is parsed.
pub fn avro_files(
    context: &LoadContext<'_>,
    tree: &FileTree,
    path: &Path,
    text: &[u8],
) -> Result<Vec<AvroFile>> {
    let names = AvroNames::parse(text).unwrap_or_default();
    if names.missing.is_empty() {
        return Ok(Vec::new());
    }

    let (nearby_index, path_in_index) = index_around(context, tree, path)?;
    let mut indexes = vec![nearby_index];
    for directory in &context.inputs.proto_paths {
        indexes.push(context.avro_in_directory(directory)?);
    }

    let importer = tree.origin(path);
    let max_size = context.inputs.max_size;
    let mut defined: HashSet<&String> = names.defined.iter().collect();
    let mut missing = names.missing;

    let mut files = Vec::new();
    let mut total_size = 0;
    while let Some(name) = missing.pop() {
        if defined.contains(&name) {
            continue;
        }
        let Some((index, defining_file)) = find_definition(&name, &indexes, &path_in_index) else {
            continue;
        };

        let names_in_file = &index.files[defining_file];
        defined.extend(&names_in_file.defined);
        missing.extend_from_slice(&names_in_file.missing);

        let (origin, bytes) = index.import(defining_file, &importer, max_size)?;
        total_size += bytes.len() as u64;
        max_size.check(total_size, &importer)?;
        files.push(AvroFile::new(origin, bytes));
    }
    Ok(files)
}

/// Finds the first index that has a definition of the type `name`, and the file with it.
///
/// If several files there define the type, the one that shares the most directories with the
/// `importer` wins, and then the one with the shortest path.
fn find_definition<'a>(
    name: &str,
    indexes: &'a [Rc<AvroIndex>],
    importer: &Path,
) -> Option<(&'a AvroIndex, &'a PathBuf)> {
    for index in indexes {
        let nearest = index.defining(name).min_by_key(|file| {
            let depth = file.iter().count();
            (Reverse(count_shared_components(file, importer)), depth)
        });
        if let Some(file) = nearest {
            return Some((index, file));
        }
    }
    None
}

/// Counts the components that two paths have in common at their start.
fn count_shared_components(one: &Path, other: &Path) -> usize {
    one.iter()
        .zip(other)
        .take_while(|(one, other)| one == other)
        .count()
}

/// Returns the index of the Avro schemas around a file, and the path that the file has there.
///
/// If git knows the file, the index covers the whole repository. Otherwise, it covers the directory
/// of the file.
fn index_around(
    context: &LoadContext<'_>,
    tree: &FileTree,
    path: &Path,
) -> Result<(Rc<AvroIndex>, PathBuf)> {
    if let Some(snapshot) = tree.snapshot() {
        let index = context.avro_in_git(&snapshot.repository, Some(snapshot))?;
        return Ok((index, path.to_owned()));
    }

    if let Some(located) = context.repositories.try_locate(path)? {
        let work_tree = None;
        let index = context.avro_in_git(&located.repository, work_tree)?;
        if index.files.contains_key(&located.path) {
            return Ok((index, located.path));
        }
    }

    let directory = Path::new(".").join(path.parent().unwrap_or(path));
    let index = context.avro_in_directory(&directory)?;
    let file_name = path.file_name().unwrap_or_default();
    Ok((index, file_name.into()))
}
